import type { ObservedHistory } from "./observed-history.ts";

/**
 * Returns the newest write by `process` that is definitely newer than the value `reader` observed, or undefined if
 * there is none. Only the process's writes to the key up to the zero-based position `limit` are considered. All four
 * session guarantees are defined in terms of this relation.
 *
 * A value is definitely older than a write w to its key if it is the initial value, or if w's process wrote it before
 * w. Without a common clock, no other ordering holds for all observers.
 *
 * For example, suppose that a process reads v and then writes w. Then v is older than w only for that process (read
 * your writes) and under writes follow reads. PRAM lets other processes observe w before v.
 *
 * A value built by appends is older than w if both of these hold:
 *
 * - It lacks w, or lacks an earlier write to the key by w's process.
 * - It starts with the initial value, or contains a write that the process made before the missing write.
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
