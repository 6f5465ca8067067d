/** Resolves a scenario's `prices` and the locations of its nodes. See docs/cost.md. */
import { addToGroup } from "../../base/index.ts";
import type { Billing, Location, NodePrices } from "../../runtime/index.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import { programs } from "../programs.ts";
import type { Scenario } from "../scenario.ts";
import {
  clientGroupsOf,
  findSystem,
  firstIdsOf,
  isController,
  systemsOf,
  type System,
} from "../topology/systems.ts";
import { costWindowsOf } from "./recording.ts";
import { regionMembers } from "./regions.ts";

export type Prices = NonNullable<Scenario["document"]["prices"]>;

/** The key of a price map that applies to all systems without an entry. */
export const OTHER_SYSTEMS = "default";

const BYTES_PER_GB = 1e9;

/** Returns undefined if the scenario has no `prices`. */
export function billingOf(scenario: Scenario): Billing | undefined {
  const { document, clients } = scenario;
  const { prices } = document;
  if (prices === undefined) return undefined;
  const systems = systemsOf(document);
  const locations = locationsOf(document);
  const firstIds = firstIdsOf(systems);
  const ofReplicas = systems.flatMap((system) => {
    const owner = ownerOf(system, systems);
    const price = (key: keyof Prices): number | undefined => priceOf(prices[key], owner);
    const isBilled = isMachine(system);
    const { companionOf } = system.settings;
    const own: NodePrices = {
      parent: companionOf === undefined ? undefined : firstIds.get(findSystem(systems, companionOf)!),
      perHour: isBilled ? (price("replicaHour") ?? 0) : 0,
      storagePerMonth: isBilled
        ? ((price("storageGBMonth") ?? 0) * (system.settings.disk.size ?? 0)) / BYTES_PER_GB
        : 0,
      perRequest: isStated(system) ? (price("millionRequests") ?? 0) / 1e6 : 0,
      perCrossZoneByte: (price("crossZoneGB") ?? 0) / BYTES_PER_GB,
      perCrossRegionByte: (price("crossRegionGB") ?? price("crossZoneGB") ?? 0) / BYTES_PER_GB,
    };
    return system.replicas.map(() => own);
  });
  return {
    locations: [...scenario.replicas, ...clients].map((name) => locations.get(name)!),
    prices: ofReplicas,
    windows: costWindowsOf(scenario),
  };
}

/** Returns false for the controllers and routers that the simulator adds. */
function isStated(system: System): boolean {
  return !isController(system) && system.program.sharding === undefined;
}

/** Returns whether the replicas of a system are billed. The machines of a replicated stream are its brokers. */
export function isMachine(system: System): boolean {
  const { program, options } = system.settings;
  return isStated(system) && programs[program]!.companions?.(options, system.name ?? "") === undefined;
}

/** Returns the name under which a system is written in the scenario. Undefined for `cluster`. */
export function ownerOf(system: System, systems: readonly System[]): string | undefined {
  const { companionOf } = system.settings;
  const { name, settings } = companionOf === undefined ? system : findSystem(systems, companionOf)!;
  return settings.shardOf ?? name;
}

export function priceOf(price: Prices[keyof Prices], system: string | undefined): number | undefined {
  if (typeof price !== "object") return price;
  return system !== undefined && Object.hasOwn(price, system) ? price[system] : price[OTHER_SYSTEMS];
}

/**
 * Returns the location of every node, by name. An entry of `network.regions` is a zone if a replica set has a zone of
 * that name, or if it lies within another entry.
 */
export function locationsOf(sections: Sections): ReadonlyMap<string, Location> {
  const systems = systemsOf(sections);
  const zones = zoneNamesOf(systems);
  const entries = regionEntriesByNode(sections);
  const locate = (name: string, zone?: string): [string, Location] => {
    const own = entries.get(name) ?? [];
    const [region, inner] = own.filter((entry) => !zones.has(entry));
    return [name, { region, zone: zone ?? own.find((entry) => zones.has(entry)) ?? inner }];
  };
  const locations = [
    ...systems.flatMap(({ replicas, settings }) =>
      replicas.map((name, at) => locate(name, settings.replicaSet?.slots[at]!.zone)),
    ),
    ...clientGroupsOf(sections).flatMap(({ clients }) => clients.map((name) => locate(name))),
  ];
  return new Map(locations);
}

/** Returns the zones of all replica sets. */
export function zoneNamesOf(systems: readonly System[]): ReadonlySet<string> {
  return new Set(
    systems.flatMap(({ settings }) => settings.replicaSet?.slots.flatMap(({ zone }) => zone ?? []) ?? []),
  );
}

/** Returns the entries of `network.regions` that contain each node, the largest first. */
export function regionEntriesByNode(sections: Sections): ReadonlyMap<string, readonly string[]> {
  const entries = new Map<string, string[]>();
  for (const [entry, nodes] of Array.from(regionMembers(sections)).sort(
    ([, a], [, b]) => b.length - a.length,
  ))
    for (const node of nodes) addToGroup(entries, node, entry);
  return entries;
}
