import type { ReactNode } from "react";
import type { PreparedSweep, Variations } from "../../../../experiments/index.ts";
import { CurveChart } from "../../../views/charts/kit/curve-chart.tsx";
import { axisPositions, isNumericAxis, needsLogScale } from "../../../views/charts/kit/parameter-axis.ts";
import {
  axisTitle,
  formatCellEstimate,
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isMoreBetter,
  isPartial,
  isProportionMeasure,
  measureTitle,
  shortPaths,
  shortValue,
  worstDecile,
  type Measure,
} from "../measure.ts";
import type { SweepRuns } from "../sweep-runs.ts";
import { cellAt, valueIndicesOf } from "./layout.ts";

/** The inputs of every chart of a sweep. `selected` is the index of a combination. */
export interface SweepChartProps {
  readonly vary: Variations;
  readonly runs: SweepRuns;
  readonly measure: Measure;
  readonly units: PreparedSweep["units"];
  readonly selected: number;
  readonly onSelect: (cell: number) => void;
}

/** Plots a measure against the first parameter. The other parameters keep their selected values. */
export function Curve({ vary, runs, measure, units, selected, onSelect }: SweepChartProps): ReactNode {
  const [, values] = vary[0]!;
  const name = shortPaths(vary.map(([path]) => path))[0]!;
  const indices = valueIndicesOf(vary, selected);
  const here = indices[0]!;
  const cells = values.map((_, valueIndex) => cellAt(vary, indices.with(0, valueIndex)));
  const summaries = cells.map((cell) => runs.summaryOf(cell));
  const estimates = summaries.map((summary) => getCellEstimate(summary, measure));
  const isContinuous = isNumericAxis(values);
  const isProportion = isProportionMeasure(measure, units);
  const deciles =
    isProportion || !isContinuous ? [] : cells.map((cell) => worstDecile(runs.rowsOf(cell), measure));
  const decileName = isMoreBetter(measure) ? "p10" : "p90";
  const states = summaries.map((summary, at) =>
    isPartial(summary, measure)
      ? "partial"
      : summary.runs > 0 && estimates[at]!.value === undefined
        ? "none"
        : undefined,
  );
  const notes = [
    vary.length > 1 && `With ${formatCombination(runs.points[selected]!.slice(1))}.`,
    `${isContinuous ? "Band" : "Error bars"}: 95% confidence interval.`,
    deciles.some((decile) => decile !== undefined) && `Dashed: ${decileName} of the runs.`,
    states.includes("partial") && "Hollow: some runs have no value.",
  ];
  const estimate = formatCellEstimate(estimates[here]!, measure, units, summaries[here]!.runs);
  return (
    <CurveChart
      title={measureTitle(measure, units)}
      note={notes.filter(Boolean).join(" ")}
      height={280}
      x={{
        title: axisTitle(name, needsLogScale(values)),
        labels: values.map(shortValue),
        positions: axisPositions(values),
      }}
      series={[
        {
          label: "Mean",
          tone: "blue",
          values: estimates.map(({ value }) => value),
          low: estimates.map(({ low }) => low),
          high: estimates.map(({ high }) => high),
        },
        { label: decileName, tone: "muted", dash: "dashed", values: deciles },
      ]}
      top={isProportion ? 1 : undefined}
      format={(value) => formatMeasureNumber(value, measure, units)}
      selected={here}
      onSelect={(point) => onSelect(cells[point]!)}
      description={`${formatCombination([[name, values[here]!]])}: ${estimate}`}
      {...{ isContinuous, states }}
    />
  );
}
