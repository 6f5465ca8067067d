import type { Context, Durable } from "../../runtime/index.ts";
import { createLog, epochAt, flush, lastIndex, type DurableLog } from "../replicated-log/log.ts";
import { createSessionStore } from "../state-machines/sessions.ts";
import type { PrimaryBackupOptions } from "./options.ts";
import { becomeBackup, EPOCH_CELL, lead, noteRole } from "./roles.ts";
import { NO_NODE, ownerOf, type PrimaryBackupState } from "./state.ts";
import { armTakeover } from "./timers.ts";

/**
 * Creates the initial state. Every node knows the initial primary. The first epoch number is that primary's one-based
 * position among the replicas.
 */
export function start(options: PrimaryBackupOptions, ctx: Context): PrimaryBackupState {
  const state = createState(options, createLog(), firstEpoch(options, ctx), ctx);
  if (ownerOf(state.epoch, ctx.replicas) === ctx.self) lead(state, ctx);
  else {
    noteRole(state, ctx);
    becomeBackup(state, ownerOf(state.epoch, ctx.replicas), ctx);
  }
  return state;
}

/**
 * Restores a node as a backup after a crash. A former primary cannot resume its old epoch, because its backups may have
 * entries that it lost. It waits longer than any other node and then takes over in a new epoch.
 */
export function restart(durable: Durable, ctx: Context, options: PrimaryBackupOptions): PrimaryBackupState {
  const log = createLog(durable);
  const stored = (durable.cells[EPOCH_CELL] as number | undefined) ?? firstEpoch(options, ctx);
  const state = createState(options, log, Math.max(stored, epochAt(log, lastIndex(log))), ctx);
  noteRole(state, ctx);
  becomeBackup(state, NO_NODE, ctx);
  if (ownerOf(state.epoch, ctx.replicas) === ctx.self) armTakeover(state, ctx);
  flush(log, ctx);
  return state;
}

function firstEpoch({ initialPrimary }: PrimaryBackupOptions, ctx: Context): number {
  const position = ctx.replicas.findIndex((node) => ctx.nameOf(node) === initialPrimary);
  return Math.max(0, position) + 1;
}

function createState(
  options: PrimaryBackupOptions,
  log: DurableLog,
  epoch: number,
  ctx: Context,
): PrimaryBackupState {
  return {
    options,
    self: ctx.self,
    observed: {},
    replicas: ctx.replicas,
    role: "backup",
    epoch,
    epochSync: 0,
    primary: NO_NODE,
    log,
    acknowledged: 0,
    machine: createSessionStore(),
    requestedEpoch: 0,
    promises: [],
    progress: [],
    round: 0,
    firstIndex: 0,
    waitingReads: [],
  };
}
