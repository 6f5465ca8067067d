import type { Context } from "../../runtime/index.ts";
import type { RaftState } from "./state.ts";
import { tickAlignedDelayUs } from "./ticks.ts";

/** The names of a replica's timers. */
export const TIMERS = ["election", "heartbeat", "check-quorum", "transfer"] as const;

/** Sets a timer. With the `tick` option, it fires on one of this process's ticks. */
export function setTimer(
  state: RaftState,
  name: (typeof TIMERS)[number],
  delayUs: number,
  ctx: Context,
): void {
  ctx.setTimer(name, tickAlignedDelayUs(state, delayUs, ctx));
}

/** Restarts the election timer with a new random timeout, so that split votes do not repeat (§5.2). */
export function resetElectionTimer(state: RaftState, ctx: Context): void {
  const [shortest, longest] = state.options.electionTimeoutUs;
  setTimer(state, "election", shortest + ctx.random() * (longest - shortest), ctx);
}
