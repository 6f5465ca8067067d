import type { Wanted } from "../../../experiments/index.ts";

const pair = (family: Wanted["family"], holds: string, broken: string): Wanted => ({ family, holds, broken });

/** Two models that are easily mistaken for each other. */
export const EXAM_PAIRS: readonly Wanted[] = [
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

/** The questions of a sheet, by its number: others, and in another order, on the next one. */
export function sheetOf(number: number, count: number): readonly Wanted[] {
  // Steps of 3 through 10 pairs come to each of them once.
  return Array.from({ length: count }, (_, index) => EXAM_PAIRS[(number + index * 3) % EXAM_PAIRS.length]!);
}
