/**
 * Finds a concurrency limit from the times of requests that may have queued for it.
 *
 * With c slots and a FIFO queue, a request begins when it arrives or at the c-th latest end among earlier arrivals,
 * whichever is later (Kiefer and Wolfowitz 1955). That wait does not depend on the request's own work. So the true c
 * makes no request act before it begins, and it leaves the least variance when the waits are subtracted. The same
 * holds for a LIFO queue, in which each end gives a slot to the latest arrival that waits.
 */
import {
  addValue,
  countLeading,
  createMoments,
  popFromHeap,
  pushOnHeap,
  sum,
  type Moments,
} from "../../base/index.ts";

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
  /** Set if the replicas have different limits. `atLeast` is then the lowest, and the highest is at least this. */
  readonly highest?: number;
  /** The classes that visits in flight delay much less than they do another class. */
  readonly unaffected?: ReadonlySet<unknown>;
}

interface Regression {
  readonly count: number;
  /** The least-squares slope of the elapsed time on the wait, and its standard error. */
  readonly slope: number;
  readonly slopeError: number;
  /** The fraction of the elapsed time that the slope attributes to the waits. A short part of a visit counts for less. */
  readonly share: number;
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
/** The `driftOf` the work above which it still contains waits. */
const MAX_DRIFT = 0.15;
/** Work that is shorter than this varies with the load of its host, which is no sign of a queue. */
const JITTER_US = 2_000;
/** The fraction of the elapsed time that must depend on the visits in flight to count as contention. */
const MIN_CONTENTION = 0.1;
/** The least fraction of a visit that contention is compared with. */
const MIN_PART = 0.2;
/** A class with this fraction of the visits can contradict a limit by itself. */
const MIN_CLASS = 0.1;

const isEarlier = (a: number, b: number): boolean => a < b;

function fifoWaitsOf(slots: number, { arrivalsUs, endsUs }: Visits): Float64Array {
  const latestEnds: number[] = [];
  const waitsUs = new Float64Array(arrivalsUs.length);
  for (let at = 0; at < waitsUs.length; at++) {
    if (at >= slots) {
      waitsUs[at] = Math.max(0, latestEnds[0]! - arrivalsUs[at]!);
      if (endsUs[at]! <= latestEnds[0]!) continue;
      popFromHeap(latestEnds, isEarlier);
    }
    pushOnHeap(latestEnds, endsUs[at]!, isEarlier);
  }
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
  count === 0 ? 0 : count * Math.log(squares / count + toleranceUs * toleranceUs);

function fitOf(
  replicas: readonly Visits[],
  waitsOf: (visits: Visits) => ArrayLike<number>,
  toleranceUs: number,
): Fit {
  const classes = new Map<unknown, { wait: Moments; elapsed: Moments; work: Moments; us: number }>();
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
          (moments = { wait: createMoments(), elapsed: createMoments(), work: createMoments(), us: 0 }),
        );
      const waitUs = waitsUs[at]!;
      addValue(moments.wait, waitUs);
      addValue(moments.elapsed, elapsedUs);
      addValue(moments.work, elapsedUs - waitUs);
      moments.us += Math.max(elapsedUs, MIN_PART * (visits.endsUs[at]! - visits.arrivalsUs[at]!));
      if (waitUs > toleranceUs) waited++;
      if (waitUs > elapsedUs + toleranceUs) violations++;
    }
  }
  let [products, squares, residual, totalWaitUs, totalUs] = [0, 0, 0, 0, 0];
  const byClass = new Map<unknown, Regression>();
  for (const [key, { wait, elapsed, work, us }] of classes) {
    const variance = work.squares / work.count + toleranceUs * toleranceUs;
    const product = (elapsed.squares + wait.squares - work.squares) / 2;
    byClass.set(key, {
      count: wait.count,
      slope: product / wait.squares,
      slopeError: Math.sqrt(variance / wait.squares),
      share: ((product / wait.squares) * wait.mean * wait.count) / us,
    });
    products += product / variance;
    squares += wait.squares / variance;
    totalWaitUs += wait.mean * wait.count;
    totalUs += us;
    residual += residualOfWork(work, toleranceUs);
  }
  const slope = products / squares;
  const share = (slope * totalWaitUs) / totalUs;
  return { byClass, waited, violations, slope, slopeError: 1 / Math.sqrt(squares), share, residual };
}

/**
 * Returns the variation that the work of consecutive visits has in common, as a fraction of the mean work: the root of
 * its autocovariance, less the sampling error. Work is independent, but waits that are left in it are not.
 *
 * @param worksUs - In order of arrival. NaN if it is not known.
 * @param classOf - Returns the class of a visit, if there are several.
 */
export function driftOf(
  worksUs: ArrayLike<number>,
  toleranceUs: number,
  classOf: (at: number) => unknown = () => 0,
): number {
  const moments = new Map<unknown, Moments>();
  for (let at = 0; at < worksUs.length; at++) {
    if (!moments.has(classOf(at))) moments.set(classOf(at), createMoments());
    if (!Number.isNaN(worksUs[at])) addValue(moments.get(classOf(at))!, worksUs[at]!);
  }
  const products = createMoments();
  let previous = 0;
  for (let at = 0; at < worksUs.length; at++) {
    if (Number.isNaN(worksUs[at])) continue;
    const { mean } = moments.get(classOf(at))!;
    const deviation = (worksUs[at]! - mean) / (Math.abs(mean) + toleranceUs + JITTER_US);
    addValue(products, deviation * previous);
    previous = deviation;
  }
  return Math.sqrt(Math.max(0, products.mean - (3 * Math.sqrt(products.squares)) / products.count));
}

/** Returns the least whole number from `low` to `high` that passes a test, which `high` and all above the result pass. */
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

/** Infers the limit that a service or a pool has on each of its replicas. */
export function findLimit(replicas: readonly Visits[], toleranceUs: number): Limit {
  const overlaps = new Map(replicas.map((one) => [one, overlapsOf(one.arrivalsUs, one.endsUs, toleranceUs)]));
  let peak = 1;
  for (const counts of overlaps.values()) for (const count of counts) peak = Math.max(peak, count + 1);
  const fifo = fitSteadyLimit(replicas, peak, toleranceUs);
  const crowding = fitOf(replicas, (visits) => overlaps.get(visits)!, toleranceUs);
  // A class with little variance, such as a health check, dominates the common slope.
  const minCount = MIN_CLASS * countOf(replicas);
  const slopes = [crowding, ...[...crowding.byClass.values()].filter(({ count }) => count >= minCount)];
  const delayed = slopes.filter(({ slope, slopeError }) => slope > (Z / 2) * slopeError);
  if (delayed.length === 0 && !fifo.isReached) return fifo;
  // A queue delays all of its classes equally.
  const steepest = Math.max(0, ...delayed.map(({ slope, slopeError }) => slope - Z * slopeError));
  const unaffected = new Set(
    [...crowding.byClass]
      .filter(([, { slope, slopeError }]) => slope + (Z / 2) * slopeError < steepest / 2)
      .map(([key]) => key),
  );
  const uneven = findUnevenLimit(replicas, toleranceUs);
  if (uneven !== undefined || fifo.isExact) return { ...(uneven ?? fifo), unaffected };
  const lifo = fitLimit(replicas, peak, true, toleranceUs);
  if (lifo.isReached && !lifo.hasContention && lifo.residual < fifo.residual - Z * Z)
    return { ...lifo, unaffected };
  if (fifo.isReached) return { ...fifo, unaffected };
  const hasContention = delayed.some(
    ({ slope, slopeError, share }) => slope > 2 * Z * slopeError && share > MIN_CONTENTION,
  );
  return { ...fifo, atLeast: Math.min(fifo.atLeast, lifo.atLeast), hasContention, unaffected };
}

/** Returns the lowest limit of a replica if another replica exceeds it. */
function findUnevenLimit(replicas: readonly Visits[], toleranceUs: number): Limit | undefined {
  if (replicas.length < 2) return undefined;
  const own = new Map(replicas.map((one) => [one, findLimit([one], toleranceUs)]));
  const limits = [...own.values()].sort((a, b) => a.atLeast - b.atLeast);
  const lowest = limits.find(({ isExact }) => isExact);
  const highest = limits.findLast(({ hasContention }) => !hasContention)?.atLeast ?? 0;
  if (lowest === undefined || highest <= lowest.atLeast) return undefined;
  const waitsOf = (one: Visits): Float64Array =>
    own.get(one)!.waitsUs?.[0] ?? new Float64Array(one.classes.length);
  const { residual } = fitOf(replicas, waitsOf, toleranceUs);
  return { ...lowest, isExact: false, highest, residual, waitsUs: replicas.map(waitsOf) };
}

/** The number of periods in which a limit is tested separately. */
const PERIODS = 4;

/**
 * Returns the limit of a FIFO queue, unless a period contradicts it. A pause makes too low a limit fit best, because
 * that explains the long work of the stalled visits as waits. A limit can also change.
 */
function fitSteadyLimit(replicas: readonly Visits[], peak: number, toleranceUs: number): Limit {
  const whole = fitLimit(replicas, peak, false, toleranceUs);
  if (!whole.isReached) return whole;
  const periods = Array.from({ length: PERIODS }, (_, period) => {
    const parts = replicas.map(({ arrivalsUs, endsUs, elapsedUs, classes }) => {
      const [from, to] = [period, period + 1].map((edge) => Math.round((edge * classes.length) / PERIODS));
      return {
        arrivalsUs: arrivalsUs.subarray(from, to),
        endsUs: endsUs.subarray(from, to),
        elapsedUs: elapsedUs.subarray(from, to),
        classes: classes.slice(from, to),
      };
    });
    return fitLimit(parts, peak, false, toleranceUs);
  });
  const least = Math.max(0, ...periods.map(({ atLeast, isExact }) => (isExact ? atLeast : 0)));
  if (least <= whole.atLeast) return whole;
  const raised = fitLimit(replicas, peak, false, toleranceUs, least);
  return { ...raised, isExact: false, hasContention: true };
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
  const { waited, slope, slopeError, residual } = fit(best);
  const isReached =
    waited >= MIN_WAITED &&
    Math.abs(slope - 1) <= MAX_SLOPE_DEVIATION &&
    slope > Z * slopeError &&
    !fitsAsWell(peak + 1);
  // The waits belong to the limit that is reported. With those of a higher one, the capacity would be too low.
  const waitsUs = isReached ? replicas.map((visits) => waitsOf(atLeast, visits)) : undefined;
  const drifting = replicas.filter(({ elapsedUs, classes }, replica) => {
    const worksUs = waitsUs?.[replica]!.map((waitUs, at) => elapsedUs[at]! - waitUs);
    return worksUs !== undefined && driftOf(worksUs, toleranceUs, (at) => classes[at]) > MAX_DRIFT;
  });
  // One queue for all does not fit if the waits of a class are much longer or shorter than it predicts.
  const minCount = MIN_CLASS * countOf(replicas);
  const hasMisfit = [...fit(best).byClass.values()].some(
    (own) => own.count >= minCount && Math.abs(own.slope - 1) > MAX_SLOPE_DEVIATION + Z * own.slopeError,
  );
  const hasContention = (isReached && hasMisfit) || 2 * countOf(drifting) > countOf(replicas);
  const isExact = isReached && !hasContention && atLeast === best && !fitsAsWell(best + 1);
  return { atLeast, isReached, isExact, isLifo, hasContention, residual, waitsUs };
}
