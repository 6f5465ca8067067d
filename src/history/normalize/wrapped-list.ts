/**
 * Matches the start of a JSON wrapper object, up to the array that holds the history. Only scalar fields may precede
 * the array.
 */
const HEAD =
  /^\s*\{(?:\s*"[^"\\\n]*"\s*:\s*(?:"[^"\\\n]*"|[\w.+-]+)\s*,)*\s*"(?:ops|operations|history|events|entries|records)"\s*:\s*(?=\[\s*\{)/i;

/**
 * Returns whether the text starts with an object that wraps the history, such as `{"version": 1, "operations": [{…`.
 */
export function isWrappedList(head: string): boolean {
  return HEAD.test(head.slice(0, 4096));
}

/**
 * Extracts the array from a wrapper object, replacing the prefix with spaces to preserve source locations. Returns any
 * other text unchanged.
 */
export function unwrapList(text: string): string {
  const match = HEAD.exec(text.slice(0, 4096));
  if (match === null) return text;
  const start = match[0].length;
  const { listEnd, end } = findEnds(text, start);
  // More text follows the object, so it is not a wrapper. The file is JSON Lines, and each line has its own array, such
  // as the steps of a transaction.
  if (text.slice(end).trim() !== "") return text;
  return match[0].replace(/[^\n]/g, " ") + text.slice(start, listEnd);
}

/**
 * Returns the end offsets of the array that begins at `start` and of the enclosing object. An unclosed array or object
 * extends to the end of the text.
 */
function findEnds(text: string, start: number): { listEnd: number; end: number } {
  const marks = /"(?:[^"\\]|\\.)*"|[[\]{}]/g;
  marks.lastIndex = start;
  let listEnd = text.length;
  for (let depth = 1; ;) {
    const mark = marks.exec(text)?.[0];
    if (mark === undefined) return { listEnd, end: text.length };
    if (mark === "[" || mark === "{") depth++;
    else if (mark === "]" || mark === "}") depth--;
    if (depth === 1 && listEnd === text.length) listEnd = marks.lastIndex;
    if (depth === 0) return { listEnd, end: marks.lastIndex };
  }
}
