import { cacheLoad, queueLoad, streamLoad, type CallGroup, type RunLoad } from "../../../session/index.ts";
import { formatCacheLabels } from "./data/cache-labels.ts";
import type { LabelVariants } from "./graph/pack-labels.ts";
import { formatQueueLabels } from "./data/queue-labels.ts";
import { formatStreamLabels } from "./data/stream-labels.ts";

/**
 * Returns the labels of a cache, queue, or stream at the metrics sample with index `row`, most important first. Returns
 * undefined for other groups.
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
