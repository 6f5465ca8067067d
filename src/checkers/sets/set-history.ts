import type { Operation, Value } from "../../history/index.ts";
import { Layout } from "../objects/observed-history.ts";
import { ElementNumbers, NumberSet } from "./element-numbers.ts";

/**
 * A history of grow-only sets, with elements interned as numbers. It contains the successful reads and the adds that
 * may have taken effect.
 *
 * If an element was added only once, the reads that contain it are exactly those that observed that add.
 *
 * Including an indeterminate add that never took effect causes no false violation. Such an add is the last operation of
 * its process, so no read is required to contain its element.
 */
export interface SetHistory {
  readonly layout: Layout;
  /**
   * For each read, the IDs of the elements that it returned. Each key numbers its elements separately, from 0.
   * Undefined for an add.
   */
  readonly reads: readonly (NumberSet | undefined)[];
  /** The element of each add, or -1 for a read. */
  readonly elementOf: Int32Array;
  /**
   * For each key, the index at which its elements start in the `adds` array. Element `e` of key `k` is at index
   * `startOf[k] + e`.
   */
  readonly startOf: Int32Array;
  /** The first add of each element, or -1 if it was never added. */
  readonly adds: Int32Array;
  /** For each add, the next add of the same element, or -1. */
  readonly nextDuplicate: Int32Array;
  readonly hasDuplicates: boolean;
  /** The processes that add to each key. */
  readonly writersOf: readonly (readonly number[])[];
  /** A scratch buffer that is large enough for any read's result. */
  readonly buffer: Int32Array;
  /** Returns the integer ID of an element. IDs are specific to a key, and `operation` selects the key. */
  numberOf(operation: number, element: Value): number;
}

export function toSetHistory(
  operations: readonly Operation[],
  isRead: (operation: Operation) => boolean,
): SetHistory {
  const counted = operations.filter((one) => (isRead(one) ? one.type === "ok" : one.type !== "fail"));
  const layout = new Layout(counted, (operation) => !isRead(operation));
  const numbers = Array.from({ length: layout.keys }, () => new ElementNumbers());
  const elementOf = new Int32Array(counted.length).fill(-1);
  const writers = Array.from({ length: layout.keys }, () => new Set<number>());
  let longest = 0;
  for (let index = 0; index < counted.length; index++) {
    const key = layout.key[index]!;
    if (layout.isWrite(index)) {
      elementOf[index] = numbers[key]!.numberOf(counted[index]!.input);
      writers[key]!.add(layout.process[index]!);
    } else longest = Math.max(longest, elementsOf(counted[index]!).length);
  }
  const buffer = new Int32Array(longest);
  const reads = counted.map((operation, index) =>
    layout.isWrite(index)
      ? undefined
      : toNumbers(elementsOf(operation), numbers[layout.key[index]!]!, buffer),
  );
  const startOf = new Int32Array(layout.keys + 1);
  numbers.forEach(({ count }, key) => (startOf[key + 1] = startOf[key]! + count));
  const writersOf = writers.map((some) => Array.from(some));
  return {
    layout,
    reads,
    elementOf,
    startOf,
    ...findAdds(layout, elementOf, startOf),
    writersOf,
    buffer,
    numberOf: (operation, element) => numbers[layout.key[operation]!]!.numberOf(element),
  };
}

/** Returns the elements in a read's result. */
export function elementsOf({ output }: Operation): readonly Value[] {
  return output === null ? [] : (output as readonly Value[]);
}

function toNumbers(values: readonly Value[], numbers: ElementNumbers, buffer: Int32Array): NumberSet {
  for (let index = 0; index < values.length; index++) buffer[index] = numbers.numberOf(values[index]!);
  return new NumberSet(buffer, values.length);
}

function findAdds(
  layout: Layout,
  elementOf: Int32Array,
  startOf: Int32Array,
): Pick<SetHistory, "adds" | "nextDuplicate" | "hasDuplicates"> {
  const adds = new Int32Array(startOf.at(-1)!).fill(-1);
  const nextDuplicate = new Int32Array(elementOf.length).fill(-1);
  let hasDuplicates = false;
  for (let index = elementOf.length - 1; index >= 0; index--) {
    if (elementOf[index]! < 0) continue;
    const elementIndex = startOf[layout.key[index]!]! + elementOf[index]!;
    nextDuplicate[index] = adds[elementIndex]!;
    hasDuplicates ||= adds[elementIndex]! >= 0;
    adds[elementIndex] = index;
  }
  return { adds, nextDuplicate, hasDuplicates };
}

/**
 * Returns the first add of `element`, or -1 if it was never added. Each set numbers its elements separately, so
 * `operation` (any operation on the set) identifies which set is meant.
 */
export function addOf({ layout, startOf, adds }: SetHistory, operation: number, element: number): number {
  return adds[startOf[layout.key[operation]!]! + element]!;
}

/** Returns all adds of the same element as `add`, including itself. */
export function duplicatesOf(history: SetHistory, add: number): number[] {
  const all: number[] = [];
  for (let at = addOf(history, add, history.elementOf[add]!); at >= 0; at = history.nextDuplicate[at]!)
    all.push(at);
  return all;
}
