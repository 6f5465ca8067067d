import { CHAR_WIDTH_EM } from "../../../shared/components/short-name.ts";

/** Names up to this length, such as `n1` or `c12`, stay legible at a smaller size. */
const SHORT = 3;
const MIN_SHORT_PX = 9;
const MIN_PX = 11;

/**
 * Returns the font size, in pixels, at which names fit in `width`, capped at `maxSize`. Returns undefined if the
 * longest name would be illegible, in which case all names are drawn outside their nodes.
 */
export function nameSizeIn(width: number, nameLength: number, maxSize: number): number | undefined {
  const size = Math.min(Math.max(MIN_SHORT_PX, maxSize), width / (Math.max(1, nameLength) * CHAR_WIDTH_EM));
  return size >= (nameLength <= SHORT ? MIN_SHORT_PX : MIN_PX) ? size : undefined;
}
