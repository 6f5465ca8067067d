import type { Caller } from "../caller.ts";
import { payRetry, priceOf } from "./budget.ts";
import type { CallPolicy } from "./call-policy.ts";
import { drawFor } from "./draw.ts";
import type { GuardedCall } from "./guarded-call.ts";
import type { Layers } from "./layers.ts";
import { obeyRetryAfter, retryWaitUs, type Failure, type RetryPolicy } from "./retry.ts";

/** The wait before a call is tried again, µs, paid for; -1 when it is not. */
export function planRetry(
  { options }: Caller,
  { retry, budget }: CallPolicy,
  layers: Layers,
  call: GuardedCall,
  failure: Failure,
  retryAfterUs: number | undefined,
): number {
  if (retry === undefined || !retry.on.includes(failure)) return -1;
  const { triggered } = layers;
  if (call.rounds >= Math.min(2, retry.attempts)) triggered["retry.attempts"] = true;
  if (call.rounds >= retry.attempts) return -1;
  if (retry.onlySafe && !call.isReadOnly) {
    triggered["retry.onlySafe"] = true;
    return -1;
  }
  const wasThrottled = failure === "throttled";
  const spread = drawFor(call.jitter, options.ordinal, call.id, 3 * call.rounds + 1);
  const extra = drawFor(call.jitter, options.ordinal, call.id, 3 * call.rounds + 2);
  const ownUs = retryWaitUs(retry, call.rounds, wasThrottled, call.waitedUs, spread, extra);
  if (wasThrottled) triggered["retry.throttledWait"] = triggered["budget.throttled"] = true;
  if (retryAfterUs !== undefined) observeRetryAfter(layers, retry, ownUs, retryAfterUs);
  const waitUs = retryAfterUs === undefined ? ownUs : obeyRetryAfter(retry.retryAfter, ownUs, retryAfterUs);
  if (waitUs >= 0 && budget !== undefined) {
    // `retry` is also the default of `throttled`.
    triggered["budget.retry"] ||= priceOf(budget, wasThrottled) === budget.retry;
    if (!payRetry(layers.budget, budget, wasThrottled)) {
      layers.counts.budget++;
      triggered["budget.above"] ||= layers.budget.tokens >= priceOf(budget, wasThrottled);
      return -1;
    }
    call.price = priceOf(budget, wasThrottled);
  }
  const differs = (other: Partial<RetryPolicy>): boolean =>
    retryWaitUs({ ...retry, ...other }, call.rounds, wasThrottled, call.waitedUs, spread, extra) !== ownUs;
  triggered["retry.upTo"] ||= differs({ upToUs: Infinity });
  triggered["retry.capLast"] ||= retry.capLast && differs({ capLast: false });
  triggered["retry.compounds"] ||= retry.compounds && differs({ compounds: false });
  triggered["retry.factor"] ||= call.rounds > 1 || retry.jitter === "decorrelated";
  if (waitUs < 0) return -1;
  layers.counts.retries++;
  call.waitedUs = ownUs;
  call.waits++;
  call.hops = 0;
  return waitUs;
}

/** Records which caps would change the wait on their own. */
function observeRetryAfter(
  { triggered }: Layers,
  { retryAfter }: RetryPolicy,
  ownUs: number,
  askedUs: number,
): void {
  const { upToUs, overUs, beyond } = retryAfter;
  triggered["retry.retryAfter"] = true;
  triggered["retry.retryAfter.upTo"] ||= askedUs > upToUs && (askedUs > ownUs || beyond === "give-up");
  triggered["retry.retryAfter.over"] ||= askedUs > ownUs + overUs;
  triggered["retry.retryAfter.beyond"] ||= askedUs > Math.min(upToUs, ownUs + overUs);
}
