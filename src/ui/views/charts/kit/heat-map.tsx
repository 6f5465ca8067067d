import type { KeyboardEvent, ReactNode } from "react";
import { textWidth } from "../../../shared/components/fit-text.ts";
import { axisHeight, marginFor, XAxis } from "./axes.tsx";
import { ChartFrame, type Surface } from "./chart-frame.tsx";
import { valueTicks } from "./curve-chart.tsx";
import { HEAT_STEPS, type HeatScale } from "./heat-scale.ts";
import { thin } from "./thin-labels.ts";

export interface HeatCell {
  readonly value: number | undefined;
  /** The text in the cell, if it fits. */
  readonly text: string;
  /** The accessible name and tooltip. */
  readonly description: string;
}

interface Axis {
  readonly title: string;
  readonly labels: readonly string[];
  /** For the columns, the number of them per tick. Default: 1. */
  readonly tickEvery?: number;
}

type Position = readonly [column: number, row: number];

interface Props {
  readonly title: string;
  readonly unit?: string | undefined;
  readonly note?: string | undefined;
  /** The height of a row in pixels. Default: the rows share the height that the container leaves. */
  readonly rowHeight?: number;
  /** Columns run to the right, and rows run upward. */
  readonly columns: Axis;
  readonly rows: Axis;
  /** Returns undefined for a cell that is not drawn. */
  readonly cellAt: (column: number, row: number) => HeatCell | undefined;
  readonly scale: HeatScale;
  readonly format: (value: number) => string;
  readonly selected: Position | undefined;
  readonly onSelect: (column: number, row: number) => void;
}

/** The height of everything but the rows, in pixels at the normal text size. */
const MARGINS = 64;

/** Shows a value for each pair of two parameters as a color. The arrow keys move between the cells. */
export function HeatMap(props: Props): ReactNode {
  const { title, unit, note, rowHeight, columns, rows, cellAt } = props;
  const table = () => [
    [columns.title, rows.title, title],
    ...columns.labels.flatMap((x, column) => rows.labels.map((y, row) => [x, y, cellAt(column, row)?.value])),
  ];
  const minHeightEm = Math.max(12, (MARGINS + (rowHeight ?? 0) * rows.labels.length) / 12);
  return (
    <ChartFrame {...{ title, unit, note, minHeightEm }} height={rowHeight && 0} rows={table} isInteractive>
      {(surface) => <Drawing {...props} surface={surface} />}
    </ChartFrame>
  );
}

const STEPS: Readonly<Record<string, Position>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, 1],
  ArrowDown: [0, -1],
};

function Drawing(props: Props & { readonly surface: Surface }): ReactNode {
  const { surface, columns, rows, cellAt, scale, format, selected, onSelect } = props;
  const { width, height, textSize } = surface;
  const left = marginFor(rows.labels, textSize);
  const plot = {
    left,
    right: width - 3,
    top: 2.2 * textSize,
    bottom: height - axisHeight(textSize, true),
    textSize,
  };
  const cellWidth = Math.max(0, plot.right - left) / columns.labels.length;
  const cellHeight = (plot.bottom - plot.top) / rows.labels.length;
  const gap = Math.min(cellWidth, cellHeight) > textSize ? 2 : 0;
  const xs = columns.labels.map((_, column) => left + (column + 0.5) * cellWidth);
  const ys = rows.labels.map((_, row) => plot.bottom - (row + 0.5) * cellHeight);
  const boxOf = ([column, row]: Position) => ({
    x: xs[column]! - (cellWidth - gap) / 2,
    y: ys[row]! - (cellHeight - gap) / 2,
    width: cellWidth - gap,
    height: cellHeight - gap,
  });
  const cells = xs.flatMap((_, column) =>
    ys.flatMap((__, row) => {
      const cell = cellAt(column, row);
      return cell === undefined ? [] : { ...cell, at: [column, row] as const };
    }),
  );
  const hasText =
    cellHeight > textSize && cells.every(({ text }) => textWidth(text, textSize) < cellWidth - gap);
  const ticks = valueTicks(columns.labels, xs, selected?.[0] ?? -1).filter(
    ({ at, isSelected }) => isSelected === true || (xs.indexOf(at) + 1) % (columns.tickEvery ?? 1) === 0,
  );
  const tabStop = String(selected ?? cells[0]?.at);
  const onKeyDown = (event: KeyboardEvent<SVGElement>, [column, row]: Position): void => {
    const [right, up] = STEPS[event.key] ?? [0, 0];
    if (!(event.key in STEPS) && event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    // Skip the cells that are not drawn.
    for (let [x, y] = [column + right, row + up]; x in xs && y in ys; [x, y] = [x + right, y + up]) {
      const next = event.currentTarget.parentElement!.querySelector<SVGElement>(`[data-cell="${x},${y}"]`);
      if (next === null) continue;
      onSelect(x, y);
      return next.focus();
    }
  };
  // Rows are labeled from the top, where the latency distribution has its row of failures.
  const wishes = ys.toReversed().map((at) => ({ at, size: 1.1 * textSize }));
  const rowLabels = thin(wishes, 0, height).toReversed();
  const legendWidth = Math.min(14 * textSize, width - textWidth(rows.title, textSize) - textSize);
  return (
    <>
      <g aria-hidden="true">
        <text className="t3" y={1.5 * textSize}>
          {rows.title}
        </text>
        <Legend {...{ scale, format, textSize }} right={plot.right} width={legendWidth} />
        {rowLabels.map(
          (y, row) =>
            y !== undefined && (
              <text
                key={y}
                className={row === selected?.[1] ? "ta tb end" : "t3 end"}
                x={left - 8}
                y={y + textSize / 3}
              >
                {rows.labels[row]}
              </text>
            ),
        )}
        <XAxis {...{ plot, width }} ticks={ticks} title={columns.title} />
      </g>
      <g className="heat-map">
        {cells.map(({ at, value, text, description }) => (
          <g
            key={String(at)}
            data-cell={String(at)}
            className={
              value === undefined ? "heat-none" : scale.stepOf(value) < HEAT_STEPS / 2 ? "heat-dark" : ""
            }
            fill={value === undefined ? undefined : `var(--q-${scale.stepOf(value)})`}
            // SVG has no button element.
            // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
            role="button"
            aria-label={description}
            aria-pressed={String(at) === String(selected)}
            tabIndex={String(at) === tabStop ? 0 : -1}
            onClick={() => onSelect(...at)}
            onKeyDown={(event) => onKeyDown(event, at)}
          >
            <rect {...boxOf(at)} />
            {hasText && (
              <text className="mid" x={xs[at[0]]} y={ys[at[1]]! + textSize / 3}>
                {text}
              </text>
            )}
          </g>
        ))}
      </g>
      {selected && <rect className="heat-selection" {...boxOf(selected)} />}
    </>
  );
}

interface LegendProps extends Pick<Props, "scale" | "format"> {
  readonly right: number;
  readonly width: number;
  readonly textSize: number;
}

/** Draws the color scale between its lowest and highest value. */
function Legend({ scale: { bounds }, format, right, width, textSize }: LegendProps): ReactNode {
  if (!bounds.every(Number.isFinite) || bounds[0] === bounds.at(-1)) return null;
  const [low, high] = [format(bounds[0]!), format(bounds.at(-1)!)];
  const from = right - width + textWidth(low, textSize) + 6;
  const step = (right - textWidth(high, textSize) - 6 - from) / HEAT_STEPS;
  return (
    step > 0 && (
      <g className="heat-key">
        <text className="t3 end" x={from - 6} y={1.5 * textSize}>
          {low}
        </text>
        {Array.from({ length: HEAT_STEPS }, (_, at) => (
          <rect
            key={at}
            fill={`var(--q-${at})`}
            x={from + at * step}
            y={0.8 * textSize}
            width={step}
            height={8}
          />
        ))}
        <text className="t3 end" x={right} y={1.5 * textSize}>
          {high}
        </text>
      </g>
    )
  );
}
