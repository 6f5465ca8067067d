import { scaleLinear } from "d3";
import { memo, type ReactNode } from "react";
import { isolatedBins } from "../../common/isolated-bins.ts";
import type { TimeBins } from "../../../../session/index.ts";
import type { RowValues } from "./binned-chart.ts";
import { topOf, type LoadRow, type Shape } from "./load-rows.ts";
import type { PlotArea, Scale } from "./plot-frame.tsx";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";

interface Props extends PlotArea {
  readonly rows: readonly LoadRow[];
  readonly bins: TimeBins;
  /** Number of bins played so far. */
  readonly shown: number;
  /** Values shown next to the rows, taken at the playhead or from the bin under the pointer. */
  readonly values: RowValues;
}

/**
 * Height of a chart row in ems: two lines of labels plus the gap to the next row. The font shrinks if the rows are
 * shorter than this.
 */
const ROW_HEIGHT_EM = 2.8;
const MIN_TEXT_SIZE = 12;

/** Draws stacked chart rows, each with its current value on the right. */
export function LoadPlot({
  rows,
  bins,
  shown,
  values,
  x,
  top,
  bottom,
  right,
  textSize: maxTextSize,
  isPhone,
}: Props): ReactNode {
  const rowHeight = (bottom - top) / rows.length;
  const textSize = Math.min(maxTextSize, Math.max(MIN_TEXT_SIZE, Math.floor(rowHeight / ROW_HEIGHT_EM)));
  return (
    <>
      <defs>
        <pattern id="rungs" width="4" height="4" patternUnits="userSpaceOnUse">
          {/* Retries are filled with vertical stripes on a translucent background. The background keeps a bar visible even if it is narrow enough to fall between two stripes. */}
          <rect width="4" height="4" fill="var(--flow)" fillOpacity="0.4" />
          <rect width="1.5" height="4" fill="var(--flow)" />
        </pattern>
      </defs>
      {rows.map((row, index) => {
        const base = top + (index + 1) * rowHeight;
        const [primary, secondary] = (shown === 0 ? undefined : values.get(row.id)) ?? ["", ""];
        const hasTwoLines = secondary !== "" || isPhone;
        const middle = base - rowHeight / 2 + textSize * 0.35;
        return (
          <g key={row.id} style={{ fontSize: textSize }}>
            <Curves row={row} bins={bins} shown={shown} x={x} base={base} height={rowHeight - 8} />
            <Labels row={row} bins={bins} shown={shown} x={x} base={base} height={rowHeight - 8} />
            {!isPhone && (
              <>
                <text x={0} y={middle - textSize * 0.6} className="tb">
                  {row.title}
                </text>
                <text x={0} y={middle + textSize * 0.6} className="t3">
                  {row.detail}
                </text>
              </>
            )}
            <text x={right + 10} y={middle - (hasTwoLines ? textSize * 0.6 : 0)} className="tb">
              {primary}
            </text>
            <text x={right + 10} y={middle + textSize * 0.6} className="t2">
              {isPhone && (row.needsSecondaryText !== true || secondary === "") ? row.title : secondary}
            </text>
          </g>
        );
      })}
    </>
  );
}

interface CurvesProps {
  readonly row: LoadRow;
  readonly bins: TimeBins;
  readonly shown: number;
  readonly x: Scale;
  readonly base: number;
  readonly height: number;
}

const Curves = memo(
  function Curves({ row, bins, shown, x, base, height }: CurvesProps): ReactNode {
    const y = scaleLinear([0, topOf(row, shown)], [base, base - height]);
    const [from = 0, to = 0] = x.range();
    return (
      <>
        <path className="load-base" d={`M${from} ${Math.round(base) + 0.5}H${to}`} />
        {row.shapes.map((shape) => (
          <path
            key={shape.variant}
            className={`load-${shape.variant}`}
            d={pathOf(shape, bins, shown, x, y)}
            {...(shape.variant === "retries" ? { fill: "url(#rungs)" } : {})}
          />
        ))}
        {row.shapes
          .filter(({ variant }) => !AREAS.includes(variant) && variant !== "outline")
          .flatMap(({ variant, values }) =>
            isolatedBins(values, shown).map((bin) => (
              <circle
                key={`${variant} ${bin}`}
                className={`load-dot load-${variant}`}
                cx={x((bin + 0.5) * bins.widthUs)}
                cy={y(values[bin]!)}
                r={variant === "line" ? 1.25 : 2.5}
              />
            )),
          )}
      </>
    );
  },
  (a, b) =>
    a.row === b.row &&
    a.shown === b.shown &&
    a.base === b.base &&
    a.height === b.height &&
    a.x.range().join() === b.x.range().join(),
);

/** Draws each series label to the left of its first value if it fits, and otherwise above it. */
function Labels({ row, bins, shown, x, base, height }: CurvesProps): ReactNode {
  const y = scaleLinear([0, topOf(row, shown)], [base, base - height]);
  const [from = 0] = x.range();
  const uniqueKey = createUniqueKeys();
  return row.shapes.map(({ label, values }) => {
    const first = values.slice(0, shown).findIndex((value) => value !== undefined);
    if (label === undefined || first < 0) return null;
    const at = x((first + 0.5) * bins.widthUs);
    const isBefore = at - from > label.length * 8 + 8;
    const level = y(values[first]!);
    return (
      <text
        key={uniqueKey(label)}
        className={isBefore ? "t2 end" : "halo"}
        x={isBefore ? at - 6 : from + 2}
        y={isBefore ? level + 4 : level - 4}
      >
        {label}
      </text>
    );
  });
}

const AREAS: readonly Shape["variant"][] = ["flow", "retries", "good", "burn"];

/**
 * Returns the SVG path for a series. Areas and outlines are stepped because they show per-bin counts. Lines connect bin
 * centers and break at missing values.
 */
function pathOf(
  { variant, values, from }: Shape,
  { widthUs }: TimeBins,
  shown: number,
  x: Scale,
  y: Scale,
): string {
  const at = (bin: number): string => x(bin * widthUs).toFixed(1);
  const heightOf = (all: Shape["values"], bin: number): string => y(all[bin] ?? 0).toFixed(1);
  if (shown === 0) return "";
  if (AREAS.includes(variant)) {
    let path = `M${at(0)} ${from === undefined ? y(0) : heightOf(from, 0)}`;
    for (let bin = 0; bin < shown; bin++) path += `V${heightOf(values, bin)}H${at(bin + 1)}`;
    if (from === undefined) return `${path}V${y(0)}Z`;
    for (let bin = shown - 1; bin >= 0; bin--) path += `V${heightOf(from, bin)}H${at(bin)}`;
    return `${path}Z`;
  }
  let path = "";
  let isOpen = false;
  for (let bin = 0; bin < shown; bin++) {
    if (values[bin] === undefined) isOpen = false;
    else if (variant === "outline") {
      path += isOpen
        ? `V${heightOf(values, bin)}H${at(bin + 1)}`
        : `M${at(bin)} ${heightOf(values, bin)}H${at(bin + 1)}`;
      isOpen = true;
    } else {
      path += `${isOpen ? "L" : "M"}${at(bin + 0.5)} ${heightOf(values, bin)}`;
      isOpen = true;
    }
  }
  return path;
}
