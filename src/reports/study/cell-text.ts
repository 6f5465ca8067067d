/** The text of a study's matrix, which the CLI, the web app and the reports share. */
import { formatList, formatNumber, formatTime, pluralize, toPercent } from "../../base/index.ts";
import {
  cellSettingsOf,
  isBinary,
  LONG_RUN_FACTOR,
  type Observation,
  type Outcome,
  type RankedOutcome,
  type SampleMean,
  type StudyColumn,
  type StudyPlan,
  type StudyResult,
} from "../../experiments/index.ts";
import { isPercentMetric } from "../../scenario/index.ts";
import { formatEstimateCells, formatMetric, halfWidthOf } from "../../session/index.ts";
import type { RunRef } from "../document.ts";

/** Returns the run of a cell that has the given index among its seeds. */
export function runOf({ plan }: StudyResult, candidate: number, scenario: number, index: number): RunRef {
  return { set: cellSettingsOf(plan, candidate, scenario), seed: String(index + 1), atUs: 0 };
}

/** Returns the mean of a criterion and its confidence interval, such as `25.1 ms` and `24.2 to 26.0`. Either can be missing. */
export function formatOutcome(column: StudyColumn, outcome: Outcome): [value: string, interval: string] {
  const { observations, estimate, isLowerBound, range, tooFew, long } = outcome;
  const count = (value: number | null): number => observations.filter((one) => one.value === value).length;
  const ofRuns = (part: number): string => `${part} of ${pluralize(observations.length, "run")}`;
  if (isBinary(column) && count(null) < observations.length)
    return [ofRuns(count(1)), count(null) === 0 ? "" : `${count(null)} unknown`];
  if (estimate === undefined)
    return ["no value", count(null) < observations.length ? `in ${ofRuns(count(null))}` : ""];
  if (estimate.value === Infinity)
    return ["unbounded", count(Infinity) < observations.length ? `in ${ofRuns(count(Infinity))}` : ""];
  if (isLowerBound) return [`at least ${formatMetric(column.metric!, estimate.value)}`, ""];
  if (range !== undefined)
    return [range.map((end) => formatMetric(column.metric!, end)).join(" to "), "bounds"];
  if (tooFew !== undefined)
    return [`about ${formatMetric(column.metric!, estimate.value)}`, "few requests per run"];
  const [value, interval] = formatMean(column.metric!, estimate);
  if (long?.differs !== true) return [value, interval];
  const later = `${formatObservation(column, { value: long.value! })} in runs of ${formatTime(long.untilUs)}`;
  return [value, interval === "" ? later : `${interval}; ${later}`];
}

/** Returns the value of a criterion in one run. */
export function formatObservation({ metric }: StudyColumn, { value, bounds, verdict }: Observation): string {
  if (metric === undefined) return { valid: "met", invalid: "missed", unknown: "unknown" }[verdict!];
  if (value === null)
    return bounds === undefined ? "no value" : `at least ${formatMetric(metric, bounds[0])}`;
  return value === Infinity ? "unbounded" : formatMetric(metric, value);
}

function formatMean(metric: string, { value, low = value, high = value }: SampleMean): [string, string] {
  return halfWidthOf(low, high) === 0
    ? [formatMetric(metric, value), ""]
    : formatEstimateCells(metric, { value, low, high });
}

/** Joins a value and its interval, as in `25.1 ms (24.2 to 26.0)`. */
export function withInterval([value, interval]: readonly [string, string]): string {
  return interval === "" ? value : `${value} (${interval})`;
}

/** Returns whether a requirement is met, such as `missed in 2 of 10 runs`. It is empty for a metric without a limit. */
export function formatStatus({ status, observations }: Outcome): string {
  const failed = observations.filter(({ verdict }) => verdict === "invalid").length;
  if (status === undefined || status === "unknown" || failed === 0 || failed === observations.length)
    return status ?? "";
  const unknown = observations.filter(({ verdict }) => verdict === "unknown").length;
  const runs = `missed in ${failed} of ${observations.length} runs${unknown === 0 ? "" : `, and unknown in ${unknown}`}`;
  return status === "missed" ? runs : `${status === "met" ? "met on average" : status}, ${runs}`;
}

/** Compares an outcome with the best one, such as `within the noise of async`. It is empty if nothing is known. */
export function formatVersusBest(column: StudyColumn, { versusBest }: RankedOutcome): string {
  if (versusBest === undefined) return "";
  const { order, difference } = versusBest;
  const name = `"${versusBest.name}"`;
  if (versusBest.isContradicted === true) return `the comparison with ${name} differs in longer runs`;
  if (order === "unknown" || order === "better") return "";
  if (order !== "worse") return `${order === "same" ? "the same as" : "within the noise of"} ${name}`;
  if (difference === undefined || isBinary(column)) return `worse than ${name}`;
  const { value, low = value, high = value } = difference;
  if (low <= 0 && high >= 0) return `worse than ${name} in every run`;
  const size = value < 0 ? { value: -value, low: -high, high: -low } : difference;
  const [amount, interval] = formatMean(column.metric!, size);
  const text = isPercentMetric(column.metric!)
    ? withInterval([amount.replace("%", " percentage points"), interval.replace("%", "")])
    : withInterval([amount, interval]);
  return `${text} ${value < 0 ? "less" : "more"} than ${name}`;
}

export function formatElasticity({ value, low = value, high = value }: SampleMean): string {
  const format = (number: number): string =>
    formatNumber(Number(number.toPrecision(Math.abs(number) < 1 ? 2 : 3)));
  return withInterval([
    format(value),
    format(low) === format(high) ? "" : `${format(low)} to ${format(high)}`,
  ]);
}

/** Names a criterion, and its quality scenario if there are several. */
export function columnLabel({ plan }: StudyResult, column: StudyColumn, text = column.label): string {
  return plan.scenarios.length === 1 ? text : `${text} in "${plan.scenarios[column.scenario]!.name}"`;
}

/** Returns the description of a quality scenario, and its settings and faults unless that covers all candidates. */
export function describeScenario({ description, variants }: StudyPlan["scenarios"][number]): string {
  const isShared = variants.length === 1;
  const durations = Array.from(new Set(variants.map(({ untilUs }) => formatTime(untilUs))));
  const details = (isShared && description !== undefined ? [] : variants).map(
    ({ candidates, set, faults, untilUs }) => {
      const conditions = [
        ...set.map((setting) => setting.join(": ")),
        ...faults,
        ...(durations.length > 1 ? [`runs of ${formatTime(untilUs)}`] : []),
      ];
      const text = conditions.length === 0 ? "No changes or faults." : `${formatList(conditions, "; ")}.`;
      return isShared ? text : `For ${formatList(candidates.map((name) => `"${name}"`))}: ${text}`;
    },
  );
  return [description ?? [], details, durations.length > 1 ? [] : `Each run lasts ${durations[0]!}.`]
    .flat()
    .join(" ");
}

/** States the number of runs and the confidence level. */
export function describeMethod({ seeds, confidence, columns, candidates }: StudyResult): string {
  const method =
    seeds === 1
      ? "Each value is from one run, so it has no confidence interval."
      : `Each value is the mean of ${seeds} runs with the same seeds for all designs, with its ${toPercent(confidence)}% confidence interval. A value without an interval was the same in every run.${candidates.length > 1 ? " Comparisons use wider intervals, because there are several; more seeds narrow them." : ""}`;
  const hasLongRuns = candidates.some(({ outcomes }) => outcomes.some(({ long }) => long !== undefined));
  const hasChecks = candidates.some(({ runs }) => runs.some(([run]) => Object.keys(run!.checks).length > 0));
  const hasCosts = columns.some(({ metric }) => /^\S*cost(?: |$)/.test(metric ?? ""));
  return [
    method,
    ...(hasLongRuns
      ? [
          `Metrics whose time span has no end were also checked in runs ${LONG_RUN_FACTOR} times as long (with one seed in five, which can miss a rare collapse)${hasChecks ? ", but the scenario's checks were not" : ""}.`,
        ]
      : []),
    ...(hasCosts ? ["Costs are per month."] : []),
  ].join(" ");
}
