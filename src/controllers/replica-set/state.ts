import {
  callPolicy,
  createRpcClient,
  DEFAULT_POLICY,
  edgeTo,
  type Caller,
  type RpcClient,
} from "../../rpc/index.ts";
import { splitTarget, type Context, type NodeId, type ReplicaPhase } from "../../runtime/index.ts";
import type { Observer } from "../observer.ts";
import { rollingSchema, type Strategy } from "./actions.ts";
import { createHistory, type AutoscalerHistory } from "./autoscaler.ts";
import type { MemberUpdate } from "./members.ts";
import { FIRST_VERSION, type ControllerOptions } from "./options.ts";
import { warmPoolSize, type WarmPool } from "./warm-pool.ts";

/** The probes, in the order of the RPC client's edges. Each is also the name of a timer, keyed by node. */
export const PROBES = ["startupProbe", "readinessProbe", "livenessProbe"] as const;
export type ProbeName = (typeof PROBES)[number];

export interface ControllerState {
  readonly options: ControllerOptions;
  readonly rpc: RpcClient;
  /** The desired number of replicas, over all versions. */
  desired: number;
  /** The value of `desired` for which the sets were last sized. */
  distributed: number;
  /** The versions that have been deployed, in the order of their first deployment. */
  readonly sets: VersionSet[];
  /** The version that the latest deployment requested. */
  version: string;
  strategy: Strategy;
  trial: Trial;
  isPaused: boolean;
  /** Whether the latest deployment is still in progress. */
  isRollingOut: boolean;
  /** The latest deployment, while it waits for the control plane. */
  deferred: { readonly version: string; readonly strategy: Strategy } | undefined;
  /** Whether a call to the control plane is in flight, or will be retried. */
  awaitsControlPlane: boolean;
  isControlPlaneFailing: boolean;
  /** The number of replicas that were replaced before they were ready, since a replica last became ready. */
  failedStarts: number;
  /** All replicas, including draining ones. */
  readonly replicas: Map<NodeId, Replica>;
  /** The changes of the member list that have not been published to callers yet, oldest first. */
  readonly unpublished: MemberUpdate[];
  /** The nodes whose place in the member list may have changed since its last update. */
  readonly changedNodes: Set<NodeId>;
  /** Whether the ready replicas or the traffic split may have changed since the last update. */
  hasMembersChanged: boolean;
  readonly history: AutoscalerHistory;
  /** The time of the autoscaler's previous reading. */
  readUs: number;
  /** The time between its last two readings. */
  readIntervalUs: number;
  /** The options that have had an effect. */
  readonly triggered: Set<string>;
  readonly warmPool?: WarmPool;
}

/** The progress of a canary or shadow deployment. */
interface Trial {
  /** The index of the last deployed set that served traffic when this deployment began, or -1 if none did. */
  readonly stable: number;
  /** The limits of the latest rolling update before this deployment, which apply to a rollback. */
  readonly rolling: Strategy["rolling"];
  /** The index of the current step. */
  step: number;
  /** The share of the traffic that the new version gets now. It lags behind the step while replicas start. */
  share: number;
  /** The end of the current step. Undefined until it begins. */
  endUs: number | undefined;
  observer: Observer | undefined;
  /** Whether the step was extended because `rollbackIf` evaluated to unknown. */
  isInconclusive: boolean;
}

export function createTrial(stable = -1, rolling = DEFAULT_STRATEGY.rolling): Trial {
  return { stable, rolling, step: 0, share: 0, endUs: undefined, observer: undefined, isInconclusive: false };
}

/** The replicas of one version, like a Kubernetes ReplicaSet. */
export interface VersionSet {
  readonly version: string;
  /** Exceeds the length of `nodes` while no node is available for a new replica. */
  desired: number;
  /** The nodes of the replicas that are not draining, oldest first. */
  readonly nodes: NodeId[];
  /** The number of `nodes` in each zone. A service without zones has one. */
  readonly zoneSizes: number[];
  /** All nodes of the version before this index have a replica, or are in `vacated`. */
  firstFree: number;
  /** With `avoidsReuse`, the free nodes that have had a replica, in the order in which they lost it. */
  readonly vacated: Set<NodeId>;
  /** Whether the latest placement found too few nodes. */
  isBlocked: boolean;
  ready: number;
  /** Whether a blue/green deployment keeps traffic away from the set. */
  isStandby: boolean;
  /** Whether the set has replicas that serve no caller, as of the latest `standby` note. A canary does serve callers. */
  isIdle: boolean;
  /** For a standby set that a blue/green deployment has replaced, the time until which it keeps its replicas. */
  keptUntilUs: number;
}

export interface Replica {
  readonly node: NodeId;
  /** The index in `sets`. */
  readonly set: number;
  phase: ReplicaPhase;
  /**
   * - `booting`: within its `startupTime`.
   * - `backoff`: waiting for a restart.
   * - `failed`: kept down by a fault.
   */
  process: "booting" | "running" | "backoff" | "failed";
  /** The time of the replica's `lifecycle` timer, or Infinity. */
  dueUs: number;
  /** Negative infinity for the replicas that exist at the start of the run, as are `bootedUs` and `readyUs`. */
  readonly createdUs: number;
  /** The start of the current process. */
  bootedUs: number;
  /** The time at which the replica last became ready. Undefined if it never has. */
  readyUs: number | undefined;
  /** The time at which a draining replica is killed. */
  killUs: number;
  /** The restarts since the backoff was last reset. */
  restarts: number;
  /** Consecutive results of each of `PROBES`: positive for successes, negative for failures. */
  streaks: [number, number, number];
  /** The probes that are in flight, and whether the next one of the same kind is already due. */
  probing: Partial<Record<ProbeName, "sent" | "overdue" | undefined>>;
  hasPassedStartup: boolean;
  passesReadiness: boolean;
  isGateOpen: boolean;
  /** The counters and the time of the autoscaler's previous reading. Undefined until the process first runs. */
  reading: readonly [counter: number, timeUs: number, atUs: number] | undefined;
}

/** The state and context with which a controller handles one event. */
export interface Controller extends Caller {
  readonly state: ControllerState;
}

const NO_POLICY = callPolicy.parse({});
export const DEFAULT_STRATEGY: Strategy = { rolling: rollingSchema.parse({}) };

export function createState(options: ControllerOptions, ctx: Context): ControllerState {
  const { system, replicas } = options;
  const nodes = ctx.resolve(system).slice(0, replicas);
  const initial = (node: NodeId): Replica => ({
    ...createReplica(node, 0, -Infinity, true),
    phase: "ready",
    process: "running",
    readyUs: -Infinity,
    hasPassedStartup: true,
    passesReadiness: true,
    reading: [0, 0, 0],
  });
  const first = { ...createSet(FIRST_VERSION, options), desired: replicas, nodes, ready: replicas };
  for (let index = 0; index < replicas; index++) first.zoneSizes[index % first.zoneSizes.length]!++;
  return {
    options,
    rpc: createClient(options, ctx),
    desired: replicas,
    distributed: replicas,
    sets: [first],
    version: FIRST_VERSION,
    strategy: DEFAULT_STRATEGY,
    trial: createTrial(),
    isPaused: false,
    isRollingOut: false,
    deferred: undefined,
    awaitsControlPlane: false,
    isControlPlaneFailing: false,
    failedStarts: 0,
    replicas: new Map(nodes.map((node) => [node, initial(node)])),
    unpublished: [],
    changedNodes: new Set(),
    hasMembersChanged: false,
    history: createHistory(replicas, 0),
    readUs: 0,
    readIntervalUs: 0,
    triggered: new Set(),
    ...(options.warmPool && {
      warmPool: {
        version: FIRST_VERSION,
        initializedUs: Array<number>(warmPoolSize(options, replicas)).fill(0),
      },
    }),
  };
}

/** Returns an RPC client with an edge for each of `PROBES`, followed by one for the control plane. */
export function createClient(options: ControllerOptions, ctx: Context): RpcClient {
  const edges = PROBES.map((name) => ({
    to: options.system,
    policy: { ...NO_POLICY, timeoutUs: options[name]?.timeout ?? Infinity },
    target: "random" as const,
    ordinal: 0,
    isProbe: true,
  }));
  const { call, policy = DEFAULT_POLICY } = options.controlPlane ?? {};
  return createRpcClient(
    call === undefined ? edges : [...edges, edgeTo(splitTarget(call).system, policy, ctx)],
    ctx,
  );
}

export function createSet(version: string, { zones }: ControllerOptions): VersionSet {
  const zoneSizes = Array<number>(zones?.length ?? 1).fill(0);
  return {
    version,
    desired: 0,
    nodes: [],
    zoneSizes,
    firstFree: 0,
    vacated: new Set(),
    isBlocked: false,
    ready: 0,
    isStandby: false,
    isIdle: false,
    keptUntilUs: 0,
  };
}

export function createReplica(node: NodeId, set: number, createdUs: number, isGateOpen: boolean): Replica {
  return {
    node,
    set,
    phase: "starting",
    process: "booting",
    dueUs: Infinity,
    createdUs,
    bootedUs: createdUs,
    readyUs: undefined,
    killUs: Infinity,
    restarts: 0,
    streaks: [0, 0, 0],
    probing: {},
    hasPassedStartup: false,
    passesReadiness: false,
    isGateOpen,
    reading: undefined,
  };
}

/** Records a decision as a key event. */
export function explain({ ctx }: Controller, text: string): void {
  ctx.annotate("decision", text);
}
