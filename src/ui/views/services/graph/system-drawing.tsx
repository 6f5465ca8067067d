import type { ReactNode } from "react";
import { useStaleNote } from "../../common/stale-frame.tsx";
import { useRun } from "../../../run/state/run-store.ts";
import { cacheLoad, hitRatio, queueLoad, type CallGroup, type RunLoad } from "../../../../session/index.ts";
import { queueFullScale } from "../data/system-labels.ts";
import { scaleTop } from "../charts/scale-top.ts";
import { mergeReplicaRows } from "../charts/service-rows.tsx";
import type { Box } from "./graph-layout.ts";
import { CallStart } from "../data/call-start.tsx";

interface SystemDrawingProps {
  readonly load: RunLoad;
  readonly group: CallGroup;
  readonly row: number;
  readonly box: Box;
}

/** Draws a cache, queue, or stream as of the metrics sample with index `row`. */
export function SystemDrawing({ load, group, row, box }: SystemDrawingProps): ReactNode {
  if (group.kind === "cache") return <CacheRing ratio={hitRatio(cacheLoad(load, group, row))} box={box} />;
  if (group.kind === "stream") return <Lanes {...{ load, group, row, box }} />;
  const now = queueLoad(load, group, row);
  return (
    <QueueRails
      lanes={[now.waiting]}
      {...queueFullScale(now, load.maxQueueLength(group.name, row))}
      box={box}
    />
  );
}

/** Draws one lane per partition, showing the lag of its slowest consumer group. */
function Lanes({ load, group: { name, nodes }, row, box }: SystemDrawingProps): ReactNode {
  const partitions = useRun((state) => state.frame?.nodes[nodes[0]!]?.partitions) ?? NONE;
  const staleNote = useStaleNote("The partition lags");
  const lanes = mergeReplicaRows(
    partitions.map(({ end, readers }) => end - Math.min(...readers.map(({ done }) => done))),
  );
  const maxLag = Math.max(load.maxQueueLength(name, row) / Math.max(1, lanes.length), ...lanes);
  if (lanes.length === 0) return null;
  return (
    <g className={staleNote === undefined ? undefined : "stale-lanes"}>
      {staleNote !== undefined && <title>{staleNote}</title>}
      <QueueRails lanes={lanes} full={scaleTop(maxLag)} isBound={false} box={box} />
    </g>
  );
}

const NONE: readonly never[] = [];

interface CacheRingProps {
  /** Hit ratio, or undefined if there are no reads. */
  readonly ratio: number | undefined;
  readonly box: Box;
}

/** Maximum radius of the ring, in pixels. */
const MAX_RADIUS = 16;

/** Draws the hit ratio as a partially filled ring. The outgoing line represents misses. */
function CacheRing({ ratio = 0, box: { x0, x1, y0, y1 } }: CacheRingProps): ReactNode {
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

interface QueueRailsProps {
  /** Backlog of each lane. A queue has one lane, and a stream has one per partition. */
  readonly lanes: readonly number[];
  /** The backlog, in messages, at which a bar spans the full width of the drawing. */
  readonly full: number;
  /**
   * Whether `full` is the queue's capacity, rather than a scale derived from the longest backlog so far. If so, a
   * vertical line at the left end marks the limit.
   */
  readonly isBound: boolean;
  readonly box: Box;
}

/** Maximum height of a lane, in pixels. */
const MAX_LANE_HEIGHT = 18;

/**
 * Draws queued messages as bars between two horizontal lines. Consumers are to the right. A bounded queue is closed on
 * the left by a vertical line.
 */
function QueueRails({ lanes, full, isBound, box: { x0, x1, y0, y1 } }: QueueRailsProps): ReactNode {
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
