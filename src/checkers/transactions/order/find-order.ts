import type { Budget } from "../../budget.ts";
import { findComponents, Graph, KIND, type EdgeList } from "../graph.ts";
import { INITIAL, type Inference } from "../inference.ts";
import { guessOrder } from "./guess.ts";
import { PolygraphSearch } from "./polygraph-search.ts";
import { createProblem, type OrderForm, type OrderProblem } from "./problem.ts";
import { Pruning, type InferredOrder } from "./prune.ts";

/**
 * The number of steps, per transaction, that the first search for an order may take. If that search does not finish,
 * the checker infers more ordering edges (see `Pruning`) and tries again.
 */
const SEARCH_STEPS = 50;

/**
 * The result of a search for an order:
 *
 * - `found`: an order exists.
 * - `running`: the budget ran out.
 * - A list of transactions: no order exists, and these transactions were involved in the proof. A history of only these
 *   transactions usually has no valid order either, so the list is a starting point for a small witness.
 */
export type OrderResult = "found" | "running" | readonly number[];

/**
 * Searches for a total order of the transactions in which every read observes the latest preceding commit. For snapshot
 * isolation and prefix consistency, each transaction appears in the order twice: once for its snapshot and once for its
 * commit. Those levels and serializability all reduce to this problem (Biswas & Enea, OOPSLA 2019, §5).
 *
 * Two methods take turns:
 * - Searching for an order, which is fast if one exists.
 * - Deducing which writes must precede which (`Pruning`), which quickly reaches a contradiction if no order exists.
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
  /** The candidate order of the graph's nodes when the search stopped. A later search can start from it. */
  readonly order: Int32Array | undefined;
}

/**
 * Searches for a valid order of the transactions for at most `steps` steps. The first candidate is `start`, which
 * defaults to a heuristic guess.
 */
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

/**
 * When no valid order exists, the checker collects the transactions responsible by following the inferred write orders
 * backward from the contradiction. It stops after this many inferred orders.
 */
const MAX_TRACED_INFERENCES = 2000;
/**
 * If a block (a chain of consecutive writes to one key) has more writers than this, the evidence includes only its
 * first and last writer.
 */
const MAX_BLOCK_WRITERS = 100;

/**
 * Returns the transactions that prove that no valid order exists. `pruning` deduces which writes must precede which. It
 * must already have run into a contradiction, which this function traces back to the transactions involved.
 */
function findEvidence(inference: Inference, problem: OrderProblem, pruning: Pruning): readonly number[] {
  return new Evidence(inference, problem, pruning).find();
}

class Evidence {
  readonly #inference: Inference;
  readonly #problem: OrderProblem;
  readonly #pruning: Pruning;
  /**
   * The number of edges that `problem.known` had before pruning appended any inferred edges. It is also the index of
   * the first inferred edge.
   */
  readonly #first: number;
  readonly #transactions = new Set<number>();
  readonly #incoming: Int32Array;
  readonly #before: Int32Array;

  constructor(inference: Inference, problem: OrderProblem, pruning: Pruning) {
    this.#inference = inference;
    this.#problem = problem;
    this.#pruning = pruning;
    this.#first = problem.known.length - pruning.inferredOrders.length;
    [this.#incoming, this.#before] = linkIncoming(problem.nodes, problem.known);
  }

  find(): readonly number[] {
    const { contradiction, inferredOrders } = this.#pruning;
    const queue = new Set(contradiction);
    const follow = (edges: readonly number[]): void => {
      for (const edge of edges) if (edge >= this.#first) queue.add(inferredOrders[edge - this.#first]!);
    };
    if (contradiction === undefined) follow(this.#findCycle());
    for (const inferredOrder of queue) {
      if (queue.size > MAX_TRACED_INFERENCES) break;
      follow(this.#findPath(inferredOrder));
    }
    this.#transactions.delete(INITIAL);
    return [...this.#transactions].sort((a, b) => a - b);
  }

  #findCycle(): readonly number[] {
    const { nodes, known } = this.#problem;
    const { of, cyclic } = findComponents(new Graph(nodes, known), KIND.gate);
    const [start] = cyclic.reduce((a, b) => (b.length < a.length ? b : a)) as [number];
    let edge = this.#incoming[start]!;
    while (of[known.from(edge)] !== of[start]) edge = this.#before[edge]!;
    this.#addOverwritten(this.#transactionOf(known.from(edge)), this.#transactionOf(start));
    return [edge, ...(this.#search(start, known.from(edge), known.length) ?? [])];
  }

  /**
   * Explains why one chain of writes to a key (`before`) was inferred to precede another (`after`). Returns the edges
   * of a path in the graph of known ordering constraints. Together with this path, the opposite order would form a
   * cycle.
   */
  #findPath({ before, after, edges }: InferredOrder): readonly number[] {
    for (const { writers } of [before, after])
      for (const writer of writers.length > MAX_BLOCK_WRITERS ? [writers[0]!, writers.at(-1)!] : writers)
        this.#transactions.add(writer);
    return (
      this.#search(before.end, after.gate, edges) ??
      (before.begin === before.end ? undefined : this.#search(before.begin, after.last, edges)) ??
      []
    );
  }

  /** Returns a shortest path, searching backward from `to` and using only the first `edges` edges. */
  #search(from: number, to: number, edges: number): readonly number[] | undefined {
    const { known } = this.#problem;
    const via = new Map<number, number>([[to, -1]]);
    for (const node of via.keys()) {
      if (node === from) break;
      for (let edge = this.#incoming[node]!; edge >= 0; edge = this.#before[edge]!)
        if (edge < edges && !via.has(known.from(edge))) via.set(known.from(edge), edge);
    }
    if (!via.has(from)) return undefined;
    const path: number[] = [];
    for (let node = from; ; node = known.to(path.at(-1)!)) {
      this.#transactions.add(this.#transactionOf(node));
      if (node === to) return path;
      path.push(via.get(node)!);
      this.#addOverwritten(this.#transactionOf(node), this.#transactionOf(known.to(path.at(-1)!)));
    }
  }

  /**
   * Completes the evidence for an anti-dependency (rw edge), in which `reader` read a value that `writer` overwrote.
   * The report also needs the transaction that originally wrote that value, so this adds it to `#transactions`. It does
   * so for every key that `reader` read and `writer` wrote.
   */
  #addOverwritten(reader: number, writer: number): void {
    const { reads, writes } = this.#inference;
    for (const version of reads[reader] ?? [])
      if (writes[writer]?.some(({ key }) => key === version.key) === true)
        this.#transactions.add(version.writer);
  }

  #transactionOf(node: number): number {
    const { form, gateWriters } = this.#problem;
    const { nodes, isSplit } = form.layout;
    if (node >= nodes) return gateWriters[node - nodes]!;
    return isSplit ? node >> 1 : node;
  }
}

/**
 * Builds linked lists of incoming edges: the last edge into each node and, for each edge, the previous one with the
 * same target.
 */
function linkIncoming(nodes: number, edges: EdgeList): [last: Int32Array, before: Int32Array] {
  const last = new Int32Array(nodes).fill(-1);
  const before = new Int32Array(edges.length);
  for (let edge = 0; edge < edges.length; edge++) {
    before[edge] = last[edges.to(edge)]!;
    last[edges.to(edge)] = edge;
  }
  return [last, before];
}
