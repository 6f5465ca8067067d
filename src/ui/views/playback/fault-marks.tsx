import type { ReactNode } from "react";
import type { FaultLabels } from "./fault-labels.ts";
import { stackBars, type FaultMark } from "./fault-mark-list.ts";
import type { TimelineRows, TimeScale } from "../common/timeline-scale.ts";

interface Props {
  readonly marks: readonly FaultMark[];
  readonly labels: FaultLabels;
  readonly x: TimeScale;
  readonly rows: TimelineRows;
}

const BAR = 8;
const MAX_ROWS = 3;

/**
 * Draws faults as bars if their end is known, and otherwise as ticks. Future faults are included because they are
 * inputs to the run.
 */
export function FaultMarks({ marks, labels, x, rows }: Props): ReactNode {
  const rowOf = stackBars(marks);
  const rowCount = Math.min(MAX_ROWS, 1 + Math.max(0, ...rowOf.values()));
  const height = rowCount === 1 ? BAR : BAR / rowCount + 1;
  return marks.map((mark) => {
    const at = x(mark.fromUs);
    const label = labels.get(mark);
    return (
      <g key={mark.key} className={mark.isManual ? "manual-fault" : ""}>
        <title>{mark.text}</title>
        {mark.isDisabled ? (
          <DisabledMark x={at} y={rows.bars + BAR / 2} />
        ) : mark.isOperation ? (
          <path
            className="operation-point"
            d={`M${at} ${rows.bars + BAR + 2}v-${BAR - 1}m-2.5 -2.5a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0 -5 0`}
          />
        ) : mark.isInstant ? (
          <path className="fault-point" d={`M${at} ${rows.bars - 2}v${BAR + 4}`} />
        ) : (
          <rect
            className="fault-bar"
            x={at}
            y={rows.bars + ((rowOf.get(mark) ?? 0) % rowCount) * (height + 1)}
            width={Math.max(3, x(mark.toUs) - at)}
            height={height}
            fill="url(#hatch)"
          />
        )}
        {label !== undefined && (
          <text
            className={mark.isDisabled ? "t3 disabled-mark" : mark.isOperation ? "t2" : "tf"}
            x={label.x}
            y={rows.faultLabels}
          >
            {label.text}
          </text>
        )}
      </g>
    );
  });
}

/** Draws a disabled fault as a hollow, struck-through square. */
function DisabledMark({ x, y }: { readonly x: number; readonly y: number }): ReactNode {
  return (
    <path className="fault-disabled" d={`M${x - 4} ${y - 4}h8v8h-8zM${x - 7} ${y + 6}L${x + 7} ${y - 6}`} />
  );
}
