import { queueUntilSynced, takeSynced, type Context } from "../../runtime/index.ts";
import { release, type Grant } from "../locks/lock-table.ts";
import { recordOutcome, respond, type RequestOutcome } from "../multi-version/finished-requests.ts";
import { triggersBug } from "../bug.ts";
import { conflictOf } from "./isolation.ts";
import { toClientResult } from "../multi-version/requests.ts";
import type { OutcomeRecord, Transaction, TransactionalState } from "./state.ts";
import { addVersion } from "../multi-version/versions.ts";

/**
 * The log of transaction outcomes.
 *
 * A commit takes effect once its record is durable: its versions become visible, its locks are released and the client
 * is notified. Several records can share an fsync (group commit).
 *
 * Aborts are logged too. Once the client has been notified of an abort, a duplicate of its request must not commit,
 * even after a crash.
 */
export const LOG_FILE = "endings";

/** Commits a transaction that has executed all of its steps. A read-only transaction needs no log record. */
export function commit(state: TransactionalState, transaction: Transaction, ctx: Context): readonly Grant[] {
  const conflict = conflictOf(state, transaction);
  if (conflict !== undefined) return abort(state, transaction, `${conflict} was written concurrently`, ctx);
  if (transaction.writes.size === 0) {
    respondToClient(state, transaction, ctx);
    return removeTransaction(state, transaction);
  }
  transaction.status = "committing";
  const { request, results, writes } = transaction;
  const { session, id } = request;
  const value = toClientResult(request, results);
  write(state, transaction, { session, id, value, writes: Array.from(writes) }, ctx);
  if (triggersBug(state, "ack-before-sync")) respondToClient(state, transaction, ctx);
  return [];
}

/** Aborts a transaction. Its locks are released immediately, and the client is notified once the abort is durable. */
export function abort(
  state: TransactionalState,
  transaction: Transaction,
  why: string,
  ctx: Context,
): readonly Grant[] {
  const { number, request } = transaction;
  ctx.cancelTimer("step", number);
  ctx.annotate("abort", `aborts T${number}: ${why}`, number);
  state.aborts++;
  transaction.status = "aborting";
  write(state, transaction, { session: request.session, id: request.id, writes: [] }, ctx);
  return release(state.locks, number);
}

/** Finishes the transactions that a completed fsync covers, in log order. */
export function onSyncCompleted(state: TransactionalState, ctx: Context): readonly Grant[] {
  return takeSynced(state, ctx, firstOf).flatMap((number) => {
    const transaction = state.active.get(number)!;
    if (transaction.status === "committing") install(state, transaction, ctx);
    respondToClient(state, transaction, ctx);
    return removeTransaction(state, transaction);
  });
}

/** Restores the state by replaying the log in order. */
export function replay(state: TransactionalState, records: readonly OutcomeRecord[]): void {
  for (const { session, id, value, writes } of records) {
    recordOutcome(state.ended, { session, id, ...(value === undefined ? {} : { value }) });
    if (writes.length === 0) continue;
    state.clock++;
    for (const [key, written] of writes) {
      addVersion(state.versions, key, { timestamp: state.clock, value: written }, state.clock);
    }
  }
}

function install(state: TransactionalState, { number, writes, snapshot }: Transaction, ctx: Context): void {
  const timestamp = ++state.clock;
  const oldest = oldestSnapshot(state);
  for (const [key, value] of writes) addVersion(state.versions, key, { timestamp, value }, oldest);
  state.newest = { timestamp, snapshot, keys: Array.from(writes.keys()) };
  if (ctx.traced) ctx.annotate("commit", `commits T${number} as ${timestamp}`, timestamp);
}

function oldestSnapshot({ active, clock }: TransactionalState): number {
  let oldest = clock;
  for (const { snapshot } of active.values()) oldest = Math.min(oldest, snapshot);
  return oldest;
}

function write(
  state: TransactionalState,
  { number }: Transaction,
  record: OutcomeRecord,
  ctx: Context,
): void {
  ctx.disk.append(LOG_FILE, record);
  queueUntilSynced(state, number, ctx, firstOf);
}

/** Returns an fsync's token, which is the number of the first transaction that it covers. */
function firstOf(numbers: readonly number[]): number {
  return numbers[0]!;
}

function respondToClient(
  state: TransactionalState,
  { status, request, results, client }: Transaction,
  ctx: Context,
): void {
  const { session, id } = request;
  const outcome: RequestOutcome =
    status === "aborting" ? { session, id } : { session, id, value: toClientResult(request, results) };
  recordOutcome(state.ended, outcome);
  respond(outcome, client, ctx);
}

function removeTransaction(state: TransactionalState, { number }: Transaction): readonly Grant[] {
  state.active.delete(number);
  return release(state.locks, number);
}
