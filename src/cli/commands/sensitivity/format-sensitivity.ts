import { formatPercent, toPercent } from "../../../base/index.ts";
import {
  detectedPairs,
  halfWidth,
  fixedDurationUs,
  rankFactors,
  sensitivityNotes,
  type Estimate,
  type SensitivityPlan,
  type SensitivityResult,
} from "../../../experiments/index.ts";
import { unitOfMetric, type Scenario } from "../../../scenario/index.ts";
import type { ExperimentOutcome } from "../../execution/run-experiment.ts";
import { STOP_REASON_TEXT } from "../../cancellation.ts";
import {
  formatEstimateValue,
  durationLines,
  formatIntervalBounds,
  formatTable,
} from "../../output/format-interval.ts";
import { formatThousands } from "../../output/print.ts";

export function describeSensitivity(
  scenario: Scenario,
  plan: SensitivityPlan,
  result: SensitivityResult,
  { ended, wallMs }: ExperimentOutcome,
): string {
  return [
    scenario.title,
    "",
    `  runs       ${formatThousands(result.runs)} in ${Math.round(wallMs / 100) / 10} s; each trajectory and sample has its own seeds`,
    ...durationLines(
      fixedDurationUs(
        scenario,
        plan.factors.map(({ path }) => path),
      ),
    ),
    ...(ended === undefined
      ? []
      : [`  status     stopped early: ${STOP_REASON_TEXT[ended]}; the results are partial`]),
    ...Object.keys(result.metrics).flatMap((metric) => describeMetric(metric, plan, result)),
  ].join("\n");
}

function describeMetric(
  metric: string,
  { factors, confidence }: SensitivityPlan,
  result: SensitivityResult,
): string[] {
  const withUnit = (number: string): string => `${number} ${unitOfMetric(metric)}`.trimEnd();
  const format = (value: number): string => withUnit(String(Number(value.toPrecision(3))));
  const ranked = rankFactors(factors, result, metric, format);
  const effects = ranked.map(({ name, size, finding }) => {
    if (size === undefined) return [name, "–", "", finding];
    // Treat a confidence interval whose width is only floating-point error as zero, so that no extra digits are
    // printed.
    const half = halfWidth(size) > 1e-9 * size.value ? halfWidth(size) : 0;
    return [
      name,
      withUnit(formatEstimateValue(size.value, half)),
      formatIntervalBounds(size.low, size.high),
      finding,
    ];
  });
  const sobolRows = ranked.flatMap(({ name, effect, alone, total }) =>
    alone && total
      ? [
          [
            name,
            ...sobolCells(alone),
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
          ["", "alone", "", "with others"],
          ...sobolRows,
          ...pairs,
        ])),
    ...(notes.length === 0 ? [] : ["", ...notes.map((note) => `  ${note}`)]),
  ];
}

function sobolCells({ value, low, high }: Estimate): string[] {
  return [formatPercent(value, 0), `${toPercent(low, 0, Math.floor)} to ${toPercent(high, 0, Math.ceil)}`];
}
