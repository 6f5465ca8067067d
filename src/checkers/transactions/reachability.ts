import type { ExplainedDependency } from "./explain.ts";

/** An edge of a growing DAG, with the dependency that it represents, if any. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly dependency: ExplainedDependency | undefined;
}

/** The incremental transitive closure of a DAG, stored as a bit matrix. */
export class Reachability {
  readonly #words: number;
  readonly #rows: Uint32Array;
  readonly #nodes: number;
  readonly arrows: Arrow[] = [];
  /** The work done. Sixteen words count as one step, because they take about as long as a search step. */
  steps = 0;

  constructor(nodes: number) {
    this.#nodes = nodes;
    this.#words = (nodes + 31) >> 5;
    this.#rows = new Uint32Array(nodes * this.#words);
  }

  reaches(from: number, to: number): boolean {
    return (this.#rows[from * this.#words + (to >> 5)]! & (1 << (to & 31))) !== 0;
  }

  /** Adds an edge unless it is already implied, and returns whether it was added. The edge must not close a cycle. */
  add(arrow: Arrow): boolean {
    const { from, to } = arrow;
    if (this.reaches(from, to)) return false;
    this.arrows.push(arrow);
    for (let node = 0; node < this.#nodes; node++) {
      if ((node === from || this.reaches(node, from)) && !this.reaches(node, to)) this.#include(node, to);
    }
    return true;
  }

  /** Adds a batch of edges to an empty graph. The edges must be acyclic. */
  addAll(arrows: readonly Arrow[]): void {
    const outgoing = Array.from({ length: this.#nodes }, (): number[] => []);
    const incoming = new Int32Array(this.#nodes);
    for (const { from, to } of arrows) {
      outgoing[from]!.push(to);
      incoming[to]!++;
    }
    for (const arrow of arrows) this.arrows.push(arrow);
    const order = [...incoming.keys()].filter((node) => incoming[node] === 0);
    for (const node of order) {
      for (const next of outgoing[node]!) if (--incoming[next]! === 0) order.push(next);
    }
    for (const node of order.reverse()) {
      for (const next of outgoing[node]!) if (!this.reaches(node, next)) this.#include(node, next);
    }
  }

  /** Returns a shortest path that uses only the first `arrows` edges. Such a path must exist. */
  shortestPath(from: number, to: number, arrows = this.arrows.length): Arrow[] {
    const outgoing = new Map<number, Arrow[]>();
    for (const arrow of this.arrows.slice(0, arrows)) {
      const known = outgoing.get(arrow.from);
      if (known === undefined) outgoing.set(arrow.from, [arrow]);
      else known.push(arrow);
    }
    const via = new Map<number, Arrow>();
    const queue = [from];
    for (const node of queue) {
      for (const arrow of outgoing.get(node) ?? []) {
        if (arrow.to === from || via.has(arrow.to)) continue;
        via.set(arrow.to, arrow);
        queue.push(arrow.to);
      }
    }
    const path: Arrow[] = [];
    for (let node = to; node !== from;) {
      const arrow = via.get(node)!;
      path.push(arrow);
      node = arrow.from;
    }
    return path.reverse();
  }

  #include(node: number, target: number): void {
    const row = node * this.#words;
    const other = target * this.#words;
    for (let word = 0; word < this.#words; word++) this.#rows[row + word]! |= this.#rows[other + word]!;
    this.#rows[row + (target >> 5)]! |= 1 << (target & 31);
    this.steps += 1 + (this.#words >> 4);
  }
}
