import {
  borrowedRequests,
  createLimit,
  passLimit,
  retryAfterUs,
  type Limit,
  type RateLimit,
} from "../rpc/index.ts";
import type { ClientRequest, NodeId } from "../runtime/index.ts";
import { tenantOf } from "./tenant.ts";

/** Rate limit state by tenant. A global limit uses the empty string as its key. */
export type RateLimiter = Map<string, Limit>;

/**
 * Applies a rate limit to a request. Returns undefined if it is admitted, and otherwise its Retry-After in
 * microseconds.
 */
export function checkRate(
  limiter: RateLimiter,
  limit: RateLimit,
  client: NodeId,
  request: ClientRequest,
  nowUs: number,
): number | undefined {
  const key = limit.per === "all" ? "" : tenantOf(client, request);
  let own = limiter.get(key);
  if (own === undefined) limiter.set(key, (own = createLimit(limit, nowUs)));
  return passLimit(own, limit, nowUs) ? undefined : retryAfterUs(own, limit, nowUs);
}

/** Returns the burst allowance in use, in requests, summed over all tenants. */
export function burstInUse(limiter: RateLimiter, limit: RateLimit | undefined, nowUs: number): number {
  let sum = 0;
  if (limit !== undefined) for (const own of limiter.values()) sum += borrowedRequests(own, limit, nowUs);
  return sum;
}
