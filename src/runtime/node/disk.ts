import {
  createAppendList,
  dropFirst,
  forkList,
  PersistentMap,
  pushTo,
  recordOf,
  truncate,
  type AppendList,
} from "../../base/index.ts";
import { sampleUs, type Distribution, type RandomStream } from "../../kernel/index.ts";
import type { Durable } from "../program/program.ts";
import type { Cluster } from "../cluster.ts";
import { EventKind } from "../event-kind.ts";
import type { Device, DeviceQueue } from "./device.ts";
import type { Node } from "./node.ts";
import { removeSlot } from "./timers.ts";
import { markUsed } from "../faults/unused-faults.ts";

/**
 * The end of a stall without a duration, in microseconds: about 35 years. It is finite so that a sync that is scheduled
 * after it keeps its latency if the stall is healed.
 */
export const ENDLESS_STALL_US = 1_100_000_000_000_000;

/** The speed and flush policy of a disk. */
export interface DiskSpec {
  readonly fsyncLatency: Distribution;
  /**
   * If set, a sync only acknowledges writes. They become durable at the next periodic flush, which occurs at this
   * interval, in microseconds. If omitted, every sync makes its writes durable.
   */
  readonly flushIntervalUs?: number;
  /** Set if the disk has a storage engine or one of the limits below. Without it, only syncs take time. */
  readonly device?: Device;
  /** Operations per second and bytes per microsecond. Default: unlimited. */
  readonly iops?: number | undefined;
  readonly bytesPerUs?: number | undefined;
  readonly readLatency?: Distribution | undefined;
}

/**
 * A node's disk, as plain data. It holds cells (named values that each write replaces) and append-only files. A write
 * is durable only once a sync issued after it has completed.
 *
 * The model omits writes that reach the disk without a sync.
 */
export interface DiskState {
  cells: PersistentMap<string, unknown>;
  files: Record<string, AppendList<unknown>>;
  /** Writes not yet durable, oldest first. */
  pending: DiskWrite[];
  /**
   * Syncs in flight, oldest first. `upTo` is the number of writes since the start of the run that are durable once the
   * sync completes.
   */
  syncs: { token: number; upTo: number; isForced?: true }[];
  /** The number of writes issued since the start of the run. `pending[0]` is write number `issued - pending.length`. */
  issued: number;
  /** The virtual time at which the last queued sync completes, in microseconds. */
  busyUntilUs: number;
  /** The virtual time at which the disk stall ends, in microseconds. No sync completes before it. */
  stalledUntilUs: number;
  /** When the latest stall began, µs of virtual time. */
  stalledSinceUs?: number;
  /** The ID of the fault that set `stalledUntilUs`. */
  stalledBy?: number;
  /**
   * Whether the disk acknowledges syncs without persisting their writes (a `disk-lose-writes` fault). These writes
   * collect in `falselyAcknowledged`, and a crash loses them.
   */
  isLosingWrites: boolean;
  falselyAcknowledged: DiskWrite[];
  /**
   * Writes that a sync has acknowledged, but that become durable only at the next periodic flush. They are all newer
   * than the writes in `falselyAcknowledged`.
   */
  unflushed: DiskWrite[];
  /**
   * For a disk with periodic flushes: the index of the flush interval in which the writes in `unflushed` were
   * acknowledged.
   */
  interval?: number;
  /** The state of the disk's `Device`, once it has been used. */
  queue?: DeviceQueue;
}

export type DiskWrite =
  | { readonly do: "write"; readonly cell: string; readonly value: unknown }
  | { readonly do: "append"; readonly file: string; readonly value: unknown }
  | { readonly do: "truncate"; readonly file: string; readonly length: number };

export function createDisk(): DiskState {
  return {
    cells: new PersistentMap(),
    files: {},
    pending: [],
    syncs: [],
    issued: 0,
    busyUntilUs: 0,
    stalledUntilUs: 0,
    isLosingWrites: false,
    falselyAcknowledged: [],
    unflushed: [],
  };
}

/** Sets the disk's initial content before the run. */
export function format(disk: DiskState, content: Durable): void {
  disk.cells = new PersistentMap(Object.entries(content.cells));
  for (const file of Object.keys(content.files)) disk.files[file] = forkList(content.files[file]!);
}

export function issueWrite(disk: DiskState, write: DiskWrite): void {
  disk.pending.push(write);
  disk.issued++;
}

/**
 * Returns when a disk will have completed its work, in microseconds. The end of a write stall is not known, so its
 * writes are assumed to need as long as they have waited.
 */
export function diskBusyUntilUs(disk: DiskState | undefined, nowUs: number): number {
  if (disk?.queue === undefined) return disk?.busyUntilUs ?? 0;
  const { freeUs, waitingSinceUs = Infinity } = disk.queue;
  return Math.max(disk.busyUntilUs, Math.ceil(freeUs), 2 * nowUs + 1 - waitingSinceUs);
}

/**
 * Returns the time until a busy disk has completed its work, in microseconds. A stall without an end has no remaining
 * time, so its elapsed time is counted instead, and the backlog grows.
 */
export function diskBacklogUs(disk: DiskState, nowUs: number): number {
  const { stalledUntilUs, stalledSinceUs } = disk;
  const busyUntilUs = diskBusyUntilUs(disk, nowUs);
  return stalledUntilUs === ENDLESS_STALL_US && busyUntilUs >= stalledUntilUs
    ? busyUntilUs - stalledUntilUs + nowUs - stalledSinceUs!
    : busyUntilUs - nowUs;
}

/** Queues a sync of all writes so far behind the others. */
export function issueSync(disk: DiskState, token: number, isForced: boolean): void {
  const upTo = disk.issued;
  disk.syncs.push(isForced ? { token, upTo, isForced } : { token, upTo });
}

/**
 * Completes the oldest sync in flight and makes its writes durable.
 *
 * On a disk with periodic flushes, the writes become durable only at the next flush. The exception is a forced sync
 * (`isForced`), which is a sync for which the program specified the latency. It persists named values (cells)
 * immediately, while changes to files still wait for the flush.
 *
 * @param interval - The number of the current flush period, which increases by 1 at each periodic flush. Undefined for
 *   a disk without periodic flushes.
 */
export function completeSync(disk: DiskState, interval?: number): void {
  const completed = disk.syncs.shift();
  if (interval !== undefined) flushIfDue(disk, interval);
  if (completed === undefined) return;
  const { pending } = disk;
  const count = completed.upTo - (disk.issued - pending.length);
  for (let index = 0; index < count; index++) {
    const write = pending[index]!;
    if (interval === undefined) persist(disk, write);
    else if (completed.isForced === true && write.do === "write") {
      persist(disk, write);
      // Discard older unflushed writes of this cell. Otherwise, the next flush would overwrite the cell with an older
      // value.
      disk.unflushed = disk.unflushed.filter((older) => older.do !== "write" || older.cell !== write.cell);
    } else disk.unflushed.push(write);
  }
  dropFirst(pending, count);
}

/**
 * Performs the periodic flush if one is due. `interval` is the index of the current period between two flushes. Writes
 * that were acknowledged in an earlier period are persisted.
 */
function flushIfDue(disk: DiskState, interval: number): void {
  if (disk.interval !== interval) {
    for (const write of disk.unflushed) persist(disk, write);
    disk.unflushed = [];
  }
  disk.interval = interval;
}

/** Makes a write durable. During a `disk-lose-writes` fault, the write becomes durable only when the fault ends. */
function persist(disk: DiskState, write: DiskWrite): void {
  if (disk.isLosingWrites) disk.falselyAcknowledged.push(write);
  else applyWrite(disk, write);
}

/** Starts a `disk-lose-writes` fault. Flushes that were already due are not affected. */
export function startLosingWrites(disk: DiskState, interval?: number): void {
  if (interval !== undefined) flushIfDue(disk, interval);
  disk.isLosingWrites = true;
}

/**
 * Ends a `disk-lose-writes` fault. The writes that the disk falsely acknowledged become durable. Writes that are
 * waiting for the next periodic flush are not affected.
 */
export function stopLosingWrites(disk: DiskState): void {
  for (const write of disk.falselyAcknowledged) applyWrite(disk, write);
  disk.falselyAcknowledged = [];
  disk.isLosingWrites = false;
}

/**
 * Simulates a power loss by discarding all writes that are not durable. Returns true if any of them were lost because
 * of a `disk-lose-writes` fault, during which the disk acknowledges syncs without persisting the data.
 */
export function loseUnsynced(disk: DiskState, interval?: number): boolean {
  if (interval !== undefined) flushIfDue(disk, interval);
  const hasLostWrites = disk.falselyAcknowledged.length > 0;
  disk.pending = [];
  disk.syncs = [];
  disk.falselyAcknowledged = [];
  disk.unflushed = [];
  disk.busyUntilUs = 0;
  return hasLostWrites;
}

/** Returns the content that a restart reads. The program may retain and modify it without affecting the disk. */
export function readDurable(disk: DiskState): Durable {
  const files: Record<string, AppendList<unknown>> = {};
  for (const file of Object.keys(disk.files)) files[file] = forkList(disk.files[file]!);
  return { cells: recordOf(disk.cells), files };
}

function applyWrite(disk: DiskState, write: DiskWrite): void {
  switch (write.do) {
    case "write":
      disk.cells.set(write.cell, write.value);
      return;
    case "append":
      pushTo(fileOf(disk, write.file), write.value);
      return;
    case "truncate":
      truncate(fileOf(disk, write.file), write.length);
  }
}

function fileOf(disk: DiskState, file: string): AppendList<unknown> {
  return (disk.files[file] ??= createAppendList());
}

/** Issues a sync of a node's disk. `latency` overrides the disk's `fsyncLatency`. */
export function sync(cluster: Cluster, node: Node, token: number, latency?: Distribution): void {
  const { fsyncLatency: defaultLatency, flushIntervalUs } = diskOf(cluster, node);
  const latencyUs = slowedUs(
    cluster,
    node,
    sampleUs(latency ?? defaultLatency, diskStreamOf(cluster, node)),
    true,
  );
  if (cluster.nowUs < node.disk.stalledUntilUs) cluster.recorder.unusedFaults.delete(node.disk.stalledBy!);
  issueSync(node.disk, token, flushIntervalUs !== undefined && latency !== undefined);
  if (node.device === undefined) scheduleSyncAfter(cluster, node, cluster.nowUs, token, latencyUs);
  else node.device.sync(cluster, node, token, latencyUs);
}

/** Schedules the end of a sync that can start at `readyUs`, once the earlier syncs have ended. */
export function scheduleSyncAfter(
  cluster: Cluster,
  node: Node,
  readyUs: number,
  token: number,
  latencyUs: number,
): void {
  const { disk } = node;
  disk.busyUntilUs = Math.max(readyUs, disk.busyUntilUs, disk.stalledUntilUs) + latencyUs;
  scheduleSync(cluster, node, disk.busyUntilUs, token, cluster.kernel.current);
}

export function diskStreamOf({ kernel }: Cluster, node: Node): RandomStream {
  return (node.diskStream ??= kernel.streams.get(`disk:${node.name}`));
}

/**
 * For a disk that persists writes only at periodic flushes, returns the index of the current period between two
 * flushes. The flushes of different replicas are staggered. Returns undefined for a disk on which every sync persists
 * its writes.
 */
export function flushInterval(cluster: Cluster, node: Node): number | undefined {
  const { flushIntervalUs } = diskOf(cluster, node);
  if (flushIntervalUs === undefined) return undefined;
  const { index, replicas } = node.context;
  const intervalAt = (timeUs: number): number =>
    Math.floor(timeUs / flushIntervalUs + index / replicas.length);
  const { stalledSinceUs, stalledUntilUs, stalledBy, unflushed } = node.disk;
  const current = intervalAt(cluster.nowUs);
  if (cluster.nowUs >= stalledUntilUs) return current;
  // Writes are flushed when the returned index changes. A stalled disk must not flush, so keep returning the index that
  // was current when the stall began.
  const stalled = intervalAt(stalledSinceUs!);
  if (stalled !== current && node.disk.interval === stalled && unflushed.length > 0)
    cluster.recorder.unusedFaults.delete(stalledBy!);
  return stalled;
}

export function diskOf({ spec }: Cluster, node: Node): DiskSpec {
  return node.spec.disk ?? spec.disk;
}

/**
 * Applies the active `disk-stall` faults, so that syncs in flight and new syncs complete only after the last of them.
 * If a `heal` has ended them early, the syncs in flight move up.
 */
export function updateStall(cluster: Cluster, node: Node): void {
  const { queue } = cluster.kernel;
  const { disk } = node;
  let last = { id: -1, untilUs: queue.nowUs };
  for (const outage of node.outages)
    if (outage.kind === "stall" && outage.untilUs > last.untilUs) last = outage;
  const shiftUs = last.untilUs - Math.max(queue.nowUs, disk.stalledUntilUs);
  if (shiftUs === 0) return;
  if (queue.nowUs >= disk.stalledUntilUs) disk.stalledSinceUs = queue.nowUs;
  disk.stalledUntilUs = last.untilUs;
  disk.stalledBy = last.id;
  if (disk.busyUntilUs > queue.nowUs) disk.busyUntilUs += shiftUs;
  node.device?.onStall(cluster, node, shiftUs);
  // Select only syncs that the disk is still working on. A completed sync that is waiting for the CPU has flags set in
  // its `kind`, so it does not match.
  const inFlight = node.syncSlots.filter((slot) => queue.kind[slot] === EventKind.disk);
  if (inFlight.length > 0) cluster.recorder.unusedFaults.delete(last.id);
  inFlight.sort((a, b) => queue.time[a]! - queue.time[b]! || queue.sequence[a]! - queue.sequence[b]!);
  for (const slot of inFlight) {
    const dueUs = queue.time[slot]! + shiftUs;
    scheduleSync(cluster, node, dueUs, queue.extra[slot]!, queue.cause[slot]!);
    removeSlot(node.syncSlots, slot);
    queue.cancel(slot);
    disk.busyUntilUs = Math.max(disk.busyUntilUs, dueUs);
  }
}

function scheduleSync(cluster: Cluster, node: Node, doneUs: number, token: number, cause: number): void {
  const { queue } = cluster.kernel;
  const slot = queue.schedule(doneUs, EventKind.disk, node.id, node.id, 0, token, cause, undefined);
  node.syncSlots.push(slot);
}

/**
 * Applies the active `disk-slow` faults to a time in microseconds. Their added delay applies only to a latency, which is
 * also rounded, and not to the time that an operation occupies the disk.
 */
export function slowedUs(cluster: Cluster, node: Node, timeUs: number, isLatency: boolean): number {
  let factor = 1;
  let addUs = 0;
  for (const outage of node.outages) {
    if (outage.kind !== "slow-disk") continue;
    factor *= outage.factor;
    addUs += outage.addUs;
  }
  const slowed = isLatency ? Math.round(timeUs * factor) + addUs : timeUs * factor;
  if (slowed !== timeUs) markUsed(cluster, node, "slow-disk");
  return slowed;
}
