import type { Scenario } from "../scenario.ts";
import type { System } from "../topology/systems.ts";
import { Topology } from "./topology.ts";

/**
 * Returns warnings about potentially misleading metrics. An experiment shows a warning if it applies to any of its
 * variants.
 */
export function metricWarningsOf(scenario: Scenario): string[] {
  if (!scenario.metrics.some(({ name }) => name === "utilization")) return [];
  const topology = new Topology(scenario);
  return topology.systems.flatMap((system) => ignoredCores(system, topology));
}

/**
 * Warns if `utilization` is reported for a service whose cores can saturate before its `concurrency` is reached. Claims
 * about `utilization` get this caveat from `Metric.note` instead.
 */
function ignoredCores(system: System, topology: Topology): string[] {
  const isReported = topology.scenario.metrics.some(
    ({ name, of }) => name === "utilization" && (of?.some((node) => system.replicas.includes(node)) ?? true),
  );
  if (!isReported) return [];
  const changed = topology.faults.flatMap((fault) =>
    "reconfigure" in fault && topology.ownersOf(fault.reconfigure).includes(system)
      ? (fault.to.concurrency ?? [])
      : [],
  );
  const options = topology.optionsOf(system) as readonly { concurrency?: number; cores?: number }[];
  if (options.every(({ concurrency = 0, cores = Infinity }) => cores >= Math.max(concurrency, ...changed)))
    return [];
  return [
    `The metric "utilization" counts slots, but "${system.name ?? "cluster"}" has fewer \`cores\` than \`concurrency\`, so its CPU can be saturated while slots are free. See "cpu-utilization".`,
  ];
}
