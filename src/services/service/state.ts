import type { Task } from "./steps/task.ts";
import { usesDisk, type Plan } from "./steps/step.ts";
import { restoreSagas, type SagaRecord } from "./steps/saga.ts";
import type { CachedResult } from "./steps/reuse.ts";
import type { Semaphore } from "./steps/resources.ts";
import { planOf } from "./steps/compile.ts";
import type { Job, Jobs } from "./job.ts";
import {
  createFifo,
  createHistogram,
  createSlab,
  PersistentMap,
  type Fifo,
  type Histogram,
  type Slab,
} from "../../base/index.ts";
import {
  createRpcClient,
  createWindow,
  DEFAULT_POLICY,
  edgeTo,
  toResolverOptions,
  type Cancelable,
  type DeduplicationWindow,
  type LastRequests,
  type RpcClient,
} from "../../rpc/index.ts";
import type { ClientRequest, Context, Durable, ReadOutcome } from "../../runtime/index.ts";
import { createOccupancy, type Occupancy } from "../occupancy.ts";
import type { RateLimiter } from "../rate-limit.ts";
import { createAdaptiveLimit, type AdaptiveLimit } from "./adaptive-limit.ts";
import { createServingLease, type ServingLease } from "../serving-lease.ts";
import { startPeriodicCalls } from "./periodic.ts";
import { createCodel, type Codel, type CpuBacklog } from "./shedding.ts";
import type { ServiceOptions } from "./options.ts";
import { createProcessorSharing, needsProcessorSharing, type ProcessorSharing } from "./processor-sharing.ts";
import { createQueue, type WaitingQueue } from "./waiting-queue.ts";

export interface ServiceState extends StepCounts {
  options: ServiceOptions;
  readonly plan: Plan;
  /** All requests in flight. */
  readonly jobs: Jobs;
  readonly tasks: Slab<Task>;
  /** The handles of the tasks to run during the current event. */
  readonly ready: Fifo<number>;
  /**
   * The handles of the tasks that need a slot again: resumed sagas and, with `blocking: false`, tasks that have
   * waited. Entries are removed lazily.
   */
  readonly resuming: Fifo<number>;
  /** The pools, locks and idempotency keys in use, by name. */
  readonly semaphores: Map<string, Semaphore>;
  lastTicket: number;
  /** The results of steps with `cache`, by step and key. */
  cachedResults: PersistentMap<string, CachedResult>;
  /** The time of the first cached result, and the number that were added within one TTL of it. Later ones replace expired ones. */
  cacheFill: { readonly startUs: number; readonly entries: number } | undefined;
  /** Set if the service has an idempotent step or a saga. */
  readonly idempotencyKeys: DeduplicationWindow | undefined;
  /** The orchestrated sagas in progress. */
  readonly sagas: Slab<SagaRecord>;
  /** The option paths of the pools and locks that a request has had to wait for. */
  readonly contended: Set<string>;
  /** The option paths of the pools and locks at which a wait has timed out. */
  readonly acquireTimeouts: Set<string>;
  /** The requests that callers may cancel. Empty unless the service is `cancellable`. */
  readonly cancelable: Cancelable;
  /** For each session whose requests are deduplicated, its latest request. */
  readonly lastRequestBySession: LastRequests;
  queue: WaitingQueue;
  /**
   * The number of worker slots in use, and its integral over time. Each slot serves one request at a time. The number
   * is between 0 and the number of slots in `capacity`.
   */
  readonly inUse: Occupancy;
  /** The number of slots over time. After a reduction, a busy slot remains until its request completes. */
  readonly capacity: Occupancy;
  /** The number of tasks whose work is in progress. */
  running: number;
  /** The number of cores in use over time: one per running request, up to `cores`. */
  readonly busyCores: Occupancy;
  /**
   * Tracks the progress of requests whose speed can vary, for example because they share `cores` or a pause stops them
   * all. Undefined until the service first needs this. Until then, each request has a fixed `work` timer.
   */
  processorSharing: ProcessorSharing | undefined;
  /**
   * The time at which the process finished its latest restart or cold start, and its warm-up (`warmUp`) began.
   * -Infinity if the process has been running since before the run began, in which case it needs no warm-up.
   *
   * The time is in microseconds on the node's work clock (`Context.workTime`), which slows down or stops when a fault
   * slows or pauses the node.
   */
  startedUs: number;
  /** The duration of the latest cold start, in microseconds, or 0 if there was none. */
  coldStartUs: number;
  /** The number of cold starts so far. */
  coldStarts: number;
  /** Whether the node is scaled to zero, so that the next request causes a cold start. */
  isScaledToZero: boolean;
  readonly limiter: RateLimiter;
  /** Set only if `loadShedding` uses `codel`. */
  readonly codel: Codel | undefined;
  /** The CPU backlog, which load shedding treats as part of the queue. Updated only with `loadShedding`. */
  readonly cpuBacklog: CpuBacklog;
  adaptiveLimit: AdaptiveLimit | undefined;
  /** Set if the service has a `lease`. */
  readonly lease: ServingLease | undefined;
  /** The state of the latest call of each of `plan.periodic` that has been made, by index. */
  readonly periodicCalls: Map<number, "in-flight" | "ended">;
  /** An RPC client with the edges of `plan`. */
  readonly rpc: RpcClient;
  /**
   * Separate counters for health checks. Health checks use slots and count toward `maxInFlight` like other requests,
   * but are left out of the request counts.
   */
  readonly checks: Counts & { inSystem: number; readonly inUse: Occupancy };
  /**
   * `arrived` counts all requests, `repeated` the retries among them, and `refused` those rejected because of
   * `maxInFlight` or `queueSize`.
   */
  arrived: number;
  repeated: number;
  refused: number;
  /** Requests rejected by the rate limit. */
  throttled: number;
  /** Requests rejected by load shedding. */
  shed: number;
  /** Requests dropped because of a cancellation, a deadline or a queue timeout. */
  expired: number;
  /** Requests that failed in one of their steps. */
  failed: number;
  served: number;
  /** Requests that found no free slot. */
  waited: number;
  /** Whether two requests have ever been in flight concurrently. */
  hadOverlap: boolean;
  /** Whether a request has ever taken the last free slot. */
  hadAllSlotsInUse: boolean;
  /** Whether the requests in flight have ever exceeded `concurrency`. */
  hadExcess: boolean;
  /** Whether two requests have ever been queued at the same time, so that their order mattered. */
  hadBacklog: boolean;
  /**
   * Whether load shedding has ever cut a request's maximum wait to `loadShedding.target`. That happens if the request
   * arrives when the queue has been nonempty for longer than `loadShedding.interval`.
   */
  hadShortWait: boolean;
  /** Whether `loadShedding.adaptiveLifo` has let a request overtake another. */
  hadLifoOvertake: boolean;
  /** Whether a fallback has replaced a step that failed because of the propagated deadline. */
  hadExpiredStep: boolean;
  /** The request whose step with `crashRate` ends the process. */
  crashedBy?: ClientRequest;
  /** The number of records by outcome. Undefined until the service has read one. */
  recordsRead?: Record<ReadOutcome, number>;
  /** Whether the process has exceeded its `memory` limit. */
  isOutOfMemory?: true;
  /** Whether any request has had a nonzero service time. */
  hadWork: boolean;
  /** Whether more requests have ever been running concurrently than the service has `cores`. */
  hadSharedCore: boolean;
  /**
   * Whether the `warmUp` option, which slows the service after a restart or cold start, has affected a request with a
   * nonzero service time. If not, the option is reported as unused.
   */
  hadWarmUpWork: boolean;
  /** Histograms of the time from arrival to departure and from arrival to the start of service, in microseconds. */
  readonly sojourn: Histogram;
  readonly wait: Histogram;
  /**
   * The total time that requests waited for this node to resume from `pause` faults, in microseconds. Counts only the
   * requests that have left the service. The check of Little's law subtracts this time, because `sojourn` includes it
   * but `occupancy` does not.
   */
  pausedUs: number;
  readonly occupancy: Occupancy;
  /**
   * The sum of the arrival times of requests in flight, in microseconds. Stored modulo 2^32, because the full sum can
   * exceed 2^53.
   */
  arrivalTimeSumUs: number;
}

type Counts = Pick<
  ServiceState,
  "arrived" | "repeated" | "refused" | "throttled" | "shed" | "expired" | "failed" | "served" | "waited"
>;

/** The initial values of the step counters. `measures.ts` describes each counter. */
const NO_STEP_COUNTS = {
  injectedErrors: 0,
  degraded: 0,
  deepChecks: 0,
  deduplicated: 0,
  conflicts: 0,
  cacheHits: 0,
  cacheMisses: 0,
  cachedAgeUs: 0,
  resourceWaiters: 0,
  resourceWaits: 0,
  acquireTimeoutCount: 0,
  startedSagas: 0,
  completedSagas: 0,
  compensatedSagas: 0,
  compensations: 0,
  failedCompensations: 0,
};

type StepCounts = typeof NO_STEP_COUNTS;

const NO_COUNTS: Counts = {
  arrived: 0,
  repeated: 0,
  refused: 0,
  throttled: 0,
  shed: 0,
  expired: 0,
  failed: 0,
  served: 0,
  waited: 0,
};

export function createService(options: ServiceOptions, ctx: Context, durable?: Durable): ServiceState {
  if (options.pauses !== undefined) ctx.setTimer("pause", ctx.sampleUs(options.pauses.interval));
  const plan = planOf(options);
  startPeriodicCalls(plan, durable !== undefined, ctx);
  const resolver = options.discovery === undefined ? undefined : toResolverOptions(options.discovery);
  return {
    options,
    plan,
    jobs: createSlab(),
    tasks: createSlab(),
    ready: createFifo(),
    resuming: createFifo(),
    semaphores: new Map(),
    lastTicket: 0,
    cachedResults: new PersistentMap(),
    cacheFill: undefined,
    idempotencyKeys: usesDisk(plan) ? createWindow(options.idempotencyTtl, durable) : undefined,
    sagas: restoreSagas(durable),
    contended: new Set(),
    acquireTimeouts: new Set(),
    cancelable: new Map(),
    ...NO_STEP_COUNTS,
    lastRequestBySession: new Map(),
    queue: createQueue(options.tenantWeights),
    inUse: createOccupancy(ctx.monotonicTime()),
    capacity: { ...createOccupancy(ctx.monotonicTime()), count: options.concurrency },
    running: 0,
    busyCores: createOccupancy(ctx.monotonicTime()),
    processorSharing: needsProcessorSharing(options, plan) ? createProcessorSharing(options, ctx) : undefined,
    startedUs: -Infinity,
    coldStartUs: 0,
    coldStarts: 0,
    isScaledToZero: options.coldStart !== undefined,
    limiter: new Map(),
    codel: options.loadShedding?.algorithm === "codel" ? createCodel() : undefined,
    cpuBacklog: { sinceUs: 0, untilUs: -Infinity },
    adaptiveLimit:
      typeof options.maxInFlight === "object" ? createAdaptiveLimit(options.maxInFlight) : undefined,
    lease: options.lease && createServingLease(options.lease, durable !== undefined, ctx),
    periodicCalls: new Map(),
    rpc: createRpcClient(
      plan.edges.map(({ to, policy = DEFAULT_POLICY }) => ({ ...edgeTo(to, policy, ctx), resolver })),
      ctx,
    ),
    checks: { ...NO_COUNTS, inSystem: 0, inUse: createOccupancy(ctx.monotonicTime()) },
    ...NO_COUNTS,
    hadOverlap: false,
    hadAllSlotsInUse: false,
    hadExcess: false,
    hadBacklog: false,
    hadShortWait: false,
    hadLifoOvertake: false,
    hadExpiredStep: false,
    hadWork: false,
    hadSharedCore: false,
    hadWarmUpWork: false,
    sojourn: createHistogram(),
    wait: createHistogram(),
    occupancy: createOccupancy(ctx.monotonicTime()),
    pausedUs: 0,
    arrivalTimeSumUs: 0,
  };
}

/**
 * Returns the counters to update for a request: the separate `checks` counters for a health check or heartbeat, and the
 * service's main counters otherwise.
 */
export function countsOf(state: ServiceState, job: Job): Counts {
  return job.isProbe ? state.checks : state;
}

/** Returns the number of requests that count toward `maxInFlight`, including health checks. */
export function inFlightCount({ occupancy, checks }: ServiceState): number {
  return occupancy.count + checks.inSystem;
}

/** Returns the current limit on requests in flight, or undefined if there is none. */
export function inFlightLimit({
  options: { maxInFlight },
  adaptiveLimit: adapted,
}: ServiceState): number | undefined {
  return typeof maxInFlight === "object" ? Math.floor(adapted!.size) : maxInFlight;
}
