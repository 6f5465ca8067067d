/**
 * The loop of an agent without a coordinator, after repmgrd. A standby's agent checks the primary directly, and runs an
 * election after enough failures. The election does not demote the old primary.
 */
import type { Context, NodeId } from "../../runtime/index.ts";
import { NO_NODE, type Info, type InfoReply } from "../management.ts";
import { assign, follow, query, roleOf, supervise } from "./database.ts";
import { otherStandbys, startSurvey, statusOf, winsElection } from "./election.ts";
import type { Follow, Promote, StatusReply } from "./messages.ts";
import { agentOf, announce, endFailover, nextEpoch, type AgentState } from "./state.ts";
import { endSwitchover, readySuccessor } from "./switchover.ts";

/** The number of failed checks before `attempts` start to count: the regular one, and one on a new connection. */
const INITIAL_CHECKS = 2;

/** Continues a loop that has queried the agent's own database. */
export function monitorPrimary(state: AgentState, ctx: Context): void {
  const { report } = state;
  const role = roleOf(state);
  const successor = readySuccessor(state);
  supervise(state, ctx);
  if (successor !== undefined) {
    endSwitchover(state, ctx);
    ctx.send<Promote>(agentOf(state, successor, ctx), { kind: "Promote", epoch: state.epoch });
    adoptPrimary(state, successor, ctx);
    return;
  }
  if (report === undefined || role === "down" || state.switchover !== undefined) return;
  const isOwn = !knowsOtherPrimary(state);
  // A primary that restarts resumes its role, as PostgreSQL does. After a watchdog reset, it must win an election first.
  if (role === "primary" || (wasPrimary(state) && state.options.watchdog === undefined)) {
    keepPrimary(state, ctx);
  } else if (state.monitor!.step === "idle") {
    if (isOwn && role === "detached") startElection(state, ctx);
    else {
      if (isOwn) announce(state, report.primary, state.epoch, ctx);
      follow(state, state.primary, ctx);
      checkPrimary(state, ctx);
    }
  }
}

function knowsOtherPrimary({ primary, database }: AgentState): boolean {
  return primary !== NO_NODE && primary !== database;
}

/** Returns whether the database has stopped being the primary, and the agent knows no successor. */
function wasPrimary(state: AgentState): boolean {
  return !knowsOtherPrimary(state) && roleOf(state) === "detached" && state.report!.wasPrimary === true;
}

function keepPrimary(state: AgentState, ctx: Context): void {
  announce(state, state.database, state.epoch, ctx);
  state.publishedOffset = state.report!.offset;
  assign(state, state.database, ctx);
}

function checkPrimary(state: AgentState, ctx: Context): void {
  state.monitor!.step = "check";
  ctx.send<Info>(state.primary, { kind: "Info" });
  ctx.setTimer("check", state.options.connectTimeout);
}

/** Handles the report of another database: the primary, or a standby in an election. */
export function onOtherReport(state: AgentState, from: NodeId, report: InfoReply, ctx: Context): void {
  const monitor = state.monitor!;
  for (const { pending } of state.surveys) if (pending.delete(from)) monitor.visible.set(from, report);
  if (from !== state.primary || monitor.step !== "check") return;
  if (report.primary === from) {
    for (const { node, silentUs } of report.replicas)
      if (silentUs < state.options.replicationTimeout) monitor.retired.delete(node);
    state.publishedOffset = report.offset;
    state.epoch = Math.max(state.epoch, report.epoch);
    resetChecks(state, ctx);
  } else onCheckFailed(state, true, ctx);
}

/** Handles a refused or closed connection, which fails a check without waiting for `connectTimeout`. */
export function onRefused(state: AgentState, node: NodeId, ctx: Context): void {
  state.monitor!.refused.add(node);
  if (node === state.primary && state.monitor!.step === "check") onCheckFailed(state, false, ctx);
}

export function onCheckTimer(state: AgentState, ctx: Context): void {
  if (state.monitor!.step === "wait") checkPrimary(state, ctx);
  else onCheckFailed(state, false, ctx);
}

function onCheckFailed(state: AgentState, isReachable: boolean, ctx: Context): void {
  const monitor = state.monitor!;
  monitor.isReachable = isReachable;
  state.observed.failure = true;
  if (++monitor.failures === 1) monitor.failingSinceUs = ctx.monotonicTime();
  if (monitor.failures <= INITIAL_CHECKS) checkPrimary(state, ctx);
  else if (monitor.failures < INITIAL_CHECKS + state.options.attempts) awaitNextAttempt(state, ctx);
  else startElection(state, ctx);
}

function awaitNextAttempt(state: AgentState, ctx: Context): void {
  state.monitor!.step = "wait";
  ctx.setTimer("check", state.options.attemptInterval);
}

function resetChecks({ monitor }: AgentState, ctx: Context): void {
  monitor!.step = "idle";
  monitor!.failures = 0;
  ctx.cancelTimer("check");
}

function startElection(state: AgentState, ctx: Context): void {
  state.observed.election = true;
  state.monitor!.step = "election";
  ctx.cancelTimer("check");
  query(state, { kind: "election" }, ctx);
}

export function surveyStandbys(state: AgentState, ctx: Context): void {
  startSurvey(state, "election", state.monitor!.isReachable ? ctx.peers : standbyAgents(state, ctx), ctx);
  state.monitor!.visible.clear();
  state.monitor!.refused.clear();
  // repmgrd counts the databases that it reaches, whether or not their agents are running.
  for (const node of state.options.quorum === "majority" ? otherStandbys(state) : []) {
    state.surveys.at(-1)!.pending.add(node);
    ctx.send<Info>(node, { kind: "Info" });
  }
}

/** repmgrd reads a sibling's position from its database, so an agent that is only unreachable remains a rival. */
function statusesOfSilentAgents(
  state: AgentState,
  replies: readonly StatusReply[],
  ctx: Context,
): StatusReply[] {
  const { visible, refused } = state.monitor!;
  return Array.from(visible).flatMap(([database, { primary, offset, epoch }]): StatusReply | [] => {
    const isPrimary = primary === database;
    if (
      replies.some((one) => one.database === database) ||
      (!isPrimary && refused.has(agentOf(state, database, ctx)))
    )
      return [];
    return {
      ...statusOf(state, 0),
      database,
      offset,
      epoch,
      isBanned: false,
      role: isPrimary ? "primary" : "standby",
    };
  });
}

export function onStandbysSurveyed(state: AgentState, ofAgents: readonly StatusReply[], ctx: Context): void {
  if (state.monitor!.step !== "election") return;
  const replies = [...ofAgents, ...statusesOfSilentAgents(state, ofAgents, ctx)];
  const primary = replies.find(({ role }) => role === "primary");
  if (primary === undefined && wasPrimary(state)) {
    resetChecks(state, ctx);
    keepPrimary(state, ctx);
  } else if (winsElection(state, replies, ctx)) promote(state, ctx);
  else if (primary !== undefined) adoptPrimary(state, primary.database, ctx);
  else if (state.monitor!.failures > 0) awaitNextAttempt(state, ctx);
  else resetChecks(state, ctx);
}

export function promote(state: AgentState, ctx: Context): void {
  const { database } = state;
  const role = roleOf(state);
  if (role === "down" || role === "primary") {
    endFailover(state, `${ctx.nameOf(database)} is ${role === "down" ? role : "already a primary"}`, ctx);
    return;
  }
  const epoch = (state.epoch = nextEpoch(state, ctx));
  ctx.annotate("promoted", `promotes ${ctx.nameOf(database)}`, epoch);
  assign(state, database, ctx);
  for (const agent of standbyAgents(state, ctx))
    ctx.send<Follow>(agent, { kind: "Follow", primary: database, epoch });
  announce(state, database, epoch, ctx);
  resetChecks(state, ctx);
}

export function onFollow(state: AgentState, { primary, epoch }: Follow, ctx: Context): void {
  if (epoch < state.epoch || state.primary === state.database) return;
  state.epoch = epoch;
  adoptPrimary(state, primary, ctx);
}

function adoptPrimary(state: AgentState, primary: NodeId, ctx: Context): void {
  announce(state, primary, state.epoch, ctx);
  assign(state, primary, ctx);
  resetChecks(state, ctx);
}

/** Returns the other agents, except the one of the primary that this agent knows. */
function standbyAgents({ databases, primary }: AgentState, ctx: Context): NodeId[] {
  return ctx.replicas.filter((agent, position) => agent !== ctx.self && databases[position] !== primary);
}
