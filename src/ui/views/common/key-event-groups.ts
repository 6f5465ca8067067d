import type { KeyEvent, KeyEventKind, KeyEventIndex } from "../../../session/index.ts";
import type { TimeScale } from "./timeline-scale.ts";

/** Key events of one kind that share a timeline marker. */
export interface KeyEventGroup {
  readonly first: KeyEvent;
  readonly count: number;
}

/** Events of one kind within this many pixels share a marker. */
const MIN_SPACING_PX = 9;

/**
 * Groups notable events of one kind, such as leader changes, whose timeline markers would be within `MIN_SPACING_PX` of
 * each other. Each group costs one binary search, regardless of its size.
 *
 * The events of this kind are numbered in time order, starting at 0. Only those numbered from `firstRank` up to but
 * excluding `count` are included.
 */
export function groupKeyEvents(
  keyEvents: KeyEventIndex,
  kind: KeyEventKind,
  count: number,
  x: Pick<TimeScale, "invert"> & ((us: number) => number),
  firstRank = 0,
): KeyEventGroup[] {
  const groups: KeyEventGroup[] = [];
  for (let rank = firstRank; rank < count;) {
    const first = keyEvents.at(kind, rank)!;
    const untilUs = x.invert(x(first.timeUs) + MIN_SPACING_PX);
    const end = Math.min(count, Math.max(rank + 1, keyEvents.rankAfter(kind, untilUs)));
    groups.push({ first, count: end - rank });
    rank = end;
  }
  return groups;
}
