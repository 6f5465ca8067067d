import type { RawScenario } from "../fuzz/fuzz-target.ts";
import { shrinkList } from "./primitives.ts";
import { numbersIn } from "./names.ts";

/** Yields replacements for an operation: a simpler kind or a simpler transaction. */
export function* simplerOperations({ client, ...what }: RawScenario): Iterable<RawScenario> {
  for (const one of simplerForms(what)) yield { client, ...one };
}

function* simplerForms(what: RawScenario): Iterable<RawScenario> {
  const [f, value] = Object.entries(what)[0] as [string, string | readonly unknown[]];
  if (f === "txn") {
    yield* simplerTransactions(value as readonly MicroOperation[]);
    return;
  }
  const key = Array.isArray(value) ? (value as readonly unknown[])[0] : value;
  if (f !== "read") yield { read: key };
  if (f === "cas") yield { write: [key, value[2]] };
}

type MicroOperation = readonly [f: string, key: string, value?: unknown];

/**
 * Yields transactions with fewer steps, with a read instead of a write, or with a step replaced by another write to a
 * written key, which may have the effect of several other steps.
 */
function* simplerTransactions(steps: readonly MicroOperation[]): Iterable<RawScenario> {
  for (const some of shrinkList(steps)) if (some.length > 0) yield { txn: some };
  for (const [index, [f, key]] of steps.entries())
    if (f !== "r") yield { txn: steps.with(index, ["r", key]) };
  const fresh = 1_000 + Math.max(0, ...numbersIn(steps));
  for (const [f, key] of steps.filter((step) => step[0] !== "r"))
    for (const index of steps.keys()) yield { txn: steps.with(index, [f, key, fresh]) };
}
