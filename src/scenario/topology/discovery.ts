/** Finds the callers that use a registry, and the systems to which its records can direct them. */
import { allFaultsOf } from "../compile/fault-plan.ts";
import { reachable } from "../../base/index.ts";
import type { DiscoveryConfig } from "../../rpc/index.ts";
import type { Records } from "../../runtime/index.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import type { Path } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import { clientGroupsOf, systemsOf, type ClientGroup, type System } from "./systems.ts";

/** A client group, service or caching registry whose `discovery` key refers to a registry. */
export interface RegistryUser {
  readonly owner: ClientGroup | System;
  /** The path of the registry's name. */
  readonly path: Path;
  readonly registry: string;
  /** The registry that has the records. Undefined if the scenario is invalid. */
  readonly authority: System | undefined;
  /** The systems that the owner calls. */
  readonly names: readonly string[];
  /** The other systems to which a record directs those calls at some time. */
  readonly standbys: readonly { readonly name: string; readonly system: string }[];
}

export function isRegistry({ settings }: System): boolean {
  return programs[settings.program]!.records !== undefined;
}

/** Returns the records that a registry starts with, followed by those of each `reconfigure` fault. */
export function recordsOf(
  registry: System,
  sections: Sections,
): { readonly records: Records; readonly path: Path }[] {
  const { program, options } = registry.settings;
  const initial = programs[program]!.records!(options);
  const selectors = new Set(["all", registry.name, ...registry.replicas]);
  return [
    ...(initial === undefined ? [] : [{ records: initial, path: [...registry.optionsAt, "records"] }]),
    ...allFaultsOf(sections).flatMap(({ fault, path }) =>
      "reconfigure" in fault &&
      fault.to.records !== undefined &&
      fault.reconfigure.some((selector) => selectors.has(selector))
        ? { records: fault.to.records, path: [...path, "to", "records"] }
        : [],
    ),
  ];
}

const usersCache = new WeakMap<Sections, readonly RegistryUser[]>();

export function registryUsersOf(sections: Sections): readonly RegistryUser[] {
  if (!usersCache.has(sections)) usersCache.set(sections, findUsers(sections));
  return usersCache.get(sections)!;
}

function findUsers(sections: Sections): RegistryUser[] {
  const systems = systemsOf(sections);
  const registries = new Map(systems.filter(isRegistry).map((system) => [system.name, system]));
  const userOf = (
    owner: RegistryUser["owner"],
    config: DiscoveryConfig,
    names: readonly string[],
  ): RegistryUser => {
    const registry = registryNameOf(config);
    const chain = reachable([registry], (name) => {
      const upstream = registries.has(name) ? discoveryOf(registries.get(name)!) : undefined;
      return upstream === undefined ? [] : [registryNameOf(upstream)];
    });
    const authority = Array.from(chain, (name) => registries.get(name)).find(
      (system) => system !== undefined && discoveryOf(system) === undefined,
    );
    const tables = authority === undefined ? [] : recordsOf(authority, sections);
    const standbys = names.flatMap((name) =>
      Array.from(new Set(tables.map(({ records }) => records[name]))).flatMap((system) =>
        typeof system === "string" && system !== name ? { name, system } : [],
      ),
    );
    const path = [...owner.path, "discovery", ...(typeof config === "string" ? [] : ["registry"])];
    return { owner, path, registry, authority, names, standbys };
  };
  return [
    ...clientGroupsOf(sections).flatMap((group) =>
      group.resolver !== undefined || (registries.has(group.discovery) && group.discovery !== undefined)
        ? userOf(group, group.resolver ?? group.discovery!, [group.calls!])
        : [],
    ),
    ...systems.flatMap((system) => {
      const config = discoveryOf(system);
      if (config === undefined) return [];
      const calls = programs[system.settings.program]!.calls(system.settings.options);
      return userOf(system, config, Array.from(new Set(calls.map((call) => call.system))));
    }),
  ];
}

/** Returns the edges that discovery adds to the call graph: to each registry, and to each standby system. */
export function discoveryEdgesOf(sections: Sections): { readonly from: string; readonly to: string }[] {
  return registryUsersOf(sections).flatMap(({ owner, registry, standbys }) =>
    [...standbys.map(({ system }) => system), registry].map((to) => ({ from: owner.name!, to })),
  );
}

function discoveryOf({ settings: { program, options } }: System): DiscoveryConfig | undefined {
  return programs[program]!.discovery?.(options) as DiscoveryConfig | undefined;
}

function registryNameOf(config: DiscoveryConfig): string {
  return typeof config === "string" ? config : config.registry;
}
