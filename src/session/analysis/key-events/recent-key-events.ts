import { MAJOR_EVENT_KINDS, type KeyEvent, type KeyEventKind, type KeyEventIndex } from "./key-events.ts";

const MAX_LINES = 8;
/**
 * Operation completions and program announcements are listed among the recent key events only if the run has at most
 * this many of that kind.
 */
const MAX_NARRATED_PER_KIND = 60;

/** Returns the kinds of key events to narrate for a run. */
export function narratedKinds(keyEvents: Pick<KeyEventIndex, "count">): readonly KeyEventKind[] {
  const infrequentKinds = (["annotation", "operation"] as const).filter(
    (kind) => keyEvents.count(kind) <= MAX_NARRATED_PER_KIND,
  );
  return [...MAJOR_EVENT_KINDS, ...infrequentKinds];
}

/** Returns the most recent key events at or before `event`, in chronological order. */
export function recentKeyEvents(
  keyEvents: KeyEventIndex,
  event: number,
  kinds: readonly KeyEventKind[],
): readonly KeyEvent[] {
  const found: KeyEvent[] = [];
  let keyEvent = keyEvents.last(event, kinds);
  while (keyEvent !== undefined && found.length < MAX_LINES) {
    found.unshift(keyEvent);
    keyEvent = keyEvents.previous(keyEvent.event, kinds);
  }
  return found;
}
