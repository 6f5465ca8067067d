import { respond, type ServerResponse } from "../../rpc/index.ts";
import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import type { ServiceState } from "./state.ts";

/**
 * The latest request of a session and its response, kept so that a retransmission is not executed twice. Only requests
 * that ask for deduplication are tracked, which they do by setting `ClientRequest.process`. The Kafka-like stream sets
 * that field when it delivers a message to this service.
 */
export interface LastRequest {
  readonly id: number;
  response: ServerResponse | undefined;
}

/**
 * Returns true if a request must not be executed, for either of these reasons:
 *
 * - It is a duplicate. The stored response, if there is one, is sent again.
 * - This node has restarted, and the request is addressed to the process that ran before the restart.
 */
export function handleDuplicate(
  { lastRequestBySession, occupancy }: ServiceState,
  client: NodeId,
  request: ClientRequest,
  ctx: Context,
): boolean {
  const { session, id, process } = request;
  if (process === undefined) return false;
  if (process !== occupancy.startUs) return true;
  const last = lastRequestBySession.get(session);
  if (last === undefined || id > last.id) {
    lastRequestBySession.set(session, { id, response: undefined });
    return false;
  }
  if (id === last.id && last.response !== undefined) respond(client, request, last.response, ctx);
  return true;
}

/** Sends a response, and stores it if the request may be retransmitted. */
export function reply(
  { lastRequestBySession }: ServiceState,
  client: NodeId,
  request: ClientRequest,
  result: ServerResponse,
  ctx: Context,
  latency?: readonly number[],
): void {
  if (request.process !== undefined) {
    const last = lastRequestBySession.get(request.session);
    if (last?.id === request.id) last.response = result;
  }
  respond(client, request, result, ctx, latency);
}
