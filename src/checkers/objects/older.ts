import type { ObservedHistory } from "./observed-history.ts";

/**
 * Returns the newest write by `process`, up to rank `limit`, that the reader's version is definitely older than, or
 * undefined if there is none. All four session guarantees are defined in terms of this relation.
 *
 * A value is definitely older than a write w to its key if it is the initial value or if w's process wrote it before w.
 * Without a common clock, nothing else holds for all observers. A value that w's process read before w is older only
 * for that process and for those that follow its reads (see read your writes and writes follow reads); PRAM lets other
 * processes observe the two in reverse order.
 *
 * An appendable value is older than w if it lacks w, or an earlier write to the key by w's process, although it starts
 * with the initial value or contains a write that the process made before the missing one.
 */
export function findOlder(
  { layout, versions, reads }: ObservedHistory,
  reader: number,
  process: number,
  limit: number,
): number | undefined {
  const version = reads[reader]!;
  if (limit < 0 || versions.firstStaleRank(version, process) > limit) return undefined;
  return layout.writesOf(process, layout.key[reader]!)[versions.newestMissing(version, process, limit)];
}
