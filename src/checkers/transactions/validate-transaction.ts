import { microOperationsOf, type Operation, type Value } from "../../history/index.ts";
import type { ModelMismatch } from "../model.ts";

/** The effect of a transaction's writes: appending to a list or replacing a value. */
export type TransactionStyle = "list-append" | "rw-register";

const WRITES: Readonly<Record<TransactionStyle, string>> = { "list-append": "append", "rw-register": "w" };
const EXAMPLES: Readonly<Record<TransactionStyle, string>> = {
  "list-append": '[["append", "x", 1], ["r", "y", [1, 2]]]',
  "rw-register": '[["w", "x", 1], ["r", "y", 2]]',
};

/** Infers the style of a valid history from its first write. Returns the given default if there are no writes. */
export function styleOf(
  operations: readonly Operation[],
  defaultStyle: TransactionStyle = "list-append",
): TransactionStyle {
  for (const { input } of operations) {
    const write = microOperationsOf(input)?.find(([f]) => f !== "r");
    if (write !== undefined) return write[0] === "w" ? "rw-register" : "list-append";
  }
  return defaultStyle;
}

/** Returns the first format error in a transaction. Unlike in Elle, a value may be written more than once. */
export function findTransactionMismatch(
  operation: Operation,
  style: TransactionStyle,
): ModelMismatch | undefined {
  const inputMismatch = findValueMismatch(operation.input, style, false);
  if (inputMismatch !== undefined) return { part: "input", ...inputMismatch };
  if (operation.type !== "ok") return undefined;
  const outputMismatch = findValueMismatch(operation.output, style, true);
  return outputMismatch === undefined ? undefined : { part: "output", ...outputMismatch };
}

type Problem = Omit<ModelMismatch, "part">;

function findValueMismatch(value: Value, style: TransactionStyle, isResult: boolean): Problem | undefined {
  if (!isList(value)) {
    return { problem: "a transaction must be a list of micro-operations", accepted: [EXAMPLES[style]] };
  }
  for (const [index, step] of value.entries()) {
    const mismatch = findStepMismatch(step, style, isResult);
    if (mismatch === undefined) continue;
    return { ...mismatch, problem: `micro-operation ${index + 1} of this transaction: ${mismatch.problem}` };
  }
  return undefined;
}

function findStepMismatch(step: Value, style: TransactionStyle, isResult: boolean): Problem | undefined {
  const names = ["r", WRITES[style]];
  if (!isList(step) || step.length !== 3) {
    const accepted = [`["r", key, value]`, `["${WRITES[style]}", key, value]`];
    return { problem: "it must be a name, a key and a value", accepted, found: step };
  }
  const [f, , value] = step as readonly [Value, Value, Value];
  if (typeof f !== "string" || !names.includes(f)) {
    return { problem: `in a ${style} history, it must be a read or a write`, accepted: names, found: f };
  }
  if (f === "w" && value === null) {
    return {
      problem: "nil is the initial value, so a write requires another value",
      accepted: ["a value"],
      found: step,
    };
  }
  if (f === "r" && isResult && style === "list-append" && value !== null && !isList(value)) {
    return {
      problem: "a read must return a list",
      accepted: ["[1, 2]", "nil for an empty list"],
      found: value,
    };
  }
  return undefined;
}

function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}
