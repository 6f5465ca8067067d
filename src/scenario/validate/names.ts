import { formatDuration } from "../../base/index.ts";
import { UNNAMED, type Program } from "../../runtime/index.ts";
import { workloads, type EndpointMix, type WorkloadContext } from "../../workloads/index.ts";
import { checkFaults } from "./faults.ts";
import { checkFigure } from "./figure.ts";
import { checkNetwork } from "./network.ts";
import { checkNodeLists, checkNodeNames, checkOptions } from "./nodes.ts";
import { checkPair } from "./pair.ts";
import { checkProgram } from "./program.ts";
import { checkSharedClients, explainSharedName } from "./shared-clients.ts";
import { parseStateCondition } from "./state-condition.ts";
import { checkSystems, supportedWorkloads } from "./systems.ts";
import { checkNamesOf, expandChecks } from "../evaluate/checks.ts";
import { validateClaims } from "../claims/validate-claims.ts";
import type { Claim, VariantClaim } from "../claims/claim.ts";
import type { KnownNames } from "../claims/functions.ts";
import { defaultEndpointChecks, groupsWithDefaultChecks } from "../evaluate/default-checks.ts";
import { formatEdge, parseMetric, requiresHistory, type MetricNames } from "../metrics/metric-request.ts";
import { hasPath, parsePath, type Path } from "../parse/source-location.ts";
import { diagnosticInText, type Diagnostic } from "../parse/diagnostic.ts";
import { nodesOf, type Nodes, type Sections } from "../parse/parsed-sections.ts";
import { regionMembers } from "../compile/regions.ts";
import type { RequestedMetric } from "../scenario.ts";
import { isKnownPath } from "../settings/settings.ts";
import {
  findSystem,
  callersOf,
  idLookup,
  replicaGroupsOf,
  shardsOf,
  tokenReceivers,
  type ClientGroup,
  type System,
} from "../topology/systems.ts";
import { workloadOf } from "../compile/workload.ts";
import type { DataToValidate } from "../parse/yaml-text.ts";
import { programs, serviceSupport } from "../programs.ts";

export interface CheckedNames {
  readonly problems: readonly Diagnostic[];
  readonly replicas: readonly string[];
  readonly clients: readonly string[];
  readonly replicaOptions: readonly unknown[];
  readonly checks: readonly string[];
  readonly violations: readonly string[];
  readonly metrics: readonly RequestedMetric[];
  readonly claims: readonly Claim[];
  readonly claimsElsewhere: readonly VariantClaim[];
  readonly lesson?: string;
}

/** Performs the validation that the schema cannot: node, check and metric names, times outside the run, and claims. */
export function checkNames(
  sections: Sections,
  yaml: DataToValidate,
  readLesson?: (path: string) => string | undefined,
): CheckedNames {
  const nodes = nodesOf(sections, yaml);
  const options = checkOptions(nodes.systems, yaml);
  const kinds = Array.from(new Set(nodes.groups.map(({ kind }) => kind)));
  const running = Array.from(new Set(nodes.systems.map(({ program }) => program)));
  const defaultCheckKinds = groupsWithDefaultChecks(nodes.systems, nodes.groups).map(({ kind }) => kind);
  const checks = expandChecks(
    sections.checks,
    running,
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
  return {
    replicas: nodes.replicas,
    clients: nodes.clients,
    replicaOptions: options.replicaOptions,
    checks: checks.names,
    violations: checks.violations,
    metrics: metrics.metrics,
    claims: claims.claims,
    claimsElsewhere: claims.variantClaims,
    ...(lesson.text === undefined ? {} : { lesson: lesson.text }),
    problems: [
      ...checkSystems(sections, nodes, yaml),
      ...(serviceSupport?.checkRoutes(nodes) ?? []),
      ...checkNodeNames(nodes),
      ...options.problems,
      ...checkNodeLists(sections, nodes),
      ...checkNetwork(sections, nodes),
      ...checkWorkloads(sections, nodes),
      ...(serviceSupport?.checkDiscovery(sections, nodes) ?? []),
      ...checkSharedClients(sections, nodes),
      ...checkFaults(sections, nodes),
      ...(serviceSupport?.linkControllers(sections, nodes, names, options.replicaOptions) ?? []),
      ...validateModelCheck(sections, nodes),
      ...checkProgram(sections, nodes),
      ...checkTokens(nodes, options.replicaOptions),
      ...checkTimes(sections),
      ...checkOpening(sections, yaml),
      ...checkParams(sections, yaml),
      ...checkFigure(sections, yaml, nodes, names),
      ...checkPair(sections, yaml, checks.names),
      ...checks.problems,
      ...metrics.problems,
      ...claims.problems,
      ...lesson.problems,
    ].map((problem) => explainSharedName(problem, nodes)),
  };
}

/** Kinds of trace annotation (notes) that every run can emit, regardless of its programs. */
const CLUSTER_NOTES = ["fault", "fault-end", "status"];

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
  return workloads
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

function checkWorkloads(
  { run }: Sections,
  { systems, groups, replicas, areReplicasKnown }: Nodes,
): Diagnostic[] {
  if (!areReplicasKnown) return [];
  const idsOf = idLookup(systems);
  return groups.flatMap(({ workload, path, calls }) => {
    const called = findSystem(systems, calls);
    const context: WorkloadContext = {
      nodeIds: called === undefined ? new Map(replicas.map((name, id) => [name, id])) : idsOf(called),
      untilUs: run?.until ?? Infinity,
    };
    return workloadOf(workload)
      .problems(workload, context)
      .map((problem) => ({ ...problem, path: [...path, ...problem.path] }));
  });
}

function checkTimes({ run, nemesis, predict, view }: Sections): Diagnostic[] {
  if (run === undefined) return [];
  const problems: Diagnostic[] = [];
  const checkWithinRun = (us: number | undefined, path: Path): void => {
    if (us === undefined || us <= run.until) return;
    problems.push({
      path,
      problem: `${formatDuration(us)} is after the end of the run at ${formatDuration(run.until)}`,
    });
  };
  checkWithinRun(nemesis?.from, ["nemesis", "from"]);
  checkWithinRun(nemesis?.until, ["nemesis", "until"]);
  checkWithinRun(predict?.at, ["predict", "at"]);
  checkWithinRun(predict?.revealAt, ["predict", "revealAt"]);
  const { at = 0, revealAt = Infinity } = predict ?? {};
  if (revealAt < at)
    problems.push({
      path: ["predict", "revealAt"],
      problem: `the answer is revealed at ${formatDuration(revealAt)}, before the question is asked at ${formatDuration(at)}`,
    });
  checkWithinRun(view?.from, ["view", "from"]);
  checkWithinRun(view?.to, ["view", "to"]);
  return problems;
}

/**
 * Checks that a scenario with `view.opening` also has a `predict` question, because the opening text is shown only
 * until the user answers that question.
 */
function checkOpening({ view }: Sections, yaml: DataToValidate): Diagnostic[] {
  if (view?.opening === undefined || hasPath(yaml.data, ["predict"])) return [];
  return [{ path: ["view", "opening"], problem: "`view.opening` requires a `predict` question" }];
}

function checkParams({ params = {} }: Sections, yaml: DataToValidate): Diagnostic[] {
  return Object.keys(params).flatMap((name): Diagnostic[] => {
    const path = parsePath(params[name]!.path);
    if (path !== undefined && isKnownPath(yaml, path)) return [];
    const accepted = ["a path such as network.loss, cluster.options.… or faults[0].at"];
    return [
      {
        path: ["params", name, "path"],
        problem: `unknown scenario path "${params[name]!.path}"`,
        found: params[name]!.path,
        accepted,
        nearest: yaml.suggestions?.nearestPath(params[name]!.path, yaml.data),
      },
    ];
  });
}

function checkMetrics(
  { metrics = [], run }: Sections,
  names: MetricNames & Pick<Nodes, "areClientsKnown" | "areReplicasKnown">,
): { metrics: RequestedMetric[]; problems: Diagnostic[] } {
  const parsed: RequestedMetric[] = [];
  const problems: Diagnostic[] = [];
  metrics.forEach((text, index) => {
    const metric = parseMetric(text, names);
    if (metric.ok) parsed.push({ text, ...metric.value });
    if (metric.ok && run?.record === "metrics" && requiresHistory(metric.value))
      problems.push({
        path: ["metrics", index],
        problem: `${text} requires the full history, but \`run.record: metrics\` only counts operations`,
        accepted: ["run.record: full"],
      });
    if (!metric.ok && names.areReplicasKnown && names.areClientsKnown)
      problems.push(diagnosticInText(["metrics", index], metric.error));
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

/**
 * Validates the `modelCheck` section. Reports conditions that do not parse, and `symmetry` or `operations` settings
 * that no program supports.
 */
function validateModelCheck({ modelCheck }: Sections, { systems }: Nodes): Diagnostic[] {
  if (modelCheck === undefined || systems.length === 0) return [];
  const problems = (["always", "sometimes", "eventually"] as const).flatMap((key) =>
    modelCheck[key].flatMap((text, index) => {
      const condition = parseStateCondition(text, systems);
      return condition.ok ? [] : [diagnosticInText(["modelCheck", key, index], condition.error)];
    }),
  );
  if (modelCheck.symmetry && !systems.some(({ program }) => program.modelChecking?.permute !== undefined)) {
    const problem = "symmetry requires a program with interchangeable nodes";
    problems.push({ path: ["modelCheck", "symmetry"], problem, accepted: ["false"] });
  }
  const hasServer = systems.some(({ program }) => "Response" in program.messages);
  if (hasServer || modelCheck.operations.length === 0) return problems;
  const problem = "operations require a program that serves clients";
  return [...problems, { path: ["modelCheck", "operations"], problem, accepted: ["no operations"] }];
}

/**
 * Reports clients that send session tokens but can still read stale data. This happens if no store honors the tokens
 * and at least one store can return stale data.
 */
function checkTokens({ systems, groups, replicas }: Nodes, replicaOptions: readonly unknown[]): Diagnostic[] {
  const treatsTokens = (treatment: "honored" | "ignored") => (store: System) =>
    store.replicas
      // Skip replicas whose options failed to parse and are therefore undefined. `checkOptions` reports those errors.
      .flatMap((name) => replicaOptions[replicas.indexOf(name)] ?? [])
      .some((options) => store.program.store?.tokens?.(options) === treatment);
  return systems.flatMap((system) => {
    const senders = callersOf(system, groups).filter((group) => tokenPaths(group).length > 0);
    const stores = senders.length === 0 ? [] : tokenReceivers(system, systems);
    const ignoring = stores.find(treatsTokens("ignored"));
    if (ignoring === undefined || stores.some(treatsTokens("honored"))) return [];
    return senders.flatMap((group) => ignoredTokens(group, ignoring));
  });
}

function ignoredTokens(group: ClientGroup, { program }: System): Diagnostic[] {
  const tokenAware = Object.keys(programs).filter((name) => honorsTokens(name));
  const problem = `the program "${program.name}" does not support sessions: with these options, it ignores tokens and may return stale data`;
  const accepted = ["none", ...tokenAware.map((name) => `program: ${name}`)];
  return tokenPaths(group).map((path) => ({ path, problem, found: "token", accepted }));
}

function honorsTokens(name: string): boolean {
  const { program, options } = programs[name]!;
  const defaults = options.safeParse({});
  return defaults.success && program.store?.tokens?.(defaults.data) === "honored";
}

/**
 * The workload settings that determine whether clients send session tokens (`session: token`) for guarantees such as
 * read-your-writes. `overrides` holds the setting for individual clients.
 */
interface TokenFields {
  readonly session?: string;
  readonly overrides?: Readonly<Record<string, { readonly session?: string }>>;
}

function tokenPaths({ workload, path }: ClientGroup): Path[] {
  const { session, overrides = {} } = workload as TokenFields;
  const paths: Path[] = session === "token" ? [[...path, "session"]] : [];
  for (const client of Object.keys(overrides))
    if (overrides[client]!.session === "token") paths.push([...path, "overrides", client, "session"]);
  return paths;
}
