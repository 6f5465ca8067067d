import { formatPercent, pluralize } from "../../../base/index.ts";
import {
  CONFIDENCE,
  isPassingSelfCheck,
  quantitiesOf,
  unitsOf,
  type CellResult,
  type MeanDifference,
  type ProportionOfRuns,
  type ReadySweep,
  type ResultRecord,
  type SweepColumns,
  type SweepQuestion,
} from "../../../experiments/index.ts";
import { DEADLINE_ADVICE, isBooleanMetric, isPercentMetric } from "../../../scenario/index.ts";
import type { ExperimentOutcome } from "../../execution/run-experiment.ts";
import { STOP_REASON_TEXT } from "../../cancellation.ts";
import {
  durationLines,
  formatMetricCells,
  formatPrecision,
  formatProportionCells,
  formatStoppedRuns,
  formatUnattainable,
} from "../../output/format-interval.ts";
import { formatThousands, printJson, printLine } from "../../output/print.ts";
import { formatField, formatTable } from "../../output/format-table.ts";
import { EXIT, worstExitCode, type ExitCode } from "../../exit-code.ts";
import {
  displayUnitOf,
  formatEstimateValue,
  formatIntervalBounds,
  formatMetric,
  formatWallTime,
} from "../../../session/index.ts";

/** The outcome of a sweep. `wallMs` is absent when the result was merged from shards. */
type SweepOutcome = Pick<ExperimentOutcome, "code" | "ended" | "skippedFaultRuns"> &
  Partial<Pick<ExperimentOutcome, "wallMs">>;

/** Formats a sweep result as one table of means per metric, with one row per parameter combination. */
function describeSweep(
  { title, untilUs }: Pick<ReadySweep, "title" | "untilUs">,
  options: SweepQuestion,
  all: readonly CellResult[],
  { ended, wallMs }: SweepOutcome,
): string {
  const runs = all.reduce((sum, cell) => sum + cell.runs, 0);
  const stoppedEarly = all.reduce((sum, cell) => sum + cell.stoppedEarly, 0);
  const cells = all.filter((cell) => cell.runs > 0);
  const interval = `${formatPercent(options.confidence ?? CONFIDENCE)} interval`;
  const timeText = wallMs === undefined ? "" : `, in ${formatWallTime(wallMs)}`;
  const stopReason = ended === undefined ? "" : STOP_REASON_TEXT[ended];
  if (runs === 0)
    return [
      title,
      "",
      formatField("status", `stopped early: ${stopReason}, before the first run ended`),
    ].join("\n");
  const { steady, undecided, varied } = partitionByPassRate(cells);
  const hasMetrics = Object.keys(cells[0]!.metrics).length > 0;
  const baseline = options.baseline === undefined ? "" : `; difference from ${options.baseline.join("=")}`;
  return [
    title,
    "",
    formatField("runs", `${formatThousands(runs)}, ${formatRunCounts(all)}${timeText}`),
    ...durationLines(untilUs),
    ...(stoppedEarly === 0 ? [] : [formatField("incomplete", formatStoppedRuns(stoppedEarly, runs))]),
    ...describeCensoring(cells),
    ...(cells.length === all.length
      ? []
      : [
          formatField(
            "not run",
            `${pluralize(all.length - cells.length, "combination")} of ${formatThousands(all.length)}`,
          ),
        ]),
    ...(options.precision === undefined || !hasMetrics
      ? []
      : [formatField("precision", formatPrecisionStatus(options.precision, all))]),
    ...(ended === undefined ? [] : [formatField("status", `stopped early: ${stopReason}`)]),
    ...(steady.length === 0
      ? []
      : [
          formatField(
            "always",
            `${pluralize(steady.length, "check or claim", "checks and claims")} passed in every run`,
          ),
        ]),
    ...(hasMetrics
      ? []
      : [formatField("metrics", 'the scenario names none; --metric "latency mean" adds one')]),
    ...(undecided.length === 0
      ? []
      : [formatField("undecided", `no run could decide ${undecided.join("; ")}`)]),
    ...Object.keys(cells[0]!.metrics).flatMap((name) => {
      const constant = constantValue(name, cells);
      if (constant !== undefined)
        return [
          "",
          `${name}: ${formatMetric(name, constant)} in every run; ${formatDifferingBound(name, cells)}`,
        ];
      const statistic = isBooleanMetric(name) ? "fraction of runs" : "mean over the runs";
      return section(`${name}: ${statistic}, ${interval}${baseline}`, cells, (cell) =>
        formatCell(name, cell),
      );
    }),
    ...varied.flatMap((name) =>
      section(`${name.replace(/\.$/, "")}: fraction of runs in which it holds, ${interval}`, cells, (cell) =>
        formatProportionCells(passRatesOf(cell)[name]!, cell.runs),
      ),
    ),
  ].join("\n");
}

/**
 * Returns a warning for each metric whose value may be inaccurate because it excludes many requests that were still in
 * flight when the run ended.
 */
function describeCensoring(cells: readonly CellResult[]): string[] {
  return Object.keys(cells[0]!.metrics).flatMap((name) => {
    const censored = cells.map(({ metrics }) => metrics[name]!).filter(({ isCensored }) => isCensored);
    if (censored.length === 0) return [];
    const fraction = censored.reduce(
      (max, { coverage }) => Math.max(max, coverage!.inFlight / coverage!.requests),
      0,
    );
    return formatField(
      "censored",
      `"${name}" may be far off in ${pluralize(censored.length, "combination")}: it leaves out up to ${formatPercent(fraction, 1, Math.ceil)} of the requests, which were still in flight at the end. ${DEADLINE_ADVICE}.`,
    );
  });
}

/** Returns the value of a metric if it is the same in every run, across all combinations of the swept parameters. */
function constantValue(name: string, cells: readonly CellResult[]): number | undefined {
  const first = cells[0]!.metrics[name]!.value;
  const isSame = cells.every(({ metrics, runs }) => {
    const mean = metrics[name]!;
    // The caller replaces the metric's table with one line if this function returns a value. So return none if the
    // table has details that the line would lose:
    // - `coverage`: the share of requests that the metric measured.
    // - `bounded`: the number of runs with an inexact value, such as "at least 5 s".
    return (
      mean.coverage === undefined &&
      mean.bounded === undefined &&
      mean.runs === runs &&
      mean.value === first &&
      mean.maxDifferingFraction !== undefined
    );
  });
  return isSame ? first : undefined;
}

function formatDifferingBound(name: string, cells: readonly CellResult[]): string {
  const fraction = cells.reduce((max, { metrics }) => Math.max(max, metrics[name]!.maxDifferingFraction!), 0);
  return `with ${formatPercent(cells[0]!.confidence, 2)} confidence, at most ${formatPercent(fraction, 1, Math.ceil)} of further runs of a combination would differ`;
}

function section(
  heading: string,
  cells: readonly CellResult[],
  textOf: (cell: CellResult) => readonly string[],
): string[] {
  const rows = cells.map((cell) => [nameOf(cell), ...textOf(cell)]);
  return ["", heading, ...formatTable(rows).map((line) => `  ${line}`)];
}

function nameOf({ set }: CellResult): string {
  return set.length === 0 ? "unmodified" : set.map(([path, value]) => `${path}=${value}`).join("  ");
}

function formatCell(name: string, { metrics, runs, difference }: CellResult): readonly string[] {
  const cells = formatMetricCells(name, metrics[name]!, runs);
  const found = difference?.[name];
  return found === undefined ? cells : [...cells, formatDifference(name, found, runs)];
}

/**
 * Formats a difference from the baseline, such as `+15.9 ms, +10.1 to +21.7`. An interval that includes zero is
 * reported as "no clear difference".
 */
function formatDifference(
  name: string,
  { value, low, high, pairs, isCensored, bounded }: MeanDifference,
  runs: number,
): string {
  if (isCensored === true) return "difference inconclusive: too many requests are censored";
  if (bounded !== undefined && value === undefined)
    return "difference inconclusive: some runs give only a lower bound";
  if (value === undefined || pairs < 2)
    return `too few to compare: ${pluralize(pairs, "seed")} gave a value in both`;
  // A difference between percentages is in percentage points.
  const { factor: scale, suffix: unit } =
    isBooleanMetric(name) || isPercentMetric(name)
      ? { factor: 100, suffix: " points" }
      : displayUnitOf(name, Math.max(Math.abs(low ?? value), Math.abs(high ?? value)));
  if (low === undefined || high === undefined) {
    const size = `${value > 0 ? "+" : ""}${formatEstimateValue(scale * value, 0)}${unit}`;
    return `${value === 0 ? "no difference" : size} with each of ${formatThousands(pairs)} seeds`;
  }
  const signed = (number: number): string =>
    `${number > 0 ? "+" : ""}${formatEstimateValue(scale * number, (scale * (high - low)) / 2)}`;
  const ends = formatIntervalBounds(scale * low, scale * high, (text, end) => (end > 0 ? `+${text}` : text));
  const range = `${ends}${unit}${pairs < runs ? `, from ${formatThousands(pairs)} of ${formatThousands(runs)} seeds` : ""}`;
  return low <= 0 && high >= 0 ? `no clear difference: ${range}` : `${signed(value)}${unit}, ${range}`;
}

function formatRunCounts(cells: readonly CellResult[]): string {
  const counts = cells.map(({ runs }) => runs);
  const [minRuns, maxRuns] = [Math.min(...counts), Math.max(...counts)];
  if (minRuns === 0) return `up to ${maxRuns} for a combination`;
  const each = cells.length === 1 ? "" : " for each combination";
  if (maxRuns === 1) return `with the seed 1${each}`;
  return minRuns === maxRuns
    ? `with the seeds 1 to ${maxRuns}${each}`
    : `with the seeds 1 to ${minRuns}, or up to ${maxRuns}${each}`;
}

function formatPrecisionStatus(precision: number, cells: readonly CellResult[]): string {
  const target = formatPrecision(precision, Object.keys(cells[0]?.metrics ?? {}));
  const missing = cells.filter(({ isPrecise }) => isPrecise === false);
  if (missing.length === 0) return `${target} reached`;
  return `${target} not reached by ${missing.map((cell) => `${nameOf(cell)} (${formatUnattainable(cell).join(", ") || (cell.slowest ?? "no run")})`).join(", ")}`;
}

/**
 * Explains causes of the exit code that the tables do not show: an expected violation that did not occur, and runs with
 * nothing to check.
 */
export function explainExitCode(
  expected: readonly string[],
  cells: readonly Pick<CellResult, "checks" | "runs" | "vacuous">[],
): string[] {
  const missing = expected.flatMap((name) => {
    const passed = cells.reduce((sum, { checks }) => sum + (checks[name]?.passed ?? 0), 0);
    return passed === 0 ? [] : [`✗ Expected violation did not occur in ${pluralize(passed, "run")}: ${name}`];
  });
  const runs = cells.reduce((sum, cell) => sum + cell.runs, 0);
  const vacuous = cells.reduce((sum, cell) => sum + (cell.vacuous ?? 0), 0);
  return vacuous === 0
    ? missing
    : [
        ...missing,
        `? No verdict in ${formatThousands(vacuous)} of ${pluralize(runs, "run")}: no request was sent, or no check applied`,
      ];
}

function passRatesOf({ checks, claims }: CellResult): Readonly<Record<string, ProportionOfRuns>> {
  return { ...checks, ...claims };
}

/**
 * Groups the checks and claims by their results across all runs of the sweep:
 *
 * - `steady`: passed in every run.
 * - `undecided`: no run could decide them.
 * - `varied`: all others. Their pass rates are printed for each combination of parameter values.
 */
function partitionByPassRate(
  cells: readonly CellResult[],
): Readonly<Record<"steady" | "undecided" | "varied", readonly string[]>> {
  const groups: Record<"steady" | "undecided" | "varied", string[]> = {
    steady: [],
    undecided: [],
    varied: [],
  };
  for (const name of Object.keys(passRatesOf(cells[0]!))) {
    const passRates = cells.map((cell) => passRatesOf(cell)[name]!);
    const alwaysPasses = passRates.every(
      ({ passed, runs }, index) => passed === runs && runs === cells[index]!.runs,
    );
    const kind = alwaysPasses ? "steady" : passRates.every(({ runs }) => runs === 0) ? "undecided" : "varied";
    if (!isPassingSelfCheck(name, passRates)) groups[kind].push(name);
  }
  return groups;
}

/** Prints the sweep result as text or JSON, unless its rows were already printed, and returns the exit code. */
export function reportSweep(
  { title, untilUs, violations, cells, columns }: ReadySweep,
  question: SweepQuestion,
  record: ResultRecord,
  outcome: SweepOutcome,
  format: { readonly json?: boolean; readonly rows?: boolean },
): ExitCode {
  const results = cells.result();
  if (format.rows !== true && format.json === true)
    printJson({
      title,
      ...record,
      ...toJson(question, columns, results, outcome),
    });
  else if (format.rows !== true)
    printLine(describeSweep({ title, untilUs }, question, results, outcome), false);
  for (const line of explainExitCode(violations, results))
    printLine(line, format.rows === true || format.json === true);
  const isComplete = outcome.ended === undefined && results.every(({ isPrecise }) => isPrecise !== false);
  return worstExitCode(outcome.code, isComplete ? EXIT.valid : EXIT.unknown);
}

function toJson(
  { vary, baseline }: SweepQuestion,
  columns: SweepColumns,
  cells: readonly CellResult[],
  { ended, wallMs, skippedFaultRuns }: SweepOutcome,
): object {
  return {
    vary: Object.fromEntries(vary),
    ...(baseline === undefined ? {} : { baseline: Object.fromEntries([baseline]) }),
    units: unitsOf(columns),
    stoppedEarly: cells.reduce((sum, cell) => sum + cell.stoppedEarly, 0),
    skippedFaultRuns,
    cells: cells.map(({ set, ...cell }) => ({
      parameters: Object.fromEntries(set),
      quantities: quantitiesOf(columns, set),
      ...cell,
    })),
    ...(ended === undefined ? {} : { ended }),
    wallMs,
  };
}
