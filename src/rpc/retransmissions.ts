/** The server side of `retransmitCall`: executes a request once, however often its caller retransmits it. */
import type { ClientRequest, Context, NodeId } from "../runtime/index.ts";
import { respond, type ServerResponse } from "./server.ts";

/** The latest call of each session. Plain data. */
export type LastRequests = Map<number, LastRequest>;

/**
 * The latest call of a session and its responses, kept so that a retransmission is not executed twice. A request is
 * tracked only if it sets `ClientRequest.process`. A stream sets that field when it delivers a message to a service.
 */
interface LastRequest {
  readonly id: number;
  /**
   * Maps the number of each attempt that has arrived to its response, or to undefined while it is running. A retry has
   * a new attempt number, so it is executed again.
   */
  readonly responses: Map<number, ServerResponse | undefined>;
}

/**
 * Returns true if a request must not be executed, for either of these reasons:
 *
 * - It is a duplicate. The stored response, if there is one, is sent again.
 * - This node has restarted, and the request is addressed to the process that ran before the restart.
 *
 * @param incarnation - The start time of the server's process (see `ClientRequest.process`).
 */
export function handleDuplicate(
  lastRequestBySession: LastRequests,
  incarnation: number,
  client: NodeId,
  request: ClientRequest,
  ctx: Context,
): boolean {
  const { session, id, attempt = 1, process } = request;
  if (process === undefined) return false;
  if (process !== incarnation) return true;
  let last = lastRequestBySession.get(session);
  if (last === undefined || id > last.id) {
    last = { id, responses: new Map() };
    lastRequestBySession.set(session, last);
  }
  if (id < last.id) return true;
  if (!last.responses.has(attempt)) {
    last.responses.set(attempt, undefined);
    return false;
  }
  const response = last.responses.get(attempt);
  if (response !== undefined) respond(client, request, response, ctx);
  return true;
}

/** Sends a response, and stores it if the request may be retransmitted. */
export function respondAndStore(
  lastRequestBySession: LastRequests,
  client: NodeId,
  request: ClientRequest,
  result: ServerResponse,
  ctx: Context,
  latency?: readonly number[],
): void {
  if (request.process !== undefined) {
    const last = lastRequestBySession.get(request.session);
    if (last?.id === request.id) last.responses.set(request.attempt ?? 1, result);
  }
  respond(client, request, result, ctx, latency);
}
