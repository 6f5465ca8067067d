import { useEffect, useState } from "react";
import type { LinkState } from "../../run/link/link-state.ts";
import { captureLinkState, resetLinkPosition, shortestHashFor } from "../../run/link/capture-state.ts";
import { pause } from "../../run/state/player.ts";
import { linkTo } from "../../shared/navigation/url.ts";

/** A snapshot of the paused run, taken when the dialog opens. */
export interface Shared {
  readonly state: LinkState;
  /** URL that opens at the playhead. */
  readonly playheadUrl: string;
  /** URL that opens at the start of the same run, with the same branches. */
  readonly startUrl: string;
}

/** Time to wait for the engine to reach the playhead before the dialog reports a delay. */
const SLOW_NOTICE_DELAY_MS = 10_000;
const POLL_INTERVAL_MS = 100;

/**
 * Pauses playback and returns the data to share.
 *
 * The data is available only once the run has been simulated up to the current playback position. Until then, the
 * result is undefined. It becomes the string "late" if the wait exceeds `SLOW_NOTICE_DELAY_MS`.
 */
export function useShared(): Shared | "late" | undefined {
  const [shared, setShared] = useState<Shared | "late">();
  useEffect(() => {
    let isClosed = false;
    pause();
    const endMs = performance.now() + SLOW_NOTICE_DELAY_MS;
    const takeSnapshot = async (): Promise<void> => {
      const state = await captureLinkState();
      if (isClosed) return;
      if (state !== undefined) {
        const [playheadHash, startHash] = await Promise.all([
          shortestHashFor(state),
          shortestHashFor(resetLinkPosition(state)),
        ]);
        if (!isClosed) setShared({ state, playheadUrl: linkTo(playheadHash), startUrl: linkTo(startHash) });
        return;
      }
      if (performance.now() > endMs) setShared("late");
      setTimeout(() => void takeSnapshot(), POLL_INTERVAL_MS);
    };
    void takeSnapshot();
    return () => {
      isClosed = true;
    };
  }, []);
  return shared;
}
