import { scaleLinear } from "d3";
import { useRef, type ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import type { LoadSearchPlan } from "../../../experiments/index.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { formatRateBound, formatTestedLoad } from "./threshold-labels.ts";
import { BAND_HEIGHT, BandLegend, LoadBand, topOfBand } from "./load-band.tsx";
import { columnsNear, columnPosition, runColumns, type RunColumn } from "./chart-data.ts";
import type { ThresholdSearchState, ThresholdRun } from "./search-threshold.ts";

const MIN_COLUMN_WIDTH = 60;
/** Size of a run's marker, including the gap next to it. */
const CELL = 9;
const MARK = 6;
/** Y coordinate of the top of the columns. */
const TOP = 124;
/**
 * Preferred maximum number of rows in a stack of markers. The chart draws one marker per run and one stack per tested
 * load. A stack grows wider to stay within this limit, and exceeds it only if there is no more horizontal space.
 */
const MAX_ROWS = 10;
const MIN_CELLS_PER_ROW = 4;
/** Width of the threshold's label below the load axis. */
const POINT_WIDTH = 56;

interface Props {
  readonly plan: LoadSearchPlan;
  readonly searchState: ThresholdSearchState;
  readonly onOpen: (run: ThresholdRun) => void;
}

/** Draws the load axis with its recovery zones and, below it, the individual runs near the threshold. */
export function RunsChart({ plan, searchState, onOpen }: Props): ReactNode {
  const frame = useRef<HTMLDivElement>(null);
  const { width } = useSize(frame);
  const top = topOfBand(plan, searchState);
  const scale = scaleLinear([0, top], [0, width]);
  const maxColumns = Math.max(1, Math.floor(width / MIN_COLUMN_WIDTH));
  const columns = columnsNear(runColumns(searchState.runs), searchState.result?.point, maxColumns);
  const longest = Math.max(1, ...columns.map(({ runs }) => runs.length));
  const columnWidth = width / Math.max(1, columns.length);
  // Leave one empty cell between adjacent columns.
  const maxCellsPerRow = Math.floor(columnWidth / CELL) - 1;
  const cellsPerRow = Math.max(MIN_CELLS_PER_ROW, Math.min(maxCellsPerRow, Math.ceil(longest / MAX_ROWS)));
  const rows = Math.max(MIN_CELLS_PER_ROW, Math.ceil(longest / cellsPerRow));
  const bottom = TOP + rows * CELL;
  const drawn = columns.reduce((sum, { runs }) => sum + runs.length, 0);
  const hasInconclusive = columns.some(({ runs, conclusive }) => conclusive < runs.length);
  return (
    <div ref={frame} className="runs-picture">
      {width > 0 && (
        <svg width={width} height={bottom + (hasInconclusive ? 57 : 40)} aria-hidden="true">
          <LoadBand {...{ plan, searchState, scale, top }} />
          {searchState.result?.kind === "found" && columns.length > 1 && (
            <path
              className="zoom"
              d={[columns[0]!, columns.at(-1)!]
                .map(({ at }, index) => {
                  const x = scale(at);
                  const isUnderPoint =
                    Math.abs(x - scale(searchState.result?.point ?? Infinity)) < POINT_WIDTH / 2;
                  return `M${x} ${isUnderPoint ? BAND_HEIGHT : 42}V${BAND_HEIGHT}L${index * width} ${BAND_HEIGHT + 22}`;
                })
                .join("")}
            />
          )}
          <Interval {...{ columns, searchState, columnWidth, bottom }} />
          {columns.map((column, index) => (
            <Column
              key={column.at}
              {...{ column, cellsPerRow, bottom, onOpen }}
              middle={(index + 0.5) * columnWidth}
            />
          ))}
        </svg>
      )}
      <BandLegend load={plan.load} />
      {drawn > 0 && (
        <p className="threshold-more">
          {drawn < searchState.runs.length
            ? `Showing ${drawn} of ${pluralize(searchState.runs.length, "run")}; the rest, at other loads, are in the list below.`
            : `Showing ${pluralize(drawn, "run")}.`}{" "}
          Under each load: how many of its runs recovered (■).
          {hasInconclusive && " The others did not recover (×) or were inconclusive (○)."}
        </p>
      )}
    </div>
  );
}

interface ColumnProps {
  readonly column: RunColumn;
  readonly cellsPerRow: number;
  readonly middle: number;
  readonly bottom: number;
  readonly onOpen: (run: ThresholdRun) => void;
}

function Column({
  column: { at, runs, recovered, conclusive },
  cellsPerRow,
  middle,
  bottom,
  onOpen,
}: ColumnProps): ReactNode {
  const left = middle - (cellsPerRow * CELL - (CELL - MARK)) / 2;
  return (
    <g>
      {runs.map((run, index) => {
        const x = left + (index % cellsPerRow) * CELL;
        const y = bottom - (Math.floor(index / cellsPerRow) + 1) * CELL;
        return (
          <g key={run.seed} className="tried" transform={`translate(${x} ${y})`} onClick={() => onOpen(run)}>
            <title>{formatRunTitle(run)}</title>
            <rect className="hit-area" x="-1.5" y="-1.5" width={CELL} height={CELL} />
            {MARKS[String(run.didHold) as keyof typeof MARKS]}
          </g>
        );
      })}
      <text x={middle} y={bottom + 16} textAnchor="middle">
        {formatTestedLoad(at)}
      </text>
      <text className="quiet" x={middle} y={bottom + 33} textAnchor="middle">
        {recovered} of {runs.length}
      </text>
      {conclusive < runs.length && (
        <text className="quiet" x={middle} y={bottom + 50} textAnchor="middle">
          {runs.length - conclusive} ○
        </text>
      )}
    </g>
  );
}

const MARKS = {
  true: <rect className="held" width={MARK} height={MARK} />,
  false: <path className="lost" d="M.25 .25l5.5 5.5m0-5.5l-5.5 5.5" />,
  undefined: <circle className="open" cx="3" cy="3" r="2.25" />,
} as const;

function formatRunTitle({ at, seed, didHold }: ThresholdRun): string {
  const end = didHold === undefined ? "inconclusive" : didHold ? "recovers" : "does not recover";
  return `${formatTestedLoad(at)} per second, seed ${seed}: ${end}`;
}

interface IntervalProps {
  readonly columns: readonly RunColumn[];
  readonly searchState: ThresholdSearchState;
  readonly columnWidth: number;
  readonly bottom: number;
}

/** Marks the threshold among the columns and draws its confidence interval as a bracket. */
function Interval({ columns, searchState: { result }, columnWidth, bottom }: IntervalProps): ReactNode {
  if (result?.kind !== "found") return null;
  const toX = (load: number | undefined): number | undefined => {
    const position = load === undefined ? undefined : columnPosition(columns, load);
    return position === undefined ? undefined : (position + 0.5) * columnWidth;
  };
  const [point, low, high] = [toX(result.point), toX(result.low), toX(result.high)];
  if (point === undefined) return null;
  const y = TOP - 14;
  return (
    <g>
      <path className="cut" d={`M${point} ${y}V${bottom}`} />
      {low !== undefined && high !== undefined && (
        <>
          <path className="cut" d={`M${low} ${y - 4}v8M${low} ${y}H${high}M${high} ${y - 4}v8`} />
          <text className="strong" x={(low + high) / 2} y={y - 9} textAnchor="middle">
            {formatRateBound(result.low!, Math.floor)} to {formatRateBound(result.high!, Math.ceil)}
          </text>
        </>
      )}
    </g>
  );
}
