import { secondsText } from "../../shared/format/time.ts";
import { newest, storyKinds } from "../../run/data/story-so-far.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Time for a line to be spoken, ms: what happens meanwhile is told together. */
const APART_MS = 3_000;

/**
 * Tells what happened while the run plays, in order, and at the latest when it stops. Whoever steps or jumps is told of
 * that by itself. Answers with what ends it.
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
