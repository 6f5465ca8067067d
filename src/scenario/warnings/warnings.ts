import {
  asRecord,
  formatDuration,
  formatWordList,
  isRecord,
  parseExactDuration,
  pluralize,
  reachable,
} from "../../base/index.ts";
import { clientPolicies } from "../../workloads/index.ts";
import type { CallPolicy } from "../../rpc/index.ts";
import type { Distribution } from "../../runtime/index.ts";
import { batchKeyUses } from "../topology/batches.ts";
import { needsHistory } from "../compile/recording.ts";
import { withSettings, writtenOptions, writtenSettings } from "../compile/restart-settings.ts";
import { systemsSelectedBy } from "../parse/parsed-sections.ts";
import { cyclesOf } from "../topology/cycles.ts";
import { EndpointGraph } from "../topology/endpoints.ts";
import { formatPath, valueAtPath, type Path } from "../parse/source-location.ts";
import { programs, schemaSupport } from "../programs.ts";
import { allFaultsOf } from "../compile/fault-plan.ts";
import type { Scenario } from "../scenario.ts";
import {
  sparesOf,
  initialReplicasOf,
  systemsOf,
  unsupportedBy,
  type ClientGroup,
  type System,
} from "../topology/systems.ts";
import { assumptionWarnings } from "./assumptions.ts";
import { costWarnings } from "./cost.ts";
import { historySizeWarnings } from "./history-size.ts";
import { ineffectiveFaults } from "./ineffective-faults.ts";
import { ineffectiveSettings, linksOf } from "./ineffective-settings.ts";
import { minLatencies } from "./min-latency.ts";
import { eventuallyReached, isService, isSystem, reachedSystems, settingsOf, Topology } from "./topology.ts";

type MinLatency = ReturnType<typeof minLatencies>;

export interface WarningOptions {
  /**
   * Whether the caller injects additional faults, as fuzzing does. If so, settings that need a fault are not reported.
   * Default: false.
   */
  readonly addsFaults?: boolean;
  /**
   * Whether the command keeps simulating past `run.until`, as `lightcone rare-event` does. If so, settings that need a
   * longer run are not reported. Default: false.
   */
  readonly isEndless?: boolean;
  /** Whether the runs record a history only if a check, claim or metric needs one, as in a sweep. Default: false. */
  readonly recordsLeast?: boolean;
}

/**
 * Returns warnings about a valid scenario, one sentence each, without running it: settings and faults that can have no effect,
 * operations that are always rejected, and timeouts that no response can meet.
 */
export function warningsOf(
  scenario: Scenario,
  { addsFaults = false, isEndless = false, recordsLeast = false }: WarningOptions = {},
): readonly string[] {
  const topology = new Topology(scenario);
  const minLatency = minLatencies(topology);
  const warnings = [
    ...assumptionWarnings(scenario),
    ...(recordsLeast && !needsHistory(scenario) ? [] : historySizeWarnings(scenario)),
    ...topology.groups.flatMap((group) => [
      ...unsupportedOperationWarnings(group, topology),
      ...poisonMessageWarnings(group, topology),
      ...shortTimeouts(group, topology, minLatency),
      ...idlePartitions(group, topology),
      ...synchronizedClients(group, topology, minLatency),
    ]),
    ...topology.systems.flatMap((system) => [
      ...optionWarnings(system, system.settings.options, system.optionsAt),
      ...(system.settings.replicaSet?.warnings ?? []).map((one) => formatWarning(system.path, one)),
      ...programCallWarnings(system, topology, minLatency),
      ...shortTtls(system, minLatency),
      ...balancedStores(system, topology),
      ...shardedConsumers(system, topology),
      ...repeatedCas(system, topology),
      ...listedSpares(system, topology),
      ...undeployedVersions(system, scenario),
      ...unusedShards(system, scenario),
      ...unmovedData(system, scenario),
      ...sharedTransport(system, topology),
    ]),
    ...unusedScanPlans(topology),
    ...restartWarnings(topology),
    ...batchWarnings(topology),
    ...coldKeyWarnings(topology),
    ...metricWarningsOf(scenario),
    ...ineffectiveSettings(topology, addsFaults),
    ...ineffectiveFaults(topology),
    ...costWarnings(topology),
    ...(schemaSupport?.schemaWarnings(scenario.document) ?? []),
    ...roundedDurations(scenario.written, []),
    ...(isEndless ? [] : missedCycles(scenario)),
  ];
  return Array.from(new Set(warnings));
}

/** Warns about caches and per-key locks that treat a batch as one item. */
function batchWarnings({ systems }: Topology): string[] {
  return batchKeyUses(systems, new EndpointGraph(systems)).map(({ kind, system, path, sender }) => {
    const effect =
      kind === "lock"
        ? "locks only that key, and does not exclude requests for the other items"
        : "treats the batch as one item, so its hits and invalidations can be wrong";
    return `\`${formatPath(path)}\`: a \`batch\` from "${sender}" has one key for all its items. This ${kind} of "${system.name ?? "cluster"}" ${effect}.`;
  });
}

/** Warns about warm caches that are read with keys that steps choose, because `warm` loads only the clients' keys. */
function coldKeyWarnings({ systems }: Topology): string[] {
  const isWarm = ({ program, settings }: System): boolean =>
    (program.forwarding?.initialEntries?.(settings.options) ?? 0) > 0;
  if (!systems.some(isWarm)) return [];
  const graph = new EndpointGraph(systems);
  return systems.flatMap((caller) =>
    graph
      .callsOf(caller)
      .filter(({ keySource, sends }) => keySource !== undefined && sends !== "writes")
      .flatMap((call) => graph.reachedBy(graph.system(call.system)!, "reads").filter(isWarm))
      .map(
        (cache) =>
          `\`${formatPath([...cache.optionsAt, "warm"])}\` loads only the keys of clients. The keys that the steps of "${caller.name}" choose start cold.`,
      ),
  );
}

/** Warns about durations that rounding to whole microseconds changes by more than 1%. */
function roundedDurations(value: unknown, path: Path): string[] {
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([key, child]) =>
      roundedDurations(child, [...path, Array.isArray(value) ? Number(key) : key]),
    );
  if (typeof value !== "string") return [];
  const text = /^constant\((.*)\)$/.exec(value)?.[1] ?? value;
  const us = parseExactDuration(text);
  if (!us.ok || Math.abs(Math.round(us.value) - us.value) <= 0.01 * Math.abs(us.value)) return [];
  return [
    `\`${formatPath(path)}\` is rounded from ${text} to ${formatDuration(Math.round(us.value))}: simulated time has a resolution of 1us.`,
  ];
}

/**
 * Warns if a pause interval or a TTL is at least as long as the whole run, so that the pause or expiration may never
 * happen.
 */
function missedCycles(scenario: Scenario): string[] {
  return cyclesOf(systemsOf(scenario.document))
    .filter(({ periodUs, isRunning }) => periodUs >= scenario.untilUs && isRunning !== true)
    .map(
      ({ path, description, mayActEarly }) =>
        `\`${formatPath(path)}\` ${path.at(-1) === "ttl" ? "may never expire" : `${mayActEarly ? "may have" : "has"} no effect`} within the run: ${description}, and \`run.until\` is ${formatDuration(scenario.untilUs)}.`,
    );
}

/** Returns the warnings about the options with which `reconfigure` faults restart nodes, unless they applied before. */
function restartWarnings(topology: Topology): string[] {
  const { document, written } = topology.scenario;
  return allFaultsOf(document).flatMap(({ fault, path }) => {
    if (!("reconfigure" in fault) || fault.restartNodes !== true || fault.disabled) return [];
    const system = systemsSelectedBy(fault.reconfigure[0]!, topology)[0]!;
    const warningsWith = (settings: object): string[] => {
      const { data } = programs[system.settings.program]!.options.safeParse(settings);
      return data === undefined ? [] : optionWarnings(system, data, [...path, "to"]);
    };
    const before = writtenOptions(system, written, path);
    const earlier = warningsWith(before);
    const to = writtenSettings(written, path);
    const after = withSettings(system, before, to);
    const dropped = Object.keys(to).flatMap((option) => {
      const kept = after[option];
      const keys = isRecord(kept)
        ? Object.keys(asRecord(before[option])).filter((key) => !(key in kept))
        : [];
      if (keys.length === 0) return [];
      const warning = `this replaces the whole map, so it also removes ${formatWordList(keys.map((key) => `\`${key}\``))}. Repeat the keys that should stay`;
      return formatWarning([...path, "to"], { at: [option], warning });
    });
    return [...dropped, ...warningsWith({ ...before, ...to }).filter((one) => !earlier.includes(one))];
  });
}

function optionWarnings(
  { settings: { program }, replicas }: System,
  options: unknown,
  optionsAt: Path,
): string[] {
  return (programs[program]!.warnings?.(options, replicas.length) ?? []).map((one) =>
    formatWarning(optionsAt, one),
  );
}

function formatWarning(
  parent: Path,
  { at, warning }: { readonly at: Path; readonly warning: string },
): string {
  return `\`${formatPath([...parent, ...at])}\`: ${warning}.`;
}

/**
 * Returns the warnings that a program itself generates about the systems that it calls, given their replicas and
 * minimum latency.
 */
function programCallWarnings(caller: System, topology: Topology, minLatency: MinLatency): string[] {
  const { program, options } = caller.settings;
  return programs[program]!.calls(options).flatMap(({ system, warnings, only = "writes" }) => {
    const callee = topology.systemNamed(system);
    return warnings?.(initialReplicasOf(callee), minLatency(caller, system, only)) ?? [];
  });
}

/** Warns about a queue that delivers to a sharded service, whose replicas it cannot see. */
function shardedConsumers(queue: System, topology: Topology): string[] {
  if (queue.program.forwarding?.isAsync !== true) return [];
  return topology
    .edgesFrom(queue)
    .filter(({ to }) => to.program.sharding !== undefined && isService(topology.edgesFrom(to)[0]!.to))
    .map(
      ({ to }) =>
        `The only consumer of "${queue.settings.shardOf ?? queue.name}" is the router of "${to.name}": \`prefetch\` applies to all shards together, and a delivery fails instead of waiting if its shard has no ready replica.`,
    );
}

/** Warns about a load balancer in front of a store in which only one node accepts writes. */
function balancedStores({ name, settings }: System, topology: Topology): string[] {
  return programs[settings.program]!.calls(settings.options).flatMap(({ system, membership }) =>
    membership === undefined ? [] : balancedStore(name, system, topology),
  );
}

function balancedStore(name: string | undefined, calls: string, topology: Topology): string[] {
  const store = topology.systemNamed(calls);
  if (store.replicas.length === 1 || store.program.replication?.roleOf === undefined) return [];
  if (store.program.replication.roles?.join().startsWith("primary,spare"))
    return [
      `The nodes of "${calls}" are not shards: with the program "${store.program.name}", ${store.replicas[0]} holds all data and its other ${store.replicas.length - 1} ${store.replicas.length === 2 ? "node is a spare" : "nodes are spares"}, so every request that "${name}" sends to "${calls}" ends up there.`,
    ];
  const role = store.program.replication.roles?.join() === "shard" ? "holds a key" : "is the leader";
  return [
    `The balancer "${name}" does not remember which node of "${calls}" ${role}, so requests that it sends to other nodes take a detour or fail.`,
  ];
}

/**
 * Warns about callers whose static member list includes spare (`initiallyDown`) replicas. Queues, streams and callers
 * with health checks are exempt, because they discover which replicas are running.
 */
function listedSpares(system: System, topology: Topology): string[] {
  const spares = sparesOf(system);
  // Do not warn about a store, whose `initiallyDown` replicas are a deliberate part of its membership. Do not warn
  // about a system with no running replica either, because it is simply down.
  if (!isService(system) || spares.length === 0 || spares.length === system.replicas.length) return [];
  const warning = (caller: string | undefined, effect: string, advice: string): string =>
    `\`${formatPath([...system.path, "initiallyDown"])}\`: "${caller ?? "workload"}" ${effect} the replicas of "${system.name ?? "cluster"}" that are not running. ${advice}`;
  return topology.edges.flatMap(({ from, to }) => {
    if (to !== system || (isSystem(from) && from.program.forwarding?.isAsync === true)) return [];
    const isStatic = "has a static member list, so it can send requests to";
    const useBalancer = "To avoid this, call them through a balancer with `healthCheck`.";
    if (!isSystem(from)) {
      const { target = "" } = from.workload as { readonly target?: string };
      const isPinned = system.replicas.includes(target) && !spares.includes(target);
      return isPinned ? [] : warning(from.name, isStatic, useBalancer);
    }
    const { program, options } = from.settings;
    const { membership, weights } = programs[program]!.calls(options).find(
      (call) => call.system === system.name,
    )!;
    if (membership === "checked" || spares.every((name) => weights?.[name] === 0)) return [];
    if (membership === undefined) return warning(from.name, isStatic, useBalancer);
    if (membership === "sharded")
      return warning(from.name, "has static shards, which can include", "Such a shard has less capacity.");
    const mayDrain = topology.faults.some(
      (fault) => "admin" in fault && topology.ownersOf(fault.admin).includes(from),
    );
    return mayDrain ? [] : warning(from.name, isStatic, "To avoid this, add `healthCheck` to the balancer.");
  });
}

function sharedTransport({ name, program, settings, replicas }: System, topology: Topology): string[] {
  const count = program.timing?.actors?.(settings.options);
  if (count === undefined) return [];
  const links = linksOf(topology).filter(([path]) => path.at(-1) !== "clients");
  const isSet = (key: string): boolean =>
    links.some(([, link]) => valueAtPath(link, ["connections", key]) !== undefined);
  return [
    count > replicas.length &&
      isSet("protocol") &&
      `The subscribers on each node of "${name!}" share one connection, with one handshake, one congestion window and one \`streamWindow\`. Set \`acceptTime\` on the server for the CPU time of each subscriber's handshake, or add \`replicas\`.`,
    ...["maxConnections", "maxStreams", "maxRequests"]
      .filter(isSet)
      .map((key) => `\`${key}\` does not apply to the polls and streams of "${name!}".`),
  ].filter((warning) => warning !== false);
}

function unusedScanPlans({ scenario: { document }, systems }: Topology): string[] {
  const hasPlan = (value: unknown): boolean =>
    typeof value === "object" &&
    value !== null &&
    (valueAtPath(value, ["plan"]) === "full-scan" || Object.values(value).some(hasPlan));
  return systems.every(({ settings }) => settings.storage === undefined) &&
    hasPlan([document.workload, document.clients])
    ? ["`plan: full-scan` has no effect: it requires a store with `storage`."]
    : [];
}

function unmovedData({ settings, path }: System, { document }: Scenario): string[] {
  const isResharded =
    (settings.storage?.dataSize ?? 0) > 0 &&
    allFaultsOf(document).some(({ fault }) => "reshard" in fault && fault.reshard === settings.shardOf);
  const setting = formatPath([...path, "storage", "dataSize"]);
  return isResharded
    ? [
        `A resharding moves only the records that clients have written, and not those of \`${setting}\`, so a real one takes longer.`,
      ]
    : [];
}

function unusedShards({ name, path, program }: System, { document, written }: Scenario): string[] {
  const setting = [...path, "shards", "maxCount"];
  const isUnused =
    program.sharding !== undefined &&
    valueAtPath(written, setting) !== undefined &&
    !allFaultsOf(document).some(({ fault }) => "reshard" in fault && fault.reshard === name);
  return isUnused ? [`\`${formatPath(setting)}\` has no effect: no \`reshard\` fault adds shards.`] : [];
}

/** Warns about the versions of a replica set that no fault deploys. A disabled fault or a parameter may be meant to. */
function undeployedVersions({ path, settings }: System, { document, params }: Scenario): string[] {
  if (settings.replicaSet === undefined || params.some((param) => /^faults\b.*\bversion$/.test(param.path)))
    return [];
  // The shards of a system share their `versions`.
  const names = systemsOf(document).flatMap((one) => (one.path[1] === path[1] ? [one.name] : []));
  const deployed = allFaultsOf(document).flatMap(({ fault }) =>
    "deploy" in fault && names.includes(fault.deploy) ? fault.version : [],
  );
  return Object.keys(settings.replicaSet.versions)
    .filter((version) => !deployed.includes(version))
    .map(
      (version) =>
        `\`${formatPath([...path, "versions", version])}\` has no effect: no \`deploy\` fault rolls it out.`,
    );
}

/** Warns about a system that sends the same compare-and-set to a store more than once. */
function repeatedCas(system: System, topology: Topology): string[] {
  const { program, options } = system.settings;
  const stores = programs[program]!.calls(options)
    .filter(({ at, only, probability }) => at[0] === "calls" && only !== "reads" && probability !== 0)
    .map((call) => topology.systemNamed(call.system))
    .filter((callee) => !isService(callee) && !unsupportedBy(callee).operations.includes("cas"));
  const store = stores.find((callee, index) => stores.indexOf(callee) < index);
  const receivesCas = (group: ClientGroup): boolean =>
    [...topology.operationsOf(group)].some((f) => f === "cas" || f === "update") &&
    [...reachedSystems(topology.systemNamed(group.calls), "cas", topology.systems)].includes(system);
  if (store === undefined || !topology.groups.some(receivesCas)) return [];
  return [
    `\`${formatPath([...system.optionsAt, "calls"])}\` sends each write to "${store.name}" more than once, so a compare-and-set can conflict with itself and fail without any fault. Add \`only: reads\` to all but one of these calls, or remove cas and update from the clients' \`mix\`.`,
  ];
}

/** Warns about a queue or stream that redelivers a failed compare-and-set without limit. */
function poisonMessageWarnings(group: ClientGroup, topology: Topology): string[] {
  if (![...topology.operationsOf(group)].some((f) => f === "cas" || f === "update")) return [];
  const reachedFrom = (system: System): System[] => eventuallyReached(system, "cas", topology.systems);
  const canFail = (system: System): boolean =>
    system.program.store?.contents !== undefined && !unsupportedBy(system).operations.includes("cas");
  return reachedFrom(topology.systemNamed(group.calls)).flatMap((system) => {
    const { program, options } = system.settings;
    const isBlockable = programs[program]!.calls(options).some(
      (call) => call.retriesForever === true && reachedFrom(topology.systemNamed(call.system)).some(canFail),
    );
    if (!isBlockable) return [];
    return [
      `A compare-and-set that finds another value is a failed delivery, which "${system.name}" retries without limit, so it can block the messages behind it. Remove cas and update from the operations of \`${group.path.join(".")}\`.`,
    ];
  });
}

/** Warns about a cache whose TTL is shorter than the minimum time to fetch an entry. */
function shortTtls(cache: System, minLatency: MinLatency): string[] {
  const {
    name,
    program,
    path,
    settings: { options },
  } = cache;
  const ttl = program.forwarding?.cacheTtlUs?.(options);
  if (ttl === undefined) return [];
  const calls = programs[program.name]!.calls(options)[0]!.system;
  const fetchUs = minLatency(cache, calls, "reads");
  if (ttl >= fetchUs) return [];
  return [
    `\`${path.join(".")}.ttl\`: the entries of "${name}" expire after ${formatDuration(ttl)}, which is less than the time to fetch one from "${calls}" (at least ${formatDuration(fetchUs)}).`,
  ];
}

/** Warns if the only caller of a partitioned system has too few keys to use all partitions. */
function idlePartitions(group: ClientGroup, topology: Topology): string[] {
  const system = topology.systemNamed(group.calls);
  if (topology.edgesTo(system).some(({ from }) => from !== group)) return [];
  const partitions = system.program.server?.partitions?.(system.settings.options) ?? 1;
  const { keys = partitions, rate, thinkTime, script = [] } = settingsOf(group);
  // Do not warn if there are scripted operations or `operation` faults, because they can use keys outside the group's
  // `keys` setting.
  if (script.length > 0 || topology.faults.some((fault) => "operation" in fault)) return [];
  const count = typeof keys === "number" ? keys : keys.length;
  if (count >= partitions || (rate === undefined && thinkTime === undefined)) return [];
  const [parts, items] = system.program.sharding ? ["shards", "requests"] : ["partitions", "messages"];
  return [
    `With ${pluralize(count, "key")} in \`${group.path.join(".")}.keys\`, at least ${partitions - count} of the ${partitions} ${parts} of "${system.name}" will receive no ${items}.`,
  ];
}

/**
 * Warns about closed-loop clients that send their requests in lockstep, if the resulting bursts exceed a limit and are
 * partly rejected. Rejections keep the clients in lockstep, because clients that are rejected together send their next
 * requests together. A limit that only queues requests spreads the clients out, so it causes no warning.
 */
function synchronizedClients(group: ClientGroup, topology: Topology, minLatency: MinLatency): string[] {
  const think = settingsOf(group).thinkTime as Distribution | undefined;
  const { count } = group;
  if (think?.kind !== "constant" || count < 2) return [];
  const callee = topology.systemNamed(group.calls);
  // Skip the warning if the think time is no longer than the fastest possible response. Each client then has a request
  // in flight most of the time, so concurrency would stay high even with the random think time that the warning
  // recommends.
  if (topology.kindsOf(group).every((kind) => think.us <= minLatency(group, group.calls, kind))) return [];
  const reached = reachable([callee], (system) =>
    system.program.forwarding?.isAsync === true ? [] : topology.edgesFrom(system).map(({ to }) => to),
  );
  const exceeded = Array.from(reached)
    .flatMap((system) => burstLimits(system, topology))
    .find(({ requests }) => requests < count);
  if (exceeded === undefined) return [];
  const time = formatDuration(think.us);
  return [
    `\`${formatPath([...group.path, "thinkTime"])}\` is constant, so all ${count} clients send their first request at the same instant and can stay in lockstep. Such bursts can exceed \`${formatPath(exceeded.path)}\` even at a low mean load. For independent clients, use \`thinkTime: exponential(${time})\`.`,
  ];
}

/**
 * Returns the settings of a system, such as `maxInFlight` or `rateLimit`, that can reject part of a burst of requests.
 * For each setting, `requests` is the largest burst that it admits, summed over the initial replicas.
 */
function burstLimits(system: System, topology: Topology): { path: Path; requests: number }[] {
  const {
    maxInFlight,
    concurrency = 1,
    queueSize,
    rateLimit,
  } = system.settings.options as {
    readonly maxInFlight?: unknown;
    readonly concurrency?: number;
    readonly queueSize?: number;
  } & Pick<CallPolicy, "rateLimit">;
  const burstOf = (rate: CallPolicy["rateLimit"]) =>
    rate?.algorithm === "token-bucket" ? rate.burst : rate?.calls;
  const limits: (readonly [Path, unknown])[] = [
    [
      [...system.optionsAt, "maxInFlight"],
      system.program.forwarding?.isAsync === true ? undefined : maxInFlight,
    ],
    [[...system.optionsAt, "queueSize"], queueSize === undefined ? undefined : concurrency + queueSize],
    [[...system.optionsAt, "rateLimit"], burstOf(rateLimit)],
    ...topology.edges
      .filter(({ from }) => from === system && system.program.forwarding?.isAsync !== true)
      .flatMap(({ policy, policyAt }): (readonly [Path, unknown])[] => [
        [
          [...policyAt, "bulkhead"],
          policy?.bulkhead && policy.bulkhead.maxConcurrent + policy.bulkhead.queueSize,
        ],
        [[...policyAt, "rateLimit"], burstOf(policy?.rateLimit)],
      ]),
  ];
  return limits.flatMap(([path, requests]) =>
    typeof requests === "number" ? { path, requests: requests * initialReplicasOf(system).length } : [],
  );
}

/** Warns about clients that time out before a response can arrive. */
function shortTimeouts(group: ClientGroup, topology: Topology, minLatency: MinLatency): string[] {
  const { group: policy, overrides } = clientPolicies(group.workload);
  if (overrides.size > 0 || topology.isChanged(group, "policy")) return [];
  const callee = topology.systemNamed(group.calls);
  // Whether a request can still succeed through a late response, one that arrives after its attempt has timed out. This
  // requires both of the following:
  //
  // - The client retries or hedges, so it is still waiting for the request.
  // - The policy accepts late responses, or the client calls a store. A service labels each response with its attempt
  //   number, which lets the client recognize and ignore a late one.
  const keepsWaiting = (policy.retry?.maxAttempts ?? 1) > 1 || policy.hedging !== undefined;
  const acceptsLate = keepsWaiting && (policy.acceptLateResponses || !isService(callee));
  const attemptUs = policy.timeoutUs * Math.max(...policy.timeoutMultipliers);
  const longestUs = Math.min(acceptsLate ? Infinity : attemptUs, policy.deadlineUs);
  const kinds = topology.kindsOf(group);
  const unservableKinds = kinds.filter((kind) => minLatency(group, group.calls, kind) >= longestUs);
  if (unservableKinds.length === 0) return [];
  const responseUs = Math.min(...unservableKinds.map((kind) => minLatency(group, group.calls, kind)));
  const hasPolicy = valueAtPath(group.workload, ["policy"]) !== undefined;
  const location = `\`${group.path.join(".")}${hasPolicy ? ".policy" : ""}\``;
  const [response, outcome] =
    unservableKinds.length === kinds.length
      ? ["response", "no request"]
      : [`response to ${unservableKinds[0]}`, `no ${unservableKinds[0]}`];
  return [
    `${location} times out after ${formatDuration(longestUs)}, but no ${response} can arrive before ${formatDuration(responseUs)}: ${outcome} will succeed.`,
  ];
}

function unsupportedOperationWarnings(group: ClientGroup, topology: Topology): string[] {
  const entrySystem = topology.systemNamed(group.calls);
  return [...topology.operationsOf(group)].flatMap((f) => {
    const rejectingSystems = (f === "update" ? ["read", "cas"] : [f]).flatMap((part) =>
      eventuallyReached(entrySystem, part, topology.systems).filter((system) =>
        unsupportedBy(system).operations.includes(part),
      ),
    );
    return [...new Set(rejectingSystems)].map((system) => {
      const { program, settings } = system;
      const name = settings.shardOf ?? system.name;
      const { setting } = unsupportedBy(system);
      const condition = setting === undefined ? "" : ` with \`${setting}\``;
      const [location, which] =
        name === entrySystem.name ? ["", `every ${f}`] : [` of "${name}"`, `every ${f} that reaches it`];
      return `The workload uses ${f}, which the program "${program.name}"${location} does not support${condition}: ${which} fails. Remove ${f} from the operations of \`${group.path.join(".")}\`.`;
    });
  });
}

/**
 * Returns warnings about potentially misleading metrics. An experiment shows a warning if it applies to any of its
 * variants.
 */
export function metricWarningsOf(scenario: Scenario): string[] {
  if (!scenario.metrics.some(({ name }) => name === "utilization")) return [];
  const topology = new Topology(scenario);
  return topology.systems.flatMap((system) => ignoredCores(system, topology));
}

/**
 * Warns that the `utilization` metric can hide a saturated CPU. The metric is the fraction of a service's `concurrency`
 * slots that are in use, so with 2 cores and 10 slots, the CPU is already saturated at 20%. A claim about `utilization`
 * gets the same warning from `Metric.note` instead.
 */
function ignoredCores(system: System, topology: Topology): string[] {
  const isReported = topology.scenario.metrics.some(
    ({ name, of }) => name === "utilization" && (of?.some((node) => system.replicas.includes(node)) ?? true),
  );
  if (!isReported) return [];
  const changed = topology.faults.flatMap((fault) =>
    "reconfigure" in fault && topology.ownersOf(fault.reconfigure).includes(system)
      ? (fault.to.concurrency ?? [])
      : [],
  );
  const options = topology.optionsOf(system) as readonly { concurrency?: number; cores?: number }[];
  if (options.every(({ concurrency = 0, cores = Infinity }) => cores >= Math.max(concurrency, ...changed)))
    return [];
  return [
    `The metric "utilization" counts slots, but "${system.name ?? "cluster"}" has fewer \`cores\` than \`concurrency\`, so its CPU can be saturated while slots are free. See "cpu-utilization".`,
  ];
}
