/** Returns the nearest-rank percentile of values sorted in ascending order, for a fraction in [0, 1]. */
export function percentile(sorted: readonly number[], fraction: number): number {
  return sorted[Math.max(0, Math.ceil(fraction * sorted.length - 1e-9) - 1)]!;
}
