/**
 * Finds a concurrency limit from the times of requests that may have queued for it.
 *
 * With c slots and a FIFO queue, a request begins when it arrives or at the c-th latest end among earlier arrivals,
 * whichever is later (Kiefer and Wolfowitz 1955). That wait does not depend on the request's own work. So the true c
 * makes no request act before it begins, and it leaves the least variance when the waits are subtracted.
 */
import { addValue, createMoments, popFromHeap, pushOnHeap, type Moments } from "../../base/index.ts";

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
  /** The limit if `isExact`, and otherwise the lowest one that the visits allow. */
  readonly atLeast: number;
  /** Whether enough visits waited as a limit predicts. */
  readonly isReached: boolean;
  readonly isExact: boolean;
  /** Whether visits are slower when others are in flight, although no FIFO limit explains it. */
  readonly hasContention: boolean;
  /** The wait of each visit, in the shape of the input. Undefined unless `isReached`. */
  readonly waitsUs: readonly Float64Array[] | undefined;
}

interface Fit {
  readonly waited: number;
  /** The visits whose elapsed time is less than their wait. */
  readonly violations: number;
  /** The least-squares slope of the elapsed time on the wait, and its standard error. */
  readonly slope: number;
  readonly slopeError: number;
  /** The sum of squared residuals without the waits, in units of each class's variance. */
  readonly residual: number;
}

const MIN_WAITED = 10;
/** The fraction of waiting visits that may contradict a limit, as those do whose arrivals were recorded out of order. */
const MAX_VIOLATIONS = 0.02;
/** The factor by which the measured delay of waiting visits may differ from their predicted wait. */
const MAX_SLOPE_DEVIATION = 0.4;
/** The number of standard errors from which a difference counts. */
const Z = 4;

const isEarlier = (a: number, b: number): boolean => a < b;

function waitsWith(slots: number, { arrivalsUs, endsUs }: Visits): Float64Array {
  const latestEnds: number[] = [];
  return arrivalsUs.map((arrivalUs, at) => {
    const waitUs = latestEnds.length < slots ? 0 : Math.max(0, latestEnds[0]! - arrivalUs);
    pushOnHeap(latestEnds, endsUs[at]!, isEarlier);
    if (latestEnds.length > slots) popFromHeap(latestEnds, isEarlier);
    return waitUs;
  });
}

/** Returns the largest number of intervals that overlap by more than a tolerance. They must be in order of their start. */
export function peakOverlap(
  startsUs: ArrayLike<number>,
  endsUs: ArrayLike<number>,
  toleranceUs: number,
): number {
  const ends: number[] = [];
  let peak = 0;
  for (let at = 0; at < startsUs.length; at++) {
    while (ends.length > 0 && ends[0]! <= startsUs[at]! + toleranceUs) popFromHeap(ends, isEarlier);
    pushOnHeap(ends, endsUs[at]!, isEarlier);
    peak = Math.max(peak, ends.length);
  }
  return peak;
}

function fitOf(slots: number, replicas: readonly Visits[], toleranceUs: number): Fit {
  const classes = new Map<unknown, { wait: Moments; elapsed: Moments; work: Moments }>();
  let [waited, violations] = [0, 0];
  for (const visits of replicas) {
    const waitsUs = waitsWith(slots, visits);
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
  for (const { wait, elapsed, work } of classes.values()) {
    const variance = work.squares / work.count + toleranceUs * toleranceUs;
    products += (elapsed.squares + wait.squares - work.squares) / 2 / variance;
    squares += wait.squares / variance;
    // Twice the negative log-likelihood of normal residuals, apart from a constant.
    residual += work.count * Math.log(variance);
  }
  return { waited, violations, slope: products / squares, slopeError: 1 / Math.sqrt(squares), residual };
}

/** Returns the least whole number from `low` to `high` that passes a test, which `high` and all above the result pass. */
function leastPassing(low: number, high: number, passes: (value: number) => boolean): number {
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * Infers the limit that a service or a pool has on each of its replicas.
 */
export function findLimit(replicas: readonly Visits[], toleranceUs: number): Limit {
  const peak = replicas.reduce(
    (most, visits) => Math.max(most, peakOverlap(visits.arrivalsUs, visits.endsUs, toleranceUs)),
    1,
  );
  const fits = new Map<number, Fit>();
  const fit = (slots: number): Fit => {
    if (!fits.has(slots)) fits.set(slots, fitOf(slots, replicas, toleranceUs));
    return fits.get(slots)!;
  };
  const lowest = leastPassing(
    1,
    peak,
    (slots) => fit(slots).violations <= Math.max(1, MAX_VIOLATIONS * fit(slots).waited),
  );
  const best = leastPassing(lowest, peak, (slots) => fit(slots + 1).residual >= fit(slots).residual);
  const fitsAsWell = (slots: number): boolean => fit(slots).residual - fit(best).residual < Z * Z;
  const atLeast = leastPassing(lowest, best, fitsAsWell);
  const { waited, slope, slopeError } = fit(best);
  const isReached =
    waited >= MIN_WAITED &&
    Math.abs(slope - 1) <= MAX_SLOPE_DEVIATION &&
    slope > Z * slopeError &&
    !fitsAsWell(peak + 1);
  const serial = fit(1);
  return {
    atLeast,
    isReached,
    isExact: isReached && atLeast === best && !fitsAsWell(best + 1),
    hasContention:
      !isReached &&
      serial.waited >= MIN_WAITED &&
      serial.slope > 2 * Z * serial.slopeError &&
      serial.slope > 0.25,
    waitsUs: isReached ? replicas.map((visits) => waitsWith(best, visits)) : undefined,
  };
}
