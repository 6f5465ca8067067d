import type { TimeParts } from "../../rpc/index.ts";
import type { ClientRequest, NodeId, Value } from "../../runtime/index.ts";
import type { Places } from "../slab.ts";

/** A request inside a service, and how far it has come. */
export interface Job {
  readonly client: NodeId;
  readonly request: ClientRequest;
  /** When the service read the request, µs. It may have waited before; see `waitOf`. */
  readonly arrivedUs: number;
  /** The step of `calls` that it is at; −1 until its own work is done. */
  step: number;
  /** Calls of that step that were not answered yet. */
  unanswered: number;
  /** It was answered, and its place is kept only until the queue or a call has let go of it. */
  hasLeft: boolean;
  /** Where its time went, from when its work begins. */
  time: TimeParts | undefined;
  /** The longest wait that `patience` allows, µs; Infinity without a limit. */
  queueTimeoutUs: number;
  /** The longest wait that load shedding allows, µs; Infinity without a limit. */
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

/** Returns how long a request that has no slot yet has waited: for the CPU, for a pause to end and for a slot, µs. */
export function waitOf({ request, arrivedUs }: Job, nowUs: number): number {
  return (request.queuedUs ?? 0) + nowUs - arrivedUs;
}

/** Returns how much longer a request may wait for a slot, µs. It is negative if the request has waited too long. */
export function remainingWaitUs(job: Job, nowUs: number): number {
  return Math.min(job.queueTimeoutUs, job.maxWaitUs) - waitOf(job, nowUs);
}
