import type { Cursor } from "./json-syntax.ts";
import { toCanonicalJson, type Value } from "../value.ts";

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
