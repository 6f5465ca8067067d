import { dequeue } from "../../base/index.ts";
import type { ClientResponse, NodeId, Operation } from "../../runtime/index.ts";
import { arrivalUs, endCall, isSuccess } from "../attempt.ts";
import type { Call, CallResult, CallOptions } from "../call.ts";
import type { RpcClient, Route } from "../rpc-client.ts";
import { firstNode, forgetNode, setLeaderHint, nextNode } from "../target.ts";
import { recordFailure, recordSuccess, type Failure } from "./retry.ts";
import type { CallPolicy } from "./call-policy.ts";
import { callRandom, planRetry } from "./plan-retry.ts";
import {
  attemptTimeoutUs,
  cancel,
  findAttemptForResponse,
  hasOwnDeadline,
  openAttempts,
  sendAttempt,
  unlink,
  type Attempt,
  type GuardedCall,
} from "./guarded-call.ts";
import { createPolicyState, enterLayers, leaveLayers } from "./layers.ts";
import { recordThrottleResult } from "./throttle.ts";

/**
 * Starts a call for a caller with a resilience policy. Each attempt passes through the policy's layers, is sent, and
 * then gets a response, times out or loses its connection. The call then ends or makes another attempt. Each step takes
 * constant time, regardless of the number of calls in flight.
 */
export function beginGuarded(
  caller: RpcClient,
  slot: number,
  { f, key, value, operationId }: Operation,
  { isReadOnly, isDrawn, jitter, node, origin }: CallOptions,
  route: Route,
): void {
  const policy = caller.options.policy!;
  const nowUs = route.ctx.monotonicTime();
  const call: GuardedCall = {
    id: ++caller.started,
    f,
    key,
    value,
    operationId,
    isReadOnly,
    sinceUs: nowUs,
    jitter,
    isDrawn,
    node: firstNode(caller, route, isReadOnly, node),
    attempts: 0,
    hops: 0,
    backoffs: 0,
    sentUs: nowUs,
    pausedUs: 0,
    pausedSinceUs: 0,
    poolWaitUs: 0,
    earlierAttempts: undefined,
    timing: undefined,
    isStateless: false,
    origin,
    untilUs: Math.min(nowUs + policy.deadlineUs, (policy.propagateDeadline && origin?.untilUs) || Infinity),
    open: undefined,
    permit: undefined,
    queueDeadlineUs: Infinity,
    rounds: 0,
    copies: 0,
    hedgeUs: Infinity,
    hedgedNodes: undefined,
    lastBackoffUs: 0,
    lastRetryCost: 0,
    isUncertain: false,
    armedUs: Infinity,
    isBackingOff: false,
    deferredError: undefined,
  };
  caller.calls.set(slot, call);
  start(caller, slot, call, route, nowUs);
}

/**
 * Runs the policy's once-per-call admission checks and, if they pass, starts the call's first attempt. An example of
 * such a check is a circuit breaker that wraps the retry loop.
 */
function start(caller: RpcClient, slot: number, call: GuardedCall, route: Route, nowUs: number): void {
  const policy = caller.options.policy!;
  if (policy.outerGates.length === 0) {
    deferFailure(slot, call, beginRound(caller, slot, call, route), route);
    return;
  }
  call.permit = { breakerPermit: 0, bulkheadState: "outside" };
  const random = callRandom(call.jitter, caller.options.ordinal, call.id, 0);
  const entered = enterLayers(
    caller.layers!,
    policy,
    policy.outerGates,
    0,
    call.permit,
    slot,
    call.id,
    random,
    nowUs,
  );
  if (entered === "waits") {
    call.queueDeadlineUs = nowUs + policy.bulkhead!.queueTimeoutUs;
    armTimer(slot, call, route, nowUs);
  } else if (entered !== undefined) deferFailure(slot, call, failCall(caller, call, entered, nowUs), route);
  else deferFailure(slot, call, beginRound(caller, slot, call, route), route);
}

/**
 * Replaces the caller's policy and resets the circuit breaker, rate limit and retry budget. For work in progress:
 * - Calls keep their deadlines.
 * - Attempts already sent keep their timeouts and count toward the new bulkhead.
 * - Calls and attempts queued for the old bulkhead pass through the new layers, oldest first.
 */
export function changePolicy(caller: RpcClient, policy: CallPolicy, route: Route): void {
  const nowUs = route.ctx.monotonicTime();
  const { counts, triggered } = caller.layers!;
  const layers = { ...createPolicyState(policy, nowUs), counts, triggered };
  caller.options = { ...caller.options, policy };
  caller.layers = layers;
  const calls = Array.from(caller.calls as Iterable<[number, GuardedCall]>).sort(
    ([, a], [, b]) => a.id - b.id,
  );
  for (const [, call] of calls) {
    const holdsBulkhead = policy.outerGates.includes("bulkhead") && call.attempts > 0;
    call.permit = holdsBulkhead ? { breakerPermit: 0, bulkheadState: "inside" } : undefined;
    call.queueDeadlineUs = Infinity;
    if (holdsBulkhead) layers.inFlight++;
    if (call.copies >= (policy.hedging?.maxAttempts ?? 0)) call.hedgeUs = Infinity;
    for (const attempt of openAttempts(call)) {
      attempt.breakerPermit = 0;
      attempt.bulkheadState =
        policy.innerGates.includes("bulkhead") && attempt.number > 0 ? "inside" : "outside";
      if (attempt.bulkheadState === "inside") layers.inFlight++;
    }
  }
  for (const [slot, call] of calls)
    if (call.deferredError === undefined) reenter(caller, slot, call, route, nowUs);
}

/**
 * Moves a call in progress to the new policy after `changePolicy` has replaced the caller's policy. A call that has not
 * sent any attempt starts over. Otherwise, its attempts that were queued for the old bulkhead go through the new
 * policy's admission checks, and attempts that were already sent are left alone.
 */
function reenter(caller: RpcClient, slot: number, call: GuardedCall, route: Route, nowUs: number): void {
  if (call.attempts === 0) {
    if (call.isBackingOff) route.ctx.cancelTimer("backoff", slot);
    Object.assign(call, { open: undefined, rounds: 0, pausedUs: 0, hedgeUs: Infinity, isBackingOff: false });
    start(caller, slot, call, route, nowUs);
    return;
  }
  const policy = caller.options.policy!;
  armTimer(slot, call, route, nowUs);
  for (const attempt of openAttempts(call).filter(({ number }) => number === 0)) {
    attempt.dueUs = policy.timeoutIncludesQueue
      ? attempt.startedUs + attemptTimeoutUs(policy, call)
      : Infinity;
    deferFailure(slot, call, advanceAttempt(caller, slot, call, attempt, 0, route), route);
  }
}

/**
 * Reports a call's final failure to the circuit breaker and frees its slot in the bulkhead, if these wrap the retry
 * loop. Returns the error that ends the call.
 */
function failCall(
  { layers, options }: RpcClient,
  { permit }: GuardedCall,
  failure: Failure,
  nowUs: number,
): string {
  if (permit !== undefined) leaveLayers(layers!, options.policy!, permit, failure, nowUs);
  return failure;
}

/**
 * Starts a round: one attempt and any hedges that follow it. Returns an error if the call must end, and otherwise
 * undefined. The functions below follow the same convention.
 */
function beginRound(caller: RpcClient, slot: number, call: GuardedCall, route: Route): string | undefined {
  const policy = caller.options.policy!;
  const { hedging } = policy;
  const nowUs = route.ctx.monotonicTime();
  // Attribute the time before the first attempt to the bulkhead queue, because nothing else can delay that attempt. The
  // time before a retry is backoff.
  if (call.rounds === 0) call.poolWaitUs = nowUs - call.sinceUs;
  else call.pausedUs += nowUs - call.pausedSinceUs;
  call.rounds++;
  if (attemptTimeoutUs(policy, call) !== policy.timeoutUs) caller.layers!.triggered.timeoutMultipliers = true;
  call.copies = 1;
  call.hedgedNodes = undefined;
  if (hedging !== undefined) call.hedgeUs = nowUs + hedging.delayUs;
  return beginAttempt(caller, slot, call, route);
}

function beginAttempt(caller: RpcClient, slot: number, call: GuardedCall, route: Route): string | undefined {
  const policy = caller.options.policy!;
  const nowUs = route.ctx.monotonicTime();
  const attempt: Attempt = {
    breakerPermit: 0,
    bulkheadState: "outside",
    number: 0,
    node: call.node,
    dueUs: policy.timeoutIncludesQueue ? nowUs + attemptTimeoutUs(policy, call) : Infinity,
    startedUs: nowUs,
    sentUs: nowUs,
    next: call.open,
  };
  call.open = attempt;
  return advanceAttempt(caller, slot, call, attempt, 0, route);
}

/**
 * Runs the policy's per-attempt admission checks (`innerGates`), such as a circuit breaker, and sends the attempt if
 * they pass.
 *
 * @param from - The index of the first check to run. It is 0, except when an attempt resumes after waiting for the
 *   bulkhead.
 */
function advanceAttempt(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  from: number,
  route: Route,
): string | undefined {
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  const nowUs = route.ctx.monotonicTime();
  if (from < policy.innerGates.length) {
    const random =
      policy.adaptiveThrottling === undefined
        ? 0
        : callRandom(call.jitter, caller.options.ordinal, call.id, 3 * (call.rounds + call.copies));
    const entered = enterLayers(
      layers,
      policy,
      policy.innerGates,
      from,
      attempt,
      slot,
      call.id,
      random,
      nowUs,
    );
    if (entered === "waits") {
      attempt.dueUs = Math.min(attempt.dueUs, nowUs + policy.bulkhead!.queueTimeoutUs);
      armTimer(slot, call, route, nowUs);
      return undefined;
    }
    if (entered !== undefined) return failAttempt(caller, slot, call, attempt, entered, undefined, route);
  }
  sendAttempt(caller, slot, call, attempt, route, nowUs);
  armTimer(slot, call, route, nowUs);
  return undefined;
}

/** Handles a failed attempt by sending the next hedge, scheduling a retry or returning the final error. */
function failAttempt(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  failure: Failure,
  response: ClientResponse | undefined,
  route: Route,
): string | undefined {
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  const { hedging, retryBudget, adaptiveThrottling } = policy;
  const nowUs = route.ctx.monotonicTime();
  const wasSent = attempt.number > 0;
  unlink(call, attempt);
  leaveLayers(layers, policy, attempt, failure, nowUs);
  if (wasSent) {
    (call.earlierAttempts ??= []).push({ sentUs: attempt.sentUs, pausedUs: call.pausedUs });
    if (response === undefined || response.outcome !== "fail") call.isUncertain = true;
    if (retryBudget !== undefined) {
      recordFailure(layers.budget, retryBudget);
      layers.triggered["retryBudget.failureCost"] = true;
    }
    if (response === undefined) {
      forgetNode(caller, route, attempt.node);
      if (adaptiveThrottling !== undefined)
        recordThrottleResult(layers.throttle!, adaptiveThrottling, false, nowUs);
    }
  }
  if (hedging !== undefined && call.copies < hedging.maxAttempts) {
    layers.triggered["hedging.onFailure"] = true;
    if (hedging.onFailure) return sendHedge(caller, slot, call, route);
  }
  if (call.open !== undefined) {
    armTimer(slot, call, route, nowUs);
    return undefined;
  }
  call.hedgeUs = Infinity;
  const waitUs = planRetry(caller, policy, layers, call, failure, response?.retryAfterUs);
  if (waitUs < 0) {
    const error = failCall(caller, call, failure, nowUs);
    return response?.error ?? error;
  }
  call.node = nodeForRetry(caller, call, route);
  call.isBackingOff = true;
  call.pausedSinceUs = nowUs;
  route.ctx.setTimer("backoff", Math.max(1, Math.round(waitUs)), slot);
  armTimer(slot, call, route, nowUs);
  return undefined;
}

/** Sends a hedged copy of the request, preferably to a node that has not yet received the request. */
function sendHedge(caller: RpcClient, slot: number, call: GuardedCall, route: Route): string | undefined {
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  const { delayUs, maxAttempts } = policy.hedging!;
  call.copies++;
  layers.counts.hedges++;
  // Record whether `hedging.maxAttempts` affected the run, for the report of settings that had no effect. Merely
  // reaching the limit counts, because a higher limit might have allowed another hedge.
  layers.triggered["hedging.maxAttempts"] ||= call.copies > 2 || call.copies === maxAttempts;
  call.hedgeUs = call.copies < maxAttempts ? route.ctx.monotonicTime() + delayUs : Infinity;
  (call.hedgedNodes ??= []).push(call.node);
  call.node = otherNode(caller, call, route, call.hedgedNodes);
  return beginAttempt(caller, slot, call, route);
}

/** Returns the leader hint if the target is `leader-hint` and a hint is known, and otherwise the next node. */
function nodeForRetry(caller: RpcClient, call: GuardedCall, route: Route): NodeId {
  const { hint, options } = caller;
  return options.target === "leader-hint" && hint !== undefined ? hint : otherNode(caller, call, route);
}

function otherNode(caller: RpcClient, call: GuardedCall, route: Route, excluded?: readonly NodeId[]): NodeId {
  return nextNode(
    caller,
    route,
    call,
    callRandom(call.jitter, caller.options.ordinal, call.id, -2 - call.attempts),
    excluded,
  );
}

export function onGuardedResponse(
  caller: RpcClient,
  slot: number,
  baseCall: Call,
  from: NodeId,
  response: ClientResponse,
  route: Route,
): CallResult | undefined {
  const call = baseCall as GuardedCall;
  const attempt = findAttemptForResponse(call, from, response);
  const { outcome, error, token } = response;
  if (attempt === undefined) {
    if (isSuccess(response)) caller.late++;
    return undefined;
  }
  if (isSuccess(response)) caller.timely++;
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  if (token !== undefined && caller.options.hasToken === true) caller.tokens.set(slot, token);
  const isRejected = error === "throttled" || error === "rejected";
  if (policy.adaptiveThrottling !== undefined)
    recordThrottleResult(layers.throttle!, policy.adaptiveThrottling, !isRejected, route.ctx.monotonicTime());
  let ended: CallResult | undefined;
  if (outcome === "redirect") {
    if (followRedirect(caller, slot, call, attempt, from, response, route)) return undefined;
    ended = endIfFailed(
      caller,
      slot,
      call,
      failAttempt(caller, slot, call, attempt, "rejected", response, route),
      route,
    );
  } else if (outcome === "ok" || (outcome === "fail" && (error === undefined || error === "unsupported"))) {
    setLeaderHint(caller, from);
    ended = succeed(caller, slot, call, attempt, response, route);
  } else {
    const failure = isRejected ? error : "error";
    ended = endIfFailed(
      caller,
      slot,
      call,
      failAttempt(caller, slot, call, attempt, failure, response, route),
      route,
    );
  }
  admit(caller, route);
  return ended;
}

/**
 * Follows a redirect as part of the same attempt, with a hop limit to break redirect loops. Returns whether the request
 * was resent.
 */
function followRedirect(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  from: NodeId,
  { leader, token }: ClientResponse,
  route: Route,
): boolean {
  setLeaderHint(caller, leader);
  const isSelfRedirect = leader === from && token === undefined;
  if (leader === undefined || isSelfRedirect || call.hops >= 2 || caller.options.target === "named")
    return false;
  call.hops++;
  attempt.node = leader;
  sendAttempt(caller, slot, call, attempt, route, undefined);
  return true;
}

/** Completes the call with its first definite response. */
function succeed(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  response: ClientResponse,
  route: Route,
): CallResult {
  const { outcome, value, error, spent, isStateless, executesRetries } = response;
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  if (policy.innerGates.length > 0) leaveLayers(layers, policy, attempt, "ok", route.ctx.monotonicTime());
  if (policy.retryBudget !== undefined) {
    layers.triggered["retryBudget.successCredit"] ||=
      layers.budget.tokens < policy.retryBudget.maxTokens &&
      !(policy.retryBudget.refund && call.lastRetryCost > 0);
    recordSuccess(layers.budget, policy.retryBudget, call.lastRetryCost);
    layers.triggered["retryBudget.refund"] ||= call.rounds > 1;
  }
  unlink(call, attempt);
  attributeResponse(call, attempt, arrivalUs(response, route.ctx.monotonicTime()));
  call.timing = response;
  call.isStateless = isStateless === true;
  // Report a failed `cas` as indeterminate (`info`) if another attempt of the same call may have succeeded. That
  // success would have changed the value and caused this failure.
  //
  // This can happen only if the server executes each attempt instead of deduplicating them. Two kinds of server do so:
  // services, whose responses have the `spent` field, and data stores that set `executesRetries`.
  const isAmbiguous =
    outcome === "fail" && (spent !== undefined || executesRetries === true) && !call.isReadOnly;
  if (isAmbiguous && (call.isUncertain || openAttempts(call).some(({ number }) => number > 0)))
    return finish(caller, slot, call, "info", call.value, error ?? "unknown", "ok", route);
  const type = outcome === "ok" ? "ok" : "fail";
  return finish(
    caller,
    slot,
    call,
    type,
    type === "ok" ? (value ?? call.value) : call.value,
    error,
    "ok",
    route,
  );
}

/**
 * Copies the timing of the attempt that got the response into the call, for the latency breakdown.
 *
 * @param matched - The attempt that the response was matched to. This is only a guess for a data store, whose responses
 *   have no attempt number.
 * @param arrivedUs - The time at which the response reached this node, where it may then have waited, for example
 *   during a pause. If `matched` was sent after this time, the guess is wrong, and the latest attempt sent before this
 *   time is used instead.
 */
function attributeResponse(call: GuardedCall, matched: Attempt, arrivedUs: number): void {
  const attempt =
    matched.sentUs <= arrivedUs
      ? matched
      : openAttempts(call).findLast(({ number, sentUs }) => number > 0 && sentUs <= arrivedUs);
  if (attempt === undefined) {
    const failed = call.earlierAttempts!.findLast(({ sentUs }) => sentUs <= arrivedUs);
    Object.assign(call, failed);
    return;
  }
  call.sentUs = attempt.sentUs;
  call.poolWaitUs += attempt.sentUs - attempt.startedUs;
}

/** Ends the call with `error`. Does nothing if `error` is undefined. */
function endIfFailed(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  error: string | undefined,
  route: Route,
): CallResult | undefined {
  if (error === undefined) return undefined;
  const type = call.isUncertain && !call.isReadOnly ? "info" : "fail";
  return finish(caller, slot, call, type, call.value, error, "error", route);
}

function finish(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  type: CallResult["type"],
  value: CallResult["value"],
  error: string | undefined,
  result: "ok" | "error",
  route: Route,
): CallResult {
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  for (let attempt = call.open; attempt !== undefined; attempt = attempt.next) {
    cancel(caller, slot, call, attempt, route);
    leaveLayers(layers, policy, attempt, "unused", route.ctx.monotonicTime());
  }
  call.open = undefined;
  if (call.permit !== undefined) leaveLayers(layers, policy, call.permit, result, route.ctx.monotonicTime());
  if (call.isBackingOff || call.deferredError !== undefined) route.ctx.cancelTimer("backoff", slot);
  return endCall(caller, slot, call, type, value, error, route);
}

/**
 * Ends a failed call from a zero-delay timer instead of immediately. A call's result is delivered as the return value
 * of an event handler, so the timer gives the call an event of its own. This is needed if the call fails inside
 * `beginCall`, or while an event for a different call is being handled.
 */
function deferFailure(slot: number, call: GuardedCall, error: string | undefined, route: Route): void {
  if (error === undefined) return;
  call.deferredError = error;
  route.ctx.cancelTimer("timeout", slot);
  route.ctx.setTimer("backoff", 0, slot);
}

export function onGuardedTimer(
  caller: RpcClient,
  name: string,
  slot: number,
  baseCall: Call,
  route: Route,
): CallResult | undefined {
  const call = baseCall as GuardedCall;
  let error: string | undefined;
  if (name === "backoff") {
    call.isBackingOff = false;
    error = call.deferredError ?? beginRound(caller, slot, call, route);
  } else {
    call.armedUs = Infinity;
    error = onDue(caller, slot, call, route);
  }
  const ended = endIfFailed(caller, slot, call, error, route);
  admit(caller, route);
  return ended;
}

/** Handles the call's timer: an expired deadline, an attempt timeout or a due hedge. */
function onDue(caller: RpcClient, slot: number, call: GuardedCall, route: Route): string | undefined {
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  const nowUs = route.ctx.monotonicTime();
  // If the node was paused, this timer fires late. Several of the call's timeouts and its next hedge may then be due at
  // once, so check all of them.
  if (nowUs >= call.hedgeUs) {
    layers.triggered["hedging.delay"] = true;
    layers.triggered["hedging.maxAttempts"] ||= call.copies > 1;
  }
  if (nowUs >= call.queueDeadlineUs) layers.triggered["bulkhead.queueTimeout"] = true;
  if (nowUs >= call.untilUs) {
    layers.triggered[hasOwnDeadline(call, policy) ? "deadline" : "propagateDeadline"] = true;
    for (let attempt = call.open; attempt !== undefined; attempt = attempt.next) {
      if (attempt.dueUs < call.untilUs) layers.triggered.timeout = true;
      if (attempt.number === 0) {
        layers.triggered["bulkhead.queueTimeout"] ||= attempt.dueUs <= nowUs;
        continue;
      }
      call.isUncertain = true;
      layers.counts.timeouts++;
      leaveLayers(layers, policy, attempt, "timeout", nowUs);
      if (policy.adaptiveThrottling !== undefined)
        recordThrottleResult(layers.throttle!, policy.adaptiveThrottling, false, nowUs);
    }
    return "timeout";
  }
  if (nowUs >= call.queueDeadlineUs) {
    layers.counts.bulkhead++;
    return failCall(caller, call, "bulkhead-full", nowUs);
  }
  let error: string | undefined;
  for (let due = findDue(call, nowUs); due !== undefined; due = findDue(call, nowUs)) {
    const isQueueTimeout =
      due.number === 0 &&
      (!policy.timeoutIncludesQueue || due.dueUs < due.startedUs + attemptTimeoutUs(policy, call));
    if (isQueueTimeout) layers.counts.bulkhead++;
    else layers.counts.timeouts++;
    layers.triggered[isQueueTimeout ? "bulkhead.queueTimeout" : "timeout"] = true;
    cancel(caller, slot, call, due, route);
    error = failAttempt(
      caller,
      slot,
      call,
      due,
      isQueueTimeout ? "bulkhead-full" : "timeout",
      undefined,
      route,
    );
  }
  if (error === undefined && nowUs >= call.hedgeUs) error = sendHedge(caller, slot, call, route);
  if (error === undefined) armTimer(slot, call, route, nowUs);
  return error;
}

function findDue({ open }: GuardedCall, nowUs: number): Attempt | undefined {
  for (let attempt = open; attempt !== undefined; attempt = attempt.next)
    if (attempt.dueUs <= nowUs) return attempt;
  return undefined;
}

/** Sets the call's single timer to the earliest of its deadline, queue timeout, attempt timeouts and next hedge. */
function armTimer(slot: number, call: GuardedCall, { ctx }: Route, nowUs: number): void {
  let dueUs = Math.min(call.untilUs, call.hedgeUs, call.queueDeadlineUs);
  for (let attempt = call.open; attempt !== undefined; attempt = attempt.next)
    if (attempt.dueUs < dueUs) dueUs = attempt.dueUs;
  if (dueUs === call.armedUs) return;
  call.armedUs = dueUs;
  if (dueUs === Infinity) ctx.cancelTimer("timeout", slot);
  else ctx.setTimer("timeout", Math.max(1, dueUs - nowUs), slot);
}

/** Admits queued calls while the bulkhead has capacity. */
function admit(caller: RpcClient, route: Route): void {
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  while (layers.waiting > 0 && layers.inFlight < policy.bulkhead!.maxConcurrent) {
    const { slot, id, queuedUs } = dequeue(layers.queue)!;
    const call = caller.calls.get(slot) as GuardedCall | undefined;
    if (call?.id !== id) continue;
    const isCallQueued = call.permit?.bulkheadState === "waits";
    const permit = isCallQueued ? call.permit : findWaiting(call, queuedUs);
    if (permit === undefined) continue;
    layers.waiting--;
    layers.inFlight++;
    permit.bulkheadState = "inside";
    deferFailure(
      slot,
      call,
      resumeAdmitted(caller, slot, call, isCallQueued ? undefined : (permit as Attempt), route),
      route,
    );
  }
}

function resumeAdmitted(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt | undefined,
  route: Route,
): string | undefined {
  const policy = caller.options.policy!;
  const layers = caller.layers!;
  if (attempt !== undefined)
    return advanceAttempt(caller, slot, call, attempt, policy.innerGates.indexOf("bulkhead") + 1, route);
  call.queueDeadlineUs = Infinity;
  const from = policy.outerGates.indexOf("bulkhead") + 1;
  const nowUs = route.ctx.monotonicTime();
  const entered = enterLayers(
    layers,
    policy,
    policy.outerGates,
    from,
    call.permit!,
    slot,
    call.id,
    call.jitter,
    nowUs,
  );
  return entered === undefined
    ? beginRound(caller, slot, call, route)
    : failCall(caller, call, entered as Failure, nowUs);
}

/**
 * Finds the call's attempt that joined the bulkhead queue at `queuedUs`. Returns undefined if that attempt is no longer
 * waiting.
 *
 * An attempt that times out leaves a stale entry in the queue. The search skips attempts that began after `queuedUs`,
 * so that a retry cannot use the stale entry to jump the queue.
 */
function findWaiting({ open }: GuardedCall, queuedUs: number): Attempt | undefined {
  for (let attempt = open; attempt !== undefined; attempt = attempt.next)
    if (attempt.bulkheadState === "waits" && attempt.startedUs <= queuedUs) return attempt;
  return undefined;
}

/** Fails the attempts in flight to a node whose connection was lost. Returns the calls that end as a result. */
export function onGuardedDisconnect(caller: RpcClient, node: NodeId, route: Route): readonly CallResult[] {
  forgetNode(caller, route, node);
  const ended: CallResult[] = [];
  for (const [slot, call] of caller.calls as Iterable<[number, GuardedCall]>) {
    for (let attempt = call.open; attempt !== undefined; attempt = attempt.next) {
      if (attempt.node !== node || attempt.number === 0) continue;
      const callResult = endIfFailed(
        caller,
        slot,
        call,
        failAttempt(caller, slot, call, attempt, "disconnected", undefined, route),
        route,
      );
      if (callResult !== undefined) ended.push(callResult);
    }
  }
  admit(caller, route);
  return ended;
}
