import { formatPercent, pluralize } from "../../../base/index.ts";
import {
  asMetricErrors,
  CONFIDENCE,
  isPassingSelfCheck,
  parseCombination,
  Replication,
  resultRecordOf,
  sweepColumns,
  unitsOf,
  withMetrics,
  type ReplicationResult,
} from "../../../experiments/index.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { executeRuns, type ExperimentOutcome } from "../../execution/run-experiment.ts";
import { startUp, STOP_REASON_TEXT } from "../../cancellation.ts";
import { EXIT, worstExitCode, type ExitCode } from "../../exit-code.ts";
import { createLessonReader } from "../../files.ts";
import {
  formatPrecision,
  formatMetricCells,
  formatProportionCells,
  formatStoppedRuns,
  formatUnattainable,
} from "../../output/format-interval.ts";
import { parseTimeLimit, type ExecutorFlags } from "../../options/experiment-options.ts";
import {
  formatCondition,
  printInputErrors,
  printJson,
  printLine,
  formatThousands,
} from "../../output/print.ts";
import type { Settings } from "../../options/settings.ts";
import { readSource } from "../../input/open-scenario.ts";
import { explainExitCode } from "../sweep/format-sweep.ts";
import type { Invoked } from "../../results/result-record.ts";
import { formatTable, formatField } from "../../output/format-table.ts";
import { formatWallTime } from "../../../session/index.ts";
import { digestResult } from "../../results/result-digest.ts";

export interface RepeatOptions extends Invoked, ExecutorFlags {
  readonly seeds?: number;
  readonly precision?: number;
  readonly confidence?: number;
  readonly maxRuns: number;
  readonly set: Settings;
  readonly metric: readonly string[];
  readonly timeLimit?: string;
  readonly json?: boolean;
}

/** Runs a scenario with consecutive seeds and prints the mean and confidence interval of each metric. */
export async function repeatRun(name: string, options: RepeatOptions): Promise<ExitCode> {
  const { seeds, precision, maxRuns, confidence = CONFIDENCE, metric, timeLimit, json = false } = options;
  const loaded = await startUp(() => withMetrics(readSource(name, options.set), metric));
  if (!loaded.ok) return printInputErrors(asMetricErrors(loaded.error, metric), json);
  const { file } = loaded.value;
  const scenario = await startUp(() =>
    parseCombination(loaded.value, [], { readLesson: createLessonReader(file) }),
  );
  if (!scenario.ok) return printInputErrors(asMetricErrors(scenario.error, metric), json);
  const timeLimitMs = parseTimeLimit(timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const columns = sweepColumns([], [scenario.value]);
  const replication = new Replication(columns.results, {
    confidence,
    maxRuns: seeds ?? maxRuns,
    ...(precision === undefined ? {} : { precision }),
    ...(metric.length === 0 ? {} : { metrics: metric }),
  });
  const outcome = await executeRuns(replication, loaded.value, options, { timeLimitMs: timeLimitMs.value });
  if (outcome.errors !== undefined) return printInputErrors(outcome.errors, json);
  const result = replication.result();
  const digest = digestResult([result, replication.fingerprint], outcome.ended === undefined);
  if (json) {
    const { ended, wallMs, skippedFaultRuns } = outcome;
    printJson({
      title: scenario.value.title,
      ...resultRecordOf(loaded.value, options, seedsOf(result)),
      digest,
      units: unitsOf(columns),
      ...result,
      skippedFaultRuns,
      ...(ended === undefined ? {} : { ended }),
      wallMs,
    });
  } else printLine(describe(scenario.value, result, outcome, maxRuns), false);
  const isComplete = outcome.ended === undefined && result.isPrecise !== false;
  return worstExitCode(outcome.code, isComplete ? EXIT.valid : EXIT.unknown);
}

function seedsOf({ runs }: ReplicationResult): string {
  return runs === 0 ? "none" : `1 to ${runs}`;
}

function describe(
  { title, violations, claims: written, variantClaims }: Scenario,
  result: ReplicationResult,
  { ended, wallMs }: ExperimentOutcome,
  maxRuns: number,
): string {
  const { runs, metrics, checks, claims, confidence } = result;
  if (runs === 0) {
    const why = ended === undefined ? "" : ` (${STOP_REASON_TEXT[ended]})`;
    return [title, "", `  No run finished in ${formatWallTime(wallMs)}${why}, so there are no results.`].join(
      "\n",
    );
  }
  const conditions = new Map(
    written
      .filter(({ isForOtherSettings }) => isForOtherSettings)
      .map(({ description, expect }) => [description, formatCondition(expect, description)]),
  );
  const proportionRows = (all: ReplicationResult["checks"]): string[][] =>
    Object.entries(all)
      .filter(([name, proportion]) => !isPassingSelfCheck(name, [proportion]))
      .map(([name, proportion]) => [
        conditions.get(name) ?? name,
        ...formatProportionCells(proportion, runs),
      ]);
  const interval = `${formatPercent(confidence)} interval`;
  return [
    title,
    "",
    formatField(
      "runs",
      `${formatThousands(runs)}, with the seeds ${seedsOf(result)}, in ${formatWallTime(wallMs)}`,
    ),
    ...(result.stoppedEarly === 0
      ? []
      : [formatField("incomplete", formatStoppedRuns(result.stoppedEarly, runs))]),
    formatField("precision", formatPrecisionStatus(result, ended, maxRuns)),
    ...section(
      `Metrics: mean over the runs, ${interval}`,
      Object.entries(metrics).map(([name, mean]) => [name, ...formatMetricCells(name, mean, runs)]),
    ),
    ...section(`Checks: fraction of runs in which they are valid, ${interval}`, proportionRows(checks)),
    ...section(`Claims: fraction of runs in which they hold, ${interval}`, proportionRows(claims)),
    ...(variantClaims.length === 0
      ? []
      : [
          "",
          `Not checked: ${pluralize(variantClaims.length, "claim")} with other settings. To apply those, use --set.`,
        ]),
    ...explainExitCode(violations, [result]),
  ].join("\n");
}

function formatPrecisionStatus(
  result: ReplicationResult,
  ended: ExperimentOutcome["ended"],
  maxRuns: number,
): string {
  const { precision, isPrecise, slowest } = result;
  const stopNote = ended === undefined ? "" : `stopped early: ${STOP_REASON_TEXT[ended]}`;
  if (precision === undefined) return stopNote === "" ? "all requested runs were made" : stopNote;
  if (Object.keys(result.metrics).length === 0)
    return `not applicable: the scenario has no metrics (add one with --metric)${stopNote === "" ? "" : `; ${stopNote}`}`;
  const target = formatPrecision(precision, Object.keys(result.metrics));
  const slowestNote = slowest === undefined ? "" : `; ${slowest} needs the most runs`;
  if (isPrecise === true) return `${target} reached${slowestNote}`;
  const stopped =
    stopNote !== ""
      ? `, ${stopNote}${slowestNote}`
      : result.runs >= maxRuns
        ? `, stopped at --max-runs${slowestNote}`
        : "";
  const reasons = formatUnattainable(result);
  const unattainable =
    reasons.length === 0
      ? ""
      : `${stopped === "" ? ":" : ";"} ${reasons.join(", ")}; --metric selects the metrics that must be precise`;
  return `${target} not reached${stopped}${unattainable}`;
}

/** Formats a table under a heading. Returns no lines if it has no rows. */
export function section(heading: string, rows: readonly (readonly string[])[]): string[] {
  return rows.length === 0 ? [] : ["", heading, ...formatTable(rows).map((line) => `  ${line}`)];
}
