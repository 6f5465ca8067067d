import { isDeepEqual } from "../../base/index.ts";
import type { Context, Durable, NodeId } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import { contentOf, observeKeyStamp, noteLoser, observeWriter, typeOf } from "./contents.ts";
import type { Contents, ContentsReply } from "./messages.ts";
import { sendDurably, type MultiLeaderState, type SessionResult } from "./state.ts";

/**
 * State-based replication (Shapiro et al. 2011, §2.2) with deltas. A replica sends only the keys that changed since the
 * peer's last acknowledgment (Almeida, Shoker & Baquero, "Delta State Replicated Data Types", 2018, Algorithm 2, with a
 * key's whole state as the delta). Lost, duplicated and delayed messages are harmless.
 */
export interface Stored {
  readonly key: string;
  readonly content: unknown;
  readonly version: number;
}

const COUNT_CELL = "count";

/** Applies a local update and writes it to disk, together with the update count and the client's result. */
export function applyLocalUpdate(
  state: MultiLeaderState,
  key: string,
  content: unknown,
  session: number,
  result: SessionResult,
  ctx: Context,
): void {
  change(state, key, content, ctx);
  state.sessions.set(session, result);
  ctx.disk.write(COUNT_CELL, state.count);
  ctx.disk.write(`session ${session}`, result);
}

/** Sends the peer the CRDT state of each key whose latest change it has not acknowledged, if there are any. */
export function sendContents(state: MultiLeaderState, peer: NodeId, ctx: Context): void {
  const { version, changed, acknowledged } = state.stateBased;
  const since = acknowledged[peer] ?? 0;
  if (since === version) return;
  const keys = Array.from(changed).filter(([, at]) => at > since);
  const contents = keys.map(([key]) => [key, contentOf(state, key)] as const);
  sendDurably(state, peer, { kind: "Contents", version, contents }, ctx);
}

export function onContents(state: MultiLeaderState, from: NodeId, message: Contents, ctx: Context): void {
  for (const [key, other] of message.contents) {
    const stored = contentOf(state, key);
    observeWriter(state, key, other);
    const merged = typeOf(state).merge(stored, other);
    triggersBug(state, "merge-by-sum");
    if (isDeepEqual(merged, stored)) {
      noteLoser(state, key, other, ctx);
      continue;
    }
    change(state, key, merged, ctx);
    // If the merge overwrote a write made on this replica, record that write as discarded. This must happen here
    // because the write may never have reached a peer, in which case no other replica could record it.
    if (typeOf(state).stampOf?.(stored)?.node === state.self) noteLoser(state, key, stored, ctx);
    observeKeyStamp(state, key, ctx);
  }
  sendDurably(state, from, { kind: "ContentsReply", version: message.version }, ctx);
}

export function onContentsReply(
  { stateBased }: MultiLeaderState,
  from: NodeId,
  { version }: ContentsReply,
): void {
  while (stateBased.acknowledged.length <= from) stateBased.acknowledged.push(0);
  stateBased.acknowledged[from] = Math.max(stateBased.acknowledged[from]!, version);
}

/** Restores the state from disk. Acknowledgments from peers are volatile and are collected again. */
export function recover(state: MultiLeaderState, { cells }: Durable, ctx: Context): void {
  for (const cell of Object.keys(cells)) {
    if (cell === COUNT_CELL) state.count = cells[cell] as number;
    else if (cell.startsWith("session "))
      state.sessions.set(Number(cell.slice(8)), cells[cell] as SessionResult);
    else recoverContent(state, cells[cell] as Stored, ctx);
  }
}

function recoverContent(state: MultiLeaderState, { key, content, version }: Stored, ctx: Context): void {
  state.contents.set(key, content);
  state.stateBased.changed.set(key, version);
  state.stateBased.version = Math.max(state.stateBased.version, version);
  observeKeyStamp(state, key, ctx);
}

function change(state: MultiLeaderState, key: string, content: unknown, ctx: Context): void {
  const version = ++state.stateBased.version;
  state.contents.set(key, content);
  state.stateBased.changed.set(key, version);
  ctx.disk.write(`content ${key}`, { key, content, version } satisfies Stored);
  ctx.disk.put(key);
  state.storage.isDirty = true;
}
