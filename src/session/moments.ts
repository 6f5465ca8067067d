import { countLeading } from "../base/index.ts";
import { EventKind } from "../runtime/index.ts";
import { NO_CAUSE, NO_NODE, Trace } from "../kernel/index.ts";

/** Ten a second, and at most so many in a run. */
const MOMENT_US = 100_000;
const MOST_MOMENTS = 20_000;

/**
 * What stands in the place of the trace where a run only counts: a record at regular times, so that a run of millions of
 * events can be played and searched like any other. Each knows how many events had happened by then.
 */
export class Moments {
  readonly trace: Trace;
  readonly #untilUs: number;
  readonly #stepUs: number;
  /** By record. */
  readonly #events: number[];

  constructor(untilUs: number, trace = new Trace("full"), events: number[] = []) {
    this.trace = trace;
    this.#untilUs = untilUs;
    this.#stepUs = Math.max(MOMENT_US, Math.ceil(untilUs / MOST_MOMENTS));
    this.#events = events;
  }

  get nextUs(): number {
    return Math.min(this.#untilUs, (this.#events.length + 1) * this.#stepUs);
  }

  add(events: number): void {
    this.trace.append(this.nextUs, EventKind.moment, NO_NODE, NO_NODE, 0, NO_CAUSE, events);
    this.#events.push(events);
  }

  /** Events before the end of the first so many moments. */
  eventsAt(records: number): number {
    return records === 0 ? 0 : this.#events[Math.min(records, this.#events.length) - 1]!;
  }

  /** The record that an event belongs to; the number of records for one that belongs to none yet. */
  recordOf(event: number): number {
    return countLeading(this.#events.length, (index) => this.#events[index]! <= event);
  }

  /** Those up to so many events, for a run of the same length that goes on from there. */
  fork(events: number): Moments {
    const count = countLeading(this.#events.length, (index) => this.#events[index]! <= events);
    return new Moments(this.#untilUs, this.trace.fork(count), this.#events.slice(0, count));
  }
}
