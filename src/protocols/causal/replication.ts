import { valuesOf, pushAll } from "../../base/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { entryOf, type VectorClock } from "../timestamps.ts";
import type { Digest, Write, Writes } from "./messages.ts";
import { acknowledgeWrites, serveWaiting } from "./requests.ts";
import type { CausalState } from "./state.ts";
import { appendWrite, syncWrites, takeDurable } from "./storage.ts";
import { apply, noteHeld, applyReadyWrites } from "./visibility.ts";

/**
 * Handles a completed fsync. Applies the writes that are ready, and broadcasts and acknowledges this replica's own
 * writes.
 */
export function onWritesDurable(state: CausalState, ctx: Context): void {
  const newlyDurable = takeDurable(state);
  applyReadyWrites(state, ctx);
  const own = newlyDurable.filter(({ origin }) => origin === state.index);
  if (own.length > 0) {
    for (const peer of ctx.peers) ctx.send<Writes>(peer, { kind: "Writes", writes: own, hasMore: false });
    acknowledgeWrites(state, ctx);
  }
  noteHidden(state, newlyDurable, ctx);
  serveWaiting(state, ctx);
  syncWrites(state, ctx);
}

function noteHidden(state: CausalState, newlyDurable: readonly Write[], ctx: Context): void {
  for (const write of newlyDurable) {
    if (write.number > state.visible[write.origin]!) noteHeld(state, write, ctx);
  }
}

/**
 * Stores new writes. A write that overtook an earlier one from the same origin is buffered, so that logs have no gaps.
 */
export function onWrites(state: CausalState, from: NodeId, { writes, hasMore }: Writes, ctx: Context): void {
  let isNew = false;
  for (const write of writes) {
    const { origin, number, stamp } = write;
    if (number <= state.logs[origin]!.length || state.outOfOrder[origin]!.has(number)) continue;
    isNew = true;
    const isEarly = write.dependencies.some((count, other) => count > state.logs[other]!.length);
    if (isEarly || number > state.logs[origin]!.length + 1) state.observed.hasEarlyWrite = true;
    state.clock = Math.max(state.clock, stamp.counter);
    if (!state.options.dependencies) apply(state, write, ctx);
    state.outOfOrder[origin]!.set(number, write);
    appendInOrder(state, origin, ctx);
    if (state.outOfOrder[origin]!.has(number)) noteHeld(state, write, ctx);
  }
  syncWrites(state, ctx);
  if (hasMore && isNew) ctx.send<Digest>(from, { kind: "Digest", received: receivedOf(state) });
}

function appendInOrder(state: CausalState, origin: number, ctx: Context): void {
  const early = state.outOfOrder[origin]!;
  for (let number = state.logs[origin]!.length + 1; early.has(number); number++) {
    appendWrite(state, early.get(number)!, ctx);
    early.delete(number);
  }
}

/**
 * Sends this replica's write counts to all peers, which reply with any missing writes (anti-entropy, Demers et al.
 * 1987).
 */
export function sendDigests(state: CausalState, ctx: Context): void {
  const received = receivedOf(state);
  for (const peer of ctx.peers) ctx.send<Digest>(peer, { kind: "Digest", received });
  ctx.setTimer("digest", state.options.antiEntropyInterval);
}

function receivedOf({ logs }: CausalState): VectorClock {
  return logs.map(({ length }) => length);
}

/**
 * Replies to a peer's digest with the writes that the peer lacks. The reply includes writes that other replicas
 * accepted. For example, if A is cut off from C, then B passes C's writes on to A.
 */
export function onDigest(state: CausalState, from: NodeId, { received }: Digest, ctx: Context): void {
  const writes: Write[] = [];
  state.logs.forEach((log, origin) => {
    const start = entryOf(received, origin);
    const end = Math.min(state.durable[origin]!, start + state.options.maxBatch - writes.length);
    if (start < end) pushAll(writes, valuesOf(log, start, end));
  });
  const hasMore = writes.length === state.options.maxBatch;
  if (hasMore) state.observed.hasFullBatch = true;
  if (writes.length > 0) ctx.send<Writes>(from, { kind: "Writes", writes, hasMore });
}
