import { workloads, type WorkloadKind } from "../../workloads/index.ts";

/** The kind of a document's workload: the first of the registry when it names none. */
export function workloadOf(workload: object): WorkloadKind {
  const { kind } = workload as { readonly kind?: string };
  return workloads.find(({ name }) => name === kind) ?? workloads[0]!;
}

/** True when one of its operations is written like this. */
export function takesOperation({ operations }: WorkloadKind, form: object): boolean {
  return Object.values(operations).some((known) => known.safeParse(form).success);
}
