import { countLeading } from "../../../base/index.ts";
import type { Columns } from "./columns.ts";

/** A lane stores only the position of a record within its block of 2^16 records. */
const BLOCK_BITS = 16;
const BLOCK_SIZE = 1 << BLOCK_BITS;
const NO_RECORDS = new Uint16Array(0);

interface Block {
  /** The number of records of each node. */
  readonly counts: Uint32Array;
  /** The positions of each node's records, in order. Undefined until a query needs them. */
  lanes: Uint16Array[] | undefined;
}

/**
 * Indexes records by node, to find a node's next or previous event without scanning the trace. Queries stay near the
 * playhead or the pointer, so a block of records is indexed on first use, which takes less than a millisecond.
 */
export class LaneIndex {
  readonly #columns: Columns;
  readonly #nodes: number;
  readonly #blocks: Block[] = [];
  #counted = 0;

  constructor(columns: Columns, nodes: number) {
    this.#columns = columns;
    this.#nodes = nodes;
  }

  /** Counts the records appended since the last call. */
  extend(): void {
    const { node, length } = this.#columns;
    while (this.#counted < length) {
      const index = this.#counted >>> BLOCK_BITS;
      const block = (this.#blocks[index] ??= { counts: new Uint32Array(this.#nodes), lanes: undefined });
      const end = Math.min(length, (index + 1) * BLOCK_SIZE);
      for (let record = this.#counted; record < end; record++)
        if (node[record]! < this.#nodes) block.counts[node[record]!]!++;
      block.lanes = undefined;
      this.#counted = end;
    }
  }

  /** Returns the node's first record after `record`, or −1. */
  next(node: number, record: number): number {
    for (let index = this.#blockOf(record + 1); index < this.#blocks.length; index++) {
      const start = index * BLOCK_SIZE;
      const lane = this.#laneOf(node, index);
      const rank = countLeading(lane.length, (at) => start + lane[at]! <= record);
      if (rank < lane.length) return start + lane[rank]!;
    }
    return -1;
  }

  /** Returns the node's last record before `record`, or −1. */
  previous(node: number, record: number): number {
    for (let index = this.#blockOf(record - 1); index >= 0; index--) {
      const start = index * BLOCK_SIZE;
      const lane = this.#laneOf(node, index);
      const rank = countLeading(lane.length, (at) => start + lane[at]! < record);
      if (rank > 0) return start + lane[rank - 1]!;
    }
    return -1;
  }

  /** Returns the index of the block that is nearest to a record. */
  #blockOf(record: number): number {
    return Math.max(0, Math.min(record, this.#counted - 1)) >>> BLOCK_BITS;
  }

  #laneOf(node: number, index: number): Uint16Array {
    const block = this.#blocks[index];
    if (block === undefined || (block.counts[node] ?? 0) === 0) return NO_RECORDS;
    block.lanes ??= this.#buildLanes(index * BLOCK_SIZE, block.counts);
    return block.lanes[node]!;
  }

  #buildLanes(start: number, counts: Uint32Array): Uint16Array[] {
    const nodes = this.#columns.node.subarray(start, Math.min(this.#counted, start + BLOCK_SIZE));
    const lanes = Array.from(counts, (count) => new Uint16Array(count));
    const lengths = new Uint32Array(lanes.length);
    for (let position = 0; position < nodes.length; position++) {
      const node = nodes[position]!;
      if (node < lanes.length) lanes[node]![lengths[node]!++] = position;
    }
    return lanes;
  }
}
