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
  /**
   * The fraction of requests that succeeded. A request that is still in flight counts as failed, unless it started in
   * the last second and other requests are not failing, being retried or taking longer. Undefined without requests.
   */
  readonly availability: number | undefined;
  /**
   * The messages and deferred writes that are still unprocessed at the end, or were dropped or dead-lettered. Undefined
   * without a queue, stream, outbox or write-behind cache.
   */
  readonly backlog?: number | undefined;
}

const MAX_POINTS = 60;
const GRACE_US = 1_000_000;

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
  let [succeeded, counted, inFlight, overdue, failedLate] = [0, 0, 0, 0, 0];
  for (const operations of requestLog(cluster).values())
    for (const { byStart, byEnd } of operations.values()) {
      const early = sumBins(byStart, 0, spec.untilUs - GRACE_US);
      const late = sumBins(byStart, spec.untilUs - GRACE_US, Infinity);
      succeeded += early.succeeded + late.succeeded;
      counted += early.requests + late.succeeded + late.failed;
      overdue += early.requests - early.succeeded - early.failed;
      inFlight += late.requests - late.succeeded - late.failed;
      failedLate += sumBins(byEnd, spec.untilUs - GRACE_US, Infinity).failed;
    }
  // Otherwise a long backoff would raise the availability by postponing failures past the end.
  const retries = totalsAt(
    "retries",
    all.filter(({ timeUs }) => timeUs >= spec.untilUs - GRACE_US),
  );
  const setbacks = overdue + failedLate + (retries.at(-1) ?? 0) - (retries[0] ?? 0);
  counted += 2 * setbacks >= inFlight ? inFlight : setbacks;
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
    availability: counted === 0 ? undefined : succeeded / counted,
    backlog: backlogs.length === 0 ? undefined : sum(backlogs.map((at) => all.at(-1)?.values[at] ?? 0)),
  };
}

/** Returns whether a node forwards writes after it has acknowledged them, as a write-behind cache or an outbox does. */
function forwardsLater(node: Node): boolean {
  const { forwarding } = node.program;
  return (
    forwarding?.defersWrites?.(node.spec.options) ??
    (forwarding?.undelivered !== undefined && callsOf(node).length > 0)
  );
}
