import type { Context } from "../../runtime/index.ts";
import { coordinatorOf, PHASE_CELL, type Outcome, type Phase, type TwoPhaseState } from "./state.ts";

/** RMPrepare: the vote leaves once it is durable; from then on only the transaction manager decides. */
export function prepare(state: TwoPhaseState, ctx: Context): void {
  if (state.options.bug !== "unilateral-abort") ctx.cancelTimer("patience");
  enter(state, "prepared", ctx);
}

/** RMChooseToAbort: allowed until the vote. */
export function giveUp(state: TwoPhaseState, ctx: Context): void {
  ctx.cancelTimer("work");
  enter(state, "aborted", ctx);
}

/** RMRcvCommitMsg, RMRcvAbortMsg: whatever it was doing. */
export function onOutcome(state: TwoPhaseState, outcome: Outcome, ctx: Context): void {
  ctx.cancelTimer("work");
  ctx.cancelTimer("patience");
  enter(state, outcome, ctx);
}

/** Its phase is on disk: a vote may leave now. */
export function onDurable({ phase }: TwoPhaseState, ctx: Context): void {
  if (phase === "prepared") ctx.send(coordinatorOf(ctx), { kind: "Prepared" });
}

function enter(state: TwoPhaseState, phase: Phase, ctx: Context): void {
  const isNew = state.phase !== phase;
  state.phase = phase;
  if (!isNew) return;
  ctx.note("role", phase);
  ctx.disk.write(PHASE_CELL, phase);
  ctx.disk.sync(0);
}
