/** Summarizes what the clients of a finished run experienced, for comparing runs on the same axes. */
import { mean, sum, valuesOf } from "../../../base/index.ts";
import { countInFlight, RunMetrics, sumBins, type RequestSeries } from "../../../metrics/index.ts";
import type { Cluster, Node } from "../../../runtime/index.ts";
import { disturbancesOf } from "./disturbances.ts";
import { loadOf } from "./load-plan.ts";
import type { RunLimits } from "../../run/limits.ts";
import { callsOf } from "../../topology/stores.ts";
import { requestLog } from "../request-log.ts";
import { runExtra } from "./extra-run.ts";
import { copyOf } from "./follow-up.ts";

export interface LoadOverTime {
  /** The end of each interval. The times depend only on the length of the run. */
  readonly timesUs: readonly number[];
  /** Successes per second in each interval. */
  readonly goodput: readonly number[];
  /** Attempts per second in each interval, including retries. */
  readonly offered: readonly number[];
  /** The fraction of the requests that succeeded, during the run or after its end. Undefined without requests. */
  readonly availability: number | undefined;
  /** The outcome of each client group, in the same order for every run of a scenario. */
  readonly groups: readonly GroupOutcome[];
  /** The mean latency of those requests, in microseconds. */
  readonly latencyUs?: number | undefined;
  /** The fraction of the successes during the run whose response was degraded. Undefined if none was. */
  readonly degraded?: number | undefined;
  /** Whether some requests did not complete even after the end. They count as failed. */
  readonly hasUnfinished?: boolean;
  /**
   * The messages and deferred writes that are still unprocessed at the end, or were dropped or dead-lettered. Undefined
   * without a queue, stream, outbox or write-behind cache.
   */
  readonly backlog?: number | undefined;
  /** The part of `backlog` that was lost, dropped or dead-lettered, and so will never be processed. Undefined if it is 0. */
  readonly discarded?: number | undefined;
}

/** The measurements that tell whether the availability of a client group lasts. */
export interface GroupOutcome {
  readonly requests: number;
  /** Like `LoadOverTime.availability`. */
  readonly availability: number | undefined;
  /** The part of `availability` that is due to successes after the end. */
  readonly afterEnd?: number;
  /**
   * The fraction of the requests that succeeded, of those that completed in the last sixth of the run. Undefined with
   * faults at several times, because the end then says nothing about the earlier ones.
   */
  readonly finalAvailability?: number | undefined;
  /** Whether the requests in flight keep piling up in the second half of the run, or after it until requests fail. */
  readonly isPilingUp?: boolean;
}

/** Below this fraction of successes, a run counts as degraded. */
export const HEALTHY_AVAILABILITY = 0.9;

const MAX_POINTS = 60;
/** A run has collapsed if its availability falls to this fraction of that at its end. */
const COLLAPSE_FACTOR = 0.6;
const FINAL_PART = 1 / 6;
/** A run is continued to at most this multiple of its duration. */
const MAX_DURATIONS = 5;
/** The fraction of the new requests that must remain in flight to count as a pile-up. */
const MIN_PILE_UP = 0.01;
/** The simulated time between two checks for requests in flight. */
const CHECK_INTERVAL_US = 250_000;

/**
 * Requires a run that samples its clients' counters.
 *
 * @param offeredAt - The service whose arrivals are reported as the offered load. Default: the attempts of the clients.
 */
export function loadOverTime(cluster: Cluster, limits: RunLimits, offeredAt?: string): LoadOverTime {
  const { nodes, samples, spec } = cluster;
  const clients = nodes.filter(({ isReplica }) => !isReplica);
  const all = valuesOf(samples.taken);
  const stepUs = spec.untilUs / MAX_POINTS;
  const points = all.filter(
    ({ timeUs }, at) =>
      at === all.length - 1 || Math.floor(timeUs / stepUs) > Math.floor((all[at - 1]?.timeUs ?? 0) / stepUs),
  );
  const totalsAt = (measure: string, rows: typeof points, owners = clients): number[] => {
    const ids = new Set(owners.map(({ id }) => id));
    const columns = samples.columns.flatMap(({ node, name }, at) =>
      name === measure && ids.has(node) ? at : [],
    );
    return samples.sumOf(columns, rows);
  };
  const rates = (measure: string, owners = clients): number[] => {
    const totals = totalsAt(measure, points, owners);
    return points.map(
      ({ timeUs }, at) =>
        ((totals[at]! - (totals[at - 1] ?? 0)) * 1e6) / (timeUs - (points[at - 1]?.timeUs ?? 0)),
    );
  };
  const loaded = offeredAt === undefined ? clients : nodes.filter((node) => node.spec.group === offeredAt);
  const sent = rates(offeredAt === undefined ? "attempts" : "offered", loaded);
  const unsent = rates(offeredAt === undefined ? "unsent" : "no-replica", loaded);
  const [degraded = 0, ok = 0] = ["degraded", "ok"].map((measure) => totalsAt(measure, all.slice(-1))[0]);
  const backlogs = samples.columns.flatMap(({ node, name }, at) => {
    const { forwarding, metrics } = nodes[node]!.program;
    const { role, outcome } = metrics?.measures?.[name] ?? {};
    if (forwarding?.isAsync !== true)
      return (role === "backlog" || outcome === "unflushed") && forwardsLater(nodes[node]!) ? at : [];
    // A producer learns of a rejection, so that lowers the availability instead.
    return role === "backlog" || role === "in-flight" || (role === "dropped" && outcome !== "rejected")
      ? at
      : [];
  });
  const atEnd = (columns: readonly number[]): number => sum(columns.map((at) => all.at(-1)?.values[at] ?? 0));
  const discards = backlogs.filter((at) => {
    const { node, name } = samples.columns[at]!;
    const { role } = nodes[node]!.program.metrics!.measures[name]!;
    return role !== "backlog" && role !== "in-flight";
  });
  const counted = cluster.observer instanceof RunMetrics && { counted: cluster.observer };
  const copy = copyOf({ cluster, untilUs: spec.untilUs, ...counted }, MAX_DURATIONS * spec.untilUs);
  completeRequests(copy, spec.untilUs, limits);
  const { availability, latencyUs, hasUnfinished } = outcomesOf(seriesOf(copy), spec.untilUs);
  const faultsUs = new Set(disturbancesOf(cluster, spec.untilUs).map(({ fromUs }) => fromUs));
  // What a further fault does to the end of a run says nothing about the mitigation of the earlier ones.
  const hasLateFault = faultsUs.size > 1 && Array.from(faultsUs).some((us) => us > spec.untilUs / 2);
  const members = Map.groupBy(clients, (node) => node.spec.group ?? "");
  const names = Array.from(members.keys());
  const secondHalf = all.slice(all.length >> 1);
  const trends = new Map(
    names.map((name) => [name, trendOf((measure) => totalsAt(measure, secondHalf, members.get(name)))]),
  );
  const settled = names.map((name) => outcomesOf(seriesOf(copy, name), spec.untilUs));
  const steady = Array.from(trends).flatMap(([name, { isGrowing, inFlight }]) =>
    isGrowing || hasLateFault ? [] : { name, inFlight },
  );
  const overflowing = overflowLater(cluster, copy, steady, limits);
  const groups = names.map((name, at): GroupOutcome => {
    const own = seriesOf(cluster, name);
    return {
      requests: settled[at]!.requests,
      availability: settled[at]!.availability,
      afterEnd: (settled[at]!.availability ?? 0) - (outcomesOf(own, spec.untilUs).availability ?? 0),
      finalAvailability:
        faultsUs.size > 1 ? undefined : successRatioBefore(own, spec.untilUs, spec.untilUs * FINAL_PART),
      isPilingUp: !hasLateFault && (trends.get(name)!.isGrowing || overflowing.has(name)),
    };
  });
  return {
    groups,
    timesUs: points.map(({ timeUs }) => timeUs),
    goodput: rates("ok"),
    offered: sent.map((rate, at) => rate + unsent[at]!),
    availability,
    latencyUs,
    hasUnfinished,
    degraded: degraded === 0 ? undefined : degraded / ok,
    backlog: backlogs.length === 0 ? undefined : atEnd(backlogs),
    ...(atEnd(discards) > 0 && { discarded: atEnd(discards) }),
  };
}

/** Returns whether the requests in flight grow throughout some samples, and their mean number in the last third. */
function trendOf(totalsOf: (measure: string) => number[]): { isGrowing: boolean; inFlight: number } {
  const [started, ...ended] = ["started", "ok", "failed", "unknown"].map(totalsOf);
  const inFlight = started!.map((count, at) => count - sum(ended.map((one) => one[at]!)));
  // Single samples vary too much, so compare the means of three consecutive spans.
  const [first = 0, second = 0, last = 0] = [0, 1, 2].map((third) =>
    mean(inFlight.slice((third * inFlight.length) / 3, ((third + 1) * inFlight.length) / 3)),
  );
  // The growth must exceed the random variation of the count, and be a noticeable part of the load.
  const minGrowth = Math.max(3 * Math.sqrt(last), MIN_PILE_UP * (started!.at(-1)! - started![0]!));
  return { isGrowing: first < second && second < last && last - first > minGrowth, inFlight: last };
}

/** Returns the outcomes so far of the requests that started before `untilUs`. */
function outcomesOf(series: readonly RequestSeries[], untilUs: number) {
  const totals = series.map(({ byStart }) => sumBins(byStart, 0, untilUs));
  const total = (key: keyof (typeof totals)[number]): number => sum(totals.map((one) => one[key]));
  const [requests, succeeded] = [total("requests"), total("succeeded")];
  return {
    requests,
    availability: requests === 0 ? undefined : succeeded / requests,
    latencyUs: succeeded === 0 ? undefined : total("latencyUs") / succeeded,
    hasUnfinished: requests > succeeded + total("failed"),
  };
}

/**
 * Continues a run, under load, until the requests that started before `untilUs` have completed, but at most for as long
 * again. A long backoff or timeout thus neither hides a failure nor counts as one.
 */
function completeRequests(copy: Cluster, untilUs: number, limits: RunLimits): void {
  const stepUs = Math.max(CHECK_INTERVAL_US, Math.ceil(untilUs / MAX_POINTS));
  for (let timeUs = untilUs; timeUs < 2 * untilUs; timeUs += stepUs) {
    if (!outcomesOf(seriesOf(copy), untilUs).hasUnfinished) return;
    if (runExtra("continuation", copy, { limits }, timeUs + stepUs) !== undefined) return;
  }
}

/**
 * Returns the client groups whose requests fail in a longer run, because of a queue that has not emptied lately. A load
 * just above the capacity adds too little to the queue within the run to be told from random variation.
 *
 * @param groups - The groups to examine, with their number of requests in flight at the end of the run.
 */
function overflowLater(
  cluster: Cluster,
  copy: Cluster,
  groups: readonly { readonly name: string; readonly inFlight: number }[],
  limits: RunLimits,
): Set<string> {
  const { nodes, samples, spec } = cluster;
  const spanUs = Math.ceil(spec.untilUs * FINAL_PART);
  const availabilityAt = (name: string, toUs: number, run = copy): number =>
    successRatioBefore(seriesOf(run, name), toUs, spanUs) ?? 1;
  const last = valuesOf(samples.taken).filter(({ timeUs }) => timeUs > spec.untilUs - spanUs);
  const hasQueue = samples.columns.some(({ node, name }, at) => {
    const { forwarding, metrics } = nodes[node]!.program;
    const isQueue = metrics?.measures?.[name]?.role === "backlog" && forwarding?.isAsync !== true;
    return isQueue && samples.sumOf([at], last).every((length) => length > 0);
  });
  // Closed-loop clients bound the queue.
  const isOpenLoop = nodes.some((node) => loadOf(node)?.rate !== undefined);
  let open = (hasQueue && isOpenLoop ? groups : [])
    .map((group) => ({ ...group, final: availabilityAt(group.name, spec.untilUs, cluster) }))
    .filter(({ final }) => final >= 1 - HEALTHY_AVAILABILITY);
  const collapsed = new Set<string>();
  const firstUs = Math.max(spec.untilUs, copy.nowUs) + spanUs;
  for (let toUs = firstUs; open.length > 0 && toUs <= copy.spec.untilUs; toUs += spanUs) {
    if (runExtra("continuation", copy, { limits }, toUs) !== undefined) break;
    open = open.filter(({ name, inFlight, final }) => {
      const now = sum(seriesOf(copy, name).map(({ byStart }) => countInFlight(byStart, 0, Infinity)));
      if (now <= inFlight / 4) return false;
      // Load shedding fails a varying part of the requests, but does not collapse.
      if (availabilityAt(name, toUs) < COLLAPSE_FACTOR * final) collapsed.add(name);
      // If requests fail already, either the collapse has begun or the failures are steady.
      return !collapsed.has(name) && (final >= HEALTHY_AVAILABILITY || toUs === firstUs);
    });
  }
  return collapsed;
}

/** Returns the series of one client group, or of all. */
function seriesOf(run: Cluster, group?: string): RequestSeries[] {
  return Array.from(requestLog(run)).flatMap(([name, series]) =>
    (group ?? name) === name ? Array.from(series.values()) : [],
  );
}

/** Returns the fraction of successes among the requests that completed in a time span, or undefined if none did. */
function successRatioBefore(
  series: readonly RequestSeries[],
  toUs: number,
  spanUs: number,
): number | undefined {
  const totals = series.map(({ byEnd }) => sumBins(byEnd, toUs - spanUs, toUs));
  const requests = sum(totals.map((one) => one.requests));
  return requests === 0 ? undefined : sum(totals.map((one) => one.succeeded)) / requests;
}

/** Returns whether a node forwards writes after it has acknowledged them, as a write-behind cache or an outbox does. */
function forwardsLater(node: Node): boolean {
  const { forwarding } = node.program;
  return (
    forwarding?.defersWrites?.(node.spec.options) ??
    (forwarding?.undelivered !== undefined && callsOf(node).length > 0)
  );
}
