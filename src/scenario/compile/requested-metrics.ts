import type { TrackedLevel } from "../../runtime/index.ts";
import { callsIn } from "../claims/calls-in.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import { knownMetric, rangeOf, TRACKED_MEASURES } from "../metrics/metric-names.ts";
import type { Scenario } from "../scenario.ts";

/** The metrics that a scenario's result depends on: those that it reports, and those in its claims. */
export function metricsAskedFor({ metrics, claims }: Scenario): readonly MetricRequest[] {
  const calls = claims.flatMap(({ expression }) => callsIn(expression));
  return [...metrics, ...calls.flatMap(({ metric }) => (metric === undefined ? [] : [metric]))];
}

/** True when one of them is counted from the nodes' numbers over time. */
export function asksForSamples(scenario: Scenario): boolean {
  return metricsAskedFor(scenario).some(({ name }) => knownMetric(name)!.isSampled);
}

/** Returns `all` if a metric needs samples: it may be one of the clients, which are not sampled by default in front of a store. */
export function samplingOf(scenario: Scenario): "all" | undefined {
  return asksForSamples(scenario) ? "all" : undefined;
}

/** Returns the levels whose maximum or first-crossing time a metric asks for, each once. */
export function trackedLevelsOf(scenario: Scenario): readonly TrackedLevel[] {
  const levels = new Map<string, TrackedLevel>();
  for (const request of metricsAskedFor(scenario)) {
    const measure = TRACKED_MEASURES[request.name];
    if (measure === undefined) continue;
    const level = { measure, isAge: measure === "age", range: rangeOf(request) };
    levels.set(JSON.stringify(level), level);
  }
  return Array.from(levels.values());
}

/** Whether a metric or a claim depends on the recovery verdict. */
export function asksForRecovery(scenario: Scenario): boolean {
  return metricsAskedFor(scenario).some(({ name }) => knownMetric(name)!.readsRecovery);
}
