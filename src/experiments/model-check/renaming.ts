import type { NodeId, NodeSpec } from "../../runtime/index.ts";
import type { Cells } from "./cells.ts";
import { Grid } from "./grid.ts";
import type { LocalSteps } from "./local-steps.ts";
import type { NodeImage } from "./node-image.ts";

/** Returns a local state with its node IDs mapped through `to`. */
export function renamedImage(
  locals: LocalSteps,
  specs: readonly NodeSpec[],
  local: number,
  to: (id: NodeId) => NodeId,
): NodeImage {
  const image = locals.images[local]!;
  const { program } = specs[locals.nodeOf[local]!]!;
  if (!image.isUp || program.renamed === undefined) return image;
  return { ...image, state: program.renamed(image.state, to) };
}

/**
 * Permutes the node IDs in cells. Each permutation moves one interchangeable node to an earlier position and shifts the
 * nodes in between by one. Results are memoized.
 */
export class Renaming {
  readonly #cells: Cells;
  readonly #locals: LocalSteps;
  readonly #specs: readonly NodeSpec[];
  readonly #nodes: readonly NodeId[];
  /** Memo tables, by cell, local state or message, and by permutation. */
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
    const way = from * this.#nodes.length + to;
    const known = this.#movedCells.get(cell, way);
    if (known >= 0) return known;
    const messages = this.#cells.inboxOf(cell).map((message) => this.#moveMessage(message, way));
    const local = this.#moveLocal(this.#cells.localOf.data[cell]!, way);
    const next = this.#cells.numberOf(local, this.#cells.inboxes.numberOf(messages));
    this.#movedCells.add(cell, way, next);
    return next;
  }

  #moveLocal(local: number, way: number): number {
    const known = this.#movedLocals.get(local, way);
    if (known >= 0) return known;
    const image = renamedImage(this.#locals, this.#specs, local, (id) => this.#moveId(id, way));
    const next = this.#locals.numberOf(this.#moveId(this.#locals.nodeOf[local]!, way), image);
    this.#movedLocals.add(local, way, next);
    return next;
  }

  #moveMessage(message: number, way: number): number {
    const known = this.#movedMessages.get(message, way);
    if (known >= 0) return known;
    const { from, to, message: content } = this.#cells.messageAt(message);
    const next = this.#cells.events.ofMessage(this.#moveId(from, way), this.#moveId(to, way), content);
    this.#movedMessages.add(message, way, next);
    return next;
  }

  /**
   * Applies a permutation to one ID. `permutation` encodes the source and destination positions as
   * `from * nodes.length + to`.
   */
  #moveId(id: NodeId, way: number): NodeId {
    const place = this.#nodes.indexOf(id);
    const from = Math.floor(way / this.#nodes.length);
    const to = way % this.#nodes.length;
    if (place === from) return this.#nodes[to]!;
    return place >= to && place < from ? this.#nodes[place + 1]! : id;
  }
}
