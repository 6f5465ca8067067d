import type { Command } from "commander";
import { formatScenarioYaml, MAX_EXPERIMENT_RUNS, resultRecordOf } from "../../../experiments/index.ts";
import { STOP_REASON_TEXT } from "../../cancellation.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { describeFailure } from "./format-fuzz.ts";
import { integerParser } from "../../options/precision-options.ts";
import { printInputErrors, printJson, printLine } from "../../output/print.ts";
import { settingsOption, type Settings } from "../../options/settings.ts";
import { AtomicFile } from "../../output/atomic-file.ts";
import type { Shrunk } from "../../tasks/shrink.ts";
import { withTaskThread } from "../../tasks/thread.ts";
import { jsonOption, scenarioArgument } from "../../options/common.ts";
import { withEngineComment, type Invoked } from "../../results/result-record.ts";
import { digestResult } from "../../results/result-digest.ts";

interface ShrinkOptions extends Invoked {
  readonly maxRuns: number;
  readonly set: Settings;
  readonly out?: string;
  readonly json?: boolean;
}

export function defineShrink(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description("Reduce a scenario that violates a check to a smaller one that still violates it.")
    .addArgument(scenarioArgument())
    .addOption(settingsOption())
    .option(
      "--max-runs <n>",
      "Maximum number of candidates to run",
      integerParser(MAX_EXPERIMENT_RUNS),
      20_000,
    )
    .option("--out <file>", "Write the reduced scenario to a .yaml file, for use as a regression test")
    .addOption(jsonOption())
    .action(async (file: string, options: ShrinkOptions) => exit(await shrinkFile(file, options)));
}

async function shrinkFile(file: string, options: ShrinkOptions): Promise<ExitCode> {
  const { set, maxRuns, out, json = false } = options;
  const unwritable = out === undefined ? undefined : AtomicFile.check("--out", out);
  if (unwritable !== undefined) return printInputErrors([unwritable], json);
  let smallest: Shrunk | undefined;
  const finished = await withTaskThread((runTask) =>
    runTask("shrink", { file, set, maxRuns }, (smaller) => (smallest = smaller)),
  );
  if (finished?.ok === false) return printInputErrors(finished.error, json);
  const ended = finished === undefined ? "interrupted" : undefined;
  const shrunk = finished?.value ?? smallest;
  if (shrunk === undefined) {
    if (json) printJson({ verdict: "unknown", ended });
    printLine(
      `Stopped ${STOP_REASON_TEXT.interrupted} before the violation was reproduced; nothing was written.`,
      json,
    );
    return EXIT.unknown;
  }
  const { title, source, seed, failure } = shrunk;
  if (out !== undefined) AtomicFile.save("--out", out, withEngineComment(formatScenarioYaml(failure.data)));
  const digest = digestResult(failure, ended === undefined);
  if (json) printJson({ ...resultRecordOf(source, options, seed), digest, ...failure, ended });
  else printLine([title, ...describeFailure(failure)].join("\n"), false);
  if (ended !== undefined)
    printLine(`Stopped ${STOP_REASON_TEXT.interrupted}: this is the smallest failing scenario so far.`, true);
  return failure.isSmallest ? EXIT.valid : EXIT.unknown;
}
