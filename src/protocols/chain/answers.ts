import type { Context } from "../../runtime/index.ts";
import { entryAt } from "../replicated-log/log.ts";
import { toResponse } from "../state-machines/sessions.ts";
import { triggersBug } from "../bug.ts";
import { headOf } from "./configuration.ts";
import { answersAsTail } from "./lease.ts";
import type { ServerState } from "./state.ts";

/**
 * Responds to clients for the updates that the tail has processed (§2). A server that has just become the tail responds
 * for its whole Sent list. Clients ignore the duplicates.
 */
export function answerClients(state: ServerState, ctx: Context): void {
  if (!answersAsTail(state) && !answersEarly(state)) return;
  if (ctx.traced && state.acknowledged < state.applied)
    ctx.note("commit", `acknowledges ${state.applied}`, state.applied);
  while (state.acknowledged < state.applied) {
    state.acknowledged++;
    const { command, client } = entryAt(state.log, state.acknowledged)!;
    const answer = state.machine.sessions.get(command!.session);
    if (answer?.id === command!.id) ctx.respond(client, toResponse(command!, answer));
  }
}

/** Returns whether the `respond-before-tail` bug applies: the head responds before any other server has the update. */
function answersEarly(state: ServerState): boolean {
  return (
    state.acknowledged < state.applied &&
    headOf(state.configuration) === state.self &&
    state.leaseBeat > 0 &&
    triggersBug(state, "respond-before-tail")
  );
}
