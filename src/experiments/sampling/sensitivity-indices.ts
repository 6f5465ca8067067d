import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import { clamp, createMoments, mean } from "../../base/index.ts";
import type { Estimate } from "../statistics/estimate.ts";
import { difference, proportionInterval } from "../statistics/confidence-intervals.ts";
import { factorValue, type Factor } from "./factor.ts";

/**
 * Sobol indices, which say how much each parameter matters to a metric. An index is a fraction from 0 to 1: 0.6 means
 * that the parameter causes 60% of the metric's variance across parameter combinations. Random variation between seeds
 * is not part of that variance.
 */
export interface VarianceIndices {
  /** The first-order index of each group of factors. */
  readonly firstOrder: readonly Estimate[];
  /**
   * The total-effect Sobol index of each group of varied parameters: the fraction of the variance that the group
   * explains, including its interactions with other parameters.
   */
  readonly total: readonly Estimate[];
  /**
   * Second-order indices: for each two groups of varied parameters, the fraction of the variance that only their
   * interaction explains.
   */
  readonly pairs: readonly { readonly one: number; readonly other: number; readonly index: Estimate }[];
  /**
   * Whether the runs show, beyond sampling error, that the metric varies with the parameters at all.
   *
   * If false, all Sobol indices in this object are rough guesses with the confidence interval 0 to 1. The guess is 0
   * for a parameter that had no detectable effect in the earlier one-at-a-time (screening) runs.
   */
  readonly isResolved: boolean;
  /** Standard deviation of the result between seeds at the same point. The Sobol indices exclude this variance. */
  readonly noise: number;
}

/**
 * A metric's values at the parameter combinations that one `sampleBlock` call returned, in the same order. Every
 * combination is measured twice with different seeds. The first list has the first measurements, and the second list
 * has the repeats.
 */
export type BlockResults = readonly [readonly number[], readonly number[]];

/**
 * Returns the points of one sample of Saltelli's (2002) design. They are `a` and `b`, followed by two points for each
 * group of factors:
 *
 * 1. `a` with the group's coordinates taken from `b`.
 * 2. `b` with the group's coordinates taken from `a`.
 */
export function sampleBlock(
  a: readonly number[],
  b: readonly number[],
  groups: readonly (readonly number[])[],
): (readonly number[])[] {
  const mix = (base: readonly number[], other: readonly number[], group: readonly number[]): number[] =>
    base.map((own, factor) => (group.includes(factor) ? other[factor]! : own));
  return [a, b, ...groups.flatMap((group) => [mix(a, b, group), mix(b, a, group)])];
}

/**
 * Names a difference between two values of a metric. For example, [2, 0] means `values[2] - values[0]`, where `values`
 * has one entry for each parameter combination that `sampleBlock` returns.
 */
type Difference = readonly [point: number, minus: number];

const [A, B] = [0, 1];
const aWith = (group: number): number => 2 + 2 * group;
const bWith = (group: number): number => 3 + 2 * group;

/**
 * Estimates Sobol indices: the fraction of a metric's variance that each varied parameter explains. Parameters that
 * were passed to `sampleBlock` as one group share their indices. Uses the symmetric estimators of Azzini, Mara and
 * Rosati (2021).
 *
 * The estimators multiply two differences between metric values. Each of the two differences is measured with its own
 * seeds, so that random noise averages to 0 instead of looking like an effect. For example, a parameter that only
 * changes which random numbers are drawn has an expected index of 0.
 *
 * @param blocks - The metric's values for at least two independent samples from `sampleBlock`, without NaN.
 * @param detected - For each group, whether the earlier screening runs found that it affects the metric.
 * @param confidence - The probability that all confidence intervals of one kind (first-order, total or second-order)
 *   are correct together.
 */
export function varianceIndices(
  blocks: readonly BlockResults[],
  detected: readonly boolean[],
  confidence: number,
): VarianceIndices {
  const products = (...terms: (readonly [Difference, Difference])[]): number[] =>
    blocks.map(([x, y]) => {
      let sum = 0;
      for (const [[p, q], [r, s]] of terms)
        sum +=
          difference(x[p]!, x[q]!) * difference(y[r]!, y[s]!) +
          difference(y[p]!, y[q]!) * difference(x[r]!, x[s]!);
      return sum / (4 * terms.length);
    });
  const squares = (...differences: Difference[]): number[] =>
    products(...differences.map((one) => [one, one] as const));
  const groups = Array.from(detected.keys());
  const variances = groups.map((i) => squares([A, B], [aWith(i), bWith(i)]));
  const totals = groups.map((i) => squares([A, aWith(i)], [B, bWith(i)]));
  const pairs = groups.flatMap((one) => groups.slice(one + 1).map((other) => ({ one, other })));

  const byGroup = new SimultaneousIntervals(confidence, groups.length);
  const byPair = new SimultaneousIntervals(confidence, pairs.length);
  const isResolved = variances.every((variance) => byGroup.mean(variance).low > 0);
  const explained = groups.reduce((sum, i) => sum + (detected[i] ? Math.max(0, mean(totals[i]!)) : 0), 0);
  // The samples may have missed a small region of the parameter space, in which the metric behaves differently. So the
  // confidence interval must never claim that a Sobol index is exactly 0 or exactly 1. The margin, `unseen`, is the
  // largest share of the space that all samples could plausibly have missed. With 64 samples at 95% confidence, it is
  // about 6%, so an interval of [0, 0] becomes [0, 0.06].
  const unseen = proportionInterval(0, blocks.length, confidence)!.high;
  const index = (terms: readonly number[], i: number, j = i): Estimate => {
    const ratio = isResolved ? (i === j ? byGroup : byPair).ratio(terms, variances[i]!) : undefined;
    if (ratio !== undefined)
      return {
        value: clamp(ratio.value, 0, 1),
        low: Math.min(1 - unseen, clamp(ratio.low, 0, 1)),
        high: Math.max(unseen, clamp(ratio.high, 0, 1)),
      };
    const value = detected[i] && detected[j] && explained > 0 ? clamp(mean(terms) / explained, 0, 1) : 0;
    return { value, low: 0, high: 1 };
  };
  const firstOrder = (i: number): number[] =>
    products([
      [B, bWith(i)],
      [aWith(i), A],
    ]);
  const secondOrder = (i: number, j: number): number[] =>
    products(
      [
        [bWith(i), B],
        [aWith(j), A],
      ],
      [
        [bWith(j), B],
        [aWith(i), A],
      ],
    ).map((term) => 2 * term);
  const noises = blocks.flatMap(([x, y]) => x.map((value, at) => difference(value, y[at]!)));
  return {
    firstOrder: groups.map((i) => index(firstOrder(i), i)),
    total: groups.map((i) => index(totals[i]!, i)),
    pairs: pairs.map(({ one, other }) => ({ one, other, index: index(secondOrder(one, other), one, other) })),
    isResolved,
    noise: Math.sqrt(mean(noises.map((one) => one * one)) / 2),
  };
}

/** The fractions of a range at which it is sampled (Morris 1991, p = 4). */
const RANGE_LEVELS = [0, 1 / 3, 2 / 3, 1];

/**
 * The minimum number of Morris trajectories for an effect estimate. With fewer, the paired differences can all be equal
 * by chance, which would look like an exact effect.
 */
export const MIN_TRAJECTORIES = 5;

/** The largest difference between the means at two levels of a factor, averaged over the other factors and the seeds. */
export interface MainEffect {
  /**
   * How much the parameter changes the metric: the metric's highest mean minus its lowest, over the tested parameter
   * values. It is in the metric's unit.
   */
  readonly size: Estimate;
  /**
   * Indexes, among the tested values of the parameter, of the values that gave the lowest and the highest mean of the
   * metric.
   */
  readonly lowest: number;
  readonly highest: number;
  /**
   * How the metric's mean changes from the parameter's first tested value to its last. `none` if no two tested values
   * give significantly different means.
   */
  readonly direction: "up" | "down" | "mixed" | "none";
}

/** Returns the values at which a factor is screened: every value of a list, or up to four that span a range. */
export function screeningLevels(factor: Factor): readonly string[] {
  if (factor.kind === "list") return factor.values;
  return Array.from(new Set(RANGE_LEVELS.map((fraction) => factorValue(factor, fraction))));
}

/**
 * Estimates how much one varied parameter (factor) changes a metric: the largest difference between the metric's means
 * at any two tested values. For example, if 1, 2 and 3 replicas give mean latencies of 50, 30 and 20 ms, the effect's
 * size is 30 ms.
 *
 * Differences keep their sign when they are averaged, so that noise of +1 and -1 cancels out. The method is that of
 * elementary effects (Morris 1991) in a radial design (Campolongo, Saltelli and Cariboni 2011).
 *
 * @param trajectories - One row per independent repetition, with the metric at each tested value of the parameter. NaN
 *   marks a missing value.
 * @param factors - The total number of varied parameters. The interval is widened so that the intervals of all
 *   parameters are correct together with probability `confidence`.
 * @returns Undefined if there is too little data. At least two columns must both have values in `MIN_TRAJECTORIES`
 *   rows.
 */
export function mainEffect(
  trajectories: readonly (readonly number[])[],
  confidence: number,
  factors: number,
): MainEffect | undefined {
  const levels = trajectories[0]?.length ?? 0;
  const intervals = new SimultaneousIntervals(confidence, (factors * levels * (levels - 1)) / 2);
  let largest: { value: number; lowest: number; highest: number } | undefined;
  let [low, high, rises, falls] = [0, 0, false, false];
  for (let a = 0; a < levels; a++)
    for (let b = a + 1; b < levels; b++) {
      const differences = trajectories
        .map((trajectory) => difference(trajectory[b]!, trajectory[a]!))
        .filter((one) => !Number.isNaN(one));
      if (differences.length < MIN_TRAJECTORIES) continue;
      const effect = intervals.mean(differences);
      rises ||= effect.low > 0;
      falls ||= effect.high < 0;
      low = Math.max(low, effect.low, -effect.high);
      high = Math.max(high, effect.high, -effect.low);
      const value = Math.abs(effect.value);
      if (value > (largest?.value ?? -1))
        largest = effect.value < 0 ? { value, lowest: b, highest: a } : { value, lowest: a, highest: b };
    }
  if (largest === undefined) return undefined;
  const { value, lowest, highest } = largest;
  const direction = rises ? (falls ? "mixed" : "up") : falls ? "down" : "none";
  return { size: { value, low, high }, lowest, highest, direction };
}

/**
 * Returns a rough measure of how much one parameter can change a metric, similar to μ* in Morris (1991). Each row of
 * `trajectories` has the metric at every tested value of the parameter, with the other parameters held fixed. The
 * result is the mean of each row's maximum minus its minimum.
 *
 * A small result shows that the parameter has little effect. A large result may be just random noise.
 */
export function meanSpread(trajectories: readonly (readonly number[])[]): number {
  const spreads = trajectories.map((trajectory) => {
    const values = trajectory.filter((value) => !Number.isNaN(value)).sort((a, b) => a - b);
    return values.length === 0 ? 0 : difference(values.at(-1)!, values[0]!);
  });
  return createMoments(spreads).mean;
}

/**
 * Computes several confidence intervals, for means or ratios of means, and widens them so that all are correct together
 * with the requested probability (Bonferroni correction).
 *
 * They are Student's t intervals. If a few outliers cause most of the variance, the variance estimate is unreliable, so
 * the interval uses fewer degrees of freedom and gets wider (Satterthwaite's approximation, based on the kurtosis).
 */
class SimultaneousIntervals {
  readonly #probability: number;
  readonly #quantiles = new Map<number, number>();

  /**
   * @param confidence - The probability that all confidence intervals cover their true values at the same time.
   * @param count - The number of intervals that the caller will compute.
   */
  constructor(confidence: number, count: number) {
    this.#probability = 1 - (1 - confidence) / 2 / Math.max(1, count);
  }

  /** Returns the mean of at least two independent values. */
  mean(values: readonly number[]): Estimate {
    const { count, mean: average, squares } = createMoments(values);
    const half = this.#criticalValue(values) * Math.sqrt(squares / (count - 1) / count);
    return { value: average, low: average - half, high: average + half };
  }

  /**
   * Returns the ratio of two means over the same independent samples (Fieller 1954).
   *
   * @returns Undefined if the denominator is not significantly greater than 0; the interval is then unbounded.
   */
  ratio(numerators: readonly number[], denominators: readonly number[]): Estimate | undefined {
    if (!(this.mean(denominators).low > 0)) return undefined;
    const { count, mean: scale, squares } = createMoments(denominators);
    const value = createMoments(numerators).mean / scale;
    const residuals = numerators.map((numerator, index) => numerator - value * denominators[index]!);
    const t = this.#criticalValue(residuals);
    const weight = (t * t) / (count - 1) / count;
    // Compute the confidence interval of `value`, the ratio of the two means, by Fieller's method. The interval
    // contains every ratio r for which a t-test accepts that the mean of `numerator − r · denominator` is 0.
    //
    // With r = value + x, the interval's ends are the two roots of a·x² + 2b·x − c = 0, where c is `weight` times the
    // sum of the squared `residuals`.
    const a = scale * scale - weight * squares;
    const b = weight * residuals.reduce((sum, one, index) => sum + one * (denominators[index]! - scale), 0);
    const root = Math.sqrt(b * b + a * weight * createMoments(residuals).squares);
    return a > 0 ? { value, low: value - (b + root) / a, high: value + (root - b) / a } : undefined;
  }

  #criticalValue(values: readonly number[]): number {
    const { count, mean: average, squares } = createMoments(values);
    const spread = createMoments(values.map((value) => (value - average) * (value - average))).squares;
    const degrees =
      spread > 0 ? Math.min(count - 1, Math.floor((2 * squares * squares) / spread)) : count - 1;
    if (!this.#quantiles.has(degrees)) this.#quantiles.set(degrees, tQuantile(this.#probability, degrees));
    return this.#quantiles.get(degrees)!;
  }
}
