import { onCallTimer, onDisconnect, onResponse, RPC_TIMERS, takeResult } from "../../rpc/index.ts";
import {
  createProgramEntry,
  type Context,
  type DisconnectReason,
  type NodeId,
  type Program,
} from "../../runtime/index.ts";
import { NO_NODE } from "../management.ts";
import { createLease } from "./coordinator.ts";
import { onDiskTested, onReport, onWatchdogExpired, query, restartDatabase, sendQuery } from "./database.ts";
import { countdownsOf, describe, untriggeredOptions } from "./describe.ts";
import { onStatusReply, statusOf, takeSurvey } from "./election.ts";
import {
  decide,
  onCallResult,
  onElectionReport,
  onElectionSurvey,
  onFailsafeSurvey,
  onGiveUp,
  onOfflineReport,
  onSurveyed,
  onWatchTimer,
  startCycle,
} from "./lease.ts";
import {
  AGENT_MESSAGES,
  describeMessage,
  type AgentMessage,
  type Promote,
  type Switchover,
} from "./messages.ts";
import {
  monitorPrimary,
  onCheckTimer,
  onFollow,
  onOtherReport,
  onRefused,
  onStandbysSurveyed,
  promote,
  surveyStandbys,
} from "./monitor.ts";
import {
  ineffectiveOptions,
  managerCalls,
  managerOptions,
  managerProblems,
  managerWarnings,
  type ManagerOptions,
} from "./options.ts";
import {
  agentOf,
  createAgentState,
  endFailover,
  notifyClient,
  type AgentState,
  type Step,
  type Survey,
  type SwitchoverState,
} from "./state.ts";
import {
  onDrainReport,
  onSettled,
  onSwitchoverSurvey,
  pollDrain,
  restoreSwitchover,
  resumeSwitchover,
  startSwitchover,
} from "./switchover.ts";

type TimerHandler = (state: AgentState, ctx: Context, key: number) => void;

const TIMER_HANDLERS: Readonly<Record<string, TimerHandler>> = {
  start,
  loop(state, ctx) {
    ctx.setTimer("loop", state.options.loopInterval);
    runLoop(state, ctx);
  },
  wake: runLoop,
  query: sendQuery,
  restart: restartDatabase,
  watchdog: onWatchdogExpired,
  survey: ({ surveys }, _ctx, key) => surveys.find(({ id }) => id === key)?.pending.clear(),
  drain: pollDrain,
  settle: onSettled,
  watch: onWatchTimer,
  "give-up": onGiveUp,
  check: onCheckTimer,
};

/**
 * A failover manager with one agent next to each node of a primary-backup store. With a coordinator, the primary's
 * agent holds a lease (`lease.ts`). Without one, the standbys' agents check the primary themselves (`monitor.ts`).
 *
 * The rules follow the documentation and the measured behavior of Patroni 4.0 and repmgr 5.3. See docs/failover.md.
 */
export const failoverManager: Program<AgentState, AgentMessage, ManagerOptions> = {
  name: "failover-manager",
  messages: AGENT_MESSAGES,
  timers: [...Object.keys(TIMER_HANDLERS), ...RPC_TIMERS],
  init: (options, ctx) => create(options, 0, ctx),
  onRestart(_durable, ctx, options, accounting) {
    const state = create(options, options.startupTime, ctx);
    if (accounting !== undefined) state.switchover = restoreSwitchover(accounting as SwitchoverState);
    state.observed.restart = true;
    return state;
  },
  onMessage(state, from, message, ctx) {
    if (message.kind === "Subscribe") {
      state.subscribers.add(from);
      notifyClient(state, from, ctx);
    } else if (state.isStarted) onMessage(state, from, message, ctx);
    advance(state, ctx);
  },
  onTimer(state, name, ctx, key) {
    if (RPC_TIMERS.includes(name)) onCallTimer({ rpc: state.lease!.rpc, ctx }, name, key);
    else TIMER_HANDLERS[name]!(state, ctx, key);
    advance(state, ctx);
  },
  network: { onDisconnect: onConnectionLost },
  timing: { ignoresWallClock: true },
  admin: { commands: ["switchover", "failover", "clear-failures"], commandTargets: "one", onCommand },
  config: {
    sharedOptions: ["preset", "manages", "coordinator", "failureDetector", "synchronous", "maintenance"],
    reconfigurable: ["synchronous", "maintenance"],
    onReconfigure(state, to) {
      state.options = { ...state.options, ...to };
      if ("synchronous" in to) state.observed.synchronous = true;
    },
    ineffectiveOptions,
    untriggeredOptions,
  },
  metrics: {
    measures: {},
    measure: () => [],
    measureDown: () => [],
    isSteady: () => true,
    saveAccounting: ({ switchover }) => switchover,
  },
  recovery: { countdowns: countdownsOf },
  display: {
    describe,
    describeMessage,
    notes: ["promoted", "demoted", "declined", "named", "restarted", "switchover", "aborted"],
    keyEvents: ["promoted", "demoted", "declined", "restarted", "switchover", "aborted"],
    assumptions: [
      "An agent reaches its own database over the network, so a fault of a host must name both nodes.",
      "Promotion, demotion and the rewind of an old primary take no time.",
      "A switchover survives a crash of the primary's agent, as if its request were stored in the coordinator.",
      "Leases expire by an ideal clock, and agents poll the coordinator instead of watching it.",
      "There is at most one synchronous standby, and no hardware watchdog stops the primary of a dead agent.",
    ],
  },
};

export const entry = createProgramEntry({
  program: failoverManager,
  options: managerOptions,
  problems: managerProblems,
  warnings: managerWarnings,
  calls: managerCalls,
});

function create(options: ManagerOptions, delayUs: number, ctx: Context): AgentState {
  ctx.setTimer("start", delayUs);
  const lease = options.coordinator === undefined ? undefined : createLease(options, ctx);
  return createAgentState(options, lease, ctx);
}

/** Runs the first loop. The second follows after a random part of the interval, so that the loops of agents are not aligned. */
function start(state: AgentState, ctx: Context): void {
  if (state.database === NO_NODE) return;
  state.isStarted = true;
  ctx.setTimer("loop", Math.ceil(ctx.random() * state.options.loopInterval));
  runLoop(state, ctx);
  if (state.lease !== undefined) onWatchTimer(state, ctx);
}

function runLoop(state: AgentState, ctx: Context): void {
  if (state.lease === undefined) query(state, { kind: "loop" }, ctx);
  else startCycle(state, ctx);
}

function onMessage(state: AgentState, from: NodeId, message: AgentMessage, ctx: Context): void {
  switch (message.kind) {
    case "Response":
      onResponse({ rpc: state.lease!.rpc, ctx }, from, message);
      return;
    case "InfoReply":
      if (from === state.database) onReport(state, message, ctx);
      else onOtherReport(state, from, message, ctx);
      return;
    case "Pong":
      onDiskTested(state, ctx);
      return;
    case "Status":
      if (message.purpose !== "failsafe") state.observed[message.purpose] = true;
      if (state.lease !== undefined) onSurveyed(state, message, ctx);
      query(state, { kind: "status", agent: from, survey: message.survey }, ctx);
      return;
    case "StatusReply":
      onStatusReply(state, from, message);
      return;
    case "Switchover": {
      const refusal = startSwitchover(state, message, ctx);
      if (refusal !== undefined) ctx.reportCommand(message.command, refusal);
      return;
    }
    case "Promote":
      onPromote(state, message, ctx);
      return;
    case "Follow":
      onFollow(state, message, ctx);
      return;
    default:
  }
}

function onConnectionLost(state: AgentState, peer: NodeId, reason: DisconnectReason, ctx: Context): void {
  if (state.lease !== undefined && ctx.resolve(state.options.coordinator!).includes(peer))
    onDisconnect({ rpc: state.lease.rpc, ctx }, peer, reason);
  else if (reason === "silent") return;
  else if (peer === state.database) sendQuery(state, ctx);
  else if (state.monitor !== undefined) onRefused(state, peer, ctx);
  for (const { pending } of state.surveys) pending.delete(peer);
  advance(state, ctx);
}

/** Executes an operator's command. Its target is the database to promote, by default the agent's own. */
function onCommand(
  state: AgentState,
  command: string,
  target: NodeId | undefined,
  ctx: Context,
  id: number,
): string | undefined {
  const { database, databases, primary, epoch, options } = state;
  const isSwitchover = command === "switchover";
  const successor = target ?? (isSwitchover && database === primary ? undefined : database);
  if (!state.isStarted) return `${ctx.nameOf(ctx.self)} is starting`;
  if (command === "clear-failures") return clearFailures(state, target ?? database, ctx);
  if (successor !== undefined && !databases.includes(successor))
    return `${ctx.nameOf(successor)} is not a node of "${options.manages}"`;
  if (successor === primary) return `${ctx.nameOf(primary)} is already the primary`;
  if (isSwitchover && primary === NO_NODE) return "there is no primary";
  if (successor === undefined && options.maintenance)
    return "a switchover in maintenance mode requires a `target`";
  const message: Switchover | Promote = isSwitchover
    ? { kind: "Switchover", successor, isForced: false, command: id }
    : { kind: "Promote", epoch, command: id };
  const agent = agentOf(state, isSwitchover ? primary : successor!, ctx);
  if (agent !== ctx.self) {
    ctx.reportCommand(id, `${ctx.nameOf(agent)} is down, starting or unreachable`);
    ctx.send(agent, message);
  } else if (isSwitchover && state.switchover !== undefined) return "a switchover is already in progress";
  else onMessage(state, agent, message, ctx);
  advance(state, ctx);
  return undefined;
}

function clearFailures(state: AgentState, target: NodeId, ctx: Context): string | undefined {
  if (target !== state.database) return `${ctx.nameOf(ctx.self)} does not manage ${ctx.nameOf(target)}`;
  if (state.options.maxFailures === undefined) return "the command requires `maxFailures`";
  if (state.failCount === 0) return `${ctx.nameOf(target)} has no failures`;
  state.failCount = 0;
  return undefined;
}

function onPromote(state: AgentState, { epoch, command }: Promote, ctx: Context): void {
  state.epoch = Math.max(state.epoch, epoch);
  const name = ctx.nameOf(state.database);
  if (state.primary === state.database) {
    ctx.reportCommand(command, `${name} is already the primary`);
    return;
  }
  endFailover(state, "a later command replaced it", ctx);
  state.command = command;
  state.isForced = state.lease !== undefined;
  ctx.reportCommand(
    command,
    state.isForced ? `${name} did not obtain the lease` : `${name} does not respond`,
  );
  if (state.isForced) startCycle(state, ctx);
  else query(state, { kind: "promote" }, ctx);
}

/** Continues every step whose call, query or survey has ended. */
function advance(state: AgentState, ctx: Context): void {
  const { lease, waiters } = state;
  for (;;) {
    const result = lease && takeResult(lease.rpc);
    if (result !== undefined) onCallResult(state, result, ctx);
    else if ((waiters[0]?.query ?? Infinity) <= state.answered) onQueried(state, waiters.shift()!.step, ctx);
    else {
      const survey = takeSurvey(state, ctx);
      if (survey === undefined) return;
      onSurveyEnded(state, survey, ctx);
    }
  }
}

function onQueried(state: AgentState, step: Step, ctx: Context): void {
  const hasLease = state.lease !== undefined;
  switch (step.kind) {
    case "loop":
      resumeSwitchover(state, ctx);
      (hasLease ? decide : monitorPrimary)(state, ctx);
      return;
    case "election":
      (hasLease ? onElectionReport : surveyStandbys)(state, ctx);
      return;
    case "offline":
      onOfflineReport(state, ctx);
      return;
    case "drain":
      onDrainReport(state, ctx);
      return;
    case "promote":
      promote(state, ctx);
      return;
    case "status":
      ctx.send(step.agent, statusOf(state, step.survey));
  }
}

function onSurveyEnded(state: AgentState, { purpose, replies }: Survey, ctx: Context): void {
  if (purpose === "switchover") onSwitchoverSurvey(state, replies, ctx);
  else if (purpose === "failsafe") onFailsafeSurvey(state, replies, ctx);
  else if (state.lease === undefined) onStandbysSurveyed(state, replies, ctx);
  else onElectionSurvey(state, replies, ctx);
}
