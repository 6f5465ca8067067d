import type { HistoryQuery } from "../../../experiments/index.ts";

const pair = (family: HistoryQuery["family"], holds: string, broken: string): HistoryQuery => ({
  family,
  holds,
  broken,
});

/** Pairs of consistency models that are easily confused. */
export const EXAM_PAIRS: readonly HistoryQuery[] = [
  pair("objects", "sequential", "linearizable"),
  pair("objects", "causal-memory", "sequential"),
  pair("transactions", "snapshot-isolation", "serializable"),
  pair("objects", "monotonic-reads", "monotonic-writes"),
  pair("objects", "read-your-writes", "monotonic-reads"),
  pair("transactions", "serializable", "strict-serializable"),
  pair("objects", "monotonic-reads", "read-your-writes"),
  pair("transactions", "read-committed", "snapshot-isolation"),
  pair("objects", "pram", "writes-follow-reads"),
  pair("objects", "causal-convergence", "sequential"),
];

/** Returns the questions for the exam sheet with the given number. Consecutive sheets differ in selection and order. */
export function examSheet(number: number, count: number): readonly HistoryQuery[] {
  // A stride of 3 visits each of the 10 pairs exactly once.
  return Array.from({ length: count }, (_, index) => EXAM_PAIRS[(number + index * 3) % EXAM_PAIRS.length]!);
}
