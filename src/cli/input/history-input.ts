import { closeSync, openSync, readSync, statSync } from "node:fs";
import type { Readable } from "node:stream";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { cannotBeHistory, type TextChunks } from "../../history/index.ts";
import { readInput } from "../files.ts";
import { fileProblem } from "../io-error.ts";

/** A larger file is read in pieces, or a history of a million operations would fill the memory. */
const SMALL_FILE = 16 * 1024 * 1024;
/** Texts of this size are gone soon after they were read; much larger ones stay until there is hardly any room. */
const PIECE = 96 * 1024;

/** So much of standard input tells whether it is a history at all. */
const HEAD = 1024 * 1024;

/** Parts of one line at most. */
const MOST_PARTS = 64;

/** A history that was given on the command line, or the reason that it cannot be read. */
export function readHistoryInput(file: string): Result<Uint8Array | TextChunks, readonly InputError[]> {
  try {
    const { size } = statSync(file);
    if (size <= SMALL_FILE || !isText(file)) return readInput(file);
    return ok({ length: size, pieces: () => piecesOf(file) });
  } catch (error) {
    return err([{ file, line: 0, column: 0, problem: fileProblem(error as NodeJS.ErrnoException) }]);
  }
}

/** Reads standard input or a pipe to its end, unless it begins as no history can. */
export async function readHistoryStream(stream: Readable): Promise<Uint8Array[]> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of stream) {
    const isHead = length < HEAD;
    parts.push(part as Uint8Array);
    length += (part as Uint8Array).length;
    if (isHead && length >= HEAD && cannotBeHistory(Buffer.concat(parts))) break;
  }
  return parts;
}

/** Converts the chunks of a stream to the source of a history. */
export function joinChunks(parts: readonly Uint8Array[]): Uint8Array | TextChunks {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return length <= SMALL_FILE ? Buffer.concat(parts) : { length, pieces: () => decode(parts) };
}

/** True when the beginning is UTF-8 without a NUL. */
function isText(file: string): boolean {
  const [head = new Uint8Array()] = readParts(file, 4096);
  try {
    return !new TextDecoder("utf-8", { fatal: true }).decode(head, { stream: true }).includes("\0");
  } catch {
    return false;
  }
}

function piecesOf(file: string): Generator<string> {
  return decode(wholeLines(readParts(file, PIECE)));
}

/** Text that is decoded in one go, line ends included, is read twice as fast as text that was put together. */
function* wholeLines(parts: Iterable<Uint8Array>): Generator<Uint8Array> {
  let begun: Uint8Array[] = [];
  for (const part of parts) {
    // Many parts without a line end are no lines at all.
    const end = begun.length > MOST_PARTS ? part.length : part.lastIndexOf(0x0a) + 1;
    if (end > 0) {
      yield Buffer.concat([...begun, part.subarray(0, end)]);
      begun = [];
    }
    begun.push(part.slice(end));
  }
  yield Buffer.concat(begun);
}

/** Bytes that are no UTF-8 become U+FFFD, which no history has outside of its values. */
function* decode(parts: Iterable<Uint8Array>): Generator<string> {
  const decoder = new TextDecoder("utf-8");
  for (const part of parts) yield decoder.decode(part, { stream: true });
  yield decoder.decode();
}

function* readParts(file: string, size: number): Generator<Uint8Array> {
  const descriptor = openSync(file, "r");
  try {
    const buffer = new Uint8Array(size);
    for (let length = 1; length > 0;) {
      length = readSync(descriptor, buffer);
      if (length > 0) yield buffer.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}
