/**
 * Merges client groups that the system treats identically, so that a recovery verdict does not depend on how clients
 * are grouped.
 */
import { addToGroup, valuesOf } from "../../../base/index.ts";
import type { Cluster, NodeId } from "../../../runtime/index.ts";
import { mergeSeries, type ClientGroupEvidence, type RequestSeries } from "../../../metrics/index.ts";

/**
 * Merges client groups that have the same workload and are subject to the same faults and link settings. Each merged
 * group is named after the member that comes first in the scenario.
 *
 * @param cluster - The run whose faults determine which groups are merged. The requests in `groups` may come from a
 *   rerun of the same scenario without the faults.
 */
export function poolGroups(cluster: Cluster, groups: readonly ClientGroupEvidence[]): ClientGroupEvidence[] {
  if (groups.length === 0) return [];
  const similar = findSimilarGroups(cluster);
  const pools = new Map<readonly string[], ClientGroupEvidence[]>();
  for (const group of groups) addToGroup(pools, similar.get(group.name) ?? [group.name], group);
  return Array.from(pools, ([names, members]) => (names.length > 1 ? toPool(names, members) : members[0]!));
}

/**
 * Maps each client group to the groups that have the same workload and are subject to the same faults and link
 * settings.
 */
function findSimilarGroups({ nodes, notes, spec }: Cluster): Map<string, readonly string[]> {
  const selections = [
    ...spec.network.overrides.flatMap(({ from, to }) => [from, to]),
    ...valuesOf(notes).flatMap(({ fault }) =>
      fault === undefined ? [] : [fault.nodes, ...(fault.groups ?? [])],
    ),
  ];
  const selectedBy = new Map<NodeId, number[]>();
  for (const [index, ids] of selections.entries())
    for (const id of ids) if (!nodes[id]!.isReplica) addToGroup(selectedBy, id, index);
  const traits = new Map<string, string[]>();
  for (const { id, spec: client } of nodes) {
    const { group, workloadId, clockOffsetUs, driftPpm, costUs } = client;
    if (group !== undefined && workloadId !== undefined)
      addToGroup(traits, group, [workloadId, clockOffsetUs, driftPpm, costUs, selectedBy.get(id)].join(" "));
  }
  const byTraits = new Map<string, string[]>();
  for (const [group, own] of traits) addToGroup(byTraits, Array.from(new Set(own)).sort().join(";"), group);
  return new Map(Array.from(byTraits.values()).flatMap((names) => names.map((name) => [name, names])));
}

function toPool(names: readonly string[], members: readonly ClientGroupEvidence[]): ClientGroupEvidence {
  const byOperation = new Map<string, RequestSeries[]>();
  for (const { operations } of members)
    for (const [operation, series] of operations) addToGroup(byOperation, operation, series);
  return {
    name: names[0]!,
    pool: { size: names.length, members },
    closedLoopClients: members.reduce((sum, one) => sum + one.closedLoopClients, 0),
    stoppedClients: members.reduce((sum, one) => sum + one.stoppedClients, 0),
    slowedClient: members.find((one) => one.slowedClient !== undefined)?.slowedClient,
    isSending: members.some((one) => one.isSending),
    hasTimeout: members.some((one) => one.hasTimeout),
    stoppedUs: members.reduce((lastUs, one) => Math.max(lastUs, one.stoppedUs), 0),
    operations: new Map(Array.from(byOperation, ([operation, parts]) => [operation, mergeSeries(parts)])),
  };
}
