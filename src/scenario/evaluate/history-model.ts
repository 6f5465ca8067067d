import { workloadChecksOf } from "./checks.ts";
import { workloadOf } from "../compile/workload.ts";

/**
 * Returns the name of the model that a workload's history is checked against, or undefined if the workload has no
 * consistency levels. For transactions, the model depends on the workload's `style`.
 */
export function historyModelOf(workload: object): string | undefined {
  const { family, model } = workloadChecksOf(workloadOf(workload).name);
  const { style } = workload as { readonly style?: string };
  return family === undefined ? undefined : (style ?? model);
}
