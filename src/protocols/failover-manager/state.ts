import type { DiscoveryUpdate, RpcClient } from "../../rpc/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { nextEpochOf, NO_NODE, type InfoReply } from "../management.ts";
import type { Status, StatusReply } from "./messages.ts";
import type { ManagerOptions } from "./options.ts";

/** The state of an agent, as plain data. A crash loses all of it except a switchover. Times are in microseconds on the monotonic clock. */
export interface AgentState {
  options: ManagerOptions;
  /** What has happened, recorded only to report options that had no effect. */
  readonly observed: Partial<
    Record<
      | "election"
      | "switchover"
      | "crash"
      | "failure"
      | "offline"
      | "restart"
      | "synchronous"
      | "maintenance"
      | "refusal"
      | "banned",
      true
    >
  >;
  /** The nodes of the managed store, and the one that this agent manages. */
  readonly databases: readonly NodeId[];
  readonly database: NodeId;
  /** False during the `startupTime` after a crash. */
  isStarted: boolean;
  /** The database that this agent considers the primary, and the configuration number that it announces with it. */
  primary: NodeId;
  configuration: number;
  /** The latest epoch that this agent knows. */
  epoch: number;
  /** The primary's last known log position, against which lag is measured. */
  publishedOffset: number;
  readonly subscribers: Set<NodeId>;

  /** The database's answer to the latest query. Undefined if it was not running. */
  report: InfoReply | undefined;
  /** The IDs of the latest query to the database, and of the latest one that is answered. */
  queried: number;
  answered: number;
  /** The steps that wait for the answer to a query, oldest first. */
  readonly waiters: Waiter[];
  downSinceUs: number | undefined;
  /** The number of failures of the database since the last `clear-failures`, and whether the latest one continues. */
  failCount: number;
  isFailing: boolean;
  /** The state of the watchdog's test write. */
  disk: "idle" | "testing" | "stalled";

  /** The surveys in progress, and the ID of the latest one. */
  readonly surveys: Survey[];
  lastSurvey: number;
  /** Why this agent did not promote its database in the latest election. */
  objection: string | undefined;
  /** Whether an operator's `failover` to this database is pending, and the ID of that command. */
  isForced: boolean;
  command: number | undefined;
  switchover: SwitchoverState | undefined;
  /** Exactly one of these is set, depending on whether there is a coordinator. */
  readonly lease: LeaseState | undefined;
  readonly monitor: MonitorState | undefined;
}

export type Step =
  | { readonly kind: "loop" | "offline" | "election" | "drain" | "promote" }
  | { readonly kind: "status"; readonly agent: NodeId; readonly survey: number };

export interface Waiter {
  readonly step: Step;
  readonly query: number;
}

/** A round of `Status` queries to other agents. */
export interface Survey {
  readonly id: number;
  readonly purpose: Status["purpose"];
  /** The nodes that have neither replied, refused the connection nor timed out. */
  readonly pending: Set<NodeId>;
  readonly replies: StatusReply[];
}

export interface SwitchoverState {
  step: "resume" | "check" | "drain" | "stop" | "hand-over";
  /** Set after a restart of the agent: whether it had demoted the database before the crash. */
  readonly hadStopped?: boolean;
  successor: NodeId | undefined;
  readonly isForced: boolean;
  readonly command: number | undefined;
  readonly startedUs: number;
}

/** The value under the coordinator's leader key. Every change is a compare-and-set. */
// An interface would not be assignable to `Value`.
export type LeaderRecord = {
  readonly version: number;
  readonly leader: NodeId;
  readonly epoch: number;
  readonly expiresUs: number;
  /** Set if the leader has given up the lease without a successor. Patroni deletes the key instead. */
  readonly isReleased?: true;
  /** Set by a switchover until the successor renews the lease, which it must do soon. */
  readonly isHandedOver?: true;
  readonly offset: number;
  /** The standby that has every acknowledged write, or `NO_NODE`. */
  readonly standby: NodeId;
};

/** The value under the member key of a standby's agent. */
export type MemberRecord = { readonly expiresUs: number; readonly syncPriority: number };

export interface LeaseState {
  readonly rpc: RpcClient;
  record: LeaderRecord | null;
  /** A read that returns a lower version is stale. */
  minVersion: number;
  /** The value of each agent's member key, by position. */
  readonly members: (MemberRecord | null)[];
  /** No key expires before this time, whatever its own expiration time. */
  graceUntilUs: number;
  /** Whether the coordinator has refused a request since its last response. */
  wasRefused: boolean;
  /** The step of the current cycle of the loop. */
  step: "idle" | "read" | "decide" | "write";
  /** Whether another cycle starts as soon as this one ends. */
  isDue: boolean;
  cycleUs: number;
  /** The number of requests that the step waits for. */
  pending: number;
  isWatching: boolean;
  /** The record that the cycle is writing, and the synchronous standby to assign if that succeeds. */
  proposal: { readonly record: LeaderRecord; readonly standby: NodeId | undefined } | undefined;
}

export interface MonitorState {
  step: "idle" | "check" | "wait" | "election";
  /** The number of consecutive failed checks of the primary, and the time of the first. */
  failures: number;
  failingSinceUs: number;
  /** Whether the node answered the last failed check, but as a standby. */
  isReachable: boolean;
  /** The reports of the other standbys' databases in the latest election, and the nodes that refused a connection in it. */
  readonly visible: Map<NodeId, InfoReply>;
  readonly refused: Set<NodeId>;
  /** The former primaries that have not been seen to replicate again. They do not count as standbys. */
  readonly retired: Set<NodeId>;
}

export function createAgentState(
  options: ManagerOptions,
  lease: LeaseState | undefined,
  ctx: Context,
): AgentState {
  const databases = ctx.resolve(options.manages);
  return {
    options,
    observed: {},
    databases,
    database: databases[ctx.index] ?? NO_NODE,
    isStarted: false,
    primary: NO_NODE,
    configuration: 0,
    epoch: 0,
    publishedOffset: 0,
    subscribers: new Set(),
    report: undefined,
    queried: 0,
    answered: 0,
    waiters: [],
    downSinceUs: undefined,
    failCount: 0,
    isFailing: false,
    disk: "idle",
    surveys: [],
    lastSurvey: 0,
    objection: undefined,
    isForced: false,
    command: undefined,
    switchover: undefined,
    lease,
    monitor: lease
      ? undefined
      : {
          step: "idle",
          failures: 0,
          failingSinceUs: 0,
          isReachable: false,
          visible: new Map(),
          refused: new Set(),
          retired: new Set(),
        },
  };
}

export function agentOf({ databases }: AgentState, database: NodeId, ctx: Context): NodeId {
  return ctx.replicas[databases.indexOf(database)]!;
}

/** Returns the epoch in which this agent's database leads if it is promoted now. */
export function nextEpoch({ databases, epoch }: AgentState, ctx: Context): number {
  return nextEpochOf(ctx.index, databases.length, epoch);
}

/** Records the primary, and announces a change to the clients that use this agent for discovery. */
export function announce(state: AgentState, primary: NodeId, configuration: number, ctx: Context): void {
  if (primary === state.primary) return;
  if (primary === state.database) endFailover(state, undefined, ctx);
  if (state.primary !== NO_NODE) {
    state.monitor?.retired.add(state.primary);
    ctx.annotate("named", `names ${ctx.nameOf(primary)} as the primary`, configuration);
    // The successor in a switchover can still fail to take over, so a `failover` to another node remains pending.
    if (primary === state.database || state.lease?.record?.isHandedOver !== true) {
      endFailover(state, `${ctx.nameOf(primary)} became the primary instead`, ctx);
      state.isForced = false;
    }
  }
  state.primary = primary;
  state.configuration = configuration;
  state.objection = undefined;
  for (const client of state.subscribers) notifyClient(state, client, ctx);
}

/** Reports the outcome of the operator's pending `failover`, if there is one. */
export function endFailover(state: AgentState, failure: string | undefined, ctx: Context): void {
  ctx.reportCommand(state.command, failure);
  state.command = undefined;
}

export function notifyClient({ primary, configuration }: AgentState, client: NodeId, ctx: Context): void {
  if (primary !== NO_NODE) ctx.send<DiscoveryUpdate>(client, { kind: "Named", node: primary, configuration });
}
