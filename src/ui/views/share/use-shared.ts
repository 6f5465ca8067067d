import { useEffect, useState } from "react";
import type { LinkState } from "../../run/link/link-state.ts";
import { addressOf, stateNow } from "../../run/link/state-now.ts";
import { linkWithoutPlace } from "../../run/link/without-place.ts";
import { pause } from "../../run/state/player.ts";

/** A snapshot of the paused run, taken when the dialog opens. */
export interface Shared {
  readonly state: LinkState;
  /** URL that opens at the playhead. */
  readonly here: string;
  /** URL that opens at the start of the same run, with the same branches. */
  readonly start: string;
}

/** Time to wait for the engine to reach the playhead before the dialog reports a delay. */
const PATIENCE_MS = 10_000;
const AGAIN_MS = 100;

/**
 * Pauses playback and returns the data to share. Returns undefined while waiting for the engine, or `late` once the
 * wait is long.
 */
export function useShared(): Shared | "late" | undefined {
  const [shared, setShared] = useState<Shared | "late">();
  useEffect(() => {
    let isClosed = false;
    pause();
    const endMs = performance.now() + PATIENCE_MS;
    const take = async (): Promise<void> => {
      const state = await stateNow();
      if (isClosed) return;
      if (state !== undefined) {
        const [here, start] = await Promise.all([addressOf(state), addressOf(linkWithoutPlace(state))]);
        if (!isClosed) setShared({ state, here: absolute(here), start: absolute(start) });
        return;
      }
      if (performance.now() > endMs) setShared("late");
      setTimeout(() => void take(), AGAIN_MS);
    };
    void take();
    return () => {
      isClosed = true;
    };
  }, []);
  return shared;
}

export function absolute(hash: string): string {
  return location.href.replace(/#.*$/, "") + hash;
}
