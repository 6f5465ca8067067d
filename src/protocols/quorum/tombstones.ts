import type { Context } from "../../runtime/index.ts";
import { isDeleted, newestOf } from "./copies.ts";
import type { QuorumState } from "./state.ts";
import { dropCopy } from "./storage.ts";

/**
 * Purges a tombstone whose TTL has expired.
 *
 * A deletion writes null and leaves a tombstone, which wins over older versions and must outlive all of them. Once a
 * replica has purged it, an older value from another node looks like the newest, and read repair, handoff and
 * anti-entropy spread that value like any other write.
 *
 * Cassandra purges a tombstone `gc_grace_seconds` after the deletion (10 days by default) and requires every replica to
 * be repaired within that time (Apache Cassandra Documentation, "Tombstones").
 */
export function onTombstoneTimer(state: QuorumState, timer: number, ctx: Context): void {
  const { byTimer } = state.tombstones!;
  const [key, time] = byTimer.get(timer)!;
  byTimer.delete(timer);
  const held = state.copies.get(key);
  if (held === undefined || !isDeleted(held) || newestOf(held).time !== time) return;
  dropCopy(state, key, ctx);
  ctx.annotate("forget", `${key}: purges the tombstone`);
}
