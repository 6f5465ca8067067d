import { pluralize, formatPercent } from "../../../base/index.ts";
import {
  CONFIDENCE,
  isPassingSelfCheck,
  type CellResult,
  type MeanDifference,
  type ReadySweep,
  type ProportionOfRuns,
  type SweepQuestion,
} from "../../../experiments/index.ts";
import { DEADLINE_ADVICE, isBooleanMetric, unitOfMetric } from "../../../scenario/index.ts";
import type { Conducted } from "../../execution/run-experiment.ts";
import { ENDED_TEXT } from "../../cancellation.ts";
import {
  digits,
  durationLines,
  formatPrecision,
  endsText,
  metricText,
  shareText,
  stoppedEarlyText,
  table,
  unattainableText,
} from "../../output/format-interval.ts";
import { thousands } from "../../output/print.ts";

/** The outcome of a sweep. `wallMs` is absent when the result was merged from shards. */
export type SweepCourse = Pick<Conducted, "code" | "ended" | "missedFaultRuns"> &
  Partial<Pick<Conducted, "wallMs">>;

/** Formats a sweep result as one table of means per metric, with one row per parameter combination. */
export function describeSweep(
  { title, untilUs }: Pick<ReadySweep, "title" | "untilUs">,
  options: SweepQuestion,
  all: readonly CellResult[],
  { ended, wallMs }: SweepCourse,
): string {
  const runs = all.reduce((sum, cell) => sum + cell.runs, 0);
  const stoppedEarly = all.reduce((sum, cell) => sum + cell.stoppedEarly, 0);
  const cells = all.filter((cell) => cell.runs > 0);
  const interval = `${formatPercent(options.confidence ?? CONFIDENCE)} interval`;
  const timeText = wallMs === undefined ? "" : `, in ${Math.round(wallMs / 100) / 10} s`;
  const cut = ended === undefined ? "" : ENDED_TEXT[ended];
  if (runs === 0)
    return [title, "", `  status     stopped early: ${cut}, before the first run ended`].join("\n");
  const { steady, undecided, varied } = divideShares(cells);
  const hasMetrics = Object.keys(cells[0]!.metrics).length > 0;
  const baseline = options.baseline === undefined ? "" : `; difference from ${options.baseline.join("=")}`;
  return [
    title,
    "",
    `  runs       ${thousands(runs)}, ${countsText(all)}${timeText}`,
    ...durationLines(untilUs),
    ...(stoppedEarly === 0 ? [] : [`  incomplete ${stoppedEarlyText(stoppedEarly, runs)}`]),
    ...describeCensoring(cells),
    ...(cells.length === all.length
      ? []
      : [`  not run    ${pluralize(all.length - cells.length, "combination")} of ${thousands(all.length)}`]),
    ...(options.precision === undefined || !hasMetrics
      ? []
      : [`  precision  ${precisionText(options.precision, all)}`]),
    ...(ended === undefined ? [] : [`  status     stopped early: ${cut}`]),
    ...(steady.length === 0
      ? []
      : [
          `  always     ${pluralize(steady.length, "check or claim", "checks and claims")} passed in every run`,
        ]),
    ...(hasMetrics ? [] : ['  metrics    the scenario names none; --metric "latency mean" adds one']),
    ...(undecided.length === 0 ? [] : [`  undecided  no run could decide ${undecided.join("; ")}`]),
    ...Object.keys(cells[0]!.metrics).flatMap((name) => {
      const only = onlyValue(name, cells);
      if (only !== undefined)
        return [
          "",
          `${name}: ${digits(only, 0)} ${unitOfMetric(name)}`.trimEnd() +
            ` in every run; ${differingText(name, cells)}`,
        ];
      const what = isBooleanMetric(name) ? "fraction of runs" : "mean over the runs";
      return section(`${name}: ${what}, ${interval}${baseline}`, cells, (cell) => cellText(name, cell));
    }),
    ...varied.flatMap((name) =>
      section(`${name.replace(/\.$/, "")}: fraction of runs in which it holds, ${interval}`, cells, (cell) =>
        shareText(sharesOf(cell)[name]!, cell.runs),
      ),
    ),
  ].join("\n");
}

/** Returns a warning for each metric that omits many requests because they were still in flight. */
function describeCensoring(cells: readonly CellResult[]): string[] {
  return Object.keys(cells[0]!.metrics).flatMap((name) => {
    const censored = cells.map(({ metrics }) => metrics[name]!).filter(({ isCensored }) => isCensored);
    if (censored.length === 0) return [];
    const fraction = censored.reduce(
      (max, { coverage }) => Math.max(max, coverage!.inFlight / coverage!.requests),
      0,
    );
    return `  censored   "${name}" may be far off in ${pluralize(censored.length, "combination")}: it leaves out up to ${formatPercent(fraction)} of the requests, which were still in flight at the end. ${DEADLINE_ADVICE}.`;
  });
}

/** Returns the value of a metric if it is the same in every run of every combination. */
function onlyValue(name: string, cells: readonly CellResult[]): number | undefined {
  const first = cells[0]!.metrics[name]!.value;
  const isSame = cells.every(({ metrics, runs }) => {
    const mean = metrics[name]!;
    // Coverage and bounds can only be shown with one row per combination.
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

function differingText(name: string, cells: readonly CellResult[]): string {
  const fraction = cells.reduce((max, { metrics }) => Math.max(max, metrics[name]!.maxDifferingFraction!), 0);
  return `up to ${formatPercent(fraction)} of a combination's runs may differ`;
}

function section(
  heading: string,
  cells: readonly CellResult[],
  textOf: (cell: CellResult) => readonly string[],
): string[] {
  const rows = cells.map((cell) => [nameOf(cell), ...textOf(cell)]);
  return ["", heading, ...table(rows).map((line) => `  ${line}`)];
}

function nameOf({ set }: CellResult): string {
  return set.length === 0 ? "unmodified" : set.map(([path, value]) => `${path}=${value}`).join("  ");
}

function cellText(name: string, { metrics, runs, difference }: CellResult): readonly string[] {
  const cells = metricText(name, metrics[name]!, runs);
  const found = difference?.[name];
  return found === undefined ? cells : [...cells, differenceText(name, found, runs)];
}

/**
 * Formats a difference from the baseline, such as `+15.9 ms, +10.1 to +21.7`. An interval that includes zero is
 * reported as "no clear difference".
 */
function differenceText(
  name: string,
  { value, low, high, pairs, isCensored, bounded }: MeanDifference,
  runs: number,
): string {
  if (isCensored === true) return "difference inconclusive: too many requests are censored";
  if (bounded !== undefined && value === undefined)
    return "difference inconclusive: some runs give only a lower bound";
  if (value === undefined || pairs < 2)
    return `too few to compare: ${pluralize(pairs, "seed")} gave a value in both`;
  if (low === undefined || high === undefined) {
    const size = `${value > 0 ? "+" : ""}${digits(value, 0)} ${unitOfMetric(name)}`.trimEnd();
    return `${value === 0 ? "no difference" : size} with each of ${thousands(pairs)} seeds`;
  }
  const [scale, unit] = isBooleanMetric(name) ? [100, " points"] : [1, ` ${unitOfMetric(name)}`.trimEnd()];
  const signed = (number: number): string =>
    `${number > 0 ? "+" : ""}${digits(scale * number, (scale * (high - low)) / 2)}`;
  const ends = endsText(scale * low, scale * high, (end) => (Number(end) > 0 ? `+${end}` : end));
  const range = `${ends}${unit}${pairs < runs ? `, from ${pairs} of ${runs} seeds` : ""}`;
  return low <= 0 && high >= 0 ? `no clear difference: ${range}` : `${signed(value)}${unit}, ${range}`;
}

function countsText(cells: readonly CellResult[]): string {
  const counts = cells.map(({ runs }) => runs);
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  if (least === 0) return `up to ${most} for a combination`;
  const each = cells.length === 1 ? "" : " for each combination";
  if (most === 1) return `with the seed 1${each}`;
  return least === most
    ? `with the seeds 1 to ${most}${each}`
    : `with the seeds 1 to ${least}, or up to ${most}${each}`;
}

function precisionText(precision: number, cells: readonly CellResult[]): string {
  const wanted = formatPrecision(precision, Object.keys(cells[0]?.metrics ?? {}));
  const missing = cells.filter(({ isPrecise }) => isPrecise === false);
  if (missing.length === 0) return `${wanted} reached`;
  return `${wanted} not reached by ${missing.map((cell) => `${nameOf(cell)} (${unattainableText(cell).join(", ") || (cell.slowest ?? "no run")})`).join(", ")}`;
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
        `? No verdict in ${thousands(vacuous)} of ${pluralize(runs, "run")}: no request was sent, or no check applied`,
      ];
}

function sharesOf({ checks, claims }: CellResult): Readonly<Record<string, ProportionOfRuns>> {
  return { ...checks, ...claims };
}

/**
 * Partitions checks and claims into those that pass in every run, those that no run can decide, and those that are
 * reported per combination.
 */
function divideShares(
  cells: readonly CellResult[],
): Readonly<Record<"steady" | "undecided" | "varied", readonly string[]>> {
  const groups: Record<"steady" | "undecided" | "varied", string[]> = {
    steady: [],
    undecided: [],
    varied: [],
  };
  for (const name of Object.keys(sharesOf(cells[0]!))) {
    const shares = cells.map((cell) => sharesOf(cell)[name]!);
    const isSteady = shares.every(
      ({ passed, runs }, index) => passed === runs && runs === cells[index]!.runs,
    );
    const kind = isSteady ? "steady" : shares.every(({ runs }) => runs === 0) ? "undecided" : "varied";
    if (!isPassingSelfCheck(name, shares)) groups[kind].push(name);
  }
  return groups;
}
