// Models a request's own service time, with a `work` timer while requests are independent and with processor sharing
// otherwise.
import type { Context } from "../../runtime/index.ts";
import { tenantOf, weightOf } from "../tenant.ts";
import type { Job } from "./jobs.ts";
import { addWork, cancelWork, createProgress, stallUntil, type Progress } from "./processor-sharing.ts";
import type { ServiceState } from "./state.ts";

/** Samples and starts the service time of a request that has acquired a slot. */
export function beginWork(state: ServiceState, place: number, job: Job, ctx: Context): void {
  const { options, progress } = state;
  if (state.isOff) {
    state.isOff = false;
    state.coldStarts++;
    state.coldStartUs = ctx.drawUs(options.coldStart!);
    stallUntil(progress!, options, ctx.workTime() + state.coldStartUs, ctx);
    startProcess(state, progress!.stalledUntilUs, ctx);
  }
  const workUs = ctx.drawUs(options.serviceTime);
  if (workUs > 0) state.hadWork = true;
  if (progress !== undefined) {
    if (workUs > 0 && ctx.workTime() < (progress.warmUp?.at(-1)?.[0] ?? 0)) state.hadWarmUpWork = true;
    addWork(progress, options, place, weightOfJob(state, job), workUs, ctx);
    state.hadSharedCore ||=
      options.cores !== undefined &&
      progress.shares.reduce((sum, { count }) => sum + count, 0) > options.cores;
    return;
  }
  if (options.cores !== undefined || options.pauses !== undefined) job.workEndUs = ctx.workTime() + workUs;
  ctx.setTimer("work", workUs, place);
}

/** Abandons the work on a request that is in service. */
export function stopWork({ progress, options }: ServiceState, place: number, ctx: Context): void {
  if (progress === undefined) ctx.cancelTimer("work", place);
  else cancelWork(progress, options, place, ctx);
}

/**
 * Resamples the remaining service times if they are memoryless, so that runs with different seeds diverge immediately.
 */
export function redrawWork(state: ServiceState, ctx: Context): void {
  const { options, progress, jobs } = state;
  if (options.serviceTime.kind !== "exponential") return;
  for (const [place, job] of jobs.at.entries()) {
    if (progress?.active[place] !== undefined) cancelWork(progress, options, place, ctx);
    else if (!ctx.cancelTimer("work", place)) continue;
    beginWork(state, place, job!, ctx);
  }
}

/** Starts the next of the service's `pauses`, or extends the one in progress. */
export function onPause(state: ServiceState, ctx: Context): void {
  const { interval, duration: length } = state.options.pauses!;
  const progress = shareCpus(state, ctx);
  const untilUs = Math.max(progress.stalledUntilUs, ctx.workTime()) + ctx.drawUs(length);
  ctx.setTimer("pause", Math.max(1, ctx.drawUs(interval)));
  stallUntil(progress, state.options, untilUs, ctx);
}

/**
 * Returns the processor-sharing state. The first call creates it and moves the requests in service from their timers
 * into it.
 */
export function shareCpus(state: ServiceState, ctx: Context): Progress {
  if (state.progress !== undefined) return state.progress;
  const progress = createProgress(state.options, ctx);
  state.progress = progress;
  state.jobs.at.forEach((job, place) => {
    if (job === undefined || !ctx.cancelTimer("work", place)) return;
    addWork(progress, state.options, place, weightOfJob(state, job), job.workEndUs - ctx.workTime(), ctx);
  });
  return progress;
}

function weightOfJob({ options }: ServiceState, { client, request }: Job): number {
  return weightOf(options.tenantWeights, tenantOf(client, request));
}

/**
 * Records that the process starts and begins its warm-up at `startedUs` on the work clock. No request may be in
 * service.
 */
export function startProcess(state: ServiceState, startedUs: number, ctx: Context): void {
  const { warmUp } = state.options;
  state.startedUs = startedUs;
  if (warmUp === undefined) return;
  shareCpus(state, ctx).warmUp = [
    [startedUs, warmUp.initialSpeed],
    [startedUs + warmUp.duration, 1],
  ];
}
