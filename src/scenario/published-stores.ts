import type { Cluster, Node } from "../cluster/index.ts";
import { allDataBehind, dataOf, reachedByEveryWrite, type Store } from "./stores.ts";

type Nodes = Pick<Cluster, "nodes">;

/** Returns the stores that `stores` publish their changes to, directly or through other systems. Each by its nodes. */
export function publishedTo(stores: readonly Node[], cluster: Nodes): (readonly Node[])[] {
  const groups = new Set(stores.map(({ spec }) => spec.group));
  const behind = Array.from(groups).flatMap((group) => allDataBehind(group, cluster).slice(1));
  return Array.from(new Map(behind.map((members) => [members[0]!, members] as const)).values());
}

/**
 * Returns the sets of replicas that must converge. A store behind an outbox joins its source if both receive the same writes.
 * Otherwise the two may differ by design, and its replicas are only compared with each other.
 *
 * @param writers - The systems that clients send writes to.
 */
export function replicaSetsOf(
  stores: readonly Store[],
  writers: readonly (string | undefined)[],
  cluster: Nodes,
): Omit<Store, "kind">[] {
  const called = new Set(stores.flatMap(({ replicas }) => Array.from(replicas)));
  const separate = new Map<Node, Omit<Store, "kind">>();
  const joined = stores.map((store) => {
    const isOwn = ({ id }: Node): boolean => store.replicas.has(id);
    const replicas = new Set(store.replicas);
    for (const members of publishedTo(cluster.nodes.filter(isOwn), cluster)) {
      const first = members[0]!;
      const ids = members.map(({ id }) => id);
      const isMirror = writers.every((front) =>
        dataOf(front, cluster).some(isOwn)
          ? reachedByEveryWrite(front, cluster).has(first)
          : !allDataBehind(front, cluster).some(([node]) => node === first || isOwn(node!)),
      );
      if (isMirror) for (const id of ids) replicas.add(id);
      else if (!called.has(first.id)) {
        const operations = [...(separate.get(first)?.operations ?? []), ...store.operations];
        separate.set(first, { name: first.spec.group, replicas: new Set(ids), operations });
      }
    }
    return { ...store, replicas };
  });
  return [...joined, ...separate.values()];
}
