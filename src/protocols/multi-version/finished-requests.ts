import type { PersistentMap } from "../../base/index.ts";
import type { ClientRequest, Context, NodeId, Value } from "../../runtime/index.ts";

/**
 * The outcome of each session's latest finished request.
 *
 * Every duplicate of a request gets the same response, even if it is an abort. A client that receives an abort must be
 * sure that no other copy of the request will be executed.
 */
export type FinishedRequests = PersistentMap<number, RequestOutcome>;

export interface RequestOutcome {
  readonly session: number;
  readonly id: number;
  /** The result, or undefined if the request was aborted. */
  readonly value?: Value;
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
