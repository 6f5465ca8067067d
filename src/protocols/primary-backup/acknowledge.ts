import type { Context, Countdown } from "../../runtime/index.ts";
import { entryAt, epochAt, lastIndex } from "../replicated-log/log.ts";
import { executeOnce, toResponse } from "../state-machines/sessions.ts";
import { triggersBug } from "../bug.ts";
import type { PrimaryBackupOptions } from "./options.ts";
import type { PrimaryBackupState, Progress } from "./state.ts";

/**
 * Acknowledges what enough disks have, the primary's own among them. Only through an entry of its own epoch: an earlier
 * one may be on many disks and still be overwritten by a log that ends later (Raft's Figure 8 holds here, too).
 */
export function acknowledge(state: PrimaryBackupState, ctx: Context): void {
  skipSilent(state, ctx);
  if (state.log.durable > 0) state.observed.hasLogEntry = true;
  const index = Math.min(state.log.durable, backedUpTo(state, ctx));
  if (index <= state.acknowledged || epochAt(state.log, index) !== state.epoch) return;
  if (ctx.traced) ctx.note("commit", `acknowledges ${index}`, index);
  carryOut(state, index, ctx);
}

/** Carries out entries in order, up to and with `index`; the node that appended them answers. */
export function carryOut(state: PrimaryBackupState, index: number, ctx: Context): void {
  while (state.acknowledged < index) {
    state.acknowledged++;
    const { epoch, command, client } = entryAt(state.log, state.acknowledged)!;
    if (command === null) continue;
    const answer = executeOnce(state.machine, command);
    if (state.role !== "primary" || epoch !== state.epoch || answer === undefined) continue;
    ctx.respond(client, { ...toResponse(command, answer), token: [epoch, state.acknowledged] });
  }
}

/** The number of backups that a write waits for. Sync: all; semi-sync: the number given, or enough for a majority with the primary. */
export function neededAcks({ options, replicas }: PrimaryBackupState): number {
  return acksOf(options, replicas.length);
}

/** The same before a run. */
export function acksOf({ mode, acks }: PrimaryBackupOptions, replicas: number): number {
  if (mode === "async") return 0;
  return mode === "sync" ? replicas - 1 : Math.min(replicas - 1, acks ?? Math.floor(replicas / 2));
}

/** The highest index that as many backups have as are waited for. */
function backedUpTo(state: PrimaryBackupState, ctx: Context): number {
  const heard = ctx.peers.map((peer) => state.progress[peer]!).filter(({ isSkipped }) => !isSkipped);
  const needed = Math.min(neededAcks(state), heard.length);
  if (needed === 0) return lastIndex(state.log);
  const backed = heard.map((progress) => backedUp(state, progress)).sort((a, b) => b - a);
  return backed[needed - 1]!;
}

function backedUp(state: PrimaryBackupState, { match, next }: Progress): number {
  return next - 1 !== match && triggersBug(state, "ack-before-backup") ? next - 1 : match;
}

/** A silent backup is not waited for until it answers again, if the options say so. */
function skipSilent(state: PrimaryBackupState, ctx: Context): void {
  if (state.options.unreachable === "block") return;
  for (const peer of ctx.peers) {
    const progress = state.progress[peer]!;
    const isSilent = ctx.localTime() - progress.heardUs > state.options.failoverTimeoutUs;
    if (isSilent === progress.isSkipped) continue;
    progress.isSkipped = isSilent;
    state.observed.hasSkipped = true;
    ctx.note("skip", `${isSilent ? "does not wait for" : "waits again for"} ${ctx.nameOf(peer)}`, peer);
  }
}

/** Returns for how long each backup that the primary would skip has been silent. */
export function skipCountdowns(state: PrimaryBackupState, localUs: number): Countdown[] {
  if (state.role !== "primary" || state.options.unreachable === "block") return [];
  return state.progress.flatMap(({ heardUs, isSkipped }) =>
    isSkipped ? [] : { name: "timeout for a silent backup", elapsedUs: localUs - heardUs },
  );
}
