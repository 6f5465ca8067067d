/**
 * Decides whether a scenario can be scaled down. Scaling must leave the load on each replica, and on each caller that
 * keeps state about its calls, as it is at full size. See docs/scaling.md.
 */
import { sum } from "../../base/index.ts";
import { isLightTailed, meanUs, type Distribution } from "../../kernel/index.ts";
import { DEFAULT_POLICY, statefulLayers, type CallPolicy } from "../../rpc/index.ts";
import { NOT_VALIDATED, type Scaling } from "../../runtime/index.ts";
import { clientPolicies } from "../../workloads/index.ts";
import { mapSelectors } from "../compile/fault-plan.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import { formatPath, valueAtPath, type Path } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import type { Scenario } from "../scenario.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import {
  clientGroupsOf,
  isStore,
  systemsBehind,
  systemsOf,
  type ClientGroup,
  type System,
} from "../topology/systems.ts";
import { estimateCapacity, type ResourceEstimate } from "../topology/capacity.ts";
import { varianceOf } from "../topology/timeouts.ts";

/** Interchangeable replicas or clients, whose number must stay in proportion to the load. */
export interface Fleet {
  readonly name: string;
  /** The path of the key that sets `size`. */
  readonly path: Path;
  readonly size: number;
  /** The number of requests that one replica serves at a time. Undefined for clients. */
  readonly concurrency?: number;
  /** Whether a load balancer spreads the requests so evenly that the replicas act like one pool. */
  readonly isPooled?: boolean;
  /** Whether a rare event can block one replica for a long time, and so delay all of its requests. */
  readonly canStall?: boolean;
}

interface Findings {
  readonly fleet?: Fleet | undefined;
  readonly problems: readonly Diagnostic[];
}

const LOSSY_FAULTS = ["packet-loss", "crash", "cut"];
const NOT_UNIFORM = "the nodes are not uniform";
const PER_LINK = "it applies to each pair of nodes, whose traffic changes with the size of the fleet";
const HEAVY_TAIL =
  "a service time has a heavy tail (its standard deviation exceeds twice its mean). One rare slow request can fail many others, and a smaller fleet may never see one";

function hasHeavyTail(time: Distribution): boolean {
  const mean = meanUs(time);
  return mean === Infinity || Math.sqrt(varianceOf(time)) > 2 * mean;
}

function isTame(time: Distribution | undefined): boolean {
  return time === undefined || isLightTailed(time);
}

function hasErraticLink({ document: { network } }: Scenario): boolean {
  return [network, network.clients ?? {}, ...network.links].some(isErraticLink);
}

function isErraticLink(link: Partial<Scenario["document"]["network"]["clients"]> = {}): boolean {
  const { loss = 0, reorder = 0, latency, latencyByMessage = {} } = link;
  return loss > 0 || reorder > 0 || ![latency, ...Object.values(latencyByMessage)].every(isTame);
}

/** Returns the full size of the smallest fleet. One rare event, such as a long queue, can fail all requests of a member. */
export function failureUnitsOf(fleets: readonly Fleet[]): number {
  return Math.min(...fleets.map(({ size }) => size));
}

/** Returns the fleets of a scenario, and an error for each part of it that does not scale. */
export function findFleets(scenario: Scenario): {
  readonly fleets: readonly Fleet[];
  readonly problems: readonly Diagnostic[];
} {
  const { document } = scenario;
  const [systems, groups] = [systemsOf(document), clientGroupsOf(document)];
  const faults = document.faults.filter(({ disabled }) => !disabled);
  const isErratic =
    hasErraticLink(scenario) ||
    systems.some((system) => scalingOf(system)?.failsAtRandom) ||
    faults.some(
      (fault) =>
        LOSSY_FAULTS.some((kind) => kind in fault) ||
        ("reconfigure" in fault && (!isTame(fault.to.serviceTime) || "errorRate" in fault.to)),
    );
  const findings = [
    ...systems.map((system) => examineSystem(system, systems, isErratic)),
    ...groups.map((group) => examineClients(group, scenario)),
  ];
  const wholes = new Set(["all", ...[...systems, ...groups].flatMap(({ name }) => name ?? [])]);
  return {
    fleets: findings.flatMap(({ fleet }) => fleet ?? []),
    problems: [
      ...findings.flatMap(({ problems }) => problems),
      ...networkProblems(scenario, wholes),
      ...document.faults.flatMap((fault, index) => faultProblems(fault, ["faults", index], wholes)),
      ...document.faults.flatMap((fault, index) =>
        refuseIf(
          "reconfigure" in fault &&
            !fault.disabled &&
            RECONFIGURABLE_LIMITS.some((key) => key in fault.to) &&
            selectorsOf(fault).some((name) =>
              name === "all"
                ? systems.some((one) => countRotating(one.name!, systems) > 0)
                : countRotating(name, systems) > 0,
            ),
          ["faults", index],
          "the effect of a limit behind a `round-robin` or `least-connections` balancer changes with the size of the fleet",
        ),
      ),
      ...document.faults.flatMap((fault, index) =>
        refuseIf(
          "load" in fault &&
            !fault.disabled &&
            groups.filter(({ name }) => fault.load.includes(name ?? "") || fault.load.includes("all"))
              .length > 1,
          ["faults", index],
          "its rate is divided among groups by their number of clients. Use one fault for each group",
        ),
      ),
      ...failoverProblems(scenario),
      ...refuseIf(document.nemesis !== undefined, ["nemesis"], "its faults affect single nodes"),
      ...refuseIf(document.run.scheduling === "manual", ["run", "scheduling"], "it orders single events"),
    ],
  };
}

/** Returns the error for a part of a scenario that does not scale. */
export function refusal(path: Path, reason: string, subject = formatPath(path)): Diagnostic {
  return { path, atKey: true, problem: `${subject} does not scale: ${reason}` };
}

function refuseIf(condition: boolean, path: Path, reason: string): Diagnostic[] {
  return condition ? [refusal(path, reason)] : [];
}

/** @param isErratic - Whether a call can be lost, fail or be very slow at random, and so block its caller's slot. */
function examineSystem(system: System, systems: readonly System[], isErratic: boolean): Findings {
  const { name = "cluster", path, nodesAt, optionsAt, settings, replicas } = system;
  const entry = programs[settings.program]!;
  if (entry.scaling === undefined || "reason" in entry.scaling) {
    const reason =
      entry.scaling?.reason ??
      (isStore(system)
        ? "the size of a store determines its quorums and replication, and its capacity is not divisible"
        : "its program does not declare how it scales");
    return { problems: [refusal(path, reason, `${name} (${settings.program})`)] };
  }
  const scaling = entry.scaling(settings.options);
  const isFleet = scaling.replicas === "divided";
  const { nodes, nodeOptions, initiallyDown, clocks, cpuPerEvent } = settings;
  const isSet = (value: number | object): boolean =>
    value !== 0 && (typeof value === "number" || Object.keys(value).length > 0);
  const sharedLayers = (isFleet ? [] : entry.calls(settings.options)).flatMap(({ policy, policyAt = [] }) =>
    (policy === undefined ? [] : statefulLayers(policy as CallPolicy)).map((layer) =>
      refusal([...optionsAt, ...policyAt, layer], "its counts apply to the total load"),
    ),
  );
  const backends = systems.find(
    (one) => scaling.rotatesOver !== undefined && one.name === scaling.rotatesOver,
  );
  const [limit] = (backends && scalingOf(backends)?.limits) ?? [];
  return {
    fleet: isFleet
      ? {
          name,
          path: nodesAt,
          size: replicas.length,
          concurrency: scaling.concurrency ?? 1,
          isPooled: countRotating(name, systems) > 0,
          canStall:
            scaling.canStall === true ||
            scaling.serviceTimes?.every(isTame) === false ||
            (isErratic && entry.calls(settings.options).length > 0),
        }
      : undefined,
    problems: [
      ...scaling.obstacles.map(({ at, reason }) => refusal([...optionsAt, ...at], reason)),
      ...sharedLayers,
      ...refuseIf(scaling.serviceTimes?.some(hasHeavyTail) === true, path, HEAVY_TAIL),
      ...refuseIf(
        scaling.rotatesOver !== undefined && countRotating(scaling.rotatesOver, systems) > 1,
        nodesAt,
        `several load balancers visit the replicas of ${scaling.rotatesOver} in the same order. Two of them can hit the same replicas for much longer in a large fleet than in a small one. Use one, or a random algorithm`,
      ),
      ...refuseIf(
        limit !== undefined,
        [...optionsAt, "algorithm"],
        `it spreads requests more evenly over a larger fleet, which changes the effect of the ${limit} of ${scaling.rotatesOver}. Use a random algorithm`,
      ),
      ...fanOutProblems(system, scaling.parallelCalls ?? [], systems),
      ...entry
        .calls(settings.options)
        .flatMap(({ policy, policyAt = [] }) =>
          attemptProblems(policy as CallPolicy | undefined, [...optionsAt, ...policyAt]),
        ),
      ...refuseIf(isFleet && typeof nodes !== "number", nodesAt, "it must be a number, not a list of names"),
      ...Object.entries({ nodeOptions, initiallyDown, clocks }).flatMap(([key, value]) =>
        refuseIf(isSet(value), [...path, key], NOT_UNIFORM),
      ),
      ...refuseIf(settings.failures !== undefined, [...path, "failures"], "its faults affect single nodes"),
      ...refuseIf(isSet(cpuPerEvent), [...path, "cpuPerEvent"], NOT_VALIDATED),
    ],
  };
}

function scalingOf({ settings }: System): Scaling | undefined {
  const { scaling } = programs[settings.program]!;
  return typeof scaling === "function" ? scaling(settings.options) : undefined;
}

/** Returns the number of nodes that visit the replicas of a system in a fixed order. */
function countRotating(target: string, systems: readonly System[]): number {
  return sum(systems.map((one) => (scalingOf(one)?.rotatesOver === target ? one.replicas.length : 0)));
}

/** Refuses parallel calls that reach the same system, directly or not. */
function fanOutProblems(
  { name, path }: System,
  targets: readonly string[],
  systems: readonly System[],
): Diagnostic[] {
  const reached = new Set<System>();
  for (const target of targets) {
    const callee = systems.find((system) => system.name === target)!;
    for (const system of [callee, ...systemsBehind(callee, systems)]) {
      if (reached.has(system))
        return [
          refusal(path, `its parallel calls to ${system.name} would concentrate on fewer replicas`, name),
        ];
      reached.add(system);
    }
  }
  return [];
}

/** The size of the smallest scaled fleet. With fewer members, a retry has no choice of replica. */
export const MIN_FLEET_SIZE = 3;

/** Refuses policies whose attempts depend on the number of replicas. */
function attemptProblems(policy: CallPolicy | undefined, path: Path): Diagnostic[] {
  const { maxAttempts = 1, target = "" } = policy?.retry ?? {};
  return [
    ...refuseIf(
      (policy?.hedging?.maxAttempts ?? 0) > MIN_FLEET_SIZE,
      [...path, "hedging"],
      `more than ${MIN_FLEET_SIZE} copies of a request would concentrate on fewer replicas`,
    ),
    ...refuseIf(
      target === "another" && maxAttempts > MIN_FLEET_SIZE,
      [...path, "retry"],
      `with \`target: another\` and more than ${MIN_FLEET_SIZE} attempts, a smaller fleet would run out of replicas to try`,
    ),
    ...refuseIf(
      target.startsWith("same") && maxAttempts > 1,
      [...path, "retry"],
      "retries to the same replica let each replica collapse on its own, and a larger fleet has more chances for that",
    ),
  ];
}

/** Returns the policy of each client group and each call between systems, with the called system. */
function policiesIn({ document }: Scenario) {
  return [
    ...clientGroupsOf(document).map(({ path, calls: system, workload }) => ({
      path,
      system,
      policy: clientPolicies(workload).group,
    })),
    ...systemsOf(document).flatMap(({ optionsAt: path, settings: { program, options } }) =>
      programs[program]!.calls(options).map(({ system, policy, retriesByDefault }) => ({
        path,
        system,
        policy: (policy as CallPolicy | undefined) ?? (retriesByDefault && DEFAULT_POLICY),
      })),
    ),
  ];
}

/** Returns whether requests that are too rare for a scaled run can be slow enough to change a mean time. */
export function hasRareSlowRequests(scenario: Scenario): boolean {
  return (
    policiesIn(scenario).some(
      ({ policy }) => (policy?.retry?.maxAttempts ?? 1) > 1 || policy?.hedging !== undefined,
    ) ||
    clientGroupsOf(scenario.document).length > 1 ||
    scenario.document.faults.some(({ disabled }) => !disabled) ||
    systemsOf(scenario.document).some((system) => scalingOf(system)?.serviceTimes?.every(isTame) === false) ||
    hasErraticLink(scenario) ||
    findFleets(scenario).fleets.some(({ canStall }) => canStall)
  );
}

/** In an M/M/c queue, about exp(−(1 − ρ) c μ t) of the requests wait longer than t. This exponent makes that negligible. */
const MIN_QUEUE_MARGIN = 16;

/** Returns each load of a run as a multiple of the configured one. Undefined if faults change the utilization in other ways. */
function loadFactors({ document }: Scenario): number[] | undefined {
  const faults = document.faults.filter(({ disabled }) => !disabled);
  if (faults.some((fault) => "reconfigure" in fault || "slow-node" in fault)) return undefined;
  const rates = faults.flatMap((fault) => ("load" in fault ? [fault.to] : []));
  const [group, ...others] = clientGroupsOf(document);
  const rate = valueAtPath(group?.workload, ["rate"]);
  if (rates.length === 0) return [1];
  return others.length === 0 && typeof rate === "number" ? [1, ...rates.map((one) => one / rate)] : undefined;
}

/** Refuses retries that go to the next replica in order, if that lets an overload spread from replica to replica. */
function failoverProblems(scenario: Scenario): Diagnostic[] {
  const { document } = scenario;
  const calls = policiesIn(scenario).filter(
    ({ policy }) => policy?.retry?.target === "failover" && policy.retry.maxAttempts > 1,
  );
  if (calls.length === 0) return [];
  const { resources } = estimateCapacity(scenario);
  const factors = loadFactors(scenario);
  return calls.flatMap(({ path, system, policy }) => {
    const { name = "cluster", replicas } = systemsOf(document).find((one) => one.name === system)!;
    // A replica gets the requests of its predecessor too. Without a deadline, it gets those of all that still retry.
    const waveLoad = policy!.deadlineUs === Infinity ? policy!.retry!.maxAttempts : 2;
    const isAtRisk = ({ system: owner, utilization: [, used] = [0, 0], load }: ResourceEstimate): boolean => {
      const servedInTimeout = (load[1] / used / replicas.length) * (policy!.timeoutUs / 1e6);
      // At 100% or more, all replicas are overloaded at any scale.
      const isRisky = (level: number): boolean =>
        level * waveLoad > 1 && level < 1 && (1 - level) * servedInTimeout < MIN_QUEUE_MARGIN;
      return owner === name && (factors?.some((factor) => isRisky(factor * used)) ?? used > 0);
    };
    return refuseIf(
      resources.some(isAtRisk),
      [...path, "policy"],
      `a replica of ${name} can reach the timeout by chance, and \`failover\` retries, which are the default, then overload the next one. A larger fleet has more chances for that. Set a policy such as { timeout: 1s, retry: { maxAttempts: 3 } }`,
    );
  });
}

/** The keys of a client group that scale with any value. */
const CLIENT_KEYS = new Set([
  "kind",
  "calls",
  "rate",
  "thinkTime",
  "from",
  "until",
  "policy",
  "tenant",
  "priority",
  "slo",
  "mix",
  "keys",
  "keyDistribution",
]);

function examineClients(group: ClientGroup, scenario: Scenario): Findings {
  const { name = "clients", path, kind, workload } = group;
  const sizeAt = sizePathOf(group);
  const keys = valueAtPath(scenario.written, path) as Readonly<Record<string, unknown>>;
  const reasonFor = (key: string, value: unknown): string | false => {
    if (key === sizeAt.at(-1)) return typeof value !== "number" && "it must be a number, not a list of names";
    if (key === "target" || key === "readTarget")
      return (
        value !== "random" && value !== "leader-hint" && "it does not spread each client's requests evenly"
      );
    if (key === "arrivals") return value !== "poisson" && NOT_VALIDATED;
    if (key === "script" || key === "overrides" || key === "maxOperations")
      return "it applies to single clients";
    if (key === "kind") return kind !== "key-value" && NOT_VALIDATED;
    return !CLIENT_KEYS.has(key) && NOT_VALIDATED;
  };
  const policy = clientPolicies(workload).group;
  // The number of open-loop clients matters only if each one counts its own requests.
  const isFleet = "thinkTime" in keys || statefulLayers(policy).length > 0;
  return {
    fleet: isFleet ? { name, path: sizeAt, size: group.count } : undefined,
    problems: [
      ...Object.entries(keys).flatMap(([key, value]) => {
        const reason = reasonFor(key, value);
        return reason === false ? [] : [refusal([...path, key], reason)];
      }),
      ...attemptProblems(policy, [...path, "policy"]),
    ],
  };
}

/** Returns the path of the key that sets the number of clients in a group. */
export function sizePathOf({ name, path }: ClientGroup): Path {
  return [...path, name === undefined ? "clients" : "count"];
}

function networkProblems({ document: { network } }: Scenario, wholes: ReadonlySet<string>): Diagnostic[] {
  const linkProblems = (link: object | undefined, path: Path): Diagnostic[] =>
    ["bandwidth", "buffer", "fifo", "connections"].flatMap((key) =>
      refuseIf(Boolean(valueAtPath(link, [key])), [...path, key], PER_LINK),
    );
  const isWhole = (end: unknown): boolean =>
    end === "replicas" || end === "clients" || wholes.has(end as string);
  return [
    ...linkProblems(network, ["network"]),
    ...linkProblems(network.clients, ["network", "clients"]),
    ...refuseIf(Object.keys(network.regions).length > 0, ["network", "regions"], NOT_UNIFORM),
    ...network.links.flatMap((link, index) => {
      const path = ["network", "links", index];
      const ends = ["from", "to", "between", "within"].map((key) => valueAtPath(link, [key]) ?? []).flat(2);
      return [...linkProblems(link, path), ...refuseIf(!ends.every(isWhole), path, NOT_UNIFORM)];
    }),
  ];
}

/** The faults that scale if they affect whole systems or client groups. */
const FAULT_KINDS = [
  "crash",
  "restart",
  "pause",
  "resume",
  "slow-node",
  "slow-link",
  "packet-loss",
  "cut",
  "heal",
  "load",
  "reconfigure",
];
const RECONFIGURABLE_LIMITS = ["concurrency", "maxInFlight", "queueSize", "queueTimeout"];
const RECONFIGURABLE = ["serviceTime", "errorRate", ...RECONFIGURABLE_LIMITS];

function faultProblems(fault: FaultEntry, path: Path, wholes: ReadonlySet<string>): Diagnostic[] {
  if (fault.disabled) return [];
  if (!FAULT_KINDS.some((kind) => kind in fault)) return [refusal(path, NOT_VALIDATED)];
  const part = selectorsOf(fault).find((name) => !wholes.has(name));
  if (part !== undefined)
    return [refusal(path, `it affects only "${part}", which would be a larger share of a smaller fleet`)];
  if ("slow-node" in fault) return refuseIf(fault.add > 0, [...path, "add"], NOT_VALIDATED);
  if ("reconfigure" in fault && fault.to.serviceTime !== undefined && hasHeavyTail(fault.to.serviceTime))
    return [refusal([...path, "to", "serviceTime"], HEAVY_TAIL)];
  return Object.keys("reconfigure" in fault ? fault.to : {}).flatMap((key) =>
    refuseIf(!RECONFIGURABLE.includes(key), [...path, "to", key], NOT_VALIDATED),
  );
}

function selectorsOf(fault: FaultEntry): string[] {
  const names: string[] = [];
  mapSelectors(fault, (selector) => {
    names.push(...[selector].flat());
    return selector;
  });
  return names;
}
