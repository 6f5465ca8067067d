/** Counts the outcomes of a run's requests by client group and operation. */
import { sum } from "../base/index.ts";
import { requestLog, sumBins, type Run } from "../scenario/index.ts";

/** The requests of one client group and one operation that have completed. */
export interface OperationOutcomes {
  readonly completed: number;
  readonly failed: number;
  readonly degraded: number;
}

/** Counts the requests that completed from `fromUs` on. The key identifies the client group and the operation. */
export function outcomesByOperation(cluster: Run["cluster"], fromUs = 0): Map<string, OperationOutcomes> {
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
