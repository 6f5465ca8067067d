/**
 * Two counters over a sliding time window. As in most libraries, the window is a ring of equal buckets, and the oldest
 * bucket is cleared and reused. Updates take constant time. Plain data.
 */
export interface RollingCounts {
  /**
   * Per-bucket counts of all calls and of marked calls: failures for a circuit breaker, accepted requests for a
   * throttle.
   */
  readonly all: number[];
  readonly marked: number[];
  /** The index of the current bucket. */
  current: number;
  /** The sums of the per-bucket counts `all` and `marked` over the whole window. */
  sumAll: number;
  sumMarked: number;
  /**
   * The point in time at which the current bucket began, or −1 before the window's first use. How it is measured
   * depends on the window's `windowAdvance` setting:
   * - `clock`: in whole bucket lengths since `createdUs`.
   * - `calls`: in microseconds since `createdUs`.
   */
  advancedAt: number;
  readonly createdUs: number;
}

/** A sliding window of `buckets` buckets, each `bucketUs` long. */
export interface RollingWindow {
  readonly buckets: number;
  readonly bucketUs: number;
  /**
   * How the window advances:
   * - `clock`: buckets expire as time passes.
   * - `calls`: the window advances only when a call is made, and by at most one bucket, so an idle window keeps its
   *   counts.
   */
  readonly windowAdvance: "clock" | "calls";
}

export function createRollingCounts({ buckets }: RollingWindow, nowUs: number): RollingCounts {
  const all = Array.from({ length: buckets }, () => 0);
  return { all, marked: all.slice(), current: 0, sumAll: 0, sumMarked: 0, advancedAt: -1, createdUs: nowUs };
}

/** Advances the window to `nowUs` and clears expired buckets. */
export function advanceWindow(
  counts: RollingCounts,
  { buckets, bucketUs, windowAdvance }: RollingWindow,
  nowUs: number,
): void {
  const ageUs = nowUs - counts.createdUs;
  if (windowAdvance === "calls") {
    if (counts.advancedAt >= 0 && ageUs - counts.advancedAt < bucketUs) return;
    counts.advancedAt = ageUs;
    rotateBucket(counts, buckets);
    return;
  }
  const tick = Math.floor(ageUs / bucketUs);
  for (let left = Math.min(tick - Math.max(0, counts.advancedAt), buckets); left > 0; left--)
    rotateBucket(counts, buckets);
  counts.advancedAt = tick;
}

export function addCounts(counts: RollingCounts, all: number, marked: number): void {
  counts.all[counts.current]! += all;
  counts.marked[counts.current]! += marked;
  counts.sumAll += all;
  counts.sumMarked += marked;
}

export function resetCounts(counts: RollingCounts): void {
  counts.all.fill(0);
  counts.marked.fill(0);
  counts.sumAll = 0;
  counts.sumMarked = 0;
  counts.current = 0;
  counts.advancedAt = -1;
}

function rotateBucket(counts: RollingCounts, bucketCount: number): void {
  const next = counts.current + 1 === bucketCount ? 0 : counts.current + 1;
  counts.sumAll -= counts.all[next]!;
  counts.sumMarked -= counts.marked[next]!;
  counts.all[next] = 0;
  counts.marked[next] = 0;
  counts.current = next;
}
