import type { ClientResponse, NodeId, Operation, Value } from "../runtime/index.ts";

/** Per-call options. */
export interface CallOptions {
  /** Whether the operation has no side effects, so that a missing response counts as a definite failure. */
  readonly isReadOnly: boolean;
  /** Whether the program generated the operation randomly. False for scripted and operator calls. */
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
  /** Whether the call replaces a failed call, so that even its first attempt is a retry. */
  readonly isResent?: true;
}

/** The context of a background call, such as a flush, that retries a failed call. */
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
   * `pausedUs` is the total backoff time before the attempt sent at `sentUs`. `pausedSinceUs` is the start time of the
   * current backoff. Both are in microseconds.
   */
  pausedUs: number;
  pausedSinceUs: number;
  /** The time spent queued for the bulkhead, in microseconds. */
  poolWaitUs: number;
  /**
   * The timing of earlier attempts, oldest first, retained because they may still receive a response. With a policy,
   * only failed attempts are listed.
   */
  earlierAttempts: AttemptTiming[] | undefined;
  /** The timing data from the response. */
  timing: Pick<ClientResponse, "spent" | "queuedUs" | "cpuUs"> | undefined;
  /** See `ClientResponse.isStateless`. */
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
  /** The call's session. It is free for reuse unless the outcome is indeterminate. */
  readonly session: number;
  readonly call: Call;
  readonly type: "ok" | "fail" | "info";
  readonly value: Value;
  /** Undefined for `ok`, and for a `cas` whose comparison failed. */
  readonly error: string | undefined;
}
