import { formatDuration, formatPercent, toPercent } from "../../base/index.ts";
import type { MeanOfRuns, ReplicationResult, ProportionOfRuns } from "../../experiments/index.ts";
import {
  formatCensoring,
  formatCoverage,
  formatTooFew,
  isBooleanMetric,
  unitOfMetric,
} from "../../scenario/index.ts";
import { formatThousands } from "./print.ts";

/**
 * Formats a number with enough decimals for two significant digits of its interval's half-width. Without an interval,
 * uses enough decimals that the fractional part is not rounded away.
 */
export function formatEstimateValue(value: number, half: number): string {
  if (half > 0) return value.toFixed(decimalPlacesFor(half));
  const fraction = Math.abs(value - Math.round(value));
  const places = Math.max(3, fraction <= 1e-9 * Math.abs(value) ? 0 : decimalPlacesFor(fraction));
  return value.toFixed(places).replace(/\.?0+$/, "");
}

/** Formats the bounds of an interval, rounded outward, with the same number of decimals as its estimate. */
export function formatIntervalBounds(
  low: number,
  high: number,
  format = (text: string): string => text,
): string {
  // Treat a relative width below 1e-12 as floating-point error.
  const half = high - low > 1e-12 * Math.abs(high) ? (high - low) / 2 : 0;
  const ends = half > 0 ? roundOutward(low, high, 10 ** -decimalPlacesFor(half)) : [low, high];
  return ends.map((end) => format(formatEstimateValue(end, half))).join(" to ");
}

/** Returns the nearest multiples of `step` that enclose an interval, ignoring floating-point error. */
function roundOutward(low: number, high: number, step: number): [low: number, high: number] {
  return [Math.floor(low / step + 1e-9) * step, Math.ceil(high / step - 1e-9) * step];
}

function decimalPlacesFor(size: number): number {
  return Math.min(12, Math.max(0, 1 - Math.floor(Math.log10(size))));
}

/**
 * Returns the table cells for a mean over `all` runs, such as `234.1 ms  229.6 to 238.5  ±1.9%`, and a note about
 * excluded data.
 */
function formatMeanCells(mean: MeanOfRuns, unit: string, all: number): readonly string[] {
  const { value, low, high, runs, tooFew, maxDifferingFraction } = mean;
  if (tooFew !== undefined) return ["–", "", "", formatTooFew(tooFew, mean.coverage)];
  const constant =
    maxDifferingFraction === undefined
      ? []
      : [
          `the same in ${formatThousands(runs)} runs; up to ${formatPercent(maxDifferingFraction)} of runs may differ`,
        ];
  const notes = [
    formatCoverage(mean.coverage),
    ...(mean.bounded === undefined ? constant : []),
    ...formatExcludedRuns(mean, all),
    ...(mean.bounded === undefined
      ? []
      : [
          `${formatThousands(mean.bounded)} of ${formatThousands(all)} runs${mean.missing > 0 ? ", with or without a value," : ""} give only a bound`,
        ]),
    formatCensoring(mean.coverage),
  ]
    .filter((note) => note !== "")
    .join("; ");
  if (value === undefined) return ["–", "", "", notes];
  if (low === undefined || high === undefined)
    return [`${formatEstimateValue(value, 0)} ${unit}`.trimEnd(), "", "", notes];
  const half = (high - low) / 2;
  // The interval can be asymmetric, for example if it is clamped to the metric's range.
  const error = Math.max(high - value, value - low);
  const relative = value === 0 || half === 0 ? "" : `±${formatPercent(error / Math.abs(value))}`;
  return [
    `${formatEstimateValue(value, half)} ${unit}`.trimEnd(),
    formatIntervalBounds(low, high),
    relative,
    notes,
  ];
}

/** Returns the table cells for a metric over `all` runs: a fraction of the runs if it is boolean, and a mean otherwise. */
export function formatMetricCells(name: string, mean: MeanOfRuns, all: number): readonly string[] {
  if (!isBooleanMetric(name) || mean.value === undefined)
    return formatMeanCells(mean, unitOfMetric(name), all);
  const passed = Math.round(mean.value * mean.runs);
  return [...formatProportionCells({ ...mean, passed }, mean.runs), formatExcludedRuns(mean, all).join("; ")];
}

/** Formats a requested precision. It is relative to the mean, except for a boolean metric. */
export function formatPrecision(precision: number, metrics: readonly string[]): string {
  const percent = `±${formatPercent(precision)}`;
  const booleans = metrics.filter(isBooleanMetric);
  if (booleans.length === 0) return percent;
  const points = percent.replace("%", precision === 0.01 ? " percentage point" : " percentage points");
  return booleans.length === metrics.length ? points : `${percent} (${points} for ${booleans.join(", ")})`;
}

/** Describes the runs that a mean excludes. Returns an empty list if there are none. */
function formatExcludedRuns({ runs, missing }: MeanOfRuns, all: number): string[] {
  const of = (count: number, what: string): string[] =>
    count === 0 ? [] : [`${formatThousands(count)} of ${formatThousands(all)} runs ${what}`];
  const excluded = [...of(missing, "gave no value"), ...of(all - runs - missing, "stopped early")];
  if (excluded.length === 0) return [];
  return [runs === 0 ? `no run gave a value: ${excluded.join(", ")}` : `left out: ${excluded.join(", ")}`];
}

/** Formats the warning about runs that exhausted a budget. */
export function formatStoppedRuns(stoppedEarly: number, all: number): string {
  return `${formatThousands(stoppedEarly)} of ${formatThousands(all)} runs stopped early and are left out, which can bias the results; raise run.limits`;
}

/** Explains, for each affected metric, why no number of runs can reach the requested precision. */
export function formatUnattainable({ unattainable = [], metrics }: ReplicationResult): string[] {
  return unattainable.map((name) => {
    const { tooFew, runs, missing, bounded } = metrics[name]!;
    if (bounded !== undefined && runs > 0) return `${name} is known only within wide bounds`;
    const zero = `is 0 in every run${missing === 0 ? "" : " that gave a value"}`;
    return `${name} ${tooFew ? "has too few successful requests" : runs === 0 ? "has no value" : zero}`;
  });
}

/**
 * Returns the table cells for the fraction of runs in which a check or claim held, such as
 * `98.5%  94.2 to 99.8%  197 of 200`.
 */
export function formatProportionCells(
  { value, low, high, passed, runs }: ProportionOfRuns,
  all: number,
): readonly string[] {
  if (value === undefined) return ["–", "", "no run could decide it"];
  const points = (proportion: number): string => String(toPercent(proportion, 1));
  // Reserve 0% and 100% for exactly no runs and all runs.
  const isRoundedAway = passed > 0 && passed < runs && ["0", "100"].includes(points(value));
  return [
    `${isRoundedAway ? (value < 0.5 ? "<0.1" : ">99.9") : points(value)}%`,
    `${roundOutward(Math.min(low!, 0.999), Math.max(high!, 0.001), 0.001).map(points).join(" to ")}%`,
    `${formatThousands(passed)} of ${formatThousands(runs)} runs${runs < all ? `; ${formatThousands(all - runs)} more could not decide it` : ""}`,
  ];
}

/** Formats rows as lines, padding each column to its widest cell. */
export function formatTable(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, cell.length);
  return rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at]!))
      .join("  ")
      .trimEnd(),
  );
}

/**
 * Returns a line that states the simulated duration of an experiment's runs, or nothing if the duration is a varied
 * parameter.
 */
export function durationLines(untilUs: number | undefined): string[] {
  return untilUs === undefined
    ? []
    : [`  covers     runs of ${formatDuration(untilUs)}, including any warm-up; longer runs can differ`];
}
