import type { Plan } from "./steps/step.ts";
import { countBetween, popFromHeap, pushOnHeap, timeUntilCount, type RateCurve } from "../../base/index.ts";
import type { Context } from "../../runtime/index.ts";
import type { ServiceOptions } from "./options.ts";

/**
 * Tracks requests whose speed varies because they share CPUs, contend with each other or are paused together.
 *
 * All requests of the same weight run at the same speed, so one counter per weight tracks the work that each has
 * received. A request completes when that counter has advanced by its service time, and a heap yields the next to
 * complete. Times are on the node's work clock (see `Context.workTime`).
 */
export interface ProcessorSharing {
  /** Weight classes, heaviest first. */
  readonly weightClasses: readonly WeightClass[];
  sinceUs: number;
  /** The end of the current pause or cold start. No work is done before this time. */
  stalledUntilUs: number;
  /** The speed of the process over time during its latest warm-up, or undefined without a warm-up. */
  warmUp: RateCurve | undefined;
  /** The number of requests added so far. */
  added: number;
  /** The sequence number and weight class of each request in service, by handle. Undefined for other handles. */
  readonly active: ({ readonly sequence: number; readonly classIndex: number } | undefined)[];
}

/** The requests that have the same weight. */
interface WeightClass {
  readonly weight: number;
  /**
   * A running total of the CPU time given to each request of this weight, in microseconds, as of `sinceUs`. For
   * example, it grows by 5 ms when the requests run at half speed for 10 ms. This is known as virtual time.
   */
  virtualTimeUs: number;
  /** The number of requests in service. */
  count: number;
  /** The requests in service, as a min-heap by `doneAt`. Canceled requests are removed when they reach the top. */
  readonly inService: RunningJob[];
}

interface RunningJob {
  /** Negative for a TLS handshake, which cannot be canceled and is therefore not in `active`. */
  readonly handle: number;
  /**
   * The request's sequence number: 1 for the first request that `addWork` added, and so on. It breaks ties in `doneAt`,
   * and distinguishes requests that reuse a handle.
   */
  readonly sequence: number;
  /** The value of `virtualTimeUs` at which the request completes. */
  readonly doneAt: number;
}

/**
 * Returns whether these options make the speed of running requests vary, so that a fixed timer per request is not
 * enough and the service needs processor sharing. The `pauses` option is not checked here, because `onPause` enables
 * processor sharing when the first pause begins.
 */
export function needsProcessorSharing(
  { concurrency, cores, contention, coldStart }: ServiceOptions,
  plan: Plan,
): boolean {
  const sharesCores = cores !== undefined && (cores < concurrency || plan.hasParallelWork);
  return sharesCores || contention !== undefined || coldStart !== undefined;
}

export function createProcessorSharing({ tenantWeights }: ServiceOptions, ctx: Context): ProcessorSharing {
  const all = new Set([1, ...Object.values(tenantWeights)]);
  return {
    weightClasses: [...all]
      .sort((a, b) => b - a)
      .map((weight) => ({ weight, virtualTimeUs: 0, count: 0, inService: [] })),
    sinceUs: ctx.workTime(),
    stalledUntilUs: 0,
    warmUp: undefined,
    added: 0,
    active: [],
  };
}

/** Adds a request that has the given tenant weight and needs `workUs` on a dedicated CPU. */
export function addWork(
  sharing: ProcessorSharing,
  options: ServiceOptions,
  handle: number,
  weight: number,
  workUs: number,
  ctx: Context,
): void {
  const nowUs = advance(sharing, options, ctx);
  const index = sharing.weightClasses.findIndex((weightClass) => weightClass.weight === weight);
  const share = sharing.weightClasses[index]!;
  const sequence = ++sharing.added;
  if (handle >= 0) sharing.active[handle] = { sequence, classIndex: index };
  share.count++;
  pushOnHeap(share.inService, { handle, sequence, doneAt: share.virtualTimeUs + workUs }, isSooner);
  armTimer(sharing, options, nowUs, ctx);
}

/** Removes a request in service and redistributes its CPU time. */
export function cancelWork(
  sharing: ProcessorSharing,
  options: ServiceOptions,
  handle: number,
  ctx: Context,
): void {
  const nowUs = advance(sharing, options, ctx);
  remove(sharing, sharing.weightClasses[sharing.active[handle]!.classIndex]!, handle);
  armTimer(sharing, options, nowUs, ctx);
}

/**
 * Stops all work until at least `untilUs`. The time is on the node's work clock (`Context.workTime`), which slows down
 * during a `slow-node` fault and stops during a `pause` fault.
 */
export function stallUntil(
  sharing: ProcessorSharing,
  options: ServiceOptions,
  untilUs: number,
  ctx: Context,
): void {
  const nowUs = advance(sharing, options, ctx);
  sharing.stalledUntilUs = Math.max(sharing.stalledUntilUs, untilUs);
  armTimer(sharing, options, nowUs, ctx);
}

/** Removes and returns the next completed request. If there is none, resets the timer and returns undefined. */
export function takeCompleted(
  sharing: ProcessorSharing,
  options: ServiceOptions,
  ctx: Context,
): number | undefined {
  const nowUs = advance(sharing, options, ctx);
  for (const weightClass of sharing.weightClasses) {
    const { inService, virtualTimeUs } = weightClass;
    const [first] = inService;
    if (first === undefined || first.doneAt > virtualTimeUs + TOLERANCE_US) continue;
    remove(sharing, weightClass, first.handle);
    return first.handle;
  }
  armTimer(sharing, options, nowUs, ctx);
  return undefined;
}

/** The tolerance for accumulated floating-point error, in microseconds. */
const TOLERANCE_US = 1e-3;

function remove({ active }: ProcessorSharing, weightClass: WeightClass, handle: number): void {
  const { inService } = weightClass;
  if (handle < 0) popFromHeap(inService, isSooner);
  else active[handle] = undefined;
  weightClass.count--;
  while (
    inService.length > 0 &&
    inService[0]!.handle >= 0 &&
    active[inService[0]!.handle]?.sequence !== inService[0]!.sequence
  )
    popFromHeap(inService, isSooner);
  // When the last request of this weight leaves, restart virtual time at 0, so that it does not grow large and lose
  // floating-point precision.
  if (weightClass.count === 0) weightClass.virtualTimeUs = 0;
}

function advance(sharing: ProcessorSharing, options: ServiceOptions, ctx: Context): number {
  const nowUs = ctx.workTime();
  const fromUs = Math.max(sharing.sinceUs, Math.min(sharing.stalledUntilUs, nowUs));
  sharing.sinceUs = nowUs;
  if (nowUs <= fromUs) return nowUs;
  const warmUs = sharing.warmUp === undefined ? nowUs - fromUs : countBetween(sharing.warmUp, fromUs, nowUs);
  forEachSpeed(sharing, options, (weightClass, speed) => {
    weightClass.virtualTimeUs += warmUs * speed;
  });
  return nowUs;
}

function armTimer(sharing: ProcessorSharing, options: ServiceOptions, nowUs: number, ctx: Context): void {
  let remainingUs = Infinity;
  forEachSpeed(sharing, options, ({ inService, virtualTimeUs }, speed) => {
    remainingUs = Math.min(remainingUs, (inService[0]!.doneAt - virtualTimeUs) / speed);
  });
  if (remainingUs === Infinity) {
    ctx.cancelTimer("progress");
    return;
  }
  const stalledUs = Math.max(0, sharing.stalledUntilUs - nowUs);
  if (remainingUs <= TOLERANCE_US) remainingUs = 0;
  else if (sharing.warmUp !== undefined)
    remainingUs = timeUntilCount(sharing.warmUp, nowUs + stalledUs, remainingUs)!;
  ctx.setTimer("progress", stalledUs + remainingUs);
}

/**
 * Calls `visit` with the per-request speed of each nonempty weight class, where 1 is a dedicated CPU. Cores are divided
 * among requests in proportion to weight, but a request can use at most one core. For example, with 2 cores and three
 * requests of weights 8, 1 and 1, the first runs at speed 1 and the other two share the remaining core.
 */
function forEachSpeed(
  { weightClasses }: ProcessorSharing,
  { cores = Infinity, contention }: ServiceOptions,
  visit: (share: WeightClass, speed: number) => void,
): void {
  let count = 0;
  let weights = 0;
  for (const weightClass of weightClasses) {
    count += weightClass.count;
    weights += weightClass.weight * weightClass.count;
  }
  const slowdown =
    contention === undefined ? 1 : 1 + power(count / contention.halfSpeedAt, contention.exponent);
  let freeCores = cores;
  for (const share of weightClasses) {
    const { weight } = share;
    if (share.count === 0) continue;
    const speed = Math.min(1, (freeCores * weight) / weights);
    freeCores -= speed * share.count;
    weights -= weight * share.count;
    visit(share, speed / slowdown);
  }
}

function power(base: number, exponent: number): number {
  let product = 1;
  for (let factor = 0; factor < exponent; factor++) product *= base;
  return product;
}

function isSooner(one: RunningJob, other: RunningJob): boolean {
  return one.doneAt === other.doneAt ? one.sequence < other.sequence : one.doneAt < other.doneAt;
}
