import type { Command } from "commander";
import { seedProblem, type InputError } from "../../../base/index.ts";
import {
  documentText,
  Fuzz,
  MOST_RUNS,
  propertiesToFuzz,
  RESERVED_BY_FUZZ,
  subjectOf,
  whyInconclusive,
  type FuzzResult,
} from "../../../experiments/index.ts";
import { startUp, Ending, type Ended } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { describeFuzz } from "./format-fuzz.ts";
import { readPositive } from "../../options/limits.ts";
import { openScenario } from "../../input/open-scenario.ts";
import { wholeNumber, workersOption } from "../../options/precision-options.ts";
import { printInputErrors, printJson, tell } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { searchOnThreads } from "../../execution/search-on-threads.ts";
import { settingsOption, type Settings } from "../../options/settings.ts";
import { Target } from "../../output/atomic-file.ts";

interface FuzzOptions {
  readonly timeLimit?: string;
  readonly maxRuns?: number;
  readonly seed: string;
  readonly workers: number;
  readonly set: Settings;
  readonly keepGoing?: boolean;
  readonly out?: string;
  readonly json?: boolean;
}

/** Wall time of a search that is given neither a time nor a number of runs. */
const USUAL_TIME = "60s";

export function addFuzz(program: Command, exit: (code: ExitCode) => void): void {
  program
    .command("fuzz")
    .description(
      "search faults, operations and settings for a run that violates what the scenario demands; write it as a scenario",
    )
    .argument("<file>", "a scenario or run file, or a name from `lightcone list`")
    .option("--time-limit <duration>", "wall time at most: 60s unless --max-runs is given")
    .option(
      "--max-runs <n>",
      "runs at most; the same result with any number of workers",
      wholeNumber(MOST_RUNS),
    )
    .option("--seed <seed>", "seed of the search", "1")
    .addOption(settingsOption())
    .addOption(workersOption())
    .option("--keep-going", "go on after the first failure")
    .option("--out <file>", "write the failing scenario to a .yaml file; it is a regression test")
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      "\nExit codes: 0 nothing found, 1 a failure was found, 2 interrupted or inconclusive, 3 input error.",
    )
    .action(async (file: string, options: FuzzOptions) => exit(await fuzz(file, options)));
}

async function fuzz(name: string, options: FuzzOptions): Promise<ExitCode> {
  const { json = false, seed, maxRuns: runs, keepGoing = false, workers, out } = options;
  const opened = await startUp(() =>
    openScenario(name, options.set, {
      reserved: RESERVED_BY_FUZZ,
    }),
  );
  if (!opened.ok) return printInputErrors(opened.error, json);
  const timeLimit = options.timeLimit ?? (runs === undefined ? USUAL_TIME : undefined);
  const timeUs = timeLimit === undefined ? undefined : readPositive("--time-limit", timeLimit);
  if (timeUs?.ok === false) return printInputErrors([timeUs.error], json);
  const wrongSeed = seedProblem(seed);
  if (wrongSeed !== undefined) return printInputErrors([flagError("--seed", wrongSeed)], json);
  const { scenario } = opened.value;
  const subject = subjectOf(scenario);
  const { spared } = subject;
  const properties = propertiesToFuzz(subject);
  if (!properties.ok) return printInputErrors([flagError(scenario.file, properties.error)], json);
  const judged = properties.value;
  const target = out === undefined ? undefined : Target.open("--out", out);
  if (target?.ok === false) return printInputErrors([target.error], json);

  const search = new Fuzz({
    subject,
    seed,
    keepsGoing: keepGoing,
    ...(runs === undefined ? {} : { runs }),
  });
  const { ended, wallMs } = await conductSearch(search, workers, timeUs?.value, runs);
  const result = search.result();
  if (target !== undefined) saveFirst(target.value, result);
  if (json) printJson({ title: scenario.title, seed, ...result, judged, spared, ended, wallMs });
  else tell(describeFuzz(result, { title: scenario.title, seed, judged, spared, ended, wallMs }), false);
  if (result.failures.length > 0 || result.unfinished !== undefined) return EXIT.invalid;
  return ended === "interrupted" || whyInconclusive(result, judged) !== undefined ? EXIT.unknown : EXIT.valid;
}

async function conductSearch(
  search: Fuzz,
  workers: number,
  timeUs: number | undefined,
  runs: number | undefined,
): Promise<{ readonly ended: Ended | undefined; readonly wallMs: number }> {
  const startMs = performance.now();
  const ending = new Ending(timeUs === undefined ? undefined : timeUs / 1_000);
  const progress = new Progress();
  const onResult = (): void => {
    const done = search.result().runs;
    const spentUs = (performance.now() - startMs) * 1_000;
    if (runs === undefined) progress.update(spentUs, timeUs!, "runs", done);
    else progress.update(done, runs, "runs", done);
  };
  try {
    await searchOnThreads(search, new URL("./fuzz.js", import.meta.url), workers, onResult, ending);
  } finally {
    progress.end();
    ending.forget();
  }
  return { ended: ending.why, wallMs: Math.round(performance.now() - startMs) };
}

function saveFirst(target: Target, { failures, unfinished }: FuzzResult): void {
  const first = failures[0] ?? unfinished;
  if (first === undefined) {
    target.abandon();
    return;
  }
  target.write(documentText(first.data));
  target.finish();
}

function flagError(flag: string, problem: string): InputError {
  return { file: flag, line: 0, column: 0, problem };
}
