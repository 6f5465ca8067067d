import type { LatencyBreakdown } from "../../rpc/index.ts";
import type { ClientRequest, NodeId, Value } from "../../runtime/index.ts";
import type { Slab } from "../slab.ts";

/** A request in a service, and its progress. */
export interface Job {
  readonly client: NodeId;
  readonly request: ClientRequest;
  /**
   * The time at which the service read the request, in microseconds. The request may have waited before that; see
   * `waitOf`.
   */
  readonly arrivedUs: number;
  /** The current step of `calls`, or -1 until the request's own service time has ended. */
  step: number;
  /** The number of calls in flight in the current step. */
  callsInFlight: number;
  /**
   * Whether the request has left the service. Its handle stays allocated until the queue and its calls no longer refer
   * to it.
   */
  hasLeft: boolean;
  /** The latency breakdown. Undefined until service starts. */
  latency: LatencyBreakdown | undefined;
  /** The longest wait that `queueTimeout` allows, in microseconds, or Infinity. */
  queueTimeoutUs: number;
  /** The longest wait that load shedding allows, in microseconds, or Infinity. */
  maxWaitUs: number;
  /**
   * The end of the service time, in microseconds on the node's work clock (see `Context.workTime`). Set only if the
   * service may later switch to processor sharing.
   */
  workEndUs: number;
  /** The results of the request's calls so far. Undefined until the first call ends. */
  results: CallResults | undefined;
  /** The queue lane in which the request waits. */
  lane: number;
}

/** The combined results of a request's calls, excluding errors. */
export interface CallResults {
  /** Whether a call has succeeded. */
  hasSuccess: boolean;
  /** Whether the comparison of a `cas` has failed. */
  hasMismatch: boolean;
  /**
   * The response carries the `value` of the successful call to a stateful system that has the highest `index`.
   * `valueIndex` is that index, or -1 if there is no such call.
   */
  valueIndex: number;
  value: Value;
}

/** Requests by handle. Queues, timers and calls refer to requests by their handles. */
export type Jobs = Slab<Job>;

/** Returns a queued request's total wait for the CPU, for a pause to end and for a slot, in microseconds. */
export function waitOf({ request, arrivedUs }: Job, nowUs: number): number {
  return (request.queuedUs ?? 0) + nowUs - arrivedUs;
}

/** Returns how much longer a request may wait for a slot, in microseconds. Negative if it has waited too long. */
export function remainingWaitUs(job: Job, nowUs: number): number {
  return Math.min(job.queueTimeoutUs, job.maxWaitUs) - waitOf(job, nowUs);
}
