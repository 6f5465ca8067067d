import type { Interruptible } from "../../budget.ts";
import { IncrementalOrder } from "./incremental-order.ts";
import { visitChoice, type Block, type OrderProblem } from "./problem.ts";
import { Decisions } from "./decisions.ts";

/**
 * Limits how many "which comes first?" questions one `#addChoices` call gives the solver. A block (a run of consecutive
 * writes to one key) is paired with at most this many later blocks that it conflicts with.
 */
const MAX_CHOICES_PER_BLOCK = 8;

/**
 * Searches for a transaction order that solves an `OrderProblem`, by starting from a guess and repairing it.
 *
 * The writes to each key are grouped into blocks: runs of writes that must be consecutive. Two blocks of the same key
 * must not interleave. The search repeats these steps until the order is valid or proves impossible:
 *
 * 1. Find the pairs of blocks that interleave in the current order.
 * 2. Ask a SAT solver to choose, for each such pair, which block comes first.
 *
 * A correct guess has no such pairs, so it leaves the solver nothing to decide.
 */
export class PolygraphSearch implements Interruptible<"found" | "impossible"> {
  readonly #problem: OrderProblem;
  readonly #solver: ChoiceSolver;
  /**
   * For each key, its blocks (runs of consecutive writes). Each `#addChoices` call sorts them by the transaction order
   * that the solver proposes at that time.
   */
  readonly #blocks: readonly Block[][];
  readonly #size: number;
  #isPossible = true;
  #scanned = 0;

  constructor(problem: OrderProblem, guess: Int32Array) {
    this.#problem = problem;
    const order = new IncrementalOrder(guess);
    const { known } = problem;
    for (let edge = 0; edge < known.length; edge++)
      if (!order.add(known.from(edge), known.to(edge), -1)) this.#isPossible = false;
    this.#solver = new ChoiceSolver(order);
    this.#blocks = problem.blocks.map((blocks) => [...blocks]);
    this.#size = problem.blocks.reduce((sum, blocks) => sum + blocks.length, 0);
  }

  get steps(): number {
    return this.#solver.steps + this.#scanned;
  }

  get bytes(): number {
    return this.#solver.bytes;
  }

  /** All nodes of the transaction graph, in the topological order that the solver currently proposes. */
  get order(): Int32Array {
    const { position } = this.#solver.order;
    const order = new Int32Array(position.length);
    for (const [node, index] of position.entries()) order[index] = node;
    return order;
  }

  /** The transactions involved in a conflict, in ascending order. */
  get conflictingTransactions(): readonly number[] {
    const { layout } = this.#problem.form;
    const found = new Set<number>();
    for (const node of this.#solver.conflictNodes) {
      if (node < layout.nodes) found.add(layout.isSplit ? node >> 1 : node);
      else found.add(this.#problem.gateWriters[node - layout.nodes]!);
    }
    found.delete(-1);
    return [...found].sort((a, b) => a - b);
  }

  run(steps: number): "found" | "impossible" | "running" {
    if (!this.#isPossible) return "impossible";
    const end = this.steps + steps;
    while (this.steps < end) {
      const result = this.#solver.advance();
      if (result === "impossible") return result;
      if (result === "decided" && !this.#addChoices()) return "found";
    }
    return "running";
  }

  /**
   * Checks the transaction order that the solver currently proposes, and gives the solver a new choice for each problem
   * found. Returns false if there is no problem, which means that the order is valid.
   *
   * A problem is a pair of blocks (runs of consecutive writes to one key) that interleave. For example, block B
   * overwrites the key while a write or a reader of block A is still to come. The solver must then choose "A before B"
   * or "B before A".
   */
  #addChoices(): boolean {
    const { position } = this.#solver.order;
    this.#scanned += this.#size;
    let isNew = false;
    for (const blocks of this.#blocks) {
      blocks.sort((a, b) => position[a.end]! - position[b.end]!);
      for (let index = 0; index < blocks.length; index++) {
        const block = blocks[index]!;
        let until = position[block.last]!;
        for (const reader of block.readers) until = Math.max(until, position[reader]!);
        const last = Math.min(blocks.length - 1, index + MAX_CHOICES_PER_BLOCK);
        for (let next = index + 1; next <= last; next++) {
          const other = blocks[next]!;
          if (!this.#overlaps(block, until, other)) break;
          this.#solver.add([this.#toSide(block, other), this.#toSide(other, block)]);
          isNew = true;
        }
      }
    }
    return isNew;
  }

  #overlaps(block: Block, until: number, other: Block): boolean {
    const { position } = this.#solver.order;
    return (
      position[other.end]! < until ||
      (this.#problem.form.isExclusive && position[other.begin]! < position[block.last]!)
    );
  }

  #toSide(before: Block, after: Block): number[] {
    const edges: number[] = [];
    visitChoice(this.#problem.form, before, after, (from, to) => edges.push(from, to));
    return edges;
  }
}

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
  /**
   * Each true SAT literal selects a set of edges to insert into the graph. Element i is the graph's edge count before
   * the edges of the i-th assigned literal were inserted. Backtracking truncates the graph to that count.
   */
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
   * Runs one solver step: either learns from a conflict or selects an alternative for one undecided either-or
   * constraint (`Choice`). Returns `decided` if every constraint has a selection, and `impossible` if no selection
   * keeps the graph acyclic.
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

  /**
   * Guesses which of a choice's two edge sets (0 or 1) to try first. Prefers set 0 if its first edge already points
   * forward in the current topological order.
   */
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
