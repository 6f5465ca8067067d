import { createHistogram, type Histogram } from "../../base/index.ts";
import { createDownstream, type Downstream } from "../../rpc/index.ts";
import { isProbe, type ClientRequest, type Context } from "../../runtime/index.ts";
import { createOccupancy, type Occupancy } from "../occupancy.ts";
import { createPlaces } from "../slab.ts";
import type { RateLimiter } from "../rate-limit.ts";
import { createRoom, type RoomNow } from "./adaptive-limit.ts";
import { createCodel, type Codel } from "./codel.ts";
import type { Jobs } from "./jobs.ts";
import type { ServiceOptions } from "./options.ts";
import { createProgress, hasSharedWork, type Progress } from "./processor-sharing.ts";
import type { Taken } from "./deduplication.ts";
import type { CpuBacklog } from "./shedding.ts";
import { createQueue, type WaitingQueue } from "./waiting-queue.ts";

export interface ServiceState {
  options: ServiceOptions;
  /** All requests inside. */
  readonly jobs: Jobs;
  /** With `cancels`: the place of each request, by its attempt's number. */
  readonly places: Map<number, number>;
  /** By session. */
  readonly taken: Map<number, Taken>;
  queue: WaitingQueue;
  /** Slots in use, 0 ≤ present ≤ capacity, over time. */
  readonly inUse: Occupancy;
  /** Slots that there are, over time. After a reduction, a busy slot remains until its request is done. */
  readonly capacity: Occupancy;
  /** The number of requests whose own service time has begun and not ended. */
  running: number;
  /** Cores in use, over time: one for each running request, up to `cores`. */
  readonly busyCores: Occupancy;
  /** Set once requests in service can affect each other's speed. Until then, each has its own `work` timer. */
  progress: Progress | undefined;
  /** When the process started, on the work clock, µs; −Infinity if it is warm from the beginning. */
  startedUs: number;
  /** The duration of the latest cold start, µs; 0 if there was none. */
  coldStartUs: number;
  /** The number of cold starts so far. */
  coldStarts: number;
  /** Scaled to zero: the next request starts it. */
  isOff: boolean;
  readonly limiter: RateLimiter;
  /** Given where the options say so. */
  readonly codel: Codel | undefined;
  /** Load shedding treats it as part of the queue. Not updated without `shed`. */
  readonly cpuBacklog: CpuBacklog;
  adaptiveLimit: RoomNow | undefined;
  /** One for each combination of system and policy. */
  readonly downstream: readonly Downstream[];
  /** The index in `downstream`, by the `index` of a call. */
  readonly callerOf: readonly number[];
  /** Health checks use slots and room like other requests, but they are not load, so they are counted separately. */
  readonly checks: Counts & { inside: number; readonly inUse: Occupancy };
  /** Requests so far, whatever became of them; those that were repeated among them. */
  arrived: number;
  repeated: number;
  refused: number;
  /** Requests over the rate limit. */
  throttled: number;
  /** Requests turned away from the queue so that others wait less. */
  shed: number;
  /** Requests that left the queue: nobody waited for them any more, or they had waited too long. */
  expired: number;
  /** Requests that a call of this service failed for. */
  failed: number;
  served: number;
  /** Requests that found no free slot. */
  waited: number;
  /** True once it has held two requests at the same time. */
  hadOverlap: boolean;
  /** True once a request has taken the last free slot. */
  hadAllSlotsInUse: boolean;
  /** True once it has held more requests than `slots`. */
  hadExcess: boolean;
  /** True once two requests have waited at the same time, so that their order matters. */
  hadBacklog: boolean;
  /** A request has joined a standing queue, and so could wait only for `shed.target`. */
  hadShortWait: boolean;
  /** `shed.newestFirst` has let a request overtake another. */
  hadNewestFirst: boolean;
  /** True once a service time above 0 was drawn. */
  hadWork: boolean;
  /** More requests than `cores` were in service at the same time. */
  hadSharedCore: boolean;
  /** A request with a service time got a slot before the end of a warm-up. */
  hadWarmUpWork: boolean;
  /** Durations, µs: from arrival to departure, and from arrival to the start of work. */
  readonly sojourn: Histogram;
  readonly wait: Histogram;
  /** The part of the sum of `sojourn` that requests waited for a pause to end, µs. `occupancy` does not include it. */
  pausedUs: number;
  readonly occupancy: Occupancy;
  /** Sum of the arrival times of all who are inside, µs, modulo 2^32: the full sum can exceed 2^53. */
  arrivalsInsideUs: number;
}

type Counts = Pick<
  ServiceState,
  "arrived" | "repeated" | "refused" | "throttled" | "shed" | "expired" | "failed" | "served" | "waited"
>;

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

export function createService(options: ServiceOptions, ctx: Context): ServiceState {
  if (options.pauses !== undefined) ctx.setTimer("pause", ctx.drawUs(options.pauses.interval));
  const calls = options.calls.flat();
  // Calls to one system share the state of the service's policy. A call with its own policy has its own state.
  const names = calls.map(({ to, policy, index }) => (policy === undefined ? to : index));
  const distinct = Array.from(new Set(names));
  return {
    options,
    jobs: createPlaces(),
    places: new Map(),
    taken: new Map(),
    queue: createQueue(options.tenantWeights),
    inUse: createOccupancy(ctx.monotonicTime()),
    capacity: { ...createOccupancy(ctx.monotonicTime()), present: options.concurrency },
    running: 0,
    busyCores: createOccupancy(ctx.monotonicTime()),
    progress: hasSharedWork(options) ? createProgress(options, ctx) : undefined,
    startedUs: -Infinity,
    coldStartUs: 0,
    coldStarts: 0,
    isOff: options.coldStart !== undefined,
    limiter: new Map(),
    codel: options.loadShedding?.algorithm === "codel" ? createCodel() : undefined,
    cpuBacklog: { sinceUs: 0, untilUs: -Infinity },
    adaptiveLimit: typeof options.maxInFlight === "object" ? createRoom(options.maxInFlight) : undefined,
    downstream: distinct.map((name, index) =>
      createDownstream({ ...calls[names.indexOf(name)]!, index }, options.policy, ctx),
    ),
    callerOf: names.map((name) => distinct.indexOf(name)),
    checks: { ...NO_COUNTS, inside: 0, inUse: createOccupancy(ctx.monotonicTime()) },
    ...NO_COUNTS,
    hadOverlap: false,
    hadAllSlotsInUse: false,
    hadExcess: false,
    hadBacklog: false,
    hadShortWait: false,
    hadNewestFirst: false,
    hadWork: false,
    hadSharedCore: false,
    hadWarmUpWork: false,
    sojourn: createHistogram(),
    wait: createHistogram(),
    occupancy: createOccupancy(ctx.monotonicTime()),
    pausedUs: 0,
    arrivalsInsideUs: 0,
  };
}

/** Returns the counters that a request belongs to. */
export function countsOf(state: ServiceState, request: ClientRequest): Counts {
  return isProbe(request) ? state.checks : state;
}

/** Returns how much of the room is in use, including health checks. */
export function roomInUse({ occupancy, checks }: ServiceState): number {
  return occupancy.present + checks.inside;
}

/** Requests that may be inside now; undefined where there is no bound. */
export function roomOf({
  options: { maxInFlight },
  adaptiveLimit: adapted,
}: ServiceState): number | undefined {
  return typeof maxInFlight === "object" ? Math.floor(adapted!.size) : maxInFlight;
}
