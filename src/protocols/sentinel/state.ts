import type { Context, NodeId } from "../../runtime/index.ts";
import type { SentinelOptions } from "./options.ts";

/** One watcher. Plain data; times on its own clock, µs. */
export interface SentinelState {
  readonly options: SentinelOptions;
  readonly self: NodeId;
  /** For `untriggeredOptions` only. */
  readonly observed: { hasPrimaryDown?: true; hasFailover?: true; hasMisconfiguredReplica?: true };
  /** The nodes of the watched system. */
  readonly watched: Watched[];
  /** The other watchers. */
  readonly others: Other[];
  /** The primary that this watcher names, and the number of the configuration that made it so. */
  primary: NodeId;
  configuration: number;
  /** The latest epoch that it knows of: 0 before the first failover. */
  epoch: number;
  vote: { node: NodeId; epoch: number };
  helloUs: number;
  /** No failover of its own before this. */
  waitsUntilUs: number;
  failover: Failover | undefined;
  /** Clients that want to hear of another primary, in the order of their first request. */
  readonly subscribers: NodeId[];
}

/** A watcher's knowledge of one node of the store. */
export interface Watched {
  readonly node: NodeId;
  pingedUs: number;
  /** When the oldest ping left that is not answered; −1 where all are. */
  pendingSinceUs: number;
  heardUs: number;
  isDown: boolean;
  askedUs: number;
  /** When its last report came; −1 before the first. */
  reportedUs: number;
  /** The primary that it last reported; the node itself if it is a primary. */
  primary: NodeId;
  /** When it first reported that primary. */
  roleSinceUs: number;
  offset: number;
}

/** The last answer of another watcher. */
export interface Other {
  readonly node: NodeId;
  askedUs: number;
  answeredUs: number;
  isDown: boolean;
  vote: NodeId;
  voteEpoch: number;
}

/** A failover that this watcher leads, or wants to lead. One step is taken a tick. */
export interface Failover {
  step: "ask" | "choose" | "promote" | "wait";
  readonly epoch: number;
  readonly startedUs: number;
  replica: NodeId;
}

export const NOBODY = -1;

export function createSentinelState(options: SentinelOptions, ctx: Context): SentinelState {
  const nodes = ctx.resolve(options.monitor);
  const nowUs = ctx.localTime();
  return {
    options,
    observed: {},
    self: ctx.self,
    watched: nodes.map((node) => ({
      node,
      pingedUs: nowUs,
      pendingSinceUs: -1,
      heardUs: nowUs,
      isDown: false,
      askedUs: -Infinity,
      reportedUs: -1,
      primary: nodes[0]!,
      roleSinceUs: nowUs,
      offset: 0,
    })),
    others: ctx.peers.map((node) => ({
      node,
      askedUs: -Infinity,
      answeredUs: -Infinity,
      isDown: false,
      vote: NOBODY,
      voteEpoch: 0,
    })),
    primary: nodes[0] ?? NOBODY,
    configuration: 0,
    epoch: 0,
    vote: { node: NOBODY, epoch: 0 },
    helloUs: nowUs,
    waitsUntilUs: 0,
    failover: undefined,
    subscribers: [],
  };
}

export function watchedNode({ watched }: SentinelState, node: NodeId): Watched | undefined {
  return watched.find((one) => one.node === node);
}

export function isPrimaryDown(state: SentinelState): boolean {
  return watchedNode(state, state.primary)?.isDown === true;
}

export function majorityOf({ others }: SentinelState): number {
  return Math.floor((others.length + 1) / 2) + 1;
}

export function quorumOf(state: SentinelState): number {
  return state.options.quorum ?? majorityOf(state);
}
