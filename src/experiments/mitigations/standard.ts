/** Derives the standard mitigations of overload from a scenario and its diagnosis. */
import { formatDuration, formatList, formatTime, pluralize, reachable } from "../../base/index.ts";
import { meanUs, type Distribution } from "../../kernel/index.ts";
import {
  clientGroupsOf,
  DEFAULT_POLICY,
  formatFlowYaml,
  formatPath,
  hasFailures,
  initialReplicasOf,
  isSystem,
  systemsOf,
  Topology,
  valueAtPath,
  type CallPolicy,
  type Diagnosis,
  type Scenario,
} from "../../scenario/index.ts";
import type { SweepSet } from "../sweep/sweep.ts";
import type { Mitigation, SkippedMitigation } from "./mitigation.ts";
import { writtenFaultsOf } from "./reconfigured.ts";
import { safeguardsOf } from "./safeguards.ts";

type System = Topology["systems"][number];
type Edge = Topology["edges"][number];
type Call = Edge & { readonly policy: CallPolicy };

/** The options of services, load balancers, caches and queues that mitigations read. */
interface Options {
  readonly concurrency?: number;
  readonly cores?: number;
  readonly contention?: { readonly halfSpeedAt: number };
  readonly queueDiscipline?: string;
  readonly queueTimeout?: Distribution;
  readonly loadShedding?: { readonly adaptiveLifo?: boolean };
  readonly queueSize?: number;
  readonly maxInFlight?: unknown;
  readonly maxLength?: number;
  readonly overflow?: string;
  readonly visibilityTimeout?: number;
  readonly queryTimeout?: number;
  readonly algorithm?: string;
  readonly serviceTime?: Distribution;
  readonly healthCheck?: { readonly interval: number; readonly timeout: number };
  readonly passiveHealthCheck?: { readonly maxFailures?: number };
  readonly singleFlight?: boolean;
  readonly leases?: boolean;
  readonly pools?: Readonly<Record<string, { readonly size: number }>>;
  readonly poolSize?: number;
  readonly connections?: { readonly max: number };
}

/** The parts of a scenario that its diagnosis points to. */
interface Site {
  readonly scenario: Scenario;
  readonly diagnosis: Diagnosis | undefined;
  readonly edges: readonly Edge[];
  /** The scheduled faults, the random failures and the actions of rules. */
  readonly faults: Topology["faults"];
  /** The systems from the queue to the bottleneck. */
  readonly path: readonly System[];
  /**
   * Where to limit the load: the system with the queue and, if some clients reach a saturated service without passing
   * that queue, this service too.
   */
  readonly guarded: readonly Guarded[];
  /** The calls through which requests reach the bottleneck, or all calls if there is none. */
  readonly calls: readonly Call[];
  readonly clientCalls: readonly Call[];
  /** Those of `clientCalls` that wait for the congested systems. */
  readonly waitingClientCalls: readonly Call[];
  /** The calls that were seen to retry, and the client calls that can. */
  readonly retrying: readonly Call[];
  /** The shortest timeout of a call on the way to the last of `guarded`. */
  readonly timeoutUs: number;
}

interface Guarded {
  readonly system: System;
  /** Its throughput in requests per second, assuming that every replica is saturated. */
  readonly throughput: number;
}

/** A mitigation without its name, or the reason why it is not tried. */
type Proposal = Omit<Mitigation, "name"> | string;

const PRESENT = "already in place";
const NO_RETRIES = "no retries were found on the way to the bottleneck";
const NO_TIMEOUT = "no caller on the way to the bottleneck has a timeout";
const NO_QUEUE = "no lasting queue was found";
const NO_OPTION = "the system with the queue has no such setting";
/** Stands in for the timeout if no caller has one. */
const DEFAULT_TIMEOUT_US = 1_000_000;
/** The fraction of the measured throughput that a limit admits, which leaves room to drain a backlog. */
const TARGET_UTILIZATION = 0.9;
/** The number of requests in flight per core that keeps the cores busy despite random arrivals. */
const REQUESTS_PER_CORE = 8;

export const MORE_CAPACITY = "More capacity";

const STANDARD: Readonly<Record<string, (site: Site) => Proposal>> = {
  "Retry budget": retryBudget,
  "Fewer attempts": fewerAttempts,
  "Backoff with jitter": backoff,
  "Circuit breaker": circuitBreaker,
  "Load shedding": (site) =>
    extend(
      atGuarded(site, (one) => loadShedding(one, site)),
      acquireTimeout(site),
    ),
  "Bounded queue": (site) => atGuarded(site, (one) => boundedQueue(one, site)),
  "Deadline propagation": deadlinePropagation,
  "LIFO queue": (site) => atGuarded(site, lifo),
  "Rate limit": rateLimit,
  "Request coalescing": coalescing,
  "Lower prefetch": lowerPrefetch,
  "No hedging": noHedging,
  "Health checks": healthChecks,
  "Least connections": leastConnections,
  [MORE_CAPACITY]: moreCapacity,
};

/** Tried in addition if requests queue upstream. The bottleneck may have a queue of its own, in which they expire. */
const AT_BOTTLENECK: typeof STANDARD = {
  "Queue timeout at the bottleneck": (site) =>
    loadShedding(
      { system: site.path.at(-1)!, throughput: 0 },
      { ...site, timeoutUs: shortestTimeoutUs(site) },
    ),
  "Load shedding at every tier": sheddingAtEveryTier,
  "Larger bottleneck": (site) => doubleResource({ ...site, path: site.path.slice(-1) }),
};

export function standardMitigations(
  scenario: Scenario,
  diagnosis: Diagnosis | undefined,
): (Mitigation | SkippedMitigation)[] {
  const site = siteOf(scenario, diagnosis);
  const others = (diagnosis?.others ?? []).map((one) => siteOf(scenario, one));
  const { faults } = site;
  const hasFaults = faults.length > 0;
  // Timeouts that are too short cause failures without a fault, or without any congestion.
  const isUnprovoked =
    (scenario.document.faults.length === 0 && !systemsOf(scenario.document).some(hasFailures)) ||
    site.path.length === 0;
  const canSlowDown = faults.some((fault) =>
    ["reconfigure", "slow-node", "slow-link"].some((kind) => kind in fault),
  );
  const proposers = {
    ...STANDARD,
    ...(site.path.length > 1 && AT_BOTTLENECK),
    ...(hasFaults && callsWithoutTimeout(site).length > 0 && { Timeouts: addTimeouts }),
    ...(site.retrying.some((call) => holdsDuringBackoff(site, call)) && {
      "Shorter backoff": shorterBackoff,
    }),
    ...(faults.some((fault) => "crash" in fault) &&
      typeof healthChecks(site) !== "string" && {
        "Health checks and more capacity": healthChecksWithHeadroom,
      }),
    ...(callsWithoutFailover(site).length > 0 && { Retries: addRetries }),
    ...(typeof longerVisibility(site) !== "string" && { "Longer visibility timeout": longerVisibility }),
    ...(typeof tolerantHealthChecks(site) !== "string" && { "Tolerant health checks": tolerantHealthChecks }),
    ...(typeof tolerantLivenessProbes(site) !== "string" && {
      "Tolerant liveness probes": tolerantLivenessProbes,
    }),
    ...(typeof fewerHealthChecks(site) !== "string" && { "Fewer health checks": fewerHealthChecks }),
    ...(site.path.some((one) => optionsOf(one).contention !== undefined) && {
      "Concurrency limit": limitConcurrency,
    }),
    ...((isUnprovoked || canSlowDown) && { "Longer timeouts": longerTimeouts }),
  };
  const proposed = Object.entries(proposers).map(([name, propose]) => {
    const proposal = others.map(propose).reduce(extend, propose(site));
    return typeof proposal === "string"
      ? { name, reason: proposal }
      : { name, ...proposal, set: withNodeOptions(site, proposal.set) };
  });
  return [...proposed, ...safeguardsOf(scenario, site.timeoutUs)];
}

/** Returns the next increase in capacity if a run ends overloaded, and no feedback loop is known to cause that. */
export function furtherCapacity(
  scenario: Scenario,
  diagnosis: Diagnosis | undefined,
): Mitigation | undefined {
  const { offered = 0, firstAttempts = offered, capacity = 0 } = diagnosis?.bottleneck ?? {};
  // Closed-loop clients without think time saturate any capacity.
  const isOpen = clientGroupsOf(scenario.document).map((one) => !isClosedLoop(one));
  if (!isOpen.includes(true)) return undefined;
  const maxLoad = isOpen.includes(false) ? capacity / TARGET_UTILIZATION : TARGET_UTILIZATION * capacity;
  const isOverload = ["none", "abandoned-work", "unknown"].includes(diagnosis?.loop ?? "");
  if (diagnosis?.isOngoing !== true || !isOverload || firstAttempts < maxLoad) return undefined;
  const step = standardMitigations(scenario, diagnosis).find(({ name }) => name === MORE_CAPACITY)!;
  return "reason" in step ? undefined : step;
}

/** Extends a mitigation to another bottleneck, unless that adds nothing or needs a different value for a setting. */
function extend(first: Proposal, other: Proposal): Proposal {
  if (typeof other === "string") return first;
  if (typeof first === "string") return other;
  const values = new Map(first.set);
  const set = other.set.filter(([path]) => !values.has(path));
  const conflicts = other.set.some(([path, value]) => (values.get(path) ?? value) !== value);
  return conflicts || set.length === 0 ? first : combine([first, { ...other, set }]);
}

/** Describes the policy of the callers that retry, or else of the clients, such as "Timeout 1 s, 3 attempts at clients". */
export function describeBaseline(scenario: Scenario, diagnosis: Diagnosis | undefined): string {
  const retrying = siteOf(scenario, diagnosis).retrying.filter(({ from }) =>
    diagnosis?.retrying.includes(from.name ?? ""),
  );
  const isInternal = retrying.some(({ from }) => isSystem(from));
  const calls = isInternal ? retrying : siteOf(scenario, undefined).clientCalls;
  const policies = calls.map(({ policy }) => {
    const timeoutUs = timeoutOf(policy);
    const attempts = attemptsOf(policy);
    return `${timeoutUs === Infinity ? "No timeout" : `Timeout ${formatTime(timeoutUs)}`}, ${attempts >= Number.MAX_SAFE_INTEGER ? "unlimited attempts" : pluralize(attempts, "attempt")}`;
  });
  const callers = isInternal ? at(calls.map(({ from }) => from)) : " at clients";
  return new Set(policies).size === 1 ? policies[0]! + callers : "The current settings";
}

function siteOf(scenario: Scenario, diagnosis: Diagnosis | undefined): Site {
  const { systems, edges, faults } = new Topology(scenario);
  const path = (diagnosis?.path ?? []).map((name) => systems.find((one) => (one.name ?? name) === name)!);
  const all = callsOf(edges);
  const callsTo = (target: System | undefined): Call[] => {
    const reaching = reachable<Edge["from"]>(target === undefined ? systems : [target], (one) =>
      callersOf(one, edges),
    );
    return all.filter(({ to }) => reaching.has(to));
  };
  const calls = callsTo(path.at(-1));
  const clientCalls = calls.filter(({ from }) => !isSystem(from));
  // A queue responds before it delivers, so its producers notice nothing of an overload behind it.
  const waiting = reachable<Edge["from"]>(path, (one) =>
    one !== path[0] && isSystem(one) && isAsync(one) ? [] : callersOf(one, edges),
  );
  const isAffected = ({ to }: Call): boolean =>
    path.length === 0 || (waiting.has(to) && (to === path[0] || !isAsync(to)));
  const retries = ({ policy }: Call): boolean => attemptsOf(policy) > 1;
  const seen = calls.filter((call) => retries(call) && diagnosis?.retrying.includes(call.from.name ?? ""));
  const isBehindQueue =
    systems.some((one) => redelivers(one, diagnosis)) ||
    ["deliveries", "hot-key"].includes(diagnosis?.bottleneck?.kind ?? "");
  // Without a measured load, the diagnosis does not know who retries.
  // If some callers were seen to retry, other services can have done so at another stage of the outage.
  const candidates =
    path.length > 0 && diagnosis?.bottleneck?.offered === undefined
      ? calls
      : calls.filter(({ from }) => !isSystem(from) || (seen.length > 0 && kindOf(from) === "service"));
  // A service holds its slots, pools and locks during its own retries and those of its dependencies.
  const isBlocking = ({ from }: Call): boolean =>
    (from === path.at(-1) &&
      kindOf(from) === "service" &&
      (diagnosis?.bottleneck?.kind ?? "concurrency") === "concurrency") ||
    (diagnosis?.retrying.includes(from.name ?? "") === true && !calls.some((call) => call.from === from));
  const guarded = guardedOf(path, edges, diagnosis);
  const timeoutUs = Math.min(
    ...(path.length === 0 ? clientCalls : callsTo(guarded.at(-1)!.system)).map(({ policy }) =>
      timeoutOf(policy),
    ),
  );
  return {
    scenario,
    diagnosis,
    edges,
    faults,
    path,
    guarded,
    calls,
    clientCalls,
    waitingClientCalls: clientCalls.filter(isAffected),
    retrying: all.filter(
      (call) =>
        seen.includes(call) ||
        (retries(call) &&
          (isBlocking(call) || (!isBehindQueue && candidates.includes(call) && isAffected(call)))),
    ),
    timeoutUs: timeoutUs === Infinity ? DEFAULT_TIMEOUT_US : timeoutUs,
  };
}

/** Returns the edges that have a policy, with their default policies filled in. */
function callsOf(edges: readonly Edge[]): Call[] {
  return edges.flatMap((edge) => {
    const policy = edge.policy ?? (edge.retriesByDefault === true ? DEFAULT_POLICY : undefined);
    return policy === undefined ? [] : [{ ...edge, policy }];
  });
}

function callersOf(callee: Edge["from"], edges: readonly Edge[]): Edge["from"][] {
  return edges.flatMap(({ from, to }) => (to === callee ? [from] : []));
}

/** Returns whether a system is a queue or stream whose redeliveries add to the load. */
function redelivers(system: System, diagnosis: Diagnosis | undefined): boolean {
  return (
    isAsync(system) &&
    (diagnosis?.retrying.includes(system.name!) === true ||
      (diagnosis?.loop === "redeliveries" && diagnosis.path.includes(system.name!)))
  );
}

function guardedOf(
  path: readonly System[],
  edges: readonly Edge[],
  diagnosis: Diagnosis | undefined,
): Guarded[] {
  const [queue, bottleneck] = [path[0], path.at(-1)];
  if (queue === undefined || bottleneck === undefined) return [];
  const sources = reachable<Edge["from"]>([bottleneck], (one) =>
    one === queue ? [] : callersOf(one, edges),
  );
  const { throughput, capacity: saturated = throughput, nodes = [] } = diagnosis?.bottleneck ?? {};
  // Limits apply to each replica, so idle replicas must not lower those of the saturated ones.
  const isUneven = kindOf(bottleneck) === "service" && nodes.length < sizeOf(bottleneck, diagnosis);
  const capacity =
    saturated !== undefined && isUneven
      ? (saturated * sizeOf(bottleneck, diagnosis)) / nodes.length
      : saturated;
  const isBypassed = kindOf(bottleneck) === "service" && Array.from(sources).some((one) => !isSystem(one));
  // Redeliveries lower a queue's throughput. Without them, it would equal the capacity of its consumer.
  const isConsumer = kindOf(queue) === "queue" && redelivers(queue, diagnosis) && path.length === 2;
  return [
    {
      system: queue,
      throughput: (isConsumer ? saturated : undefined) ?? diagnosis?.admitted ?? 0,
    },
    ...(isBypassed && capacity !== undefined ? [{ system: bottleneck, throughput: capacity }] : []),
  ];
}

function atGuarded({ guarded }: Site, propose: (one: Guarded) => Proposal): Proposal {
  return combine(guarded.map(propose));
}

/** Combines several changes. If there is none, gives the last reason. */
function combine(proposals: readonly Proposal[]): Proposal {
  const changes = proposals.filter((one) => typeof one !== "string");
  if (changes.length === 0) return proposals.at(-1) ?? NO_QUEUE;
  return { change: changes.map(({ change }) => change).join("; "), set: changes.flatMap(({ set }) => set) };
}

function retryBudget(site: Site): Proposal {
  if (site.retrying.length === 0) return NO_RETRIES;
  const calls = site.retrying.filter(({ policy }) => policy.retryBudget === undefined);
  return changePolicies(site, calls, "Retries limited to 10% of successes", () => ({
    retryBudget: { maxTokens: 100, retryCost: 10, successCredit: 1 },
  }));
}

/** Allows as many attempts as the bottleneck can serve if every request uses all of them, but fewer than now. */
function fewerAttempts(site: Site): Proposal {
  if (site.retrying.length === 0) return NO_RETRIES;
  const { capacity = 0, firstAttempts = 0 } = site.diagnosis?.bottleneck ?? {};
  const affordable = firstAttempts === 0 ? 1 : Math.floor((TARGET_UTILIZATION * capacity) / firstAttempts);
  const attempts = Math.max(
    1,
    Math.min(affordable, ...site.retrying.map(({ policy }) => attemptsOf(policy) - 1)),
  );
  return changePolicies(
    site,
    site.retrying,
    attempts === 1 ? "No retries" : `At most ${attempts} attempts`,
    () => ({
      "retry.maxAttempts": attempts,
    }),
  );
}

function backoff(site: Site): Proposal {
  if (site.retrying.length === 0) return NO_RETRIES;
  const backoffUs = Math.max(
    site.timeoutUs,
    ...site.retrying.map(({ policy }) => policy.retry!.initialBackoffUs),
  );
  const calls = site.retrying.filter(({ policy: { retry } }) => {
    const isFixed = typeof retry!.jitter === "object" && retry!.jitter[0] === retry!.jitter[1];
    return (
      retry!.target === "failover" ||
      retry!.backoffOn !== undefined ||
      retry!.initialBackoffUs < site.timeoutUs ||
      (isFixed && retry!.additiveJitterUs === 0)
    );
  });
  return changePolicies(
    site,
    calls,
    `Backoff from ${formatTime(backoffUs)} with full jitter`,
    ({ retry }) => ({
      "retry.initialBackoff": formatDuration(backoffUs),
      "retry.jitter": "0%..100%",
      ...(retry!.backoffOn && { "retry.backoffOn": retry!.retryOn }),
      // A failover retries at once after a timeout.
      ...(retry!.target === "failover" && { "retry.target": "algorithm" }),
      ...(retry!.maxBackoffUs < 8 * backoffUs && { "retry.maxBackoff": formatDuration(8 * backoffUs) }),
    }),
  );
}

function shorterBackoff(site: Site): Proposal {
  const calls = site.retrying.filter((call) => holdsDuringBackoff(site, call));
  return changePolicies(site, calls, "A tenth of the backoff", ({ retry }) => ({
    "retry.initialBackoff": formatDuration(Math.ceil(retry!.initialBackoffUs / 10)),
  }));
}

/** Returns whether a call's backoff holds the slots, pool or lock that are the bottleneck. */
function holdsDuringBackoff({ path, diagnosis }: Site, { from, policy }: Call): boolean {
  const isHeld = ["concurrency", "pool", "lock"].includes(diagnosis?.bottleneck?.kind ?? "");
  return (
    isHeld &&
    from === path.at(-1) &&
    diagnosis!.retrying.includes(from.name ?? "") &&
    policy.retry!.initialBackoffUs > 0
  );
}

/** A call that a fault loses would otherwise hold its caller's slot, or block a closed-loop client, forever. */
function addTimeouts(site: Site): Proposal {
  return changePolicies(site, callsWithoutTimeout(site), `Timeout ${formatTime(site.timeoutUs)}`, () => ({
    timeout: formatDuration(site.timeoutUs),
  }));
}

function callsWithoutTimeout({ edges }: Site): Call[] {
  return edges.filter(
    (edge): edge is Call =>
      (isSystem(edge.from) ? kindOf(edge.from) === "service" : isClosedLoop(edge.from)) &&
      edge.policy !== undefined &&
      timeoutOf(edge.policy) === Infinity,
  );
}

function addRetries(site: Site): Proposal {
  return changePolicies(site, callsWithoutFailover(site), "3 attempts", () => ({ "retry.maxAttempts": 3 }));
}

/** Returns the calls that make one attempt to a service of which a fault stops some replicas, but not all. */
function callsWithoutFailover({ edges, faults }: Site): Call[] {
  const stopped = new Set(
    faults.flatMap((fault) => ("crash" in fault ? fault.crash : "pause" in fault ? fault.pause : [])),
  );
  return callsOf(edges).filter(({ from, to, policy }) => {
    const replicas = initialReplicasOf(to);
    return (
      attemptsOf(policy) === 1 &&
      !(isSystem(from) && isAsync(from)) &&
      kindOf(to) === "service" &&
      replicas.some((name) => stopped.has(name)) &&
      !replicas.every((name) => stopped.has(name))
    );
  });
}

function longerTimeouts(site: Site): Proposal {
  // The timeout that is too short can also be behind the bottleneck, whose slots then wait for its retries.
  const behind = reachable<Edge["from"]>(site.path.slice(-1), (one) =>
    site.edges.flatMap(({ from, to }) => (from === one ? [to] : [])),
  );
  const calls = callsOf(site.edges).filter(
    (call) =>
      timeoutOf(call.policy) < Infinity &&
      (behind.has(call.from) || site.calls.some(({ from, to }) => from === call.from && to === call.to)),
  );
  const called = [...site.calls, ...site.edges.filter(({ from }) => behind.has(from))];
  const ofPoolers = Array.from(new Set(called.map(({ to }) => to))).flatMap((system) => {
    const { queryTimeout } = optionsOf(system);
    return queryTimeout === undefined
      ? []
      : changeOption(system, "queryTimeout", formatDuration(4 * queryTimeout), "4× queryTimeout");
  });
  const ofCalls =
    calls.length === 0
      ? NO_TIMEOUT
      : changePolicies(site, calls, "4× timeouts and deadlines", ({ timeoutUs, deadlineUs }) => ({
          ...(timeoutUs < Infinity && { timeout: formatDuration(4 * timeoutUs) }),
          ...(deadlineUs < Infinity && { deadline: formatDuration(4 * deadlineUs) }),
        }));
  return combine([ofCalls, ...ofPoolers]);
}

/** Puts the breaker in front of an unavailable or optional dependency, and otherwise at the callers that add the load. */
function circuitBreaker(site: Site): Proposal {
  const { diagnosis, path, retrying, waitingClientCalls } = site;
  const direct = site.calls.filter(
    ({ to, isOptional }) =>
      to === path.at(-1) && (isOptional === true || diagnosis?.bottleneck?.kind === "unavailable"),
  );
  const seen = diagnosis?.retrying.length === 0 ? [] : retrying;
  const calls = [direct, seen, waitingClientCalls].find(({ length }) => length > 0);
  if (calls === undefined) return "no client waits for the bottleneck";
  const openUs = 3 * site.timeoutUs;
  return changePolicies(
    site,
    calls.filter(({ policy }) => policy.circuitBreaker === undefined),
    `Opens for ${formatTime(openUs)} above 50% failures`,
    () => ({ circuitBreaker: { failureRateThreshold: "50%", openDuration: formatDuration(openUs) } }),
  );
}

/** A request that has waited for half of the timeout still has the other half to be served. */
function loadShedding({ system: queue }: Guarded, { timeoutUs }: Site): Proposal {
  if (kindOf(queue) !== "service") return NO_OPTION;
  const options = optionsOf(queue);
  const waitUs = Math.ceil(timeoutUs / 2);
  const isShorter = options.queueTimeout !== undefined && meanUs(options.queueTimeout) <= waitUs;
  if (options.loadShedding !== undefined) return "the service has its own `loadShedding` settings";
  if (isShorter) return PRESENT;
  return changeOption(queue, "queueTimeout", formatDuration(waitUs), `Queue timeout ${formatTime(waitUs)}`);
}

/** Shedding at one service can just move the queue to the next one. */
function sheddingAtEveryTier(site: Site): Proposal {
  const timeoutUs = shortestTimeoutUs(site);
  const tiers = new Set([...site.calls.map(({ to }) => to), ...site.path]);
  const changes = Array.from(tiers).flatMap((system) => {
    const proposal = loadShedding({ system, throughput: 0 }, { ...site, timeoutUs });
    return typeof proposal === "string" ? [] : { system, set: proposal.set };
  });
  if (changes.length < 2) return "at most one service on the way lacks a short queue timeout";
  return {
    change: `Queue timeout ${formatTime(Math.ceil(timeoutUs / 2))}${at(changes.map(({ system }) => system))}`,
    set: changes.flatMap(({ set }) => set),
  };
}

/** Returns the shortest timeout on the way to the bottleneck. */
function shortestTimeoutUs({ timeoutUs, calls }: Site): number {
  return Math.min(timeoutUs, ...calls.map(({ policy }) => timeoutOf(policy)));
}

/** Requests that wait for a pool or lock have left the service's queue, so its timeout does not shed them. */
function acquireTimeout({ scenario, path, diagnosis, timeoutUs }: Site): Proposal {
  const { kind, resource } = diagnosis?.bottleneck ?? {};
  if ((kind !== "pool" && kind !== "lock") || resource === undefined) return NO_OPTION;
  const service = path.at(-1)!;
  const written = valueAtPath(scenario.written, [...service.optionsAt, `${kind}s`, resource]);
  // A number is shorthand for a pool's size.
  const current = typeof written === "number" ? { size: written } : { ...(written as object | undefined) };
  if ("acquireTimeout" in current) return PRESENT;
  const waitUs = Math.ceil(timeoutUs / 4);
  const value = { ...current, acquireTimeout: formatDuration(waitUs) };
  return changeOption(service, `${kind}s.${resource}`, value, `Acquire timeout ${formatTime(waitUs)}`);
}

/** By Little's law, a queue of this length drains in half of the timeout. */
function boundedQueue({ system: queue, throughput }: Guarded, { timeoutUs, diagnosis }: Site): Proposal {
  if (!["service", "queue"].includes(kindOf(queue))) return NO_OPTION;
  const { concurrency = 1, queueSize = Infinity, maxLength, maxInFlight = Infinity } = optionsOf(queue);
  const drained = Math.round((throughput * timeoutUs) / 2e6 / sizeOf(queue, diagnosis));
  const size = drained > 0 ? drained : concurrency;
  const current =
    maxLength ??
    (typeof maxInFlight === "number" ? Math.min(queueSize, maxInFlight - concurrency) : queueSize);
  if (current <= size) return PRESENT;
  if (optionsOf(queue).overflow?.startsWith("drop") === true) return "it would drop acknowledged messages";
  const key = kindOf(queue) === "queue" ? "maxLength" : "queueSize";
  return changeOption(queue, key, size, `Queue limit ${size}${perReplica(queue)}`);
}

function deadlinePropagation(site: Site): Proposal {
  const { path, calls, clientCalls } = site;
  const isHonored = (path.length > 0 ? path : calls.map(({ to }) => to)).some(
    ({ program, settings }) => program.server?.honors?.(settings.options).includes("deadline") === true,
  );
  if (!isHonored) return "no server on the way to the bottleneck drops expired requests";
  if (calls.every(({ policy }) => timeoutOf(policy) === Infinity)) return NO_TIMEOUT;
  // A system passes on the deadline that it inherits, so it needs to send its own only if that can come earlier.
  const inheritedUs = calls.some(({ to }) => isAsync(to))
    ? Infinity
    : Math.max(...clientCalls.map(({ policy }) => timeoutOf(policy)));
  const timed = calls.filter(({ from, policy }) =>
    isSystem(from)
      ? timeoutOf(policy) < inheritedUs || policy.propagateDeadline === false
      : timeoutOf(policy) < Infinity,
  );
  return changePolicies(
    site,
    timed.filter(({ policy }) => policy.propagateDeadline !== true),
    "Deadlines sent with requests",
    () => ({ propagateDeadline: true }),
  );
}

function lifo({ system: queue }: Guarded): Proposal {
  if (kindOf(queue) !== "service") return NO_OPTION;
  const { queueDiscipline, loadShedding: shedding } = optionsOf(queue);
  if (queueDiscipline === "lifo" || shedding?.adaptiveLifo === true) return PRESENT;
  if (queueDiscipline !== "fifo") return `it would replace the ${queueDiscipline!} queue`;
  return changeOption(queue, "queueDiscipline", "lifo", "Newest request first");
}

/** Limits the rate where all of the load passes. A store has no rate limit, so its direct clients share one instead. */
function rateLimit(site: Site): Proposal {
  const { guarded, diagnosis, clientCalls } = site;
  const { system: queue, throughput = 0 } = guarded.at(-1) ?? {};
  const admitted = TARGET_UTILIZATION * throughput;
  const { kind } = diagnosis?.bottleneck ?? {};
  if (
    queue === undefined ||
    admitted === 0 ||
    kind === undefined ||
    ["unavailable", "deadlock", "lost-calls"].includes(kind)
  )
    return "no capacity was measured";
  const isUneven = (diagnosis?.bottleneck?.nodes.length ?? 0) < sizeOf(site.path.at(-1)!, diagnosis);
  if (isUneven && site.faults.some((fault) => "slow-node" in fault || "reconfigure" in fault))
    return "no single limit fits replicas of different speeds";
  const rateOf = (shares: number): number => Number((admitted / shares).toPrecision(2));
  if (kindOf(queue) === "service" || kindOf(queue) === "load-balancer") {
    // An existing limit is replaced, unless it is the bottleneck, because it lets the system saturate.
    const written = valueAtPath(site.scenario.written, [...queue.optionsAt, "rateLimit"]);
    if (kind === "rate-limit") return PRESENT;
    const key = typeof written === "object" ? "rateLimit.rate" : "rateLimit";
    const rate = rateOf(sizeOf(queue, diagnosis));
    return changeOption(queue, key, `${rate}/s`, `${rate} req/s${perReplica(queue)}`);
  }
  if (clientCalls.length === 0 || clientCalls.some(({ to }) => to !== queue))
    return "the system with the queue has no rate limit";
  const groups = new Set(clientCalls.map(({ from }) => from));
  if (groups.size > 1)
    return "the system with the queue has no rate limit, and several client groups share it";
  const rate = rateOf(Array.from(groups).reduce((sum, from) => sum + (isSystem(from) ? 0 : from.count), 0));
  const calls = clientCalls.filter(({ policy }) => policy.rateLimit === undefined);
  return changePolicies(site, calls, `${rate} req/s per client`, () => ({ rateLimit: `${rate}/s` }));
}

/** Limits the requests in flight at services with contention to the number at which their throughput peaks. */
function limitConcurrency({ path }: Site): Proposal {
  return combine(
    path.map((service) => {
      const { contention, concurrency = 1, cores = Infinity, maxInFlight } = optionsOf(service);
      if (contention === undefined) return NO_OPTION;
      // With the default exponent, the throughput peaks at `halfSpeedAt`, unless the cores are all busy before that.
      const limit = Math.max(1, Math.min(Math.floor(contention.halfSpeedAt), REQUESTS_PER_CORE * cores));
      if (limit >= concurrency || (typeof maxInFlight === "number" && maxInFlight <= limit)) return PRESENT;
      return changeOption(
        service,
        "maxInFlight",
        limit,
        `At most ${limit} requests in flight${perReplica(service)}`,
      );
    }),
  );
}

function coalescing({ calls, edges, path }: Site): Proposal {
  const caches = Array.from(
    new Set(calls.flatMap(({ from }) => (isSystem(from) && kindOf(from) === "cache" ? from : []))),
  );
  if (caches.length === 0)
    return edges.some(({ to, isCached }) => isCached === true && path.includes(to))
      ? "a cached step has no `singleFlight` setting"
      : "no cache is in front of the bottleneck";
  const plain = caches.filter(
    (cache) => optionsOf(cache).singleFlight !== true && optionsOf(cache).leases !== true,
  );
  if (plain.length === 0) return PRESENT;
  return {
    change: `One fetch per key${at(plain)}`,
    set: plain.map(({ optionsAt }) => setting([...optionsAt, "singleFlight"], true)),
  };
}

/** An override cannot remove a key, so this replaces each policy that hedges. */
function noHedging({ scenario, calls }: Site): Proposal {
  const hedging = calls.filter(
    ({ policyAt }) => valueAtPath(scenario.written, [...policyAt, "hedging"]) !== undefined,
  );
  if (hedging.length === 0) return "no caller on the way to the bottleneck hedges";
  const set = hedging.map(({ policyAt }) => {
    const {
      hedging: _,
      order,
      ...rest
    } = valueAtPath(scenario.written, policyAt) as { hedging: unknown; order?: string[] };
    return setting(policyAt, {
      ...rest,
      ...(order && { order: order.filter((layer) => layer !== "hedging") }),
    });
  });
  return {
    change: `One copy of each request${at(hedging.map(({ from }) => from))}`,
    set: Array.from(new Map(set)),
  };
}

/** Returns the edges from load balancers to backends that have several replicas and can be affected by a fault. */
function failingBackends({ scenario, edges }: Site): Edge[] {
  const topology = new Topology(scenario);
  // Only a crash or a pause names exactly the nodes that it affects.
  const failing = topology.faults.flatMap((fault): readonly Edge["from"][] => {
    if ("load" in fault || "scale" in fault) return [];
    const nodes = "crash" in fault ? fault.crash : "pause" in fault ? fault.pause : undefined;
    return nodes === undefined ? topology.systems : topology.ownersOf(nodes);
  });
  return edges.filter(
    ({ from, to }) =>
      isSystem(from) && kindOf(from) === "load-balancer" && to.replicas.length > 1 && failing.includes(to),
  );
}

function healthChecks(site: Site): Proposal {
  const intervalUs = Math.ceil(site.timeoutUs / 2);
  const check = { interval: formatDuration(intervalUs), timeout: formatDuration(intervalUs) };
  const balancers = failingBackends(site).map(({ from }) => from as System);
  if (balancers.length === 0) return "no fault affects a load balancer's backend that has several replicas";
  const plain = Array.from(new Set(balancers)).filter((one) => optionsOf(one).healthCheck === undefined);
  return combine([
    PRESENT,
    ...plain.map((one) =>
      changeOption(one, "healthCheck", check, `Health checks every ${formatTime(intervalUs)}`),
    ),
  ]);
}

/** An overloaded replica fails its health checks, and ejecting it adds to the overload of the others. */
function tolerantHealthChecks({ edges, path }: Site): Proposal {
  return combine(
    edges.flatMap(({ from, to }) => {
      if (!isSystem(from) || (path.length > 0 && !path.includes(to))) return [];
      const { healthCheck, passiveHealthCheck } = optionsOf(from);
      const [timeoutUs, failures] = [
        4 * (healthCheck?.timeout ?? 0),
        10 * (passiveHealthCheck?.maxFailures ?? 1),
      ];
      return [
        healthCheck &&
          changeOption(
            from,
            "healthCheck.timeout",
            formatDuration(timeoutUs),
            `Health check timeout ${formatTime(timeoutUs)}`,
          ),
        passiveHealthCheck &&
          changeOption(
            from,
            "passiveHealthCheck.maxFailures",
            failures,
            `Ejection after ${failures} failures`,
          ),
      ].filter((one) => one !== undefined);
    }),
  );
}

/** A health check holds a slot for the service time, as a request does. */
function fewerHealthChecks({ edges, path }: Site): Proposal {
  return combine(
    edges.flatMap(({ from, to }) => {
      if (!isSystem(from) || !path.includes(to)) return [];
      const [{ healthCheck }, { serviceTime, concurrency = 1 }] = [optionsOf(from), optionsOf(to)];
      if (healthCheck === undefined || serviceTime === undefined) return [];
      const share = (from.replicas.length * meanUs(serviceTime)) / (healthCheck.interval * concurrency);
      const intervalUs = 10 * healthCheck.interval;
      return share < 1 - TARGET_UTILIZATION
        ? []
        : changeOption(
            from,
            "healthCheck.interval",
            formatDuration(intervalUs),
            `Health checks every ${formatTime(intervalUs)}`,
          );
    }),
  );
}

/** Health checks move the load of a failed replica to the others, which may not have room for it. */
function healthChecksWithHeadroom(site: Site): Proposal {
  const backends = new Set(failingBackends(site).map(({ to }) => to));
  const services = Array.from(backends).filter((one) => kindOf(one) === "service");
  if (services.length === 0) return NO_OPTION;
  return combine([
    healthChecks(site),
    ...services.map((one) => doubleResource({ ...site, path: [one], diagnosis: undefined })),
  ]);
}

/** Moves load away from a slow or hot replica of a service. Other systems may need each key to reach one node. */
function leastConnections({ path, edges, diagnosis }: Site): Proposal {
  const service = path.at(-1);
  const saturated = diagnosis?.bottleneck?.nodes.length ?? Infinity;
  const isUneven =
    service !== undefined && kindOf(service) === "service" && saturated < sizeOf(service, diagnosis);
  const balancers = edges.flatMap(({ from, to }) =>
    isUneven && to === service && isSystem(from) && kindOf(from) === "load-balancer" ? from : [],
  );
  if (balancers.length === 0)
    return "the bottleneck is not an unevenly loaded service behind a load balancer";
  return combine(
    balancers.map((one) =>
      optionsOf(one).algorithm === "least-connections"
        ? PRESENT
        : changeOption(one, "algorithm", "least-connections", "Least busy replica first"),
    ),
  );
}

/** A queue redelivers the messages that its consumer has not finished within the visibility timeout. */
function longerVisibility({ edges, diagnosis }: Site): Proposal {
  const queues = new Set(
    edges.flatMap(({ from }) => (isSystem(from) && redelivers(from, diagnosis) ? from : [])),
  );
  return combine(
    Array.from(queues, (queue) => {
      const timeoutUs = 10 * (optionsOf(queue).visibilityTimeout ?? 0);
      return timeoutUs === 0
        ? NO_OPTION
        : changeOption(
            queue,
            "visibilityTimeout",
            formatDuration(timeoutUs),
            `Visibility timeout ${formatTime(timeoutUs)}`,
          );
    }),
  );
}

/** Messages that wait at a consumer use up their visibility timeout. Messages that wait in the queue do not. */
function lowerPrefetch({ edges, diagnosis }: Site): Proposal {
  const edge = edges.find(
    ({ from, concurrency }) => concurrency?.option === "prefetch" && redelivers(from as System, diagnosis),
  );
  if (edge === undefined) return "no queue's redeliveries were found to load the bottleneck";
  const { concurrency = 1 } = optionsOf(edge.to);
  if (edge.concurrency!.value! <= concurrency) return PRESENT;
  return changeOption(edge.from as System, "prefetch", concurrency, `Prefetch ${concurrency}`);
}

/**
 * Doubles the saturated resource. The services and queues that wait for it may have twice as many requests in flight
 * too, or they would be the next limit.
 */
function moreCapacity(site: Site): Proposal {
  const { path, edges, diagnosis } = site;
  const { kind, resource = "" } = diagnosis?.bottleneck ?? {};
  const limits = edges.filter(({ from, to, concurrency }) =>
    kind === "deliveries" && from === path.at(-1)
      ? concurrency?.option === resource
      : (concurrency?.value ?? Infinity) < 2 * (optionsOf(to).concurrency ?? 1) * sizeOf(to, diagnosis) &&
        path.some((one, index) => one === from && path[index + 1] === to),
  );
  return combine([
    ...(kind === "deliveries" ? [] : [doubleResource(site)]),
    ...Array.from(
      new Map(limits.map(({ from, concurrency }) => [from, concurrency!])),
      ([from, { option, value }]) =>
        changeOption(from as System, option, 2 * value!, `2× ${option.split(".").at(-1)!}`),
    ),
  ]);
}

function doubleResource(site: Site): Proposal {
  const { scenario, path, edges, diagnosis } = site;
  const bottleneck = path.at(-1);
  // A service can reject bursts although it has spare slots on average.
  const fallback = bottleneck && kindOf(bottleneck) === "service" ? "concurrency" : undefined;
  const { kind = fallback, resource = "" } = diagnosis?.bottleneck ?? {};
  if (bottleneck === undefined || kind === undefined) return "no bottleneck was found";
  const { cores, pools, poolSize, connections, contention, maxInFlight } = optionsOf(bottleneck);
  const { cpuPerEvent } = bottleneck.settings;
  const double = (key: string, value: number | undefined, change: string): Proposal => ({
    change: change + at([bottleneck]),
    set: doubled(scenario, bottleneck, key, value),
  });
  if (kind === "cores") return double("cores", cores, "2× cores");
  if (kind === "in-flight" && typeof maxInFlight !== "object")
    return double("maxInFlight", maxInFlight as number | undefined, "2× requests in flight");
  if (kind === "in-flight") {
    const written = valueAtPath(scenario.written, [...bottleneck.optionsAt, "maxInFlight"]);
    const limits = (["initialLimit", "minLimit", "maxLimit"] as const).map(
      (key) => [key, 2 * (maxInFlight as Record<typeof key, number>)[key]] as const,
    );
    const rest = typeof written === "string" ? { algorithm: written } : (written as object);
    return changeOption(
      bottleneck,
      "maxInFlight",
      { ...rest, ...Object.fromEntries(limits) },
      "2× bounds of the adaptive limit",
    );
  }
  if (kind === "hot-key")
    return "one key's messages are delivered in order; use more keys or faster consumers";
  if (kind === "rate-limit") {
    const limited = edges.filter(
      ({ from, policy }) => from === bottleneck && policy?.rateLimit !== undefined,
    );
    const paths = resource === "" ? [bottleneck.optionsAt] : limited.map(({ policyAt }) => policyAt);
    return doubleRateLimits(scenario, bottleneck, paths);
  }
  if (kind === "pool" && resource !== "")
    return double(`pools.${resource}.size`, pools?.[resource]?.size, `2× size of pool ${resource}`);
  if (kind === "connections" && poolSize !== undefined) return double("poolSize", poolSize, "2× pool size");
  if (kind === "connections" && connections !== undefined)
    return double("connections.max", connections.max, "2× connections");
  const bulkheads = edges.filter(
    (edge): edge is Call => edge.from === bottleneck && edge.policy?.bulkhead !== undefined,
  );
  if (kind === "connections" && bulkheads.length > 0)
    return changePolicies(site, bulkheads, "2× bulkhead", ({ bulkhead }) => ({
      "bulkhead.maxConcurrent": 2 * bulkhead!.maxConcurrent,
    }));
  if (kind === "cpu" && typeof cpuPerEvent === "number" && cpuPerEvent > 1)
    return {
      change: `2× CPU speed${at([bottleneck])}`,
      set: [setting([...bottleneck.path, "cpuPerEvent"], formatDuration(Math.round(cpuPerEvent / 2)))],
    };
  if (kind !== "work" && kind !== "concurrency")
    return "there is no standard change for this kind of bottleneck";
  // With contention, more concurrency slows every request down.
  if (contention !== undefined) return doubleReplicas(scenario, bottleneck);
  const services = path.filter((system) => kindOf(system) === "service");
  const hasCores = services.some((service) => optionsOf(service).cores !== undefined);
  return {
    change: `2× concurrency${hasCores ? " and cores" : ""}${at(services)}`,
    set: services.flatMap((service) =>
      (["concurrency", "cores"] as const).flatMap((key) =>
        doubled(scenario, service, key, optionsOf(service)[key]),
      ),
    ),
  };
}

/** Doubles the replicas of a service. For a replica set, that includes its bounds and its `scale` faults and actions. */
function doubleReplicas(scenario: Scenario, service: System): Proposal {
  const { written } = scenario;
  const { name, path, nodesAt, settings } = service;
  if (typeof settings.nodes !== "number" && settings.replicaSet === undefined)
    return "replicas that are listed by name cannot be doubled";
  const bounds = [["maxReplicas"], ["autoscale", "minReplicas"]].flatMap((key) => {
    const value = valueAtPath(written, [...path, ...key]);
    return typeof value === "number" ? [setting([...path, ...key], 2 * value)] : [];
  });
  const faults = writtenFaultsOf(scenario).flatMap(({ fault, path: faultAt }) =>
    "scale" in fault && fault.scale === name ? [setting([...faultAt, "to"], 2 * fault.to)] : [],
  );
  return {
    change: `2× replicas${at([service])}`,
    set: [setting(nodesAt, 2 * initialReplicasOf(service).length), ...bounds, ...faults],
  };
}

/** @param paths - The options or policies that have the limits. */
function doubleRateLimits({ written }: Scenario, system: System, paths: readonly System["path"][]): Proposal {
  const set = paths
    .flatMap((path) => [
      [...path, "rateLimit"],
      [...path, "rateLimit", "rate"],
    ])
    .flatMap((path) => {
      const rate = valueAtPath(written, path);
      return typeof rate === "string"
        ? [
            setting(
              path,
              rate.replace(/^[\d.]+/, (count) => String(2 * Number(count))),
            ),
          ]
        : [];
    });
  return set.length === 0
    ? "the rate limit is not set for the whole system"
    : { change: `2× rate limit${at([system])}`, set: Array.from(new Map(set)) };
}

/** Doubles an option of a system, whose current value is `value`, and the values that its `nodeOptions` and `versions` give it. */
function doubled(scenario: Scenario, system: System, key: string, value: number | undefined): SweepSet {
  const path = key.split(".");
  const overrides = nodeOptionPaths(scenario, system).flatMap((nodeAt) => {
    // A number can be shorthand for a map with the last key.
    const own = [path, path.slice(0, -1)]
      .map((part) => valueAtPath(scenario.written, [...nodeAt, ...part]))
      .find((one) => typeof one === "number");
    return own === undefined ? [] : [setting([...nodeAt, ...path], 2 * own)];
  });
  return value === undefined ? overrides : [setting([...system.optionsAt, ...path], 2 * value), ...overrides];
}

/** Repeats the changes to a system's options in the `nodeOptions` and `versions` that would override them. */
function withNodeOptions({ scenario, edges }: Site, set: SweepSet): SweepSet {
  const copies = Array.from(new Set(edges.map(({ to }) => to))).flatMap((system) => {
    const prefix = `${formatPath(system.optionsAt)}.`;
    return set.flatMap(([path, value]) => {
      const rest = path.slice(prefix.length).split(".");
      return nodeOptionPaths(scenario, system)
        .filter(
          (nodeAt) =>
            path.startsWith(prefix) && valueAtPath(scenario.written, [...nodeAt, rest[0]!]) !== undefined,
        )
        .map((nodeAt) => setting([...nodeAt, ...rest], value));
    });
  });
  const changed = new Set(set.map(([path]) => path));
  return [...set, ...copies.filter(([path]) => !changed.has(path))];
}

function nodeOptionPaths({ written }: Scenario, { path }: System): System["path"][] {
  return ["nodeOptions", "versions"].flatMap((key) =>
    Object.keys(valueAtPath(written, [...path, key]) ?? {}).map((name) => [...path, key, name]),
  );
}

/** Sets keys in the policies of some calls. A policy that was omitted keeps its defaults by naming their preset. */
function changePolicies(
  { scenario }: Site,
  calls: readonly Call[],
  change: string,
  keysOf: (policy: CallPolicy) => Readonly<Record<string, unknown>>,
): Proposal {
  if (calls.length === 0) return PRESENT;
  const changedGroups = new Set(calls.flatMap(({ from, basePolicyAt }) => (basePolicyAt ? [] : from)));
  const set = calls.flatMap(({ from, policy, policyAt, basePolicyAt }) => {
    // A client's own policy overrides its group's key by key, so a change to the group reaches it in the other keys.
    const isInherited = (key: string): boolean =>
      basePolicyAt !== undefined &&
      changedGroups.has(from) &&
      valueAtPath(scenario.written, [...policyAt, key.split(".")[0]!]) === undefined;
    const isOmitted = valueAtPath(scenario.written, policyAt) === undefined;
    // A load balancer takes its defaults from its own `preset`, which its policy overrides key by key.
    const preset = !isSystem(from) || kindOf(from) !== "load-balancer" ? "failover" : undefined;
    return Object.entries({ ...(isOmitted && preset !== undefined && { preset }), ...keysOf(policy) })
      .filter(([key]) => !isInherited(key))
      .map(([key, value]) => setting([...policyAt, ...key.split(".")], value));
  });
  return { change: change + at(calls.map(({ from }) => from)), set: Array.from(new Map(set)) };
}

function tolerantLivenessProbes({ edges, path }: Site): Proposal {
  const systems = path.length > 0 ? path : Array.from(new Set(edges.map(({ to }) => to)));
  return combine(
    systems.flatMap((system) => {
      const { livenessProbe } = (system.settings.managedBy ?? {}) as {
        livenessProbe?: { failureThreshold: number; action?: string };
      };
      if (livenessProbe === undefined) return [];
      const failures = 10 * livenessProbe.failureThreshold;
      return changeOption(
        system,
        "livenessProbe.failureThreshold",
        failures,
        `${livenessProbe.action === "replace" ? "Replace" : "Restart"} after ${failures} failed probes`,
      );
    }),
  );
}

function changeOption(system: System, key: string, value: unknown, change: string): Proposal {
  return { change: change + at([system]), set: [setting([...system.optionsAt, ...key.split(".")], value)] };
}

function setting(path: System["path"], value: unknown): SweepSet[number] {
  return [formatPath(path), typeof value === "string" ? value : formatFlowYaml(value)];
}

/**
 * Returns a suffix such as " at frontend", or nothing for the unnamed system and clients of a `cluster` scenario. Shards
 * share their settings, so a change applies to their whole system.
 */
function at(owners: readonly Edge["from"][]): string {
  const names = Array.from(
    new Set(owners.flatMap((one) => (isSystem(one) ? one.settings.shardOf : undefined) ?? one.name ?? [])),
  );
  return names.length === 0 ? "" : ` at ${formatList(names)}`;
}

/** Returns the number of replicas that a system had in the diagnosed time. */
function sizeOf(system: System, diagnosis: Diagnosis | undefined): number {
  const counts = new Map(Object.entries(diagnosis?.replicas ?? {}));
  return Math.max(1, counts.get(system.name ?? "") ?? initialReplicasOf(system).length);
}

const isClosedLoop = ({ workload }: { readonly workload: object }): boolean =>
  !("rate" in workload) || workload.rate === undefined;
const perReplica = ({ replicas }: System): string => (replicas.length > 1 ? " per replica" : "");
const kindOf = ({ program }: System): string => program.display.kind ?? "store";
const isAsync = ({ program }: System): boolean => program.forwarding?.isAsync === true;
const optionsOf = ({ settings }: System): Options => settings.options as Options;
const attemptsOf = ({ retry }: CallPolicy): number => retry?.maxAttempts ?? 1;
const timeoutOf = ({ timeoutUs, deadlineUs }: CallPolicy): number => Math.min(timeoutUs, deadlineUs);
