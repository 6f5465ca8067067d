import { ln } from "../../base/index.ts";
import { LongRunCheck, type LongRunResult } from "../long-runs.ts";
import type { ThresholdPlan } from "./threshold-plan.ts";
import { toleranceAt, type ThresholdEstimate } from "./locate-threshold.ts";
import { roundStep } from "./range.ts";
import { logitOf } from "./logistic-curve.ts";

/**
 * A value of the varied parameter that is safe to use. At this value, the user's condition (such as a latency limit)
 * holds in at least the fraction `probability` of the runs. That was established at the search's confidence level.
 */
export interface SafeValue {
  readonly value: number;
  readonly probability: number;
  /**
   * Of the runs made to confirm that this value is safe, the number in which the condition held. A run without a
   * verdict counts as a failure.
   */
  readonly passed: number;
  readonly runs: number;
  /**
   * The result of testing this value again with runs much longer than the scenario's duration. Absent if the condition
   * cannot be evaluated in such runs, or if the search ended before they finished.
   */
  readonly longRuns?: LongRunResult;
}

const MIN_PROBABILITY = 0.95;
/** Number of runs per batch. An unsafe candidate is usually rejected within the first few runs. */
const BATCH_SIZE = 16;
/**
 * A candidate parameter value is rejected once the log-likelihood ratio of its runs, ln(P(results | safe) / P(results |
 * unsafe)), falls to this number. At −1, the results are about 2.7 times as likely for an unsafe value as for a safe
 * one. `SafeValueSearch` defines the two hypotheses.
 */
const REJECT_BELOW = -1;

/**
 * Returns the fraction of runs that must pass for a parameter value to be recommended as safe: the fraction that the
 * user requested (`share`), but at least 95%.
 */
export function safeProbability(share: number): number {
  return Math.max(MIN_PROBABILITY, share);
}

/**
 * Searches for a safe parameter value: one at which the user's condition holds in nearly all runs, such as 95%. It
 * starts near the threshold, on the side where the condition holds. After each rejected candidate, it moves farther
 * from the threshold, in steps that double.
 *
 * Each candidate must pass two tests:
 *
 * 1. Wald's sequential probability ratio test on fresh runs. For a target of 95%, it decides between a failure rate of
 *    5% ("unsafe") and a tenth of that, 0.5% ("safe").
 * 2. A check that the condition also holds in much longer runs.
 *
 * At 95% confidence, the risk of accepting an unsafe value is 2.5% for the first candidate, 1.25% for the second, and
 * so on. The total risk thus stays below 5%.
 */
export class SafeValueSearch {
  readonly #plan: ThresholdPlan;
  readonly #probability: number;
  /**
   * The direction in which to move the varied parameter so that more runs pass: −1 for lower values, 1 for higher ones.
   */
  readonly #direction: number;
  #stride: number;
  #errorProbability: number;
  #candidate: number | undefined;
  #passed = 0;
  #runs = 0;
  #longRuns: LongRunCheck | undefined;

  constructor(plan: ThresholdPlan, { isFalling, point, width, low, high }: ThresholdEstimate) {
    const { range, probability, confidence } = plan;
    this.#plan = plan;
    this.#probability = safeProbability(probability);
    this.#direction = isFalling ? -1 : 1;
    this.#errorProbability = (1 - confidence) / 2;
    const [edge, far] = isFalling ? [low ?? range.low, range.high] : [high ?? range.high, range.low];
    // `margin` is the distance from the threshold to a value at which nearly all runs should pass, according to the
    // fitted logistic curve. It is 0 if runs pass over the whole range (`edge === far`), because the curve is then
    // meaningless.
    const margin =
      edge === far ? 0 : width * (logitOf(1 - (1 - this.#probability) / 5) - logitOf(probability));
    const distance = Math.min(
      Math.max(margin, Math.abs(point - edge)),
      Math.abs(point - (isFalling ? range.low : range.high)) / 2,
    );
    this.#stride = Math.max(distance, (range.high - range.low) / 32);
    this.#candidate = edge === far ? far : this.#rounded(point + this.#direction * distance);
  }

  /**
   * The parameter value under test, once enough runs have confirmed that the condition holds there in nearly all runs.
   * Undefined until then.
   */
  get result(): SafeValue | undefined {
    if (this.#candidate === undefined || this.#missingEvidence() > 0) return undefined;
    const longRuns = this.#longRuns?.result;
    const counts = { passed: this.#passed, runs: this.#runs, ...(longRuns && { longRuns }) };
    return { value: this.#candidate, probability: this.#probability, ...counts };
  }

  /**
   * The test that reruns the current parameter value with a much longer duration. It is defined once runs of normal
   * duration have shown the value to be safe. If the longer runs show that it is unsafe, the caller must call `reject`.
   */
  get longRuns(): LongRunCheck | undefined {
    return this.#longRuns;
  }

  /**
   * Whether no parameter value is left to try, because the condition failed too often even at the most favorable end of
   * the parameter's range.
   */
  get isExhausted(): boolean {
    return this.#candidate === undefined;
  }

  /**
   * The number of additional runs needed to confirm the current parameter value as safe, assuming that all of them
   * pass.
   */
  get remainingRuns(): number {
    return this.isExhausted ? 0 : Math.max(0, Math.ceil(this.#missingEvidence() / this.#evidence(1, 0)));
  }

  /** Returns the values of the next runs, or an empty list when the search is finished. */
  next(): readonly number[] {
    return Array.from({ length: Math.min(BATCH_SIZE, this.remainingRuns) }, () => this.#candidate!);
  }

  take(passed: number, runs: number): void {
    this.#passed += passed;
    this.#runs += runs;
    const { confidence } = this.#plan;
    if (this.#evidence(this.#passed, this.#runs - this.#passed) <= REJECT_BELOW) this.reject();
    else if (this.#missingEvidence() <= 0)
      this.#longRuns = new LongRunCheck({ kind: "reliable", probability: this.#probability, confidence });
  }

  /**
   * Rejects the parameter value under test, and moves on to a value farther from the threshold, on the side where the
   * condition holds.
   */
  reject(): void {
    this.#longRuns = undefined;
    const { low, high } = this.#plan.range;
    const remaining = this.#direction < 0 ? this.#candidate! - low : high - this.#candidate!;
    // Approach the end of the parameter's range gradually, so that the extreme value is tried last. An extreme value,
    // such as a request rate of 0, can be a useless recommendation or give runs without a verdict. Each step covers at
    // most half of the remaining distance, until that distance is down to an eighth of the range.
    const stride = remaining > (high - low) / 8 ? Math.min(this.#stride, remaining / 2) : this.#stride;
    const next = this.#rounded(this.#candidate! + this.#direction * stride);
    this.#candidate = next === this.#candidate ? undefined : next;
    this.#stride *= 2;
    this.#errorProbability /= 2;
    [this.#passed, this.#runs] = [0, 0];
  }

  #missingEvidence(): number {
    return -ln(this.#errorProbability) - this.#evidence(this.#passed, this.#runs - this.#passed);
  }

  /**
   * Returns the log-likelihood ratio of the sequential test for these counts. Higher values are evidence that the
   * candidate is safe.
   */
  #evidence(passed: number, failed: number): number {
    return passed * ln((1 - (1 - this.#probability) / 10) / this.#probability) + failed * ln(1 / 10);
  }

  /**
   * Rounds a parameter value in the direction in which the condition holds more often, and clamps it to the searched
   * range.
   */
  #rounded(value: number): number {
    const { range, isInteger } = this.#plan;
    const step = Math.max(isInteger ? 1 : 0, roundStep(toleranceAt(value, this.#plan) / 2));
    const steps = this.#direction < 0 ? Math.floor(value / step + 1e-9) : Math.ceil(value / step - 1e-9);
    return Math.min(range.high, Math.max(range.low, Number((steps * step).toPrecision(12))));
  }
}
