import type { Context, Durable, Program } from "../../runtime/index.ts";
import { consistency } from "./consistency.ts";
import { abort, announce, commit, onInquire, onPrepared } from "./coordinator.ts";
import type { TwoPhaseOptions } from "./options.ts";
import { abortUnilaterally, onDurable, onOutcome, prepare } from "./resource-manager.ts";
import { coordinatorOf, PHASE_CELL, type Phase, type TwoPhaseMessage, type TwoPhaseState } from "./state.ts";

/**
 * Two-phase commit of a single transaction, following Jim Gray and Leslie Lamport, "Consensus on Transaction Commit",
 * 2006, §3, and the TLA+ specification TwoPhase in its appendix. Each action of the specification maps to one function,
 * whose comment names it.
 *
 * As in the specification, a resource manager prepares on its own initiative rather than on request. The specification
 * does not model crashes, so state that must survive one is stored on disk.
 */
export const twoPhase: Program<TwoPhaseState, TwoPhaseMessage, TwoPhaseOptions> = {
  name: "two-phase-commit",
  messages: {
    Prepared: { family: "vote" },
    Inquire: { family: "vote" },
    Commit: { family: "append" },
    Abort: { family: "other" },
  },
  readsWallClock: () => false,
  timers: ["work", "patience", "decide", "timeout"],
  workTimers: ["work", "decide"],
  minReplicas: 2,
  init: start,
  onRestart: restart,
  onMessage(state, from, { kind }, ctx) {
    if (kind === "Prepared") onPrepared(state, from, ctx);
    else if (kind === "Inquire") onInquire(state, from, ctx);
    else onOutcome(state, kind === "Commit" ? "committed" : "aborted", ctx);
  },
  onTimer(state, name, ctx) {
    if (name === "work") prepare(state, ctx);
    else if (name === "patience") abortUnilaterally(state, ctx);
    else if (name === "decide") commit(state, ctx);
    else abort(state, ctx);
  },
  onDisk(state, _token, ctx) {
    if (!state.isCoordinator) onDurable(state, ctx);
    else if (state.phase === "prepared") announce(state, "committed", ctx);
  },
  permute: (state, to) => ({ ...state, prepared: state.prepared.map(to).sort((a, b) => a - b) }),
  roles: ["coordinator", "working", "prepared", "committed", "aborted"],
  roleOf: ({ isCoordinator, phase }) => ({ role: isCoordinator ? "coordinator" : phase, term: 0 }),
  notes: ["role", "decision"],
  keyEvents: ["decision"],
  describe: ({ isCoordinator, phase, prepared }, names) => ({
    role: isCoordinator ? "coordinator" : phase,
    rows: isCoordinator
      ? [
          ["decision", phase === "committed" || phase === "aborted" ? phase : "none yet"],
          ["prepared", prepared.map(names).join(", ") || "none"],
        ]
      : [["phase", phase]],
  }),
  invariants: [consistency],
  untriggeredOptions: ({ options }, neverFired) => ({
    bug:
      (options.bug === "unilateral-abort" &&
        neverFired("patience") &&
        "`participantTimeout` never expired") ||
      (options.bug === "send-before-sync" && neverFired("decide") && "no decision to commit"),
    participantTimeout: neverFired("patience"),
    coordinatorTimeout: neverFired("timeout"),
  }),
  assumptions: [
    "There is one transaction, and each resource manager starts its part on its own.",
    "Lost messages are not retransmitted; a node that restarts resends its query or decision.",
  ],
};

function start(options: TwoPhaseOptions, ctx: Context): TwoPhaseState {
  const isCoordinator = ctx.self === coordinatorOf(ctx);
  if (isCoordinator) {
    ctx.setTimer("timeout", options.coordinatorTimeout);
  } else {
    ctx.setTimer("work", ctx.sampleUs(options.prepareTime));
    ctx.setTimer("patience", options.participantTimeout);
  }
  return createState(options, isCoordinator, "working", ctx);
}

/** Restores a node after a crash. A node that had neither decided nor prepared aborts. */
function restart({ cells }: Durable, ctx: Context, options: TwoPhaseOptions): TwoPhaseState {
  const isCoordinator = ctx.self === coordinatorOf(ctx);
  const phase = (cells[PHASE_CELL] as Phase | undefined) ?? "aborted";
  const state = createState(options, isCoordinator, phase, ctx);
  if (isCoordinator) announce(state, phase === "committed" ? phase : "aborted", ctx);
  else if (phase === "prepared") ctx.send(coordinatorOf(ctx), { kind: "Inquire" });
  return state;
}

function createState(
  options: TwoPhaseOptions,
  isCoordinator: boolean,
  phase: Phase,
  ctx: Context,
): TwoPhaseState {
  ctx.annotate("role", isCoordinator ? "coordinator" : phase);
  return { options, isCoordinator, phase, prepared: [] };
}
