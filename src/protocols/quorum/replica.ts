import type { Context, NodeId } from "../../runtime/index.ts";
import {
  OWN_COPY,
  type Handoff,
  type HandoffReply,
  type Repair,
  type Write,
  type WriteReply,
} from "./messages.ts";
import type { QuorumState } from "./state.ts";
import { acknowledgeLater, isDurable, storeCopy, storeHint, syncWrites } from "./storage.ts";

/** Stores a version from a coordinator, either as a home replica or as a hint for an unreachable one. */
export function onWrite(state: QuorumState, from: NodeId, message: Write, ctx: Context): void {
  const { operation, key, copy, hintFor } = message;
  if (hintFor === OWN_COPY) storeCopy(state, key, copy, ctx);
  else storeHint(state, hintFor, key, copy, ctx);
  acknowledge(state, from, { kind: "WriteReply", operation }, ctx);
}

export function onRepair(state: QuorumState, { key, copy }: Repair, ctx: Context): void {
  storeCopy(state, key, copy, ctx, true);
  syncWrites(state, ctx);
}

/** Stores the hints that a fallback replica held for this node (§4.6). */
export function onHandoff(state: QuorumState, from: NodeId, { entries }: Handoff, ctx: Context): void {
  for (const [key, copy] of entries) storeCopy(state, key, copy, ctx, true);
  acknowledge(state, from, { kind: "HandoffReply", entries }, ctx);
}

/** Sends an acknowledgment once the write is durable, so that an acknowledged version survives a crash. */
function acknowledge(state: QuorumState, to: NodeId, message: WriteReply | HandoffReply, ctx: Context): void {
  if (isDurable(state)) ctx.send(to, message);
  else acknowledgeLater(state, to, message);
  syncWrites(state, ctx);
}
