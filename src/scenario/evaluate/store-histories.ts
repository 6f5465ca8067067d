/** Assigns the operations and keys of a run's history to the stores that clients call. */
import { valueAt, valuesOf } from "../../base/index.ts";
import type { Cluster, Node, NodeId } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import type { Scenario } from "../scenario.ts";
import { calledSystems, dataOf, frontsIn, keepsData } from "../topology/stores.ts";
import { clientGroupsOf } from "../topology/systems.ts";

type Nodes = Pick<Cluster, "nodes">;

/** A system and what its clients asked of it: consistency is a property of one such system. */
export interface Store {
  /** Its name; undefined where a run has one system. */
  readonly name: string | undefined;
  /** The names of the systems that its clients call. */
  readonly fronts: readonly (string | undefined)[];
  /** The consistency checks that apply to it if the scenario lists no `checks`. */
  readonly defaultChecks: readonly string[];
  /** The kind of its clients' workload. */
  readonly kind: string;
  /** The nodes that keep the data which its clients see: its own, or those of the systems that it calls. */
  readonly replicas: ReadonlySet<NodeId>;
  readonly operations: readonly Operation[];
  /** Why these operations can prove a violation, but not its absence. */
  readonly doubt?: string | undefined;
}

interface Shown<S> {
  readonly systems: readonly S[];
  /** The nodes that keep what clients see. */
  readonly data: ReadonlySet<Node>;
}

/** Merges the entries that have a node in common. The results are ordered by their last entry. */
export function joinSharing<S>(all: readonly Shown<S>[]): readonly Shown<S>[] {
  const joined: (Shown<S> | undefined)[] = [];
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

/** A key's name among all systems that clients call: the same key of two stores is two keys. */
export function keyNames(cluster: Nodes): (key: string, node: NodeId) => string {
  const called = Array.from(calledSystems(cluster));
  if (called.length < 2) return (key) => key;
  // A store has the name of a system through which clients reach it. Systems that show the same data share one name.
  const prefixes = new Map<string | undefined, string>();
  const shown = called.map((front) => ({ systems: [front], data: new Set(dataOf(front, cluster)) }));
  for (const { systems, data } of joinSharing(shown))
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

/** Returns the systems that clients have sent an update to, or all that they call if there is none. */
export function updatedFronts(cluster: Pick<Cluster, "nodes" | "history">): (string | undefined)[] {
  const fronts = frontsIn(cluster);
  if (fronts.length < 2) return fronts;
  const updated = new Set<string | undefined>();
  for (const { f, node } of valuesOf(cluster.history))
    if (f !== "read") updated.add(cluster.nodes[node]!.spec.calls);
  return updated.size === 0 ? fronts : fronts.filter((front) => updated.has(front));
}

/** Returns a function that gives the system that an operation was sent to. */
export function frontsOf(
  cluster: Pick<Cluster, "nodes" | "history">,
): (operation: Operation) => string | undefined {
  return (operation) => cluster.nodes[callerOf(operation, cluster)]!.spec.calls;
}

/** Returns a function that gives the kind of workload of the client that issued an operation. */
export function workloadKinds(
  { document }: Pick<Scenario, "document">,
  cluster: Cluster,
): (operation: Operation) => string | undefined {
  const kinds = new Map(clientGroupsOf(document).map(({ name, kind }) => [name, kind]));
  return (operation) => kinds.get(cluster.nodes[callerOf(operation, cluster)]!.spec.group);
}

/** Clients whose answers can contradict each other: those of systems that keep data. All clients where no system does. */
export function clientsOfStores(cluster: Nodes): ReadonlySet<NodeId> {
  const clients = cluster.nodes.filter(({ isReplica }) => !isReplica);
  const asking = clients.filter(
    ({ spec: { calls } }) => calls === undefined || keepsData(dataOf(calls, cluster)),
  );
  return new Set((asking.length === 0 ? clients : asking).map(({ id }) => id));
}

/** Operations with the names that their keys have among all systems. */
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
