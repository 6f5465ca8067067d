import { isUtf8 } from "node:buffer";
import { err, ok, unknownName, type InputError, type Result } from "../../../base/index.ts";
import {
  detectSeparators,
  isComment,
  readRows,
  SEPARATOR_NAMES,
  SEPARATORS,
  type Separator,
} from "./table-rows.ts";

/** A sequence of key accesses. */
export interface KeyTrace {
  /** The key id of each request. Ids count from 0 in order of first appearance. */
  readonly keys: Int32Array;
  readonly distinct: number;
  /** The key of the first request. In a table, this may actually be the column header. */
  readonly first: string;
  /** The number of rows skipped because they are comments or their key column is empty. */
  readonly skippedRows: number;
  /** The separator that was used, if the keys are a column of a table. */
  readonly separator?: Separator;
}

/** The maximum key length in bytes. A longer key suggests that the file is not a trace. */
const MAX_KEY_BYTES = 4096;
const TAB = 9;
const LINE_END = 10;
const RETURN = 13;
const SPACE = 32;
const STAR = 42;
const NOT_TEXT = "this is a binary file, or text that is not in UTF-8";
const EXPECTED = "text with one short key per line";
const ONE_FIELD =
  "--column requires a table, but this row has only one field; set the separator with --separator";
const SEPARATOR_ADVICE = [`--separator ${SEPARATOR_NAMES.join("|")}`, "--column 0 for whole lines"];
/** The magic bytes of compressed files, and the command that decompresses each. */
const COMPRESSED_FORMATS = [
  { bytes: [0x1f, 0x8b], command: "gunzip" },
  { bytes: [0x28, 0xb5, 0x2f, 0xfd], command: "unzstd" },
  { bytes: [0xfd, 0x37, 0x7a, 0x58], command: "unxz" },
  { bytes: [0x50, 0x4b, 0x03, 0x04], command: "unzip" },
];
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

type ParseResult<T> = Result<T, readonly InputError[]>;

/**
 * Parses a trace with one key per line. Skips empty lines and lines with only `*`, which some public traces use as
 * section separators.
 *
 * @param column - For a table, the key column: a 1-based index, or a name in the header line. 0 uses whole lines as
 *   keys.
 * @param separator - The table's separator. Default: detected from the first rows.
 */
export function parseKeyTrace(
  bytes: Uint8Array,
  file: string,
  column?: number | string,
  separator?: Separator,
): ParseResult<KeyTrace> {
  const compressed = COMPRESSED_FORMATS.find((kind) => startsWith(bytes, kind.bytes));
  if (compressed !== undefined)
    return traceError(
      file,
      0,
      "the file is compressed; decompress it first",
      `${compressed.command} ${file}`,
    );
  const text = withLineFeeds(
    Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).subarray(
      startsWith(bytes, BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length : 0,
    ),
  );
  // If the user gave no `--column` but the file looks like a table, suggest that flag. Skip this for a binary file (one
  // with NUL bytes), so that the line parser below gives the more useful error that the file is binary.
  if (column === undefined && !bytes.subarray(0, MAX_KEY_BYTES).includes(0)) {
    const detected = detectSeparators(text);
    if (detected.length > 0)
      return traceError(
        file,
        1,
        `expected one key per line, found a table with columns separated by ${listSeparators(detected)}`,
        "--column 1 for the keys in the first column",
        "--column 0 for whole lines",
      );
  }
  return column === undefined || column === 0
    ? parseLines(text, file)
    : parseColumn(text, file, column, separator);
}

/** Converts a file whose lines end in a carriage return alone. */
function withLineFeeds(text: Buffer): Buffer {
  if (text.includes(LINE_END) || !text.includes(RETURN)) return text;
  return Buffer.from(text.map((byte) => (byte === RETURN ? LINE_END : byte)));
}

function listSeparators(separators: readonly Separator[]): string {
  return separators.map((name) => `${name}s`).join(" or ");
}

/** Uses each line as a key, without the blanks around it. */
function parseLines(text: Buffer, file: string): ParseResult<KeyTrace> {
  const trace = new TraceBuilder(text, countLines(text));
  for (let next = 0, line = 1; next < text.length; line++) {
    let start = next;
    while (next < text.length && text[next] !== LINE_END) next++;
    let end = next++;
    while (start < end && isBlank(text[start]!)) start++;
    while (start < end && isBlank(text[end - 1]!)) end--;
    if (start === end || (end - start === 1 && text[start] === STAR)) continue;
    const problem = trace.add(start, end);
    if (problem !== undefined) return traceError(file, line, problem, EXPECTED);
  }
  return trace.finish(file, 0);
}

function parseColumn(
  text: Buffer,
  file: string,
  column: number | string,
  given: Separator | undefined,
): ParseResult<KeyTrace> {
  const candidates = given === undefined ? detectSeparators(text) : [given];
  if (candidates.length > 1)
    return traceError(
      file,
      1,
      `the columns may be separated by ${listSeparators(candidates)}; choose one with --separator`,
      ...candidates.map((name) => `--separator ${name}`),
    );
  const [separator = "comma"] = candidates;
  const isValidUtf8 = isUtf8(text);
  const keyBytes = Buffer.allocUnsafe(text.length);
  const trace = new TraceBuilder(keyBytes, countLines(text));
  let index = typeof column === "number" ? column - 1 : undefined;
  let header: readonly string[] = [];
  let end = 0;
  let skippedRows = 0;
  let maxFields = 0;
  const error = readRows(text, SEPARATORS[separator], (fields) => {
    const isHeader = typeof column === "string" && index === undefined && fields.includes(column);
    if (end === 0 && !isHeader && isComment(fields)) return void skippedRows++;
    if (index === undefined) {
      header = fields;
      index = fields.indexOf(String(column));
      return index < 0 ? "unknown column" : undefined;
    }
    // If the detected separator is wrong, the whole row would silently become the key.
    if (fields.length === 1 && index === 0 && given === undefined && header.length !== 1) return ONE_FIELD;
    maxFields = Math.max(maxFields, fields.length);
    const key = fields[index] ?? "";
    if (key === "") return void skippedRows++;
    // Decoding replaces every invalid byte with U+FFFD, which would merge distinct keys.
    if (!isValidUtf8 && key.includes("\uFFFD")) return NOT_TEXT;
    const start = end;
    end += keyBytes.write(key, start);
    return trace.add(start, end);
  });
  if (error === undefined) {
    if (maxFields === 1 && header.length !== 1) return traceError(file, 1, ONE_FIELD, ...SEPARATOR_ADVICE);
    const finished = trace.finish(file, skippedRows);
    return finished.ok ? ok({ ...finished.value, separator }) : finished;
  }
  const line = countLines(text.subarray(0, error.offset));
  if (index === -1) return err([unknownName({ file, line, column: 1 }, "column", String(column), header)]);
  return traceError(
    file,
    line,
    error.problem,
    ...(error.problem === ONE_FIELD ? SEPARATOR_ADVICE : [EXPECTED]),
  );
}

/** Collects requests whose keys are byte ranges of one buffer. */
class TraceBuilder {
  readonly #bytes: Buffer;
  readonly #interner: ByteInterner;
  readonly #keys: Int32Array;
  #requests = 0;
  #first = "";

  constructor(bytes: Buffer, maxRequests: number) {
    this.#bytes = bytes;
    this.#interner = new ByteInterner(bytes);
    this.#keys = new Int32Array(maxRequests);
  }

  /** Appends a request, or returns the problem with its key. */
  add(start: number, end: number): string | undefined {
    const problem = validateKey(this.#bytes, start, end);
    if (problem !== undefined) return problem;
    if (this.#requests === 0) this.#first = this.#bytes.toString("utf8", start, end);
    this.#keys[this.#requests++] = this.#interner.intern(start, end);
    return undefined;
  }

  finish(file: string, skippedRows: number): ParseResult<KeyTrace> {
    if (this.#requests === 0)
      return traceError(file, 0, "the file contains no keys", "text with one key per line");
    const keys = this.#keys.subarray(0, this.#requests);
    return ok({ keys, distinct: this.#interner.count, first: this.#first, skippedRows });
  }
}

function countLines(text: Buffer): number {
  let lines = 1;
  for (let at = text.indexOf(LINE_END); at >= 0; at = text.indexOf(LINE_END, at + 1)) lines++;
  return lines;
}

function isBlank(byte: number): boolean {
  return byte === SPACE || byte === TAB || byte === RETURN;
}

function validateKey(bytes: Uint8Array, start: number, end: number): string | undefined {
  if (end - start > MAX_KEY_BYTES) return `the key has ${end - start} bytes; the maximum is ${MAX_KEY_BYTES}`;
  for (let at = start; at < end; at++)
    if (bytes[at]! < SPACE && bytes[at] !== TAB && !isLineEnd(bytes, at)) return NOT_TEXT;
  return undefined;
}

/** Returns whether a line break starts at `at`. A quoted field can contain line breaks. */
function isLineEnd(bytes: Uint8Array, at: number): boolean {
  return bytes[bytes[at] === RETURN ? at + 1 : at] === LINE_END;
}

function startsWith(bytes: Uint8Array, beginning: readonly number[]): boolean {
  return beginning.every((byte, index) => bytes[index] === byte);
}

function traceError(
  file: string,
  line: number,
  problem: string,
  ...accepted: readonly string[]
): Result<never, readonly InputError[]> {
  return err([{ file, line, column: Math.min(line, 1), problem, accepted }]);
}

/**
 * Interns byte ranges, assigning ids from 0 in order of first appearance. Ranges are compared without copying, because
 * creating a string per request would dominate the replay time.
 */
class ByteInterner {
  count = 0;
  readonly #bytes: Uint8Array;
  /**
   * For each distinct key, indexed by id: its hash, and the start and end offsets of its first occurrence in the file.
   */
  readonly #hashes: number[] = [];
  readonly #starts: number[] = [];
  readonly #ends: number[] = [];
  /** A hash table with linear probing. Each cell holds an id plus 1, or 0 if empty. It is never more than half full. */
  #table = new Int32Array(1024);

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  intern(start: number, end: number): number {
    const hash = this.#hash(start, end);
    const mask = this.#table.length - 1;
    let cell = hash & mask;
    for (;;) {
      const id = this.#table[cell]! - 1;
      if (id < 0) return this.#add(cell, hash, start, end);
      if (this.#hashes[id] === hash && this.#isSame(id, start, end)) return id;
      cell = (cell + 1) & mask;
    }
  }

  #add(cell: number, hash: number, start: number, end: number): number {
    this.#hashes.push(hash);
    this.#starts.push(start);
    this.#ends.push(end);
    this.#table[cell] = ++this.count;
    if (2 * this.count > this.#table.length) this.#grow();
    return this.count - 1;
  }

  #grow(): void {
    const table = new Int32Array(2 * this.#table.length);
    for (const [id, hash] of this.#hashes.entries()) {
      let cell = hash & (table.length - 1);
      while (table[cell] !== 0) cell = (cell + 1) & (table.length - 1);
      table[cell] = id + 1;
    }
    this.#table = table;
  }

  #isSame(id: number, start: number, end: number): boolean {
    const first = this.#starts[id]!;
    if (this.#ends[id]! - first !== end - start) return false;
    for (let at = start; at < end; at++)
      if (this.#bytes[at] !== this.#bytes[at - start + first]) return false;
    return true;
  }

  /** Computes FNV-1a and mixes the upper bits into the lower bits, which select the table cell. */
  #hash(start: number, end: number): number {
    let hash = 0x811c9dc5;
    for (let at = start; at < end; at++) hash = Math.imul(hash ^ this.#bytes[at]!, 0x01000193);
    return hash ^ (hash >>> 15);
  }
}
