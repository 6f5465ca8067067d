import { useId, useMemo, useRef, useState, type MouseEvent, type ReactNode } from "react";
import type { Fault, ReportedOperation, ReportedWitness } from "../../../checkers/report/index.ts";
import { useTextWidth } from "../consistency-map/text-width.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { createAxis, hasTimestamps, defaultAxisKind, type Axis } from "./axis.ts";
import { hasRelationLabels, layoutArrows, layoutChart } from "./chart-layout.ts";
import { ArrowLine, ArrowLabel, BarMark, Faults, Lanes, Ticks } from "./chart-marks.tsx";
import { createChartNavigation, useVisibleRange } from "./use-visible-range.ts";
import { ChartTools } from "./chart-tools.tsx";
import { drawnOperations } from "./drawn-operations.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import "../consistency-map/witness/witness.css";

interface Props {
  readonly witness: ReportedWitness;
  readonly around: readonly ReportedOperation[] | undefined;
  readonly faults: readonly Fault[];
  readonly startUs: number | undefined;
  readonly selected: number | undefined;
  readonly onSelect: (index: number) => void;
}

/** Zoomable timeline of a witness's operations and their neighbors. */
export function WitnessChart({ witness, around, faults, startUs, selected, onSelect }: Props): ReactNode {
  const area = useRef<HTMLDivElement>(null);
  const markerId = useId();
  const { width } = useSize(area);
  const { size: textSize, widthOf } = useTextWidth(area);
  const [hidesNeighbors, setHidesNeighbors] = useState(false);
  const [chosen, setChosen] = useState<Axis["kind"]>();
  const drawn = useMemo(
    () => drawnOperations(witness, hidesNeighbors ? [] : around),
    [witness, around, hidesNeighbors],
  );
  const kind = chosen === "time" && !hasTimestamps(drawn) ? "order" : (chosen ?? defaultAxisKind(drawn));
  const axis = useMemo(() => createAxis(kind, drawn, startUs), [kind, drawn, startUs]);
  const hasLabels = hasRelationLabels(witness.relations);
  const viewport = { width: Math.max(240, width), textSize, widthOf, hasLabels };
  const { left } = layoutChart(drawn, faults, axis, axis.witness, viewport);
  const { shown, show, handlers } = useVisibleRange(axis, { left, width: viewport.width - left }, area);
  const layout = layoutChart(drawn, faults, axis, shown, viewport);
  const arrows = layoutArrows(layout, witness.operations, witness.relations, selected, viewport);

  const { select, zoom, onKeyDown } = createChartNavigation({ drawn, axis, selected, onSelect, show });
  const onClick = ({ target }: MouseEvent): void => {
    const mark = target instanceof Element ? target.closest("[data-operation]") : null;
    if (mark !== null) select(Number(mark.getAttribute("data-operation")));
  };
  const uniqueKey = createUniqueKeys();
  return (
    <figure className="witness-figure">
      <ChartTools
        kind={kind}
        onKind={hasTimestamps(drawn) ? setChosen : undefined}
        hidesNeighbors={hidesNeighbors}
        onHideNeighbors={around === undefined || around.length === 0 ? undefined : setHidesNeighbors}
        zoom={zoom}
        showWitness={() => show(() => axis.witness)}
        showAll={() => show(() => axis.whole)}
      />
      {/* The chart's container is focusable so that the user can navigate it with the keyboard. Screen reader users get the same operations as text in the list below the chart. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
      <div
        ref={area}
        className="witness-chart"
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="group"
        aria-label="Drawing of the operations: arrow keys go from one to the next, + and − zoom, A and D move. The list below shows the same operations as text."
        // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
        tabIndex={0}
        onKeyDown={onKeyDown}
        onClick={onClick}
        {...handlers}
      >
        {width > 0 && (
          <svg width={width} height={layout.height} aria-hidden="true">
            <defs>
              <marker
                id={markerId}
                viewBox="0 0 8 8"
                refX="7"
                refY="4"
                markerWidth="7"
                markerHeight="7"
                orient="auto"
              >
                <path d="M0 0.5L7.5 4L0 7.5z" fill="var(--ink-2)" />
              </marker>
            </defs>
            <Ticks layout={layout} textSize={textSize} />
            <Faults layout={layout} textSize={textSize} />
            <Lanes layout={layout} width={width} textSize={textSize} />
            {arrows.map((one) => (
              <ArrowLine
                key={uniqueKey(`${one.relation.from} ${one.relation.to} ${one.relation.kind}`)}
                arrow={one}
                marker={markerId}
              />
            ))}
            {layout.bars.map((bar) => (
              <BarMark
                key={bar.drawn.operation.index}
                bar={bar}
                isSelected={bar.drawn.operation.index === selected}
              />
            ))}
            {arrows.map((one) => (
              <ArrowLabel
                key={uniqueKey(`${one.relation.from} ${one.relation.to} ${one.relation.kind}`)}
                arrow={one}
              />
            ))}
          </svg>
        )}
      </div>
    </figure>
  );
}
