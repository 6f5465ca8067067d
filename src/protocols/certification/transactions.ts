/** The life of a transaction: optimistic execution on one node, broadcast of its write set, and certification on all. */
import { valueAt } from "../../base/index.ts";
import {
  toKeyString,
  type ClientRequest,
  type Context,
  type Disk,
  type NodeId,
} from "../../runtime/index.ts";
import { isProposed, propose } from "../multi-paxos/proposer.ts";
import {
  appendElement,
  keysReadBy,
  recordOutcome,
  respond,
  respondIfFinished,
  stepsOf,
  toClientResult,
  unsupported,
} from "../multi-version/requests.ts";
import { addVersion, committedValue, newestTimestamp } from "../multi-version/versions.ts";
import type { Broadcast, CertificationState, Command, Transaction, WriteSet } from "./state.ts";

/** The delay before a write set is sent again, in microseconds. It doubles this many times. */
export const RETRANSMIT_US = 100_000;
const MAX_DOUBLINGS = 5;

export function onRequest(
  state: CertificationState,
  client: NodeId,
  request: ClientRequest,
  ctx: Context,
): void {
  const steps = stepsOf(request);
  if (steps === undefined || request.scans !== undefined) {
    ctx.respond(client, unsupported(request));
    return;
  }
  if (respondIfFinished(state.ended, request, client, ctx)) return;
  const previous = transactionOf(state, request.session);
  if (previous?.request.id === request.id) previous.client = client;
  if (previous !== undefined && previous.request.id >= request.id) return;
  if (previous !== undefined) remove(state, previous, ctx);
  const number = ++state.started;
  const transaction: Transaction = {
    number,
    client,
    request,
    steps,
    results: [],
    snapshot: state.clock,
    writes: new Map(),
    broadcasts: 0,
  };
  state.active.set(number, transaction);
  state.bySession.set(request.session, number);
  proceed(state, transaction, ctx);
}

/** Executes the next step against the transaction's snapshot and its own writes. */
export function takeStep(state: CertificationState, transaction: Transaction, ctx: Context): void {
  const { steps, results, writes, snapshot } = transaction;
  const [f, name, value] = steps[results.length]!;
  const key = toKeyString(name);
  const own = writes.get(key);
  // As in InnoDB, an update applies to the latest committed row, whereas a read uses the snapshot.
  const asOf = f === "r" ? snapshot : state.clock;
  const seen = own === undefined ? committedValue(state.versions, key, asOf) : own.value;
  if (f !== "r") {
    const clock = own?.clock ?? state.clock;
    writes.set(key, { key, value: f === "w" ? value : appendElement(seen, value), clock });
  }
  results.push([f, name, f === "r" ? seen : value]);
  proceed(state, transaction, ctx);
}

function proceed(state: CertificationState, transaction: Transaction, ctx: Context): void {
  const { number, client, request, steps, results, writes } = transaction;
  if (results.length < steps.length)
    ctx
      .afterRead(keysReadBy(steps[results.length]!))
      .setTimer("step", ctx.sampleUs(state.options.operationTime), number);
  else if (writes.size > 0) broadcast(state, transaction, ctx);
  else {
    remove(state, transaction, ctx);
    respond(
      { session: request.session, id: request.id, value: toClientResult(request, results) },
      client,
      ctx,
    );
  }
}

/** Sends a write set to the node that orders transactions, and resends it until it is certified. */
export function broadcast(state: CertificationState, transaction: Transaction, ctx: Context): void {
  const { number, request, results, snapshot, writes } = transaction;
  const { session, id } = request;
  const result = toClientResult(request, results);
  const value: WriteSet = { origin: ctx.self, snapshot, writes: Array.from(writes.values()), result };
  const command: Command = { kind: "Request", session, id, f: "write", key: "", value };
  const { leader } = state.order;
  if (leader === ctx.self) onBroadcast(state, command, ctx);
  else if (leader !== undefined) ctx.send<Broadcast>(leader, { kind: "Broadcast", command });
  ctx.setTimer("broadcast", RETRANSMIT_US << Math.min(transaction.broadcasts++, MAX_DOUBLINGS), number);
}

export function onBroadcast(state: CertificationState, command: Command, ctx: Context): void {
  const { order } = state;
  if (order.phase === "leading" && !hasEnded(state, command) && !isProposed(order, command))
    propose(order, command, ctx);
}

/**
 * Certifies the write sets that the log has delivered. All nodes see the same ones in the same order, so they reach the
 * same decisions without a vote (Pedone et al. 2003, §4).
 *
 * @param isReplay - Set after a restart, when the storage engine already has the records.
 */
export function certifyDelivered(state: CertificationState, ctx: Context, isReplay = false): void {
  const { log } = state.order;
  while (state.certified < log.length) {
    const command = valueAt(log, state.certified++) as Command | null;
    // A retry may have executed on another node. Only the first write set of a request counts.
    if (command === null || hasEnded(state, command)) continue;
    const { session, id, value: writeSet } = command;
    const conflict = findConflict(state, writeSet);
    if (conflict === undefined) apply(state, command, isReplay ? undefined : ctx.disk);
    else state.aborts++;
    const outcome = conflict === undefined ? { session, id, value: writeSet.result } : { session, id };
    recordOutcome(state.ended, outcome);
    const own = transactionOf(state, session);
    if (own === undefined || own.request.id > id) continue;
    remove(state, own, ctx);
    if (own.request.id < id) continue;
    respond(outcome, own.client, ctx);
    if (conflict !== undefined)
      ctx.annotate("abort", `aborts T${own.number}: ${conflict} was written concurrently`, own.number);
    else if (writeSet.writes.some(({ key }) => previousTimestamp(state, key) > writeSet.snapshot))
      ctx.annotate("overwrite", `commits T${own.number} over a concurrent write`, own.number);
  }
}

/**
 * Returns a key that makes a write set fail certification. Without `firstCommitterWins`, the rule is that of Galera:
 * locks protect a transaction from others on its node, but from a remote write set only once it has written the row.
 */
function findConflict(state: CertificationState, { origin, snapshot, writes }: WriteSet): string | undefined {
  const { options, versions, localCommits } = state;
  const changed = writes.filter(({ key }) => newestTimestamp(versions, key) > snapshot);
  state.hadConflict ||= changed.length > 0;
  return changed.find(
    ({ key, clock }) =>
      options.firstCommitterWins ||
      newestTimestamp(versions, key) > clock ||
      (localCommits.get(`${origin} ${key}`) ?? 0) > snapshot,
  )?.key;
}

function apply(state: CertificationState, command: Command, disk: Disk | undefined): void {
  const { origin, writes } = command.value;
  const [oldest] = state.active.values();
  const timestamp = ++state.clock;
  for (const { key, value } of writes) {
    disk?.put(key);
    addVersion(state.versions, key, { timestamp, value }, oldest?.snapshot ?? timestamp);
    if (!state.options.firstCommitterWins) state.localCommits.set(`${origin} ${key}`, timestamp);
  }
  state.recent.push({ timestamp, command });
}

/** Returns the timestamp of the version before a key's newest, if an active transaction could still read it, or else 0. */
function previousTimestamp({ versions }: CertificationState, key: string): number {
  return versions.get(key)!.at(-2)?.timestamp ?? 0;
}

function hasEnded({ ended }: CertificationState, { session, id }: Command): boolean {
  return (ended.get(session)?.id ?? -Infinity) >= id;
}

function transactionOf({ active, bySession }: CertificationState, session: number): Transaction | undefined {
  return active.get(bySession.get(session) ?? 0);
}

function remove(state: CertificationState, { number, request }: Transaction, ctx: Context): void {
  state.active.delete(number);
  state.bySession.delete(request.session);
  ctx.cancelTimer("step", number);
  ctx.cancelTimer("broadcast", number);
}
