import type { Budget } from "../../budget.ts";
import { Graph } from "../graph.ts";
import type { Inference } from "../inference.ts";
import { findEvidence } from "./evidence.ts";
import { guessOrder } from "./guess.ts";
import { PolygraphSearch } from "./polygraph-search.ts";
import { createProblem, type OrderForm, type OrderProblem } from "./problem.ts";
import { Pruning } from "./prune.ts";

/** A search takes so many steps for each transaction before more is concluded. */
const SEARCH_STEPS = 50;

/** `found`, `running` when the budget ran out, or transactions of which most often these alone have no order. */
export type OrderAnswer = "found" | "running" | readonly number[];

/**
 * Is there one order of all transactions (of their snapshots and commits, where those are two) in which every read sees the last
 * commit before it? That is what serializability, snapshot isolation and prefix consistency come down to (Biswas & Enea, OOPSLA
 * 2019, §5). Searching and concluding take turns: the one is quick where there is an order, the other where there is none.
 */
export function findOrder(inference: Inference, form: OrderForm, budget: Budget): OrderAnswer {
  if (form.time !== "none") return decide(inference, form, budget).answer;
  // There are far fewer orders that keep sessions, and most stores keep them, or nearly.
  const share = budget.aside(Math.floor((budget.maxSteps - budget.steps) / 2));
  const strong = decide(inference, { ...form, time: "sessions" }, share);
  budget.absorb(share);
  if (strong.answer === "found") return "found";
  return budget.exceeded?.kind === "stopped"
    ? "running"
    : decide(inference, form, budget, strong.order).answer;
}

function decide(inference: Inference, form: OrderForm, budget: Budget, start?: Int32Array): Found {
  const problem = createProblem(inference, form);
  const pruning = new Pruning(problem);
  let order = start;
  for (let steps = 1024 + SEARCH_STEPS * inference.transactions.length; ; steps *= 4) {
    const found = search(problem, inference, budget, steps, order);
    if (found.answer === "found" || budget.exceeded !== undefined) return found;
    const pruned = pruning.run(budget);
    if (pruned === "impossible")
      return { answer: findEvidence(inference, problem, pruning), order: found.order };
    if (found.answer !== "running" || pruned === "running") return found;
    if (pruned === "done") return search(problem, inference, budget, Infinity, found.order);
    order = found.order;
  }
}

interface Found {
  readonly answer: OrderAnswer;
  /** The order at which the search ended. */
  readonly order: Int32Array | undefined;
}

/** Searches from this order on, or from a guess. */
function search(
  problem: OrderProblem,
  inference: Inference,
  budget: Budget,
  steps: number,
  start = guessOrder(inference, problem.form, new Graph(problem.nodes, problem.known)),
): Found {
  if (start === undefined) return { answer: [...inference.transactions.keys()], order: undefined };
  const work = new PolygraphSearch(problem, start);
  const answer = budget.run(work, steps);
  budget.release(work);
  return { answer: answer === "impossible" ? work.contradicted : answer, order: work.order };
}
