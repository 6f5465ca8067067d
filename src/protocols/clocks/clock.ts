import { compareHybrid, receiveHybrid, tickHybrid, type HybridStamp } from "../timestamps/hybrid.ts";
import { compareLamport, receiveLamport, tickLamport, type LamportStamp } from "../timestamps/lamport.ts";
import { compareVector, increment, merge, type Causality, type VectorClock } from "../timestamps/vector.ts";

export const CLOCK_NAMES = ["physical", "lamport", "vector", "hybrid"] as const;
export type ClockName = (typeof CLOCK_NAMES)[number];

/** The timestamp of an event. A plain number is physical time in microseconds. */
export type Stamp = number | LamportStamp | VectorClock | HybridStamp;

/** The node on which an event occurs, and that node's physical clock reading. */
export interface EventContext {
  /** Index of the node in the group. */
  readonly node: number;
  readonly physicalUs: number;
}

/** A scheme for timestamping events. A node's clock value is the timestamp of its last event. */
export interface Clock<S extends Stamp = Stamp> {
  start(place: EventContext): S;
  /** Returns the timestamp of a local event or a send. */
  tick(last: S, place: EventContext): S;
  /** Returns the timestamp for receiving a message that was sent at `sent`. */
  receive(last: S, sent: S, place: EventContext): S;
  /** Orders two events by their timestamps. */
  compare(a: S, b: S): Causality;
  format(stamp: S): string;
  sizeBytes(stamp: S): number;
}

const physical: Clock<number> = {
  start: ({ physicalUs }) => physicalUs,
  tick: (_last, { physicalUs }) => physicalUs,
  receive: (_last, _sent, { physicalUs }) => physicalUs,
  compare: (a, b) => toCausality(a - b),
  format: formatClockTime,
  sizeBytes: () => 8,
};

const lamport: Clock<LamportStamp> = {
  start: ({ node }) => ({ counter: 0, node }),
  tick: ({ counter }, { node }) => ({ counter: tickLamport(counter), node }),
  receive: ({ counter }, sent, { node }) => ({ counter: receiveLamport(counter, sent.counter), node }),
  compare: (a, b) => toCausality(compareLamport(a, b)),
  format: ({ counter }) => String(counter),
  sizeBytes: () => 8,
};

const vector: Clock<VectorClock> = {
  start: () => [],
  tick: (last, { node }) => increment(last, node),
  receive: (last, sent, { node }) => increment(merge(last, sent), node),
  compare: compareVector,
  format: (stamp) => `[${stamp.join(" ")}]`,
  sizeBytes: (stamp) => 8 * stamp.length,
};

/** Hybrid logical clock. As in the paper, `l` and `c` share the 64 bits of a physical timestamp. */
const hybrid: Clock<HybridStamp> = {
  start: ({ physicalUs }) => ({ l: physicalUs, c: 0 }),
  tick: (last, { physicalUs }) => tickHybrid(last, physicalUs),
  receive: (last, sent, { physicalUs }) => receiveHybrid(last, sent, physicalUs),
  compare: (a, b) => toCausality(compareHybrid(a, b)),
  format: ({ l, c }) => `${formatClockTime(l)} + ${c}`,
  sizeBytes: () => 8,
};

export const CLOCKS: Readonly<Record<ClockName, Clock>> = { physical, lamport, vector, hybrid };

function toCausality(difference: number): Causality {
  if (difference === 0) return "equal";
  return difference < 0 ? "before" : "after";
}

export function formatClockTime(us: number): string {
  return `${us / 1000} ms`;
}
