import type { Context, Countdown, NodeId } from "../../runtime/index.ts";
import { batchFrom } from "../replicated-log/replication.ts";
import { entryAt, epochAt, lastIndex } from "../replicated-log/log.ts";
import type { Append } from "./messages.ts";
import type { PrimaryBackupState, Progress } from "./state.ts";
import { afterReadsOf, executeOnce, toResponse } from "../state-machine.ts";
import { triggersBug } from "../bug.ts";
import type { PrimaryBackupOptions } from "./options.ts";

/**
 * Sends each backup a periodic heartbeat with any entries that it is missing. With `unreachable: skip`, writes also
 * stop waiting for any backup that has been silent for longer than `failoverTimeout`.
 */
export function sendHeartbeats(state: PrimaryBackupState, ctx: Context): void {
  ctx.setTimer("heartbeat", state.options.heartbeatIntervalUs);
  ship(state, ctx);
  acknowledge(state, ctx);
}

/** Sends every backup the entries that it has not yet been sent. Backups at the same index share one message. */
export function ship(state: PrimaryBackupState, ctx: Context): void {
  state.round++;
  let message: Append | undefined;
  for (const peer of ctx.peers) {
    const progress = state.progress[peer]!;
    if (message?.prevIndex !== progress.next - 1) message = createAppend(state, progress.next);
    progress.next += message.entries.length;
    ctx.send(peer, message);
  }
}

/** Sends entries to a single lagging backup. */
export function shipTo(state: PrimaryBackupState, peer: NodeId, ctx: Context): void {
  state.round++;
  const progress = state.progress[peer]!;
  const message = createAppend(state, progress.next);
  progress.next += message.entries.length;
  ctx.send(peer, message);
}

function createAppend({ log, epoch, round, acknowledged }: PrimaryBackupState, next: number): Append {
  return { kind: "Append", epoch, round, acknowledged, ...batchFrom(log, next, lastIndex(log)) };
}

/**
 * Acknowledges the entries that are durable on the primary and on enough backups.
 *
 * Only an entry of the current epoch can advance the acknowledged index. An entry from an earlier epoch may be widely
 * replicated and still be overwritten by a more recent log, as in Figure 8 of the Raft paper.
 */
export function acknowledge(state: PrimaryBackupState, ctx: Context): void {
  skipSilent(state, ctx);
  if (state.log.durable > 0) state.observed.hasLogEntry = true;
  // As in PostgreSQL, a promotion waits for no standby, so reads resume at once and see the whole local log.
  const inherited = state.managed !== undefined && !mustConfirm(state) ? state.firstIndex : 0;
  const index = Math.min(state.log.durable, Math.max(inherited, replicatedUpTo(state, ctx)));
  if (index <= state.acknowledged || epochAt(state.log, index) !== state.epoch) return;
  if (ctx.traced) ctx.annotate("commit", `acknowledges ${index}`, index);
  applyUpTo(state, index, ctx);
}

/** Returns the highest index that all backups have stored for which a write waits. */
export function replicatedUpTo(state: PrimaryBackupState, ctx: Context): number {
  return Math.min(backedUpTo(state, ctx), synchronousUpTo(state, ctx));
}

/** Returns whether the primary confirms its leadership with a majority before it serves a read. */
export function mustConfirm({ options, replicas }: PrimaryBackupState): boolean {
  return options.fencing && options.mode !== "async" && replicas.length > 1;
}

/** Executes entries in order, through `index`. The primary that appended an entry responds to its client. */
export function applyUpTo(state: PrimaryBackupState, index: number, ctx: Context): void {
  while (state.acknowledged < index) {
    state.acknowledged++;
    const { epoch, command, client } = entryAt(state.log, state.acknowledged)!;
    if (command === null) continue;
    const result = executeOnce(state.machine, command);
    if (state.role !== "primary" || epoch !== state.epoch || result === undefined) continue;
    afterReadsOf(command, ctx).respond(client, {
      ...toResponse(command, result),
      token: [epoch, state.acknowledged],
    });
  }
}

/**
 * Returns the number of backups that a write waits for: all in `sync` mode, and in `semi-sync` mode either `acks` or
 * enough to form a majority with the primary.
 */
export function neededAcks({ options, replicas }: PrimaryBackupState): number {
  return acksOf(options, replicas.length);
}

/**
 * Returns the number of backups that a write waits for, given the options and the number of replicas. It needs no node
 * state, so it can be called before a run.
 */
export function acksOf({ mode, acks }: PrimaryBackupOptions, replicas: number): number {
  if (mode === "async") return 0;
  return mode === "sync" ? replicas - 1 : Math.min(replicas - 1, acks ?? Math.floor(replicas / 2));
}

/** Returns the highest index that the required number of backups have stored. */
function backedUpTo(state: PrimaryBackupState, ctx: Context): number {
  const activeBackups = ctx.peers.map((peer) => state.progress[peer]!).filter(({ isSkipped }) => !isSkipped);
  const needed = Math.min(neededAcks(state), activeBackups.length);
  if (needed === 0) return lastIndex(state.log);
  const storedIndexes = activeBackups.map((progress) => backedUp(state, progress)).sort((a, b) => b - a);
  return storedIndexes[needed - 1]!;
}

/** Returns the highest index that the synchronous standby has stored, if a manager has assigned one. */
function synchronousUpTo({ managed, progress }: PrimaryBackupState, ctx: Context): number {
  const synchronous = managed?.synchronous;
  if (synchronous === undefined) return Infinity;
  const standbys = synchronous === "any" ? ctx.peers : [synchronous];
  return standbys.reduce((index, node) => Math.max(index, progress[node]!.match), 0);
}

function backedUp(state: PrimaryBackupState, { match, next }: Progress): number {
  return next - 1 !== match && triggersBug(state, "ack-before-backup") ? next - 1 : match;
}

/** With `unreachable: skip`, stops waiting for a silent backup until it replies again. */
function skipSilent(state: PrimaryBackupState, ctx: Context): void {
  if (state.options.unreachable === "block") return;
  for (const peer of ctx.peers) {
    const progress = state.progress[peer]!;
    const isSilent = ctx.localTime() - progress.heardUs > state.options.failoverTimeoutUs;
    if (isSilent === progress.isSkipped) continue;
    progress.isSkipped = isSilent;
    state.observed.hasSkipped = true;
    ctx.annotate("skip", `${isSilent ? "does not wait for" : "waits again for"} ${ctx.nameOf(peer)}`, peer);
  }
}

/**
 * Returns the time since the primary last heard from each backup, omitting backups that are already skipped. With
 * `unreachable: skip`, the primary skips a backup (stops waiting for its acknowledgments) once this time exceeds
 * `failoverTimeout`.
 */
export function skipCountdowns(state: PrimaryBackupState, localUs: number): Countdown[] {
  if (state.role !== "primary" || state.options.unreachable === "block") return [];
  return state.progress.flatMap(({ heardUs, isSkipped }) =>
    isSkipped ? [] : { name: "timeout for a silent backup", elapsedUs: localUs - heardUs },
  );
}
