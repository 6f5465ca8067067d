import {
  toKeyString,
  type ClientRequest,
  type Context,
  type MicroOperation,
  type NodeId,
} from "../../runtime/index.ts";
import {
  appendElement,
  respondIfFinished,
  stepsOf,
  toClientResult,
  unsupported,
} from "../multi-version/requests.ts";
import { sendMessage, type LockReply, type ReadReply, type Wounded } from "./messages.ts";
import { groupByShard, nextId, shardOf } from "./placement.ts";
import type { CoordinatedTransaction, ReadOnlyTransaction, SpannerState } from "./state.ts";
import { abort, prepare, timeAt } from "./two-phase-commit.ts";

/**
 * Handles a client's transaction. Any node can execute a read-only transaction. A read-write transaction is forwarded
 * to the shard of the first key that it writes, so that all copies of a request reach the one node that knows its
 * outcome.
 */
export function onRequest(state: SpannerState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const steps = stepsOf(request);
  if (steps === undefined || request.scans !== undefined) {
    ctx.respond(from, unsupported(request));
    return;
  }
  const firstWrite = steps.find(([f]) => f !== "r");
  if (firstWrite === undefined) {
    beginReadOnly(state, from, request, steps, ctx);
    return;
  }
  const leader = shardOf(state, toKeyString(firstWrite[1]));
  if (leader !== state.self) sendMessage(state, leader, { kind: "Forward", client: from, request }, ctx);
  else if (!respondIfFinished(state.ended, request, from, ctx) && !isInFlight(state, request)) {
    begin(state, from, request, steps, ctx);
  }
}

function isInFlight({ coordinated }: SpannerState, { session, id }: ClientRequest): boolean {
  for (const { request } of coordinated.values())
    if (request.session === session && request.id >= id) return true;
  return false;
}

function begin(
  state: SpannerState,
  client: NodeId,
  request: ClientRequest,
  steps: readonly MicroOperation[],
  ctx: Context,
): void {
  const transaction: CoordinatedTransaction = {
    id: nextId(state, ctx.localTime()),
    number: ++state.lastNumber,
    client,
    request,
    steps,
    results: [],
    readValues: new Map(),
    writes: new Map(),
    touched: [],
    phase: "executing",
    missing: [],
    timestamp: 0,
  };
  state.coordinated.set(transaction.id, transaction);
  ctx.setTimer("give-up", state.options.timeoutUs, transaction.number);
  execute(state, transaction, ctx);
}

/** Executes steps until one needs a lock. Writes are buffered on the coordinator until commit (§4.2.1). */
function execute(state: SpannerState, transaction: CoordinatedTransaction, ctx: Context): void {
  const { steps, results } = transaction;
  while (results.length < steps.length) {
    const result = resultOf(transaction, steps[results.length]!);
    if (result === undefined) {
      requestLock(state, transaction, steps[results.length]!, ctx);
      return;
    }
    results.push(result);
  }
  prepare(state, transaction, ctx);
}

/**
 * Executes one step and returns its result, or undefined if the key must first be read from its shard. An append reads
 * the list and writes a longer one.
 */
function resultOf(
  { readValues, writes }: CoordinatedTransaction,
  [f, name, value]: MicroOperation,
): MicroOperation | undefined {
  const key = toKeyString(name);
  const known = writes.get(key) ?? readValues.get(key);
  if (f === "w") writes.set(key, value);
  else if (known === undefined) return undefined;
  else if (f === "r") return ["r", name, known];
  else writes.set(key, appendElement(known, value));
  return [f, name, value];
}

function requestLock(
  state: SpannerState,
  transaction: CoordinatedTransaction,
  [f, name]: MicroOperation,
  ctx: Context,
): void {
  const { id, results, touched } = transaction;
  const key = toKeyString(name);
  const shard = shardOf(state, key);
  if (!touched.includes(shard)) touched.push(shard);
  const mode = f === "r" ? "shared" : "exclusive";
  sendMessage(state, shard, { kind: "Lock", id, step: results.length, key, mode }, ctx);
}

/**
 * Handles a granted lock. If the transaction has already ended, the `Lock` message must have been delayed, so the shard
 * is sent an `Abort` to release the lock.
 */
export function onLockReply(
  state: SpannerState,
  from: NodeId,
  { id, step, key, value }: LockReply,
  ctx: Context,
): void {
  const transaction = state.coordinated.get(id);
  if (transaction === undefined) {
    sendMessage(state, from, { kind: "Abort", id }, ctx);
  } else if (transaction.phase === "executing" && transaction.results.length === step) {
    transaction.readValues.set(key, value);
    execute(state, transaction, ctx);
  }
}

/**
 * Aborts a transaction that an older transaction has wounded (preempted, as in wound-wait) or whose locks a shard has
 * lost. A transaction that is already decided continues.
 */
export function onWounded(state: SpannerState, { id, why }: Wounded, ctx: Context): void {
  const transaction = state.coordinated.get(id);
  if (transaction !== undefined) abort(state, transaction, why, ctx);
}

/** Starts a read-only transaction, which reads all shards at this node's `TT.now().latest` (§4.2.2). */
function beginReadOnly(
  state: SpannerState,
  client: NodeId,
  request: ClientRequest,
  steps: readonly MicroOperation[],
  ctx: Context,
): void {
  const number = ++state.lastNumber;
  const shards = groupByShard(
    state,
    steps.map(([, key]) => toKeyString(key)),
  );
  const timestamp = timeAt(state, ctx).latest;
  if (ctx.traced) ctx.annotate("read", `reads with timestamp ${timestamp / 1000} ms`, timestamp);
  const missing = Array.from(shards.keys());
  state.readers.set(number, { client, request, steps, timestamp, values: new Map(), missing });
  ctx.setTimer("give-up", state.options.timeoutUs, number);
  for (const [shard, keys] of shards)
    sendMessage(state, shard, { kind: "Read", number, timestamp, keys }, ctx);
}

export function onReadReply(
  state: SpannerState,
  from: NodeId,
  { number, values }: ReadReply,
  ctx: Context,
): void {
  const reader = state.readers.get(number);
  if (reader === undefined) return;
  for (const [key, value] of values) reader.values.set(key, value);
  reader.missing = reader.missing.filter((shard) => shard !== from);
  if (reader.missing.length > 0) return;
  ctx.cancelTimer("give-up", number);
  state.readers.delete(number);
  respondToReader(reader, ctx);
}

function respondToReader({ client, request, steps, values }: ReadOnlyTransaction, ctx: Context): void {
  const { session, id } = request;
  const results = steps.map(([, key]): MicroOperation => ["r", key, values.get(toKeyString(key))!]);
  ctx.respond(client, { session, id, outcome: "ok", value: toClientResult(request, results) });
}
