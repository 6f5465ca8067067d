import { countBetween, popFromHeap, pushOnHeap, waitFor, type RateCurve } from "../../base/index.ts";
import type { Context } from "../../runtime/index.ts";
import type { ServiceOptions } from "./options.ts";

/**
 * Tracks requests whose speed varies because they share CPUs, contend with each other or are paused together.
 *
 * All requests of the same weight run at the same speed, so one counter per weight tracks the work that each has
 * received. A request completes when that counter has advanced by its service time, and a heap yields the next to
 * complete. Times are on the work clock.
 */
export interface Progress {
  /** Weight classes, heaviest first. */
  readonly shares: readonly Share[];
  sinceUs: number;
  /** The end of the current pause or cold start. No work is done before this time. */
  stalledUntilUs: number;
  /** The speed of the process since its latest start, or undefined without a warm-up. */
  warmUp: RateCurve | undefined;
  /** The number of requests added so far. */
  added: number;
  /** The sequence number and weight class of each request in service, by handle. Undefined for other handles. */
  readonly active: ({ readonly number: number; readonly share: number } | undefined)[];
}

/** The requests that have the same weight. */
interface Share {
  readonly weight: number;
  /** The cumulative work per request up to `sinceUs`, in microseconds of a dedicated CPU. */
  given: number;
  /** The number of requests in service. */
  count: number;
  /** A min-heap by `doneAt`. Canceled requests are removed when they reach the top. */
  readonly inWork: InWork[];
}

interface InWork {
  readonly place: number;
  /** The sequence number, in order of addition. */
  readonly number: number;
  /** The value of `given` at which the request completes. */
  readonly doneAt: number;
}

/** Whether the service needs processor sharing from the start. Pauses require it only once the first one begins. */
export function hasSharedWork({
  concurrency,
  cores = concurrency,
  contention,
  coldStart,
}: ServiceOptions): boolean {
  return cores < concurrency || contention !== undefined || coldStart !== undefined;
}

export function createProgress({ tenantWeights }: ServiceOptions, ctx: Context): Progress {
  const all = new Set([1, ...Object.values(tenantWeights)]);
  return {
    shares: [...all].sort((a, b) => b - a).map((weight) => ({ weight, given: 0, count: 0, inWork: [] })),
    sinceUs: ctx.workTime(),
    stalledUntilUs: 0,
    warmUp: undefined,
    added: 0,
    active: [],
  };
}

/** Adds a request that has the given tenant weight and needs `workUs` on a dedicated CPU. */
export function addWork(
  progress: Progress,
  options: ServiceOptions,
  place: number,
  weight: number,
  workUs: number,
  ctx: Context,
): void {
  const nowUs = advance(progress, options, ctx);
  const index = progress.shares.findIndex((share) => share.weight === weight);
  const share = progress.shares[index]!;
  const number = ++progress.added;
  progress.active[place] = { number, share: index };
  share.count++;
  pushOnHeap(share.inWork, { place, number, doneAt: share.given + workUs }, isSooner);
  arm(progress, options, nowUs, ctx);
}

/** Removes a request in service and redistributes its CPU time. */
export function cancelWork(progress: Progress, options: ServiceOptions, place: number, ctx: Context): void {
  const nowUs = advance(progress, options, ctx);
  remove(progress, place);
  arm(progress, options, nowUs, ctx);
}

/** Stops all work until at least `untilUs` on the work clock. */
export function stallUntil(progress: Progress, options: ServiceOptions, untilUs: number, ctx: Context): void {
  const nowUs = advance(progress, options, ctx);
  progress.stalledUntilUs = Math.max(progress.stalledUntilUs, untilUs);
  arm(progress, options, nowUs, ctx);
}

/** Removes and returns the next completed request. If there is none, resets the timer and returns undefined. */
export function takeDone(progress: Progress, options: ServiceOptions, ctx: Context): number | undefined {
  const nowUs = advance(progress, options, ctx);
  for (const { inWork, given } of progress.shares) {
    const [first] = inWork;
    if (first === undefined || first.doneAt > given + ROUNDING) continue;
    remove(progress, first.place);
    return first.place;
  }
  arm(progress, options, nowUs, ctx);
  return undefined;
}

/** The tolerance for accumulated floating-point error, in microseconds. */
const ROUNDING = 1e-3;

function remove({ shares, active }: Progress, place: number): void {
  const share = shares[active[place]!.share]!;
  const { inWork } = share;
  active[place] = undefined;
  share.count--;
  while (inWork.length > 0 && active[inWork[0]!.place]?.number !== inWork[0]!.number)
    popFromHeap(inWork, isSooner);
  // Reset the counter to preserve precision in long runs.
  if (share.count === 0) share.given = 0;
}

function advance(progress: Progress, options: ServiceOptions, ctx: Context): number {
  const nowUs = ctx.workTime();
  const fromUs = Math.max(progress.sinceUs, Math.min(progress.stalledUntilUs, nowUs));
  progress.sinceUs = nowUs;
  if (nowUs <= fromUs) return nowUs;
  const warmUs =
    progress.warmUp === undefined ? nowUs - fromUs : countBetween(progress.warmUp, fromUs, nowUs);
  forEachSpeed(progress, options, (share, speed) => {
    share.given += warmUs * speed;
  });
  return nowUs;
}

function arm(progress: Progress, options: ServiceOptions, nowUs: number, ctx: Context): void {
  let leftUs = Infinity;
  forEachSpeed(progress, options, ({ inWork, given }, speed) => {
    leftUs = Math.min(leftUs, (inWork[0]!.doneAt - given) / speed);
  });
  if (leftUs === Infinity) {
    ctx.cancelTimer("progress");
    return;
  }
  const stalledUs = Math.max(0, progress.stalledUntilUs - nowUs);
  if (leftUs <= ROUNDING) leftUs = 0;
  else if (progress.warmUp !== undefined) leftUs = waitFor(progress.warmUp, nowUs + stalledUs, leftUs)!;
  ctx.setTimer("progress", stalledUs + leftUs);
}

/**
 * Calls `visit` with the per-request speed of each nonempty weight class, where 1 is a dedicated CPU. Cores are divided
 * in proportion to weight, up to one per request, and any excess is redistributed to lighter requests.
 */
function forEachSpeed(
  { shares }: Progress,
  { cores = Infinity, contention }: ServiceOptions,
  visit: (share: Share, speed: number) => void,
): void {
  let count = 0;
  let weights = 0;
  for (const share of shares) {
    count += share.count;
    weights += share.weight * share.count;
  }
  const slowness =
    contention === undefined ? 1 : 1 + power(count / contention.halfSpeedAt, contention.exponent);
  let left = cores;
  for (const share of shares) {
    const { weight } = share;
    if (share.count === 0) continue;
    const speed = Math.min(1, (left * weight) / weights);
    left -= speed * share.count;
    weights -= weight * share.count;
    visit(share, speed / slowness);
  }
}

function power(base: number, exponent: number): number {
  let product = 1;
  for (let factor = 0; factor < exponent; factor++) product *= base;
  return product;
}

function isSooner(one: InWork, other: InWork): boolean {
  return one.doneAt === other.doneAt ? one.number < other.number : one.doneAt < other.doneAt;
}
