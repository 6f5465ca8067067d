import { groupBy } from "../../../base/index.ts";
import { withForwarded } from "../../evaluate/forwarded-updates.ts";
import type { Metric } from "../metric.ts";
import { findStale, staleReads } from "./stale-reads.ts";
import { whyUnmeasured } from "./staleness-metrics.ts";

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
    return Array.from(groupBy(all, ({ key }) => key).values()).filter((group) =>
      findStale(group, ({ f, input }) => f === "write" && input === null).some(
        (read) => read.output !== null && counted.has(read),
      ),
    ).length;
  },
};
