// Models the time that a service itself spends on a request, excluding downstream calls. If tasks do not affect each
// other's speed, each task has a `work` timer that fires when its service time ends. Otherwise, the service uses
// processor sharing.
import type { Context } from "../../runtime/index.ts";
import { changeOccupancy } from "../occupancy.ts";
import { tenantOf, weightOf } from "../tenants.ts";
import {
  addWork,
  cancelWork,
  createProcessorSharing,
  stallUntil,
  type ProcessorSharing,
} from "./processor-sharing.ts";
import type { ServiceState } from "./state.ts";
import { drawWorkUs } from "./steps/actions.ts";
import type { StepOf } from "./steps/step.ts";
import { jobOf, type Execution, type Task } from "./steps/task.ts";

/** Samples and starts the service time of the work step that a task has reached. */
export function beginWork(execution: Execution, task: Task): void {
  const { state, ctx } = execution;
  const { options, processorSharing } = state;
  task.waitsFor = "work";
  changeRunning(state, 1, ctx.monotonicTime());
  if (state.isScaledToZero) {
    state.isScaledToZero = false;
    state.coldStarts++;
    state.coldStartUs = ctx.sampleUs(options.coldStart!);
    stallUntil(processorSharing!, options, ctx.workTime() + state.coldStartUs, ctx);
    startProcess(state, processorSharing!.stalledUntilUs, ctx);
  }
  const workUs = drawWorkUs(execution, task, workStepOf(state, task));
  if (workUs > 0) state.hadWork = true;
  if (processorSharing !== undefined) {
    if (workUs > 0 && ctx.workTime() < (processorSharing.warmUp?.at(-1)?.[0] ?? 0))
      state.hadWarmUpWork = true;
    addWork(processorSharing, options, task.handle, weightOfTask(state, task, ctx), workUs, ctx);
    state.hadSharedCore ||= options.cores !== undefined && state.running > options.cores;
    return;
  }
  if (options.cores !== undefined || options.pauses !== undefined) task.workEndUs = ctx.workTime() + workUs;
  ctx.setTimer("work", workUs, task.handle);
}

/** Implements `NetworkCapability.onHandshake`. A handshake shares the cores with the requests, but takes no slot. */
export function beginHandshake(state: ServiceState, workUs: number, token: number, ctx: Context): boolean {
  const { options } = state;
  if (options.cores === undefined) return false;
  addWork(enableProcessorSharing(state, ctx), options, -token, 1, workUs, ctx);
  changeRunning(state, 1, ctx.monotonicTime());
  state.hadWork = true;
  state.hadSharedCore ||= state.running > options.cores;
  return true;
}

export function endHandshake(state: ServiceState, handle: number, ctx: Context): void {
  changeRunning(state, -1, ctx.monotonicTime());
  ctx.finishHandshake!(-handle);
}

function workStepOf({ plan }: ServiceState, { frame }: Task): StepOf<"work"> {
  return plan.steps[frame.step] as StepOf<"work">;
}

export function changeRunning(state: ServiceState, by: 1 | -1, nowUs: number): void {
  const { busyCores, options, capacity } = state;
  state.running += by;
  changeOccupancy(
    busyCores,
    Math.min(state.running, options.cores ?? capacity.count) - busyCores.count,
    nowUs,
  );
}

/** Abandons the work of a task. */
export function stopWork(state: ServiceState, { handle }: Task, ctx: Context): void {
  const { processorSharing, options } = state;
  if (processorSharing === undefined) ctx.cancelTimer("work", handle);
  else cancelWork(processorSharing, options, handle, ctx);
  changeRunning(state, -1, ctx.monotonicTime());
}

/**
 * Resamples the remaining service times that are exponential, and therefore memoryless. Called when a run is reseeded,
 * so that copies with different seeds diverge immediately.
 */
export function resampleServiceTimes(execution: Execution): void {
  const { state, ctx } = execution;
  for (const task of state.tasks.items) {
    if (task?.waitsFor !== "work") continue;
    const step = workStepOf(state, task);
    const { serviceTime } = step.isCommon ? state.options : step;
    if (serviceTime?.kind !== "exponential" || step.serviceTimePerItem !== undefined) continue;
    stopWork(state, task, ctx);
    beginWork(execution, task);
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
  for (const task of state.tasks.items)
    if (task !== undefined && ctx.cancelTimer("work", task.handle))
      addWork(
        sharing,
        state.options,
        task.handle,
        weightOfTask(state, task, ctx),
        task.workEndUs - ctx.workTime(),
        ctx,
      );
  return sharing;
}

function weightOfTask(state: ServiceState, task: Task, ctx: Context): number {
  return weightOf(state.options.tenantWeights, tenantOf(jobOf(state, task), ctx));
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
