import { withItem } from "../../base/index.ts";
import type { Budget } from "../budget.ts";
import type { ObservedHistory } from "./observed-history.ts";

/** A labeled edge. Process-order edges are implicit and do not count toward path length. */
interface Edge {
  readonly to: number;
  readonly label: number;
}

/** The label of an edge of process order. */
export const PROCESS_ORDER = -1;
/** The label of an edge from a write to a read that returned its value. */
export const READS_FROM = -2;

/**
 * A directed graph over a history's operations. Process order is built in. Callers add other edges, each with a label
 * that records its reason. Extra nodes are numbered after the operations.
 */
export class Graph {
  readonly #history: ObservedHistory;
  /** The outgoing edges of each node. Nodes without edges share one empty list. */
  readonly #edges: Edge[][];

  constructor(history: ObservedHistory, extraNodes = 0) {
    this.#history = history;
    const none: Edge[] = [];
    this.#edges = Array.from({ length: history.reads.length + extraNodes }, () => none);
  }

  add(from: number, to: number, label: number): void {
    this.#edges[from] = withItem(this.#edges[from]!, { to, label });
  }

  /** Returns the next operation of the same process, or -1. */
  nextOf(operation: number): number {
    const { process, position, byProcess } = this.#history.layout;
    if (operation >= position.length) return -1;
    return byProcess[process[operation]!]![position[operation]! + 1] ?? -1;
  }

  edgesOf(operation: number): readonly Edge[] {
    return this.#edges[operation]!;
  }

  /**
   * Sorts the nodes topologically. Nodes that are on a cycle or reachable from one are returned in `cyclic` instead of
   * `order`.
   */
  sort(): { readonly order: readonly number[]; readonly cyclic: readonly number[] } {
    const inDegrees = new Int32Array(this.#edges.length);
    const forEachSuccessor = (operation: number, visit: (to: number) => void): void => {
      for (const { to } of this.#edges[operation]!) visit(to);
      const next = this.nextOf(operation);
      if (next >= 0) visit(next);
    };
    for (let operation = 0; operation < inDegrees.length; operation++)
      forEachSuccessor(operation, (to) => inDegrees[to]!++);
    const order = Array.from(inDegrees.keys()).filter((operation) => inDegrees[operation] === 0);
    for (let at = 0; at < order.length; at++) {
      forEachSuccessor(order[at]!, (to) => {
        if (--inDegrees[to]! === 0) order.push(to);
      });
    }
    const hasCycle = order.length < inDegrees.length;
    return {
      order,
      cyclic: hasCycle ? Array.from(inDegrees.keys()).filter((node) => inDegrees[node]! > 0) : [],
    };
  }

  /**
   * Returns the path from `from` to `target` with the fewest edges, not counting process order, or undefined if there
   * is none. `allows` filters edges by label. If the two nodes are the same, the result is a cycle.
   */
  findPath(
    from: number,
    target: number,
    allows: (label: number) => boolean = () => true,
  ): Step[] | undefined {
    const cameFrom = new Map<number, Step>();
    let layer = [from];
    while (layer.length > 0) {
      const next: number[] = [];
      for (let at = 0; at < layer.length; at++) {
        const operation = layer[at]!;
        const visit = (to: number, label: number, list: number[]): boolean => {
          if (cameFrom.has(to)) return false;
          cameFrom.set(to, { from: operation, to, label });
          list.push(to);
          return to === target;
        };
        const follower = this.nextOf(operation);
        if (follower >= 0 && visit(follower, PROCESS_ORDER, layer))
          return collectPath(from, target, cameFrom);
        for (const { to, label } of this.#edges[operation]!) {
          if (allows(label) && visit(to, label, next)) return collectPath(from, target, cameFrom);
        }
      }
      layer = next;
    }
    return undefined;
  }

  /** Returns the shortest cycle through any of the given operations that can be found within the budget. */
  findShortestCycle(operations: readonly number[], budget: Budget): Step[] {
    let shortest: Step[] | undefined;
    for (const operation of operations) {
      if (shortest !== undefined && !budget.spend(operations.length)) break;
      const cycle = this.findPath(operation, operation);
      if (cycle !== undefined && (shortest === undefined || cycle.length < shortest.length)) shortest = cycle;
    }
    return shortest!;
  }
}

export interface Step {
  readonly from: number;
  readonly to: number;
  readonly label: number;
}

function collectPath(from: number, target: number, cameFrom: ReadonlyMap<number, Step>): Step[] {
  const steps: Step[] = [];
  let at = target;
  do {
    const step = cameFrom.get(at)!;
    steps.push(step);
    at = step.from;
  } while (at !== from);
  return joinProcessOrder(steps.reverse());
}

/** Merges consecutive process-order steps. */
function joinProcessOrder(steps: readonly Step[]): Step[] {
  const joined: Step[] = [];
  for (const step of steps) {
    const last = joined.at(-1);
    if (step.label === PROCESS_ORDER && last?.label === PROCESS_ORDER)
      joined[joined.length - 1] = { ...last, to: step.to };
    else joined.push(step);
  }
  return joined;
}
