import { countLeading } from "../../../base/index.ts";
import type { Columns } from "./columns.ts";
import { EventKind } from "../../../runtime/index.ts";

/** An equivalence class of records with the same kind, node, peer, and tag. Records are counted per class. */
export interface EventClass {
  readonly kind: number;
  readonly node: number;
  readonly peer: number;
  readonly tag: number;
  /** The first record in the class. It represents the class for predicates that take a record. */
  readonly first: number;
}

/**
 * Minimum number of records between two stored rows of cumulative counts. The records between two rows are called a
 * block. A block also has at least `RECORDS_PER_COUNT` records for every class, which keeps the index small relative to
 * the trace.
 */
const MIN_BLOCK_LENGTH = 256;
const RECORDS_PER_COUNT = 2;
const CACHE_SIZE = 4_096;

/**
 * Exact prefix counts of records by class. A row of cumulative counts is stored every few hundred records, and a query
 * scans forward from the nearest row. Any sum over classes, such as a node's activity, the traffic on a link, or the
 * matches of a search, takes two queries for any time range.
 */
export class EventClasses {
  /** In order of first appearance. */
  readonly list: EventClass[] = [];
  readonly #ids = new Map<number, number>();
  /** Direct-mapped cache of class lookups. A run has a few hundred classes, and most records belong to a known one. */
  readonly #recentKeys = new Float64Array(CACHE_SIZE).fill(-1);
  readonly #recentIds = new Uint32Array(CACHE_SIZE);
  readonly #nodes: number;
  readonly #tags: number;
  #classOf = new Uint32Array(1024);
  #length = 0;
  #counts = new Uint32Array(64);
  #rows = new Uint32Array(1024);
  /**
   * Row i holds the counts of all records before record `#rowRecord[i]`. It is stored in `#rows` from offset
   * `#rowStart[i]` up to `#rowStart[i + 1]`.
   */
  readonly #rowRecord: number[] = [0];
  readonly #rowStart: number[] = [0, 0];

  constructor(nodes: number, tags: number) {
    this.#nodes = nodes + 1;
    this.#tags = tags + 1;
  }

  /** Indexes the records appended since the last call. */
  extend(columns: Columns): void {
    this.#reserve(columns.length);
    for (let record = this.#length; record < columns.length; record++) {
      if (record - this.#rowRecord[this.#rowRecord.length - 1]! >= this.#blockLength()) this.#addRow(record);
      const id = this.#idOf(columns, record);
      this.#classOf[record] = id;
      this.#counts[id]!++;
    }
    this.#length = columns.length;
  }

  classOf(record: number): number {
    return this.#classOf[record]!;
  }

  /**
   * Sets `counts[id]` to the number of records of each class before record `end`. `counts` must be at least as long as
   * `list`.
   */
  countsBefore(end: number, counts: Uint32Array): void {
    const row = this.#rowBefore(end);
    counts.fill(0);
    counts.set(this.#rows.subarray(this.#rowStart[row], this.#rowStart[row + 1]));
    this.#walk(counts, this.#rowRecord[row]!, end);
  }

  /** Updates `counts` from the counts before record `from` to the counts before record `end`. Requires `from ≤ end`. */
  moveCounts(counts: Uint32Array, from: number, end: number): void {
    if (this.#rowRecord[this.#rowBefore(end)]! <= from) this.#walk(counts, from, end);
    else this.countsBefore(end, counts);
  }

  /** Counts the records before `end` whose class is selected in `isWanted`. */
  countWanted(isWanted: Uint8Array, end: number): number {
    const counts = new Uint32Array(this.list.length);
    this.countsBefore(Math.min(end, this.#length), counts);
    return counts.reduce((sum, count, id) => sum + (isWanted[id] === 1 ? count : 0), 0);
  }

  /** Returns the first record in [from, end) with a selected class, or −1. Skips blocks that have none. */
  nextWanted(isWanted: Uint8Array, from: number, end: number): number {
    const limit = Math.min(end, this.#length);
    for (let record = Math.max(0, from); record < limit;) {
      const row = this.#rowBefore(record);
      const blockEnd = Math.min(limit, this.#rowRecord[row + 1] ?? this.#length);
      if (record > this.#rowRecord[row]! || this.#hasWanted(row, isWanted)) {
        for (; record < blockEnd; record++) if (isWanted[this.#classOf[record]!] === 1) return record;
      }
      record = blockEnd;
    }
    return -1;
  }

  /** Returns the last record before `end` with a selected class, or −1. */
  previousWanted(isWanted: Uint8Array, end: number): number {
    for (let limit = Math.min(end, this.#length); limit > 0;) {
      const row = this.#rowBefore(limit - 1);
      const start = this.#rowRecord[row]!;
      if (this.#hasWanted(row, isWanted)) {
        for (let record = limit - 1; record >= start; record--)
          if (isWanted[this.#classOf[record]!] === 1) return record;
      }
      limit = start;
    }
    return -1;
  }

  /**
   * Returns whether the block that starts at `row` may contain a selected class. Always true for the last block, which
   * has no end counts yet.
   */
  #hasWanted(row: number, isWanted: Uint8Array): boolean {
    if (row + 1 >= this.#rowRecord.length) return true;
    const [start, next, end] = [
      this.#rowStart[row]!,
      this.#rowStart[row + 1]!,
      this.#rowStart[row + 2]!,
    ] as const;
    for (let id = 0; id < end - next; id++) {
      if (isWanted[id] !== 1) continue;
      const before = id < next - start ? this.#rows[start + id]! : 0;
      if (this.#rows[next + id]! > before) return true;
    }
    return false;
  }

  /** Returns the last row at or before a record. */
  #rowBefore(record: number): number {
    return Math.max(0, countLeading(this.#rowRecord.length, (row) => this.#rowRecord[row]! <= record) - 1);
  }

  #walk(counts: Uint32Array, from: number, end: number): void {
    for (let record = from; record < end; record++) counts[this.#classOf[record]!]!++;
  }

  #blockLength(): number {
    return Math.max(MIN_BLOCK_LENGTH, this.list.length * RECORDS_PER_COUNT);
  }

  #addRow(record: number): void {
    const start = this.#rowStart[this.#rowStart.length - 1]!;
    const end = start + this.list.length;
    if (end > this.#rows.length)
      this.#rows = copyInto(this.#rows, new Uint32Array(Math.max(end, this.#rows.length * 2)));
    this.#rows.set(this.#counts.subarray(0, this.list.length), start);
    this.#rowRecord.push(record);
    this.#rowStart.push(end);
  }

  #idOf(columns: Columns, record: number): number {
    const kind = columns.kind[record]!;
    const key = this.#keyOf(kind, columns.node[record]!, columns.peer[record]!, tagOf(columns, record));
    const recent = key % CACHE_SIZE;
    if (this.#recentKeys[recent] === key) return this.#recentIds[recent]!;
    const id = this.#ids.get(key) ?? this.#addClass(columns, record, key);
    this.#recentKeys[recent] = key;
    this.#recentIds[recent] = id;
    return id;
  }

  #addClass(columns: Columns, record: number, key: number): number {
    const id = this.list.length;
    if (id >= this.#counts.length) this.#counts = copyInto(this.#counts, new Uint32Array(id * 2));
    this.#counts[id] = 0;
    this.list.push({
      kind: columns.kind[record]!,
      node: columns.node[record]!,
      peer: columns.peer[record]!,
      tag: tagOf(columns, record),
      first: record,
    });
    this.#ids.set(key, id);
    return id;
  }

  /** Packs a class into a number. All out-of-range node IDs map to the same value. */
  #keyOf(kind: number, node: number, peer: number, tag: number): number {
    const nodes = this.#nodes;
    const linkIndex = Math.min(node, nodes - 1) * nodes + Math.min(peer, nodes - 1);
    return (linkIndex * this.#tags + Math.min(tag, this.#tags - 1)) * (EventKind.disconnect + 1) + kind;
  }

  #reserve(length: number): void {
    if (length <= this.#classOf.length) return;
    this.#classOf = copyInto(this.#classOf, new Uint32Array(Math.max(length, this.#classOf.length * 2)));
  }
}

/** Returns the record's tag, or 0 if its kind has no tag. */
function tagOf(columns: Columns, record: number): number {
  return hasTag(columns.kind[record]!) ? columns.tag[record]! : 0;
}

/** Returns whether records of this kind name a message, a timer, or a disconnection. */
function hasTag(kind: number): boolean {
  return kind !== EventKind.start && kind !== EventKind.disk && kind !== EventKind.fault;
}

function copyInto<T extends { set(from: T): void }>(from: T, to: T): T {
  to.set(from);
  return to;
}
