import type { AxisRange } from "./axis.ts";

/** Zooming and panning on an axis. Every returned range lies within `whole`. */

/** Shortest visible range, as a fraction of the whole axis. Zooming in further reveals nothing. */
const MIN_RANGE_FRACTION = 1e-5;

/** Zooms by `factor` around the fixed point `at`. A factor greater than 1 zooms in. */
export function zoomRange({ from, to }: AxisRange, factor: number, at: number, whole: AxisRange): AxisRange {
  const longest = whole.to - whole.from;
  const length = Math.min(longest, Math.max(longest * MIN_RANGE_FRACTION, (to - from) / factor));
  const fraction = (at - from) / (to - from);
  return clampRange({ from: at - fraction * length, to: at + (1 - fraction) * length }, whole);
}

export function panRange({ from, to }: AxisRange, by: number, whole: AxisRange): AxisRange {
  return clampRange({ from: from + by, to: to + by }, whole);
}

/**
 * Returns the range unchanged if the position is inside it and not close to an edge. Otherwise, centers the range on
 * the position.
 */
export function panIntoView(shown: AxisRange, position: number, whole: AxisRange): AxisRange {
  const quarter = (shown.to - shown.from) / 4;
  if (position >= shown.from + quarter / 4 && position <= shown.to - quarter / 4) return shown;
  return panRange(shown, position - (shown.from + shown.to) / 2, whole);
}

function clampRange({ from, to }: AxisRange, whole: AxisRange): AxisRange {
  const length = Math.min(to - from, whole.to - whole.from);
  const start = Math.min(Math.max(from, whole.from), whole.to - length);
  return { from: start, to: start + length };
}
