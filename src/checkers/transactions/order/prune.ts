import type { Budget } from "../../budget.ts";
import { KIND } from "../edge-list.ts";
import { Graph } from "../graph.ts";
import { Closure, topologicalSort } from "./closure.ts";
import { visitChoice, type Block, type OrderProblem } from "./problem.ts";

/**
 * An inferred order of two blocks (chains of consecutive writes to a key). The first `edges` edges of the graph contain
 * a path that rules out the opposite order.
 */
export interface InferredOrder {
  readonly before: Block;
  readonly after: Block;
  readonly edges: number;
}

/**
 * The pruning step of PolySI (Huang et al., VLDB 2023). If one order of two blocks (chains of consecutive writes to a
 * key) would close a cycle, the other order is added to the known edges.
 */
export class Pruning {
  readonly #problem: OrderProblem;
  /** The inference that produced each added edge. */
  readonly inferredOrders: InferredOrder[] = [];
  /**
   * If pruning found two blocks (chains of writes) that fit in neither order, holds both rejected orders. Undefined if
   * the contradiction is instead a cycle formed by several inferences of the same round.
   */
  contradiction: readonly InferredOrder[] | undefined;

  constructor(problem: OrderProblem) {
    this.#problem = problem;
  }

  /** Runs one round of pruning. Returns `more` if another round may infer more edges. */
  run(budget: Budget): "impossible" | "running" | "done" | "more" {
    const { nodes, known, blocks } = this.#problem;
    if (!budget.child(Infinity).reserveMemory(Closure.bytesFor(nodes))) return "done";
    const graph = new Graph(nodes, known);
    const order = topologicalSort(graph);
    if (order === undefined) return "impossible";
    const closure = new Closure(graph, order);
    if (!budget.spend(closure.steps)) return "running";
    const { length } = known;
    for (const keyBlocks of blocks) {
      if (!budget.spend((keyBlocks.length * keyBlocks.length) >> 5)) return "running";
      this.contradiction = this.#decide(keyBlocks, closure, length);
      if (this.contradiction !== undefined) return "impossible";
    }
    return known.length === length ? "done" : "more";
  }

  /** Infers the forced orders among one key's blocks. If a pair can go in neither order, returns both orders. */
  #decide(blocks: readonly Block[], closure: Closure, edges: number): readonly InferredOrder[] | undefined {
    const { isExclusive } = this.#problem.form;
    const positions = sortBlocks(blocks, closure.position);
    const { sorted, begin, end, last, gate } = positions;
    const isBefore = (one: number, other: number): boolean =>
      closure.has(gate[one]!, end[other]!) && (!isExclusive || closure.has(last[one]!, begin[other]!));
    // Placing `one` before `other` adds an edge to the first commit of `other` and, under snapshot isolation, an edge
    // to its first snapshot. Either edge can close a cycle.
    const isImpossible = (one: number, other: number): boolean =>
      end[other] === gate[one] ||
      closure.has(end[other]!, gate[one]!) ||
      (isExclusive && closure.has(begin[other]!, last[one]!));
    for (let one = 0; one < sorted.length; one++) {
      let next = -1;
      for (let other = one + 1; other < sorted.length; other++) {
        if (next >= 0 && isBefore(next, other)) continue;
        if (isBefore(one, other)) {
          next = other;
          continue;
        }
        const cannotPrecede = isImpossible(one, other);
        const cannotFollow = isImpossible(other, one);
        const [a, b] = [sorted[one]!, sorted[other]!];
        if (cannotPrecede && cannotFollow)
          return [
            { before: a, after: b, edges },
            { before: b, after: a, edges },
          ];
        if (cannotPrecede) this.#addOrder({ before: b, after: a, edges });
        if (!cannotFollow) continue;
        this.#addOrder({ before: a, after: b, edges });
        next = other;
      }
    }
    return undefined;
  }

  #addOrder(inferredOrder: InferredOrder): void {
    const { form, known } = this.#problem;
    visitChoice(form, inferredOrder.before, inferredOrder.after, (from, to) => {
      known.add(from, to, KIND.gate);
      this.inferredOrders.push(inferredOrder);
    });
  }
}

/** Sorts blocks by the position of their first commit and returns the positions of their nodes. */
function sortBlocks(
  blocks: readonly Block[],
  position: Int32Array,
): {
  readonly sorted: readonly Block[];
  readonly begin: Int32Array;
  readonly end: Int32Array;
  readonly last: Int32Array;
  readonly gate: Int32Array;
} {
  const sorted = blocks.toSorted((a, b) => position[a.end]! - position[b.end]!);
  return {
    sorted,
    begin: Int32Array.from(sorted, (block) => position[block.begin]!),
    end: Int32Array.from(sorted, (block) => position[block.end]!),
    last: Int32Array.from(sorted, (block) => position[block.last]!),
    gate: Int32Array.from(sorted, (block) => position[block.gate]!),
  };
}
