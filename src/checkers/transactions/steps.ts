import {
  microOperationsOf,
  toCanonicalJson,
  toKeyString,
  type MicroOperation,
  type Operation,
  type Value,
} from "../../history/index.ts";
import type { ModelMismatch } from "../model.ts";

/** A micro-operation with an interned key: a read and its result, or a write. */
export interface Step {
  readonly isRead: boolean;
  readonly key: number;
  readonly value: Value;
}

/** The steps of every transaction, built on demand, and the key names by number. */
export interface Steps {
  readonly keys: readonly string[];
  /**
   * Returns the steps of an operation. If it is not `ok`, its read results are unknown and only its writes are
   * returned.
   */
  readonly of: (operation: number) => readonly Step[];
}

export function readSteps(operations: readonly Operation[]): Steps {
  const keys = new KeyNumbers();
  for (const operation of operations) for (const [, key] of microOperations(operation)) keys.numberOf(key);
  return {
    keys: keys.names,
    of: (index) => {
      const operation = operations[index]!;
      const isOk = operation.type === "ok";
      const found: Step[] = [];
      for (const [f, key, value] of microOperations(operation))
        if (f !== "r" || isOk) found.push({ isRead: f === "r", key: keys.numberOf(key), value });
      return found;
    },
  };
}

function microOperations(operation: Operation): readonly MicroOperation[] {
  return (operation.type === "ok"
    ? operation.output
    : operation.input) as unknown as readonly MicroOperation[];
}

/** Interns keys as numbers, in order of first use. */
export class KeyNumbers {
  readonly names: string[] = [];
  readonly #byText = new Map<string, number>();
  /**
   * Maps a key, as it appears in the history, to its number. This cache saves converting the key to a string for
   * `#byText` on every lookup. Keys that are objects or lists are not cached.
   */
  readonly #byValue = new Map<Value, number>();

  numberOf(name: Value): number {
    const known = this.#byValue.get(name);
    if (known !== undefined) return known;
    const text = toKeyString(name);
    const number = this.#byText.get(text) ?? this.names.push(text) - 1;
    this.#byText.set(text, number);
    if (typeof name !== "object") this.#byValue.set(name, number);
    return number;
  }
}

/**
 * A value tagged with the write that produced it. It equals no other value, even an identical one from another write.
 * Messages print it as the plain value.
 */
class TaggedValue {
  readonly #value: Value;

  constructor(value: Value) {
    this.#value = value;
  }

  toJSON(): Value {
    return this.#value;
  }
}

/**
 * Wraps `value` so that the checkers treat it as different from every other value, including an equal value from
 * another write. This makes each write identifiable when a history writes the same value twice. The wrapper must not be
 * exposed outside this folder.
 */
export function tagValue(value: Value): Value {
  return new TaggedValue(value) as unknown as Value;
}

/** Returns a map key that is equal for two values if and only if they are equal. Fast for numbers. */
export function identity(value: Value): unknown {
  if (typeof value === "number" || value instanceof TaggedValue) return value;
  return typeof value === "string" ? `"${value}` : toCanonicalJson(value);
}

/** The kind of transactional workload, as in Elle. Writes either append to lists or replace register values. */
export type TransactionStyle = "list-append" | "rw-register";

const WRITES: Readonly<Record<TransactionStyle, string>> = { "list-append": "append", "rw-register": "w" };
const EXAMPLES: Readonly<Record<TransactionStyle, string>> = {
  "list-append": '[["append", "x", 1], ["r", "y", [1, 2]]]',
  "rw-register": '[["w", "x", 1], ["r", "y", 2]]',
};

/**
 * Infers whether a valid history is a list-append or a register workload from its first write. Returns `defaultStyle`
 * if there are no writes.
 */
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
    return { problem: "expected a list of three items (operation, key, value)", accepted, found: step };
  }
  const [f, , value] = step as readonly [Value, Value, Value];
  if (typeof f !== "string" || !names.includes(f)) {
    return { problem: `in a ${style} history, it must be a read or a write`, accepted: names, found: f };
  }
  if (f === "w" && value === null) {
    return {
      problem: "nil is reserved for the initial value, so a write requires a non-nil value",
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
