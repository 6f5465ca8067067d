import * as z from "zod";
import {
  createProgramEntry,
  distribution,
  duration,
  type Context,
  type Durable,
  type Invariant,
  type Message,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";

/** Injectable bugs. Each is implemented as a one-line check next to the rule that it breaks. */
const BUGS = ["none", "unilateral-abort", "send-before-sync"] as const;

/** Schema of the `two-phase-commit` options in a scenario. */
const twoPhaseOptions = z.strictObject({
  prepareTime: distribution
    .prefault("20ms")
    .describe("Time that a resource manager spends on its part of the transaction before it prepares."),
  participantTimeout: duration
    .prefault("1s")
    .describe("Time after which a resource manager that has not yet prepared aborts unilaterally."),
  decisionTime: duration
    .prefault("1ms")
    .describe("Time from the last vote to the transaction manager's decision to commit."),
  coordinatorTimeout: duration
    .prefault("2s")
    .describe("Time after which the transaction manager aborts if it has not yet decided."),
  bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
});

type TwoPhaseOptions = z.output<typeof twoPhaseOptions>;

/** Whether any resource manager has committed, and whether any has aborted. */
interface Ghost {
  committed: boolean;
  aborted: boolean;
}

const consistency: Invariant<TwoPhaseState, Ghost> = {
  name: "consistency",
  description: "No two resource managers decide differently: if one commits, no other aborts.",
  source: "Gray & Lamport 2006, §2, TCConsistent",
  ghost: () => ({ committed: false, aborted: false }),
  check(ghost, { isCoordinator, phase }, node, names) {
    if (isCoordinator || phase === "working" || phase === "prepared") return undefined;
    ghost[phase] = true;
    const other = phase === "committed" ? "aborted" : "committed";
    return ghost[other]
      ? `${names(node)} has ${phase}, and another resource manager has ${other}`
      : undefined;
  },
};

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
  timers: ["work", "wait-timeout", "decide", "timeout"],
  init: start,
  onRestart: restart,
  onMessage(state, from, { kind }, ctx) {
    if (kind === "Prepared") onPrepared(state, from, ctx);
    else if (kind === "Inquire") onInquire(state, from, ctx);
    else onOutcome(state, kind === "Commit" ? "committed" : "aborted", ctx);
  },
  onTimer(state, name, ctx) {
    if (name === "work") prepare(state, ctx);
    else if (name === "wait-timeout") abortUnilaterally(state, ctx);
    else if (name === "decide") commit(state, ctx);
    else abort(state, ctx);
  },
  disk: {
    onDisk(state, _token, ctx) {
      if (!state.isCoordinator) onDurable(state, ctx);
      else if (state.phase === "prepared") announce(state, "committed", ctx);
    },
  },
  timing: { readsWallClock: () => false, workTimers: ["work", "decide"] },
  config: {
    untriggeredOptions: ({ options }, neverFired) => ({
      bug:
        (options.bug === "unilateral-abort" &&
          neverFired("wait-timeout") &&
          "`participantTimeout` never expired") ||
        (options.bug === "send-before-sync" && neverFired("decide") && "no decision to commit"),
      participantTimeout: neverFired("wait-timeout"),
      coordinatorTimeout: neverFired("timeout"),
    }),
  },
  replication: {
    minReplicas: 2,
    roles: ["coordinator", "working", "prepared", "committed", "aborted"],
    roleOf: ({ isCoordinator, phase }) => ({ role: isCoordinator ? "coordinator" : phase, term: 0 }),
  },
  safety: { invariants: [consistency] },
  modelChecking: {
    permute: (state, to) => ({ ...state, prepared: state.prepared.map(to).sort((a, b) => a - b) }),
  },
  display: {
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
    assumptions: [
      "There is one transaction, and each resource manager starts its part on its own.",
      "Lost messages are not retransmitted; a node that restarts resends its query or decision.",
    ],
  },
};

export const entry = createProgramEntry({ program: twoPhase, options: twoPhaseOptions });

function start(options: TwoPhaseOptions, ctx: Context): TwoPhaseState {
  const isCoordinator = ctx.self === coordinatorOf(ctx);
  if (isCoordinator) {
    ctx.setTimer("timeout", options.coordinatorTimeout);
  } else {
    ctx.setTimer("work", ctx.sampleUs(options.prepareTime));
    ctx.setTimer("wait-timeout", options.participantTimeout);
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

/**
 * Prepares a resource manager (RMPrepare). Its vote is sent once the `prepared` phase is durable. From then on, only
 * the transaction manager can decide whether to commit or abort.
 */
function prepare(state: TwoPhaseState, ctx: Context): void {
  if (state.options.bug !== "unilateral-abort") ctx.cancelTimer("wait-timeout");
  enter(state, "prepared", ctx);
}

/** Aborts unilaterally (RMChooseToAbort), which is allowed only before voting. */
function abortUnilaterally(state: TwoPhaseState, ctx: Context): void {
  ctx.cancelTimer("work");
  enter(state, "aborted", ctx);
}

/** Adopts the decision, whatever the current phase (RMRcvCommitMsg, RMRcvAbortMsg). */
function onOutcome(state: TwoPhaseState, outcome: Outcome, ctx: Context): void {
  ctx.cancelTimer("work");
  ctx.cancelTimer("wait-timeout");
  enter(state, outcome, ctx);
}

/** Sends the vote once the `prepared` phase is durable. */
function onDurable({ phase }: TwoPhaseState, ctx: Context): void {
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

/**
 * Records a vote if there is no decision yet (TMRcvPrepared). A repeated vote is accepted but does not postpone the
 * decision.
 */
function onPrepared(state: TwoPhaseState, from: NodeId, ctx: Context): void {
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
function onInquire(state: TwoPhaseState, from: NodeId, ctx: Context): void {
  if (state.phase === "committed" || state.phase === "aborted") ctx.send(from, messageOf(state.phase));
  else onPrepared(state, from, ctx);
}

/** Decides to commit (TMCommit). The decision is announced only once it is durable. */
function commit(state: TwoPhaseState, ctx: Context): void {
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
function abort(state: TwoPhaseState, ctx: Context): void {
  ctx.cancelTimer("decide");
  announce(state, "aborted", ctx);
}

function announce(state: TwoPhaseState, outcome: Outcome, ctx: Context): void {
  state.phase = outcome;
  ctx.annotate("decision", outcome);
  for (const manager of managersOf(ctx)) ctx.send(manager, messageOf(outcome));
}

function messageOf(outcome: Outcome): { readonly kind: "Commit" | "Abort" } {
  return { kind: outcome === "committed" ? "Commit" : "Abort" };
}

/** A node's phase, named as in the paper. `working` and `prepared` are undecided. */
type Phase = "working" | "prepared" | Outcome;
type Outcome = "committed" | "aborted";

/**
 * The state of a node, as plain data. The first replica is the transaction manager, and the others are resource
 * managers.
 */
interface TwoPhaseState {
  readonly options: TwoPhaseOptions;
  readonly isCoordinator: boolean;
  /** The current phase. The transaction manager is `prepared` while its decision to commit is being written. */
  phase: Phase;
  /** The resource managers known to be prepared, in node order. Used only by the transaction manager. */
  prepared: NodeId[];
}

/** A protocol message. `Prepared` is a vote. `Inquire` repeats a vote after a crash and requests the outcome. */
interface TwoPhaseMessage extends Message {
  readonly kind: "Prepared" | "Inquire" | "Commit" | "Abort";
}

const PHASE_CELL = "phase";

function coordinatorOf({ replicas }: Context): NodeId {
  return replicas[0]!;
}

function managersOf({ replicas }: Context): readonly NodeId[] {
  return replicas.slice(1);
}
