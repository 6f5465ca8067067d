import { addToGroup } from "../../base/index.ts";
import type { Cluster, Node } from "../../runtime/index.ts";
import { callerOf, mergeOverlapping, type Store } from "../evaluate/store-histories.ts";
import { reachableStores, reachedByEveryWrite } from "./reachability.ts";
import { dataReplicasOf, historyMismatchOf } from "./stores.ts";
import type { Operation } from "../../history/index.ts";
import { workloadChecksOf } from "../evaluate/checks.ts";
import { groupsWithDefaultChecks } from "../evaluate/default-checks.ts";
import type { Scenario } from "../scenario.ts";
import { callersOf, clientGroupsOf, systemsOf } from "./systems.ts";

type Nodes = Pick<Cluster, "nodes">;
type ReplicaSet = Pick<Store, "name" | "replicas" | "operations">;

/**
 * Returns the nodes of each store that receives the changes published by `stores`, directly or through other systems.
 */
export function publishedTo(stores: readonly Node[], cluster: Nodes): (readonly Node[])[] {
  const groups = new Set(stores.map(({ spec }) => spec.group));
  const downstreamStores = Array.from(groups).flatMap((group) => reachableStores(group, cluster).slice(1));
  return Array.from(new Map(downstreamStores.map((members) => [members[0]!, members] as const)).values());
}

/**
 * Groups the replicas of the given stores into sets that must end up with the same data. A set can span several stores,
 * such as a database and a copy that it updates through an outbox. Replicas are in the same set only if they receive
 * the same writes, because they may otherwise differ by design.
 *
 * @param writers - The systems that clients send writes to.
 */
export function replicaSetsOf(
  stores: readonly Store[],
  writers: readonly (string | undefined)[],
  cluster: Nodes,
): ReplicaSet[] {
  const splitByWrites = replicaSplitter(writers, cluster);
  const sets = new Map<string, ReplicaSet>();
  for (const store of stores) {
    const own = Array.from(store.replicas, (id) => cluster.nodes[id]!);
    for (const members of splitByWrites(own)) {
      const replicas = new Set(members.map(({ id }) => id));
      const systems = [...new Set(members.map(({ spec }) => spec.group))];
      const key = Array.from(replicas)
        .sort((one, other) => one - other)
        .join();
      const known = sets.get(key);
      sets.set(key, {
        name: own.every(({ id }) => replicas.has(id)) ? store.name : (known?.name ?? systems.join(" and ")),
        replicas,
        operations: known?.operations.concat(store.operations) ?? store.operations,
      });
    }
  }
  return Array.from(sets.values());
}

/**
 * Returns a function that takes a store's replicas and splits them into sets that should end up with the same data,
 * because they receive the same writes. The function first adds the replicas of any downstream store that receives this
 * store's changes, for example through an outbox.
 *
 * @param writers - The names of the systems that clients send writes to. The calls from these systems determine which
 *   replicas receive which writes.
 */
export function replicaSplitter(
  writers: readonly (string | undefined)[],
  cluster: Nodes,
): (replicas: readonly Node[]) => Node[][] {
  const receivedFrom = new Map<Node, number[]>();
  const partiallyWritten = new Set<Node>();
  Array.from(new Set(writers)).forEach((entrySystem, index) => {
    const reached = reachedByEveryWrite(entrySystem, cluster);
    for (const node of reached) addToGroup(receivedFrom, node, index);
    for (const node of reachableStores(entrySystem, cluster).flat())
      if (!reached.has(node)) partiallyWritten.add(node);
  });
  // Endpoints can write different data to each store, even if every request reaches all of them.
  const mismatched = cluster.nodes.filter(({ spec }) => spec.historyMismatch !== undefined);
  for (const entrySystem of new Set(mismatched.map(({ spec }) => spec.calls)))
    for (const node of reachableStores(entrySystem, cluster).flat()) partiallyWritten.add(node);
  const writesOf = (replica: Node): string =>
    partiallyWritten.has(replica) ? `only ${replica.spec.group}` : (receivedFrom.get(replica) ?? []).join();
  return (replicas) =>
    Array.from(Map.groupBy(new Set([replicas, ...publishedTo(replicas, cluster)].flat()), writesOf).values());
}

// This module groups replicas and client operations by data store, as input to the correctness checks, such as
// convergence. It is separate from `store-histories.ts` so that the web app can load it on demand.

/** Returns the stores that clients call. Systems that expose the same data are merged into one store. */
export function storesOf(
  { document }: Pick<Scenario, "document">,
  cluster: Cluster,
  operations: readonly Operation[],
): readonly Store[] {
  const groups = clientGroupsOf(document);
  if (groups.length === 0) return [];
  const all = systemsOf(document);
  const checked = new Set(groupsWithDefaultChecks(all, groups));
  const called = all.filter((system) => callersOf(system, groups).length > 0);
  const joined = mergeOverlapping(
    called.map((system) => ({ systems: [system], data: new Set(dataReplicasOf(system.name, cluster)) })),
  );
  const operationsByClient = new Map<string, Operation[]>();
  const stores = joined.map(({ systems, data }) => {
    const callers = systems.flatMap((system) => callersOf(system, groups));
    const own: Operation[] = [];
    for (const client of callers.flatMap((group) => group.clients)) operationsByClient.set(client, own);
    return {
      name: systems[0]!.name === undefined ? undefined : systems.map(({ name }) => name).join(" and "),
      entrySystems: systems.map(({ name }) => name),
      defaultChecks: callers.flatMap((group) =>
        checked.has(group) ? workloadChecksOf(group.kind).defaultChecks : [],
      ),
      kind: callers[0]!.kind,
      historyMismatch: historyMismatchOf(cluster, ({ spec }) =>
        systems.some(({ name }) => name === spec.calls),
      ),
      replicas: new Set(Array.from(data, ({ id }) => id)),
      operations: joined.length === 1 ? operations : own,
    };
  });
  if (stores.length > 1)
    for (const operation of operations)
      operationsByClient.get(cluster.nameOf(callerOf(operation, cluster)))?.push(operation);
  return stores;
}
