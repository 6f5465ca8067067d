import type { Stretch } from "./axis.ts";

/** Zooming and panning on an axis. Every returned range lies within `whole`. */

/** Shortest visible range, as a fraction of the whole axis. Zooming in further reveals nothing. */
const SHORTEST = 1e-5;

/** Zooms by `factor` around the fixed point `at`. A factor greater than 1 zooms in. */
export function zoomed({ from, to }: Stretch, factor: number, at: number, whole: Stretch): Stretch {
  const longest = whole.to - whole.from;
  const length = Math.min(longest, Math.max(longest * SHORTEST, (to - from) / factor));
  const share = (at - from) / (to - from);
  return within({ from: at - share * length, to: at + (1 - share) * length }, whole);
}

export function panned({ from, to }: Stretch, by: number, whole: Stretch): Stretch {
  return within({ from: from + by, to: to + by }, whole);
}

/**
 * Returns the range unchanged if it contains the position away from its edges. Otherwise centers the range on the
 * position.
 */
export function showing(shown: Stretch, place: number, whole: Stretch): Stretch {
  const quarter = (shown.to - shown.from) / 4;
  if (place >= shown.from + quarter / 4 && place <= shown.to - quarter / 4) return shown;
  return panned(shown, place - (shown.from + shown.to) / 2, whole);
}

function within({ from, to }: Stretch, whole: Stretch): Stretch {
  const length = Math.min(to - from, whole.to - whole.from);
  const start = Math.min(Math.max(from, whole.from), whole.to - length);
  return { from: start, to: start + length };
}
