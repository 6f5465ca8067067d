import { formatDuration, formatTime } from "../../base/index.ts";
import type { Distribution } from "../../runtime/index.ts";
import { meanUs } from "../../kernel/index.ts";
import { callsBetween } from "./call-graph.ts";
import { connectedVia, systemsInUse } from "./reachability.ts";
import type { Path } from "../parse/source-location.ts";
import type { Scenario } from "../scenario.ts";
import { discoveryEdgesOf } from "./discovery.ts";
import { clientGroupsOf, controllerOf, type ClientGroup, type System } from "./systems.ts";
import { Topology, type Edge } from "../warnings/topology.ts";

/** A behavior that recurs with its own period. */
interface Cycle {
  readonly description: string;
  /** The mean length of one cycle, such as the time from one pause to the next. */
  readonly periodUs: number;
}

interface DeclaredCycle extends Cycle {
  /**
   * The path of the scenario setting that causes the periodic behavior, such as `services.api.pauses` or
   * `services.cache.ttl`.
   */
  readonly path: Path;
  /**
   * Whether the first pause or expiration can come sooner than `periodUs`. For example, pauses may occur at random
   * intervals, or a cache entry may be refreshed before its TTL.
   */
  readonly mayActEarly: boolean;
  /** Whether the cycle is already running at time 0, because a warm cache's entries start with random ages. */
  readonly isRunning?: boolean;
}

/** The options of a system that cause periodic behavior: recurring pauses and calls, and expiration after a TTL. */
export interface CycleOptions {
  readonly pauses?: { readonly interval: Distribution };
  readonly ttl?: number;
  readonly periodic?: Readonly<Record<string, { readonly interval: number }>>;
}

/** The workload options that can make arrivals periodic. */
interface ArrivalOptions {
  readonly arrivals?: string;
  readonly rate?: number | readonly (readonly [atUs: number, perUs: number])[];
  readonly thinkTime?: Distribution;
  readonly maxOperations?: number;
  readonly from?: number;
  readonly until?: number;
}

/**
 * A source of evenly spaced events: a client group that sends requests at a constant rate, or a system that pauses at a
 * fixed interval. `systems` lists the systems that receive the requests or that pause.
 */
interface Source {
  readonly name: string;
  readonly systems: readonly (string | undefined)[];
  readonly perUs: number;
  readonly from: number;
  readonly until: number;
}

/**
 * The number of times that a periodic behavior, such as a pause, must occur in a measured time span for its effect to
 * average out.
 */
const MIN_CYCLES = 10;
/**
 * Two periodic event streams can repeat the same relative timing over and over, and the amount of queueing then depends
 * on their phase. For example, streams at 2/s and 3/s line up once a second, which is every 2 events of the slower
 * stream.
 *
 * This is the longest such pattern to look for, in events of the slower stream. In a longer pattern, the events meet at
 * many different offsets, so the phase has little effect on queueing.
 */
const MAX_PATTERN_EVENTS = 10;
/**
 * The threshold for reporting that two periodic event streams slowly drift in and out of phase. For example, requests
 * at 2/s and 3.001/s nearly repeat the same timing pattern every second, but the pattern slowly shifts. The drift is
 * reported only if one full cycle of that shift (a beat) takes at least this many repetitions of the pattern.
 */
const MIN_PATTERNS_PER_BEAT = 100;
/** Two rates count as equal if their relative difference is below this, which allows for floating-point error. */
const RATE_EPSILON = 1e-14;

/**
 * Returns the periodic behaviors that the systems are configured with (pauses, calls and TTLs), longest period
 * first.
 */
export function cyclesOf(systems: readonly System[]): DeclaredCycle[] {
  const cycles: DeclaredCycle[] = [];
  for (const { name: own = "cluster", program, settings, optionsAt } of systems) {
    const name = settings.shardOf ?? own;
    const { pauses, ttl = Infinity, periodic = {} } = settings.options as CycleOptions;
    if (pauses !== undefined) {
      const periodUs = Math.round(meanUs(pauses.interval));
      const description = `"${name}" pauses about every ${formatDuration(periodUs)}`;
      const mayActEarly = pauses.interval.kind !== "constant";
      cycles.push({ path: [...optionsAt, "pauses"], description, periodUs, mayActEarly });
    }
    for (const [call, { interval }] of Object.entries(periodic)) {
      const description = `"${name}" makes its call "${call}" every ${formatDuration(interval)}`;
      const path = [...optionsAt, "periodic", call];
      cycles.push({ path, description, periodUs: interval, mayActEarly: true, isRunning: true });
    }
    for (const { path, ttlUs } of program.forwarding?.localCaches?.(settings.options) ?? []) {
      const description = `cached results of "${name}" expire after ${formatDuration(ttlUs)}`;
      if (ttlUs < Infinity)
        cycles.push({
          path: [...optionsAt, ...path, "ttl"],
          description,
          periodUs: ttlUs,
          mayActEarly: true,
        });
    }
    if (ttl < Infinity) {
      const items = program.forwarding?.isAsync === true ? "messages" : "entries";
      const description = `${items} of "${name}" expire after ${formatDuration(ttl)}`;
      const isRunning = (program.forwarding?.initialEntries?.(settings.options) ?? 0) > 0;
      cycles.push({ path: [...optionsAt, "ttl"], description, periodUs: ttl, mayActEarly: true, isRunning });
    }
  }
  return cycles.sort((a, b) => b.periodUs - a.periodUs);
}

/**
 * Checks whether a measurement window of `windowUs` is too short to average out the scenario's periodic behavior, such
 * as recurring pauses or TTL expiration. The window must span at least `MIN_CYCLES` periods.
 *
 * Returns the behavior with the longest period if the window is too short for it, and undefined otherwise.
 */
export function findSlowCycle(scenario: Scenario, windowUs: number): Cycle | undefined {
  return [...cyclesOf(systemsInUse(scenario.document)), ...beatsOf(scenario)]
    .sort((a, b) => b.periodUs - a.periodUs)
    .find(({ periodUs }) => periodUs * MIN_CYCLES > windowUs);
}

/**
 * Explains why a run of `untilUs` is too short to average over the scenario's periodic behavior, such as pauses or
 * TTLs, and how long it must be. Returns undefined if it is long enough.
 *
 * @param includesClients - Whether the requests of a rare client group count as a cycle. A caller that has the run's
 *   history can find rare events of any kind instead.
 */
export function describeShortRun(
  scenario: Scenario,
  untilUs: number,
  includesClients = true,
): string | undefined {
  const [cycle] = [findSlowCycle(scenario, untilUs) ?? [], includesClients ? rareClientsOf(scenario) : []]
    .flat()
    .filter(({ periodUs }) => periodUs * MIN_CYCLES > untilUs)
    .sort((a, b) => b.periodUs - a.periodUs);
  return (
    cycle &&
    `the run is too short to average over a cycle: ${cycle.description}, so run.until must be at least ${formatDuration(MIN_CYCLES * cycle.periodUs)}`
  );
}

/** Returns the client groups that send far less often than another, as a scheduled job does. Each of their requests is a cycle. */
function rareClientsOf({ document }: Scenario): Cycle[] {
  const groups = clientGroupsOf(document).map(({ name = "workload", workload, count }) => {
    const { rate, thinkTime, maxOperations = Infinity, until = Infinity } = workload as ArrivalOptions;
    const perUs =
      rate === undefined
        ? count / (thinkTime === undefined ? 0 : meanUs(thinkTime))
        : typeof rate === "number"
          ? rate
          : rate.at(-1)![1];
    return { name, perUs, isEndless: maxOperations === Infinity && until === Infinity };
  });
  const mostPerUs = groups.reduce((most, { perUs }) => Math.max(most, perUs), 0);
  return groups.flatMap(({ name, perUs, isEndless }) => {
    if (!isEndless || perUs === 0 || MIN_CYCLES * perUs >= mostPerUs) return [];
    const periodUs = Math.round(Number((1 / perUs).toPrecision(3)));
    return { description: `"${name}" sends a request about every ${formatTime(periodUs)}`, periodUs };
  });
}

/**
 * Returns the beats among constant-rate arrivals and periodic pauses. A beat is the slow cycle in which two periodic
 * sources drift in and out of phase, which changes the amount of queueing.
 */
function beatsOf({ document }: Scenario): Cycle[] {
  const sources = periodicSources(document);
  return sources.flatMap((a, index) =>
    sources.slice(index + 1).flatMap((b) => {
      const periodUs = beatPeriodUs(Math.min(a.perUs, b.perUs), Math.max(a.perUs, b.perUs));
      if (periodUs === undefined || !overlap(document, a, b)) return [];
      const description = `${a.name} and ${b.name} drift in and out of phase every ${formatDuration(periodUs)}`;
      return [{ description, periodUs }];
    }),
  );
}

/**
 * Describes closed-loop clients whose request interval nearly lines up with that of other periodic requests or pauses.
 * The two then drift in and out of phase very slowly, which changes the amount of queueing. Returns undefined if a run
 * of `untilUs` is long enough to average over that drift.
 *
 * @param cyclesUs - For each closed-loop group that sends at regular intervals, the measured time between the requests
 *   of one client.
 */
export function findClosedLoopBeat(
  { document }: Scenario,
  untilUs: number,
  cyclesUs: ReadonlyMap<string, number>,
): string | undefined {
  const loops = clientGroupsOf(document).flatMap(({ name = "clients", calls, discovery }): Source[] => {
    const cycleUs = cyclesUs.get(name);
    const systems = [calls, discovery ?? calls];
    return cycleUs === undefined
      ? []
      : [{ name: `the requests of "${name}"`, systems, perUs: 1 / cycleUs, from: 0, until: Infinity }];
  });
  const sources = [...loops, ...periodicSources(document)];
  for (const [index, a] of loops.entries())
    for (const b of sources.slice(index + 1)) {
      const [slow, fast] = [Math.min(a.perUs, b.perUs), Math.max(a.perUs, b.perUs)];
      if ((beatPeriodUs(slow, fast) ?? 0) * MIN_CYCLES > untilUs && overlap(document, a, b))
        return `${a.name} (every ${formatTime(1 / a.perUs)} per client) stay nearly in phase with ${b.name} (every ${formatTime(1 / b.perUs)}). Use a random think time`;
    }
  return undefined;
}

function periodicSources(document: Scenario["document"]): Source[] {
  const groups = clientGroupsOf(document).flatMap(({ name = "workload", workload, calls, discovery }) => {
    const { arrivals, rate = 0, from = 0, until = Infinity } = workload as ArrivalOptions;
    const load = document.faults
      .flatMap((fault) => ("load" in fault && !fault.disabled && fault.for === undefined ? [fault] : []))
      .findLast((fault) => meanUs(fault.at) === 0 && fault.load.length === 1 && fault.load[0] === name);
    // After the last point of a rate curve, the rate stays at that point's value, so use it as the long-term rate.
    const perUs = load?.to ?? (typeof rate === "number" ? rate : rate.at(-1)![1]);
    return arrivals === "constant" && perUs > 0
      ? [{ name: `the arrivals of "${name}"`, systems: [calls, discovery ?? calls], perUs, from, until }]
      : [];
  });
  const pauses = systemsInUse(document).flatMap(({ name, settings }) => {
    const every = (settings.options as CycleOptions).pauses?.interval;
    return every?.kind === "constant"
      ? [
          {
            name: `the pauses of "${name ?? "cluster"}"`,
            systems: [name],
            perUs: 1 / Math.round(every.us),
            from: 0,
            until: Infinity,
          },
        ]
      : [];
  });
  return [...groups, ...pauses];
}

function overlap(document: Scenario["document"], a: Source, b: Source): boolean {
  if (Math.max(a.from, b.from) >= Math.min(a.until, b.until)) return false;
  const connected = connectedVia(callsBetween(document))(a.systems);
  return b.systems.some((name) => connected.has(name));
}

/**
 * Returns how long two periodic event streams take to drift out of phase and back (the beat period). For example, rates
 * of 100/s and 100.1/s give 10s.
 *
 * The streams drift slowly if `fast / slow` is very close to a fraction p / q, such as 3 / 2. The function tries q = 1
 * to `MAX_PATTERN_EVENTS` and uses the first close match. The period is then 1 / |q × fast − p × slow|.
 *
 * Returns undefined if no fraction is close, or if the ratio is exactly p / q, in which case the streams never drift.
 *
 * @param slow - The lower rate, in events per microsecond.
 * @param fast - The higher rate, in events per microsecond.
 */
function beatPeriodUs(slow: number, fast: number): number | undefined {
  for (let q = 1; q <= MAX_PATTERN_EVENTS; q++) {
    const drift = Math.abs(q * fast - Math.round((q * fast) / slow) * slow);
    if (drift <= RATE_EPSILON * q * fast) return undefined;
    // `drift` is the frequency at which the two streams go out of phase and back, so one such cycle takes 1 / `drift`.
    // Round that time to three significant digits, because `drift` comes from subtracting nearly equal numbers and has
    // few accurate digits.
    if (drift * MIN_PATTERNS_PER_BEAT <= slow / q) return Math.round(Number((1 / drift).toPrecision(3)));
  }
  return undefined;
}

/**
 * Describes the mechanisms through which a burst of load can reduce capacity or add load. With any of them, a system
 * that looks stable may be only metastable (Bronson et al., "Metastable failures in distributed systems", HotOS 2021).
 *
 * @param active - The client groups that send requests.
 * @returns For each active group, the mechanisms in its connected component of the call graph.
 */
export function findFeedback(scenario: Scenario, active: readonly ClientGroup[]): (readonly string[])[] {
  const topology = new Topology(scenario);
  const used = new Set([...active, ...systemsInUse(scenario.document)].map(({ name }) => name));
  const edges = topology.edges.filter(({ from }) => used.has(from.name));
  const connectedTo = connectedVia([
    ...edges.map(({ from, to }) => ({ from: from.name, to: to.name })),
    ...discoveryEdgesOf(scenario.document).filter(({ from }) => used.has(from)),
    ...Array.from(used, (name = "") => ({ from: name, to: controllerOf(name) })),
  ]);
  const known = new Map<string | undefined, readonly string[]>();
  return active.map(({ name }) => {
    if (known.has(name)) return known.get(name)!;
    const connected = connectedTo([name]);
    const feedback = describeFeedback(
      topology.systems.filter((system) => connected.has(system.name)),
      edges.filter(({ from }) => connected.has(from.name)),
    );
    for (const other of connected) known.set(other, feedback);
    return feedback;
  });
}

function describeFeedback(systems: readonly System[], edges: readonly Edge[]): string[] {
  const ofSystems = systems.flatMap(({ name = "cluster", program, settings }) =>
    (program.recovery?.feedback?.(settings.options) ?? []).map((mechanism) => `${mechanism} "${name}"`),
  );
  const ofCalls = edges.flatMap(({ from, policy, retriesByDefault }) => {
    const retries = policy === undefined ? retriesByDefault : (policy.retry?.maxAttempts ?? 1) > 1;
    const caller = `"${from.name ?? "workload"}"`;
    return [retries && `retries by ${caller}`, policy?.hedging !== undefined && `hedging by ${caller}`];
  });
  return Array.from(new Set([...ofSystems, ...ofCalls].filter((text) => typeof text === "string")));
}
