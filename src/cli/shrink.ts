import type { Command } from "commander";
import { formatDuration } from "../base/index.ts";
import { documentText, knownFailure, reduce, TrialRunner, type Find } from "../experiments/index.ts";
import { ENDED_TEXT, withEnding, type Ending } from "./ending.ts";
import { EXIT, type ExitCode } from "./exit-code.ts";
import { describeFailure } from "./fuzz-text.ts";
import { openScenario } from "./open-scenario.ts";
import { MOST_RUNS, wholeNumber } from "./precision-options.ts";
import { printInputErrors, printJson, tell } from "./print.ts";
import { settingsOption, type Settings } from "./settings.ts";
import { Target } from "./target.ts";

interface ShrinkOptions {
  readonly runs: number;
  readonly set: Settings;
  readonly out?: string;
  readonly json?: boolean;
}

export function addShrink(program: Command, exit: (code: ExitCode) => void): void {
  program
    .command("shrink")
    .description("make a scenario that violates a check as small as it can be, and still violate it")
    .argument("<file>", "a scenario or run file, or a name from `lightcone list`")
    .addOption(settingsOption())
    .option("--runs <n>", "runs at most", wholeNumber(MOST_RUNS), 20_000)
    .option("--out <file>", "write the small scenario to a .yaml file; it is a regression test")
    .option("--json", "print one JSON object")
    .action(async (file: string, options: ShrinkOptions) =>
      exit(await withEnding((ending) => shrinkFile(file, options, ending))),
    );
}

async function shrinkFile(
  name: string,
  { set, runs, out, json = false }: ShrinkOptions,
  ending: Ending,
): Promise<ExitCode> {
  const opened = await ending.startUp(() => openScenario(name, set));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const unwritable = out === undefined ? undefined : Target.check("--out", out);
  if (unwritable !== undefined) return printInputErrors([unwritable], json);
  const { scenario } = opened.value;
  const runner = new TrialRunner();
  let reproduced: Find | undefined;
  const first = await ending.attempt(() => ({
    find: knownFailure(scenario, runner, (found) => (reproduced = found)),
  }));
  const find = first?.find ?? reproduced;
  if (first === undefined && find === undefined) {
    if (json) printJson({ ended: ending.why });
    tell(`Stopped ${ENDED_TEXT.interrupted} before the violation was reproduced; nothing was written.`, json);
    return EXIT.unknown;
  }
  if (find === undefined) {
    const problem = `its run violates no check up to ${formatDuration(scenario.untilUs)}, so there is nothing to make small`;
    return printInputErrors([{ file: scenario.file, line: 0, column: 0, problem }], json);
  }
  let smallest = find;
  const reduced =
    first &&
    (await ending.attempt(() =>
      reduce({ find, demanded: scenario.checks, tries: runs }, runner, (smaller) => (smallest = smaller)),
    ));
  const failure = reduced ?? { ...smallest, properties: [smallest.property], isSmallest: false };
  if (out !== undefined) Target.save("--out", out, documentText(failure.data));
  if (json) printJson({ ...failure, ended: ending.why });
  else tell([scenario.title, ...describeFailure(failure)].join("\n"), false);
  if (reduced === undefined)
    tell(`Stopped ${ENDED_TEXT.interrupted}: this is the smallest failing scenario so far.`, true);
  return failure.isSmallest ? EXIT.valid : EXIT.unknown;
}
