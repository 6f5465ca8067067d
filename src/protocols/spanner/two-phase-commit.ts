import type { Context, NodeId } from "../../runtime/index.ts";
import { recordOutcome, respond, toClientResult, type RequestOutcome } from "../multi-version/requests.ts";
import { hasPassed, trueTimeNow, type TrueTime } from "../timestamps.ts";
import { append } from "./log.ts";
import { scheduleInquiry, sendMessage, type Committed, type Prepared } from "./messages.ts";
import { groupByShard } from "./placement.ts";
import type { CoordinatedTransaction, SpannerState } from "./state.ts";

export function timeAt({ options }: SpannerState, ctx: Context): TrueTime {
  return trueTimeNow(ctx.localTime(), options.clockUncertaintyUs);
}

/**
 * Starts phase 1. Every shard that was read or will be written participates, because each must confirm that its locks
 * are still held.
 */
export function prepare(state: SpannerState, transaction: CoordinatedTransaction, ctx: Context): void {
  const { id, readValues, writes, touched } = transaction;
  const shards = groupByShard(state, [...readValues.keys(), ...writes.keys()]);
  transaction.phase = "preparing";
  transaction.missing = Array.from(shards.keys());
  // The timestamp must exceed `TT.now().latest` at the start of the commit (§4.2.1).
  transaction.timestamp = timeAt(state, ctx).latest + 1;
  for (const [shard, keys] of shards) {
    if (!touched.includes(shard)) touched.push(shard);
    const reads = keys.filter((key) => readValues.has(key));
    const written = keys.filter((key) => writes.has(key)).map((key) => [key, writes.get(key)!] as const);
    sendMessage(state, shard, { kind: "Prepare", id, reads, writes: written }, ctx);
  }
}

/** Handles a shard's vote, which doubles as a query for the outcome. An unknown transaction is presumed aborted. */
export function onPrepared(
  state: SpannerState,
  from: NodeId,
  { id, timestamp }: Prepared,
  ctx: Context,
): void {
  const transaction = state.coordinated.get(id);
  if (transaction === undefined || transaction.phase === "aborting") {
    sendMessage(state, from, { kind: "Abort", id }, ctx);
  } else if (transaction.phase === "finishing") {
    sendMessage(state, from, { kind: "Commit", id, timestamp: transaction.timestamp }, ctx);
  } else if (transaction.phase === "preparing") {
    transaction.missing = transaction.missing.filter((shard) => shard !== from);
    transaction.timestamp = Math.max(transaction.timestamp, timestamp);
    if (transaction.missing.length === 0) decide(state, transaction, ctx);
  }
}

/** Logs the decision to commit at the chosen timestamp. It takes effect once the record is durable. */
function decide(state: SpannerState, transaction: CoordinatedTransaction, ctx: Context): void {
  const { id, number, timestamp, touched, client, request, results } = transaction;
  transaction.phase = "deciding";
  ctx.cancelTimer("give-up", number);
  append(
    state.log,
    { do: "decide", id, timestamp, shards: touched, client, request, results: results.slice() },
    { kind: "decided", id },
    ctx,
  );
}

/**
 * Performs commit wait (§4.1.2), which hides the commit until its timestamp has passed on every clock. Any transaction
 * that starts afterward gets a later timestamp, so timestamp order matches real-time order.
 */
export function awaitCommitTimestamp(
  state: SpannerState,
  transaction: CoordinatedTransaction,
  ctx: Context,
): void {
  const { timestamp, number } = transaction;
  const now = timeAt(state, ctx);
  transaction.phase = "waiting";
  if (!state.options.commitWait || hasPassed(timestamp, now)) {
    finish(state, transaction, ctx);
    return;
  }
  const waitUs = timestamp - now.earliest + 1;
  if (ctx.traced) ctx.annotate("commit-wait", `waits ${waitUs / 1000} ms for its timestamp to pass`, waitUs);
  ctx.setTimer("commit-wait", waitUs, number);
}

/**
 * Starts phase 2 by notifying the client and the shards. The shards apply the writes at the same timestamp and release
 * the locks.
 */
function finish(state: SpannerState, transaction: CoordinatedTransaction, ctx: Context): void {
  const { timestamp, client, touched } = transaction;
  const outcome = committedOutcomeOf(transaction);
  recordOutcome(state.ended, outcome);
  respond(outcome, client, ctx);
  state.commits++;
  if (ctx.traced) ctx.annotate("commit", `commits with timestamp ${timestamp / 1000} ms`, timestamp);
  transaction.phase = "finishing";
  transaction.missing = touched;
  sendCommit(state, transaction, ctx);
}

/**
 * Sends the commit to the shards that have not acknowledged it, and schedules a retransmission in case a message is
 * lost.
 */
export function sendCommit(state: SpannerState, transaction: CoordinatedTransaction, ctx: Context): void {
  const { id, number, timestamp, missing } = transaction;
  for (const shard of missing) sendMessage(state, shard, { kind: "Commit", id, timestamp }, ctx);
  scheduleInquiry(state, number, ctx);
}

/** Forgets a transaction once its commit is durable on all shards. */
export function onCommitted(state: SpannerState, from: NodeId, { id }: Committed, ctx: Context): void {
  const transaction = state.coordinated.get(id);
  if (transaction?.phase !== "finishing") return;
  transaction.missing = transaction.missing.filter((shard) => shard !== from);
  if (transaction.missing.length > 0) return;
  ctx.cancelTimer("inquiry", transaction.number);
  append(state.log, { do: "finish", id }, undefined, ctx);
  state.coordinated.delete(id);
}

/**
 * Aborts an undecided transaction. The client is notified only once the abort is durable, so that a duplicate of the
 * request cannot commit after a crash.
 */
export function abort(
  state: SpannerState,
  transaction: CoordinatedTransaction,
  why: string,
  ctx: Context,
): void {
  const { id, number, request, touched, phase } = transaction;
  if (phase !== "executing" && phase !== "preparing") return;
  transaction.phase = "aborting";
  state.aborts++;
  ctx.cancelTimer("give-up", number);
  ctx.annotate("abort", `aborts: ${why}`);
  for (const shard of touched) sendMessage(state, shard, { kind: "Abort", id }, ctx);
  const { session } = request;
  append(state.log, { do: "abort", session, request: request.id }, { kind: "aborted", id }, ctx);
}

export function onAbortDurable(
  state: SpannerState,
  { id, request, client }: CoordinatedTransaction,
  ctx: Context,
): void {
  const outcome = { session: request.session, id: request.id };
  recordOutcome(state.ended, outcome);
  respond(outcome, client, ctx);
  state.coordinated.delete(id);
}

/** Returns the outcome of a committed transaction for its client. */
export function committedOutcomeOf({ request, results }: CoordinatedTransaction): RequestOutcome {
  return { session: request.session, id: request.id, value: toClientResult(request, results) };
}
