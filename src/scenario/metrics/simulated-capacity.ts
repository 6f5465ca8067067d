/** Measures in a run what `estimateCapacity` estimates. */
import { groupBy, sum } from "../../base/index.ts";
import type { Cluster, Node } from "../../runtime/index.ts";
import { CPU, type CapacityEstimate, type ResourceEstimate } from "../topology/capacity.ts";
import { MeasuredSystem } from "./recovery/diagnosis/load-window.ts";
import { resourceTotalsOf } from "./resource-metrics.ts";
import { measureAt } from "./sampled-metrics.ts";

/**
 * Adds the mean load and utilization from the start of a run until now. Pools and locks are measured only if the run
 * records calls.
 *
 * @param cluster - A run of the scenario that `estimate` was made for.
 * @param isDone - Whether the run has reached its end.
 */
export function withSimulatedValues(
  estimate: CapacityEstimate,
  cluster: Cluster,
  isDone: boolean,
): CapacityEstimate {
  const untilUs = isDone ? cluster.spec.untilUs : cluster.nowUs;
  if (untilUs === 0) return estimate;
  const systems = groupBy(
    cluster.nodes.filter(({ isReplica }) => isReplica),
    ({ spec }) => spec.group ?? "cluster",
  );
  const window = new MeasuredSystem(cluster).window(0, untilUs);

  const utilizationOf = (nodes: readonly Node[], row: ResourceEstimate): number | undefined => {
    const { resource = "", units = 1, demandUs = [0] } = row;
    const total = (counter: string): number => sum(nodes.map((node) => measureAt(node, counter, untilUs)));
    const meanOf = (gauge: string): number | undefined =>
      window?.has(nodes, gauge) === true ? window.mean(nodes, gauge) / units : undefined;
    switch (resource) {
      case CPU: {
        const usedUs = nodes.map(({ cpuUsedUs }) => cpuUsedUs);
        return (units === 1 ? Math.max(...usedUs) : sum(usedUs) / units) / untilUs;
      }
      case "concurrency":
        return total("busy-slot-time") / total("available-slot-time");
      case "cores":
        return total("busy-core-time") / total("available-core-time");
      case "maxInFlight":
        return total("in-flight-time") / (units * untilUs);
      case "rateLimit":
        return ((total("arrived") - total("throttled")) * demandUs[0]) / (units * untilUs);
      case "connections":
        return meanOf("in-flight");
      case "prefetch":
        return meanOf("in-flight-deliveries");
      default:
        // A stream counts the deliveries of all of its consumer groups together.
        if (resource.startsWith("partitions"))
          return estimate.resources.some(
            (one) => one.system === row.system && one !== row && one.resource !== CPU,
          )
            ? undefined
            : meanOf("active");
        return (
          resourceTotalsOf(cluster, untilUs, nodes).find(({ kind, name }) => `${kind} ${name}` === resource)
            ?.utilization ?? undefined
        );
    }
  };

  const resources = estimate.resources.map((row) => {
    const nodes = systems.get(row.system)!;
    const load = (sum(nodes.map(({ offered }) => offered)) * 1e6) / untilUs;
    const utilization = utilizationOf(nodes, row) ?? NaN;
    return { ...row, simulated: { load, ...(Number.isFinite(utilization) && { utilization }) } };
  });
  const bottleneck = estimate.bottleneck && resources[estimate.resources.indexOf(estimate.bottleneck)];
  return {
    ...estimate,
    resources,
    ...(bottleneck && { bottleneck }),
    simulated: { untilUs, isComplete: isDone },
  };
}
