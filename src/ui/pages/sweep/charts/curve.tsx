import { scaleLinear, type ScaleLinear } from "d3";
import { useRef, type ReactNode } from "react";
import type { PreparedSweep, Variations } from "../../../../experiments/index.ts";
import { useSize } from "../../../shared/browser/use-size.ts";
import { axisPositions, cellAt, isNumericAxis, needsLogScale, valueIndicesOf } from "./layout.ts";
import {
  axisTitle,
  formatCellEstimate,
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isPartial,
  isProportionMeasure,
  measureTitle,
  shortPaths,
  shortValue,
  worstDecile,
  type CellEstimate,
  type Measure,
} from "../measure.ts";
import type { SweepRuns } from "../sweep-runs.ts";
import { LABEL_GAP, useTextSize, labelWidth, leftMargin, bottomMargin, labelOffset } from "./margins.ts";

interface Props {
  readonly vary: Variations;
  /** Index in `vary` of the x-axis parameter. The other parameters keep their selected values. */
  readonly axis: number;
  readonly runs: SweepRuns;
  readonly measure: Measure;
  readonly units: PreparedSweep["units"];
  readonly selected: number;
  readonly onSelect: (cell: number) => void;
  readonly height: number;
}

const RIGHT = 24;
/** Minimum gap between two x-axis labels, in pixels. */
const MIN_LABEL_GAP = 12;
/**
 * A point without an estimate is labeled "none" if the x-axis has at most this many values, and with a dash otherwise.
 */
const MAX_WORD_LABELS = 8;

/** Plots a measure against one parameter, with a 95% confidence band for the mean. */
export function Curve(props: Props): ReactNode {
  const { vary, axis, runs, measure, units, selected, onSelect, height } = props;
  const frame = useRef<HTMLDivElement>(null);
  const { width } = useSize(frame);
  const textSize = useTextSize();
  const bottom = bottomMargin(textSize);
  const [, values] = vary[axis]!;
  const name = shortPaths(vary.map(([path]) => path))[axis]!;
  const indices = valueIndicesOf(vary, selected);
  const here = indices[axis]!;
  const cells = values.map((_, valueIndex) => cellAt(vary, indices.with(axis, valueIndex)));
  const summaries = cells.map((cell) => runs.summaryOf(cell));
  const estimate = summaries.map((summary) => getCellEstimate(summary, measure));
  const isOrdered = isNumericAxis(values);
  const isProportionScale = isProportionMeasure(measure, units);
  const deciles = cells.map((cell) =>
    isProportionScale || !isOrdered ? undefined : worstDecile(runs.rowsOf(cell), measure),
  );
  const y = estimateScale(estimate, deciles, isProportionScale, [height - bottom, textSize]);
  const ticks = y.ticks(4);
  const left = leftMargin(
    ticks.map((tick) => formatMeasureNumber(tick, measure, units)),
    textSize,
  );
  const xs = axisPositions(values).map((fraction) => left + fraction * Math.max(0, width - left - RIGHT));
  const points = estimate.flatMap(({ value }, index) =>
    value === undefined ? [] : [{ index, x: xs[index]!, y: y(value) }],
  );
  return (
    <div ref={frame} className="sweep-curve" style={{ height }}>
      <input
        type="range"
        aria-label={`${measureTitle(measure, units)}, by ${name}`}
        aria-valuetext={`${formatCombination([[name, values[here]!]])}: ${formatCellEstimate(estimate[here]!, measure, units, summaries[here]!.runs)}`}
        min={0}
        max={values.length - 1}
        value={here}
        onChange={(event) => onSelect(cells[event.currentTarget.valueAsNumber]!)}
      />
      {width > 0 && (
        <svg width={width} height={height} aria-hidden="true">
          {ticks.map((tick) => (
            <g key={tick}>
              <path className="grid" d={`M${left} ${y(tick)}H${width - RIGHT}`} />
              <text className="t2 end" x={left - LABEL_GAP} y={y(tick) + textSize / 3}>
                {formatMeasureNumber(tick, measure, units)}
              </text>
            </g>
          ))}
          {isOrdered ? <Band {...{ estimate, xs }} toY={y} /> : <Intervals {...{ estimate, xs }} toY={y} />}
          <path
            className="tenth"
            d={lineOf(
              deciles.flatMap((decile, index) => (decile === undefined ? [] : [[xs[index]!, y(decile)]])),
            )}
          />
          {isOrdered && <path className="mean" d={lineOf(points.map((one) => [one.x, one.y]))} />}
          {points.map((one) => (
            <circle
              key={one.index}
              className={`${one.index === here ? "here" : ""} ${isPartial(summaries[one.index]!, measure) ? "partial" : ""}`}
              cx={one.x}
              cy={one.y}
              r={one.index === here ? 5 : 3}
            />
          ))}
          {estimate.map(
            ({ value }, index) =>
              value === undefined &&
              summaries[index]!.runs > 0 && (
                // oxlint-disable-next-line react/no-array-index-key
                <text key={index} className="t2 mid" x={xs[index]} y={height - bottom - 6}>
                  {values.length <= MAX_WORD_LABELS ? "none" : "–"}
                </text>
              ),
          )}
          <AxisValues
            {...{ values, xs, here, width, textSize }}
            y={height - bottom + labelOffset(textSize)}
          />
          <text className="t3 mid" x={(left + width - RIGHT) / 2} y={height - textSize / 3}>
            {axisTitle(name, needsLogScale(values))}
          </text>
          {cells.map((cell, index) => {
            const from = index === 0 ? 0 : (xs[index - 1]! + xs[index]!) / 2;
            const to = index === cells.length - 1 ? width : (xs[index]! + xs[index + 1]!) / 2;
            return (
              <rect
                key={cell}
                className="hit-area"
                x={from}
                width={Math.max(0, to - from)}
                height={height}
                onClick={() => onSelect(cell)}
              />
            );
          })}
        </svg>
      )}
    </div>
  );
}

function lineOf(points: readonly (readonly number[])[]): string {
  // A line through one point has no length, so it is drawn as a short dash.
  if (points.length === 1) return `M${points[0]![0]! - 6} ${points[0]![1]!}h12`;
  return points.map(([x, y], index) => `${index === 0 ? "M" : "L"}${x!} ${y!}`).join("");
}

/**
 * Returns the y-axis scale. It includes 0 so that heights are proportional to values, and ends at 1 for proportions.
 */
export function estimateScale(
  estimates: readonly CellEstimate[],
  deciles: readonly (number | undefined)[],
  isProportionScale: boolean,
  range: readonly [number, number],
): ScaleLinear<number, number> {
  const means = estimates.flatMap(({ value }) => value ?? []);
  const tops = [...estimates.map(({ high }) => high), ...deciles].flatMap((end) => end ?? []);
  const high = isProportionScale ? 1 : Math.max(0, ...means, ...tops);
  // The bottom of the axis depends only on the means. It ignores the lower confidence bounds, which can be impossible
  // values such as a negative latency.
  const low = Math.min(0, ...means);
  return scaleLinear([low, high === low ? low + 1 : high], range);
}

interface BandProps {
  readonly estimate: readonly CellEstimate[];
  readonly xs: readonly number[];
  readonly toY: ScaleLinear<number, number>;
}

/** Draws the confidence band between adjacent points that both have an interval. */
function Band({ estimate, xs, toY }: BandProps): ReactNode {
  return estimate.slice(1).map((next, index) => {
    const before = estimate[index]!;
    if (before.low === undefined || next.low === undefined) return null;
    const [left, right] = [xs[index]!, xs[index + 1]!];
    const lowerBound = toY.domain()[0]!;
    const ends = [before.high!, next.high!, next.low, before.low].map((end) => Math.max(lowerBound, end));
    const [a, b, c, d] = ends.map(toY);
    // oxlint-disable-next-line react/no-array-index-key
    return <path key={index} className="band" d={`M${left} ${a!}L${right} ${b!}V${c!}L${left} ${d!}z`} />;
  });
}

/**
 * Draws an error bar at each point. Used instead of a continuous confidence band if the x-axis values are not numeric.
 */
function Intervals({ estimate, xs, toY }: BandProps): ReactNode {
  const d = estimate.flatMap(({ low, high }, index) => {
    if (low === undefined || high === undefined) return [];
    const [x, from, to] = [xs[index]!, toY(Math.max(toY.domain()[0]!, low)), toY(high)];
    return [`M${x - 6} ${from}h12m-6 0V${to}m-6 0h12`];
  });
  return <path className="interval" d={d.join("")} />;
}

interface AxisValuesProps {
  readonly values: readonly string[];
  readonly xs: readonly number[];
  readonly here: number;
  readonly width: number;
  readonly textSize: number;
  readonly y: number;
}

/** Draws as many x-axis labels as fit, giving priority to the selected value. */
export function AxisValues({ values, xs, here, width, textSize, y }: AxisValuesProps): ReactNode {
  const occupied: (readonly [from: number, to: number])[] = [];
  const order = [here, 0, values.length - 1, ...values.keys()];
  const shown = new Map<number, number>();
  for (const index of order) {
    const half = (labelWidth(shortValue(values[index]!), textSize) + MIN_LABEL_GAP) / 2;
    const x = Math.max(half, Math.min(width - half, xs[index]!));
    const [from, to] = [x - half, x + half];
    if (shown.has(index) || occupied.some((other) => from < other[1] && to > other[0])) continue;
    occupied.push([from, to]);
    shown.set(index, x);
  }
  return Array.from(shown, ([index, x]) => (
    <text key={index} className={`mid ${index === here ? "ta tb" : "t2"}`} x={x} y={y}>
      {shortValue(values[index]!)}
    </text>
  ));
}
