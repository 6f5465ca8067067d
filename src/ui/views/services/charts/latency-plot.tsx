import { memo, type ReactNode } from "react";
import { formatTime } from "../../../../base/index.ts";
import { heightInRows, rowLowerBoundUs, type LatencyGrid } from "./latency-grid.ts";
import type { PlotArea, Scale } from "./plot-frame.tsx";

interface Props extends PlotArea {
  readonly grid: LatencyGrid;
  /** Number of bins played so far. */
  readonly shown: number;
  /** Formatted latency statistics for the current bin. */
  readonly statistics: readonly string[];
}

/** Minimum count for each color of the heat map. */
const COLOR_THRESHOLDS = [1, 3, 10, 30, 100, 300];

/** Draws a latency heat map, with time on the x-axis, latency on the y-axis, and counts as color. */
export function LatencyPlot({ grid, shown, statistics, ...plotArea }: Props): ReactNode {
  const { x, top, right, textSize: size, isPhone } = plotArea;
  const [low, high] = grid.span(shown);
  const height = (plotArea.bottom - top) / heightInRows(low, high);
  const yOf = (row: number): number => plotArea.bottom - (row - low + 1) * height;
  const [from = 0, to = 0] = x.range();
  const decades = Array.from({ length: 8 }, (_, power) => 5 * power).filter(
    (row) => row >= low && row <= high + 1,
  );
  const legendPitch = Math.min(size * 1.4, (plotArea.bottom - top) / (COLOR_THRESHOLDS.length + 6));
  return (
    <g style={{ fontSize: size }}>
      <Cells {...{ grid, shown, x, top, height, yOf }} />
      <text x={isPhone ? from + 2 : 0} y={top + height / 2 + size * 0.35} className="t2 halo">
        no response
      </text>
      {decades.map((row) => (
        <g key={row}>
          <path className="load-grid" d={`M${from} ${yOf(row) + height}H${to}`} />
          <text
            x={isPhone ? from + 2 : from - 6}
            y={yOf(row) + height + (isPhone ? -3 : size * 0.35)}
            className={isPhone ? "t2 halo" : "t2 end"}
          >
            {formatTime(rowLowerBoundUs(row))}
          </text>
        </g>
      ))}
      <text x={right + 10} y={top + size * 1.2} className="t2">
        per cell
      </text>
      {COLOR_THRESHOLDS.map((count, step) => (
        <g key={count} transform={`translate(${right + 10} ${top + size * 1.6 + step * legendPitch})`}>
          <rect className={`heat-${step}`} width={size} height={legendPitch - 2} />
          <text x={size * 1.5} y={legendPitch / 2 + size * 0.3}>
            {count}
          </text>
        </g>
      ))}
      {statistics.map((words, index) => (
        <text
          key={words}
          x={right + 10}
          y={plotArea.bottom - size * (0.1 + (statistics.length - 1 - index) * 1.3)}
          className={index < 2 ? "tb" : "t2"}
        >
          {words}
        </text>
      ))}
    </g>
  );
}

interface CellsProps {
  readonly grid: LatencyGrid;
  readonly shown: number;
  readonly x: Scale;
  readonly top: number;
  readonly height: number;
  readonly yOf: (row: number) => number;
}

/** Draws one path per color, so thousands of cells need only six elements. */
const Cells = memo(
  function Cells({ grid, shown, x, top, height, yOf }: CellsProps): ReactNode {
    const paths = COLOR_THRESHOLDS.map(() => "");
    const add = (bin: number, y: number, count: number): void => {
      const step = COLOR_THRESHOLDS.findLastIndex((threshold) => count >= threshold);
      if (step < 0) return;
      const [x0, x1] = [x(bin * grid.bins.widthUs), x((bin + 1) * grid.bins.widthUs)];
      paths[step] +=
        `M${x0.toFixed(1)} ${y.toFixed(1)}H${x1.toFixed(1)}v${height.toFixed(1)}H${x0.toFixed(1)}z`;
    };
    for (let bin = 0; bin < shown; bin++) {
      add(bin, top, grid.failed[bin]!);
      for (const [row, count] of grid.responses[bin]!) add(bin, yOf(row), count);
    }
    // The index is a stable key, because each index always stands for the same color.
    // oxlint-disable-next-line react/no-array-index-key
    return paths.map((path, step) => <path key={step} className={`heat-${step}`} d={path} />);
  },
  (a, b) =>
    a.grid === b.grid &&
    a.shown === b.shown &&
    a.height === b.height &&
    a.top === b.top &&
    a.x.range().join() === b.x.range().join(),
);
