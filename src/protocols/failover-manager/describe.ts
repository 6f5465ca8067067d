import { formatDuration } from "../../base/index.ts";
import type { Countdown, Ineffective, NodeDescription, NodeNames } from "../../runtime/index.ts";
import { NO_NODE } from "../management.ts";
import { isLeaseHeld } from "./coordinator.ts";
import { roleOf } from "./database.ts";
import type { AgentState } from "./state.ts";

export function describe(state: AgentState, names: NodeNames, nowUs: number): NodeDescription {
  const { database, primary, lease, monitor, switchover, objection } = state;
  const nameOf = (node: number): string => (node === NO_NODE ? "none" : names(node));
  const rows: [string, string][] = [
    ["database", state.answered === 0 ? nameOf(database) : `${names(database)}, ${roleOf(state)}`],
    ["primary", nameOf(primary)],
  ];
  const record = lease?.record ?? undefined;
  const isExpired = record !== undefined && !isLeaseHeld(lease!, nowUs);
  if (record !== undefined) {
    const untilUs = Math.max(record.expiresUs, lease!.graceUntilUs);
    const ended = record.isReleased ? "released" : "expired";
    rows.push(["lease", isExpired ? ended : `until ${formatDuration(untilUs)}`]);
    rows.push(["published position", String(record.offset)]);
    if (state.options.synchronous !== false) rows.push(["synchronous standby", nameOf(record.standby)]);
  }
  const failures = monitor?.failures ?? 0;
  if (failures > 0) rows.push(["failed checks", String(failures)]);
  const { maxFailures } = state.options;
  if (maxFailures !== undefined) rows.push(["failures", `${state.failCount} of ${maxFailures}`]);
  if (switchover !== undefined) rows.push(["switchover", switchover.step]);
  if (state.options.maintenance) rows.push(["mode", "maintenance"]);
  if (objection !== undefined) rows.push(["not promoted", objection]);
  return { brief: `${isExpired || failures > 0 ? "lost" : "→"} ${nameOf(primary)}`, rows };
}

/** Returns the timeouts that are running and after which the agent acts. */
export function countdownsOf(state: AgentState, _localUs: number, nowUs: number): Countdown[] {
  const { lease, monitor, switchover, downSinceUs, options, objection } = state;
  const countdowns: Countdown[] = [];
  const add = (name: string, sinceUs: number): void =>
    void countdowns.push({ name, elapsedUs: nowUs - sinceUs });
  if (lease?.record && isLeaseHeld(lease, nowUs)) {
    add("lease", lease.record.expiresUs - options.ttl);
    if (
      downSinceUs !== undefined &&
      state.primary === state.database &&
      nowUs - downSinceUs < options.startTimeout
    )
      add("`startTimeout`", downSinceUs);
  }
  // An election that waits for the agent's own database has no time limit.
  if (
    monitor !== undefined &&
    monitor.failures > 0 &&
    objection === undefined &&
    (monitor.step !== "election" || state.surveys.length > 0)
  )
    add("limit of `attempts`", monitor.failingSinceUs);
  if (switchover?.step === "drain") add("`replicationTimeout`", switchover.startedUs);
  return countdowns;
}

export function untriggeredOptions(
  { observed, options }: AgentState,
  neverFired: (...timers: string[]) => string | false,
): Ineffective {
  const noElection = observed.election !== true && "no agent held an election";
  const noCandidate = observed.switchover !== true && noElection;
  const noSwitchover = observed.switchover !== true && "no switchover started";
  // An agent misses a fault that ends between two loops, so the reasons describe what the agents observed.
  const noCrash = observed.crash !== true && "no agent's loop found its database down";
  const isOnline = observed.offline !== true && "no agent of a running primary gave up on the coordinator";
  const noFailure = observed.failure !== true && "no check of the primary failed";
  const isAsynchronous = options.synchronous === false && observed.synchronous !== true;
  return {
    connectTimeout: neverFired("survey", "check"),
    ttl: isAsynchronous && noElection,
    retryTimeout: neverFired("give-up", "timeout"),
    selfDemotion: isOnline,
    failsafe: isOnline,
    attempts: noFailure,
    attemptInterval: noFailure,
    failureDetector:
      observed.refusal !== true && isOnline && noElection && "no agent found the lease expired",
    priority: noCandidate,
    syncPriority: isAsynchronous && "`synchronous` was never on",
    maxFailures:
      observed.banned === true ? noCandidate : "no agent counted that many failures of its database",
    maxLag: noCandidate,
    writeSize: noCandidate,
    quorum: noCandidate,
    waitForDetach: noElection,
    replicationTimeout: isAsynchronous && noSwitchover,
    verifySwitchover: noSwitchover,
    restart: noCrash,
    startupTime:
      observed.restart !== true && noCrash && "no agent was restarted, and none restarted a database",
    startTimeout: noCrash,
    maintenance:
      observed.maintenance !== true && isOnline && noCrash && noElection && "no agent observed a failure",
  };
}
