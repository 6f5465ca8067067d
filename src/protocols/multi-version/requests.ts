import {
  describeOperation,
  microOperationsOf,
  toKeyString,
  TRANSACTION,
  type ClientReply,
  type ClientRequest,
  type ClientResponse,
  type Context,
  type Message,
  type MessageStyle,
  type MicroOperation,
  type NodeId,
  type Value,
} from "../../runtime/index.ts";
import type { PersistentMap } from "../../base/index.ts";

/**
 * Returns the micro-operations of a request, or undefined if a transactional store does not support it. A single-key
 * `read` or `write` is a one-step transaction.
 */
export function stepsOf({ f, key, value }: ClientRequest): readonly MicroOperation[] | undefined {
  if (f === TRANSACTION) return microOperationsOf(value);
  if (f === "read") return [["r", key, null]];
  return f === "write" ? [["w", key, value]] : undefined;
}

/** Returns the result for the client: the steps with reads filled in, or the value for a single-key operation. */
export function toClientResult({ f }: ClientRequest, results: readonly MicroOperation[]): Value {
  return f === TRANSACTION ? results : results[0]![2];
}

/** Returns a copy of the list with `element` appended. */
export function appendElement(list: Value, element: Value): Value {
  if (list === null) return [element];
  return Array.isArray(list) ? [...(list as readonly Value[]), element] : [list, element];
}

/** Describes a request, such as `r x, append y 3` or `read x`, or the outcome of a response. */
export function describeClientMessage(message: ClientRequest | ClientReply): string {
  return message.kind === "Request" ? describeOperation(message) : (message.error ?? message.outcome);
}

export function unsupported({ session, id }: ClientRequest): ClientResponse {
  return { session, id, outcome: "fail", error: "unsupported" };
}

/**
 * The outcome of each session's latest finished request, kept so that a duplicate of the request gets the same
 * response.
 *
 * Aborts are kept too. Otherwise a delayed duplicate could commit after the client was told that the request had
 * aborted.
 */
export type FinishedRequests = PersistentMap<number, RequestOutcome>;

export interface RequestOutcome {
  readonly session: number;
  readonly id: number;
  /** The result, or undefined if the request was aborted. */
  readonly value?: Value;
}

/** Returns the keys that a step has to read from the storage engine. */
export function keysReadBy([f, key]: MicroOperation): string[] {
  return f === "w" ? [] : [toKeyString(key)];
}

export function recordOutcome(finished: FinishedRequests, outcome: RequestOutcome): void {
  const known = finished.get(outcome.session);
  if (known === undefined || known.id < outcome.id) finished.set(outcome.session, outcome);
}

export function respond({ session, id, value }: RequestOutcome, client: NodeId, ctx: Context): void {
  if (value === undefined) ctx.respond(client, { session, id, outcome: "fail", error: "aborted" });
  else ctx.respond(client, { session, id, outcome: "ok", value });
}

/**
 * Resends the response if the request has already finished. Returns true in that case, or if its session has moved on
 * to a later request.
 */
export function respondIfFinished(
  finished: FinishedRequests,
  { session, id }: ClientRequest,
  client: NodeId,
  ctx: Context,
): boolean {
  const outcome = finished.get(session);
  if (outcome === undefined || outcome.id < id) return false;
  if (outcome.id === id) respond(outcome, client, ctx);
  return true;
}

/**
 * A request forwarded to the node that executes it, which responds to the client directly.
 *
 * Forwarding is used instead of a redirect, because the client would count a redirect as a second attempt. After more
 * than one attempt, a client treats an abort as indeterminate, because an earlier attempt may have committed
 * (docs/decisions.md, decision 13).
 */
export interface Forward extends Message {
  readonly kind: "Forward";
  readonly client: NodeId;
  readonly request: ClientRequest;
}

export const FORWARD: MessageStyle = { family: "client" };
