/**
 * Request forwarding (thesis §6.2), with the rules of etcd. A node keeps each request until it has a result or the
 * request times out:
 *
 * - While the node knows no leader, the request waits.
 * - A write is forwarded once. If that leader has failed, the write times out, even if another leader is elected.
 * - A read is forwarded again to each new leader.
 */
import type { AfterRead, ClientRequest, ClientResponse, Context, NodeId } from "../../runtime/index.ts";
import type { ForwardReply } from "./messages.ts";
import { NO_NODE, type RaftState } from "./state.ts";

export interface Forwarding {
  /** The requests that this node has yet to respond to, by the key of their timers. */
  readonly requests: Map<number, HeldRequest>;
  /** The keys of `requests`, by session and request ID. */
  readonly keys: Map<string, number>;
  nextKey: number;
  /** The term whose leader has been sent all requests, or 0 if some are waiting. */
  term: number;
}

interface HeldRequest {
  readonly client: NodeId;
  readonly request: ClientRequest;
  isSent: boolean;
}

export function createForwarding(): Forwarding {
  return { requests: new Map(), keys: new Map(), nextKey: 0, term: 0 };
}

/** Keeps a client's request, in place of any earlier attempt. Returns whether it can be sent to a leader now. */
export function hold(state: RaftState, client: NodeId, request: ClientRequest, ctx: Context): boolean {
  const forwarding = state.forwarding!;
  const key = forwarding.keys.get(callOf(request)) ?? forwarding.nextKey++;
  const isSent = state.leaderId !== NO_NODE;
  if (!isSent) forwarding.term = 0;
  forwarding.keys.set(callOf(request), key);
  forwarding.requests.set(key, { client, request, isSent });
  ctx.setTimer("request", state.options.forwarding!.timeoutUs, key);
  return isSent;
}

/** Returns the requests to send to a leader that this node has just learned of, and marks them as sent. */
export function takeWaiting({
  forwarding,
  leaderId,
  currentTerm,
  observed,
}: RaftState): readonly ClientRequest[] {
  if (leaderId === NO_NODE || forwarding!.term === currentTerm) return [];
  forwarding!.term = currentTerm;
  return Array.from(forwarding!.requests.values()).flatMap((held) => {
    if (held.isSent && held.request.f !== "read") return [];
    held.isSent = true;
    observed.hasHeldRequest = true;
    return held.request;
  });
}

/**
 * Responds to a client, or to the replica that has forwarded the request, which may be this one.
 *
 * @param sender - Sends the response once the storage engine has read its value.
 */
export function respond(
  state: RaftState,
  to: NodeId,
  response: ClientResponse,
  ctx: Context,
  sender: AfterRead = ctx,
): void {
  if (state.forwarding === undefined || !ctx.replicas.includes(to)) sender.respond(to, response);
  else if (to === ctx.self) finish(state, response, ctx, sender);
  else sender.send<ForwardReply>(to, { kind: "ForwardReply", response });
}

/** Passes a result on to the client, if this node holds the request. */
export function finish(
  { forwarding }: RaftState,
  response: ClientResponse,
  ctx: Context,
  sender: AfterRead = ctx,
): void {
  const { keys, requests } = forwarding!;
  const key = keys.get(callOf(response));
  if (key === undefined) return;
  sender.respond(requests.get(key)!.client, response);
  ctx.cancelTimer("request", key);
  keys.delete(callOf(response));
  requests.delete(key);
}

/** Abandons a request. A write may still take effect. */
export function onRequestTimeout(state: RaftState, key: number, ctx: Context): void {
  const { session, id, f } = state.forwarding!.requests.get(key)!.request;
  const isRead = f === "read";
  finish(
    state,
    { session, id, outcome: isRead ? "fail" : "info", error: isRead ? "unavailable" : "unknown" },
    ctx,
  );
}

function callOf({ session, id }: ClientRequest | ClientResponse): string {
  return `${session}/${id}`;
}
