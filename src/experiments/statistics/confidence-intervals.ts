import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import betaQuantile from "@stdlib/stats-base-dists-beta-quantile";
import binomialCdf from "@stdlib/stats-base-dists-binomial-cdf";
import { createMoments, exp, type Moments } from "../../base/index.ts";
import { halfWidth, type Estimate } from "./estimate.ts";

/**
 * Returns the mean with Student's t interval, x̄ ± t · s / √n (Law, Simulation Modeling and Analysis, 5th ed., §4.5).
 * Assumes i.i.d. values whose mean is nearly normal. Returns undefined for fewer than two values.
 */
export function meanInterval({ count, mean, squares }: Moments, confidence: number): Estimate | undefined {
  if (count < 2) return undefined;
  const t = tQuantile((1 + confidence) / 2, count - 1);
  const half = t * Math.sqrt(squares / (count - 1) / count);
  return { value: mean, low: mean - half, high: mean + half };
}

/**
 * Returns `a - b`, or 0 if that is within floating-point error. This keeps a different summation order from looking
 * like a real effect.
 */
export function difference(a: number, b: number): number {
  return Math.abs(a - b) < 1e-11 * Math.abs(a) ? 0 : a - b;
}

/**
 * Returns a proportion with its exact binomial interval (Clopper & Pearson 1934). The coverage is at least
 * `confidence`, even for few runs that all agree. Returns undefined if there are no runs.
 */
export function proportionInterval(passed: number, runs: number, confidence: number): Estimate | undefined {
  if (runs === 0) return undefined;
  const tail = (1 - confidence) / 2;
  return {
    value: passed / runs,
    low: passed === 0 ? 0 : betaQuantile(tail, passed, runs - passed + 1),
    high: passed === runs ? 1 : betaQuantile(1 - tail, passed + 1, runs - passed),
  };
}

/**
 * Returns the difference between two paired proportions, given pairs of 0 and 1. It is the fraction of pairs in which
 * only `other` is 1, minus the fraction in which only `one` is 1. The interval of each fraction gets half of the error
 * probability (Bonferroni). The coverage is therefore at least `confidence`, and the interval has a nonzero width even
 * if no pair differs.
 */
export function proportionDifferenceInterval(
  pairs: readonly (readonly [one: number, other: number])[],
  confidence: number,
): Estimate | undefined {
  const proportionOf = (winner: 0 | 1): Estimate | undefined => {
    const count = pairs.filter((pair) => pair[winner] === 1 && pair[1 - winner] === 0).length;
    return proportionInterval(count, pairs.length, (1 + confidence) / 2);
  };
  const [one, other] = [proportionOf(0), proportionOf(1)];
  if (one === undefined || other === undefined) return undefined;
  return { value: other.value - one.value, low: other.low - one.high, high: other.high - one.low };
}

/** One independent observation of two non-negative quantities. */
export type RatioSample = readonly [numerator: number, denominator: number];

/** Effective sample size, (Σx)² / Σx², below which a sum is dominated by too few values for an interval (Kish 1965). */
export const MIN_EFFECTIVE_SAMPLES = 20;

/**
 * Returns E[numerator] / E[denominator] for skewed samples, with a t interval on the logarithmic scale (delta method).
 *
 * A skewed sample usually lacks its rare large values, which makes both its mean and its variance too small. To
 * compensate, each limit is computed with a duplicate of one extreme observation, as in Fay & Feuer (1997):
 *
 * - The upper limit duplicates the observation that most raises the ratio.
 * - The lower limit duplicates the observation that most lowers the ratio.
 *
 * @returns Undefined if the effective sample size of either sum is below `MIN_EFFECTIVE_SAMPLES`.
 */
export function ratioInterval(samples: readonly RatioSample[], confidence: number): Estimate | undefined {
  const isEnough = (column: 0 | 1): boolean => {
    const { count, mean, squares } = createMoments(samples.map((sample) => sample[column]));
    return (count * count * mean * mean) / (squares + count * mean * mean) >= MIN_EFFECTIVE_SAMPLES;
  };
  if (!isEnough(0) || !isEnough(1)) return undefined;
  const { value, residuals } = linearize(samples);
  const limit = (side: -1 | 1): number => {
    const extreme = residuals.reduce(
      (best, one, at) => (side * one > side * residuals[best]! ? at : best),
      0,
    );
    const padded = linearize([...samples, samples[extreme]!]);
    return padded.value * exp(side * halfWidth(meanInterval(createMoments(padded.residuals), confidence)!));
  };
  return { value, low: Math.min(value, limit(-1)), high: Math.max(value, limit(1)) };
}

/**
 * Returns the mean of the samples' numerators divided by the mean of their denominators. Also returns a residual for
 * each sample: its first-order effect on the logarithm of that ratio.
 */
function linearize(samples: readonly RatioSample[]): { value: number; residuals: number[] } {
  const top = createMoments(samples.map(([numerator]) => numerator)).mean;
  const bottom = createMoments(samples.map(([, denominator]) => denominator)).mean;
  const residuals = samples.map(([numerator, denominator]) => numerator / top - denominator / bottom);
  return { value: top / bottom, residuals };
}

/**
 * Returns the smallest sample size n whose maximum is an upper confidence bound on the quantile p: pⁿ ≤ 1 − confidence
 * (Wilks 1941). A smaller sample gives no upper bound.
 */
export function minSampleSize(fraction: number, confidence: number): number {
  let count = 1;
  // Use doubling and bisection instead of a logarithm, whose rounding error could change the result.
  while (binomialCdf(count - 1, count, fraction) < confidence) count *= 2;
  let tooFew = Math.floor(count / 2);
  while (count - tooFew > 1) {
    const middle = Math.floor((count + tooFew) / 2);
    if (binomialCdf(middle - 1, middle, fraction) < confidence) tooFew = middle;
    else count = middle;
  }
  return count;
}
