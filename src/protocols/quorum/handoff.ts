import { pluralize } from "../../base/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { subsumes } from "./copies.ts";
import type { Handoff, HandoffReply, KeyedCopy } from "./messages.ts";
import type { QuorumState } from "./state.ts";
import { dropHint, syncWrites } from "./storage.ts";
import { armHandoff } from "./timers.ts";

/** Maximum number of hints in one message. */
const MAX_ENTRIES = 64;

/**
 * Performs hinted handoff (§4.6). A fallback replica periodically sends its hints to their owner, and deletes them once
 * the owner has persisted them.
 */
export function onHandoffTimer(state: QuorumState, ctx: Context): void {
  for (const [owner, hinted] of state.hints) {
    const entries: KeyedCopy[] = [];
    for (const entry of hinted) if (entries.push(entry) === MAX_ENTRIES) break;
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
    const hinted = state.hints.get(owner)?.get(key);
    if (hinted === undefined || !subsumes(copy, hinted)) continue;
    dropHint(state, owner, key, ctx);
    dropped++;
  }
  if (dropped > 0)
    ctx.annotate("handoff", `hands off ${pluralize(dropped, "key")} to ${ctx.nameOf(owner)}`, dropped);
  syncWrites(state, ctx);
}
