/** The properties of an error that can end a call. The notion of a definite error comes from Maelstrom. */

export interface ErrorInfo {
  /**
   * Whether the error proves that the attempt had no effect. It says nothing about other attempts of the same call, or
   * about the steps that a server completed before the error.
   */
  readonly definite: boolean;
  /** Whether another attempt can succeed. No policy retries an error that is not retryable. */
  readonly retryable: boolean;
  /**
   * Where the error arises. If an intermediary relays a client-side error from a downstream call, the upstream caller
   * sees a server error, as with HTTP 502 and 504.
   */
  readonly source: "server" | "client";
  readonly description: string;
}

const define =
  (source: ErrorInfo["source"], definite: boolean, retryable: boolean) =>
  (description: string): ErrorInfo => ({ definite, retryable, source, description });

const transient = define("server", true, true);
const indeterminate = define("server", false, true);
const permanent = define("server", true, false);
const notSent = define("client", true, true);
const noResponse = define("client", false, true);

export const ERRORS = {
  rejected: transient(
    "The server has no capacity for the request, or a load balancer has no available backend (HTTP 503).",
  ),
  throttled: transient("The caller exceeded the server's rate limit (HTTP 429)."),
  "deadline-exceeded": transient("The propagated deadline passed (HTTP 504)."),
  internal: transient("The request failed at random, according to `errorRate` (HTTP 500)."),
  "pool-timeout": transient("No pooled connection became available within `acquireTimeout`."),
  "lock-timeout": transient("A lock could not be acquired within `acquireTimeout`."),
  conflict: transient("A concurrent request changed the value that an `update` had read (HTTP 409)."),
  aborted: transient("The store aborted the transaction."),
  unavailable: transient("Too few replicas responded to a read."),
  "too-few-replicas": transient("The primary has fewer connected replicas than it requires for a write."),
  "no-leader": indeterminate("The node redirected the request, and no leader could be reached."),
  partial: indeterminate("Some systems applied the compare-and-set, and others did not."),
  unknown: indeterminate("An attempt may have taken effect, and no more specific error applies."),
  unsupported: permanent(
    "The server does not offer this operation, such as a read at a queue or a compare-and-set at a quorum store (HTTP 501).",
  ),
  "unknown-operation": permanent(
    "A key-value store received a request that is not a read, a write or a compare-and-set (HTTP 400).",
  ),
  "cas-takes-a-pair": permanent("The compare-and-set is malformed (HTTP 400)."),
  fenced: permanent("The store has seen a higher fencing token."),
  compensated: permanent(
    "A step of the saga failed. The saga compensated its completed steps, unless `onCompensationFailure` let it give up.",
  ),
  timeout: noResponse("No response arrived in time."),
  disconnected: noResponse("The connection closed before a response arrived."),
  canceled: noResponse("The caller abandoned the request."),
  unreachable: notSent("No process accepted the connection."),
  "circuit-open": notSent("The caller's circuit breaker is open."),
  "client-rate-limited": notSent("The call exceeded the caller's rate limit."),
  "bulkhead-full": notSent("The caller's bulkhead is full, or the wait for it timed out."),
  "client-throttled": notSent("The caller's adaptive throttling rejected the call."),
} as const satisfies Readonly<Record<string, ErrorInfo>>;

export type ErrorCode = keyof typeof ERRORS;

/**
 * Looks up an error code. A custom program's own codes are retryable. For those codes, the response's `outcome`
 * determines whether the failure is definite.
 */
export function errorInfo(code: string): ErrorInfo {
  return Object.hasOwn(ERRORS, code) ? ERRORS[code as ErrorCode] : ERRORS.internal;
}
