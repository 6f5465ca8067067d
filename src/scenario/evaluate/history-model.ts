import { judgementOf } from "./checks.ts";
import { workloadOf } from "../compile/workload.ts";

/**
 * The checkers' model that the history of a document's workload is held against, by name; undefined where no consistency
 * level speaks of it. The model of transactions depends on their kind of write.
 */
export function historyModelOf(workload: object): string | undefined {
  const { family, model } = judgementOf(workloadOf(workload).name);
  const { style } = workload as { readonly style?: string };
  return family === undefined ? undefined : (style ?? model);
}
