/** Chooses the node of each attempt. */
import { countLeading } from "../base/index.ts";
import {
  NO_NODE,
  type Context,
  type Mechanism,
  type Members,
  type Message,
  type MessageStyle,
  type NodeId,
} from "../runtime/index.ts";
import { copiesOf, retriesOf, type Call, type Edge, type Target } from "./call.ts";
import { callRandom } from "./policy/plan-retry.ts";

/** Returns the nodes of the system that an edge calls, in order. Never empty. */
export function nodesOf({ options: { to, nodes } }: Pick<Edge, "options">, ctx: Context): readonly NodeId[] {
  return nodes ?? (to === undefined ? ctx.replicas : ctx.resolve(to));
}

/** Returns whether a control run has turned off a mechanism for the calls on an edge. */
export function suppressesOn(edge: Pick<Edge, "options">, mechanism: Mechanism, ctx: Context): boolean {
  return ctx.suppresses(mechanism, nodesOf(edge, ctx)[0]!);
}

/** Like `nodesOf`, but returns only the members of a replica set, or a registry's latest answer. It can be empty. */
export function replicasOf(edge: Pick<Edge, "options" | "discovery">, ctx: Context): readonly NodeId[] {
  return membersOf(edge, ctx)?.nodes ?? (edge.discovery === undefined ? nodesOf(edge, ctx) : []);
}

function membersOf(
  { options: { to }, discovery }: Pick<Edge, "options" | "discovery">,
  ctx: Context,
): Members | undefined {
  if (discovery !== undefined) return discovery.resolver.members;
  return to === undefined ? undefined : ctx.membersOf(to);
}

/** The first of the numbers of `callRandom` that decide whether an attempt goes to a canary. */
const SPLIT_DRAWS = -1_000_000;

/** Returns the node for a call's next attempt, on an edge without a selector. */
export function chooseNode(edge: Edge, call: Call, ctx: Context): NodeId | "none" {
  const target = targetOf(edge, call);
  const replicas = replicasOf(edge, ctx);
  if (call.pinned !== undefined) return call.pinned;
  const split = membersOf(edge, ctx)?.split;
  if (split !== undefined && !split.isMirror && typeof target !== "number") {
    const share = replicas.length === 0 ? 1 : split.share;
    const draw = callRandom(call.jitter, edge.options.ordinal, call.id, SPLIT_DRAWS - call.attempts);
    const nodes = draw < share ? untriedAmong(split.nodes, edge, call) : [];
    if (nodes.length > 0) return nodes[Math.floor((draw / share) * nodes.length)]!;
    if (replicas.length === 0) return split.nodes[Math.floor(draw * split.nodes.length)]!;
  }
  if (replicas.length === 0) return typeof target === "number" ? target : "none";
  if (edge.hint !== undefined && positionOf(replicas, edge.hint) < 0) setLeaderHint(edge, undefined);
  const { hint, options } = edge;
  if (call.node === NO_NODE) return firstNode(edge, target, replicas, call.nodeDraw);
  const retryTarget = options.policy.retry?.target;
  const { hops, lastError, failedNodes } = retriesOf(call);
  const isHedge = copiesOf(call) > 1;
  if (!isHedge && retryTarget === "failover")
    return (hops === 0 && lastError !== "timeout" ? hint : undefined) ?? nextNode(edge, call, replicas);
  const excluded = retryTarget === "another" ? failedNodes : [];
  if (!isHedge && options.target === "leader-hint" && hint !== undefined && !excluded.includes(hint))
    return hint;
  const random = callRandom(call.jitter, options.ordinal, call.id, -2 - call.attempts);
  return nextNode(edge, call, replicas, random, [...excluded, ...(call.hedges?.nodes ?? [])]);
}

/** Leaves out the nodes that have a copy of a hedged call and, with `retry.target: another`, those at which it failed. */
function untriedAmong(nodes: readonly NodeId[], { options }: Edge, call: Call): readonly NodeId[] {
  if (call.node === NO_NODE) return nodes;
  const failed = options.policy.retry?.target === "another" ? retriesOf(call).failedNodes : [];
  return nodes.filter((node) => !failed.includes(node) && call.hedges?.nodes.includes(node) !== true);
}

function firstNode(edge: Edge, target: Target, replicas: readonly NodeId[], random: number): NodeId {
  if (typeof target === "number") return target;
  if (target === "sticky") return homeOf(edge, replicas)!;
  const { hint } = edge;
  if (target === "named") return hint ?? replicas[0]!;
  const randomReplica = replicas[Math.floor(random * replicas.length)]!;
  return target === "random" ? randomReplica : (hint ?? randomReplica);
}

/** Returns the home replica, and chooses another if it has left the list. Undefined if there are no replicas. */
function homeOf(edge: Edge, replicas: readonly NodeId[]): NodeId | undefined {
  if (edge.homeNode === undefined || positionOf(replicas, edge.homeNode) < 0)
    edge.homeNode = replicas[edge.home % replicas.length];
  return edge.homeNode;
}

/**
 * Returns the replica that follows the call's latest node. If the edge's target is `random`, selects another replica
 * with the parameter `random`, a number in [0, 1). Skips the replicas in `excluded` unless there are no others.
 */
export function nextNode(
  edge: Edge,
  call: Call,
  replicas: readonly NodeId[],
  random = 0,
  excluded: readonly NodeId[] = [],
): NodeId {
  const target = call.pinned ?? targetOf(edge, call);
  if (typeof target === "number") return target;
  if (target === "named") return edge.hint ?? replicas[0]!;
  const { length } = replicas;
  const index = positionOf(replicas, call.node);
  // The distances of the excluded replicas from the one that follows the latest node, in ascending order.
  const positions = excluded.map((id) => positionOf(replicas, id)).filter((at) => at >= 0);
  const skipped = Array.from(new Set(positions), (at) => (at - index - 1 + length) % length).sort(
    (a, b) => a - b,
  );
  if (excluded.length > 0 && skipped.length < length) {
    let distance = target === "random" ? Math.floor(random * (length - skipped.length)) : 0;
    for (const one of skipped) if (one <= distance) distance++;
    return replicas[(index + 1 + distance) % length]!;
  }
  const others = index < 0 ? length : length - 1;
  const step = target === "random" ? 1 + Math.floor(random * others) : 1;
  return replicas[(index + step) % replicas.length]!;
}

/** Returns the position of a node among replicas, whose IDs are in ascending order, or -1 if it is not one of them. */
function positionOf(replicas: readonly NodeId[], node: NodeId): number {
  const position = countLeading(replicas.length, (at) => replicas[at]! < node);
  return replicas[position] === node ? position : -1;
}

/** Updates the leader hint. With the target `named`, only discovery can change it. */
export function setLeaderHint(edge: Edge, node: NodeId | undefined): void {
  if (edge.options.target !== "named") edge.hint = node;
}

/** Stops using an unresponsive node as the leader hint or the home replica. */
export function forgetNode(edge: Edge, node: NodeId, ctx: Context): void {
  const replicas = replicasOf(edge, ctx);
  if (edge.hint === node) setLeaderHint(edge, undefined);
  if (homeOf(edge, replicas) !== node) return;
  edge.home++;
  // Callers of a replica set reconnect at random. Those that shared a replica would otherwise move together forever.
  const isDynamic = membersOf(edge, ctx) !== undefined;
  const random = isDynamic ? callRandom(0, edge.options.ordinal, node, ctx.monotonicTime()) : 0;
  const step = 1 + Math.floor(random * (replicas.length - 1));
  edge.homeNode = replicas[(positionOf(replicas, node) + step) % replicas.length];
}

function targetOf({ options: { target, reads } }: Edge, { isReadOnly }: Call): Target {
  return isReadOnly ? (reads ?? target) : target;
}

/** A request to be notified of the node to call, both now and whenever it changes. */
export interface Subscribe extends Message {
  readonly kind: "Subscribe";
}

/** An announcement of the node to call. Sent in response to `Subscribe` and on every change. */
export interface DiscoveryUpdate extends Message {
  readonly kind: "Named";
  readonly node: NodeId;
  /** The configuration number. The announcement with the highest number wins. */
  readonly configuration: number;
}

export const DISCOVERY_MESSAGES: Readonly<Record<"Subscribe" | "Named", MessageStyle>> = {
  Subscribe: { family: "other" },
  Named: { family: "other", reply: true },
};

/**
 * The subscription renewal interval, in microseconds. Renewal covers restarts of a discovery node and lost messages.
 */
export const RESUBSCRIBE_INTERVAL_US = 10_000_000;

export function subscribe(directory: readonly NodeId[], ctx: Context): void {
  for (const node of directory) ctx.send<Subscribe>(node, { kind: "Subscribe" });
}

/** Directs new calls to the announced node. Calls in flight switch to it on their next attempt. */
export function onDiscoveryUpdate(edge: Edge, { node, configuration }: DiscoveryUpdate): void {
  if (configuration < edge.configuration) return;
  edge.configuration = configuration;
  edge.hint = node;
}
