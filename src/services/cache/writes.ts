import { addCall, callFor, RESENT, type EndedCall } from "../../rpc/index.ts";
import type { ClientRequest, Context, Value } from "../../runtime/index.ts";
import { answer } from "../answer.ts";
import { putIn } from "../slab.ts";
import { forget, keep } from "./entries.ts";
import { originOf } from "./reads.ts";
import { ownTime, type Asker, type CacheState, type Task } from "./state.ts";

export function onWrite(state: CacheState, asker: Asker, ctx: Context): void {
  const { request } = asker;
  state.writes++;
  if (state.options.writePolicy === "write-behind") {
    writeBehind(state, asker, ctx);
    return;
  }
  if (state.options.leases) beginWriting(state, request.key);
  const place = putIn<Task>(state.tasks, { kind: "write", asker });
  callFor(state.downstream, { index: 0 }, place, request, originOf(request), ctx);
}

/** Handles the result of a write to the store: success, failure or an indeterminate outcome. */
export function onWritten(state: CacheState, asker: Asker, ended: EndedCall, ctx: Context): void {
  const { client, request } = asker;
  const { key } = request;
  const { type, value, error } = ended;
  const isUnchanged = type === "fail" && error === undefined;
  const isSole = !state.options.leases || endWriting(state, key);
  if (!isUnchanged && state.options.writePolicy !== "write-around") {
    const updates = type === "ok" && state.options.writePolicy === "write-through";
    state.hasLeaseConflict ||= updates && !isSole;
    if (updates && isSole) keep(state, key, writtenBy(request), ctx);
    else forget(state, key);
  }
  const time = ownTime(asker);
  addCall(time, ended.call, ctx.monotonicTime());
  const isStateless =
    type === "ok" && ended.call.isStateless && state.options.writePolicy !== "write-through";
  const result = { outcome: type, value, ...(error !== undefined && { error }) };
  answer(client, request, isStateless ? { outcome: type, isStateless } : result, ctx, time);
}

function beginWriting({ writing }: CacheState, key: string): void {
  const under = writing.get(key);
  if (under === undefined) writing.set(key, { count: 1, areSeveral: false });
  else {
    under.count++;
    under.areSeveral = true;
  }
}

/**
 * Ends a write and invalidates concurrent fetches, which may return the old value (leases, as in Nishtala et al.,
 * "Scaling Memcache at Facebook", NSDI 2013, §3.2.1). Returns true if no other write overlapped this one.
 */
function endWriting(state: CacheState, key: string): boolean {
  const { writing } = state;
  const under = writing.get(key)!;
  // These options would have reused the fetch. A fetch whose value is only discarded is counted in `voided` when it
  // succeeds.
  const { singleFlight, staleWhileRevalidate, refreshAhead } = state.options;
  state.hasLeaseConflict ||=
    state.fetches.has(key) && (singleFlight || staleWhileRevalidate > 0 || refreshAhead !== undefined);
  voidFetches(state, key);
  under.count--;
  if (under.count === 0) writing.delete(key);
  return !under.areSeveral;
}

function voidFetches({ fetches, tasks }: CacheState, key: string): void {
  for (const place of fetches.get(key) ?? [])
    (tasks.at[place] as Extract<Task, { kind: "fetch" }>).isVoid = true;
  fetches.delete(key);
}

function writtenBy({ f, value }: ClientRequest): Value {
  return f === "cas" ? (value as readonly Value[])[1]! : value;
}

/** Acknowledges a write from memory. A crash before the flush loses it. */
function writeBehind(state: CacheState, asker: Asker, ctx: Context): void {
  const { client, request } = asker;
  const { f, key, value, operationId } = request;
  if (f !== "write") {
    answer(client, request, { outcome: "fail", error: "unsupported" }, ctx);
    return;
  }
  voidFetches(state, key);
  if (state.unwritten.size === 0) planRound(state, ctx);
  ctx.note("buffered", "buffers the write", operationId);
  const before = state.unwritten.get(key);
  if (before !== undefined) ctx.noteDiscard(key, before, request);
  state.unwritten.set(key, { ...before, value, operationId, version: state.writes });
  keep(state, key, value, ctx);
  answer(client, request, { outcome: "ok", value }, ctx, ownTime(asker));
}

/** Flushes the latest value of each dirty key to the store, with at most one write in flight per key. */
export function onWriteBehind(state: CacheState, ctx: Context): void {
  for (const [key, { value, operationId, version, sent, previous }] of Array.from(state.unwritten)) {
    if (sent !== undefined) {
      markOverdue(state, key, ctx);
      continue;
    }
    state.unwritten.set(key, { value, operationId, version, sent: version });
    const place = putIn<Task>(state.tasks, { kind: "write-behind", key, version });
    const origin = previous === version ? RESENT : undefined;
    callFor(state.downstream, { index: 0 }, place, { f: "write", key, value, operationId }, origin, ctx);
  }
  if (state.unwritten.size > 0) planRound(state, ctx);
}

function planRound({ options: { flushInterval = 100_000 } }: CacheState, ctx: Context): void {
  ctx.setTimer("write-behind", flushInterval);
}

/** Handles the result of a flush. If it failed or the key has changed since, the key stays dirty for the next flush. */
export function onWrittenBehind(
  state: CacheState,
  key: string,
  sent: number,
  { type }: EndedCall,
  ctx: Context,
): void {
  const { value, operationId, version } = state.unwritten.get(key)!;
  if (type === "fail") state.rejectedFlushes++;
  if (type === "ok") state.overdue.delete(key);
  else markOverdue(state, key, ctx);
  if (type === "ok" && version === sent) state.unwritten.delete(key);
  else state.unwritten.set(key, { value, operationId, version, previous: sent });
}

function markOverdue({ overdue }: CacheState, key: string, ctx: Context): void {
  if (!overdue.has(key)) overdue.set(key, ctx.monotonicTime());
}
