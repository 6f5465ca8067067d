import type { Stretch } from "./axis.ts";

/** Moving about on an axis: every answer lies within `whole`. */

/** Parts of the whole axis: nothing is so near that more would be seen. */
const SHORTEST = 1e-5;

/** Zooms by `factor` (> 1 shows less) around `at`, which stays where it is. */
export function zoomed({ from, to }: Stretch, factor: number, at: number, whole: Stretch): Stretch {
  const longest = whole.to - whole.from;
  const length = Math.min(longest, Math.max(longest * SHORTEST, (to - from) / factor));
  const share = (at - from) / (to - from);
  return within({ from: at - share * length, to: at + (1 - share) * length }, whole);
}

export function panned({ from, to }: Stretch, by: number, whole: Stretch): Stretch {
  return within({ from: from + by, to: to + by }, whole);
}

/** The same stretch, or the nearest one that has the place in its middle half. */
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
