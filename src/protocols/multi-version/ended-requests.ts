import type { PersistentMap } from "../../base/index.ts";
import type { ClientRequest, Context, NodeId, Value } from "../../runtime/index.ts";

/**
 * The outcome of each session's latest finished request.
 *
 * Every duplicate of a request gets the same response, even if it is an abort. A client that receives an abort must be
 * sure that no other copy of the request will be executed.
 */
export type EndedRequests = PersistentMap<number, Ending>;

export interface Ending {
  readonly session: number;
  readonly id: number;
  /** The result, or undefined if the request was aborted. */
  readonly value?: Value;
}

export function remember(ended: EndedRequests, ending: Ending): void {
  const known = ended.get(ending.session);
  if (known === undefined || known.id < ending.id) ended.set(ending.session, ending);
}

export function respond({ session, id, value }: Ending, client: NodeId, ctx: Context): void {
  if (value === undefined) ctx.respond(client, { session, id, outcome: "fail", error: "aborted" });
  else ctx.respond(client, { session, id, outcome: "ok", value });
}

/**
 * Resends the response if the request has already finished. Returns true in that case, or if its session has moved on
 * to a later request.
 */
export function respondTo(
  ended: EndedRequests,
  { session, id }: ClientRequest,
  client: NodeId,
  ctx: Context,
): boolean {
  const ending = ended.get(session);
  if (ending === undefined || ending.id < id) return false;
  if (ending.id === id) respond(ending, client, ctx);
  return true;
}
