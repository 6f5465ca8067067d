import { countLeading } from "../../base/index.ts";
import { valueText, type Operation } from "../../history/index.ts";
import { acknowledgedAt, groupByName } from "../delivery.ts";
import { groupByKey } from "./group-by-key.ts";
import type { Metric } from "./metric.ts";

/** Reads of the past. A value that was written several times is attributed to the latest write that the read could have seen. */
export const staleReads: Metric = {
  name: "stale-reads",
  unit: "",
  says:
    "Reads that returned a value although another value's write had begun after that value's write was answered, and was " +
    "itself answered before the read began: certainly an old value. Reads that may be old are not counted.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  compute({ operations, whole }) {
    const counted = new Set(operations);
    const stale = groupByKey(whole?.operations ?? operations).flatMap((group) => findStale(group));
    return stale.filter((read) => counted.has(read)).length;
  },
};

export const freshReads: Metric = {
  name: "fresh-reads",
  unit: "",
  says: "The share of the reads that ended ok which were not stale, 0 to 1: see stale-reads.",
  hasWindow: true,
  needsHistory: true,
  scope: "clients",
  compute(view) {
    const reads = view.operations.filter(({ f, type }) => f === "read" && type === "ok").length;
    return reads === 0 ? null : 1 - staleReads.compute(view)! / reads;
  },
};

/**
 * A read of v is stale when some write was invoked after v's write completed, and completed before the read was
 * invoked. Of the writes completed before a moment only the latest invoked one matters, so running maxima do.
 * `operations` are of one key; with `overwrites` only those writes make a read stale.
 */
export function findStale(
  operations: readonly Operation[],
  overwrites: (write: Operation) => boolean = () => true,
): Operation[] {
  const answered = operations
    .filter((one) => isWrite(one) && one.type === "ok")
    .sort((a, b) => a.completeEntry - b.completeEntry);
  const writes = answered.filter(overwrites);
  const latestInvoked: number[] = [];
  for (const { invokeEntry } of writes) latestInvoked.push(Math.max(latestInvoked.at(-1) ?? -1, invokeEntry));
  const sources = groupByName(
    operations.filter((one) => isWrite(one) && one.type !== "fail"),
    writtenText,
  );
  const lastAcknowledged = new Map<Operation, number>();
  for (const same of sources.values()) {
    let last = -1;
    for (const write of same) lastAcknowledged.set(write, (last = Math.max(last, acknowledgedAt(write))));
  }
  return operations.filter((read) => {
    if (read.f !== "read" || read.type !== "ok") return false;
    const same = sources.get(valueText(read.output)) ?? [];
    const source = same[countLeading(same.length, (at) => same[at]!.invokeEntry < read.completeEntry) - 1];
    const initialAt = read.output === null ? -1 : undefined;
    const seenAt = source === undefined ? initialAt : lastAcknowledged.get(source);
    const before = countCompletedBefore(writes, read.invokeEntry);
    return seenAt !== undefined && before > 0 && latestInvoked[before - 1]! > seenAt;
  });
}

/** The value of a set or a counter is no single operation's, so its reads are not counted. */
function isWrite({ f }: Operation): boolean {
  return f === "write" || f === "cas";
}

function writtenText({ f, input }: Operation): string {
  return valueText(f === "cas" ? (input as readonly Operation["input"][])[1]! : input);
}

function countCompletedBefore(writes: readonly Operation[], entry: number): number {
  return countLeading(writes.length, (index) => writes[index]!.completeEntry < entry);
}
