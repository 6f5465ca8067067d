import type { ReactNode } from "react";
import { combinationsOf } from "../../../../experiments/index.ts";
import { useIsPhone } from "../../../shared/browser/use-media.ts";
import { HeatMap } from "../../../views/charts/kit/heat-map.tsx";
import { heatScale } from "../../../views/charts/kit/heat-scale.ts";
import {
  formatCellEstimate,
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isPartial,
  isProportionMeasure,
  measureTitle,
  shortPaths,
  shortValue,
} from "../measure.ts";
import type { SweepChartProps } from "./curve.tsx";
import { cellAt, valueIndicesOf } from "./layout.ts";

/**
 * Renders one heat map if two parameters vary. If more vary, renders one heat map for each combination of the remaining
 * parameters, all with the same color scale.
 */
export function HeatMaps({ vary, runs, measure, units, selected, onSelect }: SweepChartProps): ReactNode {
  const summaries = runs.points.map((_, cell) => runs.summaryOf(cell));
  const values = summaries.flatMap((summary) => getCellEstimate(summary, measure).value ?? []);
  const scale = heatScale(values, isProportionMeasure(measure, units));
  const others = vary.slice(2);
  const rowHeight = useIsPhone() ? 46 : others.length > 0 ? 30 : 38;
  const names = shortPaths(vary.map(([path]) => path));
  const [columns, rows] = vary.map(([, all], index) => ({
    title: names[index]!,
    labels: all.map(shortValue),
  }));
  const [x, y, ...selectedRest] = valueIndicesOf(vary, selected);
  const format = (value: number): string => formatMeasureNumber(value, measure, units);
  const contentOf = (cell: number) => {
    const summary = summaries[cell]!;
    const estimate = getCellEstimate(summary, measure);
    const { value } = estimate;
    return {
      value,
      text: value === undefined ? "–" : format(value) + (isPartial(summary, measure) ? "*" : ""),
      description: `${formatCombination(runs.points[cell]!)}: ${formatCellEstimate(estimate, measure, units, summary.runs)}`,
    };
  };
  const notes = [
    scale.isLogarithmic && scale.bounds[0]! < scale.bounds.at(-1)! && "Colors: log scale.",
    summaries.some((summary) => isPartial(summary, measure)) && "* Some runs have no value.",
  ];
  return (
    <div className={others.length > 0 ? "heat-maps multiples" : "heat-maps"}>
      {combinationsOf(others).map((set, index) => {
        const rest = valueIndicesOf(others, index);
        return (
          <HeatMap
            key={formatCombination(set)}
            title={measureTitle(measure, units)}
            note={[set.length > 0 && `With ${formatCombination(set)}.`, ...notes].filter(Boolean).join(" ")}
            columns={columns!}
            rows={rows!}
            cellAt={(column, row) => contentOf(cellAt(vary, [column, row, ...rest]))}
            selected={rest.join() === selectedRest.join() ? [x!, y!] : undefined}
            onSelect={(column, row) => onSelect(cellAt(vary, [column, row, ...rest]))}
            {...{ scale, format, rowHeight }}
          />
        );
      })}
    </div>
  );
}
