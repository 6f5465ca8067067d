import type { ReactNode } from "react";
import { crossPath } from "../../../shared/components/glyphs.ts";
import { shortName } from "../../../shared/components/short-name.ts";
import { isActiveLeader, type NodePhase, type CallGroup } from "../../../../session/index.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { useSide } from "../../../run/state/sides.ts";
import { GroupButton } from "../group-button.tsx";
import { OpenButton } from "../open-button.tsx";
import { systemAt } from "../data/system-state.ts";
import type { Box } from "./graph-layout.ts";

interface Props {
  readonly group: CallGroup;
  readonly box: Box;
  readonly textSize: number;
  /** Whether to draw inline, with the labels next to the ring. */
  readonly isInLine: boolean;
}

/** Larger clusters are drawn as a plain circle. */
const MAX_NODES = 9;

/** Draws a system without load metrics as a ring of nodes. The leader is filled, and down nodes are crossed out. */
export function StoreMark({ group, box, textSize: size, isInLine }: Props): ReactNode {
  const data = useRun((state) => state.data);
  const nodes = useRun((state) => state.info?.nodes);
  const { playhead } = useSide();
  const { timeUs } = playhead.getState();
  if (data === undefined) return null;
  const { phases, leader, status: state } = systemAt(data, group.nodes, nodes ?? [], timeUs);
  const [x, y] = [isInLine ? box.x0 + size : (box.x0 + box.x1) / 2, (box.y0 + box.y1) / 2];
  const radius = isInLine ? size * 0.7 : Math.min((box.y1 - box.y0) / 2, (box.x1 - box.x0) / 2 - 8);
  const statusClass = leader !== undefined ? "tl" : "tf";
  const line = size * 1.3;
  return (
    <>
      <GroupButton
        group={group}
        status={state}
        box={
          isInLine
            ? { x0: box.x0 - 4, x1: box.x1 - size * 3.4, y0: y - 14, y1: y + 14 }
            : { x0: box.x0, x1: box.x1, y0: y - radius - 12, y1: y + radius + 10 + line * 2.2 }
        }
      >
        {phases.length <= MAX_NODES ? (
          <Ring
            phases={phases}
            x={x}
            y={y}
            radius={radius}
            mark={isInLine ? 2.4 : Math.max(4, radius * 0.24)}
          />
        ) : (
          <circle className="store-node" cx={x} cy={y} r={radius} />
        )}
        <text
          className={isInLine ? "halo" : "mid halo"}
          x={isInLine ? x + size * 1.4 : x}
          y={isInLine ? y + size * 0.35 : y + radius + 12 + size}
          style={{ fontSize: size }}
        >
          <tspan className="tb group-name">{shortName(group.name, 14)}</tspan>
          <tspan className={statusClass} {...(isInLine ? { dx: size * 0.6 } : { x, dy: line })}>
            {state}
          </tspan>
        </text>
      </GroupButton>
      {isInLine ? (
        <OpenButton group={group} x={box.x1} y={y + size * 0.35} textSize={size} anchor="end" />
      ) : (
        <OpenButton
          group={group}
          x={x}
          y={y + radius + 14 + size + line * 2.1}
          textSize={size}
          anchor="mid"
        />
      )}
    </>
  );
}

interface RingProps {
  readonly phases: readonly (NodePhase | undefined)[];
  readonly x: number;
  readonly y: number;
  readonly radius: number;
  readonly mark: number;
}

function Ring({ phases, x, y, radius, mark }: RingProps): ReactNode {
  const points = phases.map((_, index) => {
    const angle = (index / phases.length) * 2 * Math.PI - Math.PI / 2;
    return { x: x + radius * Math.cos(angle), y: y + radius * Math.sin(angle) };
  });
  const leader = phases.findIndex(isActiveLeader);
  return (
    <>
      {leader >= 0 && (
        <path
          className="store-link"
          d={points.map((to) => `M${points[leader]!.x} ${points[leader]!.y}L${to.x} ${to.y}`).join("")}
        />
      )}
      {points.map((point, index) => {
        const phase = phases[index];
        const isDown = phase?.status === "down";
        return (
          // Node order is stable.
          // oxlint-disable-next-line react/no-array-index-key
          <g key={index} transform={`translate(${point.x} ${point.y})`}>
            <circle className={`store-node ${isDown ? "down" : ""}`} r={mark} />
            {index === leader && <circle className="store-leader" r={Math.max(1.6, mark - 2)} />}
            {isDown && <path className="node-cross" d={crossPath(mark)} />}
          </g>
        );
      })}
    </>
  );
}
