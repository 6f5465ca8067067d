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
import type { SweepColumns } from "./sweep-columns.ts";
import type { SweepJob, SweepRow } from "./sweep.ts";

/** How often a scenario is repeated. */
export interface ReplicationPlan {
  /** The probability with which each interval covers the true value, such as 0.95. */
  readonly confidence: number;
  /** The largest half-width of an interval, relative to its mean; without it there are exactly `mostRuns` runs. */
  readonly precision?: number;
  readonly mostRuns: number;
  /** The metrics that must be as precise as that; all unless given. */
  readonly metrics?: readonly string[];
}

export interface ReplicationResult extends CellSummary {
  readonly confidence: number;
  readonly precision?: number;
  /** True when every metric that counts is as precise as asked; undefined without a precision or without metrics. */
  readonly isPrecise?: boolean;
  /** The metric that is the least precise in proportion to its mean: it needed the most runs. */
  readonly slowest?: string;
  /** Metrics for which more runs would not reach the precision: always 0, never a value, wide bounds, or a percentile of too few requests. */
  readonly unattainable?: readonly string[];
}

/** Before the first look: a small sample whose values are equal by chance would end it at once. */
const FIRST_LOOK = 30;
/** Runs after which a metric that is still 0 or without values no longer prolongs the experiment: the event is rarer than about 1%. */
const MAX_RUNS_WITHOUT_EVIDENCE = 300;
/** Runs from one look to the next, at least, as a share of those that are done. */
const BETWEEN_LOOKS = 0.1;
/** Runs between two looks, at most, as a multiple of those that are done: the first estimates are rough. */
const FARTHEST_LOOK = 3;

/**
 * Repeats a scenario with the seeds 1, 2, 3, … until the interval of every metric is narrow enough, or its budget of runs is
 * used up.
 *
 * The rule is that of Chow & Robbins (1965), with Law's correction (Simulation Modeling and Analysis, §9.4.1): the half-width is
 * held against γ/(1+γ) of the mean found, so that the error is at most γ of the true one. To stop as soon as an interval happens to be
 * narrow makes it cover too seldom; so there are at least 30 runs, and only a few looks, at numbers that do not depend on who
 * computes them.
 */
export class Replication implements Experiment {
  readonly #plan: ReplicationPlan;
  readonly #cell: Cell;
  /** The number of runs at which it is decided how many more there are. */
  #look = 0;

  constructor(results: SweepColumns["results"], plan: ReplicationPlan) {
    this.#plan = plan;
    this.#cell = createCell(results);
  }

  get progress(): Experiment["progress"] {
    const { runs } = this.#cell;
    return { runs, expected: Math.max(runs, this.#expected()) };
  }

  /** `most`: to be given the runs before the next look in several parts. */
  next(most = Infinity): SweepJob[] {
    const { runs } = this.#cell;
    if (runs >= this.#look) this.#look = this.#nextLook();
    const until = Math.min(this.#look, runs + most);
    return Array.from({ length: until - runs }, (_, index) => ({
      index,
      seed: String(runs + index + 1),
      set: [],
    }));
  }

  take(rows: readonly SweepRow[]): void {
    for (const row of rows) addRow(this.#cell, row);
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

  #nextLook(): number {
    const { precision, mostRuns } = this.#plan;
    const { runs } = this.#cell;
    if (precision === undefined) return mostRuns;
    if (runs === 0) return Math.min(FIRST_LOOK, mostRuns);
    if (this.#isDone()) return runs;
    const least = Math.ceil(runs * (1 + BETWEEN_LOOKS));
    const most = runs * (1 + FARTHEST_LOOK);
    return Math.min(mostRuns, Math.max(least, Math.min(most, this.#expected())));
  }

  /** Runs that the slowest metric needs, by what is known of it: the half-width falls with the root of their number. */
  #expected(): number {
    const { precision, mostRuns } = this.#plan;
    if (precision === undefined) return mostRuns;
    const { runs } = this.#cell;
    if (runs === 0) return Math.min(FIRST_LOOK, mostRuns);
    const ratio = (this.#slowest()?.relative ?? precision) / boundOf(precision);
    if (ratio === Infinity)
      return Math.min(mostRuns, runs < MAX_RUNS_WITHOUT_EVIDENCE ? MAX_RUNS_WITHOUT_EVIDENCE : 2 * runs);
    return Math.min(mostRuns, Math.max(FIRST_LOOK, Math.ceil(runs * ratio * ratio)));
  }

  /** True when more runs are not needed, or would not help. */
  #isDone(): boolean {
    const { precision } = this.#plan;
    const slowest = this.#slowest();
    const isMeasured = this.#cell.runs >= Math.min(FIRST_LOOK, this.#plan.mostRuns);
    return isMeasured && (slowest === undefined || slowest.relative <= boundOf(precision ?? Infinity));
  }

  #metrics(): readonly string[] {
    return this.#plan.metrics ?? Array.from(this.#cell.metrics.keys());
  }

  #isUnattainable(metric: string): boolean {
    const cell = this.#cell;
    if (tooFewIn(cell, metric, this.#plan.confidence) !== undefined) return true;
    if (cell.runs >= FIRST_LOOK && cell.stoppedEarly === cell.runs) return true;
    // The required number of runs grows without limit as the bias approaches the precision.
    if (cell.runs >= FIRST_LOOK && biasOfMean(cell, metric) > (this.#plan.precision ?? Infinity) / 2)
      return true;
    if (cell.runs < MAX_RUNS_WITHOUT_EVIDENCE) return false;
    const { count, min, max } = cell.metrics.get(metric)!;
    return count === 0 || (min === 0 && max === 0 && this.#errorOf(metric) === Infinity);
  }

  /** Infinity until the metric has as many values as the first look needs. */
  #errorOf(metric: string): number {
    const { confidence, mostRuns } = this.#plan;
    const isMeasured = this.#cell.metrics.get(metric)!.count >= Math.min(FIRST_LOOK, mostRuns);
    return isMeasured
      ? errorOfMean(this.#cell, metric, confidence) + biasOfMean(this.#cell, metric)
      : Infinity;
  }

  /** The least precise of the metrics that more runs can improve. */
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

/** Law's γ/(1+γ). */
function boundOf(precision: number): number {
  return precision === Infinity ? Infinity : precision / (1 + precision);
}
