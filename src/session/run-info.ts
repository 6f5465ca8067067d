import { reachable, shellQuote } from "../base/index.ts";
import { applicableSearches } from "../experiments/index.ts";
import {
  connectionAssumptions,
  hasServices,
  type Cluster,
  type Program,
  type SystemCall,
} from "../runtime/index.ts";
import {
  serviceSupport,
  calledReplicas,
  callsBetween,
  ruleTargetsOf,
  clientGroupsOf,
  historyMismatchOf,
  historyModelOf,
  isQueueingCluster,
  loadPlansOf,
  parsePath,
  plannedFaults,
  programs,
  toSettingTexts,
  valueAtPath,
  type CallPolicy,
  type TimelineFault,
  regionMembers,
} from "../scenario/index.ts";
import type { BranchInfo, FaultInfo, NodeInfo, RunInfo, TagInfo } from "./api.ts";
import { hasOwnQuestion, isLessonDetached, type Branch } from "./branches/branch.ts";
import { outdatesVariants } from "./lessons/figure-variants.ts";
import { editedFileName } from "./text/run-name.ts";

/** Session-level information about a run that its branch and cluster do not provide. */
export interface RunInfoContext {
  readonly main: Branch;
  readonly restructuredText: RunInfo["restructuredText"];
  readonly questionWrittenFor: RunInfo["questionWrittenFor"];
  readonly file: string;
  readonly engine: string;
  readonly branches: readonly BranchInfo[];
  readonly canUndo: boolean;
  readonly canRedo: boolean;
  readonly keepFrom: number;
  readonly notice?: string;
}

/** Builds the static information about a run for the web app. */
export function runInfo(branch: Branch, cluster: Cluster, context: RunInfoContext): RunInfo {
  const { scenario, seed, set, isEdited, sent } = branch;
  const { main, ...rest } = context;
  const groups = clientGroupsOf(scenario.document);
  const groupOf = new Map(groups.flatMap((group) => group.clients.map((name) => [name, group] as const)));
  const [clients, ...others] = groups;
  // The UI checks the clients' history for consistency against a data model, such as a register. That check is
  // meaningful only if all clients call the same system, so `historyModel` is left undefined otherwise.
  const isOneSystem = others.every(({ calls }) => calls === clients?.calls);
  const store = calledReplicas(cluster).find(({ program }) => program.store?.contents !== undefined);
  const front = clients?.calls === store?.spec.group ? undefined : clients?.calls;
  const historyModel =
    clients !== undefined && isOneSystem && store !== undefined && historyMismatchOf(cluster) === undefined
      ? historyModelOf(clients.workload)
      : undefined;
  const regionOf = new Map(
    Array.from(regionMembers(scenario.document)).flatMap(([region, names]) =>
      names.map((name) => [name, region] as const),
    ),
  );
  const changesOf = changesByNode(scenario, cluster);
  const calls = callsBetween(scenario.document);
  const limited = limitedSystems(cluster, calls, changesOf);
  return {
    ...rest,
    branch: branch.id,
    title: scenario.title,
    concept: scenario.concept,
    seed,
    untilUs: cluster.spec.untilUs,
    nodes: cluster.nodes.map((node) => ({
      ...nodeInfo(node, groupOf.get(node.name), changesOf(node), loadPlansOf(cluster)[node.id]!, limited),
      ...(regionOf.has(node.name) && { region: regionOf.get(node.name)! }),
    })),
    calls,
    ruleTargets: ruleTargetsOf(scenario.document).flatMap(({ from, to }) => {
      const inZone = to.startsWith("zone.")
        ? cluster.nodes.filter(({ spec }) => `zone.${spec.slot?.zone}` === to)
        : [];
      const zoned = new Set(inZone.map(({ spec }) => spec.group!));
      return (zoned.size > 0 ? [...zoned] : [cluster.nodeNamed(to)?.spec.group ?? to]).map((group) => ({
        from,
        to: group,
      }));
    }),
    // List the run's time series only if it models load. Another run may still have sampled its clients in
    // order to compute a metric, but those series are not exposed.
    measures:
      hasServices(cluster.nodes) || isQueueingCluster(scenario)
        ? [
            ...cluster.samples.columns,
            ...cluster.samples.gauges!.probes.map(({ node, measure, range }) => ({
              node: node.id,
              name: `${range ? "time until" : "peak"} ${measure}`,
            })),
          ]
        : [],
    introduction:
      (scenario.document.lesson ?? scenario.document.predict) === undefined ? scenario.summary : undefined,
    figure: scenario.document.view?.figure,
    observed: scenario.document.view?.observed,
    variantSettings:
      isEdited && outdatesVariants(scenario.original, scenario.written)
        ? undefined
        : variantSettingsOf(scenario, set),
    policyChanges: scenario.document.faults.flatMap((fault) =>
      "reconfigure" in fault && !fault.disabled && fault.to.policy !== undefined
        ? { atUs: fault.at.kind === "constant" ? fault.at.us : undefined, policy: limitsOf(fault.to.policy) }
        : [],
    ),
    positions: scenario.document.view?.positions ?? {},
    tags: tagsOf(cluster),
    faults: faultsOf(branch),
    isCounted: scenario.document.run.record === "metrics",
    metricNames: scenario.metrics.map(({ name }) => name),
    params: scenario.params,
    searches: applicableSearches(scenario),
    claimsElsewhere: scenario.variantClaims,
    ...(isLessonDetached(main.scenario, scenario) ? { isLessonDetached: true } : {}),
    ...(hasOwnQuestion(main.scenario, scenario) ? { hasOwnQuestion: true } : {}),
    unchangedParams: unchangedParamsOf(scenario),
    ...predictOf(scenario.document),
    ...lessonVariantsOf(scenario.document),
    ...(historyModel === undefined ? {} : { historyModel, ...(front && { historyFront: front }) }),
    assumptions: assumptionsOf(cluster),
    ...(scenario.document.assumptions && { assumedSettings: serviceSupport!.assumedSettingsOf(scenario) }),
    keyEvents: Array.from(new Set(cluster.nodes.flatMap(({ program }) => program.display.keyEvents ?? []))),
    keepRecords: sent.records,
    keepNotes: sent.notes,
    keepHistory: sent.history,
    text: scenario.text,
    isEdited,
    set,
    fileName: fileNameOf(branch, context.file, context.branches),
    command: commandFor(branch, context),
  };
}

function unchangedParamsOf({ params, written, original }: Branch["scenario"]): string[] {
  const valueIn = (data: unknown, path: string): string =>
    JSON.stringify(valueAtPath(data, parsePath(path) ?? []));
  return params
    .filter(({ path }) => valueIn(written, path) === valueIn(original, path))
    .map(({ name }) => name);
}

function lessonVariantsOf({
  pair,
  claims,
}: Branch["scenario"]["document"]): Pick<RunInfo, "pair" | "thingsToTry"> {
  const secondSide = toSettingTexts(pair?.sides[1].with ?? {});
  const thingsToTry = claims
    .map(({ description, with: settings = {} }) => ({ description, set: toSettingTexts(settings) }))
    .filter(({ set }) => set.length > 0 && JSON.stringify(set) !== JSON.stringify(secondSide));
  if (pair === undefined) return { thingsToTry };
  const sides = pair.sides.map(({ name, description }) => ({ name, description }));
  return { thingsToTry, pair: { sides: [sides[0]!, sides[1]!], set: secondSide, outcomes: pair.outcomes } };
}

function predictOf({ predict }: Branch["scenario"]["document"]): Pick<RunInfo, "predict"> {
  if (predict === undefined) return {};
  const { at, revealAt, explanation, ...question } = predict;
  return {
    predict: {
      ...question,
      ...(at === undefined ? {} : { at: `${at}us` }),
      ...(revealAt === undefined ? {} : { revealAt: `${revealAt}us` }),
      ...(explanation === undefined ? {} : { explanation }),
    },
  };
}

const WORKLOAD_PATH = /^(clients\.[^.]+|workload)\.(rate|mix)\b/;

/** Variants are comparable only under the same workload, so they inherit the run's, unless it is what they vary. */
function variantSettingsOf(
  { document, params }: Branch["scenario"],
  set: RunInfo["set"],
): RunInfo["variantSettings"] {
  const pathOf = (name: string): string => params.find((param) => param.name === name)?.path ?? name;
  const variants = document.view?.figure?.variants?.map((one) => toSettingTexts(one.with ?? {}));
  const varied = new Set(variants?.flat().map(([name]) => pathOf(name)));
  const inherited = set.filter(([name]) => WORKLOAD_PATH.test(pathOf(name)) && !varied.has(pathOf(name)));
  return variants?.map((own) => inherited.concat(own));
}

function limitsOf({ timeoutUs, deadlineUs, retry }: CallPolicy): NonNullable<NodeInfo["policy"]> {
  return { timeoutUs: Math.min(timeoutUs, deadlineUs), maxAttempts: retry?.maxAttempts ?? 1 };
}

/** Returns a function that lists the new settings of all `reconfigure` faults that may select a given node. */
function changesByNode(
  scenario: Branch["scenario"],
  { nodes }: Cluster,
): (node: Cluster["nodes"][number]) => readonly object[] {
  const changes = scenario.document.faults.flatMap((fault) =>
    "reconfigure" in fault && !fault.disabled ? [fault] : [],
  );
  const names = new Set(nodes.flatMap(({ name, spec }) => [name, spec.group]));
  // Keep the faults that name this node or its system. Also keep those with a selector such as `random`, because it
  // might choose this node at run time.
  return ({ name, spec }) =>
    changes.flatMap(({ reconfigure, to }) =>
      reconfigure.some((word) => word === name || word === spec.group || !names.has(word)) ? [to] : [],
    );
}

/**
 * Returns the systems that put a concurrency limit, bulkhead or rate limit on their outgoing calls, plus every system
 * that they call, directly or indirectly.
 */
function limitedSystems(
  { nodes }: Cluster,
  calls: RunInfo["calls"],
  changesOf: ReturnType<typeof changesByNode>,
): ReadonlySet<string | undefined> {
  const limited = nodes
    .filter((node) =>
      [{}, ...changesOf(node)].some((change) =>
        limitsCalls(node, { ...(node.spec.options as object), ...change }),
      ),
    )
    .map(({ spec }) => spec.group);
  return reachable(limited, (name) => calls.filter(({ from }) => from === name).map(({ to }) => to));
}

/**
 * Returns the settings of a node's outgoing calls. A service can make several calls, which its program lists. A client
 * calls only one system, and its options already have the shape of a call's settings, with a top-level `policy`.
 */
function outgoingCalls(
  { program, spec }: Cluster["nodes"][number],
  options: object,
): readonly Partial<SystemCall>[] {
  return spec.kind === "client" ? [options] : programs[program.name]!.calls(options);
}

function limitsCalls(node: Cluster["nodes"][number], options: object): boolean {
  return outgoingCalls(node, options).some(({ concurrency, policy }) => {
    const { bulkhead, rateLimit } = (policy ?? {}) as Partial<CallPolicy>;
    return (concurrency ?? bulkhead ?? rateLimit) !== undefined;
  });
}

type ClientGroup = ReturnType<typeof clientGroupsOf>[number];

function nodeInfo(
  node: Cluster["nodes"][number],
  clients: ClientGroup | undefined,
  changes: readonly object[],
  load: NonNullable<NodeInfo["load"]>,
  limited: ReadonlySet<string | undefined>,
): NodeInfo {
  const { name, spec, program, costUs } = node;
  const { kind, group, calls, options } = spec;
  const termLabel = program.replication?.termLabel;
  const own = (kind === "client" ? options : {}) as { load?: object; sloLatencyUs?: number };
  // The load analysis estimates a node's capacity from its `concurrency`, so it needs to know if anything else can
  // limit the node's throughput. Check the initial settings and the settings after each `reconfigure` fault.
  //
  // Also check every pair of those faults, because two changes can create a limit that neither creates alone. For
  // example, one fault lowers `maxInFlight` and another raises `concurrency` above it.
  const variants = [{}, ...changes];
  const hasOtherBottleneck =
    costUs > 0 ||
    limited.has(group) ||
    variants.some((one) =>
      variants.some((other) =>
        program.server?.hasOtherBottleneck?.({ ...(options as object), ...one, ...other }),
      ),
    );
  const { slo, policy } = (kind === "client" ? options : {}) as { slo?: number; policy?: CallPolicy };
  const isHedging = outgoingCalls(node, options as object).some(
    (call) => (call.policy as Partial<CallPolicy> | undefined)?.hedging !== undefined,
  );
  return {
    name,
    kind,
    program: program.name,
    displayKind: kind === "client" ? "clients" : (program.display.kind ?? "store"),
    ...(program.forwarding?.isAsync === true ? { isAsync: true } : {}),
    ...(own.load !== undefined && { hasLoad: true }),
    ...(own.sloLatencyUs !== undefined && { sloLatencyUs: own.sloLatencyUs }),
    ...(group === undefined ? {} : { group }),
    ...(program.admin && {
      admin: {
        commands: program.admin.commands,
        hasTargets: program.admin.commandTargets !== undefined,
        ...(program.admin.targetlessCommands && { targetlessCommands: program.admin.targetlessCommands }),
      },
    }),
    ...(spec.shard && { shardOf: spec.shard.of }),
    ...(spec.slot && { slot: spec.slot }),
    ...(spec.isSpare && { isSpare: true }),
    ...(calls === undefined ? {} : { calls }),
    ...(spec.users !== undefined && { users: spec.users }),
    ...(clients === undefined ? {} : { workload: clients.kind }),
    ...(clients !== undefined && "rate" in clients.workload ? { hasRate: true } : {}),
    ...(slo === undefined ? {} : { slo }),
    ...(kind === "client" ? { load } : {}),
    ...(policy && { policy: limitsOf(policy) }),
    ...(isHedging ? { isHedging: true } : {}),
    ...(costUs > 0 && { cpuPerEventUs: costUs }),
    ...(program.replication?.needsMajority?.(options) === true ? { needsMajority: true } : {}),
    ...(hasOtherBottleneck ? { hasOtherBottleneck: true } : {}),
    ...(termLabel === undefined ? {} : { termLabel }),
  };
}

function tagsOf(cluster: Cluster): TagInfo[] {
  const used = Array.from(new Set(cluster.nodes.map((node) => node.program)));
  return cluster.tagNames.map((name) => {
    const style = used.map((program) => findTagInfo(program, name)).find((found) => found !== undefined);
    return style ?? { name, family: "timer", reply: false };
  });
}

function findTagInfo(program: Program, name: string): TagInfo | undefined {
  const style = Object.hasOwn(program.messages, name) ? program.messages[name] : undefined;
  return style === undefined ? undefined : { name, family: style.family, reply: style.reply === true };
}

/**
 * Returns the fault plan. A fault is marked as manually added (`isManual`) unless the scenario, as opened or last changed
 * in the editor, has the same fault at the same time, or a parameter has changed it.
 */
function faultsOf({ scenario, seed, written, set }: Branch): FaultInfo[] {
  const paths = set.map(([name]) => scenario.params.find((one) => one.name === name)?.path ?? name);
  const known = new Set(plannedFaults(written.scenario, written.seed).map(faultKey));
  return plannedFaults(scenario, seed).map((fault) => ({
    ...fault,
    isManual:
      fault.entry !== undefined &&
      !known.has(faultKey(fault)) &&
      !paths.some((path) => path.startsWith(`faults[${fault.entry}]`)),
  }));
}

function faultKey({ entry, atUs, text }: TimelineFault): string {
  return `${entry === undefined ? "" : "entry"} ${atUs} ${text}`;
}

const CONNECTIONLESS_ASSUMPTIONS = [
  "Message delays are sampled independently, so messages may be reordered unless the link is FIFO.",
  "No routing, congestion control or connections: a link only delays, loses, duplicates or reorders.",
];

/** Returns the general modeling assumptions, followed by those of each program. */
function assumptionsOf(cluster: Cluster): string[] {
  const used = new Set(cluster.nodes.map((node) => node.program));
  return [
    ...(cluster.connections === undefined ? CONNECTIONLESS_ASSUMPTIONS : connectionAssumptions()),
    "Handling a message takes no CPU time unless the scenario or a fault specifies it.",
    "Disks have no bandwidth or seeks: a write is free, a sync takes its latency.",
    "Nodes fail by stopping; there are no Byzantine faults.",
    ...Array.from(used).flatMap((program) => program.display.assumptions ?? []),
  ];
}

/**
 * Returns the command that reproduces a branch. An edited scenario needs no `--set` flags, because its text includes
 * the overrides.
 */
function commandFor(branch: Branch, { file, branches }: RunInfoContext): string {
  const { seed, set, isEdited } = branch;
  if (isEdited)
    return `npx lightcone run ${shellQuote(fileNameOf(branch, file, branches))} --seed ${shellQuote(seed)}`;
  const settings = set.map(([path, value]) => ` --set ${shellQuote(`${path}=${value}`)}`).join("");
  return `npx lightcone run ${shellQuote(file)} --seed ${shellQuote(seed)}${settings}`;
}

/** Returns the file name for saving the run's scenario. */
export function fileNameOf(
  { id, set, isEdited }: Branch,
  file: string,
  branches: readonly BranchInfo[],
): string {
  const name = file.replace(/^.*[\\/]/, "");
  return isEdited || set.length > 0 ? editedFileName(name, id, branches) : name;
}
