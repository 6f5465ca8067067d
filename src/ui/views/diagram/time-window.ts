/** Time range shown in the diagram, in microseconds. */
export interface TimeWindow {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Minimum window length, at which individual microseconds are distinguishable. */
export const MIN_WINDOW_US = 10;

/** Default window length, in multiples of the typical message latency. */
const DEFAULT_SPAN_IN_LATENCIES = 56;
const PHONE_SPAN_IN_LATENCIES = 24;

/** Returns a round window length at which messages appear as sloped lines. */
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
