import { assert } from "../assert.ts";
import { blocksOf, CHUNK_SIZE, type AppendList } from "./append-list.ts";
import { cacheBlockDigest } from "../hash.ts";

/**
 * Minimum number of the most recently summarized values that `foldList` still keeps in memory, because users inspect
 * the tail of a log.
 */
const RETAINED_VALUES = 512;

/**
 * Compacts a list by replacing its first `count` values with the summary `result`, like replacing a log prefix with a
 * snapshot. Callers must not read the replaced values again.
 *
 * Memory is freed in whole chunks of 256 values, and the last `RETAINED_VALUES` replaced values are always kept. The
 * list's length does not change. Neither does its hash, because each chunk's hash is cached before the chunk is freed.
 */
export function foldList(list: AppendList<unknown>, count: number, result: unknown): void {
  assert(count <= list.length, "the number of values to summarize must not exceed the length of the list");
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
