import { assert } from "../assert.ts";
import { blocksOf, CHUNK_SIZE, type AppendList } from "./append-list.ts";
import { cacheBlockDigest } from "../hash.ts";

/**
 * Number of values at the end of the compacted prefix to keep in memory anyway, because users inspect the tail of a
 * log.
 */
const RETAINED_VALUES = 512;

/**
 * Compacts a list by replacing its first `count` values with `result`, like replacing a log prefix with a snapshot.
 * Most of those values are discarded, and callers must not read them again. The list's length and hash are unchanged,
 * because the digests of discarded chunks are cached.
 */
export function foldList(list: AppendList<unknown>, count: number, result: unknown): void {
  assert(count <= list.length, "cannot fold more values than the list contains");
  const known = list.fold?.chunks ?? 0;
  const folded = Math.max(known, Math.floor((count - RETAINED_VALUES) / CHUNK_SIZE));
  if (list.spineShared) list.chunks = list.chunks.slice();
  list.spineShared = false;
  let chunk = known;
  for (const block of blocksOf(list, known)) {
    if (chunk === folded) break;
    const placeholder: unknown[] = [];
    cacheBlockDigest(block, placeholder);
    list.chunks[chunk++] = placeholder;
  }
  list.fold = { count, result, chunks: folded };
}
