import type { Cursor } from "./json-syntax.ts";
import { valueText, type Value } from "../value.ts";

/** More digits may be more than a double holds. */
const MOST_DIGITS = 15;

/**
 * Reads an integer of a few digits, as most numbers are, which ends at a comma, a bracket or white space. Undefined for
 * any other number, and the cursor stays.
 */
export function readShortInteger(cursor: Cursor): number | undefined {
  const { text, offset: start } = cursor;
  let offset = start;
  let code = text.charCodeAt(offset);
  const isNegative = code === 0x2d;
  if (isNegative) code = text.charCodeAt(++offset);
  const first = offset;
  if (code === 0x30) code = text.charCodeAt(++offset);
  let value = 0;
  for (; offset > first ? value > 0 : true; code = text.charCodeAt(++offset)) {
    if (code < 0x30 || code > 0x39 || offset - first >= MOST_DIGITS) break;
    value = value * 10 + code - 0x30;
  }
  const isEnd = code === 0x2c || code === 0x5d || code === 0x7d || code === 0x20 || code === 0x0a;
  if (offset === first || !isEnd || (isNegative && value === 0)) return undefined;
  cursor.offset = offset;
  return isNegative ? -value : value;
}

/**
 * A decimal number as a number where that holds it exactly, otherwise as its text: rounding could make two values equal that
 * differ. `1.50` and `1.5` are one number.
 */
export function decimalValue(text: string): Value {
  const value = Number(text);
  if (Number.isSafeInteger(value) && /^[+-]?\d+$/.test(text)) return value;
  if (!Number.isFinite(value)) return text;
  return digitsOf(String(value)) === digitsOf(text) ? value : text;
}

/** The significant digits, without sign, point, exponent and zeros at either end. */
function digitsOf(text: string): string {
  return text
    .replace(/[eE].*$/, "")
    .replace(/[+.-]/g, "")
    .replace(/^0+|0+$/g, "");
}

/** The elements of a set in one order, so that equal sets are equal values. */
export function sortedElements(elements: Value[]): Value[] {
  if (elements.every((element) => typeof element === "number")) return elements.sort((a, b) => a - b);
  const texts = new Map(elements.map((element) => [element, valueText(element)]));
  return elements.sort((a, b) => (texts.get(a)! < texts.get(b)! ? -1 : 1));
}
