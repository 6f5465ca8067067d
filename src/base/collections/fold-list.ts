import { assert } from "../assert.ts";
import { blocksOf, CHUNK_SIZE, type AppendList } from "./append-list.ts";
import { cacheBlockDigest } from "../hash.ts";

/**
 * When `foldList` compacts the start of a list, it keeps at least this many of the newest compacted values in memory,
 * so that users can still inspect the tail of a log.
 */
const RETAINED_VALUES = 512;

/**
 * Compacts a list, like taking a snapshot of a log. Stores `result` as the snapshot of the first `count` values and
 * frees the memory of the older ones.
 *
 * Program logic must use the snapshot instead of those values from then on. The newest `RETAINED_VALUES` of them stay
 * in memory only for users to inspect.
 *
 * Memory is freed in whole chunks of 256 values. A freed chunk leaves a placeholder with its hash, so the list's
 * indexes, length, and hash do not change.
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
