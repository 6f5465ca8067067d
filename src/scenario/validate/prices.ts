import { asRecord, formatList } from "../../base/index.ts";
import { OTHER_SYSTEMS, ownerOf, regionEntriesByNode, zoneNamesOf } from "../compile/billing.ts";
import { regionMembers } from "../compile/regions.ts";
import { unknownKeys, type Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import type { DataToValidate } from "../parse/yaml-text.ts";
import { isController, isStore } from "../topology/systems.ts";

/** Validates the system names in `prices`, the locations that traffic prices depend on, and `valueSize`. */
export function checkPrices(
  sections: Sections,
  nodes: Nodes,
  { data, original = data }: DataToValidate,
): Diagnostic[] {
  const { prices = {} } = sections;
  const { systems, areReplicasKnown } = nodes;
  if (!areReplicasKnown) return [];
  const owners = systems.flatMap((system) => (isController(system) ? [] : (ownerOf(system, systems) ?? [])));
  const accepted = [...new Set([...owners, ...systemsInStudy(sections, original)]), OTHER_SYSTEMS];
  return [
    ...Object.entries(prices).flatMap(([key, price]) =>
      typeof price === "object" ? unknownKeys(Object.keys(price), ["prices", key], "system", accepted) : [],
    ),
    ...((prices.crossZoneGB ?? prices.crossRegionGB) === undefined ? [] : checkLocations(sections, nodes)),
    ...systems
      .filter((system) => system.settings.valueSize !== undefined && !isStore(system))
      .filter(({ program }) => program.network?.sizeBytes === undefined || !("Response" in program.messages))
      .filter(({ program }) => !["cache", "queue", "stream"].includes(program.display.kind ?? ""))
      .map(({ path }) => ({
        path: [...path, "valueSize"],
        atKey: true,
        problem: "`valueSize` applies only to stores, caches, queues, streams and push servers",
        accepted: ["`requestSize` and `responseSize` on a service or its endpoints"],
      })),
  ];
}

/** Returns the systems that any candidate of the scenario's study has. One price list serves all candidates. */
function systemsInStudy({ study }: Sections, original: unknown): string[] {
  if (study === undefined) return [];
  const designs = Object.values(study.candidates).flatMap((candidate) => [candidate, candidate.with]);
  return [original, ...designs].flatMap((design) =>
    Object.entries(asRecord(design)).flatMap(([key, value]) =>
      key === "services" ? Object.keys(asRecord(value)) : (/^services\.([^.]+)$/.exec(key)?.[1] ?? []),
    ),
  );
}

/** Reports the first node that `network.regions` places in more than one region or zone. */
function checkLocations(sections: Sections, { systems }: Nodes): Diagnostic[] {
  const zones = zoneNamesOf(systems);
  const members = regionMembers(sections);
  const entriesOf = regionEntriesByNode(sections);
  const slotZones = new Map(
    systems.flatMap(({ replicas, settings }) =>
      (settings.replicaSet?.slots ?? []).map(({ zone }, at) => [replicas[at]!, zone] as const),
    ),
  );
  const nested = new Map<string, boolean>();
  const isWithin = (inner: string, outer: string): boolean => {
    const key = `${inner} ${outer}`;
    if (!nested.has(key))
      nested.set(
        key,
        members.get(inner)!.every((one) => entriesOf.get(one)!.includes(outer)),
      );
    return nested.get(key)!;
  };
  for (const [node, entries] of entriesOf) {
    const [region, ...inner] = entries.filter((entry) => !zones.has(entry));
    const own = new Set([
      ...inner,
      ...entries.filter((entry) => zones.has(entry)),
      ...(slotZones.get(node)?.split(" ") ?? []),
    ]);
    if (own.size <= 1 && inner.every((entry) => isWithin(entry, region!))) continue;
    const places = [...(region === undefined ? [] : [region]), ...own].map((place) => `"${place}"`);
    return [
      {
        path: ["network", "regions", entries.at(-1)!],
        atKey: true,
        problem: `a price of traffic requires one location for each node, but ${node} is in ${formatList(places)}`,
        accepted: ["regions that do not overlap", "zones that each lie within one region"],
      },
    ];
  }
  return [];
}
