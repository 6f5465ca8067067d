import { UNNAMED, type Program } from "../../runtime/index.ts";
import type { EndpointMix } from "../../workloads/index.ts";
import { loadedWorkloads } from "../compile/workload.ts";
import { checkOptions } from "./node-options.ts";
import { replicaGroupsOf, shardsOf, supportedWorkloads, type System } from "../topology/systems.ts";
import { checkNamesOf, expandChecks } from "../evaluate/checks.ts";
import { validateClaims } from "../claims/validate-claims.ts";
import type { Claim, VariantClaim } from "../claims/claim.ts";
import type { KnownNames } from "../claims/functions.ts";
import { defaultEndpointChecks, groupsWithDefaultChecks } from "../evaluate/default-checks.ts";
import { formatEdge, parseMetric, requiresHistory, type MetricNames } from "../metrics/metric-request.ts";
import { diagnosticInText, type Diagnostic } from "./diagnostic.ts";
import { nodesOf, type Nodes, type Sections } from "./parsed-sections.ts";
import type { Path } from "./source-location.ts";
import { regionMembers } from "../compile/regions.ts";
import type { RequestedMetric } from "../scenario.ts";
import type { DataToValidate } from "./yaml-text.ts";
import { programs, serviceSupport } from "../programs.ts";

/** The parsed node options, checks, metrics and claims of a scenario, with the names that they can refer to. */
export interface ResolvedNames {
  readonly problems: Readonly<Record<"options" | "controllers" | "results", readonly Diagnostic[]>>;
  readonly nodes: Nodes;
  readonly names: MetricNames;
  readonly replicaOptions: readonly unknown[];
  readonly checks: readonly string[];
  readonly violations: readonly string[];
  readonly metrics: readonly RequestedMetric[];
  readonly claims: readonly Claim[];
  readonly claimsElsewhere: readonly VariantClaim[];
  readonly lesson?: string;
}

/** Parses the parts of a scenario that refer to its nodes and programs, and that a run needs. */
export function resolveNames(
  sections: Sections,
  yaml: DataToValidate,
  readLesson?: (path: string) => string | undefined,
): ResolvedNames {
  const nodes = nodesOf(sections, yaml);
  const options = checkOptions(nodes.systems, yaml);
  const kinds = Array.from(new Set(nodes.groups.map(({ kind }) => kind)));
  const running = Array.from(new Set(nodes.systems.map(({ program }) => program)));
  const defaultCheckKinds = groupsWithDefaultChecks(nodes.systems, nodes.groups).map(({ kind }) => kind);
  const checks = expandChecks(
    sections.checks,
    nodes.areClientsKnown ? running : [],
    kinds,
    defaultCheckKinds,
    defaultEndpointChecks(nodes.systems),
  );
  const names = {
    ...nodes,
    members: membersOf(nodes),
    sharded: new Set(shardsOf(nodes.systems).keys()),
    regions: regionMembers(sections),
    endpointsOf: lazyLookup(() => endpointsOf(nodes)),
    resourcesOf: lazyLookup(() => resourcesOf(nodes)),
    edges: edgesOf(nodes),
    hasPrices: (yaml.data as Sections).prices !== undefined,
    untilUs: sections.run?.until ?? Infinity,
    suggestions: yaml.suggestions,
  };
  const metrics = checkMetrics(sections, names);
  const claims = validateClaims(sections, yaml, {
    ...names,
    checks: checkNamesOf(running, kinds),
    ...notesAndRolesOf(running),
  });
  const lesson = checkLesson(sections, readLesson);
  const controllers = serviceSupport?.linkControllers(sections, nodes, names, options.replicaOptions) ?? [];
  return {
    nodes,
    names,
    replicaOptions: options.replicaOptions,
    checks: checks.names,
    violations: checks.violations,
    metrics: metrics.metrics,
    claims: claims.claims,
    claimsElsewhere: claims.variantClaims,
    ...(lesson.text === undefined ? {} : { lesson: lesson.text }),
    problems: {
      options: options.problems,
      controllers,
      results: [...checks.problems, ...metrics.problems, ...claims.problems, ...lesson.problems],
    },
  };
}

/** Kinds of trace annotation (notes) that every run can emit, regardless of its programs. */
const CLUSTER_NOTES = ["fault", "fault-end", "status", "write-stall", "write-stall-end"];

/** Returns the kinds of trace annotation (notes) and the node roles that the programs define. */
function notesAndRolesOf(running: readonly Program[]): Pick<KnownNames, "notes" | "roles"> {
  return {
    notes: [...running.flatMap(({ display }) => display.notes ?? []), ...CLUSTER_NOTES],
    roles: running.flatMap(({ replication }) => replication?.roles ?? []),
  };
}

type NamesByNode = ReadonlyMap<string, readonly string[]>;

/** Creates the table on first use, because it has an entry for each node and few scenarios need it. */
function lazyLookup(create: () => NamesByNode): (node: string) => readonly string[] {
  let table: NamesByNode | undefined;
  return (node) => (table ??= create()).get(node) ?? [];
}

/** Returns the nodes of each named system, version, zone and client group. A sharded system has those of its shards. */
function membersOf({ systems, groups }: Nodes): NonNullable<MetricNames["members"]> {
  return new Map([
    ...systems.flatMap(({ name, replicas }) => (name === undefined ? [] : [[name, replicas] as const])),
    ...Array.from(
      shardsOf(systems),
      ([name, shards]) => [name, shards.flatMap(({ replicas }) => replicas)] as const,
    ),
    ...replicaGroupsOf(systems),
    ...groups.flatMap(({ name, clients }) => (name === undefined ? [] : [[name, clients] as const])),
  ]);
}

/** Returns the endpoints that each replica serves and that each client calls by name. */
function endpointsOf({ systems, groups }: Nodes): NamesByNode {
  const served = systems.flatMap((system) => {
    const { program, settings, replicas } = system;
    const names =
      program.store === undefined
        ? Array.from(program.server?.endpoints?.(settings.options)?.keys() ?? [])
        : operationsOf(system);
    return replicas.map((name) => [name, names] as const);
  });
  const called = groups.flatMap(({ workload, clients }) => {
    const { endpointMix = [], script = [] } = workload as {
      readonly endpointMix?: EndpointMix;
      readonly script?: readonly { readonly endpoint?: string }[];
    };
    const names = Array.from(new Set([...endpointMix, ...script].flatMap(({ endpoint }) => endpoint ?? [])));
    return clients.map((name) => [name, names] as const);
  });
  return new Map([...served, ...called]);
}

/** Returns the operations that a store can receive. */
function operationsOf({ program, settings }: System): string[] {
  const served = supportedWorkloads(program, settings.options);
  return loadedWorkloads()
    .filter(({ name }) => served.includes(name))
    .flatMap(({ operations, sentOperations }) => sentOperations ?? Object.keys(operations));
}

function resourcesOf({ systems }: Nodes): NamesByNode {
  return new Map(
    systems.flatMap(({ program, settings, replicas }) => {
      const names = program.server?.resources?.(settings.options) ?? [];
      return replicas.map((name) => [name, names] as const);
    }),
  );
}

function edgesOf({ systems, groups }: Nodes): string[] {
  const ofSystems = systems.flatMap(({ name = UNNAMED.replica, settings: { program, options } }) =>
    programs[program]!.calls(options).map(({ system }) => formatEdge(name, system)),
  );
  const ofClients = groups.map(({ name = UNNAMED.client, calls = UNNAMED.replica }) =>
    formatEdge(name, calls),
  );
  return Array.from(new Set([...ofClients, ...ofSystems]));
}

/** Parses the entries of `metrics`, followed by the other metrics that the outcomes of a pair use. */
function checkMetrics(
  { metrics = [], run, pair }: Sections,
  names: MetricNames & Pick<Nodes, "areClientsKnown" | "areReplicasKnown">,
): { metrics: RequestedMetric[]; problems: Diagnostic[] } {
  const parsed: RequestedMetric[] = [];
  const problems: Diagnostic[] = [];
  const paths = new Map<string, Path>();
  for (const [index, { metric }] of pair?.outcomes.entries() ?? [])
    if (metric !== undefined && !metrics.includes(metric))
      paths.set(metric, ["pair", "outcomes", index, "metric"]);
  [...metrics, ...paths.keys()].forEach((text, index) => {
    const path = paths.get(text) ?? ["metrics", index];
    const metric = parseMetric(text, names);
    if (metric.ok) parsed.push({ text, ...metric.value });
    if (metric.ok && run?.record === "metrics" && requiresHistory(metric.value))
      problems.push({
        path,
        problem: `${text} requires the full history, but \`run.record: metrics\` only counts operations`,
        accepted: ["run.record: full"],
      });
    if (!metric.ok && names.areReplicasKnown && names.areClientsKnown)
      problems.push(diagnosticInText(path, metric.error));
  });
  return { metrics: parsed, problems };
}

function checkLesson(
  { lesson }: Sections,
  readLesson?: (path: string) => string | undefined,
): { text?: string; problems: Diagnostic[] } {
  if (lesson === undefined || readLesson === undefined) return { problems: [] };
  const text = readLesson(lesson);
  if (text !== undefined) return { text, problems: [] };
  return { problems: [{ path: ["lesson"], problem: "the lesson cannot be read", found: lesson }] };
}
