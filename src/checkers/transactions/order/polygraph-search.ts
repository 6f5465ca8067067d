import type { Interruptible } from "../../budget.ts";
import { ChoiceSolver } from "./choice-solver.ts";
import { IncrementalOrder } from "./incremental-order.ts";
import { visitChoice, type Block, type OrderProblem } from "./problem.ts";

/**
 * The maximum number of ordering choices that one scan adds for each `Block` (a chain of consecutive writes to a key).
 */
const MAX_CHOICES_PER_BLOCK = 8;

/**
 * Solves an `OrderProblem` lazily, starting from a guessed order. The solver gets an ordering choice for two blocks
 * (chains of consecutive writes to a key) only if they overlap in the current order, so a correct guess needs no
 * choices.
 */
export class PolygraphSearch implements Interruptible<"found" | "impossible"> {
  readonly #problem: OrderProblem;
  readonly #solver: ChoiceSolver;
  /** The blocks of each key, in the order found by the last scan. */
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

  /** All nodes, in the current order. */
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

  /** Adds a choice for pairs of blocks that overlap in the current order. Returns false if there are none. */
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
