import type { Command } from "commander";
import { shellQuote } from "../../base/index.ts";
import {
  DEFAULT_MITIGATION_SEEDS,
  formatMitigationCells,
  formatMitigationNotes,
  MitigationComparison,
  mitigationColumns,
  mitigationJobs,
  resultRecordOf,
  type MitigationRanking,
} from "../../experiments/index.ts";
import { startUp, STOP_REASON_TEXT } from "../cancellation.ts";
import { executeExperiment } from "../execution/run-experiment.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { readSource } from "../input/open-scenario.ts";
import { jsonOption, scenarioArgument, timeLimitOption } from "../options/common.ts";
import { addExecutorOptions, parseTimeLimit, type ExecutorFlags } from "../options/experiment-options.ts";
import { confidenceOption, integerParser } from "../options/precision-options.ts";
import { settingsOption, type Settings } from "../options/settings.ts";
import { formatTable } from "../output/format-table.ts";
import { printInputErrors, printJson, printLine } from "../output/print.ts";
import { digestResult } from "../results/result-digest.ts";
import type { Invoked } from "../results/result-record.ts";
import { formatDiagnosis } from "./run/diagnosis.ts";

interface MitigateOptions extends Invoked, ExecutorFlags {
  readonly set: Settings;
  readonly seeds: number;
  readonly confidence?: number;
  readonly timeLimit?: string;
  readonly json?: boolean;
}

const MAX_SEEDS = 10_000;

export function defineMitigate(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Diagnose a scenario, and run it with each standard mitigation that applies and each variant in its claims, all with the same seeds. Rank them by recovery and availability.",
    )
    .addArgument(scenarioArgument())
    .addOption(settingsOption())
    .option(
      "--seeds <n>",
      "Run each variant with the seeds 1 to n",
      integerParser(MAX_SEEDS),
      DEFAULT_MITIGATION_SEEDS,
    )
    .addOption(confidenceOption())
    .addOption(timeLimitOption())
    .addOption(jsonOption())
    .action(async (file: string, options: MitigateOptions) => exit(await mitigate(file, options)));
  addExecutorOptions(command);
}

async function mitigate(name: string, options: MitigateOptions): Promise<ExitCode> {
  const json = options.json === true;
  const source = await startUp(() => readSource(name, options.set));
  if (!source.ok) return printInputErrors(source.error, json);
  const timeLimitMs = parseTimeLimit(options.timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const comparison = new MitigationComparison(options);
  const { errors, ended, wallMs } = await executeExperiment(
    comparison,
    mitigationJobs(source.value),
    options,
    {
      timeLimitMs: timeLimitMs.value,
    },
  );
  if (errors !== undefined) return printInputErrors(errors, json);
  const ranking = comparison.result();
  const title = comparison.plan?.title ?? name;
  const digest = digestResult([ranking], ended === undefined);
  if (json) {
    const record = resultRecordOf(
      source.value,
      options,
      ranking.seeds === 0 ? "none" : `1 to ${ranking.seeds}`,
    );
    printJson({ title, ...ranking, ...record, digest, ended, wallMs });
  } else printLine(describe(title, ranking, options.set), false);
  if (ended !== undefined)
    printLine(`Stopped after ${ranking.seeds} of ${options.seeds} seeds (${STOP_REASON_TEXT[ended]}).`, true);
  return ended === undefined && ranking.mitigations.length > 0 ? EXIT.valid : EXIT.unknown;
}

function describe(title: string, ranking: MitigationRanking, common: Settings = []): string {
  const { headline, diagnosis, baseline, mitigations } = ranking;
  const columns = mitigationColumns(ranking);
  const rows = (baseline === undefined ? [] : [baseline, ...mitigations]).map((outcome) => {
    const cells = formatMitigationCells(outcome);
    return [outcome.name, ...columns.map(([key]) => cells[key].join(" ").trim())];
  });
  const header = ["variant", ...columns.map(([, heading]) => heading.toLowerCase())];
  const flags = mitigations.flatMap(({ name, change, set }) => [
    `${name}: ${change}`,
    `  ${[...common, ...set].map(([path, value]) => `--set ${shellQuote(`${path}=${value}`)}`).join(" ")}`,
  ]);
  return [
    title,
    `  ${headline}`,
    ...section("Diagnosis", formatDiagnosis(diagnosis)),
    ...section(
      "Ranking",
      rows.length === 0 ? [] : [...formatTable([header, ...rows]), ...formatMitigationNotes(ranking)],
    ),
    ...section("To apply a mitigation, add its flags to lightcone run", flags),
  ].join("\n");
}

function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ["", heading, ...lines.map((line) => `  ${line}`)];
}
