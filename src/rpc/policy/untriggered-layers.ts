import type { Ineffective } from "../../runtime/index.ts";
import type { Layers } from "./layers.ts";

const NO_THROTTLED_RETRY = "no retry after `throttled`";
const NO_EVICTION = "no result left the window";

/** By the path of a setting: what was measured if it is missing from `Layers.triggered`. */
const EVIDENCE = {
  timeout: "never expired",
  deadline: "never expired",
  propagates: "no service acted on an expired deadline",
  // These two are not settings. A time limit that was sent may have acted at a server.
  "timeout.sent": "never sent",
  "deadline.sent": "never sent",
  grows: "every attempt had the initial timeout",
  cancels: "no cancellation sent",
  "retry.attempts": "no call needed a second retry",
  "retry.factor": "no second retry",
  "retry.throttledWait": NO_THROTTLED_RETRY,
  "retry.upTo": "capped no backoff",
  "retry.capLast": "same backoffs as `false`",
  "retry.compounds": "same backoffs as `false`",
  "retry.onlySafe": "prevented no retry",
  "retry.retryAfter": "no retryable response had Retry-After",
  "retry.retryAfter.upTo": "capped no Retry-After",
  "retry.retryAfter.over": "capped no Retry-After",
  "retry.retryAfter.beyond": "no Retry-After exceeded a cap",
  "budget.retry": "applied to no retry",
  "budget.failure": "no attempt failed before the deadline",
  "budget.success": "applied to no success while tokens were missing",
  "budget.throttled": NO_THROTTLED_RETRY,
  "budget.refund": "no retry succeeded",
  "budget.above": "denied no retry that had enough tokens",
  "hedge.after": "never expired",
  "hedge.attempts": "no third copy sent",
  "hedge.atFailure": "no attempt failed before the last copy",
  "breaker.opens": "no call succeeded, so every percentage acts alike",
  "breaker.countsRefused": "same decisions as `false`",
  "breaker.of": NO_EVICTION,
  "breaker.slots": NO_EVICTION,
  "breaker.movedBy": NO_EVICTION,
  "breaker.reached": "never opened at exactly the threshold",
  "breaker.atSuccess": "never opened after a success",
  "breaker.countsFull": "no call rejected inside the breaker",
  "breaker.since": "`opening` and `failure` end the open state at the same calls",
  "breaker.atLeast": "never kept the breaker closed",
  "breaker.tries": "no second trial call",
  "breaker.triesFail": "the breaker never left the open state",
  "breaker.whenAsked": "no result arrived between the end of `openFor` and the next call",
  "breaker.keeps": "the breaker never closed again",
  "breaker.late": "no late result, except while the breaker was open",
  "breaker.goodCloses": "no late success closed the breaker",
  "room.wait": "never expired",
} as const;

/** A setting whose effect `Layers.counts` does not identify. `retry` stands for a retry after a conflict, and `room` for a queued call. */
export type Trigger = keyof typeof EVIDENCE | "retry" | "room";

/** Returns the settings of the policy at the dotted `path` that have not acted, as `Program.untriggeredOptions` does. */
export function untriggeredLayers(path: string, all: readonly Layers[]): Ineffective {
  const never = (key: keyof Layers["counts"]): boolean => all.every(({ counts }) => counts[key] === 0);
  const idle = (key: string): boolean => all.every(({ triggered }) => triggered[key as Trigger] !== true);
  const evidence = {
    ...Object.fromEntries(
      Object.entries(EVIDENCE).map(([key, text]) => [
        key,
        // A retry after a conflict follows the schedule without recording which of its settings apply.
        idle(key) && (idle("retry") || !key.startsWith("retry.")) && text,
      ]),
    ),
    retry: never("retries") && never("budget") && idle("retry") && "no retry",
    budget: never("budget") && "no retry denied",
    hedge: never("hedges") && idle("hedge.after") && "no hedge sent",
    breaker: never("breaker") && "rejected no call",
    limit: never("limit") && "rejected no call",
    throttle: never("throttle") && "rejected no call",
    room: never("room") && idle("room") && "rejected or queued no call",
  };
  return Object.fromEntries(Object.entries(evidence).map(([key, text]) => [`${path}.${key}`, text]));
}
