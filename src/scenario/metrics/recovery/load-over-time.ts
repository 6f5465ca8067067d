/** Summarizes what the clients of a finished run experienced, for comparing runs on the same axes. */
import { sum, valuesOf } from "../../../base/index.ts";
import { sumBins } from "../../../metrics/index.ts";
import type { Cluster, Node } from "../../../runtime/index.ts";
import { callsOf } from "../../topology/stores.ts";
import { requestLog } from "../request-log.ts";

export interface LoadOverTime {
  /** The end of each interval. The times depend only on the length of the run. */
  readonly timesUs: readonly number[];
  /** Successes per second in each interval. */
  readonly goodput: readonly number[];
  /** Attempts per second in each interval, including retries. */
  readonly offered: readonly number[];
  /** The fraction of requests that succeeded; see `availabilityOf`. Undefined without requests. */
  readonly availability: number | undefined;
  /**
   * The messages and deferred writes that are still unprocessed at the end, or were dropped or dead-lettered. Undefined
   * without a queue, stream, outbox or write-behind cache.
   */
  readonly backlog?: number | undefined;
}

const MAX_POINTS = 60;
const RECENT_US = 1_000_000;
/** A request is overdue after this multiple of the initial mean latency, but not before `RECENT_US`. */
const OVERDUE_FACTOR = 3;

/** Requires a run that samples its clients' counters. */
export function loadOverTime(cluster: Cluster): LoadOverTime {
  const { nodes, samples, spec } = cluster;
  const all = valuesOf(samples.taken);
  const stepUs = spec.untilUs / MAX_POINTS;
  const points = all.filter(
    ({ timeUs }, at) =>
      at === all.length - 1 || Math.floor(timeUs / stepUs) > Math.floor((all[at - 1]?.timeUs ?? 0) / stepUs),
  );
  const totalsAt = (measure: string, rows: typeof points): number[] => {
    const columns = samples.columns.flatMap(({ node, name }, at) =>
      name === measure && !nodes[node]!.isReplica ? at : [],
    );
    return rows.map(({ values }) => sum(columns.map((at) => values[at]!)));
  };
  const rates = (measure: string): number[] => {
    const totals = totalsAt(measure, points);
    return points.map(
      ({ timeUs }, at) =>
        ((totals[at]! - (totals[at - 1] ?? 0)) * 1e6) / (timeUs - (points[at - 1]?.timeUs ?? 0)),
    );
  };
  const retries = totalsAt(
    "retries",
    all.filter(({ timeUs }) => timeUs >= spec.untilUs - RECENT_US),
  );
  const backlogs = samples.columns.flatMap(({ node, name }, at) => {
    const { forwarding, metrics } = nodes[node]!.program;
    const { role, outcome } = metrics?.measures?.[name] ?? {};
    if (forwarding?.isAsync !== true) return role === "backlog" && forwardsLater(nodes[node]!) ? at : [];
    // A producer learns of a rejection, so that lowers the availability instead.
    return role === "backlog" || role === "in-flight" || (role === "dropped" && outcome !== "rejected")
      ? at
      : [];
  });
  return {
    timesUs: points.map(({ timeUs }) => timeUs),
    goodput: rates("ok"),
    offered: rates("attempts"),
    availability: availabilityOf(cluster, (retries.at(-1) ?? 0) - (retries[0] ?? 0)),
    backlog: backlogs.length === 0 ? undefined : sum(backlogs.map((at) => all.at(-1)?.values[at] ?? 0)),
  };
}

/**
 * Returns the fraction of requests that succeeded. Requests in flight at the end are left out if the system is healthy
 * then. Otherwise they count as failed, so that a long backoff or timeout gains nothing by postponing failures.
 */
function availabilityOf(cluster: Cluster, recentRetries: number): number | undefined {
  const { untilUs } = cluster.spec;
  let [started, succeeded, failed, overdue, recentFailures] = [0, 0, 0, 0, 0];
  for (const operations of requestLog(cluster).values())
    for (const { byStart, byEnd } of operations.values()) {
      const initial = sumBins(byStart, 0, (byStart.timesUs[0] ?? 0) + RECENT_US);
      const dueUs = Math.max(
        RECENT_US,
        (OVERDUE_FACTOR * initial.latencyUs) / Math.max(1, initial.succeeded),
      );
      const [all, due] = [sumBins(byStart, 0, Infinity), sumBins(byStart, 0, untilUs - dueUs)];
      started += all.requests;
      succeeded += all.succeeded;
      failed += all.failed;
      overdue += due.requests - due.succeeded - due.failed;
      recentFailures += sumBins(byEnd, untilUs - RECENT_US, Infinity).failed;
    }
  const isHealthy = 4 * (overdue + recentFailures + recentRetries) < started - succeeded - failed;
  const counted = isHealthy ? succeeded + failed : started;
  return counted === 0 ? undefined : succeeded / counted;
}

/** Returns whether a node forwards writes after it has acknowledged them, as a write-behind cache or an outbox does. */
function forwardsLater(node: Node): boolean {
  const { forwarding } = node.program;
  return (
    forwarding?.defersWrites?.(node.spec.options) ??
    (forwarding?.undelivered !== undefined && callsOf(node).length > 0)
  );
}
