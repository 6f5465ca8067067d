/**
 * Cuts a text that is too long after a word or a comma and adds an ellipsis: half of a number would be another number. The
 * drawing's description has the whole text.
 */
export function clip(words: string, room: number, widthOf: (words: string) => number): string {
  if (widthOf(words) <= room) return words;
  const ends = Array.from(words.matchAll(/ |,(?! )/g), ({ index, 0: end }) => index + end.trim().length);
  const cut = (count: number): string => (count === 0 ? "…" : `${words.slice(0, ends[count - 1])} …`);
  return cut(largestFitting(0, ends.length, (count) => widthOf(cut(count)) <= room));
}

/** Cuts a text that is too long after any character and adds an ellipsis. Keeps at least one character. */
export function clipEnd(words: string, room: number, widthOf: (words: string) => number): string {
  if (widthOf(words) <= room) return words;
  const cut = (length: number): string => `${words.slice(0, length)}…`;
  return cut(
    largestFitting(Math.min(1, words.length - 1), words.length - 1, (length) => widthOf(cut(length)) <= room),
  );
}

/** Returns the largest integer in [min, max] that fits, or `min` if none does. Bisects, because measuring text is slow. */
function largestFitting(min: number, max: number, fits: (value: number) => boolean): number {
  let [low, high] = [min, max];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (fits(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}
