import type { Context } from "../../runtime/index.ts";
import type { ChainOptions } from "./options.ts";

/** The master runs one `silent` timer per member. A server runs one `lease` timer per heartbeat in flight. */
export const TIMERS = ["heartbeat", "lease", "silent"] as const;

/**
 * Starts the lease timer for a heartbeat.
 *
 * A lease lasts 80% of `failureTimeout` and starts before the heartbeat is sent, whereas the master's timeout starts
 * when the heartbeat arrives. The lease therefore expires before the master removes its holder, unless clock rates
 * differ by more than 20%.
 */
export function armLease({ failureTimeoutUs }: ChainOptions, beat: number, ctx: Context): void {
  ctx.setTimer("lease", Math.floor(failureTimeoutUs * 0.8), beat);
}
