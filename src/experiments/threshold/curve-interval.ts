import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import { exp } from "../../base/index.ts";
import type { ThresholdInterval } from "./threshold-interval.ts";
import { fallingBlocks, logLikelihood } from "./isotonic.ts";
import { pool, type Trials } from "./trials.ts";
import { logitOf, softPlus } from "./logistic-curve.ts";

/**
 * Maximum distance from the threshold at which a tried value is used, in multiples of the logistic curve's `width`.
 * Farther away, real responses do not follow a logistic curve.
 */
const MAX_DISTANCE_WIDTHS = 2;
/** The logistic model is rejected if its deviance relative to the isotonic (monotonic) fit exceeds this value. */
const MAX_DEVIANCE = 12;
/**
 * Tried values within this many curve widths of each other are pooled for the isotonic fit. Without pooling, the fit
 * has one probability per value, and at about thirty values it would reject the true curve by chance alone.
 */
const POOL_WIDTHS = 0.5;
/**
 * Number of search iterations. With bisection, this resolves 1/4096 of the trials' range, which is finer than any
 * requested precision.
 */
const SEARCH_ITERATIONS = 12;
/** Maximum slope, relative to that of the initial fit. */
const MAX_SLOPE = 20;

/**
 * Returns the profile likelihood interval of the value at which a logistic curve reaches the given probability
 * (Williams, "Interval estimation of the median lethal dose", Biometrics 1986). It needs fewer runs than
 * `thresholdInterval`. Like that function, it uses only half of the allowed error probability, because the search tests
 * the interval repeatedly.
 *
 * `trials` must be in ascending order. `point` and `width` come from an initial fit. Returns undefined if the nearby
 * trials do not fit a logistic curve or do not enclose the threshold.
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
 * Returns the log-likelihood of the best decreasing logistic curve that has the given logit at `at`. Finds the slope by
 * bisection on the derivative.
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

/** Pools neighboring trials that are less than `span` apart. */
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
