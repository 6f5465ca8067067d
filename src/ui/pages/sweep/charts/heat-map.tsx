import { useCallback, useRef, type KeyboardEvent, type ReactNode } from "react";
import type { PreparedSweep, Variations } from "../../../../experiments/index.ts";
import { HeatCell } from "./heat-cell.tsx";
import type { HeatScale } from "./heat-scale.ts";
import { getCellEstimate, type Measure } from "../measure.ts";
import { measureTitle, shortPaths, shortValue } from "../measure-labels.ts";
import { cellAt, valueIndicesOf } from "./layout.ts";
import type { SweepRuns } from "../sweep-runs.ts";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";

interface Props {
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
export function HeatMap(props: Props): ReactNode {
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
