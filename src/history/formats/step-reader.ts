import { parseShortInteger, type Cursor } from "./json-syntax.ts";
import { HistorySyntaxError } from "./source.ts";
import { isPlainKey, type StepColumns } from "./step-columns.ts";
import type { Value } from "../value.ts";

/** A format's syntax for transaction steps. */
export interface StepSyntax {
  /**
   * How this format writes the names of a transaction's steps (micro-operations), in the order r, w, append. Each
   * includes the separator that follows it.
   */
  readonly names: readonly string[];
  /** Advances from the end of one element to the start of the next. Returns false if there is none. */
  readonly skipSeparator: (cursor: Cursor) => boolean;
  readonly readValue: (cursor: Cursor, depth: number) => Value;
}

/** The cached source text of a list read from a key. */
interface CachedList {
  /** The list as written in the history file, without its closing bracket, such as `[1 2 3`. */
  readonly text: string;
  /** End offset of each element within `text`. */
  readonly ends: readonly number[];
}

/** Maximum number of cached keys. Only a few keys are active at any time. */
const MAX_CACHED_KEYS = 64;
const [OPEN, CLOSE, COMMA, SPACE] = [0x5b, 0x5d, 0x2c, 0x20];

/**
 * A fast path that parses transactions in the common syntax directly into `StepColumns`.
 *
 * Successive reads of a key return lists with a common prefix, and those prefixes make up most of a long history. The
 * reader caches the source text of each key's last list and skips the matching prefix instead of parsing it again.
 *
 * Use one instance per text chunk, because a cached substring retains its whole chunk in memory.
 */
export class StepReader {
  readonly #columns: StepColumns;
  readonly #syntax: StepSyntax;
  readonly #cachedLists = new Map<number, CachedList>();

  constructor(columns: StepColumns, syntax: StepSyntax) {
    this.#columns = columns;
    this.#syntax = syntax;
  }

  /**
   * Parses the transaction at the cursor and stores its steps in the `StepColumns`. Returns the number with which
   * `StepColumns.read` retrieves them. For unusual or invalid input, returns undefined and leaves the cursor unchanged.
   */
  read(cursor: Cursor): number | undefined {
    const start = cursor.offset;
    this.#columns.begin();
    try {
      const handle = this.#readSteps(cursor) ? this.#columns.finish() : undefined;
      if (handle !== undefined) return handle;
    } catch (problem) {
      if (!(problem instanceof HistorySyntaxError)) throw problem;
    }
    cursor.offset = start;
    return undefined;
  }

  #readSteps(cursor: Cursor): boolean {
    const { text } = cursor;
    if (text.charCodeAt(cursor.offset++) !== OPEN) return false;
    do if (!this.#readStep(cursor)) return false;
    while (text.charCodeAt(cursor.offset) !== CLOSE && this.#syntax.skipSeparator(cursor));
    return text.charCodeAt(cursor.offset++) === CLOSE;
  }

  #readStep(cursor: Cursor): boolean {
    const { text } = cursor;
    if (text.charCodeAt(cursor.offset++) !== OPEN) return false;
    const name = this.#readName(cursor);
    if (name < 0) return false;
    const rawKey = this.#readPart(cursor);
    if (!isPlainKey(rawKey) || !this.#syntax.skipSeparator(cursor)) return false;
    const key = this.#columns.internKey(rawKey);
    const start = cursor.offset;
    const length = name === 0 && text.charCodeAt(start) === OPEN ? this.#readList(cursor, key) : undefined;
    if (length === undefined) {
      cursor.offset = start;
      this.#columns.put(name, key, this.#readPart(cursor));
    } else this.#columns.putPrefix(key, length);
    return text.charCodeAt(cursor.offset++) === CLOSE;
  }

  /** Returns the index of the step's name, or -1. */
  #readName(cursor: Cursor): number {
    const { names } = this.#syntax;
    for (let name = 0; name < names.length; name++) {
      if (!isAt(names[name]!, cursor)) continue;
      cursor.offset += names[name]!.length;
      return name;
    }
    return -1;
  }

  #readPart(cursor: Cursor): Value {
    return parseShortInteger(cursor) ?? this.#syntax.readValue(cursor, 3);
  }

  /**
   * Parses the list that a read of `key` returned, and compares it with the longest list read from that key so far.
   * Returns the new list's length if either list is a prefix of the other, and undefined otherwise.
   */
  #readList(cursor: Cursor, key: number): number | undefined {
    const { text, offset: start } = cursor;
    const cached = this.#cachedLists.get(key);
    const common = cached === undefined ? 0 : countCommon(cached, text, start);
    cursor.offset += common === 0 ? 1 : cached!.ends[common - 1]!;
    if (text.charCodeAt(cursor.offset) === CLOSE) {
      cursor.offset++;
      return common;
    }
    const ends = common === 0 ? [] : cached!.ends.slice();
    for (; text.charCodeAt(cursor.offset) !== CLOSE; ends.push(cursor.offset - start)) {
      if (ends.length > 0 && !this.#syntax.skipSeparator(cursor)) return undefined;
      const element = this.#readPart(cursor);
      if (!this.#columns.matchOrExtend(key, ends.length, element)) return undefined;
    }
    this.#cacheList(key, { text: text.slice(start, cursor.offset++), ends });
    return ends.length;
  }

  #cacheList(key: number, cached: CachedList): void {
    this.#cachedLists.delete(key);
    this.#cachedLists.set(key, cached);
    if (this.#cachedLists.size > MAX_CACHED_KEYS)
      this.#cachedLists.delete(this.#cachedLists.keys().next().value!);
  }
}

/**
 * Returns how many elements of the list at offset `start` are already known from an earlier read of the same key, whose
 * text is `cached`. Returns 0 unless one list is a prefix of the other.
 */
function countCommon({ text: cached, ends }: CachedList, text: string, start: number): number {
  const end = start + cached.length;
  const next = text.charCodeAt(end);
  const isAtBoundary = next === CLOSE || next === COMMA || next === SPACE;
  // Comparing a slice is about 20 times faster than `startsWith`.
  if (isAtBoundary && text.slice(start, end) === cached) return ends.length;
  const length = text.indexOf("]", start) - start;
  const count = ends.indexOf(length) + 1;
  return count > 0 && text.slice(start, start + length) === cached.slice(0, length) ? count : 0;
}

function isAt(word: string, { text, offset }: Cursor): boolean {
  for (let at = 0; at < word.length; at++)
    if (text.charCodeAt(offset + at) !== word.charCodeAt(at)) return false;
  return true;
}
