import type { Context, NodeId } from "../../runtime/index.ts";
import { epochAt, lastIndex, sendDurably } from "../replicated-log/log.ts";
import { triggersBug } from "../bug.ts";
import type { Takeover, TakeoverReply } from "./messages.ts";
import { adoptEpoch, becomeBackup, becomePrimary, noteRole } from "./roles.ts";
import { majorityOf, NOBODY, nextOwnEpoch, ownerOf, type PrimaryBackupState } from "./state.ts";
import { armTakeover } from "./timers.ts";

/**
 * A backup takes over. Without fencing it asks nobody but its own disk. With it, the number of its epoch is a fencing
 * token: it leads once a majority, itself among them, has promised to obey no earlier one, and none of them has an entry
 * that its log lacks. Whatever an earlier primary could acknowledge with a majority is then in this log.
 *
 * Until the others have promised, the candidate has not: one that cannot win has no effect on others.
 */
export function startTakeover(state: PrimaryBackupState, ctx: Context): void {
  state.observed.hasTakeover = true;
  state.role = "candidate";
  state.primary = NOBODY;
  state.asking = nextOwnEpoch(state);
  state.promises = [];
  noteRole(state, ctx);
  armTakeover(state, ctx);
  if (!state.options.fencing || majorityOf(state) === 1) {
    adoptEpoch(state, state.asking, ctx);
    return;
  }
  const last = lastIndex(state.log);
  const lastEpoch = epochAt(state.log, last);
  for (const peer of ctx.peers)
    ctx.send<Takeover>(peer, { kind: "Takeover", epoch: state.asking, lastIndex: last, lastEpoch });
}

/** Promises, once that is on disk; a node whose log has more does not, and goes on as before. */
export function onTakeover(state: PrimaryBackupState, from: NodeId, message: Takeover, ctx: Context): void {
  // Two backups that are promoted together would each withdraw for the other. The later epoch gets one attempt.
  if (state.promotion === "first" && message.epoch < state.asking) return;
  if (
    message.epoch < state.epoch ||
    (hasMore(state, message) && !triggersBug(state, "shorter-log-takes-over"))
  ) {
    ctx.send<TakeoverReply>(from, { kind: "TakeoverReply", epoch: state.epoch, granted: false });
    return;
  }
  if (message.epoch > state.epoch) {
    adoptEpoch(state, message.epoch, ctx);
    becomeBackup(state, NOBODY, ctx);
  }
  sendDurably<TakeoverReply>(
    state.log,
    from,
    { kind: "TakeoverReply", epoch: message.epoch, granted: true },
    ctx,
  );
}

/** This log ends in a later epoch, or in the same one and is longer. */
function hasMore({ log }: PrimaryBackupState, other: Takeover): boolean {
  const last = lastIndex(log);
  const epoch = epochAt(log, last);
  return epoch > other.lastEpoch || (epoch === other.lastEpoch && last > other.lastIndex);
}

export function onTakeoverReply(
  state: PrimaryBackupState,
  from: NodeId,
  { epoch, granted }: TakeoverReply,
  ctx: Context,
): void {
  if (!granted && epoch > state.epoch) {
    adoptEpoch(state, epoch, ctx);
    becomeBackup(state, NOBODY, ctx);
  }
  if (!isAsking(state)) return;
  if (!granted) ctx.note("refused", `${ctx.nameOf(from)} has entries that this log lacks`, state.asking);
  else if (epoch === state.asking && !state.promises.includes(from)) {
    state.promises.push(from);
    if (state.promises.length === majorityOf(state) - 1) adoptEpoch(state, epoch, ctx);
  }
}

function isAsking({ role, epoch, asking }: PrimaryBackupState): boolean {
  return role === "candidate" && epoch < asking;
}

/** The candidate has promised, too, and that is on its disk: no crash makes it lead this epoch twice. */
export function onEpochDurable(state: PrimaryBackupState, sync: number, ctx: Context): void {
  if (state.role === "candidate" && state.epoch === state.asking && sync >= state.epochSync)
    becomePrimary(state, ctx);
}

/**
 * Handles a silent primary, or a takeover without enough promises. With manual failover, only a promoted backup or a restarted
 * primary tries again.
 */
export function onFailoverTimeout(state: PrimaryBackupState, ctx: Context): void {
  if (state.promotion !== undefined) state.promotion = "retry";
  const wasPrimary = ownerOf(state.epoch, state.replicas) === state.self;
  if (
    state.role === "candidate" &&
    state.options.failover === "manual" &&
    !wasPrimary &&
    state.promotion === undefined
  )
    becomeBackup(state, NOBODY, ctx);
  else startTakeover(state, ctx);
}
