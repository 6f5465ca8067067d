import { createFifo, dequeue, enqueue, fifoLength, type Fifo } from "../../base/index.ts";

export const RATE_LIMIT_ALGORITHMS = [
  "token-bucket",
  "fixed-window",
  "sliding-window",
  "sliding-log",
] as const;

/** A client-side or server-side rate limit of `calls` requests per `perUs`. */
export interface RateLimitPolicy {
  readonly calls: number;
  readonly perUs: number;
  /**
   * The rate limiting algorithm.
   *
   * - Token bucket: refills tokens at a constant rate.
   * - Fixed window: counts requests for `perUs`. Once that time is up, the next request opens a new window with a count
   *   of zero. Twice the limit can therefore pass around a window boundary.
   * - Sliding window: adds the previous window's count, assumed to be evenly spread, to the current one (Cloudflare
   *   2017, "How we built rate limiting capable of scaling to millions of domains").
   * - Sliding log: enforces the limit exactly over every interval of length `perUs`.
   */
  readonly algorithm: (typeof RATE_LIMIT_ALGORITHMS)[number];
  /** The capacity of the token bucket. */
  readonly burst: number;
  /** Once a request exceeds the rate limit, all requests are rejected for this duration, in microseconds. */
  readonly blockDurationUs: number;
}

export interface RateLimitState {
  /**
   * The bucket's tokens multiplied by `perUs`, as of `refilledUs`. The scaling allows integer arithmetic, so each token
   * becomes available at the exact microsecond that it is due.
   */
  scaledTokens: number;
  refilledUs: number;
  /** The start of the current window, its request count and, for a sliding window, the previous window's count. */
  sinceUs: number;
  currentCount: number;
  previousCount: number;
  /** The times of admitted requests. */
  readonly log: Fifo<number>;
  blockedUntilUs: number;
  /** How many times the limit has started to reject all requests for `blockDurationUs`. */
  blocks: number;
}

export function createRateLimitState({ burst, perUs }: RateLimitPolicy, nowUs: number): RateLimitState {
  const log = createFifo<number>();
  return {
    scaledTokens: burst * perUs,
    refilledUs: nowUs,
    sinceUs: -Infinity,
    currentCount: 0,
    previousCount: 0,
    log,
    blockedUntilUs: -Infinity,
    blocks: 0,
  };
}

/** Counts a request against the limit and returns whether it is admitted. */
export function rateLimitAllows(limit: RateLimitState, policy: RateLimitPolicy, nowUs: number): boolean {
  if (nowUs < limit.blockedUntilUs) return false;
  if (limit.blockedUntilUs > -Infinity) {
    limit.blockedUntilUs = -Infinity;
    // The period of rejecting all requests (`blockDurationUs`) has ended. As in the rate-limiter-flexible library, a
    // new fixed window starts now, even if the old window had time left.
    if (policy.algorithm === "fixed-window") limit.sinceUs = -Infinity;
  }
  const passes = algorithmAllows(limit, policy, nowUs);
  if (!passes && policy.blockDurationUs > 0) {
    limit.blockedUntilUs = nowUs + policy.blockDurationUs;
    limit.blocks++;
  }
  return passes;
}

function algorithmAllows(
  limit: RateLimitState,
  { algorithm, calls, perUs, burst }: RateLimitPolicy,
  nowUs: number,
): boolean {
  if (algorithm === "fixed-window") {
    if (nowUs - limit.sinceUs >= perUs) {
      limit.sinceUs = nowUs;
      limit.currentCount = 0;
    }
    return ++limit.currentCount <= calls;
  }
  if (algorithm === "sliding-window") {
    slideTo(limit, perUs, nowUs);
    // Admit the request if the estimated count is below the limit, even by a fraction: with a limit of 10, admit at
    // 9.5. Requiring capacity for a whole request would cap sustained traffic at 9 requests per window, because the
    // estimate always includes some fraction of the previous window's requests.
    if (scaledWindowCount(limit, perUs, nowUs) >= calls * perUs) return false;
    limit.currentCount++;
    return true;
  }
  if (algorithm === "sliding-log") {
    const { log } = limit;
    while (fifoLength(log) > 0 && nowUs - log.items[log.head]! >= perUs) dequeue(log);
    if (fifoLength(log) >= calls) return false;
    enqueue(log, nowUs);
    return true;
  }
  limit.scaledTokens = Math.min(burst * perUs, limit.scaledTokens + (nowUs - limit.refilledUs) * calls);
  limit.refilledUs = nowUs;
  if (limit.scaledTokens < perUs) return false;
  limit.scaledTokens -= perUs;
  return true;
}

/**
 * Returns the number of requests admitted in excess of the sustained rate, that is, the part of the burst allowance in
 * use. The limit starts to reject once that allowance is used up.
 */
export function borrowedRequests(
  limit: RateLimitState,
  { algorithm, calls, perUs, burst }: RateLimitPolicy,
  nowUs: number,
): number {
  if (algorithm === "token-bucket")
    return Math.max(0, burst - (limit.scaledTokens + (nowUs - limit.refilledUs) * calls) / perUs);
  const { log } = limit;
  const [count, sinceUs] =
    algorithm === "sliding-log"
      ? [fifoLength(log), log.items[log.head] ?? nowUs]
      : [limit.currentCount, limit.sinceUs];
  return Math.max(0, count - ((nowUs - sinceUs) * calls) / perUs);
}

/**
 * Returns whether a window-based rate limit may be restricting traffic, judging by its request count:
 * - Fixed window: the count has reached the limit, `calls`.
 * - Sliding window: the counts of the current and previous windows together have reached the limit.
 * - Sliding log: there is capacity for at most one more request.
 *
 * Always returns false for a token bucket, which has no window.
 */
export function isWindowFull(
  { log, currentCount, previousCount }: RateLimitState,
  { algorithm, calls }: RateLimitPolicy,
): boolean {
  return (
    (algorithm === "sliding-log" ? fifoLength(log) + 1 : currentCount + previousCount) >= calls &&
    algorithm !== "token-bucket"
  );
}

/**
 * Returns the time after a rejection until a request would be admitted, in microseconds, assuming that no others arrive
 * first.
 */
export function retryAfterUs(limit: RateLimitState, policy: RateLimitPolicy, nowUs: number): number {
  return Math.max(limit.blockedUntilUs, nextAdmissionUs(limit, policy)) - nowUs;
}

/** Returns the time at which the algorithm admits a request again, after it has rejected one. */
function nextAdmissionUs(
  limit: RateLimitState,
  { algorithm, calls, perUs, blockDurationUs }: RateLimitPolicy,
): number {
  if (algorithm === "fixed-window") return blockDurationUs > 0 ? limit.blockedUntilUs : limit.sinceUs + perUs;
  if (algorithm === "sliding-log") return limit.log.items[limit.log.head]! + perUs;
  if (algorithm === "token-bucket") return limit.refilledUs + Math.ceil((perUs - limit.scaledTokens) / calls);
  const left = calls - limit.currentCount;
  return limit.sinceUs + perUs + 1 - (left === 0 ? 0 : Math.ceil((left * perUs) / limit.previousCount));
}

/** Advances the sliding window. Windows are aligned to multiples of their length. */
function slideTo(limit: RateLimitState, perUs: number, nowUs: number): void {
  const sinceUs = Math.floor(nowUs / perUs) * perUs;
  if (sinceUs === limit.sinceUs) return;
  limit.previousCount = sinceUs - limit.sinceUs === perUs ? limit.currentCount : 0;
  limit.sinceUs = sinceUs;
  limit.currentCount = 0;
}

/**
 * Estimates the number of requests in the sliding window, which covers the last `perUs` microseconds. Returns that
 * number multiplied by `perUs`, which avoids a division and its rounding errors.
 */
function scaledWindowCount(
  { previousCount, currentCount, sinceUs }: RateLimitState,
  perUs: number,
  nowUs: number,
): number {
  return previousCount * (perUs - (nowUs - sinceUs)) + currentCount * perUs;
}
