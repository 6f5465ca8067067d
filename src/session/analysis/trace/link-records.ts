import { rank, type Columns } from "./columns.ts";
import { isDrop, isMessage } from "../../../runtime/index.ts";
import { NO_CAUSE } from "../../../kernel/index.ts";

/** Message counts by outcome on one directed link, up to a given event. */
export interface LinkCounts {
  readonly arrived: number;
  readonly dropped: number;
  /** The last delivery or drop record, or −1 if there is none. */
  readonly last: number;
}

/** Number of recent messages sampled for the latency distribution. */
const SAMPLE_SIZE = 500;

/** The delivery and drop records of one directed link, in ascending order. */
export class LinkRecords {
  readonly #from: number;
  readonly #to: number;
  readonly #records: number[] = [];
  /** Prefix sums: element n is the number of drops among the first n records. */
  readonly #dropped: number[] = [0];
  #indexed = 0;

  constructor(from: number, to: number) {
    this.#from = from;
    this.#to = to;
  }

  /**
   * Scans the trace records appended since the last call, and collects the deliveries and drops on this link. This is
   * cheap, because a record for another link is rejected after at most two comparisons.
   */
  extend(columns: Columns): void {
    const { node, peer, kind, length } = columns;
    for (let record = this.#indexed; record < length; record++) {
      if (node[record] !== this.#to || peer[record] !== this.#from || !isMessage(kind[record]!)) continue;
      this.#records.push(record);
      this.#dropped.push(this.#dropped[this.#dropped.length - 1]! + (isDrop(kind[record]!) ? 1 : 0));
    }
    this.#indexed = length;
  }

  countsUntil(event: number): LinkCounts {
    const count = rank(this.#records, event + 1);
    const dropped = this.#dropped[count]!;
    return { arrived: count - dropped, dropped, last: this.#records[count - 1] ?? -1 };
  }

  /**
   * Returns the network delays of the last `SAMPLE_SIZE` messages that this link delivered, up to and including the
   * trace index `event`. The delays are in microseconds, in ascending order.
   */
  delaysUntil(event: number, columns: Columns): number[] {
    const delays: number[] = [];
    for (let at = rank(this.#records, event + 1) - 1; at >= 0 && delays.length < SAMPLE_SIZE; at--) {
      const record = this.#records[at]!;
      const cause = columns.causeOf(record);
      if (isDrop(columns.kind[record]!) || cause === NO_CAUSE) continue;
      delays.push(columns.timeUs[record]! - columns.waitUs(record) - columns.timeUs[cause]!);
    }
    return delays.sort((a, b) => a - b);
  }
}
