import { memo, type KeyboardEvent, type MouseEvent, type ReactNode } from "react";
import type { NodePhase } from "../../../session/index.ts";
import { crossPath } from "../../shared/components/glyphs.ts";
import { styleOfRole, formatPhase } from "../common/role-style.ts";
import { shortName } from "../../shared/components/short-name.ts";
import { spokenName } from "../../run/data/groups.ts";
import type { Point } from "./layout/topology-layout.ts";
import { useSide } from "../../run/state/sides.ts";

interface Props {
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
export const NodeMark = memo(function NodeMark(props: Props): ReactNode {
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

function NodeShapes(props: Props): ReactNode {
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

interface NameProps extends Pick<Props, "mark" | "radius" | "isSelected"> {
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

interface BodyProps extends Pick<Props, "phase" | "radius"> {
  /** Gap between a leader's disc and the edge of the node, in pixels. */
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
