import type { ReactNode } from "react";

interface Props {
  readonly x0: number;
  readonly x1: number;
  readonly y: number;
}

/** Draws the short line that connects the drawing on a call graph card to the card's outgoing call edges. */
export function CallStart({ x0, x1, y }: Props): ReactNode {
  return x1 > x0 && <path className="call-line" d={`M${x0 + 3} ${y}H${x1 + 3}`} />;
}
