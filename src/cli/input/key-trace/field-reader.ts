const TAB = 9;
const LINE_END = 10;
const RETURN = 13;
const SPACE = 32;
const QUOTE = 34;
const STAR = 42;

/** A byte range [start, end) of a file. */
export interface Span {
  start: number;
  end: number;
}

/** The supported column separators. */
export const SEPARATORS = [
  { code: 44, name: "commas" },
  { code: 59, name: "semicolons" },
  { code: TAB, name: "tabs" },
  { code: SPACE, name: "spaces" },
];

/**
 * Reads delimited text field by field, without copying it.
 *
 * Each line is a record. As in RFC 4180, a field that contains a separator or a line break is quoted, and a quote
 * inside it is doubled. There are three special cases:
 *
 * - If the separator is a tab, quotes have no special meaning.
 * - If the separator is a space, consecutive spaces count as one.
 * - If there is no separator, each line is a single field.
 *
 * csv-parse is about 10 times slower on large traces, and d3-dsv accepts malformed quotes without an error.
 */
export class FieldReader implements Span {
  /** The last field read, excluding surrounding quotes and whitespace. */
  start = 0;
  end = 0;
  /** The line on which the most recently read field starts, counting from 1. */
  line = 1;
  /** The parse error, if any. Reading stops after an error. */
  problem: string | undefined;
  readonly #bytes: Uint8Array;
  readonly #separator: number | undefined;
  readonly #hasQuotes: boolean;
  #at: number;
  #nextLine = 1;

  constructor(bytes: Uint8Array, separator: number | undefined, from: number) {
    this.#bytes = bytes;
    this.#separator = separator;
    this.#hasQuotes = separator !== undefined && separator !== TAB;
    this.#at = from;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length || this.problem !== undefined;
  }

  /** Reads one field. Returns whether its record has more fields. */
  next(): boolean {
    this.line = this.#nextLine;
    const first = this.#afterBlanks(this.#at);
    const isQuoted = this.#hasQuotes && this.#bytes[first] === QUOTE;
    const after = isQuoted ? this.#readQuoted(first + 1) : this.#readPlain(first);
    const at = this.#separator === SPACE ? this.#afterBlanks(after) : after;
    const hasMore = !this.#endsRecord(at);
    if (!hasMore) this.#nextLine++;
    this.#at = hasMore && this.#separator === SPACE ? at : at + 1;
    return hasMore;
  }

  /**
   * Reads one row and sets `target` to the field in `column`, or to an empty span if there is none. Returns the number
   * of fields in the row. Returns 0 for an empty line and for a line with only `*`, which some public traces use as a
   * section separator.
   */
  nextRecord(column: number, target: Span): number {
    let count = 0;
    let hasMore = true;
    target.start = target.end = 0;
    while (hasMore) {
      hasMore = this.next();
      if (++count !== column) continue;
      target.start = this.start;
      target.end = this.end;
    }
    const length = this.end - this.start;
    return count === 1 && (length === 0 || (length === 1 && this.#bytes[this.start] === STAR)) ? 0 : count;
  }

  #readPlain(start: number): number {
    const bytes = this.#bytes;
    let after = start;
    while (after < bytes.length && bytes[after] !== this.#separator && bytes[after] !== LINE_END) after++;
    let end = after;
    while (end > start && this.#isBlank(end - 1)) end--;
    this.start = start;
    this.end = end;
    return after;
  }

  #readQuoted(start: number): number {
    const bytes = this.#bytes;
    let end = start;
    for (; bytes[end] !== QUOTE || bytes[end + 1] === QUOTE; end++) {
      if (end >= bytes.length) {
        this.problem = "this quoted field has no closing quote";
        return end;
      }
      if (bytes[end] === QUOTE) end++;
      else if (bytes[end] === LINE_END) this.#nextLine++;
    }
    this.start = start;
    this.end = end;
    const after = this.#afterBlanks(end + 1);
    const isSeparate = this.#separator === SPACE ? after > end + 1 : bytes[after] === this.#separator;
    if (!isSeparate && !this.#endsRecord(after))
      this.problem = "a quoted field must end at its closing quote";
    return after;
  }

  #endsRecord(at: number): boolean {
    return at >= this.#bytes.length || this.#bytes[at] === LINE_END;
  }

  #afterBlanks(start: number): number {
    let at = start;
    while (this.#isBlank(at)) at++;
    return at;
  }

  #isBlank(at: number): boolean {
    const byte = this.#bytes[at];
    return byte === SPACE || byte === RETURN || (byte === TAB && this.#separator !== TAB);
  }
}
