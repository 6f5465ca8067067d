import {
  createMoments,
  deviation,
  mean,
  meanValue,
  percentile,
  quantileValue,
  type Histogram,
} from "../../base/index.ts";

/** A summary statistic, which can be computed from sorted values or from their histogram. */
export interface Statistic {
  of(sorted: readonly number[]): number;
  ofHistogram(histogram: Histogram): number;
  /**
   * Whether computing the statistic from a histogram gives exactly the same result as computing it from the raw values.
   * True for the minimum and the maximum.
   */
  readonly isExact?: true;
  /**
   * The statistic's quantile, such as 0.99 for p99. It is 0 for the minimum, 1 for the maximum, and undefined for the
   * mean and the standard deviation.
   */
  readonly fraction?: number;
}

export const STATISTICS: Readonly<Record<string, Statistic>> = {
  mean: {
    of: mean,
    ofHistogram: meanValue,
  },
  sd: {
    of: (sorted) => Math.sqrt(createMoments(sorted).squares / sorted.length),
    ofHistogram: deviation,
  },
  min: { of: (sorted) => sorted[0]!, ofHistogram: ({ min }) => min, isExact: true, fraction: 0 },
  p10: quantile(0.1),
  p25: quantile(0.25),
  p50: quantile(0.5),
  p75: quantile(0.75),
  p90: quantile(0.9),
  p95: quantile(0.95),
  p99: quantile(0.99),
  "p99.9": quantile(0.999),
  max: {
    of: (sorted) => sorted[sorted.length - 1]!,
    ofHistogram: ({ max }) => max,
    isExact: true,
    fraction: 1,
  },
};

export function quantile(fraction: number): Statistic {
  return {
    fraction: fraction,
    of: (sorted) => percentile(sorted, fraction),
    ofHistogram: (histogram) => quantileValue(histogram, fraction),
  };
}

/** Computes a statistic of the values. Returns null if there are none. */
export function summarize(values: readonly number[], statistic: string): number | null {
  if (values.length === 0) return null;
  return STATISTICS[statistic]!.of(values.toSorted((a, b) => a - b));
}

/** The mean and the percentiles of a latency scale. The extremes and the standard deviation depend on rare requests. */
export function scalingOfStatistic(statistic: string): "independent" | undefined {
  return ["sd", "min", "max"].includes(statistic) ? undefined : "independent";
}

/** Computes a statistic from a histogram. The result is within 1/128 of `summarize` over the recorded values. */
export function summarizeHistogram(histogram: Histogram, statistic: string): number | null {
  return histogram.count === 0 ? null : STATISTICS[statistic]!.ofHistogram(histogram);
}
