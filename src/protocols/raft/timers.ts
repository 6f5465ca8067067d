import type { Context } from "../../runtime/index.ts";
import type { RaftState } from "./state.ts";
import { untilCountedUs } from "./ticks.ts";

/** Every timer of a replica. */
export const TIMERS = ["election", "heartbeat", "check-quorum", "transfer"] as const;

/** Arms a timer; with the option `tick` it fires on one of this process's ticks. */
export function setTimer(
  state: RaftState,
  name: (typeof TIMERS)[number],
  delayUs: number,
  ctx: Context,
): void {
  ctx.setTimer(name, untilCountedUs(state, delayUs, ctx));
}

/** Arms the election timer with a timeout drawn afresh (§5.2), so that split votes do not repeat. */
export function resetElectionTimer(state: RaftState, ctx: Context): void {
  const [shortest, longest] = state.options.electionTimeoutUs;
  setTimer(state, "election", shortest + ctx.random() * (longest - shortest), ctx);
}
