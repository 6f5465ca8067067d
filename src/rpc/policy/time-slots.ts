/**
 * Two counts over the last while, as most libraries keep them: in slots of equal length, of which the oldest is emptied and used
 * again. Constant time for each count. Plain data.
 */
export interface TimeSlots {
  /** Calls, and those among them that count against the other side, by slot. */
  readonly all: number[];
  readonly marked: number[];
  /** The slot that counts now. */
  at: number;
  /** Sums over all slots. */
  sumAll: number;
  sumMarked: number;
  /** Slots since `bornUs` at the last turn, or the time at which the present slot began where calls move the window. */
  turnedAt: number;
  readonly bornUs: number;
}

/** Length of the window: `slots` of `slotUs` each. */
export interface Window {
  readonly buckets: number;
  readonly bucketUs: number;
  /** `clock`: slots end by themselves. `calls`: the next call ends one slot at most, so that an idle window forgets nothing. */
  readonly windowAdvance: "clock" | "calls";
}

export function createTimeSlots({ buckets }: Window, nowUs: number): TimeSlots {
  const all = Array.from({ length: buckets }, () => 0);
  return { all, marked: all.slice(), at: 0, sumAll: 0, sumMarked: 0, turnedAt: -1, bornUs: nowUs };
}

/** Forgets what is older than the window. */
export function turnTo(counts: TimeSlots, { buckets, bucketUs, windowAdvance }: Window, nowUs: number): void {
  const ageUs = nowUs - counts.bornUs;
  if (windowAdvance === "calls") {
    if (counts.turnedAt >= 0 && ageUs - counts.turnedAt < bucketUs) return;
    counts.turnedAt = ageUs;
    useNextSlot(counts, buckets);
    return;
  }
  const tick = Math.floor(ageUs / bucketUs);
  for (let left = Math.min(tick - Math.max(0, counts.turnedAt), buckets); left > 0; left--)
    useNextSlot(counts, buckets);
  counts.turnedAt = tick;
}

export function addTo(counts: TimeSlots, all: number, marked: number): void {
  counts.all[counts.at]! += all;
  counts.marked[counts.at]! += marked;
  counts.sumAll += all;
  counts.sumMarked += marked;
}

export function emptySlots(counts: TimeSlots): void {
  counts.all.fill(0);
  counts.marked.fill(0);
  counts.sumAll = 0;
  counts.sumMarked = 0;
  counts.at = 0;
  counts.turnedAt = -1;
}

function useNextSlot(counts: TimeSlots, slots: number): void {
  const next = counts.at + 1 === slots ? 0 : counts.at + 1;
  counts.sumAll -= counts.all[next]!;
  counts.sumMarked -= counts.marked[next]!;
  counts.all[next] = 0;
  counts.marked[next] = 0;
  counts.at = next;
}
