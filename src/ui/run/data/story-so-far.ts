import { TURNING_KINDS, type Moment, type MomentKind, type Moments } from "./moments.ts";

const MOST_LINES = 8;
/** Answers to clients, and what programs announce, belong to the story where there are few of them. */
const MOST_OF_A_KIND = 60;

/** Kinds of moments that make up the story of a run. */
export function storyKinds(moments: Pick<Moments, "count">): readonly MomentKind[] {
  const few = (["told", "operation"] as const).filter((kind) => moments.count(kind) <= MOST_OF_A_KIND);
  return [...TURNING_KINDS, ...few];
}

/** The newest moments at or before an event, in order of time. */
export function newest(moments: Moments, event: number, kinds: readonly MomentKind[]): readonly Moment[] {
  const found: Moment[] = [];
  let moment = moments.last(event, kinds);
  while (moment !== undefined && found.length < MOST_LINES) {
    found.unshift(moment);
    moment = moments.previous(moment.event, kinds);
  }
  return found;
}
