/** Imports traces: reads them, ranks the assumptions, asks for those that matter, and checks the fit. */
import {
  InvalidInputError,
  ok,
  err,
  shellQuote,
  unknownName,
  type InputError,
  type Result,
} from "../../../base/index.ts";
import {
  AssumptionRanking,
  fixedExperiment,
  assumptionJobs,
  variantJobs,
  type RankedAssumptions,
} from "../../../experiments/index.ts";
import {
  describeAssumption,
  compareLatencies,
  comparisonSettings,
  formatScenario,
  LATENCY_COLUMNS,
  withAnswer,
  type ImportedSystem,
} from "../../../importers/index.ts";
import {
  assumedSettingsOf,
  describeAssumptions,
  parsePath,
  parseScenario,
  warningsOf,
  type RunResult,
  type Scenario,
} from "../../../scenario/index.ts";
import { executeExperiment, type ExecutionOutcome } from "../../execution/run-experiment.ts";
import { withPrompts } from "../../input/prompts.ts";
import type { ExecutorFlags } from "../../options/experiment-options.ts";
import type { Settings } from "../../options/settings.ts";
import { formatTable } from "../../output/format-table.ts";
import { printLine } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { withTaskThread } from "../../tasks/thread.ts";

export interface TraceFlags extends ExecutorFlags {
  readonly out?: string;
  readonly samplingRate?: number;
  readonly set: Settings;
  readonly rank: boolean;
  readonly input: boolean;
}

export interface ImportedText {
  readonly text: string;
  /** Set if the user stopped the ranking. */
  readonly isUnranked?: true;
}

const MAX_QUESTIONS = 8;
const MAX_ROWS = 30;
const PROGRESS_REFRESH_MS = 500;

/**
 * Returns the text of the scenario, or undefined if the user cancels before the ranking. If the user stops the ranking,
 * the scenario has the answers so far, and its assumptions are not ranked.
 *
 * @throws InvalidInputError if no span is usable, or if a manifest or a `--set` is invalid.
 */
export async function importSystem(
  files: readonly string[],
  flags: TraceFlags,
): Promise<ImportedText | undefined> {
  const print = (...lines: readonly string[]): void => printLine(lines.join("\n"), flags.out === undefined);
  let system = await read(files, flags.samplingRate);
  if (system === undefined) return undefined;
  print(system.summary, ...system.notes.map((note) => `  ! ${note}`));
  const known = new Set([...system.notes, ...warningsOf(valueOf(parse(system, "the imported scenario")))]);
  const printNewWarnings = (answered: ImportedSystem): void => {
    const scenario = valueOf(parse(answered, "--set"));
    // The assumptions have their own section.
    const listed = describeAssumptions(assumedSettingsOf(scenario));
    for (const warning of [...answered.notes, ...warningsOf(scenario)]) {
      if (!known.has(warning) && !listed.includes(warning)) print(`  ! ${warning}`);
      known.add(warning);
    }
  };
  for (const [setting, text] of flags.set) system = valueOf(answer(system, setting, text, "--set"));
  printNewWarnings(system);
  let fit = await compare(system, flags);
  if (fit === undefined) return undefined;
  print(...fit.lines);
  if (!flags.rank) return { text: formatScenario(system, undefined, fit.caution) };
  print("", "Ranking the assumptions, which can take minutes. --no-rank skips this.");
  let ranking = await rank(system, flags);
  const answered = ranking && flags.input && process.stdin.isTTY ? await ask(system, ranking) : system;
  if (answered === undefined) return undefined;
  if (answered !== system) {
    printNewWarnings(answered);
    const refit = await compare(answered, flags);
    print(...(refit?.lines ?? []));
    [fit, ranking] = [refit ?? fit, refit && (await rank(answered, flags))];
  }
  if (ranking === undefined)
    return { text: formatScenario(answered, undefined, fit.caution), isUnranked: true };
  print(...formatRanking(answered, ranking, flags.out ?? "FILE", fit.caution));
  return { text: formatScenario(answered, ranking.effects, fit.caution) };
}

function valueOf<T>(result: Result<T, readonly InputError[]>): T {
  if (!result.ok) throw new InvalidInputError(result.error);
  return result.value;
}

function isComplete({ errors, ended }: ExecutionOutcome): boolean {
  if (errors !== undefined) throw new InvalidInputError(errors);
  return ended === undefined;
}

const sourceOf = (system: ImportedSystem) => ({
  file: "imported.yaml",
  text: formatScenario(system),
  set: [],
});

/** The text has not been saved, so errors name the input that caused them instead of a line. */
function parse(system: ImportedSystem, cause: string): Result<Scenario, readonly InputError[]> {
  const parsed = parseScenario(formatScenario(system), cause);
  return parsed.ok ? parsed : err(parsed.error.map((error) => ({ ...error, line: 0, column: 0 })));
}

function answer(
  system: ImportedSystem,
  setting: string,
  text: string,
  cause: string,
): Result<ImportedSystem, readonly InputError[]> {
  const [section, name, key] = parsePath(setting) ?? [];
  const names = [...(system.settings.get("services") as ReadonlyMap<string, unknown>).keys()];
  if (section === "services" && key !== undefined && !names.includes(String(name)))
    return err([
      unknownName({ file: `${cause} ${setting}`.trim(), line: 0, column: 0 }, "service", String(name), names),
    ]);
  const answered = withAnswer(system, setting, text);
  const parsed = parse(answered, `${cause} ${setting}`.trim());
  return parsed.ok ? ok(answered) : parsed;
}

function read(
  files: readonly string[],
  samplingRate: number | undefined,
): Promise<ImportedSystem | undefined> {
  return withTaskThread(async (runTask) => {
    const progress = new Progress(true);
    let latest = { fraction: 0, spans: 0 };
    const timer = setInterval(() => {
      if (latest.fraction < 1) progress.update(latest.fraction, 1, "spans", latest.spans);
      else progress.showStatus("Inferring the system");
    }, PROGRESS_REFRESH_MS);
    try {
      const result = await runTask("traces", { files, samplingRate }, (update) => (latest = update));
      return result && valueOf(result);
    } finally {
      clearInterval(timer);
      progress.end();
    }
  });
}

async function rank(system: ImportedSystem, flags: ExecutorFlags): Promise<RankedAssumptions | undefined> {
  const experiment = new AssumptionRanking();
  const outcome = await executeExperiment(experiment, assumptionJobs(sourceOf(system)), flags, {
    unit: "runs  Ranking the assumptions",
    logsProgress: true,
  });
  return isComplete(outcome) ? experiment.result : undefined;
}

function describe(system: ImportedSystem, setting: string, effect: string): string[] {
  const { value, evidence, consequence } = describeAssumption(system, setting, effect);
  return [`${setting}: ${value} (${evidence})`, `  ${consequence}`];
}

/** Returns the same system if the user skips every question, and undefined if the user cancels. */
function ask(system: ImportedSystem, ranking: RankedAssumptions): Promise<ImportedSystem | undefined> {
  return withPrompts(async (prompt) => {
    let current: ImportedSystem | undefined = system;
    for (const [setting, effect] of ranking.important.slice(0, MAX_QUESTIONS)) {
      const before: ImportedSystem = current;
      current = await prompt(
        `\n${describe(system, setting, effect).join("\n")}`,
        "The real value, in the same form (Enter to skip)",
        (text) => (text === "" ? ok(before) : answer(before, setting, text, "")),
      );
      if (current === undefined) break;
    }
    return current;
  });
}

async function compare(
  system: ImportedSystem,
  flags: ExecutorFlags,
): Promise<{ lines: string[]; caution: string | undefined } | undefined> {
  let result: RunResult | undefined;
  const job = { set: comparisonSettings(system), seed: "1", recordsCalls: true };
  const outcome = await executeExperiment(fixedExperiment([[job]]), variantJobs(sourceOf(system)), flags, {
    unit: "runs  Comparing the latencies",
    logsProgress: true,
    onResults: ([first]) => (result = first),
  });
  if (!isComplete(outcome)) return undefined;
  const { rows, verdict, caution } = compareLatencies(system, result!.endpoints ?? []);
  const omitted = rows.length - MAX_ROWS;
  const lines = [
    ...formatTable([LATENCY_COLUMNS, ...rows.slice(0, MAX_ROWS)]),
    ...(omitted > 0 ? [`… and ${omitted} more`] : []),
    verdict,
    ...(caution === undefined ? [] : [`! ${caution}`]),
  ];
  const title = "Measured and simulated latency at the recorded load";
  return { lines: ["", title, ...lines.map((line) => `  ${line}`)], caution };
}

function formatRanking(
  system: ImportedSystem,
  ranking: RankedAssumptions,
  file: string,
  caution: string | undefined,
): string[] {
  const important = ranking.important.flatMap(([setting, effect]) => describe(system, setting, effect));
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ["", title, ...lines.map((line) => `  ${line}`)];
  const { search } = ranking;
  const command =
    search &&
    `lightcone threshold ${shellQuote(file)} --set ${shellQuote(`faults=${search.faults}`)} --vary ${search.vary} --condition recovered`;
  return [
    ...section("Predictions", [
      ...(caution === undefined ? [] : [`! ${caution}`]),
      ...ranking.predictions,
      ...(command === undefined ? [] : [`For a precise threshold: ${command}`]),
    ]),
    ...section(
      "Assumptions that matter, most important first. State them in the file, or with --set",
      important,
    ),
    "",
  ];
}
