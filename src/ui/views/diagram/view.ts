import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { defaultSpanUs, panned, SHORTEST_US, windowAt, zoomed, type TimeWindow } from "./time-window.ts";

/** The stretch of time that the diagram shows, from the stores, and how the reader moves it. */

/** Playing takes the window along; a jump out of sight brings it there. */
usePlayhead.subscribe(({ timeUs, isPlaying }, before) => {
  const { isFollowing, fromUs, spanUs } = useView.getState();
  if (isFollowing || timeUs === before.timeUs || spanUs <= 0) return;
  if (timeUs >= fromUs && timeUs <= fromUs + spanUs) return;
  if (isPlaying) setView({ isFollowing: true });
  else setView({ fromUs: Math.max(0, timeUs - spanUs / 2) });
});

export function windowNow(isPhone: boolean): TimeWindow {
  const { spanUs, fromUs, isFollowing } = useView.getState();
  const span = spanUs > 0 ? spanUs : defaultSpanUs(runNow().data?.usualFlightUs ?? 5_000, isPhone);
  if (!isFollowing) return { fromUs, toUs: fromUs + span };
  const window = windowAt(playheadNow().timeUs, span);
  return spanUs > 0 ? window : withLastEvent(window);
}

/** At the end of a run that had long been quiet the window reaches back to what happened last. */
function withLastEvent(window: TimeWindow): TimeWindow {
  const { done, computedUs, data } = runNow();
  const lastUs = data?.columns.timeUs[data.columns.length - 1];
  if (!done || window.toUs < computedUs || lastUs === undefined || lastUs > window.fromUs) return window;
  return { fromUs: Math.max(0, lastUs - (window.toUs - window.fromUs) / 2), toUs: window.toUs };
}

/**
 * Zooms by `factor` (> 1 shows less) around `atUs`, which leaves the playhead to itself. Left out, it is the playhead
 * as long as it is followed or in sight, otherwise the middle.
 */
export function zoomBy(factor: number, isPhone: boolean, atUs?: number): void {
  const now = windowNow(isPhone);
  const isFollowing = useView.getState().isFollowing && atUs === undefined;
  const { timeUs } = playheadNow();
  const isInSight = timeUs >= now.fromUs && timeUs <= now.toUs;
  const anchor = atUs ?? (isInSight ? timeUs : (now.fromUs + now.toUs) / 2);
  showWindow(zoomed(now, factor, anchor, longestUs()), isFollowing);
}

export function panBy(shareOrUs: number, isPhone: boolean, isShare = true): void {
  const now = windowNow(isPhone);
  const byUs = isShare ? shareOrUs * (now.toUs - now.fromUs) : shareOrUs;
  showWindow(panned(now, byUs, playheadNow().seenUs));
}

/** Shows a stretch of time, no shorter than can be shown. */
export function showWindow({ fromUs, toUs }: TimeWindow, isFollowing = false): void {
  const spanUs = Math.max(SHORTEST_US, toUs - fromUs);
  setView({ fromUs: Math.max(0, fromUs), spanUs, isFollowing });
}

/** No window is longer than the run. */
export function longestUs(): number {
  return runNow().info?.untilUs ?? 1;
}

/** All that was played so far. */
export function fit(): void {
  showWindow({ fromUs: 0, toUs: Math.max(1_000, playheadNow().seenUs) });
}

/** Back to the usual stretch that ends at the playhead. */
export function follow(): void {
  setView({ isFollowing: true, spanUs: 0 });
}
