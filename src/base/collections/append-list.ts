import { assert } from "../assert.ts";

/**
 * A list that grows at its end, may be cut back, and forks in constant time.
 *
 * Replicated logs, histories and notes live in it, so that a checkpoint records them by length and a
 * branch shares their prefix: values sit in chunks of 256, and a fork copies nothing until one of the
 * two sides writes (then the spine and one chunk). It is plain data. Values must not be mutated once pushed.
 */
export interface AppendList<T> {
  readonly kind: "append-list";
  /** 0 ≤ length ≤ 256 · chunks.length; what a chunk holds past `length` is not part of the list. */
  length: number;
  chunks: T[][];
  /** Chunks below this index may also be held by another list and are never written. */
  sharedChunks: number;
  spineShared: boolean;
  /** Given once `foldList` has taken values away. */
  fold?: Fold;
}

/** The stand-in for the first values of a list. */
export interface Fold {
  /** Values that `result` stands for. */
  readonly count: number;
  readonly result: unknown;
  /** Chunks, from the first on, whose values are gone; of each an empty array is left, which has their digest. */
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

/** Appends `value`; amortized constant time. */
export function pushTo<T>(list: AppendList<T>, value: T): void {
  if (list.spineShared) {
    list.chunks = list.chunks.slice();
    list.spineShared = false;
  }
  const chunk = list.length >> CHUNK_BITS;
  const offset = list.length & CHUNK_MASK;
  if (chunk < list.sharedChunks) {
    const copy = list.chunks[chunk]!.slice(0, offset);
    list.chunks.length = chunk;
    list.chunks.push(copy);
    list.sharedChunks = chunk;
  } else if (chunk === list.chunks.length) {
    list.chunks.push([]);
  }
  list.chunks[chunk]![offset] = value;
  list.length++;
}

/** The value at `index`; undefined outside 0 ≤ index < length. */
export function valueAt<T>(list: AppendList<T>, index: number): T | undefined {
  if (index < 0 || index >= list.length) return undefined;
  return list.chunks[index >> CHUNK_BITS]![index & CHUNK_MASK];
}

export function lastOf<T>(list: AppendList<T>): T | undefined {
  return valueAt(list, list.length - 1);
}

/** Keeps the first `length` values; does nothing when there are no more than that. */
export function truncate<T>(list: AppendList<T>, length: number): void {
  assert(length >= (list.fold?.count ?? 0), "a list is cut back to values that were folded");
  if (length < list.length) list.length = Math.max(0, length);
}

/** Another list with the same values; constant time, and from here on each goes its own way. */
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

/** The number of values that the list still has. */
export function heldLength({ length, fold }: AppendList<unknown>): number {
  return fold === undefined ? length : length - fold.chunks * CHUNK_SIZE;
}

/** The values from `start` up to, not including, `end`, as an array. */
export function valuesOf<T>(list: AppendList<T>, start = 0, end = list.length): T[] {
  const first = Math.max(0, start);
  const stop = Math.min(end, list.length);
  if (first >= stop) return [];
  // Copies have just the size that they need; one that grows has room for 16 more values.
  const chunk = first >> CHUNK_BITS;
  const isInOne = chunk === (stop - 1) >> CHUNK_BITS;
  const firstAt = first & CHUNK_MASK;
  const values = list.chunks[chunk]!.slice(firstAt, isInOne ? firstAt + stop - first : CHUNK_SIZE);
  for (let index = first + values.length; index < stop; index++) {
    values.push(list.chunks[index >> CHUNK_BITS]![index & CHUNK_MASK]!);
  }
  return values;
}

/** Values of a list that lie together, at most 256; `isFinal` says that no write will ever reach this array. */
export interface Block {
  readonly values: readonly unknown[];
  readonly length: number;
  readonly isFinal: boolean;
}

/** All values in order from a chunk on, block by block. Where blocks end depends on the length alone. */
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
