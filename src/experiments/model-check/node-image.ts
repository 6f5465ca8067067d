import { clone, isAppendList, isDenseMap, isPersistentMap, sortedKeys, valuesOf } from "../../base/index.ts";
import { completeSync, createDisk, loseUnsynced, type DiskState } from "../../runtime/index.ts";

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
 * Returns a key for deduplicating snapshots of a node. Two snapshots have the same key if and only if they have the
 * same program state, armed timers, disk contents and pending writes. The key omits two fields of the program state:
 * `options`, which never changes, and `observed`, which does not affect behavior.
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

/**
 * Returns a key for the disk's contents and pending writes. The model checker injects no disk faults, so the other
 * fields of `DiskState` cannot affect a node's behavior.
 */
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

/**
 * Returns a key that is equal for two plain values if and only if they are equal. Insertion order in objects, maps and
 * sets is ignored, so the order in which a node learned things does not distinguish its states.
 */
export function valueKey(value: unknown): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
    case "boolean":
    case "undefined":
      return String(value);
    default:
      return value === null ? "null" : keyOfObject(value as object);
  }
}

function keyOfObject(value: object): string {
  if (Array.isArray(value)) return keyOfList(value);
  if (isAppendList(value)) return keyOfList(valuesOf(value));
  if (value instanceof Set) return `S${Array.from(value, valueKey).sort().join(",")}}`;
  if (value instanceof Map || isPersistentMap(value) || isDenseMap(value)) {
    const entries = Array.from(value as Iterable<readonly [unknown, unknown]>, keyOfEntry);
    return `M${entries.sort().join(",")}}`;
  }
  if (ArrayBuffer.isView(value)) return keyOfList(Array.from(value as Uint8Array));
  let text = "{";
  for (const name of sortedKeys(value)) {
    const child = (value as Record<string, unknown>)[name];
    if (child !== undefined) text += `${name}:${valueKey(child)},`;
  }
  return `${text}}`;
}

function keyOfList(values: readonly unknown[]): string {
  let text = "[";
  for (let index = 0; index < values.length; index++) text += `${valueKey(values[index])},`;
  return `${text}]`;
}

function keyOfEntry([key, child]: readonly [unknown, unknown]): string {
  return `${valueKey(key)}=${valueKey(child)}`;
}
