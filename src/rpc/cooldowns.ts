import type { Cooldown, Countdown, QueueModel, Reaction } from "../runtime/index.ts";
import { callsInFlight, type Edge, type RpcClient } from "./call.ts";
import { borrowedRequests, isWindowFull, type RateLimitPolicy, type RateLimitState } from "./policy/limit.ts";
import { awaitsMinimumCalls, remainingUntilOpen } from "./policy/breaker.ts";
import { statefulLayers } from "./users.ts";

type EdgePolicy = Pick<Edge, "options" | "layers">;

/** Whether a caller's policy reacts to the outcomes of earlier calls, or a registry can redirect its calls. */
export function isAdaptiveCaller({ options: { policy, resolver } }: EdgePolicy): boolean {
  return (
    (resolver ??
      policy.retryBudget ??
      policy.circuitBreaker ??
      policy.adaptiveThrottling ??
      policy.rateLimit) !== undefined
  );
}

/** Returns the queue model of a caller, or undefined if any of its policies has more than timeouts and retries. */
export function queueModelOf(edges: readonly Edge[]): QueueModel | undefined {
  if (edges.some(({ discovery }) => discovery !== undefined)) return undefined;
  const policies = edges.map(({ options }) => options.policy);
  if (policies.some((policy) => policy.hedging !== undefined || statefulLayers(policy).length > 0))
    return undefined;
  const limitsUs = policies.flatMap(({ timeoutUs, timeoutMultipliers, deadlineUs, acceptLateResponses }) =>
    [...timeoutMultipliers, ...(acceptLateResponses ? [Infinity] : [])].map((multiplier) =>
      Math.min(multiplier * timeoutUs, deadlineUs),
    ),
  );
  return { minTimeoutUs: Math.min(...limitsUs), maxTimeoutUs: Math.max(0, ...limitsUs) };
}

/**
 * Returns two counts for a caller: how often its circuit breaker has opened, and how often its rate limit has imposed a
 * block. During a block, which lasts `blockDuration`, all calls are rejected.
 */
export function reactionsOf({ layers, options: { policy } }: EdgePolicy): Reaction[] {
  const reactions = limitReactions(layers.limit === undefined ? [] : [layers.limit], policy.rateLimit);
  if (layers.breaker === undefined) return reactions;
  const outageUs = policy.circuitBreaker!.openDurationUs[0]!;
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
 * Counts the blocks that the given rate limits have imposed. A block is a period of `blockDuration` in which a limit
 * rejects all requests. Returns a list with one report entry that holds the total, or an empty list if there are no
 * limits or the policy has no `blockDuration`.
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
export function outstandingOf(rpc: RpcClient): number[] {
  return callsInFlight(rpc).map(({ sinceUs }) => sinceUs);
}

/**
 * Reports a retry budget that is partly spent, meaning neither nearly full nor nearly exhausted. Such a budget can mask
 * a fault until it runs out.
 *
 * @returns The name to show in reports, "retry budget", or undefined if the caller has no partly spent budget.
 */
export function spentReserveOf({ layers, options: { policy } }: EdgePolicy): string | undefined {
  if (policy.retryBudget === undefined) return undefined;
  const { maxTokens, retryCost, threshold } = policy.retryBudget;
  // Report the budget only if it is more than 10 retries away from both full and exhausted. Under steady conditions,
  // successes either outweigh retries and keep the budget nearly full, or do not and keep it nearly exhausted. A
  // balance in between suggests that it is still draining or refilling.
  const margin = 10 * retryCost;
  const { tokens } = layers.budget;
  return tokens < maxTokens - margin && tokens > threshold * maxTokens + margin ? "retry budget" : undefined;
}

/**
 * Returns how much of its rate limit's burst allowance a caller is using at `nowUs`. This is the number of calls beyond
 * what the sustained rate allows in the current window. For a token bucket, it is the number of tokens missing from a
 * full bucket.
 */
export function callerBurst({ layers, options: { policy } }: EdgePolicy, nowUs: number): number {
  return layers.limit === undefined ? 0 : borrowedRequests(layers.limit, policy.rateLimit!, nowUs);
}

/**
 * How many requests a client may be ahead of a steady pace before its rate limit quota is predicted to run out early.
 * For example, with a quota of 1000 per minute, a steady pace uses 500 in the first 30 s. A client that has used 505 by
 * then is within this margin, and one that has used 520 is not. For a quota below 100, the margin is a tenth of the
 * quota.
 */
const MAX_BORROWED_REQUESTS = 10;

/**
 * Lists the ways in which the given rate limits restrict traffic at `nowUs`, or may restrict it soon. The list has one
 * entry for each of these conditions that at least one limit meets:
 * - The limit is rejecting all requests for `blockDuration`.
 * - The limit has exhausted its quota for the current window.
 * - The limit's quota is being used so fast that it may run out before the window ends.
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
 * Lists the temporary restrictions that a caller's rate limit, adaptive throttling and circuit breaker place on its
 * calls at `nowUs`, such as an open breaker. The list includes restrictions that may begin soon, such as a quota that
 * is running out.
 */
export function cooldownsOf({ layers, options: { policy } }: EdgePolicy, nowUs: number): Cooldown[] {
  const { limit, throttle, breaker } = layers;
  const cooldowns = limit === undefined ? [] : limitCooldowns([limit], policy.rateLimit, nowUs);
  if (
    throttle !== undefined &&
    throttle.sumAll > policy.adaptiveThrottling!.multiplier * throttle.sumMarked
  ) {
    const { buckets, bucketUs } = policy.adaptiveThrottling!;
    cooldowns.push({ name: "adaptive throttling window", durationUs: buckets * bucketUs });
  }
  if (breaker !== undefined && breaker.state !== "closed") {
    const { openDurationUs } = policy.circuitBreaker!;
    const durationUs = openDurationUs[Math.min(breaker.openings, openDurationUs.length) - 1]!;
    cooldowns.push({ name: "open circuit breaker", durationUs });
  }
  if (breaker !== undefined && awaitsMinimumCalls(breaker, policy.circuitBreaker!)) {
    const { windowKind, buckets: slots, bucketUs: slotUs } = policy.circuitBreaker!;
    const durationUs = windowKind === "time" ? slots * slotUs : Infinity;
    cooldowns.push({ name: "circuit breaker window", durationUs, isLatent: true });
  }
  return cooldowns;
}

/** Returns a caller's progress toward exhausting its retry budget and opening its circuit breaker. */
export function countdownsOf(caller: EdgePolicy): Countdown[] {
  const { layers, options } = caller;
  const countdowns: Countdown[] = [];
  const { retryBudget, circuitBreaker } = options.policy;
  if (retryBudget !== undefined) {
    const remaining = spentReserveOf(caller) === undefined ? retryBudget.maxTokens : layers.budget.tokens;
    countdowns.push({ name: "retry budget limit", remaining });
  }
  if (circuitBreaker !== undefined)
    countdowns.push({
      name: "circuit breaker threshold",
      remaining: remainingUntilOpen(layers.breaker!, circuitBreaker),
      ...(circuitBreaker.windowKind === "time" && {
        windowUs: circuitBreaker.buckets * circuitBreaker.bucketUs,
      }),
    });
  return countdowns;
}
