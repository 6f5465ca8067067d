import { memo, useMemo, type ReactNode } from "react";
import { formatTime, percentile } from "../../../../base/index.ts";
import {
  BIN_US,
  clientsOf,
  hasValidResponse,
  type CallGroup,
  type Operation,
  type RunLoad,
} from "../../../../session/index.ts";
import { runNow, useRun } from "../../../run/state/run-store.ts";
import { select } from "../../../run/state/selection-store.ts";
import { BinSlider, useKnownBins } from "./bin-slider.tsx";
import { formatCovered } from "../data/load-labels.ts";
import { heightInRows, LatencyGrid, rowAt, rowLowerBoundUs, rowOf } from "./latency-grid.ts";
import { binSpan, loadBins } from "../data/load-bins.ts";
import type { PlotArea, Scale } from "./plot-frame.tsx";

interface LatencyChartProps {
  readonly load: RunLoad;
  readonly group: CallGroup;
}

/** Shows the latency distribution of a service's clients over time. Clicking a cell selects an operation from it. */
export function LatencyChart({ load, group: { name: service } }: LatencyChartProps): ReactNode {
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const { grid, clients } = useMemo(() => {
    const [bins, callers] = [loadBins(untilUs), clientsOf(load, service)];
    return { grid: new LatencyGrid(load, callers, bins), clients: callers };
  }, [load, service, untilUs]);
  const { bins } = grid;
  const known = useKnownBins(load, bins, untilUs);
  grid.extend(known.computedUs);
  const shown = Math.min(known.seen, grid.responses.length);
  const latencyStats = (bin: number): readonly string[] => {
    const [from, to] = binSpan(bins, bin).map((us) => Math.round(us / BIN_US));
    const all = clients.flatMap(({ name }) => load.latencies(name).between(from!, to!)).sort((a, b) => a - b);
    if (all.length === 0) return ["no responses"];
    const formatPercentile = (fraction: number): string => formatTime(percentile(all, fraction));
    return [
      `p50 ${formatPercentile(0.5)}`,
      `p99 ${formatPercentile(0.99)}`,
      formatCovered(all.length / (all.length + (grid.failed[bin] ?? 0))),
    ];
  };
  const describe = (bin: number): string =>
    `${latencyStats(bin).join(", ")}, ${grid.failed[bin] ?? 0} without a response`;
  const ids = clients.flatMap(({ nodes }) => nodes);
  return (
    <BinSlider
      label={`Latencies of ${service}`}
      {...{ bins, untilUs, shown, describe }}
      onChoose={(bin, height) => {
        const [low, high] = grid.span(shown);
        const row = height === undefined ? undefined : rowAt(height, low, high);
        selectFirstOperation(ids, bin * bins.widthUs, (bin + 1) * bins.widthUs, (operation) => {
          if (row === undefined) return true;
          return row > high
            ? !hasValidResponse(operation)
            : hasValidResponse(operation) && rowOf(operation.completeUs - operation.invokeUs) === row;
        });
      }}
    >
      {(bin, area) => (
        <LatencyPlot {...{ grid, shown, statistics: shown === 0 ? [] : latencyStats(bin), ...area }} />
      )}
    </BinSlider>
  );
}

/** Selects the first matching operation of the given clients that completed within the time range. */
function selectFirstOperation(
  clients: readonly number[],
  fromUs: number,
  toUs: number,
  isWanted: (operation: Operation) => boolean,
): void {
  const { data } = runNow();
  if (data === undefined) return;
  const { keyEvents, operations } = data;
  const end = keyEvents.rankAfter("operation", toUs);
  for (let rank = keyEvents.rankAfter("operation", fromUs); rank < end; rank++) {
    const operation = operations.all[keyEvents.valueAt("operation", rank)]!;
    if (!clients.includes(operation.node) || !isWanted(operation)) continue;
    select({ kind: "operation", index: operation.index });
    return;
  }
}

interface LatencyPlotProps extends PlotArea {
  readonly grid: LatencyGrid;
  /** Number of bins played so far. */
  readonly shown: number;
  /** Formatted latency statistics for the current bin. */
  readonly statistics: readonly string[];
}

/** Minimum count for each color of the heat map. */
const COLOR_THRESHOLDS = [1, 3, 10, 30, 100, 300];

/** Draws a latency heat map, with time on the x-axis, latency on the y-axis, and counts as color. */
function LatencyPlot({ grid, shown, statistics, ...plotArea }: LatencyPlotProps): ReactNode {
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
