import { InvalidArgumentError, Option, type Command } from "commander";
import { type InputError } from "../../../base/index.ts";
import {
  asThresholdErrors,
  formatThresholdCommand,
  ThresholdSearch,
  formatThresholdCsv,
  conditionSettings,
  MAX_EXPERIMENT_RUNS,
  parseRange,
  planThreshold,
  RANGE_FORMS,
  parseSearchCondition,
  RESERVED_BY_CONDITION,
  resultRecordOf,
  DEFAULT_THRESHOLD_PRECISION,
  DEFAULT_THRESHOLD_RUNS,
  DEFAULT_THRESHOLD_PROBABILITY,
  type ThresholdArguments,
  type ResultRecord,
  type ValueRange,
} from "../../../experiments/index.ts";
import { describeThresholdResult } from "./format-threshold.ts";
import { executeRuns } from "../../execution/run-experiment.ts";
import { startUp } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { parseTimeLimit } from "../../options/experiment-options.ts";
import { markPartial, checkPartialOverwrite, unmarkPartial } from "../../output/partial-result.ts";
import {
  confidenceOption,
  parsePrecision,
  parseProbabilityFlag,
  integerParser,
} from "../../options/precision-options.ts";
import { printInputErrors, printJson, printLine } from "../../output/print.ts";
import { settingsOption } from "../../options/settings.ts";
import { readSource } from "../../input/sweep-source.ts";
import { AtomicFile } from "../../output/atomic-file.ts";
import { addExecutorOptions, type ExecutorFlags } from "../../options/executor-options.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../../options/common.ts";
import { writeSidecar, type Invoked } from "../../results/result-record.ts";

export interface ThresholdFlags extends ThresholdArguments, Invoked, ExecutorFlags {
  readonly timeLimit?: string;
  readonly json?: boolean;
  readonly out?: string;
}

export function defineThreshold(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Find the parameter value at which a condition stops holding. Reports the threshold, where the condition holds in half of the runs, and a safe value, where it holds in 95% of them.",
    )
    .addArgument(scenarioArgument())
    .addOption(
      new Option(
        "--vary <name=from..to>",
        `Parameter or scenario path and the range to search, such as load=${RANGE_FORMS[0]}`,
      )
        .argParser(parseVaried)
        .makeOptionMandatory(),
    )
    .requiredOption(
      "--condition <condition>",
      'Claim expression, such as "metric(latency p99) < 50ms", or a boolean metric',
    )
    .addOption(settingsOption())
    .addOption(
      new Option("--probability <percent>", "Fraction of runs in which the condition holds at the threshold")
        .argParser(parseProbabilityFlag)
        .default(DEFAULT_THRESHOLD_PROBABILITY, "50%"),
    )
    .addOption(
      new Option(
        "--precision <percent>",
        "Maximum half-width of the confidence interval, relative to the threshold",
      )
        .argParser(parsePrecision)
        .default(DEFAULT_THRESHOLD_PRECISION, "2%"),
    )
    .addOption(confidenceOption())
    .option(
      "--max-runs <n>",
      "Maximum number of runs",
      integerParser(MAX_EXPERIMENT_RUNS),
      DEFAULT_THRESHOLD_RUNS,
    )
    .addOption(timeLimitOption())
    .option("--out <file>", "Write the number of passing runs at each value to a .csv file")
    .addOption(jsonOption())
    .action(async (file: string, options: ThresholdFlags) => exit(await runThreshold(file, options)));
  addExecutorOptions(command);
}

async function runThreshold(name: string, options: ThresholdFlags): Promise<ExitCode> {
  const { json = false, out, timeLimit, workers } = options;
  const loaded = await startUp(() =>
    readSource(name, options.set, { varied: [options.vary[0]], reserved: RESERVED_BY_CONDITION }),
  );
  if (!loaded.ok) return printInputErrors(loaded.error, json);
  const condition = parseSearchCondition(options.condition);
  const source = { ...loaded.value, set: [...options.set, ...conditionSettings(condition)] };
  const plan = await startUp(() => planThreshold(source, condition, options));
  if (!plan.ok) return printInputErrors(asThresholdErrors(plan.error, options, condition), json);
  const timeLimitMs = parseTimeLimit(timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const outputError = out === undefined ? undefined : checkTable(out);
  if (outputError !== undefined) return printInputErrors([outputError], json);
  const search = new ThresholdSearch(plan.value.plan);
  const { errors, ended, wallMs, skippedFaultRuns } = await executeRuns(search, source, options, {
    timeLimitMs: timeLimitMs.value,
  });
  if (errors !== undefined) return printInputErrors(asThresholdErrors(errors, options, condition), json);
  const result = search.result();
  const record = resultRecordOf(loaded.value, options, `1 to ${result.runs}, each used once`);
  const command = formatThresholdCommand(name, options);
  if (out !== undefined && result.runs === 0) printLine(`No run finished; ${out} was not written.`, true);
  else if (out !== undefined)
    saveTable(out, formatThresholdCsv(options.vary, result), record, ended === undefined);
  const { scenario } = plan.value;
  if (json)
    printJson({
      title: scenario.title,
      ...record,
      parameter: options.vary[0],
      range: options.vary[1],
      condition: condition.text,
      probability: plan.value.plan.probability,
      ...result,
      skippedFaultRuns,
      ...(ended === undefined ? {} : { ended }),
      wallMs,
      ...(options.redis === undefined ? { workers } : {}),
      command,
    });
  else
    printLine(
      describeThresholdResult(options, result, {
        scenario,
        isInteger: plan.value.plan.isInteger,
        ended,
        wallMs,
        command,
      }),
      false,
    );
  const isConclusive =
    result.kind === "found" && result.isPrecise && result.safe !== undefined && ended === undefined;
  return isConclusive ? EXIT.valid : EXIT.unknown;
}

function saveTable(out: string, table: string, record: ResultRecord, isComplete: boolean): void {
  const refusal = isComplete ? undefined : checkPartialOverwrite(out);
  if (refusal !== undefined) return printLine(refusal, true);
  AtomicFile.save("--out", out, table);
  writeSidecar(out, record);
  if (isComplete) return unmarkPartial(out);
  markPartial(out);
  printLine(`${out} has only the runs that finished.`, true);
}

function checkTable(out: string): InputError | undefined {
  if (!out.endsWith(".csv")) {
    const problem = "the output must be a CSV file";
    const accepted = ["a name that ends in .csv"];
    return { file: "--out", line: 0, column: 0, problem, found: out, accepted };
  }
  return AtomicFile.check("--out", out);
}

function parseVaried(text: string): readonly [string, ValueRange] {
  const equals = text.indexOf("=");
  const range = parseRange(text.slice(equals + 1));
  const forms = `expected name=from..to, such as ${RANGE_FORMS.map((form) => `load=${form}`).join(", ")}`;
  if (equals < 1) throw new InvalidArgumentError(forms);
  if (!range.ok) throw new InvalidArgumentError(`${range.error}: ${forms}`);
  return [text.slice(0, equals).trim(), range.value];
}
