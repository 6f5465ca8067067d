import { ln } from "../../base/index.ts";

/** A schedule of retries: which failures are tried again, how often, and after what wait. */
export interface RetryPolicy {
  /** The first one included. */
  readonly maxAttempts: number;
  readonly initialBackoffUs: number;
  /** In place of `waitUs` after a server said `throttled`. */
  readonly throttledBackoffUs: number;
  /** Each wait is so many times as long as the one before; 0: the n-th is n times the first. */
  readonly multiplier: number;
  readonly maxBackoffUs: number;
  readonly jitter: Jitter;
  /** A time drawn from 0 to this is added. */
  readonly additiveJitterUs: number;
  /** `upToUs` holds after the jitter, not before. */
  readonly capAfterJitter: boolean;
  /** Each wait grows from the last one as it was drawn. */
  readonly compoundJitter: boolean;
  readonly retryOn: readonly Failure[];
  /** Whether only read-only requests are retried. */
  readonly retryMethods: "all" | "safe";
  readonly retryAfter: RetryAfterPolicy;
}

/**
 * What chance does to a wait. A range: the wait is multiplied by a number drawn from it. `exponential`: by an exponential number of mean 1, as in
 * the theory of retrial queues (Falin & Templeton 1997). `decorrelated`: it is drawn from the first wait to `factor` times the last one
 * (Brooker, "Exponential backoff and jitter", 2015).
 */
export type Jitter = readonly [number, number] | "exponential" | "decorrelated";

/** Obedience to a server that says when to ask again. */
export interface RetryAfterPolicy {
  /** The longest time that is obeyed, µs; 0: none. */
  readonly maxUs: number;
  /** At most so much longer than the caller's own wait, µs. */
  readonly maxExtraUs: number;
  /** Beyond that: the longest wait allowed, or no retry. */
  readonly onExceeded: "clamp" | "fail";
}

/**
 * Failures of an attempt, as `retry.on` names them. A server's: `error`, `throttled` (this caller asks too often), `refused` (no room).
 * `timeout` and `disconnected`: nobody knows whether it was done. The caller's own layers: `breaker`, `limit`, `room`, `throttle`.
 */
export const FAILURES = [
  "error",
  "throttled",
  "rejected",
  "timeout",
  "disconnected",
  "circuit-open",
  "client-rate-limited",
  "bulkhead-full",
  "client-throttled",
] as const;
export type Failure = (typeof FAILURES)[number];

/**
 * The wait before retry `retry` (1, 2, …), µs, not rounded. `beforeUs` is the wait before the last retry; 0 ≤ spread, extra < 1 are
 * draws.
 */
export function retryWaitUs(
  policy: RetryPolicy,
  retry: number,
  wasThrottled: boolean,
  beforeUs: number,
  spread: number,
  extra: number,
): number {
  const { multiplier, maxBackoffUs, jitter, additiveJitterUs, capAfterJitter, compoundJitter } = policy;
  const firstUs = wasThrottled ? policy.throttledBackoffUs : policy.initialBackoffUs;
  if (jitter === "decorrelated") {
    const mostUs = multiplier * (retry === 1 ? firstUs : beforeUs);
    return (
      Math.min(firstUs + spread * Math.max(0, mostUs - firstUs), maxBackoffUs) + extra * additiveJitterUs
    );
  }
  const share = jitter === "exponential" ? -ln(1 - spread) : jitter[0] + spread * (jitter[1] - jitter[0]);
  if (compoundJitter) return Math.min((retry === 1 ? firstUs : beforeUs * multiplier) * share, maxBackoffUs);
  const grownUs = multiplier === 0 ? firstUs * retry : grow(firstUs, multiplier, retry - 1, maxBackoffUs);
  const waitUs = capAfterJitter
    ? Math.min(grownUs * share, maxBackoffUs)
    : Math.min(grownUs, maxBackoffUs) * share;
  return waitUs + extra * additiveJitterUs;
}

/** `us` times `factor` to the power `times`, as far as it matters. */
function grow(us: number, factor: number, times: number, upToUs: number): number {
  let grown = us;
  for (let n = 0; n < times; n++) {
    // Jitter may shorten a wait that is capped last, but not to a part in a million.
    if (factor === 1 || grown === 0 || grown > upToUs * 1e6) return grown;
    grown *= factor;
  }
  return grown;
}

/** The wait after a server said when to ask again, µs; -1: the caller gives up. */
export function obeyRetryAfter(
  { maxUs, maxExtraUs, onExceeded }: RetryAfterPolicy,
  ownUs: number,
  askedUs: number,
): number {
  const mostUs = Math.min(maxUs, ownUs + maxExtraUs);
  if (askedUs > mostUs && onExceeded === "fail") return -1;
  return Math.max(ownUs, Math.min(askedUs, mostUs));
}
