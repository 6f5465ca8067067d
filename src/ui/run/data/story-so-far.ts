import { TURNING_KINDS, type Moment, type MomentKind, type Moments } from "./moments.ts";

const MOST_LINES = 8;
/** Operation completions and program announcements are narrated only if there are at most this many of that kind. */
const MOST_OF_A_KIND = 60;

/** Returns the kinds of key events to narrate for a run. */
export function storyKinds(moments: Pick<Moments, "count">): readonly MomentKind[] {
  const few = (["told", "operation"] as const).filter((kind) => moments.count(kind) <= MOST_OF_A_KIND);
  return [...TURNING_KINDS, ...few];
}

/** Returns the most recent key events at or before `event`, in chronological order. */
export function newest(moments: Moments, event: number, kinds: readonly MomentKind[]): readonly Moment[] {
  const found: Moment[] = [];
  let moment = moments.last(event, kinds);
  while (moment !== undefined && found.length < MOST_LINES) {
    found.unshift(moment);
    moment = moments.previous(moment.event, kinds);
  }
  return found;
}
