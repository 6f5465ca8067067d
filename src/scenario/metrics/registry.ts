import { deliveryMetrics } from "./stores/delivery-metrics.ts";
import { discardedWritesMetric } from "./stores/discarded-writes.ts";
import { electionMetrics } from "./stores/election-metrics.ts";
import { latencyBreakdownMetrics, operationMetrics } from "./operation-metrics.ts";
import { lostUpdates } from "./stores/lost-updates.ts";
import { messageMetrics } from "./message-metrics.ts";
import type { Metric } from "./metric.ts";
import { skippedFaultsMetric } from "./skipped-faults.ts";
import { sloMetrics } from "./slo-metrics.ts";
import { recoveryMetrics } from "./recovery/recovery.ts";
import { freshReads, resurrectedKeys, stalenessMetrics, staleReads } from "./stores/staleness-metrics.ts";
import { serviceMetrics } from "./service-metrics.ts";
import { streamMetrics } from "./stream-metrics.ts";

/**
 * All metrics. To add a metric, define it in the file for its category. A new category needs a new file and an entry
 * here. `known-metrics.ts`, which the parser uses, is generated from this list.
 */
export const metrics: readonly Metric[] = [
  ...electionMetrics,
  ...operationMetrics,
  staleReads,
  freshReads,
  ...stalenessMetrics,
  lostUpdates,
  resurrectedKeys,
  discardedWritesMetric,
  ...deliveryMetrics,
  ...recoveryMetrics,
  ...serviceMetrics,
  ...streamMetrics,
  ...latencyBreakdownMetrics,
  ...sloMetrics,
  ...messageMetrics,
  skippedFaultsMetric,
];

const byName = new Map(metrics.map((metric) => [metric.name, metric]));

/** Returns the metric with the given name, or undefined if there is none. */
export function findMetric(name: string): Metric | undefined {
  return byName.get(name);
}
