/**
 * The life cycle of a call. Each attempt passes through the policy's layers, gets a node, is sent, and then gets a
 * response, times out or loses its connection. The call then ends or makes another attempt. Each step takes constant
 * time, regardless of the number of calls in flight.
 */
import { dequeue, enqueue, slabRemove } from "../base/index.ts";
import {
  errorInfo,
  NO_NODE,
  NO_SPAN,
  type ClientResponse,
  type ErrorCode,
  type Mechanism,
  type NodeId,
  type Value,
} from "../runtime/index.ts";
import {
  copiesOf,
  edgeOf,
  indexAttempt,
  retriesOf,
  selectorOf,
  type Attempt,
  type Call,
  type Caller,
  type CallResult,
  type Edge,
} from "./call.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import { enterLayers, leaveLayers } from "./policy/layers.ts";
import { callRandom, IMMEDIATELY, NO_RETRY, planRetry } from "./policy/plan-retry.ts";
import { failureOf, matchesFailure, recordFailure, type Failure } from "./policy/retry.ts";
import { recordThrottleResult } from "./policy/throttle.ts";
import { resolve } from "./resolver.ts";
import { chooseNode, forgetNode, nextNode, nodesOf, replicasOf, suppressesOn } from "./target.ts";
import { traceBulkhead, parentSpanOf, traceConnectionWait } from "./waits.ts";
import { outcomeOf, sendCancel, sendRequest } from "./wire.ts";

/**
 * Passes a call through the layers outside the retry loop, and starts its first attempt if they admit it.
 *
 * @param from - The index of the first layer. It is 0 unless the call resumes after waiting for the bulkhead.
 */
export function startCall(caller: Caller, call: Call, from = 0): void {
  const { options, layers } = edgeOf(caller, call);
  const { policy } = options;
  if (from < policy.outerGates.length) {
    const nowUs = caller.ctx.monotonicTime();
    const permit = (call.permit ??= { breakerPermit: 0, bulkheadState: "outside", dueUs: Infinity });
    const random = callRandom(call.jitter, options.ordinal, call.id, 0);
    const entered = enterLayers(
      layers,
      policy,
      policy.outerGates,
      from,
      permit,
      call,
      random,
      nowUs,
      isSuppressed(caller, call, "breakers"),
    );
    traceBulkhead(caller, call, permit);
    if (entered === "waits") {
      permit.dueUs = nowUs + policy.bulkhead!.queueTimeoutUs;
      armTimer(caller, call);
    } else if (entered !== undefined) failCall(caller, call, entered);
    if (entered !== undefined) return;
  }
  beginRound(caller, call);
}

/** Starts a round: one attempt and any hedges that follow it. */
export function beginRound(caller: Caller, call: Call): void {
  const { options, layers } = edgeOf(caller, call);
  const { policy } = options;
  const nowUs = caller.ctx.monotonicTime();
  // Only a bulkhead can delay the first round, and only a backoff can delay the others.
  if (call.rounds === 0) call.poolWaitUs = nowUs - call.sinceUs;
  else call.retries!.pausedUs += nowUs - call.retries!.pausedSinceUs;
  call.rounds++;
  if (attemptTimeoutUs(policy, call) !== policy.timeoutUs) layers.triggered.timeoutMultipliers = true;
  const hedging = hedgingOf(caller, call);
  call.hedges = hedging && { nodes: [], dueUs: nowUs + hedging.delayUs };
  beginAttempt(caller, call);
}

function hedgingOf(caller: Caller, call: Call): CallPolicy["hedging"] {
  const { hedging } = edgeOf(caller, call).options.policy;
  return hedging && !isSuppressed(caller, call, "repeats") ? hedging : undefined;
}

function isSuppressed(caller: Caller, call: Call, mechanism: Mechanism): boolean {
  return suppressesOn(edgeOf(caller, call), mechanism, caller.ctx);
}

/** Sends a hedged copy of the request, preferably to a node that has not yet received it. */
export function sendHedge(caller: Caller, call: Call): void {
  const { options, layers } = edgeOf(caller, call);
  const { delayUs, maxAttempts } = options.policy.hedging!;
  const hedges = (call.hedges ??= { nodes: [], dueUs: Infinity });
  hedges.nodes.push(call.node);
  const copies = copiesOf(call);
  layers.counts.hedges++;
  // Reaching `maxAttempts` marks that setting as triggered, because a higher limit might have allowed another hedge.
  layers.triggered["hedging.maxAttempts"] ||= copies > 2 || copies === maxAttempts;
  hedges.dueUs = copies < maxAttempts ? caller.ctx.monotonicTime() + delayUs : Infinity;
  beginAttempt(caller, call);
}

function beginAttempt(caller: Caller, call: Call): void {
  const { policy } = edgeOf(caller, call).options;
  const nowUs = caller.ctx.monotonicTime();
  call.open = {
    breakerPermit: 0,
    bulkheadState: "outside",
    number: 0,
    node: NO_NODE,
    awaitsConnection: false,
    lookupSinceUs: undefined,
    dueUs: policy.timeoutIncludesQueue ? nowUs + attemptTimeoutUs(policy, call) : Infinity,
    startedUs: nowUs,
    sentUs: nowUs,
    span: NO_SPAN,
    next: call.open,
  };
  advanceAttempt(caller, call, call.open, 0);
}

/**
 * Passes an attempt through the layers inside the retry loop, and sends it if they admit it and a node is available.
 *
 * @param from - The index of the first layer. It is 0 unless the attempt resumes after waiting for the bulkhead.
 */
export function advanceAttempt(caller: Caller, call: Call, attempt: Attempt, from: number): void {
  const edge = edgeOf(caller, call);
  const { policy, ordinal } = edge.options;
  const nowUs = caller.ctx.monotonicTime();
  if (from < policy.innerGates.length) {
    const random = callRandom(call.jitter, ordinal, call.id, 3 * (call.rounds + copiesOf(call)));
    const entered = enterLayers(
      edge.layers,
      policy,
      policy.innerGates,
      from,
      attempt,
      call,
      random,
      nowUs,
      isSuppressed(caller, call, "breakers"),
    );
    traceBulkhead(caller, call, attempt);
    if (entered === "waits") waitUntil(caller, call, attempt, nowUs + policy.bulkhead!.queueTimeoutUs);
    else if (entered !== undefined) failAttempt(caller, call, attempt, entered);
    if (entered !== undefined) return;
  }
  const { discovery } = edge;
  const hasNode = call.pinned !== undefined || call.retries?.staysOnNode === true;
  if (discovery === undefined || hasNode || resolve(discovery.resolver, caller.ctx)) {
    dispatchAttempt(caller, call, attempt);
    return;
  }
  discovery.waiting.add(call.slot);
  if (caller.ctx.recordsSpans)
    attempt.span = caller.ctx.startSpan({
      kind: "internal",
      name: "DNS lookup",
      parent: parentSpanOf(call, attempt),
    });
  attempt.lookupSinceUs = policy.timeoutIncludesQueue ? attempt.startedUs : nowUs;
  attempt.dueUs = attempt.lookupSinceUs + attemptTimeoutUs(policy, call);
  armTimer(caller, call);
}

/** Chooses the node of an attempt that the policy has admitted, and sends it if a connection is available. */
export function dispatchAttempt(caller: Caller, call: Call, attempt: Attempt): void {
  const edge = edgeOf(caller, call);
  const selector = selectorOf(caller, call);
  const { retries } = call;
  if (attempt.lookupSinceUs !== undefined && attempt.span !== NO_SPAN) caller.ctx.endSpan(attempt.span);
  const node =
    retries?.staysOnNode === true
      ? call.node
      : (selector?.acquire(call) ?? chooseNode(edge, call, caller.ctx));
  if (retries !== undefined) retries.staysOnNode = false;
  if (node === "none") {
    attempt.lookupSinceUs = undefined;
    if (replicasOf(edge, caller.ctx).length === 0) countNoReplica(caller, call);
    if (selector === undefined) failAttempt(caller, call, attempt, "rejected");
    else dropAttempt(caller, call, attempt);
  } else if (node === "wait") {
    attempt.awaitsConnection = true;
    traceConnectionWait(caller, call, attempt);
    if (!edge.options.policy.timeoutIncludesQueue) attempt.dueUs = Infinity;
    waitUntil(caller, call, attempt, caller.ctx.monotonicTime() + selector!.queueTimeoutUs);
  } else {
    sendAttempt(caller, call, attempt, node);
  }
}

/**
 * Counts an attempt as offered load although it finds no ready replica, or its lookup fails. A message that its sender
 * keeps is not counted.
 */
function countNoReplica(caller: Caller, call: Call): void {
  const { ctx } = caller;
  const edge = edgeOf(caller, call);
  if (edge.options.isProbe === true || call.context?.isDeferred === true) return;
  edge.layers.counts.noReplica++;
  ctx.recordNoReplica(nodesOf(edge, ctx)[0]!);
}

function waitUntil(caller: Caller, call: Call, attempt: Attempt, untilUs: number): void {
  attempt.dueUs = Math.min(attempt.dueUs, untilUs);
  armTimer(caller, call);
}

/** Sends an attempt to a node and starts its timeout. */
export function sendAttempt(caller: Caller, call: Call, attempt: Attempt, node: NodeId): void {
  const edge = edgeOf(caller, call);
  const { policy } = edge.options;
  const nowUs = caller.ctx.monotonicTime();
  edge.layers.counts.attempts++;
  attempt.number = ++call.attempts;
  if (attempt.number > 1) edge.resent++;
  else if (call.context?.isDeferred === true) {
    edge.delivered++;
    if (call.context.isResent === true) edge.redelivered++;
  }
  if (call.isReadOnly) edge.readsSent++;
  // After a redirect, the attempt leaves its previous node.
  indexAttempt(caller.rpc, call, attempt, -1);
  call.node = attempt.node = node;
  indexAttempt(caller.rpc, call, attempt, 1);
  attempt.sentUs = nowUs;
  const sinceUs = attempt.lookupSinceUs ?? (policy.timeoutIncludesQueue ? attempt.startedUs : nowUs);
  attempt.lookupSinceUs = undefined;
  attempt.dueUs = sinceUs + attemptTimeoutUs(policy, call);
  sendRequest(edge, call, attempt, caller.ctx);
  armTimer(caller, call);
}

/** Returns the timeout of the attempts in a call's current round, in microseconds. */
export function attemptTimeoutUs({ timeoutUs, timeoutMultipliers }: CallPolicy, { rounds }: Call): number {
  return timeoutUs * timeoutMultipliers[Math.min(rounds, timeoutMultipliers.length) - 1]!;
}

/**
 * Ends an attempt for which a load balancer has no eligible node or no free connection. As a proxy does, it responds at
 * once and leaves any retry to its caller.
 */
export function dropAttempt(caller: Caller, call: Call, attempt: Attempt): void {
  closeAttempt(caller, call, attempt, "rejected");
  if (call.open === undefined) failCall(caller, call, "rejected");
  else armTimer(caller, call);
}

/**
 * Removes an attempt from its call, and releases the attempt's permits and connection. The result `unused` counts as
 * neither a success nor a failure.
 */
export function closeAttempt(
  caller: Caller,
  call: Call,
  attempt: Attempt,
  result: "ok" | "unused" | ErrorCode,
): void {
  const { ctx } = caller;
  const { options, layers } = edgeOf(caller, call);
  unlink(call, attempt);
  indexAttempt(caller.rpc, call, attempt, -1);
  leaveLayers(layers, options.policy, attempt, result, ctx.monotonicTime());
  if (attempt.awaitsConnection) caller.selector!.onWaitEnded(call, result === "rejected");
  else if (attempt.lookupSinceUs !== undefined) countNoReplica(caller, call);
  if (attempt.number > 0) {
    selectorOf(caller, call)?.release(call, attempt.node);
    if (result !== "unused" || options.awaitsCanceled !== true)
      ctx.endAttempt?.(attempt.node, call, attempt.number, result === "timeout" && options.isProbe !== true);
  }
  if (attempt.span !== NO_SPAN) ctx.endSpan(attempt.span, spanErrorOf(result));
  if (attempt.traced !== undefined) traceBulkhead(caller, call, attempt, spanErrorOf(result));
}

function spanErrorOf(result: "ok" | "unused" | ErrorCode): ErrorCode | undefined {
  return result === "ok" ? undefined : result === "unused" ? "canceled" : result;
}

function unlink(call: Call, attempt: Attempt): void {
  if (call.open === attempt) {
    call.open = attempt.next;
    return;
  }
  for (let previous = call.open; previous !== undefined; previous = previous.next)
    if (previous.next === attempt) previous.next = attempt.next;
}

/** Remembers the timing of an attempt that has ended, in case its response arrives late. */
export function saveTiming(call: Call, { number, sentUs }: Attempt): void {
  const retries = retriesOf(call);
  const timing = { number, sentUs, pausedUs: retries.pausedUs };
  // `push` reserves 16 more elements, which adds up in a retry storm. Few calls have that many attempts.
  if (retries.earlierAttempts.length < 4) retries.earlierAttempts = retries.earlierAttempts.concat(timing);
  else retries.earlierAttempts.push(timing);
}

/** Handles a failed attempt by sending the next hedge, retrying or ending the call. */
export function failAttempt(
  caller: Caller,
  call: Call,
  attempt: Attempt,
  error: ErrorCode,
  response?: ClientResponse,
): void {
  const { layers } = edgeOf(caller, call);
  const hedging = hedgingOf(caller, call);
  closeAttempt(caller, call, attempt, error);
  retriesOf(call).lastError = error;
  if (attempt.number > 0) recordFailedRequest(caller, call, attempt, error, response);
  if (hedging !== undefined && copiesOf(call) < hedging.maxAttempts) {
    layers.triggered["hedging.onFailure"] = true;
    if (hedging.onFailure) {
      sendHedge(caller, call);
      return;
    }
  }
  if (call.open === undefined) retryOrFail(caller, call, attempt, error, response);
  else armTimer(caller, call);
}

function recordFailedRequest(
  caller: Caller,
  call: Call,
  attempt: Attempt,
  error: ErrorCode,
  response: ClientResponse | undefined,
): void {
  const edge = edgeOf(caller, call);
  const { layers } = edge;
  const { retryBudget, adaptiveThrottling } = edge.options.policy;
  saveTiming(call, attempt);
  const retries = retriesOf(call);
  if (retries.failedNodes.at(-1) !== attempt.node)
    retries.failedNodes = retries.failedNodes.filter((node) => node !== attempt.node).concat(attempt.node);
  call.isUncertain ||= response === undefined ? !errorInfo(error).definite : response.outcome !== "fail";
  if (retryBudget !== undefined) {
    recordFailure(layers.budget, retryBudget);
    layers.triggered["retryBudget.failureCost"] = true;
  }
  if (response?.outcome !== "redirect" && error !== "deadline-exceeded")
    selectorOf(caller, call)?.onFailure(call, attempt.node, failureOf(error, response));
  if (response !== undefined) return;
  forgetNode(edge, attempt.node, caller.ctx);
  if (adaptiveThrottling !== undefined)
    recordThrottleResult(layers.throttle!, adaptiveThrottling, false, caller.ctx.monotonicTime());
}

function retryOrFail(
  caller: Caller,
  call: Call,
  attempt: Attempt,
  error: ErrorCode,
  response: ClientResponse | undefined,
): void {
  const { ctx } = caller;
  const edge = edgeOf(caller, call);
  const { retry } = edge.options.policy;
  const failure = failureOf(error, response);
  const wasSent = attempt.number > 0;
  const isRedispatch = retry?.target === "same-then-algorithm" && call.rounds + 1 === retry.maxAttempts;
  const retries = retriesOf(call);
  if (call.hedges !== undefined) call.hedges.dueUs = Infinity;
  const canRetry =
    !isSuppressed(caller, call, "repeats") &&
    errorInfo(error).retryable &&
    (retry?.target !== "another" || hasUntriedNode(caller, edge, call));
  const skipsBackoff =
    wasSent && (isRedispatch || (retry?.target === "failover" && canFailOver(caller, edge, call, failure)));
  const waitUs = canRetry ? planRetry(edge, call, failure, response?.retryAfterUs, skipsBackoff) : NO_RETRY;
  if (waitUs === NO_RETRY) {
    failCall(caller, call, error, response);
    return;
  }
  // As in HAProxy, a call that waits to retry on the same node counts as in flight there. Otherwise, a dead node would
  // always be the least loaded.
  if (wasSent && !isRedispatch && retry!.target.startsWith("same"))
    retries.staysOnNode = selectorOf(caller, call)?.acquireNode(call, call.node) ?? true;
  retries.hops = waitUs === IMMEDIATELY && failure !== "timeout" ? retries.hops + 1 : 0;
  retries.pausedSinceUs = ctx.monotonicTime();
  if (waitUs === IMMEDIATELY) {
    beginRound(caller, call);
    return;
  }
  retries.isBackingOff = true;
  // An attempt can fail in no time, for example at an open circuit breaker. Without a minimum backoff, unlimited retries
  // would then stop virtual time.
  const minWaitUs = attempt.startedUs < retries.pausedSinceUs ? 0 : 1;
  ctx.setTimer("backoff", Math.max(minWaitUs, Math.round(waitUs)), call.slot);
  armTimer(caller, call);
}

function hasUntriedNode(caller: Caller, edge: Edge, call: Call): boolean {
  const { failedNodes } = retriesOf(call);
  return (
    selectorOf(caller, call)?.hasUntriedNode(call) ??
    !failedNodes.includes(nextNode(edge, call, replicasOf(edge, caller.ctx), 0, failedNodes))
  );
}

/** Returns whether a call can move to the next node without a backoff. A call backs off after trying every node. */
function canFailOver({ ctx }: Caller, edge: Edge, call: Call, failure: Failure): boolean {
  const replicas = replicasOf(edge, ctx);
  return (
    failure === "timeout" ||
    (matchesFailure(["disconnected"], failure) &&
      retriesOf(call).hops + 1 < replicas.length &&
      nextNode(edge, call, replicas) !== call.node)
  );
}

/** Ends a call with an error. The outcome of a write is indeterminate if any attempt may have taken effect. */
export function failCall(caller: Caller, call: Call, error: ErrorCode, response?: ClientResponse): void {
  const type = !call.isReadOnly && mayHaveEffect(call) ? "info" : "fail";
  endCall(caller, call, type, call.operation.value, error, response, error === "canceled" ? "unused" : error);
}

/** Returns whether an attempt of the call is still in flight or may already have taken effect. */
export function mayHaveEffect(call: Call): boolean {
  for (let attempt = call.open; attempt !== undefined; attempt = attempt.next)
    if (attempt.number > 0) return true;
  return call.isUncertain;
}

/**
 * Removes a call, abandons its unfinished attempts and queues its result.
 *
 * @param reported - The result that a circuit breaker outside the retry loop sees.
 */
export function endCall(
  caller: Caller,
  call: Call,
  type: CallResult["type"],
  value: Value,
  error: ErrorCode | undefined,
  response: ClientResponse | undefined,
  reported: "ok" | "unused" | ErrorCode,
): void {
  const { rpc, ctx } = caller;
  const edge = edgeOf(caller, call);
  while (call.open !== undefined) {
    sendCancel(edge, call, call.open, ctx);
    closeAttempt(caller, call, call.open, "unused");
  }
  if (call.permit !== undefined) {
    leaveLayers(edge.layers, edge.options.policy, call.permit, reported, ctx.monotonicTime());
    traceBulkhead(caller, call, call.permit, error);
  }
  if (call.retries?.staysOnNode === true) selectorOf(caller, call)?.release(call, call.node);
  if (call.armedUs < Infinity) ctx.cancelTimer("timeout", call.slot);
  if (call.retries?.isBackingOff === true) ctx.cancelTimer("backoff", call.slot);
  call.hasEnded = true;
  edge.inFlight--;
  slabRemove(rpc.calls, call.slot);
  releaseSession(caller, edge, call, type);
  if (ctx.recordsCalls && edge.options.isProbe !== true && !hasOnlyWaited(call)) {
    const outcome = outcomeOf(error, response);
    ctx.recordCall(edge.options.to, outcome, ctx.monotonicTime() - call.sinceUs, call.attempts);
  }
  enqueue(rpc.results, { call, type, value, error, response });
}

/** Returns whether the policy refused to send a call's deferred message. The caller tries again later. */
function hasOnlyWaited({ attempts, context }: Call): boolean {
  return attempts === 0 && context?.isDeferred === true;
}

function releaseSession({ rpc }: Caller, edge: Edge, call: Call, type: CallResult["type"]): void {
  const session = rpc.sessions.get(call.session)!;
  if (session.newest === call.slot) session.newest = call.previous;
  else {
    let newer = rpc.calls.items[session.newest!]!;
    while (newer.previous !== call.slot) newer = rpc.calls.items[newer.previous!]!;
    newer.previous = call.previous;
  }
  if (session.newest !== undefined) return;
  // Health checks have no side effects, so their session is kept. This lets the client recognize a late response to a
  // health check.
  if (session.isForwarded || (type === "info" && edge.options.isProbe !== true)) {
    rpc.sessions.delete(call.session);
    return;
  }
  if (edge.options.hasToken === true) session.tokens = call.tokens;
  edge.idle.push(call.session);
}

/** Sets the call's single timer to the earliest of its deadline, queue timeout, attempt timeouts and next hedge. */
export function armTimer({ ctx }: Caller, call: Call): void {
  let dueUs = Math.min(call.untilUs, call.hedges?.dueUs ?? Infinity, call.permit?.dueUs ?? Infinity);
  for (let attempt = call.open; attempt !== undefined; attempt = attempt.next)
    if (attempt.dueUs < dueUs) dueUs = attempt.dueUs;
  if (dueUs === call.armedUs) return;
  call.armedUs = dueUs;
  if (dueUs === Infinity) ctx.cancelTimer("timeout", call.slot);
  else ctx.setTimer("timeout", Math.max(1, dueUs - ctx.monotonicTime()), call.slot);
}

/** Admits queued calls while an edge's bulkhead has capacity. */
export function admit(caller: Caller, { options: { policy }, layers }: Edge): void {
  while (layers.waiting > 0 && layers.inFlight < policy.bulkhead!.maxConcurrent) {
    const { slot, session, id, queuedUs } = dequeue(layers.queue)!;
    const call = caller.rpc.calls.items[slot];
    if (call?.id !== id || call.session !== session) continue;
    const attempt = findWaiting(call, queuedUs);
    const permit = attempt ?? call.permit;
    if (permit?.bulkheadState !== "waits") continue;
    layers.waiting--;
    layers.inFlight++;
    permit.bulkheadState = "inside";
    traceBulkhead(caller, call, permit);
    if (call.permit !== undefined) call.permit.dueUs = Infinity;
    if (attempt === undefined) startCall(caller, call, policy.outerGates.indexOf("bulkhead") + 1);
    else advanceAttempt(caller, call, attempt, policy.innerGates.indexOf("bulkhead") + 1);
  }
}

/**
 * Finds the call's attempt that joined the bulkhead queue at `queuedUs`, if it is still waiting. An attempt that times
 * out leaves a stale entry in the queue. Later attempts are skipped, so that a retry cannot jump the queue by using the
 * stale entry.
 */
function findWaiting({ open }: Call, queuedUs: number): Attempt | undefined {
  for (let attempt = open; attempt !== undefined; attempt = attempt.next)
    if (attempt.bulkheadState === "waits" && attempt.startedUs <= queuedUs) return attempt;
  return undefined;
}
