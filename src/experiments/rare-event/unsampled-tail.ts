/**
 * Detects when a run is too short to sample a distribution's rare, very large values, even though those values would
 * change a result such as the mean latency. Every distribution is first converted to pairs of probability and duration,
 * so the result does not depend on how the scenario writes it.
 */
import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import { exp, ln } from "../../base/index.ts";
import type { Distribution } from "../../runtime/index.ts";

/**
 * A random event, such as a very slow response, must be expected at least this many times in a run for the run's
 * results to reflect it.
 */
export const MIN_OCCURRENCES = 30;

/**
 * What the caller estimates from a run's random durations: a mean, or the probability of an extreme event, such as a
 * very long queue.
 */
export type Estimand = "mean" | "extreme";

type Point = readonly [probability: number, us: number];

/** At most this fraction of a distribution's values, the largest ones, is treated as its tail. */
const MAX_TAIL = 0.1;
/** The part of a distribution's upper tail that has less than this probability is ignored. */
const MIN_TAIL = 1e-15;
/**
 * A distribution's rare large values (its tail) are significant if they multiply the distribution's variance by more
 * than this factor. A run that happens to draw none of them would underestimate the variance and report too narrow a
 * confidence interval.
 */
const MAX_VARIANCE_FACTOR = 3;
/**
 * A distribution's rarely drawn large values (its tail) are negligible if they contribute less than these fractions of
 * its mean and of its second moment. The second moment determines the wait in a queue.
 */
const NEGLIGIBLE_MEAN = 0.001;
const NEGLIGIBLE_SQUARE = 0.01;
/**
 * A distribution's tail has a jump if going to the next "nine" multiplies the value by more than this factor, for
 * example if p99.9 is more than 3 times p99. For an exponential tail, that ratio is at most 2.
 */
const MAX_JUMP = 3;

/**
 * Checks whether `draws` random draws are enough to capture the effect of a distribution's rare, large values. Returns
 * undefined if so. Otherwise, returns the number of draws needed, overestimated by at most 25%.
 *
 * The rare values are those that fewer than `MIN_OCCURRENCES` (30) draws reach, such as the top 1% for 3,000 draws.
 * More draws are needed in either of these cases:
 *
 * - The rare values cause most of the variance.
 * - `estimand` is `extreme`, and there is a large gap among the rare values, such as a p99.9 over 3 times the p99.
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

const DISTRIBUTION_KINDS: Readonly<Record<Distribution["kind"], true>> = {
  constant: true,
  uniform: true,
  exponential: true,
  normal: true,
  lognormal: true,
  pareto: true,
  percentiles: true,
  mix: true,
  sum: true,
};

/**
 * Returns the probability distributions found at any depth in a configuration object. Skips the `queueTimeout` option,
 * because drawing an unusually long timeout does not slow any request down.
 */
export function distributionsIn(value: unknown): Distribution[] {
  if (typeof value !== "object" || value === null) return [];
  const distribution = value as Distribution;
  if (Object.hasOwn(DISTRIBUTION_KINDS, distribution.kind)) return [distribution];
  return Object.entries(value).flatMap(([key, part]) =>
    key === "queueTimeout" ? [] : distributionsIn(part),
  );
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

/**
 * Returns the mean, the mean square and the variance of a discrete distribution of durations, after capping each
 * duration at `maxUs`.
 */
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

/**
 * Returns the duration that a random draw equals or exceeds with probability `tail`. `points` is the distribution as
 * pairs of probability and duration, longest duration first.
 */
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
 * Approximates a continuous distribution by pairs of probability and duration. `usAt(p)` must return the duration that
 * is exceeded with probability p.
 *
 * The first pair stands for the shortest 10% of the durations, the second for the shortest 10% of the rest, and so on.
 * The resolution therefore increases toward the tail.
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

/**
 * Shrinks a list of pairs of probability and duration by merging pairs whose durations differ by less than about 2%.
 * The distribution's mean is unchanged.
 */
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
