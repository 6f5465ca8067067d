import { PersistentMap, pluralize } from "../../base/index.ts";
import { coveringSync, syncNext, type Context, type NodeId, type Value } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { mergeWith, newestOf, noteConflict, valueOf, type Copy, type Version } from "./copies.ts";
import type { Acknowledgment, KeyedCopy } from "./messages.ts";
import { updateTrees } from "./merkle-tree.ts";
import type { QuorumState, Storage } from "./state.ts";
import { armHandoff, armTombstone } from "./timers.ts";
import { isHome } from "./placement.ts";
import { ownsKey } from "./ring.ts";

/**
 * Names and name prefixes of the values that a node stores on disk: its restart count, its view of the ring, its copy of each key that it
 * replicates, and each hint that it holds for another node.
 */
export const INCARNATION_CELL = "incarnation";
export const RING_CELL = "ring";
const COPY_CELL = "copy ";
export const HINT_CELL = "hint ";

export function createStorage(): Storage {
  return { issued: 0, completed: 0, isDirty: false, outbox: [] };
}

/** Merges `copy` into this node's own copy of the key. */
export function storeCopy(state: QuorumState, key: string, copy: Copy, ctx: Context, isRepair = false): void {
  const { copies, options } = state;
  const held = copies.get(key);
  const newest = mergeWith(held, copy, options.conflicts === "siblings")!;
  const isByArrival = newest !== copy && copy.seen.length === 0 && triggersBug(state, "newest-by-arrival");
  const merged = isByArrival ? copy : newest;
  observe(state, copy);
  if (held !== undefined && options.conflicts === "lww")
    noteLoser(held, copy, merged, { key, isRepair }, ctx);
  if (merged === held) return;
  copies.set(key, merged);
  updateTrees(state, key, held, merged);
  state.changedKey = key;
  writeCell(state, COPY_CELL + key, merged, ctx);
  ctx.disk.put(key);
  armTombstone(state, key, merged, ctx);
  if (merged.seen.length > 0) noteConflict(held, copy, key, merged, ctx);
}

/**
 * Removes a key as if it had never been written. No fsync is needed, because a tombstone that reappears after a crash
 * is purged again.
 */
export function dropCopy(state: QuorumState, key: string, ctx: Context): void {
  const held = state.copies.get(key);
  state.copies.delete(key);
  updateTrees(state, key, held, undefined);
  state.changedKey = key;
  writeCell(state, COPY_CELL + key, null, ctx);
}

/**
 * Records in the trace that last-write-wins discarded a write. There are two cases:
 * - The incoming write loses to the stored one. This is always recorded.
 * - The stored write loses. This is normal when a client overwrites a key, so it is recorded only during a repair. If
 *   clocks disagree, a repair can replace the newer write with an older one that has a higher timestamp.
 */
function noteLoser(
  held: Copy,
  copy: Copy,
  merged: Copy,
  { key, isRepair }: { readonly key: string; readonly isRepair: boolean },
  ctx: Context,
): void {
  const [old, fresh, stored] = [held, copy, merged].map(newestOf) as [Version, Version, Version];
  if (old.operationId === fresh.operationId) return;
  if (stored === old) ctx.noteDiscard(key, fresh, old);
  else if (isRepair) ctx.noteDiscard(key, old, fresh);
}

/** Merges `copy` into the hint that this node holds for `owner`. */
export function storeHint(state: QuorumState, owner: NodeId, key: string, copy: Copy, ctx: Context): void {
  let stored = state.hints.get(owner);
  if (stored === undefined) state.hints.set(owner, (stored = new PersistentMap<string, Copy>()));
  if (state.hints.size === 1 && stored.size === 0) armHandoff(state, ctx);
  const held = stored.get(key);
  const merged = mergeWith(held, copy, state.options.conflicts === "siblings")!;
  observe(state, copy);
  if (merged === held) return;
  stored.set(key, merged);
  ctx.annotate("hint", `stores a hint of ${key} for ${ctx.nameOf(owner)}`, owner);
  writeCell(state, hintCell(owner, key, ctx), merged, ctx);
}

/**
 * Deletes the hint for `key` that this node holds on behalf of the replica `owner`. Called once that replica has
 * confirmed that it stored the hinted write.
 */
export function dropHint(state: QuorumState, owner: NodeId, key: string, ctx: Context): void {
  const stored = state.hints.get(owner);
  if (stored?.delete(key) !== true) return;
  if (stored.size === 0) state.hints.delete(owner);
  writeCell(state, hintCell(owner, key, ctx), null, ctx);
}

/**
 * Returns up to `limit` of the hints for `owner`, and drops the expired ones among those that it examines. Cassandra and
 * ScyllaDB do not replay a hint that is older than `gc_grace_seconds`, because it could outlive a tombstone.
 */
export function liveHints(state: QuorumState, owner: NodeId, limit: number, ctx: Context): KeyedCopy[] {
  const { hintTtlUs } = state.options;
  const oldest = hintTtlUs === undefined ? -Infinity : ctx.localTime() - hintTtlUs;
  const live: KeyedCopy[] = [];
  const expired: string[] = [];
  for (const hint of state.hints.get(owner)!) {
    if (newestOf(hint[1]).time < oldest) expired.push(hint[0]);
    else if (live.push(hint) === limit) break;
  }
  if (expired.length === 0) return live;
  for (const key of expired) dropHint(state, owner, key, ctx);
  state.observed.hasExpiredHint = true;
  const text = `drops ${pluralize(expired.length, "expired hint")} for ${ctx.nameOf(owner)}`;
  ctx.annotate("hint-expired", text, expired.length);
  syncWrites(state, ctx);
  return live;
}

/** Returns the copy that this node serves: its own, merged with any hints for the key. */
export function heldCopy({ copies, hints, options }: QuorumState, key: string): Copy | undefined {
  let held = copies.get(key);
  if (hints.size === 0) return held;
  for (const stored of hints.values())
    held = mergeWith(held, stored.get(key), options.conflicts === "siblings");
  return held;
}

/** Reads the copies and hints from disk after a restart. */
export function readCells(
  cells: Readonly<Record<string, unknown>>,
  ctx: Context,
): Pick<QuorumState, "copies" | "hints"> {
  const copies = new PersistentMap<string, Copy>();
  const hints = new Map<NodeId, PersistentMap<string, Copy>>();
  for (const cell of Object.keys(cells)) {
    const copy = cells[cell] as Copy | null;
    if (copy === null) continue;
    if (cell.startsWith(COPY_CELL)) copies.set(cell.slice(COPY_CELL.length), copy);
    if (!cell.startsWith(HINT_CELL)) continue;
    const [owner, key] = hintOf(cell, ctx);
    hints.set(owner, (hints.get(owner) ?? new PersistentMap<string, Copy>()).set(key, copy));
  }
  return { copies, hints };
}

export function writeCell({ storage }: QuorumState, cell: string, value: unknown, ctx: Context): void {
  ctx.disk.write(cell, value);
  storage.isDirty = true;
}

/**
 * Starts an fsync if there are new writes. Only one fsync runs at a time, so if one is running, the new writes are
 * synced after it completes.
 */
export function syncWrites({ storage }: QuorumState, ctx: Context): void {
  syncNext(storage, ctx);
}

/** Returns whether all writes so far are on disk. */
export function isDurable(state: QuorumState): boolean {
  const { isDirty, issued, completed } = state.storage;
  return (!isDirty && issued === completed) || triggersBug(state, "ack-before-write");
}

/** Queues an acknowledgment until all writes so far are on disk. */
export function acknowledgeLater({ storage }: QuorumState, to: NodeId, message: Acknowledgment): void {
  storage.outbox.push({ sync: coveringSync(storage), to, message });
}

/** Sends an acknowledgment once the write is durable, so that an acknowledged version survives a crash. */
export function acknowledge(state: QuorumState, to: NodeId, message: Acknowledgment, ctx: Context): void {
  if (isDurable(state)) ctx.send(to, message);
  else acknowledgeLater(state, to, message);
  syncWrites(state, ctx);
}

/** Records a completed fsync and returns the acknowledgments that were waiting for it, in order. */
export function takeDue({ storage }: QuorumState, sync: number): Storage["outbox"] {
  storage.completed = sync;
  const { outbox } = storage;
  let due = 0;
  while (due < outbox.length && outbox[due]!.sync <= sync) due++;
  return outbox.splice(0, due);
}

/** Applies Lamport's receive rule (CACM 1978, IR2), treating versions as messages. */
function observe(state: QuorumState, copy: Copy): void {
  if (state.options.versions === "lamport") state.clock = Math.max(state.clock, newestOf(copy).time);
}

function hintCell(owner: NodeId, key: string, ctx: Context): string {
  return `${HINT_CELL}${ctx.nameOf(owner)} ${key}`;
}

function hintOf(cell: string, ctx: Context): readonly [owner: NodeId, key: string] {
  const rest = cell.slice(HINT_CELL.length);
  const space = rest.indexOf(" ");
  const owner = ctx.replicas.find((node) => ctx.nameOf(node) === rest.slice(0, space))!;
  return [owner, rest.slice(space + 1)];
}

/**
 * Returns the values that this node would serve on its own. Hints are included, because a write held only by a fallback
 * replica is not lost. Copies of keys that have moved to other nodes are not, because no read reaches them. Returns undefined if the node replicates no keys and holds no hints.
 */
export function contents(state: QuorumState): ReadonlyMap<string, Value> | undefined {
  if (state.hints.size === 0 && !isHome(state.placement, state.self)) return undefined;
  const values = new Map<string, Value>();
  for (const byKey of [state.copies, ...state.hints.values()]) {
    for (const key of byKey.keys()) {
      if (state.ring !== undefined && byKey === state.copies && !ownsKey(state, key)) continue;
      if (!values.has(key)) values.set(key, valueOf(heldCopy(state, key)!));
    }
  }
  return values;
}
