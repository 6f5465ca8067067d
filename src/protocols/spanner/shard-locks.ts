import type { Context } from "../../runtime/index.ts";
import { acquire, release, type Grant } from "../locks/lock-table.ts";
import { committedValue } from "../multi-version/versions.ts";
import { append } from "./log.ts";
import type { Lock } from "./messages.ts";
import { coordinatorOf } from "./placement.ts";
import { serveReads } from "./snapshot-reads.ts";
import type { Participation, SpannerState } from "./state.ts";
import { sendMessage } from "./send.ts";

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
export function getOrCreateParticipation(state: SpannerState, id: number, ctx: Context): Participation {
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
export function drop(state: SpannerState, { id, number }: Participation, ctx: Context): void {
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
  sendMessage(state, coordinatorOf(state, id), { kind: "LockReply", id, step, key, value }, ctx);
}

/**
 * Acquires the write locks, then assigns a prepare timestamp above all earlier ones and logs a prepare record (§4.2.1).
 */
export function continuePrepare(state: SpannerState, part: Participation, ctx: Context): void {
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

/** Returns the transaction whose timers have this key. */
export function findParticipation({ shard }: SpannerState, number: number): Participation | undefined {
  for (const part of shard.participations.values()) if (part.number === number) return part;
  return undefined;
}
