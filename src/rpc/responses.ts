/** Matches responses to attempts, and follows redirects. */
import { errorInfo, isSuccess, NO_SPAN, type ClientResponse, type NodeId } from "../runtime/index.ts";
import {
  admit,
  closeAttempt,
  endCall,
  failAttempt,
  mayHaveEffect,
  saveTiming,
  sendAttempt,
} from "./attempts.ts";
import { edgeOf, openAttempts, retriesOf, selectorOf, type Attempt, type Call, type Caller } from "./call.ts";
import { recordSuccess } from "./policy/retry.ts";
import { recordThrottleResult } from "./policy/throttle.ts";
import { setLeaderHint } from "./target.ts";

/** The maximum number of consecutive redirects that a call follows. The limit breaks redirect loops. */
const MAX_HOPS = 2;

/** Handles a response. Returns false if the response is late or a duplicate, so that no call was waiting for it. */
export function onResponse(caller: Caller, from: NodeId, response: ClientResponse): boolean {
  const { rpc } = caller;
  const session = rpc.sessions.get(response.session);
  const edge = session && rpc.edges[session.edge]!;
  let isAwaited = false;
  // A forwarded session has calls on several edges if an upstream retry is routed to another destination.
  let hasOtherEdge = false;
  for (let slot = session?.newest; slot !== undefined;) {
    const call = rpc.calls.items[slot]!;
    slot = call.previous;
    hasOtherEdge ||= call.edge !== session!.edge;
    if (call.id === response.id && onCallResponse(caller, call, from, response)) isAwaited = true;
  }
  if (isSuccess(response) && edge?.options.isProbe !== true) {
    if (isAwaited) rpc.timely++;
    // No call waits for the responses to duplicates and hedges either, but their attempts have not timed out.
    else if (rpc.late < rpc.edges.reduce((count, { layers }) => count + layers.counts.timeouts, 0))
      rpc.late++;
  }
  if (isAwaited && hasOtherEdge) for (const one of rpc.edges) admit(caller, one);
  else if (isAwaited) admit(caller, edge!);
  return isAwaited;
}

function onCallResponse(caller: Caller, call: Call, from: NodeId, response: ClientResponse): boolean {
  const edge = edgeOf(caller, call);
  const { policy, to = "" } = edge.options;
  const { outcome, error, token, tokens } = response;
  const attempt = findAttempt(call, from, response);
  if (attempt === undefined) {
    if (!isSuccess(response) || call.attempts === 0) return false;
    edge.layers.triggered.acceptLateResponses = true;
    if (!policy.acceptLateResponses) return false;
  } else selectorOf(caller, call)?.onResponse(call, attempt.node, attempt.sentUs);
  if (call.tokens !== undefined && (token !== undefined || tokens !== undefined)) {
    call.newTokens = { ...call.newTokens, ...tokens, ...(token !== undefined && { [to]: token }) };
    call.tokens = { ...call.tokens, ...call.newTokens };
  }
  if (policy.adaptiveThrottling !== undefined) {
    const isAccepted = error !== "throttled" && error !== "rejected";
    recordThrottleResult(
      edge.layers.throttle!,
      policy.adaptiveThrottling,
      isAccepted,
      caller.ctx.monotonicTime(),
    );
  }
  if (outcome === "redirect") onRedirect(caller, call, attempt!, response);
  else if (outcome === "ok" || (outcome === "fail" && (error === undefined || !errorInfo(error).retryable))) {
    setLeaderHint(edge, from);
    complete(caller, call, attempt, response);
  } else failAttempt(caller, call, attempt!, error ?? "unknown", response);
  return true;
}

/**
 * Returns the unfinished attempt that a response answers, if any:
 * 1. A service's response has an attempt number, which must match.
 * 2. A store's response has no attempt number. It answers the newest attempt that was sent to the responding node.
 * 3. If no attempt was sent to the responding node, such as the tail of a chain, the response answers the newest attempt
 *    in these cases:
 *    - The response is a success. A store executes a call at most once, so any attempt matches.
 *    - The call is pinned to one node.
 *    - The call has made only one attempt and does not use a forwarded session.
 */
function findAttempt(
  { open, pinned, attempts, context }: Call,
  from: NodeId,
  response: ClientResponse,
): Attempt | undefined {
  const number = response.attempt;
  let newest: Attempt | undefined;
  for (let attempt = open; attempt !== undefined; attempt = attempt.next) {
    if (attempt.number === 0) continue;
    if (number === undefined ? attempt.node === from : attempt.number === number) return attempt;
    newest ??= attempt;
  }
  const isOnlyAttempt = attempts === 1 && context?.origin === undefined && response.outcome === "fail";
  return number === undefined && (isSuccess(response) || pinned !== undefined || isOnlyAttempt)
    ? newest
    : undefined;
}

/**
 * Resends a request immediately if the redirect names another node, or names the same node and carries a new session
 * token. This is not a retry. Any other redirect fails the attempt.
 */
function onRedirect(caller: Caller, call: Call, attempt: Attempt, response: ClientResponse): void {
  const edge = edgeOf(caller, call);
  const selector = selectorOf(caller, call);
  const { leader, token } = response;
  const { node } = attempt;
  if (edge.options.returnsRedirects === true) {
    if (attempt.span !== NO_SPAN) caller.ctx.endSpan(attempt.span, "redirected");
    closeAttempt(caller, call, attempt, "unused");
    const type = mayHaveEffect(call) ? "info" : "fail";
    endCall(caller, call, type, call.operation.value, "no-leader", response, "unused");
    return;
  }
  setLeaderHint(edge, leader);
  if (
    leader === undefined ||
    (leader === node && token === undefined) ||
    retriesOf(call).hops >= MAX_HOPS ||
    edge.options.target === "named" ||
    (leader !== node && selector?.acquireNode(call, leader) === false)
  ) {
    failAttempt(caller, call, attempt, "no-leader", response);
    return;
  }
  if (leader !== node) selector?.release(call, node);
  if (attempt.span !== NO_SPAN) caller.ctx.endSpan(attempt.span, "redirected");
  // The network may have duplicated the request, and the other copy may already be in the node's log.
  call.isUncertain = true;
  retriesOf(call).hops++;
  saveTiming(call, attempt);
  attempt.startedUs += caller.ctx.monotonicTime() - attempt.sentUs;
  sendAttempt(caller, call, attempt, leader);
}

/** Completes a call with its first definite response. `attempt` is undefined if the response is late. */
function complete(caller: Caller, call: Call, attempt: Attempt | undefined, response: ClientResponse): void {
  const { options, layers } = edgeOf(caller, call);
  const { retryBudget } = options.policy;
  const { outcome, value, error, spent, executesRetries } = response;
  if (retryBudget !== undefined) {
    const lastRetryCost = call.retries?.lastRetryCost ?? 0;
    layers.triggered["retryBudget.successCredit"] ||=
      layers.budget.tokens < retryBudget.maxTokens && !(retryBudget.refund && lastRetryCost > 0);
    recordSuccess(layers.budget, retryBudget, lastRetryCost);
    layers.triggered["retryBudget.refund"] ||= call.rounds > 1;
  }
  attributeResponse(call, attempt, response, caller.ctx.monotonicTime());
  if (attempt !== undefined) {
    // The circuit breaker sees a permanent error as a success, because the server is healthy.
    if (error !== undefined && attempt.span !== NO_SPAN) caller.ctx.endSpan(attempt.span, error);
    closeAttempt(caller, call, attempt, "ok");
  }
  // A service, or a store that does not deduplicate, executes every attempt. A `cas` may then have failed only because
  // another attempt of the same call changed the value.
  const executesEveryAttempt =
    spent !== undefined || executesRetries === true || response.attempt !== undefined;
  const isAmbiguous =
    outcome === "fail" &&
    executesEveryAttempt &&
    error !== "unsupported" &&
    !call.isReadOnly &&
    mayHaveEffect(call);
  const input = call.operation.value;
  if (isAmbiguous) endCall(caller, call, "info", input, error ?? "unknown", response, "ok");
  else if (outcome === "ok") endCall(caller, call, "ok", value ?? input, undefined, response, "ok");
  else endCall(caller, call, "fail", input, error, response, "ok");
}

/**
 * Copies the timing of the answered attempt into the call, for the latency breakdown. A store's response has no attempt
 * number, so `matched` is only a guess. The guess is wrong if that attempt was sent after the response reached this
 * node, for example during a pause.
 */
function attributeResponse(
  call: Call,
  matched: Attempt | undefined,
  response: ClientResponse,
  nowUs: number,
): void {
  const arrivedUs = nowUs - (response.queuedUs ?? 0) - (response.cpuUs ?? 0);
  const attempt =
    matched !== undefined && matched.sentUs <= arrivedUs
      ? matched
      : findAnswered(openAttempts(call), response, arrivedUs);
  if (attempt !== undefined) {
    call.sentUs = attempt.sentUs;
    call.poolWaitUs += attempt.sentUs - attempt.startedUs;
    return;
  }
  const retries = retriesOf(call);
  const earlier = findAnswered(retries.earlierAttempts, response, arrivedUs);
  call.sentUs = earlier?.sentUs ?? arrivedUs;
  retries.pausedUs = earlier?.pausedUs ?? retries.pausedUs;
}

/** Returns the newest of the attempts that a response can belong to. */
function findAnswered<A extends Pick<Attempt, "number" | "sentUs">>(
  attempts: readonly A[],
  { attempt }: ClientResponse,
  arrivedUs: number,
): A | undefined {
  return attempts.findLast(
    ({ number, sentUs }) => number > 0 && sentUs <= arrivedUs && number === (attempt ?? number),
  );
}
