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
import type { Distribution } from "../../kernel/index.ts";
import type { Durable } from "../program/program.ts";

/** The speed of a disk, and how lazily it writes. */
export interface DiskSpec {
  readonly fsyncLatency: Distribution;
  /** The interval at which it is written out, µs; at each sync unless given. */
  readonly flushIntervalUs?: number;
}

/**
 * A node's disk: cells that are overwritten and files that grow, each write durable only once a sync issued
 * after it has completed. Plain data.
 *
 * Left out: bandwidth, seeks, the page cache's reads, and writes that reach the platter without a sync.
 */
export interface DiskState {
  cells: PersistentMap<string, unknown>;
  files: Record<string, AppendList<unknown>>;
  /** Writes not yet durable, oldest first. */
  pending: DiskWrite[];
  /** Syncs under way, oldest first: how many pending writes each makes durable in all, counted from the run's start. */
  syncs: { token: number; upTo: number; isReal?: true }[];
  /** Writes issued since the start; pending[0] is number issued − pending.length. */
  issued: number;
  /** When the last sync in line completes, µs of virtual time. */
  busyUntilUs: number;
  /** Syncs may not complete before this, µs of virtual time: the disk stalls. */
  stalledUntilUs: number;
  /** When the latest stall began, µs of virtual time. */
  stalledSinceUs?: number;
  /** Id of the fault that set `stalledUntilUs`. */
  stalledBy?: number;
  /** While it lies, the disk acknowledges syncs and keeps nothing; a crash then loses `lied`. */
  lying: boolean;
  lied: DiskWrite[];
  /** Acknowledged writes that wait for the next periodic flush. They are newer than `lied`. */
  unflushed: DiskWrite[];
  /** For a disk with periodic flushes: the interval in which `unflushed` was acknowledged. */
  interval?: number;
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
    lying: false,
    lied: [],
    unflushed: [],
  };
}

/** Sets the disk's content before the run. */
export function format(disk: DiskState, content: Durable): void {
  disk.cells = new PersistentMap(Object.entries(content.cells));
  for (const file of Object.keys(content.files)) disk.files[file] = forkList(content.files[file]!);
}

export function issueWrite(disk: DiskState, write: DiskWrite): void {
  disk.pending.push(write);
  disk.issued++;
}

/** Puts a sync in line behind the others and returns the time at which it completes, µs. */
export function issueSync(
  disk: DiskState,
  token: number,
  isReal: boolean,
  nowUs: number,
  latencyUs: number,
): number {
  const startUs = Math.max(nowUs, disk.busyUntilUs, disk.stalledUntilUs);
  disk.busyUntilUs = startUs + latencyUs;
  const upTo = disk.issued;
  disk.syncs.push(isReal ? { token, upTo, isReal } : { token, upTo });
  return disk.busyUntilUs;
}

/**
 * The oldest sync completes: its writes become durable. Given an `interval`, the disk is written out between one interval and
 * the next only; a real sync then makes its cells durable at once.
 */
export function completeSync(disk: DiskState, interval?: number): void {
  const sync = disk.syncs.shift();
  if (interval !== undefined) writeOut(disk, interval);
  if (sync === undefined) return;
  const { pending } = disk;
  const count = sync.upTo - (disk.issued - pending.length);
  for (let index = 0; index < count; index++) {
    const write = pending[index]!;
    if (interval === undefined) persist(disk, write);
    else if (sync.isReal === true && write.do === "write") {
      persist(disk, write);
      // Otherwise, the next flush would overwrite the cell with an older value.
      disk.unflushed = disk.unflushed.filter((older) => older.do !== "write" || older.cell !== write.cell);
    } else disk.unflushed.push(write);
  }
  dropFirst(pending, count);
}

/** Flushes the writes that were acknowledged before the current interval. */
function writeOut(disk: DiskState, interval: number): void {
  if (disk.interval !== interval) {
    for (const write of disk.unflushed) persist(disk, write);
    disk.unflushed = [];
  }
  disk.interval = interval;
}

/** Makes a write durable. During a `disk-lose` fault, the write becomes durable only when the fault ends. */
function persist(disk: DiskState, write: DiskWrite): void {
  if (disk.lying) disk.lied.push(write);
  else applyWrite(disk, write);
}

/** Starts a `disk-lose` fault. Flushes that were already due are not affected. */
export function beginLie(disk: DiskState, interval?: number): void {
  if (interval !== undefined) writeOut(disk, interval);
  disk.lying = true;
}

/** The disk stops lying: the writes that it pretended to persist become durable. `unflushed` still waits for its flush. */
export function endLie(disk: DiskState): void {
  for (const write of disk.lied) applyWrite(disk, write);
  disk.lied = [];
  disk.lying = false;
}

/** Power is lost: whatever is not durable is gone. Returns true if that includes writes that the disk only pretended to persist. */
export function loseUnsynced(disk: DiskState, interval?: number): boolean {
  if (interval !== undefined) writeOut(disk, interval);
  const hasLied = disk.lied.length > 0;
  disk.pending = [];
  disk.syncs = [];
  disk.lied = [];
  disk.unflushed = [];
  disk.busyUntilUs = 0;
  return hasLied;
}

/** The content that a restart reads. The program may keep and change it: the disk does not see that. */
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
