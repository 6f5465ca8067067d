import { meanUs } from "../../kernel/index.ts";
import { reachable } from "../../base/index.ts";
import type { CallPolicy } from "../../rpc/index.ts";
import { isAlwaysCalled, SELECTOR_KEYWORDS, type SystemCall } from "../../runtime/index.ts";
import { clientPolicies } from "../../workloads/index.ts";
import { programServesClients } from "../validate/program.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import { formatPath, type Path } from "../parse/source-location.ts";
import { registryUsersOf, type RegistryUser } from "../topology/discovery.ts";
import { programs } from "../programs.ts";
import type { Scenario } from "../scenario.ts";
import { ruleActionsOf } from "../compile/fault-plan.ts";
import {
  clientGroupsOf,
  controllerOf,
  findSystem,
  isController,
  replicaGroupsOf,
  systemsOf,
  type ClientGroup,
  type System,
  unsupportedBy,
} from "../topology/systems.ts";

export type RequestKind = "reads" | "writes";
export type Owner = System | ClientGroup;

/** The calls from a client group or system to a system. */
export interface Edge {
  readonly from: Owner;
  readonly to: System;
  readonly only?: RequestKind | undefined;
  readonly sends?: SystemCall["sends"];
  readonly policy: CallPolicy | undefined;
  readonly policyAt: Path;
  /** The path of the base policy, if the policy at `policyAt` overrides another policy key by key. */
  readonly basePolicyAt?: Path;
  readonly concurrency?: SystemCall["concurrency"];
  /** Whether `from` retries its failed calls to `to` when `policy` is undefined. */
  readonly retriesByDefault?: boolean | undefined;
  readonly isCanceledBySibling?: boolean | undefined;
  readonly isCached?: boolean | undefined;
  readonly deletes?: boolean | undefined;
  readonly isOptional?: boolean | undefined;
}

/** The settings common to most workload kinds. Durations are in microseconds. */
export interface WorkloadSettings {
  readonly rate?: unknown;
  readonly thinkTime?: unknown;
  readonly from: number;
  readonly until?: number;
  readonly keys?: number | readonly string[];
  readonly mix?: Readonly<Record<string, number>>;
  readonly script?: readonly object[];
  readonly session: string;
  readonly tenant?: string;
  readonly priority?: number;
  readonly overrides: Readonly<Record<string, object>>;
}

export function isSystem(owner: Owner): owner is System {
  return "program" in owner;
}

export function settingsOf({ workload }: ClientGroup): WorkloadSettings {
  return workload as WorkloadSettings;
}

/**
 * Returns whether the system is a service, load balancer, cache, queue or stream. The replicas of such a system do not
 * communicate with each other.
 */
export function isService({ settings }: System): boolean {
  return programs[settings.program]!.isFlat === true;
}

/** The call graph of a valid scenario, with lookup by name. */
export class Topology {
  readonly scenario: Scenario;
  readonly systems: readonly System[];
  readonly groups: readonly ClientGroup[];
  readonly edges: readonly Edge[];
  /** The nodes of any owner on one side of a channel can exchange messages with those of any owner on the other. */
  readonly channels: readonly (readonly [readonly Owner[], readonly Owner[]])[];
  readonly hasReplicaSets: boolean;
  /** The entries of `faults` that are not disabled, and one crash that stands for the `failures` of each system. */
  readonly faults: readonly FaultEntry[];
  #ownersByName: ReadonlyMap<string, Owner> | undefined;
  readonly #outgoing: ReadonlyMap<Owner, readonly Edge[]>;
  readonly #users: ReadonlyMap<Owner, RegistryUser>;
  readonly #incoming: ReadonlyMap<System, readonly Edge[]>;
  #replicaGroups: ReadonlyMap<string, readonly string[]> | undefined;
  readonly #selected = new WeakMap<readonly string[], readonly Owner[]>();
  readonly #options = new Map<System, readonly unknown[]>();
  /** The settings that `reconfigure` faults change, by system or client group. */
  readonly #changed = new Map<Owner, Set<string>>();
  readonly #operations = new Map<ClientGroup, ReadonlySet<string>>();

  constructor(scenario: Scenario) {
    const { document, replicaOptions } = scenario;
    this.scenario = scenario;
    this.systems = systemsOf(document);
    this.groups = clientGroupsOf(document);
    this.faults = [
      ...document.faults.filter(({ disabled }) => !disabled),
      ...ruleActionsOf(document).map(({ fault }) => fault),
      ...this.systems.flatMap(({ replicas, settings: { failures } }): FaultEntry[] =>
        failures === undefined
          ? []
          : [{ at: failures.mtbf, crash: [...replicas], for: meanUs(failures.mttr), disabled: false }],
      ),
    ];
    for (const group of this.groups) this.#operations.set(group, this.#findOperations(group));
    for (const fault of this.faults)
      if ("reconfigure" in fault)
        for (const owner of this.ownersOf(fault.reconfigure))
          this.#changed.set(owner, new Set([...(this.#changed.get(owner) ?? []), ...Object.keys(fault.to)]));
    let first = 0;
    for (const system of this.systems)
      this.#options.set(
        system,
        Array.from(new Set(replicaOptions.slice(first, (first += system.replicas.length)))),
      );
    const edges: Edge[] = [
      ...this.groups.flatMap((from) => clientEdges(from, this.systemNamed(from.calls))),
      ...this.systems.flatMap((from) =>
        this.optionsOf(from)
          .flatMap((options) => programs[from.settings.program]!.calls(options))
          .map(
            ({
              system,
              only,
              sends,
              policy,
              policyAt = [],
              concurrency,
              retriesByDefault,
              isCanceledBySibling,
              isCached,
              deletes,
              isOptional,
            }) => ({
              from,
              to: this.systemNamed(system),
              only,
              sends,
              concurrency,
              retriesByDefault,
              isCanceledBySibling,
              isCached,
              deletes,
              isOptional,
              policy: policy as CallPolicy | undefined,
              policyAt: [...from.optionsAt, ...policyAt],
            }),
          ),
      ),
    ];
    this.#users = new Map(registryUsersOf(document).map((user) => [user.owner, user]));
    this.edges = edges.flatMap((edge) =>
      this.calleesOf(edge.from, edge.to.name).map((to) => ({ ...edge, to })),
    );
    this.#outgoing = Map.groupBy(this.edges, ({ from }) => from);
    this.#incoming = Map.groupBy(this.edges, ({ to }) => to);
    this.hasReplicaSets = this.systems.some(({ settings }) => settings.replicaSet !== undefined);
    const pairs: (readonly [Owner, Owner])[] = [
      ...Array.from(
        this.#users.values(),
        ({ owner, registry }) => [owner, this.systemNamed(registry)] as const,
      ),
      // Add a channel from a system to itself if the system has internal traffic:
      //
      // - A protocol with several nodes, such as a Raft cluster, sends messages between its nodes.
      // - A single node whose program serves no clients may send messages to itself.
      ...this.systems
        .filter(
          (system) =>
            (!isService(system) || system.program.network?.messagesPeers === true) &&
            !isController(system) &&
            (system.replicas.length > 1 || !programServesClients(system.program)),
        )
        .map((system) => [system, system] as const),
      ...this.systems
        .filter(({ settings }) => settings.replicaSet !== undefined)
        .map((system) => [this.systemNamed(controllerOf(system.name!)), system] as const),
      ...this.edges.map(({ from, to }) => [from, to] as const),
      ...this.groups
        .filter(({ discovery }) => discovery !== undefined)
        .map((group) => [group, this.systemNamed(group.discovery)] as const),
    ];
    this.channels = [
      ...pairs.map(([one, other]) => [[one], [other]] as const),
      // A rule can observe or act on any node.
      [this.systems.filter(({ path }) => path[0] === "controllers"), [...this.systems, ...this.groups]],
    ];
  }

  edgesFrom(owner: Owner): readonly Edge[] {
    return this.#outgoing.get(owner) ?? [];
  }

  edgesTo(system: System): readonly Edge[] {
    return this.#incoming.get(system) ?? [];
  }

  /** Returns the system that a caller names, followed by the standbys to which a registry can direct those calls. */
  calleesOf(caller: Owner, name: string | undefined): readonly System[] {
    const standbys = (this.#users.get(caller)?.standbys ?? []).filter((standby) => standby.name === name);
    return [name, ...standbys.map(({ system }) => system)].map((one) => this.systemNamed(one));
  }

  systemNamed(name: string | undefined): System {
    return name === undefined ? this.systems[0]! : findSystem(this.systems, name)!;
  }

  /** The owner of each system, group and node name. Created on first use, because there can be many nodes. */
  get #owners(): ReadonlyMap<string, Owner> {
    return (this.#ownersByName ??= new Map(
      [...this.systems, ...this.groups].flatMap((owner) =>
        [owner.name ?? "", ...(isSystem(owner) ? owner.replicas : owner.clients)].map(
          (name) => [name, owner] as const,
        ),
      ),
    ));
  }

  /** Returns the distinct options of a system's replicas. */
  optionsOf(system: System): readonly unknown[] {
    return this.#options.get(system)!;
  }

  /** Explains why no replica of a system uses a disk. Returns false if one does. */
  whyNoDisk(system: System): string | false {
    const { program } = system;
    if (program.disk?.onDisk === undefined) return `the program "${program.name}" does not use a disk`;
    const isOff = this.optionsOf(system).every((options) => program.disk?.usesDisk?.(options) === false);
    return isOff && `with these options, the program "${program.name}" does not use a disk`;
  }

  /** Returns the systems and client groups that a fault or link selector can refer to. */
  ownersOf(selector: readonly string[]): readonly Owner[] {
    if (!this.#selected.has(selector)) this.#selected.set(selector, this.#findOwners(selector));
    return this.#selected.get(selector)!;
  }

  #findOwners(selector: readonly string[]): readonly Owner[] {
    return Array.from(
      new Set(
        selector.flatMap((word): readonly Owner[] => {
          const members =
            this.scenario.document.network.regions[word] ??
            (this.#replicaGroups ??= replicaGroupsOf(this.systems)).get(word);
          if (Array.isArray(members)) return this.ownersOf(members);
          if (word === "clients") return this.groups;
          if (word === "replicas" || SELECTOR_KEYWORDS.includes(word)) return this.systems;
          return [this.#owners.get(word.split(".")[0]!)!];
        }),
      ),
    );
  }

  /** Returns whether a node of `one` can send a message to a node of `other`. */
  canCommunicate(one: readonly Owner[], other: readonly Owner[]): boolean {
    const [left, right] = [new Set(one), new Set(other)];
    const joins = (a: readonly Owner[], b: readonly Owner[]): boolean =>
      a.some((owner) => left.has(owner)) && b.some((owner) => right.has(owner));
    return this.channels.some(([a, b]) => joins(a, b) || joins(b, a));
  }

  /** Returns whether a `reconfigure` fault changes any of the given settings of a system or client group. */
  isChanged(owner: Owner, ...settings: readonly string[]): boolean {
    return settings.some((key) => this.#changed.get(owner)?.has(key));
  }

  /** Returns whether a scenario parameter sets any of the given options of a system or client group. */
  hasParameter(owner: Owner, ...options: readonly string[]): boolean {
    const paths = options.map(
      (option) => `${formatPath([...(isSystem(owner) ? owner.optionsAt : owner.path), option])}.`,
    );
    return this.scenario.params.some(({ path }) => paths.some((prefix) => `${path}.`.startsWith(prefix)));
  }

  /** Returns the names of the operations that a client group issues. */
  operationsOf(group: ClientGroup): ReadonlySet<string> {
    return this.#operations.get(group)!;
  }

  #findOperations(group: ClientGroup): ReadonlySet<string> {
    const fixedMix: Record<string, number> = group.kind === "write-then-read" ? { write: 1, read: 1 } : {};
    const { rate, thinkTime, mix = fixedMix, script = [] } = settingsOf(group);
    const generated =
      rate === undefined && thinkTime === undefined ? [] : Object.keys(mix).filter((f) => mix[f]! > 0);
    const injected = this.faults.flatMap((fault) =>
      "operation" in fault && group.clients.includes(fault.operation) ? operationsIn(fault.do) : [],
    );
    const scripted = script
      .flatMap(operationsIn)
      .filter((key) => !["at", "client", "endpoint"].includes(key));
    return new Set([...generated, ...scripted, ...injected]);
  }

  kindsOf(group: ClientGroup): readonly RequestKind[] {
    const operations = Array.from(this.operationsOf(group));
    // Assume that the group sends both reads and writes if it has updates or transactions, or if it has no `mix`. A
    // workload without a `mix` generates its own sequence of reads and writes.
    const isMixed =
      settingsOf(group).mix === undefined || operations.some((f) => f === "update" || f === "txn");
    return [
      ...(isMixed || operations.includes("read") || operations.includes("scan") ? (["reads"] as const) : []),
      ...(isMixed || operations.some((f) => f !== "read" && f !== "scan") ? (["writes"] as const) : []),
    ];
  }
}

/** Returns a client group's edge, followed by an edge for each client that overrides the group's policy. */
function clientEdges(from: ClientGroup, to: System): Edge[] {
  const { group, overrides } = clientPolicies(from.workload);
  const basePolicyAt = [...from.path, "policy"];
  return [
    { from, to, policy: group, policyAt: basePolicyAt },
    ...Array.from(overrides, ([client, policy]) => {
      const policyAt = [...from.path, "overrides", client, "policy"];
      return { from, to, policy, policyAt, basePolicyAt };
    }),
  ];
}

/**
 * Returns the property names of an entry in a client's `script` or of the action of an `operation` fault. One of them
 * is the operation's name, such as `write`. Adds `delete` for a write of null.
 */
function operationsIn(step: object): string[] {
  const isDeletion = "write" in step && Array.isArray(step.write) && step.write[1] === null;
  const hasScan = "txn" in step && (step.txn as string[][]).some(([f]) => f === "scan");
  return [...Object.keys(step), ...(isDeletion ? ["delete"] : []), ...(hasScan ? ["scan"] : [])];
}

/**
 * Returns the systems that a request for operation `f` reaches before it gets a response: the system that is called,
 * and those that it depends on. Leaves out calls with a `probability` below 1. Assumes that every read misses the
 * cache.
 */
export function reachedSystems(
  entrySystem: System,
  f: string,
  systems: readonly System[],
): ReadonlySet<System> {
  return reachable([entrySystem], (system) =>
    forwardsTo(system, f === "read").map((to) => findSystem(systems, to)!),
  );
}

function forwardsTo(
  { program: { forwarding, store }, settings }: System,
  isRead: boolean,
): readonly string[] {
  // A store responds before it publishes a change.
  if (forwarding?.forwards === undefined || forwarding.isAsync === true || store?.contents !== undefined)
    return [];
  if (!isRead && forwarding.defersWrites?.(settings.options) === true) return [];
  const kind = isRead ? "reads" : "writes";
  return programs[settings.program]!.calls(settings.options)
    .filter((call) => isAlwaysCalled(call) && (call.only ?? kind) === kind)
    .map(({ system }) => system);
}

/**
 * Returns the systems to which a request for operation `f` can be forwarded, starting with `entrySystem`. Includes
 * systems that receive the request after the client has its response, such as the consumer of a queue. The search stops
 * at a system that does not support the operation.
 */
export function eventuallyReached(entrySystem: System, f: string, systems: readonly System[]): System[] {
  const kind = f === "read" ? "reads" : "writes";
  const reached = reachable([entrySystem], (system) => {
    if (unsupportedBy(system).operations.includes(f)) return [];
    const { program, options } = system.settings;
    return programs[program]!.calls(options)
      .filter(({ only = kind, probability }) => only === kind && probability !== 0)
      .map((call) => findSystem(systems, call.system)!);
  });
  return Array.from(reached);
}
