import type { Budget } from "../../budget.ts";
import { Graph } from "../graph.ts";
import type { Inference } from "../inference.ts";
import { findEvidence } from "./evidence.ts";
import { guessOrder } from "./guess.ts";
import { PolygraphSearch } from "./polygraph-search.ts";
import { createProblem, type OrderForm, type OrderProblem } from "./problem.ts";
import { Pruning } from "./prune.ts";

/** The search steps per transaction before the first round of pruning. */
const SEARCH_STEPS = 50;

/**
 * The result of a search for an order:
 *
 * - `found`: an order exists.
 * - `running`: the budget ran out.
 * - A list of transactions: no order exists. These transactions usually have no valid order on their own either.
 */
export type OrderResult = "found" | "running" | readonly number[];

/**
 * Searches for a total order of transactions, or of their snapshots and commits if those are split, in which every read
 * observes the latest preceding commit. Serializability, snapshot isolation and prefix consistency all reduce to this
 * problem (Biswas & Enea, OOPSLA 2019, §5). Search and pruning alternate: search is fast if an order exists, and
 * pruning is fast if none does.
 */
export function findOrder(inference: Inference, form: OrderForm, budget: Budget): OrderResult {
  if (form.time !== "none") return decide(inference, form, budget).outcome;
  // Try with session order enforced first. That leaves far fewer orders to search, and most stores preserve session
  // order or nearly do.
  const childBudget = budget.child(Math.floor((budget.maxSteps - budget.steps) / 2));
  const withSessions = decide(inference, { ...form, time: "sessions" }, childBudget);
  budget.absorb(childBudget);
  if (withSessions.outcome === "found") return "found";
  return budget.exceeded?.kind === "stopped"
    ? "running"
    : decide(inference, form, budget, withSessions.order).outcome;
}

function decide(inference: Inference, form: OrderForm, budget: Budget, start?: Int32Array): SearchResult {
  const problem = createProblem(inference, form);
  const pruning = new Pruning(problem);
  let order = start;
  for (let steps = 1024 + SEARCH_STEPS * inference.transactions.length; ; steps *= 4) {
    const found = search(problem, inference, budget, steps, order);
    if (found.outcome === "found" || budget.exceeded !== undefined) return found;
    const pruned = pruning.run(budget);
    if (pruned === "impossible")
      return { outcome: findEvidence(inference, problem, pruning), order: found.order };
    if (found.outcome !== "running" || pruned === "running") return found;
    if (pruned === "done") return search(problem, inference, budget, Infinity, found.order);
    order = found.order;
  }
}

interface SearchResult {
  readonly outcome: OrderResult;
  /** The order at which the search ended. */
  readonly order: Int32Array | undefined;
}

/** Searches from the given order, or from a heuristic guess. */
function search(
  problem: OrderProblem,
  inference: Inference,
  budget: Budget,
  steps: number,
  start = guessOrder(inference, problem.form, new Graph(problem.nodes, problem.known)),
): SearchResult {
  if (start === undefined) return { outcome: [...inference.transactions.keys()], order: undefined };
  const work = new PolygraphSearch(problem, start);
  const outcome = budget.run(work, steps);
  budget.release(work);
  return { outcome: outcome === "impossible" ? work.conflictingTransactions : outcome, order: work.order };
}
