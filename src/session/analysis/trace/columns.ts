import { countLeading } from "../../../base/index.ts";
import type { TraceColumns } from "../../../kernel/index.ts";
import type { SampleRows } from "../../api.ts";

/**
 * An append-only copy of the trace, in columnar form. Callers may hold this object, but not its arrays, which are
 * reallocated as they grow.
 */
export class Columns {
  length = 0;
  timeUs = new Float64Array(1024);
  kind = new Uint8Array(1024);
  node = new Uint16Array(1024);
  peer = new Uint16Array(1024);
  tag = new Uint16Array(1024);
  cause = new Uint32Array(1024);
  waitUs = new Float64Array(1024);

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
    this.timeUs.set(chunk.timeUs, this.length);
    this.kind.set(chunk.kind, this.length);
    this.node.set(chunk.node, this.length);
    this.peer.set(chunk.peer, this.length);
    this.tag.set(chunk.tag, this.length);
    this.cause.set(chunk.cause, this.length);
    this.waitUs.set(chunk.waitUs, this.length);
    this.length += chunk.count;
  }

  /** Returns views of the records in [from, end). They are valid until the next append. */
  slice(from: number, end: number): TraceColumns {
    return {
      from,
      count: end - from,
      timeUs: this.timeUs.subarray(from, end),
      kind: this.kind.subarray(from, end),
      node: this.node.subarray(from, end),
      peer: this.peer.subarray(from, end),
      tag: this.tag.subarray(from, end),
      cause: this.cause.subarray(from, end),
      waitUs: this.waitUs.subarray(from, end),
    };
  }

  /** Returns the index of the last record at or before `us`, or −1 if there is none. */
  lastAt(us: number): number {
    return countLeading(this.length, (index) => this.timeUs[index]! <= us) - 1;
  }

  #reserve(length: number): void {
    if (length <= this.timeUs.length) return;
    const capacity = Math.max(length, this.timeUs.length * 2);
    this.timeUs = copyIntoLarger(this.timeUs, new Float64Array(capacity));
    this.kind = copyIntoLarger(this.kind, new Uint8Array(capacity));
    this.node = copyIntoLarger(this.node, new Uint16Array(capacity));
    this.peer = copyIntoLarger(this.peer, new Uint16Array(capacity));
    this.tag = copyIntoLarger(this.tag, new Uint16Array(capacity));
    this.cause = copyIntoLarger(this.cause, new Uint32Array(capacity));
    this.waitUs = copyIntoLarger(this.waitUs, new Float64Array(capacity));
  }
}

/** Copies `from` to the start of the larger array `to` and returns `to`. */
export function copyIntoLarger<T extends { set(from: T): void }>(from: T, to: T): T {
  to.set(from);
  return to;
}

/** Counts the elements of the sorted array `events` that are less than `event`. */
export function rank(events: readonly number[], event: number): number {
  return countLeading(events.length, (index) => events[index]! < event);
}

/** Time series of node metrics computed so far, with one row per sample and one column per measure. */
export class Samples {
  length = 0;
  timesUs = new Float64Array(0);
  values = new Float64Array(0);

  append({ timesUs, values }: SampleRows): void {
    if (timesUs.length === 0) return;
    const width = values.length / timesUs.length;
    const length = this.length + timesUs.length;
    if (length > this.timesUs.length) {
      this.timesUs = copyIntoLarger(this.timesUs, new Float64Array(length * 2));
      this.values = copyIntoLarger(this.values, new Float64Array(length * 2 * width));
    }
    this.timesUs.set(timesUs, this.length);
    this.values.set(values, this.length * width);
    this.length = length;
  }
}
