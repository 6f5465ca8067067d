import { formatDuration } from "../../base/index.ts";
import type { WorkloadContext } from "../../workloads/index.ts";
import { checkFaults } from "./faults.ts";
import { checkFigure, checkObserved } from "./figure.ts";
import { checkPrices } from "./prices.ts";
import { checkNetwork } from "./network.ts";
import { checkNodeLists, checkNodeNames } from "./nodes.ts";
import { checkPair } from "./pair.ts";
import { checkProgram } from "./program.ts";
import { checkSharedClients, explainSharedName } from "./shared-clients.ts";
import { parseStateCondition } from "./state-condition.ts";
import { checkSystems } from "./systems.ts";
import { hasPath, parsePath, type Path } from "../parse/source-location.ts";
import { diagnosticInText, type Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import { isKnownPath } from "../settings/settings.ts";
import {
  findSystem,
  callersOf,
  idLookup,
  tokenReceivers,
  type ClientGroup,
  type System,
} from "../topology/systems.ts";
import { workloadOf } from "../compile/workload.ts";
import type { DataToValidate } from "../parse/yaml-text.ts";
import { programs, schemaSupport, serviceSupport, storageSupport, transportSupport } from "../programs.ts";
import type { ResolvedNames } from "../parse/resolve-names.ts";

/** Performs the validation that the schema cannot, such as of node names and times. Includes the errors of `resolveNames`. */
export function checkNames(sections: Sections, yaml: DataToValidate, resolved: ResolvedNames): Diagnostic[] {
  const { nodes, names, problems } = resolved;
  return [
    ...checkSystems(sections, nodes, yaml),
    ...(serviceSupport?.checkRoutes(nodes) ?? []),
    ...checkNodeNames(nodes),
    ...problems.options,
    ...checkNodeLists(sections, nodes),
    ...checkNetwork(sections, nodes),
    ...checkPrices(sections, nodes, yaml),
    ...nodes.systems.flatMap((system) => storageSupport?.checkStorage(system) ?? []),
    ...(schemaSupport?.checkSchemas(sections) ?? []),
    ...(transportSupport?.checkTransport(sections) ?? []),
    ...checkWorkloads(sections, nodes),
    ...(serviceSupport?.checkDiscovery(sections, nodes) ?? []),
    ...checkSharedClients(sections, nodes),
    ...checkFaults(sections, nodes, yaml.data),
    ...problems.controllers,
    ...validateModelCheck(sections, nodes),
    ...checkProgram(sections, nodes),
    ...checkTokens(nodes, resolved.replicaOptions),
    ...checkTimes(sections),
    ...checkOpening(sections, yaml),
    ...checkParams(sections, yaml),
    ...checkFigure(sections, yaml, nodes, names),
    ...checkObserved(sections, nodes),
    ...checkPair(sections, yaml, resolved.checks),
    ...problems.results,
  ].map((problem) => explainSharedName(problem, nodes));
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
