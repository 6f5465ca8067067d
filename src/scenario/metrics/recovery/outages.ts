/** Determines which client groups and systems are connected by calls, and which depend on a system that is down. */
import { reachable } from "../../../base/index.ts";
import {
  currentOptions,
  isAlwaysCalled,
  isUnusedShard,
  type Node,
  type SystemCall,
} from "../../../runtime/index.ts";
import type { ClientGroupEvidence, Outage, RecoveryEvidence } from "../../../metrics/index.ts";
import type { ClientOptions } from "../../../workloads/index.ts";
import { programs } from "../../programs.ts";
import { callsOf } from "../../topology/stores.ts";

/**
 * The group name used for clients that belong to no group. Their gauges and counters, such as queue lengths, are summed
 * under this name.
 */
export const UNGROUPED_CLIENTS = "workload";

type Call = Pick<SystemCall, "system" | "only" | "probability" | "isConditional">;

/**
 * Finds the client groups and systems that depend, directly or indirectly, on a system whose replicas are all currently
 * down or paused. Maps the name of each to that dependency.
 *
 * @param names - The client groups and systems to consider, which form a connected component of the call graph.
 */
export function findOutages(
  allNodes: readonly Node[],
  names: ReadonlySet<string>,
  groups: readonly ClientGroupEvidence[],
): RecoveryEvidence["outages"] {
  const nodes = nodesIn(allNodes, names);
  const replicas = nodes.filter(({ isReplica }) => isReplica);
  const running = new Set(replicas.filter(({ status }) => status === "up").map(nameOf));
  const down = replicas
    .filter(isNeeded)
    .map(nameOf)
    .filter((system) => !running.has(system));
  if (down.length === 0) return new Map();

  const populated = new Set(replicas.filter(({ phase }) => phase !== "gone").map(nameOf));
  const caches = new Set(
    replicas.filter(({ program }) => program.recovery?.storedData !== undefined).map(nameOf),
  );
  const incoming = new Map<string, { caller: string; call: Call }[]>();
  for (const node of nodes) {
    for (const call of outgoingCalls(node, allNodes)) {
      if (!incoming.has(call.system)) incoming.set(call.system, []);
      incoming.get(call.system)!.push({ caller: nameOf(node), call });
    }
  }
  // Searches the call graph breadth-first, from the systems that are down toward the clients. Maps each caller to the
  // unavailable system that is the fewest calls away from it.
  const search = (passesCaches: boolean, follows: (call: Call) => boolean): Map<string, string> => {
    const nearest = new Map(down.map((system) => [system, system]));
    for (const [callee, system] of nearest) {
      if (!passesCaches && callee !== system && caches.has(callee)) continue;
      for (const { caller, call } of incoming.get(callee) ?? [])
        if (!nearest.has(caller) && follows(call)) nearest.set(caller, system);
    }
    return nearest;
  };
  const searchFor = (kind: Call["only"]) => {
    const applies = ({ only = kind }: Call): boolean => only === kind;
    const isCertain = (call: Call): boolean => applies(call) && isAlwaysCalled(call);
    return {
      reachable: search(true, applies),
      uncached: search(false, applies),
      // To find the systems that a request requires, follow only the calls that are always made. A call with a
      // `probability` below 1 is decided at random on each attempt, so a failed request can succeed on a retry that
      // does not make the call.
      required: search(false, isCertain),
      requiredOnMiss: search(true, isCertain),
    };
  };
  const [reads, writes] = [searchFor("reads"), searchFor("writes")];
  const sent = new Map(
    groups.flatMap((group) =>
      [group, ...(group.pool?.members ?? [])].map(({ name }) => [name, Array.from(group.operations.keys())]),
    ),
  );
  const possible = new Map(Array.from(sent, ([name, operations]) => [name, new Set(operations)]));
  for (const node of nodes.filter(({ isReplica }) => !isReplica))
    possible.set(nameOf(node), new Set([...(possible.get(nameOf(node)) ?? []), ...possibleOperations(node)]));
  const outages = new Map<string, Outage>();
  for (const name of new Set([...reads.reachable.keys(), ...writes.reachable.keys()])) {
    const nearest = (level: keyof typeof reads, byGroup: ReadonlyMap<string, Iterable<string>>) =>
      (byGroup.has(name) ? [byGroup.get(name)!] : Array.from(byGroup.values()))
        .flatMap((operations) => Array.from(operations))
        .map((operation) => (operation === "read" ? reads : writes)[level].get(name))
        .find((system) => system !== undefined);
    const [required, uncached] = [nearest("required", sent), nearest("uncached", possible)];
    const system = required ?? uncached ?? nearest("reachable", possible);
    if (system !== undefined)
      outages.set(name, {
        system,
        ...(!populated.has(system) && { isEmpty: true }),
        isBehindCache: uncached === undefined,
        isRequired: required !== undefined,
        isOptional: nearest("requiredOnMiss", possible) === undefined,
      });
  }
  return outages;
}

/** Returns false for a node of a shard that gets no requests and has no messages left to deliver. */
export function isNeeded(node: Node): boolean {
  return !isUnusedShard(node) || (node.program.forwarding?.isAsync === true && node.inUse!.length > 0);
}

/**
 * Returns the operation types that a client can send, however rarely. An `update` is a read followed by a
 * compare-and-set, so it also adds "read".
 */
function possibleOperations({ spec }: Node): string[] {
  const mix = (spec.options as ClientOptions | undefined)?.load?.mix ?? { read: 1, write: 1 };
  return Object.keys(mix)
    .filter((operation) => mix[operation]! > 0)
    .flatMap((operation) => (operation === "update" ? ["read", operation] : operation));
}

/**
 * Returns the names of the client groups and systems in each connected component of the call graph. A controller
 * belongs to the component of its service.
 */
export function findSubgraphs(nodes: readonly Node[]): Set<string>[] {
  const neighbors = new Map(Array.from(new Set(nodes.map(nameOf)), (name) => [name, new Set<string>()]));
  const everything = new Set([...neighbors.keys(), UNGROUPED_CLIENTS]);
  const controllerOf = ({ spec: { slot } }: Node): Call[] =>
    slot === undefined ? [] : [{ system: nameOf(nodes[slot.controller]!) }];
  const isLikePrevious = ({ isReplica, spec }: Node, at: number): boolean =>
    isReplica &&
    spec.slot !== undefined &&
    spec.slot.controller === nodes[at - 1]?.spec.slot?.controller &&
    spec.options === nodes[at - 1]!.spec.options;
  for (const node of nodes.filter((one, at) => !isLikePrevious(one, at)))
    for (const { system } of [...outgoingCalls(node, nodes), ...controllerOf(node)]) {
      // A client that does not name a system to call sends to all replicas. The whole call graph is then a single
      // connected component.
      if (system === "" || nameOf(node) === "" || !neighbors.has(system)) return [everything];
      neighbors.get(nameOf(node))!.add(system);
      neighbors.get(system)!.add(nameOf(node));
    }
  const subgraphs: Set<string>[] = [];
  for (const first of neighbors.keys()) {
    const names = new Set([first]);
    for (const name of names) {
      for (const neighbor of neighbors.get(name)!) names.add(neighbor);
      neighbors.delete(name);
    }
    subgraphs.push(names);
  }
  // The caller analyzes the recovery of each connected component separately, from the requests of its clients. That is
  // impossible for a component in which no client generates load. If there is such a component, do not split the graph.
  const loaded = nodes
    .filter(
      ({ isReplica, spec }) => !isReplica && (spec.options as ClientOptions | undefined)?.load !== undefined,
    )
    .map(nameOf);
  return subgraphs.every((names) => loaded.some((name) => names.has(name))) ? subgraphs : [everything];
}

/** Returns the nodes of the named client groups and systems, or all nodes if `names` is undefined. */
export function nodesIn(nodes: readonly Node[], names: ReadonlySet<string> | undefined): Node[] {
  return nodes.filter((node) => isIn(node, names));
}

/** Like `nodesIn`, but returns only the nodes whose state can still affect the clients. */
export function neededNodesIn(nodes: readonly Node[], names: ReadonlySet<string> | undefined): Node[] {
  return nodes.filter((node) => node.phase !== "gone" && isIn(node, names) && isNeeded(node));
}

/**
 * Returns `names` without the systems that the clients no longer reach after a change of routes or registry records,
 * and without the controllers of those systems. A queue or stream still needs its consumers for its remaining messages.
 */
export function withoutRoutedAround(nodes: readonly Node[], names: ReadonlySet<string>): ReadonlySet<string> {
  if (nodes.every(({ changed }) => (changed?.["routes"] ?? changed?.["records"]) === undefined)) return names;
  const systems = Map.groupBy(nodesIn(nodes, names), nameOf);
  const sources = nodes.filter(
    ({ isReplica, program }) => !isReplica || program.forwarding?.isAsync === true,
  );
  const reachedBy = (calls: (node: Node) => readonly Call[]): ReadonlySet<string> =>
    reachable(sources.map(nameOf), (name) =>
      (systems.get(name) ?? []).flatMap((node) => calls(node).map(({ system }) => system)),
    );
  const before = reachedBy((node) => (node.isReplica ? callsOf(node) : configuredCalls(node, nodes)));
  const after = reachedBy((node) => outgoingCalls(node, nodes));
  const left = new Set(names);
  for (const name of before) {
    if (after.has(name)) continue;
    left.delete(name);
    const slot = systems.get(name)?.[0]!.spec.slot;
    if (slot !== undefined) left.delete(nameOf(nodes[slot.controller]!));
  }
  return left;
}

/** Returns whether a node belongs to one of the named client groups or systems. Always true if `names` is undefined. */
export function isIn(node: Node, names: ReadonlySet<string> | undefined): boolean {
  return names?.has(nameOf(node)) !== false;
}

function outgoingCalls(node: Node, nodes: readonly Node[]): readonly Call[] {
  const calls = configuredCalls(node, nodes);
  if (node.spec.discovery === undefined) return calls;
  // A cached answer makes the registry optional, and a record can replace a system with its standby.
  const { registry, standbys } = node.spec.discovery;
  const targets = calls.flatMap((call) => {
    const others = standbys.filter(({ name }) => name === call.system);
    if (others.length === 0) return call;
    const current = currentTargets(call.system, registry, nodes);
    return [call, ...others].flatMap(({ system }) =>
      current.includes(system) ? { ...call, system, isConditional: true } : [],
    );
  });
  return [...targets, { system: registry, isConditional: true }];
}

/** Returns the systems that the current records of a registry, or of the registry that it caches, give for a name. */
function currentTargets(name: string, registry: string, nodes: readonly Node[]): string[] {
  const replicas = nodes.filter((node) => nameOf(node) === registry);
  const upstream = replicas[0]!.spec.discovery?.registry;
  if (upstream !== undefined) return currentTargets(name, upstream, nodes);
  return replicas.map((node) => {
    const record = programs[node.program.name]!.records!(currentOptions(node))?.[name];
    return typeof record === "string" ? record : name;
  });
}

function configuredCalls(node: Node, nodes: readonly Node[]): readonly Call[] {
  if (node.isReplica) {
    const isRerouted = node.changed?.["routes"] !== undefined;
    const calls = isRerouted ? programs[node.program.name]!.calls(currentOptions(node)) : callsOf(node);
    return calls.filter(({ probability, isIdle }) => probability !== 0 && isIdle !== true);
  }
  const directory = (node.spec.options as ClientOptions | undefined)?.directory?.[0];
  const call = { system: node.spec.calls ?? "" };
  return directory === undefined ? [call] : [call, { system: nameOf(nodes[directory]!) }];
}

function nameOf({ spec }: Node): string {
  return spec.group ?? "";
}
