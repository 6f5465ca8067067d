import { scaleLinear } from "d3";
import type { ReactNode } from "react";
import { paretoFront, type TradeOffPoint } from "../../../../experiments/index.ts";
import { ScatterChart, type ScatterPoint } from "../../../views/charts/kit/scatter-chart.tsx";
import {
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isMoreBetter,
  measureTitle,
  type Measure,
} from "../measure.ts";
import type { SweepChartProps } from "./curve.tsx";

/** Plots every combination by two measures and highlights the Pareto front. */
export function TradeOff(props: SweepChartProps & { readonly against: Measure }): ReactNode {
  const { runs, measure, against, units, selected, onSelect } = props;
  const points = runs.points.flatMap((_, cell): TradeOffPoint[] => {
    const [x, y] = [against, measure].map((one) => getCellEstimate(runs.summaryOf(cell), one).value);
    return x === undefined || y === undefined ? [] : [{ cell, x, y }];
  });
  const front = paretoFront(points, { x: isMoreBetter(against), y: isMoreBetter(measure) });
  const toPosition = scaleLinear(paddedDomain(points.map(({ x }) => x)), [0, 1]);
  const ticks = toPosition.ticks(5);
  const formatX = (value: number): string => formatMeasureNumber(value, against, units);
  const format = (value: number): string => formatMeasureNumber(value, measure, units);
  const toPoint = (point: TradeOffPoint): ScatterPoint => ({
    ...point,
    id: point.cell,
    position: toPosition(point.x),
    description: `${formatCombination(runs.points[point.cell]!)}: ${formatX(point.x)} and ${format(point.y)}`,
    isHollow: !front.includes(point),
  });
  return (
    <ScatterChart
      title={measureTitle(measure, units)}
      note="Line: Pareto front (no other combination is better in both)"
      height={320}
      x={{
        title: measureTitle(against, units),
        labels: ticks.map(formatX),
        positions: ticks.map(toPosition),
      }}
      yDomain={paddedDomain(points.map(({ y }) => y))}
      points={points.map(toPoint)}
      joined={front.map(toPoint)}
      {...{ format, selected, onSelect }}
    />
  );
}

/** Returns a padded axis domain. It starts at 0 if the smallest value is close to 0. */
function paddedDomain(values: readonly number[]): [number, number] {
  if (values.length === 0) return [0, 1];
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const padding = (high - low) * 0.06 || Math.abs(high) * 0.1 || 1;
  return [low >= 0 && low < (high - low) / 2 ? 0 : low - padding, high + padding];
}
