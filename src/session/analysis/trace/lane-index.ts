import { countLeading } from "../../../base/index.ts";
import { capacityFor, copyIntoLarger, type Columns } from "./columns.ts";

/** A lane stores only the position of a record within its block of 2^16 records. */
const BLOCK_BITS = 16;
const BLOCK_MASK = (1 << BLOCK_BITS) - 1;

/**
 * Indexes records by node, to find a node's next or previous event and count its events in a range without scanning the
 * trace.
 */
export class LaneIndex {
  readonly #lanes: Uint16Array[];
  readonly #lengths: number[];
  /** For each block, the lengths of the lanes at its start. */
  readonly #starts: (readonly number[])[] = [];
  #indexed = 0;

  constructor(nodes: number) {
    this.#lanes = Array.from({ length: nodes }, () => new Uint16Array(256));
    this.#lengths = new Array<number>(nodes).fill(0);
  }

  /** Indexes the records appended since the last call. */
  extend(columns: Columns): void {
    for (let index = this.#indexed; index < columns.length; index++) {
      if ((index & BLOCK_MASK) === 0) this.#starts.push(this.#lengths.slice());
      const node = columns.node[index]!;
      let lane = this.#lanes[node];
      if (lane === undefined) continue;
      const length = this.#lengths[node]!;
      if (length === lane.length)
        this.#lanes[node] = lane = copyIntoLarger(lane, new Uint16Array(capacityFor(length)));
      lane[length] = index & BLOCK_MASK;
      this.#lengths[node] = length + 1;
    }
    this.#indexed = columns.length;
  }

  /** Returns the node's first record after `index`, or −1. */
  next(node: number, index: number): number {
    const rank = this.#rank(node, index + 1);
    return rank < (this.#lengths[node] ?? 0) ? this.#recordAt(node, rank) : -1;
  }

  /** Returns the node's last record before `index`, or −1. */
  previous(node: number, index: number): number {
    const rank = this.#rank(node, index);
    return rank > 0 ? this.#recordAt(node, rank - 1) : -1;
  }

  /** Counts the node's records in [from, to). */
  count(node: number, from: number, to: number): number {
    return Math.max(0, this.#rank(node, to) - this.#rank(node, from));
  }

  /** Counts the node's records before record `index`. */
  #rank(node: number, index: number): number {
    const lane = this.#lanes[node];
    if (lane === undefined || index <= 0) return 0;
    if (index >= this.#indexed) return this.#lengths[node]!;
    const block = index >>> BLOCK_BITS;
    const start = this.#starts[block]![node]!;
    const end = (this.#starts[block + 1] ?? this.#lengths)[node]!;
    return start + countLeading(end - start, (at) => lane[start + at]! < (index & BLOCK_MASK));
  }

  #recordAt(node: number, rank: number): number {
    const block = countLeading(this.#starts.length, (at) => this.#starts[at]![node]! <= rank) - 1;
    return block * (BLOCK_MASK + 1) + this.#lanes[node]![rank]!;
  }
}
