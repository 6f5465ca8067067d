import { secondsText } from "../../shared/format/time.ts";
import { newest, storyKinds } from "../../run/data/story-so-far.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Minimum interval between lines, to allow time for speech. Events in between are combined into one line. */
const APART_MS = 3_000;

/**
 * Calls `onLine` with the key events passed during playback, in order, and flushes when playback stops. Stepping and
 * seeking have their own announcements.
 *
 * @returns A function that unsubscribes.
 */
export function tellStory(tell: (line: string) => void): () => void {
  let toldEvent = playheadNow().event;
  let toldMs = -Infinity;
  return usePlayhead.subscribe(({ event, isPlaying, direction }, before) => {
    if (!before.isPlaying || direction < 0 || event < before.event) {
      toldEvent = event;
      return;
    }
    if (event <= toldEvent || (isPlaying && performance.now() - toldMs < APART_MS)) return;
    const { data } = runNow();
    if (data === undefined) return;
    const found = newest(data.moments, event, storyKinds(data.moments)).filter(
      (one) => one.event > toldEvent,
    );
    toldEvent = event;
    if (found.length === 0) return;
    toldMs = performance.now();
    tell(found.map(({ timeUs, text }) => `${secondsText(timeUs)} seconds: ${text}`).join(". "));
  });
}
