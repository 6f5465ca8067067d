import type { Frame } from "../../../session/index.ts";
import { playheadNow } from "../state/playhead-store.ts";
import type { RunState } from "../state/run-store.ts";
import { queryEngine, hasEngine } from "./connection.ts";

/** Minimum interval between frame requests during playback. */
const MIN_FRAME_INTERVAL_MS = 70;
/**
 * The displayed frame is marked stale if fetching the next one takes longer than this. Normal playback stays below the
 * limit.
 */
const STALE_AFTER_MS = 250;

interface Store {
  getState(): RunState;
  setState(change: Partial<RunState>): void;
}

/**
 * Returns a function that fetches the frame (the cluster's state) at the playhead into one run store. Only one request
 * is in flight at a time, and further calls are coalesced.
 *
 * @param eventOf - Returns this run's event at the playhead, or undefined if there is none yet.
 */
export function frameLoop(store: Store, eventOf: () => number | undefined): () => void {
  let isFetching = false;
  let staleTimer: ReturnType<typeof setTimeout> | undefined;
  const scheduleStaleCheck = (): void => {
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
    if (frame.event !== eventOf()) scheduleStaleCheck();
  };
  const loop = async (): Promise<void> => {
    scheduleStaleCheck();
    if (isFetching || store.getState().info === undefined) return;
    isFetching = true;
    try {
      while (await updateFrame(store, eventOf, show));
    } finally {
      isFetching = false;
    }
  };
  return () => void loop();
}

/** Fetches one frame. Returns true if the run or playhead changed in the meantime, so that another fetch is needed. */
async function updateFrame(
  store: Store,
  eventOf: () => number | undefined,
  show: (frame: Frame, isStale: boolean) => void,
): Promise<boolean> {
  const { info } = store.getState();
  const event = eventOf();
  // Do not start an engine just to fetch a frame. Without an engine there is no run.
  if (info === undefined || event === undefined || !hasEngine()) return false;
  const requestedMs = performance.now();
  const frame = await queryEngine((api) => api.frame({ event, branch: info.branch }));
  // The run was changed or closed. Discard the response and retry, since a request for the next run may be waiting.
  if (store.getState().info !== info) return true;
  if (frame === undefined) return false;
  const isCurrent = eventOf() === event;
  // If the response was slow and the playhead has since moved, keep the frame marked as stale. Otherwise, the indicator
  // would flicker while the worker is slow.
  show(frame, !isCurrent && performance.now() - requestedMs >= STALE_AFTER_MS);
  if (isCurrent) return false;
  const waitMs = playheadNow().isPlaying ? MIN_FRAME_INTERVAL_MS - (performance.now() - requestedMs) : 0;
  if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs));
  return true;
}
