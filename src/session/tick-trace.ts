import { countLeading } from "../base/index.ts";
import { EventKind } from "../runtime/index.ts";
import { NO_CAUSE, NO_NODE, Trace } from "../kernel/index.ts";

/** Ticks occur ten times per second, or less often if a run would exceed the maximum count. */
const TICK_INTERVAL_US = 100_000;
const MAX_TICKS = 20_000;

/**
 * A substitute trace for metrics-only runs. It records a tick at regular intervals, so that a run of millions of events
 * still supports playback and seeking. Each tick stores the number of events so far.
 */
export class TickTrace {
  readonly trace: Trace;
  readonly #untilUs: number;
  readonly #stepUs: number;
  /** Cumulative event count for each record. */
  readonly #events: number[];

  constructor(untilUs: number, trace = new Trace("full"), events: number[] = []) {
    this.trace = trace;
    this.#untilUs = untilUs;
    this.#stepUs = Math.max(TICK_INTERVAL_US, Math.ceil(untilUs / MAX_TICKS));
    this.#events = events;
  }

  get nextUs(): number {
    return Math.min(this.#untilUs, (this.#events.length + 1) * this.#stepUs);
  }

  add(events: number): void {
    this.trace.append(this.nextUs, EventKind.moment, NO_NODE, NO_NODE, 0, NO_CAUSE, events);
    this.#events.push(events);
  }

  /** Returns the number of events covered by the first `records` ticks. */
  eventsAt(records: number): number {
    return records === 0 ? 0 : this.#events[Math.min(records, this.#events.length) - 1]!;
  }

  /** Returns the record that covers an event, or the record count if no tick covers it yet. */
  recordOf(event: number): number {
    return countLeading(this.#events.length, (index) => this.#events[index]! <= event);
  }

  /** Copies the ticks within the first `events` events, for a branch of the same duration that resumes from there. */
  fork(events: number): TickTrace {
    const count = countLeading(this.#events.length, (index) => this.#events[index]! <= events);
    return new TickTrace(this.#untilUs, this.trace.fork(count), this.#events.slice(0, count));
  }
}
