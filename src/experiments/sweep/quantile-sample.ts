import { minSampleSize } from "../statistics/quantile.ts";

const PERCENTILE = /^(?:(?:read|write|cas)-)?latency p([\d.]+)(?= |$)/;

/** The mean number of successful requests per run, and the larger number that a quantile requires. */
export interface TooFew {
  readonly operations: number;
  readonly atLeast: number;
}

/**
 * Reports that the runs have too few operations to estimate a latency quantile. In such a run, even the slowest
 * operation is not an upper bound on the quantile, so the mean over many runs is biased low regardless of its interval.
 *
 * @param operations - The mean number of operations that the metric covers per run.
 */
export function tooFewFor(metric: string, confidence: number, operations: number): TooFew | undefined {
  const percent = PERCENTILE.exec(metric)?.[1];
  if (percent === undefined) return undefined;
  const atLeast = minSampleSize(Number(percent) / 100, confidence);
  return operations < atLeast ? { operations, atLeast } : undefined;
}
