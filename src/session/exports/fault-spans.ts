import type { FaultSpan } from "../api.ts";
import type { ExportInput } from "./export-input.ts";
import { LANE, line, type SliceLine } from "./trace-event.ts";

/** Returns the faults that have a duration. Ongoing faults end at the end of the computed run. */
export function lastingFaults({
  cluster,
  trace,
  faults,
}: Pick<ExportInput, "cluster" | "trace" | "faults">): (FaultSpan & { endUs: number; endEvent: number })[] {
  return faults
    .filter(({ startUs, endUs }) => endUs !== startUs)
    .map(({ endUs = cluster.nowUs, endEvent, ...span }) => ({
      ...span,
      endUs,
      endEvent: endEvent === undefined ? cluster.events : Math.min(endEvent, trace.firstAfter(endUs) - 1),
    }));
}

/** Yields an async slice in the cluster's process for each fault that has a duration. */
export function* faultSlices(exportInput: ExportInput): Generator<SliceLine> {
  const edges = lastingFaults(exportInput).flatMap(({ id, text, event, startUs, endEvent, endUs }) => {
    const slice = { pid: 1, tid: LANE.events + 1, id: `fault ${id}`, name: text, cat: "fault" };
    return [
      { event, text: line({ ph: "b", ...slice, ts: startUs }) },
      { event: endEvent, text: line({ ph: "e", ...slice, ts: endUs }) },
    ];
  });
  yield* edges.toSorted((a, b) => a.event - b.event);
}
