import { counted } from "../../base/index.ts";
import { REQUEST_BIN_US, sumBins, type ClientGroupEvidence } from "../../metrics/index.ts";
import { computeCoverage, computeMetric, computeQuantile } from "./compute-metric.ts";
import { followUp } from "./follow-up.ts";
import { discardedMessages, fillingCache, spentReserve } from "./recovery-evidence.ts";
import type { MetricRequest } from "./metric-request.ts";
import type { RunView } from "./metric.ts";
import { errorBudgetAt } from "./objective-metrics.ts";
import { exceedsUnserved, inFlightStarts } from "./overdue.ts";
import { findMetric } from "./registry.ts";
import { STATISTICS } from "./summary-statistics.ts";

const LATENCY = /^((?:\w+ )?latency) (.+)$/;
const AVAILABILITY = "answered";

interface ObjectiveValue {
  /** In the metric's unit. */
  readonly value: number | null;
  /** Why the value is worse than the completed requests suggest. */
  readonly note?: string;
  /** Text to show instead of `value` when that is a placeholder for a missed objective, not a measurement. */
  readonly text?: string;
  /** Why the run does not decide the value, which is then null. */
  readonly unknown?: string;
  /** True if the value is the limit that a transient leads to. */
  readonly isLimit?: true;
}

/** The latencies of asynchronous work. They are maxima, so one discarded message misses any limit. */
const BACKLOG_METRICS: ReadonlySet<string> = new Set(["oldest message", "message age max"]);
const ERROR_BUDGET = "error-budget";
/** The metrics other than latencies that have no limit while a backlog grows. */
const UNBOUNDED_METRICS: ReadonlySet<string> = new Set([
  ...BACKLOG_METRICS,
  ERROR_BUDGET,
  "longest queue",
  "lag max",
  "inside mean",
]);

/**
 * Returns the value of a metric in the condition or cost of a search. A latency statistic or an availability normally leaves some requests
 * out, so a configuration could improve it by serving fewer. Here, the requests in flight at the end count with their eventual outcome
 * (see `followUp`). Those that fail or never complete are infinitely slow, as in a latency SLO. A backlog that keeps growing gives
 * an infinite latency and an availability of 0, which are the limits for any deadline.
 *
 * @param bounded - Metrics with a lower bound that must hold together with this part of the condition. If the availability of the same
 *   requests is among them, it states how many may fail, and failed requests are left out of the latency. The availability
 *   of all clients does the same for discarded messages and the age of messages.
 */
export function objectiveValue(
  request: MetricRequest,
  bounded: readonly MetricRequest[],
  run: RunView,
): ObjectiveValue {
  const [, family = "latency", statistic] = LATENCY.exec(request.name) ?? [];
  const isLatency = statistic !== undefined;
  const missed = BACKLOG_METRICS.has(request.name) ? describeDiscards(request, bounded, run) : undefined;
  if (missed !== undefined) return { value: Infinity, text: missed };
  const isUnbounded = isLatency || UNBOUNDED_METRICS.has(request.name);
  if (!isUnbounded && request.name !== AVAILABILITY) return { value: computeMetric(request, run) };
  const { view, growth, otherGrowth } = followUp(run, request);
  if (growth !== undefined) return { value: isUnbounded ? Infinity : 0, note: growth, isLimit: true };
  if (otherGrowth !== undefined)
    return {
      value: null,
      unknown: `${otherGrowth}, which may affect this metric later. To ignore that, end its time span before the run ends`,
    };
  if (request.name === ERROR_BUDGET) {
    const availability = objectiveValue({ ...request, name: AVAILABILITY }, bounded, run);
    return {
      ...availability,
      value: availability.value === null ? null : errorBudgetAt(availability.value, run),
    };
  }
  if (isUnbounded && !isLatency) return { value: computeMetric(request, run) };

  // A history continues past the end of the run, whereas the tallies of a follow-up leave later requests out by themselves.
  const started = run.counted === undefined ? { toUs: run.untilUs + 1, ...request } : request;
  const tail = { ...started, name: `${family} p99` };
  const { requests, covered, inFlight } = computeCoverage(tail, view)!;
  const failed = requests - covered - inFlight;
  const unsent = countUnsent(request, isLatency, run);
  if (requests + unsent === 0) return { value: null, unknown: "no request started in its time span" };
  // Refused messages are among the failed requests. The others were acknowledged, and never served.
  const discarded = Math.min(covered, Math.max(0, countDiscarded(request, run) - failed));
  const notes = [
    ...(unsent === 0 ? [] : [`blocked clients did not send about ${unsent} requests`]),
    ...(discarded === 0 ? [] : [`about ${discarded} acknowledged messages were discarded`]),
  ];
  const note = notes.length === 0 ? {} : { note: notes.join("; ") };
  if (!isLatency) return { value: (covered - discarded) / (requests + unsent), ...note };

  const value =
    findMetric(request.name)!.isSampled === true ? computeMetric(request, run) : computeMetric(started, view);
  const allowsFailures = bounded.some((other) => other.name === AVAILABILITY && hasSameScope(other, request));
  const unserved = inFlight + unsent + (allowsFailures ? 0 : failed + discarded);
  if (unserved === 0) return { value };
  if (exceedsUnserved(statistic, covered, unserved)) return { value: Infinity, ...note };
  const fraction = STATISTICS[statistic]?.fraction;
  if (fraction === undefined) return { value };
  const rank = fraction * (covered + unserved) - 1e-9;
  return { value: computeQuantile(tail, Math.max(0, rank / covered), view) };
}

/**
 * Describes a transient at the end of a run that can still change a metric's objective value: a growing backlog, a draining reserve
 * or a filling cache. Undefined if there is none, or if the metric has an explicit end, is a recovery metric or is already at its limit.
 */
export function findTransient(
  request: MetricRequest,
  { value, isLimit }: ObjectiveValue,
  run: RunView,
): string | undefined {
  if (request.toUs !== undefined || findMetric(request.name)!.readsRecovery === true) return undefined;
  if (value === Infinity || isLimit === true) return undefined;
  const { growth, otherGrowth } = followUp(run, request);
  return growth ?? otherGrowth ?? spentReserve(run.cluster) ?? fillingCache(run.cluster);
}

/** Returns the objective value of a metric that is the cost of a search; null if a transient can still change it. */
export function costValue(request: MetricRequest, run: RunView): number | null {
  const objective = objectiveValue(request, [], run);
  return findTransient(request, objective, run) === undefined ? objective.value : null;
}

/** Explains why discarded messages miss a limit on the age of messages; undefined if there are none or the condition allows some. */
function describeDiscards(
  request: MetricRequest,
  bounded: readonly MetricRequest[],
  { cluster }: RunView,
): string | undefined {
  // Only the availability of all clients counts discarded messages.
  const allowsDiscards = bounded.some(
    ({ name, of, fromUs, toUs }) =>
      name === AVAILABILITY && of === undefined && fromUs === request.fromUs && toUs === request.toUs,
  );
  const counts = Array.from(
    discardedMessages(cluster),
    ([name, count]) => `"${name}" discarded ${counted(count, "message")}`,
  );
  if (allowsDiscards || counts.length === 0) return undefined;
  const span = request.fromUs === undefined && request.toUs === undefined ? "" : " with the same time span";
  return `counted as over any limit: ${counts.join(" and ")}, and each one is a miss for a maximum. To allow some, add "and metric(answered) > 0.99"${span}`;
}

/** Estimates the messages that queues and streams discarded in the metric's time span. They are not attributed to client groups. */
function countDiscarded(
  { of, fromUs = 0, toUs = Infinity }: MetricRequest,
  { cluster, untilUs }: RunView,
): number {
  if (of !== undefined) return 0;
  const total = Array.from(discardedMessages(cluster).values()).reduce((sum, count) => sum + count, 0);
  return Math.round((total * (Math.min(toUs, untilUs) - fromUs)) / untilUs);
}

/**
 * Estimates the requests that blocked closed-loop clients would have sent in the metric's time span (coordinated omission). A client is
 * blocked if its request never completes or, for a latency, if it has been waiting for more than half of the run at the end.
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
