import type { ReactNode } from "react";
import type { NodeFrame } from "../../../session/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import type { Point, TopologyLayout } from "./layout/topology-layout.ts";

interface Props {
  readonly frames: readonly NodeFrame[] | undefined;
  readonly layout: Pick<TopologyLayout, "radius" | "labelSides">;
  readonly points: readonly Point[];
  readonly textSize: number;
}

/**
 * A node that is not paused shows its number of queued messages only if there are at least this many, so that the label
 * does not flicker under normal load. A paused node shows any nonzero number.
 */
const MIN_BUSY_QUEUE = 10;

/**
 * Shows the number of messages queued at each paused or overloaded node. The number goes below the node, or above it if
 * the node's own label is below.
 */
export function QueuedMessages({ frames, layout, points, textSize }: Props): ReactNode {
  const { radius, labelSides } = layout;
  return Array.from(frames?.entries() ?? [], ([node, { status, queuedFrom = {} }]) => {
    const count = Object.values(queuedFrom).reduce((sum, one) => sum + one, 0);
    const point = points[node];
    if (point === undefined || status === "down" || count < (status === "paused" ? 1 : MIN_BUSY_QUEUE))
      return null;
    const offset = labelSides[node] === "below" ? -radius - 10 : radius + 8 + textSize;
    return (
      <text
        key={node}
        className="mid tf halo"
        x={point.x}
        y={point.y + offset}
        style={{ fontSize: textSize - 1 }}
      >
        {formatInteger(count)} queued
      </text>
    );
  });
}
