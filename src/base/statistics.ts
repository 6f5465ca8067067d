/** Running count, mean and sum of squared deviations (Welford 1962). The values themselves are not stored. */
export interface Moments {
  count: number;
  mean: number;
  /** Σ (x − mean)². Exactly 0 while all values are equal. */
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

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/**
 * Returns the arithmetic mean, or 0 for an empty list. Integers are summed exactly, so only the final division rounds.
 * A running mean would round at every step.
 */
export function mean(values: readonly number[]): number {
  return values.length === 0 ? 0 : sum(values) / values.length;
}

/** Returns the sample standard deviation, or 0 for fewer than two values. */
export function standardDeviation(values: readonly number[]): number {
  return values.length < 2 ? 0 : Math.sqrt(createMoments(values).squares / (values.length - 1));
}

/** Returns the nearest-rank percentile of values sorted in ascending order, for a fraction in [0, 1]. */
export function percentile(sorted: ArrayLike<number>, fraction: number): number {
  return sorted[Math.max(0, Math.ceil(fraction * sorted.length - 1e-9) - 1)]!;
}
