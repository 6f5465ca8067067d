import type { MicroOperation, Value } from "../../runtime/index.ts";
import type { LockMode } from "../locks/lock-table.ts";
import { committedValue, newestTimestamp } from "../multi-version/versions.ts";
import { triggersBug } from "../bug.ts";
import type { Transaction, TransactionalState } from "./state.ts";

/**
 * The rules that differ between isolation levels. All other code is shared.
 *
 * | level | reads | writes | at commit |
 * |---|---|---|---|
 * | `read-uncommitted` | newest value, committed or not | exclusive lock | no check |
 * | `read-committed` | newest committed version | exclusive lock | no check |
 * | `snapshot-isolation` | version at the transaction's start | no lock | first committer wins |
 * | `serializable` | newest version, under a shared lock | exclusive lock | no check |
 *
 * Locks are held until the transaction ends, so `serializable` is strict two-phase locking. See Berenson et al., SIGMOD
 * 1995: Table 2 for the lock-based levels and §4.2 for snapshot isolation. As in most multiversion databases, read
 * committed reads versions instead of taking short locks.
 */

/** Returns the lock that a step needs, or undefined if it needs none. The lock is held until the transaction ends. */
export function lockOf({ options }: TransactionalState, [f]: MicroOperation): LockMode | undefined {
  const { isolation, bug } = options;
  if (isolation === "snapshot-isolation") return undefined;
  if (f !== "r") return "exclusive";
  return isolation === "serializable" && bug !== "no-read-locks" ? "shared" : undefined;
}

/** Returns the value that a transaction reads for a key. Its own write takes precedence. */
export function valueSeen(state: TransactionalState, transaction: Transaction, key: string): Value {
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

/** Returns the key of a write conflict that prevents a transaction from committing, or undefined if there is none. */
export function conflictOf(state: TransactionalState, transaction: Transaction): string | undefined {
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
 * Returns whether a commit that writes `key` is waiting for its fsync. That transaction already counts as the first
 * committer, because only a crash can undo its commit, and a crash also ends every other transaction.
 */
function isBeingCommitted({ active }: TransactionalState, key: string): boolean {
  for (const { status, writes } of active.values())
    if (status === "committing" && writes.has(key)) return true;
  return false;
}
