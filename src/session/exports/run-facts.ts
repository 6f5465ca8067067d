import { pendingMessages } from "../../runtime/index.ts";
import { ENGINE, type Advance, type Run } from "../../scenario/index.ts";
import { faultSpansOf } from "../fault-spans.ts";
import type { ExportInput } from "./export-input.ts";

/**
 * Returns the input for exporting a run.
 *
 * The export includes the run's fingerprint, a hash that verifies a rerun, only if the run is complete. Reopening an
 * export always simulates the whole scenario. That rerun could never match the fingerprint of a run that a limit or
 * `--until` stopped early.
 *
 * The scenario's file name omits the directory, so that the exported bytes do not depend on where the file is.
 */
export function exportFactsOf({ cluster, scenario: opened, seed }: Run, outcome: Advance): ExportInput {
  const scenario = { ...opened, file: opened.file.replace(/^.*[\\/]/, "") };
  const isComplete = outcome === "done" && cluster.spec.untilUs === scenario.untilUs;
  const fingerprint = isComplete ? { fingerprint: cluster.fingerprint() } : {};
  return {
    cluster,
    trace: cluster.kernel.trace,
    pending: pendingMessages(cluster),
    faults: faultSpansOf(cluster, cluster.kernel.trace),
    scenario,
    seed,
    engine: ENGINE,
    ...fingerprint,
  };
}
