/** A search's condition may ignore failed requests, so a recommended setting is reported with them. */
import { formatPercent } from "../base/index.ts";
import type { SweepRow } from "./sweep.ts";

/** The requests of all runs at one setting, without those that were in flight at the end. */
export interface RequestCounts {
  readonly completed: number;
  readonly failed: number;
}

/** A smaller fraction of failed requests is not reported. */
const MIN_REPORTED_FRACTION = 0.01;

/** Returns the counts with the requests of `row` added. */
export function addRequests(counts: RequestCounts | undefined, { requests }: SweepRow): RequestCounts {
  const { succeeded = 0, failed = 0 } = requests ?? {};
  return { completed: (counts?.completed ?? 0) + succeeded + failed, failed: (counts?.failed ?? 0) + failed };
}

/** Returns a sentence on the failed requests at a setting; undefined if there are few. */
export function formatFailedRequests(setting: string, counts: RequestCounts | undefined): string | undefined {
  return counts === undefined || counts.failed <= MIN_REPORTED_FRACTION * counts.completed
    ? undefined
    : `With ${setting}, ${formatPercent(counts.failed / counts.completed, 1)} of the completed requests failed or timed out.`;
}
