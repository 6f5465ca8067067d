import { EndpointFeatures } from "../topology/endpoint-features.ts";
import { EndpointGraph } from "../topology/endpoints.ts";
import { pluralize, formatDuration, isDeepEqual, isRecord, referencesIn } from "../../base/index.ts";
import { hasTimeout, retryBackoffUs, type CallPolicy } from "../../rpc/index.ts";
import {
  completeSettings,
  NEVER_APPLIES,
  type Condition,
  type ContextField,
  type Ineffective,
  type Usage,
} from "../../runtime/index.ts";
import { clientPolicies } from "../../workloads/index.ts";
import { optionsIn } from "../parse/node-options.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import { requestedMetrics } from "../compile/recording.ts";
import { formatPath, valueAtPath, type Path } from "../parse/source-location.ts";
import { documentJsonSchema } from "../schema/json-schema.ts";
import { schemasAt } from "../schema/schema-walk.ts";
import { programs } from "../programs.ts";
import { programServesClients } from "../validate/program.ts";
import {
  commonToShards,
  isStore,
  systemsBehind,
  tokenReceivers,
  sparesOf,
  type ClientGroup,
  type System,
} from "../topology/systems.ts";
import {
  forwardedBy,
  isSequential,
  maxInFlight,
  priorityOf,
  tenantProblem,
  tenantsOf,
  traceFlows,
  whyIgnored,
  type Flow,
} from "./request-flow.ts";
import { placementWarnings } from "./placement.ts";
import { findOverridden } from "./overridden-links.ts";
import {
  isService,
  isSystem,
  settingsOf,
  type Edge,
  type Owner,
  type Topology,
  type WorkloadSettings,
} from "./topology.ts";

/** A path in the scenario, and the settings below it that would have no effect. */
type Findings = readonly [Path, Ineffective];

/** The new settings of a `reconfigure` fault. */
type Change = Extract<FaultEntry, { reconfigure: unknown }>["to"];

/**
 * Warns about settings that cannot affect any run, because they need another setting, caller or fault that the scenario
 * lacks.
 *
 * @param addsFaults - Whether the caller injects additional faults, so that any node may restart.
 */
export function ineffectiveSettings(topology: Topology, addsFaults: boolean): string[] {
  const flows = traceFlows(topology);
  const findings: Findings[] = [
    ...topology.groups.flatMap((group) => clientFindings(group, topology, addsFaults)),
    ...policyFindings(topology, flows),
    ...networkFindings(topology, addsFaults),
    ...reconfigureFindings(topology, flows, addsFaults),
  ];
  const toWarnings = ([parent, reasons]: Findings): string[] =>
    Object.entries(reasons).flatMap(([option, reason]) => {
      const path = writtenPath(optionPath(parent, option), topology.scenario.written);
      if (reason === false || isNeutral(option, topology.scenario.written, path)) return [];
      return [`\`${formatPath(path)}\` ${describeReason(reason)}`];
    });
  const warnings = [
    ...commonToShards(topology.systems, (system) =>
      systemFindings(system, flows.get(system)!, topology, addsFaults).flatMap(toWarnings),
    ),
    ...findings.flatMap(toWarnings),
  ];
  return [
    ...warnings,
    ...topology.systems.flatMap((system) => [
      ...deduplicationWarnings(system, flows.get(system)!, topology),
      ...placementWarnings(system, flows.get(system)!, topology),
      ...unreadCacheWarnings(system, flows.get(system)!, topology),
      ...adaptiveLifoWarnings(system, topology),
      ...unusableConcurrencyWarnings(system, topology, warnings),
    ]),
  ];
}

/** Appends the dotted path of an option to `parent`. */
export function optionPath(parent: Path, option: string): Path {
  return [...parent, ...option.split(".").map((key) => (/^\d+$/.test(key) ? Number(key) : key))];
}

/**
 * Returns the path as the user wrote it, which is shorter if they used a shorthand such as `connections: 5` for
 * `connections: { max: 5 }`.
 */
function writtenPath(path: Path, written: unknown): Path {
  const parent = path.slice(0, -1);
  return path.at(-1) === "max" && typeof valueAtPath(written, parent) === "number" ? parent : path;
}

/** Returns the part of a warning that follows the name of the setting or fault. */
export function describeReason(reason: string): string {
  return `${reason.startsWith(NEVER_APPLIES) ? "" : "has no effect: "}${reason}.`;
}

/** Returns whether a value is absent or disables its feature, so that no effect is expected. */
export function isNeutral(option: string, written: unknown, path: Path): boolean {
  const value = valueAtPath(written, path);
  // A zero that replaces another default, as in `startTimeout: 0`, is meant to have an effect.
  const isZero = (one: unknown): boolean => /^0+(\.0*)?[a-z%]*$/.test(String(one));
  if (
    isZero(value) &&
    schemasAt(documentJsonSchema(), path, written).some((one) => "default" in one && !isZero(one["default"]))
  )
    return false;
  // For most options, `false` just leaves a feature off, so no effect is expected. The options listed below default to
  // true, so a user who sets one to `false` expects an effect.
  if (value === false)
    return !/^(blocking|dependencies|fencing|commitWait|durable|selfDemotion|waitForDetach|firstCommitterWins|readRepair|(.*\.)?onFailure)$/.test(
      option,
    );
  // These presets only select the default policy as the base for other settings.
  if (value === "failover" || value === "proxy") return option.endsWith("policy.preset");
  if (value === "all") return option.endsWith("retryMethods");
  if (value === 0) return option !== "priority" && option !== "queueSize";
  return value === undefined || (typeof value === "string" && /^(0+(\.0*)?[a-z%]*|none)$/.test(value));
}

function systemFindings(
  system: System,
  flows: readonly Flow[],
  topology: Topology,
  addsFaults: boolean,
): Findings[] {
  const { program, path, optionsAt, settings } = system;
  const variants = topology.optionsOf(system);
  const usage = usageOf(system, flows, topology, addsFaults);
  // Whether the system's concurrency, queue and rate limit settings stay the same for the whole run. If a `reconfigure`
  // fault changes them, requests may start to queue. Options such as `queueTimeout` could then take effect, so they get
  // no warning.
  const isFixed = !topology.isChanged(
    system,
    "concurrency",
    "maxInFlight",
    "queueSize",
    "queueDiscipline",
    "rateLimit",
  );
  // Selects the wording of the warning about an option that is useless on a single protocol node, such as a heartbeat
  // interval. The option's timers may still use CPU time and so change the run. In that case, "has no effect" would be
  // wrong, so the warning uses the weaker wording "never applies".
  const timersUseCpu = !isService(system) && system.replicas.length === 1 && mayDelayTimers(system, topology);
  // A change to one key of a map, such as `replication.acks`, can give the other keys an effect.
  const changedMaps = Object.keys(program.config?.partialOptions ?? {}).filter((map) =>
    topology.isChanged(system, map),
  );
  const ineffectiveInAll = (all: readonly unknown[]): Ineffective => {
    const [first = {}, ...others] = all.map(
      (options) => program.config?.ineffectiveOptions?.(options, usage) ?? {},
    );
    const common = Object.entries(first).filter(
      ([option]) =>
        others.every((other) => typeof other[option] === "string") &&
        !isMeasured(option, system, topology) &&
        !changedMaps.some((map) => option.startsWith(`${map}.`)) &&
        (isFixed ||
          !["queueDiscipline", "queueTimeout", "loadShedding", "cores", "queueSize"].includes(option)),
    );
    return Object.fromEntries(
      common.map(([option, reason]) => [option, reason && (timersUseCpu ? NEVER_APPLIES + reason : reason)]),
    );
  };
  // Warn that `disk.flushInterval` has no effect only if no node of this system crashes. Even a node that never
  // restarts counts, because the data flushed to its disk determines which updates are reported as lost.
  const crashes =
    usage.restarts ||
    topology.faults.some((fault) => "crash" in fault && topology.ownersOf(fault.crash).includes(system));
  const noDisk = topology.whyNoDisk(system);
  const usesTime = variants.some((options) => program.timing?.usesTimeOfDay?.(options));
  const clocks = Object.keys(valueAtPath(topology.scenario.written, [...path, "clocks"]) ?? {}).map(
    (name): [string, string | false] =>
      topology.ownersOf([name]).includes(system) && program.timing?.ignoresWallClock !== true
        ? [`clocks.${name}.offset`, !usesTime && `the program "${program.name}" measures only intervals`]
        : [`clocks.${name}`, "these nodes use only a monotonic clock"],
  );
  return [
    [optionsAt, { ...overriddenOnAllNodes(system), ...ineffectiveInAll(variants) }],
    ...nodeOptionFindings(system, topology, ineffectiveInAll),
    [path, usage.restarts ? {} : stoppedNodeFindings(system)],
    [
      path,
      {
        "disk.fsyncLatency": noDisk,
        "disk.iops": noDisk,
        "disk.bandwidth": noDisk,
        "disk.readLatency":
          valueAtPath(topology.scenario.written, [...path, "storage"]) === undefined &&
          "only a storage engine reads from the disk",
        "disk.flushInterval":
          noDisk || (settings.disk.flushInterval !== undefined && !crashes && "no node crashes"),
        ...Object.fromEntries(clocks),
      },
    ],
  ];
}

/**
 * Marks the per-node settings of `initiallyDown` nodes as having no effect. Call this only for a system in which no
 * node restarts, so that those nodes never run.
 */
function stoppedNodeFindings(system: System): Ineffective {
  return Object.fromEntries(
    sparesOf(system).flatMap((name) =>
      ["nodeOptions", "cpuPerEvent"].map((key) => [
        `${key}.${name}`,
        "the node is `initiallyDown` and never restarts",
      ]),
    ),
  );
}

function overriddenOnAllNodes({ replicas, settings: { nodeOptions } }: System): Ineffective {
  if (replicas.some((name) => nodeOptions[name] === undefined)) return {};
  const [first = [], ...others] = replicas.map((name) => Object.keys(nodeOptions[name] ?? {}));
  // A system-level option normally has no effect if every node overrides it. The exceptions are the options that name
  // downstream systems (`calls`, `consumer` and `consumerGroups`), because their system-level values determine which
  // systems the nodes may call.
  const keys = first.filter(
    (key) =>
      !["calls", "consumer", "consumerGroups"].includes(key) && others.every((other) => other.includes(key)),
  );
  return Object.fromEntries(
    keys.map((key) => [key, `${NEVER_APPLIES}\`nodeOptions\` replaces it on every node`]),
  );
}

/**
 * Finds the per-node overrides (`nodeOptions`) that have no effect. An override is reported if the option does nothing
 * in all of these cases:
 *
 * - On its own node, with the new value.
 * - On its own node, with the system-level value. This rules out an override that serves to turn a feature off.
 * - On every other node, if the system runs a protocol. Protocol nodes interact, so one node's setting can affect its
 *   peers.
 *
 * @param ineffectiveInAll - Returns the options that have no effect in every one of the given sets of options.
 */
function nodeOptionFindings(
  system: System,
  topology: Topology,
  ineffectiveInAll: (all: readonly unknown[]) => Ineffective,
): Findings[] {
  const { path, optionsAt, settings } = system;
  const entry = programs[settings.program]!;
  const shared = optionsIn(valueAtPath(topology.scenario.written, optionsAt), entry);
  const peers = isService(system) ? [] : topology.optionsOf(system);
  return Object.entries(settings.nodeOptions).flatMap(([name, own]) => {
    const options = entry.options.parse({ ...shared, ...own });
    const reasons = Object.entries(ineffectiveInAll([options, ...peers])).filter(([option]) => {
      const key = option.split(".")[0]!;
      if (key !== option || !(key in own)) return key in own;
      const { [key]: _, ...rest } = own;
      const without = entry.options.safeParse({ ...shared, ...rest });
      return (
        !(key in shared) || (without.success && typeof ineffectiveInAll([without.data])[key] === "string")
      );
    });
    return [[[...path, "nodeOptions", name], Object.fromEntries(reasons)] as const];
  });
}

/**
 * Reports ineffective settings in `reconfigure` faults, using the same checks as for the initial settings. A setting is
 * reported only if it is ineffective for every target of the fault.
 */
function reconfigureFindings(
  topology: Topology,
  flows: ReadonlyMap<System, readonly Flow[]>,
  addsFaults: boolean,
): Findings[] {
  const changes = topology.scenario.document.faults.flatMap((fault, index) =>
    "reconfigure" in fault && !fault.disabled
      ? [{ index, to: fault.to, owners: topology.ownersOf(fault.reconfigure) }]
      : [],
  );
  const checks = new Map<System, ((to: Change) => Ineffective)[]>();
  for (const system of new Set(changes.flatMap(({ owners }) => owners.filter(isSystem)))) {
    const all = topology.faults.flatMap((fault) =>
      "reconfigure" in fault && topology.ownersOf(fault.reconfigure).includes(system) ? fault.to : [],
    );
    const usage = usageOf(system, flows.get(system)!, topology, addsFaults);
    checks.set(
      system,
      topology.optionsOf(system).map((options) => createChangeCheck(system, options as Change, all, usage)),
    );
  }
  const reasonsFor = (owner: Owner, to: Change): Ineffective[] => {
    if (isSystem(owner)) return checks.get(owner)!.map((check) => check(to));
    const { policy } = to;
    if (policy === undefined) return [];
    const edge = topology.edgesFrom(owner)[0]!;
    return topology.calleesOf(owner, owner.calls).map((callee) => {
      const reasons = Object.entries({
        ...layerFindings(policy),
        ...conflictRetryFindings(owner, policy, topology),
        ...contextFindings({ ...edge, to: callee }, policy, [], topology),
      });
      return Object.fromEntries(reasons.map(([option, reason]) => [`policy.${option}`, reason]));
    });
  };
  return changes.map(({ index, to, owners }) => {
    const [first = {}, ...others] = owners.flatMap((owner) => reasonsFor(owner, to));
    const common = Object.entries(first).filter(([option]) =>
      others.every((other) => typeof other[option] === "string"),
    );
    return [["faults", index, "to"], Object.fromEntries(common)];
  });
}

/**
 * Returns a function that takes the new settings of one `reconfigure` fault and finds those that have no effect.
 *
 * @param initial - The system's options at the start of the run.
 * @param all - The new settings of every `reconfigure` fault and action for this system. They are needed because one fault can
 *   give another's setting an effect, for example by lowering `concurrency` so that requests queue.
 */
function createChangeCheck(
  { program }: System,
  initial: Change,
  all: readonly Change[],
  usage: Usage,
): (to: Change) => Ineffective {
  const states = [initial, ...all];
  // Avoid a false warning about a queue setting by checking it against the longest queue that the run could have. The
  // queue is longest when the system serves the fewest requests concurrently and rejects the fewest:
  //
  // - Use the lowest `concurrency` that the system ever has.
  // - If a fault changes `maxInFlight` or `queueSize`, treat that limit as unlimited, since the fault may raise it.
  const slots = states.reduce((min, state) => Math.min(min, state.concurrency ?? Infinity), Infinity);
  const isMaxInFlightFixed = all.every((change) => change.maxInFlight === undefined);
  const isQueueSizeFixed = all.every((change) => change.queueSize === undefined);
  const check = (change: Change): Ineffective =>
    program.config?.ineffectiveOptions?.(
      {
        ...initial,
        ...(!isMaxInFlightFixed && { maxInFlight: undefined }),
        ...(!isQueueSizeFixed && { queueSize: undefined }),
        ...completeSettings(program, initial, change),
        ...(slots < Infinity && { concurrency: slots }),
      },
      usage,
    ) ?? {};
  const summarize = (key: keyof Change): { isConstant: boolean; replacesEffect: boolean } => {
    const values = states
      .map((state) => state[key])
      .filter((value, index) => index === 0 || value !== undefined);
    // Whether the option `key` has an effect with any of the values that it takes during the run. If so, do not warn
    // about a `reconfigure` fault that sets it to an inactive value, because that fault may serve to turn the feature
    // off.
    //
    // The queue discipline `fifo` counts as having an effect only with `loadShedding`, where it permits adaptive LIFO.
    const replacesEffect = values.some((value) =>
      value === "fifo"
        ? "loadShedding" in initial && initial.loadShedding !== undefined
        : value !== undefined && !check({ [key]: value })[key],
    );
    return { isConstant: values.every((value) => isDeepEqual(value, values[0])), replacesEffect };
  };
  const keysOf = (change: Change): (keyof Change)[] => Object.keys(change) as (keyof Change)[];
  const summaries = new Map(Array.from(new Set(all.flatMap(keysOf)), (key) => [key, summarize(key)]));
  return (to) => {
    const topLevelReasons = keysOf(to).map((key): [string, string | false] => {
      const { isConstant, replacesEffect } = summaries.get(key)!;
      // Whether the fault resets internal state: the rate limiter, the queue timeouts or the adaptive limit. That
      // happens even if the setting already has the new value, so the warning must use the weaker wording "never
      // applies" instead of "has no effect".
      const resets =
        key === "rateLimit" ||
        key === "queueTimeout" ||
        (key === "maxInFlight" && typeof to.maxInFlight === "object");
      if (isConstant) return [key, `${resets ? NEVER_APPLIES : ""}the setting already has this value`];
      return [key, !replacesEffect && (check({ [key]: to[key] })[key] ?? false)];
    });
    // Another fault can give the keys of a map an effect.
    const sharedMaps = keysOf(to).filter(
      (key) => program.config?.partialOptions?.[key] && all.some((other) => other !== to && key in other),
    );
    const nestedReasons = Object.entries(check(to)).filter(
      ([option]) => !sharedMaps.some((map) => option.startsWith(`${map}.`)),
    );
    return Object.fromEntries([...nestedReasons, ...topLevelReasons]);
  };
}

function usageOf(system: System, flows: readonly Flow[], topology: Topology, addsFaults: boolean): Usage {
  const { faults, scenario } = topology;
  const isTarget = (selector: readonly string[]): boolean => topology.ownersOf(selector).includes(system);
  const callees = new Set(topology.edgesFrom(system).map(({ to }) => to));
  // The model checker issues its own operations, so assume below that a scenario with `modelCheck` has reads, writes
  // and deletes, whatever its clients send.
  const isModelChecked = valueAtPath(scenario.written, ["modelCheck"]) !== undefined;
  // A program that serves no clients, such as a failover manager, sends requests that belong to no flow.
  const hasOwnCaller = topology
    .edgesTo(system)
    .some(({ from, sends }) => sends === "both" && isSystem(from) && !programServesClients(from.program));
  let tenants: ReadonlySet<string> | undefined;
  return {
    replicas: system.replicas.length,
    calleeReplicas: callees.size === 1 ? Array.from(callees)[0]!.replicas.length : 0,
    reachesStore: Array.from(callees)
      .flatMap((callee) => [
        callee,
        ...systemsBehind(callee, topology.systems, ({ program }) => program.forwarding?.isAsync === true),
      ])
      .some(isStore),
    maxInFlight: addsFaults ? Infinity : maxInFlight(system, topology),
    mayStall: addsFaults || mayDelayTimers(system, topology),
    restarts:
      addsFaults ||
      system.settings.replicaSet !== undefined ||
      scenario.document.nemesis !== undefined ||
      faults.some((fault) =>
        "restart" in fault
          ? isTarget(fault.restart)
          : "crash" in fault && fault.for !== undefined && isTarget(fault.crash),
      ),
    hasNodeOptions: topology.optionsOf(system).length > 1,
    hasClockBehind:
      Object.values(system.settings.clocks).some(({ offset }) => offset < 0) ||
      faults.some((fault) => "clock-step" in fault && fault.by < 0 && isTarget(fault["clock-step"])),
    isOperated:
      faults.some((fault) => "admin" in fault && isTarget(fault.admin)) ||
      Array.from(callees).some(({ settings }) => settings.replicaSet !== undefined),
    hasConnections: linksOf(topology).some(([, link]) => link.connections !== undefined),
    hasReads: isModelChecked || hasOwnCaller || flows.some(({ kind }) => kind === "reads"),
    hasWrites: isModelChecked || hasOwnCaller || flows.some(({ kind }) => kind === "writes"),
    hasDeletes:
      isModelChecked ||
      topology.systems.some((one) => topology.edgesFrom(one).some(({ deletes }) => deletes === true)) ||
      flows.some(({ group }) => ["delete", "remove"].some((f) => topology.operationsOf(group).has(f))),
    hasSessionTokens: flows.some(({ group, contextFields }) => {
      if (!contextFields.has("session")) return false;
      const { session, overrides } = settingsOf(group);
      return (
        session === "token" ||
        topology.hasParameter(group, "session") ||
        Object.values(overrides).some((own) => "session" in own)
      );
    }),
    hasDeadlines: hasOwnCaller || flows.some(({ contextFields }) => contextFields.has("deadline")),
    countSagaSteps: (saga) =>
      Array.from(new EndpointFeatures(topology.systems).participantsOf(saga).values()).flat().length,
    hasTenant: (tenant) =>
      (tenants ??= new Set(
        flows.flatMap((flow) => (flow.contextFields.has("tenant") ? tenantsOf(flow) : [])),
      )).has(tenant),
    tenantProblem: tenantProblem(flows),
    priorityProblem: new Set(flows.map(priorityOf)).size <= 1 && "all requests have the same `priority`",
    cancellationProblem:
      !flows.some(({ contextFields }) => contextFields.has("cancellation")) &&
      "no cancellation arrives. A caller's `policy` needs `propagateCancellation: true` and a timeout or hedging, and any service in between needs `cancellable: true`",
  };
}

/** Warns about a cache in front of endpoints of which none counts as a read. */
function unreadCacheWarnings(system: System, flows: readonly Flow[], topology: Topology): string[] {
  const isUnread = flows.length > 0 && flows.every(({ kind }) => kind === "writes");
  if (system.program.forwarding?.cacheTtlUs === undefined || !isUnread) return [];
  return new EndpointGraph(topology.systems)
    .servicesBehind(system)
    .slice(0, 1)
    .map(
      ({ name }) =>
        `"${system.name}" caches nothing, because no reads arrive. An endpoint of "${name}" that calls no store is a read only with \`readOnly: true\`.`,
    );
}

/** Warns if compare-and-set operations arrive at a system that deduplicates only plain writes. */
function deduplicationWarnings(system: System, flows: readonly Flow[], topology: Topology): string[] {
  const { name = "cluster", program } = system;
  const [option] = topology
    .optionsOf(system)
    .flatMap((options) => program.server?.deduplicatesOnlyWrites?.(options) ?? []);
  const hasCas = flows
    .filter(({ kind }) => kind === "writes")
    .some(({ group }) => Array.from(topology.operationsOf(group)).some((f) => f === "cas" || f === "update"));
  if (option === undefined) return [];
  const graph = new EndpointGraph(topology.systems);
  const updater = topology.systems.find((caller) =>
    graph
      .callsOf(caller)
      .some((call) => call.use === "update" && graph.reachedBy(graph.system(call.system)!).includes(system)),
  );
  if (updater !== undefined)
    return [
      `"${name}" cannot deduplicate the \`update\` steps of "${updater.name}" with \`${option}\`, because a retried request reads the value again. Make those steps \`idempotent\`.`,
    ];
  return hasCas
    ? [
        `"${name}" does not deduplicate compare-and-sets: \`${option}\` does not store the result of the first attempt.`,
      ]
    : [];
}

/** Warns about each `reconfigure` fault whose queue discipline disables `loadShedding.adaptiveLifo`. */
function adaptiveLifoWarnings(system: System, topology: Topology): string[] {
  const options = topology.optionsOf(system) as readonly { loadShedding?: { adaptiveLifo: boolean } }[];
  if (!options.some(({ loadShedding }) => loadShedding?.adaptiveLifo === true)) return [];
  const setting = formatPath([...system.optionsAt, "loadShedding", "adaptiveLifo"]);
  return topology.scenario.document.faults.flatMap((fault, index) =>
    "reconfigure" in fault &&
    !fault.disabled &&
    (fault.to.queueDiscipline ?? "fifo") !== "fifo" &&
    topology.ownersOf(fault.reconfigure).includes(system)
      ? [
          `\`faults[${index}].to.queueDiscipline\` disables \`${setting}\`, which applies only to \`queueDiscipline: fifo\`.`,
        ]
      : [],
  );
}

/**
 * Warns about each `concurrency` setting that can never be reached, because the system's only caller has a lower limit
 * on requests in flight.
 *
 * @param warnings - Existing warnings. Settings that they already name are skipped.
 */
function unusableConcurrencyWarnings(
  system: System,
  topology: Topology,
  warnings: readonly string[],
): string[] {
  const [edge, ...others] = topology.edgesTo(system);
  if (edge?.concurrency?.bound === undefined || others.length > 0 || !isSystem(edge.from)) return [];
  const { from } = edge;
  const { bound, option } = edge.concurrency;
  if (topology.optionsOf(from).length > 1) return [];
  const { document, written } = topology.scenario;
  const limit = bound.limit * from.replicas.length;
  const changes = document.faults.flatMap((fault, index) =>
    "reconfigure" in fault && !fault.disabled && topology.ownersOf(fault.reconfigure).includes(system)
      ? [["faults", index, "to"]]
      : [],
  );
  return [system.optionsAt, ...changes].flatMap((parent) => {
    const slots = valueAtPath(written, [...parent, "concurrency"]);
    const name = `\`${formatPath([...parent, "concurrency"])}\``;
    return typeof slots === "number" && slots > limit && !warnings.some((text) => text.startsWith(name))
      ? `${name} is ${slots}, but \`${formatPath(optionPath(from.optionsAt, option))}\` allows at most ${pluralize(limit, "request")} in flight per node unless a request times out.`
      : [];
  });
}

/**
 * Finds the client settings that cannot affect any run. A group-level setting is reported only if it has no effect on
 * any of the clients that inherit it.
 */
function clientFindings(group: ClientGroup, topology: Topology, addsFaults: boolean): Findings[] {
  const settings = settingsOf(group);
  const { overrides } = settings;
  const policies = clientPolicies(group.workload);
  const check = (own: object, policy = policies.group) => ({
    own: withFlatPolicy(own),
    reasons: {
      ...clientSettingFindings(group, { ...settings, ...own }, topology),
      "policy.deadline": !addsFaults && !mayDelayTimers(group, topology) && whyNoDeadline(policy),
    } as Ineffective,
  });
  const named = Object.entries(overrides).map(([name, own]) => ({
    name,
    ...check(own, policies.overrides.get(name)),
  }));
  const clients = named.length < group.clients.length ? [check({}), ...named] : named;
  const keys = new Set(clients.flatMap(({ own, reasons }) => Object.keys({ ...reasons, ...own })));
  const common = Array.from(keys, (key): [string, string | false] => {
    const reasons = clients.filter(({ own }) => !(key in own)).map((client) => client.reasons[key] ?? false);
    return [key, !reasons.includes(false) && (reasons[0] ?? "`overrides` replaces it for every client")];
  });
  return [
    [group.path, Object.fromEntries(common)],
    ...named.map(({ name, reasons }): Findings => [[...group.path, "overrides", name], reasons]),
  ];
}

/**
 * Replaces the key `policy` with the dotted paths of its settings, because each setting overrides the group's policy
 * separately.
 */
function withFlatPolicy({ policy = {}, ...others }: { readonly policy?: object }): object {
  const entries = Object.entries(policy).flatMap(([layer, value]) =>
    isRecord(value) ? Object.keys(value).map((key) => `${layer}.${key}`) : layer === "preset" ? [] : layer,
  );
  return { ...others, ...Object.fromEntries(entries.map((path) => [`policy.${path}`, true])) };
}

/**
 * Explains why a client's deadline never expires, assuming that timers fire on time. Returns false if the deadline can
 * expire.
 */
function whyNoDeadline(policy: CallPolicy): string | false {
  // Without retries, a request can still be redirected to another node up to twice. The timeout restarts each time, so
  // the request can take three timeouts in total.
  const longestUs = 3 * policy.timeoutUs * policy.timeoutMultipliers[0]!;
  return (
    !hasRetries(policy) &&
    (policy.hedging ?? policy.bulkhead) === undefined &&
    policy.deadlineUs > longestUs &&
    `${NEVER_APPLIES}without retries, \`timeout\` ends every call within ${formatDuration(longestUs)}, including redirects`
  );
}

function clientSettingFindings(
  group: ClientGroup,
  { rate, thinkTime, from, until = Infinity, keys, mix, session }: WorkloadSettings,
  topology: Topology,
): Ineffective {
  const forAllCallees = (why: (callee: System) => string | false): string | false => {
    const reasons = topology.calleesOf(group, group.calls).map(why);
    return !reasons.includes(false) && reasons[0]!;
  };
  const isScripted = rate === undefined && thinkTime === undefined && "it requires `rate` or `thinkTime`";
  const isLate =
    from >= Math.min(until, topology.scenario.untilUs) &&
    "`from` is not before `until` and the end of the run";
  const isSingleNode = forAllCallees(
    ({ replicas }) => replicas.length === 1 && "the system has only one node",
  );
  return {
    ...Object.fromEntries(["from", "until", "maxOperations", "mix"].map((key) => [key, isScripted])),
    rate: isLate,
    thinkTime: isLate,
    arrivals: rate === undefined && "it requires `rate`",
    keyDistribution:
      isScripted || ((typeof keys === "number" ? keys : keys?.length) === 1 && "there is only one key"),
    scan: isScripted || (!mix?.["scan"] && "it requires `mix.scan`"),
    target: isSingleNode,
    readTarget: isSingleNode || (!topology.kindsOf(group).includes("reads") && "these clients do not read"),
    session: session === "token" && forAllCallees((callee) => whyNoTokens(callee, topology)),
    tenant: forAllCallees((callee) => whyIgnored(callee, "tenant", topology)),
    priority: forAllCallees((callee) => whyIgnored(callee, "priority", topology)),
  };
}

/** Explains why the session tokens of requests to `first` reach no store. Returns false if they reach one. */
function whyNoTokens(first: System, topology: Topology): string | false {
  const receivers = tokenReceivers(first, topology.systems);
  if (!receivers.every(isService)) return false;
  const [barrier] = receivers;
  return barrier === undefined
    ? "these requests reach no store"
    : `the ${barrier.program.name} "${barrier.name ?? barrier.replicas[0]}" does not pass session tokens on`;
}

/**
 * Reports ineffective policy settings. If several calls share a policy, a setting is reported only if it is ineffective
 * for all of those calls.
 */
function policyFindings(topology: Topology, flows: ReadonlyMap<System, readonly Flow[]>): Findings[] {
  const byPath = new Map<string, Findings>();
  const checked = new Map<unknown, Set<System>>();
  for (const edge of topology.edges) {
    const { from, to, policy, policyAt, basePolicyAt } = edge;
    // Thousands of steps can call the same system with the same policy.
    const callees = checked.get(policy) ?? new Set();
    if (policy === undefined || (isSystem(from) && callees.has(to) && byPath.has(formatPath(policyAt))))
      continue;
    checked.set(policy, callees.add(to));
    const reasons: Ineffective = {
      ...layerFindings(policy),
      ...firstRetryFindings(policy),
      ...conflictRetryFindings(from, policy, topology),
      ...contextFindings(edge, policy, isSystem(from) ? flows.get(from)! : [], topology),
    };
    for (const path of basePolicyAt === undefined ? [policyAt] : [policyAt, basePolicyAt]) {
      const before = byPath.get(formatPath(path))?.[1] ?? reasons;
      const common = Object.entries(before).filter(([option]) => typeof reasons[option] === "string");
      byPath.set(formatPath(path), [path, Object.fromEntries(common)]);
    }
  }
  return Array.from(byPath.values());
}

/**
 * Marks the `retry` setting as never applying if the deadline always expires before the first retry is sent. A separate
 * check looks for settings that a finished run never used, but it misses this case, because it counts a retry as soon
 * as the retry is scheduled.
 */
function firstRetryFindings(policy: CallPolicy): Ineffective {
  const { timeoutUs, timeoutMultipliers, deadlineUs, retry } = policy;
  // A failover can retry without a backoff, and so can the last retry of `same-then-algorithm`.
  if (retry === undefined || !hasRetries(policy) || /^(failover|same-then)/.test(retry.target)) return {};
  const failureUs =
    retry.retryOn.join() === "timeout" && timeoutUs < Infinity ? timeoutUs * timeoutMultipliers[0]! : 0;
  const backoffs = [false, true].map((wasThrottled) => retryBackoffUs(retry, 1, wasThrottled, 0, 0, 0));
  const earliestUs = Math.floor(failureUs + Math.min(...backoffs));
  return { retry: earliestUs > deadlineUs && `${NEVER_APPLIES}\`deadline\` expires before the first retry` };
}

/**
 * Suppresses the "has no effect" warnings about `retry` settings for clients that send updates. An update is a read
 * followed by a compare-and-set. If the compare-and-set finds a different value, the client repeats the update
 * according to its `retry` settings. Those settings therefore matter even if the policy never retries an error or a
 * timeout.
 */
function conflictRetryFindings(from: Owner, { retry }: CallPolicy, topology: Topology): Ineffective {
  if (
    retry === undefined ||
    retry.maxAttempts === 1 ||
    isSystem(from) ||
    !topology.operationsOf(from).has("update")
  )
    return {};
  const schedule =
    retry.retryOn.length > 0
      ? []
      : [
          "initialBackoff",
          "multiplier",
          "maxBackoff",
          "jitter",
          "additiveJitter",
          "compoundJitter",
          "capAfterJitter",
        ];
  return Object.fromEntries(["retry", ...schedule.map((key) => `retry.${key}`)].map((key) => [key, false]));
}

/**
 * Returns whether a pause or a busy CPU can delay the timers of a system or client group, so that a timeout is handled
 * after the deadline.
 */
function mayDelayTimers(owner: Owner, topology: Topology): boolean {
  const usesCpu = isSystem(owner)
    ? owner.settings.cpuPerEvent !== 0
    : topology.systems.some(({ settings }) => typeof settings.cpuPerEvent !== "number");
  const delayed = topology.faults.flatMap((fault) =>
    "pause" in fault ? fault.pause : "slow-node" in fault ? fault["slow-node"] : [],
  );
  return (
    usesCpu || topology.scenario.document.nemesis !== undefined || topology.ownersOf(delayed).includes(owner)
  );
}

function hasRetries({ retry }: CallPolicy): boolean {
  return retry !== undefined && retry.maxAttempts !== 1 && retry.retryOn.length > 0;
}

function layerFindings(policy: CallPolicy): Ineffective {
  const {
    timeoutUs,
    retry,
    hedging,
    circuitBreaker,
    rateLimit,
    bulkhead,
    outerGates,
    innerGates,
    timeoutIncludesQueue,
  } = policy;
  const noRetries = !hasRetries(policy) && "there are no retries";
  const attempts = noRetries === false ? retry!.maxAttempts : 1;
  const backoff = [
    "initialBackoff",
    "throttledBackoff",
    "multiplier",
    "maxBackoff",
    "jitter",
    "additiveJitter",
    "backoffOn",
    "retryMethods",
    "retryAfter",
    "target",
  ];
  const noWindow = circuitBreaker?.windowKind !== "time" && "it applies only to a time-based window";
  const isCount = circuitBreaker?.isRate === false && "it requires `failureRateThreshold`";
  const isDecorrelated = retry?.jitter === "decorrelated";
  const isCapped = (key: "initialBackoffUs" | "throttledBackoffUs"): string | false =>
    retry !== undefined &&
    retry[key] > retry.maxBackoffUs &&
    (isDecorrelated || !(retry.capAfterJitter || retry.compoundJitter)) &&
    `${NEVER_APPLIES}\`maxBackoff\` reduces it to ${formatDuration(retry.maxBackoffUs)}`;
  const hasQueue = (bulkhead?.queueSize ?? 0) > 0;
  const gates = [...outerGates, ...innerGates];
  const isDefaultOrder =
    (outerGates.length === 0 || (noRetries !== false && hedging === undefined && !hasQueue)) &&
    !(timeoutIncludesQueue && hasQueue) &&
    isDeepEqual(
      gates,
      ["adaptiveThrottling", "circuitBreaker", "rateLimit", "bulkhead"].filter((gate) =>
        gates.some((one) => one === gate),
      ),
    );
  return {
    ...Object.fromEntries(backoff.map((key) => [`retry.${key}`, noRetries])),
    "retry.retryOn": retry?.maxAttempts === 1 && noRetries,
    "retry.initialBackoff": noRetries || isCapped("initialBackoffUs"),
    "retry.throttledBackoff": noRetries || isCapped("throttledBackoffUs"),
    "retry.multiplier":
      noRetries || (retry?.maxAttempts === 2 && !isDecorrelated && "there is only one retry"),
    "retry.additiveJitter":
      noRetries || (retry?.compoundJitter === true && !isDecorrelated && "`compoundJitter` ignores it"),
    "retry.compoundJitter":
      noRetries ||
      (isDecorrelated && "decorrelated jitter always computes the backoff from the previous backoff"),
    "retry.capAfterJitter":
      noRetries ||
      ((isDecorrelated || retry?.compoundJitter === true) &&
        "a backoff that is computed from the previous backoff is always capped after jitter"),
    "retry.retryAfter.onExceeded":
      !noRetries &&
      Math.min(retry!.retryAfter.maxUs, retry!.retryAfter.maxExtraUs) === Infinity &&
      "it requires `retryAfter.max` or `retryAfter.maxExtra`",
    "retry.retryAfter.maxExtra":
      !noRetries &&
      retry!.retryAfter.maxExtraUs >= retry!.retryAfter.maxUs &&
      `${NEVER_APPLIES}\`retryAfter.max\` is always reached first`,
    timeout:
      timeoutUs * Math.min(...policy.timeoutMultipliers) > policy.deadlineUs &&
      `${NEVER_APPLIES}\`deadline\` expires first`,
    order: isDefaultOrder && "with these layers, it is equivalent to the default order",
    retryBudget: noRetries,
    timeoutMultipliers: timeoutUs === Infinity && "there is no `timeout`",
    [`timeoutMultipliers.${attempts}`]:
      timeoutUs < Infinity && `a call has at most ${pluralize(attempts, "round")}`,
    "circuitBreaker.minCalls": isCount,
    "circuitBreaker.compat.inclusiveThreshold": isCount,
    "circuitBreaker.compat.countShortCircuited": isCount || noWindow,
    "circuitBreaker.compat.retainOnClose":
      (circuitBreaker?.windowKind === "row" &&
        "the success that closes the breaker also resets the count of consecutive failures") ||
      (circuitBreaker?.closeOnLateSuccess === false &&
        (circuitBreaker.halfOpenCalls === 0 || circuitBreaker.halfOpenFailureThreshold > 0) &&
        "with `halfOpenCalls: 0` or `halfOpenFailureThreshold`, the breaker always closes with an empty window"),
    "circuitBreaker.buckets": noWindow,
    "circuitBreaker.compat.windowAdvance": noWindow,
    "circuitBreaker.halfOpenFailureThreshold":
      (circuitBreaker?.halfOpenCalls === 0 && "`halfOpenCalls` is 0") ||
      (circuitBreaker?.halfOpenCalls === 1 &&
        circuitBreaker.retainOnClose === "nothing" &&
        circuitBreaker.lateResults === "decides" &&
        "with `halfOpenCalls: 1`, the first result closes or reopens the breaker"),
    "rateLimit.burst":
      rateLimit?.algorithm !== "token-bucket" && "it applies only to `algorithm: token-bucket`",
    "bulkhead.queueTimeout": bulkhead?.queueSize === 0 && "it requires `bulkhead.queueSize`",
  };
}

/**
 * Finds the call policy settings that have no effect between one particular caller and callee. For example,
 * `propagateDeadline` has no effect if the callee ignores deadlines.
 *
 * @param incoming - The requests that the caller receives from upstream. Empty if the caller is a client group.
 */
function contextFindings(
  edge: Edge,
  policy: CallPolicy,
  incoming: readonly Flow[],
  topology: Topology,
): Ineffective {
  const { from, to } = edge;
  const { circuitBreaker } = policy;
  const arrives = (field: ContextField): boolean =>
    incoming.some(({ contextFields }) => contextFields.has(field));
  const inherits = (field: ContextField): boolean =>
    isSystem(from) && arrives(field) && forwardedBy(from, topology).includes(field);
  const lacks = (field: ContextField): string =>
    `this policy has no \`timeout\` or \`deadline\`${isSystem(from) && arrives(field) ? `, and the ${from.program.name} "${from.name}" does not pass on its caller's ${field}` : ""}`;
  const inheritsDeadline = inherits("deadline");
  const ignored = whyIgnored(to, "cancellation", topology);
  const mayAbandon =
    hasTimeout(policy) ||
    inheritsDeadline ||
    inherits("cancellation") ||
    policy.hedging !== undefined ||
    topology.edgesTo(to).some((one) => one.from === from && one.isCanceledBySibling === true);
  return {
    ...(hasRetries(policy) &&
      !reachesRateLimit(to, topology) &&
      Object.fromEntries(
        ["max", "maxExtra", "onExceeded"].map((key) => [
          `retry.retryAfter.${key}`,
          "only a `rateLimit` sends Retry-After, and these calls reach no system that has one",
        ]),
      )),
    "circuitBreaker.halfOpenCalls":
      circuitBreaker !== undefined &&
      circuitBreaker.halfOpenCalls > 1 &&
      circuitBreaker.inherited.halfOpenCalls > 0 &&
      circuitBreaker.halfOpenFailureThreshold === 0 &&
      isSequential({ ...edge, policy }, topology) &&
      `${NEVER_APPLIES}each client has one call in flight, and without \`halfOpenFailureThreshold\` the first result closes or reopens the breaker`,
    propagateCancellation: mayAbandon ? ignored && NEVER_APPLIES + ignored : lacks("cancellation"),
    propagateDeadline:
      !inheritsDeadline && (hasTimeout(policy) ? whyIgnored(to, "deadline", topology) : lacks("deadline")),
  };
}

function reachesRateLimit(first: System, topology: Topology): boolean {
  const reached = new Set([first]);
  for (const system of reached) {
    const options = topology.optionsOf(system) as readonly { readonly rateLimit?: unknown }[];
    const isSelectable =
      topology.isChanged(system, "rateLimit") || topology.hasParameter(system, "rateLimit");
    if (isSelectable || options.some(({ rateLimit }) => rateLimit !== undefined)) return true;
    for (const { to } of topology.edgesFrom(system)) reached.add(to);
  }
  return false;
}

type Link = Partial<Topology["scenario"]["document"]["network"]["clients"] & object>;

export function linksOf({ scenario }: Topology): readonly (readonly [Path, Link])[] {
  const { network } = scenario.document;
  return [
    [["network"], network],
    [["network", "clients"], network.clients ?? {}],
    ...network.links.map((link, index) => [["network", "links", index], link] as const),
  ];
}

function networkFindings(topology: Topology, addsFaults: boolean): Findings[] {
  const { network, nemesis } = topology.scenario.document;
  const links = linksOf(topology);
  const reorders =
    addsFaults ||
    nemesis?.kinds.includes("reorder") === true ||
    topology.faults.some((fault) => "reorder" in fault) ||
    links.some(([, { reorder = 0 }]) => reorder > 0);
  const hasBandwidth = links.some(([, { bandwidth }]) => bandwidth !== undefined);
  // Resolves one end of a `network.links` entry to systems and client groups. There, `all` means replicas and clients.
  // `ownersOf` follows the rule for faults, where `all` means only replicas, so add the clients explicitly.
  const owners = (ends: readonly string[]) =>
    topology.ownersOf(ends.includes("all") ? [...ends, "clients"] : ends);
  const unusedLinks = network.links.map((link, index) => {
    const [from, to] =
      "within" in link ? [link.within, link.within] : "between" in link ? link.between : [link.from, link.to];
    return [
      `links.${index}`,
      !topology.canCommunicate(owners(from), owners(to)) && "these nodes never communicate",
    ] as const;
  });
  const overridden = findOverridden(topology);
  const isInOrder =
    !reorders &&
    nemesis === undefined &&
    !topology.faults.some((fault) => "slow-link" in fault || "delay-message" in fault) &&
    links.every(
      ([, { latency, latencyByMessage }]) =>
        (latency?.kind ?? "constant") === "constant" && latencyByMessage === undefined,
    );
  return [
    ...links.map(([path, link]): Findings => {
      const isConnected = (link.connections ?? network.connections) !== undefined;
      return [
        path,
        {
          reorderDelay: !reorders && "no message is reordered; it requires `reorder`",
          buffer:
            (!hasBandwidth && "it requires `bandwidth`") ||
            (isConnected && "connections never drop messages; see `connections.receiveBuffer`"),
          duplicate: isConnected && "connections discard duplicates",
          fifo:
            (isConnected && "connections already deliver in order") ||
            (isInOrder && "with a constant `latency`, messages already arrive in order"),
          ...overridden(link),
        },
      ];
    }),
    [
      ["network"],
      { clients: topology.groups.length === 0 && "there are no clients", ...Object.fromEntries(unusedLinks) },
    ],
  ];
}

/** The options of a service that each utilization metric depends on. */
const OPTIONS_BY_METRIC: Readonly<Record<string, readonly string[]>> = {
  "cpu-utilization": ["cores", "concurrency"],
  utilization: ["concurrency"],
};

/** Returns the options of a system that determine a utilization on which an autoscaler, a rule or a canary analysis acts. */
export function optionsReadByControllers(system: System, { scenario }: Topology): string[] {
  const { autoscale } = (system.settings.managedBy ?? {}) as { autoscale?: { metric?: string } };
  const signals = (
    scenario.replicaOptions as readonly ({ conditions?: Record<string, Condition> } | undefined)[]
  )
    .flatMap((options) => Object.values(options?.conditions ?? {}))
    .flatMap(referencesIn)
    .filter(({ of }) => of?.some((name) => system.replicas.includes(name)) !== false);
  return [
    ...(autoscale === undefined ? [] : [autoscale.metric ?? "cpu-utilization"]),
    ...signals.map(({ name }) => name),
  ].flatMap((name) => OPTIONS_BY_METRIC[name] ?? []);
}

/**
 * Returns whether an option determines a utilization that the scenario reports or acts on. More `cores` or `concurrency`
 * than the load needs do not speed up any request, but they lower the utilization.
 */
function isMeasured(option: string, system: System, topology: Topology): boolean {
  return (
    isService(system) &&
    OPTIONS_BY_METRIC["cpu-utilization"]!.includes(option) &&
    (requestedMetrics(topology.scenario).some(({ name }) => OPTIONS_BY_METRIC[name]?.includes(option)) ||
      optionsReadByControllers(system, topology).includes(option))
  );
}
