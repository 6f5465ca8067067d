import { callPolicy, createEdge, type Call, type Edge, type EdgeOptions } from "../../rpc/index.ts";
import type { Context, NodeId, Saturation } from "../../runtime/index.ts";
import { createQueues, type ConnectionQueues } from "./connection-queues.ts";
import type { BalancerOptions } from "./options.ts";
import { createServers, updatePanic, type Servers } from "./servers.ts";
import type { Shards } from "./shards.ts";
import type { BalancerState, EVIDENCE } from "./state.ts";

/** The nodes that a destination consists of. */
interface Scope {
  readonly name: string;
  readonly system: string;
  /** Limits the nodes to a version or zone, such as `shop.v2` or `zone.a`. For a version, it equals `name`. */
  readonly selector: string | undefined;
  /** Whether the nodes are those of `Members.split`. */
  readonly isSplit: boolean;
}

/**
 * A set of backends with its own algorithm state, health checks, connections and policy state, like a cluster in
 * Envoy. Plain data.
 */
export interface Destination extends Scope {
  /** The position in `BalancerState.destinations`. */
  readonly index: number;
  readonly options: BalancerOptions;
  /** All nodes of the system. Those outside the destination are not listed. */
  readonly servers: Servers;
  readonly queues: ConnectionQueues;
  readonly shards: Shards;
  /** The index of the destination for the nodes of a traffic split, once there has been one. */
  split: number | undefined;
  /** Whether this is the destination of a traffic split, and its latest request was a mirrored copy. */
  hasCopies: boolean;
  /** The number of attempts that wait for a connection. */
  waiting: number;
  /**
   * Shows whether the `connections` limit was a bottleneck. `requests` counts all requests to be forwarded. `heldBack`
   * counts those that found a long queue for a connection or timed out in the queue.
   */
  readonly saturation: Saturation;
  /**
   * The settings that came into play during the run, such as a timeout that expired. The others are reported to the
   * user as having had no effect.
   */
  readonly triggered: Partial<Record<keyof typeof EVIDENCE, true>>;
  /** The number of times that an active or passive health check took a backend out of rotation. */
  ejections: number;
}

/** The RPC edges of each destination, in order. Probes that callers send through the load balancer are not counted as load. */
export const EDGES = { requests: 0, relayedProbes: 1, healthChecks: 2 } as const;
const EDGE_COUNT = 3;

const NO_POLICY = callPolicy.parse({});

/** Adds a destination and its edges, and returns its index. */
export function addDestination(state: BalancerState, scope: Scope, ctx: Context): number {
  const { options, destinations, rpc } = state;
  const nodes = ctx.resolve(scope.system);
  const members = listedIn(scope, ctx);
  const listed = members && new Set(members);
  // With active health checks, exclude a backend that is not running yet (`initiallyDown`) from the initial rotation.
  // Without them, include it, because nothing would add it later.
  const startsDown = (node: NodeId): boolean =>
    options.healthCheck !== undefined && listed === undefined && ctx.isStoppedSpare(node);
  const destination: Destination = {
    ...scope,
    index: destinations.length,
    options,
    servers: createServers(
      nodes,
      nodes.map((node) => ctx.nameOf(node)),
      options,
      (node) => ({
        isDown: startsDown(node),
        isListed: listed?.has(node) ?? true,
        isDraining: state.draining.has(node),
      }),
      state.start,
    ),
    queues: createQueues(),
    shards: new Map(),
    split: undefined,
    hasCopies: false,
    waiting: 0,
    saturation: { requests: 0, heldBack: 0 },
    triggered: nodes.some(startsDown) ? { healthCheck: true } : {},
    ejections: 0,
  };
  const edge: EdgeOptions = {
    to: scope.system,
    policy: options.policy,
    target: "selector",
    ordinal: ctx.index,
  };
  const checkPolicy = { ...NO_POLICY, timeoutUs: options.healthCheck?.timeout ?? Infinity };
  rpc.edges.push(
    createEdge(edge, ctx),
    createEdge({ ...edge, isProbe: true }, ctx),
    createEdge({ ...edge, policy: checkPolicy, target: "random", isProbe: true }, ctx),
  );
  destinations.push(destination);
  updatePanic(destination, ctx);
  return destination.index;
}

/** Returns the members of a replica set that belong to a destination in ascending order, or undefined if the system is not a replica set. */
export function listedIn(
  { name, system, selector, isSplit }: Scope,
  ctx: Context,
): readonly NodeId[] | undefined {
  const members = ctx.membersOf(system);
  if (members === undefined) return undefined;
  const split = members.split?.nodes ?? [];
  // A route that names a version reaches it regardless of the split.
  const nodes = isSplit
    ? split
    : selector === name
      ? [...members.nodes, ...split].sort((a, b) => a - b)
      : members.nodes;
  return selector === undefined ? nodes : nodes.filter((node) => ctx.selectorsOf(node).includes(selector));
}

/** Returns the index of one of a destination's `EDGES` in the RPC client. */
export function edgeIndexOf({ index }: Destination, kind: number): number {
  return index * EDGE_COUNT + kind;
}

/** Returns one of the `EDGES` of every destination. */
export function edgesOf({ destinations, rpc }: BalancerState, kind: number = EDGES.requests): Edge[] {
  return destinations.map((destination) => rpc.edges[edgeIndexOf(destination, kind)]!);
}

export function destinationOf({ destinations }: BalancerState, { edge }: Call): Destination {
  return destinations[Math.floor(edge / EDGE_COUNT)]!;
}

/** Returns which of the `EDGES` carries a call. */
export function edgeKindOf({ edge }: Call): number {
  return edge % EDGE_COUNT;
}
