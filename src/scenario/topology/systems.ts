import { addToGroup, memoize, reachable } from "../../base/index.ts";
import { RULE_PROGRAM } from "../../controllers/index.ts";
import {
  selectorsOfSlot,
  type NodeId,
  type Program,
  type ReplicaSetPlan,
  type ReplicaSlot,
} from "../../runtime/index.ts";
import type { DiscoveryConfig, ResolverOptions } from "../../rpc/index.ts";
import { clientCountOf } from "../../workloads/index.ts";
import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import type { Path } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import { workloadOf } from "../compile/workload.ts";

/** Replicas that run one program: an entry of `services`, or `cluster`, the short form for a single system. */
export interface System {
  /** The key under `services`, or undefined for `cluster`. */
  readonly name: string | undefined;
  readonly path: Path;
  /** Path of the key that sets the number of nodes. `optionsAt` is the path of the program options. */
  readonly nodesAt: Path;
  readonly optionsAt: Path;
  readonly settings: ClusterSettings;
  readonly program: Program;
  readonly replicas: readonly string[];
}

export type ClusterSettings = NonNullable<ScenarioDocument["cluster"]> & {
  /** The keys of a service that configure its controller. Absent if it sets none. */
  readonly managedBy?: unknown;
  /** Set if the service has a controller. `nodes` then lists all reserved nodes. */
  readonly replicaSet?: ReplicaSetPlan;
  /** The `shards` key of a system, until it is expanded. */
  readonly shards?: unknown;
  /** For a shard, the name of the system that defines it. */
  readonly shardOf?: string;
  /** For a system that another system's program has added, the name of that system. */
  readonly companionOf?: string;
  /** For the controller of a replica set, the key under `services` at which its options are written. */
  readonly writtenIn?: string;
  /** Set for a shard that is not in use before a resharding. */
  readonly isReserved?: true;
};

/** Returns the name of the system that manages the replicas of a service. */
export function controllerOf(service: string): string {
  return `${service}-controller`;
}

/** Returns whether a system is a rule or the implicit controller of a replica set. */
export function isController({ program }: System): boolean {
  return program.display.kind === "controller";
}

/**
 * Concatenates the findings about each system. Shards share their settings, so a finding about a shard is included once,
 * and only if it holds for all shards of that system.
 */
export function commonToShards<T>(systems: readonly System[], find: (system: System) => readonly T[]): T[] {
  return Array.from(Map.groupBy(systems, (system) => system.settings.shardOf ?? system).values()).flatMap(
    (shards) => {
      const others = shards.slice(1).map((shard) => JSON.stringify(find(shard)));
      return find(shards[0]!).filter((one) => others.every((all) => all.includes(JSON.stringify(one))));
    },
  );
}

/** Returns the shards of each sharded system, by its name. */
export function shardsOf(systems: readonly System[]): ReadonlyMap<string, readonly System[]> {
  return Map.groupBy(
    systems.filter(({ settings }) => settings.shardOf !== undefined),
    ({ settings }) => settings.shardOf!,
  );
}

/** Returns the replicas of a system without the nodes that a replica set reserves for later. */
export function initialReplicasOf({ replicas, settings: { replicaSet } }: System): readonly string[] {
  return replicaSet === undefined ? replicas : replicas.filter((_, at) => replicaSet.slots[at]!.isInitial);
}

/** Returns the nodes of each version and zone, by selectors such as `shop.v2` and `zone.a`. */
export function replicaGroupsOf(systems: readonly System[]): ReadonlyMap<string, readonly string[]> {
  const groups = new Map<string, string[]>();
  for (const { name, replicas, settings } of systems) {
    const selectorsOf = memoize(
      (slot: ReplicaSlot) =>
        new Set([...selectorsOfSlot(name!, slot), ...selectorsOfSlot(settings.shardOf ?? name!, slot)]),
    );
    settings.replicaSet?.slots.forEach((slot, at) => {
      for (const selector of selectorsOf(slot)) addToGroup(groups, selector, replicas[at]!);
    });
  }
  return groups;
}

/**
 * A group of clients that call one system. It is defined either by an entry of the scenario's `clients` section or, in
 * a scenario with a single system, by the `workload` section.
 */
export interface ClientGroup {
  /**
   * The group's name in the scenario's `clients` section. Undefined for the unnamed group that the `workload` section
   * defines.
   */
  readonly name: string | undefined;
  readonly path: Path;
  /** The workload options, including the client names. */
  readonly workload: object;
  /** The kind of workload. */
  readonly kind: string;
  /** The names of the client nodes. */
  readonly clients: readonly string[];
  /** The number of clients. It exceeds the number of nodes if the clients share one. */
  readonly count: number;
  /**
   * The name of the system that the clients call. Undefined if the group is defined by the scenario's `workload`
   * section, whose clients call the only system.
   */
  readonly calls: string | undefined;
  /** The key of the service discovery system, which tells the clients which node to call. */
  readonly discovery: string | undefined;
  /** The value of the `discovery` key, if it is a map. */
  readonly resolver: ResolverOptions | undefined;
}

/** The sections that define systems and clients. A section is absent if it failed to parse. */
export type TopologySections = Partial<
  Pick<ScenarioDocument, "cluster" | "workload" | "services" | "clients">
>;

/** Cached per scenario, because every run of a sweep repeats the query. */
const systemsCache = new WeakMap<TopologySections, readonly System[]>();

export function systemsOf(document: TopologySections): readonly System[] {
  const cached = systemsCache.get(document);
  if (cached !== undefined) return cached;
  const systems = findSystems(document);
  systemsCache.set(document, systems);
  return systems;
}

function findSystems({ cluster, services: written }: TopologySections): readonly System[] {
  const services: Readonly<Record<string, ClusterSettings>> = written ?? {};
  const shorthand = cluster === undefined ? [] : [toSystem(undefined, ["cluster"], cluster)];
  return [
    ...shorthand,
    ...Object.keys(services).map((name) =>
      toSystem(
        name,
        [
          services[name]!.program === RULE_PROGRAM ? "controllers" : "services",
          services[name]!.shardOf ?? name,
        ],
        services[name]!,
      ),
    ),
  ];
}

/** Returns the names of the replicas that are down from the start. */
export function sparesOf({ replicas, settings: { initiallyDown } }: System): readonly string[] {
  return typeof initiallyDown === "number" ? replicas.slice(replicas.length - initiallyDown) : initiallyDown;
}

const clientGroupsCache = new WeakMap<TopologySections, readonly ClientGroup[]>();

export function clientGroupsOf(document: TopologySections): readonly ClientGroup[] {
  if (!clientGroupsCache.has(document)) clientGroupsCache.set(document, listClientGroups(document));
  return clientGroupsCache.get(document)!;
}

function listClientGroups({ workload, clients = {} }: TopologySections): readonly ClientGroup[] {
  const shorthand = workload === undefined ? [] : [toClientGroup(undefined, ["workload"], workload)];
  const groups = Object.keys(clients).map((name) => {
    const { count, calls, discovery, ...rest } = clients[name]!;
    const own = { ...rest, clients: count, prefix: name };
    return toClientGroup(name, ["clients", name], own, { calls, discovery });
  });
  return [...shorthand, ...groups];
}

/**
 * Caches, for each list of client groups, a map from a system's name to the groups that call that system. `callersOf`
 * queries the same list once per system.
 */
const groupsByTarget = new WeakMap<
  readonly ClientGroup[],
  ReadonlyMap<string | undefined, readonly ClientGroup[]>
>();

/** Returns the client groups that call a system. */
export function callersOf(system: System, groups: readonly ClientGroup[]): readonly ClientGroup[] {
  if (!groupsByTarget.has(groups))
    groupsByTarget.set(
      groups,
      Map.groupBy(groups, ({ calls }) => calls),
    );
  return groupsByTarget.get(groups)!.get(system.name) ?? [];
}

/** Returns a function that maps the replica names of a system to their IDs. */
export function idLookup(systems: readonly System[]): (system: System) => ReadonlyMap<string, NodeId> {
  const firstIds = firstIdsOf(systems);
  return memoize((system) => new Map(system.replicas.map((name, at) => [name, firstIds.get(system)! + at])));
}

/** Returns the ID of the first replica of each system. */
export function firstIdsOf(systems: readonly System[]): ReadonlyMap<System, NodeId> {
  let count = 0;
  return new Map(
    systems.map((system) => [system, (count += system.replicas.length) - system.replicas.length]),
  );
}

function toSystem(name: string | undefined, path: Path, settings: ClusterSettings): System {
  const { program, nodes, writtenIn } = settings;
  const replicas = typeof nodes === "number" ? numberedNames(name ?? "n", nodes) : nodes;
  const entry = programs[program]!;
  const isFlat = entry.isFlat === true && name !== undefined;
  const ownOptionsAt = isFlat ? path : [...path, entry.repeats === undefined ? "options" : "shards"];
  return {
    name,
    path,
    nodesAt: [...path, isFlat ? "replicas" : "nodes"],
    optionsAt: writtenIn === undefined ? ownOptionsAt : ["services", writtenIn],
    settings,
    program: entry.program,
    replicas,
  };
}

function toClientGroup(
  name: string | undefined,
  path: Path,
  workload: object,
  { calls, discovery }: { readonly calls?: string; readonly discovery?: DiscoveryConfig | undefined } = {},
): ClientGroup {
  const kind = workloadOf(workload);
  const clients = kind.clientNames(workload);
  const count = clientCountOf(workload as Parameters<typeof clientCountOf>[0]);
  const [system, resolver] = typeof discovery === "object" ? [discovery.registry, discovery] : [discovery];
  return { name, path, workload, kind: kind.name, clients, count, calls, discovery: system, resolver };
}

export function numberedNames(name: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${name}${index + 1}`);
}

const systemsByName = new WeakMap<readonly System[], ReadonlyMap<string | undefined, System>>();

/** Returns the system with a name, in constant time. */
export function findSystem(systems: readonly System[], name: string | undefined): System | undefined {
  if (!systemsByName.has(systems)) systemsByName.set(systems, new Map(systems.map((one) => [one.name, one])));
  return systemsByName.get(systems)!.get(name);
}

/** Returns each system that `system` calls, directly or indirectly. The search does not continue past a system that matches `isLast`. */
export function systemsBehind(
  system: System,
  systems: readonly System[],
  isLast: (system: System) => boolean = () => false,
): readonly System[] {
  const found = reachable([system], (caller) => {
    if (isLast(caller)) return [];
    const calls = programs[caller.settings.program]!.calls(caller.settings.options);
    return calls.flatMap((call) => findSystem(systems, call.system) ?? []);
  });
  found.delete(system);
  return Array.from(found);
}

/** Returns the last systems that receive the session tokens of a request to `system`. */
export function tokenReceivers(system: System, systems: readonly System[]): readonly System[] {
  const isLast = ({ program }: System): boolean => program.forwarding?.forwards?.includes("session") !== true;
  return [system, ...systemsBehind(system, systems, isLast)].filter(isLast);
}

export function isStore({ program }: System): boolean {
  return program.store?.contents !== undefined;
}

/** Returns the operations that a system always rejects, and the setting responsible, if any. */
export function unsupportedBy({ program, settings }: System): {
  operations: readonly string[];
  setting?: string;
} {
  return (
    program.server?.disabledOperations?.(settings.options) ?? {
      operations: program.server?.unsupportedOperations ?? [],
    }
  );
}

/** Returns the kinds of workload that a program supports with these options. */
export function supportedWorkloads({ server }: Program, options: unknown): readonly string[] {
  return server?.workloads?.(options) ?? ["key-value", "write-then-read"];
}

/** Returns whether the nodes of a system fail at random. */
export function hasFailures({ settings }: System): boolean {
  return settings.failures !== undefined;
}
