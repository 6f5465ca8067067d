import { countLeading } from "../../../base/index.ts";

/**
 * Truncates text after a word or comma and appends an ellipsis. Never cuts within a word, because a partial number
 * would read as a different number. The chart's description has the full text.
 */
export function clip(text: string, maxWidth: number, widthOf: (words: string) => number): string {
  if (widthOf(text) <= maxWidth) return text;
  const ends = Array.from(text.matchAll(/ |,(?! )/g), ({ index, 0: end }) => index + end.trim().length);
  const cut = (count: number): string => (count === 0 ? "…" : `${text.slice(0, ends[count - 1])} …`);
  return cut(countLeading(ends.length, (index) => widthOf(cut(index + 1)) <= maxWidth));
}

/** Truncates text at any character and appends an ellipsis. Keeps at least one character. */
export function clipEnd(text: string, maxWidth: number, widthOf: (words: string) => number): string {
  if (widthOf(text) <= maxWidth) return text;
  const cut = (length: number): string => `${text.slice(0, length)}…`;
  const fitting = countLeading(text.length - 1, (index) => widthOf(cut(index + 1)) <= maxWidth);
  return cut(Math.max(fitting, Math.min(1, text.length - 1)));
}
