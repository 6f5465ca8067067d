import type { Caller } from "../caller.ts";
import { payRetry, priceOf } from "./budget.ts";
import type { CallPolicy } from "./call-policy.ts";
import { drawFor } from "./draw.ts";
import type { GuardedCall } from "./guarded-call.ts";
import type { Layers } from "./layers.ts";
import { obeyRetryAfter, retryWaitUs, type Failure, type RetryPolicy } from "./retry.ts";

/** Decides whether to retry and charges the retry budget. Returns the backoff in microseconds, or -1 for no retry. */
export function planRetry(
  { options }: Caller,
  { retry, retryBudget }: CallPolicy,
  layers: Layers,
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
  const spread = drawFor(call.jitter, options.ordinal, call.id, 3 * call.rounds + 1);
  const extra = drawFor(call.jitter, options.ordinal, call.id, 3 * call.rounds + 2);
  const ownUs = retryWaitUs(retry, call.rounds, wasThrottled, call.waitedUs, spread, extra);
  if (wasThrottled) triggered["retry.throttledBackoff"] = triggered["retryBudget.throttledRetryCost"] = true;
  if (retryAfterUs !== undefined) observeRetryAfter(layers, retry, ownUs, retryAfterUs);
  const waitUs = retryAfterUs === undefined ? ownUs : obeyRetryAfter(retry.retryAfter, ownUs, retryAfterUs);
  if (waitUs >= 0 && retryBudget !== undefined) {
    // `retryCost` is also the default of `throttledRetryCost`.
    triggered["retryBudget.retryCost"] ||= priceOf(retryBudget, wasThrottled) === retryBudget.retryCost;
    if (!payRetry(layers.budget, retryBudget, wasThrottled)) {
      layers.counts.retryBudget++;
      triggered["retryBudget.threshold"] ||= layers.budget.tokens >= priceOf(retryBudget, wasThrottled);
      return -1;
    }
    call.price = priceOf(retryBudget, wasThrottled);
  }
  const differs = (other: Partial<RetryPolicy>): boolean =>
    retryWaitUs({ ...retry, ...other }, call.rounds, wasThrottled, call.waitedUs, spread, extra) !== ownUs;
  triggered["retry.maxBackoff"] ||= differs({ maxBackoffUs: Infinity });
  triggered["retry.capAfterJitter"] ||= retry.capAfterJitter && differs({ capAfterJitter: false });
  triggered["retry.compoundJitter"] ||= retry.compoundJitter && differs({ compoundJitter: false });
  triggered["retry.multiplier"] ||= call.rounds > 1 || retry.jitter === "decorrelated";
  if (waitUs < 0) return -1;
  layers.counts.retries++;
  call.waitedUs = ownUs;
  call.waits++;
  call.hops = 0;
  return waitUs;
}

/** Records which Retry-After caps would each change the backoff on their own. */
function observeRetryAfter(
  { triggered }: Layers,
  { retryAfter }: RetryPolicy,
  ownUs: number,
  askedUs: number,
): void {
  const { maxUs, maxExtraUs, onExceeded } = retryAfter;
  triggered["retry.retryAfter"] = true;
  triggered["retry.retryAfter.max"] ||= askedUs > maxUs && (askedUs > ownUs || onExceeded === "fail");
  triggered["retry.retryAfter.maxExtra"] ||= askedUs > ownUs + maxExtraUs;
  triggered["retry.retryAfter.onExceeded"] ||= askedUs > Math.min(maxUs, ownUs + maxExtraUs);
}
