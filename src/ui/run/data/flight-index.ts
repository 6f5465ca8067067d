import type { Columns } from "./columns.ts";
import { isMessage, NO_CAUSE } from "./kinds.ts";

/** Records are grouped in blocks of 2^10. */
const BLOCK = 10;

/**
 * Finds the messages in flight at any record: those sent at or before it that arrive, or are dropped, after it.
 *
 * An interval tree over blocks of records. A flight that crosses a block's end is kept once, in the smallest aligned
 * group of blocks that holds all of it: level 1 has groups of two, level 2 of four. A query reads the rest of its own
 * block and one list a level, so it costs as much as messages are in flight, not as much as the run is long.
 */
export class FlightIndex {
  /** By level − 1, then by group: records that end a flight, ascending. */
  readonly #levels: number[][][] = [];
  #indexed = 0;

  /** Takes in the records that were added since the last call. */
  extend(columns: Columns): void {
    for (let record = this.#indexed; record < columns.length; record++) {
      const cause = columns.cause[record]!;
      if (cause === NO_CAUSE || !isMessage(columns.kind[record]!)) continue;
      const block = record >>> BLOCK;
      const level = 32 - Math.clz32((cause >>> BLOCK) ^ block);
      if (level > 0) ((this.#levels[level - 1] ??= [])[block >>> level] ??= []).push(record);
    }
    this.#indexed = columns.length;
  }

  /** Records that end the flights open right after record `event`, in no particular order. */
  at(columns: Columns, event: number): number[] {
    if (event < 0) return [];
    const found: number[] = [];
    const block = event >>> BLOCK;
    const blockEnd = Math.min(columns.length, (block + 1) << BLOCK);
    for (let record = event + 1; record < blockEnd; record++)
      if (columns.cause[record]! <= event && isMessage(columns.kind[record]!)) found.push(record);
    for (const [index, groups] of this.#levels.entries())
      for (const record of groups?.[block >>> (index + 1)] ?? [])
        if (record >= blockEnd && columns.cause[record]! <= event) found.push(record);
    return found;
  }
}
