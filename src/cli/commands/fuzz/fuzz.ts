import type { Command } from "commander";
import { validateSeed, type InputError } from "../../../base/index.ts";
import {
  formatScenarioYaml,
  FUZZ_JOBS,
  Fuzzer,
  MAX_EXPERIMENT_RUNS,
  propertiesToFuzz,
  RESERVED_BY_FUZZ,
  resultRecordOf,
  fuzzTargetOf,
  whyInconclusive,
  type FuzzResult,
} from "../../../experiments/index.ts";
import { startUp } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { describeFuzz } from "./format-fuzz.ts";
import { addExecutorOptions, parseTimeLimit, type ExecutorFlags } from "../../options/experiment-options.ts";
import { openScenario } from "../../input/open-scenario.ts";
import { integerParser } from "../../options/precision-options.ts";
import { printInputErrors, printJson, printLine } from "../../output/print.ts";
import { executeExperiment } from "../../execution/run-experiment.ts";
import { settingsOption, type Settings } from "../../options/settings.ts";
import { AtomicFile } from "../../output/atomic-file.ts";
import { jsonOption, scenarioArgument } from "../../options/common.ts";
import { withEngineComment, type Invoked } from "../../results/result-record.ts";
import { digestResult } from "../../results/result-digest.ts";

interface FuzzOptions extends Invoked, ExecutorFlags {
  readonly timeLimit?: string;
  readonly maxRuns?: number;
  readonly seed: string;
  readonly set: Settings;
  readonly keepGoing?: boolean;
  readonly out?: string;
  readonly json?: boolean;
}

/** Wall-clock limit when neither `--time-limit` nor `--max-runs` is set. */
const DEFAULT_TIME_LIMIT = "60s";

export function defineFuzz(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Search random faults, operations and settings for a run that violates a check, and shrink it to a small scenario.",
    )
    .addArgument(scenarioArgument())
    .option("--time-limit <duration>", "Wall-clock limit (default: 60s without --max-runs)")
    .option(
      "--max-runs <n>",
      "Maximum number of runs; the result does not depend on --workers",
      integerParser(MAX_EXPERIMENT_RUNS),
    )
    .option("--seed <seed>", "Seed of the search", "1")
    .addOption(settingsOption())
    .option("--keep-going", "Continue after the first failure")
    .option("--out <file>", "Write the failing scenario to a .yaml file, for use as a regression test")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      "\nExit codes: 0 no failure found, 1 failure found, 2 interrupted or inconclusive, 3 input error.",
    )
    .action(async (file: string, options: FuzzOptions) => exit(await fuzz(file, options)));
  addExecutorOptions(command);
}

async function fuzz(name: string, options: FuzzOptions): Promise<ExitCode> {
  const { json = false, seed, maxRuns: runs, keepGoing = false, out } = options;
  const opened = await startUp(() =>
    openScenario(name, options.set, {
      reserved: RESERVED_BY_FUZZ,
    }),
  );
  if (!opened.ok) return printInputErrors(opened.error, json);
  const timeLimit = options.timeLimit ?? (runs === undefined ? DEFAULT_TIME_LIMIT : undefined);
  const timeLimitMs = parseTimeLimit(timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const seedError = validateSeed(seed);
  if (seedError !== undefined) return printInputErrors([flagError("--seed", seedError)], json);
  const { scenario, source } = opened.value;
  const fuzzTarget = fuzzTargetOf(scenario);
  const { skippedChecks } = fuzzTarget;
  const properties = propertiesToFuzz(fuzzTarget);
  if (!properties.ok) return printInputErrors([flagError(scenario.file, properties.error)], json);
  const checked = properties.value;
  const target = out === undefined ? undefined : AtomicFile.open("--out", out);
  if (target?.ok === false) return printInputErrors([target.error], json);

  const search = new Fuzzer({
    target: fuzzTarget,
    seed,
    keepsGoing: keepGoing,
    ...(runs === undefined ? {} : { runs }),
  });
  const { ended, wallMs } = await executeExperiment(search, FUZZ_JOBS, options, {
    timeLimitMs: timeLimitMs.value,
  });
  const result = search.result();
  if (target !== undefined) saveFirst(target.value, result);
  const record = {
    ...resultRecordOf(source, options, `derived from ${seed}`),
    digest: digestResult(result, ended === undefined),
  };
  if (json)
    printJson({ title: scenario.title, ...record, seed, ...result, checked, skippedChecks, ended, wallMs });
  else
    printLine(
      describeFuzz(result, { title: scenario.title, seed, checked, skippedChecks, ended, wallMs }),
      false,
    );
  if (result.failures.length > 0 || result.unfinished !== undefined) return EXIT.invalid;
  // Fuzzing normally runs until its time limit, so reaching that limit does not make the result `unknown`.
  const isStoppedEarly = ended !== undefined && ended !== "time";
  return isStoppedEarly || whyInconclusive(result, checked) !== undefined ? EXIT.unknown : EXIT.valid;
}

function saveFirst(target: AtomicFile, { failures, unfinished }: FuzzResult): void {
  const first = failures[0] ?? unfinished;
  if (first === undefined) {
    target.abandon();
    return;
  }
  target.write(withEngineComment(formatScenarioYaml(first.data)));
  target.finish();
}

function flagError(flag: string, problem: string): InputError {
  return { file: flag, line: 0, column: 0, problem };
}
