import { measureStaleness, type Staleness } from "../../../checkers/index.ts";
import type { Operation } from "../../../history/index.ts";
import { valueAt } from "../../../base/index.ts";
import { whyStalenessIsUnknown, withForwarded } from "../../evaluate/forwarded-updates.ts";
import { clientsOfStores } from "../../evaluate/store-histories.ts";
import { hasNoStore } from "../../topology/stores.ts";
import type { Metric, RunView } from "../metric.ts";
import { summarize } from "../summary-statistics.ts";

const SUMMARIES = ["mean", "p50", "p90", "p95", "p99", "p99.9", "max"];

/** Lower bounds on the staleness of reads. Fresh reads count as 0. */
export const stalenessMetrics: readonly Metric[] = SUMMARIES.flatMap((statistic) => [
  summary(
    `staleness ${statistic}`,
    "ms",
    `Lower bound on how long before the start of a read its value had been overwritten: ${statistic}.`,
    ({ us }) => us / 1000,
    statistic,
  ),
  summary(
    `staleness-versions ${statistic}`,
    "",
    `Lower bound on the number of versions by which a read was stale: ${statistic}.`,
    ({ versions }) => versions,
    statistic,
  ),
]);

function summary(
  name: string,
  unit: Metric["unit"],
  description: string,
  valueOf: (staleness: Staleness) => number,
  statistic: string,
): Metric {
  return {
    name,
    unit,
    description,
    hasWindow: true,
    needsHistory: true,
    scope: "clients",
    whyUnknown: whyUnmeasured,
    compute: (view) => summarize(measureWindow(view).map(valueOf), statistic),
  };
}

/**
 * Measures the staleness of the view's register reads. Writes outside the view, by any client at any time, are taken
 * into account.
 */
export function measureWindow(view: RunView): readonly Staleness[] {
  if (whyUnmeasured(view) !== undefined) return [];
  if (view.whole === undefined) return measureOnce(view);
  const counted = new Set(view.operations);
  return measureOnce(view.whole).filter(({ read }) => counted.has(read));
}

/** Explains why the staleness of the view's reads is unknown, if it is. */
export function whyUnmeasured({ cluster, operations, whole }: RunView): string | undefined {
  return whyStalenessIsUnknown(operations, whole?.operations ?? operations, cluster);
}

const measured = new WeakMap<readonly Operation[], readonly Staleness[]>();

/**
 * The operations that update a set, counter or text. The value of such an object does not identify a single update, so
 * staleness is not measured for it.
 */
const MERGED_UPDATES: ReadonlySet<string> = new Set(["add", "remove", "insert", "delete"]);

/** Measures staleness once per run and caches the result for all statistics. */
function measureOnce({ cluster, operations }: RunView): readonly Staleness[] {
  const known = measured.get(operations);
  if (known !== undefined) return known;
  if (hasNoStore(cluster)) return [];
  const clients = clientsOfStores(cluster);
  const areAll = cluster.nodes.every(({ id, isReplica }) => isReplica || clients.has(id));
  const merged = new Set(operations.filter(({ f }) => MERGED_UPDATES.has(f)).map(({ key }) => key));
  const reads = measureStaleness(
    withForwarded(operations, cluster).filter(
      ({ key, invokeEntry }) =>
        !merged.has(key) && (areAll || clients.has(valueAt(cluster.history, invokeEntry)!.node)),
    ),
  );
  measured.set(operations, reads);
  return reads;
}
