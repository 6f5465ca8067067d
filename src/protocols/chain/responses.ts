import type { Context } from "../../runtime/index.ts";
import { entryAt } from "../replicated-log/log.ts";
import { toResponse } from "../state-machines/sessions.ts";
import { triggersBug } from "../bug.ts";
import { headOf } from "./configuration.ts";
import { canServeAsTail } from "./lease.ts";
import type { ServerState } from "./state.ts";

/**
 * Responds to clients for the updates that the tail has processed (§2). A server that has just become the tail responds
 * for every update not yet known to be acknowledged (the paper's `Sent` list). Clients ignore any duplicate responses.
 */
export function respondToClients(state: ServerState, ctx: Context): void {
  if (!canServeAsTail(state) && !respondsEarly(state)) return;
  if (ctx.traced && state.acknowledged < state.applied)
    ctx.annotate("commit", `acknowledges ${state.applied}`, state.applied);
  while (state.acknowledged < state.applied) {
    state.acknowledged++;
    const { command, client } = entryAt(state.log, state.acknowledged)!;
    const result = state.machine.sessions.get(command!.session);
    if (result?.id === command!.id) ctx.respond(client, toResponse(command!, result));
  }
}

/** Returns whether the `respond-before-tail` bug applies: the head responds before any other server has the update. */
function respondsEarly(state: ServerState): boolean {
  return (
    state.acknowledged < state.applied &&
    headOf(state.configuration) === state.self &&
    state.leaseHeartbeat > 0 &&
    triggersBug(state, "respond-before-tail")
  );
}
