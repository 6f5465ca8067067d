import type { ReactNode } from "react";

interface Props {
  readonly x0: number;
  readonly x1: number;
  readonly y: number;
}

/**
 * Each card in the call graph has a small graphic, such as traffic bars, a row of nodes, or a cache's hit ratio ring.
 * Draws a horizontal line from the graphic's right end (`x0`) to the point where the card's outgoing call edges start
 * (`x1`).
 */
export function CallStart({ x0, x1, y }: Props): ReactNode {
  return x1 > x0 && <path className="call-line" d={`M${x0 + 3} ${y}H${x1 + 3}`} />;
}
