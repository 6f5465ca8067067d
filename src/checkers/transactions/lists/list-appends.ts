import { IntList } from "../../../base/index.ts";
import { visitSteps, type Operation, type Value } from "../../../history/index.ts";
import { KeyNumbers } from "../steps.ts";

/** The longest list that was read of a key: the first `length` elements of an array that may hold more. */
export interface LongestRead {
  elements: readonly Value[];
  length: number;
  /** The operation that read it; −1 when nobody read anything. */
  shownBy: number;
}

/** All appends of a history in columns, in the order of operations and their steps. Operations, keys and appends are numbers. */
export interface ListAppends {
  readonly keys: readonly string[];
  readonly keyNumbers: KeyNumbers;
  /** By append. */
  readonly operations: Int32Array;
  readonly keyOf: Int32Array;
  readonly values: readonly Value[];
  /** By key. */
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
