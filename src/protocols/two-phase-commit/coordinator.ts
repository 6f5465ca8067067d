import type { Context, NodeId } from "../../runtime/index.ts";
import { managersOf, PHASE_CELL, type Outcome, type TwoPhaseState } from "./state.ts";

/**
 * Records a vote if there is no decision yet (TMRcvPrepared). A repeated vote is accepted but does not postpone the
 * decision.
 */
export function onPrepared(state: TwoPhaseState, from: NodeId, ctx: Context): void {
  if (state.phase !== "working") return;
  const isNew = !state.prepared.includes(from);
  state.prepared = managersOf(ctx).filter((id) => id === from || state.prepared.includes(id));
  if (isNew && state.prepared.length === managersOf(ctx).length)
    ctx.setTimer("decide", state.options.decisionTime);
}

/**
 * Handles a query from a resource manager that restarted after voting. It may have missed the outcome, or its vote may
 * have been lost.
 */
export function onInquire(state: TwoPhaseState, from: NodeId, ctx: Context): void {
  if (state.phase === "committed" || state.phase === "aborted") ctx.send(from, messageOf(state.phase));
  else onPrepared(state, from, ctx);
}

/** Decides to commit (TMCommit). The decision is announced only once it is durable. */
export function commit(state: TwoPhaseState, ctx: Context): void {
  ctx.cancelTimer("timeout");
  state.phase = "prepared";
  ctx.disk.write(PHASE_CELL, "committed");
  ctx.disk.sync(0);
  if (state.options.bug === "send-before-sync") announce(state, "committed", ctx);
}

/**
 * Decides to abort (TMAbort). Nothing is written, because a transaction manager that finds no decision on disk presumes
 * an abort.
 */
export function abort(state: TwoPhaseState, ctx: Context): void {
  ctx.cancelTimer("decide");
  announce(state, "aborted", ctx);
}

export function announce(state: TwoPhaseState, outcome: Outcome, ctx: Context): void {
  state.phase = outcome;
  ctx.annotate("decision", outcome);
  for (const manager of managersOf(ctx)) ctx.send(manager, messageOf(outcome));
}

function messageOf(outcome: Outcome): { readonly kind: "Commit" | "Abort" } {
  return { kind: outcome === "committed" ? "Commit" : "Abort" };
}
