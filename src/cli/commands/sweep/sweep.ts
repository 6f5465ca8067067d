import { Option, type Command } from "commander";
import { pluralize, type InputError } from "../../../base/index.ts";
import {
  MAX_EXPERIMENT_RUNS,
  readySweep,
  ShardRuns,
  type ReadySweep,
  type ResultRecord,
  type Shard,
  type SweepQuestion,
} from "../../../experiments/index.ts";
import { executeRuns, type ExperimentOutcome } from "../../execution/run-experiment.ts";
import { startUp } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { createLessonReader } from "../../files.ts";
import { parseDurationFlag } from "../../options/limits.ts";
import {
  jsonOption,
  metricOption,
  scenarioArgument,
  timeLimitOption,
  unusedFlags,
} from "../../options/common.ts";
import { confidenceOption, parsePrecision, integerParser } from "../../options/precision-options.ts";
import { printInputErrors, printJson, printLine } from "../../output/print.ts";
import { SweepCheckpoint } from "./checkpoint.ts";
import { reportSweep } from "./format-sweep.ts";
import { createRowsHeader, DamagedRowsError, recordOf } from "../../results/rows-file.ts";
import { checkTableName, RowSink } from "../../results/write-table.ts";
import { parseSetting, settingsOption } from "../../options/settings.ts";
import {
  parseVaryFlags,
  sampleOption,
  shardOption,
  varyOption,
  type VariedText,
} from "../../options/sweep-options.ts";
import { readSource } from "../../input/open-scenario.ts";
import { addExecutorOptions, type ExecutorFlags } from "../../options/experiment-options.ts";
import type { Invoked } from "../../results/result-record.ts";
import { digestResult } from "../../results/result-digest.ts";

export function defineSweep(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Run a scenario for every combination of parameter values with many seeds, and print means with confidence intervals.",
    )
    .addArgument(scenarioArgument())
    .addOption(varyOption())
    .addOption(sampleOption())
    .addOption(settingsOption())
    .addOption(metricOption())
    .option(
      "--seeds <n>",
      "Run each combination with the seeds 1 to n",
      integerParser(MAX_EXPERIMENT_RUNS),
      10,
    )
    .addOption(
      new Option(
        "--precision <percent>",
        "Add seeds until every mean has this relative precision, such as 5%",
      )
        .argParser(parsePrecision)
        .conflicts("seeds"),
    )
    .option(
      "--max-runs <n>",
      "Maximum number of runs per combination with --precision",
      integerParser(MAX_EXPERIMENT_RUNS),
      10_000,
    )
    .addOption(confidenceOption())
    .addOption(
      new Option(
        "--baseline <name=value>",
        "Report paired differences from this value of a varied parameter",
      ).argParser(parseSetting),
    )
    .addOption(timeLimitOption())
    .option("--out <file>", "Write one row per run to a .csv, .json or .parquet file")
    .option("--resume", "Resume an interrupted sweep that has the same --out")
    .addOption(shardOption())
    .addOption(new Option("--rows", "Print one row per run as CSV, or as JSON with --json").conflicts("out"))
    .addOption(jsonOption())
    .action(async (file: string, flags: SweepFlags) => exit(await sweep(file, flags, command)));
  addExecutorOptions(command);
}

interface SweepOptions extends SweepQuestion, Invoked, ExecutorFlags {
  readonly shard?: Shard;
  readonly timeLimit?: string;
  readonly rows?: boolean;
  readonly json?: boolean;
  readonly out?: string;
  readonly resume?: boolean;
}

/** Sweep options with `vary` still unparsed, because its syntax depends on `sample`. */
type SweepFlags = Omit<SweepOptions, "vary"> & VariedText;

async function sweep(name: string, flags: SweepFlags, command: Command): Promise<ExitCode> {
  const { json = false, set, timeLimit, shard, out, resume = false } = flags;
  const unused = unusedFlags(command, {
    "max-runs":
      flags.precision === undefined &&
      "only limits the runs of --precision; for a fixed number of runs, use --seeds",
    baseline: flags.rows === true && "--rows prints runs, not comparisons",
    confidence: flags.rows === true && flags.precision === undefined && "--rows prints runs, not intervals",
  });
  if (unused.length > 0) return printInputErrors(unused, json);
  const timeUs = timeLimit === undefined ? undefined : parseDurationFlag("--time-limit", timeLimit);
  if (timeUs?.ok === false) return printInputErrors([timeUs.error], json);
  const deadlineMs = timeUs && performance.now() + timeUs.value / 1000;
  const source = await startUp(
    () => readSource(name, set, { varied: flags.vary.map(([path]) => path) }),
    deadlineMs,
  );
  if (!source.ok) return printInputErrors(source.error, json);
  const vary = await startUp(() => parseVaryFlags(source.value, flags), deadlineMs);
  if (!vary.ok) return printInputErrors(vary.error, json);
  const options: SweepOptions = { ...flags, vary: vary.value };
  const outError = checkOut(options);
  if (outError !== undefined) return printInputErrors([outError], json);
  const prepared = await startUp(
    () => readySweep(source.value, options, createLessonReader(source.value.file)),
    deadlineMs,
  );
  if (!prepared.ok) return printInputErrors(prepared.error, json);
  const header = createRowsHeader(source.value, options, shard);
  const checkpoint = out === undefined ? undefined : SweepCheckpoint.open(out, header, resume);
  if (checkpoint?.ok === false) return printInputErrors(checkpoint.error, json);
  const timeLimitMs = deadlineMs && Math.max(0, deadlineMs - performance.now());
  try {
    return await executeSweep(prepared.value, options, recordOf(header), checkpoint?.value, timeLimitMs);
  } catch (error) {
    if (!(error instanceof DamagedRowsError)) throw error;
    return printInputErrors([error.problem], json);
  }
}

async function executeSweep(
  prepared: ReadySweep,
  options: SweepOptions,
  record: ResultRecord,
  checkpoint: SweepCheckpoint | undefined,
  timeLimitMs: number | undefined,
): Promise<ExitCode> {
  const { json = false, rows, shard, vary, seeds } = options;
  const { cells, columns, source } = prepared;
  const sink = rows === true ? new RowSink(columns, record, json) : undefined;
  const outcome = await executeRuns(
    shard === undefined ? cells : new ShardRuns(vary, seeds, shard),
    source,
    options,
    {
      timeLimitMs,
      resumedRows: checkpoint?.resumedRows,
      onResults: (newRows) => (checkpoint ?? sink)?.write(newRows),
    },
  );
  const { errors } = outcome;
  if (errors !== undefined) {
    if (checkpoint !== undefined && checkpoint.runs > 0 && shard === undefined)
      printLine(await checkpoint.tabulatePartial(prepared), true);
    checkpoint?.remove();
    const isReported = sink?.fail(errors) ?? false;
    return printInputErrors(errors, json && !isReported);
  }
  if (shard !== undefined) return endShard(options, outcome, checkpoint!);
  const digest = digestResult([cells.result(), cells.fingerprints], outcome.ended === undefined);
  sink?.close(digest);
  const notice = await (outcome.ended === undefined
    ? checkpoint?.tabulate(prepared, digest)
    : checkpoint?.tabulatePartial(prepared));
  if (notice !== undefined) printLine(notice, true);
  const ended = outcome.ended ?? (notice === undefined ? undefined : "interrupted");
  if (ended === undefined) checkpoint?.remove();
  if (ended === "time") checkpoint?.closeAtTimeLimit();
  if (ended !== undefined && checkpoint?.resumeHint !== undefined) printLine(checkpoint.resumeHint, true);
  return reportSweep(
    prepared,
    options,
    { ...record, digest },
    ended === undefined ? outcome : { ...outcome, ended },
    options,
  );
}

/**
 * Finishes a shard and prints its status. The exit code reports only whether the shard is complete; `merge` reports the
 * verdict of the runs.
 */
function endShard(
  { shard, out, json = false }: SweepOptions,
  { ended, wallMs }: ExperimentOutcome,
  checkpoint: SweepCheckpoint,
): ExitCode {
  const { runs } = checkpoint;
  if (ended === undefined) checkpoint.finish();
  const label = `shard ${shard!.number} of ${shard!.of}`;
  if (json) printJson({ shard, runs, ...(ended === undefined ? { out } : { ended }), wallMs });
  else if (ended === undefined) printLine(`${out!}: ${label}, ${pluralize(runs, "run")}`, false);
  if (ended === undefined) return EXIT.valid;
  printLine(checkpoint.resumeHint ?? `${label} has no runs yet`, true);
  return EXIT.unknown;
}

/** Validates `--out` against `--shard` and `--resume`. */
function checkOut({ out, shard, resume }: SweepOptions): InputError | undefined {
  const location = { file: "--out", line: 0, column: 0 };
  if (out === undefined && (shard !== undefined || resume === true)) {
    const flag = shard === undefined ? "--resume" : "--shard";
    return { ...location, problem: `${flag} requires an output file`, accepted: [`${flag} with --out FILE`] };
  }
  if (out === undefined || shard === undefined) return out === undefined ? undefined : checkTableName(out);
  if (out.endsWith(".json")) return undefined;
  const problem = "a shard must be written as JSON, for `lightcone merge`";
  return { ...location, problem, found: out, accepted: ["a name that ends in .json"] };
}
