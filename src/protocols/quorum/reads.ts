import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { mergeWith, subsumes, valueOf } from "./copies.ts";
import type { Read, ReadReply, Repair } from "./messages.ts";
import { homesOf } from "./placement.ts";
import {
  beginOperation,
  chooseFallbacks,
  contextOf,
  coversContext,
  endOperation,
  extendTimeout,
  markReplied,
  slotOf,
  suspectSilent,
  tokenAfter,
} from "./coordinator.ts";
import type { PendingRead, QuorumState } from "./state.ts";
import { heldCopy, storeCopy, syncWrites } from "./storage.ts";

/** Starts a `get` (§4.5). It queries all home replicas and returns the newest of the first r replies. */
export function startRead(state: QuorumState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, key, token } = request;
  const pending: PendingRead = {
    kind: "read",
    client: from,
    session,
    id,
    key,
    token,
    homes: homesOf(state.placement, key),
    fallbacks: [],
    repliedMask: 0,
    replyCount: 0,
    isDone: false,
    isExtended: false,
    merged: undefined,
    replies: [],
  };
  const operation = beginOperation(state, pending, ctx);
  for (const home of pending.homes) sendRead(state, operation, key, home, ctx);
  if (state.suspects.size > 0) readFromFallbacks(state, operation, pending, ctx);
}

export function onReadReply(
  state: QuorumState,
  from: NodeId,
  { operation, copy }: ReadReply,
  ctx: Context,
): void {
  const pending = state.pending.get(operation);
  if (pending?.kind !== "read") return;
  const slot = slotOf(pending, from);
  if (slot < 0 || !markReplied(pending, slot)) return;
  pending.merged = mergeWith(pending.merged, copy, state.options.conflicts === "siblings");
  pending.replies.push({ node: from, copy });
  if (!pending.isDone && hasReadQuorum(state, pending)) respond(pending, ctx);
  if (pending.replyCount === pending.homes.length) finish(state, operation, pending, ctx);
}

/**
 * Handles a read timeout. A sloppy quorum tries fallback replicas once. Otherwise a read without a quorum fails. The
 * failure is definite rather than indeterminate, because a read has no side effects.
 */
export function onReadTimeout(
  state: QuorumState,
  operation: number,
  pending: PendingRead,
  ctx: Context,
): void {
  suspectSilent(state, pending);
  if (!pending.isDone && !pending.isExtended && readFromFallbacks(state, operation, pending, ctx)) {
    extendTimeout(state, operation, pending, ctx);
    return;
  }
  finish(state, operation, pending, ctx);
}

/** Returns whether there are r replies and their merge is at least as new as the session's context. */
function hasReadQuorum({ options }: QuorumState, { replyCount, token, key, merged }: PendingRead): boolean {
  return replyCount >= options.r && coversContext(merged, contextOf(token, key));
}

function respond(pending: PendingRead, ctx: Context): void {
  const { client, session, id, key, token, merged } = pending;
  pending.isDone = true;
  const value = merged === undefined ? null : valueOf(merged);
  ctx.respond(client, { session, id, outcome: "ok", value, ...tokenAfter(token, key, merged) });
}

/** Ends a read after all replicas have replied or the timeout has expired. */
function finish(state: QuorumState, operation: number, pending: PendingRead, ctx: Context): void {
  endOperation(state, operation, ctx);
  if (!pending.isDone) {
    const { client, session, id } = pending;
    ctx.respond(client, { session, id, outcome: "fail", error: "unavailable" });
  }
  repair(state, pending, ctx);
}

/** With `readRepair` (§5), sends the merged copy to the home replicas that returned a stale one. */
function repair(state: QuorumState, { key, merged, replies, homes }: PendingRead, ctx: Context): void {
  if (merged === undefined) return;
  for (const { node, copy } of replies) {
    if ((copy !== null && subsumes(copy, merged)) || !homes.includes(node)) continue;
    state.observed.hasStaleReply = true;
    if (!state.options.readRepair) return;
    ctx.annotate("read-repair", `${key}: ${ctx.nameOf(node)} was stale`, node);
    if (node === state.self) storeCopy(state, key, merged, ctx, true);
    else ctx.send<Repair>(node, { kind: "Repair", key, copy: merged });
  }
  if (state.options.readRepair) syncWrites(state, ctx);
}

/** Queries fallbacks for suspected home replicas if the quorum is sloppy. Returns whether any were queried. */
function readFromFallbacks(
  state: QuorumState,
  operation: number,
  pending: PendingRead,
  ctx: Context,
): boolean {
  if (!state.options.sloppy) return false;
  const slots = chooseFallbacks(state, pending);
  for (const slot of slots) sendRead(state, operation, pending.key, pending.fallbacks[slot]!, ctx);
  return slots.length > 0;
}

function sendRead(state: QuorumState, operation: number, key: string, to: NodeId, ctx: Context): void {
  if (to !== state.self) return ctx.send<Read>(to, { kind: "Read", operation, key });
  const [sender, reply] = [ctx.afterRead(key), readReply(state, operation, key)];
  if (sender === ctx) onReadReply(state, to, reply, ctx);
  else sender.send(to, reply);
}

export function readReply(state: QuorumState, operation: number, key: string): ReadReply {
  return { kind: "ReadReply", operation, copy: heldCopy(state, key) ?? null };
}
