import { formatPercent, toPercent } from "../../../base/index.ts";
import {
  detectedPairs,
  fixedDurationUs,
  rankFactors,
  sensitivityNotes,
  type Estimate,
  type SensitivityPlan,
  type SensitivityResult,
} from "../../../experiments/index.ts";
import { type Scenario } from "../../../scenario/index.ts";
import type { ExperimentOutcome } from "../../execution/run-experiment.ts";
import { STOP_REASON_TEXT } from "../../cancellation.ts";
import { durationLines, formatEstimateCells } from "../../output/format-interval.ts";
import { formatThousands } from "../../output/print.ts";
import { formatTable, formatField } from "../../output/format-table.ts";
import { formatMetric, formatWallTime } from "../../output/format-number.ts";

export function describeSensitivity(
  scenario: Scenario,
  plan: SensitivityPlan,
  result: SensitivityResult,
  { ended, wallMs }: ExperimentOutcome,
): string {
  return [
    scenario.title,
    "",
    formatField(
      "runs",
      `${formatThousands(result.runs)} in ${formatWallTime(wallMs)}; each trajectory and sample has its own seeds`,
    ),
    ...durationLines(
      fixedDurationUs(
        scenario,
        plan.factors.map(({ path }) => path),
      ),
    ),
    ...(ended === undefined
      ? []
      : [formatField("status", `stopped early: ${STOP_REASON_TEXT[ended]}; the results are partial`)]),
    ...Object.keys(result.metrics).flatMap((metric) => describeMetric(metric, plan, result)),
  ].join("\n");
}

function describeMetric(
  metric: string,
  { factors, confidence }: SensitivityPlan,
  result: SensitivityResult,
): string[] {
  const format = (value: number): string => formatMetric(metric, value);
  const ranked = rankFactors(factors, result, metric, format);
  const effects = ranked.map(({ name, size, finding }) => [
    name,
    ...(size === undefined ? ["–", ""] : formatEstimateCells(metric, size)),
    finding,
  ]);
  const sobolRows = ranked.flatMap(({ name, effect, firstOrder, total }) =>
    firstOrder && total
      ? [
          [
            name,
            ...sobolCells(firstOrder),
            ...sobolCells(total),
            effect.verdict === "not-detected" ? "not detected" : "",
          ],
        ]
      : [],
  );
  const pairs = detectedPairs(factors, result, metric).map(({ name, index }) => [
    name,
    "",
    "",
    ...sobolCells(index),
  ]);
  const notes = sensitivityNotes(factors, result, metric, format);
  const section = (heading: string, rows: readonly (readonly string[])[]): string[] => [
    "",
    `${metric}: ${heading}, ${formatPercent(confidence)} intervals`,
    ...formatTable(rows).map((line) => `  ${line}`),
  ];
  return [
    ...section("largest change over the values of each setting (Morris screening)", effects),
    ...(sobolRows.length === 0
      ? []
      : section("share of its variance (Sobol indices)", [
          ["", "first order", "", "total"],
          ...sobolRows,
          ...pairs,
        ])),
    ...(notes.length === 0 ? [] : ["", ...notes.map((note) => `  ${note}`)]),
  ];
}

function sobolCells({ value, low, high }: Estimate): string[] {
  return [formatPercent(value, 0), `${toPercent(low, 0, Math.floor)} to ${toPercent(high, 0, Math.ceil)}%`];
}
