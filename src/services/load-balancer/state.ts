import { createSlab, hashToUnit, type Slab } from "../../base/index.ts";
import { createRpcClient, type Cancelable, type Incoming, type RpcClient } from "../../rpc/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import type { RateLimiter } from "../rate-limit.ts";
import type { Destination } from "./destination.ts";
import type { BalancerOptions } from "./options.ts";
import { setRoutes, type ActiveRoute } from "./routes.ts";
import { resolveBalancerOptions, routesOf, type BalancerConfig } from "./schema.ts";

/**
 * The text that the report of unused settings shows for each load balancer setting, as evidence that the setting never
 * came into play. For example, an unused `connections.queueTimeout` is reported as "never expired". `Destination.triggered` records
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
  routes: readonly ActiveRoute[];
  /** The destinations of all route tables so far. */
  readonly destinations: Destination[];
  /** See `Servers.start`. */
  readonly start: number;
  /** The backends that an operator is draining. */
  readonly draining: Set<NodeId>;
  /** An RPC client with the `EDGES` of each destination. */
  readonly rpc: RpcClient;
  readonly pending: Slab<Pending>;
  readonly cancelable: Cancelable;
  /** The sum of `Destination.waiting`. */
  waiting: number;
  /** The number of requests waiting for a connection, excluding the health checks and heartbeats of callers. */
  waitingLoad: number;
  readonly limiter: RateLimiter;
  arrived: number;
  repeated: number;
  throttled: number;
  /** Whether the route at each position has matched a request, in any route table so far. */
  readonly matched: boolean[];
  unrouted: number;
  /** The number of requests that failed because their destination had no backend in rotation. */
  withoutBackend: number;
  mirrored: number;
  /** Whether any attempt has failed at a backend. */
  hadFailure: boolean;
  failed: number;
  responded: number;
  /** The number of attempts that timed out while they waited for a connection. Absent until the first. */
  queueTimeouts?: number;
}

/** An accepted request, or a mirrored copy of one. */
export interface Pending extends Incoming {
  /** The slot of the request's call, or undefined during the load balancer's own service time. */
  slot: number | undefined;
  readonly isCopy: boolean;
}

export function createBalancer(config: BalancerConfig, ctx: Context): BalancerState {
  const options = resolveBalancerOptions(config);
  if (options.healthCheck !== undefined) ctx.setTimer("check", options.healthCheck.interval);
  const routes = routesOf(config);
  const state: BalancerState = {
    options,
    routes: [],
    destinations: [],
    start: startOf(config, ctx),
    draining: new Set(),
    rpc: createRpcClient([], ctx),
    pending: createSlab(),
    cancelable: new Map(),
    waiting: 0,
    waitingLoad: 0,
    limiter: new Map(),
    arrived: 0,
    repeated: 0,
    throttled: 0,
    matched: routes.map(() => false),
    unrouted: 0,
    withoutBackend: 0,
    mirrored: 0,
    hadFailure: false,
    failed: 0,
    responded: 0,
  };
  setRoutes(state, routes, ctx);
  return state;
}

/**
 * Returns the fraction of a round at which a load balancer starts. As in Envoy and gRPC, it is random. Otherwise, all
 * balancers would keep sending their requests to the same few backends. One balancer per fleet starts at 0.
 */
function startOf({ linked }: BalancerConfig, ctx: Context): number {
  if (ctx.index === 0 && linked?.isLaterCaller !== true) return 0;
  return hashToUnit(`${ctx.seedHash} ${ctx.nameOf(ctx.self)}`);
}
