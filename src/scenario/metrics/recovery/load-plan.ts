/**
 * Reads the configured load of clients. The web app loads this module at startup, so it must not import the recovery
 * analysis code.
 */
import { countClients, isRandom, resolveNodes, type Cluster, type Node } from "../../../runtime/index.ts";
import { withWarmUp, type ClientLoadPlan } from "../../../metrics/index.ts";
import type { ClientOptions } from "../../../workloads/index.ts";

export function loadOf({ isReplica, spec }: Node): ClientOptions["load"] {
  return isReplica ? undefined : (spec.options as ClientOptions | undefined)?.load;
}

const plansBySpec = new WeakMap<Cluster["spec"], readonly ClientLoadPlan[]>();

/**
 * Returns the planned request rate of each node, indexed by node ID. If a scenario ramps up its initial load with
 * `load` faults instead of a `rate` curve, the plan includes that ramp.
 */
export function loadPlansOf(cluster: Cluster): readonly ClientLoadPlan[] {
  const known = plansBySpec.get(cluster.spec);
  if (known !== undefined) return known;
  const plans = cluster.nodes.map(loadPlanOf);
  for (const { atUs, fault } of cluster.spec.faults.toSorted((a, b) => a.atUs - b.atUs)) {
    if (fault.do !== "load" || fault.forUs !== undefined) continue;
    // Skip faults that choose their nodes at random. Choosing the nodes here would advance the run's random number
    // generator and change the simulation.
    if (fault.nodes.some(isRandom)) continue;
    const clients = resolveNodes(cluster, fault.nodes).filter(
      ({ program }) => program.client?.onLoad !== undefined,
    );
    const perUs = fault.perUs / countClients(clients);
    for (const { id, spec } of clients)
      plans[id] = withWarmUp(plans[id]!, atUs, fault.rampUs, perUs * (spec.users ?? 1));
  }
  plansBySpec.set(cluster.spec, plans);
  return plans;
}

function loadPlanOf(node: Node): ClientLoadPlan {
  const { fromUs = 0, untilUs, rate, mix } = loadOf(node) ?? {};
  // Leave the request rate unknown if the workload has `update` operations, or generates its operations itself instead
  // of drawing them from a `mix`. One such operation may consist of several requests.
  return {
    calls: node.spec.calls,
    priorRate: (node.spec.options as ClientOptions | undefined)?.priorRate,
    fromUs,
    untilUs,
    rate: mix === undefined || (mix["update"] ?? 0) > 0 ? undefined : rate,
  };
}
