import {
  isBooleanMetric,
  isCensored,
  isSelfCheck,
  maxOfMetric,
  type Coverage,
} from "../../scenario/index.ts";
import type { SweepColumns } from "./sweep-table.ts";
import type { SweepRow } from "./sweep.ts";
import { halfWidth, type Estimate } from "../statistics/estimate.ts";
import {
  addToTally,
  clampInterval,
  createTally,
  relativeError,
  sampleMean,
  type SampleMean,
  type Tally,
} from "../statistics/sample-mean.ts";
import { minSampleSize, proportionInterval } from "../statistics/confidence-intervals.ts";

/** The aggregated results of runs that differ only in their seeds. */
export interface Cell {
  runs: number;
  /** Number of runs that reached a limit before their end. */
  stoppedEarly: number;
  /** Number of finished runs without a verdict, because they sent no request or no check applied. */
  vacuous: number;
  /** The values from finished runs, by metric. */
  readonly metrics: ReadonlyMap<string, Tally>;
  /**
   * For each latency or availability metric, the counts of the requests that it is based on, summed over finished runs.
   * Other metrics have no entry.
   */
  readonly coverage: Map<string, Coverage>;
  /**
   * For each metric, the number of runs in which its value is censored (known only within bounds), and the total width
   * of those bounds.
   */
  readonly bounded: Map<string, { readonly runs: number; readonly width: number }>;
  /** Pass counts by check and by claim. */
  readonly checks: ReadonlyMap<string, PassCount>;
  readonly claims: ReadonlyMap<string, PassCount>;
}

/** The number of runs in which a check or claim was `valid`, out of those that decided it. */
interface PassCount {
  passed: number;
  runs: number;
}

/** The mean of a metric over runs. */
export interface MeanOfRuns extends Partial<SampleMean> {
  /** Number of runs in the mean: those that finished and gave a value. */
  readonly runs: number;
  /** Number of runs that finished but gave no value. */
  readonly missing: number;
  /**
   * Number of runs in which the metric's exact value is unknown and only bounds are known, such as "at least 5 s" for
   * an event that had not occurred by the end. Absent if there are none.
   *
   * Some metrics report a provisional value along with the bounds, and the mean treats that value as exact. A run that
   * reports only bounds is left out of the mean and also counts toward `missing`.
   */
  readonly bounded?: number;
  /**
   * For a latency or availability metric, these request counts, summed over finished runs:
   *
   * - All requests.
   * - The requests that the metric includes, such as only the successful ones.
   * - The requests that were still in flight at the end.
   */
  readonly coverage?: Coverage;
  /**
   * Set if the runs ended with many of the requests that the metric measures still in flight, so that the mean may be
   * badly biased.
   */
  readonly isCensored?: true;
  /**
   * Set if the metric is a latency quantile and the runs have too few requests to estimate it. There is then no value
   * or interval.
   */
  readonly tooFew?: TooFew;
}

/** The fraction of runs in which a check or claim passed (had the verdict `valid`). */
export interface ProportionOfRuns extends Partial<Estimate> {
  readonly passed: number;
  /** Number of runs whose verdict was neither `unknown` nor `inapplicable`. */
  readonly runs: number;
}

export interface CellSummary {
  /** Total number of runs, including those that stopped early. */
  readonly runs: number;
  /**
   * Number of runs that reached a limit before their end. Such a run is excluded from all statistics, except that it
   * counts as a failure of any check that it violated.
   */
  readonly stoppedEarly: number;
  /**
   * Number of finished runs without a verdict, because they sent no request or no check applied. Absent if there are
   * none.
   */
  readonly vacuous?: number;
  readonly metrics: Readonly<Record<string, MeanOfRuns>>;
  readonly checks: Readonly<Record<string, ProportionOfRuns>>;
  readonly claims: Readonly<Record<string, ProportionOfRuns>>;
}

export function createCell(results: SweepColumns["results"]): Cell {
  const namesOf = (kind: string): string[] =>
    results.filter((column) => column.kind === kind).map(({ name }) => name);
  const passed = (kind: string): ReadonlyMap<string, PassCount> =>
    new Map(namesOf(kind).map((name) => [name, { passed: 0, runs: 0 }]));
  const metrics = namesOf("metric");
  return {
    runs: 0,
    stoppedEarly: 0,
    vacuous: 0,
    metrics: new Map(metrics.map((name) => [name, createTally()])),
    coverage: new Map(),
    bounded: new Map(),
    checks: passed("check"),
    claims: passed("claim"),
  };
}

export function addRow(cell: Cell, row: SweepRow): void {
  cell.runs++;
  if (row.exceededLimit !== undefined) cell.stoppedEarly++;
  else if (
    row.verdict === "unknown" &&
    ![row.verdicts, row.claims].some((all) => Object.values(all).includes("unknown"))
  )
    cell.vacuous++;
  for (const [name, tally] of cell.metrics) {
    const value = observedValue(row, { kind: "metric", name });
    if (value !== null) addToTally(tally, value);
    const bounds = observedBounds(row, name);
    if (bounds !== undefined) {
      const { runs = 0, width = 0 } = cell.bounded.get(name) ?? {};
      cell.bounded.set(name, { runs: runs + 1, width: width + bounds[1] - bounds[0] });
    }
    const coverage = row.exceededLimit === undefined ? row.coverage?.[name] : undefined;
    if (coverage !== undefined) cell.coverage.set(name, sumCoverage(coverage, cell.coverage.get(name)));
  }
  for (const [name, passed] of cell.checks) addVerdict(passed, observedValue(row, { kind: "check", name }));
  for (const [name, passed] of cell.claims) addVerdict(passed, observedValue(row, { kind: "claim", name }));
}

/**
 * Returns a run's contribution to the statistics: a metric's value, or 1 for a valid check or claim and 0 for an
 * invalid one.
 *
 * @returns Null if the run gave no value or stopped early. A check that was violated before the run stopped is still 0.
 */
export function observedValue(row: SweepRow, { kind, name }: SweepColumns["results"][number]): number | null {
  if (row.exceededLimit !== undefined) return kind === "check" && row.verdicts[name] === "invalid" ? 0 : null;
  if (kind === "metric") return row.metrics[name] ?? null;
  const verdict = (kind === "check" ? row.verdicts : row.claims)[name];
  return verdict === "valid" ? 1 : verdict === "invalid" ? 0 : null;
}

/**
 * Returns the lower and upper bound of a metric that a run could not measure exactly. For example, the time until an
 * event that never occurred has only a lower bound.
 *
 * Returns undefined in these cases:
 *
 * - The value is exact.
 * - The run stopped early.
 * - The metric is a latency or availability. `isCensored` handles the uncertainty of those metrics, which comes from
 *   requests still in flight at the end of the run.
 */
export function observedBounds(
  row: SweepRow,
  name: string,
): readonly [low: number, high: number] | undefined {
  const bounds = row.metricBounds?.[name];
  if (bounds === undefined || row.coverage?.[name] !== undefined || row.exceededLimit !== undefined)
    return undefined;
  // A row that was read from JSON has null for Infinity.
  return [bounds[0], Number.isFinite(bounds[1]) ? bounds[1] : Infinity];
}

/**
 * Returns whether a check tests the simulator itself, as opposed to the simulated system, and passed in every run.
 * Reports omit such a check unless it fails.
 */
export function isPassingSelfCheck(name: string, proportions: readonly ProportionOfRuns[]): boolean {
  return isSelfCheck(name) && proportions.every(({ passed, runs }) => passed === runs);
}

/** Adds a run's request counts for a metric to the totals of earlier runs, if there are any. */
export function sumCoverage(a: Coverage, b: Coverage | undefined): Coverage {
  return b === undefined
    ? a
    : {
        requests: a.requests + b.requests,
        covered: a.covered + b.covered,
        inFlight: a.inFlight + b.inFlight,
        ...((a.overdue ?? b.overdue) !== undefined && { overdue: (a.overdue ?? 0) + (b.overdue ?? 0) }),
      };
}

function addVerdict(passed: PassCount, value: number | null): void {
  if (value === null) return;
  passed.passed += value;
  passed.runs++;
}

/**
 * Returns the actual and required request counts if the metric is a latency quantile and the runs have too few requests
 * to estimate it. Otherwise returns undefined.
 */
export function tooFewIn(
  { metrics, coverage }: Cell,
  metric: string,
  confidence: number,
): TooFew | undefined {
  const [covered, runs] = [coverage.get(metric)?.covered, metrics.get(metric)!.count];
  return covered === undefined || runs === 0
    ? undefined
    : tooFewFor(metric, confidence, Math.round(covered / runs));
}

export function summarizeCell(cell: Cell, confidence: number): CellSummary {
  const { runs, stoppedEarly, vacuous, metrics, checks, claims } = cell;
  const proportions = (all: ReadonlyMap<string, PassCount>): Record<string, ProportionOfRuns> =>
    Object.fromEntries(
      Array.from(all, ([name, { passed, runs: of }]) => [
        name,
        { passed, runs: of, ...proportionInterval(passed, of, confidence) },
      ]),
    );
  return {
    runs,
    stoppedEarly,
    ...(vacuous > 0 && { vacuous }),
    metrics: Object.fromEntries(
      Array.from(metrics.keys(), (name) => [name, meanOfRuns(cell, name, confidence)]),
    ),
    checks: proportions(checks),
    claims: proportions(claims),
  };
}

function meanOfRuns(cell: Cell, metric: string, confidence: number): MeanOfRuns {
  const tally = cell.metrics.get(metric)!;
  const coverage = cell.coverage.get(metric);
  const missing = cell.runs - cell.stoppedEarly - tally.count;
  const counts = {
    runs: tally.count,
    missing,
    ...(cell.bounded.has(metric) && { bounded: cell.bounded.get(metric)!.runs }),
    ...(coverage && { coverage }),
    ...(isCensored(coverage) && { isCensored: true as const }),
  };
  const tooFew = tooFewIn(cell, metric, confidence);
  if (tooFew !== undefined) return { ...counts, tooFew };
  return {
    ...counts,
    ...(isBooleanMetric(metric)
      ? proportion(tally, confidence)
      : clampInterval(sampleMean(tally, confidence), 0, maxOfMetric(metric))),
  };
}

/** Returns the mean of a boolean metric, with an interval that has a nonzero width even if all runs agree. */
function proportion({ count, mean }: Tally, confidence: number): Estimate | undefined {
  return proportionInterval(Math.round(mean * count), count, confidence);
}

/**
 * Returns how far a metric's mean could be off, relative to the mean, because some runs measured the metric only as a
 * range, such as "between 2 s and 5 s". More runs do not reduce this error.
 */
export function biasOfMean({ metrics, bounded }: Cell, metric: string): number {
  const { count, mean } = metrics.get(metric)!;
  const width = bounded.get(metric)?.width ?? 0;
  return width === 0 ? 0 : width / (count * Math.abs(mean));
}

/** Returns the sampling error of a metric's mean: relative to the mean, or absolute for a boolean metric. Infinity if it is unknown. */
export function errorOfMean({ metrics }: Cell, metric: string, confidence: number): number {
  const tally = metrics.get(metric)!;
  if (!isBooleanMetric(metric)) return relativeError(tally, confidence);
  return tally.count === 0 ? Infinity : halfWidth(proportion(tally, confidence)!);
}

const PERCENTILE = /^(?:(?:\w+-)?latency|staleness\S*) p([\d.]+)(?= |$)/;

/**
 * Explains why a latency percentile cannot be estimated. `operations` is the mean number of successful requests per
 * run, and `required` is the number per run that the percentile needs.
 */
export interface TooFew {
  readonly operations: number;
  readonly required: number;
}

/**
 * Returns the actual and required operation counts if the runs have too few operations to estimate a latency
 * percentile, or else undefined.
 *
 * For example, a run with 100 operations usually contains nothing as slow as the true p99.9, so it reports too low a
 * value. Averaging many such runs narrows the confidence interval, but the mean is still too low.
 *
 * @param operations - The mean number of operations that the metric covers per run.
 */
export function tooFewFor(metric: string, confidence: number, operations: number): TooFew | undefined {
  const percent = PERCENTILE.exec(metric)?.[1];
  if (percent === undefined) return undefined;
  const required = minSampleSize(Number(percent) / 100, confidence);
  return operations < required ? { operations, required: required } : undefined;
}
