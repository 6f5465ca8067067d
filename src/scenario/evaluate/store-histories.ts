/** Assigns the operations and keys of a run's history to the stores that clients call. */
import { valueAt, valuesOf } from "../../base/index.ts";
import type { Cluster, Node, NodeId } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import type { Scenario } from "../scenario.ts";
import { calledSystems, dataReplicasOf, storesData } from "../topology/stores.ts";
import { entrySystemsOf } from "../topology/reachability.ts";
import { clientGroupsOf } from "../topology/systems.ts";

type Nodes = Pick<Cluster, "nodes">;

/**
 * The unit that consistency is checked for: one set of data, and the operations that clients sent to it. Clients may
 * reach the data directly or through other systems, such as a service or a cache.
 */
export interface Store {
  /** The name of the system, or undefined if the run has only one. */
  readonly name: string | undefined;
  /** The names of the systems that clients call to reach this store. */
  readonly entrySystems: readonly (string | undefined)[];
  /** The consistency checks that apply to this store if the scenario lists no `checks`. */
  readonly defaultChecks: readonly string[];
  /** The kind of workload that the store's clients run. */
  readonly kind: string;
  /**
   * The nodes that hold the data. If clients call a database directly, these are its replicas. If clients call a
   * service or a cache, these are the replicas of the databases behind it.
   */
  readonly replicas: ReadonlySet<NodeId>;
  readonly operations: readonly Operation[];
  /**
   * Set if this store's history is too uncertain to confirm a consistency level, for example because only some updates
   * are forwarded to the store. A check that would pass is then reported as `unknown`, with this text as the reason. A
   * violation is still reported.
   */
  readonly whyUncertain?: string | undefined;
  /** Set if `operations` do not describe this store's data. Holds the reason. */
  readonly historyMismatch?: string | undefined;
}

interface VisibleData<S> {
  readonly systems: readonly S[];
  /** The nodes that store the data that the clients of `systems` see. */
  readonly data: ReadonlySet<Node>;
}

/**
 * Merges the entries of `all` that share a storage node. For example, a cache and the database behind it become one
 * entry, because clients of both see the database's data. A merged entry takes the position of its last member.
 */
export function mergeOverlapping<S>(all: readonly VisibleData<S>[]): readonly VisibleData<S>[] {
  const joined: (VisibleData<S> | undefined)[] = [];
  const indexes = new Map<Node, number>();
  for (const next of all) {
    const sharing = Array.from(new Set(Array.from(next.data).flatMap((node) => indexes.get(node) ?? [])));
    const parts = [...sharing.toSorted((a, b) => a - b).map((index) => joined[index]!), next];
    const data = new Set(parts.flatMap((part) => Array.from(part.data)));
    for (const index of sharing) joined[index] = undefined;
    for (const node of data) indexes.set(node, joined.length);
    joined.push({ systems: ([] as S[]).concat(...parts.map(({ systems }) => systems)), data });
  }
  return joined.filter((one) => one !== undefined);
}

/** Returns the client that invoked an operation. */
export function callerOf({ invokeEntry }: Operation, { history }: Pick<Cluster, "history">): NodeId {
  return valueAt(history, invokeEntry)!.node;
}

/**
 * Returns a function that qualifies a key with its system, so that the same key in two stores has two distinct names.
 */
export function keyNames(cluster: Nodes): (key: string, node: NodeId) => string {
  const called = Array.from(calledSystems(cluster));
  if (called.length < 2) return (key) => key;
  // Choose a prefix for each system, so that key `x` of the system `orders` becomes `orders/x`. Systems that expose the
  // same data, such as a cache and the database behind it, must share a prefix. Group such systems, and name each group
  // after its first member that clients call.
  const prefixes = new Map<string | undefined, string>();
  const visible = called.map((entrySystem) => ({
    systems: [entrySystem],
    data: new Set(dataReplicasOf(entrySystem, cluster)),
  }));
  for (const { systems, data } of mergeOverlapping(visible))
    for (const name of [...systems, ...Array.from(data, ({ spec }) => spec.group)])
      prefixes.set(name, systems[0]!);
  return (key, node) => {
    const { group, calls = group } = cluster.nodes[node]!.spec;
    return `${prefixes.get(calls) ?? calls}/${key}`;
  };
}

/** Returns a function that removes the system prefix from a key name. */
export function plainKeys(cluster: Nodes): (key: string) => string {
  return calledSystems(cluster).size < 2 ? (key) => key : (key) => key.slice(key.indexOf("/") + 1);
}

/**
 * Returns the systems that clients have sent an update to. If there were no updates, returns all systems that clients
 * are configured to call.
 */
export function updatedEntrySystems(cluster: Pick<Cluster, "nodes" | "history">): (string | undefined)[] {
  const entrySystems = entrySystemsOf(cluster);
  if (entrySystems.length < 2) return entrySystems;
  const updated = new Set<string | undefined>();
  for (const { f, node } of valuesOf(cluster.history))
    if (f !== "read") updated.add(cluster.nodes[node]!.spec.calls);
  return updated.size === 0 ? entrySystems : entrySystems.filter((entrySystem) => updated.has(entrySystem));
}

/** Returns a function that maps an operation to the system that it was sent to. */
export function entrySystemLookup(
  cluster: Pick<Cluster, "nodes" | "history">,
): (operation: Operation) => string | undefined {
  return (operation) => cluster.nodes[callerOf(operation, cluster)]!.spec.calls;
}

/** Returns a function that maps an operation to the workload kind of its client. */
export function workloadKinds(
  { document }: Pick<Scenario, "document">,
  cluster: Cluster,
): (operation: Operation) => string | undefined {
  const kinds = new Map(clientGroupsOf(document).map(({ name, kind }) => [name, kind]));
  return (operation) => kinds.get(cluster.nodes[callerOf(operation, cluster)]!.spec.group);
}

/**
 * Returns the clients of systems that store data, since only those systems can give contradictory responses. Returns
 * all clients if there is no such system.
 */
export function clientsOfStores(cluster: Nodes): ReadonlySet<NodeId> {
  const clients = cluster.nodes.filter(({ isReplica }) => !isReplica);
  const storeClients = clients.filter(
    ({ spec: { calls } }) => calls === undefined || storesData(dataReplicasOf(calls, cluster)),
  );
  return new Set((storeClients.length === 0 ? clients : storeClients).map(({ id }) => id));
}

/**
 * Returns the operations with each key prefixed by its system, as in `orders/x`, so that equal keys in different stores
 * stay distinct. The keys are unchanged if clients call only one system.
 */
export function withKeyNames(
  operations: readonly Operation[],
  cluster: Pick<Cluster, "nodes" | "history">,
): readonly Operation[] {
  if (operations.length === 0 || calledSystems(cluster).size < 2) return operations;
  const nameOf = keyNames(cluster);
  return operations.map((operation) =>
    operation.key === undefined
      ? operation
      : { ...operation, key: nameOf(operation.key, callerOf(operation, cluster)) },
  );
}
