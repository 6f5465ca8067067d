import type { Frame } from "../../../session/index.ts";
import { playheadNow } from "../state/playhead-store.ts";
import type { RunState } from "../state/run-store.ts";
import { ask, hasEngine } from "./link.ts";

/** While playing, a frame is asked for at most this often, ms. */
const FRAME_EVERY_MS = 70;
/** A frame is marked as stale after waiting this long for its replacement, ms. Normal playback stays below it. */
const STALE_AFTER_MS = 250;

interface Store {
  getState(): RunState;
  setState(change: Partial<RunState>): void;
}

/**
 * Asks for the exact state at the playhead for one run store, one question at a time: a newer wish replaces one that
 * waits. `eventOf` finds the event of this run that belongs to the playhead; undefined when there is none yet.
 */
export function frameLoop(store: Store, eventOf: () => number | undefined): () => void {
  let isAsking = false;
  let staleTimer: ReturnType<typeof setTimeout> | undefined;
  const watch = (): void => {
    staleTimer ??= setTimeout(() => {
      staleTimer = undefined;
      const { frame, isFrameStale } = store.getState();
      if (!isFrameStale && frame !== undefined && frame.event !== eventOf())
        store.setState({ isFrameStale: true });
    }, STALE_AFTER_MS);
  };
  const show = (frame: Frame, isFrameStale: boolean): void => {
    clearTimeout(staleTimer);
    staleTimer = undefined;
    store.setState({ frame, isFrameStale });
    if (frame.event !== eventOf()) watch();
  };
  const loop = async (): Promise<void> => {
    watch();
    if (isAsking || store.getState().info === undefined) return;
    isAsking = true;
    try {
      while (await updateFrame(store, eventOf, show));
    } finally {
      isAsking = false;
    }
  };
  return () => void loop();
}

/** Asks once. True when the store shows another run or moment by now. */
async function updateFrame(
  store: Store,
  eventOf: () => number | undefined,
  show: (frame: Frame, isStale: boolean) => void,
): Promise<boolean> {
  const { info } = store.getState();
  const event = eventOf();
  // The state of a run is nothing to start an engine for: without one there is no run.
  if (info === undefined || event === undefined || !hasEngine()) return false;
  const askedMs = performance.now();
  const frame = await ask((api) => api.frame({ event, branch: info.branch }));
  // The run was changed or left meanwhile: the answer is of no use, and a question about the next run may be waiting.
  if (store.getState().info !== info) return true;
  if (frame === undefined) return false;
  const isCurrent = eventOf() === event;
  // A late response for an earlier position keeps the mark, so that it does not blink while the worker is slow.
  show(frame, !isCurrent && performance.now() - askedMs >= STALE_AFTER_MS);
  if (isCurrent) return false;
  const waitMs = playheadNow().isPlaying ? FRAME_EVERY_MS - (performance.now() - askedMs) : 0;
  if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs));
  return true;
}
