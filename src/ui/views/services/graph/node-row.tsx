import type { ReactNode } from "react";
import { crossPath } from "../../../shared/components/glyphs.ts";
import { CallStart } from "../data/call-start.tsx";
import type { Box } from "./graph-layout.ts";

interface Props {
  readonly marks: readonly string[];
  readonly box: Box;
  /** Whether the nodes call another system. */
  readonly isCalling?: boolean;
}

/** Maximum radius of a node's circle, in pixels. */
const MAX_RADIUS = 6;

/** Draws a system's nodes in a row. A `leader` is filled, and an `out` node is crossed out. */
export function NodeRow({ marks, box: { x0, x1, y0, y1 }, isCalling = false }: Props): ReactNode {
  const pitch = Math.min(MAX_RADIUS * 3, (x1 - x0) / marks.length);
  const radius = Math.min(MAX_RADIUS, pitch * 0.4, (y1 - y0) / 2);
  const middle = (y0 + y1) / 2;
  return (
    <>
      {isCalling && <CallStart x0={x0 + marks.length * pitch} x1={x1} y={middle} />}
      {marks.map((mark, index) => (
        // Node order is stable.
        // oxlint-disable-next-line react/no-array-index-key
        <g key={index} transform={`translate(${x0 + radius + 1 + index * pitch} ${middle})`}>
          <circle className={`store-node ${mark === "out" ? "down" : ""}`} r={radius} />
          {mark === "leader" && <circle className="store-leader" r={Math.max(1.6, radius - 2)} />}
          {mark === "out" && <path className="ejected" d={crossPath(radius * 0.7)} />}
        </g>
      ))}
    </>
  );
}
