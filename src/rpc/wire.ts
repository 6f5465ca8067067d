/** Builds the messages that a client sends. */
import {
  NO_SPAN,
  operationName,
  type CallOutcome,
  type Cancel,
  type ClientRequest,
  type ClientResponse,
  type Context,
} from "../runtime/index.ts";
import type { Attempt, Call, Edge } from "./call.ts";
import { parentSpanOf } from "./waits.ts";

/** Sends the request of an attempt, with the call's context. */
export function sendRequest(
  edge: Edge,
  call: Call,
  attempt: Attempt,
  ctx: Context,
  isRetransmission = false,
): void {
  const { session, id, context, tokens } = call;
  const {
    f,
    key,
    value,
    operationId,
    endpoint,
    idempotencyKey,
    compensates,
    batchSize,
    fence,
    epoch,
    scans,
  } = call.operation;
  // List the common fields in one literal. An object spread is slow and produces a different hidden class, which slows
  // down every request handler.
  const request: { -readonly [field in keyof ClientRequest]: ClientRequest[field] } = {
    kind: "Request",
    session,
    id,
    attempt: attempt.number,
    f,
    key,
    value,
    operationId,
    tenant: context?.tenant,
  };
  if (endpoint !== undefined) request.endpoint = endpoint;
  if (idempotencyKey !== undefined) request.idempotencyKey = idempotencyKey;
  if (compensates !== undefined) request.compensates = compensates;
  if (batchSize !== undefined) request.batchSize = batchSize;
  if (fence !== undefined) request.fence = fence;
  if (epoch !== undefined) request.epoch = epoch;
  if (scans !== undefined) request.scans = scans;
  if (tokens !== undefined) {
    request.tokens = tokens;
    request.token = tokens[edge.options.to ?? ""] ?? null;
  }
  if (context !== undefined) {
    const { priority, origin, isResent, process } = context;
    if (priority !== undefined) request.priority = priority;
    if (origin !== undefined && origin.session !== session) request.origin = origin;
    if (isResent === true) request.isResent = true;
    if (process !== undefined) request.process = process;
  }
  const deadlineUs = deadlineToSend(edge, call, attempt);
  if (deadlineUs < Infinity) request.deadlineUs = Math.max(0, deadlineUs - ctx.monotonicTime());
  if (cancelsAttempts(edge, call)) request.isCancelable = true;
  if (isRetransmission) {
    request.isRetransmission = true;
    if (attempt.span !== NO_SPAN) request.span = attempt.span;
  } else if (ctx.recordsSpans && edge.options.isProbe !== true)
    request.span = attempt.span = ctx.startSpan({
      kind: "client",
      name: endpoint ?? operationName(f),
      parent: parentSpanOf(call, attempt),
      peer: attempt.node,
      attributes: { attempt: attempt.number },
    });
  ctx.send<ClientRequest>(attempt.node, request);
}

function deadlineToSend({ options: { policy }, layers }: Edge, call: Call, { dueUs }: Attempt): number {
  if (policy.propagateDeadline === false) return Infinity;
  if (policy.propagateDeadline === undefined) return call.context?.untilUs ?? Infinity;
  if (dueUs < call.untilUs) layers.triggered["timeout.sent"] = true;
  else if (call.untilUs < Infinity && !hasInheritedDeadline(call)) layers.triggered["deadline.sent"] = true;
  return Math.min(dueUs, call.untilUs);
}

/** Returns whether a call's deadline comes from the upstream request rather than from the call's own policy. */
export function hasInheritedDeadline({ untilUs, context }: Call): boolean {
  return untilUs === context?.untilUs;
}

function cancelsAttempts({ options }: Edge, { context }: Call): boolean {
  return options.policy.propagateCancellation ?? context?.cancels === true;
}

/** Notifies the server of an abandoned attempt, if the call propagates cancellation and the server supports it. */
export function sendCancel(edge: Edge, call: Call, { node, number }: Attempt, ctx: Context): void {
  if (number === 0 || !cancelsAttempts(edge, call) || !ctx.cancels(node)) return;
  edge.layers.triggered.propagateCancellation = true;
  ctx.send<Cancel>(node, { kind: "Cancel", session: call.session, id: call.id, attempt: number });
}

/** Classifies the outcome of a call or request for the edge and endpoint metrics. */
export function outcomeOf(
  error: string | undefined,
  response: Pick<ClientResponse, "isDegraded"> | undefined,
): CallOutcome {
  if (error !== undefined) return "error";
  return response?.isDegraded === true ? "degraded" : "ok";
}
