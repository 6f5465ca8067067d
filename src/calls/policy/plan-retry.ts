import type { Caller } from "../caller.ts";
import { payRetry, priceOf } from "./budget.ts";
import type { CallPolicy } from "./call-policy.ts";
import { drawFor } from "./draw.ts";
import type { GuardedCall } from "./guarded-call.ts";
import type { Layers } from "./layers.ts";
import { obeyRetryAfter, retryWaitUs, type Failure } from "./retry.ts";

/** The wait before a call is tried again, µs, paid for; -1 when it is not. */
export function planRetry(
  { options }: Caller,
  { retry, budget }: CallPolicy,
  layers: Layers,
  call: GuardedCall,
  failure: Failure,
  retryAfterUs: number | undefined,
): number {
  if (retry === undefined || call.rounds >= retry.attempts || !retry.on.includes(failure)) return -1;
  if (retry.onlySafe && !call.isReadOnly) return -1;
  const wasThrottled = failure === "throttled";
  const spread = drawFor(call.jitter, options.ordinal, call.id, 3 * call.rounds + 1);
  const extra = drawFor(call.jitter, options.ordinal, call.id, 3 * call.rounds + 2);
  const ownUs = retryWaitUs(retry, call.rounds, wasThrottled, call.waitedUs, spread, extra);
  const waitUs = retryAfterUs === undefined ? ownUs : obeyRetryAfter(retry.retryAfter, ownUs, retryAfterUs);
  if (waitUs < 0) return -1;
  if (budget !== undefined) {
    if (!payRetry(layers.budget, budget, wasThrottled)) {
      layers.counts.budget++;
      return -1;
    }
    call.price = priceOf(budget, wasThrottled);
  }
  layers.counts.retries++;
  call.waitedUs = ownUs;
  call.waits++;
  call.hops = 0;
  return waitUs;
}
