import { Option, type Command } from "commander";
import {
  countInterleavings,
  ModelChecker,
  modelCheckVerdict,
  resultRecordOf,
  type ModelCheckEnd,
  type ResultRecord,
} from "../../../experiments/index.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { startUp, ENDED_TEXT, Ending, withEnding } from "../../cancellation.ts";
import { EXIT, exitCodeOf, type ExitCode } from "../../exit-code.ts";
import { describeExploration } from "./format-model-check.ts";
import { readPositive } from "../../options/limits.ts";
import { openScenario } from "../../input/open-scenario.ts";
import { wholeNumber } from "../../options/precision-options.ts";
import { printInputErrors, printJson, tell, thousands } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { settingsOption, type Settings } from "../../options/settings.ts";
import { Target } from "../../output/atomic-file.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../../options/common.ts";
import { withEngineComment, type Invoked } from "../../results/result-record.ts";

interface ExploreOptions extends Invoked {
  readonly set: Settings;
  readonly timeLimit?: string;
  readonly maxStates: number;
  readonly out?: string;
  readonly countInterleavings?: boolean;
  readonly json?: boolean;
}

export function defineModelCheck(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Check all interleavings of messages, timeouts and crashes within the scenario's model checking bounds, and report the shortest counterexample.",
    )
    .addArgument(scenarioArgument())
    .addOption(settingsOption())
    .addOption(timeLimitOption())
    .option(
      "--max-states <n>",
      "Maximum number of states; the scenario's memory limit also applies",
      wholeNumber(2 ** 30),
      2 ** 30,
    )
    .addOption(
      new Option(
        "--count-interleavings",
        "Only count the interleavings that some node can distinguish; for small clusters",
      ).conflicts(["maxStates", "out"]),
    )
    .option("--out <file>", "Write the counterexample to a scenario file")
    .addOption(jsonOption())
    .action(async (file: string, options: ExploreOptions) => exit(await explore(file, options)));
}

async function explore(name: string, options: ExploreOptions): Promise<ExitCode> {
  const { json = false, out, set, timeLimit } = options;
  const opened = await startUp(() => openScenario(name, set));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const timeUs = timeLimit === undefined ? undefined : readPositive("--time-limit", timeLimit);
  if (timeUs?.ok === false) return printInputErrors([timeUs.error], json);
  const forMs = timeUs === undefined ? undefined : timeUs.value / 1000;
  const record = resultRecordOf(opened.value.source, options, opened.value.scenario.seed);
  if (options.countInterleavings === true)
    return printOrders(opened.value.scenario, record, forMs ?? Infinity, json);
  const unwritable = out === undefined ? undefined : Target.check("--out", out);
  if (unwritable !== undefined) return printInputErrors([unwritable], json);
  const { scenario } = opened.value;
  const startMs = performance.now();
  const exploration = new ModelChecker(scenario);
  const most = { states: options.maxStates, bytes: scenario.limits.memoryBytes };
  const ended = await goOn(exploration, most, forMs);
  const result =
    (await withEnding((ending) => ending.attempt(() => exploration.finish(ended)))) ??
    exploration.finish("interrupted");
  const wallMs = Math.round(performance.now() - startMs);
  const { counterExample } = exploration;
  if (out !== undefined && counterExample !== undefined)
    Target.save("--out", out, withEngineComment(counterExample));
  if (json)
    printJson({
      title: scenario.title,
      ...record,
      ...result,
      wallMs,
      ...(counterExample === undefined ? {} : { counterExample }),
    });
  else tell(describeExploration(scenario, result, { wallMs, counterExample, out }), false);
  return exitCodeOf(modelCheckVerdict(result));
}

/** Maximum number of steps for counting interleavings. Reaching it takes a few seconds. */
const MOST_STEPS = 2_000_000;

async function printOrders(
  scenario: Scenario,
  record: ResultRecord,
  forMs: number,
  json: boolean,
): Promise<ExitCode> {
  const { interleavings, why } = await withEnding(async (ending) => {
    const found = await ending.attempt(() => countAllOrders(scenario), performance.now() + forMs);
    return (
      found ?? {
        interleavings: null,
        why: ending.why === "time" ? ENDED_TEXT.time : `stopped ${ENDED_TEXT.interrupted}`,
      }
    );
  });
  if (json) printJson({ title: scenario.title, ...record, interleavings, why });
  else if (interleavings === null) tell(`The number of interleavings is unknown: ${why!}`, false);
  else
    tell(
      `${thousands(interleavings)} ${interleavings === 1 ? "interleaving" : "interleavings"} of the events at each node, within the bounds of \`modelCheck\`. Operations and timers that change nothing, such as local reads, are not counted.`,
      false,
    );
  return interleavings === null ? EXIT.unknown : EXIT.valid;
}

function countAllOrders(scenario: Scenario): {
  readonly interleavings: number | null;
  readonly why?: string;
} {
  const { search } = new ModelChecker(scenario);
  const interleavings = countInterleavings(search, MOST_STEPS);
  if (interleavings < 0)
    return {
      interleavings: null,
      why: `too many interleavings to count: more than ${thousands(MOST_STEPS)} steps, or a run that need not end`,
    };
  return search.locals.lucky.size > 0
    ? { interleavings: null, why: "a program makes random choices, and only one of them is explored" }
    : { interleavings };
}

/** Explores states until the search ends, reaches a limit or is interrupted. */
async function goOn(
  exploration: ModelChecker,
  most: { readonly states: number; readonly bytes: number },
  forMs: number | undefined,
): Promise<ModelCheckEnd> {
  const ending = new Ending(forMs);
  const progress = new Progress();
  try {
    for (;;) {
      const ended = exploration.advanceWithin(most);
      if (ended !== undefined) return ended;
      const { table, expanded } = exploration.search;
      progress.say(
        `${thousands(table.count)} states, ${thousands(table.count - expanded)} of them unexplored`,
      );
      // Yield between slices so that timers and signal listeners can run.
      await new Promise((resolve) => {
        setImmediate(resolve);
      });
      if (ending.why !== undefined) return ending.why;
    }
  } finally {
    progress.end();
    ending.forget();
  }
}
