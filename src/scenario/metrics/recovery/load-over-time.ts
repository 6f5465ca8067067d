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
  /** The part of `availability` that is due to successes after the end. */
  readonly afterEnd?: number;
  /**
   * The fraction of the requests that succeeded, of those that completed in the last sixth of the run. Undefined with
   * faults at several times, because the end then says nothing about the earlier ones.
   */
  readonly finalAvailability?: number | undefined;
  /** Set if the requests in flight keep piling up in the second half of the run, or after it until requests fail. */
  readonly isPilingUp?: true;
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
  const all = valuesOf(samples.taken);
  const stepUs = spec.untilUs / MAX_POINTS;
  const points = all.filter(
    ({ timeUs }, at) =>
      at === all.length - 1 || Math.floor(timeUs / stepUs) > Math.floor((all[at - 1]?.timeUs ?? 0) / stepUs),
  );
  const totalsAt = (measure: string, rows: typeof points, service?: string): number[] => {
    const columns = samples.columns.flatMap(({ node, name }, at) =>
      name === measure &&
      (service === undefined ? !nodes[node]!.isReplica : nodes[node]!.spec.group === service)
        ? at
        : [],
    );
    return rows.map(({ values }) => sum(columns.map((at) => values[at]!)));
  };
  const rates = (measure: string, service?: string): number[] => {
    const totals = totalsAt(measure, points, service);
    return points.map(
      ({ timeUs }, at) =>
        ((totals[at]! - (totals[at - 1] ?? 0)) * 1e6) / (timeUs - (points[at - 1]?.timeUs ?? 0)),
    );
  };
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
  const secondHalf = all.slice(all.length >> 1);
  const [started, ...ended] = ["started", "ok", "failed", "unknown"].map((measure) =>
    totalsAt(measure, secondHalf),
  );
  const inFlight = started!.map((count, at) => count - sum(ended.map((one) => one[at]!)));
  // Single samples vary too much, so compare the means of three consecutive spans.
  const [half = 0, late = 0, end = 0] = [0, 1, 2].map((third) =>
    mean(inFlight.slice((third * inFlight.length) / 3, ((third + 1) * inFlight.length) / 3)),
  );
  // The growth must exceed the random variation of the count, and be a noticeable part of the load.
  const minGrowth = Math.max(3 * Math.sqrt(end), MIN_PILE_UP * (started!.at(-1)! - started![0]!));
  const counted = cluster.observer instanceof RunMetrics && { counted: cluster.observer };
  const copy = copyOf({ cluster, untilUs: spec.untilUs, ...counted }, MAX_DURATIONS * spec.untilUs);
  const outcomes = outcomesOf(cluster, copy, limits);
  const faultsUs = new Set(disturbancesOf(cluster, spec.untilUs).map(({ fromUs }) => fromUs));
  // What a further fault does to the end of a run says nothing about the mitigation of the earlier ones.
  const hasLateFault = faultsUs.size > 1 && Array.from(faultsUs).some((us) => us > spec.untilUs / 2);
  const isGrowing = half < late && late < end && end - half > minGrowth;
  const isPilingUp = !hasLateFault && (isGrowing || overflowsLater(cluster, copy, end, limits));
  return {
    ...(isPilingUp && { isPilingUp }),
    finalAvailability:
      faultsUs.size > 1 ? undefined : successRatioBefore(cluster, spec.untilUs, spec.untilUs * FINAL_PART),
    timesUs: points.map(({ timeUs }) => timeUs),
    goodput: rates("ok"),
    offered: rates(offeredAt === undefined ? "attempts" : "offered", offeredAt),
    ...outcomes,
    degraded: degraded === 0 ? undefined : degraded / ok,
    backlog: backlogs.length === 0 ? undefined : atEnd(backlogs),
    ...(atEnd(discards) > 0 && { discarded: atEnd(discards) }),
  };
}

/**
 * Returns the outcomes of the requests that a run started. It continues the run, under load, until they have completed,
 * but at most for as long again. A long backoff or timeout thus neither hides a failure nor counts as one.
 */
function outcomesOf(
  cluster: Cluster,
  copy: Cluster,
  limits: RunLimits,
): Pick<LoadOverTime, "availability" | "afterEnd" | "latencyUs" | "hasUnfinished"> {
  const { untilUs } = cluster.spec;
  const totalsOf = (run: Cluster) => {
    const totals = seriesOf(run).map(({ byStart }) => sumBins(byStart, 0, untilUs));
    const total = (key: keyof (typeof totals)[number]): number => sum(totals.map((one) => one[key]));
    const [requests, succeeded] = [total("requests"), total("succeeded")];
    return {
      availability: requests === 0 ? undefined : succeeded / requests,
      latencyUs: succeeded === 0 ? undefined : total("latencyUs") / succeeded,
      hasUnfinished: requests > succeeded + total("failed"),
    };
  };
  const stepUs = Math.max(CHECK_INTERVAL_US, Math.ceil(untilUs / MAX_POINTS));
  for (let timeUs = untilUs; timeUs < 2 * untilUs && totalsOf(copy).hasUnfinished; timeUs += stepUs)
    if (runExtra("continuation", copy, { limits }, timeUs + stepUs) !== undefined) break;
  const totals = totalsOf(copy);
  return { ...totals, afterEnd: (totals.availability ?? 0) - (totalsOf(cluster).availability ?? 0) };
}

/**
 * Returns whether a queue that has not emptied lately makes requests fail in a longer run. A load just above the capacity
 * adds too little to the queue within the run to be told from random variation.
 *
 * @param inFlight - The number of requests in flight at the end of the run.
 */
function overflowsLater(cluster: Cluster, copy: Cluster, inFlight: number, limits: RunLimits): boolean {
  const { nodes, samples, spec } = cluster;
  const spanUs = Math.ceil(spec.untilUs * FINAL_PART);
  const availabilityAt = (run: Cluster, toUs: number): number => successRatioBefore(run, toUs, spanUs) ?? 1;
  const last = valuesOf(samples.taken).filter(({ timeUs }) => timeUs > spec.untilUs - spanUs);
  const hasQueue = samples.columns.some(({ node, name }, at) => {
    const { forwarding, metrics } = nodes[node]!.program;
    const isQueue = metrics?.measures?.[name]?.role === "backlog" && forwarding?.isAsync !== true;
    return isQueue && last.every(({ values }) => values[at]! > 0);
  });
  // Closed-loop clients bound the queue.
  const isOpenLoop = nodes.some((node) => loadOf(node)?.rate !== undefined);
  const final = availabilityAt(cluster, spec.untilUs);
  if (!hasQueue || !isOpenLoop || final < 1 - HEALTHY_AVAILABILITY) return false;
  const firstUs = Math.max(spec.untilUs, copy.nowUs) + spanUs;
  // If requests fail already, either the collapse has begun or the failures are steady.
  const lastUs = Math.min(copy.spec.untilUs, final < HEALTHY_AVAILABILITY ? firstUs + spanUs : Infinity);
  for (let toUs = firstUs; toUs <= lastUs; toUs += spanUs) {
    if (runExtra("continuation", copy, { limits }, toUs) !== undefined) return false;
    const now = sum(seriesOf(copy).map(({ byStart }) => countInFlight(byStart, 0, Infinity)));
    if (now <= inFlight / 4) return false;
    // Load shedding fails a varying part of the requests, but does not collapse.
    if (availabilityAt(copy, toUs) < COLLAPSE_FACTOR * final) return true;
  }
  return false;
}

function seriesOf(run: Cluster): RequestSeries[] {
  return Array.from(requestLog(run).values()).flatMap((group) => Array.from(group.values()));
}

/** Returns the fraction of successes among the requests that completed in a time span, or undefined if none did. */
function successRatioBefore(run: Cluster, toUs: number, spanUs: number): number | undefined {
  const totals = seriesOf(run).map(({ byEnd }) => sumBins(byEnd, toUs - spanUs, toUs));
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
