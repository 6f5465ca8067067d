import type { Cooldown } from "../cluster/index.ts";
import type { Caller } from "./caller.ts";
import type { Limit, LimitPolicy } from "./policy/limit.ts";

/** Returns the cooldowns of a caller's policy at `nowUs`: a circuit breaker that is not closed, and a blocking rate limit. */
export function cooldownsOf({ layers, options: { policy } }: Caller, nowUs: number): Cooldown[] {
  const cooldowns = layers?.limit === undefined ? [] : limitCooldowns([layers.limit], policy!.limit, nowUs);
  if (layers?.breaker === undefined || layers.breaker.state === "closed") return cooldowns;
  const { openForUs } = policy!.breaker!;
  const durationUs = openForUs[Math.min(layers.breaker.openings, openForUs.length) - 1]!;
  return [...cooldowns, { name: "open circuit breaker", durationUs }];
}

/** Returns the name of a reserve that a caller has partly spent: a retry budget that is neither nearly full nor exhausted. */
export function spentReserveOf({ layers, options: { policy } }: Caller): string | undefined {
  if (layers === undefined || policy?.budget === undefined) return undefined;
  const { tokens: maxTokens, retry, above } = policy.budget;
  // In a steady state, the balance stays within a few retries of its upper or its lower bound.
  const margin = 10 * retry;
  const { tokens } = layers.budget;
  return tokens < maxTokens - margin && tokens > above * maxTokens + margin ? "retry budget" : undefined;
}

/** Returns one cooldown if any of the rate limits blocks its caller at `nowUs`. */
export function limitCooldowns(
  limits: Iterable<Limit>,
  policy: LimitPolicy | undefined,
  nowUs: number,
): Cooldown[] {
  const isBlocked = Array.from(limits).some(({ blockedUntilUs }) => blockedUntilUs > nowUs);
  return policy !== undefined && isBlocked ? [{ name: "rate limit block", durationUs: policy.blockUs }] : [];
}
