import { counted } from "../../base/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { hasAllOf } from "./copies.ts";
import type { Handoff, HandoffReply, KeyedCopy } from "./messages.ts";
import type { QuorumState } from "./state.ts";
import { dropHint, syncWrites } from "./storage.ts";
import { armHandoff } from "./timers.ts";

/** Maximum number of hints in one message. */
const MOST_ENTRIES = 64;

/**
 * Performs hinted handoff (§4.6). A fallback replica periodically sends its hints to their owner, and deletes them once
 * the owner has persisted them.
 */
export function onHandoffTimer(state: QuorumState, ctx: Context): void {
  for (const [owner, kept] of state.hints) {
    const entries: KeyedCopy[] = [];
    for (const entry of kept) if (entries.push(entry) === MOST_ENTRIES) break;
    ctx.send<Handoff>(owner, { kind: "Handoff", entries });
  }
  armHandoff(state, ctx);
}

export function onHandoffReply(
  state: QuorumState,
  owner: NodeId,
  { entries }: HandoffReply,
  ctx: Context,
): void {
  let dropped = 0;
  for (const [key, copy] of entries) {
    const kept = state.hints.get(owner)?.get(key);
    if (kept === undefined || !hasAllOf(copy, kept)) continue;
    dropHint(state, owner, key, ctx);
    dropped++;
  }
  if (dropped > 0)
    ctx.note("handoff", `hands off ${counted(dropped, "key")} to ${ctx.nameOf(owner)}`, dropped);
  syncWrites(state, ctx);
}
