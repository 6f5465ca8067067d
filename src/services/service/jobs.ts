import type { TimeParts } from "../../calls/index.ts";
import type { ClientRequest, NodeId, Value } from "../../cluster/index.ts";
import type { Places } from "../places.ts";

/** A request inside a service, and how far it has come. */
export interface Job {
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly arrivedUs: number;
  /** The step of `calls` that it is at; −1 until its own work is done. */
  step: number;
  /** Calls of that step that were not answered yet. */
  unanswered: number;
  /** It was answered, and its place is kept only until the queue or a call has let go of it. */
  hasLeft: boolean;
  /** Where its time went, from when its work begins. */
  time: TimeParts | undefined;
  /** Load shedding rejects it if it is still queued this long after its arrival, µs; Infinity: never. */
  maxWaitUs: number;
  /** When its service time ends, on the work clock, µs; set only where the service can start to share its CPUs later. */
  workEndUs: number;
  /** The result of its calls so far; undefined until the first one ends. */
  results: CallResults | undefined;
  /** The lane of the queue in which it waits. */
  lane: number;
}

/** What the calls of a request have returned, apart from errors. */
export interface CallResults {
  /** Whether a call has succeeded. */
  hasSuccess: boolean;
  /** Whether a `cas` has found another value. */
  hasMismatch: boolean;
  /** The `index` of the last call in the list that succeeded at a system with state, or −1; and its value. */
  valueIndex: number;
  value: Value;
}

/** Requests by place: queues, timers and calls name them so. */
export type Jobs = Places<Job>;
