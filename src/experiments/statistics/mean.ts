import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import type { Moments } from "../../base/index.ts";
import type { Estimate } from "./estimate.ts";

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
