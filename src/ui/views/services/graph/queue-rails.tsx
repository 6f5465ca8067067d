import type { ReactNode } from "react";
import type { Box } from "./graph-layout.ts";

interface Props {
  /** Messages that wait in each lane: a queue has one, a stream one for each partition. */
  readonly lanes: readonly number[];
  /** So many fill a lane. */
  readonly full: number;
  /** There is no room for more than that. */
  readonly isBound: boolean;
  readonly box: Box;
}

/** Px. */
const THICKEST = 18;

/** Messages that wait, as bars between rails whose right end leads to the consumers. Rails end where there is no room for more. */
export function QueueRails({ lanes, full, isBound, box: { x0, x1, y0, y1 } }: Props): ReactNode {
  const pitch = Math.min(THICKEST, (y1 - y0) / lanes.length);
  const top = (y0 + y1 - pitch * lanes.length) / 2;
  const gap = lanes.length > 1 ? 1 : 3;
  const rails = [0, lanes.length].map((lane) => `M${x0} ${top + lane * pitch}H${x1}`);
  const end = isBound ? `M${x0} ${top}v${pitch * lanes.length}` : "";
  const bars = lanes.map((waiting, index) => {
    const width = (x1 - x0) * Math.min(1, waiting / full);
    return `M${x1} ${top + index * pitch + gap}h${-width}v${pitch - 2 * gap}h${width}z`;
  });
  return (
    <>
      <path className="queue-rails" d={end + rails.join("")} />
      <path className="queue" d={bars.join("")} />
    </>
  );
}
