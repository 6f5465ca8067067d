import { Option, type Command } from "commander";
import { formatPercent } from "../../base/index.ts";
import {
  Optimizer,
  COUNTING_NOTE,
  formatOptimizeResult,
  formatCostNote,
  formatPassCount,
  MAX_EXPERIMENT_RUNS,
  planOptimization,
  parseSearchCondition,
  RESERVED_BY_CONDITION,
  resultRecordOf,
  settingText,
  type OptimizeResult,
  type OptimizationQuestion,
  type EvaluatedSetting,
  type Variations,
} from "../../experiments/index.ts";
import { unitOfMetric } from "../../scenario/index.ts";
import { executeRuns, type ExperimentOutcome } from "../execution/run-experiment.ts";
import { startUp, STOP_REASON_TEXT } from "../cancellation.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { addExecutorOptions, parseTimeLimit, type ExecutorFlags } from "../options/experiment-options.ts";
import { confidenceOption, parseProbabilityFlag, integerParser } from "../options/precision-options.ts";
import { printInputErrors, printJson, printLine, formatThousands } from "../output/print.ts";
import { parseVariation, settingsOption } from "../options/settings.ts";
import { readSource } from "../input/open-scenario.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../options/common.ts";
import type { Invoked } from "../results/result-record.ts";
import { formatTable, formatField } from "../output/format-table.ts";
import { formatWallTime } from "../../session/index.ts";
import { digestResult } from "../results/result-digest.ts";

interface OptimizeFlags extends OptimizationQuestion, Invoked, ExecutorFlags {
  readonly timeLimit?: string;
  readonly json?: boolean;
}

export function defineOptimize(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Find the lowest-cost combination of parameter values that meets a constraint in a given fraction of runs.",
    )
    .addArgument(scenarioArgument())
    .addOption(
      new Option(
        "--vary <name=a,b,c>",
        "Parameter or scenario path and its candidate values: a list or linear(1..9, 9); repeatable",
      )
        .argParser<Variations>((text, before) => [...(before ?? []), parseVariation(text)])
        .makeOptionMandatory(),
    )
    .requiredOption(
      "--constraint <condition>",
      'Claim expression, such as "metric(latency p99) < 50ms", or a boolean metric',
    )
    .requiredOption(
      "--minimize <formula>",
      'Cost to minimize: a formula of varied parameters, such as "3*replicas + cores", or a metric',
    )
    .addOption(settingsOption())
    .addOption(
      new Option("--probability <percent>", "Fraction of runs that must meet the constraint")
        .argParser(parseProbabilityFlag)
        .default(0.95, "95%"),
    )
    .addOption(confidenceOption())
    .option(
      "--max-runs <n>",
      "Maximum number of runs per combination",
      integerParser(MAX_EXPERIMENT_RUNS),
      1_000,
    )
    .addOption(timeLimitOption())
    .addOption(jsonOption())
    .action(async (file: string, options: OptimizeFlags) => exit(await runOptimize(file, options)));
  addExecutorOptions(command);
}

async function runOptimize(name: string, options: OptimizeFlags): Promise<ExitCode> {
  const { json = false, set } = options;
  const loaded = await startUp(() =>
    readSource(name, set, {
      varied: options.vary.map(([path]) => path),
      reserved: RESERVED_BY_CONDITION,
    }),
  );
  if (!loaded.ok) return printInputErrors(loaded.error, json);
  const timeLimitMs = parseTimeLimit(options.timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const deadlineMs = timeLimitMs.value && performance.now() + timeLimitMs.value;
  const planned = await startUp(() => planOptimization(loaded.value, options), deadlineMs);
  if (!planned.ok) return printInputErrors(planned.error, json);
  const { plan, source, title } = planned.value;
  const search = new Optimizer(plan);
  const outcome = await executeRuns(search, source, options, {
    timeLimitMs: deadlineMs && Math.max(0, deadlineMs - performance.now()),
  });
  if (outcome.errors !== undefined) return printInputErrors(outcome.errors, json);
  const result = search.result();
  const { ended, wallMs, skippedFaultRuns } = outcome;
  const digest = digestResult(toJson(options, result), ended === undefined);
  if (json)
    printJson({
      title,
      ...resultRecordOf(loaded.value, options, "1 to the number of runs of each combination"),
      digest,
      ...toJson(options, result),
      skippedFaultRuns,
      ...(ended === undefined ? {} : { ended }),
      wallMs,
    });
  else
    printLine(
      describe(
        title,
        options,
        result,
        outcome,
        plan.cost.kind === "metric" ? unitOfMetric(plan.cost.metric) : "",
      ),
      false,
    );
  return { found: EXIT.valid, none: EXIT.invalid, inconclusive: EXIT.unknown }[result.kind];
}

function toJson(
  { constraint, minimize, probability }: OptimizeFlags,
  { kind, best, tried, runs, contenders, untilUs, extendedToUs }: OptimizeResult,
): object {
  const settingToJson = ({ set, ...rest }: EvaluatedSetting): object => ({
    parameters: Object.fromEntries(set),
    ...rest,
    // JSON serializes an infinite `cost` as null, so mark it with a separate flag.
    ...(rest.cost === Infinity ? { isCostUnbounded: true } : {}),
  });
  return {
    kind,
    constraint,
    minimize,
    probability,
    runs,
    ...(untilUs === undefined ? {} : { untilUs }),
    ...(extendedToUs === undefined ? {} : { extendedToUs }),
    ...(best === undefined ? {} : { best: settingToJson(best), contenders }),
    tried: tried.filter((one) => one.runs > 0).map(settingToJson),
  };
}

/** Maximum number of table rows, centered on the best combination. */
const MAX_ROWS = 12;

function describe(
  title: string,
  { constraint, minimize, probability }: OptimizeFlags,
  result: OptimizeResult,
  { ended, wallMs }: ExperimentOutcome,
  costUnit: string,
): string {
  const { best, tried, runs } = result;
  const measured = tried.filter((one) => one.runs > 0);
  const centered = best === undefined ? 0 : measured.indexOf(best) - MAX_ROWS / 2;
  const firstRow = Math.max(0, Math.min(centered, measured.length - MAX_ROWS));
  const rows = measured
    .slice(firstRow, firstRow + MAX_ROWS)
    .map((one) => [
      one === best ? "▸" : "",
      settingText(one.set),
      formatCost(one),
      formatPassCount(one),
      one.evidence ?? "",
    ]);
  return [
    title,
    "",
    `  ${formatOptimizeResult(result, settingText)}`,
    "",
    formatField("constraint", `${constraint}, in ${formatPercent(probability)} of the runs`),
    formatField("cost", `${minimize}${costUnit === "" ? "" : ` (${costUnit})`}`),
    formatField("runs", `${formatThousands(runs)} in ${formatWallTime(wallMs)}`),
    ...(parseSearchCondition(constraint).kind === "expression"
      ? [formatField("counting", COUNTING_NOTE)]
      : []),
    ...(ended === undefined ? [] : [formatField("status", `stopped early: ${STOP_REASON_TEXT[ended]}`)]),
    ...(rows.length === 0
      ? []
      : ["", ...formatTable([["", "setting", "cost", "passed", "example run"], ...rows])]),
    ...(rows.length < measured.length
      ? [
          `  The table shows ${rows.length} of the ${formatThousands(measured.length)} combinations tried; --json lists all of them.`,
        ]
      : []),
  ].join("\n");
}

function formatCost(setting: EvaluatedSetting): string {
  const { cost } = setting;
  if (Number.isNaN(cost)) return "–";
  return `${cost === Infinity ? "unbounded" : Number(cost.toPrecision(6))}${formatCostNote(setting)}`;
}
