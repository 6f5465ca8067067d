import type { Slab } from "../../base/index.ts";
import type { Incoming } from "../../rpc/index.ts";
import {
  isProbe,
  NO_SPAN,
  serverSpanOf,
  type ClientRequest,
  type NodeId,
  type SessionTokens,
} from "../../runtime/index.ts";

/** A request in a service. */
export interface Job extends Incoming {
  /** Whether the request is a health check. */
  readonly isProbe: boolean;
  /** The handle of the root task, or undefined while the request is queued. */
  root: number | undefined;
  /** The number of tasks that are running for the request. */
  tasks: number;
  /**
   * Whether the request has left the service. Its handle stays allocated until the queue and its tasks no longer refer
   * to it.
   */
  hasLeft: boolean;
  /** The longest waits that `queueTimeout` and load shedding allow, in microseconds, or Infinity. */
  queueTimeoutUs: number;
  maxWaitUs: number;
  /** The queue lane in which the request waits. */
  lane: number;
  /** The request's server span, and the span of its wait in the queue. */
  span: number;
  queueSpan: number;
  /** The highest index of a call step that has started. */
  lastCall: number;
  /** Whether the comparison of a relayed `cas` has failed. The remaining calls are then skipped. */
  hasMismatch: boolean;
  /** The session tokens that the request's calls have received. */
  tokens: SessionTokens | undefined;
  /** For a saga that resumes after a crash, its handle in `ServiceState.sagas`. No caller waits for such a job. */
  resumedSaga: number | undefined;
}

/** Requests by handle. */
export type Jobs = Slab<Job>;

export function createJob(client: NodeId, request: ClientRequest, arrivedUs: number): Job {
  return {
    client,
    request,
    arrivedUs,
    isProbe: isProbe(request),
    root: undefined,
    tasks: 0,
    hasLeft: false,
    queueTimeoutUs: Infinity,
    maxWaitUs: Infinity,
    lane: 0,
    span: serverSpanOf(request),
    queueSpan: NO_SPAN,
    lastCall: -1,
    hasMismatch: false,
    tokens: undefined,
    resumedSaga: undefined,
  };
}

/**
 * Returns how long a queued request has waited in total, in microseconds. This includes waiting for the node's CPU, for
 * a paused node to resume, and in the service's queue.
 */
export function waitOf({ request, arrivedUs }: Job, nowUs: number): number {
  return (request.queuedUs ?? 0) + nowUs - arrivedUs;
}

/** Returns how much longer a request may wait for a slot, in microseconds. Negative if it has waited too long. */
export function remainingWaitUs(job: Job, nowUs: number): number {
  return Math.min(job.queueTimeoutUs, job.maxWaitUs) - waitOf(job, nowUs);
}
