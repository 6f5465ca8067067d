import { formatSeconds } from "../../shared/format/time.ts";
import { recentKeyEvents, narratedKinds } from "../../../session/index.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** Minimum interval between lines, to allow time for speech. Events in between are combined into one line. */
const MIN_INTERVAL_MS = 3_000;

/**
 * Calls `onLine` with a description of the key events that playback has passed, in order. Any remaining events are
 * reported when playback stops. Stepping and seeking are announced elsewhere.
 *
 * @returns A function that unsubscribes.
 */
export function narratePlayback(onLine: (line: string) => void): () => void {
  let lastNarratedEvent = playheadNow().event;
  let lastNarratedMs = -Infinity;
  return usePlayhead.subscribe(({ event, isPlaying, direction }, before) => {
    if (!before.isPlaying || direction < 0 || event < before.event) {
      lastNarratedEvent = event;
      return;
    }
    if (event <= lastNarratedEvent || (isPlaying && performance.now() - lastNarratedMs < MIN_INTERVAL_MS))
      return;
    const { data } = runNow();
    if (data === undefined) return;
    const found = recentKeyEvents(data.keyEvents, event, narratedKinds(data.keyEvents)).filter(
      (one) => one.event > lastNarratedEvent,
    );
    lastNarratedEvent = event;
    if (found.length === 0) return;
    lastNarratedMs = performance.now();
    onLine(found.map(({ timeUs, text }) => `${formatSeconds(timeUs)} seconds: ${text}`).join(". "));
  });
}
