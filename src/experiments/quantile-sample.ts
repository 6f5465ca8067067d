import { leastValuesFor } from "./statistics/quantile.ts";

/** The operations of a run that one of its quantiles is taken from. */
interface QuantileSample {
  readonly share: number;
  /** The metric that counts them: `reads ok of c1` for `read latency p99 of c1`. */
  readonly countedBy: string;
}

const QUANTILE = /^(?:(read|write|cas) )?latency p([\d.]+)(?= |$)(.*)$/;
const COUNTS: Readonly<Record<string, string>> = { read: "reads", write: "writes", cas: "cas" };

/** Undefined for a metric that is no quantile of operations. */
function sampleOf(metric: string): QuantileSample | undefined {
  const match = QUANTILE.exec(metric);
  if (match === null) return undefined;
  const [, f, percent, clauses] = match;
  return {
    share: Number(percent) / 100,
    countedBy: `${f === undefined ? "operations" : COUNTS[f]!} ok${clauses!}`,
  };
}

/** Returns the metrics that must also be measured to summarize this one over many runs. */
export function companionMetrics(metric: string): string[] {
  const sample = sampleOf(metric);
  return sample === undefined ? [] : [sample.countedBy];
}

/** Too few operations a run for a quantile: how many there are on average, and how many it needs. */
export interface TooFew {
  readonly operations: number;
  readonly atLeast: number;
}

/**
 * Why a quantile of each run cannot stand for the system's: of fewer operations, even the slowest is no upper bound of it. Its mean
 * over many runs would be too low, however narrow its interval. `meanOf` gives the mean of another metric over the runs.
 */
export function tooFewFor(
  metric: string,
  confidence: number,
  meanOf: (metric: string) => number | undefined,
): TooFew | undefined {
  const sample = sampleOf(metric);
  const operations = sample === undefined ? undefined : meanOf(sample.countedBy);
  if (operations === undefined) return undefined;
  const atLeast = leastValuesFor(sample!.share, confidence);
  return operations < atLeast ? { operations, atLeast } : undefined;
}
