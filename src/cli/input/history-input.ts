import { closeSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import type { Readable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { join, sep } from "node:path";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { cannotBeHistory, historyFilesOf, type HistoryFile, type TextChunks } from "../../history/index.ts";
import { readInput } from "../files.ts";
import { fileProblem } from "../io-error.ts";

/**
 * Largest file that is read whole, in bytes. Larger files are read in chunks, because a history of a million operations
 * would otherwise exhaust memory.
 */
const SMALL_FILE_BYTES = 16 * 1024 * 1024;
/**
 * Chunk size in bytes. Strings of this size are garbage collected soon after use, whereas much larger ones survive
 * until the heap is nearly full.
 */
const CHUNK_BYTES = 96 * 1024;

/** Number of bytes of a stream to read before checking whether it can be a history. */
const HEAD_BYTES = 1024 * 1024;

/** Maximum number of chunks to buffer for one line. */
const MAX_CHUNKS_PER_LINE = 64;

/** Reads a history file named on the command line. Large text files are read lazily in chunks. */
export function readHistoryInput(file: string): Result<Uint8Array | TextChunks, readonly InputError[]> {
  try {
    const { size } = statSync(file);
    if (size <= SMALL_FILE_BYTES || !isText(file)) return readInput(file);
    return ok({ length: size, pieces: () => readTextChunks(file) });
  } catch (error) {
    return err([{ file, line: 0, column: 0, problem: fileProblem(error as NodeJS.ErrnoException) }]);
  }
}

/** Reads standard input or a pipe to its end. Stops early if the beginning cannot be a history. */
export async function readHistoryStream(stream: Readable): Promise<Uint8Array[]> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of stream) {
    const isHead = length < HEAD_BYTES;
    parts.push(part as Uint8Array);
    length += (part as Uint8Array).length;
    if (isHead && length >= HEAD_BYTES && cannotBeHistory(Buffer.concat(parts))) break;
  }
  return parts;
}

/**
 * Combines the chunks of a stream into input for the history parser: one byte array if the stream is small, or else
 * lazily decoded text chunks.
 */
export function joinChunks(parts: readonly Uint8Array[]): Uint8Array | TextChunks {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return length <= SMALL_FILE_BYTES ? Buffer.concat(parts) : { length, pieces: () => decode(parts) };
}

/** Returns whether the file begins with valid UTF-8 that contains no NUL. */
function isText(file: string): boolean {
  const [head = new Uint8Array()] = readParts(file, 4096);
  try {
    return !new TextDecoder("utf-8", { fatal: true }).decode(head, { stream: true }).includes("\0");
  } catch {
    return false;
  }
}

function readTextChunks(file: string): Generator<string> {
  return decode(wholeLines(readParts(file, CHUNK_BYTES)));
}

/**
 * Regroups chunks of bytes so that each ends at a line boundary. This is an optimization. Without it, the parser would
 * have to concatenate two strings for a line that spans two chunks, and concatenated strings parse half as fast.
 */
function* wholeLines(parts: Iterable<Uint8Array>): Generator<Uint8Array> {
  let pending: Uint8Array[] = [];
  for (const part of parts) {
    // Flush after many chunks without a newline, because the input is not line-oriented.
    const end = pending.length > MAX_CHUNKS_PER_LINE ? part.length : part.lastIndexOf(0x0a) + 1;
    if (end > 0) {
      yield Buffer.concat([...pending, part.subarray(0, end)]);
      pending = [];
    }
    pending.push(part.slice(end));
  }
  yield Buffer.concat(pending);
}

/**
 * Decodes chunks as UTF-8, replacing invalid bytes with U+FFFD instead of throwing an error. Inside a string value,
 * that character becomes part of the value. In place of the history's own syntax, such as a bracket, it causes a parse
 * error later.
 */
function* decode(parts: Iterable<Uint8Array>): Generator<string> {
  // A streaming `TextDecoder` would drop the byte order mark by itself, but is several times slower.
  const decoder = new StringDecoder("utf8");
  let isAtStart = true;
  for (const part of parts) {
    const text = decoder.write(part);
    yield isAtStart ? text.replace(/^\ufeff/, "") : text;
    isAtStart &&= text === "";
  }
  yield decoder.end();
}

/** Reads a file in chunks. Each chunk is overwritten by the next. */
export function* readParts(file: string, size: number): Generator<Uint8Array> {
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

/** Maximum directory depth to search for history files. */
const MAX_DEPTH = 2;

/** Reads a history from a file, or from the history files in a directory. */
export function readHistoryFiles(
  path: string,
): Result<Uint8Array | TextChunks | readonly HistoryFile[], readonly InputError[]> {
  const paths = historyPathsIn(path) ?? [path];
  if (paths.length === 1) return readHistoryInput(paths[0]!);
  if (paths.length > 0) return readAll(paths);
  const accepted = ["history.edn", "history.bincode", "jepsen.log", "T0.log", "client-1/operations.json"];
  return err([
    { file: path, line: 0, column: 0, problem: "this folder contains no recognized history file", accepted },
  ]);
}

/** Returns the files that make up the history in a directory, or undefined if `path` is not a directory. */
export function historyPathsIn(path: string): string[] | undefined {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return undefined;
  const names = historyFilesOf(pathsIn(path, MAX_DEPTH).map((name) => name.replaceAll(sep, "/")));
  return names.map((name) => join(path, name));
}

function readAll(paths: readonly string[]): Result<readonly HistoryFile[], readonly InputError[]> {
  const files: HistoryFile[] = [];
  for (const name of paths) {
    const bytes = readInput(name);
    if (!bytes.ok) return bytes;
    files.push({ name, bytes: bytes.value });
  }
  return ok(files);
}

function pathsIn(folder: string, depth: number): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return [entry.name];
    return depth === 1
      ? []
      : pathsIn(join(folder, entry.name), depth - 1).map((name) => join(entry.name, name));
  });
}
