import { ln } from "../../base/index.ts";
import { LongRunCheck, type LongRunResult } from "../long-runs.ts";
import type { ThresholdPlan } from "./threshold-plan.ts";
import { toleranceAt, type ThresholdEstimate } from "./locate-threshold.ts";
import { roundStep } from "./range.ts";
import { logitOf } from "./logistic-curve.ts";

/** A value at which the condition holds in at least `probability` of the runs, with the confidence of the search. */
export interface SafeValue {
  readonly value: number;
  readonly probability: number;
  /** Number of confirmation runs that passed. An undecided run counts as a failure. */
  readonly passed: number;
  readonly runs: number;
  /** Absent if the condition cannot be evaluated in long runs, or the search ended before them. */
  readonly longRuns?: LongRunResult;
}

const MIN_PROBABILITY = 0.95;
/** Number of runs per batch. An unsafe candidate is usually rejected within the first few runs. */
const BATCH_SIZE = 16;
/** The log-likelihood ratio at which a candidate is rejected. */
const REJECT_BELOW = -1;

/** Returns the probability with which the condition must hold at a safe value. */
export function safeProbability(share: number): number {
  return Math.max(MIN_PROBABILITY, share);
}

/**
 * Searches for a safe value: one at which the condition holds in nearly all runs. It starts near the threshold and
 * backs off exponentially.
 *
 * The fitted logistic curve only proposes candidates. Each candidate is confirmed with fresh runs by Wald's sequential
 * probability ratio test, which does not depend on that curve. The test's two hypotheses are the highest allowed
 * failure rate and a tenth of that rate. The kth candidate may use 2⁻ᵏ of the allowed error probability.
 *
 * A candidate that passes is still rejected if much longer runs contradict it.
 */
export class SafeValueSearch {
  readonly #plan: ThresholdPlan;
  readonly #probability: number;
  /** −1 if lower values are safer, 1 if higher ones are. */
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
    // Without a threshold in the range, the fitted curve is meaningless.
    const margin =
      edge === far ? 0 : width * (logitOf(1 - (1 - this.#probability) / 5) - logitOf(probability));
    const distance = Math.min(
      Math.max(margin, Math.abs(point - edge)),
      Math.abs(point - (isFalling ? range.low : range.high)) / 2,
    );
    this.#stride = Math.max(distance, (range.high - range.low) / 32);
    this.#candidate = edge === far ? far : this.#rounded(point + this.#direction * distance);
  }

  /** The safe value, once a candidate is confirmed. */
  get result(): SafeValue | undefined {
    if (this.#candidate === undefined || this.#missingEvidence() > 0) return undefined;
    const longRuns = this.#longRuns?.result;
    const counts = { passed: this.#passed, runs: this.#runs, ...(longRuns && { longRuns }) };
    return { value: this.#candidate, probability: this.#probability, ...counts };
  }

  /** The long-run check of the confirmed candidate, if there is one. Call `reject` if it contradicts the candidate. */
  get longRuns(): LongRunCheck | undefined {
    return this.#longRuns;
  }

  /** Whether even the safest end of the range was rejected. */
  get isExhausted(): boolean {
    return this.#candidate === undefined;
  }

  /** The number of additional runs needed if all of them pass. */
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

  /** Rejects the candidate and moves to a safer one. */
  reject(): void {
    this.#longRuns = undefined;
    const { low, high } = this.#plan.range;
    const remaining = this.#direction < 0 ? this.#candidate! - low : high - this.#candidate!;
    // Approach the end of the range by halving, so that it is tried last. The end can be useless or undecidable, like a
    // rate of 0.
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

  /** Rounds toward the safe side, within the range. */
  #rounded(value: number): number {
    const { range, isInteger } = this.#plan;
    const step = Math.max(isInteger ? 1 : 0, roundStep(toleranceAt(value, this.#plan) / 2));
    const steps = this.#direction < 0 ? Math.floor(value / step + 1e-9) : Math.ceil(value / step - 1e-9);
    return Math.min(range.high, Math.max(range.low, Number((steps * step).toPrecision(12))));
  }
}
