import { callMetrics } from "./call-metrics.ts";
import { clockMetrics } from "./clock-metrics.ts";
import { costMetrics } from "./cost-metrics.ts";
import { deliveryMetrics } from "./stores/delivery-metrics.ts";
import { disasterMetrics } from "./stores/disaster-metrics.ts";
import { discardedWritesMetric } from "./stores/discarded-writes.ts";
import { unknownIfMismatched } from "./stores/down-stores.ts";
import { electionMetrics } from "./stores/election-metrics.ts";
import { inDoubtMetric } from "./stores/in-doubt.ts";
import { latencyBreakdownMetrics, operationMetrics } from "./operation-metrics.ts";
import { lostIncrements } from "./stores/lost-increments.ts";
import { lostUpdates } from "./stores/lost-updates.ts";
import { messageMetrics } from "./message-metrics.ts";
import type { Metric } from "./metric.ts";
import { replicaMetrics } from "./replica-metrics.ts";
import { resourceMetrics } from "./resource-metrics.ts";
import { skippedFaultsMetric } from "./skipped-faults.ts";
import { sloMetrics } from "./slo-metrics.ts";
import { recoveryMetrics } from "./recovery/recovery.ts";
import { freshReads, resurrectedKeys, stalenessMetrics, staleReads } from "./stores/staleness-metrics.ts";
import { sampledMetrics, toMetric } from "./sampled-metrics.ts";
import { programMetrics } from "./metric-names.ts";
import { messagesLost } from "./lost-messages.ts";

/** The metrics that compare the clients' history with the stored data. */
const dataMetrics: readonly Metric[] = [
  staleReads,
  freshReads,
  ...stalenessMetrics,
  lostUpdates,
  resurrectedKeys,
  discardedWritesMetric,
  ...deliveryMetrics,
  ...disasterMetrics,
];

/**
 * The metrics that apply to every scenario, or to every program with a capability such as leader election. A metric of
 * one program belongs in its `ProgramEntry.metrics`. `known-metrics.ts` is generated from both.
 */
export const commonMetrics: readonly Metric[] = [
  ...electionMetrics,
  inDoubtMetric,
  ...clockMetrics,
  ...operationMetrics,
  ...dataMetrics.map(unknownIfMismatched),
  lostIncrements,
  ...recoveryMetrics,
  ...sampledMetrics,
  messagesLost(),
  ...latencyBreakdownMetrics,
  ...callMetrics,
  ...resourceMetrics,
  ...replicaMetrics,
  ...sloMetrics,
  ...costMetrics,
  ...messageMetrics,
  skippedFaultsMetric,
];

const byName = new Map(commonMetrics.map((metric) => [metric.name, metric]));

/** Returns the common metrics, followed by those of the loaded programs. */
export function allMetrics(): readonly Metric[] {
  return [...commonMetrics, ...Array.from(programMetrics().values(), toMetric)];
}

/** Returns the metric with the given name, or undefined if there is none. */
export function findMetric(name: string): Metric | undefined {
  const declared = programMetrics().get(name);
  return declared === undefined ? byName.get(name) : toMetric(declared);
}
