import { countLeading } from "../../../base/index.ts";
import type { Columns } from "./columns.ts";

/**
 * Indexes records by node, to find a node's next or previous event and count its events in a range without scanning the
 * trace.
 */
export class LaneIndex {
  readonly #lanes: Uint32Array[];
  readonly #lengths: number[];
  #indexed = 0;

  constructor(nodes: number) {
    this.#lanes = Array.from({ length: nodes }, () => new Uint32Array(256));
    this.#lengths = new Array<number>(nodes).fill(0);
  }

  /** Indexes the records appended since the last call. */
  extend(columns: Columns): void {
    for (let index = this.#indexed; index < columns.length; index++) {
      const node = columns.node[index]!;
      let lane = this.#lanes[node];
      if (lane === undefined) continue;
      const length = this.#lengths[node]!;
      if (length === lane.length) {
        const wider = new Uint32Array(length * 2);
        wider.set(lane);
        this.#lanes[node] = lane = wider;
      }
      lane[length] = index;
      this.#lengths[node] = length + 1;
    }
    this.#indexed = columns.length;
  }

  /** Returns the node's first record after `index`, or −1. */
  next(node: number, index: number): number {
    const rank = this.#rank(node, index + 1);
    return rank < (this.#lengths[node] ?? 0) ? this.#lanes[node]![rank]! : -1;
  }

  /** Returns the node's last record before `index`, or −1. */
  previous(node: number, index: number): number {
    const rank = this.#rank(node, index);
    return rank > 0 ? this.#lanes[node]![rank - 1]! : -1;
  }

  /** Counts the node's records in [from, to). */
  count(node: number, from: number, to: number): number {
    return Math.max(0, this.#rank(node, to) - this.#rank(node, from));
  }

  /** Counts the node's records before record `index`. */
  #rank(node: number, index: number): number {
    const lane = this.#lanes[node];
    if (lane === undefined) return 0;
    return countLeading(this.#lengths[node]!, (at) => lane[at]! < index);
  }
}
