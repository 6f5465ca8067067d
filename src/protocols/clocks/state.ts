import type { Distribution, NodeId } from "../../runtime/index.ts";
import type { VectorClock } from "../timestamps/vector.ts";
import type { ClockName, Stamp } from "./clock.ts";

export interface ClocksOptions {
  readonly clock: ClockName;
  readonly interval: Distribution;
  readonly sendProbability: number;
}

/** The state of a node: plain data. */
export interface ClocksState {
  readonly options: ClocksOptions;
  /** The group. Vector clocks are indexed by position in it. */
  readonly replicas: readonly NodeId[];
  /** Events so far. */
  events: number;
  /** The stamp of the last event: the node's clock. */
  stamp: Stamp;
  /** The stamp of the event before. */
  previous: Stamp;
  /** The stamp that came with the message whose receipt the last event was; null for any other event. */
  received: Stamp | null;
  from: NodeId;
  /** The events that really happened before the last one, whatever the clock says. No stamp uses it. */
  past: VectorClock;
  /** The physical clock's reading at the last event, and its highest reading so far, µs. */
  physicalUs: number;
  greatestUs: number;
  /** Pairs of concurrent events that a receipt brought together: those that their stamps put in order, and the others. */
  ordered: number;
  unordered: number;
  /** Messages that were sent, by their stamps, no earlier than they were received. */
  backwards: number;
}
