import { memo, type ReactNode } from "react";
import type { NodeFrame, NodePhase } from "../../../session/index.ts";
import { wrapWords } from "../../shared/components/fit-text.ts";
import { formatPhase, phaseTextClass } from "../common/role-style.ts";
import { termColor } from "../../shared/components/term-color.ts";
import { NAME_LINE, type LabelSide } from "./layout/topology-layout.ts";

type LogCells = NonNullable<NodeFrame["log"]>;

interface Props {
  /** The node's name, if it does not fit inside the node. */
  readonly name: string | undefined;
  readonly phase: NodePhase;
  /** State summary, shown if the node has no role. */
  readonly brief: string | undefined;
  readonly log: LogCells | undefined;
  readonly side: LabelSide;
  readonly radius: number;
  /** Whether to use abbreviated text and a shorter log strip. */
  readonly isShort: boolean;
  readonly textSize: number;
}

/** Wrapping limits for a replica's state summary, which may not fit on one line. */
const BRIEF_CHARS = 16;
const BRIEF_LINES = 3;

/**
 * Draws a node's label: its name if long, its role and term, and a square for each recent log entry. Uncommitted
 * entries are dashed.
 */
export const NodeLabel = memo(function NodeLabel(props: Props): ReactNode {
  const { name, phase, brief, log, side, radius, isShort, textSize } = props;
  const cell = Math.max(6, Math.round(textSize * (isShort ? 0.5 : 0.62)));
  const { x, anchor, text, strip } = positionOf(side, radius, textSize, cell, name !== undefined);
  const shown = log?.slice(isShort ? -7 : -9) ?? [];
  const width = shown.length * (cell + 2) - 2;
  const phaseText = formatPhase(phase, isShort);
  const lines = phaseText === "" ? wrapWords(brief ?? "", BRIEF_CHARS, BRIEF_LINES) : [phaseText];
  const step = textSize * 1.2;
  // Position of the first line. A multiline label has no row of log entries below it, so its second line uses that
  // space. Above a node, only lines beyond the second shift the label up.
  const first = text - (side === "above" ? Math.max(0, lines.length - 2) : 0) * step;
  const stripX = anchor === "mid" ? -width / 2 : anchor === "end" ? x - width : x;
  return (
    <g className="node-label">
      {name !== undefined && (
        <text
          className={`${anchor} tb halo`}
          x={x}
          y={text - textSize * NAME_LINE}
          style={{ fontSize: textSize }}
        >
          {name}
        </text>
      )}
      {lines.map((line, index) => (
        <text
          // oxlint-disable-next-line react/no-array-index-key
          key={index}
          className={`${anchor} halo ${phaseTextClass(phase)}`}
          x={x}
          y={first + index * step}
          style={{ fontSize: textSize }}
        >
          {line}
        </text>
      ))}
      <LogStrip log={shown} cell={cell} x={stripX} y={strip} />
    </g>
  );
});

interface LabelPosition {
  readonly x: number;
  /** CSS class for the text anchor. An empty string means that the text starts at `x`. */
  readonly anchor: "mid" | "end" | "";
  /** Baseline of the text, and top edge of the log strip. */
  readonly text: number;
  readonly strip: number;
}

function positionOf(
  side: LabelSide,
  radius: number,
  textSize: number,
  cell: number,
  hasName: boolean,
): LabelPosition {
  const offset = radius + 12;
  if (side === "below") {
    const text = offset + textSize * (hasName ? 0.8 + NAME_LINE : 0.8);
    return { x: 0, anchor: "mid", text, strip: text + 7 };
  }
  if (side === "above") return { x: 0, anchor: "mid", text: -offset - cell - 9, strip: -offset - cell };
  const x = side === "left" ? -offset : offset;
  const lower = hasName ? (textSize * NAME_LINE) / 2 : 0;
  return { x, anchor: side === "left" ? "end" : "", text: lower - 2, strip: lower + 6 };
}

interface StripProps {
  readonly log: LogCells;
  readonly cell: number;
  readonly x: number;
  readonly y: number;
}

function LogStrip({ log, cell, x, y }: StripProps): ReactNode {
  const pitch = cell + 2;
  return (
    <g aria-hidden="true">
      {log.map(({ index, term, committed }, position) => (
        <rect
          key={index}
          className={committed ? "log-cell" : "log-cell open"}
          x={x + position * pitch + (committed ? 0 : 0.5)}
          y={y + (committed ? 0 : 0.5)}
          width={committed ? cell : cell - 1}
          height={committed ? cell : cell - 1}
          style={{ fill: termColor(term).fill }}
        />
      ))}
    </g>
  );
}
