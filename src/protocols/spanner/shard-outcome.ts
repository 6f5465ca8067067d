import type { Context, NodeId } from "../../runtime/index.ts";
import { addVersion, newestTimestamp } from "../multi-version/versions.ts";
import { append, isStepPending } from "./log.ts";
import type { Abort, Commit, Write } from "./messages.ts";
import { drop } from "./shard-locks.ts";
import type { Shard, SpannerState } from "./state.ts";
import { sendMessage } from "./send.ts";

/** How long old versions are retained, in microseconds. No read takes longer than this. */
const RETENTION_US = 10_000_000;

/**
 * Handles phase 2 (commit) on a shard.
 *
 * If the shard no longer knows the transaction, the commit has already been applied. The shard then acknowledges only
 * once the apply record is durable, because the acknowledgment lets the coordinator forget the transaction. If a crash
 * lost the record after that, the shard would query the outcome and be told to abort.
 */
export function onCommit(state: SpannerState, from: NodeId, { id, timestamp }: Commit, ctx: Context): void {
  const { shard, log } = state;
  const part = shard.participations.get(id);
  if (part?.phase !== "prepared") {
    if (part !== undefined) drop(state, part, ctx);
    if (isStepPending(log, "applied", id)) return;
    sendMessage(state, from, { kind: "Committed", id }, ctx);
    return;
  }
  shard.newest = { id, timestamp, keys: apply(shard, part.writes, timestamp) };
  append(log, { do: "apply", id, timestamp }, { kind: "applied", id }, ctx);
  drop(state, part, ctx);
}

/**
 * Applies writes and returns the keys that got a new version. A late duplicate of an applied transaction has no effect.
 */
export function apply(shard: Shard, writes: readonly Write[], timestamp: number): readonly string[] {
  shard.lastTimestamp = Math.max(shard.lastTimestamp, timestamp);
  const fresh = writes.filter(([key]) => newestTimestamp(shard.versions, key) < timestamp);
  for (const [key, value] of fresh)
    addVersion(shard.versions, key, { timestamp, value }, timestamp - RETENTION_US);
  return fresh.map(([key]) => key);
}

export function onAbort(state: SpannerState, { id }: Abort, ctx: Context): void {
  const part = state.shard.participations.get(id);
  if (part === undefined) return;
  if (part.timestamp > 0) append(state.log, { do: "drop", id }, undefined, ctx);
  drop(state, part, ctx);
}
