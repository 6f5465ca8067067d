import { clone, sortedKeys } from "../../base/index.ts";
import { completeSync, createDisk, loseUnsynced, type DiskState } from "../../runtime/index.ts";
import { valueKey } from "./value-key.ts";

/** A snapshot of everything that determines a node's next step, without times. It is plain data. */
export interface NodeImage {
  isUp: boolean;
  /** The program state, or undefined while the node is down. */
  state: unknown;
  disk: DiskState;
  /** Armed timers, by name and key. */
  timers: ArmedTimer[];
}

export interface ArmedTimer {
  readonly name: string;
  readonly key: number;
}

export function createImage(): NodeImage {
  return { isUp: true, state: undefined, disk: createDisk(), timers: [] };
}

/**
 * Returns a key that is equal for two snapshots of a node if and only if they are equivalent. The key omits two fields
 * of the program state: `options`, which never changes, and `observed`, which does not affect behavior.
 */
export function imageKey({ isUp, state, disk, timers }: NodeImage): string {
  if (!isUp) return `down ${diskKey(disk)}`;
  let text = "";
  for (const { name, key } of timers) text += `${name} ${key},`;
  const record = state as Readonly<Record<string, unknown>>;
  for (const name of sortedKeys(record))
    if (name !== "options" && name !== "observed") text += `${name}:${valueKey(record[name])},`;
  return text + diskKey(disk);
}

/** Returns a key for the disk's contents and pending writes. Without disk faults, nothing else matters. */
function diskKey({ cells, files, pending, syncs }: DiskState): string {
  const waiting = pending.length + syncs.length === 0 ? "" : valueKey([pending, syncs]);
  return `${valueKey(cells)}${valueKey(files)}${waiting}`;
}

export function copyImage({ isUp, state, disk, timers }: NodeImage): NodeImage {
  return { isUp, state: clone(state), disk: clone(disk), timers: timers.slice() };
}

export function crashImage(image: NodeImage): void {
  image.isUp = false;
  image.state = undefined;
  image.timers = [];
  loseUnsynced(image.disk);
  renumberWrites(image.disk);
}

/** Completes the oldest fsync and returns its token. */
export function completeOldest(disk: DiskState): number {
  const { token } = disk.syncs[0]!;
  completeSync(disk);
  renumberWrites(disk);
  return token;
}

/** Renumbers pending writes from 1, so that the number of earlier writes does not distinguish states. */
function renumberWrites(disk: DiskState): void {
  const done = disk.issued - disk.pending.length;
  if (done === 0) return;
  disk.issued -= done;
  for (const sync of disk.syncs) sync.upTo -= done;
}
