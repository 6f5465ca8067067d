import { groupDigits } from "../../base/index.ts";
import type { RunReport } from "../api.ts";

/**
 * Formats the number of requests by outcome, as the summary counts them. The history's `ok` and `fail` would contradict
 * the summary, because a compare-and-set that finds another value is a `fail` there but a successful request.
 */
export function formatRequestCounts({ requests, operations }: RunReport): { label: string; value: string }[] {
  const { started, succeeded, failed } = requests;
  return Object.entries({
    requests: started,
    succeeded,
    "failed or timed out": failed,
    "in flight": started - succeeded - failed,
    "operations with unknown outcome": operations.info - operations.inFlight,
  }).map(([label, count]) => ({ label, value: groupDigits(count) }));
}
