import type { ReactNode } from "react";
import { axisPositions, sortedUniqueValues } from "../../../views/charts/kit/parameter-axis.ts";
import { ScatterChart } from "../../../views/charts/kit/scatter-chart.tsx";
import type { SweepChartProps } from "../charts/curve.tsx";
import {
  axisTitle,
  formatCellEstimate,
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isPartial,
  measureTitle,
  shortPaths,
  shortValue,
} from "../measure.ts";

interface Props extends SweepChartProps {
  /** Whether each parameter was sampled on a logarithmic scale. */
  readonly logarithmic: readonly boolean[];
}

/**
 * Renders one scatter plot per parameter. All parameters vary at once, so a trend in a plot shows that its parameter
 * has an effect regardless of the others.
 */
export function Scatters({ vary, logarithmic, runs, measure, units, selected, onSelect }: Props): ReactNode {
  const names = shortPaths(vary.map(([path]) => path));
  const points = runs.points.flatMap((set, id) => {
    const summary = runs.summaryOf(id);
    const estimate = getCellEstimate(summary, measure);
    const description = `${formatCombination(set)}: ${formatCellEstimate(estimate, measure, units, summary.runs)}`;
    return estimate.value === undefined
      ? []
      : { id, y: estimate.value, description, isHollow: isPartial(summary, measure) };
  });
  return (
    <div className="multiples">
      <p className="quiet">
        Each point is one combination and appears in every chart. Hollow: some runs have no value.
      </p>
      {vary.map(([path, values], index) => {
        const unique = sortedUniqueValues(values);
        const positions = axisPositions(unique, logarithmic[index]);
        const positionOf = new Map(unique.map((value, rank) => [value, positions[rank]!]));
        return (
          <ScatterChart
            key={path}
            title={measureTitle(measure, units)}
            height={200}
            x={{
              title: axisTitle(names[index]!, logarithmic[index]!),
              labels: unique.map(shortValue),
              positions,
            }}
            format={(value) => formatMeasureNumber(value, measure, units)}
            points={points.map((one) => ({
              ...one,
              x: shortValue(values[one.id]!),
              position: positionOf.get(values[one.id]!)!,
            }))}
            {...{ selected, onSelect }}
          />
        );
      })}
    </div>
  );
}
