import { cacheLoad, cacheWords } from "./data/cache-load.ts";
import type { CallGroup } from "./data/call-graph.ts";
import type { Wordings } from "./graph/packed-words.ts";
import { queueLoad, queueWords } from "./data/queue-load.ts";
import type { RunLoad } from "./data/run-load.ts";
import { streamLoad, streamWords } from "./data/stream-load.ts";

/**
 * Returns the labels of a cache, queue, or stream at a row, most important first. Returns undefined for other groups.
 */
export function systemWords(load: RunLoad, group: CallGroup, row: number): readonly Wordings[] | undefined {
  if (group.kind === "cache") return cacheWords(cacheLoad(load, group, row));
  if (group.kind === "queue") return queueWords(queueLoad(load, group, row));
  return group.kind === "stream" ? streamWords(streamLoad(load, group, row)) : undefined;
}
