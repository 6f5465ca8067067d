import {
  createAppendList,
  foldList,
  pushTo,
  truncate,
  valueAt,
  valuesOf,
  type AppendList,
} from "../../base/index.ts";
import {
  coveringSync,
  syncNext,
  type AppliedLog,
  type ClientRequest,
  type Context,
  type Durable,
  type Message,
  type NodeId,
  type SyncQueue,
} from "../../runtime/index.ts";
import { putRecords } from "../state-machine.ts";

/** An immutable log entry, shared by all nodes that hold it. */
export interface Entry {
  /** The epoch in which a primary or chain head created this entry. */
  readonly epoch: number;
  /** The state machine command, or null for the no-op that starts an epoch. */
  readonly command: ClientRequest | null;
  readonly client: NodeId;
  /** When the entry was created, in microseconds. Set only in a log that is archived. */
  readonly timeUs?: number;
}

/**
 * A command log backed by the disk. Indexes start at 1. Index 0 stands for the position before the first entry, and has
 * epoch 0.
 *
 * At most one fsync is in flight, and writes issued in the meantime are batched into the next. A message that depends
 * on a write waits in `outbox` until that write is durable.
 *
 * Truncating the log drops the messages in `outbox`, because they may refer to removed entries. An fsync that is
 * already in flight then makes only the entries before the truncation point durable.
 */
export interface DurableLog extends SyncQueue {
  readonly entries: AppendList<Entry>;
  /** The last durable index, in [0, lastIndex]. */
  durable: number;
  /** The last log index that the fsync in flight will make durable. */
  syncing: number;
  outbox: DeferredMessage[];
  /** The number of truncations so far, and the first index removed by the latest one. */
  truncations: number;
  truncatedFrom: number;
}

interface DeferredMessage {
  readonly sync: number;
  readonly to: NodeId;
  readonly message: Message;
}

const FILE = "log";

/** Loads the log from disk, or creates an empty one. */
export function createLog(disk?: Durable): DurableLog {
  const entries = (disk?.files[FILE] as AppendList<Entry> | undefined) ?? createAppendList<Entry>();
  const durable = entries.length;
  return {
    entries,
    durable,
    syncing: durable,
    issued: 0,
    completed: 0,
    isDirty: false,
    outbox: [],
    truncations: 0,
    truncatedFrom: 0,
  };
}

export function lastIndex({ entries }: DurableLog): number {
  return entries.length;
}

export function entryAt({ entries }: DurableLog, index: number): Entry | undefined {
  return valueAt(entries, index - 1);
}

/** Returns the epoch of the entry at `index`: 0 for index 0, and −1 past the end of the log. */
export function epochAt(log: DurableLog, index: number): number {
  return index === 0 ? 0 : (entryAt(log, index)?.epoch ?? -1);
}

/** Returns up to `count` entries, starting at `index`. */
export function entriesFrom({ entries }: DurableLog, index: number, count: number): readonly Entry[] {
  return valuesOf(entries, index - 1, index - 1 + count);
}

/** Returns the commands of all entries in order, with null for no-ops. */
export function commandsOf({ entries }: DurableLog): readonly (ClientRequest | null)[] {
  return valuesOf(entries).map(({ command }) => command);
}

/** Compacts the first `count` entries into their resulting state, in memory and on disk. */
export function compactLog(log: DurableLog, count: number, result: unknown, ctx: Context): void {
  foldList(log.entries, count, result);
  ctx.disk.compact(FILE, count, result);
}

export function append(log: DurableLog, entry: Entry, ctx: Context): void {
  pushTo(log.entries, entry);
  ctx.disk.append(FILE, entry);
  putRecords(entry.command, ctx);
  log.isDirty = true;
}

/** Appends entries whose effects the storage engine already has, such as those of a restored backup. */
export function loadEntries(log: DurableLog, entries: readonly Entry[], ctx: Context): void {
  for (const entry of entries) {
    pushTo(log.entries, entry);
    ctx.disk.append(FILE, entry);
  }
  log.isDirty = true;
}

/** Removes the entry at `index` and all that follow it. */
export function truncateFrom(log: DurableLog, index: number, ctx: Context): void {
  truncate(log.entries, index - 1);
  ctx.disk.truncate(FILE, index - 1);
  log.durable = Math.min(log.durable, index - 1);
  log.syncing = Math.min(log.syncing, index - 1);
  log.isDirty = true;
  dropDeferred(log);
  log.truncations++;
  log.truncatedFrom = index;
}

/** Drops the messages that wait for an fsync. A `Pong` stays, because it confirms only that the disk responds. */
export function dropDeferred(log: DurableLog): void {
  log.outbox = log.outbox.filter(({ message }) => message.kind === "Pong");
}

/** Writes a disk cell that the log's next fsync covers. */
export function writeCell(log: DurableLog, cell: string, value: unknown, ctx: Context): void {
  ctx.disk.write(cell, value);
  log.isDirty = true;
}

/** Sends a message once all writes so far are durable, or immediately if they already are. */
// `message` has the generic type `M` because TypeScript would reject an object literal with fields that `Message`
// lacks.
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters
export function sendDurably<M extends Message>(log: DurableLog, to: NodeId, message: M, ctx: Context): void {
  const sync = coveringSync(log);
  if (sync <= log.completed) ctx.send(to, message);
  else log.outbox.push({ sync, to, message });
}

/**
 * Starts an fsync if there are new writes. Only one fsync runs at a time, so if one is running, `onFlushed` starts the
 * next when it completes.
 */
export function flush(log: DurableLog, ctx: Context): void {
  if (syncNext(log, ctx)) log.syncing = lastIndex(log);
}

/** Handles a completed fsync and sends the messages that were waiting for it. */
export function onFlushed(log: DurableLog, sync: number, ctx: Context): void {
  log.completed = sync;
  log.durable = Math.max(log.durable, log.syncing);
  if (log.outbox.length > 0) {
    const ready = log.outbox.filter((deferred) => deferred.sync <= sync);
    log.outbox = log.outbox.filter((deferred) => deferred.sync > sync);
    for (const { to, message } of ready) ctx.send(to, message);
  }
  flush(log, ctx);
}

/**
 * Describes the first `length` entries for `Program.store.appliedLogs`. The epoch serves as each entry's version,
 * because two logs with the same epoch at an index are equal up to that index.
 */
export function appliedLog(log: DurableLog, length: number): AppliedLog {
  return { length, versionAt: (index) => epochAt(log, index + 1) };
}
