import { createSlab, hashText, type Slab } from "../../base/index.ts";
import {
  callPolicy,
  createRpcClient,
  type Cancelable,
  type EdgeOptions,
  type Incoming,
  type RpcClient,
} from "../../rpc/index.ts";
import type { Context, NodeId, Saturation } from "../../runtime/index.ts";
import type { RateLimiter } from "../rate-limit.ts";
import type { BalancerOptions } from "./options.ts";
import { resolveBalancerOptions, type BalancerConfig } from "./schema.ts";
import { createQueues, type ConnectionQueues } from "./connection-queues.ts";
import type { Shards } from "./shards.ts";
import { createServers, updatePanic, type Servers } from "./servers.ts";

/**
 * The text that the report of unused settings shows for each load balancer setting, as evidence that the setting never
 * came into play. For example, an unused `connections.queueTimeout` is reported as "never expired". `BalancerState.triggered` records
 * which settings did come into play.
 */
export const EVIDENCE = {
  connections: "delayed or diverted no request",
  "connections.queueTimeout": "never expired",
  healthCheck: "no backend marked down",
  "healthCheck.healthyThreshold": "no backend passed a check while it was down",
  passiveHealthCheck: "no backend ejected",
  "passiveHealthCheck.window": "no failure left the window",
  panicThreshold: "enough backends stayed healthy",
  slowStart: "no backend returned",
} as const;

export interface BalancerState {
  options: BalancerOptions;
  readonly servers: Servers;
  /** An RPC client with the edges in `EDGES`. */
  readonly rpc: RpcClient;
  readonly pending: Slab<Pending>;
  readonly cancelable: Cancelable;
  readonly queues: ConnectionQueues;
  waiting: number;
  /** The number of requests waiting for a connection, excluding the health checks and heartbeats of callers. */
  waitingLoad: number;
  /**
   * Shows whether the `connections` limit was a bottleneck. `requests` counts all requests to be forwarded. `heldBack`
   * counts those that found a long queue for a connection or timed out in the queue.
   */
  readonly saturation: Saturation;
  readonly limiter: RateLimiter;
  readonly shards: Shards;
  arrived: number;
  repeated: number;
  throttled: number;
  /**
   * The settings that came into play during the run, such as a timeout that expired. The others are reported to the
   * user as having had no effect. `rateLimit` is not tracked here, because the `throttled` counter already shows
   * whether it came into play.
   */
  readonly triggered: Partial<Record<keyof typeof EVIDENCE, true>>;
  /** Whether any attempt has failed at a backend. */
  hadFailure: boolean;
  failed: number;
  responded: number;
  /** The number of attempts that timed out while they waited for a connection. Absent until the first. */
  queueTimeouts?: number;
  /** The number of times that an active or passive health check took a backend out of rotation. */
  ejections: number;
}

/** An accepted request. */
export interface Pending extends Incoming {
  /** The slot of the request's call, or undefined during the load balancer's own service time. */
  slot: number | undefined;
}

/** The indexes of the RPC client's edges. Probes that callers send through the load balancer are not counted as load. */
export const EDGES = { requests: 0, relayedProbes: 1, healthChecks: 2 } as const;

const NO_POLICY = callPolicy.parse({});

export function createBalancer(config: BalancerConfig, ctx: Context): BalancerState {
  const options = resolveBalancerOptions(config);
  const nodes = ctx.resolve(options.calls);
  if (options.healthCheck !== undefined) ctx.setTimer("check", options.healthCheck.interval);
  // With active health checks, exclude a backend that is not running yet (`initiallyDown`) from the initial rotation.
  // Without them, include it, because nothing would add it later.
  const members = ctx.membersOf(options.calls);
  const startsDown = (node: NodeId): boolean =>
    options.healthCheck !== undefined && members === undefined && ctx.isStoppedSpare(node);
  const edge: EdgeOptions = {
    to: options.calls,
    policy: options.policy,
    target: "selector",
    ordinal: ctx.index,
  };
  const checkPolicy = { ...NO_POLICY, timeoutUs: options.healthCheck?.timeout ?? Infinity };
  const state: BalancerState = {
    options,
    servers: createServers(
      nodes,
      nodes.map((node) => ctx.nameOf(node)),
      options,
      startsDown,
      startOf(config, ctx),
      members,
    ),
    rpc: createRpcClient(
      [edge, { ...edge, isProbe: true }, { ...edge, policy: checkPolicy, target: "random", isProbe: true }],
      ctx,
    ),
    pending: createSlab(),
    cancelable: new Map(),
    queues: createQueues(),
    waiting: 0,
    waitingLoad: 0,
    saturation: { requests: 0, heldBack: 0 },
    limiter: new Map(),
    shards: new Map(),
    arrived: 0,
    repeated: 0,
    throttled: 0,
    triggered: nodes.some(startsDown) ? { healthCheck: true } : {},
    hadFailure: false,
    failed: 0,
    responded: 0,
    ejections: 0,
  };
  updatePanic(state, ctx);
  return state;
}

/**
 * Returns the fraction of a round at which a load balancer starts. As in Envoy and gRPC, it is random. Otherwise, all
 * balancers would keep sending their requests to the same few backends. One balancer per fleet starts at 0.
 */
function startOf({ linked }: BalancerConfig, ctx: Context): number {
  if (ctx.index === 0 && linked?.isLaterCaller !== true) return 0;
  return hashText(`${ctx.seedHash} ${ctx.nameOf(ctx.self)}`) / 0x1_0000_0000;
}
