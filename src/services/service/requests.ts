import { recordValue } from "../../base/index.ts";
import {
  addCall,
  callFor,
  createTimeParts,
  TIME_PART,
  type Answered,
  type Origin,
} from "../../calls/index.ts";
import type { Cancel, ClientRequest, Context, NodeId } from "../../cluster/index.ts";
import { attemptNumber } from "../attempt-number.ts";
import { answer, type Answer } from "../answer.ts";
import { HEARTBEAT } from "../heartbeat.ts";
import { changeOccupancy } from "../occupancy.ts";
import { putIn, takeOut } from "../places.ts";
import { checkRate } from "../rate-limit.ts";
import { tenantOf, weightOf } from "../tenant.ts";
import { adaptRoom } from "./adaptive-room.ts";
import { isShed, onEmptyQueue } from "./codel.ts";
import type { CallStep, CallTo } from "./call-list.ts";
import type { Job } from "./jobs.ts";
import type { ServiceOptions } from "./options.ts";
import { beginWork } from "./progress.ts";
import { isRepeat, reply } from "./repeats.ts";
import { isStanding, longestWaitUs } from "./shedding.ts";
import { roomOf, type ServiceState } from "./state.ts";
import { joinQueue, leaveQueue, takeNext } from "./waiting-queue.ts";

const DONE: Answer = { outcome: "ok" };
const REFUSED: Answer = { outcome: "fail", error: "refused" };
/** For those between this service and the caller, who waits no more. */
const TOO_LATE: Answer = { outcome: "fail", error: "too-late" };

/** A request arrives: it begins at once, waits, or is refused. */
export function onRequest(state: ServiceState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { options, occupancy } = state;
  if (request.f === HEARTBEAT.f) {
    answer(client, request, { outcome: "ok", value: occupancy.startUs }, ctx);
    return;
  }
  if (isRepeat(state, client, request, ctx)) return;
  state.arrived++;
  if (request.attempt !== undefined && request.attempt > 1) state.repeated++;
  const nowUs = ctx.monotonicTime();
  if (options.limit !== undefined) {
    const retryAfterUs = checkRate(state.limiter, options.limit, client, request, nowUs);
    if (retryAfterUs !== undefined) {
      state.throttled++;
      reply(state, client, request, { outcome: "fail", error: "throttled", retryAfterUs }, ctx);
      return;
    }
  }
  if (isFull(state)) {
    state.refused++;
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
    lane: 0,
  };
  const place = putIn(state.jobs, job);
  if (options.cancels) state.places.set(attemptNumber(request), place);
  changeOccupancy(occupancy, 1, nowUs);
  state.arrivalsInsideUs += nowUs;
  if (state.inUse.present < options.slots) {
    begin(state, place, job, nowUs, ctx);
    return;
  }
  state.waited++;
  joinQueue(state.queue, options.queue, state.jobs, place);
  if (!hasPatience(options)) return;
  const patienceUs = options.patience === undefined ? Infinity : ctx.drawUs(options.patience);
  const longestUs = longestWaitUs(options.shed, state.queue.emptyUs, nowUs);
  ctx.setTimer("patience", Math.min(patienceUs, longestUs), place);
}

function isFull(state: ServiceState): boolean {
  return state.occupancy.present >= (roomOf(state) ?? Infinity);
}

/** Waiting requests have a timer each. */
function hasPatience({ patience, shed }: ServiceOptions): boolean {
  return patience !== undefined || shed?.by === "timeout";
}

/** A request has waited as long as the service lets it. */
export function onPatience(state: ServiceState, place: number, ctx: Context): void {
  const job = state.jobs.at[place]!;
  leaveQueue(state.queue, state.jobs, place);
  if (state.options.shed?.by === "timeout") state.shed++;
  else state.expired++;
  depart(state, job, ctx.monotonicTime());
  reply(state, job.client, job.request, REFUSED, ctx);
}

/** A caller no longer waits. Its request is forgotten; where processors are shared, the work on it is still done. */
export function onCancel(state: ServiceState, message: Cancel, ctx: Context): void {
  const place = state.places.get(attemptNumber(message));
  if (place === undefined) return;
  const job = state.jobs.at[place]!;
  if (job.request.id !== message.id) return;
  const isInWork = ctx.cancelTimer("work", place);
  const waits = job.step < 0 && !isInWork && state.progress === undefined;
  if (!isInWork && !waits) return;
  state.expired++;
  const nowUs = ctx.monotonicTime();
  depart(state, job, nowUs);
  if (waits) {
    leaveQueue(state.queue, state.jobs, place);
    if (hasPatience(state.options)) ctx.cancelTimer("patience", place);
  } else {
    takeOut(state.jobs, place);
    freeSlot(state, nowUs, ctx);
  }
}

/** The work of a request is done: now the calls that it needs. */
export function onWorkDone(state: ServiceState, place: number, ctx: Context): void {
  const job = state.jobs.at[place]!;
  const { arrivedUs } = job;
  const time = job.time!;
  const nowUs = ctx.monotonicTime();
  time[TIME_PART.work] = nowUs - arrivedUs - time[TIME_PART.queue]!;
  if (!state.options.holds && state.options.calls.length > 0) freeSlot(state, nowUs, ctx);
  nextStep(state, place, job, nowUs, ctx);
}

/** A call that was made for a request has ended. */
export function onCallEnded(state: ServiceState, { place, call: ended }: Answered, ctx: Context): void {
  const job = state.jobs.at[place]!;
  const nowUs = ctx.monotonicTime();
  job.unanswered--;
  if (job.hasLeft) {
    if (job.unanswered === 0) takeOut(state.jobs, place);
  } else if (ended.type !== "ok" && ended.error !== undefined) {
    state.failed++;
    finish(state, place, job, { outcome: ended.type, value: ended.value, error: ended.error }, nowUs, ctx);
  } else if (job.unanswered === 0) {
    addCall(job.time!, ended.call, nowUs);
    if (job.step === state.options.calls.length - 1)
      finish(state, place, job, { outcome: ended.type, value: ended.value }, nowUs, ctx);
    else nextStep(state, place, job, nowUs, ctx);
  }
}

function begin(state: ServiceState, place: number, job: Job, nowUs: number, ctx: Context): void {
  const { progress, options } = state;
  const { client, request, arrivedUs } = job;
  const waitedUs = nowUs - arrivedUs;
  changeOccupancy(state.inUse, 1, nowUs);
  recordValue(state.wait, waitedUs);
  job.time = createTimeParts(waitedUs);
  if (progress === undefined) ctx.setTimer("work", ctx.drawUs(options.work), place);
  else beginWork(progress, options, place, weightOf(options.weights, tenantOf(client, request)), ctx);
}

function nextStep(state: ServiceState, place: number, job: Job, nowUs: number, ctx: Context): void {
  // A health check asks for this service alone.
  const step = job.request.f === "check" ? undefined : state.options.calls[++job.step];
  if (step === undefined) {
    finish(state, place, job, DONE, nowUs, ctx);
    return;
  }
  if (isTooLate(job, nowUs)) {
    state.expired++;
    // Earlier calls may have changed something.
    finish(state, place, job, job.step === 0 ? TOO_LATE : { ...TOO_LATE, outcome: "info" }, nowUs, ctx);
    return;
  }
  const needed = step.some(isConditional) ? drawCalls(step, job.request, ctx) : step;
  if (needed.length === 0) {
    nextStep(state, place, job, nowUs, ctx);
    return;
  }
  job.unanswered = needed.length;
  const origin = originOf(job);
  for (let index = 0; index < needed.length; index++)
    callFor(state.downstream, needed[index]!, place, job.request, origin, ctx);
}

function isConditional({ share, only }: CallTo): boolean {
  return share !== undefined || only !== undefined;
}

/** One draw for each call with a share, whatever the request is. */
function drawCalls(step: CallStep, { f }: ClientRequest, ctx: Context): CallStep {
  const kind = f === "read" ? "reads" : "writes";
  return step.filter(({ share = 1, only = kind }) => ctx.random() < share && only === kind);
}

/** What calls take over from a request; undefined where there is nothing. */
function originOf({ request: { tenant, priority, deadlineUs }, arrivedUs }: Job): Origin | undefined {
  if (tenant === undefined && priority === undefined && deadlineUs === undefined) return undefined;
  return { tenant, priority, untilUs: deadlineUs === undefined ? Infinity : arrivedUs + deadlineUs };
}

/** Answers a request that has a slot, or had one, and lets go of it. */
function finish(
  state: ServiceState,
  place: number,
  job: Job,
  result: Answer,
  nowUs: number,
  ctx: Context,
): void {
  const { room } = state.options;
  if (typeof room === "object")
    adaptRoom(state.room!, room, nowUs - job.arrivedUs, state.occupancy.present, result.outcome !== "ok");
  depart(state, job, nowUs);
  reply(state, job.client, job.request, result, ctx, result.error === undefined ? job.time : undefined);
  if (result.outcome === "ok") state.served++;
  const hadSlot = state.options.holds || state.options.calls.length === 0;
  if (job.unanswered === 0) takeOut(state.jobs, place);
  else job.hasLeft = true;
  if (hadSlot) freeSlot(state, nowUs, ctx);
}

/** The next request begins, of those that somebody still waits for and that are not shed. */
function freeSlot(state: ServiceState, nowUs: number, ctx: Context): void {
  changeOccupancy(state.inUse, -1, nowUs);
  if (state.inUse.present < state.options.slots) takeOne(state, nowUs, ctx);
}

/** Slots that are free are filled: there may be more of them than before. */
export function startWaiting(state: ServiceState, ctx: Context): void {
  while (state.queue.length > 0 && state.inUse.present < state.options.slots)
    takeOne(state, ctx.monotonicTime(), ctx);
}

function takeOne(state: ServiceState, nowUs: number, ctx: Context): void {
  const { queue, jobs, options, codel } = state;
  const { shed } = options;
  const isNewestNext = shed?.newestFirst === true && isStanding(shed, queue.emptyUs, nowUs);
  const order = isNewestNext ? "lifo" : options.queue;
  for (let place = takeNext(queue, order, jobs); place !== undefined; place = takeNext(queue, order, jobs)) {
    const job = jobs.at[place]!;
    if (hasPatience(options)) ctx.cancelTimer("patience", place);
    const isLate = isTooLate(job, nowUs);
    if (!isLate && !(codel && isShed(codel, shed!, nowUs - job.arrivedUs, queue.length, nowUs))) {
      begin(state, place, job, nowUs, ctx);
      return;
    }
    depart(state, job, nowUs);
    takeOut(jobs, place);
    if (isLate) state.expired++;
    else state.shed++;
    reply(state, job.client, job.request, isLate ? TOO_LATE : REFUSED, ctx);
  }
  if (codel !== undefined) onEmptyQueue(codel);
}

/** Its caller said how long it waits, and that time is over. */
function isTooLate({ request: { deadlineUs }, arrivedUs }: Job, nowUs: number): boolean {
  return deadlineUs !== undefined && nowUs - arrivedUs >= deadlineUs;
}

function depart(state: ServiceState, { arrivedUs, request }: Job, nowUs: number): void {
  if (state.options.cancels) state.places.delete(attemptNumber(request));
  recordValue(state.sojourn, nowUs - arrivedUs);
  changeOccupancy(state.occupancy, -1, nowUs);
  state.arrivalsInsideUs -= arrivedUs;
  const { progress, options, occupancy } = state;
  if (progress !== undefined && options.start !== undefined && occupancy.present === 0) progress.isOff = true;
}
