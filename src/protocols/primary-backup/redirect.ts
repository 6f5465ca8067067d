import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { NO_NODE } from "./state.ts";

/** Redirects a client. The response names the primary if it is known and is not this node. */
export function redirect(primary: NodeId, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  const isKnown = primary !== NO_NODE && primary !== ctx.self;
  ctx.respond(client, { session, id, outcome: "redirect", ...(isKnown ? { leader: primary } : {}) });
}
