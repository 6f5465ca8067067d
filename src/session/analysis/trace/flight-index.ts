import { rank, type Columns } from "./columns.ts";
import { isMessage } from "../../../runtime/index.ts";
import { NO_CAUSE } from "../../../kernel/index.ts";

/** Records are grouped in blocks of 2^10. */
const BLOCK_BITS = 10;

/**
 * Finds the messages in flight at any record: those sent at or before it and delivered or dropped after it.
 *
 * The index is an interval tree over blocks of records. A message that crosses a block boundary is stored once, in the
 * smallest aligned group of blocks that contains its whole flight. Level 1 has groups of two blocks, level 2 groups of
 * four, and so on. A query scans the rest of its own block and one list per level, so its cost depends on the number of
 * messages in flight, not on the length of the run.
 */
export class FlightIndex {
  /**
   * The nodes of the interval tree, by level. The trace is divided into blocks of 1,024 records. Each tree node in
   * `#levels[0]` covers 2 consecutive blocks, each in `#levels[1]` covers 4, and so on.
   *
   * A message is stored in the smallest tree node that covers both its send and its delivery or drop. Each tree node is
   * a sorted list of the trace indices of those deliveries and drops.
   */
  #levels: number[][][] = [];
  #indexed = 0;

  /** Indexes the records appended since the last call. */
  extend(columns: Columns): void {
    for (let record = this.#indexed; record < columns.length; record++) {
      const cause = columns.causeOf(record);
      if (cause === NO_CAUSE || !isMessage(columns.kind[record]!)) continue;
      const block = record >>> BLOCK_BITS;
      const level = 32 - Math.clz32((cause >>> BLOCK_BITS) ^ block);
      if (level > 0) ((this.#levels[level - 1] ??= [])[block >>> level] ??= []).push(record);
    }
    this.#indexed = columns.length;
  }

  /** Fills this empty index with the first `length` records of `source`. */
  copyPrefix(source: FlightIndex, length: number): void {
    this.#levels = source.#levels.map((groups) =>
      groups.map((records) => records.slice(0, rank(records, length))),
    );
    this.#indexed = length;
  }

  /**
   * Returns the messages that are in flight just after the event at trace index `event`, in no particular order. Each
   * message is identified by the index of the later record at which it is delivered or dropped.
   */
  at(columns: Columns, event: number): number[] {
    if (event < 0) return [];
    const found: number[] = [];
    const block = event >>> BLOCK_BITS;
    const blockEnd = Math.min(columns.length, (block + 1) << BLOCK_BITS);
    for (let record = event + 1; record < blockEnd; record++)
      if (columns.causeOf(record) <= event && isMessage(columns.kind[record]!)) found.push(record);
    for (const [index, groups] of this.#levels.entries())
      for (const record of groups?.[block >>> (index + 1)] ?? [])
        if (record >= blockEnd && columns.causeOf(record) <= event) found.push(record);
    return found;
  }
}
