import { ln } from "../../base/index.ts";

/** A schedule of retries: which failures are tried again, how often, and after what wait. */
export interface RetryPolicy {
  /** The first one included. */
  readonly attempts: number;
  readonly waitUs: number;
  /** In place of `waitUs` after a server said `throttled`. */
  readonly throttledWaitUs: number;
  /** Each wait is so many times as long as the one before; 0: the n-th is n times the first. */
  readonly factor: number;
  readonly upToUs: number;
  readonly jitter: Jitter;
  /** A time drawn from 0 to this is added. */
  readonly extraUs: number;
  /** `upToUs` holds after the jitter, not before. */
  readonly capLast: boolean;
  /** Each wait grows from the last one as it was drawn. */
  readonly compounds: boolean;
  readonly on: readonly Failure[];
  /** Whether only read-only requests are retried. */
  readonly onlySafe: boolean;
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
  readonly upToUs: number;
  /** At most so much longer than the caller's own wait, µs. */
  readonly overUs: number;
  /** Beyond that: the longest wait allowed, or no retry. */
  readonly beyond: "wait" | "give-up";
}

/**
 * Failures of an attempt, as `retry.on` names them. A server's: `error`, `throttled` (this caller asks too often), `refused` (no room).
 * `timeout` and `disconnected`: nobody knows whether it was done. The caller's own layers: `breaker`, `limit`, `room`, `throttle`.
 */
export const FAILURES = [
  "error",
  "throttled",
  "refused",
  "timeout",
  "disconnected",
  "breaker",
  "limit",
  "room",
  "throttle",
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
  const { factor, upToUs, jitter, extraUs, capLast, compounds } = policy;
  const firstUs = wasThrottled ? policy.throttledWaitUs : policy.waitUs;
  if (jitter === "decorrelated") {
    const mostUs = factor * (retry === 1 ? firstUs : beforeUs);
    return Math.min(firstUs + spread * Math.max(0, mostUs - firstUs), upToUs) + extra * extraUs;
  }
  const share = jitter === "exponential" ? -ln(1 - spread) : jitter[0] + spread * (jitter[1] - jitter[0]);
  if (compounds) return Math.min((retry === 1 ? firstUs : beforeUs * factor) * share, upToUs);
  const grownUs = factor === 0 ? firstUs * retry : grow(firstUs, factor, retry - 1, upToUs);
  const waitUs = capLast ? Math.min(grownUs * share, upToUs) : Math.min(grownUs, upToUs) * share;
  return waitUs + extra * extraUs;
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
  { upToUs, overUs, beyond }: RetryAfterPolicy,
  ownUs: number,
  askedUs: number,
): number {
  const mostUs = Math.min(upToUs, ownUs + overUs);
  if (askedUs > mostUs && beyond === "give-up") return -1;
  return Math.max(ownUs, Math.min(askedUs, mostUs));
}
