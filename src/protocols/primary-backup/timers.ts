import type { Context } from "../../runtime/index.ts";
import { ownerOf, type PrimaryBackupState } from "./state.ts";

export const TIMERS = ["heartbeat", "failover"] as const;

/**
 * The time that this backup waits to hear a primary: the next in order after the last primary tries first, and has half a
 * timeout before the one behind it does.
 */
export function armFailover(state: PrimaryBackupState, ctx: Context): void {
  const nowUs = ctx.monotonicTime();
  if (hasLongSilence(state, nowUs)) state.observed.hasLongSilence = true;
  state.observed.heardUs = nowUs;
  if (state.options.failover === "automatic" || state.awaitsSuccessor) armTakeover(state, ctx);
}

/** True if this node has ever gone `failoverTimeout` without hearing from a primary since it first became a backup. */
export function hasLongSilence({ observed, options }: PrimaryBackupState, nowUs: number): boolean {
  return observed.hasLongSilence ?? nowUs - (observed.heardUs ?? nowUs) >= options.failoverTimeoutUs;
}

/** One timeout for two waits: that of a candidate, and that of a primary that has restarted. */
export function armTakeover(state: PrimaryBackupState, ctx: Context): void {
  const { replicas, epoch, self, options } = state;
  const last = replicas.indexOf(ownerOf(epoch, replicas));
  const distance = (replicas.indexOf(self) - last + replicas.length) % replicas.length;
  const rank = (distance === 0 ? replicas.length : distance) - 1;
  ctx.setTimer("failover", options.failoverTimeoutUs * (1 + rank / 2));
}
