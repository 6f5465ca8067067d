import { Option, type Command } from "commander";
import { formatInstant } from "../../base/index.ts";
import {
  CONFIDENCE,
  formatRareHeadline,
  MAX_RARE_COUNT,
  MAX_RARE_LEVEL,
  prepareRare,
  RARE_DEFAULTS,
  rareDetails,
  RARE_EVENT_JOBS,
  rareScenarioText,
  RareSearch,
  RESERVED_BY_RARE,
  resultRecordOf,
  type RareEventQuery,
  type RareResult,
} from "../../experiments/index.ts";
import { startUp, STOP_REASON_TEXT, GRACE_MS, type StopReason } from "../cancellation.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { addExecutorOptions, parseTimeLimit, type ExecutorFlags } from "../options/experiment-options.ts";
import { confidenceOption, parsePrecision, integerParser } from "../options/precision-options.ts";
import { printInputErrors, printJson, printLine } from "../output/print.ts";
import { executeExperiment } from "../execution/run-experiment.ts";
import { settingsOption, type Settings } from "../options/settings.ts";
import { readSource } from "../input/open-scenario.ts";
import { AtomicFile } from "../output/atomic-file.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../options/common.ts";
import { withEngineComment, type Invoked } from "../results/result-record.ts";
import { formatField } from "../output/format-table.ts";
import { formatWallTime } from "../../session/index.ts";
import { digestResult } from "../results/result-digest.ts";

interface RareEventFlags extends RareEventQuery, Invoked, ExecutorFlags {
  readonly set: Settings;
  readonly precision: number;
  readonly maxRuns: number;
  readonly confidence?: number;
  readonly timeLimit?: string;
  readonly out?: string;
  readonly json?: boolean;
}

export function defineRareEvent(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Estimate the mean time until a gauge, such as a queue length, first reaches a rare value. Uses forward flux sampling.",
    )
    .addArgument(scenarioArgument())
    .requiredOption(
      "--gauge <expression>",
      'Gauge or sum of gauges to observe, such as "queue-length + active of orders"',
    )
    .requiredOption(
      "--threshold <n>",
      "Gauge value that defines the rare event",
      integerParser(MAX_RARE_LEVEL),
    )
    .addOption(
      new Option("--baseline <n>", "Gauge value at or below which the system has recovered")
        .argParser(integerParser(MAX_RARE_LEVEL, 0))
        .default(RARE_DEFAULTS.baseline),
    )
    .addOption(settingsOption())
    .option("--seed <seed>", "Seed from which all others are derived (default: the scenario's)")
    .option(
      "--splits <n>",
      "Number of branches to run from each level",
      integerParser(MAX_RARE_COUNT),
      RARE_DEFAULTS.splits,
    )
    .addOption(
      new Option(
        "--precision <percent>",
        "Maximum half-width of the confidence interval, relative to the estimate",
      )
        .argParser(parsePrecision)
        .default(RARE_DEFAULTS.precision, "25%"),
    )
    .addOption(confidenceOption())
    .option(
      "--max-runs <n>",
      "Maximum number of independent estimates",
      integerParser(MAX_RARE_COUNT),
      RARE_DEFAULTS.maxRuns,
    )
    .addOption(timeLimitOption())
    .option("--out <file>", "Write a scenario that reproduces the event to a .yaml file")
    .addOption(jsonOption())
    .action(async (file: string, options: RareEventFlags) => exit(await runRareEvent(file, options)));
  addExecutorOptions(command);
}

async function runRareEvent(name: string, options: RareEventFlags): Promise<ExitCode> {
  const {
    json = false,
    gauge,
    baseline,
    threshold,
    splits,
    precision,
    maxRuns,
    confidence = CONFIDENCE,
    out,
    seed,
  } = options;
  const reserved = { ...RESERVED_BY_RARE, seed: "use --seed" };
  const source = await startUp(() => readSource(name, options.set, { reserved }));
  if (!source.ok) return printInputErrors(source.error, json);
  const query = { gauge, baseline, threshold, splits, ...(seed === undefined ? {} : { seed }) };
  const prepared = await startUp(() => prepareRare(source.value, query));
  if (!prepared.ok) return printInputErrors(prepared.error, json);
  const timeLimitMs = parseTimeLimit(options.timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const outputError = out === undefined ? undefined : AtomicFile.check("--out", out);
  if (outputError !== undefined) return printInputErrors([outputError], json);

  const search = new RareSearch(prepared.value, { confidence, precision, maxEstimates: maxRuns });
  const { wallMs, ...outcome } = await executeExperiment(search, RARE_EVENT_JOBS, options, {
    timeLimitMs: timeLimitMs.value,
    graceMs: GRACE_MS,
    unit: "estimates",
  });
  const ended = search.isOver ? undefined : outcome.ended;
  const result = search.result();
  const { path } = result;
  if (out !== undefined && path !== undefined)
    AtomicFile.save("--out", out, withEngineComment(rareScenarioText(prepared.value, path)));
  const { title } = prepared.value.scenario;
  const digest = digestResult(result, ended === undefined);
  if (json)
    printJson({
      title,
      ...resultRecordOf(source.value, options, `derived from ${prepared.value.seed}`),
      digest,
      ...query,
      seed: prepared.value.seed,
      ...result,
      ended,
      wallMs,
    });
  else printLine(describe(title, options, result, { ended, wallMs }), false);
  return result.isPrecise && ended === undefined ? EXIT.valid : EXIT.unknown;
}

function describe(
  title: string,
  { gauge, threshold, baseline, confidence = CONFIDENCE, precision, out }: RareEventFlags,
  result: RareResult,
  { ended, wallMs }: { readonly ended: StopReason | undefined; readonly wallMs: number },
): string {
  const { path } = result;
  const details = {
    ...rareDetails(result, { baseline, confidence, precision }),
    "wall time": formatWallTime(wallMs),
    status: ended && `stopped early: ${STOP_REASON_TEXT[ended]}`,
    scenario:
      out && (path ? `${out}: the event occurs at ${formatInstant(path.reachedUs)}` : "none was written"),
  };
  return [
    title,
    "",
    `  ${formatRareHeadline(result, { gauge, threshold })}`,
    "",
    ...Object.entries(details).flatMap(([name, text]) => (text === undefined ? [] : formatField(name, text))),
  ].join("\n");
}
