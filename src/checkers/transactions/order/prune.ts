import type { Budget } from "../../budget.ts";
import { Graph, KIND } from "../graph.ts";
import { visitChoice, type Block, type OrderProblem } from "./problem.ts";

/**
 * An inferred order of two blocks (chains of consecutive writes to a key). `edges` is the number of edges that
 * `OrderProblem.known` had when the order was inferred. Those edges contain a path that rules out the opposite order.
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
   * Pruning appends edges to `OrderProblem.known`. For each appended edge, in the same order, this holds the inferred
   * order of writes that required the edge.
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
   * Examines each pair of write chains (blocks) on one key. If one order of a pair would close a cycle, adds the edges
   * for the opposite order. If both orders would close a cycle, stops and returns them as the contradiction.
   */
  #decide(blocks: readonly Block[], closure: Closure, edges: number): readonly InferredOrder[] | undefined {
    const { isExclusive } = this.#problem.form;
    const positions = sortBlocks(blocks, closure.position);
    const { sorted, begin, end, last, gate } = positions;
    const isBefore = (one: number, other: number): boolean =>
      closure.has(gate[one]!, end[other]!) && (!isExclusive || closure.has(last[one]!, begin[other]!));
    // Returns whether putting block `one` before block `other` would create a cycle. A block is a run of consecutive
    // writes to a key. That order needs these edges:
    // - From the last write of `one` and its readers (`gate`) to the first commit in `other`.
    // - Under snapshot isolation, also from the last commit in `one` to the first snapshot in `other`.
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
 * Sorts chains of writes (blocks) by where their first commit falls in a topological order. `position` maps each graph
 * node to its index in that order. Also returns that index for the `begin`, `end`, `last` and `gate` node of each
 * sorted chain.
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
 * The transitive closure of a DAG, stored as a triangular bit matrix. Rows and columns are in topological order, so
 * each row starts at its own position.
 */
class Closure {
  readonly position: Int32Array;
  readonly #rows: Uint32Array;
  /**
   * Locates each row of the bit matrix: the bit for column c of row r is in the 32-bit word
   * `#rows[#offsets[r] + (c >> 5)]`. The words to the left of the diagonal are always 0 and are not stored, so each
   * offset is the row's start minus the number of those words.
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
