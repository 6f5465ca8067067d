import { isBooleanMetric, maxOfMetric } from "../../scenario/index.ts";
import { observedBounds } from "./cell.ts";
import { clampInterval, differenceInterval, type SampleMean } from "../statistics/sample-mean.ts";
import { proportionDifferenceInterval } from "../statistics/proportion.ts";
import type { SweepRow } from "./sweep.ts";

/** Run results, by metric and seed. */
export type ValuesBySeed = Map<string, Map<string, RunValue>>;

interface RunValue {
  readonly value: number;
  /** Present if the value is censored: the run shows only that it lies within these bounds. */
  readonly bounds: readonly [low: number, high: number] | undefined;
}

/** The difference in a metric's mean between two variants. An interval requires at least two pairs. */
export interface MeanDifference extends Partial<SampleMean> {
  /** Number of seeds for which both runs finished and gave a value or a bound. */
  readonly pairs: number;
  /** Set if either variant left too many requests in flight to be compared. There is no value in that case. */
  readonly isCensored?: true;
  /**
   * Number of pairs in which at least one run's value is censored (known only within bounds). The interval allows for
   * any values within those bounds. If a bound is infinite, the difference has no value.
   */
  readonly bounded?: number;
}

export function recordBySeed(values: ValuesBySeed, row: SweepRow): void {
  const { metrics, seed, exceededLimit } = row;
  if (exceededLimit !== undefined) return;
  for (const [name, reported] of Object.entries(metrics)) {
    const bounds = observedBounds(row, name);
    // If the metric is the time until an event that never occurred, use its lower bound. Omitting such censored runs
    // would drop the largest values.
    const value = reported ?? bounds?.[0];
    if (value === undefined) continue;
    const ofMetric = values.get(name);
    const one = { value, bounds };
    if (ofMetric === undefined) values.set(name, new Map([[seed, one]]));
    else ofMetric.set(seed, one);
  }
}

/** Returns the mean of `other - one` for each metric, pairing runs by seed. */
export function differencesBySeed(
  one: ValuesBySeed,
  other: ValuesBySeed,
  metrics: readonly string[],
  confidence: number,
): Record<string, MeanDifference> {
  return Object.fromEntries(
    metrics.map((name) => {
      const [before, after] = [one.get(name), other.get(name)];
      const pairs = Array.from(before ?? []).flatMap(([seed, value]) => {
        const same = after?.get(seed);
        return same === undefined ? [] : [[value, same] as const];
      });
      return [name, differenceOf(name, pairs, confidence)];
    }),
  );
}

function differenceOf(
  metric: string,
  pairs: readonly (readonly [RunValue, RunValue])[],
  confidence: number,
): MeanDifference {
  const intervalOf = isBooleanMetric(metric) ? proportionDifferenceInterval : differenceInterval;
  const max = maxOfMetric(metric);
  const clampedInterval = (values: readonly (readonly [number, number])[]) =>
    clampInterval(intervalOf(values, confidence), -max, max);
  const reported = clampedInterval(pairs.map(([one, other]) => [one.value, other.value]));
  const bounded = pairs.filter((pair) => pair.some(({ bounds }) => bounds !== undefined)).length;
  if (bounded === 0) return { pairs: pairs.length, ...reported };
  const counts = { pairs: pairs.length, bounded };
  const boundOf = ({ value, bounds }: RunValue, index: 0 | 1): number => bounds?.[index] ?? value;
  if (pairs.some((pair) => pair.some((one) => boundOf(one, 1) === Infinity))) return counts;
  if (pairs.length < 2) return { ...counts, ...reported };
  const lowerInterval = clampedInterval(pairs.map(([one, other]) => [boundOf(one, 1), boundOf(other, 0)]))!;
  const upperInterval = clampedInterval(pairs.map(([one, other]) => [boundOf(one, 0), boundOf(other, 1)]))!;
  return {
    ...counts,
    value: reported!.value,
    low: lowerInterval.low ?? lowerInterval.value,
    high: upperInterval.high ?? upperInterval.value,
  };
}
