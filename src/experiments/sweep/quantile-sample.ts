import { leastValuesFor } from "../statistics/quantile.ts";

const PERCENTILE = /^(?:(?:read|write|cas)-)?latency p([\d.]+)(?= |$)/;

/** The mean number of successful requests per run, and the larger number that a quantile requires. */
export interface TooFew {
  readonly operations: number;
  readonly atLeast: number;
}

/**
 * Why a quantile of each run cannot stand for the system's: of fewer operations, even the slowest is no upper bound of it. Its mean
 * over many runs would be too low, however narrow its interval. `operations` is the mean number that it covers per run.
 */
export function tooFewFor(metric: string, confidence: number, operations: number): TooFew | undefined {
  const percent = PERCENTILE.exec(metric)?.[1];
  if (percent === undefined) return undefined;
  const atLeast = leastValuesFor(Number(percent) / 100, confidence);
  return operations < atLeast ? { operations, atLeast } : undefined;
}
