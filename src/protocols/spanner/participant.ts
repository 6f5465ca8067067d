import type { Context, NodeId } from "../../runtime/index.ts";
import { acquire, holds, release, type Grant } from "../lock-table.ts";
import { addVersion, committedValue, newestTimestamp } from "../multi-version/versions.ts";
import { append, isStepPending } from "./log.ts";
import {
  scheduleInquiry,
  sendMessage,
  type Abort,
  type Commit,
  type Lock,
  type Prepare,
  type Read,
  type Write,
} from "./messages.ts";
import { coordinatorOf } from "./placement.ts";
import type { BlockedRead, Participation, Shard, SpannerState } from "./state.ts";
import { triggersBug } from "../bug.ts";

/** Handles a transaction's request to lock and read a key. */
export function onLock(state: SpannerState, { id, key, mode, step }: Lock, ctx: Context): void {
  const part = getOrCreateParticipation(state, id, ctx);
  if (part.phase !== "locking") return;
  part.pendingLock = { key, mode, step };
  const { granted, wounded } = acquire(state.shard.locks, key, id, mode);
  if (granted) onGranted(state, part, ctx);
  else wound(state, wounded, ctx);
}

/**
 * Returns the shard's record of a transaction, creating it if needed. A new transaction must prepare within `timeout`.
 */
function getOrCreateParticipation(state: SpannerState, id: number, ctx: Context): Participation {
  const known = state.shard.participations.get(id);
  if (known !== undefined) return known;
  const part = createParticipation(state, id);
  state.shard.participations.set(id, part);
  ctx.setTimer("lease", state.options.timeoutUs, part.number);
  return part;
}

export function createParticipation(state: SpannerState, id: number): Participation {
  const number = ++state.lastNumber;
  return { id, number, phase: "locking", pendingLock: undefined, reads: [], writes: [], timestamp: 0 };
}

/**
 * Wounds (requests the abort of) the younger transactions that block an older one (§4.2.1).
 *
 * The shard cannot abort a prepared transaction, but it still notifies the coordinator, which can. This avoids a
 * deadlock, because the prepared transaction may be waiting for the older one on another shard.
 */
function wound(state: SpannerState, ids: readonly number[], ctx: Context): void {
  for (const id of ids) {
    const part = state.shard.participations.get(id);
    if (part !== undefined) requestAbort(state, part, "an older transaction is in its way", ctx);
  }
}

/** Sends `Wounded` to a transaction's coordinator, and drops the transaction unless it is prepared. */
export function requestAbort(state: SpannerState, part: Participation, why: string, ctx: Context): void {
  const { id, phase } = part;
  sendMessage(state, coordinatorOf(state, id), { kind: "Wounded", id, why }, ctx);
  if (phase === "locking" || phase === "preparing") drop(state, part, ctx);
}

/** Removes a transaction from the shard and resumes those that were waiting for its locks or its outcome. */
function drop(state: SpannerState, { id, number }: Participation, ctx: Context): void {
  const { shard } = state;
  shard.participations.delete(id);
  ctx.cancelTimer("lease", number);
  ctx.cancelTimer("inquiry", number);
  resume(state, release(shard.locks, id), ctx);
  serveReads(state, ctx);
}

function resume(state: SpannerState, grants: readonly Grant[], ctx: Context): void {
  for (const { owner } of grants) {
    const part = state.shard.participations.get(owner);
    if (part !== undefined) onGranted(state, part, ctx);
  }
}

function onGranted(state: SpannerState, part: Participation, ctx: Context): void {
  const { id, pendingLock, phase } = part;
  if (phase === "preparing") {
    continuePrepare(state, part, ctx);
    return;
  }
  if (pendingLock === undefined) return;
  part.pendingLock = undefined;
  const { key, step } = pendingLock;
  const value = committedValue(state.shard.versions, key);
  sendMessage(state, coordinatorOf(state, id), { kind: "LockReply", id, step, key, value }, ctx, [key]);
}

/**
 * Acquires the write locks, then assigns a prepare timestamp above all earlier ones and logs a prepare record (§4.2.1).
 */
function continuePrepare(state: SpannerState, part: Participation, ctx: Context): void {
  const { id, reads, writes, number } = part;
  const { shard, log } = state;
  for (const [key] of writes) {
    const { granted, wounded } = acquire(shard.locks, key, id, "exclusive");
    if (granted) continue;
    wound(state, wounded, ctx);
    return;
  }
  part.phase = "logging";
  part.timestamp = Math.max(shard.lastTimestamp, shard.promised) + 1;
  shard.lastTimestamp = part.timestamp;
  ctx.cancelTimer("lease", number);
  append(log, { do: "prepare", id, reads, writes, timestamp: part.timestamp }, { kind: "prepared", id }, ctx);
}

/**
 * Returns this shard's record of the transaction with the given node-local number, if any. Timers use that number,
 * rather than the transaction's ID, to identify their transaction.
 */
export function findParticipation({ shard }: SpannerState, number: number): Participation | undefined {
  for (const part of shard.participations.values()) if (part.number === number) return part;
  return undefined;
}

/** Handles phase 1 on a shard. The transaction cannot prepare if its read locks were lost in a crash. */
export function onPrepare(state: SpannerState, { id, reads, writes }: Prepare, ctx: Context): void {
  const part = getOrCreateParticipation(state, id, ctx);
  if (part.phase !== "locking") return;
  if (!reads.every((key) => holds(state.shard.locks, key, id, "shared"))) {
    requestAbort(state, part, "a shard has lost its locks", ctx);
    return;
  }
  part.phase = "preparing";
  part.reads = reads;
  part.writes = writes;
  continuePrepare(state, part, ctx);
}

/** Votes once the prepare record is durable. The shard repeats the vote until it learns the outcome. */
export function onPrepareDurable(state: SpannerState, part: Participation, ctx: Context): void {
  part.phase = "prepared";
  sendPrepared(state, part, ctx);
}

export function sendPrepared(
  state: SpannerState,
  { id, timestamp, number }: Participation,
  ctx: Context,
): void {
  sendMessage(state, coordinatorOf(state, id), { kind: "Prepared", id, timestamp }, ctx);
  scheduleInquiry(state, number, ctx);
}

/** How long old versions are retained, in microseconds. No read takes longer than this. */
const RETENTION_US = 10_000_000;

/**
 * Handles phase 2 (commit) on a shard: applies the transaction's writes, logs an apply record and releases the locks. A
 * repeated commit message is only acknowledged.
 *
 * No acknowledgment is sent until the apply record is durable, because the coordinator forgets a transaction once all
 * shards have acknowledged it. If this shard then lost the record in a crash, it would ask for the outcome again and be
 * told "abort". It would thus drop the writes of a committed transaction.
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
  for (const key of shard.newest.keys) ctx.disk.put(key);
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
function serveReads(state: SpannerState, ctx: Context): void {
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
  sendMessage(state, from, { kind: "ReadReply", number, values }, ctx, keys);
}
