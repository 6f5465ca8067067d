import { recordValue } from "../../base/index.ts";
import {
  addCallLatency,
  callDownstream,
  createLatencyBreakdown,
  MAX_DOWNSTREAM_SYSTEMS,
  LATENCY_COMPONENT,
  type DownstreamResult,
  type RequestContext,
} from "../../rpc/index.ts";
import {
  isProbe,
  isRetry,
  type Cancel,
  type ClientRequest,
  type Context,
  type NodeId,
} from "../../runtime/index.ts";
import { attemptKey, deadlineOf, type ServiceResponse } from "../requests.ts";
import { changeOccupancy } from "../occupancy.ts";
import { slabInsert, slabRemove } from "../slab.ts";
import { checkRate } from "../rate-limit.ts";
import { updateAdaptiveLimit } from "./adaptive-limit.ts";
import { onEmptyQueue, shouldShed, trackCpuBacklog, type Shedding } from "./shedding.ts";
import type { CallStep, DownstreamCall } from "./call-list.ts";
import { beginWork, remainingWaitUs, stopWork, waitOf, type Job } from "./work.ts";
import type { ServiceOptions } from "./options.ts";
import { handleDuplicate, reply } from "./deduplication.ts";
import { countsOf, inFlightCount, inFlightLimit, type ServiceState } from "./state.ts";
import { joinQueue, leaveQueue, takeNext } from "./waiting-queue.ts";

const DONE: ServiceResponse = { outcome: "ok", isStateless: true };
const REJECTED: ServiceResponse = { outcome: "fail", error: "rejected" };
/**
 * The response to a request whose deadline has passed. It is sent so that intermediaries, such as load balancers, can
 * release the request.
 */
const DEADLINE_EXCEEDED: ServiceResponse = { outcome: "fail", error: "deadline-exceeded" };

/** The reason for dropping a request before service: its deadline, `queueTimeout` or `loadShedding`. */
type DropReason = "deadline-exceeded" | "expired" | "shed";

/** Starts, queues or rejects a request. It may already have waited for the CPU or for a pause to end. */
export function onRequest(state: ServiceState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { options, occupancy } = state;
  if (handleDuplicate(state, client, request, ctx)) return;
  const counts = countsOf(state, request);
  counts.arrived++;
  if (isRetry(request)) counts.repeated++;
  const nowUs = ctx.monotonicTime();
  if (options.loadShedding !== undefined) trackCpuBacklog(state.cpuBacklog, request, nowUs);
  if (options.rateLimit !== undefined) {
    const retryAfterUs = checkRate(state.limiter, options.rateLimit, client, request, nowUs);
    if (retryAfterUs !== undefined) {
      counts.throttled++;
      reply(state, client, request, { outcome: "fail", error: "throttled", retryAfterUs }, ctx);
      return;
    }
  }
  if (isFull(state)) {
    counts.refused++;
    reply(state, client, request, REJECTED, ctx);
    return;
  }
  const job: Job = {
    client,
    request,
    arrivedUs: nowUs,
    step: -1,
    callsInFlight: 0,
    hasLeft: false,
    latency: undefined,
    queueTimeoutUs: Infinity,
    maxWaitUs: Infinity,
    workEndUs: 0,
    results: undefined,
    lane: 0,
  };
  const hasSlot = state.inUse.count < options.concurrency;
  if (!hasSlot || waitOf(job, nowUs) > 0) limitWait(state, job, nowUs, ctx);
  const reason = hasSlot ? dropReasonAtSlot(state, job, nowUs) : overdueReason(job, nowUs);
  if (reason !== undefined) {
    drop(state, job, reason, ctx);
    return;
  }
  const handle = slabInsert(state.jobs, job);
  if (options.cancellable) state.handleByAttempt.set(attemptKey(request), handle);
  const inSystem = inFlightCount(state);
  if (inSystem > 0) state.hadOverlap = true;
  if (inSystem >= options.concurrency) state.hadExcess = true;
  if (isProbe(request)) {
    state.checks.inSystem++;
  } else {
    changeOccupancy(occupancy, 1, nowUs);
    state.arrivalTimeSumUs = (state.arrivalTimeSumUs + nowUs) | 0;
  }
  if (hasSlot) {
    startService(state, handle, job, nowUs, ctx);
    return;
  }
  counts.waited++;
  if (state.queue.length > 0) state.hadBacklog = true;
  joinQueue(state.queue, options.queueDiscipline, state.jobs, handle);
  if (hasQueueTimeout(options)) ctx.setTimer("wait-timeout", remainingWaitUs(job, nowUs), handle);
}

function limitWait(state: ServiceState, job: Job, nowUs: number, ctx: Context): void {
  const { queueTimeout, loadShedding } = state.options;
  if (queueTimeout !== undefined) job.queueTimeoutUs = ctx.sampleUs(queueTimeout);
  if (loadShedding?.algorithm !== "timeout") return;
  job.maxWaitUs = hasStandingQueue(state, loadShedding, nowUs)
    ? loadShedding.targetUs
    : loadShedding.intervalUs;
  state.hadShortWait ||= job.maxWaitUs === loadShedding.targetUs;
}

/** Whether requests have been waiting continuously for a slot or the CPU for longer than `loadShedding.interval`. */
function hasStandingQueue(state: ServiceState, { intervalUs }: Shedding, nowUs: number): boolean {
  const { queue, cpuBacklog } = state;
  return (
    (queue.length > 0 && nowUs - queue.nonEmptySinceUs > intervalUs) ||
    (hasCpuBacklog(state, nowUs) && nowUs - cpuBacklog.sinceUs > intervalUs)
  );
}

function hasCpuBacklog({ cpuBacklog }: ServiceState, nowUs: number): boolean {
  return nowUs < cpuBacklog.untilUs;
}

/** Returns the limit that a waiting request has exceeded, if any. */
function overdueReason(job: Job, nowUs: number): DropReason | undefined {
  if (isPastDeadline(job, nowUs)) return "deadline-exceeded";
  return remainingWaitUs(job, nowUs) < 0 ? timeoutReason(job) : undefined;
}

function timeoutReason({ queueTimeoutUs, maxWaitUs }: Job): DropReason {
  return maxWaitUs <= queueTimeoutUs ? "shed" : "expired";
}

/**
 * Returns the reason, if any, to drop a request that is about to get a slot, and updates CoDel. Also checks the queue
 * timeout, because its timer may be due but not yet handled.
 */
function dropReasonAtSlot(state: ServiceState, job: Job, nowUs: number): DropReason | undefined {
  const { codel, options, queue } = state;
  const reason = overdueReason(job, nowUs);
  if (reason !== undefined || codel === undefined) return reason;
  const queueLength = hasCpuBacklog(state, nowUs) ? Infinity : queue.length;
  return shouldShed(codel, options.loadShedding!, waitOf(job, nowUs), queueLength, nowUs)
    ? "shed"
    : undefined;
}

function drop(state: ServiceState, { client, request }: Job, reason: DropReason, ctx: Context): void {
  countsOf(state, request)[reason === "shed" ? "shed" : "expired"]++;
  reply(state, client, request, reason === "deadline-exceeded" ? DEADLINE_EXCEEDED : REJECTED, ctx);
}

function isFull(state: ServiceState): boolean {
  const { concurrency, queueSize = Infinity } = state.options;
  const isQueueFull = state.inUse.count >= concurrency && state.queue.length >= queueSize;
  return isQueueFull || inFlightCount(state) >= (inFlightLimit(state) ?? Infinity);
}

/** Whether each queued request needs a timeout timer. */
function hasQueueTimeout({ queueTimeout, loadShedding }: ServiceOptions): boolean {
  return queueTimeout !== undefined || loadShedding?.algorithm === "timeout";
}

/** Drops a request whose queue timeout has expired. */
export function onQueueTimeout(state: ServiceState, handle: number, ctx: Context): void {
  const job = state.jobs.items[handle]!;
  leaveQueue(state.queue, state.jobs, handle);
  depart(state, job, ctx.monotonicTime());
  drop(state, job, timeoutReason(job), ctx);
}

/**
 * Drops a canceled request that is queued or in service. A request that has started its downstream calls runs to
 * completion instead.
 */
export function onCancel(state: ServiceState, message: Cancel, ctx: Context): void {
  const handle = state.handleByAttempt.get(attemptKey(message));
  if (handle === undefined) return;
  const job = state.jobs.items[handle]!;
  if (job.request.id !== message.id || job.step >= 0) return;
  countsOf(state, job.request).expired++;
  const nowUs = ctx.monotonicTime();
  depart(state, job, nowUs);
  if (job.latency === undefined) {
    leaveQueue(state.queue, state.jobs, handle);
    if (hasQueueTimeout(state.options)) ctx.cancelTimer("wait-timeout", handle);
  } else {
    stopWork(state, handle, ctx);
    changeRunning(state, -1, nowUs);
    slabRemove(state.jobs, handle);
    freeSlot(state, nowUs, ctx);
  }
}

/** Starts a request's downstream calls after its service time ends. */
export function onWorkDone(state: ServiceState, handle: number, ctx: Context): void {
  const job = state.jobs.items[handle]!;
  const { arrivedUs } = job;
  const time = job.latency!;
  const nowUs = ctx.monotonicTime();
  changeRunning(state, -1, nowUs);
  time[LATENCY_COMPONENT.service] = nowUs - arrivedUs - time[LATENCY_COMPONENT.queue]!;
  if (!state.options.blocking && state.options.calls.length > 0) freeSlot(state, nowUs, ctx);
  nextStep(state, handle, job, nowUs, ctx);
}

/** Handles the result of a downstream call. */
export function onCallEnded(
  state: ServiceState,
  { handle: tag, call: ended }: DownstreamResult,
  ctx: Context,
): void {
  // The call's tag encodes the request's handle and the call's index. See `nextStep`.
  const index = tag % MAX_DOWNSTREAM_SYSTEMS;
  const handle = (tag - index) / MAX_DOWNSTREAM_SYSTEMS;
  const job = state.jobs.items[handle]!;
  const nowUs = ctx.monotonicTime();
  job.callsInFlight--;
  if (job.hasLeft) {
    if (job.callsInFlight === 0) slabRemove(state.jobs, handle);
    return;
  }
  const { type, value, error, call } = ended;
  if (type !== "ok" && error !== undefined) {
    finish(state, handle, job, { outcome: mayHaveEffect(job) ? "info" : type, value, error }, nowUs, ctx);
    return;
  }
  const results = (job.results ??= { hasSuccess: false, hasMismatch: false, valueIndex: -1, value: null });
  if (type === "ok") results.hasSuccess = true;
  else results.hasMismatch = true;
  if (type === "ok" && !call.isStateless && index > results.valueIndex) {
    results.valueIndex = index;
    results.value = value;
  }
  if (job.callsInFlight > 0) return;
  addCallLatency(job.latency!, call, nowUs);
  nextStep(state, handle, job, nowUs, ctx);
}

function startService(state: ServiceState, handle: number, job: Job, nowUs: number, ctx: Context): void {
  const waitedUs = nowUs - job.arrivedUs;
  changeOccupancy(state.inUse, 1, nowUs);
  if (state.inUse.count >= state.options.concurrency) state.hadAllSlotsInUse = true;
  if (isProbe(job.request)) changeOccupancy(state.checks.inUse, 1, nowUs);
  else recordValue(state.wait, waitedUs);
  job.latency = createLatencyBreakdown(waitedUs);
  changeRunning(state, 1, nowUs);
  beginWork(state, handle, job, ctx);
}

function changeRunning(state: ServiceState, by: 1 | -1, nowUs: number): void {
  const { busyCores, options } = state;
  state.running += by;
  changeOccupancy(
    busyCores,
    Math.min(state.running, options.cores ?? state.running) - busyCores.count,
    nowUs,
  );
}

function nextStep(state: ServiceState, handle: number, job: Job, nowUs: number, ctx: Context): void {
  // A health check makes no downstream calls.
  const step = isProbe(job.request) ? undefined : state.options.calls[++job.step];
  if (step === undefined || job.results?.hasMismatch === true) {
    if (step !== undefined)
      for (const { to, only } of state.options.calls.slice(job.step).flat())
        if (only !== "reads") ctx.annotate("skipped-call", to, job.request.operationId);
    finish(state, handle, job, resultOf(job), nowUs, ctx);
    return;
  }
  const needed = step.some(isConditional) ? drawCalls(step, job.request, ctx) : step;
  if (needed.length === 0) {
    nextStep(state, handle, job, nowUs, ctx);
    return;
  }
  if (isPastDeadline(job, nowUs)) {
    finish(
      state,
      handle,
      job,
      mayHaveEffect(job) ? { ...DEADLINE_EXCEEDED, outcome: "info" } : DEADLINE_EXCEEDED,
      nowUs,
      ctx,
    );
    return;
  }
  job.callsInFlight = needed.length;
  const requestContext = requestContextOf(job);
  for (const { index } of needed)
    callDownstream(
      state.downstream,
      { index: state.downstreamIndexByCall[index]! },
      handle * MAX_DOWNSTREAM_SYSTEMS + index,
      job.request,
      requestContext,
      ctx,
    );
}

/**
 * Returns whether a write may have taken effect, because one of its calls has succeeded or is still in flight. A
 * failure of the write is then indeterminate.
 */
function mayHaveEffect({ request, callsInFlight, results }: Job): boolean {
  return request.f !== "read" && (callsInFlight > 0 || results?.hasSuccess === true);
}

/** Returns the response to a request whose calls have all ended without an error. */
function resultOf({ results }: Job): ServiceResponse {
  if (results === undefined) return DONE;
  const { hasMismatch, valueIndex, value } = results;
  if (!hasMismatch) return valueIndex < 0 ? DONE : { outcome: "ok", value };
  // At least one downstream system rejected the compare-and-set because the value did not match. The outcome is a
  // definite failure if no other system applied the write. Otherwise, the write is partial, so the outcome is
  // indeterminate.
  return valueIndex < 0 ? { outcome: "fail" } : { outcome: "info", error: "partial" };
}

function isConditional({ probability, only }: DownstreamCall): boolean {
  return probability !== undefined || only !== undefined;
}

/**
 * Selects the calls of a step that a request makes, according to `probability` and `only`. Always draws one random
 * number per call, even for a call that `only` excludes.
 */
function drawCalls(step: CallStep, { f }: ClientRequest, ctx: Context): CallStep {
  const kind = f === "read" ? "reads" : "writes";
  return step.filter(({ probability = 1, only = kind }) => ctx.random() < probability && only === kind);
}

/** Returns the context to propagate to downstream calls, or undefined if there is none. */
function requestContextOf({ request, arrivedUs }: Job): RequestContext | undefined {
  const { tenant, priority, deadlineUs } = request;
  if (tenant === undefined && priority === undefined && deadlineUs === undefined) return undefined;
  return { tenant, priority, untilUs: deadlineOf(request, arrivedUs) };
}

/** Responds to a request that has been in service and releases its resources. */
function finish(
  state: ServiceState,
  handle: number,
  job: Job,
  result: ServiceResponse,
  nowUs: number,
  ctx: Context,
): void {
  const { maxInFlight } = state.options;
  if (typeof maxInFlight === "object")
    updateAdaptiveLimit(
      state.adaptiveLimit!,
      maxInFlight,
      nowUs - job.arrivedUs,
      inFlightCount(state),
      result.error !== undefined,
    );
  depart(state, job, nowUs);
  reply(state, job.client, job.request, result, ctx, result.error === undefined ? job.latency : undefined);
  if (result.error === undefined) countsOf(state, job.request).served++;
  else if (result.error === "deadline-exceeded" && isPastDeadline(job, nowUs))
    countsOf(state, job.request).expired++;
  else countsOf(state, job.request).failed++;
  const hadSlot = state.options.blocking || state.options.calls.length === 0;
  if (job.callsInFlight === 0) slabRemove(state.jobs, handle);
  else job.hasLeft = true;
  if (hadSlot) freeSlot(state, nowUs, ctx);
}

/** Releases a slot and starts the next queued request that is neither expired nor shed. */
function freeSlot(state: ServiceState, nowUs: number, ctx: Context): void {
  changeOccupancy(state.inUse, -1, nowUs);
  if (state.capacity.count > state.options.concurrency) changeOccupancy(state.capacity, -1, nowUs);
  if (state.inUse.count < state.options.concurrency) startNext(state, nowUs, ctx);
}

/** Fills all free slots from the queue, for example after `concurrency` increases. */
export function fillFreeSlots(state: ServiceState, ctx: Context): void {
  while (state.queue.length > 0 && state.inUse.count < state.options.concurrency)
    startNext(state, ctx.monotonicTime(), ctx);
}

function startNext(state: ServiceState, nowUs: number, ctx: Context): void {
  const { queue, jobs, options, codel } = state;
  const { loadShedding } = options;
  const isNewestNext =
    loadShedding?.adaptiveLifo === true &&
    options.queueDiscipline === "fifo" &&
    hasStandingQueue(state, loadShedding, nowUs);
  state.hadLifoOvertake ||= isNewestNext && queue.length > 1;
  const order = isNewestNext ? "lifo" : options.queueDiscipline;
  for (
    let handle = takeNext(queue, order, jobs);
    handle !== undefined;
    handle = takeNext(queue, order, jobs)
  ) {
    const job = jobs.items[handle]!;
    if (hasQueueTimeout(options)) ctx.cancelTimer("wait-timeout", handle);
    const reason = dropReasonAtSlot(state, job, nowUs);
    if (reason === undefined) {
      startService(state, handle, job, nowUs, ctx);
      return;
    }
    depart(state, job, nowUs);
    slabRemove(jobs, handle);
    drop(state, job, reason, ctx);
  }
  if (codel !== undefined && !hasCpuBacklog(state, nowUs)) onEmptyQueue(codel);
}

/** Whether the request's propagated deadline has passed. */
function isPastDeadline({ request, arrivedUs }: Job, nowUs: number): boolean {
  return nowUs >= deadlineOf(request, arrivedUs);
}

function depart(state: ServiceState, { arrivedUs, request, latency }: Job, nowUs: number): void {
  if (state.options.cancellable) state.handleByAttempt.delete(attemptKey(request));
  if (isProbe(request)) {
    state.checks.inSystem--;
    if (latency !== undefined) changeOccupancy(state.checks.inUse, -1, nowUs);
  } else {
    const pausedUs = request.pausedUs ?? 0;
    recordValue(state.sojourn, nowUs - arrivedUs + pausedUs);
    state.pausedUs += pausedUs;
    changeOccupancy(state.occupancy, -1, nowUs);
    state.arrivalTimeSumUs = (state.arrivalTimeSumUs - arrivedUs) | 0;
  }
  if (state.options.coldStart !== undefined && inFlightCount(state) === 0) state.isScaledToZero = true;
}
