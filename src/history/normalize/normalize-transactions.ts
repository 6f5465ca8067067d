import type { LocatedEntry } from "../entry.ts";
import { normalizeTransactionSteps } from "./normalize-steps.ts";
import { microOperationsOf, TRANSACTION } from "../transaction.ts";
import type { Value } from "../value.ts";
import { withoutClock } from "../formats/sessions/session-history.ts";
import { changeEntry } from "./transaction-entry.ts";

/**
 * Sets `f` to `txn` on every entry if all invocations hold lists of micro-operations. In a history without invocations,
 * the completions are tested instead. Other histories are returned unchanged.
 *
 * This is needed because some workloads name a transaction after what it does. For example, `jepsen.tests.long-fork`
 * uses `:read` and `:write`.
 */
export function withNamedTransactions(entries: LocatedEntry[]): LocatedEntry[] {
  if (entries.every(({ f }) => f === TRANSACTION)) return entries;
  const hasInvocations = entries.some(({ type }) => type === "invoke");
  const isOther = ({ type, f, value }: LocatedEntry): boolean =>
    (type === "invoke" || !hasInvocations) && f !== TRANSACTION && !isTransaction(value);
  if (entries.some(isOther)) return entries;
  return entries.map((entry) =>
    entry.f === TRANSACTION
      ? entry
      : { ...entry, f: TRANSACTION, value: normalizeTransactionSteps(entry.value) },
  );
}

function isTransaction(value: Value): boolean {
  const steps = microOperationsOf(normalizeTransactionSteps(value));
  return steps !== undefined && steps.length > 0;
}

/**
 * Qualifies the keys of transactions on independent objects (`jepsen.independent`, or an entry with a `key`) with the
 * object's name. For object `a`, `["w", "x", 1]` becomes `["w", ["a", "x"], 1]`. This separates keys of the same name
 * in different objects. Other entries are returned unchanged.
 */
export function qualifyTransactionKeys(entries: LocatedEntry[]): LocatedEntry[] {
  const isKeyed = ({ f, key }: LocatedEntry): boolean => f === TRANSACTION && key !== undefined;
  if (!entries.some(isKeyed)) return entries;
  return entries.map((entry) => {
    if (!isKeyed(entry)) return entry;
    const { key, ...rest } = entry;
    return { ...rest, value: qualifyKeys(key!, normalizeTransactionSteps(entry.value)) };
  });
}

function qualifyKeys(object: string, value: Value): Value {
  return microOperationsOf(value)?.map(([f, key, part]) => [f, [object, key], part]) ?? value;
}

/** Placeholder process ID for a transaction that does not specify one. */
export const UNSPECIFIED_PROCESS = Number.MIN_SAFE_INTEGER;

/** Returns whether the history consists only of transaction completions. Elle accepts such histories. */
export function hasCompletionsOnly(entries: readonly LocatedEntry[]): boolean {
  return entries.length > 0 && entries.every(({ type, f }) => type !== "invoke" && f === TRANSACTION);
}

/**
 * Adds invocations to a completions-only history. Processes are treated as sessions, with no real-time order (see
 * `withoutClock`). A transaction without a process gets its own session.
 */
export function withInvocations(entries: readonly LocatedEntry[]): LocatedEntry[] {
  let nextProcess = entries.reduce((highest, { process }) => Math.max(highest, process), -1) + 1;
  return withoutClock(
    entries.map((entry) =>
      entry.process === UNSPECIFIED_PROCESS ? changeEntry(entry, { process: nextProcess++ }) : entry,
    ),
  );
}

/** Assigns process 0 to entries without a process. Elle's single-process examples omit the field. */
export function withOneProcess(entries: LocatedEntry[]): LocatedEntry[] {
  if (!entries.some(({ process }) => process === UNSPECIFIED_PROCESS)) return entries;
  return entries.map((entry) =>
    entry.process === UNSPECIFIED_PROCESS ? changeEntry(entry, { process: 0 }) : entry,
  );
}
