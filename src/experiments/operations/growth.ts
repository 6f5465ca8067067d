/**
 * Finds the loads at which a scenario without faults saturates and misses its SLO. A load is a factor by which all
 * client groups grow. The factor 1 is each group's highest configured load, held constant.
 */
import { formatDuration, ok, pow, sum } from "../../base/index.ts";
import {
  clientGroupsOf,
  createRun,
  drainingBurst,
  estimateCapacity,
  fillingCache,
  formatPath,
  growingBacklog,
  growingInFlight,
  initialReplicasOf,
  isSystem,
  largeBacklog,
  measureSlos,
  peakRate,
  sizePathOf,
  sparesOf,
  systemsOf,
  Topology,
  valueAtPath,
  withSimulatedValues,
  type CapacityEstimate,
  type GroupSlo,
  type ResourceEstimate,
  type Run,
  type RunResult,
  type Scenario,
} from "../../scenario/index.ts";
import { faultCandidates, removalOf, withoutGroup } from "../counterfactuals/candidates.ts";
import { CONFIDENCE } from "../experiment.ts";
import { meanUs } from "../../kernel/index.ts";
import { withoutTimedRules } from "../load-search.ts";
import { runToEnd } from "../mitigations/jobs.ts";
import { outcomesByOperation, type OperationOutcomes } from "../operation-outcomes.ts";
import { proportionInterval } from "../statistics/confidence-intervals.ts";
import { describeDrainingCache, failingSystemsOf, leakingSystemsOf } from "../study/short-run.ts";
import { parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { isShedding, sustainedLoad } from "../threshold/capacity-search.ts";
import { measuring, parseLoaded, refusal, whyUnsteady, type Load, type Parsed } from "./measured-run.ts";

export type GrowthJob =
  | { readonly kind: "plan"; readonly seed: string }
  | { readonly kind: "search"; readonly seed: string; readonly plan: GrowthPlan };

export type GrowthOutput = GrowthPlan | LoadLimits;

type Bounds = NonNullable<ResourceEstimate["utilization"]>;

export interface GrowthPlan {
  /** The settings that remove the faults, warm the caches and hold the autoscaled services at their maximum. */
  readonly common: SweepSet;
  /** The settings of a run at today's load. */
  readonly today: SweepSet;
  readonly untilUs: number;
  /** The requests per second of all clients in that run, or the configured rates if all groups have one. */
  readonly rate: number;
  readonly hasClosedLoop: boolean;
  readonly hasVaryingLoad: boolean;
  /** Whether `rate` is the sum of peaks that may occur at different times. */
  readonly addsPeaks: boolean;
  /** The caches that start warm in the runs, but not in the scenario. */
  readonly warmedCaches: readonly string[];
  /** In the order in which they saturate. Those without a known limit come first. */
  readonly resources: readonly ResourceLimit[];
  /** An autoscaler is ineffective if its service saturates before its metric exceeds the target. */
  readonly autoscalers: readonly { name: string; maxReplicas: number; isEffective: boolean }[];
  /** The causes of failures at any load that are part of normal operation, but that the runs leave out. */
  readonly removed: readonly string[];
  /** See `CapacityEstimate.omitted`. */
  readonly omitted: readonly string[];
}

export interface ResourceLimit extends Pick<ResourceEstimate, "system" | "includesWaiting"> {
  readonly resource: string;
  /** Today's utilization of the initial replicas. Undefined, like `limit`, if it is unknown. */
  readonly utilization: Bounds | undefined;
  /** The factor at which the resource saturates, if no other one holds the load back. */
  readonly limit: Bounds | undefined;
  /** Whether the utilization comes from the run at today's load, because the operational laws do not determine it. */
  readonly isMeasured: boolean;
}

/** A limit lies between the factors `low` and `high`. `high` is Infinity if no run reached it. */
export interface LoadBounds {
  readonly low: number;
  readonly high: number;
  /** The run at `high`, or else the one with the highest load. */
  readonly run: { readonly set: SweepSet; readonly seed: string; readonly atUs: number };
}

export interface LoadLimits {
  readonly saturation: LoadBounds;
  /** The diagnosed bottleneck beyond the limit. */
  readonly bottleneck: string | undefined;
  /** Searched only up to the saturation. Both bounds are statistically significant. */
  readonly slo: LoadBounds;
  /** Whether no run meets the SLO, and one far below the saturation clearly misses it. */
  readonly isSloAlwaysMissed: boolean;
  /** The groups that miss their SLO at `slo.high`, or else all groups. */
  readonly groups: readonly Pick<GroupSlo, "name" | "target" | "latencyUs" | "isConfigured">[];
  /** Why the run at today's load can look better than a long one, if it is not saturated. */
  readonly unsteady: string | undefined;
  /** Set if a cache has not reached its steady state in the heaviest run that is not saturated. */
  readonly cacheDrift: CacheDrift | undefined;
  /** The limit of a run that ended the search. */
  readonly exceededLimit: string | undefined;
}

interface CacheDrift {
  /** Whether the simulated limits are lower or upper bounds on the steady-state limits. */
  readonly bound: "lower" | "upper";
  readonly reason: string;
}

/** The range of factors that is searched. */
const [MIN_FACTOR, MAX_FACTOR] = [1 / 64, 64];
/** A search ends when its bounds differ by this factor. */
const RESOLUTION = 1.03;
/** A run is lengthened, by at most `MAX_STRETCH`, to have `MIN_REQUESTS`. It is shortened to have at most `MAX_REQUESTS`. */
const [MIN_REQUESTS, MAX_REQUESTS] = [10_000, 100_000];
const MAX_STRETCH = 20;
/** If no run meets the SLO, the lightest load is divided by each of these, in a run that can be as much longer. */
const DESCENT = [2, 4, 8];
/** Below this fraction of the load at saturation, requests rarely wait. */
const IDLE_SHARE = 1 / 16;
/** The factor of a second measurement of utilization. */
const LIGHT_LOAD = 0.1;
/** After a run that ends with a large backlog, the load is lowered by this factor. */
const RETREAT = 1.07;
const MAX_RETREATS = 5;
/** The metrics of work that is skipped although its request succeeds. The first is a fraction, and the others are counts. */
const SIDE_EFFECTS = ["degraded-rate", "messages-dropped", "messages-lost"];
/** A rise in those by this fraction of the requests counts as saturation. */
const MIN_SKIPPED = 0.02;
/** So does a rise by this fraction in the failed or degraded requests of one operation. */
const MIN_FAILING = 0.05;
const MIN_RUN_US = 10e6;
/** Closed-loop clients are saturated if each gets less than this fraction of its throughput at a light load. */
const MIN_CLOSED_LOOP_SHARE = 0.9;
/** The Kubernetes autoscaler ignores a metric that is within this factor of its target. */
const AUTOSCALER_TOLERANCE = 1.1;

export function runGrowthJob(source: SweepSource, job: GrowthJob): Parsed<GrowthOutput> {
  const parsed = parseLoaded(source, "a capacity plan");
  if (!parsed.ok) return parsed;
  const scenario = parsed.value;
  if (job.kind === "search") return new GrowthSearch(source, scenario, job.plan, job.seed).limits();
  if (groupsOf(scenario).length === 0)
    return refusal(
      source,
      "a capacity plan requires a load; no client group has a rate above 0 during the run",
    );
  return planGrowth(source, scenario, job.seed, []);
}

/** Returns the client groups that send a sustained load. Closed-loop groups have no `perSecond`. */
function groupsOf({ document, untilUs }: Scenario) {
  return clientGroupsOf(document).flatMap((group) => {
    const { rate, thinkTime, from = 0, until = untilUs, maxOperations } = group.workload as Load;
    const toUs = Math.min(until, untilUs);
    const perUs = typeof rate === "object" ? peakRate(rate, from, toUs) : rate;
    if (from >= toUs || (thinkTime === undefined && !perUs)) return [];
    const isVarying = typeof rate === "object" || from > 0 || until < untilUs || maxOperations !== undefined;
    return { ...group, perSecond: perUs && perUs * 1e6, isVarying };
  });
}

/** Returns the settings that make each group send a constant multiple of its highest load until `untilUs`. */
function loadSettings(scenario: Scenario, factor: number, untilUs: number): SweepSet {
  const unlimited = { from: "0s", until: formatDuration(untilUs), maxOperations: "1000000000" };
  const loads = groupsOf(scenario).flatMap((group): SweepSet => {
    const { path, perSecond, count } = group;
    return [
      perSecond === undefined
        ? [formatPath(sizePathOf(group)), String(Math.max(1, Math.round(factor * count)))]
        : [formatPath([...path, "rate"]), `${Number((factor * perSecond).toPrecision(4))}/s`],
      ...Object.entries(unlimited)
        .filter(([key]) => valueAtPath(scenario.written, [...path, key]) !== undefined)
        .map(([key, value]) => [formatPath([...path, key]), value] as const),
    ];
  });
  if (untilUs <= scenario.untilUs) return loads;
  // A longer run must not start the groups that send nothing in the scenario's own run.
  const sending = new Set(groupsOf(scenario).map(({ name }) => name));
  const idle = clientGroupsOf(scenario.document).filter(({ name, workload }) => {
    const { rate, thinkTime } = workload as Load;
    return !sending.has(name) && (rate || thinkTime) !== undefined;
  });
  return [
    ...loads,
    ...idle.map(({ path }) => withoutGroup({ ...scenario, untilUs }, path)),
    ["run.until", formatDuration(untilUs)],
  ];
}

function durationUs({ untilUs }: Scenario, perSecond: number, stretch = 1): number {
  const usFor = (requests: number): number => Math.ceil(requests / perSecond / 2) * 2e6;
  const longest = Math.max(MIN_RUN_US, usFor(MAX_REQUESTS));
  const wholeUs = Math.ceil(untilUs / 2e6) * 2e6;
  return Math.max(
    MIN_RUN_US,
    Math.min(longest, Math.max(wholeUs, Math.min(usFor(MIN_REQUESTS), stretch * MAX_STRETCH * wholeUs))),
  );
}

/** Returns the settings with which the spare replicas of services that a `restart` starts run from the beginning. */
function withStartedSpares({ document }: Scenario): SweepSet {
  const started = new Set(
    document.faults.flatMap((fault) => ("restart" in fault && !fault.disabled ? fault.restart : [])),
  );
  return systemsOf(document).flatMap((system): SweepSet => {
    const spares = sparesOf(system);
    const down = started.has(system.name ?? "") ? [] : spares.filter((name) => !started.has(name));
    // The spares of a store are not members of its cluster yet.
    return down.length === spares.length || system.program.display.kind === "store"
      ? []
      : [[formatPath([...system.path, "initiallyDown"]), JSON.stringify(down)]];
  });
}

function cachesOf({ document }: Scenario) {
  return systemsOf(document).flatMap(({ name = "", optionsAt, program, settings }) => {
    const initialEntries = program.forwarding?.initialEntries?.(settings.options);
    return initialEntries === undefined
      ? []
      : {
          name,
          owner: settings.shardOf ?? name,
          optionsAt,
          initialEntries,
          ttlUs: program.forwarding!.cacheTtlUs?.(settings.options) ?? Infinity,
        };
  });
}

/**
 * Describes a cache whose hit ratio in a finished run is not yet that of its steady state. A warm cache starts with
 * the most popular keys, which is the best case until invalidations and evictions have replaced them.
 */
function findCacheDrift(scenario: Scenario, run: Run, { metrics }: RunResult): CacheDrift | undefined {
  const isSkewed = groupsOf(scenario).some(
    ({ workload }) => ((workload as Load).keyDistribution ?? { kind: "uniform" }).kind !== "uniform",
  );
  const preloaded = cachesOf(scenario).find(({ name, initialEntries }) => {
    const evictions = metrics[`cache-evictions of ${name}`] ?? 0;
    return isSkewed && evictions > 0 && evictions < initialEntries;
  });
  const falling =
    describeDrainingCache(scenario, run) ??
    (preloaded &&
      `the warm cache "${preloaded.owner}" has not yet replaced its initial entries, so its hit ratio will fall`);
  if (falling !== undefined) return { bound: "upper", reason: falling };
  const filling = fillingCache(run.cluster);
  if (filling !== undefined) return { bound: "lower", reason: filling };
  const expiring = cachesOf(scenario).find(
    ({ ttlUs }) => ttlUs < Infinity && 2 * ttlUs > run.cluster.spec.untilUs,
  );
  return (
    expiring && {
      bound: "upper",
      reason: `the warm cache "${expiring.owner}" keeps its initial entries for up to ${formatDuration(expiring.ttlUs)}, so its hit ratio can fall after the run`,
    }
  );
}

interface Autoscale {
  readonly metric?: string;
  readonly target: number;
  readonly cpuRequest?: number;
  readonly source?: string;
  readonly behavior?: { readonly scaleUp?: { readonly selectPolicy?: string } };
}

/** Returns false if scaling up is disabled, or if a bound on an autoscaler's metric keeps it within the tolerance at any load. */
function canScaleUp(autoscale: Autoscale, system: System, { document }: Scenario): boolean {
  const { metric, target, source, behavior } = autoscale;
  if (behavior?.scaleUp?.selectPolicy === "disabled") return false;
  if (metric === "queue-length") {
    const { maxLength = Infinity } = (systemsOf(document).find(({ name }) => name === source)?.settings
      .options ?? {}) as { maxLength?: number };
    return maxLength > AUTOSCALER_TOLERANCE * target * initialReplicasOf(system).length;
  }
  const { concurrency, maxInFlight } = system.settings.options as {
    concurrency: number;
    maxInFlight?: unknown;
  };
  const slots = typeof maxInFlight === "number" ? Math.min(concurrency, maxInFlight) : concurrency;
  return metric !== "utilization" || (100 * slots) / concurrency > AUTOSCALER_TOLERANCE * target;
}

type System = ReturnType<typeof systemsOf>[number];

/** @param ineffective - The autoscaled services that keep their initial size. */
function planGrowth(
  source: SweepSource,
  scenario: Scenario,
  seed: string,
  ineffective: readonly string[],
): Parsed<GrowthPlan> {
  const autoscaled = systemsOf(scenario.document).flatMap((system) => {
    const { name = "", path, settings } = system;
    const { autoscale } = (settings.managedBy ?? {}) as { autoscale?: Autoscale };
    if (autoscale === undefined) return [];
    const { cores, concurrency } = settings.options as { cores?: number; concurrency: number };
    const { metric = "cpu-utilization", target, cpuRequest = cores ?? concurrency } = autoscale;
    const { maxReplicas } = settings.replicaSet!;
    // A backlog follows from any saturation. These metrics need not.
    const reading = {
      "cpu-utilization": [
        `cpu-utilization of ${name}`,
        (100 * (cores ?? concurrency)) / cpuRequest / target,
      ] as const,
      utilization: [`utilization of ${name}`, 100 / target] as const,
      "request-rate": [`server-request-rate of ${name}`, 1 / maxReplicas / (target * 1e6)] as const,
    }[metric];
    return {
      name,
      path: formatPath(path),
      maxReplicas,
      reading,
      isEffective: !ineffective.includes(name) && canScaleUp(autoscale, system, scenario),
    };
  });
  // A leak kills replicas at any load, so a run would show only the load at which that happens before its end.
  const leaking = leakingSystemsOf(scenario);
  const cold = cachesOf(scenario).filter(({ initialEntries }) => initialEntries === 0);
  const steady = [
    ...Array.from(
      new Set(cold.map(({ optionsAt }) => formatPath([...optionsAt, "warm"]))),
      (path) => [path, "true"] as const,
    ),
    ...removalOf(faultCandidates(scenario, seed)),
    ...withStartedSpares(scenario),
    ...withoutTimedRules(scenario),
    ...leaking.map(
      ({ optionsAt }) => [formatPath([...optionsAt, "memory", "leakPerRequest"]), "0B"] as const,
    ),
  ];
  const scaled = autoscaled.filter(({ isEffective }) => isEffective);
  const common: SweepSet = [
    ...steady,
    ...scaled.flatMap(({ path, maxReplicas }) =>
      ["replicas", "maxReplicas", "autoscale.minReplicas"].map(
        (key) => [`${path}.${key}`, String(maxReplicas)] as const,
      ),
    ),
  ];
  const groups = groupsOf(scenario);
  const hasClosedLoop = groups.some(({ perSecond }) => perSecond === undefined);
  const configured = sum(groups.map(({ perSecond = 0 }) => perSecond));
  // A closed-loop client sends at most one request per think time.
  const most = sum(
    groups.map(({ count, workload }) => {
      const { thinkTime } = workload as Load;
      return thinkTime === undefined ? 0 : (1e6 * count) / meanUs(thinkTime);
    }),
  );
  const untilUs = durationUs(scenario, configured || Math.min(most, MIN_REQUESTS / (scenario.untilUs / 1e6)));
  const requestRate = `request-rate from ${formatDuration(untilUs / 2)}`;
  const load = loadSettings(scenario, 1, untilUs);
  const metrics = [requestRate, "offered-load", ...scaled.flatMap(({ reading }) => reading?.[0] ?? [])];
  const initial = parseVariant(source, [...steady, ...load, ...measuring([])]);
  const full = parseVariant(source, [...common, ...load, ...measuring(metrics)]);
  if (!initial.ok) return initial;
  if (!full.ok) return full;
  const count = Math.max(0, ...groups.map((one) => (one.perSecond === undefined ? one.count : 0)));
  const lightFactor = hasClosedLoop ? Math.ceil(LIGHT_LOAD * count) / count : LIGHT_LOAD;
  const light = parseVariant(source, [
    ...common,
    ...loadSettings(scenario, lightFactor, untilUs),
    ...measuring(metrics),
  ]);
  if (!light.ok) return light;
  const [atFull, atLight] = [full.value, light.value].map((one) => {
    const run = createRun(one, { seed, untilUs, record: "least", recordsCalls: true });
    while (run.advance() === "running");
    return { run, estimate: withSimulatedValues(estimateCapacity(one), run.cluster, !run.exceededLimit) };
  });
  const { run, estimate } = atFull!;
  const result = run.result({ omitsRecovery: true });
  const measured = result.metrics;
  const resources = [
    ...limitsOf(estimate, estimateCapacity(initial.value), atLight!.estimate, lightFactor),
    ...(hasClosedLoop ? [] : bulkheadLimitsOf(full.value, estimate)),
  ].sort((a, b) => (a.limit?.[0] ?? 0) - (b.limit?.[0] ?? 0));
  const bySystem = Map.groupBy(resources, ({ system }) => system);
  const stuck = scaled.filter(({ name, reading }) => {
    const first = bySystem.get(name)?.[0];
    if (reading === undefined || first?.limit === undefined) return false;
    // Requests hold their slots while they wait for any other resource.
    if (reading[0].startsWith("utilization") && first.resource !== "rateLimit") return false;
    // An overloaded service does not do more work than at its limit.
    const factor = reading[0].includes("utilization") ? Math.max(1, first.limit[1]) : first.limit[1];
    return (measured[reading[0]] ?? Infinity) * reading[1] * factor <= AUTOSCALER_TOLERANCE;
  });
  if (stuck.length > 0)
    return planGrowth(source, scenario, seed, [...ineffective, ...stuck.map(({ name }) => name)]);
  return ok({
    common,
    today: [...common, ...load, ...measuring([]).slice(0, 1)],
    untilUs,
    rate: hasClosedLoop ? (measured[namesOf(result, "request-rate")[0]!] ?? 0) : configured,
    hasClosedLoop,
    hasVaryingLoad: groups.some(({ isVarying }) => isVarying),
    addsPeaks: groups.filter(({ isVarying }) => isVarying).length > 1,
    warmedCaches: Array.from(new Set(cold.map(({ owner }) => owner))),
    resources,
    autoscalers: autoscaled.map(({ name, maxReplicas, isEffective }) => ({ name, maxReplicas, isEffective })),
    removed: [
      ...leaking.map(({ name }) => `the memory leak of "${name}"`),
      ...failingSystemsOf(scenario).map(({ name = "cluster" }) => `the random failures of "${name}"`),
    ],
    omitted: estimate.omitted.filter((one) => !/\.(autoscale|failures)$/.test(one)),
  });
}

/** The bounds of an estimate are replaced by a measurement if they differ by this factor. */
const MAX_SPREAD = 1.05;
/** From this utilization of any resource, a run no longer measures the demand on the others. */
const SATURATED = 0.95;

/**
 * @param full - The estimate with autoscaled services at their maximum, and the simulated values.
 * @param initial - The estimate with their initial replicas.
 * @param light - Like `full`, at `lightFactor` times the load.
 */
function limitsOf(
  full: CapacityEstimate,
  initial: CapacityEstimate,
  light: CapacityEstimate,
  lightFactor: number,
): ResourceLimit[] {
  const isSaturated = full.resources.some(({ simulated }) => (simulated?.utilization ?? 0) >= SATURATED);
  // Closed-loop clients slow down at the first limit, which hides how far their number exceeds it.
  const isThrottled =
    full.hasClosedLoop && full.resources.some(({ utilization }) => (utilization?.[1] ?? 0) >= SATURATED);
  const keyOf = ({ system, resource }: ResourceEstimate): string => `${system} ${resource}`;
  const [initialRows, lightRows] = [initial, light].map(
    ({ resources }) => new Map(resources.map((one) => [keyOf(one), one])),
  );
  return full.resources.flatMap((row): ResourceLimit | [] => {
    const { system, resource, units, utilization: estimated, includesWaiting = false } = row;
    const simulated = isSaturated ? undefined : row.simulated?.utilization;
    const isMeasured = !!simulated && (estimated === undefined || estimated[1] > MAX_SPREAD * estimated[0]);
    const used: Bounds | undefined = isMeasured ? [simulated, simulated] : estimated;
    if (resource === undefined || used?.[1] === 0) return [];
    const growth = units! / (initialRows!.get(keyOf(row))?.units ?? units!);
    const lighter = lightRows!.get(keyOf(row));
    const [factor, base] = isThrottled ? [lightFactor, lighter?.utilization] : [1, used];
    // A measurement includes work that does not grow with the load, such as heartbeats.
    const slope = ((simulated ?? 0) - (lighter?.simulated?.utilization ?? 0)) / (1 - lightFactor);
    const extrapolated = 1 + (1 - (simulated ?? 0)) / slope;
    const measuredLimit: Bounds | undefined =
      slope > 0 && slope < Infinity ? [extrapolated, extrapolated] : undefined;
    return {
      system,
      resource,
      includesWaiting,
      isMeasured,
      utilization: used && [used[0] * growth, used[1] * growth],
      limit: isMeasured ? measuredLimit : base && [factor / base[1], factor / base[0]],
    };
  });
}

/**
 * Returns the limits of the bulkheads through which a service receives all of its load, by Little's law. The queue of a
 * bulkhead can fill too slowly for a run to show it.
 */
function bulkheadLimitsOf(scenario: Scenario, { resources }: CapacityEstimate): ResourceLimit[] {
  const { edges } = new Topology(scenario);
  return Array.from(Map.groupBy(edges, ({ to }) => to.name)).flatMap(([callee, [edge, ...others]]) => {
    const { from, policy } = edge!;
    if (policy?.bulkhead === undefined || others.length > 0 || !isSystem(from)) return [];
    const { load, demandUs } =
      resources.find(({ system, resource }) => system === callee && resource === "concurrency") ?? {};
    if (load === undefined || demandUs === undefined || load[0] * demandUs[0] === 0) return [];
    const slots = policy.bulkhead.maxConcurrent * initialReplicasOf(from).length;
    const [low, high] = ([0, 1] as const).map(
      (end) => (load[end] * Math.min(demandUs[end], policy.timeoutUs, policy.deadlineUs)) / 1e6 / slots,
    ) as [number, number];
    return {
      system: from.name!,
      resource: `bulkhead for ${callee!}`,
      includesWaiting: true,
      isMeasured: false,
      utilization: [low, high] as const,
      limit: [1 / high, 1 / low] as const,
    };
  });
}

/** The outcome of one run. Only its second half counts, which leaves out the warm-up. */
interface Probe {
  readonly factor: number;
  readonly run: LoadBounds["run"];
  readonly result: RunResult;
  readonly slos: readonly GroupSlo[];
  readonly operations: ReadonlyMap<string, OperationOutcomes>;
  /** Whether a backlog keeps growing, or the load uses up the burst allowance of a rate limit. */
  readonly isFallingBehind: boolean;
  readonly hasLargeBacklog: boolean;
  readonly unsteady: string | undefined;
  readonly cacheDrift: CacheDrift | undefined;
}

/** Bisects the load for one seed. */
class GrowthSearch {
  readonly #source: SweepSource;
  readonly #scenario: Scenario;
  readonly #plan: GrowthPlan;
  readonly #seed: string;
  readonly #groups: ReturnType<typeof groupsOf>;
  /** The clauses that select each endpoint in the mix of a client group. */
  readonly #endpoints: readonly string[];
  readonly #probes = new Map<number, Probe>();
  #error: Parsed<never> | undefined;
  #exceededLimit: string | undefined;

  constructor(source: SweepSource, scenario: Scenario, plan: GrowthPlan, seed: string) {
    this.#source = source;
    this.#scenario = scenario;
    this.#plan = plan;
    this.#seed = seed;
    this.#groups = groupsOf(scenario);
    this.#endpoints = this.#groups.flatMap(({ name, workload }) =>
      ((workload as Load).endpointMix ?? []).flatMap(({ endpoint, weight }) =>
        endpoint === undefined || weight === 0
          ? []
          : `${name === undefined ? "" : `of ${name} `}endpoint ${endpoint}`,
      ),
    );
  }

  limits(): Parsed<LoadLimits> {
    const estimate = this.#plan.resources.find(({ limit }) => limit !== undefined)?.limit?.[0];
    const guess = Math.min(MAX_FACTOR, Math.max(MIN_FACTOR, estimate ?? 1));
    const light = this.#probe(Math.min(1, guess) / 4);
    if (light === undefined)
      return (
        this.#error ??
        refusal(
          this.#source,
          `even a light load exceeds the limit of ${this.#exceededLimit!}; raise \`run.limits\``,
        )
      );
    const isSaturated = (probe: Probe): boolean => this.#isSaturated(probe, light);
    // Today's load decides whether a limit has already been passed.
    const today = this.#probe(1);
    for (const factor of [guess / 1.04, guess * 1.04]) if (factor <= MAX_FACTOR) this.#probe(factor);
    const saturation = this.#bisect(isSaturated, MAX_FACTOR);
    // A light load can miss an SLO that today's meets, for example because its caches are colder.
    const from = today === undefined || saturation.high <= 1 || missedSlos(today).length > 0 ? 0 : 1;
    const slo = this.#bisect(
      (probe) => probe.factor >= from && missedSlos(probe).length > 0,
      0,
      saturation.high,
    );
    const met = Array.from(this.#probes.values())
      .filter((probe) => probe.factor <= slo.low && missedSlos(probe, "value").length === 0)
      .filter(({ slos }) => slos.some(({ completed: [half, end] }) => end!.good > half!.good))
      .map(({ factor }) => factor);
    // A run can fall short of the SLO without missing it significantly, which ends the bisection.
    const lightest = Math.min(...this.#probes.keys());
    for (const divisor of DESCENT) {
      if (met.length > 0 || slo.low === 0 || slo.high === Infinity) break;
      const probe = this.#probe(lightest / divisor, divisor);
      if (probe === undefined || !hasEnoughRequests(probe)) break;
      if (missedSlos(probe, "value").length === 0) met.push(probe.factor);
    }
    const missed = this.#probes.get(slo.high);
    // Close to the limit, a run often does not show whether it is stable.
    for (
      let factor = saturation.low, tries = 0;
      factor > 0 && tries < MAX_RETREATS;
      factor /= RETREAT, tries++
    ) {
      const probe = this.#probe(factor);
      if (probe === undefined || this.#sustained(probe, light) > 0) break;
    }
    const served = Array.from(this.#probes.values())
      .filter((probe) => probe.factor <= saturation.low && !isSaturated(probe))
      .map((probe) => this.#sustained(probe, light));
    // A run omits the groups that sent no request.
    const groupCount = Math.max(1, ...Array.from(this.#probes.values(), ({ slos }) => slos.length));
    const groups = missed === undefined ? light.slos : missedSlos(missed);
    // The lower bound is about the groups that miss their SLO. Another can have too few requests to confirm its own.
    const isNamed = ({ name }: GroupSlo): boolean =>
      missed === undefined || groups.some((group) => group.name === name);
    const confirmed = Array.from(this.#probes.values()).filter(
      (probe) =>
        probe.factor <= slo.low &&
        probe.slos.length === groupCount &&
        !missedSlos(probe, "low").some(isNamed),
    );
    const beyond = saturation.high === Infinity ? undefined : this.#run(this.#snap(1.1 * saturation.high));
    const { bottleneck } = beyond?.run.result({ diagnoses: true, acceptsOutage: true }).diagnosis ?? {};
    return ok({
      saturation: {
        ...saturation,
        low: saturation.high === Infinity ? saturation.low : Math.max(0, ...served),
      },
      bottleneck:
        bottleneck?.kind === "network" ? `the network link of ${bottleneck.system}` : bottleneck?.system,
      slo: { ...slo, low: Math.max(0, ...confirmed.map(({ factor }) => factor)) },
      isSloAlwaysMissed: met.length === 0 && slo.high <= IDLE_SHARE * saturation.low,
      groups: groups.map(({ name, target, latencyUs, isConfigured }) => ({
        name,
        target,
        latencyUs,
        isConfigured,
      })),
      unsteady: saturation.high > 1 ? today?.unsteady : undefined,
      cacheDrift: (this.#probes.get(saturation.low) ?? light).cacheDrift,
      exceededLimit: this.#exceededLimit,
    });
  }

  /**
   * Returns the lowest load at which a run fails, and the highest one below it.
   *
   * @param maxProbed - The highest load to try if no run has failed.
   * @param maxCounted - Runs above this load are ignored.
   */
  #bisect(fails: (probe: Probe) => boolean, maxProbed: number, maxCounted = Infinity): LoadBounds {
    for (;;) {
      const sorted = Array.from(this.#probes.values())
        .filter(({ factor }) => factor <= maxCounted)
        .sort((a, b) => a.factor - b.factor);
      const failed = sorted.find(fails);
      const high = failed?.factor ?? Infinity;
      const low = sorted.findLast(({ factor }) => factor < high)?.factor ?? 0;
      const middle = low < 1 && high > 1 ? 1 : pow(low * high, 0.5);
      const next = this.#snap(
        high === Infinity ? Math.min(2 * low, maxProbed) : low === 0 ? high / 2 : middle,
      );
      const isResolved = next !== 1 && high <= RESOLUTION * low;
      if (isResolved || next <= low || next >= high || next < MIN_FACTOR || this.#probe(next) === undefined)
        return { low, high, run: (failed ?? sorted.at(-1)!).run };
    }
  }

  /** Rounds a factor, to a whole number of clients if all are closed-loop. */
  #snap(factor: number): number {
    if (this.#groups.some(({ perSecond }) => perSecond !== undefined)) return Number(factor.toPrecision(3));
    const count = Math.max(...this.#groups.map((group) => group.count));
    return Math.max(1, Math.round(factor * count)) / count;
  }

  /** Returns undefined if the run is invalid or incomplete. */
  #probe(wanted: number, stretch = 1): Probe | undefined {
    const factor = this.#snap(wanted);
    if (this.#probes.has(factor)) return this.#probes.get(factor);
    const { run, set, scenario } = this.#run(factor, stretch) ?? {};
    this.#exceededLimit ??= run?.exceededLimit;
    if (run === undefined || run.exceededLimit !== undefined) return undefined;
    const atUs = run.cluster.spec.untilUs;
    const result = run.result({ omitsRecovery: true });
    const probe = {
      factor,
      run: { set: set!, seed: this.#seed, atUs },
      result,
      operations: new Map([
        ...outcomesByOperation(run.cluster, atUs / 2),
        ...this.#endpoints.map((scope) => {
          const [available, degraded] = endpointMetricsOf(scope, atUs);
          const completed = result.coverage[available]?.covered ?? 0;
          const failed = completed * (1 - (result.metrics[available] ?? 1));
          return [
            scope,
            { completed, failed, degraded: completed * (result.metrics[degraded] ?? 0) },
          ] as const;
        }),
      ]),
      isFallingBehind:
        (growingBacklog(run.cluster) ?? growingInFlight(run.cluster) ?? drainingBurst(run.cluster)) !==
        undefined,
      hasLargeBacklog: largeBacklog(run.cluster) !== undefined,
      unsteady: factor === 1 ? whyUnsteady(scenario!, run) : undefined,
      cacheDrift: findCacheDrift(scenario!, run, result),
      slos: measureSlos(run.cluster, [atUs / 2, atUs]),
    };
    this.#probes.set(factor, probe);
    return probe;
  }

  #run(
    factor: number,
    stretch = 1,
  ): { readonly run: Run; readonly set: SweepSet; readonly scenario: Scenario } | undefined {
    const untilUs = durationUs(this.#scenario, factor * this.#plan.rate, stretch);
    const set: SweepSet = [
      ...this.#plan.common,
      ...loadSettings(this.#scenario, factor, untilUs),
      ["claims", "[]"],
    ];
    const from = ` from ${formatDuration(untilUs / 2)}`;
    const metrics = ["offered-load", "goodput", "availability", ...SIDE_EFFECTS].concat(
      this.#groups.flatMap(({ name }) =>
        ["availability", "goodput", "latency mean"].map(
          (metric) => `${metric}${name === undefined ? "" : ` of ${name}`}${from}`,
        ),
      ),
      this.#endpoints.flatMap((scope) => endpointMetricsOf(scope, untilUs)),
      cachesOf(this.#scenario).map(({ name }) => `cache-evictions of ${name}`),
    );
    const parsed = parseVariant(this.#source, [...set, ...measuring(metrics).slice(1)]);
    if (parsed.ok) return { run: runToEnd(parsed.value, this.#seed, untilUs), set, scenario: parsed.value };
    this.#error = parsed;
    return undefined;
  }

  #isSaturated(probe: Probe, light: Probe): boolean {
    const { result, isFallingBehind } = probe;
    if (hasFailingOperation(probe, light, 3)) return true;
    if (isFallingBehind || skippedFraction(result) > skippedFraction(light.result) + MIN_SKIPPED) return true;
    const [now, usual] = [result, light.result].map((one) => namesOf(one, "availability").slice(1));
    return (
      now!.some((name, index) => isShedding(result, name, light.result.metrics[usual![index]!] ?? 0)) ||
      this.#slowsClients(probe, light, 3)
    );
  }

  /**
   * Returns whether the clients of a closed-loop group each have clearly less throughput than at a light load.
   *
   * @param errors - The number of standard errors that the loss must exceed.
   */
  #slowsClients(probe: Probe, light: Probe, errors: number): boolean {
    return this.#groups.some(({ perSecond, count }, index) => {
      if (perSecond !== undefined) return false;
      const [now, usual] = [probe, light].map(({ result, factor }) => ({
        perClient:
          (result.metrics[namesOf(result, "goodput")[index + 1]!] ?? 0) /
          Math.max(1, Math.round(factor * count)),
        requests: result.coverage[namesOf(result, "availability")[index + 1]!]?.covered ?? 0,
        latencyS: (result.metrics[namesOf(result, "latency mean")[index]!] ?? NaN) / 1_000,
      }));
      const noise = errors && errors * Math.sqrt(1 / now!.requests + 1 / usual!.requests);
      // With long think times, a light run has too few requests to compare throughputs. By Little's law, the
      // throughput that a client loses is also the fraction of its time that the added latency takes.
      const lost = (now!.latencyS - (1 + noise) * usual!.latencyS) * now!.perClient;
      return (
        now!.perClient < Math.min(MIN_CLOSED_LOOP_SHARE, 1 - noise) * usual!.perClient ||
        lost > 1 - MIN_CLOSED_LOOP_SHARE
      );
    });
  }

  /** Returns a load that a run shows to be sustainable. A short run can hide a slight overload. */
  #sustained(probe: Probe, light: Probe): number {
    const { factor, result, hasLargeBacklog } = probe;
    if (hasFailingOperation(probe, light, 1)) return 0;
    if (this.#plan.hasClosedLoop) return this.#slowsClients(probe, light, 0) ? 0 : factor;
    if (hasLargeBacklog) return 0;
    const offered = factor * this.#plan.rate;
    // Errors that also occur at a light load are not due to a lack of capacity.
    const usual = light.result.metrics["availability"] || 1;
    return factor * Math.min(1, sustainedLoad(offered, result) / offered / usual);
  }
}

function endpointMetricsOf(scope: string, untilUs: number): [availability: string, degradedRate: string] {
  const clauses = `${scope} from ${formatDuration(untilUs / 2)}`;
  return [`availability ${clauses}`, `degraded-rate ${clauses}`];
}

/**
 * Returns whether some operation or endpoint of a client group fails or is degraded more often than at a light load. A rare one
 * hardly affects the group's availability.
 *
 * @param errors - The number of standard errors that the rise must exceed.
 */
function hasFailingOperation({ operations }: Probe, light: Probe, errors: number): boolean {
  return Array.from(operations).some(([key, { completed, failed, degraded }]) => {
    const usual = light.operations.get(key);
    if (usual === undefined) return false;
    const [bad, usualBad] = [failed + degraded, usual.failed + usual.degraded];
    const pooled = (bad + usualBad) / (completed + usual.completed);
    const error = Math.sqrt(pooled * (1 - pooled) * (1 / completed + 1 / usual.completed));
    return bad / completed - usualBad / usual.completed > Math.max(MIN_FAILING, errors * error);
  });
}

function skippedFraction({ metrics, coverage }: RunResult): number {
  const [degraded, ...discarded] = SIDE_EFFECTS.map((name) => metrics[name] ?? 0);
  return degraded! + sum(discarded) / Math.max(1, coverage["availability"]?.requests ?? 0);
}

/** Returns the texts of a run's metrics that have one name, in the order in which they were requested. */
function namesOf({ metrics }: RunResult, name: string): string[] {
  return Object.keys(metrics).filter((text) => text.startsWith(name));
}

/** Returns whether the second half of a run has so many requests that each group's SLO allows a bad one. */
function hasEnoughRequests({ slos }: Probe): boolean {
  return slos.every(({ target, completed: [half, end] }) => (end!.good - half!.good) * (1 - target) >= 1);
}

/**
 * Returns the groups that miss their SLO in the second half of a run.
 *
 * @param bound - The estimate of the fraction of good requests to test. The default requires a significant miss.
 */
function missedSlos({ slos }: Probe, bound: "low" | "value" | "high" = "high"): GroupSlo[] {
  return slos.filter(({ target, bad, completed: [half, end] }) => {
    const good = end!.good - half!.good;
    return (
      (proportionInterval(good, good + bad - half!.bad, CONFIDENCE)?.[bound] ?? Number(bound !== "low")) <
      target - 1e-9
    );
  });
}
