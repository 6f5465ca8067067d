import { hashValue } from "../../base/index.ts";
import {
  addRow,
  biasOfMean,
  createCell,
  errorOfMean,
  summarizeCell,
  tooFewIn,
  type Cell,
  type CellSummary,
} from "./cell.ts";
import type { Experiment } from "../experiment.ts";
import type { SweepColumns } from "./sweep-table.ts";
import type { SweepJob, SweepRow } from "./sweep.ts";

/** The stopping rule for replicating a scenario. */
export interface ReplicationPlan {
  /** The confidence level of each interval, such as 0.95. */
  readonly confidence: number;
  /**
   * Runs are added until each metric's confidence interval has at most this half-width, relative to the metric's mean
   * (0.05 means ±5%). If absent, `maxRuns` runs are executed.
   */
  readonly precision?: number;
  readonly maxRuns: number;
  /** The metrics that must reach the precision. Default: all. */
  readonly metrics?: readonly string[];
}

export interface ReplicationResult extends CellSummary {
  readonly confidence: number;
  readonly precision?: number;
  /**
   * Whether all required metrics reached the requested precision. Undefined if no precision was requested or there is
   * no metric.
   */
  readonly isPrecise?: boolean;
  /** The metric with the largest relative error, which needed the most runs. */
  readonly slowest?: string;
  /**
   * The metrics that cannot reach the requested precision with any number of runs, for one of these reasons:
   *
   * - The metric is always 0 or never has a value.
   * - The runs measure it only as a range, such as "at least 5 s", and the ranges are too wide for that precision.
   * - It is a percentile, and each run has too few requests for it.
   */
  readonly unattainable?: readonly string[];
}

/**
 * Number of runs before the first precision check. A smaller sample could stop early because its values are equal by
 * chance.
 */
const INITIAL_RUNS = 30;
/**
 * Number of runs after which a metric that is still 0 or has no values no longer prolongs the experiment. The event
 * that it measures then occurs in fewer than about 1% of runs.
 */
const MAX_RUNS_WITHOUT_EVIDENCE = 300;
/**
 * After finding that the results are not yet precise enough, increase the number of runs by at least this fraction
 * before testing again.
 */
const MIN_GROWTH = 0.1;
/**
 * Maximum number of runs between precision checks, as a multiple of the completed runs. Early estimates of the required
 * count are rough.
 */
const MAX_GROWTH = 3;

/**
 * Runs a scenario with the seeds 1, 2, 3, … until every metric's confidence interval is narrow enough or the run limit
 * is reached. This is the stopping rule of Chow & Robbins (1965), with Law's correction (see `adjustedPrecision`).
 *
 * The intervals are first checked after 30 runs, and then after each batch of further runs. Checking after every run
 * would often end the experiment when an interval is narrow by chance and misses the true mean. Batch sizes depend only
 * on the results, so the total number of runs is the same for any number of workers.
 */
export class Replication implements Experiment {
  readonly #plan: ReplicationPlan;
  readonly #cell: Cell;
  /**
   * The number of runs at which the confidence intervals will next be compared with the requested precision, to decide
   * whether to stop.
   */
  #nextCheckAt = 0;
  #fingerprint = "";

  constructor(results: SweepColumns["results"], plan: ReplicationPlan) {
    this.#plan = plan;
    this.#cell = createCell(results);
  }

  get progress(): Experiment["progress"] {
    const { runs } = this.#cell;
    return { runs, expected: Math.max(runs, this.#expected()) };
  }

  /**
   * Returns the runs to execute before the confidence intervals are next compared with the requested precision. Returns
   * at most `maxJobs` at a time.
   */
  next(maxJobs = Infinity): SweepJob[] {
    const { runs } = this.#cell;
    if (runs >= this.#nextCheckAt) this.#nextCheckAt = this.#planNextCheck();
    const until = Math.min(this.#nextCheckAt, runs + maxJobs);
    return Array.from({ length: until - runs }, (_, index) => ({
      index,
      seed: String(runs + index + 1),
      set: [],
    }));
  }

  /** A hash of the fingerprints of all runs so far, in order. */
  get fingerprint(): string {
    return this.#fingerprint;
  }

  take(rows: readonly SweepRow[]): void {
    for (const row of rows) {
      addRow(this.#cell, row);
      this.#fingerprint = hashValue([this.#fingerprint, row.fingerprint]);
    }
  }

  result(): ReplicationResult {
    const { confidence, precision } = this.#plan;
    const summary = { ...summarizeCell(this.#cell, confidence), confidence };
    const slowest = this.#slowest();
    const unattainable =
      precision === undefined ? [] : this.#metrics().filter((name) => this.#isUnattainable(name));
    return {
      ...summary,
      ...(slowest === undefined ? {} : { slowest: slowest.name }),
      ...(precision !== undefined && { precision }),
      ...(precision !== undefined &&
        this.#metrics().length > 0 && { isPrecise: this.#isDone() && unattainable.length === 0 }),
      ...(unattainable.length === 0 ? {} : { unattainable }),
    };
  }

  #planNextCheck(): number {
    const { precision, maxRuns } = this.#plan;
    const { runs } = this.#cell;
    if (precision === undefined) return maxRuns;
    if (runs === 0) return Math.min(INITIAL_RUNS, maxRuns);
    if (this.#isDone()) return runs;
    const minJobs = Math.ceil(runs * (1 + MIN_GROWTH));
    const maxJobs = runs * (1 + MAX_GROWTH);
    return Math.min(maxRuns, Math.max(minJobs, Math.min(maxJobs, this.#expected())));
  }

  /**
   * Estimates the total number of runs needed for every metric to reach the requested precision. For example, if the
   * widest confidence interval is twice as wide as allowed, four times as many runs are needed.
   */
  #expected(): number {
    const { precision, maxRuns } = this.#plan;
    if (precision === undefined) return maxRuns;
    const { runs } = this.#cell;
    if (runs === 0) return Math.min(INITIAL_RUNS, maxRuns);
    const ratio = (this.#slowest()?.relative ?? precision) / adjustedPrecision(precision);
    if (ratio === Infinity)
      return Math.min(maxRuns, runs < MAX_RUNS_WITHOUT_EVIDENCE ? MAX_RUNS_WITHOUT_EVIDENCE : 2 * runs);
    return Math.min(maxRuns, Math.max(INITIAL_RUNS, Math.ceil(runs * ratio * ratio)));
  }

  /** Returns whether more runs are unnecessary or would not help. */
  #isDone(): boolean {
    const { precision } = this.#plan;
    const slowest = this.#slowest();
    const isMeasured = this.#cell.runs >= Math.min(INITIAL_RUNS, this.#plan.maxRuns);
    return (
      isMeasured && (slowest === undefined || slowest.relative <= adjustedPrecision(precision ?? Infinity))
    );
  }

  #metrics(): readonly string[] {
    return this.#plan.metrics ?? Array.from(this.#cell.metrics.keys());
  }

  #isUnattainable(metric: string): boolean {
    const cell = this.#cell;
    if (tooFewIn(cell, metric, this.#plan.confidence) !== undefined) return true;
    if (cell.runs >= INITIAL_RUNS && cell.stoppedEarly === cell.runs) return true;
    // Give up if inexact measurements, such as "between 2 s and 5 s", use up more than half of the allowed error. More
    // runs cannot reduce that part of the error. For example, if ±10% is allowed and inexact measurements add ±5%, the
    // sampling error must shrink to ±5%, which takes four times as many runs as ±10%.
    if (cell.runs >= INITIAL_RUNS && biasOfMean(cell, metric) > (this.#plan.precision ?? Infinity) / 2)
      return true;
    if (cell.runs < MAX_RUNS_WITHOUT_EVIDENCE) return false;
    const { count, min, max } = cell.metrics.get(metric)!;
    return count === 0 || (min === 0 && max === 0 && this.#errorOf(metric) === Infinity);
  }

  /**
   * Returns the error of a metric's mean: its sampling error, plus the possible bias from runs that determined the
   * metric only within bounds. Returns Infinity until the metric has `INITIAL_RUNS` values (or `maxRuns`, if that is
   * lower).
   */
  #errorOf(metric: string): number {
    const { confidence, maxRuns } = this.#plan;
    const isMeasured = this.#cell.metrics.get(metric)!.count >= Math.min(INITIAL_RUNS, maxRuns);
    return isMeasured
      ? errorOfMean(this.#cell, metric, confidence) + biasOfMean(this.#cell, metric)
      : Infinity;
  }

  /**
   * Returns the metric whose mean is the least precise (see `#errorOf`), and which therefore needs the most additional
   * runs. `relative` is its margin of error, such as 0.05 for ±5%. Skips metrics that no number of runs can make
   * precise, such as one that is always 0.
   */
  #slowest(): { readonly name: string; readonly relative: number } | undefined {
    let slowest: { name: string; relative: number } | undefined;
    for (const name of this.#metrics()) {
      if (this.#isUnattainable(name)) continue;
      const relative = this.#errorOf(name);
      if (relative > (slowest?.relative ?? -1)) slowest = { name, relative };
    }
    return slowest;
  }
}

/**
 * Converts the requested relative error γ (`precision`) to the stricter target γ/(1+γ). The error can be measured only
 * relative to the sample mean, and this target keeps it within γ of the true mean (A. M. Law, Simulation Modeling and
 * Analysis, §9.4.1).
 */
function adjustedPrecision(precision: number): number {
  return precision === Infinity ? Infinity : precision / (1 + precision);
}
