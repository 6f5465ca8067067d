import type { LocatedEntry } from "../entry.ts";
import { normalizeTransactionSteps } from "./normalize-steps.ts";
import { microOperationsOf, TRANSACTION } from "../transaction.ts";
import type { Value } from "../value.ts";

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
