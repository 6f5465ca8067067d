import type { Context, Message, MessageStyle, NodeId } from "../runtime/index.ts";
import type { Call } from "./call.ts";
import type { Route, RpcClient } from "./rpc-client.ts";

/**
 * The strategy for choosing the first node of a call.
 *
 * - `leader-hint`: the node that last responded or was reported as the leader.
 * - `random`: any replica.
 * - `sticky`: the caller's home replica, which advances after a timeout.
 * - `named`: the node that discovery last announced, initially the first replica.
 * - A node id: always that node.
 */
export type Target = "leader-hint" | "random" | "sticky" | "named" | NodeId;

/**
 * Returns the node for a call's first attempt, according to the caller's `Target` strategy. If the strategy leaves a
 * choice, the number `random`, in [0, 1), selects a replica.
 */
export function firstNode(
  caller: RpcClient,
  { replicas }: Route,
  isReadOnly: boolean,
  random: number,
): NodeId {
  const target = targetOf(caller, isReadOnly);
  if (typeof target === "number") return target;
  if (target === "sticky") return replicas[caller.home]!;
  if (target === "named") return caller.hint ?? replicas[0]!;
  const randomReplica = replicas[Math.floor(random * replicas.length)]!;
  return target === "random" ? randomReplica : (caller.hint ?? randomReplica);
}

/**
 * Returns the node for the next attempt: the next replica or, for target `random`, another replica selected by `random`
 * in [0, 1). Skips replicas in `excluded` unless there are no others.
 */
export function nextNode(
  caller: RpcClient,
  { replicas }: Route,
  { node, isReadOnly }: Call,
  random = 0,
  excluded: readonly NodeId[] = [],
): NodeId {
  const target = targetOf(caller, isReadOnly);
  if (typeof target === "number") return target;
  if (target === "named") return caller.hint ?? replicas[0]!;
  if (excluded.length > 0) {
    const start = replicas.indexOf(node) + 1;
    const others = [...replicas.slice(start), ...replicas.slice(0, start)].filter(
      (id) => !excluded.includes(id),
    );
    if (others.length > 0) return others[target === "random" ? Math.floor(random * others.length) : 0]!;
  }
  const step = target === "random" ? 1 + Math.floor(random * (replicas.length - 1)) : 1;
  return replicas[(replicas.indexOf(node) + step) % replicas.length]!;
}

/** Updates the leader hint. With target `named`, only discovery can change it. */
export function setLeaderHint(caller: RpcClient, node: NodeId | undefined): void {
  if (caller.options.target !== "named") caller.hint = node;
}

/** Stops using an unresponsive node as the leader hint or the home replica. */
export function forgetNode(caller: RpcClient, { replicas }: Route, node: NodeId): void {
  if (caller.hint === node) setLeaderHint(caller, undefined);
  if (replicas[caller.home] === node) caller.home = (caller.home + 1) % replicas.length;
}

function targetOf({ options: { target, reads } }: RpcClient, isReadOnly: boolean): Target {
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
export function onDiscoveryUpdate(caller: RpcClient, { node, configuration }: DiscoveryUpdate): void {
  if (configuration < (caller.configuration ?? 0)) return;
  caller.configuration = configuration;
  caller.hint = node;
}
