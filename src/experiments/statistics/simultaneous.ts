import tQuantile from "@stdlib/stats-base-dists-t-quantile";
import { createMoments } from "../../base/index.ts";
import type { Estimate } from "./estimate.ts";

/**
 * Confidence intervals that all hold at the same time (Bonferroni). They use Student's t with Satterthwaite's degrees of freedom,
 * estimated from the kurtosis, so an interval widens when a few samples account for most of the spread.
 */
export class SimultaneousIntervals {
  readonly #probability: number;
  readonly #quantiles = new Map<number, number>();

  /** @param count - Number of intervals that must all cover their true values with probability `confidence`. */
  constructor(confidence: number, count: number) {
    this.#probability = 1 - (1 - confidence) / 2 / Math.max(1, count);
  }

  /** Returns the mean of at least two independent values. */
  mean(values: readonly number[]): Estimate {
    const { count, mean, squares } = createMoments(values);
    const half = this.#criticalValue(values) * Math.sqrt(squares / (count - 1) / count);
    return { value: mean, low: mean - half, high: mean + half };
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
    // The limits are value + x for the roots x of (x · scale)² = weight · Σ (residual − x · (denominator − scale))².
    const a = scale * scale - weight * squares;
    const b = weight * residuals.reduce((sum, one, index) => sum + one * (denominators[index]! - scale), 0);
    const root = Math.sqrt(b * b + a * weight * createMoments(residuals).squares);
    return a > 0 ? { value, low: value - (b + root) / a, high: value + (root - b) / a } : undefined;
  }

  #criticalValue(values: readonly number[]): number {
    const { count, mean, squares } = createMoments(values);
    const spread = createMoments(values.map((value) => (value - mean) * (value - mean))).squares;
    const degrees =
      spread > 0 ? Math.min(count - 1, Math.floor((2 * squares * squares) / spread)) : count - 1;
    if (!this.#quantiles.has(degrees)) this.#quantiles.set(degrees, tQuantile(this.#probability, degrees));
    return this.#quantiles.get(degrees)!;
  }
}
