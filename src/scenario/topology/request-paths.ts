/** Finds the systems that requests, and writes in particular, can reach through the call graph of a run. */
import type { Node, NodeId, SystemCall } from "../../runtime/index.ts";
import { calledSystems, storesData, membersOf, downstreamSystems, type Nodes } from "./stores.ts";

/** Returns the names of the stores that a write to a system can reach, including the system itself. */
export function writtenStores(group: string | undefined, { nodes }: Nodes): (string | undefined)[] {
  const downstream = downstreamSystems(
    group,
    nodes,
    () => false,
    ({ only }) => only !== "reads",
  );
  return [membersOf(group, nodes), ...downstream].filter(storesData).map(([first]) => first!.spec.group);
}

/**
 * Returns whether a client's write can bypass every store, because a call on its path has a `probability` below 1 or is
 * limited to reads (`only: reads`). In that case, a write that is missing from the stores is not necessarily lost.
 */
export function hasUnstoredWrites({ nodes }: Nodes, clients?: ReadonlySet<NodeId>): boolean {
  const entrySystems = calledSystems({ nodes: nodes.filter(({ id }) => clients?.has(id) !== false) });
  return Array.from(entrySystems).some(
    (entrySystem) =>
      downstreamSystems(entrySystem, nodes, storesData).some(storesData) &&
      !Array.from(reachedByEveryWrite(entrySystem, { nodes })).some((node) => storesData([node])),
  );
}

/** Returns the systems that clients call and from which requests can reach `system`. */
export function entrySystemsReaching(system: string, cluster: Nodes): string[] {
  return Array.from(calledSystems(cluster)).filter((entrySystem) => canReach(entrySystem, system, cluster));
}

/** Returns whether requests to the system `from` can reach `to`. A system reaches itself. */
export function canReach(from: string, to: string, { nodes }: Nodes): boolean {
  return (
    from === to || downstreamSystems(from, nodes, () => false).some(([first]) => first?.spec.group === to)
  );
}

/** Returns the replicas of a system and of all systems that receive every write to it. */
export function reachedByEveryWrite(group: string | undefined, { nodes }: Nodes): ReadonlySet<Node> {
  const isMandatory = ({ only, probability = 1 }: SystemCall): boolean =>
    only !== "reads" && probability === 1;
  return new Set(
    [membersOf(group, nodes), ...downstreamSystems(group, nodes, () => false, isMandatory)].flat(),
  );
}
