import type { TrackedGauge } from "../../runtime/index.ts";
import { referencesIn } from "../expressions/expression.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import { knownMetric, rangeOf, TRACKED_MEASURES } from "../metrics/metric-names.ts";
import type { Scenario } from "../scenario.ts";

/** Returns the metrics that a scenario reports or uses in its claims. */
export function requestedMetrics({ metrics, claims }: Scenario): readonly MetricRequest[] {
  const calls = claims.flatMap(({ expression }) => referencesIn(expression));
  return [...metrics, ...calls.flatMap(({ metric }) => (metric === undefined ? [] : [metric]))];
}

/** Returns whether any requested metric is computed from the nodes' sampled time series. */
export function requiresSamples(scenario: Scenario): boolean {
  return requestedMetrics(scenario).some(({ name }) => knownMetric(name)!.isSampled);
}

/**
 * Returns `all` (sample every node) if any metric needs samples. The default is not enough, because the metric may be
 * about a data store's clients, which are not sampled by default.
 */
export function samplingOf(scenario: Scenario): "all" | undefined {
  return requiresSamples(scenario) ? "all" : undefined;
}

/** Returns the distinct gauges whose maximum or first-crossing time a metric requires. */
export function trackedGaugesOf(scenario: Scenario): readonly TrackedGauge[] {
  const gauges = new Map<string, TrackedGauge>();
  for (const request of requestedMetrics(scenario)) {
    const measure = TRACKED_MEASURES[request.name];
    if (measure === undefined) continue;
    const gauge = { measure, isAge: measure === "age", range: rangeOf(request) };
    gauges.set(JSON.stringify(gauge), gauge);
  }
  return Array.from(gauges.values());
}

/** Returns whether a metric or a claim depends on the recovery verdict. */
export function requiresRecovery(scenario: Scenario): boolean {
  return requestedMetrics(scenario).some(({ name }) => knownMetric(name)!.readsRecovery);
}
