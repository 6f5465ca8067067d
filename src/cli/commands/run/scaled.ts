import { formatNumber } from "../../../base/index.ts";
import {
  asMetricErrors,
  describeScale,
  parseScale,
  planScaledRun,
  resultRecordOf,
  ScaledRun,
  withMetrics,
  type ScaledMetric,
  type ScaledRunResult,
} from "../../../experiments/index.ts";
import { isBooleanMetric, worstVerdict } from "../../../scenario/index.ts";
import { formatMetric, formatWallTime } from "../../../session/index.ts";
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
  if (experiment.cost > 1)
    printLine(
      `Warning: this fleet is small, so the scaled runs cost as much as ${formatNumber(experiment.cost)} full-size runs.`,
      true,
    );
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
  const { scales, runs, metrics, claims, omitted, whyUnknown, isConfirmed } = result;
  const hasFullSize = Object.values(metrics).some(({ fullSize }) => fullSize !== undefined);
  const status =
    isConfirmed === undefined
      ? confirms
        ? hasFullSize
          ? "Use the values of the full-size run."
          : "Not confirmed: the full-size run did not finish."
        : whyUnknown === undefined
          ? "To test it with a full-size run, add --confirm."
          : "Run it at full size, or locate the threshold with lightcone threshold --scale."
      : isConfirmed
        ? "Confirmed: a full-size run lies within the errors."
        : "Not confirmed: a full-size run lies outside the errors.";
  return [
    title,
    "",
    `  ${whyUnknown === undefined ? "Scaled result, in full-size figures." : `No scaled result: ${whyUnknown}.`}`,
    `  ${status}`,
    "",
    formatField("scales", scales.map(describeScale).join(" and ")),
    formatField("runs", `${runs}, each with its own seed, in ${formatWallTime(wallMs)}`),
    formatField("checks", "not evaluated in scaled runs"),
    ...(ended === undefined ? [] : [formatField("status", `stopped early: ${STOP_REASON_TEXT[ended]}`)]),
    ...section(
      "Metrics: estimate for a full-size run, and its error",
      Object.entries(metrics).map(([name, metric]) => [
        name,
        ...formatEstimate(name, metric, whyUnknown),
        ...(metric.fullSize === undefined
          ? []
          : [`full size: ${metric.fullSize === null ? "–" : formatMetric(name, metric.fullSize)}`]),
      ]),
    ),
    ...section(
      "Claims: decided only if the errors, and slightly less or more load, do not change the verdict",
      Object.entries(claims).map(([name, { verdict, fullSize }]) => [
        verdict,
        name,
        ...(fullSize === undefined ? [] : [`full size: ${fullSize}`]),
      ]),
    ),
    ...section("Not estimated", Object.entries(omitted)),
  ].join("\n");
}

function formatEstimate(
  name: string,
  { value, error, whyUnknown }: ScaledMetric,
  common: string | undefined,
): string[] {
  if (value === undefined) return ["–", whyUnknown === common ? "" : whyUnknown!];
  return [
    formatMetric(name, value),
    isBooleanMetric(name) ? "in every scaled run" : `± ${formatMetric(name, error!)}`,
  ];
}
