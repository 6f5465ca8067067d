/** Validates registries, their records and the callers that use them. */
import { allFaultsOf } from "../compile/fault-plan.ts";
import type { Records, SystemCall } from "../../runtime/index.ts";
import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import type { Path } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import { isRegistry, recordsOf, registryUsersOf, type RegistryUser } from "../topology/discovery.ts";
import { isStore, systemsBehind, type System } from "../topology/systems.ts";
import { programServesClients } from "./program.ts";

export function checkDiscovery(
  sections: Sections,
  { systems, areReplicasKnown, areClientsKnown }: Nodes,
): Diagnostic[] {
  if (!areReplicasKnown) return [];
  const users = registryUsersOf(sections);
  const registries = systems.filter(isRegistry);
  if (users.length + registries.length === 0) return [];
  const servers = new Map(
    systems.flatMap((system) =>
      programServesClients(system.program) ? [[system.name!, system] as const] : [],
    ),
  );
  const problems = [
    ...users.flatMap((user) => checkUser(user, registries, servers)),
    ...registries.flatMap((registry) => checkRegistry(registry, sections, servers, systems)),
  ];
  if (problems.length > 0 || !areClientsKnown) return problems;
  const used = Map.groupBy(users, ({ registry }) => registry);
  return registries
    .filter(({ name }) => !used.has(name!))
    .map(({ name = "cluster", path }) => ({
      path,
      atKey: true,
      problem: `the registry "${name}" is unused`,
      accepted: [`clients or a service with discovery: ${name}`],
    }));
}

function checkUser(
  { owner, path, registry, authority, names }: RegistryUser,
  registries: readonly System[],
  servers: ReadonlyMap<string, System>,
): Diagnostic[] {
  const known = registries.flatMap(({ name }) => name ?? []);
  if (!known.includes(registry))
    return known.length > 0
      ? [unknownAt(path, "registry", registry, known)]
      : [
          {
            path,
            problem: `"${registry}" is not a registry`,
            found: registry,
            accepted: ["a system with program: registry"],
          },
        ];
  if (authority === undefined)
    return [
      {
        path,
        problem: `the lookups of "${owner.name!}" never reach a registry with \`records\``,
        found: registry,
      },
    ];
  const records = programs[authority.settings.program]!.records!(authority.settings.options);
  const problems: Diagnostic[] = names
    .filter((name) => servers.has(name) && records !== undefined && !Object.hasOwn(records, name))
    .map((name) => ({
      path,
      problem: `"${owner.name!}" calls "${name}", but the registry "${authority.name!}" has no record for it`,
      accepted: [`records: { ${name}: ${name} }`],
    }));
  if (!("workload" in owner)) return problems;
  const { overrides = {}, ...own } = owner.workload as Targets & { overrides?: Record<string, Targets> };
  const nodes = new Set(servers.get(names[0]!)?.replicas);
  const pinned = [own, ...Object.values(overrides)]
    .flatMap(({ target = "", readTarget = "" }) => [target, readTarget])
    .find((target) => nodes.has(target));
  if (pinned !== undefined)
    problems.push({
      path,
      problem: `clients that use a registry cannot have the node "${pinned}" as their target`,
    });
  return problems;
}

interface Targets {
  readonly target?: string;
  readonly readTarget?: string;
}

function checkRegistry(
  registry: System,
  sections: Sections,
  servers: ReadonlyMap<string, System>,
  systems: readonly System[],
): Diagnostic[] {
  const { program, options } = registry.settings;
  const initial = programs[program]!.records!(options);
  if (initial === undefined)
    return allFaultsOf(sections).flatMap(({ fault, path }) =>
      "reconfigure" in fault &&
      fault.reconfigure.some((word) => word === registry.name || registry.replicas.includes(word))
        ? ["records", "ttl", "negativeTtl"]
            .filter((key) => key in fault.to)
            .map((key) => ({
              path: [...path, "to", key],
              atKey: true,
              problem: `"${registry.name!}" only caches answers; change "${key}" in the registry that has the records`,
            }))
        : [],
    );
  const names = Object.keys(initial).sort();
  return recordsOf(registry, sections).flatMap(({ records, path }): Diagnostic[] => {
    const found = Object.keys(records).sort().join(", ");
    if (found !== names.join(", "))
      return [
        {
          path,
          problem: "the new `records` must have the same names as the old",
          found,
          accepted: [names.join(", ")],
        },
      ];
    return names.flatMap((name) => checkRecord(name, records[name]!, [...path, name], servers, systems));
  });
}

function checkRecord(
  name: string,
  record: Records[string],
  path: Path,
  servers: ReadonlyMap<string, System>,
  systems: readonly System[],
): Diagnostic[] {
  const named = servers.get(name);
  if (named === undefined) return [{ ...unknownAt(path, "system", name, [...servers.keys()]), atKey: true }];
  if (typeof record !== "string") {
    const nodes = new Set(named.replicas);
    return record.flatMap((node, index) =>
      nodes.has(node) ? [] : unknownAt([...path, index], `node of "${name}"`, node, named.replicas),
    );
  }
  const standby = servers.get(record);
  if (standby === undefined) return [unknownAt(path, "system", record, [...servers.keys()])];
  const reason = standby !== named && whyNotStandby(named, standby, servers, systems);
  return reason === false
    ? []
    : [{ path, problem: `"${record}" cannot stand in for "${name}": ${reason}`, found: record }];
}

/**
 * The checks and metrics of a caller's data follow the system that it names. So a standby must reach the same data in the
 * same way. Returns false if it does.
 */
function whyNotStandby(
  named: System,
  standby: System,
  servers: ReadonlyMap<string, System>,
  systems: readonly System[],
): string | false {
  const holdsData = (system: System): boolean =>
    isStore(system) || system.program.forwarding?.isAsync === true;
  const callsOf = ({ settings }: System): readonly SystemCall[] =>
    programs[settings.program]!.calls(settings.options);
  const reachesData = (system: System | undefined): boolean =>
    system !== undefined && [system, ...systemsBehind(system, systems)].some(holdsData);
  const endpointsOf = (system: System): string => {
    const relays = ({ program, settings }: System): boolean =>
      program.server?.endpoints?.(settings.options) === undefined;
    const receivers = [system, ...systemsBehind(system, systems, (one) => !relays(one))];
    const names = receivers.flatMap(({ program, settings }) => [
      ...(program.server?.endpoints?.(settings.options)?.keys() ?? []),
    ]);
    return Array.from(new Set(names)).sort().join();
  };
  const compared = new Set<string>();
  const isEquivalent = (one: System, other: System): boolean => {
    const pair = `${one.name!} ${other.name!}`;
    if (one === other || compared.has(pair)) return true;
    compared.add(pair);
    if (holdsData(one) || one.program !== other.program) return false;
    const [own, others] = [one, other].map((system) =>
      callsOf(system).filter((call) => reachesData(servers.get(call.system))),
    );
    const shapeOf = ({
      endpoint,
      from,
      use,
      sends,
      only,
      probability,
      isConditional,
      changesOperation,
    }: SystemCall): string =>
      JSON.stringify([endpoint, from, use, sends, only, probability, isConditional, changesOperation]);
    return (
      own!.length === others!.length &&
      own!.every(
        (call, index) =>
          shapeOf(call) === shapeOf(others![index]!) &&
          isEquivalent(servers.get(call.system)!, servers.get(others![index]!.system)!),
      )
    );
  };
  if (holdsData(named) || holdsData(standby))
    return "they do not share their data. To fail over within a store, list its nodes";
  if (systemsBehind(standby, systems).includes(named)) return `it calls "${named.name!}"`;
  if (endpointsOf(named) !== endpointsOf(standby)) return "their endpoints differ";
  return (
    (reachesData(named) || reachesData(standby)) &&
    !isEquivalent(named, standby) &&
    "they must reach the same stores, queues and streams through the same kinds of systems and calls"
  );
}
