/** Provides the request log of a run, whether the run keeps its history or only counts. */
import { valuesOf } from "../../base/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { RunMetrics, type RequestLog } from "../../metrics/index.ts";

/** The logs of runs that keep their history, with the number of events at the time. Each subgraph reads the log several times. */
const logs = new WeakMap<Cluster, { events: number; log: RequestLog }>();

/** A run that keeps its history gets the same log as one that only counts, by counting the history afterward. */
export function requestLog(cluster: Cluster): RequestLog {
  const { observer, history, spec, events } = cluster;
  if (observer instanceof RunMetrics) return observer.log;
  const known = logs.get(cluster);
  if (known?.events === events) return known.log;
  const metrics = new RunMetrics(0, [], groupNames(spec.nodes));
  for (const entry of valuesOf(history)) metrics.onEntry(entry.timeUs, entry.node, entry);
  logs.set(cluster, { events, log: metrics.log });
  return metrics.log;
}

/** Returns the client group of each node, as `RunMetrics` takes them. */
export function groupNames(nodes: Cluster["spec"]["nodes"]): string[] {
  return nodes.map(({ group }) => group ?? "");
}
