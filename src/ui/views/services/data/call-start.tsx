import type { ReactNode } from "react";

interface Props {
  readonly x0: number;
  readonly x1: number;
  readonly y: number;
}

/** Connects a card's contents to the start of its outgoing call lines. */
export function CallStart({ x0, x1, y }: Props): ReactNode {
  return x1 > x0 && <path className="call-line" d={`M${x0 + 3} ${y}H${x1 + 3}`} />;
}
