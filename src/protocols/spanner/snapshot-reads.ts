import type { Context, NodeId } from "../../runtime/index.ts";
import { committedValue } from "../multi-version/versions.ts";
import { triggersBug } from "../bug.ts";
import type { Read } from "./messages.ts";
import type { BlockedRead, SpannerState } from "./state.ts";
import { sendMessage } from "./send.ts";

/**
 * Handles a lock-free read at a timestamp (§4.1.3). The shard promises not to prepare any new transaction at or below
 * that timestamp, which advances its safe time on demand (§4.2.4). It replies once no prepared transaction can still
 * commit at or below it.
 */
export function onRead(
  state: SpannerState,
  from: NodeId,
  { number, timestamp, keys }: Read,
  ctx: Context,
): void {
  const { shard } = state;
  shard.promised = Math.max(shard.promised, timestamp);
  const read = { from, number, timestamp, keys };
  if (isBlocked(state, read)) {
    if (ctx.traced)
      ctx.annotate("blocked-read", `a read of ${keys.join(" ")} waits for a prepared transaction`);
    shard.blocked.push(read);
  } else serve(state, read, ctx);
}

/** Serves the reads that are no longer blocked. */
export function serveReads(state: SpannerState, ctx: Context): void {
  const { shard } = state;
  if (shard.blocked.length === 0) return;
  const waiting = shard.blocked;
  shard.blocked = waiting.filter((read) => isBlocked(state, read));
  for (const read of waiting) if (!shard.blocked.includes(read)) serve(state, read, ctx);
}

/**
 * Returns whether a read must wait. Only a prepared transaction that writes one of its keys can affect the result
 * (§4.2.4).
 */
function isBlocked(state: SpannerState, { timestamp, keys }: BlockedRead): boolean {
  for (const part of state.shard.participations.values()) {
    const isPrepared = part.timestamp > 0 && part.timestamp <= timestamp;
    if (isPrepared && part.writes.some(([key]) => keys.includes(key)))
      return !triggersBug(state, "read-past-prepared");
  }
  return false;
}

function serve(state: SpannerState, { from, number, timestamp, keys }: BlockedRead, ctx: Context): void {
  const { versions } = state.shard;
  const values = keys.map((key) => [key, committedValue(versions, key, timestamp)] as const);
  sendMessage(state, from, { kind: "ReadReply", number, values }, ctx);
}
