import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { parseJsonFields, parseJsonValue, skipJsonSpace, type Cursor } from "./json-syntax.ts";
import { createSourceLocator, errorAt, excerpt, HistorySyntaxError } from "./source.ts";
import type { Value } from "../value.ts";

/**
 * Parses a single JSON value or returns an error with its location, which `JSON.parse` does not report consistently
 * across engines.
 */
export function parseJsonText(text: string, file: string): Result<Value, InputError> {
  const cursor: Cursor = { text, offset: 0 };
  try {
    const value = parseJsonValue(cursor);
    skipJsonSpace(cursor);
    if (cursor.offset === text.length) return ok(value);
    throw new HistorySyntaxError(cursor.offset, "unexpected data after the JSON value");
  } catch (problem) {
    if (!(problem instanceof HistorySyntaxError)) throw problem;
    return err(errorAt(createSourceLocator(file, text), problem.offset, problem.message, problem.details));
  }
}

/**
 * Returns the location of the value at `path` in valid JSON text. If the value is missing, returns that of its nearest
 * ancestor.
 */
export function findJsonLocation(
  text: string,
  path: readonly PropertyKey[],
): { readonly line: number; readonly column: number } {
  const cursor: Cursor = { text, offset: 0 };
  skipJsonSpace(cursor);
  for (const key of path) {
    const offset = childOffset(cursor, String(key));
    if (offset === undefined) break;
    cursor.offset = offset;
  }
  return createSourceLocator("", text).at(cursor.offset);
}

/** Returns the offset of a child of the object or array at the cursor, without moving the cursor. */
function childOffset({ text, offset }: Cursor, key: string): number | undefined {
  const cursor: Cursor = { text, offset };
  if (text[offset] === "[") return elementOffset(cursor, Number(key));
  if (text[offset] !== "{") return undefined;
  let found: number | undefined;
  parseJsonFields(cursor, 0, (name) => {
    if (name === key) found = cursor.offset;
    parseJsonValue(cursor, 1);
  });
  return found;
}

function elementOffset(cursor: Cursor, index: number): number | undefined {
  for (let at = 0; ; at++) {
    cursor.offset++;
    skipJsonSpace(cursor);
    if (cursor.text[cursor.offset] === "]") return undefined;
    if (at === index) return cursor.offset;
    parseJsonValue(cursor);
    skipJsonSpace(cursor);
    if (cursor.text[cursor.offset] !== ",") return undefined;
  }
}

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
    throw new HistorySyntaxError(cursor.offset, `unexpected ${found} in ${label}`, {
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
