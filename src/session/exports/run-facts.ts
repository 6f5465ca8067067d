import { pendingMessages } from "../../runtime/index.ts";
import { ENGINE, type Advance, type Run } from "../../scenario/index.ts";
import { faultSpansOf } from "../fault-spans.ts";
import type { ExportInput } from "./export-input.ts";

/**
 * The facts that an export is made from. A run that a budget or `--until` ended before its document did gets no fingerprint:
 * a program that reopens it goes on to the document's end. The scenario's file is named without its folders, so that the
 * same run gives the same bytes wherever the file lies.
 */
export function exportFactsOf({ cluster, scenario: opened, seed }: Run, outcome: Advance): ExportInput {
  const scenario = { ...opened, file: opened.file.replace(/^.*[\\/]/, "") };
  const isWhole = outcome === "done" && cluster.spec.untilUs === scenario.untilUs;
  const fingerprint = isWhole ? { fingerprint: cluster.fingerprint() } : {};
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
