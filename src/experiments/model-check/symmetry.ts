import type { NodeId, NodeSpec } from "../../runtime/index.ts";
import type { Cells } from "./cells.ts";
import type { LocalSteps } from "./local-steps.ts";
import { imageKey, valueKey, type NodeImage } from "./node-image.ts";
import { growInt32Array } from "../../base/index.ts";

/** Placeholder IDs for the node being examined and for any other interchangeable node. */
const THIS = -2;
const OTHER = -3;

/**
 * Symmetry reduction. Replicas of one program that start in the same state are interchangeable: renaming them gives an
 * equivalent cluster state. This class sorts those replicas into a canonical order, so that equivalent states are
 * explored only once.
 *
 * A replica's sort key has two parts:
 *
 * - Its own state and inbox (together called a cell).
 * - Where its ID appears in the states and inboxes of the nodes that are not interchangeable, such as a coordinator.
 *
 * If interchangeable replicas never refer to each other, the reduction is optimal. Otherwise, some equivalent states
 * are explored more than once, which costs time but misses nothing.
 */
export class Symmetry {
  /** The interchangeable nodes, in order. */
  readonly #interchangeable: readonly NodeId[];
  readonly #others: readonly NodeId[];
  readonly #cells: Cells;
  readonly #locals: LocalSteps;
  readonly #specs: readonly NodeSpec[];
  /**
   * Maps each signature to an integer ID. A signature describes a node's state, a message, or a node's state together
   * with its inbox, with node IDs replaced by placeholders.
   */
  readonly #signatureIds = new Map<string, number>();
  /**
   * Caches of signatures for cells (a node's state and inbox), node states and messages. The row is the ID of the cell,
   * state or message. The column is a node.
   *
   * A signature hides node names. For example, the signature of a message from n1 says "from this node" in the column
   * for n1, and "from another node" in the column for n2.
   */
  readonly #cellSignatures: Grid;
  readonly #localSignatures: Grid;
  readonly #messageSignatures: Grid;
  readonly #permuter: CellPermuter;
  /** For each cell (a node's local state and inbox), whether it refers to an interchangeable node. */
  readonly #hasReference: Grid;
  /**
   * The sort keys of the interchangeable nodes, in the order of `#interchangeable`. Each key takes `#keyWidth`
   * integers.
   */
  readonly #keys: Int32Array;
  readonly #keyWidth: number;
  /** For each node, 1 if it can swap IDs with the preceding node without changing the state. See `findTwins`. */
  readonly #twins: Uint8Array;

  constructor(cells: Cells, locals: LocalSteps, specs: readonly NodeSpec[], start: Int32Array) {
    this.#cells = cells;
    this.#locals = locals;
    this.#specs = specs;
    const replicas = Array.from(specs.keys()).filter((node) => specs[node]!.kind === "replica");
    this.#interchangeable = largestGroup(
      replicas.filter((node) => specs[node]!.program.modelChecking?.permute !== undefined),
      (node) => {
        const self = (id: NodeId): NodeId => (id === node ? THIS : id);
        const image = permuteImage(locals, specs, cells.localOf.data[start[node]!]!, self);
        return `${specs[node]!.program.name} ${valueKey(specs[node]!.options)} ${imageKey(image)}`;
      },
    );
    this.#others = replicas.filter((node) => !this.#interchangeable.includes(node));
    const createGrid = (): Grid => new Grid(replicas.length);
    this.#cellSignatures = createGrid();
    this.#localSignatures = createGrid();
    this.#messageSignatures = createGrid();
    this.#permuter = new CellPermuter(cells, locals, specs, this.#interchangeable);
    this.#hasReference = new Grid(1);
    this.#twins = new Uint8Array(replicas.length);
    this.#keyWidth = 1 + this.#others.length;
    this.#keys = new Int32Array(this.#keyWidth * this.#interchangeable.length);
  }

  /** Canonicalizes a state in place by sorting the interchangeable nodes by key. */
  sort(vector: Int32Array): void {
    const count = this.#interchangeable.length;
    for (let position = 0; position < count; position++) this.#readKey(vector, position);
    for (let index = 1; index < count; index++) {
      let to = index;
      while (to > 0 && this.#isBefore(index, to - 1)) to--;
      if (to < index) this.#move(vector, index, to);
    }
  }

  /**
   * Finds the replicas whose steps the search can skip. For example, if swapping the IDs of n1 and n2 leaves the
   * cluster state unchanged, exploring the steps of n1 is enough. n2 is then marked as a twin.
   *
   * Call `sort` on the state first. Sorting puts equivalent replicas next to each other, and this method compares only
   * neighbors.
   */
  findTwins(vector: Int32Array): void {
    const interchangeable = this.#interchangeable;
    for (let position = 0; position < interchangeable.length; position++) this.#readKey(vector, position);
    // A node can be a twin of the previous node only if their sort keys are equal, so test that first. The keys are in
    // ascending order, so "not less than" means equal.
    for (let index = 1; index < interchangeable.length; index++)
      this.#twins[interchangeable[index]!] =
        !this.#isBefore(index - 1, index) && this.#isTwin(vector, index) ? 1 : 0;
  }

  /**
   * Returns whether the search can skip an event because it explores a mirror image of that event. For example, suppose
   * that `findTwins` found that replicas n1 and n2 can swap IDs without changing the cluster state. Events at n2, and
   * deliveries of messages from n2, are then skipped in favor of those of n1.
   */
  isTwinMove(node: NodeId, event: number): boolean {
    if (this.#twins[node] === 1) return true;
    const taken = this.#cells.events.all[event]!;
    return taken.do === "deliver" && this.#twins[taken.from] === 1;
  }

  #isTwin(vector: Int32Array, position: number): boolean {
    const node = this.#interchangeable[position]!;
    const before = this.#interchangeable[position - 1]!;
    const permuter = this.#permuter;
    return (
      permuter.move(vector[node]!, position, position - 1) === vector[before] &&
      this.#others.every(
        (other) => permuter.move(vector[other]!, position, position - 1) === vector[other],
      ) &&
      this.#interchangeable.every(
        (other) => other === node || other === before || !this.#refersToInterchangeable(vector[other]!),
      )
    );
  }

  #readKey(vector: Int32Array, position: number): void {
    const node = this.#interchangeable[position]!;
    const others = this.#others;
    const start = position * this.#keyWidth;
    this.#keys[start] = this.#cellSignature(vector[node]!, node);
    for (let at = 0; at < others.length; at++)
      this.#keys[start + 1 + at] = this.#cellSignature(vector[others[at]!]!, node);
  }

  #isBefore(position: number, other: number): boolean {
    const width = this.#keyWidth;
    for (let at = 0; at < width; at++) {
      const difference = this.#keys[position * width + at]! - this.#keys[other * width + at]!;
      if (difference !== 0) return difference < 0;
    }
    return false;
  }

  /**
   * Returns an ID for what a cell (one node's state and inbox) says about `node`, regardless of node names. For
   * example, if the cell belongs to a coordinator that holds the same information about n1 and n2, both get the same
   * result.
   *
   * To hide the names, `node` is replaced by "this node", and the other interchangeable nodes by "another node".
   */
  #cellSignature(cell: number, node: NodeId): number {
    const known = this.#cellSignatures.get(cell, node);
    if (known >= 0) return known;
    const messages = this.#cells.inboxOf(cell).map((message) => this.#messageSignature(message, node));
    const local = this.#localSignature(this.#cells.localOf.data[cell]!, node);
    const signature = this.#internSignature(`${local}:${messages.sort((a, b) => a - b).join()}`);
    this.#cellSignatures.add(cell, node, signature);
    return signature;
  }

  #localSignature(local: number, node: NodeId): number {
    const known = this.#localSignatures.get(local, node);
    if (known >= 0) return known;
    const signature = this.#internSignature(
      imageKey(permuteImage(this.#locals, this.#specs, local, (id) => this.#anonymize(id, node))),
    );
    this.#localSignatures.add(local, node, signature);
    return signature;
  }

  #messageSignature(message: number, node: NodeId): number {
    const known = this.#messageSignatures.get(message, node);
    if (known >= 0) return known;
    const { from, message: content } = this.#cells.messageAt(message);
    const signature = this.#internSignature(`${this.#anonymize(from, node)} ${valueKey(content)}`);
    this.#messageSignatures.add(message, node, signature);
    return signature;
  }

  #anonymize(id: NodeId, node: NodeId): NodeId {
    if (id === node) return THIS;
    return this.#interchangeable.includes(id) ? OTHER : id;
  }

  #internSignature(text: string): number {
    const number = this.#signatureIds.get(text) ?? this.#signatureIds.size;
    this.#signatureIds.set(text, number);
    return number;
  }

  #move(vector: Int32Array, from: number, to: number): void {
    const interchangeable = this.#interchangeable;
    for (const node of this.#others) vector[node] = this.#permuter.move(vector[node]!, from, to);
    for (let position = 0; position < interchangeable.length; position++) {
      const cell = vector[interchangeable[position]!]!;
      if ((position >= to && position <= from) || this.#refersToInterchangeable(cell))
        vector[interchangeable[position]!] = this.#permuter.move(cell, from, to);
    }
    const moved = vector[interchangeable[from]!]!;
    for (let index = from; index > to; index--)
      vector[interchangeable[index]!] = vector[interchangeable[index - 1]!]!;
    vector[interchangeable[to]!] = moved;
    const width = this.#keyWidth;
    const key = this.#keys.slice(from * width, (from + 1) * width);
    this.#keys.copyWithin((to + 1) * width, to * width, from * width);
    this.#keys.set(key, to * width);
  }

  /**
   * Returns whether a cell (one node's state and inbox) mentions the ID of any interchangeable node. A cell that
   * mentions none needs no update when `sort` swaps the IDs of other nodes.
   */
  #refersToInterchangeable(cell: number): boolean {
    const known = this.#hasReference.get(cell, 0);
    if (known >= 0) return known === 1;
    const local = this.#cells.localOf.data[cell]!;
    const anonymized = permuteImage(this.#locals, this.#specs, local, (id) => this.#anonymize(id, THIS));
    const hasReference =
      imageKey(anonymized) !== imageKey(this.#locals.images[local]!) ||
      this.#cells
        .inboxOf(cell)
        .some((message) => this.#interchangeable.includes(this.#cells.messageAt(message).from));
    this.#hasReference.add(cell, 0, hasReference ? 1 : 0);
    return hasReference;
  }
}

/** Returns the largest group of nodes with the same key. */
function largestGroup(nodes: readonly NodeId[], keyOf: (node: NodeId) => string): readonly NodeId[] {
  const groups = new Map<string, NodeId[]>();
  for (const node of nodes) groups.set(keyOf(node), [...(groups.get(keyOf(node)) ?? []), node]);
  return [...groups.values()].reduce<readonly NodeId[]>(
    (largest, group) => (group.length > largest.length ? group : largest),
    [],
  );
}

/** Returns a local state with its node IDs mapped through `to`. */
function permuteImage(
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
 * Renames the node IDs in cells (a node's local state and inbox), so that `Symmetry` can reorder the interchangeable
 * nodes. Results are memoized.
 *
 * Each renaming is one step of an insertion sort. For example, moving n3 to the front of [n1, n2, n3] renames n3 to n1,
 * n1 to n2, and n2 to n3.
 */
class CellPermuter {
  readonly #cells: Cells;
  readonly #locals: LocalSteps;
  readonly #specs: readonly NodeSpec[];
  readonly #nodes: readonly NodeId[];
  /**
   * Cached results of renaming the node IDs in a cell (a node's state together with its inbox), in a node's state
   * alone, and in a message. The row is the ID of the item, and the column is the permutation of node IDs.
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
   * Returns a node's new ID under a permutation. The permutation moves the node at position `from` to the earlier
   * position `to`, and shifts the nodes in between one position later. It is encoded as `from * nodes.length + to`.
   */
  #moveId(id: NodeId, permutation: number): NodeId {
    const position = this.#nodes.indexOf(id);
    const from = Math.floor(permutation / this.#nodes.length);
    const to = permutation % this.#nodes.length;
    if (position === from) return this.#nodes[to]!;
    return position >= to && position < from ? this.#nodes[position + 1]! : id;
  }
}

/** A table of nonnegative integers with `width` columns. Rows are allocated on demand. */
class Grid {
  readonly #width: number;
  /** Values are stored plus one, so that 0 means absent. */
  #data: Int32Array = new Int32Array(1_024);

  constructor(width: number) {
    this.#width = width;
  }

  /** Returns the integer stored at the given row and column, or -1 if there is none. */
  get(row: number, column: number): number {
    const at = row * this.#width + column;
    return at < this.#data.length ? this.#data[at]! - 1 : -1;
  }

  add(row: number, column: number, value: number): void {
    const at = row * this.#width + column;
    if (at >= this.#data.length) this.#data = growInt32Array(this.#data, 2 * at + 2);
    this.#data[at] = value + 1;
  }
}
