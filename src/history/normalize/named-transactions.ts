import type { LocatedEntry } from "../entry.ts";
import { plainSteps } from "./told-steps.ts";
import { microOperationsOf, TRANSACTION } from "../transaction.ts";
import type { Value } from "../value.ts";

/**
 * Some workloads name a transaction after what it does: `jepsen.tests.long-fork` has `:read` and `:write` whose values
 * are lists of micro-operations. Where every invocation is such a list (every entry, in a history of completions only), all
 * operations are transactions. Any other history is answered as it is.
 */
export function withNamedTransactions(entries: LocatedEntry[]): LocatedEntry[] {
  if (entries.every(({ f }) => f === TRANSACTION)) return entries;
  const invoked = entries.filter(({ type }) => type === "invoke");
  const asked = invoked.length > 0 ? invoked : entries;
  if (!asked.every(({ f, value }) => f === TRANSACTION || isTransaction(value))) return entries;
  return entries.map((entry) =>
    entry.f === TRANSACTION ? entry : { ...entry, f: TRANSACTION, value: plainSteps(entry.value) },
  );
}

function isTransaction(value: Value): boolean {
  const steps = microOperationsOf(plainSteps(value));
  return steps !== undefined && steps.length > 0;
}
