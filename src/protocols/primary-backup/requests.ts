import type { ClientRequest, Context, NodeId, Value } from "../../runtime/index.ts";
import { NO_NODE } from "../management.ts";
import { append, epochAt } from "../replicated-log/log.ts";
import { readKey, requestErrorOf, toResponse } from "../state-machine.ts";
import { adoptEpoch, becomeBackup, redirect } from "./roles.ts";
import { mustConfirm, replicatedUpTo, ship } from "./replication.ts";
import { majorityOf, ownerOf, type PrimaryBackupState } from "./state.ts";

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
    else if (state.managed !== undefined && ctx.monotonicTime() < state.managed.pausedUntilUs)
      redirect(NO_NODE, from, request, ctx);
    else write(state, from, request, ctx);
  } else if (request.f === "read" && state.options.reads === "any" && hasSeen(state, epoch, index)) {
    serveRead(state, from, request, ctx);
  } else {
    redirect(state.primary, from, request, ctx);
  }
}

/**
 * Returns the epoch and log index in a session token, which are the latest that the session has seen. Returns `[0, 0]`
 * if there is no token.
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
  // A managed primary executes the entries that it inherits before a standby has them. A write must still wait for one.
  const isUnreplicated = state.managed !== undefined && replicatedUpTo(state, ctx) < state.firstIndex;
  if (known !== undefined && known.id >= request.id + Number(isUnreplicated)) {
    const token = [epochAt(state.log, state.acknowledged), state.acknowledged];
    if (known.id === request.id) ctx.respond(from, { ...toResponse(request, known), token });
    return;
  }
  append(state.log, { epoch: state.epoch, command: request, client: from }, ctx);
  ship(state, ctx);
}

/**
 * Handles a read on the primary.
 *
 * With fencing enabled and a mode other than `async`, the primary first confirms its leadership. The read waits until a
 * majority has accepted a message sent after the read arrived, which proves that no later epoch has acknowledged a
 * write.
 *
 * In any other configuration, the read is served without confirmation, even if another node has become primary.
 */
function onReadAtPrimary(
  state: PrimaryBackupState,
  client: NodeId,
  request: ClientRequest,
  ctx: Context,
): void {
  state.observed.hasPrimaryRead = true;
  state.waitingReads.push({ client, request, round: 0 });
  serveConfirmedReads(state, ctx);
}

/**
 * Responds to the reads that have been confirmed. Reads that arrive during a confirmation round are batched into the
 * next one.
 */
export function serveConfirmedReads(state: PrimaryBackupState, ctx: Context): void {
  if (state.waitingReads.length === 0 || state.acknowledged < state.firstIndex) return;
  const confirmed = mustConfirm(state) ? confirmedRound(state, ctx) : Infinity;
  const isConfirmed = ({ round }: { round: number }): boolean =>
    confirmed === Infinity || (round > 0 && round <= confirmed);
  for (const { client, request } of state.waitingReads.filter(isConfirmed))
    serveRead(state, client, request, ctx);
  state.waitingReads = state.waitingReads.filter((read) => !isConfirmed(read));
  if (state.waitingReads.length === 0 || state.waitingReads[0]!.round > 0) return;
  ship(state, ctx);
  for (const read of state.waitingReads) read.round = state.round;
}

/** Serves a read from this node's state machine. */
function serveRead(
  { machine, log, acknowledged }: PrimaryBackupState,
  client: NodeId,
  { session, id, key }: ClientRequest,
  ctx: Context,
): void {
  const token = [epochAt(log, acknowledged), acknowledged];
  ctx
    .afterRead(key)
    .respond(client, { session, id, outcome: "ok", value: readKey(machine.store, key), token });
}

/**
 * Returns the latest round that a majority of the replicas, including this primary, has accepted. A round is the
 * sequence number of a batch of `Append` messages from the primary.
 */
function confirmedRound(state: PrimaryBackupState, ctx: Context): number {
  const rounds = ctx.peers.map((peer) => state.progress[peer]!.acceptedRound).sort((a, b) => b - a);
  return rounds[majorityOf(state) - 2]!;
}
