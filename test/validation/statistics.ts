/** Statistics over many runs. An empty sample gives NaN, which fails every tolerance. */
export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Returns the smallest value that is at least as large as `fraction` of the values. */
export function quantile(values: readonly number[], fraction: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (
    sorted[Math.min(sorted.length - 1, Math.max(0, Math.ceil(fraction * sorted.length) - 1))] ?? Number.NaN
  );
}

/**
 * Returns the Kolmogorov–Smirnov distance between two samples: the largest difference between their empirical
 * distribution functions. It is 0 for equal samples and 1 for samples that do not overlap.
 */
export function distance(one: readonly number[], other: readonly number[]): number {
  const shareUpTo = (values: readonly number[], most: number): number =>
    values.filter((value) => value <= most).length / values.length;
  const gaps = [...one, ...other].map((value) => Math.abs(shareUpTo(one, value) - shareUpTo(other, value)));
  return gaps.reduce((most, gap) => Math.max(most, gap), 0);
}
