/** Continues a copy of a finished run past its end, to learn what becomes of the requests in flight and of the backlogs. */
import { mean, valuesOf } from "../../base/index.ts";
import { Cluster } from "../../cluster/index.ts";
import { toOperations } from "../../history/index.ts";
import { Trace } from "../../kernel/index.ts";
import {
  findGrowingBacklog,
  RunMetrics,
  sumBins,
  type ClientGroupEvidence,
  type RequestTotals,
  type SystemEvidence,
} from "../../metrics/index.ts";
import { runExtra, type Stop } from "./extra-run.ts";
import type { MetricRequest } from "./metric-request.ts";
import type { RunView } from "./metric.ts";
import {
  clientGroups,
  drainingBurst,
  growingBacklog,
  hangingCalls,
  sampledSystems,
} from "./recovery-evidence.ts";

export interface FollowUp {
  /** The requests that started during the run, with their eventual outcomes. */
  readonly view: RunView;
  /** The client groups at the end of the run, and at the end of the follow-up. */
  readonly groupsAtEnd: readonly ClientGroupEvidence[];
  readonly groups: readonly ClientGroupEvidence[];
  /** Describes a backlog, a number of requests in flight, or the use of a burst allowance, that keeps growing. */
  readonly growth: string | undefined;
  /**
   * Describes a growing backlog that has not affected the metric's nodes yet, but may once a buffer or a pool is full; or one that
   * cannot be ruled out because the follow-up did not finish.
   */
  readonly otherGrowth?: string;
}

type Backlog = Pick<SystemEvidence, "name" | "backlog">;

/** Requests are followed up to this multiple of the run's duration. */
const MAX_DURATION = 4;
/** Multiples of the run's duration at which a follow-up ends if all requests have completed. */
const STOPS = [1 + 1 / 64, 1.25, 2, MAX_DURATION];
/** Number of times at which the requests in flight are counted. */
const SAMPLES = 64;
/** A backlog of this fraction of all requests may be due to overload, however short it is. */
const NOTABLE_BACKLOG = 0.01;
/** After this many requests, a notable backlog is long enough for its growth to be detected. */
const MAX_EXTENDED_REQUESTS = 10_000;

const followUps = new WeakMap<RunView, Map<string, FollowUp>>();

/**
 * Returns the follow-up of a whole, finished run for a metric. The load continues during it, and the run itself is not changed.
 * Growth is reported only if the time span of the metric reaches the end of the run.
 */
export function followUp(run: RunView, { of, toUs = Infinity }: MetricRequest): FollowUp {
  const reachesEnd = toUs >= run.untilUs;
  const known = followUps.get(run) ?? new Map<string, FollowUp>();
  followUps.set(run, known);
  const key = `${reachesEnd} ${of?.join()}`;
  if (!known.has(key)) known.set(key, follow(run, reachesEnd, of));
  return known.get(key)!;
}

function follow(run: RunView, reachesEnd: boolean, of: readonly string[] | undefined): FollowUp {
  const { untilUs } = run;
  const groupsAtEnd = clientGroups(run.cluster, Infinity);
  const asIs = { view: run, groupsAtEnd, groups: groupsAtEnd };
  const burst = drainingBurst(run.cluster);
  const backlog = growingBacklog(run.cluster);
  const evident = burst ?? (of === undefined ? backlog : undefined);
  if (reachesEnd && evident !== undefined) return { ...asIs, growth: evident };
  const systems = sampledSystems(run.cluster);
  const bursts = systems.map((system) => ({ name: system.name, backlog: system.burst }));
  const requests = countRequests(groupsAtEnd);
  const mayGrow =
    reachesEnd &&
    (backlog !== undefined ||
      isNotable(systems, requests) ||
      hangingCalls(run.cluster, 0, 0.9 * untilUs) !== undefined ||
      [...systems, ...bursts, ...inFlightOverTime(groupsAtEnd, untilUs)].some(endsHigh));
  if (!mayGrow && !hasInFlight(groupsAtEnd, untilUs)) return { ...asIs, growth: undefined };

  const cluster = copyOf(run, MAX_DURATION * untilUs);
  const maxEvents = maxEventsAfter(cluster);
  let stop: Stop | undefined;
  let groups = groupsAtEnd;
  for (const factor of mayGrow ? [MAX_DURATION] : STOPS) {
    stop = runExtra("follow-up", cluster, run.extraRuns, Math.floor(factor * untilUs), maxEvents);
    groups = clientGroups(cluster, Infinity);
    if (stop !== undefined || !hasInFlight(groups, untilUs)) break;
  }
  const view =
    cluster.observer instanceof RunMetrics
      ? { ...run, cluster, counted: cluster.observer }
      : { ...run, cluster, operations: toOperations(valuesOf(cluster.history)) };
  if (!mayGrow) return { view, groupsAtEnd, groups, growth: undefined };
  let later = findGrowth(cluster, groups);
  // With few requests, an overload takes longer to build a backlog that stands out from ordinary queueing.
  let last: RunView = { ...view, untilUs: cluster.spec.untilUs };
  for (
    let expected = MAX_DURATION * requests;
    later === undefined &&
    stop === undefined &&
    expected < MAX_EXTENDED_REQUESTS &&
    isNotable(sampledSystems(last.cluster), expected);
    expected *= MAX_DURATION
  ) {
    const endUs = MAX_DURATION * last.untilUs;
    const longer = copyOf(last, endUs);
    stop = runExtra("follow-up", longer, run.extraRuns, endUs, maxEventsAfter(longer));
    if (stop !== undefined) break;
    later = growingBacklog(longer);
    const { observer } = longer;
    last = {
      ...run,
      cluster: longer,
      untilUs: endUs,
      ...(observer instanceof RunMetrics && { counted: observer }),
    };
  }
  const overload = later ?? backlog;
  if (overload !== undefined && of !== undefined && !isAffected(of, last.cluster, groups, untilUs))
    return { view, groupsAtEnd, groups, growth: drainingBurst(cluster), otherGrowth: overload };
  // Calls that stay in flight for longer than the run's duration indicate a leak, so the run has not reached a steady state.
  // Skip this check if the follow-up found an overload, because queueing then explains the long waits.
  const leak = later === undefined ? hangingCalls(cluster, untilUs, cluster.nowUs - untilUs) : undefined;
  const growth = overload ?? drainingBurst(cluster) ?? leak;
  return growth === undefined && stop !== undefined
    ? {
        view,
        groupsAtEnd,
        groups,
        growth,
        otherGrowth: `${stop.reason} and cannot rule out a growing backlog`,
      }
    : { view, groupsAtEnd, groups, growth };
}

/** Returns the total number of events at which a continuation by `MAX_DURATION` has run away. */
function maxEventsAfter({ events }: Cluster): number {
  return 4 * MAX_DURATION * events + 100_000;
}

/** Whether the backlog of the named servers grows, or the requests of the named clients fare worse after the run than during it. */
function isAffected(
  of: readonly string[],
  cluster: Cluster,
  groups: readonly ClientGroupEvidence[],
  untilUs: number,
): boolean {
  const names = new Set(
    cluster.nodes.filter(({ name }) => of.includes(name)).map(({ spec }) => spec.group ?? ""),
  );
  const fare = ({ requests, succeeded, latencyUs }: RequestTotals) => ({
    unserved: (requests - succeeded) / Math.max(1, requests),
    meanUs: latencyUs / Math.max(1, succeeded),
  });
  const series = groups
    .filter(({ name }) => names.has(name))
    .flatMap(({ operations }) => Array.from(operations.values()));
  return (
    growingBacklog(cluster, names) !== undefined ||
    series.some(({ byStart }) => {
      const during = fare(sumBins(byStart, 0, untilUs));
      const after = fare(sumBins(byStart, 2 * untilUs, 3 * untilUs));
      return after.unserved > 2 * during.unserved + 0.01 || after.meanUs > 2 * during.meanUs;
    })
  );
}

/** Returns the time that the continuation of a run has reached, µs, and by client group the requests that started after `untilUs`. */
export function laterRequests(
  cluster: Cluster,
  untilUs: number,
): { endUs: number; groups: Map<string, RequestTotals[]> } {
  const endUs = Math.max(untilUs, cluster.nowUs);
  // The last requests have had no time to complete.
  const toUs = endUs - (endUs - untilUs) / 10;
  const groups = clientGroups(cluster, Infinity).map(
    ({ name, operations }) =>
      [name, Array.from(operations.values(), ({ byStart }) => sumBins(byStart, untilUs, toUs))] as const,
  );
  return { endUs, groups: new Map(groups) };
}

/** Returns a copy of a whole, finished run that can continue until `endUs`. */
export function copyOf(
  { cluster, counted, untilUs }: Pick<RunView, "cluster" | "counted" | "untilUs">,
  endUs: number,
): Cluster {
  const spec = { ...cluster.spec, untilUs: endUs };
  const recording = counted && { notes: new Set<string>(), observer: counted.forRequestsUntil(untilUs) };
  return Cluster.restore(spec, cluster.kernel.seed, cluster.checkpoint(), new Trace("off"), recording);
}

function findGrowth(cluster: Cluster, groups: readonly ClientGroupEvidence[]): string | undefined {
  const { untilUs } = cluster.spec;
  return (
    growingBacklog(cluster) ??
    findGrowingBacklog(inFlightOverTime(groups, untilUs), sampleTimesUs(untilUs), untilUs)
  );
}

/** Whether a level ends above the usual fluctuation around its mean, so that it may be growing too slowly for the run to show it. */
function endsHigh({ backlog }: Backlog): boolean {
  const usual = mean(backlog);
  return (backlog.at(-1) ?? 0) > usual + 2 * Math.sqrt(usual) + 2;
}

/** Whether a backlog in the last tenth of a run is a notable fraction of the run's requests. */
function isNotable(systems: readonly Backlog[], requests: number): boolean {
  return (
    requests > 0 &&
    systems.some(
      ({ backlog }) => mean(backlog.slice(Math.floor(0.9 * backlog.length))) >= NOTABLE_BACKLOG * requests,
    )
  );
}

function countRequests(groups: readonly ClientGroupEvidence[]): number {
  return groups
    .flatMap(({ operations }) => Array.from(operations.values()))
    .reduce((sum, { byStart }) => sum + sumBins(byStart, 0, Infinity).requests, 0);
}

function hasInFlight(groups: readonly ClientGroupEvidence[], startedByUs: number): boolean {
  return groups.some(({ operations }) =>
    Array.from(operations.values()).some(({ byStart }) => {
      const { requests, succeeded, failed } = sumBins(byStart, 0, startedByUs + 1);
      return requests > succeeded + failed;
    }),
  );
}

function sampleTimesUs(endUs: number): number[] {
  return Array.from({ length: SAMPLES }, (_, index) => (endUs * (index + 1)) / SAMPLES);
}

function inFlightOverTime(groups: readonly ClientGroupEvidence[], endUs: number): Backlog[] {
  const timesUs = sampleTimesUs(endUs);
  return groups.map(({ name, operations }) => {
    let inFlight = 0;
    const backlog = timesUs.map((toUs, index) => {
      const fromUs = timesUs[index - 1] ?? 0;
      for (const { byStart, byEnd } of operations.values())
        inFlight += sumBins(byStart, fromUs, toUs).requests - sumBins(byEnd, fromUs, toUs).requests;
      return inFlight;
    });
    return { name: name === "" ? "clients" : name, backlog };
  });
}
