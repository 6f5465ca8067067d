/** Counts the requests that a run served badly, and finds the period in which most of them fall. */
import { countLeading, sum } from "../../base/index.ts";
import { REQUEST_BIN_US, sumBins, type RequestSeries } from "../../metrics/index.ts";
import type { CallPolicy } from "../../rpc/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { disturbancesOf } from "../metrics/recovery/disturbances.ts";
import { clientGroups } from "../metrics/recovery/recovery-evidence.ts";
import { requestLog } from "../metrics/request-log.ts";
import { groupsOf } from "../metrics/slo-metrics.ts";

/**
 * The latencies against which requests are measured if their clients have no `slo.latency`, by client group and
 * operation. The limits are powers of two, because that is the resolution of the request log.
 */
type SlowLimits = Readonly<Record<string, LatencyLimits>>;

/** What runs must have in common so that their requests can be compared. */
export interface RequestYardstick {
  readonly slowLimits: SlowLimits;
  /** The parts of the run to count separately. Default: the outages of the run itself. */
  readonly scopes?: readonly Scope[];
  /** See `RequestImpact.overdue`. Default: the longest request of the run itself. */
  readonly patienceUs?: number;
}

/** The requests of one client group that are in flight at some point in a span of time. */
interface Scope {
  readonly group: string;
  readonly fromUs: number;
  readonly toUs: number;
  /** Set for the end of an outage, from the last fault or repair within it. */
  readonly isTail?: true;
}

/** The bad requests of one scope. */
interface ScopedRequests {
  readonly scope: Scope;
  readonly bad: number;
  /** See `RequestImpact.downtimeUs`. */
  readonly downtimeUs: number;
}

interface LatencyLimits {
  /** The latency from which a request is slow, µs. */
  readonly slowUs: number;
  /** The typical latency before the incident, and the latency from which a request is delayed, µs. Absent if unknown. */
  readonly normal?: { readonly typicalUs: number; readonly delayedUs: number };
}

/** A rise in latency matters only if it reaches this latency (16.4 ms), and lasts for `MIN_RISE_US`. */
const MIN_DELAYED_US = 1 << 14;
const MIN_RISE_US = 5_000_000;
/** The search for further rises beside the largest stops at this depth. */
const MAX_RISE_DEPTH = 4;
const MIN_SLOW_US = 1 << 19;
/** A limit is this multiple of the power of two above the normal median latency, so 8 to 16 times that median. */
const SLOW_FACTOR = 8;
/** A request is delayed from 2 to 4 times that median. */
const DELAYED_FACTOR = 2;
/** After a longer gap between requests, the clients count as idle. */
const MAX_GAP_US = 10_000_000;
const MIN_EARLY_REQUESTS = 10;
/** A closed-loop client is blocked by a request that is slow and takes at least this long (4.19 s). */
const MIN_BLOCKED_US = 1 << 22;

const MIN_STALL_US = 2_000_000;
/** Closed-loop clients have an outage if they spend this fraction of the run on slow requests. */
const MIN_WAITING_SHARE = 0.05;

/** A request is *bad* if it is `failed`, `slow` or `stuck`, and *good* if it succeeded in time. */
export interface RequestImpact {
  readonly started: number;
  readonly good: number;
  /** Includes the requests that timed out. */
  readonly failed: number;
  /** Requests that succeeded late. */
  readonly slow: number;
  /** Requests that are in flight at the end of the run, and already late. */
  readonly stuck: number;
  /**
   * The requests that succeeded only after `patienceUs`, or have waited that long at the end. They count like failures,
   * or else a longer timeout would seem to serve the requests that it only keeps waiting.
   */
  readonly overdue: { readonly succeeded: number; readonly waiting: number; readonly patienceUs: number };
  /** Requests that succeeded with a degraded response. */
  readonly degraded: number;
  /** The distinct latencies from which requests count as slow or stuck, µs, in ascending order. Absent if none does. */
  readonly slowUs?: readonly number[];
  /**
   * The total duration of the requests that blocked closed-loop clients, and the highest number of such requests per
   * client in any group.
   */
  readonly blocked: { readonly us: number; readonly share: number };
  /** The integral over time of the fraction of bad requests, in microseconds. It does not grow with the request rate. */
  readonly downtimeUs: number;
  /** The longest total duration of the outages of one closed-loop client group, µs. Mild ones do not count. */
  readonly closedLoopOutageUs: number;
  /** Whether some clients wait for a response before they send again. The number of requests then depends on the system. */
  readonly hasClosedLoop: boolean;
  /** Absent if no request is bad. */
  readonly period?: BadPeriod;
  /** The separate periods that hold most bad requests, in order. Empty if `period` is the only one. */
  readonly episodes: readonly BadPeriod[];
  /** One for each of `RequestYardstick.scopes`. Empty if the total says it all. */
  readonly scoped: readonly ScopedRequests[];
  /** The client groups that sent requests. */
  readonly groups: readonly GroupImpact[];
  /** The lasting rises in latency of each client group and operation, with the most requests first. */
  readonly rises: readonly LatencyRise[];
}

interface GroupImpact {
  /** Empty for the `workload`. */
  readonly name: string;
  readonly started: number;
  readonly good: number;
  readonly bad: number;
  readonly isClosedLoop: boolean;
  /**
   * Whether the count of bad requests understates the harm: a rare operation has an outage, or closed-loop clients
   * spend much of their time on a few slow requests.
   */
  readonly hasHiddenOutage: boolean;
  /** The fraction of requests that must be good, if the scenario sets one. */
  readonly slo?: number;
}

/** A period in which most requests that succeed in time are *delayed*: they take several times their typical latency. */
interface LatencyRise {
  readonly group: string;
  /** The completion times of the first and the last delayed request, at the resolution of `REQUEST_BIN_US`. */
  readonly fromUs: number;
  readonly toUs: number;
  readonly delayed: number;
  /** The mean latency of the delayed requests, and the typical latency before the incident, µs. */
  readonly meanUs: number;
  readonly typicalUs: number;
  readonly isOngoing: boolean;
  /** Whether it is over, and more requests were bad around that time than delayed. It is then only the edge of an outage. */
  readonly isEdge: boolean;
}

/**
 * The span from the start of its first bad request to the end of its last, at the resolution of `REQUEST_BIN_US`. It
 * counts requests when they complete, and a stuck request when it becomes late.
 */
interface BadPeriod {
  readonly fromUs: number;
  readonly toUs: number;
  readonly bad: number;
  readonly requests: number;
  /** Set if the period covers only this client group. */
  readonly group?: string | undefined;
  /** Whether the run ends before requests are seen to succeed again. */
  readonly isOngoing: boolean;
}

/** A period with this many bad requests, and this fraction of them, is an outage however long the run is. */
export const MIN_OUTAGE = { requests: 5, fraction: 0.2 };
/** A smaller rise in the error rate is an outage from this many bad requests. */
const MIN_MILD_REQUESTS = 10;
/** Two outages are separate if this much time and this many good requests lie between them. */
const EPISODE_GAP = { us: 5_000_000, requests: 5 };
/** This much time is enough if a fault begins in it. */
const MIN_GAP_US = 1_000_000;
/** Finding the start of an outage takes a pass over the run. Later ones start with their first bad completion. */
const MAX_DATED_EPISODES = 20;
/** Only this many of the largest outages become scopes. */
const MAX_SCOPES = 20;
/** The fraction of bad requests that a client group without an SLO tolerates. */
export const MIN_BAD_FRACTION = 0.01;
/** A period that ends less than this before the end of the run may not be over. */
const MIN_QUIET_US = 1_000_000;
/** Clients that complete nothing for this many of their mean gaps between requests have stopped. */
const MAX_QUIET_GAPS = 10;

/**
 * Derives the limits from the requests that succeeded before the first fault, or else in the first tenth of the run. A
 * limit ends at the clients' timeout, so that a run without the timeout cannot count the same waits as good.
 */
export function slowLimitsOf(cluster: Cluster): SlowLimits {
  const { untilUs } = cluster.spec;
  const [first] = disturbancesOf(cluster, untilUs);
  const faultUs = first?.fromUs ?? 0;
  const limits = groupsOf(cluster).flatMap(({ nodes }) => {
    const { group = "", options } = nodes[0]!.spec;
    const timeoutUs = (options as { policy?: CallPolicy } | undefined)?.policy?.timeoutUs ?? Infinity;
    return Array.from(requestLog(cluster).get(group) ?? [], ([operation, series]) => {
      // A fault at the start leaves no baseline, so the fastest tenth of the run stands in for it.
      const tenths =
        first === undefined || medianOf(series, faultUs, MIN_EARLY_REQUESTS) !== undefined
          ? []
          : Array.from(
              { length: 10 },
              (_, at) =>
                medianOf(series, ((at + 1) * untilUs) / 10, MIN_EARLY_REQUESTS, (at * untilUs) / 10) ?? [],
            ).flat();
      const [fastest] = tenths.sort((a, b) => a.boundUs - b.boundUs);
      const median =
        medianOf(series, faultUs) ?? fastest ?? medianOf(series, untilUs / 10) ?? medianOf(series, Infinity);
      // The system may be overloaded before its first fault.
      const early = medianOf(series, untilUs / 10, MIN_EARLY_REQUESTS);
      let limitUs = SLOW_FACTOR * Math.min(median?.boundUs ?? 0, early?.boundUs ?? Infinity);
      // Without any success, only the timeout says how long a request may take.
      if (median === undefined && timeoutUs < Infinity) limitUs = 2 * shortestUs(32 - Math.clz32(timeoutUs));
      while (limitUs >= 2 * timeoutUs) limitUs /= 2;
      const before = medianOf(series, faultUs, MIN_EARLY_REQUESTS) ?? fastest ?? early;
      const normal = before && {
        typicalUs: before.typicalUs,
        delayedUs: Math.max(MIN_DELAYED_US, DELAYED_FACTOR * before.boundUs),
      };
      const slowUs = Math.max(MIN_SLOW_US, limitUs);
      return [`${group} ${operation}`, { slowUs, ...(normal && { normal }) }] as const;
    });
  });
  return Object.fromEntries(limits);
}

/**
 * Returns the power of two above the median latency from `fromUs` until `beforeUs`, and the mean latency in the median's range.
 * Returns undefined if fewer than `minCount` requests succeeded.
 */
function medianOf(
  { byDuration }: RequestSeries,
  beforeUs: number,
  minCount = 1,
  fromUs = 0,
): { boundUs: number; typicalUs: number } | undefined {
  const counts = Array.from(byDuration)
    .filter(([bits]) => bits > 0)
    .sort(([a], [b]) => a - b)
    .map(([bits, { timesUs, requests, totalUs }]) => {
      const isBefore = (_: number, row: number): boolean =>
        timesUs[row]! >= fromUs && timesUs[row]! < beforeUs;
      return { bits, count: sum(requests.filter(isBefore)), us: sum(totalUs.filter(isBefore)) };
    });
  let remaining = sum(counts.map(({ count }) => count)) / 2;
  const median = 2 * remaining < minCount ? undefined : counts.find(({ count }) => (remaining -= count) <= 0);
  return median && { boundUs: 2 * shortestUs(median.bits), typicalUs: median.us / median.count };
}

/** Returns the shortest duration that has this number of bits. */
function shortestUs(bits: number): number {
  return (1 << (bits - 1)) >>> 0;
}

/** Classifies the requests of a run that has been simulated up to `endUs`. */
export function measureRequests(cluster: Cluster, yardstick: RequestYardstick, endUs: number): RequestImpact {
  const totals = { started: 0, good: 0, failed: 0, slow: 0, stuck: 0, degraded: 0 };
  const slowUs = new Set<number>();
  const blocked = { us: 0, share: 0 };
  const closedLoop = new Map(clientGroups(cluster, Infinity).map((one) => [one.name, one.closedLoopClients]));
  /** For each client group, the start and the end of the bins of `byStart` that have a bad request. */
  const waitsByGroup = new Map<string, Span[]>();
  const bins = new Map<number, Bin>();
  const binsByGroup = new Map<string, Map<number, Bin>>();
  const groups: GroupImpact[] = [];
  const rises: Omit<LatencyRise, "isEdge">[] = [];
  const operations: { group: string; series: RequestSeries; limitUs: number }[] = [];
  const countBad = (): number => totals.failed + totals.slow + totals.stuck;
  for (const { nodes, latencyUs, slo } of groupsOf(cluster)) {
    const { group = "", options } = nodes[0]!.spec;
    const earlier = { ...totals, bad: countBad() };
    const clients = closedLoop.get(group) ?? 0;
    const groupBins = new Map<number, Bin>();
    binsByGroup.set(group, groupBins);
    const spans: Span[] = [];
    waitsByGroup.set(group, spans);
    const add = (us: number, bad: number, requests: number): void => {
      const timeUs = us - (us % REQUEST_BIN_US);
      for (const all of [bins, groupBins]) {
        const bin = all.get(timeUs) ?? { timeUs, bad: 0, requests: 0 };
        all.set(timeUs, { timeUs, bad: bin.bad + bad, requests: bin.requests + requests });
      }
    };
    let [waits, slowWaitUs, hasFailingOperation] = [0, 0, false];
    for (const [operation, series] of requestLog(cluster).get(group) ?? []) {
      const { byStart, byEnd } = series;
      const earlierBad = countBad();
      const own =
        latencyUs < Infinity ? { slowUs: latencyUs } : yardstick.slowLimits[`${group} ${operation}`];
      const limitUs = own?.slowUs ?? MIN_SLOW_US;
      if (own !== undefined)
        rises.push(...findLatencyRises(series, own, endUs).map((one) => ({ group, ...one })));
      slowUs.add(limitUs);
      operations.push({ group, series, limitUs });
      byEnd.timesUs.forEach((us, row) => add(us, byEnd.failed[row]!, byEnd.requests[row]!));
      for (const [us, count] of latencyUs < Infinity ? (series.slow ?? []) : slowerThan(series, limitUs)) {
        add(us, count, 0);
        totals.slow += count;
        totals.good -= count;
      }
      byStart.timesUs.forEach((us, row) => {
        const inFlight = byStart.requests[row]! - byStart.succeeded[row]! - byStart.failed[row]!;
        if (byStart.failed[row]! > 0 || byStart.longestUs[row]! >= limitUs)
          spans.push({ fromUs: us, toUs: byStart.lastEndUs[row]! });
        if (inFlight === 0 || us + REQUEST_BIN_US + limitUs > endUs) return;
        add(us + limitUs, inFlight, inFlight);
        spans.push({ fromUs: us, toUs: us + limitUs, isStuck: true });
        totals.stuck += inFlight;
      });
      const { requests, succeeded, failed } = sumBins(byStart, 0, Infinity);
      totals.started += requests;
      totals.good += succeeded;
      totals.failed += failed;
      totals.degraded += sum(Array.from(series.degraded?.values() ?? []));
      hasFailingOperation ||=
        countBad() - earlierBad >= Math.max(MIN_OUTAGE.requests, MIN_OUTAGE.fraction * requests);
      if (clients === 0) continue;
      slowWaitUs += longWaits(series, limitUs, endUs).us;
      const long = longWaits(series, Math.max(limitUs, MIN_BLOCKED_US), endUs);
      blocked.us += long.us;
      waits += long.count;
    }
    if (clients > 0) blocked.share = Math.max(blocked.share, waits / clients);
    groups.push({
      name: group,
      started: totals.started - earlier.started,
      good: totals.good - earlier.good,
      bad: countBad() - earlier.bad,
      isClosedLoop: clients > 0,
      hasHiddenOutage:
        hasFailingOperation || (countBad() > earlier.bad && slowWaitUs > MIN_WAITING_SHARE * clients * endUs),
      ...((options as { slo?: number } | undefined)?.slo !== undefined && { slo }),
    });
  }
  const inOrder = (some: typeof bins): Bin[] => Array.from(some.values()).sort((a, b) => a.timeUs - b.timeUs);
  const sorted = inOrder(bins);
  const found = findBadPeriod(sorted, endUs, totals.stuck > 0);
  const startsUs = faultStartsOf(cluster, endUs);
  const allWaits = Array.from(waitsByGroup.values()).flat();
  const outagesIn = (some: readonly Bin[], waits: readonly Span[], stalls: readonly Span[]): BadPeriod[] =>
    findOutages(some, stalls, startsUs, endUs, totals.stuck > 0).map((one, index) =>
      index < MAX_DATED_EPISODES ? withWaiting(one, some, waits, cluster) : one,
    );
  // The outage of a small client group can vanish among the requests of the others.
  const byGroup = new Map(Array.from(binsByGroup, ([group, own]) => [group, inOrder(own)]));
  let closedLoopOutageUs = 0;
  const ofGroups = groups
    .flatMap(({ name, isClosedLoop }) => {
      const [own, waits] = [byGroup.get(name)!, waitsByGroup.get(name)!];
      const stalls = isClosedLoop ? findStalls(own, waits, endUs) : [];
      const outages = outagesIn(own, waits, stalls);
      const severe = outages.filter(
        ({ fromUs, toUs, bad, requests }) =>
          bad >= MIN_OUTAGE.fraction * requests ||
          stalls.some((one) => one.fromUs < toUs && one.toUs > fromUs),
      );
      if (isClosedLoop)
        closedLoopOutageUs = Math.max(
          closedLoopOutageUs,
          sum(severe.map(({ fromUs, toUs }) => toUs - fromUs)),
        );
      return outages.map((one) => ({ ...one, group: name }));
    })
    .sort((a, b) => a.fromUs - b.fromUs);
  const shared =
    byGroup.size === 1
      ? ofGroups.map((one) => ({ ...one, group: undefined }))
      : outagesIn(sorted, allWaits, []);
  const known = shared.length > 1 ? shared : [found ?? []].flat();
  const isCovered = ofGroups.every(({ fromUs, toUs }) =>
    known.some((one) => fromUs >= one.fromUs - REQUEST_BIN_US && toUs <= one.toUs + REQUEST_BIN_US),
  );
  const episodes = isCovered || byGroup.size === 1 ? shared : ofGroups;
  const scoped = (
    yardstick.scopes ?? [...scopesOf(ofGroups, groups, endUs), ...edgesOf(ofGroups, startsUs, cluster)]
  ).map((scope) => {
    const within = binsIn(byGroup.get(scope.group) ?? [], scope);
    const own = operations.filter(({ group }) => group === scope.group);
    const later = own.map(({ series, limitUs }) => countBadInFlight(series, limitUs, scope.toUs));
    return { scope, bad: totalOf(within).bad + sum(later), downtimeUs: downtimeOf(within) };
  });
  return {
    ...totals,
    overdue: overdueOf(cluster, endUs, yardstick.patienceUs),
    blocked,
    downtimeUs: downtimeOf(sorted),
    episodes: episodes.length > 1 || (!isCovered && byGroup.size > 1) ? episodes : [],
    hasClosedLoop: Array.from(closedLoop.values()).some((clients) => clients > 0),
    scoped,
    groups,
    closedLoopOutageUs,
    rises: rises
      .map((rise) => {
        const near = binsIn(byGroup.get(rise.group)!, {
          fromUs: rise.fromUs - EPISODE_GAP.us,
          toUs: rise.toUs + EPISODE_GAP.us,
        });
        return { ...rise, isEdge: !rise.isOngoing && totalOf(near).bad >= rise.delayed };
      })
      .sort((a, b) => b.delayed - a.delayed),
    ...(totals.slow + totals.stuck > 0 && { slowUs: [...slowUs].sort((a, b) => a - b) }),
    ...(found && { period: withWaiting(found, sorted, allWaits, cluster) }),
  };
}

/**
 * Counts the requests that are in flight at some time, and later fail or succeed slowly. Without them, a longer timeout
 * would seem to prevent the failures that it only postpones. The number of slow ones is an estimate.
 */
function countBadInFlight({ byStart, byEnd }: RequestSeries, limitUs: number, atUs: number): number {
  const { timesUs, lastEndUs, longestUs, latencyUs } = byStart;
  const slow = timesUs.map((us, row) =>
    us + limitUs <= atUs && lastEndUs[row]! >= atUs && longestUs[row]! >= limitUs
      ? Math.round(latencyUs[row]! / longestUs[row]!)
      : 0,
  );
  return sumBins(byStart, 0, atUs).failed - sumBins(byEnd, 0, atUs).failed + sum(slow);
}

function overdueOf(cluster: Cluster, endUs: number, knownUs: number | undefined): RequestImpact["overdue"] {
  const all = Array.from(requestLog(cluster).values(), (one) => Array.from(one.values())).flat();
  const patienceUs =
    knownUs ?? all.flatMap(({ byStart }) => byStart.longestUs).reduce((a, b) => Math.max(a, b), MIN_SLOW_US);
  // Requests that start within one bin take about equally long, unless only a few of them are slow.
  const late = all.flatMap(({ byStart: { succeeded, failed, latencyUs, longestUs } }) =>
    succeeded.map((count, row) =>
      latencyUs[row]! > count * patienceUs
        ? count
        : Number(failed[row] === 0 && longestUs[row]! > patienceUs),
    ),
  );
  const early = all.map(({ byStart }) => sumBins(byStart, 0, endUs - patienceUs - REQUEST_BIN_US));
  return {
    succeeded: sum(late),
    waiting: sum(early.map(({ requests, succeeded, failed }) => requests - succeeded - failed)),
    patienceUs,
  };
}

/** Returns the distinct times at which faults and load changes begin during the run, in order. */
export function faultStartsOf(cluster: Cluster, endUs: number): number[] {
  const all = disturbancesOf(cluster, cluster.spec.untilUs).flatMap(({ fromUs, hadEffect }) =>
    hadEffect && fromUs > 0 && fromUs < endUs ? fromUs : [],
  );
  return Array.from(new Set(all)).sort((a, b) => a - b);
}

/** Returns how many more bad requests a client group has than it tolerates. */
export function excessOf({ bad, started, slo }: GroupImpact): number {
  return bad - (slo === undefined ? MIN_BAD_FRACTION : 1 - slo) * started - 1e-9;
}

/** Returns the outages of each client group, and the whole run for a group that has too many bad requests but no outage. */
function scopesOf(
  outages: readonly (BadPeriod & Scope)[],
  groups: readonly GroupImpact[],
  endUs: number,
): Scope[] {
  const affected = new Set(outages.map(({ group }) => group));
  const all = [
    ...outages,
    ...groups
      .filter(
        (one) =>
          !affected.has(one.name) &&
          (one.hasHiddenOutage || (one.bad >= MIN_OUTAGE.requests && excessOf(one) > 0)),
      )
      .map(({ name, bad }) => ({ group: name, fromUs: 0, toUs: endUs, bad })),
  ].sort((a, b) => b.bad - a.bad);
  if (all.length === 1 && 2 * all[0]!.bad > sum(groups.map(({ bad }) => bad))) return [];
  return all
    .slice(0, MAX_SCOPES)
    .map(({ group, fromUs, toUs }) => ({ group, fromUs, toUs }))
    .sort((a, b) => a.fromUs - b.fromUs);
}

/**
 * Returns the start of each outage until the next fault, which shows its trigger, and its end after the last fault or
 * repair, which shows what delays the recovery. Either can be a small part of the whole.
 */
function edgesOf(
  outages: readonly (BadPeriod & Scope)[],
  startsUs: readonly number[],
  cluster: Cluster,
): Scope[] {
  const endsUs = disturbancesOf(cluster, cluster.spec.untilUs).flatMap(({ toUs, hadEffect }) =>
    hadEffect ? toUs : [],
  );
  const eventsUs = [...startsUs, ...endsUs].sort((a, b) => a - b);
  return outages.slice(0, MAX_SCOPES).flatMap(({ group, fromUs, toUs }) => {
    const isInside = (us: number): boolean => us >= fromUs + MIN_STALL_US && us <= toUs - MIN_STALL_US;
    const [firstUs, lastUs] = [startsUs.find(isInside), eventsUs.findLast(isInside)];
    return [
      ...(firstUs === undefined ? [] : [{ group, fromUs, toUs: firstUs }]),
      ...(lastUs === undefined ? [] : [{ group, fromUs: lastUs, toUs, isTail: true as const }]),
    ];
  });
}

type Period = Omit<BadPeriod, "isOngoing">;

interface Span {
  readonly fromUs: number;
  readonly toUs: number;
  /** Set if requests from the start of the span are still waiting at the end of the run. */
  readonly isStuck?: true;
}

/** Returns whether the time between two outages separates them. See `faultStartsOf` for `startsUs`. */
function separates(fromUs: number, toUs: number, startsUs: readonly number[]): boolean {
  const faultUs =
    startsUs[countLeading(startsUs.length, (at) => startsUs[at]! < fromUs + MIN_GAP_US)] ?? Infinity;
  return toUs - fromUs >= EPISODE_GAP.us || faultUs < toUs + REQUEST_BIN_US;
}

function joinSpans(spans: readonly Span[], isSeparate: (endUs: number, nextUs: number) => boolean): Span[] {
  const joined: Span[] = [];
  for (const { fromUs, toUs } of spans.toSorted((a, b) => a.fromUs - b.fromUs)) {
    const last = joined.at(-1);
    if (last === undefined || isSeparate(last.toUs, fromUs)) joined.push({ fromUs, toUs });
    else joined[joined.length - 1] = { ...last, toUs: Math.max(last.toUs, toUs) };
  }
  return joined;
}

function binsIn(bins: readonly Bin[], { fromUs, toUs }: Span): Bin[] {
  const indexOf = (us: number): number => countLeading(bins.length, (at) => bins[at]!.timeUs < us);
  return bins.slice(indexOf(fromUs), indexOf(toUs));
}

/**
 * Returns the long spans in which closed-loop clients wait for bad requests, and hardly any other succeeds. Blocked
 * clients send nothing, so such an outage can have very few bad requests.
 */
function findStalls(bins: readonly Bin[], waits: readonly Span[], endUs: number): Span[] {
  const all = waits.map(({ fromUs, toUs, isStuck }) => ({ fromUs, toUs: isStuck ? endUs : toUs }));
  return joinSpans(
    all.filter(({ fromUs, toUs }) => toUs - fromUs >= MIN_SLOW_US),
    (lastUs, nextUs) => nextUs - lastUs >= MIN_SLOW_US,
  ).flatMap(({ fromUs, toUs }) => {
    const lastUs = toUs - (toUs % REQUEST_BIN_US);
    const { bad, requests } = totalOf(binsIn(bins, { fromUs: fromUs + MIN_SLOW_US, toUs: lastUs }));
    const isStall = toUs - fromUs >= MIN_STALL_US && bad >= MIN_OUTAGE.fraction * requests;
    return isStall ? { fromUs, toUs: Math.min(endUs, lastUs + REQUEST_BIN_US) } : [];
  });
}

/**
 * Returns the periods in which many requests are bad, and those in which a fault raises the error rate by less. Returns
 * none if most bad requests lie outside of them.
 *
 * @param stalls - See `findStalls`.
 * @param startsUs - See `faultStartsOf`.
 */
function findOutages(
  bins: readonly Bin[],
  stalls: readonly Span[],
  startsUs: readonly number[],
  endUs: number,
  hasStuck: boolean,
): BadPeriod[] {
  const severe = findSevereOutages(bins, startsUs, endUs);
  const isSevere = ({ timeUs }: Bin): boolean =>
    severe.some(({ fromUs, toUs }) => timeUs >= fromUs && timeUs < toUs);
  const baseline = totalOf(bins.filter(({ timeUs }) => timeUs < startsUs[0]! - REQUEST_BIN_US));
  // Twice the baseline, with room for its sampling error.
  const minRate = Math.max(MIN_BAD_FRACTION, (2 * baseline.bad + 3) / baseline.requests);
  const mild = (startsUs.length > MAX_DATED_EPISODES ? [] : startsUs).flatMap((fromUs, index) => {
    const toUs = startsUs[index + 1] ?? Infinity;
    const phase = bins.filter(
      (bin) => bin.timeUs >= fromUs - (fromUs % REQUEST_BIN_US) && bin.timeUs < toUs && !isSevere(bin),
    );
    const period = findBadPeriod(phase, endUs, hasStuck);
    if (period === undefined || period.bad < MIN_MILD_REQUESTS || period.bad <= minRate * period.requests)
      return [];
    const head = phase.filter(({ timeUs }) => timeUs < period.fromUs);
    return hasSameRate(head, period)
      ? { ...period, fromUs: phase.find(({ bad }) => bad > 0)!.timeUs }
      : period;
  });
  const outages =
    mild.length + stalls.length === 0
      ? severe
      : joinSpans([...severe, ...mild, ...stalls], (lastUs, nextUs) =>
          separates(lastUs, nextUs, startsUs),
        ).map((span) => ({
          ...span,
          ...totalOf(binsIn(bins, span)),
        }));
  if (2 * totalOf(outages).bad < totalOf(bins).bad) return [];
  return outages.map((one) => {
    const isOngoing = one === outages.at(-1) && isUnfinished(one, bins, endUs, hasStuck);
    return { ...one, isOngoing };
  });
}

/** Returns whether some bins are within three standard deviations of a period's rate of bad requests, or above it. */
function hasSameRate(bins: readonly Bin[], period: Period): boolean {
  const { bad, requests } = totalOf(bins);
  const expected = (requests * period.bad) / period.requests;
  return bad >= expected - 3 * Math.sqrt(expected);
}

function totalOf(some: readonly Pick<Bin, "bad" | "requests">[]): Pick<Bin, "bad" | "requests"> {
  return { bad: sum(some.map(({ bad }) => bad)), requests: sum(some.map(({ requests }) => requests)) };
}

/** Splits the run wherever requests succeed for a while, and returns the parts that reach `MIN_OUTAGE`. */
function findSevereOutages(bins: readonly Bin[], startsUs: readonly number[], endUs: number): Period[] {
  const parts: { fromUs: number; toUs: number; bad: number; requests: number }[] = [];
  const secondOf = ({ timeUs }: Pick<Bin, "timeUs">): number => Math.floor(timeUs / 1e6);
  // Background errors must not extend or join outages.
  const failing = new Set(
    Array.from(Map.groupBy(bins, secondOf)).flatMap(([second, own]) =>
      sum(own.map(({ bad, requests }) => bad - MIN_OUTAGE.fraction * requests)) >= 0 ? second : [],
    ),
  );
  let good = 0;
  for (const { timeUs, bad, requests } of bins) {
    const continues = good === 0 && parts.length > 0;
    if (bad === 0 || !(continues || failing.has(secondOf({ timeUs })))) {
      good += requests;
      continue;
    }
    const last = parts.at(-1);
    const toUs = Math.min(endUs, timeUs + REQUEST_BIN_US);
    if (last === undefined || (good >= EPISODE_GAP.requests && separates(last.toUs, timeUs, startsUs)))
      parts.push({ fromUs: timeUs, toUs, bad, requests });
    else Object.assign(last, { toUs, bad: last.bad + bad, requests: last.requests + good + requests });
    good = 0;
  }
  return parts.filter(
    ({ bad, requests }) => bad >= Math.max(MIN_OUTAGE.requests, MIN_OUTAGE.fraction * requests),
  );
}

/** Each bin stands for the time since the previous one. */
function downtimeOf(bins: readonly Bin[]): number {
  return sum(
    bins.map(({ timeUs, bad, requests }, at) => {
      const gapUs = at === 0 ? REQUEST_BIN_US : timeUs - bins[at - 1]!.timeUs;
      return (Math.min(gapUs, MAX_GAP_US) * bad) / Math.max(bad, requests, 1);
    }),
  );
}

/** Finds the spans in which delayed requests outnumber the other timely ones (Kadane's algorithm, repeated on each side). */
function findLatencyRises(
  { byDuration }: RequestSeries,
  { slowUs, normal }: LatencyLimits,
  endUs: number,
): Omit<LatencyRise, "group" | "isEdge">[] {
  if (normal === undefined) return [];
  const rows = Array.from(byDuration)
    .filter(([bits]) => bits > 0 && shortestUs(bits) < slowUs)
    .flatMap(([bits, { timesUs, requests, totalUs }]) =>
      timesUs.map((timeUs, row) => ({
        timeUs,
        count: requests[row]!,
        us: totalUs[row]!,
        isDelayed: shortestUs(bits) >= normal.delayedUs,
      })),
    )
    .sort((a, b) => a.timeUs - b.timeUs);
  const none = { fromUs: Infinity, toUs: 0, delayed: 0, us: 0, excess: 0 };
  const search = (some: typeof rows, depth: number): Omit<LatencyRise, "group" | "isEdge">[] => {
    let [current, worst] = [none, none];
    for (const { timeUs, count, us, isDelayed } of some) {
      if (!isDelayed)
        current = current.excess > count ? { ...current, excess: current.excess - count } : none;
      else
        current = {
          fromUs: Math.min(current.fromUs, timeUs - (timeUs % REQUEST_BIN_US)),
          toUs: Math.min(endUs, timeUs - (timeUs % REQUEST_BIN_US) + REQUEST_BIN_US),
          delayed: current.delayed + count,
          us: current.us + us,
          excess: current.excess + count,
        };
      if (current.excess > worst.excess) worst = current;
    }
    const { fromUs, toUs, delayed, us } = worst;
    if (toUs - fromUs < MIN_RISE_US) return [];
    const isOngoing = endUs - toUs < MIN_QUIET_US;
    const sides =
      depth === MAX_RISE_DEPTH
        ? []
        : [some.filter(({ timeUs }) => timeUs < fromUs), some.filter(({ timeUs }) => timeUs >= toUs)];
    return [
      { fromUs, toUs, delayed, meanUs: us / delayed, typicalUs: normal.typicalUs, isOngoing },
      ...sides.flatMap((side) => search(side, depth + 1)),
    ];
  };
  return search(rows, 0);
}

/** Counts and adds up the requests that took at least about `minUs`, whatever their outcome. */
function longWaits(
  { byStart, byDuration }: RequestSeries,
  minUs: number,
  endUs: number,
): { count: number; us: number } {
  const rows = Array.from(byDuration)
    .filter(([bits]) => shortestUs(Math.abs(bits)) >= minUs)
    .map(([, { requests, totalUs }]) => ({ count: sum(requests), us: sum(totalUs) }));
  byStart.timesUs.forEach((us, row) => {
    const count = byStart.requests[row]! - byStart.succeeded[row]! - byStart.failed[row]!;
    if (count > 0 && endUs - us >= minUs) rows.push({ count, us: count * (endUs - us) });
  });
  return { count: sum(rows.map(({ count }) => count)), us: sum(rows.map(({ us }) => us)) };
}

/** Extends a span of completion times back to the start of its bad requests, or to the fault that hit them in flight. */
function withWaiting(
  period: BadPeriod,
  bins: readonly Bin[],
  spans: readonly Span[],
  cluster: Cluster,
): BadPeriod {
  const sentUs = spans.reduce(
    (us, { fromUs, toUs }) => (toUs >= period.fromUs && toUs < period.toUs ? Math.min(us, fromUs) : us),
    period.fromUs,
  );
  const faultUs =
    disturbancesOf(cluster, cluster.spec.untilUs).find(({ toUs }) => toUs >= sentUs)?.fromUs ?? 0;
  const hitUs = faultUs - (faultUs % REQUEST_BIN_US);
  const fromUs = hitUs <= period.fromUs ? Math.max(sentUs, hitUs) : sentUs;
  return { ...period, fromUs, ...totalOf(binsIn(bins, { fromUs, toUs: period.toUs })) };
}

/** Returns the numbers of successes from a latency on, by the start of their bin in `byEnd`. */
function slowerThan(
  { byDuration, byEnd }: RequestSeries,
  limitUs: number,
): (readonly [us: number, count: number])[] {
  const rows = Array.from(byDuration)
    .filter(([bits]) => bits > 0 && shortestUs(bits) >= limitUs)
    .flatMap(([, { timesUs, requests }]) =>
      timesUs.map((us, row) => [us - (us % REQUEST_BIN_US), requests[row]!] as const),
    )
    .sort(([a], [b]) => a - b);
  const remaining = new Map(
    rows.length === 0 ? [] : byEnd.timesUs.map((us, row) => [us, byEnd.succeeded[row]!]),
  );
  // A row of `byDuration` can reach into the next bin.
  return rows.flatMap(([us, count]) => {
    const own = Math.min(count, remaining.get(us)!);
    remaining.set(us, remaining.get(us)! - own);
    if (own === count) return [[us, count] as const];
    remaining.set(us + REQUEST_BIN_US, Math.max(0, (remaining.get(us + REQUEST_BIN_US) ?? 0) - count + own));
    return [[us, own] as const, [us + REQUEST_BIN_US, count - own] as const];
  });
}

interface Bin {
  readonly timeUs: number;
  readonly bad: number;
  readonly requests: number;
}

/**
 * Finds the consecutive bins with the most bad requests in excess of half the run's mean rate (Kadane's algorithm), so
 * that background errors do not extend the period.
 */
function findBadPeriod(bins: readonly Bin[], endUs: number, hasStuck: boolean): BadPeriod | undefined {
  const rate = sum(bins.map(({ bad }) => bad)) / sum(bins.map(({ requests }) => requests)) / 2;
  const none = { fromUs: Infinity, toUs: 0, bad: 0, requests: 0 };
  const scoreOf = ({ bad, requests }: typeof none): number => bad - rate * requests;
  let [current, worst] = [none, none];
  for (const { timeUs, bad, requests } of bins) {
    if (scoreOf(current) <= 0) current = none;
    current = {
      fromUs: Math.min(current.fromUs, timeUs),
      toUs: Math.min(endUs, timeUs + REQUEST_BIN_US),
      bad: current.bad + bad,
      requests: current.requests + requests,
    };
    if (scoreOf(current) > scoreOf(worst)) worst = current;
  }
  if (worst === none) return undefined;
  return { ...worst, isOngoing: isUnfinished(worst, bins, endUs, hasStuck) };
}

/** Returns whether the run ends before requests are seen to succeed again after a period. */
function isUnfinished(period: Period, bins: readonly Bin[], endUs: number, hasStuck: boolean): boolean {
  const succeedsLater = bins.some(({ timeUs, bad, requests }) => timeUs >= period.toUs && requests > bad);
  const isMild = period.bad >= MIN_MILD_REQUESTS && 2 * period.bad < period.requests;
  if (
    isMild &&
    succeedsLater &&
    hasSameRate(
      bins.filter(({ timeUs }) => timeUs >= period.toUs),
      period,
    )
  )
    return true;
  const quietUs = endUs - period.toUs;
  // After the clients have stopped, the lack of later successes says nothing.
  const isActive = hasStuck || quietUs < (MAX_QUIET_GAPS * (period.toUs - period.fromUs)) / period.requests;
  return (isActive && !succeedsLater) || quietUs < Math.min(MIN_QUIET_US, endUs / 10);
}
