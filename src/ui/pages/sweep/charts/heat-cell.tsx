import { memo, type KeyboardEvent, type ReactNode } from "react";
import type { PreparedSweep, SweepSet } from "../../../../experiments/index.ts";
import { HEAT_STEPS } from "./heat-scale.ts";
import type { Measure, CellEstimate } from "../measure.ts";
import { formatMeasureNumber, formatCombination, formatCellEstimate } from "../measure-labels.ts";

interface Props {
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
export const HeatCell = memo(function HeatCell(props: Props): ReactNode {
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
