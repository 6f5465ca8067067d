/** Finds the systems and stores that requests can reach. */
import { allFaultsOf } from "../compile/fault-plan.ts";
import { reachable } from "../../base/index.ts";
import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import { clientGroupsOf, controllerOf, systemsOf, type ClientGroup, type System } from "./systems.ts";
import { isAlwaysCalled, type Node, type NodeId, type SystemCall } from "../../runtime/index.ts";
import {
  calledReplicas,
  calledSystems,
  downstreamSystems,
  membersOf,
  storesData,
  type Nodes,
} from "./stores.ts";
import { type Name, type Call, callsBetween } from "./call-graph.ts";
import { programs } from "../programs.ts";

/**
 * Returns the systems that requests can reach, including discovery systems, and those that make or receive background
 * calls. If no client sends requests, the scenario is about its protocols, so all systems count.
 */
export function systemsInUse(document: ScenarioDocument): readonly System[] {
  const entries = clientGroupsOf(document)
    .filter((group) => maySend(group, document))
    .flatMap(({ name, calls, discovery }) => [name, calls, discovery ?? calls]);
  const sources = backgroundCallers(document).map(({ name }) => name);
  const reached = reachableVia(callsBetween(document))([...entries, ...sources]);
  return systemsOf(document).filter(({ name }) => entries.length === 0 || reached.has(name));
}

/**
 * Returns the names of all client groups and rules, the systems that requests can reach, and their controllers. The
 * unnamed system and client group of a scenario's `cluster` and `workload` sections are represented by the empty string.
 */
export function namesInUse(document: ScenarioDocument): ReadonlySet<string> {
  return new Set([
    ...clientGroupsOf(document).map(({ name = "" }) => name),
    ...Object.keys(document.controllers ?? {}),
    ...systemsInUse(document).flatMap(({ name = "", settings }) =>
      settings.replicaSet === undefined ? name : [name, controllerOf(name)],
    ),
  ]);
}

function maySend({ workload }: ClientGroup, document: ScenarioDocument): boolean {
  const { rate, script = [] } = workload as { rate?: unknown; script?: readonly unknown[] };
  return (
    rate !== 0 ||
    script.length > 0 ||
    allFaultsOf(document).some(({ fault }) => "load" in fault || "operation" in fault)
  );
}

/**
 * Returns a function that takes the names of some systems or client groups, and returns those names plus the names of
 * everything connected to them by calls in either direction.
 */
export function connectedVia(calls: readonly Call[]): (names: readonly Name[]) => ReadonlySet<Name> {
  return reachableVia([...calls, ...calls.map(({ from, to }) => ({ from: to, to: from }))]);
}

function reachableVia(calls: readonly Call[]): (names: readonly Name[]) => ReadonlySet<Name> {
  const outgoing = Map.groupBy(calls, ({ from }) => from);
  return (names) => reachable(names, (name) => outgoing.get(name)?.map(({ to }) => to) ?? []);
}

// The functions below find the systems that a client's reads or writes can reach. Unlike those above, they take the
// nodes of a running simulation instead of the scenario document.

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
      !Array.from(reachedByEveryWrite(entrySystem, { nodes }, true)).some((node) => storesData([node])),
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

/**
 * Returns the replicas that every write sent to the system `group` reaches. These are the system's own replicas, plus
 * those of the downstream systems that writes are always forwarded to.
 *
 * @param includesShards - Whether to include shards, each of which gets every write of its own keys.
 */
export function reachedByEveryWrite(
  group: string | undefined,
  { nodes }: Nodes,
  includesShards = false,
): ReadonlySet<Node> {
  const isMandatory = (call: SystemCall): boolean =>
    (includesShards && call.isShard === true) || (call.only !== "reads" && isAlwaysCalled(call));
  return new Set(
    [membersOf(group, nodes), ...downstreamSystems(group, nodes, () => false, isMandatory)].flat(),
  );
}

/** Returns the names of the stores that writes reach only through a call whose failure is tolerated. */
export function optionallyWrittenStores(cluster: Nodes): string[] {
  const isFollowed = (call: SystemCall): boolean =>
    call.only !== "reads" &&
    call.use !== "lease" &&
    (isAlwaysCalled(call) || call.isOptional === true || call.isShard === true);
  const names = entrySystemsOf(cluster).flatMap((entrySystem) => {
    const reached = reachedByEveryWrite(entrySystem, cluster, true);
    return downstreamSystems(entrySystem, cluster.nodes, () => false, isFollowed)
      .filter((members) => storesData(members) && !reached.has(members[0]!))
      .map(([first]) => first!.spec.group!);
  });
  return Array.from(new Set(names));
}

/** Returns the replicas of each store that a system reaches directly or indirectly, including the system itself. */
export function reachableStores(group: string | undefined, { nodes }: Nodes): readonly (readonly Node[])[] {
  return [membersOf(group, nodes), ...downstreamSystems(group, nodes, () => false)].filter(storesData);
}

/**
 * Returns the names of the systems that clients call. A single-system run yields `[undefined]`, because its system has
 * no name.
 */
export function entrySystemsOf({ nodes }: Nodes): (string | undefined)[] {
  return Array.from(new Set(nodes.flatMap(({ isReplica, spec }) => (isReplica ? [] : [spec.calls]))));
}

/** Returns whether clients reach only services, load balancers, caches, queues and streams, and no store. */
export function hasNoStore(cluster: Nodes): boolean {
  const called = calledReplicas(cluster);
  return called.length > 0 && called.every(({ program }) => programs[program.name]?.isFlat === true);
}

/** Returns the systems that call another one without a request, as with `periodic` or `lease`. */
export function backgroundCallers(document: ScenarioDocument): readonly System[] {
  return systemsOf(document).filter(({ settings }) =>
    programs[settings.program]!.calls(settings.options).some(({ use }) => use === "background"),
  );
}
