/**
 * Finds effects that are too slow to show in a run, from the scenario and the state at the run's end. A study finds
 * faster ones by running longer. These add to the effects that every search detects, such as growing backlogs.
 */
import {
  formatDuration,
  formatPercent,
  formatTime,
  groupDigits,
  pluralize,
  sum,
  type RateCurve,
} from "../../base/index.ts";
import { meanUs } from "../../kernel/index.ts";
import {
  clientGroupsOf,
  estimateCapacity,
  measureSlos,
  peakRate,
  planFailures,
  sampledSystems,
  systemsOf,
  Topology,
  unfinishedChange,
  type Run,
  type Scenario,
} from "../../scenario/index.ts";
import { finalRequestsOf, judgeFinalSlo } from "../operations/final-slo.ts";
import { findHeavyTail } from "../steady-state/stationarity.ts";

const MIN_LOST_ENTRIES = 10;
const MIN_FAILURES = 10;
/** A step is rare if at most this fraction of the requests takes it. */
const MAX_RARE = 0.01;
/** A fault is late if it starts after this fraction of the run. */
const LATE = 0.75;
/** The fraction by which a run may understate the mean length of a queue. */
const MAX_BIAS = 0.1;
/** The fraction of the billed work that may fall after the end of a run. */
const MAX_DEFERRED = 0.03;

/** Returns why a finished run does not show the long-term latency and availability, if it does not. */
export function whyShortForRequests(scenario: Scenario, run: Run): string | undefined {
  return (
    describeRisingLoad(scenario, run) ??
    unfinishedChange(run.cluster) ??
    describeUnfinishedFault(scenario, "average") ??
    describeLongDelay(scenario) ??
    describeSlowLeak(scenario, run.cluster.spec.untilUs) ??
    describeColdQueue(scenario, run.cluster.spec.untilUs)
  );
}

/**
 * Returns why a finished run does not show the long-term cost of requests and traffic, if it does not.
 *
 * @param operations - The number of the run's requests, and of those that are in flight at its end.
 * @param fromUs - The start of the measurement. Work from before it makes up for the work that is deferred at the end.
 */
export function whyShortForCost(
  scenario: Scenario,
  run: Run,
  { invoke, inFlight: pending }: Readonly<Record<"invoke" | "inFlight", number>>,
  fromUs = 0,
): string | undefined {
  if (!isBilledByUse(scenario)) return undefined;
  // An error can lead to a billed fallback.
  const rare =
    invoke < MIN_FAILURES
      ? `the run has only ${pluralize(invoke, "request")}`
      : findRareCase(scenario, invoke, ["probability", "errorRate"]);
  if (rare !== undefined) return `${rare}, so the runs may understate the cost. Increase run.until`;
  const inFlight = pending / invoke;
  const { document, untilUs } = scenario;
  const delays = systemsOf(document).map(({ name, program, settings: { options } }) => {
    const { flushInterval = 0, deliveryDelay = 0 } = options as {
      flushInterval?: number;
      deliveryDelay?: number;
    };
    const us = program.forwarding?.defersWrites?.(options) === true ? flushInterval : deliveryDelay;
    return { us, cause: `"${name}" defers work by ${formatDuration(us)}` };
  });
  const slow = {
    us: inFlight * untilUs,
    cause: `${formatPercent(inFlight, 0)} of the requests have not ended`,
  };
  const starts = clientGroupsOf(document).map(({ name = "workload", workload }) => {
    const { from = 0, until = untilUs } = workload as { from?: number; until?: number };
    return { us: until < untilUs ? 0 : from, cause: `"${name}" starts at ${formatDuration(from)}` };
  });
  const deferred = [...delays, ...starts, slow].find(
    ({ us }) => us - fromUs > MAX_DEFERRED * (untilUs - fromUs),
  );
  return deferred === undefined
    ? describeRisingLoad(scenario, run)
    : `${deferred.cause}, so use longer runs, or start the metric later with \`from\``;
}

/**
 * Describes a fault that stops or slows a client. The requests that it does not send cannot show an outage.
 *
 * @param of - The names of the clients that matter. Default: all.
 */
export function describeStalledClients(scenario: Scenario, of?: readonly string[]): string | undefined {
  const names = new Topology(scenario).groups.flatMap(({ name, clients }) => {
    const own = clients.filter((client) => of?.includes(client) !== false);
    return own.length === 0 ? [] : [name, ...own];
  });
  return scenario.document.faults.flatMap((fault) => {
    const targets =
      "pause" in fault
        ? fault.pause
        : "crash" in fault
          ? fault.crash
          : "slow-node" in fault
            ? fault["slow-node"]
            : [];
    const client = fault.disabled ? undefined : targets.find((name) => names.includes(name));
    return client === undefined
      ? []
      : `a fault stops or slows the client "${client}", and the requests that it does not send cannot fail`;
  })[0];
}

/** Returns the time at which the last client group stops, in microseconds. It is Infinity if a group has no `until`. */
export function loadEndOf({ document }: Scenario): number {
  return clientGroupsOf(document).reduce(
    (us, { workload }) => Math.max(us, (workload as { until?: number }).until ?? Infinity),
    0,
  );
}

/** The faults that test availability, and therefore need requests. */
const OUTAGES = ["crash", "pause", "partition", "isolate", "cut"];

/** Describes faults that no request can meet, because they begin after the load or end before it. */
export function describeIdleFaults(scenario: Scenario): string | undefined {
  const { document, untilUs } = scenario;
  const groups = clientGroupsOf(document);
  const enabled = document.faults.filter(({ at, disabled }) => !disabled && meanUs(at) < untilUs);
  const loads = enabled.filter((fault) => "load" in fault).sort((a, b) => meanUs(a.at) - meanUs(b.at));
  const faults = enabled.filter((fault) => !("load" in fault));
  const stopsUs = groups.map(({ name, workload }) => {
    const last = loads.findLast(({ load }) => load.includes(name ?? "clients"));
    const stopUs = last?.to === 0 && last.for === undefined ? meanUs(last.at) + last.ramp : Infinity;
    return Math.min(stopUs, (workload as { until?: number }).until ?? Infinity);
  });
  const late = faults.filter(({ at }) => stopsUs.every((us) => us <= meanUs(at)));
  const idle =
    late.length === faults.length ? late[0] : late.find((one) => OUTAGES.some((kind) => kind in one));
  if (idle !== undefined)
    return `all clients stop before the fault at ${formatDuration(Math.round(meanUs(idle.at)))}`;
  const startUs = groups.reduce(
    (us, { workload }) => Math.min(us, (workload as { from?: number }).from ?? 0),
    Infinity,
  );
  const endsEarly = (fault: (typeof faults)[number]): boolean =>
    fault.every === undefined &&
    meanUs(fault.at) + (("for" in fault ? fault.for : undefined) ?? Infinity) < startUs;
  return faults.length > 0 && faults.every(endsEarly)
    ? `all faults end before the clients start, at ${formatDuration(startUs)}`
    : undefined;
}

/** Describes the time after all clients have stopped, if it lowers the monthly cost of requests and traffic. */
export function describeIdleEnd(scenario: Scenario): string | undefined {
  const endUs = loadEndOf(scenario);
  return isBilledByUse(scenario) && endUs > 0 && endUs < (1 - MAX_DEFERRED) * scenario.untilUs
    ? `all clients stop at ${formatDuration(endUs)}, so the rest of the run lowers the monthly cost. Give the metric a \`to\``
    : undefined;
}

/** Describes why more of the error budget can be used after the end of a run, if it can. */
export function whyShortForBudget(scenario: Scenario, { cluster }: Run): string | undefined {
  const { untilUs } = scenario;
  const isBurning = measureSlos(cluster, [0.9 * untilUs, untilUs]).some((slo) =>
    ["missed", "suspect"].includes(judgeFinalSlo(finalRequestsOf([slo]), slo.target)),
  );
  return (
    describeUnfinishedFault(scenario, "total") ??
    (isBurning
      ? "requests are still bad or unanswered at the end of the run, so more of the budget can be used"
      : undefined)
  );
}

/**
 * Describes a fault that outlasts a run. It can add to a total. It changes an average only if the run covers too little
 * of it: a late start, or few repetitions of an endless series. A fault without a duration counts only if it is late.
 */
function describeUnfinishedFault(
  { document, untilUs }: Scenario,
  kind: "total" | "average",
): string | undefined {
  return document.faults.flatMap((fault) => {
    const { disabled, every, until = Infinity } = fault;
    const atUs = meanUs(fault.at);
    if (disabled || atUs >= untilUs) return [];
    if (every !== undefined) {
      const repeats = `a fault repeats every ${formatDuration(every)}`;
      if (kind === "total") return until > untilUs ? `${repeats} after the end of the run` : [];
      const neededUs = Math.max(atUs, every) / MAX_BIAS;
      return until === Infinity && untilUs < neededUs
        ? `${repeats} without end, so run.until must be at least ${formatDuration(Math.ceil(neededUs))}`
        : [];
    }
    const endUs = atUs + (("for" in fault ? fault.for : undefined) ?? Infinity);
    return endUs > untilUs && (atUs > LATE * untilUs || (kind === "total" && endUs < Infinity))
      ? `the fault at ${formatDuration(Math.round(atUs))} can do harm after the end of the run`
      : [];
  })[0];
}

export function isBilledByUse({ document: { prices } }: Scenario): boolean {
  return (prices?.millionRequests ?? prices?.crossZoneGB ?? prices?.crossRegionGB) !== undefined;
}

export function failingSystemsOf({ document, untilUs }: Scenario): ReturnType<typeof systemsOf> {
  return systemsOf(document).filter(
    ({ settings: { failures } }) => failures !== undefined && (failures.until ?? Infinity) >= untilUs,
  );
}

/** Describes random failures that continue throughout a run, but of which it has too few to average over. */
export function describeRareFailures(scenario: Scenario, seed: string): string | undefined {
  const rare = failingSystemsOf(scenario).find(
    (system) => planFailures([system], scenario.untilUs, seed).length < MIN_FAILURES,
  );
  return rare && `the run has fewer than ${MIN_FAILURES} random failures of "${rare.name ?? "cluster"}"`;
}

/** Returns the longest mean time to repair of the random failures that continue throughout a run, or 0 if none does. */
export function repairTimeUs(scenario: Scenario): number {
  return Math.max(0, ...failingSystemsOf(scenario).map(({ settings }) => meanUs(settings.failures!.mttr)));
}

/** Returns the services that leak memory, each with the number of requests that all of its replicas survive together. */
export function leakingSystemsOf({ document }: Scenario) {
  return systemsOf(document).flatMap((system) => {
    const { memory } = system.settings.options as {
      memory?: Record<"limit" | "base" | "leakPerRequest", number>;
    };
    const replicas = system.settings.replicaSet?.slots.filter(({ isInitial }) => isInitial).length ?? 1;
    return memory === undefined || memory.leakPerRequest === 0
      ? []
      : {
          ...system,
          requests: (replicas * (memory.limit - memory.base)) / memory.leakPerRequest,
        };
  });
}

/** Describes a memory leak that kills the replicas of a service too rarely for a run to average over. */
function describeSlowLeak(scenario: Scenario, untilUs: number): string | undefined {
  return leakingSystemsOf(scenario).flatMap(({ name, requests }) => {
    const perSecond =
      estimateCapacity(scenario).resources.find(({ system }) => system === name)?.load[1] ?? 0;
    const periodUs = (1e6 * requests) / perSecond;
    return perSecond > 0 && MIN_FAILURES * periodUs > untilUs
      ? `the memory leak of "${name}" reaches its limit about every ${formatTime(periodUs)}, and a run must cover ${MIN_FAILURES} such periods`
      : [];
  })[0];
}

/**
 * Describes slow requests that a run has too few of to estimate a mean or a maximum latency. They come from a rare step,
 * a rare part of a distribution, or a distribution with an infinite variance.
 *
 * @param requests - The number of requests in the run.
 */
export function describeRareDelay(scenario: Scenario, requests: number): string | undefined {
  const cause = findHeavyTail(scenario, requests) ?? findRareCase(scenario, requests, ["probability"]);
  return cause && `${cause}, so the runs may understate the metric. Use a percentile`;
}

/**
 * Describes a step or an endpoint in a request mix that too few of a run's requests reach.
 *
 * @param keys - The options that give the probability of a case.
 */
function findRareCase({ document }: Scenario, requests: number, keys: readonly string[]): string | undefined {
  const cases = [
    ...systemsOf(document).map(({ name = "cluster", settings }) => ({
      name,
      shares: probabilitiesIn(settings.options, keys),
    })),
    ...clientGroupsOf(document).map(({ name = "workload", workload }) => {
      const { endpointMix = [] } = workload as { endpointMix?: readonly { weight: number }[] };
      return { name, shares: sharesOf(endpointMix.map(({ weight }) => weight)) };
    }),
  ];
  return cases.flatMap(({ name, shares }) =>
    shares
      .filter((share) => share > 0 && share <= MAX_RARE && share * requests < MIN_FAILURES)
      .map(
        (share) =>
          `"${name}" has a case that occurs in only 1 of ${groupDigits(Math.round(1 / share))} requests`,
      ),
  )[0];
}

const sharesOf = (weights: readonly number[]): number[] => weights.map((weight) => weight / sum(weights));

/** Returns the values of the options with these keys, at any depth. */
function probabilitiesIn(value: unknown, keys: readonly string[]): number[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) =>
    keys.includes(key) ? Number(part) : probabilitiesIn(part, keys),
  );
}

/** Describes a delivery delay, or in a run with faults a lease, that can postpone failures beyond the end of a run. */
function describeLongDelay({ document, untilUs }: Scenario): string | undefined {
  const lastFaultUs = document.faults.reduce(
    (us, { at, disabled }) => (disabled ? us : Math.max(us, meanUs(at))),
    -Infinity,
  );
  return systemsOf(document).flatMap(({ name, settings }) => {
    const { deliveryDelay = 0, lease } = settings.options as {
      deliveryDelay?: number;
      lease?: { ttl: number };
    };
    if (deliveryDelay > untilUs / 2)
      return `"${name}" delivers messages only after ${formatDuration(deliveryDelay)}`;
    return lease !== undefined && lastFaultUs + lease.ttl > untilUs
      ? `the lease of "${name}" lasts ${formatDuration(lease.ttl)}, so it can hide a fault until after the run`
      : [];
  })[0];
}

/** Describes a load that is still rising when a run ends, whether by a `load` fault or by a rate curve. */
export function describeRamp({ document }: Scenario, untilUs: number): string | undefined {
  const isRamping =
    document.faults.some(
      (fault) => "load" in fault && !fault.disabled && meanUs(fault.at) + (fault.ramp ?? 0) > untilUs,
    ) ||
    clientGroupsOf(document).some(({ workload }) => {
      const { rate, until = Infinity } = workload as { rate?: number | RateCurve; until?: number };
      return (
        typeof rate === "object" &&
        until > untilUs &&
        peakRate(rate, untilUs, until) > (1 + MAX_BIAS) * peakRate(rate, 0, untilUs)
      );
    });
  return isRamping ? "the run ends before its load ramp does" : undefined;
}

/** Describes an unfinished load ramp, or a warm cache that is still losing entries to invalidations. */
function describeRisingLoad(scenario: Scenario, run: Run): string | undefined {
  return describeRamp(scenario, run.cluster.spec.untilUs) ?? describeDrainingCache(scenario, run);
}

export function describeDrainingCache({ document }: Scenario, { cluster }: Run): string | undefined {
  const warm = systemsOf(document).filter(
    ({ program, settings }) => (program.forwarding?.initialEntries?.(settings.options) ?? 0) > 0,
  );
  if (warm.length === 0) return undefined;
  const draining = sampledSystems(cluster, new Set(warm.map(({ name }) => name!))).find(({ warmth }) => {
    const [first = 0, middle = 0, last = 0] = [warmth[0], warmth[warmth.length >> 1], warmth.at(-1)];
    return middle - last > Math.max(MIN_LOST_ENTRIES, (first - last) / 4);
  });
  return draining && `the warm cache "${draining.name}" is still losing entries, so its hit ratio will fall`;
}

/**
 * Describes a queue that is so close to saturation that a run understates its length, or returns undefined.
 *
 * A run of length T that starts with an empty M/M/1 queue understates its mean length by a fraction of about
 * 1 / (μ T (1 − ρ)²) (Whitt, "Planning queueing simulations", 1989). A queue with K places fills in about K² / μ.
 */
function describeColdQueue(scenario: Scenario, untilUs: number): string | undefined {
  const { resources, hasClosedLoop } = estimateCapacity(scenario);
  if (hasClosedLoop) return undefined;
  const options = new Map(
    systemsOf(scenario.document).map(({ name, settings }) => [
      name,
      settings.options as { readonly queueSize?: number; readonly maxInFlight?: number },
    ]),
  );
  const [slowest] = resources
    .flatMap(({ system, resource, load, utilization: [utilization] = [0] }) => {
      // At a low utilization, requests rarely wait. An overload shows as a growing backlog.
      if (utilization < 0.8 || utilization >= 1) return [];
      const { queueSize = Infinity, maxInFlight = Infinity } =
        (resource === "concurrency" && options.get(system)) || {};
      const length = Math.min(1 / (1 - utilization), queueSize, maxInFlight);
      return { system, utilization, neededUs: (1e6 * length * length * utilization) / load[0] / MAX_BIAS };
    })
    .sort((a, b) => b.neededUs - a.neededUs);
  if (slowest === undefined || slowest.neededUs <= untilUs) return undefined;
  const { system, utilization, neededUs } = slowest;
  return `at ${formatPercent(utilization, 1)} utilization, the queue of "${system}" builds up slowly, so run.until must be at least ${formatDuration(Math.ceil(neededUs / 1e6) * 1e6)}`;
}
