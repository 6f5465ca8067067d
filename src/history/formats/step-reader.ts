import type { Cursor } from "./json-syntax.ts";
import { readShortInteger } from "./number-text.ts";
import { SyntaxProblem } from "./source.ts";
import { isPlainKey, type StepColumns } from "./step-columns.ts";
import type { Value } from "../value.ts";

/** How a format writes the steps of transactions. */
export interface StepSyntax {
  /** By the names' places in `STEP_NAMES`: the name and what stands behind it. */
  readonly names: readonly string[];
  /** Moves from the end of one element to the next one; false when none follows. */
  readonly separate: (cursor: Cursor) => boolean;
  readonly readValue: (cursor: Cursor, depth: number) => Value;
}

/** A list under a key, as it was written last. */
interface Known {
  /** Without the closing bracket. */
  readonly text: string;
  /** For each element the length of `text` up to its end. */
  readonly ends: readonly number[];
}

/** So many keys are remembered: those that are written at a time are few. */
const MOST_KEYS = 64;
const [OPEN, CLOSE, COMMA, SPACE] = [0x5b, 0x5d, 0x2c, 0x20];

/**
 * Reads transactions as nearly all long histories have them, right into columns. What a list has in common with the one read before under its
 * key is not read anew: most of such a file consists of that. For one piece of a text: the text of a list that is
 * remembered keeps all of its piece in memory.
 */
export class StepReader {
  readonly #columns: StepColumns;
  readonly #syntax: StepSyntax;
  readonly #known = new Map<number, Known>();

  constructor(columns: StepColumns, syntax: StepSyntax) {
    this.#columns = columns;
    this.#syntax = syntax;
  }

  /** The place in columns of the transaction at the cursor. Undefined for anything unusual or wrong: then the cursor stays. */
  read(cursor: Cursor): number | undefined {
    const start = cursor.offset;
    this.#columns.begin();
    try {
      const place = this.#readSteps(cursor) ? this.#columns.finish() : undefined;
      if (place !== undefined) return place;
    } catch (problem) {
      if (!(problem instanceof SyntaxProblem)) throw problem;
    }
    cursor.offset = start;
    return undefined;
  }

  #readSteps(cursor: Cursor): boolean {
    const { text } = cursor;
    if (text.charCodeAt(cursor.offset++) !== OPEN) return false;
    do if (!this.#readStep(cursor)) return false;
    while (text.charCodeAt(cursor.offset) !== CLOSE && this.#syntax.separate(cursor));
    return text.charCodeAt(cursor.offset++) === CLOSE;
  }

  #readStep(cursor: Cursor): boolean {
    const { text } = cursor;
    if (text.charCodeAt(cursor.offset++) !== OPEN) return false;
    const name = this.#readName(cursor);
    if (name < 0) return false;
    const written = this.#readPart(cursor);
    if (!isPlainKey(written) || !this.#syntax.separate(cursor)) return false;
    const key = this.#columns.numberOf(written);
    const start = cursor.offset;
    const length = name === 0 && text.charCodeAt(start) === OPEN ? this.#readList(cursor, key) : undefined;
    if (length === undefined) {
      cursor.offset = start;
      this.#columns.put(name, key, this.#readPart(cursor));
    } else this.#columns.putBeginning(key, length);
    return text.charCodeAt(cursor.offset++) === CLOSE;
  }

  /** The place of the step's name, or −1. */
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
    return readShortInteger(cursor) ?? this.#syntax.readValue(cursor, 3);
  }

  /** The length of a list that begins as the longest one under its key does, or the other way round; else undefined. */
  #readList(cursor: Cursor, key: number): number | undefined {
    const { text, offset: start } = cursor;
    const known = this.#known.get(key);
    const common = known === undefined ? 0 : countCommon(known, text, start);
    cursor.offset += common === 0 ? 1 : known!.ends[common - 1]!;
    if (text.charCodeAt(cursor.offset) === CLOSE) {
      cursor.offset++;
      return common;
    }
    const ends = common === 0 ? [] : known!.ends.slice();
    for (; text.charCodeAt(cursor.offset) !== CLOSE; ends.push(cursor.offset - start)) {
      if (ends.length > 0 && !this.#syntax.separate(cursor)) return undefined;
      const element = this.#readPart(cursor);
      if (!this.#columns.continues(key, ends.length, element)) return undefined;
    }
    this.#remember(key, { text: text.slice(start, cursor.offset++), ends });
    return ends.length;
  }

  #remember(key: number, known: Known): void {
    this.#known.delete(key);
    this.#known.set(key, known);
    if (this.#known.size > MOST_KEYS) this.#known.delete(this.#known.keys().next().value!);
  }
}

/** The number of elements that a list has in common with a known one: all of the known one's, or all of its own. 0 where neither is so. */
function countCommon({ text: known, ends }: Known, text: string, start: number): number {
  const end = start + known.length;
  const next = text.charCodeAt(end);
  const mayGoOn = next === CLOSE || next === COMMA || next === SPACE;
  // Twenty times as fast as `startsWith`.
  if (mayGoOn && text.slice(start, end) === known) return ends.length;
  const length = text.indexOf("]", start) - start;
  const count = ends.indexOf(length) + 1;
  return count > 0 && text.slice(start, start + length) === known.slice(0, length) ? count : 0;
}

function isAt(word: string, { text, offset }: Cursor): boolean {
  for (let at = 0; at < word.length; at++)
    if (text.charCodeAt(offset + at) !== word.charCodeAt(at)) return false;
  return true;
}
