import { Decisions } from "./decisions.ts";
import type { IncrementalOrder } from "./incremental-order.ts";

/**
 * An either-or constraint: two alternative sets of edges (sides), one of which must be added to the graph. Each is a
 * flat list of (from, to) node pairs.
 */
export type Choice = readonly [readonly number[], readonly number[]];

const RESTART_AFTER = 100;

/**
 * Selects one of the two alternative edge sets of every `Choice` so that the graph stays acyclic. It uses
 * conflict-driven clause learning, and learns a clause from each cycle that a selection would close (as in MonoSAT:
 * Bayless et al., AAAI 2015).
 */
export class ChoiceSolver {
  readonly order: IncrementalOrder;
  /** The nodes that were involved in a conflict. */
  readonly conflictNodes = new Set<number>();
  readonly #decisions = new Decisions();
  readonly #choices: Choice[] = [];
  /** For each assigned literal whose edges have been inserted, the number of edges before the insertion. */
  readonly #lengths: number[] = [];
  #conflicts = 0;
  #restarts = 0;

  constructor(order: IncrementalOrder) {
    this.order = order;
  }

  get steps(): number {
    return this.#decisions.steps + (this.order.steps >> 2);
  }

  get bytes(): number {
    return this.#decisions.bytes + this.order.bytes;
  }

  add(choice: Choice): void {
    this.#choices.push(choice);
    this.#decisions.addVariable();
  }

  /**
   * Makes one decision. Returns `decided` if every choice is assigned and `impossible` if the problem is unsatisfiable.
   */
  advance(): "decided" | "impossible" | "running" {
    const decisions = this.#decisions;
    decisions.steps++;
    const conflict = this.#propagate();
    if (conflict !== undefined) {
      if (!decisions.learn(conflict)) return "impossible";
      this.#backtrack(decisions.trail.length - 1);
      if (++this.#conflicts >= RESTART_AFTER * luby(this.#restarts)) this.#restart();
      return "running";
    }
    const choice = decisions.findOpen();
    if (choice < 0) return "decided";
    decisions.decide(2 * choice + this.#sideByOrder(choice));
    return "running";
  }

  #restart(): void {
    this.#conflicts = 0;
    this.#restarts++;
    this.#decisions.restart();
    this.#backtrack(this.#decisions.trail.length);
  }

  /** Returns the alternative (0 or 1) whose first edge agrees with the current topological order. */
  #sideByOrder(choice: number): number {
    const [[from, to]] = this.#choices[choice]!;
    return this.order.position[from!]! < this.order.position[to!]! ? 0 : 1;
  }

  #propagate(): readonly number[] | undefined {
    const { trail } = this.#decisions;
    for (;;) {
      const conflict = this.#decisions.propagate();
      if (conflict !== undefined || this.#lengths.length === trail.length) return conflict;
      const cycle = this.#insert(trail[this.#lengths.length]!);
      if (cycle !== undefined) return cycle;
    }
  }

  #insert(literal: number): readonly number[] | undefined {
    const { order } = this;
    const { length } = order;
    const edges = this.#choices[literal >> 1]![literal & 1]!;
    for (let at = 0; at < edges.length; at += 2) {
      if (order.add(edges[at]!, edges[at + 1]!, literal)) continue;
      order.truncate(length);
      for (const node of order.cycle) this.conflictNodes.add(node);
      return [...new Set([literal, ...order.cycleLabels])].map((one) => one ^ 1);
    }
    this.#lengths.push(length);
    return undefined;
  }

  /** Removes the edges of all literals except the first `count`. */
  #backtrack(count: number): void {
    if (this.#lengths.length <= count) return;
    this.order.truncate(this.#lengths[count]!);
    this.#lengths.length = count;
  }
}

/** Returns a term of the Luby restart sequence: 1, 1, 2, 1, 1, 2, 4, ... (Luby, Sinclair & Zuckerman 1993). */
function luby(index: number): number {
  let size = 1;
  let power = 1;
  while (size < index + 1) {
    size = 2 * size + 1;
    power *= 2;
  }
  let rest = index;
  while (size - 1 !== rest) {
    size = (size - 1) >> 1;
    power /= 2;
    rest %= size;
  }
  return power;
}
