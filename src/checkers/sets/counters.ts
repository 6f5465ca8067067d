import type { Operation } from "../../history/index.ts";
import type { Budget } from "../budget.ts";
import type { FindSetViolation } from "./choices.ts";
import { toSetHistory, type SetHistory } from "./set-history.ts";

interface Counter {
  /** Returns the amount that an operation adds, or undefined for a read. */
  amountOf(operation: Operation): number | undefined;
  initialOf(key: string | undefined): number;
}

/**
 * Search limits. `MAX_ADDS` bounds the number of adds to one key, because all their subsets are enumerated.
 * `MAX_ATTEMPTS` bounds the number of candidate histories checked.
 */
const MAX_ADDS = 12;
const MAX_ATTEMPTS = 5_000;

/**
 * Checks a counter against a consistency level by reusing the checker for sets, `find`.
 *
 * Each add is treated as inserting a unique element into a set. For each read, the function guesses which adds the read
 * observed. For example, after adds of 1, 2 and 3, a read of 3 observed either {1, 2} or {3}. The counter satisfies the
 * level if some combination of guesses passes the set checker.
 *
 * The search guesses for one read at a time and backtracks at the first violation. Returns undefined if there are too
 * many combinations to try.
 */
export function isCounterConsistent(
  operations: readonly Operation[],
  counter: Counter,
  find: FindSetViolation,
  budget: Budget,
): boolean | undefined {
  const adds = operations.filter((one) => counter.amountOf(one) !== undefined && one.type !== "fail");
  const reads = operations.filter((one) => counter.amountOf(one) === undefined && one.type === "ok");
  const assignedReads: Operation[] = [];
  let tried = 0;
  const isPossible = (): boolean | undefined => {
    const read = reads[assignedReads.length];
    if (read === undefined) return true;
    const all = adds.filter(({ key }) => key === read.key);
    if (all.length > MAX_ADDS) return undefined;
    for (const subset of subsetsOf(all, read, counter)) {
      if (++tried > MAX_ATTEMPTS || !budget.spend(operations.length)) return undefined;
      assignedReads.push({ ...read, output: subset.map(({ index }) => index) });
      const isValid = find(toHistory(adds, assignedReads), budget) === undefined;
      // Finding no violation proves nothing if the budget ran out during the check, so report the verdict as unknown.
      if (isValid && budget.exceeded !== undefined) return undefined;
      const result = isValid ? isPossible() : false;
      if (result !== false) return result;
      assignedReads.pop();
    }
    return false;
  };
  return isPossible();
}

/**
 * Converts counter operations to a history of a set, so that the set checkers can run on it. Each add inserts its own
 * operation index as the element. Each read must already list, as its output, the indexes of the adds that it observed.
 */
function toHistory(adds: readonly Operation[], reads: readonly Operation[]): SetHistory {
  const elements = adds.map((add): Operation => ({ ...add, input: add.index }));
  const isRead = new Set(reads);
  return toSetHistory(
    [...elements, ...reads].sort((a, b) => a.index - b.index),
    (one) => isRead.has(one),
  );
}

/**
 * Returns the subsets of adds that sum to the read's result, most likely first. An up-to-date replica would have
 * observed roughly the adds invoked before the read completed, so subsets that differ least from that set come first.
 */
function subsetsOf(adds: readonly Operation[], read: Operation, counter: Counter): Operation[][] {
  const sum = (typeof read.output === "number" ? read.output : 0) - counter.initialOf(read.key);
  const amounts = adds.map((add) => counter.amountOf(add)!);
  const likely = adds.reduce(
    (bits, add, at) => bits | (add.invokeEntry < read.completeEntry ? 1 << at : 0),
    0,
  );
  const found: number[] = [];
  for (let bits = 0; bits < 1 << adds.length; bits++) {
    let total = 0;
    for (let at = 0; at < adds.length; at++) if (((bits >> at) & 1) === 1) total += amounts[at]!;
    if (total === sum) found.push(bits);
  }
  found.sort((a, b) => countBits(a ^ likely) - countBits(b ^ likely));
  return found.map((bits) => adds.filter((_, at) => ((bits >> at) & 1) === 1));
}

function countBits(bits: number): number {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count++;
  return count;
}
