import type { ReactNode, MouseEvent } from "react";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { BAR_HEIGHT, BAR_LABEL_GAP } from "../consistency-map/witness/witness-arrow.ts";
import { JoinLabels, JoinLines, Lane } from "../consistency-map/witness/witness-marks.tsx";
import type { PlacedJoin } from "../consistency-map/witness/witness-layout.ts";
import type { ChartBar, ChartLayout } from "./chart-layout.ts";
import { HISTORY_BAR_HEIGHT, operationAt, type HistoryLayout, type PlacedLane } from "./history-layout.ts";

interface Props<Layout> {
  readonly layout: Layout;
  readonly width: number;
  readonly textSize: number;
  readonly selected: number | undefined;
  readonly onSelect: (index: number | undefined) => void;
}

/** Draws the operations of a witness, their neighbors, and the relations between them. */
export function WitnessMarks(
  props: Props<ChartLayout> & { readonly arrows: readonly PlacedJoin[] },
): ReactNode {
  const { layout, width, textSize, selected, onSelect, arrows } = props;
  return (
    <svg width={width} height={layout.height} aria-hidden="true">
      <Background {...props} />
      {layout.lanes.map((lane) => (
        <Lane key={lane.y} {...lane} {...{ width, textSize }} left={layout.left} />
      ))}
      <JoinLines joins={arrows} />
      {layout.bars.map((bar) => {
        const { index, caller, text } = bar.drawn.operation;
        return (
          <g key={index} data-operation={index} className="chart-operation" onClick={() => onSelect(index)}>
            <title>{`${caller}: ${text}`}</title>
            <BarMark bar={bar} isSelected={index === selected} />
          </g>
        );
      })}
      <JoinLabels joins={arrows} />
    </svg>
  );
}

/** Draws all operations of a history, with one path per lane and outcome. */
export function HistoryMarks(
  props: Props<HistoryLayout> & { readonly lanes: readonly PlacedLane[] },
): ReactNode {
  const { layout, width, textSize, onSelect, lanes } = props;
  const onClick = ({ clientX, clientY, currentTarget }: MouseEvent): void => {
    const { x, y } = currentTarget.getBoundingClientRect();
    onSelect(operationAt(layout, lanes, { x: clientX - x, y: clientY - y })?.index);
  };
  const uniqueKey = createUniqueKeys();
  return (
    <svg width={width} height={layout.height} aria-hidden="true" onClick={onClick}>
      <Background {...props} />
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
      <Selected {...props} />
    </svg>
  );
}

/** Draws the axis and the faults. */
function Background({ layout, textSize }: Props<ChartLayout | HistoryLayout>): ReactNode {
  const { ticks, faults, top, height } = layout;
  const uniqueKey = createUniqueKeys();
  return (
    <>
      {ticks.map(({ x, position, text }) => (
        <g key={position}>
          <line className="hairline" x1={x} x2={x} y1={textSize * 1.4} y2={height} />
          <text className="t3 mid" x={x} y={Math.min(textSize, top)}>
            {text}
          </text>
        </g>
      ))}
      {faults.map(({ fault, x, width, label }) => (
        <g key={uniqueKey(`${fault.fromLine} ${fault.name}`)}>
          <title>{fault.text === undefined ? fault.name : `${fault.name}: ${fault.text}`}</title>
          <rect className="chart-fault" x={x} y={textSize * 1.6} width={width} height={height} />
          <rect x={x} y={textSize * 1.6} width={width} height={4} fill="url(#hatch)" />
          <text className="tf halo" x={x} y={textSize * 3.1}>
            {label}
          </text>
        </g>
      ))}
    </>
  );
}

const NEIGHBOR_HEIGHT = 6;

/** Draws an operation's bar. An incorrect result is highlighted, and neighboring operations are dimmed. */
function BarMark({ bar, isSelected }: { readonly bar: ChartBar; readonly isSelected: boolean }): ReactNode {
  const { x, y, width, label, labelX } = bar;
  const { operation, isWitness, isWrong } = bar.drawn;
  const height = isWitness ? BAR_HEIGHT : NEIGHBOR_HEIGHT;
  const top = y - height / 2;
  const className = `witness-bar ${operation.type} ${isWitness ? "" : "near"} ${isWrong ? "culprit" : ""}`;
  const labelY = labelX < x + width ? top - BAR_LABEL_GAP : y + 4;
  return (
    <>
      <rect fill="transparent" x={x - 4} y={y - 12} width={width + 8} height={24} />
      <text className={`halo ${isWitness ? "" : "t3"} ${isWrong ? "tf tb" : ""}`} x={labelX} y={labelY}>
        {label}
      </text>
      {isSelected && (
        <rect className="chart-selected" x={x - 3} y={top - 3} width={width + 6} height={height + 6} rx={4} />
      )}
      <rect {...{ className, x, width, height }} y={top} rx={2} />
    </>
  );
}

function Selected({ lanes, layout: { rows, x }, selected }: Parameters<typeof HistoryMarks>[0]): ReactNode {
  const row = lanes.findIndex(({ placed }) => placed.some(({ operation }) => operation.index === selected));
  const found = lanes[row]?.placed.find(({ operation }) => operation.index === selected);
  const [shownFrom = 0, shownTo = 0] = x.domain();
  const [left = 0, right = 0] = x.range();
  if (found === undefined || found.to < shownFrom || found.from > shownTo) return null;
  const start = Math.max(left, x(found.from)) - 2;
  const end = Math.max(start + 4, found.to < shownTo ? x(found.to) : right) + 1;
  const height = HISTORY_BAR_HEIGHT + 4;
  const box = { x: start, y: rows[row]!.y - height / 2, width: end - start, height };
  return <rect className="history-selected" {...box} rx={2} />;
}
