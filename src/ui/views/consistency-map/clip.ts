import { countLeading } from "../../../base/index.ts";

/**
 * Truncates text after a word or comma and appends an ellipsis. Never cuts within a word, because a partial number
 * would read as a different number. The chart's description has the full text.
 */
export function clip(words: string, room: number, widthOf: (words: string) => number): string {
  if (widthOf(words) <= room) return words;
  const ends = Array.from(words.matchAll(/ |,(?! )/g), ({ index, 0: end }) => index + end.trim().length);
  const cut = (count: number): string => (count === 0 ? "…" : `${words.slice(0, ends[count - 1])} …`);
  return cut(countLeading(ends.length, (index) => widthOf(cut(index + 1)) <= room));
}

/** Truncates text at any character and appends an ellipsis. Keeps at least one character. */
export function clipEnd(words: string, room: number, widthOf: (words: string) => number): string {
  if (widthOf(words) <= room) return words;
  const cut = (length: number): string => `${words.slice(0, length)}…`;
  const fitting = countLeading(words.length - 1, (index) => widthOf(cut(index + 1)) <= room);
  return cut(Math.max(fitting, Math.min(1, words.length - 1)));
}
