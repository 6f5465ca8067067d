import type { NodeId, NodeSpec } from "../../runtime/index.ts";
import type { Cells } from "./cells.ts";
import { Grid } from "./grid.ts";
import type { LocalSteps } from "./local-steps.ts";
import type { NodeImage } from "./node-image.ts";

/** Returns a local state with its node IDs mapped through `to`. */
export function permuteImage(
  locals: LocalSteps,
  specs: readonly NodeSpec[],
  local: number,
  to: (id: NodeId) => NodeId,
): NodeImage {
  const image = locals.images[local]!;
  const { program } = specs[locals.nodeOf[local]!]!;
  if (!image.isUp || program.modelChecking?.permute === undefined) return image;
  return { ...image, state: program.modelChecking.permute(image.state, to) };
}

/**
 * Renames the node IDs in cells (a node's local state and inbox), for symmetry reduction. Each permutation moves one
 * interchangeable node to an earlier position and shifts the nodes in between by one. Results are memoized.
 */
export class CellPermuter {
  readonly #cells: Cells;
  readonly #locals: LocalSteps;
  readonly #specs: readonly NodeSpec[];
  readonly #nodes: readonly NodeId[];
  /**
   * Cached results of permuting a cell, a local state or a message. Rows are their IDs, and columns are permutations.
   */
  readonly #movedCells: Grid;
  readonly #movedLocals: Grid;
  readonly #movedMessages: Grid;

  constructor(cells: Cells, locals: LocalSteps, specs: readonly NodeSpec[], nodes: readonly NodeId[]) {
    this.#cells = cells;
    this.#locals = locals;
    this.#specs = specs;
    this.#nodes = nodes;
    const moves = nodes.length * nodes.length;
    this.#movedCells = new Grid(moves);
    this.#movedLocals = new Grid(moves);
    this.#movedMessages = new Grid(moves);
  }

  move(cell: number, from: number, to: number): number {
    const permutation = from * this.#nodes.length + to;
    const known = this.#movedCells.get(cell, permutation);
    if (known >= 0) return known;
    const messages = this.#cells.inboxOf(cell).map((message) => this.#moveMessage(message, permutation));
    const local = this.#moveLocal(this.#cells.localOf.data[cell]!, permutation);
    const next = this.#cells.numberOf(local, this.#cells.inboxes.numberOf(messages));
    this.#movedCells.add(cell, permutation, next);
    return next;
  }

  #moveLocal(local: number, permutation: number): number {
    const known = this.#movedLocals.get(local, permutation);
    if (known >= 0) return known;
    const image = permuteImage(this.#locals, this.#specs, local, (id) => this.#moveId(id, permutation));
    const next = this.#locals.numberOf(this.#moveId(this.#locals.nodeOf[local]!, permutation), image);
    this.#movedLocals.add(local, permutation, next);
    return next;
  }

  #moveMessage(message: number, permutation: number): number {
    const known = this.#movedMessages.get(message, permutation);
    if (known >= 0) return known;
    const { from, to, message: content } = this.#cells.messageAt(message);
    const next = this.#cells.events.ofMessage(
      this.#moveId(from, permutation),
      this.#moveId(to, permutation),
      content,
    );
    this.#movedMessages.add(message, permutation, next);
    return next;
  }

  /**
   * Applies a permutation to one ID. `permutation` encodes the source and destination positions as
   * `from * nodes.length + to`.
   */
  #moveId(id: NodeId, permutation: number): NodeId {
    const position = this.#nodes.indexOf(id);
    const from = Math.floor(permutation / this.#nodes.length);
    const to = permutation % this.#nodes.length;
    if (position === from) return this.#nodes[to]!;
    return position >= to && position < from ? this.#nodes[position + 1]! : id;
  }
}
