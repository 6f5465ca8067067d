import type { Budget } from "../../budget.ts";
import type { Inference } from "../inference.ts";
import { findOrder } from "./find-order.ts";
import type { OrderForm } from "./problem.ts";
import { restrict } from "./restrict.ts";

/** The step limit for testing whether a subset is still unsatisfiable. Subsets that need more are skipped. */
const MAX_SUBSET_STEPS = 100_000;

/**
 * Finds an unsatisfiable core of a history that has no valid order. The core is usually minimal: removing any
 * transaction makes it satisfiable. `evidence` lists the transactions involved in the original refutation.
 */
export function findCore(
  inference: Inference,
  form: (transactions: number) => OrderForm,
  evidence: readonly number[],
  budget: Budget,
): Inference {
  /**
   * Returns an unsatisfiable subset of the given transactions, or undefined if none is found. Each round keeps only the
   * transactions that the previous refutation involved, until the subset stops shrinking or the search reaches its step
   * limit.
   */
  const refute = (subset: readonly number[]): readonly number[] | undefined => {
    let refuted: readonly number[] | undefined;
    for (let next = subset; refuted === undefined || next.length < refuted.length;) {
      if (budget.exceeded !== undefined) break;
      const childBudget = budget.child(MAX_SUBSET_STEPS + 100 * next.length);
      const result = findOrder(restrict(inference, next), form(next.length), childBudget);
      budget.absorb(childBudget);
      if (budget.exceeded !== undefined || typeof result === "string") break;
      refuted = next;
      next = result.map((one) => refuted![one]!);
    }
    return refuted;
  };
  const start = refute(evidence) ?? refute([...inference.transactions.keys()]);
  return start === undefined ? inference : restrict(inference, shrink(start, refute, budget));
}

/**
 * Removes transactions in chunks that grow after a success and shrink after a failure, until all remaining ones are
 * needed or the budget is exhausted.
 */
function shrink(
  start: readonly number[],
  refute: (some: readonly number[]) => readonly number[] | undefined,
  budget: Budget,
): readonly number[] {
  const needed: number[] = [];
  let open = start;
  let size = Math.ceil(open.length / 2);
  while (open.length > 0 && budget.exceeded === undefined) {
    const rest = open.slice(0, -size);
    const refuted = refute([...needed, ...rest].sort((a, b) => a - b));
    if (refuted !== undefined) {
      const remaining = new Set(refuted);
      open = rest.filter((one) => remaining.has(one));
      size = Math.min(2 * size, Math.max(1, open.length));
    } else if (size === 1) {
      needed.push(open.at(-1)!);
      open = rest;
    } else size = Math.ceil(size / 2);
  }
  return [...needed, ...open].sort((a, b) => a - b);
}
