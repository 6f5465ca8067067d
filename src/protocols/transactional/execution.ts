import {
  queueUntilSynced,
  takeSynced,
  toKeyString,
  type Context,
  type MicroOperation,
  type Value,
} from "../../runtime/index.ts";
import { acquire, release, type Grant, type LockMode } from "../lock-table.ts";
import {
  appendElement,
  recordOutcome,
  respond,
  toClientResult,
  keysReadBy,
  type RequestOutcome,
} from "../multi-version/requests.ts";
import type { OutcomeRecord, Transaction, TransactionalOptions, TransactionalState } from "./state.ts";
import { addVersion, committedValue, newestTimestamp } from "../multi-version/versions.ts";
import { beginPage, currentScan, keysOfPage, scanRow } from "./scans.ts";
import { triggersBug } from "../bug.ts";

/** Schedules the next step after `operationTime`, or commits if no steps remain. */
export function scheduleStep(state: TransactionalState, transaction: Transaction, ctx: Context): void {
  transaction.status = "running";
  if (transaction.results.length === transaction.steps.length) {
    resume(state, commit(state, transaction, ctx), ctx);
    return;
  }
  const scan = currentScan(transaction);
  const reader =
    scan === undefined
      ? ctx.afterRead(keysReadBy(nextStep(transaction)))
      : ctx.afterRead(keysOfPage(transaction, scan, existsFor(state, transaction)), scan.plan ?? "index");
  reader.setTimer("step", ctx.sampleUs(state.options.operationTime), transaction.number);
}

/** Executes the next statement: one step, or one page of a scan. */
export function takeStep(state: TransactionalState, transaction: Transaction, ctx: Context): void {
  const scan = currentScan(transaction);
  if (scan !== undefined) {
    if (scan.first === transaction.results.length) state.scanTotals.scans++;
    beginPage(transaction, scan, existsFor(state, transaction));
  }
  if (scan !== undefined && transaction.scanned!.remaining === 0) scheduleStep(state, transaction, ctx);
  else if (lockNextStep(state, transaction, ctx)) executeStep(state, transaction, ctx);
}

/**
 * Returns true if the next step can execute immediately. Otherwise, it executes once its lock is granted. Younger lock
 * holders that are still active are aborted (wound-wait).
 */
function lockNextStep(state: TransactionalState, transaction: Transaction, ctx: Context): boolean {
  const key = toKeyString(nextStep(transaction)[1]);
  const mode = lockOf(state, transaction);
  if (mode === undefined) return true;
  const { granted, wounded } = acquire(state.locks, key, transaction.number, mode);
  if (ctx.traced) annotateLock(state, key, ctx);
  if (granted) return true;
  transaction.status = "waiting";
  for (const number of wounded) {
    const holder = state.active.get(number);
    if (holder?.status === "running" || holder?.status === "waiting")
      resume(state, abort(state, holder, `T${transaction.number} is older`, ctx), ctx);
  }
  return false;
}

/** Resumes the transactions that have been granted their locks. */
export function resume(state: TransactionalState, grants: readonly Grant[], ctx: Context): void {
  for (const { owner } of grants) {
    // A scan that resumed earlier may have aborted this transaction.
    const transaction = state.active.get(owner)!;
    if (transaction.status !== "aborting") executeStep(state, transaction, ctx);
  }
}

/** Executes the next step, whose lock is held, and the rest of its page if it belongs to a scan. */
function executeStep(state: TransactionalState, transaction: Transaction, ctx: Context): void {
  const scan = currentScan(transaction);
  for (;;) {
    const result = resultOf(state, transaction, nextStep(transaction));
    transaction.results.push(result);
    if (scan !== undefined) scanRow(transaction, toKeyString(result[1]), result[2], ctx);
    if (scan === undefined || currentScan(transaction) !== scan || transaction.scanned!.remaining === 0)
      break;
    if (!lockNextStep(state, transaction, ctx)) return;
  }
  scheduleStep(state, transaction, ctx);
}

function existsFor(state: TransactionalState, transaction: Transaction): (key: string) => boolean {
  return (key) => valueSeen(state, transaction, key) !== null;
}

function isOptimistic({ isolation, concurrencyControl }: TransactionalOptions): boolean {
  return isolation === "serializable" && concurrencyControl === "optimistic";
}

/** Executes one step and returns its result. An append reads the list and writes a longer one. */
function resultOf(
  state: TransactionalState,
  transaction: Transaction,
  [f, name, value]: MicroOperation,
): MicroOperation {
  const key = toKeyString(name);
  if (f !== "w" && isOptimistic(state.options) && !transaction.writes.has(key)) {
    const reads = (transaction.reads ??= new Map());
    if (!reads.has(key)) reads.set(key, newestTimestamp(state.versions, key));
  }
  if (f === "r") return ["r", name, valueSeen(state, transaction, key)];
  transaction.writes.set(key, f === "w" ? value : appendElement(valueSeen(state, transaction, key), value));
  return [f, name, value];
}

function nextStep({ steps, results }: Transaction): MicroOperation {
  return steps[results.length]!;
}

/**
 * The rules that differ between isolation levels. All other code is shared.
 *
 * | level | reads | writes | at commit |
 * |---|---|---|---|
 * | `read-uncommitted` | newest value, committed or not | exclusive lock | no check |
 * | `read-committed` | newest committed version | exclusive lock | no check |
 * | `repeatable-read` | newest version, under a shared lock unless a scan finds no row | exclusive lock | no check |
 * | `snapshot-isolation` | version at the transaction's start | no lock | first committer wins |
 * | `serializable` | newest version, under a shared lock | exclusive lock | no check |
 * | `serializable`, optimistic | newest committed version | no lock | no key that was read has changed |
 *
 * Locks are held until the transaction ends, so `serializable` is strict two-phase locking. See Berenson et al., SIGMOD
 * 1995: Table 2 for the lock-based levels and §4.2 for snapshot isolation. As in most multiversion databases, read
 * committed reads versions instead of taking short locks. The lock that a serializable scan takes on a missing row stands
 * for a predicate lock. Optimistic concurrency control follows Kung and Robinson, TODS 1981.
 */

/** Returns the lock that a step needs, or undefined if it needs none. The lock is held until the transaction ends. */
function lockOf({ options, versions }: TransactionalState, transaction: Transaction): LockMode | undefined {
  const [f, key] = nextStep(transaction);
  const { isolation, bug } = options;
  if (isolation === "snapshot-isolation" || isOptimistic(options)) return undefined;
  if (f !== "r") return "exclusive";
  if (isolation === "repeatable-read")
    return currentScan(transaction) && committedValue(versions, toKeyString(key)) === null
      ? undefined
      : "shared";
  return isolation === "serializable" && bug !== "no-read-locks" ? "shared" : undefined;
}

/** Returns the value that a transaction reads for a key. Its own write takes precedence. */
function valueSeen(state: TransactionalState, transaction: Transaction, key: string): Value {
  const own = transaction.writes.get(key);
  if (own !== undefined) return own;
  const { isolation, bug } = state.options;
  if (isolation === "read-uncommitted" || bug === "dirty-read") {
    const dirty = uncommittedValue(state, key);
    if (dirty !== undefined && (isolation === "read-uncommitted" || triggersBug(state, "dirty-read")))
      return dirty;
  }
  const isOutdated =
    isolation === "snapshot-isolation" && newestTimestamp(state.versions, key) > transaction.snapshot;
  const hasSnapshot = isOutdated && !triggersBug(state, "moving-snapshot");
  return committedValue(state.versions, key, hasSnapshot ? transaction.snapshot : Infinity);
}

/** Returns the key of a conflict that prevents a transaction from committing, or undefined if there is none. */
function conflictOf(state: TransactionalState, transaction: Transaction): string | undefined {
  for (const [key, timestamp] of transaction.reads ?? [])
    if (newestTimestamp(state.versions, key) !== timestamp || isBeingCommitted(state, key)) return key;
  if (state.options.isolation !== "snapshot-isolation") return undefined;
  for (const key of transaction.writes.keys()) {
    if (newestTimestamp(state.versions, key) > transaction.snapshot || isBeingCommitted(state, key))
      return triggersBug(state, "no-write-conflict-check") ? undefined : key;
  }
  return undefined;
}

/**
 * Returns another transaction's uncommitted value for a key. If there are several, the youngest transaction's is used.
 */
function uncommittedValue({ active }: TransactionalState, key: string): Value | undefined {
  let found: Value | undefined;
  for (const { writes, status } of active.values()) {
    if (status !== "aborting") found = writes.get(key) ?? found;
  }
  return found;
}

/**
 * Returns whether a transaction that writes `key` has committed but is still waiting for its fsync. Under the
 * first-committer-wins rule of snapshot isolation, that transaction has already won, and concurrent writers of the key
 * must abort. Only a crash could still undo its commit, and a crash would abort those writers too.
 */
function isBeingCommitted({ active }: TransactionalState, key: string): boolean {
  for (const { status, writes } of active.values())
    if (status === "committing" && writes.has(key)) return true;
  return false;
}

/**
 * The log of transaction outcomes.
 *
 * A commit takes effect once its record is durable: its versions become visible, its locks are released and the client
 * is notified. Several records can share an fsync (group commit).
 *
 * Aborts are logged too. Once the client has been notified of an abort, a duplicate of its request must not commit,
 * even after a crash.
 */
export const LOG_FILE = "transaction-log";

/** Commits a transaction that has executed all of its steps. A read-only transaction needs no log record. */
function commit(state: TransactionalState, transaction: Transaction, ctx: Context): readonly Grant[] {
  const conflict = conflictOf(state, transaction);
  if (conflict !== undefined) return abort(state, transaction, `${conflict} was written concurrently`, ctx);
  for (const total of ["phantoms", "duplicates"] as const)
    state.scanTotals[total] += transaction.scanned?.[total] ?? 0;
  if (transaction.writes.size === 0) {
    respondToClient(state, transaction, ctx);
    return removeTransaction(state, transaction, ctx);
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
function abort(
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
  return releaseLocks(state, number, ctx);
}

/** Finishes the transactions that a completed fsync covers, in log order. */
export function onSyncCompleted(state: TransactionalState, ctx: Context): readonly Grant[] {
  return takeSynced(state, ctx, firstOf).flatMap((number) => {
    const transaction = state.active.get(number)!;
    if (transaction.status === "committing") install(state, transaction, ctx);
    respondToClient(state, transaction, ctx);
    return removeTransaction(state, transaction, ctx);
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
  for (const [key] of record.writes) ctx.disk.put(key);
  queueUntilSynced(state, number, ctx, firstOf);
}

/**
 * Returns the token that identifies an fsync: the ID (`Transaction.number`) of the first transaction that the fsync
 * covers.
 */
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

function removeTransaction(
  state: TransactionalState,
  { number }: Transaction,
  ctx: Context,
): readonly Grant[] {
  state.active.delete(number);
  return releaseLocks(state, number, ctx);
}

function releaseLocks(state: TransactionalState, number: number, ctx: Context): readonly Grant[] {
  const keys = ctx.traced ? Array.from(state.locks.keysByOwner.get(number) ?? []) : [];
  const grants = release(state.locks, number);
  for (const key of keys) annotateLock(state, key, ctx);
  return grants;
}

/** Records the state of a key's lock, such as `lock on x: shared (c1, c2)`. The value is the number of waiters. */
function annotateLock({ locks, active }: TransactionalState, key: string, ctx: Context): void {
  const { holders = [], queue = [] } = locks.locks.get(key) ?? {};
  const clientsOf = (requests: typeof holders): string =>
    requests.length > 3
      ? `${requests.length} transactions`
      : requests.map(({ owner }) => ctx.nameOf(active.get(owner)!.client)).join(", ");
  const held = holders.length === 0 ? "free" : `${holders[0]!.mode} (${clientsOf(holders)})`;
  const waiting = queue.length === 0 ? "" : `; ${clientsOf(queue)} ${queue.length === 1 ? "waits" : "wait"}`;
  ctx.annotate("lock", `lock on ${key}: ${held}${waiting}`, queue.length);
}
