import { createMoments } from "../../base/index.ts";
import type { Estimate } from "../statistics/estimate.ts";
import { difference } from "../statistics/mean.ts";
import { SimultaneousIntervals } from "../statistics/simultaneous.ts";
import { factorValue, type Factor } from "./factor.ts";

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
  /** Indexes of the levels with the lowest and the highest mean. */
  readonly lowest: number;
  readonly highest: number;
  /** The trend over the ordered levels, or `none` if no two levels differ significantly. */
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
      const mean = intervals.mean(differences);
      rises ||= mean.low > 0;
      falls ||= mean.high < 0;
      low = Math.max(low, mean.low, -mean.high);
      high = Math.max(high, mean.high, -mean.low);
      const value = Math.abs(mean.value);
      if (value > (largest?.value ?? -1))
        largest = mean.value < 0 ? { value, lowest: b, highest: a } : { value, lowest: a, highest: b };
    }
  if (largest === undefined) return undefined;
  const { value, lowest, highest } = largest;
  const direction = rises ? (falls ? "mixed" : "up") : falls ? "down" : "none";
  return { size: { value, low, high }, lowest, highest, direction };
}

/**
 * Returns the range (maximum minus minimum) of the results over a factor's levels, averaged over the trajectories, like
 * Morris's μ*. It includes noise, so a small value rules an effect out but a large value does not prove one.
 */
export function meanSpread(trajectories: readonly (readonly number[])[]): number {
  const spreads = trajectories.map((trajectory) => {
    const values = trajectory.filter((value) => !Number.isNaN(value)).sort((a, b) => a - b);
    return values.length === 0 ? 0 : difference(values.at(-1)!, values[0]!);
  });
  return createMoments(spreads).mean;
}
