import type { Context } from "../../runtime/index.ts";
import { coordinatorOf, PHASE_CELL, type Outcome, type Phase, type TwoPhaseState } from "./state.ts";

/** Prepares (RMPrepare). The vote is sent once it is durable, after which only the transaction manager can decide. */
export function prepare(state: TwoPhaseState, ctx: Context): void {
  if (state.options.bug !== "unilateral-abort") ctx.cancelTimer("patience");
  enter(state, "prepared", ctx);
}

/** Aborts unilaterally (RMChooseToAbort), which is allowed only before voting. */
export function abortUnilaterally(state: TwoPhaseState, ctx: Context): void {
  ctx.cancelTimer("work");
  enter(state, "aborted", ctx);
}

/** Adopts the decision, whatever the current phase (RMRcvCommitMsg, RMRcvAbortMsg). */
export function onOutcome(state: TwoPhaseState, outcome: Outcome, ctx: Context): void {
  ctx.cancelTimer("work");
  ctx.cancelTimer("patience");
  enter(state, outcome, ctx);
}

/** Sends the vote once the `prepared` phase is durable. */
export function onDurable({ phase }: TwoPhaseState, ctx: Context): void {
  if (phase === "prepared") ctx.send(coordinatorOf(ctx), { kind: "Prepared" });
}

function enter(state: TwoPhaseState, phase: Phase, ctx: Context): void {
  const isNew = state.phase !== phase;
  state.phase = phase;
  if (!isNew) return;
  ctx.annotate("role", phase);
  ctx.disk.write(PHASE_CELL, phase);
  ctx.disk.sync(0);
}
