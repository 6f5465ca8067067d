import { excerpt, HistorySyntaxError } from "./source.ts";
import { shrinkToFit } from "../../base/index.ts";
import { readField, type RawEntry } from "../normalize/raw-entry.ts";
import { toCanonicalJson, type Value } from "../value.ts";
import type { StepReader, StepSyntax } from "./step-reader.ts";
import { internSlice } from "../intern.ts";

/** The maximum nesting depth of arrays and objects. */
export const MAX_DEPTH = 64;

/** A position in the text being parsed. Parsers advance `offset`. */
export interface Cursor {
  readonly text: string;
  offset: number;
  /** The parser for transaction steps. Omitted if transactions are not parsed. */
  readonly steps?: StepReader;
}

/**
 * Parses a JSON value (RFC 8259) and reports the exact location of errors, which `JSON.parse` does not do consistently
 * across engines. Numbers that a double cannot represent remain strings; see `decimalValue`.
 */
export function parseJsonValue(cursor: Cursor, depth = 0): Value {
  switch (skipJsonSpace(cursor)) {
    case 0x22:
      return readString(cursor);
    case 0x5b:
      return readArray(cursor, depth);
    case 0x7b:
      return readObject(cursor, depth);
    case 0x74:
      return readWord(cursor, "true", true);
    case 0x66:
      return readWord(cursor, "false", false);
    case 0x6e:
      return readWord(cursor, "null", null);
    default:
      return readNumber(cursor);
  }
}

/** Parses an object into the fields of `entry`. The cursor must be at its `{`. */
export function parseJsonEntry(cursor: Cursor, entry: RawEntry): void {
  parseJsonFields(cursor, 0, (name) => readField(entry, name, cursor, parseJsonValue));
}

/** The syntax of micro-operations as `JSON.stringify` writes them. */
export const JSON_STEPS: StepSyntax = {
  names: ['"r",', '"w",', '"append",'],
  skipSeparator: (cursor) => {
    skipJsonSpace(cursor);
    if (!skipIf(cursor, ",")) return false;
    skipJsonSpace(cursor);
    return true;
  },
  readValue: parseJsonValue,
};

/** The result of `skipJsonSpace` at the end of the text. */
const END = -1;

/** Skips whitespace, and returns the code of the next character, or `END`. */
export function skipJsonSpace(cursor: Cursor): number {
  const { text } = cursor;
  // Reading past the end even once makes V8 stop inlining `charCodeAt` here.
  for (; cursor.offset < text.length; cursor.offset++) {
    const code = text.charCodeAt(cursor.offset);
    if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return code;
  }
  return END;
}

function readObject(cursor: Cursor, depth: number): Value {
  const object = Object.create(null) as { [key: string]: Value };
  parseJsonFields(cursor, depth, (name) => {
    object[name] = parseJsonValue(cursor, depth + 1);
  });
  return object;
}

/** Parses an object. `onField` must advance the cursor past the field's value. */
export function parseJsonFields(cursor: Cursor, depth: number, onField: (name: string) => void): void {
  const start = cursor.offset;
  checkDepth(cursor, depth);
  cursor.offset++;
  if (skipJsonSpace(cursor) !== 0x7d)
    for (;;) {
      if (skipJsonSpace(cursor) !== 0x22)
        throw unexpected(cursor, start, "object", ['a name in double quotes, such as "type"']);
      const name = readString(cursor);
      if (skipJsonSpace(cursor) !== 0x3a) throw unexpected(cursor, start, "object", [":"]);
      cursor.offset++;
      if (skipJsonSpace(cursor) === END) throw unexpected(cursor, start, "object", ["a value"]);
      onField(name);
      const next = skipJsonSpace(cursor);
      if (next === 0x7d) break;
      if (next !== 0x2c) throw unexpected(cursor, start, "object", [", or }"]);
      cursor.offset++;
    }
  cursor.offset++;
}

function readArray(cursor: Cursor, depth: number): Value {
  const start = cursor.offset;
  checkDepth(cursor, depth);
  cursor.offset++;
  skipJsonSpace(cursor);
  const values: Value[] = [];
  if (skipIf(cursor, "]")) return values;
  for (;;) {
    skipJsonSpace(cursor);
    if (cursor.offset >= cursor.text.length) throw unexpected(cursor, start, "array", ["a value"]);
    values.push(parseJsonValue(cursor, depth + 1));
    skipJsonSpace(cursor);
    if (skipIf(cursor, "]")) return shrinkToFit(values);
    if (!skipIf(cursor, ",")) throw unexpected(cursor, start, "array", [", or ]"]);
  }
}

/** Parses the JSON string literal at the cursor. */
function readString(cursor: Cursor): string {
  const { text } = cursor;
  const start = cursor.offset;
  let offset = start + 1;
  let from = offset;
  let result = "";
  for (;;) {
    const code = text.charCodeAt(offset);
    if (code === 0x22) break;
    if (Number.isNaN(code) || code === 0x0a)
      throw new HistorySyntaxError(start, "this string is not closed before the end of its line");
    if (code < 0x20)
      throw new HistorySyntaxError(offset, "a control character inside a string must be escaped", {
        accepted: ["\\t, \\n or \\u00XX"],
      });
    if (code === 0x5c) {
      result += text.slice(from, offset) + readEscape(text, offset);
      offset += text[offset + 1] === "u" ? 6 : 2;
      from = offset;
    } else {
      offset++;
    }
  }
  cursor.offset = offset + 1;
  return from === start + 1 ? internSlice(text, from, offset) : result + text.slice(from, offset);
}

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  "\\": "\\",
  "/": "/",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
};

function readEscape(text: string, offset: number): string {
  const letter = text[offset + 1] ?? "";
  if (letter === "u") {
    const digits = text.slice(offset + 2, offset + 6);
    if (/^[0-9a-fA-F]{4}$/.test(digits)) return String.fromCharCode(parseInt(digits, 16));
  } else if (Object.hasOwn(ESCAPES, letter)) {
    return ESCAPES[letter]!;
  }
  throw new HistorySyntaxError(offset, "invalid JSON escape sequence", {
    found: text.slice(offset, offset + 2),
    accepted: ['\\" \\\\ \\/ \\b \\f \\n \\r \\t \\uXXXX'],
  });
}

function readWord<T extends Value>(cursor: Cursor, word: string, value: T): T {
  if (!cursor.text.startsWith(word, cursor.offset)) throw expectedValueError(cursor);
  cursor.offset += word.length;
  return value;
}

const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

function readNumber(cursor: Cursor): Value {
  const short = parseShortInteger(cursor);
  if (short !== undefined) return short;
  NUMBER.lastIndex = cursor.offset;
  const match = NUMBER.exec(cursor.text);
  if (match === null) throw expectedValueError(cursor);
  cursor.offset += match[0].length;
  return decimalValue(match[0]);
}

function expectedValueError(cursor: Cursor): HistorySyntaxError {
  if (cursor.offset >= cursor.text.length)
    return new HistorySyntaxError(cursor.offset, "the file ends where a value is expected");
  const found = excerpt(cursor.text, cursor.offset);
  return new HistorySyntaxError(cursor.offset, `${found} is not a JSON value`, {
    found,
    accepted: ['"text"', "a number", "true", "false", "null", "[…]", "{…}"],
  });
}

function unexpected(
  cursor: Cursor,
  start: number,
  kind: string,
  accepted: readonly string[],
): HistorySyntaxError {
  if (cursor.offset >= cursor.text.length) {
    return new HistorySyntaxError(start, `the file ends inside the ${kind} that begins here`, { accepted });
  }
  const found = excerpt(cursor.text, cursor.offset);
  return new HistorySyntaxError(cursor.offset, `unexpected ${found} in this ${kind}`, {
    found,
    accepted,
  });
}

function checkDepth(cursor: Cursor, depth: number): void {
  if (depth >= MAX_DEPTH) {
    throw new HistorySyntaxError(cursor.offset, `values are nested more than ${MAX_DEPTH} deep`);
  }
}

function skipIf(cursor: Cursor, character: string): boolean {
  if (cursor.text.charCodeAt(cursor.offset) !== character.charCodeAt(0)) return false;
  cursor.offset++;
  return true;
}

/** The maximum number of digits for the fast path. A double may not represent longer integers exactly. */
const MAX_DIGITS = 15;

/**
 * Parses a short integer that is followed by a comma, bracket or whitespace. This is the fast path for most numbers.
 * For anything else, returns undefined without moving the cursor.
 */
export function parseShortInteger(cursor: Cursor): number | undefined {
  const { text, offset: start } = cursor;
  let offset = start;
  let code = text.charCodeAt(offset);
  const isNegative = code === 0x2d;
  if (isNegative) code = text.charCodeAt(++offset);
  const first = offset;
  if (code === 0x30) code = text.charCodeAt(++offset);
  let value = 0;
  for (; offset > first ? value > 0 : true; code = text.charCodeAt(++offset)) {
    if (code < 0x30 || code > 0x39 || offset - first >= MAX_DIGITS) break;
    value = value * 10 + code - 0x30;
  }
  const isEnd = code === 0x2c || code === 0x5d || code === 0x7d || code === 0x20 || code === 0x0a;
  if (offset === first || !isEnd || (isNegative && value === 0)) return undefined;
  cursor.offset = offset;
  return isNegative ? -value : value;
}

/**
 * Parses a decimal as a number if a double preserves all of its significant digits. Otherwise, returns its text,
 * because rounding could make distinct values equal. `1.50` and `1.5` are the same number.
 */
export function decimalValue(text: string): Value {
  const value = Number(text);
  if (Number.isSafeInteger(value) && /^[+-]?\d+$/.test(text)) return value;
  if (!Number.isFinite(value)) return text;
  return digitsOf(String(value)) === digitsOf(text) ? value : text;
}

/** Returns the significant digits, without the sign, decimal point, exponent, or leading and trailing zeros. */
function digitsOf(text: string): string {
  return text
    .replace(/[eE].*$/, "")
    .replace(/[+.-]/g, "")
    .replace(/^0+|0+$/g, "");
}

/** Sorts the elements of a set canonically, so that equal sets compare as equal values. */
export function sortedElements(elements: Value[]): Value[] {
  if (elements.every((element) => typeof element === "number")) return elements.sort((a, b) => a - b);
  const texts = new Map(elements.map((element) => [element, toCanonicalJson(element)]));
  return elements.sort((a, b) => (texts.get(a)! < texts.get(b)! ? -1 : 1));
}
