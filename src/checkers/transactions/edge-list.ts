/** The kinds of dependency edges, as bits that can be combined into a mask. */
export const KIND = {
  /** The second transaction wrote a later version of a key that the first wrote. */
  ww: 1,
  /** The second transaction read a version that the first wrote. */
  wr: 2,
  /** The second transaction overwrote a version that the first read. */
  rw: 4,
  /** The same process ran the first transaction and then the second. */
  process: 8,
  /** The first transaction ended before the second began. */
  realTime: 16,
  /**
   * An edge from a gate to one of its targets. A gate is an intermediate node that replaces many edges of one kind. See
   * `buildGraph`.
   */
  gate: 32,
} as const;

/** A growable list of edges in insertion order, stored as three integers each. */
export class EdgeList {
  #cells = new Int32Array(3 * 1024);
  length = 0;

  add(from: number, to: number, kind: number): void {
    const at = 3 * this.length++;
    if (at === this.#cells.length) {
      const cells = new Int32Array(2 * at);
      cells.set(this.#cells);
      this.#cells = cells;
    }
    this.#cells[at] = from;
    this.#cells[at + 1] = to;
    this.#cells[at + 2] = kind;
  }

  from(edge: number): number {
    return this.#cells[3 * edge]!;
  }

  to(edge: number): number {
    return this.#cells[3 * edge + 1]!;
  }

  kind(edge: number): number {
    return this.#cells[3 * edge + 2]!;
  }

  get bytes(): number {
    return this.#cells.byteLength;
  }
}
