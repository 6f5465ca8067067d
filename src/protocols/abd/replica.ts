import type { Context, NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import type { Query, QueryReply, Update, UpdateReply } from "./messages.ts";
import { INITIAL_VERSION, isNewer, type AbdState, type Version } from "./state.ts";

/**
 * Prefixes for the names of the records (cells) that a node stores on disk:
 * - A key cell holds this node's copy of one key.
 * - A session cell holds the ID of the latest write request that this node has coordinated for one client session.
 */
export const KEY_CELL = "key:";
export const SESSION_CELL = "session:";

export function copyOf(state: AbdState, key: string): Version {
  return state.copies.get(key) ?? INITIAL_VERSION;
}

export function onQuery(state: AbdState, from: NodeId, { call, key }: Query, ctx: Context): void {
  ctx.afterRead(key).send<QueryReply>(from, { kind: "QueryReply", call, version: copyOf(state, key) });
}

export function onUpdate(state: AbdState, from: NodeId, message: Update, ctx: Context): void {
  adopt(state, message.key, message.version, ctx);
  if (triggersBug(state, "acknowledge-before-sync")) sendUpdateReply(from, message.call, ctx);
  else awaitSync(state, message.call, from, ctx);
}

/** Stores `version` if it is newer than the local copy. An older version is ignored but still acknowledged. */
export function adopt(state: AbdState, key: string, version: Version, ctx: Context): void {
  if (!isNewer(version, copyOf(state, key))) return;
  state.copies.set(key, version);
  ctx.disk.write(`${KEY_CELL}${key}`, version);
  ctx.disk.put(key);
}

/**
 * Defers the acknowledgment of the request with ID `call` until all of this node's disk writes so far are durable,
 * including writes made for other requests.
 */
export function awaitSync(state: AbdState, call: number, to: NodeId, ctx: Context): void {
  state.syncs++;
  state.syncing.push({ sync: state.syncs, call, to });
  ctx.disk.sync(state.syncs);
}

export function sendUpdateReply(to: NodeId, call: number, ctx: Context): void {
  ctx.send<UpdateReply>(to, { kind: "UpdateReply", call });
}
