import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import { exp, ln } from "../../base/index.ts";
import { pool, type Trials } from "./trials.ts";
import { fallingBlocks, logLikelihood, type ThresholdInterval } from "./threshold-interval.ts";

/**
 * A model of the probability that a run passes, as a function of the varied parameter x: 1 / (1 + exp((x − middle) /
 * width)). It falls from 1 to 0 around `middle`. A smaller `width` makes it steeper.
 */
export interface LogisticCurve {
  readonly middle: number;
  readonly width: number;
}

/** Maximum number of Newton iterations. The logistic likelihood is concave, so a few are enough. */
const MAX_ITERATIONS = 40;

/**
 * Fits a logistic curve to the trials by maximum likelihood. The curve gives the estimated threshold and guides the
 * choice of the next values to try.
 *
 * One artificial pass at `low` and one artificial failure at `high` are added to the data. Without them, the curve's
 * midpoint would go to infinity if all runs passed or all failed. Requires `low` < `high`.
 */
export function fitCurve(trials: readonly Trials[], low: number, high: number): LogisticCurve {
  const points = [{ at: low, passed: 1, runs: 1 }, ...trials, { at: high, passed: 0, runs: 1 }].map(
    ({ at, passed, runs }) => ({ x: (at - low) / (high - low), passed, runs }),
  );
  const likelihoodOf = (a: number, b: number): number =>
    points.reduce((sum, { x, passed, runs }) => {
      const logit = a + b * x;
      return sum + passed * logit - runs * softPlus(logit);
    }, 0);
  let [a, b] = [2, -4];
  let best = likelihoodOf(a, b);
  for (let step = 0; step < MAX_ITERATIONS; step++) {
    const [byA, byB] = newtonStep(points, a, b);
    let length = 1;
    let next = likelihoodOf(a + byA, b + byB);
    while (next < best && length > 1e-3) {
      length /= 2;
      next = likelihoodOf(a + length * byA, b + length * byB);
    }
    if (!(next > best + 1e-9)) break;
    a += length * byA;
    b += length * byB;
    best = next;
  }
  return { middle: low + ((high - low) * a) / -b, width: (high - low) / Math.abs(b) };
}

interface Point {
  readonly x: number;
  readonly passed: number;
  readonly runs: number;
}

function newtonStep(points: readonly Point[], a: number, b: number): readonly [number, number] {
  let [byA, byB, aa, ab, bb] = [0, 0, 1e-9, 0, 1e-9];
  for (const { x, passed, runs } of points) {
    const probability = 1 / (1 + exp(-(a + b * x)));
    const error = passed - runs * probability;
    const weight = runs * probability * (1 - probability);
    byA += error;
    byB += error * x;
    aa += weight;
    ab += weight * x;
    bb += weight * x * x;
  }
  const determinant = aa * bb - ab * ab;
  return [(bb * byA - ab * byB) / determinant, (aa * byB - ab * byA) / determinant];
}

/**
 * Returns the logit (log odds) of a probability. A `LogisticCurve` has that probability at the parameter value
 * `curve.middle - logit * curve.width`.
 */
export function logitOf(probability: number): number {
  return ln(probability / (1 - probability));
}

/** Computes ln(1 + eˣ) without overflow. */
function softPlus(x: number): number {
  return x > 0 ? x + ln(1 + exp(-x)) : ln(1 + exp(x));
}

/**
 * The threshold's confidence interval uses only the tried parameter values within this distance of the threshold, in
 * multiples of the logistic curve's `width`. Farther away, the real pass rate does not follow a logistic curve.
 */
const MAX_DISTANCE_WIDTHS = 2;
/** The logistic model is rejected if its deviance relative to the isotonic (monotonic) fit exceeds this value. */
const MAX_DEVIANCE = 12;
/**
 * When testing whether the logistic curve fits the data, parameter values that are closer together than this are merged
 * into one. The unit is the curve's `width`.
 *
 * The test rejects the curve if a step function, with one step per value, fits much better. Without merging, the step
 * function could have so many steps (about thirty) that it would fit the noise, and even a correct curve would be
 * rejected.
 */
const POOL_WIDTHS = 0.5;
/**
 * Number of search iterations. With bisection, this resolves 1/4096 of the trials' range, which is finer than any
 * requested precision.
 */
const SEARCH_ITERATIONS = 12;
/**
 * The maximum slope of the logistic curves that are tried when computing the threshold's confidence interval, as a
 * multiple of the slope that `fitCurve` found.
 */
const MAX_SLOPE = 20;

/**
 * Returns a confidence interval for the threshold: the parameter value at which the pass rate equals `probability`. It
 * assumes that the pass rate follows a logistic curve, so it needs fewer runs than `thresholdInterval`. The method is
 * profile likelihood (Williams, "Interval estimation of the median lethal dose", Biometrics 1986).
 *
 * A `confidence` of 95% gives a 97.5% interval. This compensates for the search stopping as soon as the interval is
 * narrow enough, which favors intervals that are narrow by chance.
 *
 * `point` and `width` are the threshold and curve width from an initial fit. Only the trials near `point` are used.
 *
 * @param trials - Must be sorted by parameter value.
 * @returns Undefined if the trials near `point` deviate from a logistic curve, or if the interval extends beyond those
 *   trials.
 */
export function curveInterval(
  trials: readonly Trials[],
  { point, width }: { readonly point: number; readonly width: number },
  confidence: number,
  probability = 0.5,
): ThresholdInterval | undefined {
  const near = trials.filter(({ at }) => Math.abs(at - point) <= MAX_DISTANCE_WIDTHS * width);
  if (near.length < 3 || near.some(({ undecided }) => undecided > 0)) return undefined;
  const likelihoodAt = (at: number): number => profileLogLikelihood(near, at, width, logitOf(probability));
  const [first, last] = [near[0]!.at, near.at(-1)!.at];
  const bestValue = argMax(first, last, likelihoodAt);
  const best = likelihoodAt(bestValue);
  if (2 * (logLikelihood(fallingBlocks(poolNeighbors(near, POOL_WIDTHS * width))) - best) > MAX_DEVIANCE)
    return undefined;
  const z = normalQuantile(1 - (1 - confidence) / 4, 0, 1);
  const isOutside = (at: number): boolean => 2 * (best - likelihoodAt(at)) > z * z;
  if (!isOutside(first) || !isOutside(last)) return undefined;
  return { low: lastOutside(first, bestValue, isOutside), high: lastOutside(last, bestValue, isOutside) };
}

/**
 * Measures how well the trials support a threshold at the parameter value `at`. It fits a decreasing logistic curve to
 * the trials, with the log odds of passing fixed to `logit` at that value, and returns the fit's log-likelihood.
 *
 * Only the curve's slope is free. Bisection finds the slope at which the derivative of the log-likelihood is zero.
 */
function profileLogLikelihood(trials: readonly Trials[], at: number, width: number, logit: number): number {
  const points = trials.map((one) => ({ x: (at - one.at) / width, passed: one.passed, runs: one.runs }));
  let [flat, steep] = [0, MAX_SLOPE];
  for (let step = 0; step < SEARCH_ITERATIONS; step++) {
    const slope = (flat + steep) / 2;
    const gain = points.reduce(
      (sum, { x, passed, runs }) => sum + (passed - runs / (1 + exp(-logit - slope * x))) * x,
      0,
    );
    if (gain > 0) flat = slope;
    else steep = slope;
  }
  return points.reduce(
    (sum, { x, passed, runs }) => sum + passed * (logit + flat * x) - runs * softPlus(logit + flat * x),
    0,
  );
}

/** Merges the run counts of neighboring parameter values that differ by less than `span`. */
function poolNeighbors(trials: readonly Trials[], span: number): readonly Trials[] {
  const groups: Trials[] = [];
  for (const one of trials) {
    const last = groups.at(-1);
    if (last === undefined || one.at - last.at >= span) groups.push(one);
    else groups[groups.length - 1] = { ...last, ...pool([last, one]) };
  }
  return groups;
}

/** Returns the position of the maximum of a unimodal function, by ternary search. */
function argMax(from: number, to: number, valueAt: (at: number) => number): number {
  let [low, high] = [from, to];
  for (let step = 0; step < SEARCH_ITERATIONS; step++) {
    const third = (high - low) / 3;
    if (valueAt(low + third) > valueAt(high - third)) high -= third;
    else low += third;
  }
  return (low + high) / 2;
}

/**
 * Bisects between a value outside the confidence interval and one inside it. Returns the value closest to the boundary
 * that is still outside.
 */
function lastOutside(outside: number, inside: number, isOutside: (at: number) => boolean): number {
  let [out, within] = [outside, inside];
  for (let step = 0; step < SEARCH_ITERATIONS; step++) {
    const middle = (out + within) / 2;
    if (isOutside(middle)) out = middle;
    else within = middle;
  }
  return out;
}
