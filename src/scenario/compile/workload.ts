import { workloads, type WorkloadKind } from "../../workloads/index.ts";

/** Returns the kind of a workload. Defaults to the first kind in the registry. */
export function workloadOf(workload: object): WorkloadKind {
  const { kind } = workload as { readonly kind?: string };
  return workloads.find(({ name }) => name === kind) ?? workloads[0]!;
}

/** Returns whether `form` matches the schema of one of the workload's operations. */
export function acceptsOperation({ operations }: WorkloadKind, form: object): boolean {
  return Object.values(operations).some((known) => known.safeParse(form).success);
}
