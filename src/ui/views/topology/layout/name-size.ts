import { LETTER } from "../../../shared/components/short-name.ts";

/** Names up to this length stay readable when they are small: `n1`, `c12`. */
const SHORT = 3;
const LEAST_SHORT_PX = 9;
const LEAST_PX = 11;

/**
 * Text size, px, of names inside of marks that leave `width` px for them, none larger than `most`. Undefined when the longest
 * does not fit: then all names stand beside their marks.
 */
export function nameSizeIn(width: number, letters: number, most: number): number | undefined {
  const size = Math.min(Math.max(LEAST_SHORT_PX, most), width / (Math.max(1, letters) * LETTER));
  return size >= (letters <= SHORT ? LEAST_SHORT_PX : LEAST_PX) ? size : undefined;
}
