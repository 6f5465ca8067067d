import { keyText, valueText, type MicroOperation, type Operation, type Value } from "../../history/index.ts";

/** One micro-operation with its key as a number: a read with what it returned, or a write. */
export interface Step {
  readonly isRead: boolean;
  readonly key: number;
  readonly value: Value;
}

/** The steps of every transaction, made when they are asked for, and the names of the keys by their numbers. */
export interface Steps {
  readonly keys: readonly string[];
  /** By the number of an operation; of one that is not `ok` only the writes, for what it read is not known. */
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

/** Keys by numbers, in the order in which they were first asked for. */
export class KeyNumbers {
  readonly names: string[] = [];
  readonly #byText = new Map<string, number>();
  /** The same for keys as they stand, to spare them the way to text. */
  readonly #byValue = new Map<Value, number>();

  numberOf(name: Value): number {
    const known = this.#byValue.get(name);
    if (known !== undefined) return known;
    const text = keyText(name);
    const number = this.#byText.get(text) ?? this.names.push(text) - 1;
    this.#byText.set(text, number);
    if (typeof name !== "object") this.#byValue.set(name, number);
    return number;
  }
}

/** The value of one particular write. It equals no other value, and messages print it as the plain value. */
class TaggedValue {
  readonly #value: Value;

  constructor(value: Value) {
    this.#value = value;
  }

  toJSON(): Value {
    return this.#value;
  }
}

/** Returns a stand-in for `value` with an {@link identity} of its own. It must not leave this folder. */
export function tagValue(value: Value): Value {
  return new TaggedValue(value) as unknown as Value;
}

/** Equal for equal values, different for different ones; quick for numbers. */
export function identity(value: Value): unknown {
  if (typeof value === "number" || value instanceof TaggedValue) return value;
  return typeof value === "string" ? `"${value}` : valueText(value);
}
