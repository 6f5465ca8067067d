import type { KeyboardEvent, MouseEvent, ReactNode } from "react";
import { LETTER, shortName } from "../../shared/components/short-name.ts";
import { isLeadingRole } from "../../../base/index.ts";
import type { NodeFrame, NodeInfo } from "../../../session/index.ts";
import { listed } from "../../shared/format/listed.ts";
import { isSystem } from "../../run/data/groups.ts";
import type { NodePhase } from "../../run/data/node-history.ts";
import type { GroupLayout } from "./layout/group-layout.ts";
import type { GroupPart } from "./group-zones.ts";
import { NO_MAJORITY, sideWords } from "./side-words.ts";
import type { Point } from "./layout/stage-layout.ts";

interface Props {
  readonly layout: GroupLayout;
  readonly points: readonly Point[];
  readonly phases: readonly NodePhase[];
  /** By node; undefined until the engine has answered. */
  readonly frames: readonly Pick<NodeFrame, "brief">[] | undefined;
  /** By node, as they stand in the marks. */
  readonly marks: readonly string[];
  readonly nodes: readonly NodeInfo[];
  /** A majority would answer what the reader is asked. */
  readonly isAsked: boolean;
  readonly textSize: number;
  /** Opens the faults of a system; without it the names are only words. */
  readonly onOpen: ((system: string, target: Element) => void) | undefined;
}

/** Between a name and the marks below it: room for the ring of a selected one, px. */
const OVER = 10;
/** Size of a name as a target, px. */
const HIT = { width: 56, height: 24 };

/** Over each group its name; beside it how much of the group a partition left together, or who leads where no label says so. */
export function GroupTitles(props: Props): ReactNode {
  const { layout, points, phases, frames, marks, isAsked, textSize, onOpen } = props;
  const titles = layout.parts.map((part) => {
    const { group, nodes, width } = part;
    const { x, y } = titlePoint(part, points, layout, textSize);
    const name = shortName(group.name, width / (textSize * LETTER));
    const isSplit = nodes.length < group.nodes.length;
    const isUp = (node: number): boolean => phases[node]?.status === "up";
    const leaders = nodes.filter((node) => isUp(node) && isLeadingRole(phases[node]!.role));
    const { count, verdict } = sideWords({
      own: nodes.length,
      ownUp: nodes.filter(isUp).length,
      bridges: [],
      total: group.nodes.length,
      needsMajority: !isAsked && props.nodes[nodes[0]!]!.needsMajority === true,
    });
    const details = !isSystem(group)
      ? []
      : isSplit
        ? verdict === ""
          ? [count]
          : [`${count}, ${verdict}`, ...(verdict === NO_MAJORITY ? [verdict] : []), count]
        : leaders.length > 1
          ? [`${listed(leaders.map((node) => marks[node]!))} lead`, `${leaders.length} leaders`]
          : layout.hasLabels || (group.nodes.length === 1 && leaders.length === 1)
            ? []
            : leaders.length === 1
              ? [`${marks[leaders[0]!]} leads`]
              : [briefOf(nodes.filter(isUp), frames)];
    const detail = details.find((text) => (name.length + 1 + text.length) * textSize * LETTER <= width);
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
        // An SVG group cannot be a button element; role and keys make it one.
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="button"
        tabIndex={0}
        aria-haspopup="menu"
        // What is to be read stands in the name, too: who speaks to the page says what is to be seen.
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

/** The words of a system's nodes where they have no room of their own: each once. */
function briefOf(nodes: readonly number[], frames: Props["frames"]): string {
  return Array.from(new Set(nodes.flatMap((node) => frames?.[node]?.brief ?? []))).join(", ");
}

/** Over the middle of the marks, and of the labels that stand above them. */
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
    y: Math.min(...tops) - (isSystem(group) ? OVER : OVER * 0.7),
  };
}
