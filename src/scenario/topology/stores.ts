import { reachable } from "../../base/index.ts";
import type { Cluster, Node, SystemCall } from "../../runtime/index.ts";
import { programs } from "../programs.ts";

export type Nodes = Pick<Cluster, "nodes">;

/** Returns the names of the systems that clients call. The set is empty in a single-system run. */
export function calledSystems({ nodes }: Nodes): ReadonlySet<string> {
  return new Set(nodes.flatMap(({ spec }) => spec.calls ?? []));
}

/** Returns the replicas that store the data visible to clients. */
export function calledReplicas(cluster: Nodes): readonly Node[] {
  const called = calledSystems(cluster);
  if (called.size === 0) return dataReplicasOf(undefined, cluster);
  const found = new Set(Array.from(called).flatMap((group) => dataReplicasOf(group, cluster)));
  return cluster.nodes.filter((node) => found.has(node));
}

/**
 * Returns the replicas that hold a system's data: its own replicas if it is a store, otherwise the replicas of the
 * nearest downstream stores. If it reaches no store, returns its own replicas.
 */
export function dataReplicasOf(group: string | undefined, { nodes }: Nodes): readonly Node[] {
  const own = membersOf(group, nodes);
  if (storesData(own)) return own;
  const downstream = downstreamSystems(group, nodes, storesData).filter(storesData).flat();
  return downstream.length === 0 ? own : downstream;
}

/**
 * If a selected client's history does not describe the stored data, returns the reason (see `findHistoryMismatches`).
 * Such a history cannot be used to check the data.
 */
export function historyMismatchOf(
  { nodes }: Nodes,
  isSelected: (client: Node) => boolean = () => true,
): string | undefined {
  return nodes.find((node) => node.spec.historyMismatch !== undefined && isSelected(node))?.spec
    .historyMismatch;
}

export function storesData(members: readonly Node[]): boolean {
  return members[0]?.program.store?.contents !== undefined;
}

/**
 * A cache that maps a run's list of nodes to its replicas grouped by system name, so that a query about one system does
 * not scan all nodes.
 */
const replicasBySystem = new WeakMap<readonly Node[], ReadonlyMap<string | undefined, readonly Node[]>>();

/** Returns the replicas of a system, or of all systems if `group` is undefined. */
export function membersOf(group: string | undefined, nodes: readonly Node[]): readonly Node[] {
  if (group === undefined) return nodes.filter(({ isReplica }) => isReplica);
  if (!replicasBySystem.has(nodes))
    replicasBySystem.set(
      nodes,
      Map.groupBy(membersOf(undefined, nodes), ({ spec }) => spec.group),
    );
  return replicasBySystem.get(nodes)!.get(group) ?? [];
}

/** Returns the replicas of each system that `group` calls, nearest first. The search does not continue past a system that matches `isEnd`. */
export function downstreamSystems(
  group: string | undefined,
  nodes: readonly Node[],
  isEnd: (members: readonly Node[]) => boolean,
  follows: (call: SystemCall) => boolean = () => true,
): readonly (readonly Node[])[] {
  const found = reachable([group], (name) => {
    const members = membersOf(name, nodes);
    if (members[0] === undefined || (name !== group && isEnd(members))) return [];
    return callsOf(members[0])
      .filter(follows)
      .map(({ system }) => system);
  });
  found.delete(group);
  return Array.from(found, (name) => membersOf(name, nodes));
}

/** Returns the calls that a replica makes to other systems. */
export function callsOf({ spec: { program, options } }: Node): readonly SystemCall[] {
  const entry = Object.hasOwn(programs, program.name) ? programs[program.name] : undefined;
  return entry?.calls(options) ?? [];
}

/** Returns whether a resharding has moved keys to or from the store of a node. */
export function isResharded(node: Node): boolean {
  return storesData([node]) && node.inUse?.some(({ fromUs, toUs }) => fromUs > 0 || toUs < Infinity) === true;
}

/**
 * Returns a function that names the system that has a key now, among the shards to which a node belongs. The result is
 * undefined while the key is moving. For a node that is not part of a shard, it is the node's own system.
 */
export function shardLookup(cluster: Cluster): (node: Node, key: string) => string | undefined {
  let restarted: Cluster | undefined;
  const known = new Map<string, Map<string, string | undefined>>();
  return ({ spec: { shard, group } }, key) => {
    if (shard === undefined) return group;
    const shards = known.get(shard.of) ?? known.set(shard.of, new Map()).get(shard.of)!;
    if (!shards.has(key)) {
      const { id, program, state } = membersOf(shard.of, cluster.nodes)[0]!;
      const router = state ?? (restarted ??= cluster.withAllRestarted()).nodes[id]!.state;
      shards.set(key, program.sharding!.shardOf(router, key));
    }
    return shards.get(key);
  };
}

/** Returns the name of a node's system. All shards of a system have the same one. */
export function unshardedNameOf({ spec }: Node): string {
  return spec.shard?.of ?? spec.group!;
}
