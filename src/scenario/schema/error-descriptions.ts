import type { ErrorCode } from "../../runtime/index.ts";

/** The meaning of each error, for the format reference. It is separate from `ERRORS` so that the engine does not load it. */
export const ERROR_DESCRIPTIONS: Readonly<Record<ErrorCode, string>> = {
  rejected:
    "The server has no capacity for the request, or a load balancer has no available backend (HTTP 503).",
  throttled: "The caller exceeded the server's rate limit (HTTP 429).",
  "deadline-exceeded": "The propagated deadline passed (HTTP 504).",
  internal: "The request failed at random, according to `errorRate` (HTTP 500).",
  "decode-error": "A service could not read a record with its `readerSchema` (HTTP 500).",
  "pool-timeout": "No pooled connection became available within `acquireTimeout`.",
  "lock-timeout": "A lock could not be acquired within `acquireTimeout`.",
  conflict: "A concurrent request changed the value that an `update` had read (HTTP 409).",
  aborted: "The store aborted the transaction, or the admin command `cancel` aborted the request.",
  unavailable: "Too few replicas responded to a read, or a stream's partition has no leader.",
  "too-few-replicas": "The primary has fewer connected or in-sync replicas than it requires for a write.",
  "no-leader": "The node redirected the request, and no leader could be reached.",
  partial: "Some systems applied the compare-and-set, and others did not.",
  unknown: "An attempt may have taken effect, and no more specific error applies.",
  unsupported:
    "The server does not offer this operation, such as a read at a queue or a compare-and-set at a quorum store (HTTP 501).",
  "unknown-operation":
    "A key-value store received a request that is not a read, a write or a compare-and-set (HTTP 400).",
  "cas-takes-a-pair": "The compare-and-set is malformed (HTTP 400).",
  fenced: "The store has seen a higher fencing token.",
  "stale-epoch":
    "A shard received a write that its router sent before keys moved. The router sends it again.",
  compensated:
    "A step of the saga failed. The saga compensated its completed steps, unless `onCompensationFailure` let it give up.",
  timeout: "No response arrived in time.",
  disconnected: "The connection closed before a response arrived.",
  canceled: "The caller abandoned the request.",
  unreachable: "No process accepted the connection.",
  "circuit-open": "The caller's circuit breaker is open.",
  "client-rate-limited": "The call exceeded the caller's rate limit.",
  "bulkhead-full": "The caller's bulkhead is full, or the wait for it timed out.",
  "client-throttled": "The caller's adaptive throttling rejected the call.",
};
