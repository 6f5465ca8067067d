import type { ClientRequest, Context, NodeId, Value } from "../../runtime/index.ts";
import { append, epochAt } from "../replicated-log/log.ts";
import { requestErrorOf } from "../state-machines/key-value.ts";
import { toResponse } from "../state-machines/sessions.ts";
import { serveRead, onReadAtPrimary } from "./reads.ts";
import { redirect } from "./redirect.ts";
import { ship } from "./replication.ts";
import { adoptEpoch, becomeBackup } from "./roles.ts";
import { ownerOf, type PrimaryBackupState } from "./state.ts";

/** Handles a client request. It responds with a failure only if the request is invalid. */
export function onRequest(
  state: PrimaryBackupState,
  from: NodeId,
  request: ClientRequest,
  ctx: Context,
): void {
  const { session, id } = request;
  const [epoch, index] = positionOf(request.token);
  if (state.options.fencing && epoch > state.epoch) learnEpoch(state, epoch, ctx);
  if (request.f === "read" && state.role !== "primary") state.observed.hasBackupRead = true;
  const requestError = requestErrorOf(request);
  if (requestError !== undefined) {
    ctx.respond(from, { session, id, outcome: "fail", error: requestError });
  } else if (state.role === "primary") {
    if (request.f === "read") onReadAtPrimary(state, from, request, ctx);
    else write(state, from, request, ctx);
  } else if (request.f === "read" && state.options.reads === "any" && hasSeen(state, epoch, index)) {
    serveRead(state, from, request, ctx);
  } else {
    redirect(state.primary, from, request, ctx);
  }
}

/**
 * Returns the epoch and log index in a session token, which are the latest that the session has seen. With fencing, a
 * node that receives a token from a later epoch adopts that epoch and becomes a backup.
 */
function positionOf(token: Value | undefined): readonly [epoch: number, index: number] {
  return Array.isArray(token) ? (token as [number, number]) : [0, 0];
}

function learnEpoch(state: PrimaryBackupState, epoch: number, ctx: Context): void {
  adoptEpoch(state, epoch, ctx);
  becomeBackup(state, ownerOf(epoch, state.replicas), ctx);
}

function hasSeen({ log, acknowledged }: PrimaryBackupState, epoch: number, index: number): boolean {
  return index <= acknowledged && epochAt(log, index) === epoch;
}

/**
 * Appends a write. A duplicate of an executed request gets the original result. A duplicate of a pending request is
 * appended again but executed only once.
 */
function write(state: PrimaryBackupState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const known = state.machine.sessions.get(request.session);
  if (known !== undefined && known.id >= request.id) {
    const token = [epochAt(state.log, state.acknowledged), state.acknowledged];
    if (known.id === request.id) ctx.respond(from, { ...toResponse(request, known), token });
    return;
  }
  append(state.log, { epoch: state.epoch, command: request, client: from }, ctx);
  ship(state, ctx);
}
