import { ascending } from "d3";
import {
  observedValue,
  type CellSummary,
  type PreparedSweep,
  type SweepColumns,
  type SweepRow,
  type TooFew,
} from "../../../experiments/index.ts";
import { formatCensoring, formatCoverage, formatTooFew, type Coverage } from "../../../metrics/index.ts";
import { formatTime, toPercent } from "../../../base/index.ts";
import { formatInteger } from "../../shared/format/time.ts";

/** A result column: a metric, or the fraction of runs in which a check or claim holds. */
export type Measure = SweepColumns["results"][number];

/**
 * Estimate of a measure for one parameter combination. `value` is absent if no run produced a value. `low` and `high`
 * are absent if only one run did.
 */
export interface CellEstimate {
  readonly value?: number;
  readonly low?: number;
  readonly high?: number;
  /** Number of runs in the estimate. The other runs had no value or were inconclusive. */
  readonly runs?: number;
  readonly tooFew?: TooFew;
  readonly coverage?: Coverage;
  /** Number of runs that finished but produced no value for the metric. */
  readonly missing?: number;
  /**
   * Upper confidence bound on the fraction of runs that would produce a different value. Set only if all runs produced
   * the same value.
   */
  readonly maxDifferingFraction?: number;
}

const GROUPS = { metric: "metrics", check: "checks", claim: "claims" } as const;

export function getCellEstimate(summary: CellSummary, { kind, name }: Measure): CellEstimate {
  return summary[GROUPS[kind]][name] ?? {};
}

/** Returns whether the mean omits some runs because they produced no value. */
export function isPartial(summary: CellSummary, measure: Measure): boolean {
  const { value, runs = 0 } = getCellEstimate(summary, measure);
  return value !== undefined && runs < summary.runs;
}

/**
 * Returns a sort key for finding the worst combination of parameter values, where higher is worse. The first element is
 * the fraction of runs that produced no value, because a missing value counts as worse than any value (see
 * `worstFirst`). The second element breaks ties by the mean.
 */
function badnessOf(summary: CellSummary, measure: Measure): readonly [without: number, mean: number] {
  const { value, runs = 0, tooFew } = getCellEstimate(summary, measure);
  if (summary.runs === 0 || tooFew !== undefined) return [-1, 0];
  const sign = isMoreBetter(measure) ? -1 : 1;
  return [measure.kind === "metric" ? 1 - runs / summary.runs : 0, sign * (value ?? -Infinity)];
}

/** Returns the index of the worst combination. */
export function worstCell(summaries: readonly CellSummary[], measure: Measure): number {
  const badness = summaries.map((summary) => badnessOf(summary, measure));
  return badness.reduce(
    (worst, [missingFraction, mean], index) =>
      missingFraction > badness[worst]![0] ||
      (missingFraction === badness[worst]![0] && mean > badness[worst]![1])
        ? index
        : worst,
    0,
  );
}

/** Metrics for which higher values are better. */
const MORE_IS_BETTER =
  /^(goodput|throughput|availability|recovered|fresh-reads|hit-ratio|cache-hits|requests-served|messages-processed|network-delivered|error-budget|(operations|reads|writes|cas)(-ok)?)( of | from | to | number |$)/;

export function isMoreBetter({ kind, name }: Measure): boolean {
  return kind !== "metric" || MORE_IS_BETTER.test(name);
}

/**
 * Sorts runs from worst to best. A missing value ranks worst, since it means, for example, that no leader was elected
 * or no response arrived.
 */
export function worstFirst(rows: readonly SweepRow[], measure: Measure): SweepRow[] {
  const sign = isMoreBetter(measure) ? 1 : -1;
  const badness = (row: SweepRow): number => {
    const value = observedValue(row, measure);
    return value === null ? -Infinity : sign * value;
  };
  return rows.toSorted((a, b) => ascending(badness(a), badness(b)) || a.index - b.index);
}

/**
 * Minimum number of runs needed to estimate a metric's 90th percentile across runs (or its 10th, if higher values are
 * better).
 */
const MIN_RUNS_FOR_DECILE = 10;

/**
 * Returns the boundary of the worst decile: at most 10% of the finished runs have a worse value. Returns undefined if
 * there are too few runs or the measure is not a metric.
 */
export function worstDecile(all: readonly SweepRow[], measure: Measure): number | undefined {
  const rows = all.filter(({ exceededLimit }) => exceededLimit === undefined);
  if (measure.kind !== "metric" || rows.length < MIN_RUNS_FOR_DECILE) return undefined;
  const row = worstFirst(rows, measure)[Math.floor(rows.length / 10)]!;
  return observedValue(row, measure) ?? undefined;
}

type Units = PreparedSweep["units"];

/** Returns whether the measure is a proportion of runs. */
export function isProportionMeasure({ kind, name }: Measure, units: Units): boolean {
  return kind !== "metric" || units[name] === "1 or 0";
}

/** Formats the measure as a heading, including its unit. */
export function measureTitle(measure: Measure, units: Units): string {
  const { kind, name } = measure;
  if (kind === "check") return `${name}: runs in which it holds, %`;
  if (kind === "claim") return `“${name.replace(/\.$/, "")}”: runs that meet its condition, %`;
  if (isProportionMeasure(measure, units)) return `${name}: fraction of runs, %`;
  const unit = units[name] ?? "";
  return `${name}: mean of runs${unit === "" ? "" : `, ${unit}`}`;
}

/** Formats a value compactly and without its unit: `189`, `1.25`, `12,400`. */
export function formatMeasureNumber(value: number, measure: Measure, units: Units): string {
  if (isProportionMeasure(measure, units)) {
    // Show 100 only if it is exactly all runs, and 0 only if it is no runs.
    if (value >= 0.995 && value < 1) return ">99";
    return value > 0 && value < 0.005 ? "<1" : String(toPercent(value, 0));
  }
  return Math.abs(value) >= 100 ? formatInteger(value) : String(Number(value.toPrecision(3)));
}

export function formatMeasureValue(value: number, measure: Measure, units: Units): string {
  if (value < 0) return `−${formatMeasureValue(-value, measure, units)}`;
  if (isProportionMeasure(measure, units)) return `${formatMeasureNumber(value, measure, units)}%`;
  const unit = units[measure.name] ?? "";
  if (unit === "ms" && value !== 0) return formatTime(value * 1_000);
  return `${formatMeasureNumber(value, measure, units)} ${unit}`.trim();
}

/**
 * Formats a combination's estimate and confidence interval as a sentence without a final period.
 *
 * @param totalRuns - Number of completed runs of the combination.
 */
export function formatCellEstimate(
  estimate: CellEstimate,
  measure: Measure,
  units: Units,
  totalRuns: number,
): string {
  const { value, low, high, runs = 0, tooFew } = estimate;
  if (tooFew !== undefined) return formatTooFew(tooFew, estimate.coverage);
  if (totalRuns === 0) return "no run yet";
  const verb = measure.kind === "metric" ? "had a value" : "were conclusive";
  const stoppedEarly = totalRuns - runs - (estimate.missing ?? totalRuns - runs);
  const stopped =
    stoppedEarly === 0
      ? ""
      : `; ${formatInteger(stoppedEarly)} stopped early (raise run.limits, or reduce the load)`;
  const coverage = formatCoverage(estimate.coverage);
  const coverageNote = coverage === "" ? "" : `; ${coverage}`;
  if (value === undefined) return `none of ${formatInteger(totalRuns)} runs ${verb}${coverageNote}${stopped}`;
  const partialNote =
    runs < totalRuns ? `; only ${formatInteger(runs)} of ${formatInteger(totalRuns)} runs ${verb}` : "";
  const censoring = formatCensoring(estimate.coverage);
  const constant =
    estimate.maxDifferingFraction === undefined
      ? ""
      : ` in ${formatInteger(runs)} runs; up to ${toPercent(estimate.maxDifferingFraction, 0, Math.ceil)}% of further runs may differ`;
  return `${formatWithInterval({ value, low, high }, measure, units)}${constant}${coverageNote}${partialNote}${stopped}${censoring === "" ? "" : `; ${censoring}`}`;
}

function formatWithInterval(
  { value, low, high }: { value: number; low: number | undefined; high: number | undefined },
  measure: Measure,
  units: Units,
): string {
  const formatted = formatMeasureValue(value, measure, units);
  if (low === undefined || high === undefined) return formatted;
  // With few runs, the lower bound can be negative, but a duration cannot.
  const lowerBound = units[measure.name] === "ms" ? Math.max(0, low) : low;
  if (lowerBound === high) return formatted;
  const [from, to] = formatEnds(lowerBound, high, measure, units);
  return `${formatted}, between ${from} and ${to}`;
}

/**
 * Formats the bounds of an interval like `formatMeasureValue`, rounding the lower bound down and the upper bound up.
 */
export function formatEnds(low: number, high: number, measure: Measure, units: Units): [string, string] {
  // The 1e-9 tolerance below keeps floating-point error from moving an already round bound by a whole step.
  const format = (end: number, round: (steps: number) => number): string => {
    const step = resolutionOf(Math.abs(end), measure, units);
    return formatMeasureValue(end === 0 ? 0 : round(end / step) * step, measure, units);
  };
  return [format(low, (steps) => Math.floor(steps + 1e-9)), format(high, (steps) => Math.ceil(steps - 1e-9))];
}

/**
 * Returns the place value of the last digit that `formatMeasureValue` shows for a positive number, such as 0.01 for
 * 1.25.
 */
function resolutionOf(value: number, measure: Measure, units: Units): number {
  if (isProportionMeasure(measure, units)) return 0.01;
  const thirdDigit = (size: number): number => Math.min(1, 10 ** (Math.floor(Math.log10(size)) - 2));
  if (units[measure.name] !== "ms") return thirdDigit(value);
  if (value >= 0.001 && value < 1) return 0.001;
  const unitMs = value < 1_000 ? 1 : value < 1e7 ? 1_000 : 60_000;
  return unitMs * thirdDigit(value / unitMs);
}

export function axisTitle(name: string, isLogarithmic: boolean): string {
  return isLogarithmic ? `${name} (log scale)` : name;
}

/** Shortens each path to its last segment, unless that would be ambiguous. */
export function shortPaths(paths: readonly string[]): string[] {
  const short = paths.map((path) => path.slice(path.lastIndexOf(".") + 1));
  return short.map((name, index) =>
    short.filter((other) => other === name).length > 1 ? paths[index]! : name,
  );
}

/** Rounds long decimals to four significant digits: `0.165517241379` becomes `0.1655`. */
export function shortValue(value: string): string {
  return value.replace(/\d+\.\d{4,}/g, (number) => String(Number(Number(number).toPrecision(4))));
}

/** Formats a combination, such as `loss 0.1, heartbeat 50ms`. */
export function formatCombination(set: readonly (readonly [path: string, value: string])[]): string {
  const names = shortPaths(set.map(([path]) => path));
  return set.map(([, value], index) => `${names[index]!} ${shortValue(value)}`).join(", ");
}
