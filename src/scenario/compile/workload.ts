import { keyValue, type WorkloadKind } from "../../workloads/index.ts";
import { serviceSupport } from "../programs.ts";

/** Returns the kinds of workload that have been loaded. The default kind comes first, and is always loaded. */
export function loadedWorkloads(): readonly WorkloadKind[] {
  return serviceSupport?.workloads ?? [keyValue];
}

/** Returns the kind of a workload. Default: `key-value`. */
export function workloadOf(workload: object): WorkloadKind {
  const { kind } = workload as { readonly kind?: string };
  return loadedWorkloads().find(({ name }) => name === kind) ?? keyValue;
}

/** Returns whether `form` matches the schema of one of the workload's operations. */
export function acceptsOperation({ operations }: WorkloadKind, form: object): boolean {
  return Object.values(operations).some((known) => known.safeParse(form).success);
}
