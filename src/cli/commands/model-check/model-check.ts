import { Option, type Command } from "commander";
import {
  countAllInterleavings,
  MAX_MODEL_STATES,
  MODEL_CHECK_ENDS,
  modelCheckCaveats,
  formatInterleavingCount,
  formatPropertyName,
  ModelChecker,
  modelCheckVerdict,
  resultRecordOf,
  whyNotCheckable,
  type ModelCheckEnd,
  type ModelCheckResult,
  type Property,
  type ResultRecord,
} from "../../../experiments/index.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { Cancellation, startUp, STOP_REASON_TEXT, withCancellation } from "../../cancellation.ts";
import { EXIT, exitCodeOf, type ExitCode } from "../../exit-code.ts";
import { parseDurationFlag } from "../../options/limits.ts";
import { openScenario } from "../../input/open-scenario.ts";
import { integerParser } from "../../options/precision-options.ts";
import { formatThousands, printInputErrors, printJson, printLine } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { settingsOption, type Settings } from "../../options/settings.ts";
import { AtomicFile } from "../../output/atomic-file.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../../options/common.ts";
import { withEngineComment, type Invoked } from "../../results/result-record.ts";
import { pluralize } from "../../../base/index.ts";
import { formatField } from "../../output/format-table.ts";
import { digestResult } from "../../results/result-digest.ts";

interface ModelCheckFlags extends Invoked {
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
      integerParser(MAX_MODEL_STATES),
      MAX_MODEL_STATES,
    )
    .addOption(
      new Option(
        "--count-interleavings",
        "Only count the interleavings that some node can distinguish; for small clusters",
      ).conflicts(["maxStates", "out"]),
    )
    .option("--out <file>", "Write the counterexample to a scenario file")
    .addOption(jsonOption())
    .action(async (file: string, options: ModelCheckFlags) => exit(await runModelCheck(file, options)));
}

async function runModelCheck(name: string, options: ModelCheckFlags): Promise<ExitCode> {
  const { json = false, out, set, timeLimit } = options;
  const opened = await startUp(() => openScenario(name, set));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const problem = whyNotCheckable(opened.value.scenario);
  if (problem !== undefined) return printInputErrors([{ file: name, line: 0, column: 0, problem }], json);
  const timeUs = timeLimit === undefined ? undefined : parseDurationFlag("--time-limit", timeLimit);
  if (timeUs?.ok === false) return printInputErrors([timeUs.error], json);
  const timeLimitMs = timeUs === undefined ? undefined : timeUs.value / 1000;
  const record = resultRecordOf(opened.value.source, options, opened.value.scenario.seed);
  if (options.countInterleavings === true)
    return printInterleavingCount(opened.value.scenario, record, timeLimitMs ?? Infinity, json);
  const unwritable = out === undefined ? undefined : AtomicFile.check("--out", out);
  if (unwritable !== undefined) return printInputErrors([unwritable], json);
  const { scenario } = opened.value;
  const startMs = performance.now();
  const checker = new ModelChecker(scenario);
  const searchLimits = { states: options.maxStates, bytes: scenario.limits.memoryBytes };
  const ended = await exploreStates(checker, searchLimits, timeLimitMs);
  const result =
    (await withCancellation((cancellation) => cancellation.runInterruptibly(() => checker.finish(ended)))) ??
    checker.finish("interrupted");
  const wallMs = Math.round(performance.now() - startMs);
  const { counterexample } = checker;
  if (out !== undefined && counterexample !== undefined)
    AtomicFile.save("--out", out, withEngineComment(counterexample));
  const isComplete = result.ended !== "time" && result.ended !== "interrupted";
  const digest = digestResult([result, counterexample], isComplete);
  if (json)
    printJson({
      title: scenario.title,
      ...record,
      digest,
      ...result,
      wallMs,
      ...(counterexample === undefined ? {} : { counterexample }),
    });
  else printLine(describeModelCheck(scenario, result, { wallMs, counterexample, out }), false);
  return exitCodeOf(modelCheckVerdict(result));
}

async function printInterleavingCount(
  scenario: Scenario,
  record: ResultRecord,
  timeLimitMs: number,
  json: boolean,
): Promise<ExitCode> {
  const { interleavings, why } = await withCancellation(async (cancellation) => {
    const found = await cancellation.runInterruptibly(
      () => countAllInterleavings(scenario),
      performance.now() + timeLimitMs,
    );
    return (
      found ?? {
        interleavings: null,
        why: cancellation.why === "time" ? STOP_REASON_TEXT.time : `stopped ${STOP_REASON_TEXT.interrupted}`,
      }
    );
  });
  const digest = digestResult(interleavings, interleavings !== null);
  if (json) printJson({ title: scenario.title, ...record, digest, interleavings, why });
  else printLine(formatInterleavingCount({ interleavings, why }), false);
  return interleavings === null ? EXIT.unknown : EXIT.valid;
}

/** Explores states until the search ends, reaches a limit or is interrupted. */
async function exploreStates(
  checker: ModelChecker,
  searchLimits: { readonly states: number; readonly bytes: number },
  timeLimitMs: number | undefined,
): Promise<ModelCheckEnd> {
  const cancellation = new Cancellation(timeLimitMs);
  const progress = new Progress();
  try {
    for (;;) {
      const ended = checker.advanceWithin(searchLimits);
      if (ended !== undefined) return ended;
      const { table, expanded } = checker.search;
      progress.showStatus(
        `${formatThousands(table.count)} states, ${formatThousands(table.count - expanded)} of them unexplored`,
      );
      // Yield between batches of states so that timers and signal listeners can run.
      await new Promise((resolve) => {
        setImmediate(resolve);
      });
      if (cancellation.why !== undefined) return cancellation.why;
    }
  } finally {
    progress.end();
    cancellation.dispose();
  }
}

interface FormatContext {
  readonly wallMs: number;
  readonly counterexample: string | undefined;
  readonly out: string | undefined;
}

const LIMIT_NAMES: Partial<Record<ModelCheckEnd, string>> = {
  states: " (--max-states)",
  memory: " (run.limits.memory)",
  time: " (--time-limit)",
};

/** Formats a model-checking result for the terminal. */
function describeModelCheck(
  { title }: Scenario,
  result: ModelCheckResult,
  { wallMs, counterexample, out }: FormatContext,
): string {
  const { states, transitions, depth, bytes, ended, properties } = result;
  const perSecond = formatThousands((1_000 * states) / Math.max(1, wallMs));
  return [
    title,
    "",
    formatField(
      "states",
      `${formatThousands(states)}, ${perSecond} per second, ${formatThousands(bytes / states)} bytes each`,
    ),
    formatField("transitions", formatThousands(transitions)),
    formatField("depth", formatThousands(depth)),
    formatField("ended", MODEL_CHECK_ENDS[ended] + (LIMIT_NAMES[ended] ?? "")),
    ...modelCheckCaveats(result).map(([name, text]) => formatField(name, text)),
    "",
    ...(properties.length === 0 ? ["  There is no property to check."] : properties.map(describeProperty)),
    ...describeCounterExample(counterexample, out),
  ].join("\n");
}

function describeProperty(property: Property): string {
  const { finding, why, steps } = property;
  const mark = { holds: "✓ holds   ", violated: "✗ violated", unknown: "? unknown " }[finding];
  const after = steps === undefined ? "" : `, after ${pluralize(steps, "step")}`;
  return `  ${mark}  ${formatPropertyName(property)}${why === undefined ? "" : `: ${why}`}${after}`;
}

function describeCounterExample(text: string | undefined, out: string | undefined): string[] {
  if (text === undefined)
    return out === undefined ? [] : ["", `There is no counterexample, so ${out} was not written.`];
  if (out !== undefined) return ["", `The counterexample is a scenario: lightcone run ${out}`];
  return ["", "The counterexample, as a scenario (--out writes it to a file):", "", text.trimEnd()];
}
