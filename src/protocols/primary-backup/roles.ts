import type { ClientRequest, Context, NodeId, Role } from "../../runtime/index.ts";
import { append, dropDeferred, entryAt, lastIndex, writeCell } from "../replicated-log/log.ts";
import { sendHeartbeats } from "./replication.ts";
import { NO_NODE } from "../management.ts";
import { ownerOf, type PrimaryBackupState, type Progress } from "./state.ts";
import { startWarmUp } from "./warm-up.ts";

export const EPOCH_CELL = "epoch";

/**
 * Returns the node's role and term. A candidate's term is the epoch that it is requesting, which it adopts only after a
 * majority has promised.
 */
export function roleOf({ role, epoch, requestedEpoch }: PrimaryBackupState): Role {
  return { role, term: role === "candidate" ? requestedEpoch : epoch };
}

export function noteRole(state: PrimaryBackupState, ctx: Context): void {
  const { role, term } = roleOf(state);
  ctx.annotate("role", role, term);
}

/** Moves to a new epoch and drops any messages from earlier epochs that are waiting for the disk. */
export function adoptEpoch(state: PrimaryBackupState, epoch: number, ctx: Context): void {
  state.epoch = epoch;
  dropDeferred(state.log);
  writeCell(state.log, EPOCH_CELL, epoch, ctx);
  state.epochSync = state.log.issued + 1;
  if (state.role === "backup") noteRole(state, ctx);
}

/**
 * Makes this node the primary of its epoch and appends a no-op. As in Raft, a new primary does not know which of its
 * inherited entries are committed. Committing the no-op, an entry of its own epoch, commits all of them.
 */
export function becomePrimary(state: PrimaryBackupState, ctx: Context): void {
  state.firstIndex = lastIndex(state.log) + 1;
  append(state.log, { epoch: state.epoch, command: null, client: NO_NODE }, ctx);
  lead(state, ctx);
  startWarmUp(state, ctx);
  ctx.annotate("failover", `${ctx.nameOf(state.self)} takes over in epoch ${state.epoch}`, state.epoch);
  ctx.annotate("elected", `takes over in epoch ${state.epoch}`, state.epoch);
}

/**
 * Takes on the primary role. The initial primary calls this instead of `becomePrimary`, because it has no earlier
 * entries and so needs no no-op.
 */
export function lead(state: PrimaryBackupState, ctx: Context): void {
  state.role = "primary";
  state.primary = state.self;
  state.promises = [];
  delete state.promotion;
  delete state.awaitsSuccessor;
  state.round = 0;
  const next = lastIndex(state.log) + 1;
  for (const peer of ctx.peers) state.progress[peer] = createProgress(next, ctx.intervalStart());
  noteRole(state, ctx);
  ctx.cancelTimer("failover");
  sendHeartbeats(state, ctx);
}

/**
 * Becomes a backup of `primary`, or waits for a primary if none is known.
 *
 * A deposed primary does not respond to pending writes, because it cannot know whether its successor will retain them.
 * A managed one ends them with an unknown outcome, because a demotion restarts the database, which closes its sessions.
 * Pending reads have no side effects, so their clients are redirected.
 */
export function becomeBackup(state: PrimaryBackupState, primary: NodeId, ctx: Context): void {
  const hasChanged = state.role !== "backup";
  if (state.role === "primary") {
    const next = ownerOf(state.epoch, state.replicas);
    const text = state.managed ? "is demoted" : `steps down for epoch ${state.epoch} of ${ctx.nameOf(next)}`;
    ctx.annotate("step-down", text, state.epoch);
    ctx.cancelTimer("heartbeat");
    if (state.options.fencing) state.awaitsSuccessor = true;
    state.progress = [];
    for (const { client, request } of state.waitingReads) redirect(primary, client, request, ctx);
    state.waitingReads = [];
    if (state.managed !== undefined) abortPendingWrites(state, ctx);
  }
  state.role = "backup";
  state.primary = primary;
  state.promises = [];
  delete state.promotion;
  if (primary !== NO_NODE) delete state.awaitsSuccessor;
  if (hasChanged) noteRole(state, ctx);
  ctx.cancelTimer("failover");
  armFailover(state, ctx);
}

function abortPendingWrites({ log, acknowledged, firstIndex }: PrimaryBackupState, ctx: Context): void {
  for (let index = Math.max(acknowledged, firstIndex) + 1; index <= lastIndex(log); index++) {
    const { command, client } = entryAt(log, index)!;
    if (command !== null)
      ctx.respond(client, { session: command.session, id: command.id, outcome: "info", error: "unknown" });
  }
}

function createProgress(next: number, nowUs: number): Progress {
  return { match: 0, next, rewindRound: 0, acceptedRound: 0, heardUs: nowUs, isSkipped: false };
}

/** Redirects a client. The response names the primary if it is known and is not this node. */
export function redirect(primary: NodeId, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id } = request;
  const isKnown = primary !== NO_NODE && primary !== ctx.self;
  ctx.respond(client, { session, id, outcome: "redirect", ...(isKnown ? { leader: primary } : {}) });
}

export const TIMERS = ["heartbeat", "failover", "detach", "rebuild", "warm-up"] as const;

/**
 * Restarts a backup's failover timer. The timers are staggered: the replica after the last primary in the replica list
 * times out first, and each subsequent replica waits half a timeout longer.
 */
export function armFailover(state: PrimaryBackupState, ctx: Context): void {
  const nowUs = ctx.monotonicTime();
  if (hasLongSilence(state, nowUs)) state.observed.hasLongSilence = true;
  state.observed.heardUs = nowUs;
  if (state.options.failover === "automatic" || state.awaitsSuccessor) armTakeover(state, ctx);
}

/**
 * Returns true if this node, as a backup, has ever gone `failoverTimeout` without hearing from a primary. This includes
 * a silence that is still going on at `nowUs`.
 */
export function hasLongSilence({ observed, options }: PrimaryBackupState, nowUs: number): boolean {
  return observed.hasLongSilence ?? nowUs - (observed.heardUs ?? nowUs) >= options.failoverTimeoutUs;
}

/**
 * Sets the timer after which this node tries to become primary. Timeouts are staggered in the order of the replica
 * list, starting after the most recent primary. For example, if that was B in the list A, B, C, then C waits 1 times
 * `failoverTimeout`, A 1.5 times and B 2 times.
 *
 * The timer is also used with manual failover, so that a candidate can retry a failed takeover and a restarted primary
 * can resume leading.
 */
export function armTakeover(state: PrimaryBackupState, ctx: Context): void {
  const { replicas, epoch, self, options } = state;
  const last = replicas.indexOf(ownerOf(epoch, replicas));
  const distance = (replicas.indexOf(self) - last + replicas.length) % replicas.length;
  const rank = (distance === 0 ? replicas.length : distance) - 1;
  ctx.setTimer("failover", options.failoverTimeoutUs * (1 + rank / 2));
}
