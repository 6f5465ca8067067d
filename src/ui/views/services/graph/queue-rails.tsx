import type { ReactNode } from "react";
import type { Box } from "./graph-layout.ts";

interface Props {
  /** Backlog of each lane. A queue has one lane, and a stream has one per partition. */
  readonly lanes: readonly number[];
  /** Number of messages that fills a lane. */
  readonly full: number;
  /** Whether `full` is the queue's capacity. */
  readonly isBound: boolean;
  readonly box: Box;
}

/** Maximum height of a lane, in pixels. */
const MAX_LANE_HEIGHT = 18;

/**
 * Draws queued messages as bars between two horizontal lines. Consumers are to the right. A bounded queue is closed on
 * the left by a vertical line.
 */
export function QueueRails({ lanes, full, isBound, box: { x0, x1, y0, y1 } }: Props): ReactNode {
  const pitch = Math.min(MAX_LANE_HEIGHT, (y1 - y0) / lanes.length);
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
