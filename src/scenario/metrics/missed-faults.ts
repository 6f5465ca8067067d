import { whyMissed } from "../../cluster/index.ts";
import type { Metric } from "./metric.ts";

export const missedFaultsMetric: Metric = {
  name: "missed-faults",
  unit: "",
  says:
    "Faults that had no effect, such as a crash of the leader while there is none, a partition of links without traffic, " +
    "or a disk stall on a node that did not sync.",
  hasWindow: true,
  compute: ({ cluster, notes }) => notes.filter((note) => whyMissed(cluster, note) !== undefined).length,
};
