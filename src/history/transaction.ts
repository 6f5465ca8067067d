import { toKeyString, toCanonicalJson, type Value } from "./value.ts";

/**
 * One step of a transaction in Elle's notation. The value of a `txn` operation is a list of steps (Kingsbury & Alvaro,
 * "Elle", VLDB 2020, §6).
 *
 * - `["r", key, null]` reads a key. The completion fills in the value.
 * - `["w", key, value]` writes a register.
 * - `["append", key, element]` appends to a list.
 */
export type MicroOperation = readonly [f: "r" | "w" | "append", key: Value, value: Value];

/**
 * Callback for each step of a transaction. If `value` is a list, the step saw only its first `length` elements; the
 * array is shared between steps and may be longer. For other values, `length` is 0.
 */
export type StepVisitor = (f: MicroOperation[0], key: Value, value: Value, length: number) => void;

/** Visits the steps of a transaction's value. */
export function visitValue(value: Value, visit: StepVisitor): void {
  for (const [f, key, part] of value as unknown as readonly MicroOperation[])
    visit(f, key, part, Array.isArray(part) ? part.length : 0);
}

/** The operation name of a transaction. A transaction has no `key` of its own. */
export const TRANSACTION = "txn";

/** Returns `value` as a list of micro-operations, or undefined if it is not one. */
export function microOperationsOf(value: Value): readonly MicroOperation[] | undefined {
  return Array.isArray(value) && value.every(isMicroOperation) ? value : undefined;
}

function isMicroOperation(value: unknown): value is MicroOperation {
  return Array.isArray(value) && value.length === 3 && ["r", "w", "append"].includes(value[0] as string);
}

/** Maximum number of list elements to show. The last ones are shown, because the latest appends matter most. */
const MAX_SHOWN_ELEMENTS = 6;

/** Returns whether `value` is a transaction that contains only reads. */
export function isReadOnlyTransaction(value: Value): boolean {
  return microOperationsOf(value)?.every(([f]) => f === "r") ?? false;
}

/** Formats a transaction, such as `r x = 1 2, append y 3`. Read results appear only if `includeResults` is true. */
export function formatTransactionSteps(value: Value, includeResults: boolean): string {
  const steps = microOperationsOf(value);
  if (steps === undefined) return toCanonicalJson(value);
  return steps.map((step) => formatStep(step, includeResults)).join(", ");
}

function formatStep([f, key, value]: MicroOperation, includeResults: boolean): string {
  const label = `${f} ${toKeyString(key)}`;
  if (f !== "r") return `${label} ${toKeyString(value)}`;
  return includeResults ? `${label} = ${formatReadValue(value)}` : label;
}

function formatReadValue(value: Value): string {
  if (value === null) return "null";
  if (!Array.isArray(value)) return toKeyString(value);
  if (value.length === 0) return "[]";
  const shown = (value as readonly Value[]).slice(-MAX_SHOWN_ELEMENTS).map(toKeyString).join(" ");
  return value.length > MAX_SHOWN_ELEMENTS ? `… ${shown}` : shown;
}
