// Models the time that a service itself spends on a request, excluding downstream calls. As long as requests do not
// affect each other's speed, each request has a timer, named `work`, that fires when this time is over. Otherwise, the
// service uses processor sharing.
import type { ClientRequest, Context, NodeId, Value } from "../../runtime/index.ts";
import { tenantOf, weightOf } from "../requests.ts";
import {
  addWork,
  cancelWork,
  createProcessorSharing,
  stallUntil,
  type ProcessorSharing,
} from "./processor-sharing.ts";
import type { ServiceState } from "./state.ts";
import type { LatencyBreakdown } from "../../rpc/index.ts";
import type { Slab } from "../slab.ts";

/** Samples and starts the service time of a request that has acquired a slot. */
export function beginWork(state: ServiceState, handle: number, job: Job, ctx: Context): void {
  const { options, processorSharing } = state;
  if (state.isScaledToZero) {
    state.isScaledToZero = false;
    state.coldStarts++;
    state.coldStartUs = ctx.sampleUs(options.coldStart!);
    stallUntil(processorSharing!, options, ctx.workTime() + state.coldStartUs, ctx);
    startProcess(state, processorSharing!.stalledUntilUs, ctx);
  }
  const workUs = ctx.sampleUs(options.serviceTime);
  if (workUs > 0) state.hadWork = true;
  if (processorSharing !== undefined) {
    if (workUs > 0 && ctx.workTime() < (processorSharing.warmUp?.at(-1)?.[0] ?? 0))
      state.hadWarmUpWork = true;
    addWork(processorSharing, options, handle, weightOfJob(state, job), workUs, ctx);
    state.hadSharedCore ||=
      options.cores !== undefined &&
      processorSharing.weightClasses.reduce((sum, { count }) => sum + count, 0) > options.cores;
    return;
  }
  if (options.cores !== undefined || options.pauses !== undefined) job.workEndUs = ctx.workTime() + workUs;
  ctx.setTimer("work", workUs, handle);
}

/** Abandons the work on a request that is in service. */
export function stopWork({ processorSharing, options }: ServiceState, handle: number, ctx: Context): void {
  if (processorSharing === undefined) ctx.cancelTimer("work", handle);
  else cancelWork(processorSharing, options, handle, ctx);
}

/**
 * Resamples the remaining service times if they are exponential, and therefore memoryless. Called when a run is
 * reseeded, so that copies with different seeds diverge immediately.
 */
export function resampleServiceTimes(state: ServiceState, ctx: Context): void {
  const { options, processorSharing, jobs } = state;
  if (options.serviceTime.kind !== "exponential") return;
  for (const [handle, job] of jobs.items.entries()) {
    if (processorSharing?.active[handle] !== undefined) cancelWork(processorSharing, options, handle, ctx);
    else if (!ctx.cancelTimer("work", handle)) continue;
    beginWork(state, handle, job!, ctx);
  }
}

/**
 * Starts one of the recurring pauses that the `pauses` option configures, and schedules the next. If the service is
 * still stalled, for example by the previous pause, the new pause begins when that stall ends.
 */
export function onPause(state: ServiceState, ctx: Context): void {
  const { interval, duration: length } = state.options.pauses!;
  const sharing = enableProcessorSharing(state, ctx);
  const untilUs = Math.max(sharing.stalledUntilUs, ctx.workTime()) + ctx.sampleUs(length);
  ctx.setTimer("pause", Math.max(1, ctx.sampleUs(interval)));
  stallUntil(sharing, state.options, untilUs, ctx);
}

/**
 * Returns the processor-sharing state. The first call creates it and moves the requests in service from their timers
 * into it.
 */
export function enableProcessorSharing(state: ServiceState, ctx: Context): ProcessorSharing {
  if (state.processorSharing !== undefined) return state.processorSharing;
  const sharing = createProcessorSharing(state.options, ctx);
  state.processorSharing = sharing;
  state.jobs.items.forEach((job, handle) => {
    if (job === undefined || !ctx.cancelTimer("work", handle)) return;
    addWork(sharing, state.options, handle, weightOfJob(state, job), job.workEndUs - ctx.workTime(), ctx);
  });
  return sharing;
}

function weightOfJob({ options }: ServiceState, { client, request }: Job): number {
  return weightOf(options.tenantWeights, tenantOf(client, request));
}

/**
 * Records `startedUs` as the start time of the process, which is also when its warm-up begins. The time is on the
 * node's work clock (`Context.workTime`), which slows down or stops when a fault slows or pauses the node. No request
 * may be in service.
 */
export function startProcess(state: ServiceState, startedUs: number, ctx: Context): void {
  const { warmUp } = state.options;
  state.startedUs = startedUs;
  if (warmUp === undefined) return;
  enableProcessorSharing(state, ctx).warmUp = [
    [startedUs, warmUp.initialSpeed],
    [startedUs + warmUp.duration, 1],
  ];
}

/** A request in a service, and its progress. */
export interface Job {
  readonly client: NodeId;
  readonly request: ClientRequest;
  /**
   * The time at which the request reached the service's handler, in microseconds. Before that, the request may have
   * waited at the node for the CPU or for a pause to end. See `waitOf`.
   */
  readonly arrivedUs: number;
  /**
   * The request's progress through its downstream calls, as an index into the service's `calls` option. It is -1 while
   * the request is queued or the service is doing its own work on it.
   */
  step: number;
  /** The number of calls in flight in the current step. */
  callsInFlight: number;
  /**
   * Whether the request has left the service. Its handle stays allocated until the queue and its calls no longer refer
   * to it.
   */
  hasLeft: boolean;
  /** The latency breakdown. Undefined until service starts. */
  latency: LatencyBreakdown | undefined;
  /** The longest wait that `queueTimeout` allows, in microseconds, or Infinity. */
  queueTimeoutUs: number;
  /** The longest wait that load shedding allows, in microseconds, or Infinity. */
  maxWaitUs: number;
  /**
   * The time at which the request's `work` timer is due, in microseconds on the node's work clock (`Context.workTime`).
   * If the service switches from timers to processor sharing, this tells it how much work the request has left. Set
   * only with the `cores` or `pauses` option, which can cause that switch.
   */
  workEndUs: number;
  /** The results of the request's calls so far. Undefined until the first call ends. */
  results: CallResults | undefined;
  /** The queue lane in which the request waits. */
  lane: number;
}

/**
 * A summary of the downstream calls that a request has completed so far, from which the service builds its response.
 * Calls that end with an error are not recorded, because they end the request immediately.
 */
export interface CallResults {
  /** Whether any of the request's downstream calls has succeeded. */
  hasSuccess: boolean;
  /** Whether the comparison of a `cas` has failed. */
  hasMismatch: boolean;
  /**
   * The value that the service will return to its caller (`value`), and the position in the `calls` option of the
   * downstream call that returned it (`valueIndex`).
   *
   * Only a successful call that reaches a system with data, such as a store, provides a value. If there are several,
   * the service uses the one that comes last in `calls`. `valueIndex` is -1 while there is none.
   */
  valueIndex: number;
  value: Value;
}

/** Requests by handle. Queues, timers and calls refer to requests by their handles. */
export type Jobs = Slab<Job>;

/**
 * Returns how long a queued request has waited in total, in microseconds. This includes waiting for the node's CPU, for
 * a paused node to resume, and in the service's queue.
 */
export function waitOf({ request, arrivedUs }: Job, nowUs: number): number {
  return (request.queuedUs ?? 0) + nowUs - arrivedUs;
}

/** Returns how much longer a request may wait for a slot, in microseconds. Negative if it has waited too long. */
export function remainingWaitUs(job: Job, nowUs: number): number {
  return Math.min(job.queueTimeoutUs, job.maxWaitUs) - waitOf(job, nowUs);
}
