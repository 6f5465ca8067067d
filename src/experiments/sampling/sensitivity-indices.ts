import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import { clamp, createMoments, mean } from "../../base/index.ts";
import type { Estimate } from "../statistics/estimate.ts";
import { difference, proportionInterval } from "../statistics/confidence-intervals.ts";
import { factorValue, type Factor } from "./factor.ts";

/**
 * Sobol indices, each from 0 to 1. A metric is first averaged over seeds. An index is the fraction of that average's
 * variance, across parameter values, that given parameters explain.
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
   * Whether the total variance is significantly greater than 0, given the sampling error. If not, every index has the
   * interval 0 to 1. Its point estimate is then 0, unless the earlier screening runs detected an effect of the index's
   * parameters.
   */
  readonly isResolved: boolean;
  /** Standard deviation of the result between seeds at the same point. The Sobol indices exclude this variance. */
  readonly noise: number;
}

/**
 * A metric's values for one sample of a Sobol analysis, as two lists from independent seeds. Each list has one value
 * per parameter combination in the sample, in the order that `sampleBlock` returns.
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
 * Two indexes into the parameter combinations that `sampleBlock` returns. They stand for the metric's value at index
 * `point` minus its value at index `minus`.
 */
type Difference = readonly [point: number, minus: number];

const [A, B] = [0, 1];
const aWith = (group: number): number => 2 + 2 * group;
const bWith = (group: number): number => 3 + 2 * group;

/**
 * Estimates Sobol indices with the symmetric estimators of Azzini, Mara and Rosati (2021), which are products of two
 * differences. Each product takes its two differences from different seeds. Noise is independent between them, so it
 * averages out instead of being squared, and a factor that only changes which random numbers are drawn has an expected
 * index of 0.
 *
 * An index is computed for each group of factors (varied parameters) that was passed to `sampleBlock`.
 *
 * @param blocks - The metric's values for at least two independent samples from `sampleBlock`, without NaN.
 * @param detected - For each group, whether the earlier screening runs found that it affects the metric.
 * @param confidence - Probability that the first-order intervals of all groups hold together. The same applies
 *   separately to the total and the second-order intervals.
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
  // `unseen` is the largest fraction of the parameter space that all samples could plausibly have missed. An effect
  // could be confined to such a region, so each index's confidence interval is widened to allow for it.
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
  /** The nonnegative effect size, in the unit of the result. */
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
 * Estimates a factor's main effect from elementary effects (Morris 1991) in a radial design (Campolongo, Saltelli and
 * Cariboni 2011). Differences keep their sign until they are averaged, so noise cancels instead of adding up to an
 * effect.
 *
 * @param trajectories - The results by independent trajectory, then by level. NaN marks a missing result.
 * @param factors - Number of factors whose intervals must all hold with probability `confidence`.
 * @returns Undefined if no two levels both have results in `MIN_TRAJECTORIES` trajectories.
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
 * Returns how much a metric varies across the tested values of one parameter (maximum minus minimum), like Morris's μ*.
 * The result is the average over the trajectories, each of which holds the other parameters at different fixed values.
 * It includes noise, so a small value rules an effect out but a large value does not prove one.
 */
export function meanSpread(trajectories: readonly (readonly number[])[]): number {
  const spreads = trajectories.map((trajectory) => {
    const values = trajectory.filter((value) => !Number.isNaN(value)).sort((a, b) => a - b);
    return values.length === 0 ? 0 : difference(values.at(-1)!, values[0]!);
  });
  return createMoments(spreads).mean;
}

/**
 * Confidence intervals that all hold at the same time (Bonferroni). They use Student's t with Satterthwaite's degrees of freedom,
 * estimated from the kurtosis, so an interval widens when a few samples account for most of the spread.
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
    // Fieller's method: the bounds of the confidence interval are `value + x` for the two roots x of the quadratic
    // equation below. It uses the variables above, with one residual and one denominator per sample.
    // (x · scale)² = weight · Σ (residual − x · (denominator − scale))²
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
