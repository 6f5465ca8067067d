import { recordValue } from "../../base/index.ts";
import {
  addCall,
  callFor,
  createTimeParts,
  MOST_SYSTEMS,
  TIME_PART,
  type Answered,
  type Origin,
} from "../../rpc/index.ts";
import {
  isProbe,
  isRetry,
  type Cancel,
  type ClientRequest,
  type Context,
  type NodeId,
} from "../../runtime/index.ts";
import { attemptNumber } from "../attempt-number.ts";
import type { Answer } from "../answer.ts";
import { deadlineOf } from "../deadline.ts";
import { changeOccupancy } from "../occupancy.ts";
import { putIn, takeOut } from "../slab.ts";
import { checkRate } from "../rate-limit.ts";
import { adaptRoom } from "./adaptive-limit.ts";
import { isShed, onEmptyQueue } from "./codel.ts";
import type { CallStep, CallTo } from "./call-list.ts";
import { remainingWaitUs, waitOf, type Job } from "./jobs.ts";
import type { ServiceOptions } from "./options.ts";
import { isRepeat, reply } from "./deduplication.ts";
import { trackCpuBacklog, type Shedding } from "./shedding.ts";
import { countsOf, roomInUse, roomOf, type ServiceState } from "./state.ts";
import { joinQueue, leaveQueue, takeNext } from "./waiting-queue.ts";
import { beginWork, stopWork } from "./work.ts";

const DONE: Answer = { outcome: "ok", isStateless: true };
const REFUSED: Answer = { outcome: "fail", error: "refused" };
/** Deadline exceeded. Sent so that intermediaries can release the request. */
const TOO_LATE: Answer = { outcome: "fail", error: "too-late" };

/** The reason for dropping a request before service: its deadline, `queueTimeout` or `loadShedding`. */
type DropReason = "too-late" | "expired" | "shed";

/** Starts, queues or rejects a request. It may already have waited for the CPU or for a pause to end. */
export function onRequest(state: ServiceState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { options, occupancy } = state;
  if (isRepeat(state, client, request, ctx)) return;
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
    reply(state, client, request, REFUSED, ctx);
    return;
  }
  const job: Job = {
    client,
    request,
    arrivedUs: nowUs,
    step: -1,
    unanswered: 0,
    hasLeft: false,
    time: undefined,
    queueTimeoutUs: Infinity,
    maxWaitUs: Infinity,
    workEndUs: 0,
    results: undefined,
    lane: 0,
  };
  const hasSlot = state.inUse.present < options.concurrency;
  if (!hasSlot || waitOf(job, nowUs) > 0) limitWait(state, job, nowUs, ctx);
  const reason = hasSlot ? dropReasonAtSlot(state, job, nowUs) : overdueReason(job, nowUs);
  if (reason !== undefined) {
    drop(state, job, reason, ctx);
    return;
  }
  const place = putIn(state.jobs, job);
  if (options.cancellable) state.places.set(attemptNumber(request), place);
  const inside = roomInUse(state);
  if (inside > 0) state.hadOverlap = true;
  if (inside >= options.concurrency) state.hadExcess = true;
  if (isProbe(request)) {
    state.checks.inside++;
  } else {
    changeOccupancy(occupancy, 1, nowUs);
    state.arrivalsInsideUs = (state.arrivalsInsideUs + nowUs) | 0;
  }
  if (hasSlot) {
    begin(state, place, job, nowUs, ctx);
    return;
  }
  counts.waited++;
  if (state.queue.length > 0) state.hadBacklog = true;
  joinQueue(state.queue, options.queueDiscipline, state.jobs, place);
  if (hasPatience(options)) ctx.setTimer("patience", remainingWaitUs(job, nowUs), place);
}

function limitWait(state: ServiceState, job: Job, nowUs: number, ctx: Context): void {
  const { queueTimeout, loadShedding } = state.options;
  if (queueTimeout !== undefined) job.queueTimeoutUs = ctx.drawUs(queueTimeout);
  if (loadShedding?.algorithm !== "timeout") return;
  job.maxWaitUs = isStanding(state, loadShedding, nowUs) ? loadShedding.targetUs : loadShedding.intervalUs;
  state.hadShortWait ||= job.maxWaitUs === loadShedding.targetUs;
}

/** Whether requests have been waiting continuously for a slot or the CPU for more than an interval. */
function isStanding(state: ServiceState, { intervalUs }: Shedding, nowUs: number): boolean {
  const { queue, cpuBacklog } = state;
  return (
    (queue.length > 0 && nowUs - queue.emptyUs > intervalUs) ||
    (hasCpuBacklog(state, nowUs) && nowUs - cpuBacklog.sinceUs > intervalUs)
  );
}

function hasCpuBacklog({ cpuBacklog }: ServiceState, nowUs: number): boolean {
  return nowUs < cpuBacklog.untilUs;
}

/** Returns the limit that a waiting request has exceeded, if any. */
function overdueReason(job: Job, nowUs: number): DropReason | undefined {
  if (isTooLate(job, nowUs)) return "too-late";
  return remainingWaitUs(job, nowUs) < 0 ? timeoutReason(job) : undefined;
}

function timeoutReason({ queueTimeoutUs, maxWaitUs }: Job): DropReason {
  return maxWaitUs <= queueTimeoutUs ? "shed" : "expired";
}

/**
 * Decides whether to drop a request that could take a slot now, and updates CoDel. The request's queue timeout timer
 * may be overdue.
 */
function dropReasonAtSlot(state: ServiceState, job: Job, nowUs: number): DropReason | undefined {
  const { codel, options, queue } = state;
  const reason = overdueReason(job, nowUs);
  if (reason !== undefined || codel === undefined) return reason;
  const behind = hasCpuBacklog(state, nowUs) ? Infinity : queue.length;
  return isShed(codel, options.loadShedding!, waitOf(job, nowUs), behind, nowUs) ? "shed" : undefined;
}

function drop(state: ServiceState, { client, request }: Job, reason: DropReason, ctx: Context): void {
  countsOf(state, request)[reason === "shed" ? "shed" : "expired"]++;
  reply(state, client, request, reason === "too-late" ? TOO_LATE : REFUSED, ctx);
}

function isFull(state: ServiceState): boolean {
  return roomInUse(state) >= (roomOf(state) ?? Infinity);
}

/** Whether each queued request needs a timeout timer. */
function hasPatience({ queueTimeout, loadShedding }: ServiceOptions): boolean {
  return queueTimeout !== undefined || loadShedding?.algorithm === "timeout";
}

/** Drops a request whose queue timeout has expired. */
export function onPatience(state: ServiceState, place: number, ctx: Context): void {
  const job = state.jobs.at[place]!;
  leaveQueue(state.queue, state.jobs, place);
  depart(state, job, ctx.monotonicTime());
  drop(state, job, timeoutReason(job), ctx);
}

/** Drops a canceled request that is queued or in service. One that has started its calls runs to completion. */
export function onCancel(state: ServiceState, message: Cancel, ctx: Context): void {
  const place = state.places.get(attemptNumber(message));
  if (place === undefined) return;
  const job = state.jobs.at[place]!;
  if (job.request.id !== message.id || job.step >= 0) return;
  countsOf(state, job.request).expired++;
  const nowUs = ctx.monotonicTime();
  depart(state, job, nowUs);
  if (job.time === undefined) {
    leaveQueue(state.queue, state.jobs, place);
    if (hasPatience(state.options)) ctx.cancelTimer("patience", place);
  } else {
    stopWork(state, place, ctx);
    changeRunning(state, -1, nowUs);
    takeOut(state.jobs, place);
    freeSlot(state, nowUs, ctx);
  }
}

/** Starts a request's downstream calls after its service time ends. */
export function onWorkDone(state: ServiceState, place: number, ctx: Context): void {
  const job = state.jobs.at[place]!;
  const { arrivedUs } = job;
  const time = job.time!;
  const nowUs = ctx.monotonicTime();
  changeRunning(state, -1, nowUs);
  time[TIME_PART.service] = nowUs - arrivedUs - time[TIME_PART.queue]!;
  if (!state.options.blocking && state.options.calls.length > 0) freeSlot(state, nowUs, ctx);
  nextStep(state, place, job, nowUs, ctx);
}

/** Handles the result of a downstream call. */
export function onCallEnded(state: ServiceState, { place: tag, call: ended }: Answered, ctx: Context): void {
  // The tag encodes the request's handle and the call's index. See `nextStep`.
  const index = tag % MOST_SYSTEMS;
  const place = (tag - index) / MOST_SYSTEMS;
  const job = state.jobs.at[place]!;
  const nowUs = ctx.monotonicTime();
  job.unanswered--;
  if (job.hasLeft) {
    if (job.unanswered === 0) takeOut(state.jobs, place);
    return;
  }
  const { type, value, error, call } = ended;
  if (type !== "ok" && error !== undefined) {
    finish(state, place, job, { outcome: mayHaveEffect(job) ? "info" : type, value, error }, nowUs, ctx);
    return;
  }
  const results = (job.results ??= { hasSuccess: false, hasMismatch: false, valueIndex: -1, value: null });
  if (type === "ok") results.hasSuccess = true;
  else results.hasMismatch = true;
  if (type === "ok" && !call.isStateless && index > results.valueIndex) {
    results.valueIndex = index;
    results.value = value;
  }
  if (job.unanswered > 0) return;
  addCall(job.time!, call, nowUs);
  nextStep(state, place, job, nowUs, ctx);
}

function begin(state: ServiceState, place: number, job: Job, nowUs: number, ctx: Context): void {
  const waitedUs = nowUs - job.arrivedUs;
  changeOccupancy(state.inUse, 1, nowUs);
  if (state.inUse.present >= state.options.concurrency) state.hadAllSlotsInUse = true;
  if (isProbe(job.request)) changeOccupancy(state.checks.inUse, 1, nowUs);
  else recordValue(state.wait, waitedUs);
  job.time = createTimeParts(waitedUs);
  changeRunning(state, 1, nowUs);
  beginWork(state, place, job, ctx);
}

function changeRunning(state: ServiceState, by: 1 | -1, nowUs: number): void {
  const { busyCores, options } = state;
  state.running += by;
  changeOccupancy(
    busyCores,
    Math.min(state.running, options.cores ?? state.running) - busyCores.present,
    nowUs,
  );
}

function nextStep(state: ServiceState, place: number, job: Job, nowUs: number, ctx: Context): void {
  // A health check makes no downstream calls.
  const step = isProbe(job.request) ? undefined : state.options.calls[++job.step];
  if (step === undefined || job.results?.hasMismatch === true) {
    if (step !== undefined)
      for (const { to, only } of state.options.calls.slice(job.step).flat())
        if (only !== "reads") ctx.note("skipped-call", to, job.request.operationId);
    finish(state, place, job, resultOf(job), nowUs, ctx);
    return;
  }
  const needed = step.some(isConditional) ? drawCalls(step, job.request, ctx) : step;
  if (needed.length === 0) {
    nextStep(state, place, job, nowUs, ctx);
    return;
  }
  if (isTooLate(job, nowUs)) {
    finish(state, place, job, mayHaveEffect(job) ? { ...TOO_LATE, outcome: "info" } : TOO_LATE, nowUs, ctx);
    return;
  }
  job.unanswered = needed.length;
  const origin = originOf(job);
  for (const { index } of needed)
    callFor(
      state.downstream,
      { index: state.callerOf[index]! },
      place * MOST_SYSTEMS + index,
      job.request,
      origin,
      ctx,
    );
}

/** Whether a write has a call that succeeded or is still in flight, so that its failure is no longer definite. */
function mayHaveEffect({ request, unanswered, results }: Job): boolean {
  return request.f !== "read" && (unanswered > 0 || results?.hasSuccess === true);
}

/** Returns the response to a request whose calls have all ended without an error. */
function resultOf({ results }: Job): Answer {
  if (results === undefined) return DONE;
  const { hasMismatch, valueIndex, value } = results;
  if (!hasMismatch) return valueIndex < 0 ? DONE : { outcome: "ok", value };
  // One system has applied the `cas` and another has not.
  return valueIndex < 0 ? { outcome: "fail" } : { outcome: "info", error: "partial" };
}

function isConditional({ probability, only }: CallTo): boolean {
  return probability !== undefined || only !== undefined;
}

/** Selects the calls of a step that a request makes. Consumes one random number per call, regardless of the request. */
function drawCalls(step: CallStep, { f }: ClientRequest, ctx: Context): CallStep {
  const kind = f === "read" ? "reads" : "writes";
  return step.filter(({ probability = 1, only = kind }) => ctx.random() < probability && only === kind);
}

/** Returns the context to propagate to downstream calls, or undefined if there is none. */
function originOf({ request, arrivedUs }: Job): Origin | undefined {
  const { tenant, priority, deadlineUs } = request;
  if (tenant === undefined && priority === undefined && deadlineUs === undefined) return undefined;
  return { tenant, priority, untilUs: deadlineOf(request, arrivedUs) };
}

/** Responds to a request that has been in service and releases its resources. */
function finish(
  state: ServiceState,
  place: number,
  job: Job,
  result: Answer,
  nowUs: number,
  ctx: Context,
): void {
  const { maxInFlight } = state.options;
  if (typeof maxInFlight === "object")
    adaptRoom(
      state.adaptiveLimit!,
      maxInFlight,
      nowUs - job.arrivedUs,
      roomInUse(state),
      result.error !== undefined,
    );
  depart(state, job, nowUs);
  reply(state, job.client, job.request, result, ctx, result.error === undefined ? job.time : undefined);
  if (result.error === undefined) countsOf(state, job.request).served++;
  else if (result.error === "too-late" && isTooLate(job, nowUs)) countsOf(state, job.request).expired++;
  else countsOf(state, job.request).failed++;
  const hadSlot = state.options.blocking || state.options.calls.length === 0;
  if (job.unanswered === 0) takeOut(state.jobs, place);
  else job.hasLeft = true;
  if (hadSlot) freeSlot(state, nowUs, ctx);
}

/** Releases a slot and starts the next queued request that is neither expired nor shed. */
function freeSlot(state: ServiceState, nowUs: number, ctx: Context): void {
  changeOccupancy(state.inUse, -1, nowUs);
  if (state.capacity.present > state.options.concurrency) changeOccupancy(state.capacity, -1, nowUs);
  if (state.inUse.present < state.options.concurrency) takeOne(state, nowUs, ctx);
}

/** Fills all free slots from the queue, for example after `concurrency` increases. */
export function startWaiting(state: ServiceState, ctx: Context): void {
  while (state.queue.length > 0 && state.inUse.present < state.options.concurrency)
    takeOne(state, ctx.monotonicTime(), ctx);
}

function takeOne(state: ServiceState, nowUs: number, ctx: Context): void {
  const { queue, jobs, options, codel } = state;
  const { loadShedding } = options;
  const isNewestNext =
    loadShedding?.adaptiveLifo === true &&
    options.queueDiscipline === "fifo" &&
    isStanding(state, loadShedding, nowUs);
  state.hadNewestFirst ||= isNewestNext && queue.length > 1;
  const order = isNewestNext ? "lifo" : options.queueDiscipline;
  for (let place = takeNext(queue, order, jobs); place !== undefined; place = takeNext(queue, order, jobs)) {
    const job = jobs.at[place]!;
    if (hasPatience(options)) ctx.cancelTimer("patience", place);
    const reason = dropReasonAtSlot(state, job, nowUs);
    if (reason === undefined) {
      begin(state, place, job, nowUs, ctx);
      return;
    }
    depart(state, job, nowUs);
    takeOut(jobs, place);
    drop(state, job, reason, ctx);
  }
  if (codel !== undefined && !hasCpuBacklog(state, nowUs)) onEmptyQueue(codel);
}

/** Whether the request's propagated deadline has passed. */
function isTooLate({ request, arrivedUs }: Job, nowUs: number): boolean {
  return nowUs >= deadlineOf(request, arrivedUs);
}

function depart(state: ServiceState, { arrivedUs, request, time }: Job, nowUs: number): void {
  if (state.options.cancellable) state.places.delete(attemptNumber(request));
  if (isProbe(request)) {
    state.checks.inside--;
    if (time !== undefined) changeOccupancy(state.checks.inUse, -1, nowUs);
  } else {
    const pausedUs = request.pausedUs ?? 0;
    recordValue(state.sojourn, nowUs - arrivedUs + pausedUs);
    state.pausedUs += pausedUs;
    changeOccupancy(state.occupancy, -1, nowUs);
    state.arrivalsInsideUs = (state.arrivalsInsideUs - arrivedUs) | 0;
  }
  if (state.options.coldStart !== undefined && roomInUse(state) === 0) state.isOff = true;
}
