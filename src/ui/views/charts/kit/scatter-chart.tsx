import { line, scaleLinear } from "d3";
import type { ReactNode } from "react";
import { axisHeight, marginFor, valueScale, XAxis, YAxis } from "./axes.tsx";
import { ChartFrame, type Surface } from "./chart-frame.tsx";
import { Point, valueTicks, type ValueAxis } from "./curve-chart.tsx";

export interface ScatterPoint {
  readonly id: number;
  /** The position on the x axis, from 0 to 1. */
  readonly position: number;
  /** The value on the x axis, for the CSV file. */
  readonly x: number | string;
  readonly y: number;
  readonly description: string;
  readonly isHollow: boolean;
}

interface Props {
  readonly title: string;
  readonly note?: string | undefined;
  readonly height: number;
  readonly x: ValueAxis;
  /** The range of the y axis. Default: from zero. */
  readonly yDomain?: readonly [number, number];
  readonly format: (value: number) => string;
  readonly points: readonly ScatterPoint[];
  /** The points to join with a dashed line, such as a Pareto front. */
  readonly joined?: readonly ScatterPoint[];
  readonly selected: number;
  readonly onSelect: (id: number) => void;
}

/** Plots one point per combination of parameters. */
export function ScatterChart(props: Props): ReactNode {
  const { title, note, height, x, points, selected, onSelect } = props;
  const order = points.toSorted((a, b) => a.position - b.position || a.y - b.y);
  const index = order.findIndex(({ id }) => id === selected);
  const stepper = {
    label: `${title}, by ${x.title}`,
    count: order.length,
    index,
    text: order[index]?.description ?? "none",
    onChange: (at: number) => onSelect(order[at]!.id),
  };
  const rows = () => [
    [x.title, title, "Description"],
    ...order.map((one) => [one.x, one.y, one.description]),
  ];
  return (
    <ChartFrame {...{ title, note, height, rows, stepper }} minHeightEm={12}>
      {(surface) => <Drawing {...props} surface={surface} />}
    </ChartFrame>
  );
}

function Drawing(props: Props & { readonly surface: Surface }): ReactNode {
  const { surface, x, yDomain, format, points, joined = [], selected, onSelect } = props;
  const { width, height, textSize } = surface;
  const vertical = { top: textSize, bottom: height - axisHeight(textSize, true), textSize };
  const values = points.map((one) => one.y);
  const fitted = yDomain && scaleLinear(yDomain, [vertical.bottom, vertical.top]);
  const { y, ticks } = fitted
    ? { y: fitted, ticks: fitted.ticks(4) }
    : valueScale([Math.min(0, ...values), Math.max(0, ...values)], vertical);
  const plot = { ...vertical, left: marginFor(ticks.map(format), textSize), right: width - textSize };
  const toX = scaleLinear([0, 1], [plot.left + textSize / 2, plot.right]);
  const here = x.labels.indexOf(String(points.find(({ id }) => id === selected)?.x));
  return (
    <g className="tone-blue">
      <YAxis plot={plot} ticks={ticks.map((tick) => ({ at: y(tick), label: format(tick) }))} />
      <XAxis {...{ plot, width }} ticks={valueTicks(x.labels, x.positions.map(toX), here)} title={x.title} />
      <path
        className="plot-line dashed"
        d={line()(joined.map((one) => [toX(one.position), y(one.y)])) ?? ""}
      />
      {points.map(({ id, position, y: value, description, isHollow }) => (
        <g key={id} onClick={() => onSelect(id)}>
          <title>{description}</title>
          <circle className="plot-target" cx={toX(position)} cy={y(value)} r="12" />
          <Point x={toX(position)} y={y(value)} isSelected={id === selected} isHollow={isHollow} />
        </g>
      ))}
    </g>
  );
}
