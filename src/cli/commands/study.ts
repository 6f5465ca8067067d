import type { Command } from "commander";
import { shellQuote } from "../../base/index.ts";
import { checksOf, resultRecordOf, Study, studyJobs, type StudyResult } from "../../experiments/index.ts";
import {
  describeMethod,
  describeScenario,
  findingsOf,
  formatOutcome,
  formatStatus,
  formatVersusBest,
  summarizeStudy,
  type PointFinding,
  type StudyFindings,
} from "../../reports/index.ts";
import { formatSettingFlags, MAX_STUDY_SEEDS } from "../../scenario/index.ts";
import { startUp, STOP_REASON_TEXT } from "../cancellation.ts";
import { executeExperiment } from "../execution/run-experiment.ts";
import { EXIT, exitCodeOf, type ExitCode } from "../exit-code.ts";
import { readSource } from "../input/open-scenario.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../options/common.ts";
import { addExecutorOptions, parseTimeLimit, type ExecutorFlags } from "../options/experiment-options.ts";
import { confidenceOption, integerParser } from "../options/precision-options.ts";
import { settingsOption, type Settings } from "../options/settings.ts";
import { formatTable } from "../output/format-table.ts";
import { printInputErrors, printJson, printLine } from "../output/print.ts";
import { digestResult } from "../results/result-digest.ts";
import type { Invoked } from "../results/result-record.ts";

interface StudyFlags extends Invoked, ExecutorFlags {
  readonly set: Settings;
  readonly candidate?: readonly string[];
  readonly seeds?: number;
  readonly confidence?: number;
  readonly timeLimit?: string;
  readonly json?: boolean;
}

export function defineStudy(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Run each candidate of the scenario's `study` in each quality scenario, with the same seeds. Exit with 0 if the study's `decision` meets every requirement (without one, if any candidate does), 1 if not, and 2 if the runs cannot tell.",
    )
    .addArgument(scenarioArgument())
    .addOption(settingsOption())
    .option(
      "--candidate <name>",
      "Run only this candidate, and fail unless it meets every requirement; repeatable",
      (name: string, names: readonly string[] | undefined) => [...(names ?? []), name],
    )
    .option("--seeds <n>", "Use the seeds 1 to n (default: the study's)", integerParser(MAX_STUDY_SEEDS))
    .addOption(confidenceOption())
    .addOption(timeLimitOption())
    .addOption(jsonOption())
    .action(async (file: string, flags: StudyFlags) => exit(await runStudy(file, flags)));
  addExecutorOptions(command);
}

async function runStudy(name: string, flags: StudyFlags): Promise<ExitCode> {
  const json = flags.json === true;
  const source = await startUp(() => readSource(name, flags.set));
  if (!source.ok) return printInputErrors(source.error, json);
  const timeLimitMs = parseTimeLimit(flags.timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const study = new Study({ ...flags, candidates: flags.candidate });
  const { errors, ended, wallMs } = await executeExperiment(study, studyJobs(source.value), flags, {
    timeLimitMs: timeLimitMs.value,
    logsProgress: true,
  });
  if (errors !== undefined) return printInputErrors(errors, json);
  const result = study.result();
  const findings = result && findingsOf(result, flags.candidate);
  // The remaining seeds could still miss a requirement.
  const verdict = ended === undefined ? findings!.verdict : "unknown";
  const summary = result && summarizeStudy(result, findings!);
  const digest = digestResult([summary], ended === undefined);
  const prefix = ended === undefined ? "" : "So far: ";
  if (json) {
    const record = resultRecordOf(
      source.value,
      flags,
      result === undefined ? "none" : `1 to ${result.seeds}`,
    );
    const headline = summary && prefix + summary.headline;
    printJson({ ...summary, headline, verdict, ...record, digest, ended, wallMs });
  } else if (result !== undefined) {
    const replay = replayHint(name, flags.set, findings!);
    printLine([...describe(result, findings!, prefix), ...replay].join("\n"), false);
  }
  if (result?.columns.every(({ isRequired }) => !isRequired) === true)
    printLine("The study has no `require`, so no result can make this command fail.", true);
  if (ended !== undefined)
    printLine(
      `Stopped ${result === undefined ? "before the first seed had finished" : result.seeds < study.seeds ? `after ${result.seeds} of ${study.seeds} seeds` : "before the long runs had finished"} (${STOP_REASON_TEXT[ended]}).${result?.columns.some(({ isLongTerm }) => isLongTerm) === true ? " Long runs come last, and can still overturn any verdict or difference above." : ""}`,
      true,
    );
  return ended === undefined ? exitCodeOf(verdict) : EXIT.unknown;
}

const MARKS = { met: "✓", missed: "✗", borderline: "?", unknown: "?" } as const;

function describe(result: StudyResult, findings: StudyFindings, prefix: string): string[] {
  const { plan, candidates } = result;
  const points = (all: readonly PointFinding[]): string[] =>
    all.flatMap(({ title, effects }) => [title, ...effects.map(({ text }) => `  ${text}`)]);
  const risks = Array.from(Map.groupBy(findings.risks, ({ candidate }) => candidate)).flatMap(
    ([candidate, own]) => [candidates[candidate]!.name, ...own.map(({ text }) => `  ${text}`)],
  );
  return [
    plan.title,
    `  ${prefix}${findings.headline}`,
    `  ${describeMethod(result)}`,
    ...plan.scenarios.flatMap((scenario, index) =>
      section(`${scenario.name}: ${describeScenario(scenario)}`, matrixLines(result, index)),
    ),
    ...section("Pareto front", findings.front),
    ...section("Trade-off points", points(findings.tradeOffPoints)),
    ...section("Sensitivity points", points(findings.sensitivityPoints)),
    ...section("Risks", risks),
    ...section("Limits of this study", findings.notes),
  ];
}

function matrixLines(result: StudyResult, scenario: number): string[] {
  const { columns, candidates } = result;
  const criteria = columns.flatMap((column, at) => {
    if (column.scenario !== scenario) return [];
    const rows = candidates.map(({ name, outcomes }) => {
      const outcome = outcomes[at]!;
      const remarks = [
        formatStatus(outcome).replace(/^(met|missed)$/, ""),
        formatVersusBest(column, outcome),
      ];
      const mark = outcome.status === undefined ? " " : MARKS[outcome.status];
      return [`${mark} ${name}`, ...formatOutcome(column, outcome), remarks.filter(Boolean).join("; ")];
    });
    return [column.label, ...formatTable(rows).map((line) => `  ${line}`)];
  });
  const consistency = candidates.flatMap(({ name, runs }) => {
    const text = checksOf(runs[scenario]!).consistency;
    return text === undefined ? [] : [[`    ${name}`, text]];
  });
  return [
    ...criteria,
    ...(consistency.length === 0 ? [] : ["strongest consistency", ...formatTable(consistency)]),
  ];
}

/** Returns the command that replays the first risk. */
function replayHint(name: string, common: Settings, { risks: [risk] }: StudyFindings): string[] {
  if (risk === undefined) return [];
  const flags = formatSettingFlags({ set: [...common, ...risk.run.set], params: [] });
  return section("To replay the first risk (--json has the settings of every cell)", [
    `lightcone run ${shellQuote(name)} --seed ${risk.run.seed}${flags}`,
  ]);
}

function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ["", heading, ...lines.map((line) => `  ${line}`)];
}
