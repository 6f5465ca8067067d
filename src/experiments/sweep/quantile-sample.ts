import { minSampleSize } from "../statistics/quantile.ts";

const PERCENTILE = /^(?:(?:read|write|cas)-)?latency p([\d.]+)(?= |$)/;

/** The mean number of successful requests per run, and the larger number that a quantile requires. */
export interface TooFew {
  readonly operations: number;
  readonly required: number;
}

/**
 * Returns the actual and required operation counts if the runs have too few operations to estimate a latency quantile,
 * or else undefined. With too few, even a run's slowest operation is not an upper bound on the quantile. The mean over
 * many runs is then biased low, however narrow its confidence interval is.
 *
 * @param operations - The mean number of operations that the metric covers per run.
 */
export function tooFewFor(metric: string, confidence: number, operations: number): TooFew | undefined {
  const percent = PERCENTILE.exec(metric)?.[1];
  if (percent === undefined) return undefined;
  const required = minSampleSize(Number(percent) / 100, confidence);
  return operations < required ? { operations, required: required } : undefined;
}
