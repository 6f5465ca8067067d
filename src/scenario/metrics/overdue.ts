/** Finds requests in flight at the end of a run that may never complete, and that a metric of completed requests leaves out. */
import { counted } from "../../base/index.ts";
import { countInFlight, REQUEST_BIN_US, type RequestSeries } from "../../metrics/index.ts";
import type { RunView } from "./metric.ts";
import { clientGroups } from "./recovery-evidence.ts";

/** A younger request is never overdue, µs. */
const MIN_OVERDUE_US = 500_000;

/** Counts the requests of the view that have been in flight for longer than any request of their kind took to succeed or to fail. */
export function countOverdue(view: RunView): number {
  const { cluster, clients, fromUs, untilUs, whole = view } = view;
  const names = clients && new Set(Array.from(clients, (id) => cluster.nodes[id]!.spec.group ?? ""));
  return clientGroups(cluster, Infinity)
    .filter(({ name }) => names?.has(name) !== false)
    .flatMap(({ operations }) => Array.from(operations.values()))
    .reduce((sum, series) => {
      const ageUs = Math.max(MIN_OVERDUE_US, 1.5 * longestDurationUs(series)) + REQUEST_BIN_US;
      return sum + countInFlight(series.byStart, fromUs, Math.min(untilUs, whole.untilUs - ageUs));
    }, 0);
}

/** Explains that requests in flight leave a metric open; undefined unless they could more than double the failures. */
export function describeUndecided(undecided: number, failed: number): string | undefined {
  return undecided > failed
    ? `${counted(undecided, "request")} in flight at the end may still succeed or fail. Use a client timeout that is much shorter than the run`
    : undefined;
}

function longestDurationUs({ byDuration }: RequestSeries): number {
  let longestUs = 0;
  for (const { requests, totalUs } of byDuration.values())
    totalUs.forEach((us, row) => (longestUs = Math.max(longestUs, us / requests[row]!)));
  return longestUs;
}
