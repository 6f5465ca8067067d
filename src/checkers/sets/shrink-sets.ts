import type { Operation } from "../../history/index.ts";
import type { Budget } from "../budget.ts";
import type { Violation } from "../objects/violation.ts";
import type { FindSetViolation } from "./choices.ts";
import { addOf, duplicatesOf, elementsOf, toSetHistory, type SetHistory } from "./set-history.ts";
import { decideGrowOnlySet } from "../models/grow-only-set.ts";

export interface ShrunkSetViolation {
  readonly history: SetHistory;
  readonly violation: Violation;
}

type IsRead = (operation: Operation) => boolean;

/** The step limit for shrinking. */
const MAX_STEPS = 3_000_000;

/**
 * Shrinks a violating set history. It first removes every operation that the violation does not mention. It then tries
 * removing runs of consecutive operations, and keeps each removal after which a violation remains. The run length
 * starts at half of the remaining operations and is halved down to 1.
 *
 * Returns undefined if the mentioned operations alone do not reproduce a violation.
 */
export function shrinkSets(
  whole: SetHistory,
  found: Violation,
  find: FindSetViolation,
  isRead: IsRead,
  budget: Budget,
): ShrunkSetViolation | undefined {
  const childBudget = budget.child(MAX_STEPS);
  const attempt = (history: SetHistory, retained: readonly number[]): ShrunkSetViolation | undefined => {
    const part = restrict(history, retained, isRead);
    if (!childBudget.spend(part.reads.length)) return undefined;
    const violation = find(part, childBudget);
    return violation === undefined || violation === "unknown" ? undefined : { history: part, violation };
  };
  let shrunk = attempt(whole, found.operations);
  if (shrunk === undefined) return undefined;
  for (let size = shrunk.history.reads.length >> 1; size >= 1; size >>= 1) {
    for (let end = shrunk.history.reads.length; end > 0 && childBudget.exceeded === undefined; end -= size) {
      const all = Array.from(shrunk.history.reads.keys());
      const rest = [...all.slice(0, Math.max(0, end - size)), ...all.slice(end)];
      const smaller = attempt(shrunk.history, rest);
      if (smaller !== undefined && smaller.history.reads.length < all.length) shrunk = smaller;
      end = Math.min(end, shrunk.history.reads.length + size);
    }
  }
  return shrunk;
}

/**
 * Restricts a history to a subset of its operations. When an add is removed, its element is also deleted from all read
 * results, so that the removal does not create a false violation. An element with several adds retains all of them or
 * none.
 */
function restrict(history: SetHistory, retained: readonly number[], isRead: IsRead): SetHistory {
  const wanted = new Set(retained);
  for (const operation of retained)
    if (history.layout.isWrite(operation) && duplicatesOf(history, operation).some((add) => !wanted.has(add)))
      wanted.delete(operation);
  const operations = Array.from(wanted)
    .sort((a, b) => a - b)
    .map((operation) => withoutRemovedElements(history, operation, wanted));
  return toSetHistory(operations, isRead);
}

function withoutRemovedElements(history: SetHistory, read: number, wanted: ReadonlySet<number>): Operation {
  const operation = history.layout.operations[read]!;
  if (history.reads[read] === undefined) return operation;
  const output = elementsOf(operation).filter((value) => {
    const add = addOf(history, read, history.numberOf(read, value));
    return add < 0 || wanted.has(add);
  });
  return { ...operation, output };
}

/** The lengths of the history suffixes to try, in order, until a suffix contains the violation. */
const SHRINK_WINDOWS = [100, 1_000, 10_000, Infinity];

/**
 * Shrinks a non-linearizable history of one set to a small subset that is still not linearizable. Returns undefined if
 * the budget is exhausted.
 */
export function shrinkLinearizable(
  operations: readonly Operation[],
  isRead: (operation: Operation) => boolean,
  budget: Budget,
): readonly Operation[] | undefined {
  const find: FindSetViolation = ({ layout }) =>
    decideGrowOnlySet(layout.operations, isRead)(Infinity) ? undefined : NO_ORDER;
  const history = toSetHistory(operations, isRead);
  const all = Array.from(history.layout.operations.keys());
  for (const count of SHRINK_WINDOWS) {
    const named = { ...NO_ORDER, operations: all.slice(-count) };
    const shrunk = shrinkSets(history, named, find, isRead, budget);
    if (shrunk === undefined) continue;
    const retained = new Set(shrunk.history.layout.operations.map(({ index }) => index));
    return operations.filter(({ index }) => retained.has(index));
  }
  return undefined;
}

const NO_ORDER: Violation = { pattern: "", operations: [], arrows: [], explain: () => "" };
