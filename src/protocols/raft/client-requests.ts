import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { requestErrorOf } from "../state-machines/key-value.ts";
import { toResponse } from "../state-machines/sessions.ts";
import { serveRead, redirect } from "./pending-reads.ts";
import { onLinearizableRead } from "./reads.ts";
import { sendEntries } from "./replication.ts";
import { NO_NODE, type RaftState } from "./state.ts";
import { syncWrites, writeEntry } from "./storage.ts";

/**
 * Handles a client request (§8). Only requests that can never be executed fail. An appended request gets its response
 * when it is applied.
 */
export function onRequest(state: RaftState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  const requestError = requestErrorOf(request);
  if (requestError !== undefined) {
    ctx.respond(from, { session, id, outcome: "fail", error: requestError });
  } else if (request.f === "read" && state.options.reads === "local") {
    serveRead(state, from, request, ctx);
  } else if (state.role !== "leader") {
    redirect(state.leaderId, from, request, ctx);
  } else if (request.f === "read" && state.options.reads !== "log") {
    onLinearizableRead(state, from, request, ctx);
  } else if (state.transferTo !== NO_NODE) {
    redirect(state.transferTo, from, request, ctx);
  } else {
    append(state, from, request, ctx);
  }
}

/**
 * Appends a request to the log. A duplicate of an executed request gets the original result (thesis §6.3). A duplicate
 * of a pending request is appended again but executed only once.
 */
function append(state: RaftState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const known = state.machine.sessions.get(request.session);
  if (known !== undefined && known.id >= request.id) {
    if (known.id === request.id) ctx.respond(from, toResponse(request, known));
    return;
  }
  writeEntry(state, { term: state.currentTerm, command: request, client: from }, ctx);
  // The followers write to disk in parallel with the leader (thesis §10.2.1).
  sendEntries(state, ctx);
  syncWrites(state, ctx);
}
