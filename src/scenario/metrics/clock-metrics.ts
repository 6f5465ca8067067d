import type { Metric } from "./metric.ts";

/** The metrics of the `clocks` program. */
export const clockMetrics: readonly Metric[] = [
  annotationCount(
    "timestamp-inversions",
    "backwards",
    "Messages of the `clocks` program whose receipt is not timestamped after their sending.",
  ),
  annotationCount(
    "undetected-concurrency",
    "ordered",
    "Messages of the `clocks` program that are concurrent with the receiver's last event, although the timestamps order the two.",
  ),
];

function annotationCount(name: string, kind: string, description: string): Metric {
  return {
    name,
    unit: "",
    description,
    hasWindow: false,
    compute: ({ notes }) => notes.filter((note) => note.kind === kind).length,
  };
}
