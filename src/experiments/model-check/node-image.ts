import { clone, sortedKeys } from "../../base/index.ts";
import { completeSync, createDisk, loseUnsynced, type DiskState } from "../../runtime/index.ts";
import { valueKey } from "./value-key.ts";

/** A node as an exploration keeps it: everything that decides what it does next, without times. Plain data. */
export interface NodeImage {
  isUp: boolean;
  /** The program's; undefined while the node is down. */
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
 * A text that two images of one node share exactly when they are equal. A program's options stand in its state and never
 * change, and no behavior depends on what it has `observed`, so both are left out.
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

/** Without a fault a disk is no more than what it holds and what is on its way to it. */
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
  forgetCounts(image.disk);
}

/** The oldest sync completes; its token. */
export function completeOldest(disk: DiskState): number {
  const { token } = disk.syncs[0]!;
  completeSync(disk);
  forgetCounts(disk);
  return token;
}

/** Numbers the waiting writes from 1: how many there were before makes no difference. */
function forgetCounts(disk: DiskState): void {
  const done = disk.issued - disk.pending.length;
  if (done === 0) return;
  disk.issued -= done;
  for (const sync of disk.syncs) sync.upTo -= done;
}
