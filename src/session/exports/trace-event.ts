import { NO_NODE } from "../../kernel/index.ts";
import type { FaultSpan } from "../api.ts";
import type { ExportInput } from "./export-input.ts";

/**
 * Base thread IDs for the three tracks of a node in Perfetto. Thread IDs must be unique across processes, because
 * Perfetto names threads by ID.
 */
export const LANE = { events: 100_000, role: 200_000, lost: 300_000 } as const;

/** Returns a node's process ID. Process 1 represents the whole cluster. */
export function processOf(node: number): number {
  return node === NO_NODE ? 1 : node + 2;
}

export function line(fields: Readonly<Record<string, unknown>>): string {
  return `${JSON.stringify(fields)},\n`;
}

/**
 * A line of a Perfetto trace file. The file is ordered by simulator event, and `text` is written after the lines that
 * describe the event with index `event`.
 */
export interface SliceLine {
  readonly event: number;
  readonly text: string;
}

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
