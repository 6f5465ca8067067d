import type { KeyboardEvent, MouseEvent, ReactNode } from "react";
import { CHAR_WIDTH_EM, shortName } from "../../shared/components/fit-text.ts";
import { isLeadingRole } from "../../../base/index.ts";
import type { NodeFrame, NodeInfo, NodePhase } from "../../../session/index.ts";
import { formatWordList } from "../../shared/format/list.ts";
import { isSystem } from "../../run/data/groups.ts";
import type { GroupLayout } from "./layout/group-layout.ts";
import type { GroupPart } from "./group-zones.ts";
import { NO_MAJORITY, formatSideCaption } from "./partition-sides.ts";
import type { Point } from "./layout/topology-layout.ts";

interface Props {
  readonly layout: GroupLayout;
  readonly points: readonly Point[];
  readonly phases: readonly NodePhase[];
  /** Each node's state snapshot, by node ID, or undefined until the engine responds. */
  readonly frames: readonly Pick<NodeFrame, "brief">[] | undefined;
  /** Each node's name without its group prefix, by node ID. */
  readonly marks: readonly string[];
  readonly nodes: readonly NodeInfo[];
  /**
   * Whether a lesson question is pending. If so, titles do not say which side of a partition has a majority, because
   * that would reveal the answer.
   */
  readonly isQuestionPending: boolean;
  readonly textSize: number;
  /** Opens a system's fault menu. If undefined, the titles are not interactive. */
  readonly onOpen: ((system: string, target: Element) => void) | undefined;
}

/** Gap between a title and the nodes below it, in pixels. It leaves space for the selection ring. */
const TITLE_GAP_PX = 10;
/** Size of a title's pointer target, in pixels. */
const HIT = { width: 56, height: 24 };

/**
 * Draws each group's name above it. A system's name may be followed by a detail:
 *
 * - If a network partition splits the system, how many of its nodes are on this side.
 * - Otherwise, its leader, unless the node labels already show the leader.
 */
export function GroupTitles(props: Props): ReactNode {
  const { layout, points, phases, frames, marks, isQuestionPending, textSize, onOpen } = props;
  const titles = layout.parts.map((part) => {
    const { group, nodes, width } = part;
    const { x, y } = titlePoint(part, points, layout, textSize);
    const name = shortName(group.name, width / (textSize * CHAR_WIDTH_EM));
    const isSplit = nodes.length < group.nodes.length;
    const isUp = (node: number): boolean => phases[node]?.status === "up";
    const leaders = nodes.filter((node) => isUp(node) && isLeadingRole(phases[node]!.role));
    const { count, verdict } = formatSideCaption({
      own: nodes.length,
      ownUp: nodes.filter(isUp).length,
      bridges: [],
      total: group.nodes.length,
      needsMajority: !isQuestionPending && props.nodes[nodes[0]!]!.needsMajority === true,
    });
    const details = !isSystem(group)
      ? []
      : isSplit
        ? verdict === ""
          ? [count]
          : [`${count}, ${verdict}`, ...(verdict === NO_MAJORITY ? [verdict] : []), count]
        : leaders.length > 1
          ? [`${formatWordList(leaders.map((node) => marks[node]!))} lead`, `${leaders.length} leaders`]
          : layout.hasLabels || (group.nodes.length === 1 && leaders.length === 1)
            ? []
            : leaders.length === 1
              ? [`${marks[leaders[0]!]} leads`]
              : [briefOf(nodes.filter(isUp), frames)];
    const detail = details.find(
      (text) => (name.length + 1 + text.length) * textSize * CHAR_WIDTH_EM <= width,
    );
    const text = (
      <text className="mid halo" style={{ fontSize: textSize }}>
        <tspan className={isSystem(group) ? "tb" : "t2"}>{name}</tspan>
        {detail !== undefined && (
          <tspan className={isSplit || leaders.length === 0 ? "t2" : leaders.length > 1 ? "tf tb" : "tl tb"}>
            {" "}
            {detail}
          </tspan>
        )}
      </text>
    );
    const key = `${group.name} ${nodes[0]}`;
    const transform = `translate(${x} ${y})`;
    if (onOpen === undefined || !isSystem(group))
      return (
        <g key={key} transform={transform}>
          {text}
        </g>
      );
    const open = (event: MouseEvent | KeyboardEvent): void => onOpen(group.name, event.currentTarget);
    return (
      <g
        key={key}
        transform={transform}
        className="group-title"
        // An SVG group cannot be a button element, so it gets the role and key handling instead.
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="button"
        tabIndex={0}
        aria-haspopup="menu"
        // The accessible name includes the visible text so that voice control users can speak it.
        aria-label={`${[group.name, detail].filter(Boolean).join(" ")}: faults`}
        onClick={open}
        onKeyDown={(event) => {
          if (event.key !== "Enter" && event.key !== " ") return;
          event.preventDefault();
          event.stopPropagation();
          open(event);
        }}
      >
        <rect x={-HIT.width / 2} y={-textSize * 0.35 - HIT.height / 2} {...HIT} />
        {text}
      </g>
    );
  });
  return titles;
}

/**
 * Joins the distinct state summaries of a system's nodes. The title shows them if the layout has no space for node
 * labels.
 */
function briefOf(nodes: readonly number[], frames: Props["frames"]): string {
  return Array.from(new Set(nodes.flatMap((node) => frames?.[node]?.brief ?? []))).join(", ");
}

/** Returns the title position, centered above the nodes and any labels above them. */
function titlePoint(
  { group, nodes }: GroupPart,
  points: readonly Point[],
  { radius, clientSide, labelSides, hasLabels }: GroupLayout,
  textSize: number,
): Point {
  const own = nodes.map((node) => points[node]!);
  const xs = own.map(({ x }) => x);
  const tops = nodes.map((node, index) => {
    const { y } = own[index]!;
    if (!isSystem(group)) return y - clientSide / 2;
    return y - radius - (hasLabels && labelSides[node] === "above" ? textSize * 1.6 + 16 : 0);
  });
  return {
    x: (Math.min(...xs) + Math.max(...xs)) / 2,
    y: Math.min(...tops) - (isSystem(group) ? TITLE_GAP_PX : TITLE_GAP_PX * 0.7),
  };
}
