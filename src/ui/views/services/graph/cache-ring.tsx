import type { ReactNode } from "react";
import { CallStart } from "../data/call-start.tsx";
import type { Box } from "./graph-layout.ts";

interface Props {
  /** Hit ratio, or undefined if there are no reads. */
  readonly ratio: number | undefined;
  readonly box: Box;
}

/** Maximum radius of the ring, in pixels. */
const MAX_RADIUS = 16;

/** Draws the hit ratio as a partially filled ring. The outgoing line represents misses. */
export function CacheRing({ ratio = 0, box: { x0, x1, y0, y1 } }: Props): ReactNode {
  const thickness = Math.min(6, (y1 - y0) / 4);
  const radius = Math.min(MAX_RADIUS, (y1 - y0) / 2) - thickness / 2;
  const [x, y] = [x0 + radius + thickness / 2, (y0 + y1) / 2];
  const circumference = 2 * Math.PI * radius;
  return (
    <>
      <CallStart x0={x + radius + thickness / 2} x1={x1} y={y} />
      <circle className="cache-missed" cx={x} cy={y} r={radius} strokeWidth={thickness} />
      <circle
        className="cache-hit"
        cx={x}
        cy={y}
        r={radius}
        strokeWidth={thickness}
        strokeDasharray={`${ratio * circumference} ${circumference}`}
        transform={`rotate(-90 ${x} ${y})`}
      />
    </>
  );
}
