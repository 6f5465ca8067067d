import type { Cooldown, Countdown } from "../../runtime/index.ts";
import type { RpcClient } from "../rpc-client.ts";
import { limitCooldowns, spentReserveOf } from "../cooldowns.ts";
import { awaitsMinimumCalls, remainingUntilOpen } from "./breaker.ts";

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
