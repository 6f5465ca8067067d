/** Admits requests, gives them worker slots and responds to them. */
import {
  dequeue,
  enqueue,
  fifoLength,
  recordValue,
  slabInsert,
  slabRemove,
  slabSize,
} from "../../base/index.ts";
import {
  addCancelable,
  deadlineOf,
  dropCanceled,
  findCanceled,
  handleDuplicate,
  LATENCY_COMPONENT,
  removeCancelable,
  respondAndStore,
  type ServerResponse,
} from "../../rpc/index.ts";
import {
  DEEP_CHECK_KEY,
  isRetry,
  NO_NODE,
  NO_SPAN,
  type Cancel,
  type ClientRequest,
  type Context,
  type NodeId,
} from "../../runtime/index.ts";
import { changeOccupancy } from "../occupancy.ts";
import { checkRate } from "../rate-limit.ts";
import { updateAdaptiveLimit } from "./adaptive-limit.ts";
import { createJob, remainingWaitUs, waitOf, type Job } from "./job.ts";
import type { ServiceOptions } from "./options.ts";
import { checkLease } from "../serving-lease.ts";
import { onEmptyQueue, shouldShed, trackCpuBacklog, type Shedding } from "./shedding.ts";
import { countsOf, inFlightCount, inFlightLimit, type ServiceState } from "./state.ts";
import { advance } from "./steps/run.ts";
import { COMMON_STEP, DEFAULT_ENDPOINT } from "./steps/step.ts";
import {
  abort,
  createTask,
  jobOf,
  recordLatency,
  wake,
  type Execution,
  type StepError,
  type Task,
  type Workers,
} from "./steps/task.ts";
import { joinQueue, leaveQueue, takeNext } from "./waiting-queue.ts";
import { beginWork, changeRunning, stopWork } from "./work.ts";

const DONE: ServerResponse = { outcome: "ok", isStateless: true };
const UNSUPPORTED: ServerResponse = { outcome: "fail", error: "unsupported" };
const REJECTED: ServerResponse = { outcome: "fail", error: "rejected" };
/**
 * The response to a request whose deadline has passed. It is sent so that intermediaries, such as load balancers, can
 * release the request.
 */
const DEADLINE_EXCEEDED: ServerResponse = { outcome: "fail", error: "deadline-exceeded" };

/** The reason for dropping a request before service: its deadline, `queueTimeout` or `loadShedding`. */
type DropReason = "deadline-exceeded" | "expired" | "shed";

const WORKERS: Workers = { work, stopWork: abandonWork, yieldSlot, onTaskEnded };

export function executionOf(state: ServiceState, ctx: Context): Execution {
  return { rpc: state.rpc, ctx, state, workers: WORKERS, started: 0 };
}

/** Starts, queues or rejects a request. It may already have waited for the CPU or for a pause to end. */
export function onRequest(execution: Execution, client: NodeId, request: ClientRequest): void {
  const { state, ctx } = execution;
  const { options, occupancy } = state;
  if (handleDuplicate(state.lastRequestBySession, state.occupancy.startUs, client, request, ctx)) return;
  const nowUs = ctx.monotonicTime();
  const job = createJob(client, request, nowUs);
  const counts = countsOf(state, job);
  counts.arrived++;
  if (isRetry(request)) counts.repeated++;
  if (request.key === DEEP_CHECK_KEY) state.deepChecks++;
  if (options.loadShedding !== undefined) trackCpuBacklog(state.cpuBacklog, request, nowUs);
  const rejection = rejectionOf(state, job, ctx);
  if (rejection !== undefined) {
    respondAndStore(state.lastRequestBySession, client, request, rejection, ctx);
    return;
  }
  const hasSlot = state.inUse.count < options.concurrency;
  if (!hasSlot || waitOf(job, nowUs) > 0) limitWait(state, job, nowUs, ctx);
  const reason = hasSlot ? dropReasonAtSlot(state, job, nowUs) : overdueReason(job, nowUs);
  if (reason !== undefined) {
    drop(state, job, reason, ctx);
    return;
  }
  const handle = slabInsert(state.jobs, job);
  if (options.cancellable) addCancelable(state.cancelable, request, handle);
  const inSystem = inFlightCount(state);
  if (inSystem > 0) state.hadOverlap = true;
  if (inSystem >= options.concurrency) state.hadExcess = true;
  if (job.isProbe) {
    state.checks.inSystem++;
  } else {
    changeOccupancy(occupancy, 1, nowUs);
    state.arrivalTimeSumUs = (state.arrivalTimeSumUs + nowUs) | 0;
  }
  if (hasSlot) {
    startService(execution, handle, job, nowUs);
    return;
  }
  counts.waited++;
  if (state.queue.length > 0) state.hadBacklog = true;
  joinQueue(state.queue, options.queueDiscipline, state.jobs, handle, ctx);
  if (job.span !== NO_SPAN) {
    // Worker slots can be part of a deadlock only in a blocking service, where a request holds its slot while it waits.
    const attributes = options.blocking ? { resource: "worker slots", size: options.concurrency } : {};
    job.queueSpan = ctx.startSpan({ kind: "internal", name: "queue", parent: job.span, attributes });
  }
  if (hasQueueTimeout(options)) ctx.setTimer("wait-timeout", remainingWaitUs(job, nowUs), handle);
}

/** Applies admission control. If the request is rejected, counts the rejection and returns the error response. */
function rejectionOf(state: ServiceState, job: Job, ctx: Context): ServerResponse | undefined {
  const { rateLimit } = state.options;
  const counts = countsOf(state, job);
  if (rootStepOf(state, job) === undefined) {
    counts.failed++;
    return UNSUPPORTED;
  }
  if (state.lease !== undefined && !checkLease(state.lease, ctx)) {
    counts.failed++;
    if (!job.isProbe) state.lease.rejections++;
    return REJECTED;
  }
  const retryAfterUs = rateLimit && checkRate(state.limiter, rateLimit, job, ctx);
  if (retryAfterUs !== undefined) {
    counts.throttled++;
    return { outcome: "fail", error: "throttled", retryAfterUs };
  }
  if (!isFull(state)) return undefined;
  counts.refused++;
  return REJECTED;
}

/** Returns the step that serves a request. A health check runs only the service's own `serviceTime`. */
function rootStepOf(state: ServiceState, { request, isProbe }: Job): number | undefined {
  return isProbe ? COMMON_STEP : state.plan.endpoints.get(endpointOf(state, request));
}

function endpointOf({ plan: { endpoints }, options }: ServiceState, { endpoint, f }: ClientRequest): string {
  if (options.endpoints === undefined) return DEFAULT_ENDPOINT;
  return endpoint ?? (endpoints.size === 1 ? endpoints.keys().next().value! : f);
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

function timeoutReason({ queueTimeoutUs = Infinity, maxWaitUs = Infinity }: Job): DropReason {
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

function drop(state: ServiceState, job: Job, reason: DropReason, ctx: Context): void {
  const { client, request } = job;
  ctx.endSpan(job.queueSpan, reason);
  countsOf(state, job)[reason === "shed" ? "shed" : "expired"]++;
  const response = reason === "deadline-exceeded" ? DEADLINE_EXCEEDED : REJECTED;
  respondAndStore(state.lastRequestBySession, client, request, response, ctx);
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
  depart(state, job, ctx);
  drop(state, job, timeoutReason(job), ctx);
}

/** Drops a canceled request, and cancels its work and calls. */
export function onCancel(execution: Execution, cancel: Cancel): void {
  const { state, ctx } = execution;
  const handle = findCanceled(state.cancelable, cancel);
  if (handle === undefined) return;
  const job = state.jobs.items[handle]!;
  if (job.root !== undefined) {
    abort(execution, state.tasks.items[job.root]!);
    return;
  }
  countsOf(state, job).expired++;
  ctx.endSpan(job.queueSpan, "canceled");
  dropCanceled(state.cancelable, job.request, ctx);
  depart(state, job, ctx);
  leaveQueue(state.queue, state.jobs, handle);
  if (hasQueueTimeout(state.options)) ctx.cancelTimer("wait-timeout", handle);
}

/**
 * Aborts the requests that have started, as `pg_cancel_backend` does, and responds with the error `aborted`. Queued
 * requests, health checks and sagas continue. Returns whether there was a request to abort.
 */
export function cancelRunning(execution: Execution): boolean {
  const { jobs, tasks } = execution.state;
  const roots = tasks.items.filter((task): task is Task => {
    if (task?.isRoot !== true || task.isAborted || task.isShielded) return false;
    const { isProbe, hasLeft } = jobs.items[task.job]!;
    return !isProbe && !hasLeft;
  });
  for (const task of roots) {
    jobs.items[task.job]!.isTerminated = true;
    abort(execution, task);
  }
  return roots.length > 0;
}

function startService(execution: Execution, handle: number, job: Job, nowUs: number): void {
  const { state, ctx } = execution;
  const waitedUs = nowUs - job.arrivedUs;
  const task = createTask(execution, handle, rootStepOf(state, job)!);
  job.root = task.handle;
  task.latency[LATENCY_COMPONENT.queue] = waitedUs;
  takeSlot(state, task, nowUs);
  if (job.isProbe) changeOccupancy(state.checks.inUse, 1, nowUs);
  else recordValue(state.wait, waitedUs);
  if (job.queueSpan !== NO_SPAN) ctx.endSpan(job.queueSpan);
  // Queue the task for an endpoint. An endpoint can finish without waiting and start the next request, so running it
  // directly could overflow the stack. A service without `endpoints` always waits for its service time first.
  if (state.options.endpoints === undefined) advance(execution, task);
  else wake(state, task);
}

/**
 * Resumes the sagas that a crash interrupted. Their callers are gone, so they run in the background. Each needs a slot,
 * and gets one before any new request does.
 */
export function resumeSagas(execution: Execution): void {
  const { state, ctx } = execution;
  state.sagas.items.forEach((record, resumedSaga) => {
    if (record === undefined) return;
    const job = { ...createJob(NO_NODE, record.request, ctx.monotonicTime()), hasLeft: true, resumedSaga };
    const task = createTask(execution, slabInsert(state.jobs, job), record.entry);
    task.key = record.key;
    task.waitsFor = "first-slot";
    enqueue(state.resuming, task.handle);
  });
  fillFreeSlots(execution);
}

/**
 * Starts a task's work. In a blocking service, all tasks of a request share the slot that the request holds. In a
 * non-blocking service, each task needs its own slot and has priority over new requests.
 */
function work(execution: Execution, task: Task): void {
  const { state, ctx } = execution;
  const { blocking, concurrency } = state.options;
  if (!blocking && !task.holdsSlot) {
    if (state.inUse.count >= concurrency) {
      task.waitsFor = "slot";
      enqueue(state.resuming, task.handle);
      return;
    }
    takeSlot(state, task, ctx.monotonicTime());
  }
  beginWork(execution, task);
}

function abandonWork({ state, ctx }: Execution, task: Task): void {
  if (task.waitsFor === "work") stopWork(state, task, ctx);
}

/** Continues a task after its work ends. */
export function onWorkDone(execution: Execution, handle: number): void {
  const { state, ctx } = execution;
  const task = state.tasks.items[handle]!;
  const nowUs = ctx.monotonicTime();
  changeRunning(state, -1, nowUs);
  recordLatency(task, LATENCY_COMPONENT.service, nowUs);
  advance(execution, task);
}

function takeSlot(state: ServiceState, task: Task, nowUs: number): void {
  task.holdsSlot = true;
  changeOccupancy(state.inUse, 1, nowUs);
  if (state.inUse.count >= state.options.concurrency) state.hadAllSlotsInUse = true;
}

function yieldSlot(execution: Execution, task: Task): void {
  if (!execution.state.options.blocking) freeSlot(execution, task);
}

/** Releases a task's slot and gives it to the next waiting task or request. */
function freeSlot(execution: Execution, task: Task): void {
  const { state, ctx } = execution;
  const nowUs = ctx.monotonicTime();
  task.holdsSlot = false;
  changeOccupancy(state.inUse, -1, nowUs);
  if (state.capacity.count > state.options.concurrency) changeOccupancy(state.capacity, -1, nowUs);
  if (state.inUse.count < state.options.concurrency) startNext(execution, nowUs);
}

function onTaskEnded(execution: Execution, task: Task, error: StepError | undefined): void {
  const { state, ctx } = execution;
  const job = jobOf(state, task);
  job.tasks--;
  if (task.isRoot && !job.hasLeft) finish(state, job, task, error, ctx);
  if (job.tasks === 0) slabRemove(state.jobs, task.job);
  scaleToZeroIfIdle(state, ctx);
  if (task.holdsSlot) freeSlot(execution, task);
}

/** Responds to a request whose root task has ended. Other tasks of the request may still be running. */
function finish(state: ServiceState, job: Job, task: Task, error: StepError | undefined, ctx: Context): void {
  const { maxInFlight } = state.options;
  const counts = countsOf(state, job);
  const nowUs = ctx.monotonicTime();
  const isAbandoned = task.isAborted && !job.isTerminated;
  const result = responseTo(job, task, job.isTerminated ? "aborted" : error);
  const isFailure = result.error !== undefined;
  if (typeof maxInFlight === "object" && !task.isAborted)
    updateAdaptiveLimit(
      state.adaptiveLimit!,
      maxInFlight,
      nowUs - job.arrivedUs,
      inFlightCount(state),
      isFailure,
    );
  job.hasLeft = true;
  depart(state, job, ctx);
  if (isAbandoned) dropCanceled(state.cancelable, job.request, ctx);
  else
    respondAndStore(
      state.lastRequestBySession,
      job.client,
      job.request,
      result,
      ctx,
      isFailure ? undefined : task.latency,
    );
  if (isAbandoned || (result.error === "deadline-exceeded" && isPastDeadline(job, nowUs))) counts.expired++;
  else if (isFailure) counts.failed++;
  else counts.served++;
  if (result.isDegraded === true) state.degraded++;
}

/** Combines the outcomes of a request's steps. After any possible side effect, a failure is indeterminate. */
function responseTo({ hasMismatch, tokens }: Job, task: Task, error: StepError | undefined): ServerResponse {
  const { effects, valueStep, value } = task;
  if (error !== undefined && error !== "announced") {
    const retryAfterUs = error === "throttled" ? task.retryAfterUs : undefined;
    return { outcome: effects > 0 ? "info" : "fail", error, tokens, retryAfterUs };
  }
  // If one system applied a compare-and-set and another system rejected it, the result is `partial`.
  if (hasMismatch)
    return valueStep < 0 ? { outcome: "fail", tokens } : { outcome: "info", error: "partial", tokens };
  const isDegraded = task.isDegraded || undefined;
  if (valueStep >= 0) return { outcome: "ok", value, tokens, isDegraded };
  return (tokens ?? isDegraded) === undefined ? DONE : { ...DONE, tokens, isDegraded };
}

/** Fills all free slots, for example after `concurrency` increases. */
export function fillFreeSlots(execution: Execution): void {
  const { state, ctx } = execution;
  while (state.queue.length + fifoLength(state.resuming) > 0 && state.inUse.count < state.options.concurrency)
    startNext(execution, ctx.monotonicTime());
}

/**
 * Gives a free slot to a waiting task. If there is none, gives it to the next queued request that is neither expired
 * nor shed.
 */
function startNext(execution: Execution, nowUs: number): void {
  const { state, ctx } = execution;
  while (fifoLength(state.resuming) > 0) {
    const task = state.tasks.items[dequeue(state.resuming)!];
    if (task?.waitsFor === "first-slot") {
      takeSlot(state, task, nowUs);
      wake(state, task);
      return;
    }
    if (task?.waitsFor !== "slot") continue;
    recordLatency(task, LATENCY_COMPONENT.queue, nowUs);
    work(execution, task);
    return;
  }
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
      startService(execution, handle, job, nowUs);
      return;
    }
    depart(state, job, ctx);
    slabRemove(jobs, handle);
    drop(state, job, reason, ctx);
  }
  if (codel !== undefined && !hasCpuBacklog(state, nowUs)) onEmptyQueue(codel);
}

/** Whether the request's propagated deadline has passed. */
function isPastDeadline({ request, arrivedUs }: Job, nowUs: number): boolean {
  return nowUs >= deadlineOf(request, arrivedUs);
}

function depart(state: ServiceState, { arrivedUs, request, root, isProbe }: Job, ctx: Context): void {
  const nowUs = ctx.monotonicTime();
  removeCancelable(state.cancelable, request);
  if (isProbe) {
    state.checks.inSystem--;
    if (root !== undefined) changeOccupancy(state.checks.inUse, -1, nowUs);
  } else {
    const pausedUs = request.pausedUs ?? 0;
    recordValue(state.sojourn, nowUs - arrivedUs + pausedUs);
    state.pausedUs += pausedUs;
    changeOccupancy(state.occupancy, -1, nowUs);
    state.arrivalTimeSumUs = (state.arrivalTimeSumUs - arrivedUs) | 0;
  }
  scaleToZeroIfIdle(state, ctx);
}

/** Scales an idle node to zero, or restarts its `idleTimeout`. */
function scaleToZeroIfIdle(state: ServiceState, ctx: Context): void {
  const { coldStart, idleTimeout } = state.options;
  if (coldStart === undefined) return;
  if (idleTimeout === undefined) onIdleTimeout(state);
  else ctx.setTimer("idle", idleTimeout);
}

/** Scales the node to zero if it has no requests and no background tasks, such as a resumed saga. */
export function onIdleTimeout(state: ServiceState): void {
  if (inFlightCount(state) + slabSize(state.tasks) === 0) state.isScaledToZero = true;
}
