import { popFromHeap, pushOnHeap } from "../../base/index.ts";
import type { Context } from "../../cluster/index.ts";
import type { ServiceOptions } from "./options.ts";

/**
 * The work of requests whose speed changes: they share processors, slow each other down, or stand still together.
 *
 * All of one weight have the same speed at any time, so one number says how much work each of them has been given since the start. A
 * request is done when that number has grown by its own work; the next to be done is the top of a heap.
 */
export interface Progress {
  /** By weight, the heaviest first. */
  readonly shares: readonly Share[];
  sinceUs: number;
  /** No work is done before this time: a pause, or a start. */
  stalledUntilUs: number;
  /** Scaled to zero: the next request starts it. */
  isOff: boolean;
  /** When the process started, µs; -Infinity for one that is warm from the beginning. */
  startedUs: number;
}

/** Requests of one weight. */
interface Share {
  readonly weight: number;
  /** Work given to each that was there all the time, µs of a processor of its own; up to `sinceUs`. */
  given: number;
  /** A heap: the smallest `doneAt` first. */
  readonly inWork: InWork[];
}

interface InWork {
  readonly place: number;
  /** The value of `given` at which it is done. */
  readonly doneAt: number;
}

export function hasSharedWork({ cores, contention, pauses, start, warmUp }: ServiceOptions): boolean {
  return [cores, contention, pauses, start, warmUp].some((option) => option !== undefined);
}

export function createProgress({ pauses, start, weights }: ServiceOptions, ctx: Context): Progress {
  if (pauses !== undefined) ctx.setTimer("pause", ctx.drawUs(pauses.every));
  const all = new Set([1, ...Object.values(weights)]);
  return {
    shares: [...all].sort((a, b) => b - a).map((weight) => ({ weight, given: 0, inWork: [] })),
    sinceUs: ctx.workTime(),
    stalledUntilUs: 0,
    isOff: start !== undefined,
    startedUs: -Infinity,
  };
}

/** A request of a tenant with this weight begins. */
export function beginWork(
  progress: Progress,
  options: ServiceOptions,
  place: number,
  weight: number,
  ctx: Context,
): void {
  const nowUs = advance(progress, options, ctx);
  if (progress.isOff) {
    progress.isOff = false;
    stall(progress, ctx.drawUs(options.start!), nowUs);
    progress.startedUs = progress.stalledUntilUs;
  }
  const { inWork, given } = progress.shares.find((share) => share.weight === weight)!;
  const workUs = ctx.drawUs(options.work) / warmth(progress, options, nowUs);
  pushOnHeap(inWork, { place, doneAt: given + workUs }, isSooner);
  arm(progress, options, nowUs, ctx);
}

/** Another pause begins; one that is under way becomes longer. */
export function pause(progress: Progress, options: ServiceOptions, ctx: Context): void {
  const { every, for: length } = options.pauses!;
  const nowUs = advance(progress, options, ctx);
  stall(progress, ctx.drawUs(length), nowUs);
  ctx.setTimer("pause", ctx.drawUs(every));
  arm(progress, options, nowUs, ctx);
}

/** The next request whose work is done now; undefined when there is none, and then the timer is armed again. */
export function takeDone(progress: Progress, options: ServiceOptions, ctx: Context): number | undefined {
  const nowUs = advance(progress, options, ctx);
  for (const { inWork, given } of progress.shares) {
    const [first] = inWork;
    if (first === undefined || first.doneAt > given + ROUNDING) continue;
    popFromHeap(inWork, isSooner);
    return first.place;
  }
  arm(progress, options, nowUs, ctx);
  return undefined;
}

/** Sums of many small steps differ from the whole in their last digits. */
const ROUNDING = 1e-3;

function stall(progress: Progress, us: number, nowUs: number): void {
  progress.stalledUntilUs = Math.max(progress.stalledUntilUs, nowUs) + us;
}

function advance(progress: Progress, options: ServiceOptions, ctx: Context): number {
  const nowUs = ctx.workTime();
  const fromUs = Math.max(progress.sinceUs, Math.min(progress.stalledUntilUs, nowUs));
  progress.sinceUs = nowUs;
  if (nowUs > fromUs)
    forEachSpeed(progress, options, (share, speed) => {
      share.given += (nowUs - fromUs) * speed;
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
  ctx.setTimer("progress", stalledUs + Math.max(0, Math.ceil(leftUs - ROUNDING)));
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
  for (const { weight, inWork } of shares) {
    count += inWork.length;
    weights += weight * inWork.length;
  }
  const slowness = contention === undefined ? 1 : 1 + power(count / contention.at, contention.power);
  let left = cores;
  for (const share of shares) {
    const { weight, inWork } = share;
    if (inWork.length === 0) continue;
    const speed = Math.min(1, (left * weight) / weights);
    left -= speed * inWork.length;
    weights -= weight * inWork.length;
    visit(share, speed / slowness);
  }
}

function power(base: number, exponent: number): number {
  let product = 1;
  for (let factor = 0; factor < exponent; factor++) product *= base;
  return product;
}

/** The speed of a request that begins now, as a share of a warm process's. */
function warmth({ startedUs }: Progress, { warmUp }: ServiceOptions, nowUs: number): number {
  if (warmUp === undefined) return 1;
  const { from, for: lengthUs } = warmUp;
  return Math.min(1, from + ((1 - from) * Math.max(0, nowUs - startedUs)) / lengthUs);
}

function isSooner(one: InWork, other: InWork): boolean {
  return one.doneAt < other.doneAt;
}
