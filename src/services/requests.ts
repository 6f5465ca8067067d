import { withReceiverTime } from "../rpc/index.ts";
import {
  failureOutcome,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type ClientResponse,
  type Context,
  type NodeId,
} from "../runtime/index.ts";

/** The fields of a response that a service chooses. The rest are copied from the request. */
export type ServiceResponse = Pick<
  ClientResponse,
  "outcome" | "value" | "error" | "retryAfterUs" | "isStateless"
>;

/**
 * Sends a response with a latency breakdown. Unlike `Context.respond`, it allocates no intermediate object, because it
 * is on the hot path.
 */
export function respond(
  client: NodeId,
  request: ClientRequest,
  result: ServiceResponse,
  ctx: Context,
  time?: readonly number[],
): void {
  const { session, id, attempt } = request;
  const spent = time === undefined ? undefined : withReceiverTime(time, request);
  const { value, error, retryAfterUs, isStateless } = result;
  // If the network duplicated the request, one copy can fail while the other succeeds, so report a failure as an
  // unknown outcome. An unsupported operation remains a definite failure, because both copies fail.
  const outcome =
    result.outcome === "fail" && error !== "unsupported" ? failureOutcome(request) : result.outcome;
  const reply: { -readonly [field in keyof ClientReply]: ClientReply[field] } =
    isStateless === true
      ? { kind: "Response", session, id, outcome, spent, isStateless }
      : value === undefined
        ? { kind: "Response", session, id, outcome, spent }
        : { kind: "Response", session, id, outcome, value, spent };
  if (error !== undefined) reply.error = error;
  if (retryAfterUs !== undefined) reply.retryAfterUs = retryAfterUs;
  if (outcome !== "ok" && request.copy !== undefined) reply.copy = request.copy;
  if (attempt !== undefined) reply.attempt = attempt;
  ctx.send<ClientReply>(client, reply);
}

/**
 * Records a response to an at-most-once delivery. Returns whether the delivery's outcome is now final: either the
 * response is a success, or no other copy of the request can still succeed.
 *
 * @param failedCopies - The network can duplicate a request into copies 1 and 2. If only one copy has failed so far,
 *   this maps the request id to the number of that copy.
 */
export function isFinalResponse(failedCopies: Map<number, number>, { id, copy }: ClientReply): boolean {
  if (copy !== undefined && (failedCopies.get(id) ?? copy) === copy) {
    failedCopies.set(id, copy);
    return false;
  }
  failedCopies.delete(id);
  return true;
}

/**
 * Returns a map key for an attempt in flight, built from its session and its attempt number modulo 64. The key is not
 * unique over time, because successive calls of a session reuse it. After a lookup, compare the request id as well.
 */
export function attemptKey({ session, attempt = 1 }: ClientRequest | Cancel): number {
  return session * 64 + (attempt % 64);
}

/**
 * Returns a request's propagated deadline in microseconds on the monotonic clock, or Infinity if it has none. Like
 * `grpc-timeout`, the request carries a relative timeout, so the deadline is its arrival time at the node plus that
 * timeout.
 *
 * @param readUs - The time at which the request reached the program's handler. The arrival time is this time minus the
 *   time that the request spent on the node before that, waiting for or using the CPU, or waiting for a pause to end.
 */
export function deadlineOf(request: ClientRequest, readUs: number): number {
  const { deadlineUs, queuedUs = 0, cpuUs = 0 } = request;
  return deadlineUs === undefined ? Infinity : readUs - queuedUs - cpuUs + deadlineUs;
}

/** Returns a request's tenant. A client that names none is its own tenant. */
export function tenantOf(client: NodeId, { tenant }: Pick<ClientRequest, "tenant">): string {
  return tenant ?? String(client);
}

/** Tenant weights by name. */
export type Weights = Readonly<Record<string, number>>;

export function weightOf(weights: Weights, tenant: string): number {
  return Object.hasOwn(weights, tenant) ? weights[tenant]! : 1;
}
