import { parseJsonValue, skipJsonSpace, type Cursor } from "./json-syntax.ts";
import { excerpt, HistorySyntaxError } from "./source.ts";

/**
 * Streams the elements of the array at the cursor, so that a large array need not be held in memory. `onElement` must
 * advance the cursor past each element.
 */
export function walkArray(cursor: Cursor, label: string, onElement: () => void): void {
  walk(cursor, { open: "[", close: "]", label }, onElement);
}

/** Streams the fields of the object at the cursor. `onField` must advance the cursor past each value. */
export function walkObject(cursor: Cursor, label: string, onField: (name: string) => void): void {
  walk(cursor, { open: "{", close: "}", label }, () => {
    const offset = cursor.offset;
    const name = parseJsonValue(cursor);
    skipJsonSpace(cursor);
    if (typeof name !== "string" || cursor.text[cursor.offset] !== ":")
      throw new HistorySyntaxError(offset, "a field must be a name in double quotes, a colon and a value");
    cursor.offset++;
    skipJsonSpace(cursor);
    onField(name);
  });
}

interface Brackets {
  readonly open: string;
  readonly close: string;
  readonly label: string;
}

function walk(cursor: Cursor, { open, close, label }: Brackets, onEach: () => void): void {
  skipJsonSpace(cursor);
  const start = cursor.offset;
  if (cursor.text[start] !== open) {
    const found = excerpt(cursor.text, start);
    throw new HistorySyntaxError(start, `${label} must begin with ${open}, not ${found}`, {
      found,
      accepted: [open],
    });
  }
  cursor.offset++;
  skipJsonSpace(cursor);
  for (let isFirst = true; cursor.text[cursor.offset] !== close; isFirst = false) {
    if (!isFirst) skipComma(cursor, start, label, close);
    if (cursor.offset >= cursor.text.length) throw unterminated(start, label, close);
    onEach();
    skipJsonSpace(cursor);
  }
  cursor.offset++;
}

function skipComma(cursor: Cursor, start: number, label: string, close: string): void {
  if (cursor.offset >= cursor.text.length) throw unterminated(start, label, close);
  if (cursor.text[cursor.offset] !== ",") {
    const found = excerpt(cursor.text, cursor.offset);
    throw new HistorySyntaxError(cursor.offset, `${found} does not belong in ${label}`, {
      found,
      accepted: [",", close],
    });
  }
  cursor.offset++;
  skipJsonSpace(cursor);
}

function unterminated(start: number, label: string, close: string): HistorySyntaxError {
  return new HistorySyntaxError(start, `the file ends inside ${label} that begins here`, {
    accepted: [close],
  });
}
