import type { LocatedEntry } from "../entry.ts";
import { normalizeTransactionSteps } from "./normalize-steps.ts";
import { microOperationsOf, TRANSACTION } from "../transaction.ts";
import type { Value } from "../value.ts";

/**
 * Sets `f` to `txn` on every entry if all invocations hold lists of micro-operations. In a history without invocations,
 * the completions are tested instead. Other histories are returned unchanged.
 *
 * This is needed because some workloads name a transaction after what it does. For example, `jepsen.tests.long-fork`
 * uses `:read` and `:write`.
 */
export function withNamedTransactions(entries: LocatedEntry[]): LocatedEntry[] {
  if (entries.every(({ f }) => f === TRANSACTION)) return entries;
  const invoked = entries.filter(({ type }) => type === "invoke");
  const candidates = invoked.length > 0 ? invoked : entries;
  if (!candidates.every(({ f, value }) => f === TRANSACTION || isTransaction(value))) return entries;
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
