import { assert } from "../assert.ts";
import { blocksOf, CHUNK_SIZE, type AppendList } from "./append-list.ts";
import { keepDigest } from "../hash.ts";

/** Newest values that stay, whatever is folded: people look at the end of a log. */
const KEPT = 512;

/**
 * Replaces the beginning of a list by what it leads to, such as a log by the store in which its commands were carried out.
 * `result` stands for the first `count` values; nearly all of these are gone and may not be asked for again. The list
 * keeps its length, and its hash: those of the values that are gone were taken before.
 */
export function foldList(list: AppendList<unknown>, count: number, result: unknown): void {
  assert(count <= list.length, "more values are folded than the list has");
  const known = list.fold?.chunks ?? 0;
  const folded = Math.max(known, Math.floor((count - KEPT) / CHUNK_SIZE));
  if (list.spineShared) list.chunks = list.chunks.slice();
  list.spineShared = false;
  let chunk = known;
  for (const block of blocksOf(list, known)) {
    if (chunk === folded) break;
    const standIn: unknown[] = [];
    keepDigest(block, standIn);
    list.chunks[chunk++] = standIn;
  }
  list.fold = { count, result, chunks: folded };
}
