/** An agent's supervision of its own database: queries, commands, restarts and the watchdog. */
import type { Context, NodeId } from "../../runtime/index.ts";
import { NO_NODE, type Info, type InfoReply, type Ping, type ReplicaOf } from "../management.ts";
import type { StatusReply } from "./messages.ts";
import type { AgentState, Step } from "./state.ts";

/** Time after which an unanswered query is sent again, in microseconds. */
const REQUERY_US = 1_000_000;

/** Queries the database, and continues with `step` once it answers. A frozen database blocks the step indefinitely. */
export function query(state: AgentState, step: Step, ctx: Context): void {
  const askerOf = (one: Step): string | NodeId => (one.kind === "status" ? one.agent : one.kind);
  const earlier = state.waiters.findIndex((waiter) => askerOf(waiter.step) === askerOf(step));
  // Keep the place of an earlier request, so that repeated requests cannot starve a slow database's answers.
  if (earlier >= 0) state.waiters[earlier] = { step, query: state.waiters[earlier]!.query };
  else state.waiters.push({ step, query: ++state.queried });
  sendQuery(state, ctx);
}

/** Sends the latest query if a step waits for it. An agent sees without a query that the process is not running. */
export function sendQuery(state: AgentState, ctx: Context): void {
  if (state.waiters.length === 0) return;
  if (ctx.control.isRunning(state.database)) {
    ctx.send<Info>(state.database, { kind: "Info", id: state.queried });
    ctx.setTimer("query", REQUERY_US);
  } else {
    state.report = undefined;
    state.answered = state.queried;
  }
}

export function onReport(state: AgentState, report: InfoReply, ctx: Context): void {
  if (report.id! <= state.answered || report.id! > state.queried) return;
  state.answered = report.id!;
  state.report = report;
  state.epoch = Math.max(state.epoch, report.epoch);
  state.downSinceUs = undefined;
  if (state.answered === state.queried) ctx.cancelTimer("query");
}

/** Returns the database's role as of the latest query. */
export function roleOf({ report, disk, database }: AgentState): StatusReply["role"] {
  if (report === undefined || disk === "stalled") return "down";
  if (report.primary === database) return "primary";
  return report.primary === NO_NODE ? "detached" : "standby";
}

/** Tells the database to replicate `primary`, which may be the database itself or `NO_NODE`. */
export function assign(
  { database, epoch }: AgentState,
  primary: NodeId,
  ctx: Context,
  synchronous?: ReplicaOf["synchronous"],
): void {
  ctx.send<ReplicaOf>(database, { kind: "ReplicaOf", primary, epoch, synchronous });
}

export function demote(state: AgentState, reason: string, ctx: Context): void {
  ctx.annotate("demoted", `demotes ${ctx.nameOf(state.database)}: ${reason}`);
  assign(state, NO_NODE, ctx);
}

/** Makes the database a standby of `primary`. */
export function follow(state: AgentState, primary: NodeId, ctx: Context): void {
  if (state.report === undefined) return;
  if (state.report.primary === state.database)
    ctx.annotate("demoted", `demotes ${ctx.nameOf(state.database)}: ${ctx.nameOf(primary)} is the primary`);
  assign(state, primary, ctx);
}

/** Runs once per loop, after a query. Restarts a database that is down, and starts the watchdog's test of one that is up. */
export function supervise(state: AgentState, ctx: Context): void {
  const { restart, startupTime, watchdog, maintenance } = state.options;
  if (!maintenance) countFailure(state);
  if (state.report === undefined) {
    state.observed.crash = true;
    state.disk = "idle";
    ctx.cancelTimer("watchdog");
    if (maintenance) {
      // The restart and `startTimeout` begin in the first loop after the maintenance.
      ctx.cancelTimer("restart");
      state.downSinceUs = undefined;
    } else if (state.downSinceUs === undefined) {
      if (restart) ctx.setTimer("restart", startupTime);
      state.downSinceUs = ctx.monotonicTime();
    }
  } else if (watchdog !== undefined) {
    ctx.send<Ping>(state.database, { kind: "Ping", syncsDisk: true });
    if (state.disk !== "idle") return;
    state.disk = "testing";
    ctx.setTimer("watchdog", watchdog);
  }
}

/** Counts a crash or a failed watchdog test once, however many loops it lasts. */
function countFailure(state: AgentState): void {
  const isFailing = roleOf(state) === "down";
  if (isFailing && !state.isFailing) state.failCount++;
  state.isFailing = isFailing;
  if (isBanned(state)) state.observed.banned = true;
}

export function isBanned({ failCount, options }: AgentState): boolean {
  return failCount >= (options.maxFailures ?? Infinity);
}

export function restartDatabase(state: AgentState, ctx: Context): void {
  const { database, options } = state;
  if (ctx.control.isRunning(database)) return;
  if (ctx.control.canReach(database) && !options.maintenance) {
    ctx.annotate("restarted", `restarts ${ctx.nameOf(database)}`);
    ctx.control.inject({ do: "restart", nodes: [ctx.nameOf(database)] });
    ctx.setTimer("wake", 0);
  }
  // The database may crash again before the agent has seen it running.
  ctx.setTimer("restart", Math.max(options.startupTime, options.loopInterval));
}

export function onDiskTested(state: AgentState, ctx: Context): void {
  state.disk = "idle";
  ctx.cancelTimer("watchdog");
}

export function onWatchdogExpired(state: AgentState, ctx: Context): void {
  if (state.options.maintenance) {
    state.observed.maintenance = true;
    ctx.setTimer("watchdog", state.options.loopInterval);
    return;
  }
  if (state.primary === state.database) demote(state, "its disk does not respond", ctx);
  state.disk = "stalled";
  ctx.setTimer("wake", 0);
}
