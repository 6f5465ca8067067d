import type { Budget } from "../budget.ts";
import { joinTruncated } from "../describe.ts";
import type { Graph, Step } from "./graph.ts";
import type { ObservedHistory } from "./observed-history.ts";
import type { Arrow, Violation } from "./violation.ts";

/**
 * An inferred ordering edge: `from` must precede `to`. The inference has two premises: the value that `read` observed,
 * and the known fact that `since[0]` precedes `since[1]`.
 */
export interface InferredEdge {
  readonly from: number;
  readonly to: number;
  readonly read: number;
  readonly since: readonly [number, number];
}

/**
 * Explains a contradiction in an order inferred from reads, listing the operations involved and the inferences drawn
 * from them.
 */
export class Explanation {
  readonly #history: ObservedHistory;
  readonly #graph: Graph;
  /** The inferred edges, indexed by label. Each depends only on earlier ones. */
  readonly #inferredEdges: readonly InferredEdge[];

  constructor(history: ObservedHistory, graph: Graph, inferredEdges: readonly InferredEdge[]) {
    this.#history = history;
    this.#graph = graph;
    this.#inferredEdges = inferredEdges;
  }

  /** Explains a write that precedes a read of the initial value. */
  explainInitialRead(write: number, reader: number, pattern: string): Violation {
    const path = this.#graph.findPath(write, reader)!;
    return {
      pattern,
      operations: this.#involved(path),
      arrows: this.#arrows(path),
      explain: (name) =>
        `${name(reader)} misses ${name(write)}, which must come before it: its result derives from the initial value without that write.${this.#reasons(path, name)}`,
    };
  }

  /** Explains the shortest cycle through any of the given operations. */
  explainCycle(cyclic: readonly number[], pattern: string, budget: Budget): Violation {
    const path = this.#graph.findShortestCycle(cyclic, budget);
    return {
      pattern,
      operations: this.#involved(path),
      arrows: this.#arrows(path),
      explain: (name) => {
        const cycle = path.map(({ from }) => from).filter((from) => this.#isOperation(from));
        return `No order explains the reads, because the required order is a cycle: ${joinTruncated(cycle.map(name), ", then ")}, and back to the first.${this.#reasons(path, name)}`;
      },
    };
  }

  /** Returns the operations on a path, plus those that justify each of its inferred edges. */
  #involved(path: readonly Step[]): number[] {
    const operations = new Set<number>();
    const shown = new Set<number>();
    const visit = (steps: readonly Step[]): void => {
      for (const { from, to, label } of steps) {
        for (const node of [from, to]) if (this.#isOperation(node)) operations.add(node);
        if (label < 0 || shown.has(label)) continue;
        shown.add(label);
        const { read, since } = this.#inferredEdges[label]!;
        operations.add(read);
        if (since[0] === since[1]) continue;
        visit(this.#graph.findPath(since[0], since[1], (other) => other < label) ?? []);
      }
    };
    visit(path);
    return Array.from(operations);
  }

  /** Returns whether a graph node is an operation. All other nodes represent versions (the values of a key). */
  #isOperation(node: number): boolean {
    return node < this.#history.reads.length;
  }

  #arrows(path: readonly Step[]): Arrow[] {
    return this.#inferredEdgesOf(path).map(({ from, to }) => ({ from, to, kind: "write order" }));
  }

  #reasons(path: readonly Step[], name: (operation: number) => string): string {
    const reasons = this.#inferredEdgesOf(path).map(
      ({ from, to, read }) =>
        `the result of ${name(read)} puts ${from === read ? "it" : name(from)} before ${name(to)}`,
    );
    return reasons.length === 0 ? "" : ` This is because ${joinTruncated(reasons, "; ")}.`;
  }

  #inferredEdgesOf(path: readonly Step[]): InferredEdge[] {
    return path.flatMap(({ label }) => (label >= 0 ? [this.#inferredEdges[label]!] : []));
  }
}
