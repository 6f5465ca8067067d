import { cacheLoad, formatCacheLabels } from "./data/cache-load.ts";
import type { CallGroup } from "./data/call-graph.ts";
import type { LabelVariants } from "./graph/pack-labels.ts";
import { queueLoad, formatQueueLabels } from "./data/queue-load.ts";
import type { RunLoad } from "./data/run-load.ts";
import { streamLoad, formatStreamLabels } from "./data/stream-load.ts";

/**
 * Returns the labels of a cache, queue, or stream at a row, most important first. Returns undefined for other groups.
 */
export function formatSystemLabels(
  load: RunLoad,
  group: CallGroup,
  row: number,
): readonly LabelVariants[] | undefined {
  if (group.kind === "cache") return formatCacheLabels(cacheLoad(load, group, row));
  if (group.kind === "queue") return formatQueueLabels(queueLoad(load, group, row));
  return group.kind === "stream" ? formatStreamLabels(streamLoad(load, group, row)) : undefined;
}
