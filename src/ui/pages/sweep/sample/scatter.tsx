import { useRef, type ReactNode } from "react";
import type { PreparedSweep, Variations } from "../../../../experiments/index.ts";
import { useSize } from "../../../shared/browser/use-size.ts";
import { AxisValues, estimateScale } from "../charts/curve.tsx";
import { axisPositions, sortedUniqueValues } from "../charts/layout.ts";
import {
  axisTitle,
  formatCellEstimate,
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isPartial,
  measureTitle,
  shortPaths,
  type Measure,
} from "../measure.ts";
import type { SweepRuns } from "../sweep-runs.ts";
import { LABEL_GAP, useTextSize, leftMargin, bottomMargin, labelOffset } from "../charts/margins.ts";

interface Props {
  readonly vary: Variations;
  /** Whether each parameter was sampled on a logarithmic scale. */
  readonly logarithmic: readonly boolean[];
  readonly runs: SweepRuns;
  readonly measure: Measure;
  readonly units: PreparedSweep["units"];
  readonly selected: number;
  readonly onSelect: (cell: number) => void;
}

/**
 * Renders one scatter plot per parameter. All parameters vary at once, so a trend in a plot shows that its parameter
 * has an effect regardless of the others.
 */
export function Scatters(props: Props): ReactNode {
  const { vary, logarithmic, measure, units } = props;
  const names = shortPaths(vary.map(([path]) => path));
  return (
    <figure className="several">
      <figcaption>
        <b>{measureTitle(measure, units)}</b>
        <span>
          Each point is one combination and appears in every chart. Hollow: some runs have no value.
        </span>
      </figcaption>
      <div className="multiples">
        {vary.map(([path, values], index) => (
          <Scatter
            key={path}
            {...props}
            name={names[index]!}
            values={values}
            isLogarithmic={logarithmic[index]!}
          />
        ))}
      </div>
    </figure>
  );
}

const HEIGHT = 200;
const RIGHT = 16;

interface ScatterProps extends Omit<Props, "vary" | "logarithmic"> {
  readonly isLogarithmic: boolean;
  readonly name: string;
  /** The parameter's value in each combination. */
  readonly values: readonly string[];
}

function Scatter({
  name,
  values,
  isLogarithmic,
  runs,
  measure,
  units,
  selected,
  onSelect,
}: ScatterProps): ReactNode {
  const frame = useRef<HTMLDivElement>(null);
  const { width } = useSize(frame);
  const textSize = useTextSize();
  const bottom = bottomMargin(textSize);
  const uniqueValues = sortedUniqueValues(values);
  const positions = axisPositions(uniqueValues, isLogarithmic);
  const estimates = values.map((_, cell) => getCellEstimate(runs.summaryOf(cell), measure));
  const means = estimates.map(({ value }) => (value === undefined ? {} : { value }));
  const toY = estimateScale(means, [], false, [HEIGHT - bottom, textSize]);
  const ticks = toY.ticks(3);
  const left = leftMargin(
    ticks.map((tick) => formatMeasureNumber(tick, measure, units)),
    textSize,
  );
  const toX = (position: number): number => left + position * Math.max(0, width - left - RIGHT);
  const rankByValue = new Map(uniqueValues.map((value, rank) => [value, rank]));
  const ranks = values.map((value) => rankByValue.get(value)!);
  const order = Array.from(values.keys()).sort((one, other) => ranks[one]! - ranks[other]!);
  const formatPoint = (cell: number): string =>
    `${formatCombination(runs.points[cell]!)}: ${formatCellEstimate(estimates[cell]!, measure, units, runs.summaryOf(cell).runs)}`;
  return (
    <div ref={frame} className="sweep-curve" style={{ height: HEIGHT }}>
      <input
        type="range"
        aria-label={`${measureTitle(measure, units)}, by ${name}`}
        aria-valuetext={formatPoint(selected)}
        min={0}
        max={values.length - 1}
        value={order.indexOf(selected)}
        onChange={(event) => onSelect(order[event.currentTarget.valueAsNumber]!)}
      />
      {width > 0 && (
        <svg width={width} height={HEIGHT} aria-hidden="true">
          {ticks.map((tick) => (
            <g key={tick}>
              <path className="grid" d={`M${left} ${toY(tick)}H${width - RIGHT}`} />
              <text className="t2 end" x={left - LABEL_GAP} y={toY(tick) + textSize / 3}>
                {formatMeasureNumber(tick, measure, units)}
              </text>
            </g>
          ))}
          {order.flatMap((cell) => {
            const { value } = estimates[cell]!;
            if (value === undefined) return [];
            const at = { cx: toX(positions[ranks[cell]!]!), cy: toY(value) };
            const partial = isPartial(runs.summaryOf(cell), measure) ? "partial" : "";
            return (
              <g key={cell} onClick={() => onSelect(cell)}>
                <title>{formatPoint(cell)}</title>
                <circle className="hit-area" {...at} r="8" />
                <circle
                  className={`${cell === selected ? "here" : ""} ${partial}`}
                  {...at}
                  r={cell === selected ? 6 : 3}
                />
              </g>
            );
          })}
          <AxisValues
            {...{ width, textSize }}
            values={uniqueValues}
            xs={positions.map(toX)}
            here={ranks[selected]!}
            y={HEIGHT - bottom + labelOffset(textSize)}
          />
          <text className="t3 mid" x={(left + width - RIGHT) / 2} y={HEIGHT - textSize / 3}>
            {axisTitle(name, isLogarithmic)}
          </text>
        </svg>
      )}
    </div>
  );
}
