/** Finds problems that availability does not show: degraded responses, short outages, missed SLOs and contended resources. */
import {
  formatInstant,
  formatList,
  formatPercent,
  formatTime,
  pluralize,
  sum,
  valuesOf,
} from "../../base/index.ts";
import {
  formatSpan,
  isMuchLonger,
  mergeSeries,
  REQUEST_BIN_US,
  sumBins,
  type Recovery,
  type RequestSeries,
} from "../../metrics/index.ts";
import { UNNAMED, type Cluster } from "../../runtime/index.ts";
import type { RunView } from "../metrics/metric.ts";
import { requestLog } from "../metrics/request-log.ts";
import { requestsOf } from "../metrics/requests.ts";
import { attainmentOf, groupsOf, hasSlo } from "../metrics/slo-metrics.ts";
import { disturbancesOf } from "../metrics/recovery/disturbances.ts";

export interface SloResult {
  readonly verdict: "met" | "missed" | "undecided";
  readonly detail: string;
}

/** Evaluates the configured SLOs over the whole run, and returns the worst result. Undefined if there are none. */
export function evaluateSlos(view: RunView): SloResult | undefined {
  if (!view.cluster.nodes.some(hasSlo)) return undefined;
  const results = groupsOf(view.cluster)
    .filter(({ nodes }) => nodes.some(hasSlo))
    .map((group): SloResult => {
      const { good, bad, undecided, verdict } = attainmentOf(group, view);
      const { group: name = UNNAMED.client } = group.nodes[0]!.spec;
      const within = group.latencyUs === Infinity ? "" : ` within ${formatTime(group.latencyUs)}`;
      // A request in flight that exceeds the latency threshold already counts as bad.
      const counted = within === "" ? "completed " : "completed or late ";
      const share = good + bad === 0 ? "none" : formatPercent(good / (good + bad), 2, Math.floor);
      return {
        verdict,
        detail: `${share} of the ${undecided > 0 ? counted : ""}requests of "${name}" succeeded${within} (SLO: ${Number((group.slo * 100).toPrecision(12))}%)`,
      };
    });
  const verdict = (["missed", "undecided", "met"] as const).find((wanted) =>
    results.some((one) => one.verdict === wanted),
  );
  const details = results.filter((one) => one.verdict === verdict).map(({ detail }) => detail);
  return verdict && { verdict, detail: formatList(details, "; ", "client group") };
}

/** Counts the successful requests whose response was degraded. */
export function countDegraded(view: RunView): number {
  if (view.counted !== undefined) return view.counted.tallies[0]!.requests.degraded;
  return requestsOf(view).reduce((count, { isDegraded }) => count + Number(isDegraded), 0);
}

/** The fractions of successful responses that were degraded. */
export interface LastingDegradation {
  readonly before: number;
  readonly atEnd: number;
}

/** A rise in the fraction of degraded responses is significant if it exceeds both of these. */
const MIN_RISE = { fraction: 0.01, standardErrors: 3 };

/**
 * Compares the degraded responses before the first fault with those in the last quarter of the time after the
 * recovery. Returns undefined unless their fraction has risen significantly for some client group.
 */
export function findLastingDegradation(
  { cluster, untilUs }: RunView,
  recovery: Recovery | undefined,
): LastingDegradation | undefined {
  if (recovery?.kind !== "recovered") return undefined;
  const faultUs = disturbancesOf(cluster, untilUs).find(({ hadEffect }) => hadEffect)?.fromUs ?? 0;
  const lateUs = untilUs - Math.max(0, untilUs - recovery.faultEndUs - recovery.recoveryTimeUs) / 4;
  const rises = Array.from(requestLog(cluster).values()).flatMap((operations) => {
    const series = Array.from(operations.values());
    const before = countResponses(series, 0, faultUs - (faultUs % REQUEST_BIN_US));
    const late = countResponses(series, lateUs - (lateUs % REQUEST_BIN_US), Infinity);
    if (before.all === 0 || late.all === 0) return [];
    const pooled = (before.degraded + late.degraded) / (before.all + late.all);
    const error = Math.sqrt(pooled * (1 - pooled) * (1 / before.all + 1 / late.all));
    const rise = { before: before.degraded / before.all, atEnd: late.degraded / late.all };
    return rise.atEnd - rise.before > Math.max(MIN_RISE.fraction, MIN_RISE.standardErrors * error)
      ? rise
      : [];
  });
  return rises.sort((a, b) => b.atEnd - a.atEnd)[0];
}

function countResponses(series: readonly RequestSeries[], fromUs: number, toUs: number) {
  const counts = { all: 0, degraded: 0 };
  for (const { byEnd, degraded } of series) {
    counts.all += sumBins(byEnd, fromUs, toUs).succeeded;
    for (const [binUs, count] of degraded ?? [])
      if (binUs >= fromUs && binUs < toUs) counts.degraded += count;
  }
  return counts;
}

/**
 * A burst of failed or stalled requests is an outage if it reaches all of these limits. `share` and `standardErrors`
 * apply to the excess over the run's mean rate of such requests.
 */
const MIN_OUTAGE = { durationUs: 1_000_000, requests: 5, share: 0.2, standardErrors: 5 };
/** The successful requests of a bin are stalled if their mean latency exceeds both of these limits. */
const MIN_STALL = { latencyUs: 2_000_000, medians: 10 };

/**
 * Describes the worst outage outside the faults and their recoveries. Controllers can cause one at any time, so only
 * runs that have a controller are examined. "Keeping up" names no incident, so in that case the whole run counts.
 */
export function describeOtherOutage(
  { cluster, untilUs }: RunView,
  recovery: Recovery | undefined,
): string | undefined {
  if (recovery !== undefined && (recovery.kind !== "recovered" || recovery.coversLastFaultOnly))
    return undefined;
  if (cluster.nodes.every(({ program }) => program.display.kind !== "controller")) return undefined;
  const series = Array.from(requestLog(cluster).values()).flatMap((operations) =>
    Array.from(operations.values()),
  );
  if (series.length === 0) return undefined;
  const { timesUs, lastEndUs, failed, succeeded } = mergeSeries(series).byStart;
  const recoveryUs = Math.max(
    recovery?.recoveryTimeUs ?? 0,
    (recovery?.busyPeriod?.toUs ?? 0) - (recovery?.faultEndUs ?? 0),
  );
  const isKeepingUp = recovery === undefined || (recovery.hasLastingFault === true && recoveryUs === 0);
  const faults = isKeepingUp ? [] : disturbancesOf(cluster, untilUs).filter(({ hadEffect }) => hadEffect);
  const earlier = recovery?.earlierOutage;
  const main = isKeepingUp ? undefined : recovery.outage;
  const covered = [
    // The headline states this outage itself.
    ...(main && isMuchLonger(main.toUs - main.fromUs, recoveryUs) && !earlier?.isOngoing ? [main] : []),
    ...faults.map(({ fromUs, toUs }) => ({ fromUs, toUs: toUs + recoveryUs })),
    ...(earlier
      ? [{ ...earlier, toUs: earlier.isOngoing ? earlier.faultUs + recoveryUs : earlier.toUs }]
      : []),
  ];
  const rows = timesUs.flatMap((us, row) =>
    covered.some(({ fromUs, toUs }) => lastEndUs[row]! >= fromUs && us < toUs) ? [] : row,
  );
  const completedIn = (row: number): number => failed[row]! + succeeded[row]!;
  const stalls = countStalls(series);
  const affectedIn = (row: number): number => failed[row]! + (stalls.get(timesUs[row]!) ?? 0);
  const [allAffected, allCompleted] = [sum(rows.map(affectedIn)), sum(rows.map(completedIn))];
  const mean = allAffected / Math.max(1, allCompleted);
  const none = { fromUs: Infinity, toUs: 0, affected: 0, failures: 0, completed: 0 };
  // Kadane's algorithm finds the consecutive bins with the most affected requests above the limit.
  const findWorst = (limit: number, standardErrors: number): typeof none => {
    const excessOf = ({ affected, completed }: typeof none): number => affected - limit * completed;
    let [current, worst] = [none, none];
    rows.forEach((row, at) => {
      if (excessOf(current) <= 0 || rows[at - 1] !== row - 1) current = none;
      current = {
        fromUs: Math.min(current.fromUs, timesUs[row]!),
        // Closed-loop clients start no request while they wait, so that time belongs to the outage.
        toUs: Math.max(
          timesUs[row]! + REQUEST_BIN_US,
          Math.min(lastEndUs[row]! - (lastEndUs[row]! % REQUEST_BIN_US), timesUs[row + 1] ?? untilUs),
        ),
        affected: current.affected + affectedIn(row),
        failures: current.failures + failed[row]!,
        completed: current.completed + completedIn(row),
      };
      const isOutage =
        current.toUs - current.fromUs >= MIN_OUTAGE.durationUs &&
        current.affected >= MIN_OUTAGE.requests &&
        current.affected - mean * current.completed >
          standardErrors * Math.sqrt(current.completed * mean * (1 - mean));
      if (isOutage && excessOf(current) > excessOf(worst)) worst = current;
    });
    return worst;
  };
  const limit = mean + MIN_OUTAGE.share * (1 - mean);
  const peak = findWorst(limit, MIN_OUTAGE.standardErrors);
  if (peak === none) return undefined;
  // A long outage raises the mean, so that only its random peaks exceed the limit. Take the time span that a lower limit
  // gives if it differs more clearly from the rest of the run, by the chi-squared statistic.
  const contrastOf = ({ affected, completed }: typeof none): number => {
    const excess = affected - mean * completed;
    return (excess * excess) / Math.max(1, completed * (allCompleted - completed));
  };
  const worst = [findWorst((mean + limit) / 2, 0), findWorst(mean, 0)].reduce(
    (best, one) => (contrastOf(one) > contrastOf(best) ? one : best),
    peak,
  );
  const { fromUs, toUs, affected, failures, completed } = worst;
  const outcome = failures === affected ? "failed" : failures === 0 ? "were slow" : "failed or were slow";
  return `${formatPercent(affected / completed, 1)} of the requests ${formatSpan(fromUs, toUs)} ${outcome}`;
}

/** Counts the stalled requests by the bin in which they started. Each client group and operation has its own median. */
function countStalls(series: readonly RequestSeries[]): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { timesUs, succeeded, latencyUs } of series.map(({ byStart }) => byStart)) {
    const meansUs = latencyUs.map((us, row) => us / Math.max(1, succeeded[row]!));
    const sortedUs = meansUs.filter((us) => us > 0).sort((a, b) => a - b);
    const limitUs = Math.max(MIN_STALL.latencyUs, MIN_STALL.medians * (sortedUs[sortedUs.length >> 1] ?? 0));
    timesUs.forEach((us, row) => {
      if (meansUs[row]! > limitUs) counts.set(us, (counts.get(us) ?? 0) + succeeded[row]!);
    });
  }
  return counts;
}

/** Names the pools and locks that hold up the requests of their services at this time. Empty if there are none. */
export function describeContention({ nodes }: Cluster): string {
  const waiters = new Map<string, number>();
  for (const { program, state, spec } of nodes) {
    const contended = state === undefined ? undefined : program.recovery?.contendedResource?.(state);
    if (contended === undefined) continue;
    const name = `${contended.kind} "${contended.name}" of "${spec.group ?? UNNAMED.replica}"`;
    waiters.set(name, (waiters.get(name) ?? 0) + contended.waiters);
  }
  const phrases = Array.from(waiters)
    .sort(([, a], [, b]) => b - a)
    .map(([name, count]) => `the ${name} has ${pluralize(count, "waiter")}`);
  return phrases.length === 0 ? "" : `at the end, ${formatList(phrases, ", ")}`;
}

/** A shorter wait for a control plane is not reported. */
const MIN_CONTROL_PLANE_WAIT_US = 1_000_000;

/** Describes the long waits of replica sets for their control planes, the longest first. */
export function describeControlPlaneWaits({ cluster, untilUs }: RunView): string[] {
  const waits: { system: string; fromUs: number; toUs?: number }[] = [];
  const open = new Map<number, (typeof waits)[number]>();
  for (const { kind, node, text, timeUs } of valuesOf(cluster.notes)) {
    if (kind !== "control-plane") continue;
    // A controller that restarts during a wait calls again.
    if (text === "waiting" && !open.has(node)) {
      const { system } = cluster.nodes[node]!.spec.options as { system: string };
      waits.push({ system, fromUs: timeUs });
      open.set(node, waits.at(-1)!);
    } else if (text !== "waiting") {
      open.get(node)!.toUs = timeUs;
      open.delete(node);
    }
  }
  return waits
    .map((wait) => ({ ...wait, durationUs: (wait.toUs ?? untilUs) - wait.fromUs }))
    .filter(({ durationUs }) => durationUs >= MIN_CONTROL_PLANE_WAIT_US)
    .sort((a, b) => b.durationUs - a.durationUs)
    .map(({ system, fromUs, toUs, durationUs }) =>
      toUs === undefined
        ? `"${system}" has been waiting since ${formatInstant(fromUs)}`
        : `"${system}" waited ${formatTime(durationUs)}, from ${formatInstant(fromUs)} to ${formatInstant(toUs)}`,
    );
}
