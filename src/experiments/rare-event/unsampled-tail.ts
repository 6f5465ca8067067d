/**
 * Finds distributions whose upper tail matters but is too rare for a given number of draws. Every form of distribution is reduced to
 * weighted points, so the result does not depend on how it is written.
 */
import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import { exp, ln } from "../../base/index.ts";
import type { Distribution } from "../../runtime/index.ts";

/** Number of times that an outcome must be expected to occur for a run to represent it. */
export const MIN_OCCURRENCES = 30;

/** The quantity estimated from the draws: a mean, or the probability of an extreme. */
export type Estimand = "mean" | "extreme";

type Point = readonly [probability: number, us: number];

/** The tail is never more than this fraction of the draws. */
const MAX_TAIL = 0.1;
/** Less probable values are ignored. */
const MIN_TAIL = 1e-15;
/**
 * The tail matters if the true variance is more than this many times the variance without the tail. A confidence
 * interval would then be too narrow.
 */
const MAX_VARIANCE_FACTOR = 3;
/**
 * The tail is negligible if it contributes less than these fractions of the mean and of the second moment (which
 * determines the wait in a queue).
 */
const NEGLIGIBLE_MEAN = 0.001;
const NEGLIGIBLE_SQUARE = 0.01;
/**
 * A tail has a jump if the quantile that is ten times as rare (p99.9 instead of p99, say) is more than this many times
 * as large. For an exponential tail, that ratio is at most 2.
 */
const MAX_JUMP = 3;

/**
 * Returns the number of draws needed to sample the tail of a distribution, to within a factor of 1.25, or undefined if
 * `draws` is enough.
 *
 * The tail consists of the values that are expected fewer than `MIN_OCCURRENCES` times. For estimating a mean, the tail
 * matters if it holds most of the variance. For estimating an extreme, it also matters if its values rise abruptly (see
 * `MAX_JUMP`).
 */
export function drawsNeeded(
  distribution: Distribution,
  draws: number,
  estimand: Estimand,
): number | undefined {
  const points = toPoints(distribution).toSorted((a, b) => b[1] - a[1]);
  const matters = (tail: number): boolean =>
    dominatesVariance(points, tail) || (estimand === "extreme" && hasJump(points, tail));
  let tail = Math.min(MAX_TAIL, MIN_OCCURRENCES / draws);
  if (!matters(tail)) return undefined;
  while (tail > MIN_TAIL && matters(tail)) tail /= 1.25;
  return MIN_OCCURRENCES / tail;
}

function dominatesVariance(points: readonly Point[], tail: number): boolean {
  const all = momentsOf(points, Infinity);
  const sampled = momentsOf(points, upperQuantile(points, tail));
  return (
    all.variance > MAX_VARIANCE_FACTOR * sampled.variance &&
    (sampled.mean < (1 - NEGLIGIBLE_MEAN) * all.mean || sampled.square < (1 - NEGLIGIBLE_SQUARE) * all.square)
  );
}

function hasJump(points: readonly Point[], tail: number): boolean {
  for (let rarer = tail; rarer > MIN_TAIL; rarer /= 10)
    if (upperQuantile(points, rarer / 10) > MAX_JUMP * upperQuantile(points, rarer)) return true;
  return false;
}

/** Returns the moments of the values, each capped at `maxUs`. */
function momentsOf(
  points: readonly Point[],
  maxUs: number,
): { mean: number; square: number; variance: number } {
  let [mean, square] = [0, 0];
  for (const [probability, us] of points) {
    const limited = Math.min(us, maxUs);
    mean += probability * limited;
    square += probability * limited * limited;
  }
  return { mean, square, variance: square - mean * mean };
}

/** Returns the value that is reached with probability `tail`. The points are in descending order. */
function upperQuantile(points: readonly Point[], tail: number): number {
  let above = 0;
  return (points.find(([probability]) => (above += probability) >= tail) ?? points.at(-1)!)[1];
}

function toPoints(distribution: Distribution): Point[] {
  switch (distribution.kind) {
    case "constant":
      return [[1, distribution.us]];
    case "uniform":
      return uniformPoints(1, distribution.lowUs, distribution.highUs);
    case "exponential":
      return quantilePoints((tail) => -distribution.meanUs * ln(tail));
    case "normal":
      return quantilePoints(
        (tail) => distribution.meanUs - distribution.deviationUs * normalQuantile(tail, 0, 1),
      );
    case "lognormal":
      return quantilePoints(
        (tail) => distribution.medianUs * exp(-distribution.sigma * normalQuantile(tail, 0, 1)),
      );
    case "pareto":
      return quantilePoints((tail) => distribution.scaleUs * exp(-ln(tail) / distribution.shape));
    case "percentiles":
      return distribution.points.slice(1).flatMap(([percent, us], index) => {
        const [fromPercent, fromUs] = distribution.points[index]!;
        return uniformPoints((percent - fromPercent) / 100, fromUs, us);
      });
    case "mix":
      return distribution.parts.flatMap(([weight, part]) =>
        toPoints(part).map(([probability, us]): Point => [weight * probability, us]),
      );
    case "sum":
      return distribution.parts.map((part) => merge(toPoints(part))).reduce(convolve);
  }
}

const UNIFORM_POINTS = 16;

function uniformPoints(probability: number, lowUs: number, highUs: number): Point[] {
  return Array.from({ length: UNIFORM_POINTS }, (_, index) => [
    probability / UNIFORM_POINTS,
    lowUs + ((highUs - lowUs) * (index + 0.5)) / UNIFORM_POINTS,
  ]);
}

/** The simulator's upper limit on a sampled duration. */
const MAX_US = 1e12;

/**
 * Discretizes a distribution, given its upper quantile function. Each point represents a tenth of the remaining upper
 * tail.
 */
function quantilePoints(usAt: (tail: number) => number): Point[] {
  const points: Point[] = [];
  for (let tail = 1; tail > MIN_TAIL; tail *= 0.9)
    points.push([0.1 * tail, Math.min(MAX_US, Math.max(0, usAt(0.95 * tail)))]);
  return points;
}

function convolve(one: readonly Point[], other: readonly Point[]): Point[] {
  return merge(one.flatMap(([p, us]) => other.map(([q, otherUs]): Point => [p * q, us + otherUs])));
}

/** Merges points whose values differ by less than about 2%, and preserves the mean. */
function merge(points: readonly Point[]): Point[] {
  const bins = new Map<number, Point>();
  for (const [probability, us] of points) {
    if (probability === 0) continue;
    const key = Math.round(50 * ln(1 + us));
    const [total, weighted] = bins.get(key) ?? [0, 0];
    bins.set(key, [total + probability, weighted + probability * us]);
  }
  return Array.from(bins.values(), ([total, weighted]) => [total, weighted / total]);
}
