/** The RPC server functions that all components share. They handle request contexts, cancellation and responses. */
import {
  failureOutcome,
  serverSpanOf,
  type CallId,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type ClientResponse,
  type Context,
  type NodeId,
} from "../runtime/index.ts";
import type { CallResult, RequestContext } from "./call.ts";
import { withReceiverTime } from "./latency-breakdown.ts";

/** The fields of a response that a server chooses. The rest are copied from the request. */
export type ServerResponse = Pick<
  ClientResponse,
  "outcome" | "value" | "error" | "retryAfterUs" | "isStateless" | "isDegraded" | "tokens"
>;

/** A request that a server has accepted. */
export interface Incoming {
  readonly client: NodeId;
  readonly request: ClientRequest;
  /**
   * The time at which the request reached the program's handler, in microseconds. Before that, it may have waited at
   * the node for the CPU or for a pause to end.
   */
  readonly arrivedUs: number;
}

/**
 * Sends a response with a latency breakdown. Unlike `Context.respond`, it allocates no intermediate object, because it
 * is on the hot path.
 */
export function respond(
  client: NodeId,
  request: ClientRequest,
  result: ServerResponse,
  ctx: Context,
  time?: readonly number[],
): void {
  const { session, id, attempt } = request;
  const spent = time === undefined ? undefined : withReceiverTime(time, request);
  const { value, error, retryAfterUs, isStateless, isDegraded, tokens } = result;
  // If the network duplicated the request, one copy can fail while the other succeeds, so report a failure as an
  // unknown outcome. An unsupported operation remains a definite failure, because both copies fail.
  const outcome =
    result.outcome === "fail" && error !== "unsupported" ? failureOutcome(request) : result.outcome;
  const reply: { -readonly [field in keyof ClientReply]: ClientReply[field] } =
    isStateless === true
      ? { kind: "Response", session, id, attempt, outcome, spent, isStateless }
      : { kind: "Response", session, id, attempt, outcome, spent, value };
  if (error !== undefined) reply.error = error;
  if (retryAfterUs !== undefined) reply.retryAfterUs = retryAfterUs;
  if (isDegraded !== undefined) reply.isDegraded = isDegraded;
  if (tokens !== undefined) reply.tokens = tokens;
  if (outcome !== "ok" && request.copy !== undefined) reply.copy = request.copy;
  ctx.send<ClientReply>(client, reply);
}

/** Converts the result of a downstream call into the response that an intermediary sends upstream. */
export function relayed({ type, value, error, response, call }: CallResult): ServerResponse {
  return {
    outcome: type,
    value,
    error,
    retryAfterUs: response?.retryAfterUs,
    isStateless: response?.isStateless,
    isDegraded: response?.isDegraded,
    tokens: call.newTokens,
  };
}

/**
 * Returns the context for the calls that a server makes on behalf of a request, or undefined if there is nothing to
 * propagate.
 *
 * @param cancels - Whether the server acts on the request's cancellation.
 * @param origin - The session in which a write reaches a store (see `originOf`). Default: a session of the server.
 */
export function contextOf(
  { request, arrivedUs }: Omit<Incoming, "client">,
  cancels: boolean,
  origin?: CallId,
  isResent?: boolean,
): RequestContext | undefined {
  const { tenant, priority, deadlineUs, tokens, span, isCancelable } = request;
  if (
    (tenant ?? priority ?? deadlineUs ?? tokens ?? span ?? isCancelable ?? origin) === undefined &&
    !isResent
  )
    return undefined;
  return {
    untilUs: deadlineOf(request, arrivedUs),
    cancels: cancels && isCancelable,
    tenant,
    priority,
    tokens,
    origin,
    span: serverSpanOf(request),
    isResent,
  };
}

/**
 * Returns the call ID under which a proxy relays a write. With this ID, the store deduplicates the original caller's
 * retries as if there were no proxy. Returns undefined for a read, which can be repeated safely.
 */
export function originOf({ f, origin, session, id }: ClientRequest): CallId | undefined {
  return f === "read" ? undefined : (origin ?? { session, id });
}

/**
 * Returns a request's propagated deadline in microseconds on the monotonic clock, or Infinity if it has none. Like
 * `grpc-timeout`, the request carries a relative timeout, so the deadline is its arrival time at the node plus that
 * timeout.
 */
export function deadlineOf(
  { deadlineUs, queuedUs = 0, cpuUs = 0 }: ClientRequest,
  arrivedUs: number,
): number {
  return deadlineUs === undefined ? Infinity : arrivedUs - queuedUs - cpuUs + deadlineUs;
}

/** Maps each cancelable attempt to the server's handle for the request. */
export type Cancelable = Map<string, number>;

/** Registers a request and its handle, if the caller may cancel the request. */
export function addCancelable(requests: Cancelable, request: ClientRequest, handle: number): void {
  if (request.isCancelable === true) requests.set(attemptKey(request), handle);
}

export function removeCancelable(requests: Cancelable, request: ClientRequest): void {
  if (request.isCancelable === true) requests.delete(attemptKey(request));
}

/**
 * Returns the handle of the request that a `Cancel` message refers to, or undefined if the request has been answered.
 */
export function findCanceled(requests: Cancelable, cancel: Cancel): number | undefined {
  return requests.get(attemptKey(cancel));
}

/** Forgets a request that the server drops without a response, because its caller has canceled it. */
export function dropCanceled(requests: Cancelable, request: ClientRequest, ctx: Context): void {
  removeCancelable(requests, request);
  ctx.recordCanceled(request);
}

function attemptKey({ session, id, attempt = 1 }: ClientRequest | Cancel): string {
  return `${session} ${id} ${attempt}`;
}

/**
 * Records a response to an at-most-once delivery. Returns whether the delivery's outcome is now final: either the
 * response is a success, or no other copy of the request can still succeed.
 *
 * @param failedCopies - The network can duplicate a request into copies 1 and 2. If only one copy has failed so far,
 *   this maps the request id to the number of that copy.
 */
export function isFinalResponse(failedCopies: Map<number, number>, { id, copy }: ClientResponse): boolean {
  if (copy !== undefined && (failedCopies.get(id) ?? copy) === copy) {
    failedCopies.set(id, copy);
    return false;
  }
  failedCopies.delete(id);
  return true;
}
