import { pluralize, countLeading, formatDuration, valueAt } from "../../base/index.ts";
import { stepAt, type Node } from "../../runtime/index.ts";
import {
  inFlightAt,
  REQUEST_BIN_US,
  sumBins,
  type ClientGroupEvidence,
  type Coverage,
} from "../../metrics/index.ts";
import { canReach, entrySystemsReaching } from "../topology/call-graph.ts";
import {
  computeBounds,
  computeCoverage,
  computeMetric,
  computeQuantile,
  viewOf,
  whyUnknown,
} from "./compute-metric.ts";
import { drain, followUp } from "./recovery/follow-up.ts";
import { discardsOf, fillingCache, spentReserve, type Discards } from "./recovery/recovery-evidence.ts";
import { latencyBreakdownMetrics } from "./operation-metrics.ts";
import type { MetricRequest } from "./metric-request.ts";
import type { Bounds, RunView } from "./metric.ts";
import { errorBudgetAt, groupsOf } from "./slo-metrics.ts";
import { countOverdue, exceedsUnserved, inFlightStarts } from "./overdue.ts";
import { findMetric } from "./registry.ts";
import { requestLog } from "./request-log.ts";
import { hasCacheMisses, measureAt } from "./service-metrics.ts";
import { STATISTICS } from "./summary-statistics.ts";

const LATENCY = /^((?:\w+-)?latency) (.+)$/;
/** The parts of the mean latency, such as `queue-time`. */
const LATENCY_PARTS: ReadonlySet<string> = new Set(latencyBreakdownMetrics.map(({ name }) => name));
const AVAILABILITY = "availability";
const ERROR_RATE = "error-rate";

interface ObjectiveValue {
  /** The metric's value, in the metric's unit. */
  readonly value: number | null;
  /**
   * The metric's value under optimistic assumptions, whereas `value` uses pessimistic ones. The two differ in how they
   * treat:
   *
   * - Requests that have not completed. `value` assumes that they never do, and `bestCase` assumes the best outcome
   *   that is still possible.
   * - Messages that a queue or stream discarded. The number of requests that they belong to can be uncertain, because
   *   one request can produce several messages. `value` uses the highest possible number, and `bestCase` the lowest.
   */
  readonly bestCase?: number | null;
  /**
   * The counts of the requests that the value is computed from. Set only for metrics of request latency or success.
   *
   * Requests that were in flight at the end of the run are counted with their eventual outcomes. Those outcomes come
   * from simulating a copy of the run past its end.
   */
  readonly coverage?: Coverage;
  /**
   * Describes the penalty that is included in `value` for work that was not served, such as "3 acknowledged messages
   * discarded". Undefined if there is nothing to explain.
   */
  readonly note?: string;
  /**
   * Text to show instead of `value` if `value` was not measured, but set to Infinity so that it fails any limit. For
   * example, a discarded message makes the maximum message age infinite.
   */
  readonly text?: string;
  /** The reason why the metric cannot be computed from the run. If set, `value` is null. */
  readonly unknown?: string;
}

/**
 * The metrics that measure the latency of asynchronous work as a maximum message age. A discarded message counts as
 * infinitely late, so a single discard exceeds any limit.
 */
const BACKLOG_METRICS: ReadonlySet<string> = new Set(["queue-age max", "message-age max"]);
const ERROR_BUDGET = "error-budget";
/** The metrics other than latencies that are unbounded while a backlog grows. */
const UNBOUNDED_METRICS: ReadonlySet<string> = new Set([
  ...BACKLOG_METRICS,
  "queue-length max",
  "consumer-lag max",
  "in-flight mean",
]);
/**
 * Matches the metrics that are measured at the clients. A backlog can grow without changing them, for example in a
 * queue that acknowledges messages immediately. `findBacklog` therefore checks whether the backlog affects client
 * requests.
 */
const CLIENT_METRIC =
  /^(availability|error-rate|error-budget|goodput|throughput|request-rate|offered-load|operations(-.+)?)$/;

function isLatencyMetric(name: string): boolean {
  return LATENCY.test(name) || LATENCY_PARTS.has(name);
}

function isClientMetric(name: string): boolean {
  return isLatencyMetric(name) || CLIENT_METRIC.test(name);
}

/**
 * Returns a metric's value for a parameter search, adjusted so that a configuration cannot look better by serving fewer
 * requests:
 *
 * - A request in flight at the end of the run counts with its eventual outcome (see `followUp`).
 * - A request that fails or never completes counts as infinitely slow, as in a latency SLO.
 * - A discarded message counts as infinitely old in `queue-age max` and `message-age max`.
 *
 * Trends at the end of the run, such as a growing backlog, do not affect the value (see `findTransient`).
 *
 * @param bounded - The metrics for which the search's condition sets a minimum, such as `availability > 0.99`. A
 *   minimum availability already limits failures, so it turns off the penalty for failed requests in the latency of the
 *   same clients. A minimum for all clients also turns off the penalty for discarded messages.
 */
export function objectiveValue(
  request: MetricRequest,
  bounded: readonly MetricRequest[],
  run: RunView,
): ObjectiveValue {
  const missed = BACKLOG_METRICS.has(request.name) ? describeDiscards(request, bounded, run) : undefined;
  if (missed !== undefined) return { value: Infinity, text: missed };
  if (
    BACKLOG_METRICS.has(request.name) &&
    !allowsDiscards(request, bounded) &&
    brokerDiscards(run).length > 0
  )
    return {
      value: Infinity,
      text: "over any limit if an unconfirmed delivery was lost",
      bestCase: computeMetric(request, run),
    };
  if (request.name === ERROR_BUDGET) return worstErrorBudget(bounded, run);
  if (request.name === ERROR_RATE) return errorRate(request, bounded, run);
  if (!isLatencyMetric(request.name) && request.name !== AVAILABILITY)
    return { value: computeMetric(request, run) };
  const { min, max } = countDiscarded(request, run);
  const worst = valueOfRequests(request, bounded, run, max, min < max);
  if (min === max) return worst;
  const best = valueOfRequests(request, bounded, run, min);
  return { ...worst, bestCase: best.bestCase ?? best.value };
}

/**
 * Returns the error rate as 1 minus the availability, so that a parameter search treats error rate and availability
 * alike.
 */
function errorRate(request: MetricRequest, bounded: readonly MetricRequest[], run: RunView): ObjectiveValue {
  const { value, bestCase, ...rest } = objectiveValue({ ...request, name: AVAILABILITY }, bounded, run);
  // Round away the floating-point error of the subtraction, so that 1 failure in 100 meets `<= 1%`.
  const complement = (fraction: number | null): number | null =>
    fraction === null ? null : Number((1 - fraction).toFixed(15));
  return {
    ...rest,
    value: complement(value),
    ...(bestCase !== undefined && { bestCase: complement(bestCase) }),
  };
}

/** Returns the error budget consumption of the client group that has used the largest fraction of its budget. */
function worstErrorBudget(bounded: readonly MetricRequest[], run: RunView): ObjectiveValue {
  const all = objectiveValue({ name: AVAILABILITY }, bounded, run);
  const groups = groupsOf(run.cluster);
  if (all.value === null || groups.length === 0) return { ...all, value: null };
  const { max: discards } = countDiscarded({ name: AVAILABILITY }, run);
  const budgets = groups.map((group) => {
    const request = { name: AVAILABILITY, of: group.nodes.map(({ name }) => name) };
    // It is not known which client group sent the discarded messages. So compute the availability of `group` twice: the
    // worst case assumes that the group sent all of them, and the best case assumes that it sent none.
    const [worst, best] = [discards, 0].map((count) =>
      groups.length === 1 ? all : valueOfRequests(request, bounded, run, count),
    );
    return {
      worst: errorBudgetAt(worst!.value ?? 1, group, run),
      best: errorBudgetAt(best!.bestCase ?? best!.value ?? 1, group, run),
    };
  });
  // The best cases above are too optimistic together, because each group assumes that another group sent the discarded
  // messages. At least one group must have an availability no higher than that of all clients combined. So compute each
  // group's budget consumption at that overall availability, and use the smallest as a floor for `bestCase`.
  const overall = all.bestCase ?? all.value;
  const atLeast = Math.min(...groups.map((group) => errorBudgetAt(overall, group, run)));
  const value = Math.max(...budgets.map(({ worst }) => worst));
  const bestCase = Math.min(value, Math.max(atLeast, ...budgets.map(({ best }) => best)));
  return { ...all, value, ...((bestCase < value || all.bestCase !== undefined) && { bestCase }) };
}

/**
 * Returns the value of a latency or availability metric.
 *
 * @param discards - The number of requests whose message a queue or stream acknowledged and later discarded. Their
 *   clients saw a success, but they count as lost here.
 */
function valueOfRequests(
  request: MetricRequest,
  bounded: readonly MetricRequest[],
  run: RunView,
  discards: number,
  isUpperBound = false,
): ObjectiveValue {
  const [, family = "latency", statistic = "mean"] = LATENCY.exec(request.name) ?? [];
  const isLatency = isLatencyMetric(request.name);
  const { view, endUs } = followUp(run, request);

  // `view` may come from a copy of the run that continued past the end, with clients still sending. Filter out the
  // requests that started after the original end. If the run keeps only counters instead of a history, the counters
  // already omit those requests.
  const started = run.counted === undefined ? { toUs: run.untilUs + 1, ...request } : request;
  const tail = { ...started, name: `${family} p99` };
  const coverage = computeCoverage(tail, view)!;
  const { requests, covered, inFlight } = coverage;
  const failed = requests - covered - inFlight;
  const unsent = countUnsent(request, isLatency, run);
  if (requests + unsent === 0) return { value: null, unknown: "no request started in its time span" };
  // Count the requests that succeeded for the client, but whose message a queue or stream later discarded. Sends that a
  // full queue or stream rejected are not included, because they are either retried or already counted as failed
  // requests.
  const discarded = Math.min(covered, discards);
  const notes = [
    ...(unsent === 0 ? [] : [`blocked clients did not send about ${unsent} requests`]),
    ...(discarded === 0
      ? []
      : [`${isUpperBound ? "up to " : ""}${pluralize(discarded, "acknowledged message")} discarded`]),
  ];
  const explain = (...causes: string[]) => {
    const note = [...causes, ...notes].join("; ");
    return note === "" ? {} : { note };
  };
  if (!isLatency) {
    const value = (covered - discarded) / (requests + unsent);
    const completed = { ...coverage, covered: requests - inFlight };
    if (inFlight === 0) return { value, coverage: completed, ...explain() };
    const overdue = countOverdue({ ...viewOf(started, view), whole: { ...view, untilUs: endUs } });
    // Some requests are still in flight even though the simulation was continued past the end of the run. They may just
    // be very slow rather than lost. For the best case, let the system finish all pending work, and count how many of
    // them succeed (`late`).
    const late = overdue + unsent === 0 ? 0 : computeCoverage(tail, drain(view))!.covered - covered;
    const blocked = unsent * (1 - late / inFlight);
    const bestCase = (covered - discarded + Math.max(late, inFlight - overdue)) / (requests + blocked);
    return { value, bestCase, coverage: completed, ...explain() };
  }

  const measured = { value: computeMetric(started, view), coverage };
  const allowsFailures = bounded.some((other) => other.name === AVAILABILITY && hasSameScope(other, request));
  const lost = allowsFailures ? 0 : failed + discarded;
  const censored = inFlight + unsent;
  const unserved = lost + censored;
  if (unserved === 0) return measured;
  const fraction = STATISTICS[statistic]?.fraction;
  if (!exceedsUnserved(statistic, covered, unserved)) {
    if (fraction === undefined) return measured;
    const rank = fraction * (covered + unserved) - 1e-9;
    return { ...measured, value: computeQuantile(tail, Math.max(0, rank / covered), view) };
  }
  const formatCount = (count: number): string => `${count} of ${pluralize(requests, "request")}`;
  const unbounded = {
    ...measured,
    value: Infinity,
    ...explain(
      ...(failed === 0 || (allowsFailures && censored > 0) ? [] : [`${formatCount(failed)} failed`]),
      ...(inFlight === 0 ? [] : [`${formatCount(inFlight)} had not completed at ${formatDuration(endUs)}`]),
    ),
  };
  if (exceedsUnserved(statistic, covered + censored, lost)) return unbounded;
  // For the best case, give the lowest plausible latency (`ageMs`) to each request that is unfinished or that a blocked
  // client never sent:
  // - If requests are in flight, use the time that all of them have already waited.
  // - Otherwise, use half the run's duration. A client counts as blocked only if it has waited at least that long (see
  //   `countUnsent`).
  const ageMs =
    (inFlight > 0 ? endUs - Math.min(run.untilUs, request.toUs ?? Infinity) : run.untilUs / 2) / 1000;
  const bestCase =
    fraction === undefined
      ? (covered * (measured.value ?? 0) + censored * ageMs) / (covered + censored)
      : Math.max(ageMs, measured.value ?? 0);
  return { ...unbounded, bestCase };
}

/**
 * Describes a trend at the end of a run that could change a metric's value in a longer run. Examples are a growing
 * backlog, a filling cache and a retry budget that is running out. Returns undefined in any of these cases:
 *
 * - There is no such trend.
 * - The metric has an explicit end time.
 * - The metric is about recovery from faults.
 * - The value is already infinite.
 */
export function findTransient(
  request: MetricRequest,
  { value }: ObjectiveValue,
  run: RunView,
): string | undefined {
  if (!canChange(request) || value === Infinity) return undefined;
  const { measured, unmeasured } = findBacklog(request, run);
  // Choose the systems to check for calls that never get a response. If there is a growing backlog that does not affect
  // the metric (`unmeasured`), leave out queues and streams. Their deliveries may simply be waiting behind that
  // backlog.
  const suspects = run.cluster.nodes.filter(
    ({ program }) => unmeasured === undefined || program.forwarding?.isAsync !== true,
  );
  return (
    measured ??
    followUp(run, request).trend ??
    spentReserve(run.cluster, 0, new Set(suspects.map(({ spec }) => spec.group ?? ""))) ??
    // A cache that is still filling can improve the clients' metrics, such as latency, by turning misses into hits. If
    // no read has missed so far, there is nothing to improve, so ignore the cache for those metrics.
    (isClientMetric(request.name) && !hasCacheMisses(run) ? undefined : fillingCache(run.cluster))
  );
}

/**
 * Describes a backlog that keeps growing. The description is in one of two fields of the result:
 *
 * - `measured`, if the backlog may affect the requested metric
 * - `unmeasured`, if the backlog has had no effect on that metric
 */
export function findBacklog(
  request: MetricRequest,
  run: RunView,
): { readonly measured?: string; readonly unmeasured?: string } {
  if (!canChange(request)) return {};
  const { backlog, isAffected } = followUp(run, request);
  if (backlog === undefined) return {};
  const isScoped = request.of !== undefined || isClientMetric(request.name);
  return isScoped && isAffected !== true ? { unmeasured: backlog } : { measured: backlog };
}

function canChange({ name, toUs }: MetricRequest): boolean {
  return toUs === undefined && findMetric(name)!.readsRecovery !== true;
}

/**
 * Returns the value of the metric that a parameter search minimizes. This is the result of `objectiveValue`, with these
 * exceptions:
 *
 * - A latency or queue length is infinite if a backlog that may affect it keeps growing, so that an overloaded
 *   configuration ranks last.
 * - Otherwise, the value is null if a longer run could still change it, for example because a cache is still warming
 *   up.
 */
export function costValue(
  request: MetricRequest,
  run: RunView,
): ObjectiveValue & { readonly bounds?: Bounds | undefined } {
  const objective = objectiveValue(request, [], run);
  if (findTransient(request, objective, run) === undefined) {
    // Latency and availability values, which are those with request counts (`coverage`), need no uncertainty range. For
    // them, `objectiveValue` has already simulated the outcomes of the requests that were in flight at the end.
    if (objective.coverage !== undefined || objective.value === Infinity) return objective;
    return whyUnknown(request, run) === undefined
      ? { ...objective, bounds: computeBounds(request, objective.value, run) }
      : { ...objective, value: null };
  }
  const hasNoLimit = isLatencyMetric(request.name) || UNBOUNDED_METRICS.has(request.name);
  const note = hasNoLimit ? findBacklog(request, run).measured : undefined;
  return note === undefined ? { ...objective, value: null } : { ...objective, value: Infinity, note };
}

/**
 * Returns whether the condition of a parameter search tolerates some discarded messages. That is the case if it
 * requires a minimum availability for all clients over the metric's time span. Each discarded message lowers the
 * availability, so that minimum already caps the number of discards.
 */
function allowsDiscards(request: MetricRequest, bounded: readonly MetricRequest[]): boolean {
  return bounded.some(
    ({ name, of, fromUs, toUs }) =>
      name === AVAILABILITY && of === undefined && fromUs === request.fromUs && toUs === request.toUs,
  );
}

/**
 * A discarded or rejected message counts as infinitely late, so it violates any limit on a metric such as
 * `message-age max`. Returns the text that explains this to the user.
 *
 * Returns undefined if there is no such message. Also returns undefined if the search's condition explicitly allows
 * some loss, as `metric(availability) > 0.99` does (see `allowsDiscards`).
 */
function describeDiscards(
  request: MetricRequest,
  bounded: readonly MetricRequest[],
  view: RunView,
): string | undefined {
  const counts = discardsOf(view).flatMap(({ name, discarded, outcomes, rejected, consumerGroups }) => [
    ...(discarded === 0
      ? []
      : [
          `"${name}" ${Object.keys(outcomes).join(" or ")} ${consumerGroups > 1 ? "at least " : ""}${pluralize(discarded, "message")}`,
        ]),
    ...(rejected === 0 ? [] : [`"${name}" rejected ${pluralize(rejected, "send")}`]),
  ]);
  if (allowsDiscards(request, bounded) || counts.length === 0) return undefined;
  const span = request.fromUs === undefined && request.toUs === undefined ? "" : " with the same time span";
  return `counted as over any limit: ${counts.join(" and ")}, and a single loss violates a limit on a maximum. To allow some losses, add "and metric(availability) > 0.99"${span}`;
}

/**
 * Estimates how many requests in the metric's time span had their message discarded by a queue or stream. The result is
 * a range, because:
 *
 * - It may be unknown whether a delivered message was processed.
 * - A message near the start or end of the time span may belong to a request outside it.
 * - Messages that several systems or consumer groups discarded may belong to the same request.
 *
 * If the metric covers only certain clients (`of`), no discards are charged to it and the result is 0, because a
 * discarded message cannot be traced to its client.
 */
function countDiscarded(
  { of, fromUs = 0, toUs = Infinity }: MetricRequest,
  view: RunView,
): { readonly min: number; readonly max: number } {
  if (of !== undefined) return { min: 0, max: 0 };
  const bounds = brokerDiscards(view).map(({ name }) => {
    const countAt = (timeUs: number): MessageCounts => countMessages(name, timeUs, view);
    const [beforeStart, afterStart] = samplesAround(fromUs, view).map(countAt);
    const [beforeEnd, afterEnd] = samplesAround(toUs, view).map(countAt);
    const final = countAt(Infinity);
    // Bound the number of discarded messages that were sent during the metric's time span. A message can be discarded
    // long after it was sent, so the discards counted during the span need two corrections:
    // - Messages pending when the span starts were sent earlier. Subtract them for the lower bound.
    // - Messages pending when the span ends may be discarded later. Add them for the upper bound.
    const pending = ({ unconfirmed, queued }: MessageCounts): number => unconfirmed + queued;
    const min = Math.max(0, beforeEnd!.distinct - afterStart!.distinct - pending(afterStart!));
    const upTo = Math.min(final.total + final.unconfirmed, afterEnd!.total + pending(afterEnd!));
    return { name, min, max: Math.max(min, upTo - beforeStart!.total) };
  });
  const total = { min: 0, max: 0 };
  const usedEntrySystems = new Set<string>();
  for (const { name, min, max } of bounds.sort((a, b) => b.min - a.min)) {
    total.max += max;
    const entrySystems = min === 0 ? [] : entrySystemsReaching(name, view.cluster);
    if (entrySystems.some((entrySystem) => usedEntrySystems.has(entrySystem))) continue;
    total.min += min;
    for (const front of entrySystems) usedEntrySystems.add(front);
  }
  return total;
}

/**
 * Returns the reason why the number of discarded messages that count against a metric is uncertain, or undefined if
 * that number is exact:
 *
 * - `unconfirmed`: It is not known whether a delivered message was processed.
 * - `overlap`: Several discarded messages may come from the same request.
 * - `span`: Some discarded messages may come from requests outside the metric's time span.
 */
export function findUncertainDiscards(
  request: MetricRequest,
  view: RunView,
): "unconfirmed" | "overlap" | "span" | undefined {
  const { name, fromUs, toUs } = request;
  const hasUnconfirmed = brokerDiscards(view).some(({ unconfirmed }) => unconfirmed > 0);
  if (BACKLOG_METRICS.has(name)) return hasUnconfirmed ? "unconfirmed" : undefined;
  if (!isLatencyMetric(name) && ![AVAILABILITY, ERROR_RATE, ERROR_BUDGET].includes(name)) return undefined;
  const { min, max } = countDiscarded(request, view);
  if (min === max) return undefined;
  return hasUnconfirmed ? "unconfirmed" : fromUs === undefined && toUs === undefined ? "overlap" : "span";
}

/** Returns the queues and streams that have, or may have, discarded a message. */
function brokerDiscards(view: RunView): Discards[] {
  return discardsOf(view).filter(
    ({ discarded, unconfirmed, isBroker }) => isBroker && discarded + unconfirmed > 0,
  );
}

interface MessageCounts {
  /**
   * The number of discarded messages. With several consumer groups, `total` is the sum over the groups, and `distinct`
   * is the maximum. For example, if two groups lost 3 and 5 messages, `total` is 8 and `distinct` is 5.
   */
  total: number;
  distinct: number;
  unconfirmed: number;
  /**
   * The number of messages that the queue or stream may still discard. Besides the messages that it holds, this
   * includes those that may still reach it: client requests in flight, and requests that upstream systems have queued
   * or are processing.
   */
  queued: number;
}

/**
 * Returns the two sample times that enclose `timeUs`. They are equal if `timeUs` is itself a sample time. The start and
 * end of the run count as sample times.
 */
function samplesAround(timeUs: number, { untilUs }: RunView): [number, number] {
  if (timeUs >= untilUs) return [Infinity, Infinity];
  const offsetUs = timeUs % stepAt(timeUs);
  return [timeUs - offsetUs, offsetUs === 0 ? timeUs : timeUs - offsetUs + stepAt(timeUs)];
}

/**
 * Returns the message counts of a queue or stream at `timeUs`, which must be a sample time or the end of the run. At a
 * sample time, the counts exclude the events at that instant.
 */
function countMessages(system: string, timeUs: number, { cluster, untilUs }: RunView): MessageCounts {
  const { columns, taken } = cluster.samples;
  const counts = { total: 0, distinct: 0, unconfirmed: 0, queued: 0 };
  const samples = countLeading(taken.length, (at) => valueAt(taken, at)!.timeUs <= timeUs);
  const isEnd = timeUs >= untilUs;
  if (!isEnd && (timeUs === 0 || samples === 0)) return counts;
  const groups = new Set(cluster.nodes.flatMap(({ isReplica, spec }) => (isReplica && spec.group) || []));
  const feeding = new Set<string | undefined>(
    Array.from(isEnd ? [] : groups).filter((group) => canReach(group, system, cluster)),
  );
  // A write-behind cache or an outbox in front of this queue or stream can hold writes that will reach it later. The
  // samples do not show how many. So if there is such a system, treat the number of messages that may still arrive
  // (`queued`) as unlimited.
  const holdsWrites = ({ program, spec }: Node): boolean =>
    !program.forwarding?.isAsync &&
    (program.forwarding?.defersWrites?.(spec.options) ?? program.forwarding?.undelivered !== undefined);
  if (cluster.nodes.some((node) => feeding.has(node.spec.group) && holdsWrites(node)))
    counts.queued = Infinity;
  const producers = cluster.nodes.filter(({ isReplica, spec }) => !isReplica && feeding.has(spec.calls));
  for (const group of new Set(producers.map(({ spec }) => spec.group ?? "")))
    for (const series of requestLog(cluster).get(group)?.values() ?? [])
      counts.queued += inFlightAt(series, [timeUs])[0]!;
  columns.forEach(({ node: id, name }, column) => {
    const node = cluster.nodes[id]!;
    const { outcome, role } = node.program.metrics?.measures?.[name] ?? {};
    const valueOf = (): number =>
      isEnd ? measureAt(node, name, untilUs) : valueAt(taken, samples - 1)!.before[column]!;
    // A queue's backlog excludes messages whose `deliveryDelay` has not elapsed.
    const isWaiting = node.program.forwarding?.isAsync ? name === "queue-length" : role === "backlog";
    if (feeding.has(node.spec.group) && (isWaiting || role === "in-flight")) counts.queued += valueOf();
    if ((node.spec.group ?? node.name) !== system || outcome === "rejected") return;
    if (role === "dropped") counts.total += valueOf();
    if (outcome !== undefined) counts[outcome === "unconfirmed" ? outcome : "distinct"] += valueOf();
  });
  return counts;
}

/**
 * Estimates how many more requests closed-loop clients would have sent in the metric's time span if they had not been
 * blocked (coordinated omission). A client counts as blocked in these cases:
 *
 * - Its request never completes.
 * - For latency metrics only: its request started in the first half of the run and was still in flight at the end.
 */
function countUnsent(request: MetricRequest, isLatency: boolean, run: RunView): number {
  const { of, fromUs = 0, toUs = Infinity } = request;
  const { cluster, untilUs } = run;
  const { groups, groupsAtEnd } = followUp(run, request);
  const inScope = new Set(
    cluster.nodes.filter(({ name }) => of?.includes(name) !== false).map(({ spec }) => spec.group ?? ""),
  );
  let unsent = 0;
  for (const group of groupsAtEnd) {
    if (group.closedLoopClients === 0 || !inScope.has(group.name)) continue;
    const splitUs = isLatency ? untilUs / 2 : 0;
    const blockedSinceUs = [
      ...inFlightStartsOf(group, 0, splitUs),
      ...inFlightStartsOf(
        groups.find(({ name }) => name === group.name)!,
        splitUs,
        untilUs,
      ),
    ];
    const blockedUs = (startUs: number, endUs: number): number =>
      blockedSinceUs.reduce((sum, sinceUs) => sum + Math.max(0, endUs - Math.max(startUs, sinceUs)), 0);
    const activeUs = Math.max(REQUEST_BIN_US, group.closedLoopClients * untilUs - blockedUs(0, untilUs));
    for (const { byStart } of group.operations.values())
      unsent +=
        (sumBins(byStart, 0, untilUs).requests * blockedUs(fromUs, Math.min(toUs, untilUs))) / activeUs;
  }
  return Math.round(unsent);
}

function inFlightStartsOf({ operations }: ClientGroupEvidence, fromUs: number, toUs: number): number[] {
  return Array.from(operations.values()).flatMap(({ byStart }) => inFlightStarts(byStart, fromUs, toUs));
}

function hasSameScope(one: MetricRequest, other: MetricRequest): boolean {
  return one.fromUs === other.fromUs && one.toUs === other.toUs && one.of?.join() === other.of?.join();
}
