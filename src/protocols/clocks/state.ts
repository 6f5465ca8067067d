import type { Distribution, NodeId } from "../../runtime/index.ts";
import type { VectorClock } from "../timestamps/vector.ts";
import type { ClockName, Stamp } from "./clock.ts";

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
  /** The timestamp of the event before the last one. */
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
   * Counts of the concurrent event pairs found when receiving a message. `ordered` counts pairs whose timestamps imply
   * an order anyway, and `unordered` counts the rest.
   */
  ordered: number;
  unordered: number;
  /** The number of messages whose send timestamp was not before their receive timestamp. */
  backwards: number;
}
