import { useEffect, useState } from "react";
import { playheadNow, usePlayhead } from "./playhead-store.ts";

/** The last played event. While the run plays it is updated at most four times a second, as fast as one can read. */
export function useSeenEvent(): number {
  const [seen, setSeen] = useState(() => playheadNow().seenEvent);
  useEffect(() => {
    let toldMs = 0;
    return usePlayhead.subscribe(({ seenEvent, isPlaying }) => {
      const nowMs = performance.now();
      if (isPlaying && nowMs - toldMs < 250) return;
      toldMs = nowMs;
      setSeen(seenEvent);
    });
  }, []);
  return seen;
}
