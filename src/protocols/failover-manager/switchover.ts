/** A primary's agent hands its role to a standby: at an operator's request, or because its database is down. */
import type { Context, NodeId } from "../../runtime/index.ts";
import { NO_NODE, type PauseWrites, type ReplicaInfo } from "../management.ts";
import { assign, demote, query, roleOf } from "./database.ts";
import { byRank, exclusionOf, startSurvey } from "./election.ts";
import type { StatusReply, Switchover } from "./messages.ts";
import { announce, type AgentState, type SwitchoverState } from "./state.ts";

/** Interval at which the agent checks whether the standbys have caught up, in microseconds. */
const DRAIN_POLL_US = 100_000;
/** Time that Patroni gives the standbys after the shutdown, in microseconds. */
const SETTLE_US = 1_000_000;

const UNFINISHED = "the switchover did not finish";

/** Starts a switchover. If it cannot start, returns the reason. */
export function startSwitchover(
  state: AgentState,
  { successor, isForced, command }: Omit<Switchover, "kind">,
  ctx: Context,
): string | undefined {
  if (state.primary !== state.database || state.lease?.record?.isReleased)
    return `${ctx.nameOf(state.database)} is not the primary`;
  if (state.switchover !== undefined) return "a switchover is already in progress";
  state.observed.switchover = true;
  state.switchover = { step: "check", successor, isForced, command, startedUs: ctx.monotonicTime() };
  ctx.reportCommand(command, UNFINISHED);
  startSurvey(state, "switchover", ctx.peers, ctx);
  return undefined;
}

/** Returns the switchover with which an agent restarts after it crashed during one. */
export function restoreSwitchover(saved: SwitchoverState): SwitchoverState {
  const { step, hadStopped } = saved;
  return {
    ...saved,
    step: "resume",
    hadStopped: hadStopped === true || step === "stop" || step === "hand-over",
  };
}

/** Checks the successor again in the first loop after a restart, because the other nodes may have changed. */
export function resumeSwitchover(state: AgentState, ctx: Context): void {
  if (state.switchover?.step !== "resume") return;
  state.switchover.step = "check";
  state.observed.switchover = true;
  startSurvey(state, "switchover", ctx.peers, ctx);
}

/** Chooses the successor. Its lag is measured against the last published position, so the check does not bound the loss. */
export function onSwitchoverSurvey(state: AgentState, replies: readonly StatusReply[], ctx: Context): void {
  const { switchover, options } = state;
  if (switchover?.step !== "check") return;
  const isResumed = switchover.hadStopped !== undefined;
  const primary = isResumed ? replies.find(({ role }) => role === "primary") : undefined;
  if (primary !== undefined) {
    abort(state, `${ctx.nameOf(primary.database)} became the primary while the agent was down`, ctx);
    // With a coordinator, the lease names the primary.
    if (state.lease === undefined) announce(state, primary.database, primary.epoch, ctx);
    ctx.setTimer("wake", 0);
    return;
  }
  const isDown = roleOf(state) === "down";
  const available = replies.filter(({ role }) => role !== "down");
  const named = available.filter(({ database }) => database === (switchover.successor ?? database));
  const [best] = named
    .filter((reply) => switchover.isForced || exclusionOf(state, reply) === undefined)
    .sort(byRank);
  if (best === undefined) {
    const [one] = named;
    const reason = one && `${ctx.nameOf(one.database)} is excluded, because ${exclusionOf(state, one)}`;
    const { successor } = switchover;
    const absence =
      successor === undefined
        ? "no successor is available"
        : `${ctx.nameOf(successor)} is down, stalled or being rebuilt, or its agent does not respond`;
    abort(state, reason ?? absence, ctx);
    if (isResumed) ctx.setTimer("wake", 0);
  } else if (
    isDown &&
    !switchover.isForced &&
    options.quorum !== "majority" &&
    available.length < options.quorum
  ) {
    abort(state, "too few nodes report their position", ctx);
  } else {
    switchover.successor = best.database;
    ctx.annotate(
      "switchover",
      `${isResumed ? "resumes the" : "starts a"} switchover to ${ctx.nameOf(best.database)}`,
    );
    ctx.reportCommand(switchover.command, UNFINISHED, true);
    if (isDown || switchover.hadStopped === true) {
      assign(state, NO_NODE, ctx);
      onSettled(state, ctx);
    } else {
      switchover.step = "drain";
      pollDrain(state, ctx);
    }
  }
}

export function pollDrain(state: AgentState, ctx: Context): void {
  if (state.switchover?.step !== "drain") return;
  ctx.send<PauseWrites>(state.database, { kind: "PauseWrites", forUs: Infinity });
  query(state, { kind: "drain" }, ctx);
}

/** Demotes the primary once every connected standby has its whole log. A standby that is not connected is not awaited. */
export function onDrainReport(state: AgentState, ctx: Context): void {
  const { switchover, report, options } = state;
  if (switchover?.step !== "drain") return;
  const replicas = connectedReplicas(state);
  const isBehind = ({ offset }: ReplicaInfo): boolean => offset < report!.offset;
  if (roleOf(state) === "primary" && (!report!.isPaused || replicas.some(isBehind))) {
    ctx.setTimer("drain", DRAIN_POLL_US);
  } else if (
    options.verifySwitchover &&
    !switchover.isForced &&
    !replicas.some(({ node }) => node === switchover.successor)
  ) {
    abort(state, `${ctx.nameOf(switchover.successor!)} has not confirmed the end of the log`, ctx);
    ctx.setTimer("wake", 0);
  } else {
    switchover.step = "stop";
    demote(state, "switchover", ctx);
    ctx.setTimer("settle", SETTLE_US);
  }
}

/** Lets the next cycle of the loop pass the role to the successor. */
export function onSettled({ switchover }: AgentState, ctx: Context): void {
  if (switchover === undefined) return;
  switchover.step = "hand-over";
  ctx.setTimer("wake", 0);
}

/** Returns the successor if the database has stopped and its role can be passed on. */
export function readySuccessor({ switchover }: AgentState): NodeId | undefined {
  return switchover?.step === "hand-over" ? switchover.successor : undefined;
}

/** Ends a switchover, because the role has been passed on, another database has taken over or the lease has expired. */
export function endSwitchover(state: AgentState, ctx: Context): void {
  const { command, step } = state.switchover ?? {};
  ctx.reportCommand(command, step === "hand-over" ? undefined : "the primary's agent lost its lease");
  state.switchover = undefined;
  ctx.cancelTimer("settle");
}

/** Returns the standbys whose replication link is neither closed nor silent for `replicationTimeout`. */
export function connectedReplicas({ report, options }: AgentState): ReplicaInfo[] {
  return (report?.replicas ?? []).filter(({ silentUs }) => silentUs < options.replicationTimeout);
}

function abort(state: AgentState, reason: string, ctx: Context): void {
  ctx.reportCommand(state.switchover!.command, reason);
  state.switchover = undefined;
  ctx.annotate("aborted", `aborts the switchover: ${reason}`);
}
