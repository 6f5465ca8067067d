import type { ReactNode } from "react";
import type { Box } from "./graph-layout.ts";

interface Props {
  readonly from: Box;
  readonly to: Box;
  /** Line width in pixels, or 0 if there is no traffic. */
  readonly width: number;
}

/** Draws the requests from one system to another. The width is proportional to the rate, and an idle edge is dotted. */
export function CallEdge({ from, to, width }: Props): ReactNode {
  const tip = width > 0 ? Math.min(10, Math.max(4, width / 2)) : 0;
  const half = Math.max(3, width / 2);
  const [x0, y0] = [from.x1 + 5, (from.y0 + from.y1) / 2];
  const [x1, y1] = [to.x0 - 2 - tip, (to.y0 + to.y1) / 2];
  const bend = (x1 - x0) / 2;
  return (
    <g aria-hidden="true">
      <path
        className={width > 0 ? "flow" : "flow-stuck"}
        d={`M${x0} ${y0}C${x0 + bend} ${y0} ${x1 - bend} ${y1} ${x1} ${y1}`}
        strokeWidth={Math.max(1.5, width)}
      />
      {width > 0 && (
        <path className="flow-tip" d={`M${x1 - 0.5} ${y1 - half}l${tip} ${half}l${-tip} ${half}z`} />
      )}
    </g>
  );
}
