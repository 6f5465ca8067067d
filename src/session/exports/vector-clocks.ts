import { isDrop } from "../../runtime/index.ts";
import { NO_CAUSE, NO_NODE, type Trace } from "../../kernel/index.ts";

/**
 * Computes vector clocks (Fidge 1988, Mattern 1989) over a trace. Entry h of an event's clock counts the events of
 * process h that happened before that event, including the event itself.
 *
 * Happens-before is the order of events on each node plus the edges from causes to their effects (Lamport 1978). The
 * fault plan is an extra process after the nodes, which causes events but receives none. A dropped message is not an
 * event, because its receiver never observes it.
 *
 * Clocks are computed in trace order and discarded once all their effects have been processed. The number of stored
 * clocks therefore depends on the pending events, not on the length of the trace.
 */
export class VectorClocks {
  readonly #trace: Trace;
  readonly #nodes: number;
  /** The clock of each process's latest event. */
  readonly #latest: Uint32Array[];
  readonly #waiting = new Map<number, { clock: Uint32Array; effects: number }>();
  readonly #effects: Uint32Array;
  #next = 0;

  constructor(trace: Trace, nodes: number) {
    this.#trace = trace;
    this.#nodes = nodes;
    this.#latest = Array.from({ length: nodes + 1 }, () => new Uint32Array(nodes + 1));
    this.#effects = countEffects(trace);
  }

  /** Returns a record's process: its node, or `nodes` for the fault plan. */
  processOf(index: number): number {
    const node = this.#trace.node(index);
    return node === NO_NODE ? this.#nodes : node;
  }

  /** Returns the clock of the next record, or undefined for a dropped message. The caller must not modify it. */
  next(): Uint32Array | undefined {
    const index = this.#next++;
    const cause = this.#trace.cause(index);
    const causeClock = cause === NO_CAUSE ? undefined : this.#take(cause);
    if (isDrop(this.#trace.kind(index))) return undefined;
    const process = this.processOf(index);
    const clock = this.#latest[process]!.slice();
    if (causeClock !== undefined) mergeInto(clock, causeClock);
    clock[process]!++;
    this.#latest[process] = clock;
    const effects = this.#effects[index]!;
    if (effects > 0) this.#waiting.set(index, { clock, effects });
    return clock;
  }

  #take(cause: number): Uint32Array | undefined {
    const waiting = this.#waiting.get(cause);
    if (waiting !== undefined && --waiting.effects === 0) this.#waiting.delete(cause);
    return waiting?.clock;
  }
}

function mergeInto(clock: Uint32Array, other: Uint32Array): void {
  for (let process = 0; process < clock.length; process++)
    if (other[process]! > clock[process]!) clock[process] = other[process]!;
}

/** Counts the records that each record caused. */
function countEffects(trace: Trace): Uint32Array {
  const effects = new Uint32Array(trace.length);
  for (let index = 0; index < trace.length; index++) {
    const cause = trace.cause(index);
    if (cause !== NO_CAUSE) effects[cause]!++;
  }
  return effects;
}
