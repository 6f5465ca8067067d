import { mean, clamp } from "../../base/index.ts";
import type { Estimate } from "../statistics/estimate.ts";
import { difference } from "../statistics/mean.ts";
import { proportionInterval } from "../statistics/proportion.ts";
import { SimultaneousIntervals } from "../statistics/simultaneous.ts";

/** Sobol indices: fractions of the variance of a result's mean over seeds, from 0 to 1. */
export interface VarianceIndices {
  /** The first-order index of each group of factors. */
  readonly firstOrder: readonly Estimate[];
  /** The total index of each group of factors, which includes interactions. */
  readonly total: readonly Estimate[];
  /** Second-order indices: the variance that two groups explain only together. */
  readonly pairs: readonly { readonly one: number; readonly other: number; readonly index: Estimate }[];
  /**
   * Whether the total variance is significantly greater than 0, given the sampling error. If not, every index has the
   * interval 0 to 1. The point estimates then assume that a group matters only if screening has detected its effect.
   */
  readonly isResolved: boolean;
  /** Standard deviation of the result between seeds at the same point. The Sobol indices exclude this variance. */
  readonly noise: number;
}

/** The results at the points of `sampleBlock`, once with each of two independent seeds. */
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

/** Two indexes into the points of a block. They stand for the result at `point` minus the result at `minus`. */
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
 * @param blocks - At least two independent blocks without NaN.
 * @param detected - Whether an effect is already known, by group.
 * @param confidence - Probability that the intervals of one kind hold for all groups together.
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
  // An effect that is confined to this fraction of the parameter space could have been missed by every sample, so the
  // intervals must allow for it.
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
