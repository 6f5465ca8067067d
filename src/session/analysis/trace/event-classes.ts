import { countLeading } from "../../../base/index.ts";
import { capacityFor, copyIntoLarger, type Columns } from "./columns.ts";
import { EventKind } from "../../../runtime/index.ts";

/** An equivalence class of records with the same kind, node, peer, and tag. Records are counted per class. */
export interface EventClass {
  readonly kind: number;
  readonly node: number;
  readonly peer: number;
  readonly tag: number;
  /**
   * The index of the first trace record with this kind, node, peer and tag. A predicate on those fields can test this
   * one record instead of every record that shares them.
   */
  readonly first: number;
}

/**
 * These two constants set the number of trace records between two snapshots of the counts in `EventClasses`. The
 * interval is 4 records per event class, and at least 256 records. A snapshot has one counter per class, so this keeps
 * the snapshots' memory use proportional to the length of the trace.
 */
const MIN_BLOCK_LENGTH = 256;
const RECORDS_PER_COUNT = 4;
const CACHE_SIZE = 4_096;

/**
 * Counts trace records by class, exactly, for any prefix of the trace. A class is a combination of event kind, node,
 * peer and tag (message or timer name), such as "n1 receives RequestVote from n2".
 *
 * A snapshot of the cumulative counts, called a row, is stored every few hundred records, and a query scans forward
 * from the nearest one.
 *
 * To count the records in a time range, such as the traffic on a link, subtract the counts at its start from those at
 * its end.
 */
export class EventClasses {
  /** The event classes seen so far, in order of their first appearance in the trace. A class's ID is its index here. */
  readonly list: EventClass[] = [];
  readonly #ids = new Map<number, number>();
  /**
   * A direct-mapped cache that speeds up lookups in `#ids`. `#recentKeys` holds packed combinations of kind, node, peer
   * and tag, and `#recentIds` holds the class ID of each. A run has only a few hundred combinations, so most lookups
   * hit.
   */
  readonly #recentKeys = new Float64Array(CACHE_SIZE).fill(-1);
  readonly #recentIds = new Uint32Array(CACHE_SIZE);
  readonly #nodes: number;
  readonly #tags: number;
  /** Has 16 bits per record until there are too many classes for that. */
  #classOf: Uint16Array | Uint32Array = new Uint16Array(1024);
  #length = 0;
  #counts = new Uint32Array(64);
  #rows = new Uint32Array(1024);
  /**
   * These two arrays locate the snapshots of the record counts. Snapshot i covers the first `#rowRecord[i]` trace
   * records. Its counters, one per combination of kind, node, peer and tag, are stored in `#rows` from offset
   * `#rowStart[i]` up to `#rowStart[i + 1]`.
   */
  #rowRecord: number[] = [0];
  #rowStart: number[] = [0, 0];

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

  /** Fills this empty index from `source`, whose trace starts with all records of `columns`. */
  copyPrefix(source: EventClasses, columns: Columns): void {
    const { length } = columns;
    // Classes are numbered in order of appearance, so they get the same IDs.
    for (const { first } of source.list) if (first < length) this.#idOf(columns, first);
    this.#reserve(length);
    this.#classOf.set(source.#classOf.subarray(0, length));
    const lastRow = source.#rowBefore(length - 1);
    this.#rowRecord = source.#rowRecord.slice(0, lastRow + 1);
    this.#rowStart = source.#rowStart.slice(0, lastRow + 2);
    this.#rows = source.#rows.slice(0, this.#rowStart.at(-1));
    this.#length = length;
    this.countsBefore(length, this.#counts);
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

  /**
   * Advances a result of `countsBefore` in place. On entry, `counts` must hold the counts for the first `from` trace
   * records. On return, it holds those for the first `end` records. Requires `from ≤ end`.
   */
  moveCounts(counts: Uint32Array, from: number, end: number): void {
    if (this.#rowRecord[this.#rowBefore(end)]! <= from) this.#walk(counts, from, end);
    else this.countsBefore(end, counts);
  }

  /**
   * Counts the matching records among the first `end` trace records. `isWanted[i]` is 1 if records with the kind, node,
   * peer and tag of `list[i]` match.
   */
  countWanted(isWanted: Uint8Array, end: number): number {
    const counts = new Uint32Array(this.list.length);
    this.countsBefore(Math.min(end, this.#length), counts);
    return counts.reduce((sum, count, id) => sum + (isWanted[id] === 1 ? count : 0), 0);
  }

  /**
   * Returns the index of the first trace record in [from, end) that belongs to a wanted event class, or −1. An event
   * class is a combination of kind, node, peer and tag. The search skips any block of records over which the wanted
   * classes' counts do not grow.
   *
   * @param isWanted - One flag per event class, indexed by class ID: 1 if the class is wanted.
   */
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

  /**
   * Searches backward for a trace record that belongs to one of the wanted event classes. Returns the highest such
   * index below `end`, or −1.
   *
   * @param isWanted - One flag per event class, indexed by class ID: 1 if the class is wanted.
   */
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
   * Returns whether the part of the trace between snapshots `row` and `row + 1` may contain a record of a wanted event
   * class, so that a search can skip it otherwise. Each snapshot holds the number of records so far per class, so
   * comparing the two gives the answer. Always true after the last snapshot.
   *
   * @param isWanted - One flag per event class, indexed by class ID: 1 if the class is wanted.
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

  /**
   * Returns the number of the last snapshot of the record counts that was taken at or before the trace index `record`.
   */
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
    if (end > this.#rows.length) this.#rows = copyIntoLarger(this.#rows, new Uint32Array(capacityFor(end)));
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
    if (id >= this.#counts.length) this.#counts = copyIntoLarger(this.#counts, new Uint32Array(id * 2));
    if (id === 0x1_0000) this.#classOf = new Uint32Array(this.#classOf);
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

  /**
   * Packs a record's kind, node, peer and tag into one number, for use as a map key. All out-of-range node IDs map to
   * the same value.
   */
  #keyOf(kind: number, node: number, peer: number, tag: number): number {
    const nodes = this.#nodes;
    const linkIndex = Math.min(node, nodes - 1) * nodes + Math.min(peer, nodes - 1);
    return (linkIndex * this.#tags + Math.min(tag, this.#tags - 1)) * (EventKind.disconnect + 1) + kind;
  }

  #reserve(length: number): void {
    if (length <= this.#classOf.length) return;
    const Ids = this.#classOf instanceof Uint16Array ? Uint16Array : Uint32Array;
    this.#classOf = copyIntoLarger(this.#classOf, new Ids(capacityFor(length)));
  }
}

/** Returns the record's tag, or 0 if its kind has no tag. */
function tagOf(columns: Columns, record: number): number {
  return hasTag(columns.kind[record]!) ? columns.tag[record]! : 0;
}

/**
 * Returns whether trace records of this kind use the `tag` column, which holds a name such as the message type or the
 * timer name. Only message, timer and disconnect records do.
 */
function hasTag(kind: number): boolean {
  return (
    kind !== EventKind.start && kind !== EventKind.disk && kind !== EventKind.io && kind !== EventKind.fault
  );
}
