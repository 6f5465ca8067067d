import { scaleLinear, type ScaleLinear } from "d3";
import { useRef, type ReactNode } from "react";
import { paretoFront, type PreparedSweep, type TradeOffPoint } from "../../../../experiments/index.ts";
import { useSize } from "../../../shared/browser/use-size.ts";
import {
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isMoreBetter,
  measureTitle,
  type Measure,
} from "../measure.ts";
import type { SweepRuns } from "../sweep-runs.ts";
import { LABEL_GAP, useTextSize, labelWidth, leftMargin, bottomMargin, labelOffset } from "./margins.ts";

interface Props {
  readonly runs: SweepRuns;
  readonly measure: Measure;
  readonly against: Measure;
  readonly units: PreparedSweep["units"];
  readonly selected: number;
  readonly onSelect: (cell: number) => void;
}

const HEIGHT = 320;
const MIN_RIGHT = 24;
const Y_TICKS = 4;

/** Plots every combination by two measures and highlights the Pareto front. */
export function TradeOff({ runs, measure, against, units, selected, onSelect }: Props): ReactNode {
  const frame = useRef<HTMLDivElement>(null);
  const { width } = useSize(frame);
  const textSize = useTextSize();
  const bottom = bottomMargin(textSize);
  const points = runs.points.flatMap((_, cell): TradeOffPoint[] => {
    const summary = runs.summaryOf(cell);
    const [{ value: x }, { value: y }] = [
      getCellEstimate(summary, against),
      getCellEstimate(summary, measure),
    ];
    return x === undefined || y === undefined ? [] : [{ cell, x, y }];
  });
  const front = paretoFront(points, { x: isMoreBetter(against), y: isMoreBetter(measure) });
  const toY = scaleLinear(paddedDomain(points.map(({ y }) => y)), [HEIGHT - bottom, textSize]);
  const left = leftMargin(
    toY.ticks(Y_TICKS).map((tick) => formatMeasureNumber(tick, measure, units)),
    textSize,
  );
  const xDomain = paddedDomain(points.map(({ x }) => x));
  // The last x-axis label may be centered on the right edge of the plot.
  const right = Math.max(
    MIN_RIGHT,
    labelWidth(formatMeasureNumber(xDomain[1], against, units), textSize) / 2,
  );
  const toX = scaleLinear(xDomain, [left, Math.max(left, width - right)]);
  const order = points.toSorted((a, b) => a.x - b.x || a.y - b.y);
  const selectedIndex = order.findIndex(({ cell }) => cell === selected);
  const formatPoint = ({ cell, x, y }: TradeOffPoint): string =>
    `${formatCombination(runs.points[cell]!)}: ${formatMeasureNumber(x, against, units)} and ${formatMeasureNumber(y, measure, units)}`;
  return (
    <figure>
      <figcaption>
        <b>
          {measure.name} against {against.name}
        </b>
        <span>Line: Pareto front (no other combination is better in both)</span>
      </figcaption>
      <div ref={frame} className="sweep-curve" style={{ height: HEIGHT }}>
        {order.length > 0 && (
          <input
            type="range"
            aria-label={`${measureTitle(measure, units)}, against ${against.name}`}
            aria-valuetext={selectedIndex < 0 ? "none" : formatPoint(order[selectedIndex]!)}
            min={0}
            max={order.length - 1}
            value={Math.max(0, selectedIndex)}
            onChange={(event) => onSelect(order[event.currentTarget.valueAsNumber]!.cell)}
          />
        )}
        {width > 0 && (
          <svg width={width} height={HEIGHT} aria-hidden="true">
            <Axes {...{ toX, toY, measure, against, units, width, textSize }} />
            <path
              className="front"
              d={front.map(({ x, y }, index) => `${index === 0 ? "M" : "L"}${toX(x)} ${toY(y)}`).join("")}
            />
            {points.map((point) => (
              <g key={point.cell} onClick={() => onSelect(point.cell)}>
                <title>{formatPoint(point)}</title>
                <circle className="hit-area" cx={toX(point.x)} cy={toY(point.y)} r="12" />
                <circle
                  className={point.cell === selected ? "here" : front.includes(point) ? "" : "beaten"}
                  cx={toX(point.x)}
                  cy={toY(point.y)}
                  r={point.cell === selected ? 6 : 4}
                />
              </g>
            ))}
          </svg>
        )}
      </div>
    </figure>
  );
}

interface AxesProps extends Pick<Props, "measure" | "against" | "units"> {
  readonly toX: ScaleLinear<number, number>;
  readonly toY: ScaleLinear<number, number>;
  readonly width: number;
  readonly textSize: number;
}

function Axes({ toX, toY, measure, against, units, width, textSize }: AxesProps): ReactNode {
  const [left = 0, end = 0] = toX.range();
  return (
    <>
      {toY.ticks(Y_TICKS).map((tick) => (
        <g key={tick}>
          <path className="grid" d={`M${left} ${toY(tick)}H${end}`} />
          <text className="t2 end" x={left - LABEL_GAP} y={toY(tick) + textSize / 3}>
            {formatMeasureNumber(tick, measure, units)}
          </text>
        </g>
      ))}
      {toX.ticks(Math.max(2, width / (10 * textSize))).map((tick) => (
        <text key={tick} className="t2 mid" x={toX(tick)} y={toY.range()[0]! + labelOffset(textSize)}>
          {formatMeasureNumber(tick, against, units)}
        </text>
      ))}
      <text className="t3 mid" x={(left + end) / 2} y={HEIGHT - textSize / 3}>
        {measureTitle(against, units)}
      </text>
    </>
  );
}

/** Returns a padded axis domain. It starts at 0 if the smallest value is close to 0. */
function paddedDomain(values: readonly number[]): [number, number] {
  if (values.length === 0) return [0, 1];
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const padding = (high - low) * 0.06 || Math.abs(high) * 0.1 || 1;
  return [low >= 0 && low < (high - low) / 2 ? 0 : low - padding, high + padding];
}
