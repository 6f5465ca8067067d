import normalQuantile from "@stdlib/stats-base-dists-normal-quantile";
import { exp } from "../../base/index.ts";
import type { BoundaryInterval } from "./boundary-interval.ts";
import { fallingBlocks, logLikelihood } from "./isotonic.ts";
import { pool, type Trials } from "./trials.ts";
import { logitOf, softPlus } from "./working-curve.ts";

/** Only trials this near to the boundary count, in widths of the curve: farther away responses have tails of their own. */
const NEAR = 2;
/** A logistic response is taken for another one when falling shares explain the trials better by this much, as twice the logarithm. */
const MISFIT = 12;
/**
 * Trials within so many widths have one of these shares: with a share for each value, chance alone would refuse the curve that the
 * runs were drawn from, once they are at thirty values.
 */
const GROUP = 0.5;
/** Halvings of a search: 1/4096 of the trials' range is less than any precision asked for. */
const HALVINGS = 12;
/** The steepest curve, in widths of the first fit. */
const STEEPEST = 20;

/**
 * The interval of the value at which a logistic curve has a share, by its profile likelihood (Williams, "Interval estimation of the
 * median lethal dose", Biometrics 1986). It needs fewer runs than the one that assumes no curve. Undefined where the trials near the
 * boundary do not look like one, or do not enclose it. As there, half of the error allowed is set aside for looking many times.
 * `trials` in ascending order; `point`: about where that is;
 * `width`: that of a first fit.
 */
export function curveInterval(
  trials: readonly Trials[],
  { point, width }: { readonly point: number; readonly width: number },
  confidence: number,
  share = 0.5,
): BoundaryInterval | undefined {
  const near = trials.filter(({ at }) => Math.abs(at - point) <= NEAR * width);
  if (near.length < 3 || near.some(({ undecided }) => undecided > 0)) return undefined;
  const likelihoodAt = (at: number): number => bestThrough(near, at, width, logitOf(share));
  const [first, last] = [near[0]!.at, near.at(-1)!.at];
  const top = highest(first, last, likelihoodAt);
  const best = likelihoodAt(top);
  if (2 * (logLikelihood(fallingBlocks(grouped(near, GROUP * width))) - best) > MISFIT) return undefined;
  const z = normalQuantile(1 - (1 - confidence) / 4, 0, 1);
  const isOutside = (at: number): boolean => 2 * (best - likelihoodAt(at)) > z * z;
  if (!isOutside(first) || !isOutside(last)) return undefined;
  return { low: lastOutside(first, top, isOutside), high: lastOutside(last, top, isOutside) };
}

/** The log-likelihood of the best falling curve that has a share, given as its logit, at `at`. Its slope is where the derivative is zero. */
function bestThrough(trials: readonly Trials[], at: number, width: number, logit: number): number {
  const points = trials.map((one) => ({ x: (at - one.at) / width, passed: one.passed, runs: one.runs }));
  let [flat, steep] = [0, STEEPEST];
  for (let step = 0; step < HALVINGS; step++) {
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

/** Neighbours less than `span` apart as if they had been at one value. */
function grouped(trials: readonly Trials[], span: number): readonly Trials[] {
  const groups: Trials[] = [];
  for (const one of trials) {
    const last = groups.at(-1);
    if (last === undefined || one.at - last.at >= span) groups.push(one);
    else groups[groups.length - 1] = { ...last, ...pool([last, one]) };
  }
  return groups;
}

/** Where a function with one top is highest. */
function highest(from: number, to: number, valueAt: (at: number) => number): number {
  let [low, high] = [from, to];
  for (let step = 0; step < HALVINGS; step++) {
    const third = (high - low) / 3;
    if (valueAt(low + third) > valueAt(high - third)) high -= third;
    else low += third;
  }
  return (low + high) / 2;
}

/** The value nearest to `inside` that still is outside. */
function lastOutside(outside: number, inside: number, isOutside: (at: number) => boolean): number {
  let [out, within] = [outside, inside];
  for (let step = 0; step < HALVINGS; step++) {
    const middle = (out + within) / 2;
    if (isOutside(middle)) out = middle;
    else within = middle;
  }
  return out;
}
