import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import type { Estimate } from "./estimate.ts";

/** Count, mean and sum of squared deviations of values that come one by one (Welford 1962): no value is kept. */
export interface Moments {
  count: number;
  mean: number;
  /** Σ (x − mean)². 0 exactly while all values are equal. */
  squares: number;
}

export function createMoments(values: readonly number[] = []): Moments {
  const moments = { count: 0, mean: 0, squares: 0 };
  for (const value of values) addValue(moments, value);
  return moments;
}

export function addValue(moments: Moments, value: number): void {
  const before = value - moments.mean;
  moments.count++;
  moments.mean += before / moments.count;
  moments.squares += before * (value - moments.mean);
}

/**
 * The mean with Student's t interval: x̄ ± t · s / √n, for independent values of one distribution whose mean is nearly normal
 * (Law, Simulation Modeling and Analysis, 5th ed., §4.5). Undefined for fewer than two values.
 */
export function meanInterval({ count, mean, squares }: Moments, confidence: number): Estimate | undefined {
  if (count < 2) return undefined;
  const t = tQuantile((1 + confidence) / 2, count - 1);
  const half = t * Math.sqrt(squares / (count - 1) / count);
  return { value: mean, low: mean - half, high: mean + half };
}

/** Returns `a - b`, or 0 if that is within floating-point error: the same latencies summed in another order are not an effect. */
export function difference(a: number, b: number): number {
  return Math.abs(a - b) < 1e-11 * Math.abs(a) ? 0 : a - b;
}
