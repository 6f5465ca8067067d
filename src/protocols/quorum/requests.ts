import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { startRead } from "./reads.ts";
import type { QuorumState } from "./state.ts";
import { startWrite } from "./writes.ts";

/** Handles a client request. The receiving node coordinates the operation (§4.5). */
export function onRequest(state: QuorumState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, f } = request;
  if (f === "read") startRead(state, from, request, ctx);
  else if (f === "write" && isReady(state)) startWrite(state, from, request, ctx);
  else if (f === "write") ctx.respond(from, { session, id, outcome: "redirect" });
  else ctx.respond(from, { session, id, outcome: "fail", error: "unsupported" });
}

/**
 * Returns whether the node can coordinate writes. After a restart, it must first persist its new incarnation, so that
 * its coordinator ID is never reused (see `Copy`).
 */
function isReady({ incarnation, storage }: QuorumState): boolean {
  return incarnation === 0 || storage.completed > 0;
}
