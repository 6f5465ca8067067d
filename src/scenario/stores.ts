import { valueAt } from "../base/index.ts";
import type { Cluster, Node, NodeId, SystemCall } from "../cluster/index.ts";
import type { Operation } from "../history/index.ts";
import { programs } from "./programs.ts";
import { callersOf, clientGroupsOf, systemsOf } from "./systems.ts";
import type { Scenario } from "./scenario.ts";

/** A system and what its clients asked of it: consistency is a property of one such system. */
export interface Store {
  /** Its name; undefined where a run has one system. */
  readonly name: string | undefined;
  /** The kind of its clients' workload. */
  readonly kind: string;
  /** The nodes that keep the data which its clients see: its own, or those of the systems that it calls. */
  readonly replicas: ReadonlySet<NodeId>;
  readonly operations: readonly Operation[];
  /** Why these operations can prove a violation, but not its absence. */
  readonly doubt?: string | undefined;
}

type Nodes = Pick<Cluster, "nodes">;

/** The systems that clients call; those that show the same data are one. */
export function storesOf(
  { document }: Pick<Scenario, "document">,
  cluster: Cluster,
  operations: readonly Operation[],
): readonly Store[] {
  const groups = clientGroupsOf(document);
  if (groups.length === 0) return [];
  const called = systemsOf(document).filter((system) => callersOf(system, groups).length > 0);
  const joined = joinSharing(
    called.map((system) => ({ systems: [system], data: new Set(dataOf(system.name, cluster)) })),
  );
  const operationsByClient = new Map<string, Operation[]>();
  const stores = joined.map(({ systems, data }) => {
    const callers = systems.flatMap((system) => callersOf(system, groups));
    const own: Operation[] = [];
    for (const client of callers.flatMap((group) => group.clients)) operationsByClient.set(client, own);
    return {
      name: systems[0]!.name === undefined ? undefined : systems.map(({ name }) => name).join(" and "),
      kind: callers[0]!.kind,
      replicas: new Set(Array.from(data, ({ id }) => id)),
      operations: joined.length === 1 ? operations : own,
    };
  });
  if (stores.length > 1)
    for (const operation of operations)
      operationsByClient.get(cluster.nameOf(callerOf(operation, cluster)))?.push(operation);
  return stores;
}

interface Shown<S> {
  readonly systems: readonly S[];
  /** The nodes that keep what clients see. */
  readonly data: ReadonlySet<Node>;
}

function joinSharing<S>(all: readonly Shown<S>[]): readonly Shown<S>[] {
  return all.reduce<readonly Shown<S>[]>((joined, next) => {
    const sharing = joined.filter(({ data }) => Array.from(data).some((node) => next.data.has(node)));
    const one = {
      systems: [...sharing, next].flatMap(({ systems }) => systems),
      data: new Set([...sharing, next].flatMap(({ data }) => Array.from(data))),
    };
    return [...joined.filter((other) => !sharing.includes(other)), one];
  }, []);
}

function callerOf({ invokeEntry }: Operation, { history }: Pick<Cluster, "history">): NodeId {
  return valueAt(history, invokeEntry)!.node;
}

/** The systems that clients of a run call, by name; none where it has one system. */
function calledSystems({ nodes }: Nodes): ReadonlySet<string> {
  return new Set(nodes.flatMap(({ spec }) => spec.calls ?? []));
}

/** The replicas that keep the data which clients see. */
export function calledReplicas(cluster: Nodes): Node[] {
  const called = calledSystems(cluster);
  if (called.size === 0) return dataOf(undefined, cluster);
  const found = new Set(Array.from(called).flatMap((group) => dataOf(group, cluster)));
  return cluster.nodes.filter((node) => found.has(node));
}

/** The replicas of a system where it keeps data; otherwise those of the nearest systems behind it that do, if there are any. */
export function dataOf(group: string | undefined, { nodes }: Nodes): Node[] {
  const own = membersOf(group, nodes);
  if (keepsData(own)) return own;
  const behind = systemsBehind(group, nodes, keepsData).filter(keepsData).flat();
  return behind.length === 0 ? own : behind;
}

/** The systems that keep data, of those that a system calls itself or through others, and itself. Each by its nodes. */
export function allDataBehind(group: string | undefined, { nodes }: Nodes): readonly (readonly Node[])[] {
  return [membersOf(group, nodes), ...systemsBehind(group, nodes, () => false)].filter(keepsData);
}

/** Returns true if `share` or `only` lets a write of some of the clients bypass every store, so that a missing write is not a lost one. */
export function hasUnstoredWrites({ nodes }: Nodes, clients?: ReadonlySet<NodeId>): boolean {
  const fronts = calledSystems({ nodes: nodes.filter(({ id }) => clients?.has(id) !== false) });
  return Array.from(fronts).some(
    (front) =>
      systemsBehind(front, nodes, keepsData).some(keepsData) &&
      !Array.from(reachedByEveryWrite(front, { nodes })).some((node) => keepsData([node])),
  );
}

/** Returns the systems that clients call and from which requests can reach `system`. */
export function frontsReaching(system: string, cluster: Nodes): string[] {
  return Array.from(calledSystems(cluster)).filter(
    (front) =>
      front === system ||
      systemsBehind(front, cluster.nodes, () => false).some(([first]) => first?.spec.group === system),
  );
}

/** Returns the replicas of the systems that every write to a system is passed on to, including its own. */
export function reachedByEveryWrite(group: string | undefined, { nodes }: Nodes): ReadonlySet<Node> {
  const isMandatory = ({ only, share = 1 }: SystemCall): boolean => only !== "reads" && share === 1;
  return new Set([membersOf(group, nodes), ...systemsBehind(group, nodes, () => false, isMandatory)].flat());
}

/** Returns the systems that clients call; undefined stands for the only system of a run. */
export function frontsIn({ nodes }: Nodes): (string | undefined)[] {
  return Array.from(new Set(nodes.flatMap(({ isReplica, spec }) => (isReplica ? [] : [spec.calls]))));
}

/** Returns true if clients reach only services, balancers, caches, queues and streams, and no store. */
export function hasNoStore(cluster: Nodes): boolean {
  const called = calledReplicas(cluster);
  return called.length > 0 && called.every(({ program }) => programs[program.name]?.isFlat === true);
}

function keepsData(members: readonly Node[]): boolean {
  return members[0]?.program.contents !== undefined;
}

function membersOf(group: string | undefined, nodes: readonly Node[]): Node[] {
  return nodes.filter(({ isReplica, spec }) => isReplica && (group === undefined || spec.group === group));
}

/** Each once, the nearest first; no further than those at which it ends. */
function systemsBehind(
  group: string | undefined,
  nodes: readonly Node[],
  isEnd: (members: readonly Node[]) => boolean,
  follows: (call: SystemCall) => boolean = () => true,
): readonly (readonly Node[])[] {
  const replicas = new Map<string | undefined, Node[]>();
  for (const node of membersOf(undefined, nodes)) {
    if (!replicas.has(node.spec.group)) replicas.set(node.spec.group, []);
    replicas.get(node.spec.group)!.push(node);
  }
  const found = new Map<string | undefined, readonly Node[]>([[group, membersOf(group, nodes)]]);
  for (const [name, members] of found) {
    if (members[0] === undefined || (name !== group && isEnd(members))) continue;
    for (const { system } of callsOf(members[0]).filter(follows))
      if (!found.has(system)) found.set(system, replicas.get(system) ?? []);
  }
  found.delete(group);
  return Array.from(found.values());
}

/** Returns the calls that a replica makes to other systems. */
export function callsOf({ spec: { program, options } }: Node): readonly SystemCall[] {
  const entry = Object.hasOwn(programs, program.name) ? programs[program.name] : undefined;
  return entry?.calls(options) ?? [];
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

/** The other way round: a key as the store knows it, by its name among all systems. */
export function plainKeys(cluster: Nodes): (key: string) => string {
  return calledSystems(cluster).size < 2 ? (key) => key : (key) => key.slice(key.indexOf("/") + 1);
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
