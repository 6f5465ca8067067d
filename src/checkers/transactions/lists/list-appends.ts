import { IntList } from "../../../base/index.ts";
import { visitSteps, type Operation, type Value } from "../../../history/index.ts";
import { KeyNumbers } from "../steps.ts";

/** The longest list read from a key: the first `length` entries of `elements`, which may be longer. */
export interface LongestRead {
  elements: readonly Value[];
  length: number;
  /** The operation that read the list, or -1 if no element was read. */
  shownBy: number;
}

/**
 * All appends in a history, stored in columns in operation and step order. Operations, keys and appends are identified
 * by number.
 */
export interface ListAppends {
  readonly keys: readonly string[];
  readonly keyNumbers: KeyNumbers;
  /** The operation, key and value of each append. */
  readonly operations: Int32Array;
  readonly keyOf: Int32Array;
  readonly values: readonly Value[];
  /** The longest read of each key. */
  readonly longest: readonly LongestRead[];
}

export function collectAppends(operations: readonly Operation[]): ListAppends {
  const keyNumbers = new KeyNumbers();
  const operationOf = new IntList();
  const keyOf = new IntList();
  const values: Value[] = [];
  const longest: LongestRead[] = [];
  for (const [number, operation] of operations.entries()) {
    const isOk = operation.type === "ok";
    visitSteps(operation, (f, name, value, length) => {
      const key = keyNumbers.numberOf(name);
      const known = (longest[key] ??= { elements: [], length: 0, shownBy: -1 });
      if (f !== "r") {
        operationOf.push(number);
        keyOf.push(key);
        values.push(value);
      } else if (isOk && length > known.length) {
        known.elements = value as readonly Value[];
        known.length = length;
        known.shownBy = number;
      }
    });
  }
  return {
    keys: keyNumbers.names,
    keyNumbers,
    operations: operationOf.data.subarray(0, operationOf.length),
    keyOf: keyOf.data.subarray(0, keyOf.length),
    values,
    longest,
  };
}
