import type { ReactNode } from "react";
import type { CallGroup, ServiceLoad } from "../../../../session/index.ts";
import type { Box } from "../graph/graph-layout.ts";
import type { LoadNow } from "../data/use-load.ts";

/**
 * Limits on the drawing. With more replicas than `MAX_ROWS`, several share a row. With more concurrency slots than
 * `MAX_CELLS`, several share a cell.
 */
const MAX_ROWS = 6;
const MAX_CELLS = 16;
/** Fraction of the width used for the queue. */
export const QUEUE_WIDTH_FRACTION = 0.42;

interface RowsProps extends LoadNow {
  readonly group: CallGroup;
  readonly box: Box;
  readonly now: ServiceLoad;
}

/**
 * Draws one row per replica, with a bar that shows how full its queue is and a cell for each concurrency slot.
 *
 * - A replica that a load balancer has taken out of rotation has a small cross.
 * - A replica that is down is crossed out entirely.
 * - A replica whose status has changed since the last sample is an empty frame.
 */
export function ServiceRows({ group, load, row, timeUs, box, now }: RowsProps): ReactNode {
  const waiting = mergeReplicaRows(load.levels("queued", group.nodes, row));
  const busy = mergeReplicaRows(load.levels("active", group.nodes, row));
  const slots = mergeReplicaRows(load.levels("concurrency", group.nodes, row));
  const running = mergeReplicaRows(group.nodes.map((node) => Number(load.statusOf(node, timeUs) !== "down")));
  const stale = mergeReplicaRows(group.nodes.map((node) => Number(load.isStale([node], timeUs))));
  const hasRowPerReplica = waiting.length === group.nodes.length;
  const height = (box.y1 - box.y0) / waiting.length;
  const inner = box.x1 - box.x0;
  const queueX = box.x0;
  const slotsX = queueX + inner * QUEUE_WIDTH_FRACTION + 8;
  // The queue length that fills the bar. For an unbounded queue, this is the longest queue so far, but at least the
  // number of slots.
  const bound =
    now.maxInFlight > 0
      ? now.maxInFlight - now.slots
      : Math.max(now.slots, load.maxQueueLength(group.name, row));
  const each = Math.max(1, bound / waiting.length);
  const queueWidth = inner * QUEUE_WIDTH_FRACTION;
  return (
    <g>
      {waiting.map((count, index) => {
        const y = box.y0 + index * height;
        const thickness = Math.max(2, Math.min(14, height - 1.5));
        const filled = Math.min(1, count / each) * queueWidth;
        return (
          // A row is identified by its index.
          // oxlint-disable-next-line react/no-array-index-key
          <g key={index} transform={`translate(0 ${y + (height - thickness) / 2})`}>
            {hasRowPerReplica && running[index] === 1 && load.isEjected(group.nodes[index]!, row) && (
              <path className="ejected" d={`M${slotsX - 6.5} ${thickness / 2 - 2.5}l5 5m0-5l-5 5`} />
            )}
            {running[index] === 0 ? (
              <path
                className="replica-down"
                d={`M${queueX} 0l${inner} ${thickness}m0 ${-thickness}l${-inner} ${thickness}`}
              />
            ) : stale[index]! > 0 ? (
              <rect
                className="queue-capacity"
                x={queueX}
                y={0.5}
                width={inner}
                height={Math.max(1, thickness - 1)}
              />
            ) : (
              <>
                <rect
                  className="queue-capacity"
                  x={queueX}
                  y={0.5}
                  width={queueWidth}
                  height={Math.max(1, thickness - 1)}
                />
                <rect className="queue" x={queueX} width={filled} height={thickness} />
                <Cells
                  x={slotsX}
                  width={box.x1 - slotsX}
                  height={thickness}
                  busy={busy[index]!}
                  slots={slots[index]!}
                />
              </>
            )}
          </g>
        );
      })}
    </g>
  );
}

interface CellsProps {
  readonly x: number;
  readonly width: number;
  readonly height: number;
  readonly busy: number;
  readonly slots: number;
}

function Cells({ x, width, height, busy, slots }: CellsProps): ReactNode {
  const count = Math.min(MAX_CELLS, Math.max(1, Math.round(slots)));
  const pitch = width / count;
  const full = slots === 0 ? 0 : Math.round((busy / slots) * count);
  const cell = (index: number, inset: number): string => {
    const [w, h] = [Math.max(1, pitch - 1.5 - 2 * inset), Math.max(1, height - 2 * inset)];
    return `M${x + index * pitch + inset} ${inset}h${w}v${h}h${-w}z`;
  };
  const cells = Array.from({ length: count }, (_, index) => index);
  return (
    <>
      <path
        className="slots-free"
        d={cells
          .slice(full)
          .map((index) => cell(index, 0.5))
          .join("")}
      />
      <path
        className="slots-busy"
        d={cells
          .slice(0, full)
          .map((index) => cell(index, 0))
          .join("")}
      />
    </>
  );
}

/** Sums adjacent values so that at most `MAX_ROWS` remain. */
export function mergeReplicaRows(values: readonly number[]): readonly number[] {
  const each = Math.ceil(values.length / MAX_ROWS);
  const rows: number[] = [];
  values.forEach((value, index) => {
    const row = Math.floor(index / each);
    rows[row] = (rows[row] ?? 0) + value;
  });
  return rows;
}
