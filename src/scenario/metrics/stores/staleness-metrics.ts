import { measureStaleness, type Staleness } from "../../../checkers/index.ts";
import type { Operation } from "../../../history/index.ts";
import { countLeading, valueAt } from "../../../base/index.ts";
import { whyStalenessIsUnknown, withForwarded } from "../../evaluate/forwarded-updates.ts";
import { clientsOfStores } from "../../evaluate/store-histories.ts";
import { hasNoStore } from "../../topology/reachability.ts";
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
 * Measures the staleness of the register reads that `view` selects, such as those of some clients or in a time span.
 * Each read is compared with all writes of the run, not only with the selected ones.
 */
function measureWindow(view: RunView): readonly Staleness[] {
  if (whyUnmeasured(view) !== undefined) return [];
  if (view.whole === undefined) return measureOnce(view);
  const counted = new Set(view.operations);
  return measureOnce(view.whole).filter(({ read }) => counted.has(read));
}

/** Explains why the staleness of the view's reads is unknown, if it is. */
function whyUnmeasured({ cluster, operations, whole }: RunView): string | undefined {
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

/** Counts stale reads. A value that was written several times is attributed to the latest write that the read could have seen. */
export const staleReads: Metric = {
  name: "stale-reads",
  unit: "",
  description:
    "Reads that returned a value that was certainly stale: another write began after that value's write was acknowledged, and was " +
    "itself acknowledged before the read began. Reads that are only possibly stale are not counted. None if reads succeeded but none returned " +
    "the value of a single write, as with sets, counters, texts, siblings, transactions and services without a store.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  whyUnknown: whyUnmeasured,
  compute(view) {
    const reads = measureWindow(view);
    const hasRead = ({ f, type }: Operation): boolean => (f === "read" || f === "txn") && type === "ok";
    if (reads.length === 0 && view.operations.some(hasRead)) return null;
    return reads.filter(({ versions }) => versions > 0).length;
  },
};

export const freshReads: Metric = {
  name: "fresh-reads",
  unit: "",
  isFraction: true,
  description:
    "Of the reads that returned the value of a single write or the initial value, the fraction that were not stale, 0 to 1: see stale-reads.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  whyUnknown: whyUnmeasured,
  compute(view) {
    const reads = measureWindow(view).length;
    return reads === 0 ? null : 1 - staleReads.compute(view)! / reads;
  },
};

/**
 * Returns the stale reads among the operations of one key. A read that returns the value of write A is stale if some
 * write B was invoked after A completed, and B completed before the read was invoked.
 *
 * Among the writes that completed before the read, the best candidate for B is the write that was invoked last. So the
 * function sorts the writes by completion, and precomputes the latest invocation in each prefix (`latestInvoked`).
 *
 * @param overwrites - Selects the writes that can make a read stale. Default: all writes.
 */
function findStale(
  operations: readonly Operation[],
  overwrites: (write: Operation) => boolean = () => true,
): Operation[] {
  const acknowledged = operations
    .filter((one) => isWrite(one) && one.type === "ok")
    .sort((a, b) => a.completeEntry - b.completeEntry);
  const writes = acknowledged.filter(overwrites);
  const latestInvoked: number[] = [];
  for (const { invokeEntry } of writes) latestInvoked.push(Math.max(latestInvoked.at(-1) ?? -1, invokeEntry));
  return measureStaleness(operations).flatMap(({ read, since }) => {
    const before = countCompletedBefore(writes, read.invokeEntry);
    return before > 0 && latestInvoked[before - 1]! > since ? [read] : [];
  });
}

/**
 * Returns whether an operation is a register write. Updates of sets and counters are excluded, because a read of such
 * an object cannot be traced to a single update to decide whether it is stale.
 */
function isWrite({ f }: Operation): boolean {
  return f === "write" || f === "cas";
}

function countCompletedBefore(writes: readonly Operation[], entry: number): number {
  return countLeading(writes.length, (index) => writes[index]!.completeEntry < entry);
}

export const resurrectedKeys: Metric = {
  name: "resurrected-keys",
  unit: "",
  description:
    "Keys that were read with an old value after they had been deleted: the deletion began after that value's write was " +
    "acknowledged, and was itself acknowledged before the read began. None if `stale-reads` is none.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  whyUnknown: whyUnmeasured,
  compute(view) {
    if (staleReads.compute(view) === null) return null;
    const { cluster, operations, whole } = view;
    const all = withForwarded(whole?.operations ?? operations, cluster);
    const counted = new Set(operations);
    return Array.from(Map.groupBy(all, ({ key }) => key).values()).filter((group) =>
      findStale(group, ({ f, input }) => f === "write" && input === null).some(
        (read) => read.output !== null && counted.has(read),
      ),
    ).length;
  },
};
