import { countLeading } from "../../../base/index.ts";
import { measureStaleness } from "../../../checkers/index.ts";
import type { Operation } from "../../../history/index.ts";
import type { Metric } from "../metric.ts";
import { measureWindow, whyUnmeasured } from "./staleness-metrics.ts";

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
 * Of the writes that completed before the read, only the one invoked last needs checking, so a running maximum is
 * enough.
 *
 * @param overwrites - Selects the writes that can make a read stale. Default: all writes.
 */
export function findStale(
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
 * Returns whether an operation is a register write. The value of a set or counter does not come from a single
 * operation, so its reads are not counted.
 */
function isWrite({ f }: Operation): boolean {
  return f === "write" || f === "cas";
}

function countCompletedBefore(writes: readonly Operation[], entry: number): number {
  return countLeading(writes.length, (index) => writes[index]!.completeEntry < entry);
}
