import type { Context } from "../../runtime/index.ts";
import { isDeleted, newestOf } from "./copies.ts";
import type { QuorumState } from "./state.ts";
import { dropCopy } from "./storage.ts";

/**
 * A deletion is a write of null, and what it leaves is a tombstone: a version that wins over older ones wherever it meets them. It has to
 * outlive them all. Once a replica has forgotten it, an older value that comes from elsewhere is the newest that it knows, and read
 * repair, handoff and anti-entropy spread it as they spread any write.
 *
 * Cassandra forgets a tombstone gc_grace_seconds after the deletion, ten days unless set, and asks that every replica be repaired
 * more often than that (Apache Cassandra Documentation, "Tombstones").
 */
export function onTombstoneTimer(state: QuorumState, timer: number, ctx: Context): void {
  const { byTimer } = state.tombstones!;
  const [key, time] = byTimer.get(timer)!;
  byTimer.delete(timer);
  const held = state.copies.get(key);
  if (held === undefined || !isDeleted(held) || newestOf(held).time !== time) return;
  dropCopy(state, key, ctx);
  ctx.note("forget", `${key}: forgets that it was deleted`);
}
