import type { Budget } from "../../budget.ts";
import { Graph, KIND } from "../graph.ts";
import { visitChoice, type Block, type OrderProblem } from "./problem.ts";

/**
 * The conclusion that one block (a run of consecutive writes to a key) must precede another, because the opposite order
 * would create a cycle.
 *
 * `edges` is the length of `OrderProblem.known` when this conclusion was drawn. The explanation of a violation uses it
 * to look for that cycle among only the edges that existed at the time.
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
  /**
   * The reason for each edge that this class has appended to `OrderProblem.known`. Element i is the conclusion ("these
   * writes precede those writes") for which the i-th appended edge was added.
   */
  readonly inferredOrders: InferredOrder[] = [];
  /**
   * The evidence for an `impossible` result from `run`: two blocks (runs of consecutive writes to a key), A and B, that
   * cannot be ordered. It lists "A before B" and "B before A", each of which would create a cycle.
   *
   * Undefined if `run` instead found a cycle among the edges that it had already added.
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

  /**
   * Tries to infer the order of each pair of `blocks`, which are the runs of consecutive writes to one key. If "A
   * before B" would create a cycle, adds the edges for "B before A". If both orders would create a cycle, stops and
   * returns the two orders as the contradiction.
   */
  #decide(blocks: readonly Block[], closure: Closure, edges: number): readonly InferredOrder[] | undefined {
    const { isExclusive } = this.#problem.form;
    const positions = sortBlocks(blocks, closure.position);
    const { sorted, begin, end, last, gate } = positions;
    const isBefore = (one: number, other: number): boolean =>
      closure.has(gate[one]!, end[other]!) && (!isExclusive || closure.has(last[one]!, begin[other]!));
    // Returns whether ordering block `one` before block `other` would create a cycle. A block is a run of consecutive
    // writes to a key. There is a cycle if the graph already says either of the following:
    // - `other` commits its first write before the last write of `one`, or before a read of that write.
    // - Under snapshot isolation only: `other` takes its first snapshot before the last commit of `one`.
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

/**
 * Sorts blocks (runs of consecutive writes to a key) by their first commit, in a topological order. `position` maps
 * each graph node to its index in that order.
 *
 * The result also has these indexes for each sorted block:
 *
 * - `begin`, `end`: the start and the commit of its first writer.
 * - `last`: the commit of its last writer.
 * - `gate`: the node that follows its last write and all reads of that write.
 */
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

/** Returns a topological order, or undefined if the graph has a cycle (Kahn, CACM 1962). */
function topologicalSort({ nodes, starts, targets }: Graph): Int32Array | undefined {
  const inDegrees = new Int32Array(nodes);
  for (const target of targets) inDegrees[target]!++;
  const order = new Int32Array(nodes);
  let length = 0;
  for (let node = 0; node < nodes; node++) if (inDegrees[node] === 0) order[length++] = node;
  for (let index = 0; index < length; index++) {
    const node = order[index]!;
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++)
      if (--inDegrees[targets[edge]!]! === 0) order[length++] = targets[edge]!;
  }
  return length === nodes ? order : undefined;
}

/**
 * The transitive closure of a DAG, stored as a bit matrix. Nodes are numbered in topological order, so node 5 can reach
 * only nodes 6 and up. Only the upper triangle of the matrix is therefore stored.
 */
class Closure {
  readonly position: Int32Array;
  readonly #rows: Uint32Array;
  /**
   * Locates each row of the bit matrix: the bit for column c of row r is in the 32-bit word
   * `#rows[#offsets[r] + (c >> 5)]`.
   *
   * Words to the left of the diagonal are always 0 and are not stored, and the offset compensates for them. For
   * example, row 64 omits 2 words, so if it is stored from index 500, its offset is 498.
   */
  readonly #offsets: Int32Array;
  /**
   * The work done to build the closure, in budget steps. Merging sixteen 32-bit words of the bit matrix counts as one
   * step, because it takes about as long as a search step.
   */
  readonly steps: number;

  constructor(graph: Graph, order: Int32Array) {
    const { nodes } = graph;
    const words = (nodes + 31) >> 5;
    this.position = new Int32Array(nodes);
    this.#offsets = new Int32Array(nodes);
    let size = 0;
    for (let index = 0; index < nodes; index++) {
      this.position[order[index]!] = index;
      this.#offsets[index] = size - (index >> 5);
      size += words - (index >> 5);
    }
    this.#rows = new Uint32Array(size);
    let steps = 0;
    for (let rowIndex = nodes - 1; rowIndex >= 0; rowIndex--)
      steps += this.#fill(graph, order[rowIndex]!, words);
    this.steps = steps;
  }

  /** Returns the memory needed for the closure of a graph with the given number of nodes. */
  static bytesFor(nodes: number): number {
    return (nodes * nodes) / 16 + 8 * nodes;
  }

  /**
   * Returns whether there is a path from one node to another. `from` and `to` are the nodes' indexes in the topological
   * order.
   */
  has(from: number, to: number): boolean {
    return to > from && (this.#rows[this.#offsets[from]! + (to >> 5)]! & (1 << (to & 31))) !== 0;
  }

  #fill({ starts, targets }: Graph, node: number, words: number): number {
    const rows = this.#rows;
    const row = this.#offsets[this.position[node]!]!;
    const next = Int32Array.from(
      targets.subarray(starts[node], starts[node + 1]),
      (target) => this.position[target]!,
    ).sort();
    let steps = 1;
    for (const index of next) {
      const first = index >> 5;
      const bit = 1 << (index & 31);
      if ((rows[row + first]! & bit) !== 0) continue;
      const other = this.#offsets[index]!;
      for (let word = first; word < words; word++) rows[row + word]! |= rows[other + word]!;
      rows[row + first]! |= bit;
      steps += 1 + ((words - first) >> 4);
    }
    return steps;
  }
}
