import { decodeUtf8, err, ok, unknownName, type InputError, type Result } from "../../../base/index.ts";
import { FieldReader, SEPARATORS, type Span } from "./field-reader.ts";

/** A sequence of key accesses. */
export interface KeyTrace {
  /** The key id of each request. Ids count from 0 in order of first appearance. */
  readonly keys: Int32Array;
  readonly distinct: number;
  /** The key of the first request. In a table, this may actually be the column header. */
  readonly first: string;
  /** The number of rows skipped because their key column is empty. */
  readonly skippedRows: number;
}

/** The maximum key length in bytes. A longer key suggests that the file is not a trace. */
const MAX_KEY_BYTES = 4096;
/** The number of lines that must have the same column count for a file to be detected as a table. */
const TABLE_DETECTION_LINES = 20;
const TAB = 9;
const LINE_END = 10;
const RETURN = 13;
const SPACE = 32;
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
 */
export function parseKeyTrace(
  bytes: Uint8Array,
  file: string,
  column?: number | string,
): ParseResult<KeyTrace> {
  const compressed = COMPRESSED_FORMATS.find((kind) => startsWith(bytes, kind.bytes));
  if (compressed !== undefined)
    return traceError(
      file,
      0,
      "the file is compressed; decompress it first",
      `${compressed.command} ${file}`,
    );
  const begin = startsWith(bytes, BYTE_ORDER_MARK) ? 3 : 0;
  // If the user gave no `--column` but the file looks like a table, suggest that flag. Skip this for a binary file (one
  // with NUL bytes), so that the line parser below gives the more useful error that the file is binary.
  if (column === undefined && !bytes.subarray(0, MAX_KEY_BYTES).includes(0)) {
    const separator = detectSeparator(bytes, begin, TABLE_DETECTION_LINES);
    if (separator !== undefined)
      return traceError(
        file,
        1,
        `expected one key per line, found a table with columns separated by ${separator.name}`,
        "--column 1 for the keys in the first column",
        "--column 0 for whole lines",
      );
  }
  if (column === undefined || column === 0)
    return internKeys(bytes, file, new FieldReader(bytes, undefined, begin), 1);
  // The user named a column, so the file is known to be a table. Only its separator is unknown, and the first line is
  // enough to detect that.
  const { code } = detectSeparator(bytes, begin, 1) ?? SEPARATORS[0]!;
  const fields = new FieldReader(bytes, code, begin);
  const columnIndex = typeof column === "number" ? ok(column) : findColumn(column, bytes, file, fields);
  return columnIndex.ok ? internKeys(bytes, file, fields, columnIndex.value) : columnIndex;
}

/** Consumes the header line and returns the 1-based index of the named column. */
function findColumn(name: string, bytes: Uint8Array, file: string, fields: FieldReader): ParseResult<number> {
  let names: readonly string[] = [];
  while (names.join("") === "" && !fields.isAtEnd) names = readNames(fields, bytes);
  if (fields.problem !== undefined) return traceError(file, fields.line, fields.problem);
  const index = names.indexOf(name);
  if (index >= 0) return ok(index + 1);
  return err([unknownName({ file, line: fields.line, column: 1 }, "column", name, names)]);
}

function readNames(fields: FieldReader, bytes: Uint8Array): readonly string[] {
  const names: string[] = [];
  for (let hasMore = true; hasMore;) {
    hasMore = fields.next();
    names.push(textOf(fields, bytes));
  }
  return names;
}

function internKeys(
  bytes: Uint8Array,
  file: string,
  fields: FieldReader,
  column: number,
): ParseResult<KeyTrace> {
  const interner = new ByteInterner(bytes);
  const keys = new Int32Array(bytes.reduce((count, byte) => count + (byte === LINE_END ? 1 : 0), 1));
  const key = { start: 0, end: 0 };
  let first = "";
  let requests = 0;
  let skippedRows = 0;
  while (!fields.isAtEnd) {
    const count = fields.nextRecord(column, key);
    const problem = fields.problem ?? validateKey(key, bytes);
    if (problem !== undefined)
      return traceError(file, fields.line, problem, "text with one short key per line");
    if (count === 0) continue;
    if (key.start === key.end) {
      skippedRows++;
      continue;
    }
    if (requests === 0) first = textOf(key, bytes);
    keys[requests++] = interner.intern(key.start, key.end);
  }
  if (requests === 0) return traceError(file, 0, "the file contains no keys", "text with one key per line");
  return ok({ keys: keys.subarray(0, requests), distinct: interner.count, first, skippedRows });
}

function validateKey({ start, end }: Span, bytes: Uint8Array): string | undefined {
  if (end - start > MAX_KEY_BYTES) return `the key has ${end - start} bytes; the maximum is ${MAX_KEY_BYTES}`;
  for (let at = start; at < end; at++)
    if (bytes[at]! < SPACE && bytes[at] !== TAB && !isLineEnd(bytes, at))
      return "this is a binary file, or text that is not in UTF-8";
  return undefined;
}

/** Returns whether a line break starts at `at`. A quoted field can contain line breaks. */
function isLineEnd(bytes: Uint8Array, at: number): boolean {
  return bytes[bytes[at] === RETURN ? at + 1 : at] === LINE_END;
}

/** Detects the separator that splits each of the first lines into the same number of columns, at least two. */
function detectSeparator(
  bytes: Uint8Array,
  begin: number,
  maxLines: number,
): (typeof SEPARATORS)[number] | undefined {
  return SEPARATORS.find(({ code }) => {
    const fields = new FieldReader(bytes, code, begin);
    const counts = new Set<number>();
    for (let lines = 0; lines < maxLines && !fields.isAtEnd;) {
      const count = fields.nextRecord(1, { start: 0, end: 0 });
      if (count > 0) lines++;
      if (count > 0) counts.add(count);
    }
    return fields.problem === undefined && counts.size === 1 && !counts.has(1);
  });
}

function textOf({ start, end }: Span, bytes: Uint8Array): string {
  const text = decodeUtf8(bytes.subarray(start, end));
  return text.ok ? text.value.replaceAll('""', '"') : "";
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
