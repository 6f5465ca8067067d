import { REFUSAL_PAUSE_US } from "../broker.ts";
import { slabInsert, withFields } from "../../base/index.ts";
import {
  addCallLatency,
  addCancelable,
  callDownstream,
  contextOf,
  deferredContext,
  deferRequest,
  originOf,
  relayed,
  removeCancelable,
  respond,
  type CallResult,
} from "../../rpc/index.ts";
import {
  FENCED_READ,
  NO_SPAN,
  serverSpanOf,
  type ClientRequest,
  type Context,
  type Value,
} from "../../runtime/index.ts";
import {
  cacheLatency,
  deleteEntry,
  entryKeysOf,
  storeEntry,
  type CacheState,
  type PendingRequest,
  type Task,
} from "./state.ts";

/** Handles a write or a fenced read. Fenced reads take this path because only the store can answer them. */
export function onWrite(state: CacheState, caller: PendingRequest, ctx: Context): void {
  const { request } = caller;
  const isWrite = request.f !== FENCED_READ;
  if (isWrite) state.writes++;
  if (state.options.writePolicy === "write-behind") {
    writeBehind(state, caller, ctx);
    return;
  }
  if (isWrite && state.options.leases) beginWriting(state, request.key);
  const task: Extract<Task, { kind: "write" }> = { kind: "write", caller, slot: 0 };
  const handle = slabInsert<Task>(state.tasks, task);
  task.slot = callDownstream(
    { rpc: state.rpc, ctx },
    0,
    handle,
    request,
    contextOf(caller, true, originOf(request)),
  ).slot;
  addCancelable(state.cancelable, request, handle);
}

/** Handles the result of a write to the store: success, failure or an indeterminate outcome. */
export function onWritten(
  state: CacheState,
  pending: PendingRequest,
  callResult: CallResult,
  ctx: Context,
): void {
  const { client, request } = pending;
  const { error } = callResult;
  const isWrite = request.f !== FENCED_READ;
  if (isWrite) updateEntries(state, request, callResult, ctx);
  const time = cacheLatency(pending);
  addCallLatency(time, callResult, ctx.monotonicTime());
  removeCancelable(state.cancelable, request);
  if (error === "canceled") return;
  const result = relayed(callResult);
  // A write-through cache stores the value itself, even if the backing system is stateless.
  const holdsValue = isWrite && state.options.writePolicy === "write-through";
  respond(client, request, holdsValue ? { ...result, isStateless: undefined } : result, ctx, time);
}

function updateEntries(
  state: CacheState,
  request: ClientRequest,
  { type, error }: CallResult,
  ctx: Context,
): void {
  const { leases, writePolicy } = state.options;
  const { key } = request;
  const hadNoOverlap = !leases || endWriting(state, key);
  const isUnchanged = type === "fail" && error === undefined;
  if (isUnchanged || writePolicy === "write-around") return;
  const updates = type === "ok" && writePolicy === "write-through";
  state.hasLeaseConflict ||= updates && !hadNoOverlap;
  if (updates && hadNoOverlap) storeEntry(state, key, writtenValue(request), ctx);
  else for (const entryKey of entryKeysOf(state, key)) invalidate(state, entryKey, ctx);
}

/** Deletes an entry. A fetch that is still in flight can store the old value again, which is annotated as a race. */
function invalidate(state: CacheState, key: string, ctx: Context): void {
  deleteEntry(state, key);
  const handles = state.fetches.get(key);
  if (handles === undefined) return;
  for (const handle of handles)
    (state.tasks.items[handle] as Extract<Task, { kind: "fetch" }>).hasRaced = true;
  ctx.annotate("race", `invalidates ${key} during a fetch`);
}

function beginWriting({ writesInFlight }: CacheState, key: string): void {
  const inFlight = writesInFlight.get(key);
  if (inFlight === undefined) writesInFlight.set(key, { count: 1, hasOverlap: false });
  else {
    inFlight.count++;
    inFlight.hasOverlap = true;
  }
}

/**
 * Ends a write and invalidates concurrent fetches, which may return the old value (leases, as in Nishtala et al.,
 * "Scaling Memcache at Facebook", NSDI 2013, §3.2.1). Returns true if no other write overlapped this one.
 */
function endWriting(state: CacheState, key: string): boolean {
  const { writesInFlight } = state;
  const inFlight = writesInFlight.get(key)!;
  // Record whether invalidating the key's fetches affects later reads, so that `leases` is not reported as unused. A
  // read relies on a fetch that is already in flight only with `singleFlight`, `staleWhileRevalidate` or
  // `refreshAhead`.
  //
  // Invalidation also keeps the fetched value out of the cache. `discardedFetches` counts those cases separately.
  const { singleFlight, staleWhileRevalidate, refreshAhead } = state.options;
  for (const entryKey of entryKeysOf(state, key)) {
    state.hasLeaseConflict ||=
      state.fetches.has(entryKey) && (singleFlight || staleWhileRevalidate > 0 || refreshAhead !== undefined);
    invalidateFetches(state, entryKey);
  }
  inFlight.count--;
  if (inFlight.count === 0) writesInFlight.delete(key);
  return !inFlight.hasOverlap;
}

function invalidateFetches({ fetches, tasks }: CacheState, key: string): void {
  for (const handle of fetches.get(key) ?? [])
    (tasks.items[handle] as Extract<Task, { kind: "fetch" }>).isInvalidated = true;
  fetches.delete(key);
}

function writtenValue({ f, value }: ClientRequest): Value {
  return f === "cas" ? (value as readonly Value[])[1]! : value;
}

/** Acknowledges a write from memory. A crash before the flush loses it. */
function writeBehind(state: CacheState, pending: PendingRequest, ctx: Context): void {
  const { client, request } = pending;
  const { f, key, value, operationId } = request;
  if (f !== "write") {
    respond(client, request, { outcome: "fail", error: "unsupported" }, ctx);
    return;
  }
  invalidateFetches(state, key);
  if (state.unwritten.size === 0) scheduleFlush(state, ctx);
  ctx.annotate("buffered", "buffers the write", operationId);
  const before = state.unwritten.get(key);
  if (before !== undefined) ctx.noteDiscard(key, before.write, request);
  let span = NO_SPAN;
  if (ctx.recordsSpans) {
    if (before !== undefined) ctx.endSpan(before.span);
    span = ctx.startSpan({
      kind: "internal",
      name: "buffer",
      parent: serverSpanOf(request),
      attributes: { key },
    });
  }
  state.unwritten.set(key, { ...before, write: deferRequest(request), version: state.writes, span });
  storeEntry(state, key, value, ctx);
  respond(client, request, { outcome: "ok", value }, ctx, cacheLatency(pending));
}

/** Flushes the latest value of each dirty key to the store, with at most one write in flight per key. */
export function onWriteBehind(state: CacheState, ctx: Context): void {
  const { unwritten, flushQueue } = state;
  for (const [key, { flushingVersion }] of unwritten)
    if (flushingVersion !== undefined || flushQueue.has(key)) markOverdue(state, key, ctx);
    else flushQueue.add(key);
  sendFlushes(state, ctx);
  if (unwritten.size > 0) scheduleFlush(state, ctx);
}

/** Sends the queued flushes in order. Stops at the first one that the policy refuses, for example at a full bulkhead. */
export function sendFlushes(state: CacheState, ctx: Context): void {
  for (const key of state.flushQueue) {
    const entry = state.unwritten.get(key)!;
    const { write, version, span, flushingVersion, lastFlushVersion } = entry;
    // The policy has just refused this key, and the result has not been handled yet.
    if (flushingVersion !== undefined) return;
    state.unwritten.set(key, withFields(entry, { flushingVersion: version }));
    const handle = slabInsert<Task>(state.tasks, { kind: "write-behind", key, version });
    const context = deferredContext(write, lastFlushVersion === version);
    const call = callDownstream(
      { rpc: state.rpc, ctx },
      0,
      handle,
      write,
      span === NO_SPAN ? context : { ...context, span },
    );
    if (call.hasEnded && call.attempts === 0) return;
    state.flushQueue.delete(key);
  }
}

function scheduleFlush({ options: { flushInterval = 100_000 } }: CacheState, ctx: Context): void {
  ctx.setTimer("write-behind", flushInterval);
}

/** Handles the result of a flush. If it failed or the key has changed since, the key stays dirty for the next flush. */
export function onFlushResult(
  state: CacheState,
  key: string,
  sent: number,
  { type, call }: CallResult,
  ctx: Context,
): void {
  const { flushingVersion: _, ...entry } = state.unwritten.get(key)!;
  if (call.attempts === 0) {
    state.unwritten.set(key, entry);
    state.flushQueue.add(key);
    ctx.setTimer("hold", REFUSAL_PAUSE_US);
    return;
  }
  if (type === "fail") state.rejectedFlushes++;
  if (type === "ok") state.overdue.delete(key);
  else markOverdue(state, key, ctx);
  if (type === "ok" && entry.version === sent) {
    state.unwritten.delete(key);
    ctx.endSpan(entry.span);
  } else state.unwritten.set(key, withFields(entry, { lastFlushVersion: sent }));
  sendFlushes(state, ctx);
}

function markOverdue({ overdue }: CacheState, key: string, ctx: Context): void {
  if (!overdue.has(key)) overdue.set(key, ctx.monotonicTime());
}
