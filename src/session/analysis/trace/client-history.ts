import { packRecords, unpackRecords, type PackedRecords } from "../../../base/index.ts";
import type { RecordedEntry } from "../../../runtime/index.ts";

const BLOCK_SIZE = 1_024;
/** This many blocks at the start stay unpacked, so that an ordinary run never pays for packing. */
const PLAIN_BLOCKS = 16;

/** A run's history entries. A long history is stored packed, and reading it in order unpacks each block once. */
export class ClientHistory {
  length = 0;
  readonly #blocks: (RecordedEntry[] | PackedRecords)[] = [];
  #lastRead: { readonly block: PackedRecords; readonly entries: RecordedEntry[] } | undefined;

  /** Appends an entry without its latency breakdown, which only the engine's metrics use. */
  // oxlint-disable-next-line no-unused-vars
  push({ spent: _, ...entry }: RecordedEntry): void {
    const index = Math.floor(this.length++ / BLOCK_SIZE);
    const entries = (this.#blocks[index] ??= []) as RecordedEntry[];
    if (entries.push(entry) === BLOCK_SIZE && index >= PLAIN_BLOCKS)
      this.#blocks[index] = packRecords(entries);
  }

  /** Fills this empty history with the first `length` entries of `source`. The two share their full blocks. */
  copyPrefix(source: ClientHistory, length: number): void {
    for (const block of source.#blocks.slice(0, Math.floor(length / BLOCK_SIZE))) this.#blocks.push(block);
    this.length = this.#blocks.length * BLOCK_SIZE;
    for (const entry of source.slice(this.length, length)) this.push(entry);
  }

  /** Returns an entry, or undefined if the index is negative or too large. */
  at(index: number): RecordedEntry | undefined {
    const block = this.#blocks[Math.floor(index / BLOCK_SIZE)];
    if (block === undefined || Array.isArray(block)) return block?.[index % BLOCK_SIZE];
    if (this.#lastRead?.block !== block) this.#lastRead = { block, entries: unpackRecords(block) };
    return this.#lastRead.entries[index % BLOCK_SIZE];
  }

  /** Returns the entries in [from, end). */
  slice(from: number, end: number): RecordedEntry[] {
    return Array.from({ length: Math.min(end, this.length) - from }, (_, at) => this.at(from + at)!);
  }
}
