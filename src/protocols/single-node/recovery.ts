/** The store's part in backups and restores. The program `backup` decides what to copy and when. */
import { clone, forkList, valuesOf } from "../../base/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { haveSamePrefix } from "../backup/catalog.ts";
import type { Backup, BackupMessage, LogPrefix, Restore, StartBackup } from "../backup/messages.ts";
import {
  append,
  epochAt,
  flush,
  lastIndex,
  loadEntries,
  truncateFrom,
  writeCell,
} from "../replicated-log/log.ts";
import { replay } from "../replicated-log/replication.ts";
import { createSessionStore } from "../state-machine.ts";
import type { SingleNodeState } from "./single-node.ts";

export const ROLE_CELL = "role";

/** A `standby` has data from a backup, but serves no requests. An `offline` node has no usable data. */
export type Role = "primary" | "spare" | "standby" | "offline";

/** A backup in progress. It is complete once the disk has been read and the transfer time has passed. */
export interface Copy {
  readonly to: NodeId;
  readonly backup: Backup;
  waits: number;
}

/** The latest `Restore`. While `syncing`, its data has been written, but is not yet durable. */
export interface Load {
  readonly from: NodeId;
  readonly message: Restore;
  /** When the transfer ends, on the monotonic clock. */
  readonly endUs: number;
  status: "transferring" | "transferred" | "syncing" | "done";
}

export function termOf({ log }: SingleNodeState): number {
  return epochAt(log, lastIndex(log));
}

export function onBackupMessage(
  state: SingleNodeState,
  from: NodeId,
  message: BackupMessage,
  ctx: Context,
): void {
  if (message.kind === "Restore") onRestore(state, from, message, ctx);
  else if (state.role !== "primary") return;
  else if (message.kind === "FetchLog")
    ctx.send<BackupMessage>(from, { kind: "Segment", log: committedLog(state) });
  else if (message.kind === "StartBackup" && state.copy === undefined) startCopy(state, from, message, ctx);
}

function committedLog({ log, applied }: SingleNodeState): LogPrefix {
  return { entries: forkList(log.entries), length: applied };
}

function startCopy(
  state: SingleNodeState,
  to: NodeId,
  { since, bytesPerUs }: StartBackup,
  ctx: Context,
): void {
  const log = committedLog(state);
  const changes = since === undefined ? [] : valuesOf(log.entries, since, log.length);
  const keys = [...new Set(changes.flatMap(({ command }) => command?.key ?? []))];
  const { recordBytes, storedBytes = state.machine.store.size * recordBytes } = ctx.disk.usage();
  const isFull = since === undefined;
  const bytes = isFull ? storedBytes : keys.length * recordBytes;
  const startedUs = ctx.monotonicTime();
  const backup = {
    kind: "Backup",
    isFull,
    log,
    contents: clone(state.machine.store),
    bytes,
    startedUs,
    whyUnsupported: whyUnsupported(state),
  } as const;
  const id = ++state.copies;
  state.copy = { to, backup, waits: 2 };
  ctx.setTimer("transfer", Math.ceil(bytes / bytesPerUs), id);
  ctx.afterRead(keys, isFull ? "full-scan" : "index", true).setTimer("read", 0, id);
}

export function onCopyTimer(state: SingleNodeState, id: number, ctx: Context): void {
  const { copy } = state;
  if (copy === undefined || id !== state.copies || --copy.waits > 0) return;
  ctx.send(copy.to, copy.backup);
  state.copy = undefined;
}

/** Returns the reason why the model cannot replace a node's data, if there is one. */
export function whyUnsupported({ publisher, window }: SingleNodeState): string | undefined {
  return (publisher ?? window) && "a store with `cdc` or `idempotency` cannot be destroyed or restored";
}

/** Erases the node's data, as if its disk had been replaced. */
export function destroy(state: SingleNodeState, ctx: Context): void {
  setRole(state, "offline", ctx);
  truncateFrom(state.log, 1, ctx);
  state.machine = createSessionStore();
  state.applied = 0;
  state.copy = state.load = undefined;
  ctx.cancelTimer("load");
  flush(state.log, ctx);
}

function onRestore(state: SingleNodeState, from: NodeId, message: Restore, ctx: Context): void {
  const { load, role } = state;
  const { id, log, baseLength, baseUs, replayBytesPerUs, epoch } = message;
  // After a restart, the term shows whether this restore has been done. A primary never becomes a standby.
  const isDone = role === "primary" && (epoch ?? 0) <= termOf(state);
  if (isDone || (id === load?.message.id && load.status === "done"))
    return ctx.send<BackupMessage>(from, { kind: "RestoreReply", id, status: "done" });
  if (id === load?.message.id && load.status === "transferred") install(state, load, ctx);
  if (id <= (load?.message.id ?? 0)) return;
  // A standby's load in progress continues, and the new one starts where it ends.
  const ongoing = load?.status === "done" || load?.message.epoch !== undefined ? undefined : load;
  const own = ongoing?.message.log ?? { entries: state.log.entries, length: lastIndex(state.log) };
  const hasBase =
    (role === "standby" || ongoing !== undefined) &&
    haveSamePrefix(own, log, own.length) &&
    (replayBytesPerUs !== undefined || own.length >= baseLength);
  if (!hasBase) destroy(state, ctx);
  const replayBytes = (log.length - (hasBase ? own.length : baseLength)) * ctx.disk.usage().recordBytes;
  const nowUs = ctx.monotonicTime();
  const startUs = hasBase ? Math.max(nowUs, ongoing?.endUs ?? 0) : nowUs + baseUs;
  const endUs = startUs + Math.ceil(replayBytes / (replayBytesPerUs ?? Infinity));
  state.load = { from, message, endUs, status: "transferring" };
  ctx.setTimer("load", endUs - nowUs);
}

export function onLoadTimer({ load }: SingleNodeState, ctx: Context): void {
  load!.status = "transferred";
  ctx.send<BackupMessage>(load!.from, { kind: "RestoreReply", id: load!.message.id, status: "transferred" });
}

function install(state: SingleNodeState, load: Load, ctx: Context): void {
  const { log } = state;
  const { log: restored, baseLength, epoch } = load.message;
  const isEmpty = lastIndex(log) === 0;
  if (isEmpty) loadEntries(log, valuesOf(restored.entries, 0, baseLength), ctx);
  for (const entry of valuesOf(restored.entries, lastIndex(log), restored.length)) append(log, entry, ctx);
  // An empty entry starts the new timeline.
  if (epoch !== undefined)
    append(log, { epoch, command: null, client: ctx.self, timeUs: ctx.monotonicTime() }, ctx);
  state.applied = lastIndex(log);
  state.machine = replay(log, state.applied);
  load.status = "syncing";
  writeCell(log, ROLE_CELL, epoch === undefined ? "standby" : "primary", ctx);
  flush(log, ctx);
}

/** Ends a restore once its data is durable. */
export function finishLoad(state: SingleNodeState, ctx: Context): void {
  const { load, log } = state;
  if (load?.status !== "syncing" || log.isDirty || log.issued > log.completed) return;
  load.status = "done";
  const role = load.message.epoch === undefined ? "standby" : "primary";
  if (role !== state.role) ctx.annotate("role", (state.role = role), termOf(state));
  ctx.send<BackupMessage>(load.from, { kind: "RestoreReply", id: load.message.id, status: "done" });
}

function setRole(state: SingleNodeState, role: Role, ctx: Context): void {
  if (role !== state.role) ctx.annotate("role", (state.role = role), termOf(state));
  writeCell(state.log, ROLE_CELL, role, ctx);
}
