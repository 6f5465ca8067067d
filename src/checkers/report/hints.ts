import { resolveInitialValue, withInitialValue, suggestInitial, type AnyModel } from "../index.ts";
import {
  isObservedMismatch,
  toKeyString,
  microOperationsOf,
  TRANSACTION,
  type Operation,
  type Value,
} from "../../history/index.ts";

type Verdict = "valid" | "invalid" | "unknown";

/**
 * Returns hints about assumptions that an invalid verdict depends on. Rechecks the history with a different initial
 * value, and without the failed compare-and-sets. Each change that makes the history valid produces a hint.
 */
export function findHints(
  operations: readonly Operation[],
  model: AnyModel,
  hasInitial: boolean,
  recheck: (operations: readonly Operation[], model: AnyModel) => Verdict,
): string[] {
  const hints: string[] = [];
  const initial = hasInitial ? undefined : suggestInitial(operations);
  const resolved = initial === undefined ? undefined : resolveInitialValue(initial, operations, model);
  if (resolved?.ok === true) {
    const initialized = withInitialValue(model, resolved.value);
    if (initialized.ok && recheck(operations, initialized.value) === "valid") {
      const text = resolved.value !== initial ? formatPerKeyInitial(initial!) : toKeyString(initial);
      const read = text === toKeyString(initial!) ? `${text} was` : "each of these values was";
      hints.push(`With --initial ${text} the history is valid: ${read} read, but no operation wrote it.`);
    }
  }
  const rest = operations.filter((operation) => !isObservedMismatch(operation));
  if (rest.length < operations.length && recheck(rest, model) === "valid") {
    const count = operations.length - rest.length;
    const which = count === 1 ? "1 cas that failed" : `${count} cas operations that failed`;
    hints.push(
      `The verdict depends on ${which} without an error. Such a failure is taken to mean that the expected value did not match. If a cas failed for another reason, add an error to its entry.`,
    );
  }
  return hints;
}

/** Operations whose success does not depend on the state. */
const BLIND_WRITES = new Set([
  "write",
  "append",
  "add",
  "inc",
  "dec",
  "enqueue",
  "put",
  "increment",
  "decrement",
  "transfer",
]);

/**
 * Returns a hint if a `valid` verdict proves little. There are two cases:
 *
 * - No read succeeded, so any store would pass.
 * - The history has bank transfers, so any store that conserves the total balance would pass.
 */
export function findVacuity(operations: readonly Operation[]): string[] {
  if (!operations.some(observesState))
    return ["No read succeeded, so this history says nothing about the values that the store returns."];
  return operations.some(({ f }) => f === "transfer")
    ? ["Balances were not compared with the transfers, so stale reads and lost transfers are not detected."]
    : [];
}

function observesState(operation: Operation): boolean {
  const { type, f, output } = operation;
  if (type !== "ok") return isObservedMismatch(operation);
  if (f !== TRANSACTION) return !BLIND_WRITES.has(f);
  return microOperationsOf(output)?.some(([step]) => step === "r") ?? true;
}

/** Formats per-key initial values in the syntax of `--initial`, such as `x=1,y=2`. */
function formatPerKeyInitial(initial: Value): string {
  return Object.entries(initial as { readonly [key: string]: Value })
    .map(([key, value]) => `${key}=${toKeyString(value)}`)
    .join(",");
}
