import type { RpcClient } from "../rpc-client.ts";
import {
  applyRetryAfter,
  retryBackoffUs,
  retryCostOf,
  tryChargeRetry,
  type Failure,
  type RetryPolicy,
} from "./retry.ts";
import type { CallPolicy } from "./call-policy.ts";
import type { GuardedCall } from "./guarded-call.ts";
import type { PolicyState } from "./layers.ts";

/** Decides whether to retry and charges the retry budget. Returns the backoff in microseconds, or -1 for no retry. */
export function planRetry(
  { options }: RpcClient,
  { retry, retryBudget }: CallPolicy,
  layers: PolicyState,
  call: GuardedCall,
  failure: Failure,
  retryAfterUs: number | undefined,
): number {
  if (retry === undefined || !retry.retryOn.includes(failure)) return -1;
  const { triggered } = layers;
  if (call.rounds >= Math.min(2, retry.maxAttempts)) triggered["retry.maxAttempts"] = true;
  if (call.rounds >= retry.maxAttempts) return -1;
  if (retry.retryMethods === "safe" && !call.isReadOnly) {
    triggered["retry.retryMethods"] = true;
    return -1;
  }
  const wasThrottled = failure === "throttled";
  const jitterRandom = callRandom(call.jitter, options.ordinal, call.id, 3 * call.rounds + 1);
  const additiveRandom = callRandom(call.jitter, options.ordinal, call.id, 3 * call.rounds + 2);
  const backoffUs = retryBackoffUs(
    retry,
    call.rounds,
    wasThrottled,
    call.lastBackoffUs,
    jitterRandom,
    additiveRandom,
  );
  if (wasThrottled) triggered["retry.throttledBackoff"] = triggered["retryBudget.throttledRetryCost"] = true;
  if (retryAfterUs !== undefined) observeRetryAfter(layers, retry, backoffUs, retryAfterUs);
  const waitUs =
    retryAfterUs === undefined ? backoffUs : applyRetryAfter(retry.retryAfter, backoffUs, retryAfterUs);
  if (waitUs >= 0 && retryBudget !== undefined) {
    // Record that the `retryCost` setting affected the run if this retry costs that many tokens. Compare the costs
    // instead of checking `wasThrottled`, because `throttledRetryCost` defaults to `retryCost`.
    triggered["retryBudget.retryCost"] ||= retryCostOf(retryBudget, wasThrottled) === retryBudget.retryCost;
    if (!tryChargeRetry(layers.budget, retryBudget, wasThrottled)) {
      layers.counts.retryBudget++;
      triggered["retryBudget.threshold"] ||= layers.budget.tokens >= retryCostOf(retryBudget, wasThrottled);
      return -1;
    }
    call.lastRetryCost = retryCostOf(retryBudget, wasThrottled);
  }
  const differs = (other: Partial<RetryPolicy>): boolean =>
    retryBackoffUs(
      { ...retry, ...other },
      call.rounds,
      wasThrottled,
      call.lastBackoffUs,
      jitterRandom,
      additiveRandom,
    ) !== backoffUs;
  triggered["retry.maxBackoff"] ||= differs({ maxBackoffUs: Infinity });
  triggered["retry.capAfterJitter"] ||= retry.capAfterJitter && differs({ capAfterJitter: false });
  triggered["retry.compoundJitter"] ||= retry.compoundJitter && differs({ compoundJitter: false });
  triggered["retry.multiplier"] ||= call.rounds > 1 || retry.jitter === "decorrelated";
  if (waitUs < 0) return -1;
  layers.counts.retries++;
  call.lastBackoffUs = backoffUs;
  call.backoffs++;
  call.hops = 0;
  return waitUs;
}

/**
 * Records which of the policy's Retry-After settings affected this retry, for the report of settings that had no
 * effect.
 *
 * Two settings cap the wait that a server can request: `max` is an absolute cap, and `maxExtra` is relative to the
 * caller's own backoff. Each cap is checked separately, so both can be recorded even though only the lower cap
 * determines the wait.
 */
function observeRetryAfter(
  { triggered }: PolicyState,
  { retryAfter }: RetryPolicy,
  backoffUs: number,
  requestedUs: number,
): void {
  const { maxUs, maxExtraUs, onExceeded } = retryAfter;
  triggered["retry.retryAfter"] = true;
  triggered["retry.retryAfter.max"] ||=
    requestedUs > maxUs && (requestedUs > backoffUs || onExceeded === "fail");
  triggered["retry.retryAfter.maxExtra"] ||= requestedUs > backoffUs + maxExtraUs;
  triggered["retry.retryAfter.onExceeded"] ||= requestedUs > Math.min(maxUs, backoffUs + maxExtraUs);
}

/**
 * Returns a call's n-th pseudorandom number in [0, 1), computed as a hash of the arguments.
 *
 * Drawing from the run's random number generator instead would let an extra retry shift all later random numbers. With
 * a hash, two runs that differ only in their retry policy stay comparable.
 *
 * @param jitter - A random number that was drawn once, when the call started. It serves as the seed.
 */
export function callRandom(jitter: number, caller: number, id: number, n: number): number {
  let word =
    Math.floor(jitter * 4_294_967_296) ^ Math.imul(id, 0x9e3779b1) ^ Math.imul(caller + 1, 0x85ebca77);
  word = Math.imul(word + Math.imul(n + 1, 0x6d2b79f5), 0x21f0aaad);
  word = Math.imul(word ^ (word >>> 15), 0x735a2d97);
  return ((word ^ (word >>> 15)) >>> 0) / 4_294_967_296;
}
