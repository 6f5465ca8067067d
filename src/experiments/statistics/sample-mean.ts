import { addValue, type Moments } from "../../base/index.ts";
import { difference, meanInterval, proportionInterval } from "./confidence-intervals.ts";

/** Moments of a stream of values, plus its extremes and how often each occurred. */
export interface Tally extends Moments {
  min: number;
  max: number;
  countAtMin: number;
  countAtMax: number;
}

/** The mean of independent runs. It has no interval if there is one run, or if all runs gave the same value. */
export interface SampleMean {
  readonly value: number;
  readonly low?: number;
  readonly high?: number;
  /**
   * Present only if the metric had the same value in all runs. It is the upper confidence limit on the fraction of
   * further runs in which the metric would have a different value.
   */
  readonly maxDifferingFraction?: number;
}

export function createTally(values: readonly number[] = []): Tally {
  const tally = {
    count: 0,
    mean: 0,
    squares: 0,
    min: Infinity,
    max: -Infinity,
    countAtMin: 0,
    countAtMax: 0,
  };
  for (const value of values) addToTally(tally, value);
  return tally;
}

export function addToTally(tally: Tally, value: number): void {
  addValue(tally, value);
  if (difference(value, tally.min) < 0) [tally.min, tally.countAtMin] = [value, 0];
  if (difference(value, tally.max) > 0) [tally.max, tally.countAtMax] = [value, 0];
  if (difference(value, tally.min) === 0) tally.countAtMin++;
  if (difference(value, tally.max) === 0) tally.countAtMax++;
}

/**
 * Returns the mean of a metric over runs, with Student's t interval, widened to allow for rare events.
 *
 * The interval is widened if more than half of the runs tie for the lowest value, or for the highest. For example,
 * suppose that 29 runs gave 0 and one gave 5. At 95% confidence, the true share of nonzero runs could be as high as 17%
 * (exact binomial interval). The mean would then be 0.83 × 0 + 0.17 × 5 = 0.85, so the upper limit is at least 0.85.
 *
 * If all runs gave the same value, nothing is known about how much another run could differ. The result then has no
 * interval, only an upper limit on the fraction of runs that could differ (`maxDifferingFraction`).
 *
 * @returns Undefined if the tally is empty.
 */
export function sampleMean(tally: Tally, confidence: number): SampleMean | undefined {
  const { count, mean: value } = tally;
  const interval = meanInterval(tally, confidence);
  if (interval === undefined) return count === 0 ? undefined : { value };
  const mode = dominantValue(tally);
  if (mode === undefined) return interval;
  const others = proportionInterval(count - mode.count, count, confidence)!;
  if (mode.count === count) return { value, maxDifferingFraction: others.high };
  const limits = [others.low, others.high].map(
    (fraction) => mode.value + ((value - mode.value) * fraction) / others.value,
  );
  const low = Math.min(interval.low, ...limits);
  return { value, low: tally.min === 0 ? Math.max(0, low) : low, high: Math.max(interval.high, ...limits) };
}

/**
 * Clamps a confidence interval to the range of possible values. The true mean is in that range, so the coverage does
 * not change.
 */
export function clampInterval(
  mean: SampleMean | undefined,
  min: number,
  max: number,
): SampleMean | undefined {
  if (mean?.low === undefined || mean.high === undefined) return mean;
  return { ...mean, low: Math.max(min, mean.low), high: Math.min(max, mean.high) };
}

/** Returns the mean of `other - one` over runs with the same seed (common random numbers; Law, Simulation Modeling and Analysis, §11.2). */
export function differenceInterval(
  pairs: readonly (readonly [one: number, other: number])[],
  confidence: number,
): SampleMean | undefined {
  return sampleMean(createTally(pairs.map(([one, other]) => difference(other, one))), confidence);
}

/**
 * Returns the distance from the mean to the far end of its confidence interval, relative to the mean.
 *
 * If most runs gave the same value, the interval can be misleadingly narrow, because the sample may have missed a rare
 * outcome. For example, suppose that all 30 runs gave 100. At 95% confidence, up to 12% of future runs could still give
 * another value. If that value were 0, the true mean would be 88, so the result is at least 0.12.
 *
 * @returns Infinity for fewer than two values and for a mean of 0.
 */
export function relativeError(tally: Tally, confidence: number): number {
  if (tally.count < 2 || tally.mean === 0) return Infinity;
  const { value, low = value, high = value } = sampleMean(tally, confidence)!;
  const unseen =
    dominantValue(tally) === undefined ? 0 : proportionInterval(0, tally.count, confidence)!.high;
  return Math.max(unseen, Math.max(high - value, value - low) / Math.abs(value));
}

/** Returns the minimum or maximum if more than half of the values equal it. */
function dominantValue(tally: Tally): { readonly value: number; readonly count: number } | undefined {
  if (2 * tally.countAtMin > tally.count) return { value: tally.min, count: tally.countAtMin };
  return 2 * tally.countAtMax > tally.count ? { value: tally.max, count: tally.countAtMax } : undefined;
}
