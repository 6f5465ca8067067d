/**
 * Cuts the records out of a stream of JSON, so that `JSON.parse` reads one at a time. A trace file can exceed the maximum
 * length of a string, and the records before a truncation are still usable.
 */

/** The keys whose object, or each object in whose array, is a record. */
const RECORD_KEYS = new Set(["spans", "resource", "processes"]);
/** The keys of the objects that hold spans together with the description of their process. */
const GROUP_KEYS = new Set(["", "resourceSpans", "batches", "data"]);
/** A longer record counts as damaged. This bounds the memory that other JSON files take. */
const MAX_RECORD_LENGTH = 1 << 25;
const MAX_KEY_LENGTH = 32;
const MAX_DEPTH = 1_000;

const [NEWLINE, QUOTE, BACKSLASH, OPEN_BRACKET, CLOSE_BRACKET, OPEN_BRACE, CLOSE_BRACE] = [
  0x0a, 0x22, 0x5c, 0x5b, 0x5d, 0x7b, 0x7d,
];

export interface RecordSink {
  /** Receives a record and its key. An outermost object without records in it is itself a record, with the key "". */
  onRecord(key: string, record: Readonly<Record<string, unknown>>): void;
  onGroupEnd(): void;
  /** Reports a record or a line that is not valid JSON, or that ends early. Lines are one-based. */
  onDamage(line: number): void;
}

export class RecordScanner {
  readonly #sink: RecordSink;
  /** The key of each open array or object. The elements of an array have the array's key. */
  #keys: string[] = [];
  #isArray: boolean[] = [];
  #isInString = false;
  #isEscaped = false;
  /** The last string outside a record, which is the key of the next array or object. */
  #lastString = "";
  /** The record that is being read: its key, the number of containers around it, and its text in earlier chunks. */
  #record: { readonly key: string; readonly depth: number; text: string } | undefined;
  /** The number of containers that are open inside a record with a key. Their keys do not matter. */
  #nesting = 0;
  #line = 1;
  #valueLine = 1;
  /** Whether an outermost value has ended on its first line, as in JSON lines. */
  #hasLines = false;

  constructor(sink: RecordSink) {
    this.#sink = sink;
  }

  push(text: string): void {
    let [recordStart, stringStart] = [0, 0];
    for (let at = 0; at < text.length; at++) {
      if (this.#isInString) {
        at = this.#skipString(text, at);
        if (this.#nesting === 0 && this.#lastString.length <= MAX_KEY_LENGTH)
          this.#lastString += text.slice(stringStart, at);
        if (at === text.length) break;
        this.#isInString = false;
        if (text.charCodeAt(at) === NEWLINE) this.#endLine(true);
        continue;
      }
      const code = text.charCodeAt(at);
      if (code === QUOTE) {
        this.#isInString = true;
        this.#lastString = "";
        stringStart = at + 1;
      } else if (code === OPEN_BRACE || code === OPEN_BRACKET) {
        if (this.#nesting > 0) this.#nesting++;
        else if (this.#open(code === OPEN_BRACKET)) recordStart = at;
      } else if (code === CLOSE_BRACE || code === CLOSE_BRACKET) {
        if (this.#nesting > 1) this.#nesting--;
        else this.#close(text, recordStart, at + 1);
      } else if (code === NEWLINE) this.#endLine(this.#hasLines && this.#keys.length > 0);
    }
    if (this.#record === undefined) return;
    this.#record.text += text.slice(recordStart);
    if (this.#record.text.length > MAX_RECORD_LENGTH) this.#abandon();
  }

  end(): void {
    if (this.#keys.length > 0) this.#abandon();
  }

  /** Returns the position of the closing quote or of a line break, or else the length of the text. */
  #skipString(text: string, from: number): number {
    let at = this.#isEscaped ? from + 1 : from;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === QUOTE || code === NEWLINE) break;
      if (code === BACKSLASH) at++;
    }
    this.#isEscaped = at > text.length;
    return Math.min(at, text.length);
  }

  /** Returns whether a record starts. */
  #open(isArray: boolean): boolean {
    if (this.#keys.length === MAX_DEPTH) this.#abandon();
    const depth = this.#keys.length;
    if (depth === 0) this.#valueLine = this.#line;
    const key = depth === 0 ? "" : this.#isArray[depth - 1]! ? this.#keys[depth - 1]! : this.#lastString;
    this.#keys.push(key);
    this.#isArray.push(isArray);
    if (RECORD_KEYS.has(key)) this.#record = undefined;
    if (isArray || !(RECORD_KEYS.has(key) || this.#keys.every((one) => one === ""))) return false;
    this.#record = { key, depth, text: "" };
    this.#nesting = key === "" ? 0 : 1;
    return true;
  }

  #close(text: string, from: number, to: number): void {
    const [key, isArray] = [this.#keys.pop(), this.#isArray.pop()];
    if (key === undefined) return;
    if (this.#record?.depth === this.#keys.length) {
      const record = parseOrSkip(this.#record.text + text.slice(from, to));
      this.#record = undefined;
      this.#nesting = 0;
      if (record === undefined) this.#sink.onDamage(this.#line);
      else this.#sink.onRecord(key, record);
    }
    if (isArray === false && GROUP_KEYS.has(key)) this.#sink.onGroupEnd();
    if (this.#keys.length === 0 && this.#valueLine === this.#line) this.#hasLines = true;
  }

  #endLine(isDamaged: boolean): void {
    if (isDamaged) this.#abandon();
    this.#line++;
  }

  #abandon(): void {
    this.#keys = [];
    this.#isArray = [];
    this.#record = undefined;
    this.#nesting = 0;
    this.#sink.onDamage(this.#line);
    this.#sink.onGroupEnd();
  }
}

function parseOrSkip(text: string): Record<string, unknown> | undefined {
  try {
    return JSON.parse(text) as Record<string, unknown>;
  } catch {
    return undefined;
  }
}
