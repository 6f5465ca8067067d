import { useMemo, useRef, useState, type MouseEvent, type ReactNode } from "react";
import type { Fault, ReportedOperation } from "../../../checkers/report/index.ts";
import { useTextWidth } from "../consistency-map/text-width.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { createAxis, hasTimestamps, type Axis } from "./axis.ts";
import {
  HISTORY_BAR_HEIGHT,
  historyPlotLeft,
  laneByCaller,
  layoutHistory,
  operationAt,
  placeLanes,
} from "./history-layout.ts";
import { Faults, Ticks } from "./chart-marks.tsx";
import { createChartNavigation, useVisibleRange } from "./use-visible-range.ts";
import { ChartTools } from "./chart-tools.tsx";
import { drawnOperations, NO_WITNESS } from "./drawn-operations.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

interface Props {
  readonly operations: readonly ReportedOperation[];
  readonly faults: readonly Fault[];
  readonly startUs: number | undefined;
  readonly selected: number | undefined;
  readonly onSelect: (index: number) => void;
}

/** Zoomable timeline of all operations in a history, with lanes by caller. */
export function HistoryChart({ operations, faults, startUs, selected, onSelect }: Props): ReactNode {
  const area = useRef<HTMLDivElement>(null);
  const { width } = useSize(area);
  const { size: textSize, widthOf } = useTextWidth(area);
  const drawn = useMemo(() => drawnOperations(NO_WITNESS, operations), [operations]);
  const [kind, setKind] = useState<Axis["kind"]>(() => (hasTimestamps(drawn) ? "time" : "order"));
  const axis = useMemo(() => createAxis(kind, drawn, startUs), [kind, drawn, startUs]);
  const lanes = useMemo(() => placeLanes(laneByCaller(operations), drawn, axis), [operations, drawn, axis]);
  const viewport = { width: Math.max(240, width), textSize, widthOf };
  const left = historyPlotLeft(lanes, viewport);
  const { shown, show, handlers } = useVisibleRange(axis, { left, width: viewport.width - left }, area);
  const layout = layoutHistory(lanes, faults, axis, shown, viewport);
  const { select, zoom, onKeyDown } = createChartNavigation({ drawn, axis, selected, onSelect, show });
  const onClick = ({ clientX, clientY, currentTarget }: MouseEvent<SVGSVGElement>): void => {
    const { x, y } = currentTarget.getBoundingClientRect();
    select(operationAt(layout, lanes, { x: clientX - x, y: clientY - y })?.index);
  };
  const uniqueKey = createUniqueKeys();
  return (
    <figure className="witness-figure">
      <ChartTools
        kind={kind}
        onKind={hasTimestamps(drawn) ? setKind : undefined}
        zoom={zoom}
        showAll={() => show(() => axis.whole)}
      />
      {/* Focusable for keyboard navigation. The selected operation is described in text elsewhere. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
      <div
        ref={area}
        className="witness-chart history-chart"
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="group"
        aria-label="Drawing of the history: arrow keys go from one operation to the next, + and − zoom, A and D move."
        // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
        tabIndex={0}
        onKeyDown={onKeyDown}
        {...handlers}
      >
        {width > 0 && (
          <svg width={width} height={layout.height} aria-hidden="true" onClick={onClick}>
            <Ticks layout={layout} textSize={textSize} />
            <Faults layout={layout} textSize={textSize} />
            {layout.rows.map(({ name, y, paths, labels }) => (
              <g key={y}>
                <text className="t3" x={0} y={y + textSize / 3}>
                  {name}
                </text>
                {paths.map(([type, path]) => (
                  <path key={type} className={`history-bars ${type}`} d={path} />
                ))}
                {labels.map(({ x, text }) => (
                  <text key={uniqueKey(x)} x={x} y={y + textSize / 3}>
                    {text}
                  </text>
                ))}
              </g>
            ))}
            <Selected lanes={lanes} layout={layout} selected={selected} />
          </svg>
        )}
      </div>
    </figure>
  );
}

interface SelectedProps {
  readonly lanes: ReturnType<typeof placeLanes>;
  readonly layout: ReturnType<typeof layoutHistory>;
  readonly selected: number | undefined;
}

function Selected({ lanes, layout: { rows, x }, selected }: SelectedProps): ReactNode {
  const row = lanes.findIndex(({ placed }) => placed.some(({ operation }) => operation.index === selected));
  const found = lanes[row]?.placed.find(({ operation }) => operation.index === selected);
  const [shownFrom = 0, shownTo = 0] = x.domain();
  const [left = 0, right = 0] = x.range();
  if (found === undefined || found.to < shownFrom || found.from > shownTo) return null;
  const start = Math.max(left, x(found.from)) - 2;
  const end = Math.max(start + 4, found.to < shownTo ? x(found.to) : right) + 1;
  return (
    <rect
      className="history-selected"
      x={start}
      y={rows[row]!.y - HISTORY_BAR_HEIGHT / 2 - 2}
      width={end - start}
      height={HISTORY_BAR_HEIGHT + 4}
      rx={2}
    />
  );
}
