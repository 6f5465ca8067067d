/** Returns the nearest-rank percentile of values sorted in ascending order, for a fraction in [0, 1]. */
export function percentile(sorted: readonly number[], share: number): number {
  return sorted[Math.max(0, Math.ceil(share * sorted.length - 1e-9) - 1)]!;
}
