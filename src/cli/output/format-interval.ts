import { formatDuration, formatPercent, toPercent } from "../../base/index.ts";
import type { Estimate, MeanOfRuns, ReplicationResult, ProportionOfRuns } from "../../experiments/index.ts";
import { formatCensoring, formatCoverage, formatTooFew, isBooleanMetric } from "../../scenario/index.ts";
import { formatThousands } from "./print.ts";
import { formatField } from "./format-table.ts";
import { formatEstimateCells, formatMetric, halfWidthOf, roundOutward } from "../../session/index.ts";

/** Formats the distance from an estimate to its bounds, relative to the estimate: `±1.9%`, or `-73% +82%`. */
function formatRelativeError({ value, low, high }: Estimate): string {
  if (value === 0 || halfWidthOf(low, high) === 0) return "";
  const [below, above] = [value - low, high - value];
  const format = (distance: number): string => {
    const percent = (100 * distance) / Math.abs(value);
    return `${percent < 10 ? Number(percent.toPrecision(2)) : formatThousands(percent)}%`;
  };
  const larger = Math.max(below, above);
  return Math.abs(above - below) <= 0.05 * larger
    ? `±${format(larger)}`
    : `-${format(below)} +${format(above)}`;
}

/**
 * Returns the table cells for a mean over `totalRuns` runs, such as `234.1 ms  229.6 to 238.5  ±1.9%`, and a note about
 * excluded data.
 */
function formatMeanCells(metric: string, mean: MeanOfRuns, totalRuns: number): readonly string[] {
  const { value, low, high, runs, tooFew, maxDifferingFraction } = mean;
  if (tooFew !== undefined) return ["–", "", "", formatTooFew(tooFew, mean.coverage)];
  const constant =
    maxDifferingFraction === undefined
      ? []
      : [
          `the same in ${formatThousands(runs)} runs; up to ${formatPercent(maxDifferingFraction, 1, Math.ceil)} of further runs may differ`,
        ];
  const notes = [
    formatCoverage(mean.coverage),
    ...(mean.bounded === undefined ? constant : []),
    ...formatExcludedRuns(mean, totalRuns),
    ...(mean.bounded === undefined
      ? []
      : [
          `the true value is known only within bounds in ${formatThousands(mean.bounded)} of ${formatThousands(totalRuns)} runs`,
        ]),
    formatCensoring(mean.coverage),
  ]
    .filter((note) => note !== "")
    .join("; ");
  if (value === undefined) return ["–", "", "", notes];
  if (low === undefined || high === undefined) return [formatMetric(metric, value), "", "", notes];
  return [
    ...formatEstimateCells(metric, { value, low, high }),
    formatRelativeError({ value, low, high }),
    notes,
  ];
}

/**
 * Returns the table cells for a metric over `totalRuns` runs: a fraction of the runs if the metric is boolean, and a
 * mean otherwise.
 */
export function formatMetricCells(name: string, mean: MeanOfRuns, totalRuns: number): readonly string[] {
  if (!isBooleanMetric(name) || mean.value === undefined) return formatMeanCells(name, mean, totalRuns);
  const passed = Math.round(mean.value * mean.runs);
  return [
    ...formatProportionCells({ ...mean, passed }, mean.runs),
    formatExcludedRuns(mean, totalRuns).join("; "),
  ];
}

/**
 * Formats a requested precision, such as `±2%` of the mean. For a boolean metric, whose mean is a fraction of the runs,
 * the precision is absolute: `±2 percentage points`.
 */
export function formatPrecision(precision: number, metrics: readonly string[]): string {
  const percent = `±${formatPercent(precision)}`;
  const booleans = metrics.filter(isBooleanMetric);
  if (booleans.length === 0) return percent;
  const points = percent.replace("%", precision === 0.01 ? " percentage point" : " percentage points");
  return booleans.length === metrics.length ? points : `${percent} (${points} for ${booleans.join(", ")})`;
}

/** Describes the runs that a mean excludes. Returns an empty list if there are none. */
function formatExcludedRuns({ runs, missing }: MeanOfRuns, totalRuns: number): string[] {
  const describeCount = (count: number, reason: string): string[] =>
    count === 0 ? [] : [`${formatThousands(count)} of ${formatThousands(totalRuns)} runs that ${reason}`];
  const excluded = [
    ...describeCount(missing, "gave no value"),
    ...describeCount(totalRuns - runs - missing, "stopped early"),
  ];
  if (excluded.length === 0) return [];
  return [missing === totalRuns ? "no run gave a value" : `excludes ${excluded.join(" and ")}`];
}

/** Formats the warning about runs that stopped early because they exceeded the scenario's `run.limits`. */
export function formatStoppedRuns(stoppedEarly: number, totalRuns: number): string {
  return `${formatThousands(stoppedEarly)} of ${formatThousands(totalRuns)} runs stopped early and are left out, which can bias the results; a single run names the limit to raise`;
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
  totalRuns: number,
): readonly string[] {
  if (value === undefined) return ["–", "", "no run could decide it"];
  const points = (proportion: number): string => String(toPercent(proportion, 1));
  // Print 0% only if no run passed, and 100% only if every run passed.
  const isRoundedAway = passed > 0 && passed < runs && ["0", "100"].includes(points(value));
  return [
    `${isRoundedAway ? (value < 0.5 ? "<0.1" : ">99.9") : points(value)}%`,
    `${roundOutward(Math.min(low!, 0.999), Math.max(high!, 0.001), 0.001).map(points).join(" to ")}%`,
    `${formatThousands(passed)} of ${formatThousands(runs)} runs${runs < totalRuns ? `; ${formatThousands(totalRuns - runs)} more could not decide it` : ""}`,
  ];
}

/**
 * Returns a line that states the simulated duration of an experiment's runs, or nothing if the duration is a varied
 * parameter.
 */
export function durationLines(untilUs: number | undefined): string[] {
  return untilUs === undefined
    ? []
    : [
        formatField(
          "covers",
          `runs of ${formatDuration(untilUs)}, including any warm-up; longer runs can differ`,
        ),
      ];
}
