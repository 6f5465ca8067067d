import {
  thresholdInterval,
  decidedInterval,
  likelihoodInterval,
  type ThresholdInterval,
} from "./threshold-interval.ts";
import type { ThresholdPlan } from "./threshold-plan.ts";
import { curveInterval, fitCurve, logitOf } from "./logistic-curve.ts";
import { pool, type Trials } from "./trials.ts";

/** The estimate of a threshold from a set of trials. */
export interface ThresholdEstimate extends ThresholdInterval {
  /** The number of runs and passes at each tried parameter value, in ascending order of that value. */
  readonly trials: readonly Trials[];
  /**
   * True if the search condition holds less often as the varied parameter increases, or if there is no trend. False if
   * it holds more often.
   */
  readonly isFalling: boolean;
  /**
   * The same data as `trials`, transformed so that the pass rate always falls as the varied parameter increases. If the
   * real pass rate rises, passes and failures are swapped.
   */
  readonly falling: readonly Trials[];
  readonly point: number;
  /**
   * The scale of the logistic curve fitted to the pass rate, in the varied parameter's unit. Over this distance, the
   * odds of passing change by a factor of e, so a smaller width means a sharper threshold.
   */
  readonly width: number;
  /**
   * What the threshold's confidence interval assumes about how the pass rate depends on the varied parameter:
   *
   * - `falling`: only that it is monotonic. The name also covers a rising pass rate, which is inverted for the
   *   analysis.
   * - `logistic`: also that it follows a logistic curve near the threshold.
   */
  readonly assumes: "falling" | "logistic";
  readonly isPrecise: boolean;
  /**
   * Whether the search can stop narrowing the threshold's confidence interval. This is true if the interval meets the
   * requested precision. It is also true if the interval is too wide only because some runs gave no verdict.
   */
  readonly isSettled: boolean;
}

/** From this tolerance on, an integer parameter such as a number of clients is treated as continuous. */
const MIN_INTEGER_TOLERANCE = 5;

export function locateThreshold(trials: readonly Trials[], plan: ThresholdPlan): ThresholdEstimate {
  const { range, isInteger, confidence } = plan;
  const isFalling = isDecreasing(trials);
  const falling = toDecreasing(trials, isFalling);
  const probability = isFalling ? plan.probability : 1 - plan.probability;
  const { middle, width } = fitCurve(falling, range.low, range.high);
  const fitted = middle - width * logitOf(probability);
  // A curve cannot resolve a step between two integers, which matters only if the tolerance is about as small.
  const curve =
    isInteger && toleranceAt(fitted, plan) < MIN_INTEGER_TOLERANCE
      ? undefined
      : curveInterval(falling, { point: fitted, width }, confidence, probability);
  const interval = curve ?? thresholdInterval(falling, confidence, probability);
  const { low = range.low, high = range.high } = interval;
  const point = Math.min(high, Math.max(low, fitted));
  const isPrecise = isNarrow(interval, plan);
  const isSettled = isPrecise || isNarrow(decidedInterval(falling, confidence, probability), plan);
  return {
    trials,
    isFalling,
    falling,
    ...interval,
    point,
    width,
    isPrecise,
    isSettled,
    assumes: curve === undefined ? "falling" : "logistic",
  };
}

/**
 * Corrects a threshold estimate that the pass counts in `trials` contradict. That can happen if the fitted curve
 * matches them badly, or if more runs have finished since the estimate was made.
 *
 * For example, suppose that the estimate is 90, but nearly all runs pass at 100 and fail at 120. The estimate then
 * moves to 110. If the counts contradict the entire confidence interval, the interval is first recomputed without
 * assuming a logistic curve.
 */
export function reconcile(
  estimate: ThresholdEstimate,
  trials: readonly Trials[],
  plan: ThresholdPlan,
): ThresholdEstimate {
  const falling = toDecreasing(trials, estimate.isFalling);
  const probability = estimate.isFalling ? plan.probability : 1 - plan.probability;
  // Find the range of thresholds that is consistent with the observed pass counts. The code below moves the estimate
  // into this range. The range extends one standard error to each side, or two if the estimate comes from a logistic
  // fit, which is less affected by noise than individual counts are.
  const allowed = likelihoodInterval(falling, probability, estimate.assumes === "logistic" ? 2 : 1);
  const low = Math.max(estimate.low ?? -Infinity, allowed.low ?? -Infinity);
  const high = Math.min(estimate.high ?? Infinity, allowed.high ?? Infinity);
  if (low >= high) {
    const interval = thresholdInterval(falling, plan.confidence, probability);
    const isPrecise = isNarrow(interval, plan);
    return reconcile(
      { ...estimate, trials, falling, ...interval, isPrecise, assumes: "falling" },
      trials,
      plan,
    );
  }
  if (low < estimate.point && estimate.point < high) return estimate;
  const inside = trials.map(({ at }) => at).filter((at) => low < at && at < high);
  const [from, to] = estimate.point <= low ? [low, inside[0] ?? high] : [inside.at(-1) ?? low, high];
  return { ...estimate, point: (Math.max(from, plan.range.low) + Math.min(to, plan.range.high)) / 2 };
}

/** Returns trials whose pass rate falls as the value rises. If `isFalling` is false, it swaps passes and failures. */
export function toDecreasing(trials: readonly Trials[], isFalling: boolean): readonly Trials[] {
  return isFalling ? trials : trials.map((one) => ({ ...one, passed: one.runs - one.passed }));
}

/**
 * Returns the maximum allowed half-width of the confidence interval at `value`. A relative precision is unattainable at
 * 0, so if the search range includes 0, the tolerance has an absolute minimum.
 */
export function toleranceAt(value: number, { range, precision }: ThresholdPlan): number {
  const minValue = range.low <= 0 && range.high >= 0 ? (range.high - range.low) / 20 : 0;
  return precision * Math.max(Math.abs(value), minValue);
}

/**
 * Returns whether the threshold is located precisely enough, which is true in two cases:
 *
 * - Its confidence interval is as narrow as `plan.precision` requires.
 * - It is known to lie outside the searched range, for example because runs pass even at the highest value. The
 *   interval is then open on one side, but there is nothing left to search.
 */
function isNarrow({ low, high }: ThresholdInterval, plan: ThresholdPlan): boolean {
  if (low === undefined || high === undefined) return low === plan.range.high || high === plan.range.low;
  return (high - low) / 2 <= toleranceAt((low + high) / 2, plan) || (plan.isInteger && high - low <= 1);
}

/** Returns whether the pass rate falls as the varied parameter increases. A flat pass rate counts as falling. */
function isDecreasing(trials: readonly Trials[]): boolean {
  const all = pool(trials);
  if (all.passed === 0 || all.passed === all.runs) return true;
  const center = trials.reduce((sum, { at, runs }) => sum + at * runs, 0) / all.runs;
  return trials.reduce((sum, { at, passed, runs }) => sum + (at - center) * (passed - runs / 2), 0) <= 0;
}
