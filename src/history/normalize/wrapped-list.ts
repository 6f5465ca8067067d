/** An object that begins with plain fields, up to the list of a history. */
const HEAD =
  /^\s*\{(?:\s*"[^"\\\n]*"\s*:\s*(?:"[^"\\\n]*"|[\w.+-]+)\s*,)*\s*"(?:ops|operations|history|events|entries|records)"\s*:\s*(?=\[\s*\{)/i;

/** True for a text that is one object with the history in it: `{"version": 1, "operations": [{…`. */
export function isWrappedList(head: string): boolean {
  return HEAD.test(head.slice(0, 4096));
}

/** The list of such a text, at the same place; the rest is blank. Any other text stays as it is. */
export function unwrapList(text: string): string {
  const match = HEAD.exec(text.slice(0, 4096));
  if (match === null) return text;
  const start = match[0].length;
  const { listEnd, end } = findEnds(text, start);
  // Lines of which each has such a list, a transaction for one.
  if (text.slice(end).trim() !== "") return text;
  return match[0].replace(/[^\n]/g, " ") + text.slice(start, listEnd);
}

/** Where the array that begins at `start` ends, and where the object around it does; the end of the text for what is not closed. */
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
