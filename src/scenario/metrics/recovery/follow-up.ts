/**
 * The result of a follow-up: a copy of a finished run that continues past its end, to show what happens to in-flight
 * requests and backlogs.
 */
import { formatDuration, mean, valuesOf } from "../../../base/index.ts";
import { Cluster, EventKind } from "../../../runtime/index.ts";
import { toOperations } from "../../../history/index.ts";
import { Trace } from "../../../kernel/index.ts";
import {
  findGrowingBacklog,
  formatSystem,
  RunMetrics,
  sumBins,
  WITHOUT_REPETITIONS,
  type ClientGroupEvidence,
  type RequestTotals,
  type SystemEvidence,
} from "../../../metrics/index.ts";
import { FAULT_END_NOTES } from "./disturbances.ts";
import { runExtra, type Stop } from "./extra-run.ts";
import type { MetricRequest } from "../metric-request.ts";
import type { RunView } from "../metric.ts";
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
  /** The time up to which the requests were followed. */
  readonly endUs: number;
  /** The client groups at the end of the run, and at the end of the follow-up. */
  readonly groupsAtEnd: readonly ClientGroupEvidence[];
  readonly groups: readonly ClientGroupEvidence[];
  /**
   * A description of a backlog that keeps growing. `backlog` and `trend` are extrapolations, so they can make a search
   * condition unknown, but never false.
   */
  readonly backlog?: string | undefined;
  /**
   * Whether the growing backlog can affect the metric. True if the backlog is at the metric's servers, or if the
   * metric's clients see worse results after the run than during it.
   */
  readonly isAffected?: boolean;
  /** A description of another sign that the metric has not settled, such as a draining burst allowance or a leak. */
  readonly trend?: string | undefined;
}

type Backlog = Pick<SystemEvidence, "name" | "backlog" | "consumerGroups">;

/** Requests are followed up to this multiple of the run's duration. */
const MAX_DURATION = 4;
/** Multiples of the run's duration at which a follow-up ends if all requests have completed. */
const STOPS = [1 + 1 / 64, 1.25, 2, MAX_DURATION];
/** The number of times that in-flight requests are sampled. */
const SAMPLES = 64;
/** A backlog of at least this fraction of all requests may be due to overload, even if it is short. */
const NOTABLE_BACKLOG = 0.01;
/**
 * A follow-up is not extended once it has this many requests. At that size, a backlog of the fraction `NOTABLE_BACKLOG`
 * is large enough to detect its growth.
 */
const MAX_EXTENDED_REQUESTS = 10_000;
/**
 * The minimum number of requests for `findSlowGrowth`. With this many requests, a backlog that only fluctuates randomly
 * shrinks at some point, so it is not mistaken for growth.
 */
const MIN_REQUESTS_FOR_SLOW_GROWTH = 400;

/**
 * The limits of `drain`: 30 days of virtual time, and as many events as the follow-up has executed plus
 * `MIN_DRAIN_EVENTS`.
 */
const MAX_DRAIN_US = 30 * 86_400e6;
const MIN_DRAIN_EVENTS = 10_000;

const followUps = new WeakMap<RunView, Map<string, FollowUp>>();

/**
 * Returns the follow-up of a whole, finished run for a metric. The load continues during the follow-up, and the
 * original run is not modified. Reports growth only if the metric's time span reaches the end of the run.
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
  const unchanged = { view: run, endUs: untilUs, groupsAtEnd, groups: groupsAtEnd };
  const burst = drainingBurst(run.cluster);
  const systems = sampledSystems(run.cluster);
  const bursts = systems.map((system) => ({ name: system.name, backlog: system.burst }));
  const requests = countRequests(groupsAtEnd);
  const backlog = growingBacklog(run.cluster) ?? findSlowGrowth(systems, requests, untilUs);
  const mayGrow =
    reachesEnd &&
    (backlog !== undefined ||
      burst !== undefined ||
      isNotable(systems, requests) ||
      hangingCalls(run.cluster, 0, 0.9 * untilUs) !== undefined ||
      [...systems, ...bursts, ...inFlightOverTime(groupsAtEnd, untilUs)].some(endsHigh));
  if (!mayGrow && !hasInFlight(groupsAtEnd, untilUs)) return unchanged;

  const cluster = copyOf(run, MAX_DURATION * untilUs);
  const maxEvents = maxEventsAfter(cluster);
  let stop: Stop | undefined;
  let groups = groupsAtEnd;
  let endUs = untilUs;
  for (const factor of mayGrow ? [MAX_DURATION] : STOPS) {
    stop = runExtra("follow-up", cluster, run.extraRuns, Math.floor(factor * untilUs), maxEvents);
    endUs = stop === undefined ? Math.floor(factor * untilUs) : Math.max(endUs, cluster.nowUs);
    groups = clientGroups(cluster, Infinity);
    if (stop !== undefined || !hasInFlight(groups, untilUs)) break;
  }
  const view = continuedView(run, cluster);
  if (!mayGrow) return { view, endUs, groupsAtEnd, groups };
  let later = growingBacklog(cluster);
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
    const longerUs = MAX_DURATION * last.untilUs;
    const longer = copyOf(last, longerUs);
    stop = runExtra("follow-up", longer, run.extraRuns, longerUs, maxEventsAfter(longer));
    if (stop !== undefined) break;
    later = growingBacklog(longer);
    const { observer } = longer;
    last = {
      ...run,
      cluster: longer,
      untilUs: longerUs,
      ...(observer instanceof RunMetrics && { counted: observer }),
    };
  }
  const isAffected = stop !== undefined || affects(last.cluster, of, untilUs);
  const trend =
    burst ??
    inContinuation(
      cluster,
      drainingBurst(cluster) ??
        // Calls that stay in flight for longer than the run's duration indicate a leak, unless queueing explains the long waits.
        (later === undefined ? hangingCalls(cluster, untilUs, cluster.nowUs - untilUs) : undefined) ??
        // Even without queueing, the number of requests in flight rises to its steady state and fluctuates.
        (isAffected
          ? findGrowingBacklog(inFlightOverTime(groups, endUs), sampleTimesUs(endUs), endUs)
          : undefined),
    ) ??
    (stop && `${stop.reason} and cannot rule out a growing backlog`);
  return {
    view,
    endUs,
    groupsAtEnd,
    groups,
    backlog: inContinuation(cluster, later) ?? (isAffected ? backlog : undefined),
    isAffected,
    trend,
  };
}

/** Appends a note that a finding comes from continuing the run, since its times may be past the end of the run. */
function inContinuation(cluster: Cluster, finding: string | undefined): string | undefined {
  return (
    finding &&
    `${finding} (measured by continuing the run past its end${omitsRepetitions(cluster) ? WITHOUT_REPETITIONS : ""})`
  );
}

/** Returns the view of a run's requests with their outcomes in a continuation of it. */
function continuedView(run: RunView, cluster: Cluster): RunView {
  return cluster.observer instanceof RunMetrics
    ? { ...run, cluster, counted: cluster.observer }
    : { ...run, cluster, operations: toOperations(valuesOf(cluster.history)) };
}

const drains = new WeakMap<RunView, RunView>();

/**
 * Continues a follow-up until its pending work is done, to distinguish slow requests from lost ones. Open-loop clients
 * stop sending, and no fault starts or ends. An event limit ends the run, because periodic timers and closed-loop
 * clients never stop.
 */
export function drain(view: RunView): RunView {
  if (drains.has(view)) return drains.get(view)!;
  const cluster = copyOf(view, view.cluster.nowUs + MAX_DRAIN_US);
  const { queue } = cluster.kernel;
  for (const slot of queue.pendingSlots((one) => queue.kind[one] === EventKind.fault)) queue.cancel(slot);
  for (const { id, program, state, status } of cluster.nodes)
    if (status === "up") program.client?.onLoad?.(state, { perUs: 0, rampUs: 0 }, cluster.contexts[id]!);
  cluster.samples.nextUs = Infinity;
  runExtra("follow-up", cluster, view.extraRuns, Infinity, 2 * cluster.events + MIN_DRAIN_EVENTS);
  drains.set(view, continuedView(view, cluster));
  return drains.get(view)!;
}

/** Returns the total event count at which a continuation to `MAX_DURATION` is considered a runaway. */
function maxEventsAfter({ events }: Cluster): number {
  return 4 * MAX_DURATION * events + 100_000;
}

/**
 * Returns whether the nodes in `of` do worse in the continuation than in the original run, which ended at `untilUs`.
 * Servers do worse if their backlog grows. Clients do worse if their latency or fraction of unserved requests rises. If
 * `of` is undefined, considers all clients.
 */
function affects(cluster: Cluster, of: readonly string[] | undefined, untilUs: number): boolean {
  const names =
    of && new Set(cluster.nodes.filter(({ name }) => of.includes(name)).map(({ spec }) => spec.group ?? ""));
  if (names !== undefined && growingBacklog(cluster, names) !== undefined) return true;
  const summarizeRequests = ({ requests, succeeded, latencyUs }: RequestTotals) => ({
    requests,
    unserved: (requests - succeeded) / Math.max(1, requests),
    meanUs: latencyUs / Math.max(1, succeeded),
  });
  const endUs = cluster.spec.untilUs;
  return clientGroups(cluster, Infinity)
    .filter(({ name }) => names?.has(name) !== false)
    .flatMap(({ operations }) => Array.from(operations.values()))
    .some(({ byStart }) => {
      const during = summarizeRequests(sumBins(byStart, 0, untilUs));
      const after = summarizeRequests(sumBins(byStart, endUs / 2, 0.75 * endUs));
      // Estimate the number of additional waiting requests with Little's law. This reveals a queue even if the queueing
      // delay is small compared with the service time.
      const waiting = ((after.meanUs - during.meanUs) * after.requests) / (endUs / 4);
      return (
        after.unserved > 2 * during.unserved + 0.01 || after.meanUs > (waiting >= 1 ? 1.1 : 2) * during.meanUs
      );
    });
}

/** Returns the time that a continuation has reached and the requests that started after `untilUs`, by client group. */
export function laterRequests(
  cluster: Cluster,
  untilUs: number,
): { endUs: number; groups: Map<string, RequestTotals[]> } {
  const endUs = Math.max(untilUs, cluster.nowUs);
  // Exclude the last requests, which have not had time to complete.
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
  const recording = counted && { notes: FAULT_END_NOTES, observer: counted.forRequestsUntil(untilUs) };
  return Cluster.restore(spec, cluster.kernel.seed, cluster.checkpoint(), new Trace("off"), recording);
}

/**
 * Returns whether a copy of a run lacks faults that a longer run would have. Faults with `every` are planned only up to
 * `run.until`.
 */
export function omitsRepetitions({ spec }: Cluster): boolean {
  return spec.faults.some(({ series }) => series !== undefined);
}

/** Formats the end time of a continuation, noting if the continuation differs from a run of that length. */
export function formatHorizon(cluster: Cluster, endUs: number): string {
  return `${formatDuration(endUs)}${omitsRepetitions(cluster) ? WITHOUT_REPETITIONS : ""}`;
}

/**
 * Returns whether a backlog ends above the normal fluctuation around its mean, so that it may be growing too slowly for
 * the run to show.
 */
function endsHigh({ backlog }: Backlog): boolean {
  const average = mean(backlog);
  return (backlog.at(-1) ?? 0) > average + 2 * Math.sqrt(average) + 2;
}

/**
 * Describes a backlog that rises in every quarter of a run and never shrinks by more than one request. A slight
 * overload with constant arrivals shows this pattern long before its backlog becomes unusually long.
 */
function findSlowGrowth(systems: readonly Backlog[], requests: number, untilUs: number): string | undefined {
  if (requests < MIN_REQUESTS_FOR_SLOW_GROWTH) return undefined;
  const growing = systems.find(({ backlog }) => {
    let peak = 0;
    for (const length of backlog) {
      if (length < peak - 1) return false;
      peak = Math.max(peak, length);
    }
    const size = Math.floor(backlog.length / 4);
    const quarter = (index: number): number => mean(backlog.slice(index * size, (index + 1) * size));
    return size > 0 && [1, 2, 3].every((index) => quarter(index) >= quarter(index - 1) + 0.5);
  });
  if (growing === undefined) return undefined;
  return `the backlog of ${formatSystem(growing)} grew steadily, to ${growing.backlog.at(-1)} at ${formatDuration(untilUs)}`;
}

/** Returns whether a backlog in the last tenth of a run is a notable fraction of the run's requests. */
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
