/** What only scenarios with `schemas` need. `loadPrograms` imports it on demand. */
import { formatNumber, memoize } from "../base/index.ts";
import { measureNode, schemaOf, type Cluster, type Resolutions, type Value } from "../runtime/index.ts";
import { resolutionsOf, schemaProblems, type Schemas } from "../schemas/index.ts";
import type { Diagnostic } from "./parse/diagnostic.ts";
import { optionProblem } from "./parse/node-options.ts";
import { systemsSelectedBy, type Sections } from "./parse/parsed-sections.ts";
import {
  clientGroupsOf,
  findSystem,
  isStore,
  systemsBehind,
  systemsOf,
  type ClientGroup,
  type System,
} from "./topology/systems.ts";

export { schemasSchema } from "../schemas/index.ts";

type Key = "readerSchema" | "writerSchema";

const resolved = new WeakMap<Schemas, Resolutions | null>();

/** Returns the value of `Linked.resolutions`: null if the `schemas` section is invalid. */
export function linkSchemas({ schemas }: Sections): Resolutions | null {
  if (schemas === undefined) return null;
  if (!resolved.has(schemas))
    resolved.set(schemas, schemaProblems(schemas).length > 0 ? null : resolutionsOf(schemas));
  return resolved.get(schemas) ?? null;
}

/** Returns a function that gives the `size` of a record in bytes, or undefined if no schema has a size. */
export function recordSizesOf({
  schemas = {},
}: Sections): ((value: Value) => number | undefined) | undefined {
  if (Object.values(schemas).every(({ size }) => size === undefined)) return undefined;
  const sizeOf = memoize((version: string | undefined) => schemas[nameOf(version ?? "")]?.size);
  return (value) => sizeOf(schemaOf(value));
}

/** Validates the schemas, and rejects operations that cannot work on records. */
export function checkSchemas(sections: Sections): Diagnostic[] {
  if (sections.schemas === undefined) return [];
  const systems = systemsOf(sections);
  const writers = systems.filter((system) => versionsUsed(system, "writerSchema", sections).length > 0);
  const stores = writers.flatMap((writer) => systemsBehind(writer, systems).filter(isStore));
  const withRecords = new Set([...writers, ...stores]);
  return [
    ...schemaProblems(sections.schemas).map((problem) => optionProblem(problem, ["schemas"])),
    ...clientGroupsOf(sections).flatMap((group) => {
      const entry = findSystem(systems, group.calls);
      const holder = entry && [entry, ...systemsBehind(entry, systems)].find((one) => withRecords.has(one));
      return holder === undefined ? [] : checkOperations(group, holder);
    }),
  ];
}

/** A client does not know the version of a stored record, so it can neither compare nor modify one. */
function checkOperations({ kind, workload, path }: ClientGroup, { name = "cluster" }: System): Diagnostic[] {
  const reason = `because "${name}" handles records with a schema`;
  const kinds = ["key-value", "write-then-read"];
  if (!kinds.includes(kind))
    return [
      {
        path: [...path, "kind"],
        problem: `the workload "${kind}" is not supported, ${reason}`,
        found: kind,
        accepted: kinds,
      },
    ];
  const {
    rate,
    thinkTime,
    mix = {},
    script = [],
  } = workload as {
    readonly rate?: unknown;
    readonly thinkTime?: unknown;
    readonly mix?: { readonly cas?: number; readonly update?: number };
    readonly script?: readonly object[];
  };
  const problem = `clients cannot use compare-and-set, ${reason}; use an \`update\` step with \`write: cas\``;
  const isGenerated = (rate ?? thinkTime) !== undefined && (mix.cas ?? 0) + (mix.update ?? 0) > 0;
  return [
    ...(isGenerated
      ? [
          {
            path,
            atKey: true,
            problem: `${problem}, and set a \`mix\` without \`cas\`, which the default includes`,
            accepted: ["mix: { read: 1, write: 1 }"],
          },
        ]
      : []),
    ...script.flatMap((entry, index) =>
      "cas" in entry ? { path: [...path, "script", index], problem } : [],
    ),
  ];
}

/** Returns warnings about schemas that no service writes, and readers that no record can reach. */
export function schemaWarnings(sections: Sections): string[] {
  const systems = systemsOf(sections);
  const namesUsed = (system: System, key: Key): string[] => versionsUsed(system, key, sections).map(nameOf);
  return Object.keys(sections.schemas ?? {}).flatMap((name) => {
    const writers = systems.filter((system) => namesUsed(system, "writerSchema").includes(name));
    if (writers.length === 0)
      return `\`schemas.${name}\` has no effect: no service has a version of it as its \`writerSchema\`.`;
    const holders = new Set(writers.flatMap((writer) => systemsBehind(writer, systems)));
    return systems
      .filter((system) => namesUsed(system, "readerSchema").includes(name))
      .filter((reader) => ![reader, ...systemsBehind(reader, systems)].some((one) => holders.has(one)))
      .map(
        ({ path }) =>
          `\`${path.join(".")}.readerSchema\` has no effect: no record of "${name}" can reach this service.`,
      );
  });
}

/** Describes the services that have misread or rejected records so far, for the summary of a run. */
export function findRecordProblems({ nodes, nowUs }: Cluster): Record<"misread" | "rejected", string[]> {
  const readers = nodes.filter(({ program }) => program.metrics?.measures?.["records-read"] !== undefined);
  const systems = Array.from(Map.groupBy(readers, ({ spec }) => spec.group ?? "cluster"));
  const describe = (measure: string, verb: string): string[] =>
    systems.flatMap(([system, members]) => {
      const names = Object.keys(members[0]!.program.metrics!.measures ?? {});
      const total = (name: string): number =>
        members.reduce((sum, node) => sum + measureNode(node, nowUs)[names.indexOf(name)]!, 0);
      const count = total(measure);
      return count === 0
        ? []
        : `the \`readerSchema\` of "${system}" ${verb} ${formatNumber(count)} of ${formatNumber(total("records-read"))} records`;
    });
  return {
    misread: describe("records-misread", "got wrong values from"),
    rejected: describe("decode-errors", "rejected"),
  };
}

/** Returns the versions that any node of a system can have as its reader's or writer's schema during a run. */
function versionsUsed(system: System, key: Key, sections: Sections): string[] {
  const { options, nodeOptions, replicaSet } = system.settings;
  const systems = systemsOf(sections);
  const actions = [
    ...(sections.faults ?? []),
    ...Object.values(sections.controllers ?? {}).flatMap((rule) => rule.do),
  ] as readonly ({ readonly reconfigure?: readonly string[]; readonly to?: unknown } | undefined)[];
  const changes = actions
    .filter((action) =>
      action?.reconfigure?.some((word) => systemsSelectedBy(word, { systems }).includes(system)),
    )
    .map((action) => action!.to);
  return [options, ...Object.values(nodeOptions), ...Object.values(replicaSet?.versions ?? {}), ...changes]
    .map((one) => (one as Partial<Record<Key, unknown>>)[key])
    .filter((version) => typeof version === "string");
}

function nameOf(version: string): string {
  return version.split(".", 1)[0]!;
}
