/** Provides the request log of a run, whether it records a history or only counts. */
import { sum, valuesOf } from "../../base/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { RunMetrics, sumBins, type RequestLog } from "../../metrics/index.ts";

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

/** The requests of one client group and one operation that have completed. */
export interface OperationOutcomes {
  readonly completed: number;
  readonly failed: number;
  readonly degraded: number;
}

/** Counts the requests that completed from `fromUs` on. The key identifies the client group and the operation. */
export function outcomesByOperation(cluster: Cluster, fromUs = 0): Map<string, OperationOutcomes> {
  return new Map(
    Array.from(requestLog(cluster)).flatMap(([group, operations]) =>
      Array.from(operations, ([operation, { byEnd, degraded = [] }]) => {
        const { succeeded, failed } = sumBins(byEnd, fromUs, Infinity);
        const later = Array.from(degraded, ([us, count]) => (us >= fromUs ? count : 0));
        return [
          `${group} ${operation}`,
          { completed: succeeded + failed, failed, degraded: sum(later) },
        ] as const;
      }),
    ),
  );
}

/** Returns the client group of each node, in the form that `RunMetrics` expects. */
export function groupNames(nodes: Cluster["spec"]["nodes"]): string[] {
  return nodes.map(({ group }) => group ?? "");
}
