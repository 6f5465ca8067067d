/**
 * Finds a concurrency limit from the times of requests that may have queued for it.
 *
 * With c slots and a FIFO queue, a request begins when it arrives or at the c-th latest end among earlier arrivals,
 * whichever is later (Kiefer and Wolfowitz 1955). That wait does not depend on the request's own work. So the true c
 * makes no request act before it begins, and it leaves the least variance when the waits are subtracted. The same
 * holds for a LIFO queue, in which each end gives a slot to the latest arrival that waits.
 *
 * The best fit can still be wrong. A limit is exact only if the work that remains is independent of the load, and if no
 * other limit fits as well, even with a slot that is released before or after the recorded end.
 */
import {
  addToGroup,
  addValue,
  countLeading,
  createMoments,
  ln,
  popFromHeap,
  pushOnHeap,
  sum,
  type Moments,
} from "../../base/index.ts";
import { dependsOnLoad, MAX_OBSERVATIONS, SLACK, type Observation } from "./independence.ts";

/** The requests at one replica or pool, as columns in order of arrival. */
export interface Visits {
  readonly arrivalsUs: Float64Array;
  readonly endsUs: Float64Array;
  /** The time that includes the wait and as little else as possible. NaN if it is not known. */
  readonly elapsedUs: Float64Array;
  /** Visits with the same class have the same distribution of work. */
  readonly classes: readonly unknown[];
}

export interface Limit {
  /** The limit if `isExact`, and otherwise the lowest one that the visits allow. It is no bound if `hasContention`. */
  readonly atLeast: number;
  /** Whether enough visits waited as a limit predicts. */
  readonly isReached: boolean;
  readonly isExact: boolean;
  readonly isLifo: boolean;
  /** Whether visits are slower when others are in flight, although no limit explains all of it. */
  readonly hasContention: boolean;
  /** The `residual` of the fit. Of two explanations for the same elapsed times, the one with less is better. */
  readonly residual: number;
  /** The wait of each visit, in the shape of the input. Undefined unless `isReached`. */
  readonly waitsUs: readonly Float64Array[] | undefined;
  /** Set if the waits fit best when a slot is released this long after the end of a visit. It is negative if before. */
  readonly releaseOffsetUs?: number;
  /** Another limit that fits equally well if slots are released at a different time. */
  readonly rival?: number;
  /** Set if the replicas have different limits. `atLeast` is then the lowest, and the highest is at least this. */
  readonly highest?: number;
  /** The classes whose latency depends much less on concurrency than that of another class. */
  readonly unaffected?: ReadonlySet<unknown>;
}

interface Regression {
  readonly count: number;
  /** The least-squares slope of the elapsed time on the wait, and its standard error. */
  readonly slope: number;
  readonly slopeError: number;
}

interface Fit extends Omit<Regression, "count"> {
  readonly byClass: ReadonlyMap<unknown, Regression>;
  readonly waited: number;
  /** The visits whose elapsed time is less than their wait. */
  readonly violations: number;
  /** The sum of squared residuals without the waits, in units of each class's variance. */
  readonly residual: number;
}

const MIN_WAITED = 10;
/** The fraction of waiting visits that may contradict a limit, as those do whose arrivals were recorded out of order. */
const MAX_VIOLATIONS = 0.02;
/** The factor by which the measured delay of waiting visits may differ from their predicted wait. */
const MAX_SLOPE_DEVIATION = 0.4;
/** The number of standard errors from which a difference counts. */
export const Z = 4;
/** The minimum fraction of the visits for a class to be tested separately for delay. */
const MIN_CLASS = 0.1;

const isEarlier = (a: number, b: number): boolean => a < b;

/** Returns the time from each arrival until its slot in a FIFO queue is released. It is negative if the slot is idle. */
function untilReleaseOf(slots: number, { arrivalsUs, endsUs }: Visits): Float64Array {
  const latestEnds: number[] = [];
  const untilUs = new Float64Array(arrivalsUs.length).fill(-Infinity);
  for (let at = 0; at < untilUs.length; at++) {
    if (at >= slots) {
      untilUs[at] = latestEnds[0]! - arrivalsUs[at]!;
      if (endsUs[at]! <= latestEnds[0]!) continue;
      popFromHeap(latestEnds, isEarlier);
    }
    pushOnHeap(latestEnds, endsUs[at]!, isEarlier);
  }
  return untilUs;
}

function fifoWaitsOf(slots: number, visits: Visits, releaseOffsetUs = 0): Float64Array {
  const waitsUs = untilReleaseOf(slots, visits);
  for (let at = 0; at < waitsUs.length; at++) waitsUs[at] = Math.max(0, waitsUs[at]! + releaseOffsetUs);
  return waitsUs;
}

function lifoWaitsOf(slots: number, { arrivalsUs, endsUs }: Visits): Float64Array {
  const waitsUs = new Float64Array(arrivalsUs.length);
  const running: number[] = [];
  const waiting: number[] = [];
  for (let at = 0; at <= arrivalsUs.length; at++) {
    while (running.length > 0 && running[0]! <= (arrivalsUs[at] ?? Infinity)) {
      const freeUs = popFromHeap(running, isEarlier)!;
      const next = waiting.pop();
      if (next === undefined) continue;
      waitsUs[next] = freeUs - arrivalsUs[next]!;
      pushOnHeap(running, Math.max(freeUs, endsUs[next]!), isEarlier);
    }
    if (running.length >= slots) waiting.push(at);
    else if (at < arrivalsUs.length) pushOnHeap(running, endsUs[at]!, isEarlier);
  }
  return waitsUs;
}

/** Returns how many earlier intervals overlap each one by more than a tolerance. They must be in order of their start. */
export function overlapsOf(
  startsUs: ArrayLike<number>,
  endsUs: ArrayLike<number>,
  toleranceUs: number,
): Int32Array {
  const ends: number[] = [];
  const counts = new Int32Array(startsUs.length);
  for (let at = 0; at < startsUs.length; at++) {
    while (ends.length > 0 && ends[0]! <= startsUs[at]! + toleranceUs) popFromHeap(ends, isEarlier);
    counts[at] = ends.length;
    pushOnHeap(ends, endsUs[at]!, isEarlier);
  }
  return counts;
}

/** Returns the largest number of intervals that overlap by more than a tolerance. They must be in order of their start. */
export function peakOverlap(
  startsUs: ArrayLike<number>,
  endsUs: ArrayLike<number>,
  toleranceUs: number,
): number {
  if (startsUs.length <= 1) return startsUs.length;
  return overlapsOf(startsUs, endsUs, toleranceUs).reduce((peak, count) => Math.max(peak, count + 1), 0);
}

/** Returns twice the negative log-likelihood of normal work times, apart from a constant. */
export const residualOfWork = ({ count, squares }: Moments, toleranceUs: number): number =>
  count === 0 ? 0 : count * ln(squares / count + toleranceUs * toleranceUs);

function fitOf(
  replicas: readonly Visits[],
  waitsOf: (visits: Visits) => ArrayLike<number>,
  toleranceUs: number,
): Fit {
  const classes = new Map<unknown, { wait: Moments; elapsed: Moments; work: Moments }>();
  let [waited, violations] = [0, 0];
  for (const visits of replicas) {
    const waitsUs = waitsOf(visits);
    for (let at = 0; at < waitsUs.length; at++) {
      const elapsedUs = visits.elapsedUs[at]!;
      const key = visits.classes[at];
      if (Number.isNaN(elapsedUs)) continue;
      let moments = classes.get(key);
      if (moments === undefined)
        classes.set(
          key,
          (moments = { wait: createMoments(), elapsed: createMoments(), work: createMoments() }),
        );
      const waitUs = waitsUs[at]!;
      addValue(moments.wait, waitUs);
      addValue(moments.elapsed, elapsedUs);
      addValue(moments.work, elapsedUs - waitUs);
      if (waitUs > toleranceUs) waited++;
      if (waitUs > elapsedUs + toleranceUs) violations++;
    }
  }
  let [products, squares, residual] = [0, 0, 0];
  const byClass = new Map<unknown, Regression>();
  for (const [key, { wait, elapsed, work }] of classes) {
    const variance = work.squares / work.count + toleranceUs * toleranceUs;
    const product = (elapsed.squares + wait.squares - work.squares) / 2;
    byClass.set(key, {
      count: wait.count,
      slope: product / wait.squares,
      slopeError: Math.sqrt(variance / wait.squares),
    });
    products += product / variance;
    squares += wait.squares / variance;
    residual += residualOfWork(work, toleranceUs);
  }
  const slope = products / squares;
  return { byClass, waited, violations, slope, slopeError: 1 / Math.sqrt(squares), residual };
}

/** Returns whether the elapsed times without some waits depend on the visits in flight, or on those waits. */
function hasHiddenWaits(
  replicas: readonly Visits[],
  waitsUs: readonly Float64Array[] | undefined,
  toleranceUs: number,
): boolean {
  const stride = Math.ceil(countOf(replicas) / (4 * MAX_OBSERVATIONS));
  const byClass = new Map<unknown, (Observation & { waitUs: number })[]>();
  const held = createMoments();
  for (const [replica, { arrivalsUs, endsUs, elapsedUs, classes }] of replicas.entries()) {
    const inFlight = overlapsOf(arrivalsUs, endsUs, toleranceUs);
    // A file lists simultaneous arrivals in the order of their ends, which must not count as an effect of the load.
    for (let at = 1; at < inFlight.length; at++)
      if (arrivalsUs[at] === arrivalsUs[at - 1]) inFlight[at] = inFlight[at - 1]!;
    for (let at = 0; at < classes.length; at += stride) {
      if (Number.isNaN(elapsedUs[at])) continue;
      const waitUs = waitsUs?.[replica]![at] ?? 0;
      addToGroup(byClass, classes[at], { us: elapsedUs[at]! - waitUs, load: inFlight[at]!, waitUs });
      addValue(held, endsUs[at]! - arrivalsUs[at]! - waitUs);
    }
  }
  const slackUs = SLACK * held.mean + toleranceUs;
  const weight = Math.min(1, MAX_OBSERVATIONS / held.count);
  return [...byClass.values()].some(
    (own) =>
      dependsOnLoad(own, slackUs, weight) ||
      (waitsUs !== undefined &&
        dependsOnLoad(
          own.map(({ us, waitUs }) => ({ us, load: waitUs })),
          slackUs,
          weight,
        )),
  );
}

/** Returns the smallest integer in [low, high] that passes a test. The test must be monotonic, and `high` must pass. */
function leastPassing(low: number, high: number, passes: (value: number) => boolean): number {
  return low + countLeading(high - low, (index) => !passes(low + index));
}

/**
 * Returns the whole number from `low` to `high` with the least cost. The cost can have several local minima: if the
 * load is a fixed number of users, the elapsed times hardly vary even with their waits.
 */
function cheapest(low: number, high: number, costOf: (value: number) => number): number {
  const grid = [low];
  while (grid.at(-1)! < high) grid.push(Math.min(high, Math.ceil(1.25 * grid.at(-1)!)));
  return grid
    .flatMap((value, at) => {
      const [below, above] = [grid[at - 1] ?? value, grid[at + 1] ?? value];
      if (costOf(value) > Math.min(costOf(below), costOf(above))) return [];
      return [value, leastPassing(below, above, (one) => costOf(one + 1) >= costOf(one))];
    })
    .reduce((best, value) => (costOf(value) < costOf(best) ? value : best));
}

const countOf = (replicas: readonly Visits[]): number => sum(replicas.map(({ classes }) => classes.length));

/**
 * Infers the limit that a service or a pool has on each of its replicas.
 *
 * @param isComplete - False if visits are missing. The time for which they held a slot would look like an offset.
 */
export function findLimit(replicas: readonly Visits[], toleranceUs: number, isComplete: boolean): Limit {
  const overlaps = new Map(replicas.map((one) => [one, overlapsOf(one.arrivalsUs, one.endsUs, toleranceUs)]));
  let peak = 1;
  for (const counts of overlaps.values()) for (const count of counts) peak = Math.max(peak, count + 1);
  const fifo = fitSteadyLimit(replicas, peak, toleranceUs);
  const crowding = fitOf(replicas, (visits) => overlaps.get(visits)!, toleranceUs);
  // A class with little variance, such as a health check, dominates the common slope.
  const minCount = MIN_CLASS * countOf(replicas);
  const slopes = [crowding, ...[...crowding.byClass.values()].filter(({ count }) => count >= minCount)];
  const delayed = slopes.filter(({ slope, slopeError }) => slope > (Z / 2) * slopeError);
  if (delayed.length === 0 && !fifo.isReached && !fifo.hasContention) return fifo;
  // A queue delays all of its classes equally.
  const steepest = Math.max(0, ...delayed.map(({ slope, slopeError }) => slope - Z * slopeError));
  const unaffected = new Set(
    [...crowding.byClass]
      .filter(([, { slope, slopeError }]) => slope + (Z / 2) * slopeError < steepest / 2)
      .map(([key]) => key),
  );
  const uneven = findUnevenLimit(replicas, toleranceUs, isComplete);
  if (uneven !== undefined) return { ...uneven, unaffected };
  const lifo = fifo.isExact ? undefined : fitLimit(replicas, peak, true, toleranceUs);
  if (lifo?.isReached === true && !lifo.hasContention && lifo.residual < fifo.residual - Z * Z)
    return { ...lifo, unaffected };
  const limit =
    isComplete && (fifo.isReached || fifo.hasContention)
      ? withReleaseOffset(replicas, fifo, peak, toleranceUs)
      : fifo;
  return {
    ...limit,
    atLeast: limit.isReached ? limit.atLeast : Math.min(fifo.atLeast, lifo!.atLeast),
    unaffected,
  };
}

/** A limit that needs an offset is a rival unless its `residual` is higher by this much, or two standard errors. */
const RIVAL_MARGIN = 4;
/** The offset is a mean, so it can exceed the work of this fraction of the visits. */
const MAX_RELEASED_UNUSED = 0.25;
/** The most visits to which offsets are fitted. */
const MAX_OFFSET_VISITS = 10_000;

/** Fits the limit and the offset of the release together, and compares the result with a FIFO queue without an offset. */
function withReleaseOffset(
  replicas: readonly Visits[],
  plain: Limit,
  peak: number,
  toleranceUs: number,
): Limit {
  const share = Math.min(1, MAX_OFFSET_VISITS / countOf(replicas));
  const { heldUs, fitAt } = offsetFitter(
    replicas.map((visits) => partOf(visits, 0, share)),
    plain.waitsUs,
    toleranceUs,
  );
  const fits = new Map<number, OffsetFit>();
  const fit = (slots: number): OffsetFit => {
    if (!fits.has(slots)) fits.set(slots, fitAt(slots));
    return fits.get(slots)!;
  };
  const best = cheapest(1, peak, (slots) => fit(slots).residual);
  const { offsetUs, residual } = fit(best);
  const gain = fit(plain.isReached ? plain.atLeast : peak + 1).plainResidual - residual;
  if (gain > Z * Z && Math.abs(offsetUs) > SLACK * heldUs + toleranceUs) {
    const waitsOf = (visits: Visits): Float64Array => fifoWaitsOf(best, visits, offsetUs);
    const whole = fitOf(replicas, waitsOf, toleranceUs);
    const waitsUs = replicas.map(waitsOf);
    if (
      explainsDelays(whole) &&
      releasedUnusedOf(replicas, waitsUs, offsetUs) <= MAX_RELEASED_UNUSED &&
      whole.residual < plain.residual &&
      !hasHiddenWaits(replicas, waitsUs, toleranceUs)
    )
      return {
        ...plain,
        atLeast: best,
        isReached: true,
        isExact: false,
        hasContention: false,
        residual: whole.residual,
        waitsUs,
        releaseOffsetUs: offsetUs,
      };
  }
  if (!plain.isReached) return plain;
  const rival = [best, plain.atLeast - 1, plain.atLeast + 1].find(
    (slots) =>
      slots >= 1 &&
      slots !== plain.atLeast &&
      fit(slots).residual < fit(plain.atLeast).residual + RIVAL_MARGIN,
  );
  // A higher limit does not contradict a lower bound.
  return rival === undefined || (!plain.isExact && rival > plain.atLeast)
    ? plain
    : { ...plain, isExact: false, rival };
}

/** Returns the fraction of the visits that an offset makes release their slot before they get it. */
function releasedUnusedOf(
  replicas: readonly Visits[],
  waitsUs: readonly Float64Array[],
  offsetUs: number,
): number {
  const counts = replicas.map(
    ({ arrivalsUs, endsUs }, replica) =>
      endsUs.filter((endUs, at) => endUs + offsetUs < arrivalsUs[at]! + waitsUs[replica]![at]!).length,
  );
  return sum(counts) / countOf(replicas);
}

interface OffsetFit {
  readonly offsetUs: number;
  readonly residual: number;
  /** The residual without an offset. */
  readonly plainResidual: number;
}

/**
 * Returns the mean time of the visits without their known waits, and a function that finds the best offset for a limit.
 * An offset moves all releases alike, so the queue is replayed only once for each limit.
 */
function offsetFitter(
  replicas: readonly Visits[],
  waitsUs: readonly Float64Array[] | undefined,
  toleranceUs: number,
): { heldUs: number; fitAt: (slots: number) => OffsetFit } {
  const byClass = new Map<unknown, { replica: number; at: number; us: number }[]>();
  const held = createMoments();
  for (const [replica, { arrivalsUs, endsUs, elapsedUs, classes }] of replicas.entries())
    for (const [at, us] of elapsedUs.entries()) {
      if (Number.isNaN(us)) continue;
      addToGroup(byClass, classes[at], { replica, at, us });
      addValue(held, endsUs[at]! - arrivalsUs[at]! - (waitsUs?.[replica]![at] ?? 0));
    }
  const classes = [...byClass.values()];
  const elapsed = classes.map((own) => new Float64Array(own.map(({ us }) => us)));
  const fitAt = (slots: number): OffsetFit => {
    const all = replicas.map((visits) => untilReleaseOf(slots, visits));
    const until = classes.map((own) => new Float64Array(own.map(({ replica, at }) => all[replica]![at]!)));
    const residualAt = (offsetUs: number): number =>
      sum(elapsed.map((own, key) => residualOfWork(workOf(own, until[key]!, offsetUs), toleranceUs)));
    const plainResidual = residualAt(0);
    let best = { offsetUs: 0, residual: plainResidual };
    const attempt = (offsetUs: number): void => {
      const residual = residualAt(offsetUs);
      if (residual < best.residual) best = { offsetUs, residual };
    };
    for (const multiple of [-0.8, -0.6, -0.4, -0.2, 0.25, 0.5, 1, 2]) attempt(multiple * held.mean);
    for (let stepUs = held.mean / 4; stepUs > held.mean / 500; stepUs /= 2)
      for (const offsetUs of [best.offsetUs - stepUs, best.offsetUs + stepUs]) attempt(offsetUs);
    return { ...best, plainResidual };
  };
  return { heldUs: held.mean, fitAt };
}

/** Returns the moments of the elapsed times without their waits. */
function workOf(elapsedUs: Float64Array, untilReleaseUs: Float64Array, offsetUs: number): Moments {
  let [total, squares] = [0, 0];
  for (let at = 0; at < elapsedUs.length; at++) {
    const us = elapsedUs[at]! - Math.max(0, untilReleaseUs[at]! + offsetUs);
    total += us;
    squares += us * us;
  }
  const count = elapsedUs.length;
  return { count, mean: total / count, squares: Math.max(0, squares - (total * total) / count) };
}

/** Returns the lowest limit of a replica if another replica exceeds it. */
function findUnevenLimit(
  replicas: readonly Visits[],
  toleranceUs: number,
  isComplete: boolean,
): Limit | undefined {
  if (replicas.length < 2) return undefined;
  const own = new Map(replicas.map((one) => [one, findLimit([one], toleranceUs, isComplete)]));
  const limits = [...own.values()].sort((a, b) => a.atLeast - b.atLeast);
  const lowest = limits.find(({ isExact }) => isExact);
  const highest = limits.findLast(({ hasContention }) => !hasContention)?.atLeast ?? 0;
  if (lowest === undefined || highest <= lowest.atLeast) return undefined;
  const waitsOf = (one: Visits): Float64Array =>
    own.get(one)!.waitsUs?.[0] ?? new Float64Array(one.classes.length);
  const { residual } = fitOf(replicas, waitsOf, toleranceUs);
  return { ...lowest, isExact: false, highest, residual, waitsUs: replicas.map(waitsOf) };
}

/** Returns the visits between two fractions of their number. */
function partOf({ arrivalsUs, endsUs, elapsedUs, classes }: Visits, ...fractions: [number, number]): Visits {
  const [from, to] = fractions.map((fraction) => Math.round(fraction * classes.length));
  return {
    arrivalsUs: arrivalsUs.subarray(from, to),
    endsUs: endsUs.subarray(from, to),
    elapsedUs: elapsedUs.subarray(from, to),
    classes: classes.slice(from, to),
  };
}

/** Returns whether enough visits waited, and were slower than the others by about their waits. */
const explainsDelays = ({ waited, slope, slopeError }: Fit): boolean =>
  waited >= MIN_WAITED && Math.abs(slope - 1) <= MAX_SLOPE_DEVIATION && slope > Z * slopeError;

/** Returns whether visits pass one at a time. Unlike the test for contention, this needs only a few short waits. */
export function hasLock(replicas: readonly Visits[], toleranceUs: number): boolean {
  const fit = fitOf(replicas, (visits) => fifoWaitsOf(1, visits), toleranceUs);
  return fit.violations === 0 && fit.slope > 1 - MAX_SLOPE_DEVIATION && fit.slope > Z * fit.slopeError;
}

/** The number of periods in which a limit is tested separately. */
const [PERIODS, SHORT_PERIODS] = [4, 8];

/**
 * Returns the limit of a FIFO queue, unless a period contradicts it. A pause makes too low a limit fit best, because
 * that explains the long work of the stalled visits as waits. A limit can also change.
 */
function fitSteadyLimit(replicas: readonly Visits[], peak: number, toleranceUs: number): Limit {
  const whole = fitLimit(replicas, peak, false, toleranceUs);
  if (!whole.isReached) return whole;
  const periods = Array.from({ length: PERIODS }, (_, period) => {
    const parts = replicas.map((visits) => partOf(visits, period / PERIODS, (period + 1) / PERIODS));
    return fitLimit(parts, peak, false, toleranceUs);
  });
  const least = Math.max(0, ...periods.map(({ atLeast, isExact }) => (isExact ? atLeast : 0)));
  const isLowered = periods.at(-1)!.isExact && periods.at(-1)!.atLeast < whole.atLeast;
  // A limit that was raised for a short time has too few waits to be fitted, but visits end before their predicted start.
  const isExceeded = Array.from({ length: SHORT_PERIODS }).some((_, period) => {
    const parts = replicas.map((visits) =>
      partOf(visits, period / SHORT_PERIODS, (period + 1) / SHORT_PERIODS),
    );
    const { violations, waited } = fitOf(parts, (visits) => fifoWaitsOf(whole.atLeast, visits), toleranceUs);
    return violations >= MIN_WAITED / 2 && violations > 2 * MAX_VIOLATIONS * waited;
  });
  if (least <= whole.atLeast)
    return isLowered || (whole.isExact && (isExceeded || hasUndelayedPeriod(replicas, whole.waitsUs!)))
      ? { ...whole, isExact: false, hasContention: true }
      : whole;
  const raised = fitLimit(replicas, peak, false, toleranceUs, least);
  return { ...raised, isExact: false, hasContention: true };
}

/** The number of parts of a recording. A period without delays can consist of any consecutive ones. */
const PARTS = 32;

/**
 * Returns whether the visits of some period are not delayed by the waits that a limit predicts, as if it was raised.
 * A visit's work is independent of its wait, so their regression has a slope of 0 if the waits are real, and -1 if not.
 */
function hasUndelayedPeriod(replicas: readonly Visits[], waitsUs: readonly Float64Array[]): boolean {
  const visits = replicas.flatMap(({ elapsedUs, classes }, replica) =>
    classes.flatMap((key, at) => {
      const waitUs = waitsUs[replica]![at]!;
      const part = Math.floor((PARTS * at) / classes.length);
      return Number.isNaN(elapsedUs[at]) ? [] : { key, part, waitUs, workUs: elapsedUs[at]! - waitUs };
    }),
  );
  const parts = Array.from({ length: PARTS }, () => ({ products: 0, squares: 0 }));
  for (const own of Map.groupBy(visits, ({ key }) => key).values()) {
    const { mean, squares, count } = createMoments(own.map(({ workUs }) => workUs));
    const variance = squares / count + 1;
    for (const { part, waitUs, workUs } of own) {
      parts[part]!.products += (waitUs * (workUs - mean)) / variance;
      parts[part]!.squares += (waitUs * waitUs) / variance;
    }
  }
  return parts.some((_, from) => {
    let [products, squares] = [0, 0];
    return parts.slice(from).some((part) => {
      products += part.products;
      squares += part.squares;
      return products < -Math.max((1 - MAX_SLOPE_DEVIATION) * squares, Z * Math.sqrt(squares));
    });
  });
}

/** Returns whether many visits arrive together with the one before them, as the calls of a fan-out do. */
function hasTies(replicas: readonly Visits[]): boolean {
  const ties = replicas.map(
    ({ arrivalsUs }) => arrivalsUs.filter((us, at) => us === arrivalsUs[at - 1]).length,
  );
  return sum(ties) > MIN_CLASS * countOf(replicas);
}

/** Splits each class by the position among simultaneous arrivals. A file lists the slowest last, which looks like a wait. */
function classifyByRank(replicas: readonly Visits[]): Visits[] {
  const indexes = new Map<unknown, number>();
  return replicas.map((visits) => {
    let rank = 0;
    const classes = visits.classes.map((key, at) => {
      rank = visits.arrivalsUs[at] === visits.arrivalsUs[at - 1] ? rank + 1 : 0;
      if (!indexes.has(key)) indexes.set(key, indexes.size);
      return `${indexes.get(key)!} ${rank}`;
    });
    return { ...visits, classes };
  });
}

function fitLimit(
  replicas: readonly Visits[],
  peak: number,
  isLifo: boolean,
  toleranceUs: number,
  least = 1,
): Limit {
  const waitsOf = isLifo ? lifoWaitsOf : fifoWaitsOf;
  const fits = new Map<number, Fit>();
  const fit = (limit: number): Fit => {
    // With more slots than the peak overlap, no visit waits, so all such limits have the same fit.
    const slots = Math.min(limit, peak + 1);
    if (!fits.has(slots))
      fits.set(
        slots,
        fitOf(replicas, (visits) => waitsOf(slots, visits), toleranceUs),
      );
    return fits.get(slots)!;
  };
  const lowest = leastPassing(
    least,
    peak,
    (slots) => fit(slots).violations <= Math.max(1, MAX_VIOLATIONS * fit(slots).waited),
  );
  const best = cheapest(lowest, peak, (slots) => fit(slots).residual);
  const fitsAsWell = (slots: number): boolean => fit(slots).residual - fit(best).residual < Z * Z;
  const atLeast = leastPassing(lowest, best, fitsAsWell);
  const { residual } = fit(best);
  const isReached =
    explainsDelays(fit(best)) &&
    !fitsAsWell(peak + 1) &&
    (!hasTies(replicas) ||
      explainsDelays(fitOf(classifyByRank(replicas), (visits) => waitsOf(best, visits), toleranceUs)));
  // The waits belong to the limit that is reported. With those of a higher one, the capacity would be too low.
  const waitsUs = isReached ? replicas.map((visits) => waitsOf(atLeast, visits)) : undefined;
  const hasContention = hasHiddenWaits(
    replicas,
    isReached && atLeast < best ? replicas.map((visits) => waitsOf(best, visits)) : waitsUs,
    toleranceUs,
  );
  const isExact = isReached && !hasContention && atLeast === best && !fitsAsWell(best + 1);
  return { atLeast, isReached, isExact, isLifo, hasContention, residual, waitsUs };
}
