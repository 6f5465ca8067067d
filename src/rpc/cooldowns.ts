import type { Cooldown, Countdown, Reaction } from "../runtime/index.ts";
import type { RpcClient } from "./rpc-client.ts";
import { borrowedRequests, isWindowFull, type RateLimitPolicy, type RateLimitState } from "./policy/limit.ts";
import { awaitsMinimumCalls, remainingUntilOpen } from "./policy/breaker.ts";

/** Whether a caller's policy reacts to the outcomes of earlier calls. */
export function isAdaptiveCaller({ options: { policy } }: RpcClient): boolean {
  return (
    (policy?.retryBudget ?? policy?.circuitBreaker ?? policy?.adaptiveThrottling ?? policy?.rateLimit) !==
    undefined
  );
}

/**
 * Returns how often a caller's circuit breaker has opened and how often its rate limit has started a block (see
 * `Reaction`).
 */
export function reactionsOf({ layers, options: { policy } }: RpcClient): Reaction[] {
  const reactions = limitReactions(layers?.limit === undefined ? [] : [layers.limit], policy?.rateLimit);
  if (layers?.breaker === undefined) return reactions;
  const outageUs = policy!.circuitBreaker!.openDurationUs[0]!;
  return [
    ...reactions,
    {
      name: "the opening of a circuit breaker",
      count: layers.breaker.trips,
      outageUs,
      hasNoCause: layers.breaker.failedUs === 0,
    },
  ];
}

/**
 * Returns how often the given rate limits have started a `blockDuration` block, as a `Reaction`. Empty if the policy
 * never blocks.
 */
export function limitReactions(
  limits: Iterable<RateLimitState>,
  policy: RateLimitPolicy | undefined,
): Reaction[] {
  const all = Array.from(limits);
  if (policy === undefined || policy.blockDurationUs === 0 || all.length === 0) return [];
  const count = all.reduce((sum, { blocks }) => sum + blocks, 0);
  return [{ name: "a rate limit block", count, outageUs: policy.blockDurationUs }];
}

/** Returns the start time of each call in flight, in microseconds. */
export function outstandingOf({ calls }: RpcClient): number[] {
  return Array.from(calls.values(), ({ sinceUs }) => sinceUs);
}

/**
 * Returns "retry budget" if the caller's retry budget is partly spent, meaning neither nearly full nor nearly
 * exhausted. Otherwise returns undefined.
 */
export function spentReserveOf({ layers, options: { policy } }: RpcClient): string | undefined {
  if (layers === undefined || policy?.retryBudget === undefined) return undefined;
  const { maxTokens, retryCost, threshold } = policy.retryBudget;
  // In a steady state, the balance stays within a few retries of its upper or its lower bound.
  const margin = 10 * retryCost;
  const { tokens } = layers.budget;
  return tokens < maxTokens - margin && tokens > threshold * maxTokens + margin ? "retry budget" : undefined;
}

/** Returns the number of calls that a caller has sent in excess of the sustained rate of its rate limit. */
export function callerBurst({ layers, options: { policy } }: RpcClient, nowUs: number): number {
  return layers?.limit === undefined ? 0 : borrowedRequests(layers.limit, policy!.rateLimit!, nowUs);
}

/**
 * Threshold for reporting that a rate limit window may exhaust its quota: the number of requests by which usage is
 * ahead of the sustained rate. A tenth of the quota applies instead if that is smaller.
 */
const MAX_BORROWED_REQUESTS = 10;

/**
 * Returns a `Cooldown` for each of these conditions that holds for any of the rate limits at `nowUs`:
 * - It is blocking all requests for `blockDuration`.
 * - Its quota for the current window is exhausted.
 * - It is using the window's quota well ahead of the sustained rate.
 */
export function limitCooldowns(
  limits: Iterable<RateLimitState>,
  policy: RateLimitPolicy | undefined,
  nowUs: number,
): Cooldown[] {
  if (policy === undefined) return [];
  const all = Array.from(limits);
  const cooldowns: Cooldown[] = [];
  if (all.some(({ blockedUntilUs }) => blockedUntilUs > nowUs))
    cooldowns.push({ name: "rate limit block", durationUs: policy.blockDurationUs });
  if (all.some((limit) => isWindowFull(limit, policy)))
    cooldowns.push({ name: "rate limit window", durationUs: policy.perUs, isPeriodic: true });
  const maxBorrowed = 1 + Math.min(MAX_BORROWED_REQUESTS, policy.calls / 10);
  if (
    policy.algorithm !== "token-bucket" &&
    all.some((limit) => borrowedRequests(limit, policy, nowUs) > maxBorrowed)
  )
    cooldowns.push({
      name: "partly used rate limit window",
      durationUs: policy.perUs,
      isPeriodic: true,
      isLatent: true,
    });
  return cooldowns;
}

/**
 * Returns the states in which a caller's rate limit, adaptive throttling or circuit breaker restricts traffic at
 * `nowUs`, or soon may (see `Cooldown`).
 */
export function layerCooldowns({ layers, options: { policy } }: RpcClient, nowUs: number): Cooldown[] {
  const { limit, throttle, breaker } = layers!;
  const cooldowns = limit === undefined ? [] : limitCooldowns([limit], policy!.rateLimit, nowUs);
  if (
    throttle !== undefined &&
    throttle.sumAll > policy!.adaptiveThrottling!.multiplier * throttle.sumMarked
  ) {
    const { buckets, bucketUs } = policy!.adaptiveThrottling!;
    cooldowns.push({ name: "adaptive throttling window", durationUs: buckets * bucketUs });
  }
  if (breaker !== undefined && breaker.state !== "closed") {
    const { openDurationUs } = policy!.circuitBreaker!;
    const durationUs = openDurationUs[Math.min(breaker.openings, openDurationUs.length) - 1]!;
    cooldowns.push({ name: "open circuit breaker", durationUs });
  }
  if (breaker !== undefined && awaitsMinimumCalls(breaker, policy!.circuitBreaker!)) {
    const { windowKind, buckets: slots, bucketUs: slotUs } = policy!.circuitBreaker!;
    const durationUs = windowKind === "time" ? slots * slotUs : Infinity;
    cooldowns.push({ name: "circuit breaker window", durationUs, isLatent: true });
  }
  return cooldowns;
}

/** Returns a caller's progress toward exhausting its retry budget and opening its circuit breaker. */
export function layerCountdowns(caller: RpcClient): Countdown[] {
  const { layers, options } = caller;
  const countdowns: Countdown[] = [];
  const { retryBudget, circuitBreaker } = options.policy!;
  if (retryBudget !== undefined) {
    const remaining = spentReserveOf(caller) === undefined ? retryBudget.maxTokens : layers!.budget.tokens;
    countdowns.push({ name: "retry budget limit", remaining });
  }
  if (circuitBreaker !== undefined)
    countdowns.push({
      name: "circuit breaker threshold",
      remaining: remainingUntilOpen(layers!.breaker!, circuitBreaker),
      ...(circuitBreaker.windowKind === "time" && {
        windowUs: circuitBreaker.buckets * circuitBreaker.bucketUs,
      }),
    });
  return countdowns;
}
