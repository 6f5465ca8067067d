import { mapFaults, mapSelectors } from "./fault-plan.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import { callersOf, clientGroupsOf, isController, systemsOf, type System } from "../topology/systems.ts";

/**
 * Replaces each region name with the region's members wherever a scenario names a set of nodes:
 * - In faults and `initiallyDown`.
 * - In the keys of `clocks`, `cpuPerEvent`, `nodeOptions`, a load balancer's `weights` and a client group's
 *   `overrides`.
 *
 * A region expands only to the members that are allowed in that position. An entry for a single node takes precedence
 * over one for its region.
 */
export function expandRegions(sections: Sections): Sections {
  const regions = sections.network?.regions ?? {};
  if (Object.keys(regions).length === 0) return sections;
  const [systems, groups] = [systemsOf(sections), clientGroupsOf(sections)];
  const members = regionMembers(sections);
  const replicas = new Set(systems.flatMap((system) => system.replicas));
  const clients = new Set(groups.flatMap((group) => group.clients));

  // Leave a region with no allowed members unexpanded, so that validation reports it.
  const expand = (name: string, allowed?: ReadonlySet<string>): readonly string[] => {
    const found = members.get(name)?.filter((node) => allowed?.has(node) !== false) ?? [];
    return found.length > 0 ? found : [name];
  };
  const expandKeys = <T>(
    byNode: Readonly<Record<string, T>>,
    allowed: readonly string[],
  ): Record<string, T> => {
    const own = new Set(allowed);
    const entries = Object.entries(byNode).sort(
      ([a], [b]) => Number(members.has(b)) - Number(members.has(a)),
    );
    return Object.fromEntries(
      entries.flatMap(([key, value]) => expand(key, own).map((node) => [node, value])),
    );
  };
  const expandSystem = (system: System): System["settings"] => {
    const { settings, replicas: own } = system;
    const { initiallyDown, clocks, cpuPerEvent, nodeOptions } = settings;
    const withClients = [...own, ...callersOf(system, groups).flatMap((group) => group.clients)];
    const { weights, calls } = settings.options as { weights?: Record<string, number>; calls?: unknown };
    const callee = systems.find(({ name }) => name !== undefined && name === calls);
    return {
      ...settings,
      initiallyDown:
        typeof initiallyDown === "number"
          ? initiallyDown
          : initiallyDown.flatMap((name) => expand(name, new Set(own))),
      clocks: expandKeys(clocks, withClients),
      cpuPerEvent: typeof cpuPerEvent === "number" ? cpuPerEvent : expandKeys(cpuPerEvent, withClients),
      nodeOptions: expandKeys(nodeOptions, own),
      ...(weights !== undefined && callee !== undefined
        ? { options: { ...(settings.options as object), weights: expandKeys(weights, callee.replicas) } }
        : {}),
    };
  };

  const expanded: Record<string, unknown> = { ...sections };
  const replace = ([section, name]: System["path"], value: (before: object) => object): void => {
    const before = expanded[section!] as Record<string, object>;
    expanded[section!] = name === undefined ? value(before) : { ...before, [name]: value(before[name]!) };
  };
  for (const system of systems.filter((one) => !isController(one)))
    replace(system.name === undefined ? system.path : ["services", system.name], () => expandSystem(system));
  for (const { path, workload, clients: own } of groups) {
    const { overrides = {} } = workload as { readonly overrides?: Record<string, unknown> };
    replace(path, (before) => ({ ...before, overrides: expandKeys(overrides, own) }));
  }
  const expandFault = (fault: FaultEntry): FaultEntry =>
    mapSelectors(fault, (selector, { onlyReplicas, onlyClients }) => {
      const allowed = onlyReplicas ? replicas : onlyClients ? clients : undefined;
      return selector.flatMap((word) => expand(word, allowed));
    });
  return mapFaults(expanded, expandFault);
}

/**
 * Returns the names of the nodes in each region. Omits a region that has the same name as a node, system or client
 * group.
 */
export function regionMembers(sections: Sections): ReadonlyMap<string, readonly string[]> {
  if (Object.keys(sections.network?.regions ?? {}).length === 0) return new Map();
  const nodesOf = new Map([
    ...systemsOf(sections).map(({ name, replicas }) => [name, replicas] as const),
    ...clientGroupsOf(sections).map(({ name, clients }) => [name, clients] as const),
  ]);
  const nodes = new Set(Array.from(nodesOf.values()).flat());
  return new Map(
    Object.entries(sections.network?.regions ?? {})
      .filter(([region]) => !nodes.has(region) && !nodesOf.has(region))
      .map(([region, names]) => [
        region,
        Array.from(new Set(names.flatMap((name) => nodesOf.get(name) ?? (nodes.has(name) ? [name] : [])))),
      ]),
  );
}
