import type { ReactNode } from "react";
import { useStaleNote } from "../../common/stale-frame.tsx";
import { useRun } from "../../../run/state/run-store.ts";
import { cacheLoad, hitRatio, queueLoad, type CallGroup, type RunLoad } from "../../../../session/index.ts";
import { CacheRing } from "./cache-ring.tsx";
import { queueFullScale } from "../data/queue-labels.ts";
import { QueueRails } from "./queue-rails.tsx";
import { scaleTop } from "../charts/scale-top.ts";
import { mergeReplicaRows } from "../charts/service-rows.tsx";
import type { Box } from "./graph-layout.ts";

interface Props {
  readonly load: RunLoad;
  readonly group: CallGroup;
  readonly row: number;
  readonly box: Box;
}

/** Draws a cache, queue, or stream as of the metrics sample with index `row`. */
export function SystemDrawing({ load, group, row, box }: Props): ReactNode {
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
function Lanes({ load, group: { name, nodes }, row, box }: Props): ReactNode {
  const partitions = useRun((state) => state.frame?.nodes[nodes[0]!]?.partitions) ?? NONE;
  const staleNote = useStaleNote("The lanes");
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
