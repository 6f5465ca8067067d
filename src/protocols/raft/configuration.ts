import type { Context, NodeId } from "../../runtime/index.ts";

/**
 * Returns the voting members, which are currently all replicas. Membership changes (§6) are not implemented; they would
 * be read from the log here.
 */
export function votersOf(ctx: Context): readonly NodeId[] {
  return ctx.replicas;
}

export function otherVotersOf(ctx: Context): readonly NodeId[] {
  return ctx.peers;
}

export function majorityOf(ctx: Context): number {
  return (votersOf(ctx).length >> 1) + 1;
}
