/** Measures in a run what `estimateCapacity` estimates. */
import { sum, valuesOf } from "../../base/index.ts";
import type { Cluster, Node } from "../../runtime/index.ts";
import { CPU, type CapacityEstimate, type ResourceEstimate } from "../topology/capacity.ts";
import { resourceTotalsOf } from "./resource-metrics.ts";
import { measureAt } from "./sampled-metrics.ts";

/**
 * Adds the mean load and utilization from the start of a run until now. Pools, locks and deliveries are measured only if the run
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
  const systems = Map.groupBy(
    cluster.nodes.filter(({ isReplica }) => isReplica),
    ({ spec }) => spec.group ?? "cluster",
  );

  const utilizationOf = (nodes: readonly Node[], row: ResourceEstimate): number | undefined => {
    const { resource = "", units = 1, demandUs = [0] } = row;
    const total = (counter: string): number => sum(nodes.map((node) => measureAt(node, counter, untilUs)));
    // A run measures the time with any holder, which is not comparable with an estimate of the exclusive time.
    if (row.isShared) return undefined;
    if (resource === "prefetch" || resource.startsWith("partitions")) {
      const isShared = estimate.resources.some(
        (one) => one.system === row.system && one !== row && one.resource !== CPU,
      );
      const consumers = Array.from(cluster.recorder.calls?.edges.get(row.system)?.keys() ?? []);
      const isUnknown = isShared || consumers.some((name) => wasResized(systems.get(name) ?? [], cluster));
      return isUnknown ? undefined : deliveriesInFlight(cluster, row.system, untilUs) / units;
    }
    if (wasResized(nodes, cluster) && [CPU, "maxInFlight", "memory", "rateLimit"].includes(resource))
      return undefined;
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
      case "memory":
        return total("in-flight-time") / (units * untilUs);
      case "rateLimit":
        return ((total("arrived") - total("throttled")) * demandUs[0]) / (units * untilUs);
      default:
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

/** Returns whether a system has gained or lost a replica. The `units` of an estimate cover only the initial replicas. */
function wasResized(nodes: readonly Node[], { notes }: Cluster): boolean {
  const removed = new Set(
    valuesOf(notes).flatMap(({ kind, text, node }) =>
      kind === "replica" && (text === "gone" || text === "draining") ? node : [],
    ),
  );
  return nodes.some(({ id, spec: { slot }, offered }) =>
    slot?.isInitial === true ? removed.has(id) : slot !== undefined && offered > 0,
  );
}

/** Returns the mean number of a broker's deliveries in flight, by Little's law, or NaN if some of their durations are unknown. */
function deliveriesInFlight({ recorder }: Cluster, broker: string, untilUs: number): number {
  const edges = Array.from(recorder.calls?.edges.get(broker)?.values() ?? [], ([counts]) => counts!);
  const isKnown = edges.length > 0 && edges.every(({ errors }) => errors === 0);
  return isKnown ? sum(edges.map(({ latency }) => latency.sum)) / untilUs : NaN;
}
