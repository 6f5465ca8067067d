import {
  compareHybrid,
  compareLamport,
  compareVector,
  increment,
  merge,
  receiveHybrid,
  receiveLamport,
  tickHybrid,
  tickLamport,
  type Causality,
  type HybridStamp,
  type LamportStamp,
  type VectorClock,
} from "../timestamps.ts";
import type { Distribution, NodeId } from "../../runtime/index.ts";

export const CLOCK_NAMES = ["physical", "lamport", "vector", "hybrid"] as const;
type ClockName = (typeof CLOCK_NAMES)[number];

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
  start(context: EventContext): S;
  /** Returns the timestamp of a local event or a send. */
  tick(last: S, context: EventContext): S;
  /** Returns the timestamp for receiving a message that was sent at `sent`. */
  receive(last: S, sent: S, context: EventContext): S;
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

export interface ClocksOptions {
  readonly clock: ClockName;
  readonly interval: Distribution;
  readonly sendProbability: number;
}

/** The state of a node, as plain data. */
export interface ClocksState {
  readonly options: ClocksOptions;
  /** The nodes of the group, in the order of vector clock entries. */
  readonly replicas: readonly NodeId[];
  /** The number of events so far. */
  events: number;
  /** The timestamp of the last event, which is the node's clock value. */
  stamp: Stamp;
  /** The timestamp of this node's second most recent event. */
  previous: Stamp;
  /** The message's timestamp if the last event was a receipt, otherwise null. */
  received: Stamp | null;
  from: NodeId;
  /**
   * A vector clock of the last event's true causal past. It is used only for statistics and display, and never affects
   * a timestamp.
   */
  past: VectorClock;
  /** The physical clock's reading at the last event and its highest reading so far, in microseconds. */
  physicalUs: number;
  maxPhysicalUs: number;
  /**
   * Statistics on whether the chosen clock can recognize concurrent events. Each received message provides one pair of
   * events: the send, and this node's last event before the receipt. If the two are truly concurrent, the pair is
   * counted in one of these fields:
   * - `ordered`, if their timestamps claim that one came first.
   * - `unordered`, otherwise.
   */
  ordered: number;
  unordered: number;
  /** The number of messages whose send timestamp was not before their receive timestamp. */
  backwards: number;
}
