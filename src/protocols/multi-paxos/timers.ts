import type { Context } from "../../runtime/index.ts";
import type { PaxosState } from "./state.ts";

export const HEARTBEAT = "heartbeat";
export const TIMEOUT = "timeout";
export const RESEND = "resend";
export const RETRY = "retry";
export const TIMERS: readonly string[] = [HEARTBEAT, TIMEOUT, RESEND, RETRY];

/** Sets the election timer. It is randomized so that two nodes rarely start phase 1 at the same time. */
export function armTimeout({ options }: PaxosState, ctx: Context): void {
  const [minUs, maxUs] = options.electionTimeoutUs;
  ctx.setTimer(TIMEOUT, minUs + (maxUs - minUs) * ctx.random());
}
