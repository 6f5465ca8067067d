import { formatDuration } from "../../base/index.ts";
import type { BreakerPolicy } from "./breaker.ts";
import type { BudgetPolicy } from "./budget.ts";
import {
  LAYERS,
  type CallPolicy,
  type Gate,
  type HedgePolicy,
  type Layer,
  type RoomPolicy,
} from "./call-policy.ts";
import type { WrittenPolicy } from "./fields.ts";
import { completeLimit, problemOfLimit } from "./limit-fields.ts";
import type { RetryPolicy } from "./retry.ts";
import type { ThrottlePolicy } from "./throttle.ts";

type Written<K extends keyof WrittenPolicy> = NonNullable<WrittenPolicy[K]>;

/**
 * Resolves a policy by applying defaults to everything that the scenario and its presets omit.
 *
 * @param preset - The settings of the presets alone. The first argument already includes them.
 */
export function completePolicy(written: WrittenPolicy, preset: WrittenPolicy = {}): CallPolicy {
  const {
    timeout,
    timeoutMultipliers,
    deadline,
    propagateCancellation,
    propagateDeadline,
    retry,
    retryBudget,
    hedging,
    adaptiveThrottling,
    circuitBreaker,
    rateLimit,
    bulkhead,
  } = written;
  const order = orderOf(written.order ?? []);
  const asked = {
    adaptiveThrottling,
    circuitBreaker,
    rateLimit: rateLimit?.rate,
    bulkhead: bulkhead?.maxConcurrent,
  };
  const gates = order.filter((layer): layer is Gate => asked[layer as Gate] !== undefined);
  const isOutside = (gate: Gate): boolean => order.indexOf(gate) < order.indexOf("retry");
  return {
    timeoutUs: timeout ?? Infinity,
    timeoutMultipliers: timeoutMultipliers ?? [1],
    deadlineUs: deadline ?? Infinity,
    propagateCancellation: propagateCancellation ?? false,
    propagateDeadline: propagateDeadline ?? false,
    retry: retry && completeRetry(retry),
    retryBudget: retryBudget && completeBudget(retryBudget),
    hedging: hedging && completeHedge(hedging),
    adaptiveThrottling: adaptiveThrottling && completeThrottle(adaptiveThrottling),
    circuitBreaker: circuitBreaker && completeBreaker(circuitBreaker, preset.circuitBreaker),
    rateLimit: rateLimit && completeLimit(rateLimit),
    bulkhead: bulkhead && completeRoom(bulkhead),
    outside: gates.filter(isOutside),
    inside: gates.filter((gate) => !isOutside(gate)),
    timesQueue: order.indexOf("timeout") < order.indexOf("bulkhead"),
  };
}

/**
 * Returns all layers in order. A layer listed before another moves directly in front of it, unless it already precedes
 * it.
 */
function orderOf(named: readonly Layer[]): readonly Layer[] {
  const order: Layer[] = [...LAYERS];
  for (let at = named.length - 2; at >= 0; at--) {
    const [outer, inner] = [named[at]!, named[at + 1]!];
    if (order.indexOf(outer) < order.indexOf(inner)) continue;
    order.splice(order.indexOf(outer), 1);
    order.splice(order.indexOf(inner), 0, outer);
  }
  return order;
}

function completeRetry(written: Written<"retry">): RetryPolicy {
  const initialBackoffUs = written.initialBackoff ?? 50_000;
  const { jitter = [0, 1], multiplier = jitter === "decorrelated" ? 3 : 2, retryAfter } = written;
  return {
    maxAttempts: written.maxAttempts ?? 3,
    initialBackoffUs,
    throttledBackoffUs: written.throttledBackoff ?? initialBackoffUs,
    multiplier: multiplier === "linear" ? 0 : multiplier,
    maxBackoffUs: written.maxBackoff ?? 20_000_000,
    jitter,
    additiveJitterUs: written.additiveJitter ?? 0,
    capAfterJitter: written.capAfterJitter ?? false,
    compoundJitter: written.compoundJitter ?? false,
    retryOn: written.retryOn ?? ["error", "throttled", "rejected", "timeout", "disconnected"],
    retryMethods: written.retryMethods ?? "all",
    retryAfter: {
      maxUs: retryAfter?.max ?? Infinity,
      maxExtraUs: retryAfter?.maxExtra ?? Infinity,
      onExceeded: retryAfter?.onExceeded ?? "clamp",
    },
  };
}

function completeBudget(written: Written<"retryBudget">): BudgetPolicy {
  const retryCost = written.retryCost ?? 5;
  return {
    maxTokens: written.maxTokens ?? 500,
    retryCost,
    throttledRetryCost: written.throttledRetryCost ?? retryCost,
    failureCost: written.failureCost ?? 0,
    successCredit: written.successCredit ?? 1,
    refund: written.refund ?? false,
    threshold: written.threshold ?? 0,
  };
}

const completeHedge = ({ delay, maxAttempts, onFailure }: Written<"hedging">): HedgePolicy => ({
  delayUs: delay ?? 50_000,
  maxAttempts: maxAttempts ?? 2,
  onFailure: onFailure ?? true,
});

/** Uses 12 buckets, so the default 2-minute window expires 10 seconds at a time. */
const completeThrottle = ({ multiplier, window: of }: Written<"adaptiveThrottling">): ThrottlePolicy => ({
  multiplier: multiplier ?? 2,
  buckets: 12,
  bucketUs: (of ?? 120_000_000) / 12,
  windowAdvance: "clock",
});

function completeBreaker(
  written: Written<"circuitBreaker">,
  preset: WrittenPolicy["circuitBreaker"],
): BreakerPolicy {
  const inherited = { minCalls: preset?.minCalls ?? 10, halfOpenCalls: preset?.halfOpenCalls ?? 1 };
  const { threshold = 0.5, isRate = true } = written;
  const { window: of, buckets = 10, openDuration = 30_000_000 } = written;
  const size = of !== undefined && "calls" in of ? of.calls : 0;
  const timeUs = of !== undefined && "us" in of ? of.us : 10_000_000;
  return {
    windowKind: size > 0 ? "calls" : of === undefined && !isRate ? "row" : "time",
    size,
    buckets,
    bucketUs: timeUs / buckets,
    windowAdvance: written.windowAdvance ?? "clock",
    threshold,
    isRate,
    inclusiveThreshold: written.inclusiveThreshold ?? false,
    minCalls: isRate ? (written.minCalls ?? inherited.minCalls) : 0,
    evaluateOnSuccess: written.evaluateOnSuccess ?? false,
    countShortCircuited: written.countShortCircuited ?? false,
    countLocalRejections: written.countLocalRejections ?? false,
    openDurationUs: typeof openDuration === "number" ? [openDuration] : openDuration,
    openTimerStart: written.openTimerStart ?? "opening",
    halfOpenCalls: written.halfOpenCalls ?? inherited.halfOpenCalls,
    halfOpenFailureThreshold: written.halfOpenFailureThreshold ?? 0,
    lazyHalfOpen: written.lazyHalfOpen ?? false,
    retainOnClose: written.retainOnClose ?? "nothing",
    lateResults: written.lateResults ?? "decides",
    closeOnLateSuccess: written.closeOnLateSuccess ?? false,
    inherited,
  };
}

const completeRoom = ({ maxConcurrent, queueSize, queueTimeout }: Written<"bulkhead">): RoomPolicy => ({
  maxConcurrent: maxConcurrent ?? Infinity,
  queueSize: queueSize ?? 0,
  queueTimeoutUs: queueTimeout ?? Infinity,
});

/** A validation error in a policy. */
export interface Contradiction {
  readonly path: readonly string[];
  readonly problem: string;
}

/**
 * Finds settings that can never take effect. Some checks apply only to the scenario's own keys, because presets may
 * contain values that others override.
 */
export function contradictionsOf(own: WrittenPolicy, all: WrittenPolicy): Contradiction[] {
  const { retry, retryBudget, circuitBreaker, hedging, rateLimit, bulkhead, deadlineUs, timeoutUs } =
    completePolicy(all);
  const found: Contradiction[] = [];
  const refuse = (isWrong: boolean, path: readonly string[], problem: string): void => {
    if (isWrong) found.push({ path, problem });
  };
  refuse(
    own.timeout !== undefined && own.deadline !== undefined && own.timeout > own.deadline,
    ["timeout"],
    `no attempt can time out: the deadline of ${formatDuration(deadlineUs)} is before the time-out of ${formatDuration(timeoutUs)}`,
  );
  refuse(
    own.retryBudget !== undefined && retry === undefined,
    ["retryBudget"],
    "a budget pays for retries, and this policy has none: it needs `retry`",
  );
  refuse(
    own.retry?.jitter === "decorrelated" && retry?.multiplier === 0,
    ["retry", "multiplier"],
    "decorrelated jitter multiplies the last wait: it needs a factor that is a number",
  );
  refuse(
    retry?.compoundJitter === true && retry.multiplier === 0,
    ["retry", "multiplier"],
    "`compoundJitter` multiplies the previous wait, so `multiplier` must be a number",
  );
  refuse(
    retryBudget?.threshold === 1,
    ["retryBudget", "threshold"],
    "the retry budget never allows a retry: it cannot hold more than 100% of its tokens",
  );
  refuse(
    retryBudget !== undefined && retryBudget.retryCost > retryBudget.maxTokens,
    ["retryBudget"],
    `the retry budget never allows a retry: a retry costs ${retryBudget?.retryCost}, and there are ${retryBudget?.maxTokens} tokens at most`,
  );
  refuse(
    circuitBreaker?.windowKind === "calls" && circuitBreaker.minCalls > circuitBreaker.size,
    ["circuitBreaker"],
    `this breaker never opens: it needs ${circuitBreaker?.minCalls} calls (\`minCalls\`), and looks at the last ${circuitBreaker?.size}`,
  );
  refuse(
    circuitBreaker?.windowKind === "calls" &&
      !circuitBreaker.isRate &&
      circuitBreaker.threshold > circuitBreaker.size,
    ["circuitBreaker"],
    `this breaker never opens: it needs ${circuitBreaker?.threshold} failures among the last ${circuitBreaker?.size} calls`,
  );
  refuse(
    circuitBreaker?.isRate === true && circuitBreaker.threshold === 1 && !circuitBreaker.inclusiveThreshold,
    ["circuitBreaker"],
    "this breaker never opens: more than 100% of the calls cannot fail",
  );
  refuse(
    hedging !== undefined && hedging.delayUs >= deadlineUs,
    ["hedging"],
    `the hedging delay never elapses: the deadline of ${formatDuration(deadlineUs)} comes first`,
  );
  const unlimited = rateLimit && problemOfLimit(rateLimit);
  refuse(unlimited !== undefined, ["rateLimit"], unlimited ?? "");
  refuse(
    own.bulkhead !== undefined && bulkhead?.maxConcurrent === Infinity,
    ["bulkhead"],
    "a bulkhead needs its `maxConcurrent`",
  );
  return [...found, ...orderProblems(own.order, hedging !== undefined)];
}

function orderProblems(named: readonly Layer[] | undefined, hasHedges: boolean): Contradiction[] {
  if (named === undefined) return [];
  const order = orderOf(named);
  const twice = named.find((layer, index) => named.indexOf(layer) !== index);
  const problem =
    twice !== undefined
      ? `"${twice}" stands twice in the order`
      : order[0] !== "deadline"
        ? "the deadline is for the whole call: it comes first"
        : hasHedges && order.indexOf("hedging") !== order.indexOf("retry") + 1
          ? "hedges stand directly within retries"
          : order.indexOf("timeout") < order.indexOf("retry")
            ? "the time-out is for one attempt, within retries; for all of them use `deadline`"
            : undefined;
  return problem === undefined ? [] : [{ path: ["order"], problem }];
}
