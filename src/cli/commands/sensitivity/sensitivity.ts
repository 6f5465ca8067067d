import { Option, type Command } from "commander";
import { formatPercent, toPercent, type InputError } from "../../../base/index.ts";
import {
  asMetricErrors,
  CONFIDENCE,
  detectedPairs,
  fixedDurationUs,
  parseCombination,
  rankFactors,
  resultRecordOf,
  Sensitivity,
  sensitivityNotes,
  withMetrics,
  type Estimate,
  type Factor,
  type SensitivityPlan,
  type SensitivityResult,
} from "../../../experiments/index.ts";
import { unitOfMetric, type Scenario } from "../../../scenario/index.ts";
import { executeRuns, type ExperimentOutcome } from "../../execution/run-experiment.ts";
import { startUp, STOP_REASON_TEXT } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import {
  addExecutorOptions,
  factorsFor,
  factorsOption,
  parseTimeLimit,
  type ExecutorFlags,
} from "../../options/experiment-options.ts";
import { jsonOption, metricOption, scenarioArgument, timeLimitOption } from "../../options/common.ts";
import { confidenceOption, integerParser } from "../../options/precision-options.ts";
import { formatThousands, printInputErrors, printJson, printLine } from "../../output/print.ts";
import { settingsOption, type Settings } from "../../options/settings.ts";
import { readSource } from "../../input/open-scenario.ts";
import type { Invoked } from "../../results/result-record.ts";
import { durationLines } from "../../output/format-interval.ts";
import { formatField, formatTable } from "../../output/format-table.ts";
import { formatEstimateCells, formatMetric, formatWallTime } from "../../../session/index.ts";
import { digestResult } from "../../results/result-digest.ts";

interface SensitivityOptions extends Invoked, ExecutorFlags {
  readonly vary: readonly Factor[];
  readonly set: Settings;
  readonly metric: readonly string[];
  readonly trajectories: number;
  readonly samples: number;
  readonly seeds: number;
  readonly confidence?: number;
  readonly timeLimit?: string;
  readonly json?: boolean;
}

export function defineSensitivity(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Rank parameters by their effect on each metric, and find interactions between them. Uses Morris screening, then Sobol indices.",
    )
    .addArgument(scenarioArgument())
    .addOption(factorsOption())
    .addOption(settingsOption())
    .addOption(metricOption())
    .option("--trajectories <n>", "Number of trajectories for Morris screening", integerParser(10_000), 50)
    .addOption(
      new Option("--samples <n>", "Number of base samples for Sobol indices; 0 skips them")
        .argParser(integerParser(1_000_000, 0))
        .default(128),
    )
    .option("--seeds <n>", "Number of runs to average at each point", integerParser(100_000), 1)
    .addOption(confidenceOption())
    .addOption(timeLimitOption())
    .addOption(jsonOption())
    .action(async (file: string, options: SensitivityOptions) => exit(await sensitivity(file, options)));
  addExecutorOptions(command);
}

async function sensitivity(name: string, options: SensitivityOptions): Promise<ExitCode> {
  const { json = false, metric, set, vary, trajectories, samples, seeds, confidence = CONFIDENCE } = options;
  const source = await startUp(() =>
    withMetrics(readSource(name, set, { varied: vary.map(({ path }) => path) }), metric),
  );
  if (!source.ok) return printInputErrors(asMetricErrors(source.error, metric), json);
  const factors = await startUp(() => factorsFor(source.value, vary));
  if (!factors.ok) return printInputErrors(asMetricErrors(factors.error, metric), json);
  const scenario = await startUp(() => parseCombination(source.value, []));
  if (!scenario.ok) return printInputErrors(asMetricErrors(scenario.error, metric), json);
  const timeLimitMs = parseTimeLimit(options.timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const metrics = metric.length > 0 ? metric : scenario.value.metrics.map(({ text }) => text);
  if (metrics.length === 0) return printInputErrors([NO_METRIC_ERROR], json);
  const plan: SensitivityPlan = {
    factors: factors.value,
    metrics,
    trajectories,
    points: samples,
    seeds,
    confidence,
  };
  const search = new Sensitivity(plan);
  const outcome = await executeRuns(search, source.value, options, { timeLimitMs: timeLimitMs.value });
  const { errors, ended, wallMs, skippedFaultRuns } = outcome;
  if (errors !== undefined) return printInputErrors(errors, json);
  const result = search.result();
  const { title } = scenario.value;
  const digest = digestResult(result, ended === undefined);
  if (json)
    printJson({
      title,
      ...resultRecordOf(source.value, options, `${seeds} for each trajectory and sample, numbered from 1`),
      digest,
      factors: plan.factors,
      confidence,
      units: { metrics: Object.fromEntries(metrics.map((one) => [one, unitOfMetric(one) || "number"])) },
      ...result,
      skippedFaultRuns,
      ...(ended === undefined ? {} : { ended }),
      wallMs,
    });
  else printLine(describeSensitivity(scenario.value, plan, result, outcome), false);
  return ended === undefined && isConclusive(result) ? EXIT.valid : EXIT.unknown;
}

function isConclusive({ stoppedEarly, metrics }: SensitivityResult): boolean {
  return (
    stoppedEarly === 0 &&
    Object.values(metrics).every(
      ({ effects, inconclusive }) =>
        inconclusive === undefined &&
        effects.every(({ verdict, decidesExclusion }) => verdict !== "inconclusive" && !decidesExclusion),
    )
  );
}

const NO_METRIC_ERROR: InputError = {
  file: "--metric",
  line: 0,
  column: 0,
  problem: "at least one metric is required; pass --metric or add `metrics` to the scenario",
  accepted: ['--metric "latency p99"'],
};

function describeSensitivity(
  scenario: Scenario,
  plan: SensitivityPlan,
  result: SensitivityResult,
  { ended, wallMs }: ExperimentOutcome,
): string {
  return [
    scenario.title,
    "",
    formatField(
      "runs",
      `${formatThousands(result.runs)} in ${formatWallTime(wallMs)}; each trajectory and sample has its own seeds`,
    ),
    ...durationLines(
      fixedDurationUs(
        scenario,
        plan.factors.map(({ path }) => path),
      ),
    ),
    ...(ended === undefined
      ? []
      : [formatField("status", `stopped early: ${STOP_REASON_TEXT[ended]}; the results are partial`)]),
    ...Object.keys(result.metrics).flatMap((metric) => describeMetric(metric, plan, result)),
  ].join("\n");
}

function describeMetric(
  metric: string,
  { factors, confidence }: SensitivityPlan,
  result: SensitivityResult,
): string[] {
  const format = (value: number): string => formatMetric(metric, value);
  const ranked = rankFactors(factors, result, metric, format);
  const effects = ranked.map(({ name, size, finding }) => [
    name,
    ...(size === undefined ? ["–", ""] : formatEstimateCells(metric, size)),
    finding,
  ]);
  const sobolRows = ranked.flatMap(({ name, effect, firstOrder, total }) =>
    firstOrder && total
      ? [
          [
            name,
            ...sobolCells(firstOrder),
            ...sobolCells(total),
            effect.verdict === "not-detected" ? "not detected" : "",
          ],
        ]
      : [],
  );
  const pairs = detectedPairs(factors, result, metric).map(({ name, index }) => [
    name,
    "",
    "",
    ...sobolCells(index),
  ]);
  const notes = sensitivityNotes(factors, result, metric, format);
  const section = (heading: string, rows: readonly (readonly string[])[]): string[] => [
    "",
    `${metric}: ${heading}, ${formatPercent(confidence)} intervals`,
    ...formatTable(rows).map((line) => `  ${line}`),
  ];
  return [
    ...section("largest change over the values of each setting (Morris screening)", effects),
    ...(sobolRows.length === 0
      ? []
      : section("share of its variance (Sobol indices)", [
          ["", "first order", "", "total"],
          ...sobolRows,
          ...pairs,
        ])),
    ...(notes.length === 0 ? [] : ["", ...notes.map((note) => `  ${note}`)]),
  ];
}

function sobolCells({ value, low, high }: Estimate): string[] {
  return [formatPercent(value, 0), `${toPercent(low, 0, Math.floor)} to ${toPercent(high, 0, Math.ceil)}%`];
}
