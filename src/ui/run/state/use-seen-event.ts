import { useEffect, useState } from "react";
import { playheadNow, usePlayhead } from "./playhead-store.ts";

/**
 * Returns the furthest event played. During playback, updates are throttled to four per second so that text stays
 * readable.
 */
export function useSeenEvent(): number {
  const [seen, setSeen] = useState(() => playheadNow().seenEvent);
  useEffect(() => {
    let lastUpdateMs = 0;
    return usePlayhead.subscribe(({ seenEvent, isPlaying }) => {
      const nowMs = performance.now();
      if (isPlaying && nowMs - lastUpdateMs < 250) return;
      lastUpdateMs = nowMs;
      setSeen(seenEvent);
    });
  }, []);
  return seen;
}
