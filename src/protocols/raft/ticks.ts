import type { Context } from "../../runtime/index.ts";
import type { RaftOptions } from "./options.ts";
import type { RaftState } from "./state.ts";

/**
 * Ticks: etcd's Raft has no other clock. Each process ticks at a phase of its own, drawn when it starts, and a timeout
 * of k ticks ends on the k-th tick from now. It lasts between k − 1 and k ticks, and two processes that hear the same
 * heartbeat count it differently: of 10 ticks one may have counted all, another 9.
 *
 * Ticks are computed from the clock, not scheduled, so an idle tick costs no event. After a step of its clock a node
 * misjudges for how long it has not heard the leader, with ticks as without; etcd's ticks follow a monotonic clock.
 *
 * Without the option `tick` all of this is exact time.
 */

/** A timer is set to the microsecond, and a drifting clock is read rounded down: a tick may be read this much early. */
const ROUNDING_US = 2;

/** The phase of a process that starts now; a part of its state only where it ticks. */
export function drawTickPhase({ tickUs }: RaftOptions, ctx: Context): Pick<RaftState, "tickPhaseUs"> {
  return tickUs === undefined ? {} : { tickPhaseUs: Math.floor(ctx.random() * tickUs) };
}

/** Time from one reading of this process's clock to another, as the process counts it: in whole ticks. */
export function countedUs(state: RaftState, fromUs: number, toUs: number): number {
  const { tickUs } = state.options;
  if (tickUs === undefined) return toUs - fromUs;
  return (ticksAt(state, tickUs, toUs) - ticksAt(state, tickUs, fromUs)) * tickUs;
}

/** The wait until this process has counted `delayUs`, rounded down to whole ticks. */
export function untilCountedUs(state: RaftState, delayUs: number, ctx: Context): number {
  const { tickUs } = state.options;
  if (tickUs === undefined) return delayUs;
  const nowUs = ctx.localTime();
  const lastTick = ticksAt(state, tickUs, nowUs) + Math.floor(delayUs / tickUs);
  return lastTick * tickUs + state.tickPhaseUs! - nowUs;
}

function ticksAt({ tickPhaseUs }: RaftState, tickUs: number, localUs: number): number {
  return Math.floor((localUs + ROUNDING_US - tickPhaseUs!) / tickUs);
}
