import type { Experiment } from "../experiment.ts";
import { Replication, type ReplicationPlan, type ReplicationResult } from "./replication.ts";
import type { SweepColumns } from "./sweep-table.ts";
import type { SweepJob, SweepRow, SweepSet } from "./sweep.ts";
import { isBooleanMetric, maxOfMetric } from "../../scenario/index.ts";
import { observedBounds } from "./cell.ts";
import { clampInterval, differenceInterval, type SampleMean } from "../statistics/sample-mean.ts";
import { proportionDifferenceInterval } from "../statistics/confidence-intervals.ts";

export interface CellSweepPlan {
  /** The combinations of values. */
  readonly points: readonly SweepSet[];
  /** The number of runs for each combination. */
  readonly replication: ReplicationPlan;
  /**
   * The baseline value of one varied setting. Each combination is compared with the one that has this value and is
   * otherwise equal.
   */
  readonly baseline?: readonly [path: string, value: string];
}

/** The results for one combination of values. */
export interface CellResult extends ReplicationResult {
  readonly set: SweepSet;
  /**
   * By metric, the difference between this combination's mean and that of the combination that it is compared with (see
   * `CellSweepPlan.baseline`). Undefined if there is no such comparison.
   */
  readonly difference?: Readonly<Record<string, MeanDifference>>;
}

interface SweptCell {
  readonly set: SweepSet;
  readonly replication: Replication;
  /** Per-seed values, stored only if combinations are compared. */
  readonly values?: ValuesBySeed;
}

/** Maximum number of runs per batch. Their rows are held in memory. */
const MAX_BATCH = 50_000;

/**
 * Replicates every combination of values until its metrics are precise enough, or as often as the plan specifies. All
 * combinations use the seeds 1, 2, 3, … (common random numbers), so differences between them show after fewer runs.
 */
export class CellSweep implements Experiment {
  readonly #plan: CellSweepPlan;
  readonly #cells: readonly SweptCell[];
  /** The parameter combinations that may need more runs. */
  #open: readonly SweptCell[];
  /** The parameter combination of each job in the current batch. */
  #batch: readonly SweptCell[] = [];
  #runs = 0;

  constructor(results: SweepColumns["results"], plan: CellSweepPlan) {
    const { points, replication, baseline } = plan;
    this.#plan = plan;
    this.#cells = points.map((set) => ({
      set,
      replication: new Replication(results, replication),
      ...(baseline === undefined ? {} : { values: new Map() }),
    }));
    this.#open = this.#cells;
  }

  get progress(): Experiment["progress"] {
    const expected = this.#cells.reduce((sum, { replication }) => sum + replication.progress.expected, 0);
    return { runs: this.#runs, expected };
  }

  /** For each combination, a hash of the fingerprints of its runs. */
  get fingerprints(): readonly string[] {
    return this.#cells.map(({ replication }) => replication.fingerprint);
  }

  next(): SweepJob[] {
    const jobs: SweepJob[] = [];
    const batch: SweptCell[] = [];
    const ended = new Set<SweptCell>();
    for (const cell of this.#open) {
      if (jobs.length === MAX_BATCH) break;
      const cellJobs = cell.replication.next(MAX_BATCH - jobs.length);
      if (cellJobs.length === 0) ended.add(cell);
      for (const { seed } of cellJobs) {
        jobs.push({ index: this.#runs + jobs.length, seed, set: cell.set });
        batch.push(cell);
      }
    }
    this.#open = this.#open.filter((cell) => !ended.has(cell));
    this.#batch = batch;
    return jobs;
  }

  take(rows: readonly SweepRow[]): void {
    this.#runs += rows.length;
    for (const [index, row] of rows.entries()) {
      const { replication, values } = this.#batch[index]!;
      replication.take([row]);
      if (values !== undefined) recordBySeed(values, row);
    }
  }

  result(): readonly CellResult[] {
    const results = this.#cells.map(({ set, replication }) => ({ set, ...replication.result() }));
    const baselineIndexes = this.#comparisons();
    return results.map((result, index) => {
      const other = baselineIndexes[index];
      if (other === undefined || other === index) return result;
      const [one, base] = [this.#cells[index]!.values!, this.#cells[other]!.values!];
      const comparable = Object.keys(result.metrics).filter((name) =>
        [result, results[other]!].every(({ metrics }) => metrics[name]!.tooFew === undefined),
      );
      const difference = differencesBySeed(base, one, comparable, result.confidence);
      for (const name of comparable)
        if ([result, results[other]!].some(({ metrics }) => metrics[name]!.isCensored))
          difference[name] = { pairs: difference[name]!.pairs, isCensored: true };
      return { ...result, difference };
    });
  }

  /**
   * For each combination of values, returns the index of the combination to compare it with, or undefined if there is
   * none. That combination is identical, except that one setting has the reference value from `plan.baseline`.
   */
  #comparisons(): readonly (number | undefined)[] {
    const { points, baseline } = this.#plan;
    if (baseline === undefined) return [];
    const indexes = new Map(points.map((set, index) => [JSON.stringify(set), index]));
    const [path] = baseline;
    return points.map((set) =>
      indexes.get(JSON.stringify(set.map((one) => (one[0] === path ? baseline : one)))),
    );
  }
}

/** Run results, by metric and seed. */
export type ValuesBySeed = Map<string, Map<string, RunValue>>;

interface RunValue {
  readonly value: number;
  /** Present if the value is censored: the run shows only that it lies within these bounds. */
  readonly bounds: readonly [low: number, high: number] | undefined;
}

/**
 * The difference in a metric's mean between two configurations. Their runs are compared seed by seed, and a confidence
 * interval requires results for at least two seeds.
 */
export interface MeanDifference extends Partial<SampleMean> {
  /**
   * Number of seeds for which the runs of both compared configurations finished and gave a value or a bound for the
   * metric.
   */
  readonly pairs: number;
  /**
   * Set if the runs of either compared configuration ended with too many requests in flight for a fair comparison. The
   * difference then has no `value` or interval.
   */
  readonly isCensored?: true;
  /**
   * Number of seeds for which one or both runs could measure the metric only as a range, such as "between 2 s and 5 s".
   *
   * The confidence interval of the difference is widened to cover both ends of each range. If a range has no upper end,
   * as in "at least 5 s", `value` and the interval are absent.
   */
  readonly bounded?: number;
}

export function recordBySeed(values: ValuesBySeed, row: SweepRow): void {
  const { metrics, seed, exceededLimit } = row;
  if (exceededLimit !== undefined) return;
  for (const [name, reported] of Object.entries(metrics)) {
    const bounds = observedBounds(row, name);
    // If the metric is the time until an event that never occurred, use its lower bound. Omitting such censored runs
    // would drop the largest values.
    const value = reported ?? bounds?.[0];
    if (value === undefined) continue;
    const ofMetric = values.get(name);
    const one = { value, bounds };
    if (ofMetric === undefined) values.set(name, new Map([[seed, one]]));
    else ofMetric.set(seed, one);
  }
}

/** Returns the mean of `other - one` for each metric, pairing runs by seed. */
export function differencesBySeed(
  one: ValuesBySeed,
  other: ValuesBySeed,
  metrics: readonly string[],
  confidence: number,
): Record<string, MeanDifference> {
  return Object.fromEntries(
    metrics.map((name) => {
      const [before, after] = [one.get(name), other.get(name)];
      const pairs = Array.from(before ?? []).flatMap(([seed, value]) => {
        const same = after?.get(seed);
        return same === undefined ? [] : [[value, same] as const];
      });
      return [name, differenceOf(name, pairs, confidence)];
    }),
  );
}

/** Returns the mean of `other - one`. Its interval covers both ends of each censored value. */
export function differenceOf(
  metric: string,
  pairs: readonly (readonly [RunValue, RunValue])[],
  confidence: number,
): MeanDifference {
  const intervalOf = isBooleanMetric(metric) ? proportionDifferenceInterval : differenceInterval;
  const max = maxOfMetric(metric);
  const clampedInterval = (values: readonly (readonly [number, number])[]) =>
    clampInterval(intervalOf(values, confidence), -max, max);
  const reported = clampedInterval(pairs.map(([one, other]) => [one.value, other.value]));
  const bounded = pairs.filter((pair) => pair.some(({ bounds }) => bounds !== undefined)).length;
  if (bounded === 0) return { pairs: pairs.length, ...reported };
  const counts = { pairs: pairs.length, bounded };
  const boundOf = ({ value, bounds }: RunValue, index: 0 | 1): number => bounds?.[index] ?? value;
  if (pairs.some((pair) => pair.some((one) => boundOf(one, 1) === Infinity))) return counts;
  if (pairs.length < 2) return { ...counts, ...reported };
  const lowerInterval = clampedInterval(pairs.map(([one, other]) => [boundOf(one, 1), boundOf(other, 0)]))!;
  const upperInterval = clampedInterval(pairs.map(([one, other]) => [boundOf(one, 0), boundOf(other, 1)]))!;
  return {
    ...counts,
    value: reported!.value,
    low: lowerInterval.low ?? lowerInterval.value,
    high: upperInterval.high ?? upperInterval.value,
  };
}
