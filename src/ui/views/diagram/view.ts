import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";

/** Derives the diagram's time window from the stores, and implements panning and zooming. */

/** Keeps the playhead visible: playback resumes following it, and a seek outside the window recenters on it. */
usePlayhead.subscribe(({ timeUs, isPlaying }, before) => {
  const { isFollowing, fromUs, spanUs } = useView.getState();
  if (isFollowing || timeUs === before.timeUs || spanUs <= 0) return;
  if (timeUs >= fromUs && timeUs <= fromUs + spanUs) return;
  if (isPlaying) setView({ isFollowing: true });
  else setView({ fromUs: Math.max(0, timeUs - spanUs / 2) });
});

export function currentTimeWindow(isPhone: boolean): TimeWindow {
  const { spanUs, fromUs, isFollowing } = useView.getState();
  const span = spanUs > 0 ? spanUs : defaultSpanUs(runNow().data?.medianFlightUs ?? 5_000, isPhone);
  if (!isFollowing) return { fromUs, toUs: fromUs + span };
  const window = windowAt(playheadNow().timeUs, span);
  return spanUs > 0 ? window : withLastEvent(window);
}

/**
 * If a finished run ends with a long idle period, a time window at its end would be empty. In that case, moves the
 * window's start earlier so that it includes the run's last event.
 */
function withLastEvent(window: TimeWindow): TimeWindow {
  const { done, computedUs, data } = runNow();
  const lastUs = data?.columns.timeUs[data.columns.length - 1];
  if (!done || window.toUs < computedUs || lastUs === undefined || lastUs > window.fromUs) return window;
  return { fromUs: Math.max(0, lastUs - (window.toUs - window.fromUs) / 2), toUs: window.toUs };
}

/**
 * Zooms by `factor`, where a factor greater than 1 zooms in.
 *
 * @param atUs - Fixed point of the zoom. Passing it stops following the playhead. Default: the playhead if it is
 *   visible, otherwise the center.
 */
export function zoomBy(factor: number, isPhone: boolean, atUs?: number): void {
  const now = currentTimeWindow(isPhone);
  const isFollowing = useView.getState().isFollowing && atUs === undefined;
  const { timeUs } = playheadNow();
  const isVisible = timeUs >= now.fromUs && timeUs <= now.toUs;
  const anchor = atUs ?? (isVisible ? timeUs : (now.fromUs + now.toUs) / 2);
  showWindow(zoomWindow(now, factor, anchor, maxWindowUs()), isFollowing);
}

/** Pans by a fraction of the window's length. */
export function panBy(fraction: number, isPhone: boolean): void {
  const now = currentTimeWindow(isPhone);
  showWindow(panWindow(now, fraction * (now.toUs - now.fromUs), playheadNow().seenUs));
}

/** Shows a time range, widened to the minimum window length if necessary. */
export function showWindow({ fromUs, toUs }: TimeWindow, isFollowing = false): void {
  const spanUs = Math.max(MIN_WINDOW_US, toUs - fromUs);
  setView({ fromUs: Math.max(0, fromUs), spanUs, isFollowing });
}

/** Returns the maximum window length, which is the duration of the run. */
export function maxWindowUs(): number {
  return runNow().info?.untilUs ?? 1;
}

/** Fits the window to the played range. */
export function fit(): void {
  showWindow({ fromUs: 0, toUs: Math.max(1_000, playheadNow().seenUs) });
}

/** Restores the default window, which follows the playhead. */
export function follow(): void {
  setView({ isFollowing: true, spanUs: 0 });
}

/** Time range shown in the diagram, in microseconds. */
export interface TimeWindow {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Shortest time range that the user can zoom the diagram to. At this zoom level, each microsecond is visible. */
export const MIN_WINDOW_US = 10;

/** Default window length, in multiples of the typical message latency. */
const DEFAULT_SPAN_IN_LATENCIES = 56;
const PHONE_SPAN_IN_LATENCIES = 24;

/**
 * Returns how much time the diagram shows by default. The duration is proportional to the median message latency, so
 * that messages appear as sloped lines. It is rounded to 1, 2, 3, or 5 times a power of ten.
 */
export function defaultSpanUs(medianFlightUs: number, isPhone: boolean): number {
  const wanted = medianFlightUs * (isPhone ? PHONE_SPAN_IN_LATENCIES : DEFAULT_SPAN_IN_LATENCIES);
  const decade = 10 ** Math.floor(Math.log10(Math.max(1, wanted)));
  const round = [1, 2, 3, 5, 10].map((step) => step * decade);
  return round.reduce((best, one) => (Math.abs(one - wanted) < Math.abs(best - wanted) ? one : best));
}

/** Returns the window that ends at `timeUs`, or that starts at 0 if `timeUs` is less than the span. */
export function windowAt(timeUs: number, spanUs: number): TimeWindow {
  const toUs = Math.max(spanUs, timeUs);
  return { fromUs: toUs - spanUs, toUs };
}

/** Zooms by `factor` around the fixed point `atUs`. A factor greater than 1 zooms in. */
export function zoomWindow(window: TimeWindow, factor: number, atUs: number, maxSpanUs: number): TimeWindow {
  const span = window.toUs - window.fromUs;
  const wanted = Math.min(Math.max(MIN_WINDOW_US, span / factor), Math.max(MIN_WINDOW_US, maxSpanUs));
  const fraction = span === 0 ? 0 : (atUs - window.fromUs) / span;
  const fromUs = Math.max(0, atUs - wanted * fraction);
  return { fromUs, toUs: fromUs + wanted };
}

/** Pans by `byUs`. The window never starts before 0 or lies entirely after `endUs`. */
export function panWindow(window: TimeWindow, byUs: number, endUs: number): TimeWindow {
  const span = window.toUs - window.fromUs;
  const fromUs = Math.min(Math.max(0, window.fromUs + byUs), Math.max(0, endUs - span / 4));
  return { fromUs, toUs: fromUs + span };
}

/**
 * Returns the window after a pinch gesture. The time under the fingers' midpoint stays under the midpoint as it moves.
 * The zoom factor is the new distance between the fingers divided by the old distance. `at` (the midpoint) and
 * `distance` are fractions of the window length.
 */
export function pinchWindow(
  window: TimeWindow,
  from: { readonly at: number; readonly distance: number },
  to: { readonly at: number; readonly distance: number },
  maxSpanUs: number,
): TimeWindow {
  const span = window.toUs - window.fromUs;
  const atUs = window.fromUs + from.at * span;
  const wanted = zoomWindow(window, to.distance / from.distance, atUs, maxSpanUs);
  const length = wanted.toUs - wanted.fromUs;
  const fromUs = Math.max(0, atUs - to.at * length);
  return { fromUs, toUs: fromUs + length };
}
