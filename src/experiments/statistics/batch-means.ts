import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import { createMoments, exp, ln } from "../../base/index.ts";
import { binMeans, binsOf, effectiveSamples } from "./effective-samples.ts";
import type { Estimate } from "./estimate.ts";

/** Between 10 and 30 batches are enough, and more gain little (Schmeiser, "Batch size effects", Operations Research 1982). */
const BATCHES = 20;
/**
 * Scales how far the upper confidence limit is raised for a heavy tail. Calibrated on M/G/1 queues with lognormal
 * service times (squared coefficient of variation up to 8.5).
 */
const TAIL_WEIGHT = 20;

/**
 * Returns the mean of a stationary, autocorrelated series of at least 20 values, with a batch-means interval. The interval is corrected
 * for correlation between batches and for skewness (Tafazzoli & Wilson, "N-Skart", IEEE Transactions on Automatic Control 2011;
 * Willink 2005). The caller removes the warm-up and decides whether the series is long enough.
 */
export function seriesMean(values: readonly number[], confidence: number): Estimate {
  const batchSize = Math.floor(values.length / BATCHES);
  // The remainder is dropped from the start, which is closest to the warm-up.
  const means = binMeans(values.slice(values.length - batchSize * BATCHES), batchSize);
  const { value, low, high } = correctedInterval(means, confidence);
  if (low === high) return { value, low, high };
  // With a heavy tail, most series contain too few of the rare large values, and 20 batches are too few to reveal that.
  // To compensate, the upper limit grows with skewness² / sample size, the ratio in Cochran's rule (Sampling
  // Techniques, 1977, §2.15).
  const skewness = skewnessOf(binsOf(values));
  const allowance = (TAIL_WEIGHT * skewness * skewness) / effectiveSamples(values);
  return { value, low, high: high + (high - value) * allowance };
}

function skewnessOf(values: readonly number[]): number {
  const { count, mean, squares } = createMoments(values);
  if (squares === 0) return 0;
  const cubes = values.reduce((sum, value) => sum + (value - mean) * (value - mean) * (value - mean), 0);
  return (cubes * Math.sqrt(count)) / (squares * Math.sqrt(squares));
}

function correctedInterval(means: readonly number[], confidence: number): Estimate {
  const count = means.length;
  const value = means.reduce((sum, mean) => sum + mean, 0) / count;
  const deviations = means.map((mean) => mean - value);
  const sumOf = (term: (deviation: number, index: number) => number): number =>
    deviations.reduce((sum, deviation, index) => sum + term(deviation, index), 0);
  const squares = sumOf((deviation) => deviation * deviation);
  if (squares === 0) return { value, low: value, high: value };
  const lagOneProducts = sumOf((deviation, index) => (index === 0 ? 0 : deviation * deviations[index - 1]!));
  const autocorrelation = Math.max(0, lagOneProducts / squares);
  const error = Math.sqrt((((1 + autocorrelation) / (1 - autocorrelation)) * squares) / (count - 1) / count);
  const skewness = (skewnessOf(means) * Math.sqrt(count * (count - 1))) / (count - 2);
  const t = tQuantile((1 + confidence) / 2, count - 1);
  const skewTerm = skewness / (6 * Math.sqrt(count));
  return {
    value,
    low: value - skewAdjustedT(t, skewTerm) * error,
    high: value - skewAdjustedT(-t, skewTerm) * error,
  };
}

/** Returns Johnson's (1978) t for a skewed distribution, in Hall's (1992) monotone form. */
function skewAdjustedT(t: number, skewTerm: number): number {
  return Math.abs(skewTerm) < 1e-9 ? t : (cubeRoot(1 + 6 * skewTerm * (t - skewTerm)) - 1) / (2 * skewTerm);
}

function cubeRoot(x: number): number {
  return x === 0 ? 0 : Math.sign(x) * exp(ln(Math.abs(x)) / 3);
}
