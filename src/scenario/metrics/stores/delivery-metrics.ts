import { formatList } from "../../../base/index.ts";
import {
  deliveriesOf,
  whyUndercounted,
  whyUninspected,
  type Anomaly,
  type Delivery,
} from "../../evaluate/delivery.ts";
import { entrySystemsOf, reachableStores, reachedByEveryWrite } from "../../topology/reachability.ts";
import { unknownIfUninspected } from "./down-stores.ts";
import type { Metric, RunView } from "../metric.ts";

/**
 * Metrics that count the updates that were lost, duplicated or reordered on their way to a store, for example through a
 * cache, queue or service.
 */
export const deliveryMetrics: readonly Metric[] = [
  {
    ...anomalyMetric(
      "updates-undelivered",
      "lost",
      "Updates that were acknowledged, or took effect elsewhere, but are missing from the log of the store's latest leader, and compare-and-sets that fail in it but succeed in another store. Updates that are in flight, queued or on the disk of a crashed node are not lost, unless a new leader has replaced that node. Stores behind a call with `only: reads`, `probability`, `optional` or `fallback` are left out, as are those that only some endpoints write to.",
    ),
    note: (view) => [describeBypassedStores(view), describePending(view)].filter(Boolean).join("; "),
    whyNone: (view) => describeBypassedStores(view) || undefined,
  },
  anomalyMetric(
    "updates-duplicated",
    "doubled",
    "Updates that took effect more than once, according to the final log of the store. Entries that a crash or failover removed are not counted.",
  ),
  anomalyMetric(
    "updates-reordered",
    "reordered",
    "Updates that first took effect after another update of the same key that started after their acknowledgment.",
  ),
];

function describePending(view: RunView): string {
  const hasPending = deliveriesIn(view).some(({ isRequired, pending }) => isRequired && pending.length > 0);
  return hasPending ? "counts lost updates only; others are still queued, in flight or dead-lettered" : "";
}

function anomalyMetric(name: string, anomaly: Anomaly, description: string): Metric {
  const why = (view: RunView): string | undefined =>
    whyIncomplete(view) ?? whyUndercounted(deliveriesIn(view), anomaly);
  return unknownIfUninspected(why, {
    name,
    unit: "",
    description: `${description} Summed over the stores with a log that clients' updates reach, so an update can count once for each. For one store: \`${name} of bank\`.`,
    hasWindow: false,
    needsHistory: true,
    scope: "replicas",
    compute(view) {
      const found = deliveriesIn(view).filter(({ isRequired }) => isRequired || anomaly !== "lost");
      return found.length === 0 ? null : found.reduce((sum, delivery) => sum + delivery[anomaly].length, 0);
    },
  });
}

function deliveriesIn({ cluster, notes, operations, replicas, whole }: RunView): Delivery[] {
  const all = whole ?? { notes, operations };
  const counted = new Set(
    cluster.nodes.filter(({ id }) => replicas?.has(id) !== false).map(({ spec }) => spec.group),
  );
  return deliveriesOf(cluster, all.notes, all.operations).filter(
    ({ system }) => counted.has(system) || counted.has(undefined),
  );
}

function whyIncomplete({ cluster, replicas }: RunView): string | undefined {
  const stores = replicas && new Set(Array.from(replicas, (id) => cluster.nodes[id]!.spec.group));
  return whyUninspected(cluster, stores);
}

/**
 * Names the stores that `updates-undelivered` leaves out because not every write is meant to reach them. That is the
 * case if a call on the way to the store is conditional or optional.
 */
function describeBypassedStores({ cluster, replicas }: RunView): string {
  const names = entrySystemsOf(cluster).flatMap((entrySystem) => {
    const reached = reachedByEveryWrite(entrySystem, cluster, true);
    return reachableStores(entrySystem, cluster)
      .filter((members) => !reached.has(members[0]!) && members.some(({ id }) => replicas?.has(id) !== false))
      .map(([first]) => `"${first!.spec.group!}"`);
  });
  return names.length === 0
    ? ""
    : `not counting writes that can bypass ${formatList(Array.from(new Set(names)))} through a conditional or optional call`;
}
