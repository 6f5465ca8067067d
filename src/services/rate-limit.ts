import { tenantOf, type ReceivedRequest } from "./tenants.ts";
import {
  borrowedRequests,
  createRateLimitState,
  rateLimitAllows,
  retryAfterUs,
  type RateLimitState,
  type RateLimit,
} from "../rpc/index.ts";
import { holding, type Context, type Demand, type DemandContext } from "../runtime/index.ts";

/** Rate limit state by tenant. A global limit uses the empty string as its key. */
export type RateLimiter = Map<string, RateLimitState>;

/**
 * Applies a rate limit to a request. Returns undefined if it is admitted, and otherwise its Retry-After in
 * microseconds.
 */
export function checkRate(
  limiter: RateLimiter,
  limit: RateLimit,
  received: ReceivedRequest,
  ctx: Context,
): number | undefined {
  const nowUs = ctx.monotonicTime();
  const key = limit.per === "all" ? "" : tenantOf(received, ctx);
  let limitState = limiter.get(key);
  if (limitState === undefined) limiter.set(key, (limitState = createRateLimitState(limit, nowUs)));
  return rateLimitAllows(limitState, limit, nowUs) ? undefined : retryAfterUs(limitState, limit, nowUs);
}

/** Returns the burst allowance in use, in requests, summed over all tenants. */
export function burstInUse(limiter: RateLimiter, limit: RateLimit | undefined, nowUs: number): number {
  let sum = 0;
  if (limit !== undefined)
    for (const limitState of limiter.values()) sum += borrowedRequests(limitState, limit, nowUs);
  return sum;
}

/** A limit that admits this many requests at once rejects few Poisson arrivals until the load is close to its rate. */
const MIN_SMOOTH_BURST = 100;

/** Adds a rate limit to a demand. At n requests per second, each request uses up 1/n s of the limit. */
export function withRateLimit(body: Demand, limit: RateLimit | undefined, context: DemandContext): Demand {
  if (limit !== undefined) context.rejectsAbove(0);
  context.omit({
    rateLimit: limit?.per === "tenant",
    "rateLimit's rejection of short bursts below its rate":
      limit?.per === "all" &&
      (limit.blockDurationUs > 0 ||
        (limit.algorithm === "token-bucket" ? limit.burst : limit.calls) < MIN_SMOOTH_BURST),
  });
  return limit?.per === "all" ? holding(body, "rateLimit", 1, limit.perUs / limit.calls) : body;
}
