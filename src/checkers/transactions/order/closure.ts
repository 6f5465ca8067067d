import type { Graph } from "../graph.ts";

/** Returns a topological order, or undefined if the graph has a cycle (Kahn, CACM 1962). */
export function topologicalSort({ nodes, starts, targets }: Graph): Int32Array | undefined {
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
export class Closure {
  readonly position: Int32Array;
  readonly #rows: Uint32Array;
  /**
   * For each row, its start in `#rows` minus the number of leading words that the triangular layout omits. Word w of
   * the row is then at this offset plus w.
   */
  readonly #offsets: Int32Array;
  /** The work done. Sixteen words count as one step, because they take about as long as a search step. */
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

  /** Returns whether there is a path between the nodes at two positions. */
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
