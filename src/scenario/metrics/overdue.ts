/**
 * Finds requests that are in flight at the end of a run and may never complete. Metrics of completed requests exclude
 * them.
 */
import { groupDigits, pluralize } from "../../base/index.ts";
import {
  countInFlight,
  DEADLINE_ADVICE,
  MIN_OVERDUE_US,
  REQUEST_BIN_US,
  sumBins,
  type RequestSeries,
  inFlightAt,
  inFlightStarts,
} from "../../metrics/index.ts";
import type { RunView } from "./metric.ts";
import { clientGroups } from "./recovery/recovery-evidence.ts";
import { STATISTICS } from "./summary-statistics.ts";

/**
 * If more than this fraction of requests goes unserved, a latency statistic such as the mean counts as infinite.
 * Percentiles have their own threshold. For example, p90 is infinite if more than 10% go unserved.
 */
const MAX_UNSERVED = 0.01;

/**
 * Counts the overdue requests in the view: those that have been in flight much longer than any request of the same
 * client group and operation took to complete. If `f` is set, counts only that operation type.
 */
export function countOverdue(view: RunView, f?: string): number {
  const { fromUs, untilUs, whole = view } = view;
  return seriesOf(view, f).reduce((sum, series) => {
    const ageUs = Math.max(MIN_OVERDUE_US, 1.5 * longestDurationUs(series)) + REQUEST_BIN_US;
    return sum + countInFlight(series.byStart, fromUs, Math.min(untilUs, whole.untilUs - ageUs));
  }, 0);
}

/**
 * Counts the requests in flight at the end of a view that exceed the usual number. By Little's law, that number is the
 * total latency of the completed requests, divided by the time span.
 */
export function countStalled(view: RunView): number {
  const { fromUs, untilUs } = view;
  return seriesOf(view, undefined).reduce((sum, series) => {
    const usual = sumBins(series.byEnd, fromUs, untilUs).latencyUs / (untilUs - fromUs);
    const excess = inFlightAt(series, [untilUs])[0]! - usual;
    // With Poisson arrivals, the number in flight has a variance equal to its mean.
    return sum + (excess > 4 * Math.sqrt(usual + 1) ? Math.round(excess) : 0);
  }, 0);
}

/**
 * An outage at the end of a run is reported only if it has lasted at least `MIN_OUTAGE_US` and at least
 * `MIN_OUTAGE_FAILURES` requests have failed during it.
 */
const MIN_OUTAGE_US = 5_000_000;
const MIN_OUTAGE_FAILURES = 20;

/**
 * Returns the time since which no request has succeeded, at the resolution of `REQUEST_BIN_US`. Returns undefined
 * unless the run ends in an outage.
 */
export function findFinalOutage(view: RunView): number | undefined {
  const bins = seriesOf(view, undefined).map(({ byEnd }) => byEnd);
  const lastUs = bins.reduce(
    (us, { timesUs, succeeded }) => Math.max(us, timesUs[succeeded.findLastIndex((count) => count > 0)] ?? 0),
    0,
  );
  const sinceUs = lastUs + REQUEST_BIN_US;
  const failed = bins.reduce((sum, one) => sum + sumBins(one, sinceUs, Infinity).failed, 0);
  return view.untilUs - sinceUs >= MIN_OUTAGE_US && failed >= MIN_OUTAGE_FAILURES ? sinceUs : undefined;
}

/**
 * Returns the ages of the in-flight requests of the client groups that `view` selects, in microseconds, oldest first.
 * Start times are recorded in bins, so each age may be too low by up to the bin width, `REQUEST_BIN_US`.
 */
export function minInFlightAgesUs(view: RunView, f?: string): number[] {
  const { fromUs, untilUs, whole = view } = view;
  return seriesOf(view, f)
    .flatMap(({ byStart }) => inFlightStarts(byStart, fromUs - (fromUs % REQUEST_BIN_US), untilUs))
    .map((startUs) => Math.max(0, whole.untilUs - startUs - REQUEST_BIN_US))
    .sort((a, b) => b - a);
}

/**
 * Returns whether so many requests went unserved that a latency statistic is infinite. A request that failed or never
 * completed counts as infinitely slow. So p90 is infinite if more than 10% are unserved. For a statistic that is not a
 * percentile, such as the mean, the limit is 1%.
 */
export function exceedsUnserved(statistic: string, served: number, unserved: number): boolean {
  const fraction = STATISTICS[statistic]?.fraction ?? 1 - MAX_UNSERVED;
  // Unserved requests count as infinitely slow, so a percentile is infinite if its rank exceeds the number of served
  // requests. With 99 of 100 requests served, the rank of p99 is exactly 99, so p99 is finite. Subtract 1e-9 so that
  // floating-point error cannot raise that rank above 99.
  return served === 0 || fraction * (served + unserved) - 1e-9 > served;
}

function seriesOf({ cluster, clients }: RunView, f: string | undefined): RequestSeries[] {
  const names = clients && new Set(Array.from(clients, (id) => cluster.nodes[id]!.spec.group ?? ""));
  return clientGroups(cluster, Infinity, names).flatMap(({ operations }) =>
    f === undefined ? Array.from(operations.values()) : (operations.get(f) ?? []),
  );
}

/**
 * Explains why a metric such as availability is unknown: too many requests may still succeed or fail.
 *
 * Returns undefined if `undecided` is at most `failed`. Even if every undecided request failed, the number of failures
 * would at most double, which is considered accurate enough.
 *
 * @param undecided - The number of requests that have been in flight unusually long at the end of the run.
 * @param inFlight - The number of all requests in flight, including the undecided ones.
 * @param failed - The number of requests that have failed.
 */
export function describeUndecided(undecided: number, inFlight: number, failed: number): string | undefined {
  if (undecided <= failed) return undefined;
  const all = `${pluralize(inFlight, "request")} in flight at the end`;
  const subject =
    undecided < inFlight
      ? `${groupDigits(undecided)} of the ${all} ${undecided === 1 ? "has" : "have"} waited unusually long and`
      : all;
  return `${subject} may still succeed or fail. ${DEADLINE_ADVICE}`;
}

function longestDurationUs({ byDuration }: RequestSeries): number {
  let longestUs = 0;
  for (const { requests, totalUs } of byDuration.values())
    totalUs.forEach((us, row) => (longestUs = Math.max(longestUs, us / requests[row]!)));
  return longestUs;
}
