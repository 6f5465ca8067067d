import type { Context } from "../../runtime/index.ts";
import { isDeleted, newestOf, type Copy } from "./copies.ts";
import type { QuorumState } from "./state.ts";

/** The timer of an operation that this node coordinates, keyed by the operation's sequence number. */
export const OPERATION_TIMER = "operation";

/**
 * With the key 0 for the next handoff, armed while there are hints; with any other key for one deletion that this node is to forget.
 */
export const UPKEEP_TIMER = "upkeep";

export const ANTI_ENTROPY_TIMER = "anti-entropy";

/** Between half an interval and one and a half, so that nodes do not go in step. */
export function armAntiEntropy({ options }: QuorumState, ctx: Context): void {
  if (options.antiEntropyIntervalUs > 0)
    ctx.setTimer(ANTI_ENTROPY_TIMER, options.antiEntropyIntervalUs * (0.5 + ctx.random()));
}

export function armHandoff({ options, hints }: QuorumState, ctx: Context): void {
  if (options.hintedHandoff && hints.size > 0) ctx.setTimer(UPKEEP_TIMER, options.handoffIntervalUs);
}

/** Counted from the deletion, not from its arrival here: replicas that tell each other of it would otherwise keep it for ever. */
export function armTombstone(
  { options, tombstones }: QuorumState,
  key: string,
  copy: Copy,
  ctx: Context,
): void {
  if (tombstones === undefined || !isDeleted(copy)) return;
  const { time } = newestOf(copy);
  tombstones.byTimer.set(++tombstones.count, [key, time]);
  const dueUs = time + options.tombstoneTtlUs!;
  ctx.setTimer(UPKEEP_TIMER, Math.max(0, dueUs - ctx.localTime()), tombstones.count);
}
