import type { LocatedEntry } from "../entry.ts";
import { plainSteps } from "./told-steps.ts";
import { microOperationsOf, TRANSACTION } from "../transaction.ts";
import type { Value } from "../value.ts";

/**
 * Transactions on independent objects (`jepsen.independent`, or a `key` beside the value): the name of the object becomes part
 * of every key, `["w", "x", 1]` under `a` being `["w", ["a", "x"], 1]`. Otherwise `x` of one object would be taken for `x` of
 * another. Any other entry is answered as it is.
 */
export function withinObjects(entries: LocatedEntry[]): LocatedEntry[] {
  const isKeyed = ({ f, key }: LocatedEntry): boolean => f === TRANSACTION && key !== undefined;
  if (!entries.some(isKeyed)) return entries;
  return entries.map((entry) => {
    if (!isKeyed(entry)) return entry;
    const { key, ...rest } = entry;
    return { ...rest, value: withinObject(key!, plainSteps(entry.value)) };
  });
}

function withinObject(object: string, value: Value): Value {
  return microOperationsOf(value)?.map(([f, key, part]) => [f, [object, key], part]) ?? value;
}
