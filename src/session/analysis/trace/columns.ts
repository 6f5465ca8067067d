import { countLeading } from "../../../base/index.ts";
import { NO_CAUSE, type TraceColumns } from "../../../kernel/index.ts";

type Ids = Uint8Array | Uint16Array;

/** The values of `Columns.#causeDistance` that are not distances. */
const UNCAUSED = 0;
const DISTANT = 0xffff;

/**
 * An append-only copy of the trace, in columnar form. Callers may hold this object, but not its arrays, which are
 * reallocated as they grow.
 */
export class Columns {
  length = 0;
  /** Has 32 bits per value until the run reaches a time that needs more, after 71 minutes. */
  timeUs: Uint32Array | Float64Array = new Uint32Array(1024);
  kind = new Uint8Array(1024);
  node: Ids;
  peer: Ids;
  tag: Ids;
  /** The number of records from a record back to its cause. Nearly all causes are close enough for 16 bits. */
  #causeDistance = new Uint16Array(1024);
  /** The other causes, such as the event that set a long timer, by record. */
  readonly #distantCauses = new Map<number, number>();
  /** Is only as long as needed for the last record with a wait. Most large runs have none. */
  #waitUs = new Float64Array(0);
  readonly #Ids: typeof Uint8Array | typeof Uint16Array;

  /**
   * @param ids - The number of nodes or of tags, whichever is larger. If it allows, IDs take one byte. `NO_NODE` then
   *   reads as 255, which is still not the ID of a node.
   */
  constructor(ids = Infinity) {
    this.#Ids = ids < 0xff ? Uint8Array : Uint16Array;
    this.node = new this.#Ids(1024);
    this.peer = new this.#Ids(1024);
    this.tag = new this.#Ids(1024);
  }

  /**
   * Appends records.
   *
   * @throws Error if `chunk` is not empty and `chunk.from` differs from `length`.
   */
  append(chunk: TraceColumns): void {
    if (chunk.count === 0) return;
    if (chunk.from !== this.length) {
      throw new Error(`the next trace chunk must start at index ${this.length}, not ${chunk.from}`);
    }
    this.#reserve(this.length + chunk.count);
    if (this.timeUs instanceof Uint32Array && chunk.timeUs.some((us) => us >>> 0 !== us))
      this.timeUs = new Float64Array(this.timeUs);
    this.timeUs.set(chunk.timeUs, this.length);
    this.kind.set(chunk.kind, this.length);
    this.node.set(chunk.node, this.length);
    this.peer.set(chunk.peer, this.length);
    this.tag.set(chunk.tag, this.length);
    for (let at = 0; at < chunk.count; at++) this.#setCause(this.length + at, chunk.cause[at]!);
    if (chunk.waitUs.some((us) => us !== 0)) {
      if (this.#waitUs.length < this.length + chunk.count)
        this.#waitUs = copyIntoLarger(this.#waitUs, new Float64Array(this.kind.length));
      this.#waitUs.set(chunk.waitUs, this.length);
    }
    this.length += chunk.count;
  }

  /** Returns the record that sent a record's message or set its timer, or `NO_CAUSE`. */
  causeOf(record: number): number {
    const distance = this.#causeDistance[record] ?? UNCAUSED;
    if (distance === UNCAUSED) return NO_CAUSE;
    return distance === DISTANT ? this.#distantCauses.get(record)! : record - distance;
  }

  /** Returns how long a record's message waited because its receiver was busy or paused, in microseconds. */
  waitUs(record: number): number {
    return this.#waitUs[record] ?? 0;
  }

  /** Fills these empty columns with the first `length` records of `source`. */
  copyPrefix(source: Columns, length: number): void {
    if (source.timeUs instanceof Float64Array) this.timeUs = new Float64Array(this.timeUs.length);
    this.#reserve(length);
    for (const name of ["timeUs", "kind", "node", "peer", "tag"] as const)
      this[name].set(source[name].subarray(0, length));
    this.#causeDistance.set(source.#causeDistance.subarray(0, length));
    for (const [record, cause] of source.#distantCauses)
      if (record < length) this.#distantCauses.set(record, cause);
    this.#waitUs = source.#waitUs.slice(0, length);
    this.length = length;
  }

  /** Returns the index of the last record at or before `us`, or −1 if there is none. */
  lastAt(us: number): number {
    return countLeading(this.length, (index) => this.timeUs[index]! <= us) - 1;
  }

  #setCause(record: number, cause: number): void {
    if (cause === NO_CAUSE) return;
    const distance = record - cause;
    const isNear = distance > UNCAUSED && distance < DISTANT;
    this.#causeDistance[record] = isNear ? distance : DISTANT;
    if (!isNear) this.#distantCauses.set(record, cause);
  }

  #reserve(length: number): void {
    if (length <= this.timeUs.length) return;
    const capacity = capacityFor(length);
    const Times = this.timeUs instanceof Uint32Array ? Uint32Array : Float64Array;
    this.timeUs = copyIntoLarger(this.timeUs, new Times(capacity));
    this.kind = copyIntoLarger(this.kind, new Uint8Array(capacity));
    this.node = copyIntoLarger(this.node, new this.#Ids(capacity));
    this.peer = copyIntoLarger(this.peer, new this.#Ids(capacity));
    this.tag = copyIntoLarger(this.tag, new this.#Ids(capacity));
    this.#causeDistance = copyIntoLarger(this.#causeDistance, new Uint16Array(capacity));
  }
}

/** Returns the capacity for an array that must grow to `length`. A large array gets little spare room. */
export function capacityFor(length: number): number {
  return length + Math.max(Math.min(length, 4_096), length >>> 4);
}

/** Copies `from` to the start of the larger array `to` and returns `to`. */
export function copyIntoLarger<T extends { set(from: ArrayLike<number>): void }>(
  from: ArrayLike<number>,
  to: T,
): T {
  to.set(from);
  return to;
}

/** Counts the elements of the sorted array `events` that are less than `event`. */
export function rank(events: readonly number[], event: number): number {
  return countLeading(events.length, (index) => events[index]! < event);
}
