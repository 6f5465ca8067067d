import { createFifo, type Fifo } from "../../base/index.ts";
import { callsBefore } from "../../rpc/index.ts";
import type { Context, NodeId, Saturation } from "../../runtime/index.ts";
import type { RateLimiter } from "../rate-limit.ts";
import type { BalancerOptions } from "./options.ts";
import type { Pending } from "./pending.ts";
import { completeOptions, type WrittenBalancer } from "./schema.ts";
import type { Shards } from "./shards.ts";
import { createServers, type Servers } from "./servers.ts";

/** By the path of a setting: what was measured if it is missing from `BalancerState.triggered`. */
export const EVIDENCE = {
  retries: "no retry",
  timeout: "never expired",
  connections: "delayed or diverted no request",
  "connections.queueTimeout": "never expired",
  "retries.most": "no request needed a second retry",
  "retries.wait": "no retry on the same backend",
  "retries.onlyIdempotent": "prevented no retry",
  healthCheck: "no backend marked down",
  "healthCheck.timeout": "never expired",
  "healthCheck.healthyThreshold": "no backend passed a check while it was down",
  passiveHealthCheck: "no backend ejected",
  "passiveHealthCheck.window": "no failure left the window",
  slowStart: "no backend returned",
} as const;

export interface BalancerState {
  options: BalancerOptions;
  readonly servers: Servers;
  /** By place; undefined where the place is free. */
  readonly pending: (Pending | undefined)[];
  readonly free: number[];
  /** Places by the attempt that a caller would cancel; undefined where the nodes finish whatever they began. */
  readonly places: Map<number, number> | undefined;
  /**
   * Requests that wait for a connection; some have left since. Each node has a queue for the requests that are bound to it by their key or
   * by a retry, or that must avoid it. The last queue holds those that any node can take.
   */
  readonly queues: readonly Fifo<Waiter>[];
  waiting: number;
  /** The number of waiting requests, excluding callers' probes. */
  waitingLoad: number;
  /** Of `connections`. */
  readonly saturation: Saturation;
  readonly limiter: RateLimiter;
  readonly shards: Shards;
  /** Numbers given to requests so far. */
  sent: number;
  arrived: number;
  repeated: number;
  throttled: number;
  retried: number;
  /** The settings that may have acted, where no counter shows it. */
  readonly triggered: Partial<Record<keyof typeof EVIDENCE, true>>;
  /** True once an attempt of a request has failed at a backend. */
  hadFailure: boolean;
  failed: number;
  answered: number;
  /** Successful responses to attempts that were still pending. */
  timely: number;
  /** Successful responses to attempts that had been abandoned. */
  late: number;
  /** Times that a backend was taken out of rotation by an active or a passive health check. */
  ejections: number;
}

export interface Waiter {
  readonly place: number;
  readonly id: number;
}

export function createBalancer(written: WrittenBalancer, ctx: Context): BalancerState {
  const options = completeOptions(written);
  const nodes = ctx.resolve(options.calls);
  if (options.healthCheck !== undefined) ctx.setTimer("check", options.healthCheck.interval);
  // Without health checks, nothing would add a spare once it has started.
  const startsDown = (node: NodeId): boolean => options.healthCheck !== undefined && ctx.isStoppedSpare(node);
  return {
    options,
    servers: createServers(
      nodes,
      nodes.map((node) => ctx.nameOf(node)),
      options,
      startsDown,
    ),
    pending: [],
    free: [],
    places: ctx.cancels(options.calls) ? new Map() : undefined,
    queues: Array.from({ length: nodes.length + 1 }, () => createFifo()),
    waiting: 0,
    waitingLoad: 0,
    saturation: { requests: 0, heldBack: 0 },
    limiter: new Map(),
    shards: new Map(),
    sent: callsBefore(ctx.monotonicTime()),
    arrived: 0,
    repeated: 0,
    throttled: 0,
    retried: 0,
    triggered: nodes.some(startsDown) ? { healthCheck: true } : {},
    hadFailure: false,
    failed: 0,
    answered: 0,
    timely: 0,
    late: 0,
    ejections: 0,
  };
}
