import type { Context } from "../../runtime/index.ts";
import { ownerOf, type PrimaryBackupState } from "./state.ts";

export const TIMERS = ["heartbeat", "failover"] as const;

/**
 * Restarts a backup's failover timer. The timers are staggered: the replica after the last primary in the replica list
 * times out first, and each subsequent replica waits half a timeout longer.
 */
export function armFailover(state: PrimaryBackupState, ctx: Context): void {
  const nowUs = ctx.monotonicTime();
  if (hasLongSilence(state, nowUs)) state.observed.hasLongSilence = true;
  state.observed.heardUs = nowUs;
  if (state.options.failover === "automatic" || state.awaitsSuccessor) armTakeover(state, ctx);
}

/**
 * Returns whether this node has gone `failoverTimeout` without hearing from a primary at any time since it first became
 * a backup.
 */
export function hasLongSilence({ observed, options }: PrimaryBackupState, nowUs: number): boolean {
  return observed.hasLongSilence ?? nowUs - (observed.heardUs ?? nowUs) >= options.failoverTimeoutUs;
}

/** Sets the failover timer, staggered by rank. Candidates and restarted primaries use it even with manual failover. */
export function armTakeover(state: PrimaryBackupState, ctx: Context): void {
  const { replicas, epoch, self, options } = state;
  const last = replicas.indexOf(ownerOf(epoch, replicas));
  const distance = (replicas.indexOf(self) - last + replicas.length) % replicas.length;
  const rank = (distance === 0 ? replicas.length : distance) - 1;
  ctx.setTimer("failover", options.failoverTimeoutUs * (1 + rank / 2));
}
