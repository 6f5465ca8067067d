import { useRef, type ReactNode } from "react";
import type { PreparedSweep, Variations } from "../../../../experiments/index.ts";
import { useSize } from "../../../shared/components/use-size.ts";
import { AxisValues, scaleOver } from "../charts/curve.tsx";
import { bottomMargin, LABEL_GAP, labelOffset, leftMargin, useTextSize } from "../charts/margins.ts";
import { isPartial, tellCell, type Measure } from "../measure.ts";
import { axisTitle, figureText, measureTitle, setText, shortPaths, toldText } from "../measure-words.ts";
import { ascending, sharesOf } from "../charts/layout.ts";
import type { SweepRuns } from "../sweep-runs.ts";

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
 * Renders one scatter plot per parameter. A trend indicates that the parameter has an effect regardless of the others.
 */
export function Scatters(props: Props): ReactNode {
  const { vary, logarithmic, measure, units } = props;
  const names = shortPaths(vary.map(([path]) => path));
  return (
    <figure className="several">
      <figcaption>
        <b>{measureTitle(measure, units)}</b>
        <span>
          Each point is one combination; it is in every picture. Hollow: not every run has a number.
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
  const known = ascending(values);
  const shares = sharesOf(known, isLogarithmic);
  const told = values.map((_, cell) => tellCell(runs.summaryOf(cell), measure));
  const means = told.map(({ value }) => (value === undefined ? {} : { value }));
  const toY = scaleOver(means, [], false, [HEIGHT - bottom, textSize]);
  const ticks = toY.ticks(3);
  const left = leftMargin(
    ticks.map((tick) => figureText(tick, measure, units)),
    textSize,
  );
  const toX = (share: number): number => left + share * Math.max(0, width - left - RIGHT);
  const placeOf = new Map(known.map((value, place) => [value, place]));
  const places = values.map((value) => placeOf.get(value)!);
  const order = Array.from(values.keys()).sort((one, other) => places[one]! - places[other]!);
  const wordsOf = (cell: number): string =>
    `${setText(runs.points[cell]!)}: ${toldText(told[cell]!, measure, units, runs.summaryOf(cell).runs)}`;
  return (
    <div ref={frame} className="sweep-curve" style={{ height: HEIGHT }}>
      <input
        type="range"
        aria-label={`${measureTitle(measure, units)}, by ${name}`}
        aria-valuetext={wordsOf(selected)}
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
                {figureText(tick, measure, units)}
              </text>
            </g>
          ))}
          {order.flatMap((cell) => {
            const { value } = told[cell]!;
            if (value === undefined) return [];
            const at = { cx: toX(shares[places[cell]!]!), cy: toY(value) };
            const partial = isPartial(runs.summaryOf(cell), measure) ? "partial" : "";
            return (
              <g key={cell} onClick={() => onSelect(cell)}>
                <title>{wordsOf(cell)}</title>
                <circle className="room" {...at} r="8" />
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
            values={known}
            xs={shares.map(toX)}
            here={places[selected]!}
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
