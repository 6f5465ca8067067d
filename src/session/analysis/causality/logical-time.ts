import type { Columns } from "../trace/columns.ts";
import { isDrop } from "../../../runtime/index.ts";
import { NO_CAUSE } from "../../../kernel/index.ts";
import { coneOf, extendPast } from "./light-cone.ts";
import type { RunData } from "../run-data.ts";

/** Maximum number of cached vectors. */
const MAX_CACHED_VECTORS = 20_000;

/**
 * Lamport timestamps and vector clocks of node events (Lamport 1978; Mattern 1988; Fidge 1988). Event a happens before
 * b if and only if a's vector is less than b's, which implies that a's Lamport timestamp is also less. Dropped messages
 * and external faults are not node events and have no timestamps.
 *
 * Lamport timestamps are computed incrementally as the trace grows. An event's vector is derived on demand from each
 * node's last record in the event's causal past. Those records are cached per event.
 */
export class LogicalTime {
  readonly #nodes: number;
  readonly #data: Pick<RunData, "columns" | "lanes">;
  #lamport = new Uint32Array(1024);
  /** Position of each event among its node's events, starting at 1. */
  #ordinal = new Uint32Array(1024);
  #length = 0;
  readonly #lastLamport: Uint32Array;
  readonly #lastOrdinal: Uint32Array;
  readonly #pasts = new Map<number, Int32Array>();

  constructor(data: Pick<RunData, "columns" | "lanes">, nodes: number) {
    this.#data = data;
    this.#nodes = nodes;
    this.#lastLamport = new Uint32Array(nodes);
    this.#lastOrdinal = new Uint32Array(nodes);
  }

  /** Processes up to `maxRecords` more records. Returns true when it reaches the end of the trace. */
  extend(maxRecords = Infinity): boolean {
    const { columns } = this.#data;
    const end = Math.min(columns.length, this.#length + maxRecords);
    this.#reserve(end);
    for (let record = this.#length; record < end; record++) {
      const node = columns.node[record]!;
      if (!isEvent(columns, record, this.#nodes)) continue;
      const cause = columns.causeOf(record);
      const before = Math.max(this.#lastLamport[node]!, cause === NO_CAUSE ? 0 : this.#lamport[cause]!);
      this.#lamport[record] = this.#lastLamport[node] = before + 1;
      this.#ordinal[record] = ++this.#lastOrdinal[node]!;
    }
    this.#length = end;
    return end === columns.length;
  }

  /** Returns the Lamport timestamp, or 0 if the record is not a node event or has not been processed yet. */
  lamport(event: number): number {
    return event < this.#length ? this.#lamport[event]! : 0;
  }

  /**
   * Returns the vector clock of `event`: per node, the number of events in its causal past, including itself. Returns
   * undefined if the record is not a node event.
   */
  vector(event: number): number[] | undefined {
    if (event >= this.#length || !isEvent(this.#data.columns, event, this.#nodes)) return undefined;
    return Array.from(this.#past(event), (bound) => (bound < 0 ? 0 : this.#ordinal[bound]!));
  }

  /** Returns each node's last record in the causal past of `event`, including `event` itself. */
  #past(event: number): Int32Array {
    const known = this.#pasts.get(event);
    if (known !== undefined) return known;
    if (this.#pasts.size >= MAX_CACHED_VECTORS) this.#pasts.clear();
    const past = this.#pastByMerging(event) ?? this.#pastByScanning(event);
    this.#pasts.set(event, past);
    return past;
  }

  /**
   * Computes an event's causal past by merging those of its cause and of the previous event on the same node. Returns
   * undefined if the previous event's past is not cached.
   */
  #pastByMerging(event: number): Int32Array | undefined {
    const { columns } = this.#data;
    const node = columns.node[event]!;
    const before = this.#pasts.get(this.#lastBefore(node, event));
    if (before === undefined) return undefined;
    const past = before.slice();
    const cause = columns.causeOf(event);
    if (cause !== NO_CAUSE && isEvent(columns, cause, this.#nodes)) {
      this.#past(cause).forEach((bound, at) => {
        if (bound > past[at]!) past[at] = bound;
      });
    }
    past[node] = event;
    return past;
  }

  #pastByScanning(event: number): Int32Array {
    const cone = coneOf(this.#data.columns, event, this.#nodes);
    extendPast(cone, this.#data.columns, Infinity);
    return cone.past;
  }

  #lastBefore(node: number, event: number): number {
    const { columns, lanes } = this.#data;
    let before = lanes.previous(node, event);
    while (before >= 0 && isDrop(columns.kind[before]!)) before = lanes.previous(node, before);
    return before;
  }

  #reserve(length: number): void {
    if (length <= this.#lamport.length) return;
    const capacity = Math.max(length, this.#lamport.length * 2);
    const [lamport, ordinal] = [new Uint32Array(capacity), new Uint32Array(capacity)];
    lamport.set(this.#lamport);
    ordinal.set(this.#ordinal);
    this.#lamport = lamport;
    this.#ordinal = ordinal;
  }
}

/** Returns whether a record is a node event, as opposed to a dropped message or an external action. */
function isEvent(columns: Columns, record: number, nodes: number): boolean {
  return columns.node[record]! < nodes && !isDrop(columns.kind[record]!);
}
