import { MAJOR_EVENT_KINDS, type KeyEvent, type KeyEventIndex, type KeyEventKind } from "./key-events.ts";
import type { RunReport } from "../../api.ts";
import type { RunData } from "../run-data.ts";

const MAX_LINES = 8;
/**
 * The UI lists the most recent notable events during playback. Completed operations, and events that programs report
 * themselves (such as rebalances), appear in that list only if the run has at most this many of that kind.
 */
const MAX_NARRATED_PER_KIND = 60;

/** Returns the kinds of key events to narrate for a run. */
export function narratedKinds(keyEvents: Pick<KeyEventIndex, "count">): readonly KeyEventKind[] {
  const infrequentKinds = (["annotation", "operation"] as const).filter(
    (kind) => keyEvents.count(kind) <= MAX_NARRATED_PER_KIND,
  );
  return [...MAJOR_EVENT_KINDS, "decision", ...infrequentKinds];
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

/**
 * Returns the event at which to open a finished run: the first violation, or else the last role change or fault.
 * Returns −1 if there is none.
 */
export function mostRelevantEvent({ keyEvents, columns }: RunData, report: RunReport | undefined): number {
  const violated = report?.checks.flatMap(({ verdict, event }) =>
    verdict === "invalid" && event !== undefined ? [event] : [],
  );
  if (violated !== undefined && violated.length > 0) return Math.min(...violated);
  return keyEvents.last(columns.length, MAJOR_EVENT_KINDS)?.event ?? -1;
}
