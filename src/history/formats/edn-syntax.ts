import { shrinkToFit } from "../../base/index.ts";
import { decimalValue, MAX_DEPTH, parseShortInteger, sortedElements, type Cursor } from "./json-syntax.ts";
import { internSlice } from "../intern.ts";
import { readField, type RawEntry } from "../normalize/raw-entry.ts";
import { excerpt, HistorySyntaxError } from "./source.ts";
import type { StepSyntax } from "./step-reader.ts";
import { toKeyString, type Value } from "../value.ts";

/**
 * Parses EDN (github.com/edn-format/edn), as printed by Clojure, into plain values:
 *
 * - Keywords become strings that include the colon (`:timed-out` becomes `":timed-out"`). Symbols and characters become
 *   strings.
 * - Ratios, and numbers that a double cannot represent, remain strings, because rounding could make distinct values
 *   equal.
 * - Lists, vectors and sets become arrays, with set elements sorted. Map keys become strings.
 * - Tags (`#inst "…"`, `#jepsen.history.Op{…}`) are ignored and the tagged form is parsed as is.
 */
export function parseEdnValue(cursor: Cursor, depth = 0): Value {
  skipEdnSpace(cursor, depth);
  return readForm(cursor, depth);
}

function readForm(cursor: Cursor, depth: number): Value {
  const { text, offset } = cursor;
  switch (text[offset]) {
    case undefined:
      throw new HistorySyntaxError(offset, "the file ends where a value is expected");
    case '"':
      return readString(cursor);
    case "[":
      return readSequence(cursor, depth, "]", "vector");
    case "(":
      return readSequence(cursor, depth, ")", "list");
    case "{":
      return readMap(cursor, depth);
    case "#":
      return readDispatch(cursor, depth);
    case "\\":
      return readCharacter(cursor);
    case "]":
    case ")":
    case "}":
      throw new HistorySyntaxError(offset, `${text[offset]} has no matching opening bracket`, {
        found: text[offset],
      });
    default:
      return readAtom(cursor);
  }
}

/** Parses a map into the fields of `entry`. The cursor must be at its `{`. */
export function parseEdnEntry(cursor: Cursor, entry: RawEntry): void {
  readFields(cursor, 0, (name) => readField(entry, name, cursor, readForm));
}

/** The syntax of micro-operations as Clojure prints them. */
export const EDN_STEPS: StepSyntax = {
  names: [":r ", ":w ", ":append "],
  skipSeparator: (cursor) => {
    const before = cursor.offset;
    skipEdnSpace(cursor);
    return cursor.offset > before;
  },
  readValue: parseEdnValue,
};

/** Skips whitespace, commas, comments and discarded forms (`#_ form`). */
export function skipEdnSpace(cursor: Cursor, depth = 0): void {
  skipBlank(cursor);
  let pending = 0;
  while (pending > 0 || cursor.text.startsWith("#_", cursor.offset)) {
    if (cursor.text.startsWith("#_", cursor.offset)) {
      pending++;
      cursor.offset += 2;
    } else {
      readForm(cursor, depth + 1);
      pending--;
    }
    skipBlank(cursor);
  }
}

function skipBlank(cursor: Cursor): void {
  const { text } = cursor;
  let { offset } = cursor;
  while (offset < text.length) {
    const code = text.charCodeAt(offset);
    if (code === 0x20 || code === 0x2c || (code >= 0x09 && code <= 0x0d)) {
      offset++;
    } else if (code === 0x3b) {
      const end = text.indexOf("\n", offset);
      offset = end < 0 ? text.length : end + 1;
    } else {
      break;
    }
  }
  cursor.offset = offset;
}

/** Skips a tag such as `#jepsen.history.Op` if one is at the cursor. */
export function skipTag(cursor: Cursor, depth = 0): void {
  const match = matchAt(/#:{0,2}[A-Za-z][^\s,;"()[\]{}\\]*/y, cursor);
  if (match === undefined) return;
  cursor.offset += match.length;
  skipEdnSpace(cursor, depth);
}

function readMap(cursor: Cursor, depth: number): Value {
  const map = Object.create(null) as { [key: string]: Value };
  readFields(cursor, depth, (name) => {
    map[name] = readForm(cursor, depth + 1);
  });
  return map;
}

function readFields(cursor: Cursor, depth: number, onField: (name: string) => void): void {
  const start = enter(cursor, depth);
  for (;;) {
    if (isClosed(cursor, depth, start, "}", "map")) return;
    const nameOffset = cursor.offset;
    const name = readForm(cursor, depth + 1);
    skipEdnSpace(cursor, depth);
    if (cursor.text[cursor.offset] === "}") {
      throw new HistorySyntaxError(nameOffset, `${toKeyString(name)} has no value in this map`, {
        found: toKeyString(name),
      });
    }
    if (isClosed(cursor, depth, start, "}", "map")) return;
    onField(toKeyString(name));
  }
}

function readSequence(cursor: Cursor, depth: number, close: string, kind: string): Value[] {
  const start = enter(cursor, depth);
  const values: Value[] = [];
  while (!isClosed(cursor, depth, start, close, kind)) values.push(readForm(cursor, depth + 1));
  return shrinkToFit(values);
}

function enter(cursor: Cursor, depth: number): number {
  if (depth >= MAX_DEPTH)
    throw new HistorySyntaxError(cursor.offset, `values are nested more than ${MAX_DEPTH} deep`);
  return cursor.offset++;
}

/**
 * Consumes the closing bracket if it is next. If the input ends first, throws an error located at the start of the
 * collection.
 */
function isClosed(cursor: Cursor, depth: number, start: number, close: string, kind: string): boolean {
  skipEdnSpace(cursor, depth);
  const next = cursor.text[cursor.offset];
  if (next === undefined) {
    throw new HistorySyntaxError(start, `the file ends inside the ${kind} that begins here`, {
      accepted: [close],
    });
  }
  if (next === close) {
    cursor.offset++;
    return true;
  }
  if (next === "]" || next === ")" || next === "}") {
    throw new HistorySyntaxError(cursor.offset, `${next} cannot close this ${kind}`, {
      found: next,
      accepted: [close],
    });
  }
  return false;
}

/**
 * Parses a form that starts with `#`: a set, a symbolic number such as `##Inf`, a regular expression, or a tagged form.
 */
function readDispatch(cursor: Cursor, depth: number): Value {
  const next = cursor.text[cursor.offset + 1];
  if (next === "{") {
    cursor.offset++;
    return sortedElements(readSequence(cursor, depth, "}", "set"));
  }
  if (next === '"') {
    cursor.offset++;
    return readString(cursor);
  }
  if (next === "#") {
    const symbolic = matchAt(/##-?[A-Za-z]+/y, cursor);
    if (symbolic !== undefined) {
      cursor.offset += symbolic.length;
      return symbolic;
    }
  }
  if (next === "<") return readUnreadable(cursor);
  const before = cursor.offset;
  if (depth >= MAX_DEPTH)
    throw new HistorySyntaxError(before, `values are nested more than ${MAX_DEPTH} deep`);
  skipTag(cursor, depth);
  if (cursor.offset === before) {
    const found = excerpt(cursor.text, before);
    throw new HistorySyntaxError(before, `${found} is not valid EDN`, {
      found,
      accepted: ["#{…}", "#tag form", "#_ form"],
    });
  }
  return parseEdnValue(cursor, depth + 1);
}

/**
 * Parses an unreadable object as older Clojure versions print it, such as `#<Promise@1f: :pending>`. It must end on the
 * same line.
 */
function readUnreadable(cursor: Cursor): string {
  const printed = matchAt(/#<(?:[^<>\n]|<[^<>\n]*>)*>/y, cursor);
  if (printed === undefined)
    throw new HistorySyntaxError(cursor.offset, "the line ends inside the object that is printed here", {
      accepted: [">"],
    });
  cursor.offset += printed.length;
  return printed;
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
  "'": "'",
};

function readString(cursor: Cursor): string {
  const { text } = cursor;
  const start = cursor.offset;
  let offset = start + 1;
  let from = offset;
  let result = "";
  for (;;) {
    const code = text.charCodeAt(offset);
    if (code === 0x22) break;
    if (Number.isNaN(code))
      throw new HistorySyntaxError(start, "the file ends inside the string that begins here", {
        accepted: ['"'],
      });
    if (code !== 0x5c) {
      offset++;
      continue;
    }
    const escape = readEscape(text, offset);
    result += text.slice(from, offset) + escape.character;
    offset += escape.length;
    from = offset;
  }
  cursor.offset = offset + 1;
  return from === start + 1 ? internSlice(text, from, offset) : result + text.slice(from, offset);
}

function readEscape(text: string, offset: number): { character: string; length: number } {
  const letter = text[offset + 1] ?? "";
  if (Object.hasOwn(ESCAPES, letter)) return { character: ESCAPES[letter]!, length: 2 };
  const unicode = /^\\u([0-9a-fA-F]{4})/.exec(text.slice(offset, offset + 6));
  if (unicode !== null) return { character: String.fromCharCode(parseInt(unicode[1]!, 16)), length: 6 };
  const octal = /^\\([0-3]?[0-7]{1,2})/.exec(text.slice(offset, offset + 4));
  if (octal !== null)
    return { character: String.fromCharCode(parseInt(octal[1]!, 8)), length: octal[0].length };
  throw new HistorySyntaxError(offset, "invalid EDN escape sequence", {
    found: text.slice(offset, offset + 2),
    accepted: ['\\" \\\\ \\b \\f \\n \\r \\t \\uXXXX'],
  });
}

const CHARACTERS: Readonly<Record<string, string>> = {
  newline: "\n",
  space: " ",
  tab: "\t",
  return: "\r",
  backspace: "\b",
  formfeed: "\f",
};

function readCharacter(cursor: Cursor): string {
  const match = matchAt(/\\(?:u[0-9a-fA-F]{4}|[A-Za-z]+|.)/suy, cursor);
  if (match === undefined)
    throw new HistorySyntaxError(
      cursor.offset,
      "the file ends after a backslash; expected a character literal",
    );
  const name = match.slice(1);
  cursor.offset += match.length;
  if (Object.hasOwn(CHARACTERS, name)) return CHARACTERS[name]!;
  if (/^u[0-9a-fA-F]{4}$/.test(name)) return String.fromCharCode(parseInt(name.slice(1), 16));
  if (Array.from(name).length === 1) return name;
  throw new HistorySyntaxError(cursor.offset - match.length, `${match} is not a valid character`, {
    found: match,
    accepted: ["\\a", "\\newline", "\\u0041"],
  });
}

function readAtom(cursor: Cursor): Value {
  const short = parseShortInteger(cursor);
  if (short !== undefined) return short;
  const start = cursor.offset;
  cursor.offset = atomEnd(cursor.text, start);
  const atom = internSlice(cursor.text, start, cursor.offset);
  const code = atom.charCodeAt(0);
  if (code === 0x3a && atom.length > 1) return atom;
  if ((code >= 0x30 && code <= 0x39) || /^[+-]\d/.test(atom)) return readNumber(atom, start);
  if (atom === "nil") return null;
  if (atom === "true") return true;
  if (atom === "false") return false;
  if (/^[^\p{Cc}:@`~^\\]+$/u.test(atom)) return atom;
  throw new HistorySyntaxError(start, `${excerpt(atom, 0)} is not valid EDN`, {
    found: excerpt(atom, 0),
    accepted: ["nil", "true", "false", "a number", ":keyword", '"text"', "[…]", "{…}"],
  });
}

/**
 * Returns the end of a keyword, symbol or number, which is delimited by whitespace, a comma, a bracket, a quote or a
 * comment.
 */
function atomEnd(text: string, start: number): number {
  let offset = start + 1;
  for (; offset < text.length; offset++) {
    const code = text.charCodeAt(offset);
    if (code < 128 ? ENDS_ATOM[code] === 1 : /\s/.test(text[offset]!)) break;
  }
  return offset;
}

const ENDS_ATOM = new Uint8Array(128);
for (const character of ' \t\n\v\f\r,;"()[]{}') ENDS_ATOM[character.charCodeAt(0)] = 1;

function readNumber(atom: string, start: number): Value {
  if (/^[+-]?(?:0|[1-9]\d*)N?$/.test(atom)) return decimalValue(atom.replace(/^\+|N$/g, ""));
  const radix = /^([+-]?)0(?:[xX]([0-9a-fA-F]+)|([0-7]+))N?$/.exec(atom);
  if (radix !== null) return bigValue(radix[1]!, radix[2] === undefined ? `0o${radix[3]!}` : `0x${radix[2]}`);
  if (/^[+-]?\d+(?:\.\d*)?(?:[eE][+-]?\d+)?M?$/.test(atom)) return decimalValue(atom.replace(/M$/, ""));
  if (/^[+-]?\d+\/\d+$/.test(atom)) return atom;
  throw new HistorySyntaxError(start, `${excerpt(atom, 0)} is not a valid number`, {
    found: excerpt(atom, 0),
    accepted: ["12", "-3", "1.5e3", "7N", "2.5M"],
  });
}

/** Parses a hexadecimal or octal integer, as Clojure does. */
function bigValue(sign: string, digits: string): Value {
  return decimalValue(`${sign === "-" ? "-" : ""}${BigInt(digits)}`);
}

/** Returns the match of a sticky pattern at the cursor. */
function matchAt(pattern: RegExp, cursor: Cursor): string | undefined {
  pattern.lastIndex = cursor.offset;
  return pattern.exec(cursor.text)?.[0];
}
