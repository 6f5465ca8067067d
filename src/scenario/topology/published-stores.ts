import { addToGroup, groupBy } from "../../base/index.ts";
import type { Cluster, Node } from "../../runtime/index.ts";
import type { Store } from "../evaluate/store-histories.ts";
import { reachedByEveryWrite } from "./request-paths.ts";
import { reachableStores } from "./stores.ts";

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
 * Returns the sets of replicas that must converge. Stores that share clients, or that publish changes to each other,
 * form one set if they receive the same writes. Stores that receive different writes may differ by design, so each of
 * them forms its own set.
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
 * Returns a function that groups replicas by the writes that they must receive. The groups also include the replicas of
 * the stores that the given replicas publish to.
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
  const writesOf = (replica: Node): string =>
    partiallyWritten.has(replica) ? `only ${replica.spec.group}` : (receivedFrom.get(replica) ?? []).join();
  return (replicas) =>
    Array.from(groupBy(new Set([replicas, ...publishedTo(replicas, cluster)].flat()), writesOf).values());
}
