import { assert } from "../assert.ts";
import { packRecords, unpackRecords, type PackedRecords } from "./packed-records.ts";

/**
 * A list that supports append, truncation and constant-time forking.
 *
 * It stores replicated logs, histories and annotations, so that a checkpoint only records a length and branches share a
 * common prefix. Values are stored in chunks of 256. A fork copies nothing until either side writes, and then copies
 * only the spine (the chunk array) and one chunk. The list is plain data. Values must not be mutated after they are
 * pushed.
 */
export interface AppendList<T> {
  readonly kind: "append-list";
  /** Number of values, at most 256 * `chunks.length`. Chunk contents beyond `length` are not part of the list. */
  length: number;
  chunks: T[][];
  /** Chunks below this index may be shared with another list and must not be written. */
  sharedChunks: number;
  spineShared: boolean;
  /**
   * The summary that replaces the oldest values of the list. Undefined until `foldList` is called to free their memory.
   */
  fold?: Fold;
}

/** A summary that replaces the oldest values of an `AppendList`, as a Raft snapshot replaces the start of a log. */
export interface Fold {
  /** Number of values, counted from the start of the list, that this summary replaces. */
  readonly count: number;
  readonly result: unknown;
  /**
   * Number of chunks at the start of the list that were replaced by empty arrays to free memory. The list's hash does
   * not change, because each chunk's hash was saved before its values were discarded.
   */
  readonly chunks: number;
}

const CHUNK_BITS = 8;
export const CHUNK_SIZE = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_SIZE - 1;

export function createAppendList<T>(values: Iterable<T> = []): AppendList<T> {
  const list: AppendList<T> = {
    kind: "append-list",
    length: 0,
    chunks: [],
    sharedChunks: 0,
    spineShared: false,
  };
  for (const value of values) pushTo(list, value);
  return list;
}

/** Appends `value` in amortized constant time. */
export function pushTo<T>(list: AppendList<T>, value: T): void {
  if (list.spineShared) {
    list.chunks = list.chunks.slice();
    list.spineShared = false;
  }
  const chunk = list.length >> CHUNK_BITS;
  const offset = list.length & CHUNK_MASK;
  if (chunk < list.sharedChunks) {
    const shared = list.chunks[chunk]!;
    const copy = (shared.length > 0 ? shared : unpacked(shared)).slice(0, offset);
    list.chunks.length = chunk;
    list.chunks.push(copy);
    list.sharedChunks = chunk;
  } else if (chunk === list.chunks.length) {
    list.chunks.push([]);
  }
  list.chunks[chunk]![offset] = value;
  list.length++;
}

/** Returns the value at `index`, or undefined if it is out of range. */
export function valueAt<T>(list: AppendList<T>, index: number): T | undefined {
  if (index < 0 || index >= list.length) return undefined;
  return chunkAt(list, index >> CHUNK_BITS)[index & CHUNK_MASK];
}

export function lastOf<T>(list: AppendList<T>): T | undefined {
  return valueAt(list, list.length - 1);
}

/** Truncates the list to `length` values. Does nothing if it is no longer than that. */
export function truncate<T>(list: AppendList<T>, length: number): void {
  assert(
    length >= (list.fold?.count ?? 0),
    "cannot truncate values that foldList has already replaced with a summary",
  );
  if (length < list.length) list.length = Math.max(0, length);
}

/** Returns an independent copy-on-write fork of the list in constant time. */
export function forkList<T>(list: AppendList<T>): AppendList<T> {
  list.spineShared = true;
  list.sharedChunks = list.chunks.length;
  const fork: AppendList<T> = {
    kind: "append-list",
    length: list.length,
    chunks: list.chunks,
    sharedChunks: list.chunks.length,
    spineShared: true,
  };
  if (list.fold !== undefined) fork.fold = list.fold;
  return fork;
}

/** Returns the number of values still in memory after compaction. */
export function retainedLength({ length, fold }: AppendList<unknown>): number {
  return fold === undefined ? length : length - fold.chunks * CHUNK_SIZE;
}

/** Returns the values in the range [start, end) as an array. */
export function valuesOf<T>(list: AppendList<T>, start = 0, end = list.length): T[] {
  const first = Math.max(0, start);
  const stop = Math.min(end, list.length);
  if (first >= stop) return [];
  // Start with `slice`, which allocates the exact size. An array grown by `push` reserves 16 extra elements.
  const chunk = first >> CHUNK_BITS;
  const isSingleChunk = chunk === (stop - 1) >> CHUNK_BITS;
  const firstAt = first & CHUNK_MASK;
  const values = chunkAt(list, chunk).slice(firstAt, isSingleChunk ? firstAt + stop - first : CHUNK_SIZE);
  for (let index = first + values.length; index < stop; index++) {
    values.push(chunkAt(list, index >> CHUNK_BITS)[index & CHUNK_MASK]!);
  }
  return values;
}

/** The contents of the chunks that `packList` has emptied. */
const packedChunks = new WeakMap<readonly unknown[], PackedRecords>();

/**
 * Packs the full chunks of a list of plain objects to save memory. The list reads as before: a chunk is unpacked when it
 * is read, and stays so until the next call. The list must not be truncated or hashed afterward.
 *
 * @param prefixes - Earlier forks of the list. Their copies of partial chunks would keep the values in memory.
 */
export function packList<T extends object>(list: AppendList<T>, prefixes: readonly AppendList<T>[]): void {
  const full = list.length >> CHUNK_BITS;
  for (const chunk of list.chunks.slice(0, full)) {
    if (!packedChunks.has(chunk)) packedChunks.set(chunk, packRecords(chunk));
    chunk.length = 0;
  }
  for (const prefix of prefixes) {
    const count = Math.ceil(prefix.length / CHUNK_SIZE);
    if (count <= full) prefix.chunks = list.chunks.slice(0, count);
  }
}

function chunkAt<T>({ chunks }: AppendList<T>, index: number): T[] {
  const chunk = chunks[index]!;
  if (chunk.length === 0) chunk.push(...unpacked(chunk));
  return chunk;
}

function unpacked<T>(chunk: readonly T[]): T[] {
  const packed = packedChunks.get(chunk);
  return packed === undefined ? [] : unpackRecords(packed);
}

/**
 * A view of one storage chunk (up to 256 consecutive list values), used for hashing. `isFinal` is true if the `values`
 * array will never be written again.
 */
export interface Block {
  readonly values: readonly unknown[];
  readonly length: number;
  readonly isFinal: boolean;
}

/**
 * Returns one `Block` for each of the list's storage chunks, in order, starting at chunk index `firstChunk`. Lists of
 * equal length are always split at the same positions.
 */
export function blocksOf(list: AppendList<unknown>, firstChunk = 0): Block[] {
  const blocks: Block[] = [];
  for (let start = firstChunk * CHUNK_SIZE; start < list.length; start += CHUNK_SIZE) {
    const chunk = start >> CHUNK_BITS;
    const length = Math.min(CHUNK_SIZE, list.length - start);
    const isFinal = length === CHUNK_SIZE && chunk < Math.max(list.sharedChunks, list.fold?.chunks ?? 0);
    blocks.push({ values: list.chunks[chunk]!, length, isFinal });
  }
  return blocks;
}

export function isAppendList(value: unknown): value is AppendList<unknown> {
  return typeof value === "object" && value !== null && (value as { kind?: unknown }).kind === "append-list";
}
