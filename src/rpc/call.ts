import type { ClientResponse, NodeId, Operation, Value } from "../runtime/index.ts";

/** Per-call options. */
export interface CallOptions {
  /** Whether the operation has no side effects, so that a missing response counts as a definite failure. */
  readonly isReadOnly: boolean;
  /**
   * Whether a client's workload generated the operation randomly. False for an operation that the scenario specifies
   * explicitly, and for a service's call to a downstream system.
   */
  readonly isDrawn: boolean;
  /**
   * A random number in [0, 1), drawn with the operation. Selects the node for the first attempt if the client's
   * `target` option leaves a choice.
   */
  readonly node: number;
  /** A random number in [0, 1), drawn with the operation. Determines the call's backoff jitter. */
  readonly jitter: number;
  /** The upstream request's context, if a service makes this call on behalf of a request. */
  readonly origin?: RequestContext | undefined;
}

/** The context that a downstream call inherits from its upstream request. */
export interface RequestContext {
  readonly tenant?: string | undefined;
  readonly priority?: number | undefined;
  /** The upstream deadline on the monotonic clock, in microseconds. Used only by policies that propagate deadlines. */
  readonly untilUs: number;
  /**
   * Set if the caller starts this call to repeat an earlier call that failed, as a cache does after a failed flush.
   * Even the first attempt of this call then counts as a retry.
   */
  readonly isResent?: true;
}

/**
 * The context to use when a node repeats a failed background call, such as a cache flush. It has no deadline and marks
 * the new call as a retry.
 */
export const RETRY_CONTEXT: RequestContext = { untilUs: Infinity, isResent: true };

/** An operation in flight. */
export interface Call extends Operation, Omit<CallOptions, "node"> {
  readonly id: number;
  /** The start time on the monotonic clock, in microseconds. */
  readonly sinceUs: number;
  /** The node that the latest attempt was sent to. */
  node: NodeId;
  /**
   * The number of requests sent. The network may duplicate a request, so even with one attempt, a rejection does not
   * prove that the operation was not executed.
   */
  attempts: number;
  /** The number of redirects followed and unreachable nodes skipped since the last backoff. */
  hops: number;
  backoffs: number;
  /**
   * The send time of the latest attempt, in microseconds on the monotonic clock. Once a response arrives, it is the
   * send time of the attempt that the response belongs to.
   */
  sentUs: number;
  /**
   * Backoff times, in microseconds:
   * - `pausedUs` is the total time spent in backoff before the latest attempt. If an earlier attempt is the one that
   *   gets the response, it is reset to the total before that attempt.
   * - `pausedSinceUs` is the time at which the current backoff began.
   */
  pausedUs: number;
  pausedSinceUs: number;
  /** The time spent queued for the bulkhead, in microseconds. */
  poolWaitUs: number;
  /**
   * The timing of earlier attempts, oldest first. A late response can belong to one of them, and the latency breakdown
   * then needs that attempt's timing.
   *
   * Without a resilience policy, an attempt is added when the next one is sent. With a policy, it is added when it
   * fails.
   */
  earlierAttempts: AttemptTiming[] | undefined;
  /** The timing data from the response. */
  timing: Pick<ClientResponse, "spent" | "queuedUs" | "cpuUs"> | undefined;
  /**
   * True if the request was served without a data store, for example by a service that makes no downstream calls. No
   * data was read or changed.
   */
  isStateless: boolean;
}

/** The timing of an attempt that was retried. */
type AttemptTiming = Pick<Call, "sentUs" | "pausedUs">;

/**
 * The result of a finished call.
 *
 * - `ok`: the operation took effect, and `value` is its result.
 * - `fail`: the operation definitely did not take effect.
 * - `info`: the outcome is indeterminate. The caller abandoned a write because no node responded or every node
 *   redirected it.
 */
export interface CallResult {
  /**
   * The ID of the session that the call used. A session carries one call at a time. After an `ok` or `fail` result, the
   * caller can use the session for its next call. After an `info` result, the session is never used again.
   */
  readonly session: number;
  readonly call: Call;
  readonly type: "ok" | "fail" | "info";
  readonly value: Value;
  /**
   * The error code that explains why the call did not succeed, such as `timeout`. Undefined if `type` is `ok`, and for
   * a `cas` whose comparison failed.
   */
  readonly error: string | undefined;
}
