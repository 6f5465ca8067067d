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
  at: number;
  /** Sums over all buckets. */
  sumAll: number;
  sumMarked: number;
  /**
   * When the window last advanced, relative to `createdUs`. With `windowAdvance: clock`, this is a number of buckets.
   * With `calls`, it is the start of the current bucket in microseconds.
   */
  turnedAt: number;
  readonly bornUs: number;
}

/** A sliding window of `buckets` buckets, each `bucketUs` long. */
export interface RollingWindow {
  readonly buckets: number;
  readonly bucketUs: number;
  /**
   * With `clock`, buckets expire as time passes. With `calls`, each call expires at most one bucket, so an idle window
   * keeps its counts.
   */
  readonly windowAdvance: "clock" | "calls";
}

export function createRollingCounts({ buckets }: RollingWindow, nowUs: number): RollingCounts {
  const all = Array.from({ length: buckets }, () => 0);
  return { all, marked: all.slice(), at: 0, sumAll: 0, sumMarked: 0, turnedAt: -1, bornUs: nowUs };
}

/** Advances the window to `nowUs` and clears expired buckets. */
export function advanceWindow(
  counts: RollingCounts,
  { buckets, bucketUs, windowAdvance }: RollingWindow,
  nowUs: number,
): void {
  const ageUs = nowUs - counts.bornUs;
  if (windowAdvance === "calls") {
    if (counts.turnedAt >= 0 && ageUs - counts.turnedAt < bucketUs) return;
    counts.turnedAt = ageUs;
    rotateBucket(counts, buckets);
    return;
  }
  const tick = Math.floor(ageUs / bucketUs);
  for (let left = Math.min(tick - Math.max(0, counts.turnedAt), buckets); left > 0; left--)
    rotateBucket(counts, buckets);
  counts.turnedAt = tick;
}

export function addCounts(counts: RollingCounts, all: number, marked: number): void {
  counts.all[counts.at]! += all;
  counts.marked[counts.at]! += marked;
  counts.sumAll += all;
  counts.sumMarked += marked;
}

export function resetCounts(counts: RollingCounts): void {
  counts.all.fill(0);
  counts.marked.fill(0);
  counts.sumAll = 0;
  counts.sumMarked = 0;
  counts.at = 0;
  counts.turnedAt = -1;
}

function rotateBucket(counts: RollingCounts, slots: number): void {
  const next = counts.at + 1 === slots ? 0 : counts.at + 1;
  counts.sumAll -= counts.all[next]!;
  counts.sumMarked -= counts.marked[next]!;
  counts.all[next] = 0;
  counts.marked[next] = 0;
  counts.at = next;
}
