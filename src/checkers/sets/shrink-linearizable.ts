import type { Operation } from "../../history/index.ts";
import type { Budget } from "../budget.ts";
import { decideGrowOnlySet } from "../models/grow-only-set.ts";
import type { Violation } from "../objects/violation.ts";
import type { FindSetViolation } from "./choices.ts";
import { toSetHistory } from "./set-history.ts";
import { shrinkSets } from "./shrink-sets.ts";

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
