import type { Cooldown, Countdown } from "../../runtime/index.ts";
import type { Caller } from "../caller.ts";
import { limitCooldowns, spentReserveOf } from "../cooldowns.ts";
import { awaitsMinimumCalls, remainingUntilOpen } from "./breaker.ts";

/** Returns the cooldowns of a caller's policy at `nowUs`: its rate limit, its adaptive throttling and its circuit breaker. */
export function layerCooldowns({ layers, options: { policy } }: Caller, nowUs: number): Cooldown[] {
  const { limit, throttle, breaker } = layers!;
  const cooldowns = limit === undefined ? [] : limitCooldowns([limit], policy!.limit, nowUs);
  if (throttle !== undefined && throttle.sumAll > policy!.throttle!.factor * throttle.sumMarked) {
    const { slots, slotUs } = policy!.throttle!;
    cooldowns.push({ name: "adaptive throttling window", durationUs: slots * slotUs });
  }
  if (breaker !== undefined && breaker.state !== "closed") {
    const { openForUs } = policy!.breaker!;
    const durationUs = openForUs[Math.min(breaker.openings, openForUs.length) - 1]!;
    cooldowns.push({ name: "open circuit breaker", durationUs });
  }
  if (breaker !== undefined && awaitsMinimumCalls(breaker, policy!.breaker!)) {
    const { of, slots, slotUs } = policy!.breaker!;
    const durationUs = of === "time" ? slots * slotUs : Infinity;
    cooldowns.push({ name: "circuit breaker window", durationUs, isLatent: true });
  }
  return cooldowns;
}

/** Returns a caller's progress toward exhausting its retry budget and opening its circuit breaker. */
export function layerCountdowns(caller: Caller): Countdown[] {
  const { layers, options } = caller;
  const countdowns: Countdown[] = [];
  const { budget, breaker } = options.policy!;
  if (budget !== undefined) {
    const remaining = spentReserveOf(caller) === undefined ? budget.tokens : layers!.budget.tokens;
    countdowns.push({ name: "retry budget limit", remaining });
  }
  if (breaker !== undefined)
    countdowns.push({
      name: "circuit breaker threshold",
      remaining: remainingUntilOpen(layers!.breaker!, breaker),
      ...(breaker.of === "time" && { windowUs: breaker.slots * breaker.slotUs }),
    });
  return countdowns;
}
