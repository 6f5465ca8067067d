import { countBetween, popFromHeap, pushOnHeap, waitFor, type RateCurve } from "../../base/index.ts";
import type { Context } from "../../runtime/index.ts";
import type { ServiceOptions } from "./options.ts";

/**
 * The work of requests whose speed changes: they share processors, slow each other down, or stand still together.
 *
 * All of one weight have the same speed at any time, so one number says how much work each of them has been given since the start. A
 * request is done when that number has grown by its own work; the next to be done is the top of a heap. All times are on the work clock.
 */
export interface Progress {
  /** By weight, the heaviest first. */
  readonly shares: readonly Share[];
  sinceUs: number;
  /** No work is done before this time: a pause, or a start. */
  stalledUntilUs: number;
  /** The speed of the process since its latest start; undefined without a warm-up. */
  warmUp: RateCurve | undefined;
  /** The number of requests added so far. */
  added: number;
  /** By place: the `number` of the request in service and its share; undefined if there is none. */
  readonly active: ({ readonly number: number; readonly share: number } | undefined)[];
}

/** Requests of one weight. */
interface Share {
  readonly weight: number;
  /** Work given to each that was there all the time, µs of a processor of its own; up to `sinceUs`. */
  given: number;
  /** Requests in service. */
  count: number;
  /** A heap: the smallest `doneAt` first. Canceled requests stay until they reach the top. */
  readonly inWork: InWork[];
}

interface InWork {
  readonly place: number;
  /** Its position in the order in which requests were added. */
  readonly number: number;
  /** The value of `given` at which it is done. */
  readonly doneAt: number;
}

/** True if the speed of a request can vary from its start. Pauses count only once the first one begins. */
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

/** Adds a request of a tenant with this weight. It needs `workUs` on a CPU of its own. */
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

/** Removes a request that is in service; the others get its CPU time. */
export function cancelWork(progress: Progress, options: ServiceOptions, place: number, ctx: Context): void {
  const nowUs = advance(progress, options, ctx);
  remove(progress, place);
  arm(progress, options, nowUs, ctx);
}

/** Stops all work until `untilUs` on the work clock, or longer if it is stopped for longer already. */
export function stallUntil(progress: Progress, options: ServiceOptions, untilUs: number, ctx: Context): void {
  const nowUs = advance(progress, options, ctx);
  progress.stalledUntilUs = Math.max(progress.stalledUntilUs, untilUs);
  arm(progress, options, nowUs, ctx);
}

/** The next request whose work is done now; undefined when there is none, and then the timer is armed again. */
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

/** Sums of many small steps differ from the whole in their last digits. */
const ROUNDING = 1e-3;

function remove({ shares, active }: Progress, place: number): void {
  const share = shares[active[place]!.share]!;
  const { inWork } = share;
  active[place] = undefined;
  share.count--;
  while (inWork.length > 0 && active[inWork[0]!.place]?.number !== inWork[0]!.number)
    popFromHeap(inWork, isSooner);
  // Small numbers keep their precision in long runs.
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
 * The speed of each request in work, for all shares that have any; 1 is a processor of its own. Processors are shared in proportion to
 * the weights, but nobody has more than one: what a heavy request cannot use is left to the others.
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
