import { createMoments, exp } from "../../base/index.ts";
import { halfWidth, type Estimate } from "./estimate.ts";
import { meanInterval } from "./mean.ts";

/** One independent observation of two non-negative quantities. */
export type RatioSample = readonly [numerator: number, denominator: number];

/** Effective sample size, (Σx)² / Σx², below which a sum is dominated by too few values for an interval (Kish 1965). */
export const MIN_EFFECTIVE_SAMPLES = 20;

/**
 * Returns E[numerator] / E[denominator] for skewed samples, with a t interval on the logarithmic scale (delta method).
 *
 * A skewed sample usually lacks its rare large values, which makes both its mean and its variance too small. Each limit is therefore
 * computed as if the most extreme observation on its side had occurred once more, as Fay & Feuer (1997) do for weighted counts.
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
 * Returns the ratio of the two means. Also returns a residual for each sample: its first-order effect on the logarithm
 * of that ratio.
 */
function linearize(samples: readonly RatioSample[]): { value: number; residuals: number[] } {
  const top = createMoments(samples.map(([numerator]) => numerator)).mean;
  const bottom = createMoments(samples.map(([, denominator]) => denominator)).mean;
  const residuals = samples.map(([numerator, denominator]) => numerator / top - denominator / bottom);
  return { value: top / bottom, residuals };
}
