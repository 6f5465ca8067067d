import { memo, type KeyboardEvent, type MouseEvent, type ReactNode } from "react";
import type { NodeFrame, NodePhase } from "../../../session/index.ts";
import { crossPath } from "../../shared/components/glyphs.ts";
import { formatPhase, phaseTextClass, styleOfRole } from "../common/role-style.ts";
import { shortName, wrapWords } from "../../shared/components/fit-text.ts";
import { spokenName } from "../../run/data/groups.ts";
import { NAME_LINE, type LabelSide, type Point } from "./layout/topology-layout.ts";
import { useSide } from "../../run/state/sides.ts";
import { termColor } from "../../shared/components/term-color.ts";

interface NodeMarkProps {
  readonly id: number;
  readonly name: string;
  /** Name shown inside the node, without the group prefix. */
  readonly mark: string;
  readonly phase: NodePhase;
  readonly radius: number;
  /** Font size of the name, or undefined if it does not fit inside the node. */
  readonly nameSize: number | undefined;
  readonly isSelected: boolean;
  /** Whether the node's state differs in the compared run. */
  readonly isDifferent: boolean;
  /** If undefined, the node is not interactive and an overlay handles input. */
  readonly onOpen: ((node: number, target: Element) => void) | undefined;
}

/** Below this radius, in pixels, a leader's disc fills nearly the whole node, so that the node's number fits on it. */
const SMALL_RADIUS = 12;
/** Maximum length of a name drawn above a node. */
const MAX_NAME_LENGTH = 20;

/**
 * Draws a replica. A leader is a disc in a ring, a candidate is dashed, a follower is a thin ring, and a crashed node
 * is crossed out.
 */
export const NodeMark = memo(function NodeMark(props: NodeMarkProps): ReactNode {
  const { id, name, mark, phase, radius, isSelected, isDifferent, onOpen } = props;
  const { isMain } = useSide();
  const labelParts = [spokenName(name, mark), formatPhase(phase), isDifferent ? "differs" : ""].filter(
    Boolean,
  );
  const open = (event: MouseEvent | KeyboardEvent): void => onOpen?.(id, event.currentTarget);
  const onKeyDown = (event: KeyboardEvent<SVGGElement>): void => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    open(event);
  };
  if (onOpen === undefined)
    return (
      <g aria-hidden="true">
        <NodeShapes {...props} />
      </g>
    );
  return (
    // An SVG group cannot be a button element, so it gets the role and key handling instead.
    <g
      className="node"
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="button"
      tabIndex={0}
      aria-haspopup={isMain && isSelected ? "menu" : undefined}
      aria-label={`${labelParts.join(", ")}${!isMain ? ", in run B" : isSelected ? ": faults" : ""}`}
      onClick={open}
      onKeyDown={onKeyDown}
    >
      <circle className="node-hit" r={radius + 8} />
      <NodeShapes {...props} />
    </g>
  );
});

function NodeShapes(props: NodeMarkProps): ReactNode {
  const { name, mark, phase, radius, nameSize, isSelected, isDifferent } = props;
  return (
    <>
      {(nameSize === undefined || mark !== name) && <title>{name}</title>}
      {isSelected && <circle className="node-selected" r={radius + 6} />}
      {isDifferent && (
        <>
          <circle className="node-differs" r={radius + 8.5} />
          <circle className="node-differs" r={radius + 11} />
        </>
      )}
      <Body phase={phase} radius={radius} rim={mark !== name && radius < SMALL_RADIUS ? 1 : 4} />
      {phase.status === "down" && <path className="node-cross" d={crossPath(radius * 0.95)} />}
      {nameSize !== undefined && (
        <text
          className={`node-name mid tb ${isFilled(phase) ? "on-disc" : "halo"}`}
          y={nameSize * 0.34}
          style={{ fontSize: nameSize }}
        >
          {mark}
        </text>
      )}
    </>
  );
}

interface NameProps extends Pick<NodeMarkProps, "mark" | "radius" | "isSelected"> {
  readonly point: Point | undefined;
  readonly phase: NodePhase | undefined;
}

/**
 * Draws the name of the leader or selected node on top of all nodes. Used when names fit neither inside nor next to the
 * nodes.
 */
export function NameAbove({ point, mark, phase, radius, isSelected }: NameProps): ReactNode {
  if (point === undefined || phase === undefined || !(isSelected || isFilled(phase))) return null;
  return (
    <text className="node-name mid tb halo" x={point.x} y={point.y - radius - 8}>
      {shortName(mark, MAX_NAME_LENGTH)}
    </text>
  );
}

interface BodyProps extends Pick<NodeMarkProps, "phase" | "radius"> {
  /**
   * A leader is drawn as a filled circle inside a ring. This is the gap between the filled circle and the edge of the
   * node, in pixels.
   */
  readonly rim: number;
}

function Body({ phase, radius, rim }: BodyProps): ReactNode {
  if (phase.status === "down") return <circle className="node-ring node-down" r={radius - 2} />;
  const style = styleOfRole(phase.role);
  return (
    <>
      {style === "leader" ? (
        <>
          <circle className="node-ring node-leader" r={radius + 1} />
          <circle
            className={`node-disc ${phase.status === "paused" ? "node-stopped" : ""}`}
            r={radius - rim}
          />
        </>
      ) : (
        <circle className={`node-ring node-${style}`} r={radius - 2} />
      )}
      {phase.status === "paused" && (
        <path
          className="node-pause"
          d={`M${-radius * 0.3} ${radius * 0.38}v${radius * 0.28}M${radius * 0.3} ${radius * 0.38}v${radius * 0.28}`}
        />
      )}
    </>
  );
}

function isFilled({ role, status }: NodePhase): boolean {
  return styleOfRole(role) === "leader" && status === "up";
}

type LogCells = NonNullable<NodeFrame["log"]>;

interface NodeLabelProps {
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
 * Draws the label next to a node. It has these parts:
 *
 * - The node's name, if the name does not fit inside the node.
 * - The node's role and term.
 * - A square for each recent log entry. Uncommitted entries are dashed.
 */
export const NodeLabel = memo(function NodeLabel(props: NodeLabelProps): ReactNode {
  const { name, phase, brief, log, side, radius, isShort, textSize } = props;
  const cell = Math.max(6, Math.round(textSize * (isShort ? 0.5 : 0.62)));
  const { x, anchor, text, strip } = positionOf(side, radius, textSize, cell, name !== undefined);
  const shown = log?.slice(isShort ? -7 : -9) ?? [];
  const width = shown.length * (cell + 2) - 2;
  const phaseText = formatPhase(phase, isShort);
  const lines = phaseText === "" ? wrapWords(brief ?? "", BRIEF_CHARS, BRIEF_LINES) : [phaseText];
  const step = textSize * 1.2;
  // The y coordinate of the first line's baseline. A label above the node has space for two lines: its usual line of
  // text, and the row normally used for log entries, which a multiline label lacks. Shift the label up for each further
  // line so that it does not overlap the node.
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
  /**
   * Vertical offsets from the center of the node: `text` for the baseline of the label's text, and `strip` for the top
   * edge of the row of squares that shows log entries.
   */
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
