import type { ReactNode } from "react";

interface Props {
  readonly x0: number;
  readonly x1: number;
  readonly y: number;
}

/** Leads from what is drawn in a card to where the lines of its calls begin. */
export function CallStart({ x0, x1, y }: Props): ReactNode {
  return x1 > x0 && <path className="call-line" d={`M${x0 + 3} ${y}H${x1 + 3}`} />;
}
