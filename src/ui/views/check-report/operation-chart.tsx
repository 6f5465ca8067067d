import { useMemo, useRef, useState, type ReactNode } from "react";
import type { CheckReport, ReportedOperation, ReportedWitness } from "../../../checkers/report/index.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { useTextWidth } from "../consistency-map/text-width.ts";
import { createAxis, defaultAxisKind, hasTimestamps, type Axis } from "./axis.ts";
import { hasRelationLabels, layoutArrows, layoutChart } from "./chart-layout.ts";
import { HistoryMarks, WitnessMarks } from "./chart-marks.tsx";
import { drawnOperations, NO_WITNESS } from "./drawn-operations.ts";
import { historyPlotLeft, laneByCaller, layoutHistory, placeLanes } from "./history-layout.ts";
import { createChartNavigation, useVisibleRange } from "./use-visible-range.ts";
import { ToolButton, ZoomButtons } from "../../shared/components/controls.tsx";

interface Props {
  readonly report: CheckReport;
  readonly witness: ReportedWitness;
  /** The neighbors of the witness, or the whole history if `witness` is `NO_WITNESS`. */
  readonly around: readonly ReportedOperation[] | undefined;
  readonly selected: number | undefined;
  readonly onSelect: (index: number) => void;
}

const HISTORY_LABEL =
  "Drawing of the history: arrow keys go from one operation to the next, + and − zoom, A and D move.";
const WITNESS_LABEL =
  "Drawing of the operations: arrow keys go from one to the next, + and − zoom, A and D move. The list below shows the same operations as text.";

/** A zoomable timeline of operations, with lanes by caller. */
export function OperationChart({ report, witness, around, selected, onSelect }: Props): ReactNode {
  const { faults, read } = report;
  const isWhole = witness === NO_WITNESS;
  const area = useRef<HTMLDivElement>(null);
  const { width } = useSize(area);
  const { size: textSize, widthOf } = useTextWidth(area);
  const [hasNeighbors, setHasNeighbors] = useState(true);
  const [chosen, setChosen] = useState<Axis["kind"] | undefined>(isWhole ? "time" : undefined);
  const drawn = useMemo(
    () => drawnOperations(witness, hasNeighbors ? around : []),
    [witness, around, hasNeighbors],
  );
  const isTimed = hasTimestamps(drawn);
  const kind = isTimed ? (chosen ?? defaultAxisKind(drawn)) : "order";
  const axis = useMemo(() => createAxis(kind, drawn, read.startUs), [kind, drawn, read.startUs]);
  const lanes = useMemo(
    () => (isWhole ? placeLanes(laneByCaller(around ?? []), drawn, axis) : undefined),
    [isWhole, around, drawn, axis],
  );
  const { operations, relations } = witness;
  const viewport = {
    width: Math.max(240, width),
    textSize,
    widthOf,
    hasLabels: hasRelationLabels(relations),
  };
  const left = lanes
    ? historyPlotLeft(lanes, viewport)
    : layoutChart(drawn, faults, axis, axis.witness, viewport).left;
  const { shown, show, handlers } = useVisibleRange(axis, { left, width: viewport.width - left }, area);
  const { select, zoom, onKeyDown } = createChartNavigation({ drawn, axis, selected, onSelect, show });
  const marks = (): ReactNode => {
    const common = { width, textSize, selected, onSelect: select };
    if (lanes)
      return (
        <HistoryMarks
          {...common}
          lanes={lanes}
          layout={layoutHistory(lanes, faults, axis, shown, viewport)}
        />
      );
    const layout = layoutChart(drawn, faults, axis, shown, viewport);
    const arrows = layoutArrows(layout, operations, relations, selected, viewport);
    return <WitnessMarks {...common} {...{ layout, arrows }} />;
  };
  return (
    <figure className="witness-figure">
      <figcaption className="chart-tools second actions">
        {isTimed ? (
          (["time", "order"] as const).map((one) => (
            <ToolButton key={one} aria-pressed={one === kind} onClick={() => setChosen(one)}>
              By {one}
            </ToolButton>
          ))
        ) : (
          <span className="quiet">No timestamps: the axis shows entry order</span>
        )}
        {!isWhole && around?.[0] !== undefined && (
          <ToolButton aria-pressed={hasNeighbors} onClick={() => setHasNeighbors(!hasNeighbors)}>
            Neighbors
          </ToolButton>
        )}
        <span className="push">
          <ZoomButtons onZoom={zoom} />
          {!isWhole && <ToolButton onClick={() => show(() => axis.witness)}>Witness</ToolButton>}
          <ToolButton onClick={() => show(() => axis.whole)}>All</ToolButton>
        </span>
      </figcaption>
      {/* Focusable for keyboard navigation. The selected operation is described in text elsewhere. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
      <div
        ref={area}
        className={isWhole ? "witness-chart history-chart" : "witness-chart"}
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="group"
        aria-label={isWhole ? HISTORY_LABEL : WITNESS_LABEL}
        // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
        tabIndex={0}
        onKeyDown={onKeyDown}
        {...handlers}
      >
        {width > 0 && marks()}
      </div>
    </figure>
  );
}
