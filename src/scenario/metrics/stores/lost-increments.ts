import { Budget } from "../../../checkers/index.ts";
import { Traces } from "../../evaluate/endpoints/traces.ts";
import { accountsOf, countLostIncrements } from "../../evaluate/endpoints/updates.ts";
import type { Metric, RunView } from "../metric.ts";

/** Measures what the `no-lost-updates` check detects. `lost-updates` cannot, because clients do not see these writes. */
export const lostIncrements: Metric = {
  name: "lost-increments",
  unit: "",
  description:
    "The amount that `update` steps added to keys and that is certainly missing from their final values. Keys that other " +
    "writes also change do not count. Requires the `no-lost-updates` check. It is 0 only if that check is valid. None if no `update` step wrote a value.",
  hasWindow: false,
  needsHistory: true,
  compute(view) {
    const found = measure(view);
    return typeof found === "number" ? found : null;
  },
  whyUnknown(view) {
    const found = measure(view);
    return typeof found === "string" ? found : undefined;
  },
};

function measure({ cluster, operations }: RunView): number | string | undefined {
  const spans = cluster.recorder.spans?.all();
  if (spans === undefined) return "the run does not record `update` steps. Add `no-lost-updates` to `checks`";
  const traces = new Traces(cluster, spans, operations, new Budget({ maxSteps: Infinity }));
  return countLostIncrements(traces, accountsOf(traces));
}
