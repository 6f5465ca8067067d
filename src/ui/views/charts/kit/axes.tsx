import { scaleLinear, scaleLog, type ScaleContinuousNumeric } from "d3";
import { useEffect, useId, useRef, type ReactNode } from "react";
import type { FaultMark } from "../../../../session/index.ts";
import { shortName, textWidth } from "../../../shared/components/fit-text.ts";
import { placeBarLabels } from "./history-labels.ts";
import { thin } from "./thin-labels.ts";

export type Scale = ScaleContinuousNumeric<number, number>;

/** The edges of the plot within the drawing, in pixels. */
export interface Plot {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  readonly textSize: number;
}

export interface Tick {
  readonly at: number;
  readonly label: string;
  readonly isSelected?: boolean;
}

/** Returns a y scale that ends at a tick, and its ticks. It includes zero unless it is logarithmic. */
export function valueScale(
  [low, high]: readonly [number, number],
  { top, bottom, textSize }: Pick<Plot, "top" | "bottom" | "textSize">,
  { isLogarithmic = false, isInteger = false } = {},
): { y: Scale; ticks: number[] } {
  const count = Math.max(2, Math.min(5, Math.floor((bottom - top) / (3.6 * textSize))));
  if (isLogarithmic) {
    const from = Math.floor(Math.log10(low));
    const to = Math.max(from + 1, Math.ceil(Math.log10(high)));
    const step = Math.ceil((to - from) / (count + 1));
    const ticks = Array.from(
      { length: Math.floor((to - from) / step) + 1 },
      (_, at) => 10 ** (from + at * step),
    );
    return { y: scaleLog([10 ** from, 10 ** to], [bottom, top]).clamp(true), ticks };
  }
  const from = Math.min(0, low);
  const scales = [count, count + 1, count + 2]
    .map((wanted) => {
      const y = scaleLinear([from, high > from ? high : from + 1], [bottom, top]).nice(wanted);
      return {
        y: y.clamp(true),
        ticks: y.ticks(wanted).filter((tick) => !isInteger || Number.isInteger(tick)),
      };
    })
    .filter(({ ticks }, index) => index === 0 || (ticks.length - 1) * 1.6 * textSize <= bottom - top);
  // More ticks are worth their space only if they make the axis fit the values more tightly.
  return scales.reduce((best, one) => (one.y.domain()[1]! < best.y.domain()[1]! ? one : best));
}

/** Returns the left margin that fits the labels of a y axis. */
export function marginFor(labels: readonly string[], textSize: number): number {
  // Short labels such as `100%` and `20ms` are wider than the estimate, which assumes average characters.
  const widths = labels.map((label) => textWidth(label, textSize) + textSize / 2);
  return Math.ceil(Math.max(2 * textSize, ...widths) + 8);
}

export function YAxis({ plot, ticks }: { readonly plot: Plot; readonly ticks: readonly Tick[] }): ReactNode {
  return ticks.map(({ at, label }) => (
    <g key={at} className="plot-y">
      <path className="plot-grid" d={`M${plot.left} ${Math.round(at) + 0.5}H${plot.right}`} />
      <text className="t3 end" x={plot.left - 8} y={at + plot.textSize / 3}>
        {label}
      </text>
    </g>
  ));
}

interface XAxisProps {
  readonly plot: Plot;
  /** In order of priority. A label that would overlap an earlier one is left out. */
  readonly ticks: readonly Tick[];
  readonly width: number;
  readonly title?: string | undefined;
}

export function XAxis({
  plot: { left, right, bottom, textSize },
  ticks,
  width,
  title,
}: XAxisProps): ReactNode {
  const wishes = ticks.map(({ at, label }) => ({ at, size: textWidth(label, textSize) + 6 }));
  // The margins keep the outer labels clear of the y axis labels and the edge, even if they are wider than estimated.
  const centers = thin(wishes, left - 11 + textSize / 4, width + 3 - textSize / 2);
  const y = Math.round(bottom) + 0.5;
  return (
    <g className="plot-x">
      <path
        className="plot-axis"
        d={`M${left} ${y}H${right}${ticks.map(({ at }) => `M${at} ${y}v3`).join("")}`}
      />
      {ticks.map(
        ({ at, label, isSelected }, index) =>
          centers[index] !== undefined && (
            <text
              key={at}
              className={isSelected === true ? "ta tb mid" : "t3 mid"}
              x={centers[index]}
              y={bottom + 1.45 * textSize}
            >
              {label}
            </text>
          ),
      )}
      {title !== undefined && (
        <text className="t3 mid" x={(left + right) / 2} y={bottom + 2.85 * textSize}>
          {title}
        </text>
      )}
    </g>
  );
}

/** Returns the space that an x axis needs below the plot. */
export function axisHeight(textSize: number, hasTitle: boolean): number {
  return Math.ceil(textSize * (hasTitle ? 3.2 : 1.8));
}

interface TimeAxisProps extends Pick<XAxisProps, "plot" | "width"> {
  /** Maps microseconds to pixels. */
  readonly x: Scale;
  /** Whether the unit is in a title. Otherwise it follows the last tick. */
  readonly hasTitle: boolean;
}

export function TimeAxis({ plot, width, x, hasTitle }: TimeAxisProps): ReactNode {
  const [fromUs = 0, toUs = 1] = x.domain();
  const [unit, unitUs] = toUs >= 6e8 ? ["min", 6e7] : toUs >= 1e6 ? ["s", 1e6] : ["ms", 1e3];
  const count = Math.max(2, Math.min(8, Math.floor((plot.right - plot.left) / (6 * plot.textSize))));
  const ticks = scaleLinear([fromUs / unitUs, toUs / unitUs], [0, 1])
    .ticks(count)
    .toReversed()
    .map((tick, index) => ({
      at: x(tick * unitUs),
      label: index > 0 || hasTitle ? `${tick}` : `${tick} ${unit}`,
    }));
  return <XAxis {...{ plot, ticks, width }} title={hasTitle ? `Time (${unit})` : undefined} />;
}

interface FaultsProps {
  readonly plot: Plot;
  readonly x: Scale;
  readonly faults: readonly FaultMark[];
  readonly hasLabels: boolean;
  /** The number of rows inside the plot for the labels that do not fit above it. */
  readonly innerRows: number;
  /** The lines of the plot, which those labels cover. */
  readonly children?: ReactNode;
}

const HATCH_HEIGHT = 5;
const MAX_FAULT_LABEL = 36;
/** If not all labels fit, the plot shows only this many, which are those of instant events. */
const MAX_INNER_LABELS = 3;
/** The height of a row of labels inside the plot, in multiples of the text size. */
export const INNER_ROW_EM = 1.4;
/** With more faults, the lines between them would hide the data. */
const MAX_EDGED_FAULTS = 6;

/** Returns the space that fault spans need above the plot. */
export function faultsHeight(textSize: number, hasLabels: boolean): number {
  return hasLabels ? HATCH_HEIGHT + 1.5 * textSize : Math.max(HATCH_HEIGHT + 2, 0.6 * textSize);
}

/** Places the faults' marks, and their labels above the plot or else inside it. */
export function layoutFaults({
  plot: { left, right, textSize },
  x,
  faults,
  hasLabels,
  innerRows,
}: Omit<FaultsProps, "plot"> & { readonly plot: Pick<Plot, "left" | "right" | "textSize"> }) {
  const [startUs = 0, endUs = 0] = x.domain();
  const marks = faults
    .filter(({ fromUs, toUs }) => fromUs <= endUs && toUs >= startUs)
    .map(({ label, fromUs, toUs }) => ({
      label: shortName(label, MAX_FAULT_LABEL),
      from: x(Math.max(startUs, fromUs)),
      width: Math.max(2, x(Math.min(endUs, toUs)) - x(Math.max(startUs, fromUs))),
    }));
  const labels: { label: string; at: number }[] = []; // Faults that start together share one.
  for (const { label, from: at } of marks.filter((one) => one.label !== "").sort((a, b) => a.from - b.from)) {
    const last = labels.at(-1);
    const isSame = last !== undefined && Math.abs(last.at - at) < textSize && last.label !== label;
    if (isSame && textWidth(last.label + label, textSize) < 0.8 * (right - left)) last.label += `; ${label}`;
    else labels.push({ label, at });
  }
  // A label begins where its fault does, unless it would then extend past the plot.
  const wishes = labels.map(({ label, at }) => {
    const size = textWidth(label, textSize) + 8;
    return { at: Math.min(at + size / 2 - 4, right - size / 2), size };
  });
  const centers = hasLabels ? placeBarLabels(wishes, 1, left, right).map((place) => place?.at) : [];
  const shown = labels.filter((_, index) => centers[index] !== undefined).map(({ label }) => label);
  const dropped = Array.from(
    Map.groupBy(
      marks.filter(({ label }) => label !== "" && !shown.some((one) => one.includes(label))),
      ({ label }) => label,
    ).values(),
    ([first]) => first!,
  );
  const inner =
    dropped.length <= innerRows
      ? dropped
      : dropped.filter(({ width }) => width <= 2).slice(0, Math.min(innerRows, MAX_INNER_LABELS));
  return { marks, labels, centers, inner: inner.sort((a, b) => a.from - b.from) };
}

/** Shades the time span of each fault and hatches its top edge. Lines mark where faults overlap. */
export function Faults(props: FaultsProps): ReactNode {
  const {
    plot: { left, right, top, bottom, textSize },
    children,
  } = props;
  const hatch = `hatch${useId().replaceAll(/\W/g, "")}`;
  const { marks, labels, centers, inner } = layoutFaults(props);
  const shade = marks.map(
    ({ from, width }) => `M${from} ${top - HATCH_HEIGHT}h${width}V${bottom}h${-width}z`,
  );
  const instants = marks.map(({ from, width }) => (width > 2 ? "" : `M${from} ${top}V${bottom}`)).join("");
  let [hatches, edges, firstRowEnd, lastEnd] = ["", "", -Infinity, -Infinity];
  for (const { from, width } of marks.toSorted((a, b) => a.from - b.from)) {
    const isFirstRow = from > firstRowEnd;
    if (isFirstRow) firstRowEnd = from + width;
    hatches += `M${from} ${isFirstRow ? top - HATCH_HEIGHT : top + 1}h${width}v${HATCH_HEIGHT}h${-width}z`;
    for (const at of from <= lastEnd ? [from, Math.min(lastEnd, from + width)] : [])
      if (at > left && at < right) edges += `M${at} ${top}V${bottom}`;
    lastEnd = Math.max(lastEnd, from + width);
  }
  const spans = marks.length > 0 && (
    <g className="plot-faults">
      <pattern id={hatch} width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
        <rect className="plot-hatch" width="1.5" height="5" />
      </pattern>
      <path className="plot-fault" d={shade.join("")} />
      <path className="plot-fault-edge" d={instants + (marks.length <= MAX_EDGED_FAULTS ? edges : "")} />
      <path fill={`url(#${hatch})`} d={hatches} />
      {labels.map(
        ({ label }, index) =>
          centers[index] !== undefined && (
            <text
              key={centers[index]}
              className="tf mid"
              x={centers[index]}
              y={top - HATCH_HEIGHT - textSize / 2}
            >
              {label}
            </text>
          ),
      )}
    </g>
  );
  return (
    <>
      {spans}
      {children}
      {inner.map(({ label, from }, row) => {
        // The label points at its mark, from the side that has room for it.
        const size = textWidth(`‹ ${label}`, textSize);
        const isBefore = from + size > right && (from - left > right - from || from > size);
        return (
          <text
            key={label}
            className={isBefore ? "tf halo end" : "tf halo"}
            x={isBefore ? Math.max(size, from - 4) : from + 4}
            y={top + INNER_ROW_EM * (row + 1) * textSize}
          >
            {isBefore ? `${label} ›` : `‹ ${label}`}
          </text>
        );
      })}
    </>
  );
}

/** A playback position that a chart follows, such as the store of `usePlayhead`. */
export interface Clock {
  getState(): { readonly timeUs: number };
  subscribe(listener: () => void): () => void;
}

/** Draws the playhead. It updates the DOM directly, so that playback does not rerender the chart. */
export function PlayheadLine({ plot, x, clock }: { plot: Plot; x: Scale; clock: Clock }): ReactNode {
  const line = useRef<SVGPathElement>(null);
  useEffect(() => {
    const move = (): void => {
      const at = x(clock.getState().timeUs);
      line.current?.setAttribute(
        "d",
        at > plot.left && at < plot.right ? `M${at} ${plot.top}V${plot.bottom}` : "",
      );
    };
    move();
    return clock.subscribe(move);
  }, [plot, x, clock]);
  return <path ref={line} className="plot-head" />;
}
