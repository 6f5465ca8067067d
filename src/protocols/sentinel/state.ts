import type { Context, NodeId } from "../../runtime/index.ts";
import type { SentinelOptions } from "./options.ts";

/** The state of a sentinel, as plain data. Times are in microseconds on its own clock. */
export interface SentinelState {
  readonly options: SentinelOptions;
  readonly self: NodeId;
  /** Observations used only by `untriggeredOptions`. */
  readonly observed: { hasPrimaryDown?: true; hasFailover?: true; hasMisconfiguredReplica?: true };
  /** The nodes of the monitored system. */
  readonly watched: MonitoredNode[];
  /** The other sentinels. */
  readonly others: PeerSentinel[];
  /** The primary that this sentinel advertises, and the epoch of the configuration that assigned it. */
  primary: NodeId;
  configuration: number;
  /** The latest known epoch, which is 0 before the first failover. */
  epoch: number;
  vote: { node: NodeId; epoch: number };
  helloUs: number;
  /** The earliest time at which this sentinel may start a failover. */
  nextFailoverUs: number;
  failover: Failover | undefined;
  /** Clients to notify when the primary changes, in subscription order. */
  readonly subscribers: NodeId[];
}

/** A sentinel's view of one monitored node. */
export interface MonitoredNode {
  readonly node: NodeId;
  pingedUs: number;
  /** Send time of the oldest unanswered ping, or −1 if there is none. */
  pendingSinceUs: number;
  heardUs: number;
  isDown: boolean;
  queriedUs: number;
  /** Arrival time of the last `InfoReply`, or −1 before the first. */
  reportedUs: number;
  /** The primary that the node last reported, which is the node itself if it is a primary. */
  primary: NodeId;
  /** The time at which the node first reported that primary. */
  roleSinceUs: number;
  offset: number;
}

/** The last reply from another sentinel. */
export interface PeerSentinel {
  readonly node: NodeId;
  queriedUs: number;
  answeredUs: number;
  isDown: boolean;
  vote: NodeId;
  voteEpoch: number;
}

/** A failover that this sentinel leads or is a candidate to lead. It advances by one step per tick. */
export interface Failover {
  step: "ask" | "choose" | "promote" | "wait";
  readonly epoch: number;
  readonly startedUs: number;
  replica: NodeId;
}

export const NO_NODE = -1;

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
      queriedUs: -Infinity,
      reportedUs: -1,
      primary: nodes[0]!,
      roleSinceUs: nowUs,
      offset: 0,
    })),
    others: ctx.peers.map((node) => ({
      node,
      queriedUs: -Infinity,
      answeredUs: -Infinity,
      isDown: false,
      vote: NO_NODE,
      voteEpoch: 0,
    })),
    primary: nodes[0] ?? NO_NODE,
    configuration: 0,
    epoch: 0,
    vote: { node: NO_NODE, epoch: 0 },
    helloUs: nowUs,
    nextFailoverUs: 0,
    failover: undefined,
    subscribers: [],
  };
}

export function watchedNode({ watched }: SentinelState, node: NodeId): MonitoredNode | undefined {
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
