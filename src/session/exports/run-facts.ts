import { pendingMessages } from "../../runtime/index.ts";
import { ENGINE, type Advance, type Run } from "../../scenario/index.ts";
import { faultSpansOf } from "../fault-spans.ts";
import type { ExportInput } from "./export-input.ts";

/**
 * Returns the input for exporting a run.
 *
 * If a limit or `--until` stopped the run early, the export has no fingerprint (the hash that verifies a rerun).
 * Reopening the export simulates the whole scenario, so the fingerprints would not match.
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
