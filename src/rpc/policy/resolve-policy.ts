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
 * The complete policy: what neither the document nor its presets say is filled in.
 *
 * @param preset - The settings of the presets alone; `written` already includes them.
 */
export function completePolicy(written: WrittenPolicy, preset: WrittenPolicy = {}): CallPolicy {
  const {
    timeout,
    grows,
    deadline,
    cancels,
    propagates,
    retry,
    budget,
    hedge,
    throttle,
    breaker,
    limit,
    room,
  } = written;
  const order = orderOf(written.order ?? []);
  const asked = { throttle, breaker, limit: limit?.rate, room: room?.calls };
  const gates = order.filter((layer): layer is Gate => asked[layer as Gate] !== undefined);
  const isOutside = (gate: Gate): boolean => order.indexOf(gate) < order.indexOf("retry");
  return {
    timeoutUs: timeout ?? Infinity,
    grows: grows ?? [1],
    deadlineUs: deadline ?? Infinity,
    cancels: cancels ?? false,
    propagates: propagates ?? false,
    retry: retry && completeRetry(retry),
    budget: budget && completeBudget(budget),
    hedge: hedge && completeHedge(hedge),
    throttle: throttle && completeThrottle(throttle),
    breaker: breaker && completeBreaker(breaker, preset.breaker),
    limit: limit && completeLimit(limit),
    room: room && completeRoom(room),
    outside: gates.filter(isOutside),
    inside: gates.filter((gate) => !isOutside(gate)),
    timesQueue: order.indexOf("timeout") < order.indexOf("room"),
  };
}

/** All layers: one that is named before another goes right before it, if it is not anywhere before it anyway. */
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
  const waitUs = written.wait ?? 50_000;
  const { jitter = [0, 1], factor = jitter === "decorrelated" ? 3 : 2, retryAfter } = written;
  return {
    attempts: written.attempts ?? 3,
    waitUs,
    throttledWaitUs: written.throttledWait ?? waitUs,
    factor: factor === "linear" ? 0 : factor,
    upToUs: written.upTo ?? 20_000_000,
    jitter,
    extraUs: written.extra ?? 0,
    capLast: written.capLast ?? false,
    compounds: written.compounds ?? false,
    on: written.on ?? ["error", "throttled", "refused", "timeout", "disconnected"],
    onlySafe: written.onlySafe ?? false,
    retryAfter: {
      upToUs: retryAfter?.upTo ?? Infinity,
      overUs: retryAfter?.over ?? Infinity,
      beyond: retryAfter?.beyond ?? "wait",
    },
  };
}

function completeBudget(written: Written<"budget">): BudgetPolicy {
  const retry = written.retry ?? 5;
  return {
    tokens: written.tokens ?? 500,
    retry,
    throttled: written.throttled ?? retry,
    failure: written.failure ?? 0,
    success: written.success ?? 1,
    refund: written.refund ?? false,
    above: written.above ?? 0,
  };
}

const completeHedge = ({ after, attempts, atFailure }: Written<"hedge">): HedgePolicy => ({
  afterUs: after ?? 50_000,
  attempts: attempts ?? 2,
  atFailure: atFailure ?? true,
});

/** Twelve slots: the window of two minutes forgets ten seconds at a time. */
const completeThrottle = ({ factor, of }: Written<"throttle">): ThrottlePolicy => ({
  factor: factor ?? 2,
  slots: 12,
  slotUs: (of ?? 120_000_000) / 12,
  movedBy: "clock",
});

function completeBreaker(written: Written<"breaker">, preset: WrittenPolicy["breaker"]): BreakerPolicy {
  const inherited = { atLeast: preset?.atLeast ?? 10, tries: preset?.tries ?? 1 };
  const { opens, isShare } = written.opens ?? { opens: 0.5, isShare: true };
  const { of, slots = 10, openFor = 30_000_000 } = written;
  const size = of !== undefined && "calls" in of ? of.calls : 0;
  const timeUs = of !== undefined && "us" in of ? of.us : 10_000_000;
  return {
    of: size > 0 ? "calls" : of === undefined && !isShare ? "row" : "time",
    size,
    slots,
    slotUs: timeUs / slots,
    movedBy: written.movedBy ?? "clock",
    opens,
    isShare,
    reached: written.reached ?? false,
    atLeast: isShare ? (written.atLeast ?? inherited.atLeast) : 0,
    atSuccess: written.atSuccess ?? false,
    countsRefused: written.countsRefused ?? false,
    countsFull: written.countsFull ?? false,
    openForUs: typeof openFor === "number" ? [openFor] : openFor,
    since: written.since ?? "opening",
    tries: written.tries ?? inherited.tries,
    triesFail: written.triesFail ?? 0,
    whenAsked: written.whenAsked ?? false,
    keeps: written.keeps ?? "nothing",
    late: written.late ?? "decides",
    goodCloses: written.goodCloses ?? false,
    inherited,
  };
}

const completeRoom = ({ calls, queue, wait }: Written<"room">): RoomPolicy => ({
  calls: calls ?? Infinity,
  queue: queue ?? 0,
  waitUs: wait ?? Infinity,
});

/** Something in a policy that cannot be meant. */
export interface Contradiction {
  readonly path: readonly string[];
  readonly problem: string;
}

/** What would never happen or never help, as far as the document itself says it: presets may hold what others override. */
export function contradictionsOf(own: WrittenPolicy, all: WrittenPolicy): Contradiction[] {
  const { retry, budget, breaker, hedge, limit, room, deadlineUs, timeoutUs } = completePolicy(all);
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
    own.budget !== undefined && retry === undefined,
    ["budget"],
    "a budget pays for retries, and this policy has none: it needs `retry`",
  );
  refuse(
    own.retry?.jitter === "decorrelated" && retry?.factor === 0,
    ["retry", "factor"],
    "decorrelated jitter multiplies the last wait: it needs a factor that is a number",
  );
  refuse(
    retry?.compounds === true && retry.factor === 0,
    ["retry", "factor"],
    "`compounds` multiplies the previous wait, so `factor` must be a number",
  );
  refuse(
    budget?.above === 1,
    ["budget", "above"],
    "the retry budget never allows a retry: it cannot hold more than 100% of its tokens",
  );
  refuse(
    budget !== undefined && budget.retry > budget.tokens,
    ["budget"],
    `the retry budget never allows a retry: a retry costs ${budget?.retry}, and there are ${budget?.tokens} tokens at most`,
  );
  refuse(
    breaker?.of === "calls" && breaker.atLeast > breaker.size,
    ["breaker"],
    `this breaker never opens: it needs ${breaker?.atLeast} calls (\`atLeast\`), and looks at the last ${breaker?.size}`,
  );
  refuse(
    breaker?.of === "calls" && !breaker.isShare && breaker.opens > breaker.size,
    ["breaker"],
    `this breaker never opens: it needs ${breaker?.opens} failures among the last ${breaker?.size} calls`,
  );
  refuse(
    breaker?.isShare === true && breaker.opens === 1 && !breaker.reached,
    ["breaker"],
    "this breaker never opens: more than 100% of the calls cannot fail",
  );
  refuse(
    hedge !== undefined && hedge.afterUs >= deadlineUs,
    ["hedge"],
    `the hedging delay never elapses: the deadline of ${formatDuration(deadlineUs)} comes first`,
  );
  const unlimited = limit && problemOfLimit(limit);
  refuse(unlimited !== undefined, ["limit"], unlimited ?? "");
  refuse(own.room !== undefined && room?.calls === Infinity, ["room"], "a bulkhead needs its `calls`");
  return [...found, ...orderProblems(own.order, hedge !== undefined)];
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
        : hasHedges && order.indexOf("hedge") !== order.indexOf("retry") + 1
          ? "hedges stand directly within retries"
          : order.indexOf("timeout") < order.indexOf("retry")
            ? "the time-out is for one attempt, within retries; for all of them use `deadline`"
            : undefined;
  return problem === undefined ? [] : [{ path: ["order"], problem }];
}
