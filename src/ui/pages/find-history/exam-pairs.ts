import type { HistoryQuery } from "../../../experiments/index.ts";

/** Pairs of consistency models that are easily confused. */
export const EXAM_PAIRS: readonly HistoryQuery[] = [
  { family: "objects", holds: "sequential", broken: "linearizable" },
  { family: "objects", holds: "causal-memory", broken: "sequential" },
  { family: "transactions", holds: "snapshot-isolation", broken: "serializable" },
  { family: "objects", holds: "monotonic-reads", broken: "monotonic-writes" },
  { family: "objects", holds: "read-your-writes", broken: "monotonic-reads" },
  { family: "transactions", holds: "serializable", broken: "strict-serializable" },
  { family: "objects", holds: "monotonic-reads", broken: "read-your-writes" },
  { family: "transactions", holds: "read-committed", broken: "snapshot-isolation" },
  { family: "objects", holds: "pram", broken: "writes-follow-reads" },
  { family: "objects", holds: "causal-convergence", broken: "sequential" },
];

/** Returns the questions for the exam sheet with the given number. Consecutive sheets differ in selection and order. */
export function examSheet(number: number, count: number): readonly HistoryQuery[] {
  // A stride of 3 visits each of the 10 pairs exactly once.
  return Array.from({ length: count }, (_, index) => EXAM_PAIRS[(number + index * 3) % EXAM_PAIRS.length]!);
}
