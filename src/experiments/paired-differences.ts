import { isYesOrNo, maxOfMetric } from "../scenario/index.ts";
import { clampInterval, differenceInterval, type SampleMean } from "./statistics/sample-mean.ts";
import { shareDifferenceInterval } from "./statistics/share.ts";
import type { SweepRow } from "./sweep.ts";

/** The numbers that runs gave, by metric and seed. */
export type ValuesBySeed = Map<string, Map<string, number>>;

/** By how much the mean of a metric differs between two variants. Without two pairs there is no interval. */
export interface MeanDifference extends Partial<SampleMean> {
  /** Seeds with which both runs reached their end and gave a value. */
  readonly pairs: number;
  /** True if either variant left too many requests in flight to be compared. There is no value then. */
  readonly isCensored?: true;
}

export function recordBySeed(values: ValuesBySeed, { metrics, seed, budget }: SweepRow): void {
  if (budget !== undefined) return;
  for (const [name, value] of Object.entries(metrics)) {
    if (value === null) continue;
    const ofMetric = values.get(name);
    if (ofMetric === undefined) values.set(name, new Map([[seed, value]]));
    else ofMetric.set(seed, value);
  }
}

/** How much more `other` gives than `one`, run by run with the same seeds. */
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
      const intervalOf = isYesOrNo(name) ? shareDifferenceInterval : differenceInterval;
      const max = maxOfMetric(name);
      return [name, { pairs: pairs.length, ...clampInterval(intervalOf(pairs, confidence), -max, max) }];
    }),
  );
}
