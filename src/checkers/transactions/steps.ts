import {
  toKeyString,
  toCanonicalJson,
  type MicroOperation,
  type Operation,
  type Value,
} from "../../history/index.ts";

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
  /** A cache by raw key, which avoids converting keys to text. */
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

/** Wraps `value` so that it has a unique {@link identity}. The wrapper must not be exposed outside this folder. */
export function tagValue(value: Value): Value {
  return new TaggedValue(value) as unknown as Value;
}

/** Returns a map key that is equal for two values if and only if they are equal. Fast for numbers. */
export function identity(value: Value): unknown {
  if (typeof value === "number" || value instanceof TaggedValue) return value;
  return typeof value === "string" ? `"${value}` : toCanonicalJson(value);
}
