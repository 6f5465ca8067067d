import type { Operation } from "../../history/index.ts";
import { ElementNumbers, NumberSet } from "../sets/element-numbers.ts";
import { elementsOf } from "../sets/set-history.ts";

/**
 * Decides linearizability of a grow-only set in O(n log n) time, where n is the total number of elements that reads
 * returned.
 *
 * The set only grows, so sorting the reads by size nearly determines the linearization. The operations fall into a
 * sequence of groups, called blocks:
 *
 * - Reads of equal size form a block.
 * - Each block of reads is preceded by a block of the adds whose elements first appear in those reads.
 * - Adds that no read observed come last.
 *
 * For example, reads of {a} and {a, b, c} give the blocks [add a], [read {a}], [add b, add c], [read {a, b, c}].
 *
 * The order within a block does not matter. The history is linearizable if and only if both of these hold:
 *
 * - Each read contains all elements of the reads before it.
 * - The blocks respect real time: no operation completed before an operation in an earlier block was invoked.
 *
 * If an element is added several times, the add that was invoked first counts as inserting it. The other adds change
 * nothing and can take effect at any later point, so they are allowed to start late.
 */
export function decideGrowOnlySet(
  operations: readonly Operation[],
  isRead: (operation: Operation) => boolean,
): (entries: number) => boolean {
  const { reads, adds, count } = toColumns(operations, isRead);
  return (entries) => {
    const returned = reads.filter(({ completed }) => completed < entries);
    const invoked = adds.filter(
      (add) => add.invoked < entries && !(add.isFailure && add.completed < entries),
    );
    const firstSizes = findFirstSizes(returned, count);
    return firstSizes !== undefined && blocksFit(returned, invoked, firstSizes, entries);
  };
}

interface Read {
  /** The IDs of the set elements that the read returned. */
  readonly elements: NumberSet;
  readonly invoked: number;
  readonly completed: number;
}

interface Add {
  readonly element: number;
  readonly invoked: number;
  /** The index of the history entry that completes the add, or Infinity if the outcome is indeterminate. */
  readonly completed: number;
  readonly isFailure: boolean;
}

/** Interns the elements as integers so that each prefix of the history can be checked quickly. */
function toColumns(
  operations: readonly Operation[],
  isRead: (operation: Operation) => boolean,
): { reads: Read[]; adds: Add[]; count: number } {
  const numbers = new ElementNumbers();
  const reads: Read[] = [];
  const adds: Add[] = [];
  let buffer = new Int32Array(64);
  for (const operation of operations) {
    const { type, input, invokeEntry: invoked, completeEntry: completed } = operation;
    if (!isRead(operation)) {
      const known = type === "info" ? Infinity : completed;
      adds.push({ element: numbers.numberOf(input), invoked, completed: known, isFailure: type === "fail" });
    } else if (type === "ok") {
      const values = elementsOf(operation);
      if (values.length > buffer.length) buffer = new Int32Array(2 * values.length);
      for (let index = 0; index < values.length; index++) buffer[index] = numbers.numberOf(values[index]!);
      reads.push({ elements: new NumberSet(buffer, values.length), invoked, completed });
    }
  }
  return { reads, adds, count: numbers.count };
}

/**
 * Returns, for each element, the size of the smallest read that contains it, or Infinity if none does. Returns
 * undefined if the reads do not form a chain under inclusion.
 */
function findFirstSizes(reads: readonly Read[], count: number): Float64Array | undefined {
  const firstSizes = new Float64Array(count).fill(Infinity);
  const buffer = new Int32Array(count);
  let before: NumberSet | undefined;
  for (const { elements } of reads.toSorted((a, b) => a.elements.size - b.elements.size)) {
    if (before !== undefined && elements.findMissing(before) >= 0) return undefined;
    const added = elements.copyTo(buffer, before);
    for (let index = 0; index < added; index++) firstSizes[buffer[index]!] = elements.size;
    before = elements;
  }
  return firstSizes;
}

/**
 * An operation and its position in the linearization. `block` is a sort key derived from the size of the set: a read of n
 * elements gets 2n + 1, and the adds that such a read is the first to observe get 2n. Operations with the same `block`
 * can take effect in any order.
 *
 * `isDuplicate` marks an add of an element that was already added. Such an add changes nothing, so it may also take
 * effect later than `block` indicates.
 */
interface BlockOperation {
  readonly block: number;
  readonly invoked: number;
  readonly completed: number;
  readonly isDuplicate: boolean;
}

function blocksFit(
  reads: readonly Read[],
  adds: readonly Add[],
  firstSizes: Float64Array,
  entries: number,
): boolean {
  const blockOperations: BlockOperation[] = reads.map(({ elements, invoked, completed }) => {
    return { block: 2 * elements.size + 1, invoked, completed, isDuplicate: false };
  });
  const isAdded = new Uint8Array(firstSizes.length);
  for (const { element, invoked, completed } of adds) {
    const size = firstSizes[element]!;
    const isOpen = completed >= entries;
    if (size === Infinity && isOpen) continue;
    blockOperations.push({
      block: 2 * size,
      invoked,
      completed: isOpen ? Infinity : completed,
      isDuplicate: isAdded[element] === 1,
    });
    isAdded[element] = 1;
  }
  if (firstSizes.some((size, element) => size < Infinity && isAdded[element] === 0)) return false;
  return isInOrder(blockOperations.sort((a, b) => (a.block === b.block ? 0 : a.block - b.block)));
}

function isInOrder(blockOperations: readonly BlockOperation[]): boolean {
  let invokedBefore = -1;
  for (let start = 0; start < blockOperations.length;) {
    const { block } = blockOperations[start]!;
    let invokedHere = invokedBefore;
    let index = start;
    for (; index < blockOperations.length && blockOperations[index]!.block === block; index++) {
      if (blockOperations[index]!.completed < invokedBefore) return false;
      if (!blockOperations[index]!.isDuplicate)
        invokedHere = Math.max(invokedHere, blockOperations[index]!.invoked);
    }
    invokedBefore = invokedHere;
    start = index;
  }
  return true;
}
