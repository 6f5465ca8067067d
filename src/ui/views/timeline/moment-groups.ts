import type { Moment, MomentKind, Moments } from "../../run/data/moments.ts";
import type { TimeScale } from "./timeline-scale.ts";

/** Key events of one kind that share a timeline marker. */
export interface MomentGroup {
  readonly first: Moment;
  readonly count: number;
}

/** Events of one kind within this many pixels share a marker. */
const APART = 9;

/**
 * Groups nearby key events of one kind with ranks in [`firstRank`, `count`). Each group costs one binary search,
 * regardless of its size.
 */
export function groupMoments(
  moments: Moments,
  kind: MomentKind,
  count: number,
  x: Pick<TimeScale, "invert"> & ((us: number) => number),
  firstRank = 0,
): MomentGroup[] {
  const groups: MomentGroup[] = [];
  for (let rank = firstRank; rank < count;) {
    const first = moments.at(kind, rank)!;
    const untilUs = x.invert(x(first.timeUs) + APART);
    const end = Math.min(count, Math.max(rank + 1, moments.rankAfter(kind, untilUs)));
    groups.push({ first, count: end - rank });
    rank = end;
  }
  return groups;
}
