import { memo, useCallback, useRef, type KeyboardEvent, type ReactNode } from "react";
import {
  combinationsOf,
  countCombinations,
  type PreparedSweep,
  type SweepSet,
  type Variations,
} from "../../../../experiments/index.ts";
import { HEAT_STEPS, heatScale, type HeatScale } from "./heat-scale.ts";
import {
  formatCellEstimate,
  formatCombination,
  formatMeasureNumber,
  getCellEstimate,
  isPartial,
  isProportionMeasure,
  measureTitle,
  shortPaths,
  shortValue,
  type CellEstimate,
  type Measure,
} from "../measure.ts";
import { cellAt, valueIndicesOf } from "./layout.ts";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";
import type { SweepRuns } from "../sweep-runs.ts";

type MapProps = Parameters<typeof HeatMap>[0];

/**
 * Renders one heat map if two parameters vary. If more vary, renders one heat map for each combination of the remaining
 * parameters, all with the same color scale.
 */
export function HeatMaps(props: Omit<MapProps, "scale" | "rest">): ReactNode {
  const { vary, runs, measure, units } = props;
  const values = runs.points.flatMap((_, cell) => getCellEstimate(runs.summaryOf(cell), measure).value ?? []);
  const scale = heatScale(values, isProportionMeasure(measure, units));
  const others = vary.slice(2);
  const rests = Array.from({ length: countCombinations(others) }, (_, index) =>
    valueIndicesOf(others, index),
  );
  return (
    <figure className={others.length > 0 ? "heat-maps several" : "heat-maps"}>
      <figcaption>
        <b>{measureTitle(measure, units)}</b>
        {scale.isLogarithmic && scale.bounds[0]! < scale.bounds.at(-1)! && <span>Colors: log scale.</span>}
        {runs.points.some((_, cell) => isPartial(runs.summaryOf(cell), measure)) && (
          <span>* Some runs have no value.</span>
        )}
      </figcaption>
      <div className={others.length > 0 ? "multiples" : undefined}>
        {combinationsOf(others).map((set, index) => (
          <div key={formatCombination(set)}>
            {set.length > 0 && <p className="multiple-of">{formatCombination(set)}</p>}
            <div className="heat-scroll">
              <HeatMap {...props} scale={scale} rest={rests[index]!} />
            </div>
          </div>
        ))}
      </div>
      <HeatLegend {...{ scale, measure, units }} />
    </figure>
  );
}

function HeatLegend({ scale, measure, units }: Pick<MapProps, "scale" | "measure" | "units">): ReactNode {
  if (!scale.bounds.every(Number.isFinite)) return null;
  const isFlat = scale.bounds[0] === scale.bounds.at(-1);
  if (isFlat) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <div className="heat-key" aria-hidden="true">
      {Array.from({ length: HEAT_STEPS }, (_, step) => (
        <i key={step} style={{ background: `var(--q-${step})` }} />
      ))}
      {scale.bounds
        .filter((_, index) => index % 2 === 0)
        .map((bound, index, shown) => (
          <span key={uniqueKey(bound)} style={{ left: `${(100 * index) / (shown.length - 1)}%` }}>
            {formatMeasureNumber(bound, measure, units)}
          </span>
        ))}
    </div>
  );
}

interface HeatCellProps {
  readonly cell: number;
  readonly set: SweepSet;
  readonly estimate: CellEstimate;
  /** Number of completed runs in this cell. */
  readonly totalRuns: number;
  readonly measure: Measure;
  readonly units: PreparedSweep["units"];
  /** Index in the color scale, or undefined if the cell has no value. */
  readonly step: number | undefined;
  readonly isSelected: boolean;
  /** Whether this cell is the heat map's tab stop. */
  readonly isTabStop: boolean;
  readonly onSelect: (cell: number) => void;
  readonly onKeyDown: (event: KeyboardEvent<HTMLElement>) => void;
}

/** Renders one parameter combination. Memoized because a heat map can have thousands of cells. */
const HeatCell = memo(function HeatCell(props: HeatCellProps): ReactNode {
  const { cell, set, estimate, totalRuns, measure, units, step, isSelected, isTabStop, onSelect, onKeyDown } =
    props;
  return (
    <button
      type="button"
      data-cell={cell}
      aria-pressed={isSelected}
      tabIndex={isTabStop ? 0 : -1}
      aria-label={`${formatCombination(set)}: ${formatCellEstimate(estimate, measure, units, totalRuns)}`}
      className={step !== undefined && step < HEAT_STEPS / 2 ? "deep" : ""}
      style={step === undefined ? undefined : { background: `var(--q-${step})` }}
      onClick={() => onSelect(cell)}
      onKeyDown={onKeyDown}
    >
      {estimate.value === undefined ? "–" : formatMeasureNumber(estimate.value, measure, units)}
      {estimate.value !== undefined && estimate.runs! < totalRuns && "*"}
    </button>
  );
});

interface HeatMapProps {
  readonly vary: Variations;
  readonly runs: SweepRuns;
  readonly measure: Measure;
  readonly units: PreparedSweep["units"];
  readonly scale: HeatScale;
  /** For each parameter after the first two, the index of the value that is held fixed in this heat map. */
  readonly rest: readonly number[];
  readonly selected: number;
  readonly onSelect: (cell: number) => void;
}

/** Column sizing in pixels: minimum width, width per character, and maximum width. */
const MIN_CELL_WIDTH = 40;
const CHAR_WIDTH = 8;
const MAX_CELL_WIDTH = 96;
/** Width of the row headers, which show the second parameter's values. */
const ROW_HEADER_WIDTH = 72;

/**
 * Renders a heat map with the first parameter increasing to the right and the second upward. The arrow keys move
 * between cells.
 */
function HeatMap(props: HeatMapProps): ReactNode {
  const { vary, runs, measure, units, scale, rest, selected, onSelect } = props;
  const table = useRef<HTMLTableElement>(null);
  const [[, columns], [, rows]] = vary as [Variations[number], Variations[number]];
  const [xName, yName] = shortPaths(vary.map(([path]) => path)) as [string, string];
  const maxLabelLength = Math.max(...columns.map((value) => shortValue(value).length));
  const columnWidth = Math.min(MAX_CELL_WIDTH, Math.max(MIN_CELL_WIDTH, CHAR_WIDTH * (maxLabelLength + 1)));
  const [x, y, ...others] = valueIndicesOf(vary, selected) as [number, number, ...number[]];
  const containsSelection = others.every((valueIndex, index) => valueIndex === rest[index]);
  const move = useCallback(
    (event: KeyboardEvent<HTMLElement>): void => {
      const step = STEPS[event.key];
      if (step === undefined) return;
      event.preventDefault();
      const from = valueIndicesOf(vary, Number(event.currentTarget.dataset["cell"]));
      const next = from.map((valueIndex, at) =>
        Math.max(0, Math.min(vary[at]![1].length - 1, valueIndex + (step[at] ?? 0))),
      );
      const cell = cellAt(vary, next);
      onSelect(cell);
      table.current?.querySelector<HTMLElement>(`[data-cell="${cell}"]`)?.focus();
    },
    [vary, onSelect],
  );
  const uniqueKey = createUniqueKeys();
  return (
    <table
      ref={table}
      className="heat-map"
      style={{ minWidth: ROW_HEADER_WIDTH + columnWidth * columns.length }}
      aria-label={`${measureTitle(measure, units)}, by ${xName} and ${yName}`}
    >
      <thead>
        <tr>
          <th scope="col" rowSpan={2} className="heat-up">
            {yName}
          </th>
          <th scope="colgroup" colSpan={columns.length} className="heat-across">
            {xName}
          </th>
        </tr>
        <tr>
          {columns.map((value, valueIndex) => (
            <th
              key={uniqueKey(value)}
              scope="col"
              className={containsSelection && valueIndex === x ? "here" : ""}
            >
              {shortValue(value)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows
          .map((value, valueIndex) => (
            <tr key={uniqueKey(value)}>
              <th scope="row" className={containsSelection && valueIndex === y ? "here" : ""}>
                {shortValue(value)}
              </th>
              {columns.map((other, column) => {
                const cell = cellAt(vary, [column, valueIndex, ...rest]);
                const summary = runs.summaryOf(cell);
                const estimate = getCellEstimate(summary, measure);
                const isSelected = cell === selected;
                return (
                  <td key={uniqueKey(other)}>
                    <HeatCell
                      {...{ cell, estimate, isSelected, measure, units, onSelect }}
                      set={runs.points[cell]!}
                      totalRuns={summary.runs}
                      step={estimate.value === undefined ? undefined : scale.stepOf(estimate.value)}
                      isTabStop={isSelected || (!containsSelection && column === 0 && valueIndex === 0)}
                      onKeyDown={move}
                    />
                  </td>
                );
              })}
            </tr>
          ))
          .reverse()}
      </tbody>
    </table>
  );
}

const STEPS: Readonly<Record<string, readonly [right: number, up: number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, 1],
  ArrowDown: [0, -1],
};
