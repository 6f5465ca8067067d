import { memoize } from "../../base/index.ts";
import { toResolverOptions, type CallPolicy } from "../../rpc/index.ts";
import type { ClusterSpec, DiskSpec, NodeSpec, ReplicaSlot } from "../../runtime/index.ts";
import { clientPolicies } from "../../workloads/index.ts";
import { checksReferencedBy } from "../claims/claim.ts";
import { callWindowsOf, samplingOf, trackedGaugesOf } from "./recording.ts";
import { isEndpointCheck } from "../evaluate/checks.ts";
import { networkOf } from "./network.ts";
import { enabledFaults, planOf } from "./plan.ts";
import type { Scenario } from "../scenario.ts";
import {
  clientGroupsOf,
  controllerOf,
  findSystem,
  firstIdsOf,
  idLookup,
  sparesOf,
  systemsOf,
  type ClientGroup,
  type ClusterSettings,
  type System,
} from "../topology/systems.ts";
import type { RegistryUser } from "../topology/discovery.ts";
import { programs, schemaSupport, serviceSupport, storageSupport } from "../programs.ts";
import { workloadOf } from "./workload.ts";

/**
 * Compiles a scenario into a cluster specification, including its fault plan. The result is deterministic for a given
 * seed.
 */
export function compile(scenario: Scenario, seed: string = scenario.seed): ClusterSpec {
  return withPlan(withoutPlan(scenario), scenario, seed);
}

/** Returns `spec` with the fault plan for `seed`. No other part of the specification depends on the seed. */
export function withPlan(
  spec: Omit<ClusterSpec, "faults" | "drawnFaults">,
  scenario: Scenario,
  seed: string,
): ClusterSpec {
  const plan = planOf(scenario, seed);
  const { document, untilUs } = scenario;
  const started = new Set(plan.entries.flatMap(({ atUs, entry }) => (atUs <= untilUs ? entry : [])));
  const lateFaults = document.faults.filter(({ disabled }, entry) => !disabled && !started.has(entry)).length;
  return { ...spec, faults: enabledFaults(plan), drawnFaults: plan.drawn, lateFaults, untilUs };
}

function withoutPlan(scenario: Scenario): Omit<ClusterSpec, "faults" | "drawnFaults"> {
  const { document, untilUs } = scenario;
  const systems = systemsOf(document);
  const checks = [...scenario.checks, ...checksReferencedBy(scenario.claims)];
  const spec = {
    nodes: [...replicaSpecs(systems, scenario), ...clientSpecs(systems, scenario)],
    network: networkOf(scenario),
    disk: toDisk(systems[0]!, systems),
    invariants: checks.filter((check) => check.includes("/")),
    ...(checks.some(isEndpointCheck) && document.run.record !== "metrics" && { recordsSpans: true }),
    untilUs,
    sampling: samplingOf(scenario),
    trackedGauges: trackedGaugesOf(scenario),
    callWindows: callWindowsOf(scenario),
    billing: serviceSupport?.billingOf(scenario),
  };
  return document.run.scheduling === "manual" ? withManualScheduling(spec) : spec;
}

function toDisk({ settings }: System, systems: readonly System[]): DiskSpec {
  const { valueSize } =
    (settings.companionOf === undefined ? undefined : findSystem(systems, settings.companionOf)?.settings) ??
    settings;
  const { fsyncLatency, flushInterval } = settings.disk;
  return {
    fsyncLatency,
    ...(flushInterval === undefined ? {} : { flushIntervalUs: flushInterval }),
    ...storageSupport?.queueOf(settings, valueSize),
  };
}

function replicaSpecs(systems: readonly System[], { document, replicaOptions }: Scenario): NodeSpec[] {
  const users = registryUsersByName(document);
  let id = 0;
  const spares = new Set(systems.flatMap(sparesOf));
  const firstIds = firstIdsOf(systems);
  const sizesOf = serviceSupport?.statedSizesOf(
    systems,
    replicaOptions,
    schemaSupport?.recordSizesOf(document),
  );
  return systems.flatMap((system) => {
    const { name: group, program, settings, replicas } = system;
    const { replicaSet, shardOf, isReserved } = settings;
    const slotOf = memoize((slot: ReplicaSlot) => ({
      ...slot,
      controller: firstIds.get(findSystem(systems, controllerOf(group!))!)!,
    }));
    const shared = {
      ...(group === undefined ? {} : { group, disk: toDisk(system, systems) }),
      ...discoveredBy(users.get(group)),
      ...(shardOf !== undefined && { shard: { of: shardOf, isInitial: isReserved !== true } }),
    };
    return replicas.map((name, index): NodeSpec => ({
      name,
      kind: "replica",
      program,
      ...(sizesOf && { sizes: sizesOf(system, replicaOptions[id]) }),
      options: replicaOptions[id++],
      ...shared,
      ...(spares.has(name) && { isSpare: true }),
      ...(replicaSet && { slot: slotOf(replicaSet.slots[index]!) }),
      ...clockOf(settings, name),
      ...cpuOf(settings, name),
    }));
  });
}

function registryUsersByName(document: Scenario["document"]): ReadonlyMap<string | undefined, RegistryUser> {
  return new Map(serviceSupport?.registryUsersOf(document).map((user) => [user.owner.name, user]));
}

function discoveredBy(user: RegistryUser | undefined): Pick<NodeSpec, "discovery"> {
  return user === undefined ? {} : { discovery: { registry: user.registry, standbys: user.standbys } };
}

/** Returns the client nodes, in the order of their groups in the scenario. */
function clientSpecs(systems: readonly System[], { document, untilUs }: Scenario): NodeSpec[] {
  const groups = clientGroupsOf(document);
  const total = groups.reduce((sum, { count }) => sum + count, 0);
  let before = 0;
  const callerCounts = new Map<System, number>();
  const roundLimits = groups.length > 1 ? timeLimitRounding(groups) : undefined;
  const workloadIds = new Map<string, number>();
  const idsOf = idLookup(systems);
  const users = registryUsersByName(document);
  const mismatches = serviceSupport?.findHistoryMismatches(systems, groups);
  return groups.flatMap((group) => {
    const system = findSystem(systems, group.calls)!;
    const others = { before, count: total - group.count };
    before += group.count;
    const earlierCallers = callerCounts.get(system) ?? 0;
    callerCounts.set(system, earlierCallers + group.count);
    const user = users.get(group.name);
    const directory = user === undefined ? findSystem(systems, group.discovery) : undefined;
    const environment = {
      nodeIds: idsOf(system),
      untilUs,
      others,
      earlierCallers,
      ...(isService(system) ? { areAlike: true } : {}),
      system: system.name,
      ...(user && { resolver: toResolverOptions(group.resolver ?? user.registry) }),
      ...(group.discovery === undefined || directory === undefined
        ? {}
        : { discovery: [...idsOf(directory).values()] }),
    };
    const clients = workloadOf(group.workload).build(group.workload, environment);
    const key = roundLimits === undefined ? "" : workloadKey(group, roundLimits);
    const workloadId = workloadIds.get(key) ?? workloadIds.size;
    workloadIds.set(key, workloadId);
    return clients.map(({ name, program, options }): NodeSpec => ({
      name,
      kind: "client",
      program,
      options,
      ...(group.name === undefined ? {} : { group: group.name, calls: system.name!, workloadId }),
      ...discoveredBy(user),
      ...(group.count > clients.length && { users: group.count }),
      ...(mismatches?.has(system.name) && { historyMismatch: mismatches.get(system.name)! }),
      ...clockOf(system.settings, name),
      ...(typeof system.settings.cpuPerEvent === "number" ? {} : cpuOf(system.settings, name)),
    }));
  });
}

/**
 * The recovery analysis pools client groups whose workloads are the same. Groups with request rates up to this value
 * (10 per second) are pooled even if their rates differ.
 */
const MAX_SMALL_RATE_PER_US = 1e-5;

/**
 * The recovery analysis combines the requests of client groups with similar workloads. For that purpose, timeouts or
 * deadlines that differ by at most this ratio count as equal.
 */
const MAX_SIMILAR_LIMIT_RATIO = 1.01;

/**
 * Returns a function that rounds the timeout and deadline of a policy, so that client groups with nearly equal values
 * compare equal. The timeouts and deadlines of all groups are sorted into buckets that each span at most 1%
 * (`MAX_SIMILAR_LIMIT_RATIO`). Each value is rounded down to the lowest value in its bucket.
 */
function timeLimitRounding(groups: readonly ClientGroup[]): (policy: CallPolicy) => object {
  const limitsUs = groups.flatMap(({ workload }) => {
    const { timeoutUs, deadlineUs } = clientPolicies(workload).group;
    return [timeoutUs, deadlineUs];
  });
  const rounded = new Map<number, number>();
  let lowestUs = 0;
  for (const limitUs of limitsUs.sort((a, b) => a - b)) {
    if (limitUs > lowestUs * MAX_SIMILAR_LIMIT_RATIO) lowestUs = limitUs;
    rounded.set(limitUs, lowestUs);
  }
  return (policy) => ({
    ...policy,
    timeoutUs: rounded.get(policy.timeoutUs),
    deadlineUs: rounded.get(policy.deadlineUs),
  });
}

/**
 * Returns a key that is equal for client groups with similar workloads. The key ignores:
 * - The number of clients.
 * - The exact request rate, if it is at most 10 per second.
 * - Small differences (at most 1%) between timeouts or deadlines.
 */
function workloadKey(
  { kind, calls, discovery, resolver, workload }: ClientGroup,
  roundLimits: (policy: CallPolicy) => object,
): string {
  const { rate } = workload as { rate?: unknown };
  const policy = roundLimits(clientPolicies(workload).group);
  const isSmall = typeof rate === "number" && rate > 0 && rate <= MAX_SMALL_RATE_PER_US;
  return JSON.stringify([
    kind,
    calls,
    resolver ?? discovery,
    { ...workload, clients: 0, prefix: "", rate: isSmall ? "small" : rate, policy },
  ]);
}

/** Returns whether a system is a service, which stores no data and has no leader. */
function isService({ program, settings }: System): boolean {
  return programs[settings.program]!.isFlat === true && program.replication?.roleOf === undefined;
}

function clockOf({ clocks }: ClusterSettings, name: string): Pick<NodeSpec, "clockOffsetUs" | "driftPpm"> {
  const clock = Object.hasOwn(clocks, name) ? clocks[name] : undefined;
  return clock === undefined ? {} : { clockOffsetUs: clock.offset, driftPpm: clock.drift };
}

function cpuOf({ cpuPerEvent }: ClusterSettings, name: string): Pick<NodeSpec, "costUs"> {
  const costUs =
    typeof cpuPerEvent === "number" ? cpuPerEvent : Object.hasOwn(cpuPerEvent, name) ? cpuPerEvent[name]! : 0;
  return costUs === 0 ? {} : { costUs };
}

/** A delay that is longer than any run. */
const INDEFINITE_DELAY = { kind: "constant", us: 1e12 } as const;
/** A drift that slows a clock by a factor of one million, so that its timers effectively never fire. */
const FROZEN_CLOCK_PPM = -999_999;

type SpecWithoutFaults = Omit<ClusterSpec, "faults" | "drawnFaults">;

/**
 * Returns a copy of the cluster for `scheduling: manual`. Deliveries, timers and disk syncs happen only when the fault
 * plan triggers them.
 */
function withManualScheduling({ nodes, disk, ...spec }: SpecWithoutFaults): SpecWithoutFaults {
  return {
    ...spec,
    nodes: nodes.map(({ disk: own, ...node }) => ({
      ...node,
      costUs: 0,
      driftPpm: FROZEN_CLOCK_PPM,
      ...(own === undefined ? {} : { disk: withManualFsync(own) }),
    })),
    disk: withManualFsync(disk),
    network: {
      defaults: {
        latency: INDEFINITE_DELAY,
        loss: 0,
        duplicate: 0,
        reorder: 0,
        reorderDelay: INDEFINITE_DELAY,
        fifo: false,
      },
      overrides: [],
    },
  };
}

/** Returns whether a disk's fsyncs never take time. */
export function hasInstantFsync({ fsyncLatency, device }: DiskSpec): boolean {
  return device === undefined && fsyncLatency.kind === "constant" && fsyncLatency.us === 0;
}

function withManualFsync(disk: DiskSpec): DiskSpec {
  return hasInstantFsync(disk) ? disk : { fsyncLatency: INDEFINITE_DELAY };
}
