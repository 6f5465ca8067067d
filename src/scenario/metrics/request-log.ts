/** Provides the request log of a run, whether it records a history or only counts. */
import { valuesOf } from "../../base/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { RunMetrics, type RequestLog } from "../../metrics/index.ts";

/**
 * Cached request logs of runs with a history, because the recovery analysis reads the log many times. A cache entry is
 * stale if the run's event count has changed.
 */
const logs = new WeakMap<Cluster, { events: number; log: RequestLog }>();

/**
 * Returns the request log of a run. For a run with a history, replays the history to build the same log that a
 * metrics-only run records.
 */
export function requestLog(cluster: Cluster): RequestLog {
  const { observer, history, spec, events } = cluster;
  if (observer instanceof RunMetrics) return observer.log;
  const known = logs.get(cluster);
  if (known?.events === events) return known.log;
  const metrics = new RunMetrics([], groupNames(spec.nodes));
  for (const entry of valuesOf(history)) metrics.onEntry(entry.timeUs, entry.node, entry);
  logs.set(cluster, { events, log: metrics.log });
  return metrics.log;
}

/** Returns the client group of each node, in the form that `RunMetrics` expects. */
export function groupNames(nodes: Cluster["spec"]["nodes"]): string[] {
  return nodes.map(({ group }) => group ?? "");
}
