/**
 * Calls that each replica makes at an interval, as a monitoring agent or a poller does.
 *
 * The model omits the work that the replica itself does for them.
 */
import * as z from "zod";
import { callInBackground, callPolicy, type BackgroundCall, type CallResult } from "../../rpc/index.ts";
import { identifier, positiveDuration, target, type Context } from "../../runtime/index.ts";
import { isFlagOn } from "./steps/control.ts";
import type { Plan } from "./steps/step.ts";
import type { Execution } from "./steps/task.ts";

export interface PeriodicCall extends BackgroundCall {
  /** In microseconds. */
  readonly interval: number;
  readonly flag?: string | undefined;
}

export const periodicSchema = z.record(
  identifier,
  z.strictObject({
    call: target.describe("System or endpoint to call. The call is a read."),
    interval: positiveDuration.describe(
      "Time between the starts of two calls. A call is skipped while the previous one is in flight.",
    ),
    flag: identifier
      .optional()
      .describe("Feature flag that enables the call. Its percentage is a fraction of the replicas."),
    policy: callPolicy.optional().describe("Policy that replaces the service's policy for this call."),
  }),
);

/** The RPC handle of the first periodic call. Later ones count down, below the handles of tasks and of the lease. */
export const FIRST_PERIODIC_HANDLE = -2;

/**
 * Schedules the first calls of a process. A replica that is running when the run begins is at a random point of each
 * interval, so that the calls of a fleet are spread evenly. A replica that starts later makes its first call immediately.
 */
export function startPeriodicCalls({ periodic }: Plan, isRestart: boolean, ctx: Context): void {
  for (const [index, { interval }] of periodic.entries())
    ctx.setTimer("periodic", isRestart ? 0 : Math.floor(ctx.random() * interval), index);
}

export function onPeriodicTimer(execution: Execution, index: number): void {
  const { state, ctx } = execution;
  const { call, interval, flag, edge } = state.plan.periodic[index]!;
  ctx.setTimer("periodic", interval, index);
  if (state.periodicCalls.get(index) === "in-flight") return;
  if (flag !== undefined && !isFlagOn(state.options, flag, ctx.nameOf(ctx.self), ctx)) return;
  state.periodicCalls.set(index, "in-flight");
  callInBackground(execution, edge, FIRST_PERIODIC_HANDLE - index, call, state.options.linked);
}

export function onPeriodicCallEnded({ state }: Execution, { call }: CallResult): void {
  state.periodicCalls.set(FIRST_PERIODIC_HANDLE - call.handle, "ended");
}
