import { LETTER } from "../../../shared/components/short-name.ts";

/** Names up to this length, such as `n1` or `c12`, stay legible at a smaller size. */
const SHORT = 3;
const LEAST_SHORT_PX = 9;
const LEAST_PX = 11;

/**
 * Returns the font size, in pixels, at which names fit in `width`, capped at `most`. Returns undefined if the longest
 * name would be illegible, in which case all names are drawn outside their nodes.
 */
export function nameSizeIn(width: number, letters: number, most: number): number | undefined {
  const size = Math.min(Math.max(LEAST_SHORT_PX, most), width / (Math.max(1, letters) * LETTER));
  return size >= (letters <= SHORT ? LEAST_SHORT_PX : LEAST_PX) ? size : undefined;
}
