import type { ClientResponse, NodeId, Operation, Value } from "../runtime/index.ts";

/** The manner in which an operation is asked for. */
export interface Manner {
  /** It changes nothing: without an answer it certainly did not happen. */
  readonly isReadOnly: boolean;
  /** The program draws its operations, and this is one of them; false for what a script or an operator asks. */
  readonly isDrawn: boolean;
  /** 0 ≤ node < 1, drawn with the operation: the first node, where the target leaves it open. */
  readonly node: number;
  /** 0 ≤ jitter < 1, drawn with the operation: spreads the call's backoffs. */
  readonly jitter: number;
  /** Given where a service calls another one for a request. */
  readonly origin?: Origin | undefined;
}

/** What a call takes over from the request that it is made for. */
export interface Origin {
  readonly tenant?: string | undefined;
  readonly priority?: number | undefined;
  /** The deadline of that request on the monotonic clock, µs. Only policies that propagate deadlines use it. */
  readonly untilUs: number;
  /** The call repeats one that failed, so even its first attempt is a retry. */
  readonly isResent?: true;
}

/** The origin of a background call, such as a flush, that repeats a failed one. */
export const RESENT: Origin = { untilUs: Infinity, isResent: true };

/** An operation under way. */
export interface Call extends Operation, Omit<Manner, "node"> {
  readonly id: number;
  /** On the monotonic clock, µs. */
  readonly sinceUs: number;
  /** The node asked last. */
  node: NodeId;
  /** Requests sent. Links may duplicate each, so even one may be carried out after a node has turned a copy away. */
  attempts: number;
  /** Redirects followed since the last wait, and nodes passed over because they were not there. */
  hops: number;
  waits: number;
  /** When the newest attempt was sent; once the call is answered, the attempt that was. On the monotonic clock, µs. */
  sentUs: number;
  /** Time between attempts before that, and since when it waits for the next one, µs. */
  pausedUs: number;
  pausedSinceUs: number;
  /** Time for which its policy's room was full, µs. */
  pooledUs: number;
  /** The attempts before the newest one, oldest first; with a policy, those that failed. They may still get a response. */
  earlier: Sent[] | undefined;
  /** The timing data that the response carried. */
  timing: Pick<ClientResponse, "spent" | "queuedUs" | "cpuUs"> | undefined;
  /** See `ClientResponse.isStateless`. */
  isStateless: boolean;
}

/** An attempt that was repeated. */
type Sent = Pick<Call, "sentUs" | "pausedUs">;

/**
 * A call that is over. `ok`: done, and `value` is the result. `fail`: certainly not done. `info`: unknown, for the caller
 * gave up a call that changes something, whether nobody answered or every node redirected.
 */
export interface EndedCall {
  /** Free for another call, unless the outcome is unknown. */
  readonly session: number;
  readonly call: Call;
  readonly type: "ok" | "fail" | "info";
  readonly value: Value;
  /** Undefined for `ok`, and for a `cas` that found another value. */
  readonly error: string | undefined;
}
