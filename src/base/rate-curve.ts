import { countLeading } from "./collections/count-leading.ts";

/**
 * A piecewise linear rate per microsecond, such as a client's load or a server's speed. The rate is constant before the
 * first point and after the last. Times are in microseconds and nondecreasing. Two points with the same time form a
 * step.
 */
export type RateCurve = readonly (readonly [atUs: number, perUs: number])[];

export function rateAt(curve: RateCurve, timeUs: number): number {
  const next = pointsUntil(curve, timeUs);
  if (next === 0) return curve[0]![1];
  const [fromUs, from] = curve[next - 1]!;
  const after = curve[next];
  return after === undefined ? from : from + ((after[1] - from) * (timeUs - fromUs)) / (after[0] - fromUs);
}

/**
 * Returns the microseconds from `fromUs` until the integral of the rate reaches `count`, or undefined if it never does.
 * If `count` is exponentially distributed with mean 1, the arrivals form an exact Poisson process with this rate.
 */
export function timeUntilCount(curve: RateCurve, fromUs: number, count: number): number | undefined {
  let remaining = count;
  let sinceUs = fromUs;
  let rate = rateAt(curve, fromUs);
  for (let next = pointsUntil(curve, fromUs); next < curve.length; next++) {
    const [untilUs, until] = curve[next]!;
    const spanUs = untilUs - sinceUs;
    // The rate at the end of this segment. Before the curve's first point (`next` is 0), the rate is constant.
    const end = next === 0 ? rate : until;
    const segmentCount = ((rate + end) / 2) * spanUs;
    if (segmentCount >= remaining && segmentCount > 0)
      return sinceUs - fromUs + solveSegmentTime(rate, (end - rate) / spanUs, remaining);
    remaining -= segmentCount;
    sinceUs = untilUs;
    rate = until;
  }
  return rate === 0 ? undefined : sinceUs - fromUs + remaining / rate;
}

/** Returns the integral of the rate over a time span: the inverse of `timeUntilCount`. */
export function countBetween(curve: RateCurve, fromUs: number, toUs: number): number {
  let count = 0;
  for (let sinceUs = fromUs, next = pointsUntil(curve, fromUs); sinceUs < toUs; next++) {
    const untilUs = Math.min(toUs, curve[next]?.[0] ?? Infinity);
    count += rateAt(curve, (sinceUs + untilUs) / 2) * (untilUs - sinceUs);
    sinceUs = untilUs;
  }
  return count;
}

/**
 * Solves rate * t + slope * t^2 / 2 = count for the smallest nonnegative t, in a form that is numerically stable for
 * small slopes.
 */
function solveSegmentTime(rate: number, slope: number, count: number): number {
  if (count === 0) return 0;
  return (2 * count) / (rate + Math.sqrt(Math.max(0, rate * rate + 2 * slope * count)));
}

/** Returns the number of points at or before `timeUs`. */
function pointsUntil(curve: RateCurve, timeUs: number): number {
  return countLeading(curve.length, (index) => curve[index]![0] <= timeUs);
}

/** Returns the median rate of a curve's points. */
export function medianRate(curve: RateCurve): number {
  return curve.map(([, rate]) => rate).sort((a, b) => a - b)[curve.length >> 1]!;
}

/** Returns whether two rates differ by no more than recorded traffic normally fluctuates: a factor of 1.5. */
export function isSimilarRate(a: number, b: number): boolean {
  return Math.max(a, b) <= 1.5 * Math.min(a, b);
}
