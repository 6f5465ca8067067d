import { InvalidArgumentError, Option, type Command } from "commander";
import { formatPercent, pluralize, type InputError } from "../../../base/index.ts";
import {
  asThresholdErrors,
  conditionSettings,
  COUNTING_NOTE,
  DEFAULT_THRESHOLD_PRECISION,
  DEFAULT_THRESHOLD_PROBABILITY,
  DEFAULT_THRESHOLD_RUNS,
  formatBacklogWarning,
  formatConfirmation,
  uniformKindOf,
  formatContradiction,
  formatFailedRequests,
  formatPassed,
  formatScale,
  formatScope,
  formatThresholdCommand,
  formatThresholdCsv,
  MAX_EXPERIMENT_RUNS,
  parseRange,
  parseSearchCondition,
  planThreshold,
  RANGE_FORMS,
  rangeValue,
  RESERVED_BY_CONDITION,
  resultRecordOf,
  safeProbability,
  createThresholdSearch,
  describeScaling,
  roundStep,
  type ScaledThresholdResult,
  type ResultRecord,
  type ThresholdArguments,
  type ThresholdResult,
  type Trials,
  type ValueRange,
} from "../../../experiments/index.ts";
import { executeRuns } from "../../execution/run-experiment.ts";
import { startUp, STOP_REASON_TEXT, type StopReason } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { addExecutorOptions, parseTimeLimit, type ExecutorFlags } from "../../options/experiment-options.ts";
import { AtomicFile, checkPartialOverwrite, markPartial, unmarkPartial } from "../../output/atomic-file.ts";
import {
  confidenceOption,
  integerParser,
  parsePrecision,
  parseProbabilityFlag,
} from "../../options/precision-options.ts";
import { formatThousands, printInputErrors, printJson, printLine } from "../../output/print.ts";
import { addScaleOptions, checkScaleFlags } from "../../options/scale-options.ts";
import { settingsOption } from "../../options/settings.ts";
import { readSource } from "../../input/open-scenario.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../../options/common.ts";
import { writeSidecar, type Invoked } from "../../results/result-record.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { formatField, formatTable } from "../../output/format-table.ts";
import { formatWallTime } from "../../../session/index.ts";
import { digestResult } from "../../results/result-digest.ts";

interface ThresholdFlags extends ThresholdArguments, Invoked, ExecutorFlags {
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
    .action(async (file: string, options: ThresholdFlags) =>
      exit(await runThreshold(file, options, command)),
    );
  addScaleOptions(command);
  addExecutorOptions(command);
}

async function runThreshold(name: string, options: ThresholdFlags, invoked: Command): Promise<ExitCode> {
  const { json = false, out, timeLimit, workers } = options;
  const unused = checkScaleFlags(invoked, options);
  if (unused.length > 0) return printInputErrors(unused, json);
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
  const created = await startUp(() => createThresholdSearch(source, plan.value.plan, options));
  if (!created.ok) return printInputErrors(created.error, json);
  const search = created.value;
  const { errors, ended, wallMs, skippedFaultRuns } = await executeRuns(search, source, options, {
    timeLimitMs: timeLimitMs.value,
  });
  if (errors !== undefined) return printInputErrors(asThresholdErrors(errors, options, condition), json);
  const result: ThresholdResult & Partial<ScaledThresholdResult> = search.result();
  const record = {
    ...resultRecordOf(loaded.value, options, `1 to ${result.runs}, each used once`),
    digest: digestResult(result, ended === undefined),
  };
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
  const isVerified =
    result.scaled === undefined
      ? result.safe !== undefined
      : options.confirm !== true || result.scaled.confirmation?.isConfirmed === true;
  const isConclusive = result.kind === "found" && result.isPrecise && isVerified && ended === undefined;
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

interface FormatContext {
  readonly scenario: Pick<Scenario, "title">;
  /** Whether the varied parameter takes only integers. */
  readonly isInteger: boolean;
  readonly ended: StopReason | undefined;
  readonly wallMs: number;
  readonly command: string;
}

function describeThresholdResult(
  options: ThresholdFlags,
  result: ThresholdResult | ScaledThresholdResult,
  { scenario, isInteger, ended, wallMs, command }: FormatContext,
): string {
  const { trials, runs, undecided, undecidedReason, extended } = result;
  return [
    scenario.title,
    "",
    ...[
      ...("scaled" in result
        ? scaledFindings(options, result, isInteger)
        : [...safeFinding(options, result), ...findings(options, result, isInteger)]),
      ...contradictions(options, result),
      ...backlogWarning(options, result),
      ...(result.longRunsSkipped === undefined
        ? []
        : [`Some long runs were skipped: ${result.longRunsSkipped}.`]),
    ].map((line) => `  ${line}`),
    "",
    formatField("condition", options.condition),
    formatField("runs", `${formatThousands(runs)}, each with its own seed, in ${formatWallTime(wallMs)}`),
    ...(parseSearchCondition(options.condition).kind === "expression"
      ? [formatField("counting", COUNTING_NOTE)]
      : []),
    ...(undecided === 0
      ? []
      : [
          formatField(
            "undecided",
            `${formatThousands(undecided)} ${undecided === 1 ? "run counts" : "runs count"} as neither passed nor failed: ${undecidedReason}`,
          ),
        ]),
    ...(extended === 0
      ? []
      : [
          formatField(
            "extended",
            `${pluralize(extended, "run")} repeated with a later end, because recovery was still in progress or the run ended in a transient`,
          ),
        ]),
    ...(ended === undefined
      ? []
      : [formatField("status", `stopped early: ${STOP_REASON_TEXT[ended]}; the results are partial`)]),
    "",
    `${options.vary[0]}: runs in which the condition held${"scaled" in result ? `, at ${formatScale(result.scaled.searches.at(-1)!.scale.size)}` : ""}`,
    ...trialLines(options, trials).map((line) => `  ${line}`),
    "",
    command,
  ].join("\n");
}

function scaledFindings(
  options: ThresholdFlags,
  result: ScaledThresholdResult,
  isInteger: boolean,
): string[] {
  const [parameter, range] = options.vary;
  const { kind, holds, point, low, high, scaled } = result;
  const step = Math.max(
    isInteger ? 1 : 0,
    roundStep(Math.max(Math.abs(point ?? range.high), (range.high - range.low) / 100) / 500),
  );
  const show = (value: number, round = Math.round): string =>
    rangeValue(range, round(Number((value / step).toPrecision(12))) * step);
  const interval =
    low === undefined ? "" : ` (${formatBounds(show(low, Math.floor), show(high!, Math.ceil))})`;
  const isContradicted = scaled.confirmation?.isConfirmed === false;
  const headline = isContradicted
    ? ["No threshold was established: full-size runs contradict the scaled result. Search at full size."]
    : kind === "found"
      ? [
          `Median threshold${formatScope(result)}: as ${parameter} ${holds === "up-to" ? "rises" : "falls"}, the condition starts to fail in more than half of the runs at about ${show(point!)}${interval}.`,
        ]
      : kind === "undecided"
        ? ["The threshold is inconclusive."]
        : findings(options, result, isInteger);
  return [
    ...headline,
    ...describeScaling(result, show),
    ...(options.confirm === true && scaled.confirmation === undefined
      ? ["Not confirmed: there is no interval to test at full size."]
      : []),
    `A safe value needs full-size runs, because a small fleet is noisier.${options.confirm === true || (low ?? uniformKindOf(scaled)) === undefined ? "" : " To test this result at full size, add --confirm."}`,
  ];
}

function safeFinding(
  { vary: [parameter, range], probability = DEFAULT_THRESHOLD_PROBABILITY }: ThresholdFlags,
  result: ThresholdResult,
): string[] {
  const { safe, noSafeValue, holds, confidence, untilUs } = result;
  const frequency = `at least ${formatPercent(safeProbability(probability))} of runs`;
  if (noSafeValue === "unreliable")
    return [`No safe value: at no value in the range could the condition be shown to hold in ${frequency}.`];
  if (noSafeValue === "too-few-runs") return ["No safe value yet: confirming one needs more runs."];
  if (safe === undefined) return [];
  const setting = `${parameter} = ${rangeValue(range, safe.value)}`;
  // If the `--condition` held in every run, it is unknown whether higher or lower parameter values make it fail. Say
  // "safe at" instead of "safe up to" or "safe from".
  const hasDirection = result.trials.some(({ passed, runs }) => passed < runs);
  const side = !hasDirection ? "at" : holds === "up-to" ? "up to" : "from";
  const failures = formatFailedRequests(setting, result.requestsAtSafe);
  return [
    `Safe ${side} ${setting}${formatScope(result)}: the condition holds in ${frequency}, with ${formatPercent(confidence)} confidence (${formatThousands(safe.passed)} of ${formatThousands(safe.runs)}).`,
    ...(untilUs === undefined ? [] : [formatConfirmation(safe.longRuns)]),
    ...(failures === undefined ? [] : [failures]),
  ];
}

function backlogWarning(
  { vary: [parameter, range] }: ThresholdFlags,
  { growingBacklog }: ThresholdResult,
): string[] {
  if (growingBacklog === undefined) return [];
  const { at, description } = growingBacklog;
  return [formatBacklogWarning(`${parameter} = ${rangeValue(range, at)}`, description)];
}

function contradictions({ vary: [parameter, range] }: ThresholdFlags, result: ThresholdResult): string[] {
  // The search rechecks some parameter values with longer runs. A value may pass in short runs but fail in long ones
  // (`fails-later`), or the reverse (`fails-early`). Report one value for each of these two cases: the one nearest the
  // passing end of the range. For example, if loads of 100/s and 200/s both fail later, report 100/s.
  const fromSafeSide = result.holds === "up-to" ? result.contradictions : result.contradictions.toReversed();
  const shown = ["fails-later", "fails-early"].flatMap(
    (kind) => fromSafeSide.find(({ contradiction }) => contradiction === kind) ?? [],
  );
  return shown.map((one) => formatContradiction(`${parameter} = ${rangeValue(range, one.at)}`, one));
}

/** Formats the conclusion of the search in a few sentences. */
function findings(
  { vary, probability = DEFAULT_THRESHOLD_PROBABILITY, precision }: ThresholdFlags,
  result: ThresholdResult,
  isInteger: boolean,
): string[] {
  const [parameter, range] = vary;
  const { kind, low, high, point, confidence, isPrecise, undecided, reversal } = result;
  const show = (value: number): string => rangeValue(range, value);
  // The ends of the interval are rounded outward.
  const width = (high ?? range.high) - (low ?? range.low);
  const step = 10 ** (Math.floor(Math.log10(Math.min(range.high - range.low, 100 * width || Infinity))) - 3);
  const rounded = (value: number, round = Math.round): string =>
    show(round(Number((value / step).toPrecision(12))) * step);
  const isTemporary = result.contradictions.some(({ contradiction }) => contradiction === "fails-later");
  const scope = `${formatScope(result)}${isTemporary ? " only" : ""}`;
  const rangeText = `from ${show(range.low)} to ${show(range.high)}`;
  switch (kind) {
    case "everywhere":
    case "nowhere":
      return [
        `There is no threshold ${rangeText}${scope}: the condition holds in ${kind === "everywhere" ? "at least" : "less than"} ${formatPercent(probability)} of runs throughout (${formatPassed(result.trials)}).`,
        "Try a different range or condition.",
      ];
    case "undecided":
      return [
        undecided === 0
          ? "The threshold is inconclusive: there are too few runs."
          : "The threshold is inconclusive: too many runs could not decide the condition.",
      ];
    case "not-monotone":
      return [
        `The condition is not monotonic: ${formatTrialRange(reversal!.lower, show)} it passed in ${formatPassed(reversal!.lower)} runs,`,
        `${formatTrialRange(reversal!.higher, show)} in ${formatPassed(reversal!.higher)}. Search narrower ranges to find each threshold.`,
      ];
    case "found": {
      const from = low === undefined ? undefined : rounded(low, Math.floor);
      const to = high === undefined ? undefined : rounded(high, Math.ceil);
      const fraction = `${formatPercent(1 - probability)} of runs`;
      const interval = `${formatBounds(from, to)} with ${formatPercent(confidence)} confidence`;
      // Omit the point estimate for an integer parameter, because it may fall between two valid values.
      const location = isInteger ? interval : `at about ${rounded(point!)} (${interval})`;
      const isOpen = low === undefined || high === undefined;
      const threshold = `as ${parameter} ${result.holds === "up-to" ? "rises" : "falls"}, the condition starts to fail in more than ${fraction} ${location}`;
      return [
        `${probability === DEFAULT_THRESHOLD_PROBABILITY ? "Median threshold" : "Threshold"}${scope}: ${threshold}.`,
        ...(isOpen ? ["The range may contain no threshold: the runs do not rule this out."] : []),
        ...(result.assumes === "logistic"
          ? [
              "The interval assumes that the pass rate follows a logistic curve near the threshold. The runs are consistent with this.",
            ]
          : []),
        ...(isPrecise
          ? []
          : [
              `The interval is wider than the requested ±${formatPercent(precision)}: ${undecided === 0 ? "more runs would narrow it" : "the undecided runs widen it, because each could be a success or a failure"}.`,
            ]),
      ];
    }
  }
}

function formatTrialRange(trials: readonly Trials[], show: (value: number) => string): string {
  const [first, last] = [trials[0]!.at, trials.at(-1)!.at];
  return first === last ? `at ${show(first)}` : `from ${show(first)} to ${show(last)}`;
}

function trialLines({ vary: [, range] }: ThresholdFlags, trials: readonly Trials[]): string[] {
  return formatTable(
    trials.map(({ at, passed, runs, undecided }) => {
      const [full, open] = [passed, passed + undecided].map((count) =>
        Math.round((20 * count) / (runs + undecided)),
      );
      const bar = "█".repeat(full!).padEnd(open!, "?").padEnd(20, "·");
      return [
        rangeValue(range, at),
        bar,
        `${formatThousands(passed)} of ${formatThousands(runs)}${undecided === 0 ? "" : `, and ${undecided} undecided`}`,
      ];
    }),
  );
}

/** Formats an interval whose ends may be open. */
function formatBounds(from: string | undefined, to: string | undefined): string {
  if (from === undefined) return to === undefined ? "at any value" : `at or below ${to}`;
  return to === undefined ? `at or above ${from}` : `between ${from} and ${to}`;
}
