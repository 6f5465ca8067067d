import {
  asMetricErrors,
  parseScale,
  planScaledRun,
  NEAR_THRESHOLD,
  resultRecordOf,
  ScaledRun,
  withMetrics,
  type ScaledRunResult,
} from "../../../experiments/index.ts";
import { worstVerdict } from "../../../scenario/index.ts";
import { describeScaledRun, describeScaledRunCost, formatWallTime } from "../../../session/index.ts";
import { startUp, STOP_REASON_TEXT } from "../../cancellation.ts";
import { executeRuns, type ExperimentOutcome } from "../../execution/run-experiment.ts";
import { EXIT, exitCodeOf, type ExitCode } from "../../exit-code.ts";
import { readSource } from "../../input/open-scenario.ts";
import { parseTimeLimit } from "../../options/experiment-options.ts";
import type { ScaleFlags } from "../../options/scale-options.ts";
import { formatField } from "../../output/format-table.ts";
import { printInputErrors, printJson, printLine } from "../../output/print.ts";
import { digestResult } from "../../results/result-digest.ts";
import { section, type RepeatOptions } from "./repeat.ts";

/** Runs a scenario at two scales, and prints its metrics at full size with their errors. */
export async function runScaled(name: string, options: RepeatOptions & ScaleFlags): Promise<ExitCode> {
  const { seeds, metric, confirm: confirms = false, json = false } = options;
  const loaded = await startUp(() => withMetrics(readSource(name, options.set), metric));
  if (!loaded.ok) return printInputErrors(asMetricErrors(loaded.error, metric), json);
  const plan = await startUp(() => planScaledRun(loaded.value, parseScale(options.scale!)!));
  if (!plan.ok) return printInputErrors(asMetricErrors(plan.error, metric), json);
  const timeLimitMs = parseTimeLimit(options.timeLimit);
  if (!timeLimitMs.ok) return printInputErrors([timeLimitMs.error], json);
  const experiment = new ScaledRun(plan.value, { ...(seeds !== undefined && { seeds }), confirms });
  const warning = describeScaledRunCost(experiment.cost);
  if (warning !== undefined) printLine(`Warning: ${warning}`, true);
  const outcome = await executeRuns(experiment, plan.value.source, options, {
    timeLimitMs: timeLimitMs.value,
  });
  if (outcome.errors !== undefined) return printInputErrors(outcome.errors, json);
  const result = experiment.result();
  const { ended, wallMs } = outcome;
  const { title } = plan.value;
  const digest = digestResult(result, ended === undefined);
  if (json)
    printJson({
      title,
      ...resultRecordOf(loaded.value, options, `1 to ${result.runs}, each used once`),
      digest,
      ...result,
      ...(ended === undefined ? {} : { ended }),
      wallMs,
    });
  else printLine(describe(title, result, outcome, confirms), false);
  const verdict = worstVerdict(Object.values(result.claims).map((claim) => claim.fullSize ?? claim.verdict));
  const isIncomplete =
    ended !== undefined ||
    (confirms && result.isConfirmed !== true) ||
    Object.keys(result.omitted).length > 0 ||
    Object.values(result.metrics).some(({ value }) => value === undefined);
  return verdict === "valid" && isIncomplete ? EXIT.unknown : exitCodeOf(verdict);
}

function describe(
  title: string,
  result: ScaledRunResult,
  { ended, wallMs }: ExperimentOutcome,
  confirms: boolean,
): string {
  const { headline, confirmation, scales, checks, metrics, claims, omitted } = describeScaledRun(
    result,
    confirms,
  );
  const nextStep =
    result.whyUnknown === undefined
      ? "To test it with a full-size run, add --confirm."
      : "Run it at full size, or locate the threshold with lightcone threshold --scale.";
  const fullSizeCell = (text: string | undefined): string[] =>
    text === undefined ? [] : [`full size: ${text}`];
  return [
    title,
    "",
    `  ${headline}`,
    ...(confirms || [undefined, NEAR_THRESHOLD].includes(result.whyUnknown)
      ? [`  ${confirmation ?? nextStep}`]
      : []),
    "",
    formatField("scales", scales),
    formatField("runs", `${result.runs}, each with its own seed, in ${formatWallTime(wallMs)}`),
    formatField("checks", checks),
    ...(ended === undefined ? [] : [formatField("status", `stopped early: ${STOP_REASON_TEXT[ended]}`)]),
    ...section(
      metrics.title,
      metrics.rows.map(({ name, value, error, fullSize, reason }) => [
        name,
        value,
        error,
        ...fullSizeCell(fullSize),
        ...(reason === undefined ? [] : [reason]),
      ]),
    ),
    ...section(
      claims.title,
      claims.rows.map(({ name, verdict, fullSize }) => [verdict, name, ...fullSizeCell(fullSize)]),
    ),
    ...section(omitted.title, omitted.rows),
  ].join("\n");
}
