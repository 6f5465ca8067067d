import type { ReactNode } from "react";
import { formatInteger } from "../../../shared/format/time.ts";
import { CHAR_WIDTH_EM, shortName } from "../../../shared/components/fit-text.ts";
import type { CallGroup, RunLoad } from "../../../../session/index.ts";
import { GroupButton } from "../group-button.tsx";
import type { Box, CallLoopLayout } from "../graph/graph-layout.ts";

interface Props {
  readonly load: RunLoad;
  readonly row: number;
  readonly layout: CallLoopLayout;
  readonly textSize: number;
}

/**
 * Position of the load balancer along the arrow from the clients to the system, as a fraction of its length. This puts
 * it between the two rate labels.
 */
const BALANCER_POSITION = 0.52;
/** The load balancer's name is shown only if the request path is wider than this many characters. */
const MIN_PATH_CHARS = 52;

/**
 * Returns the x coordinate at which to draw a load balancer, given the area that lies between the clients and the
 * system that they call.
 */
export function balancerX({ x0, x1 }: Box): number {
  return x0 + (x1 - x0) * BALANCER_POSITION;
}

/** Draws load balancers as bars across the flows that they distribute. */
export function Balancers({ load, row, layout, textSize }: Props): ReactNode {
  const named = new Map(load.groups.map((group) => [group.name, group]));
  const drawn = new Set<string>();
  return load.groups.flatMap((caller) =>
    Array.from(caller.through, ([to, balancer]) => {
      const group = named.get(balancer);
      const target = layout.systems.get(to);
      if (group === undefined || target === undefined || drawn.has(balancer)) return null;
      drawn.add(balancer);
      const isFirst = layout.loop.clients === caller;
      const left = isFirst ? layout.loop.box.x0 : (layout.systems.get(caller.name)?.x1 ?? 0);
      const isSpacious = target.x0 - left > MIN_PATH_CHARS * CHAR_WIDTH_EM * textSize;
      const x = isFirst ? balancerX(layout.loop.box) : left + (target.x0 - left) * 0.4;
      const servers = named.get(to)!.nodes.length;
      return (
        <Bar
          key={balancer}
          {...{ group, load, row, servers, x, textSize, isSpacious }}
          y0={target.y0}
          y1={target.y1}
        />
      );
    }),
  );
}

interface BarProps {
  readonly group: CallGroup;
  readonly load: RunLoad;
  readonly row: number;
  /** Number of backend nodes. */
  readonly servers: number;
  readonly x: number;
  readonly y0: number;
  readonly y1: number;
  readonly textSize: number;
  readonly isSpacious: boolean;
}

function Bar({ group, load, row, servers, x, y0, y1, textSize: size, isSpacious }: BarProps): ReactNode {
  const healthy = load.serversInUse(group.name, row);
  const degradedLabel =
    row >= 0 && healthy < servers ? `${formatInteger(healthy)} of ${formatInteger(servers)}` : "";
  const half = isSpacious ? (Math.min(group.name.length, 14) * CHAR_WIDTH_EM * size) / 2 + 4 : 12;
  return (
    <GroupButton
      group={group}
      status={`${formatInteger(healthy)} of ${formatInteger(servers)} backends healthy`}
      box={{ x0: x - half, x1: x + half, y0: y0 - size * 1.7, y1: Math.max(y1, y0 + 8) + 4 }}
    >
      <path className="balancer" d={`M${x} ${y0 - 4}V${Math.max(y1, y0 + 8)}`} />
      {isSpacious && (
        <text className="mid t2 halo" x={x} y={y0 - size * 0.65} style={{ fontSize: size }}>
          {shortName(group.name, 14)}
        </text>
      )}
      {degradedLabel !== "" && (
        <text
          className="mid tf halo"
          x={x}
          y={y0 - size * (isSpacious ? 1.95 : 0.65)}
          style={{ fontSize: size }}
        >
          {degradedLabel}
        </text>
      )}
    </GroupButton>
  );
}
