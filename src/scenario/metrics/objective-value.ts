import { pluralize, countLeading, formatDuration, groupDigits, sum, valueAt } from "../../base/index.ts";
import { stepAt, type Node } from "../../runtime/index.ts";
import {
  estimateOmission,
  inFlightAt,
  type ClientGroupEvidence,
  type Coverage,
  inFlightStarts,
} from "../../metrics/index.ts";
import { canReach, entrySystemsReaching } from "../topology/reachability.ts";
import {
  computeBounds,
  computeCoverage,
  computeMetric,
  computeQuantile,
  viewOf,
  whyMissing,
  whyUnknown,
} from "./compute-metric.ts";
import { findCostDrift, isFixedCost } from "./cost-metrics.ts";
import { drain, followUp } from "./recovery/follow-up.ts";
import {
  discardsOf,
  fillingCache,
  spentReserve,
  unfinishedChange,
  type Discards,
} from "./recovery/recovery-evidence.ts";
import { latencyBreakdownMetrics, outcomesOfRun } from "./operation-metrics.ts";
import { NO_HISTORY } from "../evaluate/checks.ts";
import { requiresHistory, type MetricRequest } from "./metric-request.ts";
import { partOf, type Bounds, type RunView } from "./metric.ts";
import { errorBudgetAt, groupsOf } from "./slo-metrics.ts";
import { countOverdue, countStalled, exceedsUnserved } from "./overdue.ts";
import { findMetric } from "./registry.ts";
import { requestLog } from "./request-log.ts";
import { gaugeOf, programMetrics } from "./metric-names.ts";
import { hasCacheMisses, measureAt } from "./sampled-metrics.ts";
import { describeStrandedUpdate } from "./stores/discarded-writes.ts";
import { STATISTICS } from "./summary-statistics.ts";

const LATENCY = /^((?:read-|write-|cas-)?latency) (.+)$/;
const USAGE_COSTS = ["request-cost", "traffic-cost"];
/** The parts of the mean latency, such as `queue-time`. */
const LATENCY_PARTS: ReadonlySet<string> = new Set(latencyBreakdownMetrics.map(({ name }) => name));
const AVAILABILITY = "availability";
const ERROR_RATE = "error-rate";
const GOODPUT = "goodput";
const COST_PER_SUCCESS = "cost-per-million-requests";
/** Matches the other metrics that select client requests by their start, and depend on how they end. */
const OUTCOME_METRIC = /^(?:(?:operations|reads|writes|cas)-(?:ok|fail|info)|degraded-rate)$/;

interface ObjectiveValue {
  /** The metric's value, in the metric's unit. */
  readonly value: number | null;
  /**
   * The metric's value under optimistic assumptions, whereas `value` uses pessimistic ones:
   *
   * - Unfinished requests: `bestCase` assumes the best outcome that is still possible, and `value` assumes that they
   *   never complete.
   * - Discarded messages: one request can produce several messages, so the number of affected requests can be
   *   uncertain. `bestCase` uses the lowest possible number, and `value` the highest.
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
   * An explanation to show instead of `value` when `value` is a penalty of Infinity and not a measurement. For example,
   * a discarded message makes the maximum message age infinite, so that it fails any limit.
   */
  readonly text?: string;
  /** The reason why the metric cannot be computed from the run. If set, `value` is null. */
  readonly unknown?: string;
}

const ERROR_BUDGET = "error-budget";
/**
 * Matches the metrics, other than latencies, that are measured at the clients. `findBacklog` treats these metrics
 * specially, because a backlog can grow without changing them. For example, a queue acknowledges messages immediately,
 * however long it is.
 */
const CLIENT_METRIC =
  /^(availability|error-rate|error-budget|goodput|throughput|request-rate|offered-load|operations(-.+)?)$/;

/**
 * Returns whether a metric measures the latency of asynchronous work as a maximum message age. A discarded message
 * counts as infinitely late, so a single discard exceeds any limit.
 */
function isAgeMetric(name: string): boolean {
  return gaugeOf(name)?.isAge === true;
}

/** Returns whether a metric other than a latency is unbounded while a backlog grows. */
function isUnboundedMetric(name: string): boolean {
  return isAgeMetric(name) || name === "queue-length max" || programMetrics().get(name)?.isBacklog === true;
}

function isLatencyMetric(name: string): boolean {
  return LATENCY.test(name) || LATENCY_PARTS.has(name);
}

function isClientMetric(name: string): boolean {
  return isLatencyMetric(name) || CLIENT_METRIC.test(name);
}

/**
 * Returns a metric's value for a parameter search. The value includes penalties, so that a configuration cannot look
 * better by serving fewer requests:
 *
 * - A request in flight at the end of the run counts with its eventual outcome (see `followUp`).
 * - A request that fails or never completes counts as infinitely slow, as in a latency SLO.
 * - A discarded message counts as infinitely old in `queue-age max` and `message-age max`.
 *
 * The penalties for failed requests and discarded messages are waived if the search already limits them with a minimum
 * availability. For a latency, that minimum must cover the same clients. For a message age, it must cover all clients.
 *
 * Trends at the end of the run, such as a growing backlog, do not affect the value (see `findTransient`).
 *
 * @param bounded - The metrics for which the search's condition sets a minimum, as in `availability > 0.99`.
 */
export function objectiveValue(
  request: MetricRequest,
  bounded: readonly MetricRequest[],
  run: RunView,
): ObjectiveValue {
  const missed = isAgeMetric(request.name) ? describeDiscards(request, bounded, run) : undefined;
  if (missed !== undefined) return { value: Infinity, text: missed };
  if (isAgeMetric(request.name) && !allowsDiscards(request, bounded) && brokerDiscards(run).length > 0)
    return {
      value: Infinity,
      text: "over any limit if an unconfirmed delivery was lost",
      bestCase: computeMetric(request, run),
    };
  if (request.name === ERROR_BUDGET) return worstErrorBudget(bounded, run);
  if (request.name === ERROR_RATE) return errorRate(request, bounded, run);
  if (request.name === GOODPUT || request.name === COST_PER_SUCCESS) return withoutDiscards(request, run);
  if (OUTCOME_METRIC.test(request.name))
    return { value: computeMetric(startedInRun(request, run), followUp(run, request).view) };
  if (!isLatencyMetric(request.name) && request.name !== AVAILABILITY)
    return { value: computeMetric(request, run) };
  const { min, max } = countDiscarded(request, run);
  const worst = valueOfRequests(request, bounded, run, max, min < max);
  if (min === max) return worst;
  const best = valueOfRequests(request, bounded, run, min);
  return { ...worst, bestCase: best.bestCase ?? best.value };
}

/** Returns a metric of the successful requests, of which those whose message was discarded do not count. */
function withoutDiscards(request: MetricRequest, run: RunView): ObjectiveValue {
  const value = computeMetric(request, run);
  const { name, fromUs = 0, toUs = run.untilUs } = request;
  const { min, max } = countDiscarded(request, run);
  if (!value || max === 0) return { value };
  const successes =
    ((computeMetric({ ...request, name: GOODPUT }, run) ?? 0) * (Math.min(toUs, run.untilUs) - fromUs)) / 1e6;
  const [worst, best] = [max, min].map((count) => {
    const kept = Math.max(0, 1 - count / successes);
    return name === GOODPUT ? value * kept : value / kept;
  }) as [number, number];
  const note = `${min < max ? "up to " : ""}${pluralize(max, "acknowledged message")} discarded`;
  return { value: worst, note, ...(min < max && { bestCase: best }) };
}

/**
 * Returns the error rate for a parameter search. It is computed as 1 minus the availability from `objectiveValue`, so
 * that it includes the same penalties for unfinished requests and discarded messages.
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
    // A request counts as failed if a queue or stream discarded its message, but it is not known which client group
    // sent each such message. So compute the availability of `group` twice: the worst case charges it with all
    // discarded messages, and the best case with none.
    const [worst, best] = [discards, 0].map((count) =>
      groups.length === 1 ? all : valueOfRequests(request, bounded, run, count),
    );
    return {
      worst: errorBudgetAt(worst!.value ?? 1, group, run),
      best: errorBudgetAt(best!.bestCase ?? best!.value ?? 1, group, run),
    };
  });
  // Some client group must have sent the discarded messages, so the best cases above cannot all hold together. At
  // least one group is at or below the availability of all clients combined (`overall`). The best case is therefore no
  // better than the smallest budget consumption that any group would have at that availability.
  const overall = all.bestCase ?? all.value;
  const atLeast = Math.min(...groups.map((group) => errorBudgetAt(overall, group, run)));
  const value = Math.max(...budgets.map(({ worst }) => worst));
  const bestCase = Math.min(value, Math.max(atLeast, ...budgets.map(({ best }) => best)));
  return { ...all, value, ...((bestCase < value || all.bestCase !== undefined) && { bestCase }) };
}

/**
 * Restricts a metric to the requests that started in a run. Clients keep sending while `followUp` simulates past its
 * end. A run without a history needs no filter, because its counters do not include those requests.
 */
function startedInRun(request: MetricRequest, run: RunView): MetricRequest {
  return run.counted === undefined ? { toUs: run.untilUs + 1, ...request } : request;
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
  const started = startedInRun(request, run);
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
    // Compute the highest possible availability (`bestCase`). Some requests are still in flight even after simulating
    // past the end of the run, but they may be very slow rather than lost. Let the system finish all pending work, and
    // count how many of them succeed (`late`).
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
  const formatCount = (count: number): string => `${groupDigits(count)} of ${pluralize(requests, "request")}`;
  const unbounded = {
    ...measured,
    value: Infinity,
    ...explain(
      ...(failed === 0 || (allowsFailures && censored > 0) ? [] : [`${formatCount(failed)} failed`]),
      ...(inFlight === 0 ? [] : [`${formatCount(inFlight)} had not completed at ${formatDuration(endUs)}`]),
    ),
  };
  if (exceedsUnserved(statistic, covered + censored, lost)) return unbounded;
  // Compute the lowest plausible value of the latency statistic (`bestCase`). Each unfinished or unsent request is
  // assumed to take `ageMs`:
  // - If requests are in flight, `ageMs` is the time from the end of the metric's time span to the end of the
  //   simulation. Each of them has already waited at least that long.
  // - Otherwise, `ageMs` is half the run's duration, the minimum wait for a client to count as blocked (see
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
  if (findMetric(request.name)!.needsPrices) {
    const scaling = findScaling(request, run);
    if (scaling !== undefined) return scaling;
    if (findMetric(request.name)!.scope !== undefined && isFixedCost(viewOf(request, run))) return undefined;
  }
  const { measured, unmeasured } = findBacklog(request, run);
  // `spentReserve` below looks for resources that are running out, such as slots held by unanswered calls. Select the
  // systems that it examines. Leave out queues and streams if a backlog is growing harmlessly (`unmeasured`), because
  // their unanswered deliveries may just be waiting in that backlog.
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

/** Describes the scaling that makes a run's cost a poor estimate of a month's. */
function findScaling(request: MetricRequest, run: RunView): string | undefined {
  if (!findMetric(request.name)!.needsPrices || !canChange(request)) return undefined;
  return findCostDrift(viewOf(request, run)) ?? unfinishedChange(run.cluster);
}

/**
 * Looks for a backlog that keeps growing, and decides whether it matters for the metric in `request`.
 *
 * @returns `{ measured: description }` if the backlog may affect the metric, `{ unmeasured: description }` if it does
 *   not so far, or `{}` if no such backlog is found.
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
    // Other metrics get a range below, to allow for the requests that were in flight at the end. Latency and
    // availability (the values with `coverage`) need no range, because `objectiveValue` has already simulated how those
    // requests end.
    if (objective.coverage !== undefined || objective.value === Infinity) return objective;
    return whyUnknown(request, run) === undefined
      ? { ...objective, bounds: computeBounds(request, objective.value, run) }
      : { ...objective, value: null };
  }
  const note = findUnboundedGrowth(request, run);
  return note === undefined ? { ...objective, value: null } : { ...objective, value: Infinity, note };
}

/** Describes the growing backlog that makes a latency or queue length grow without limit, if there is one. */
function findUnboundedGrowth(request: MetricRequest, run: RunView): string | undefined {
  const hasNoLimit = isLatencyMetric(request.name) || isUnboundedMetric(request.name);
  return hasNoLimit ? findBacklog(request, run).measured : undefined;
}

/** A metric by which designs are compared. For `bounded`, see `objectiveValue`. */
export interface Objective {
  readonly request: MetricRequest;
  readonly bounded: readonly MetricRequest[];
}

/** The value of an objective in one run, in the metric's unit. */
export interface Measurement {
  /** Null if the run gives no value. It can be Infinity. */
  readonly value: number | null;
  /** The range of a value that the run does not determine exactly. */
  readonly bounds?: readonly [low: number, high: number];
  /** Why the value is missing or infinite, or the penalties that it includes. */
  readonly note?: string;
  /** A trend at the end of the run, because of which a longer run could give another value. */
  readonly transient?: string;
  /** The number of requests that a statistic, a fraction or a count of events is computed from. */
  readonly requests?: number;
}

/** The value that a metric could have with the requests that it omits, and a description of those. */
interface Omission {
  readonly bound: number;
  readonly note: string;
}

/** Like `costValue`, but keeps a value that a longer run could change, and gives the reason for a missing one. */
export function measureObjective({ request, bounded }: Objective, run: RunView): Measurement {
  if (run.counted !== undefined && requiresHistory(request)) return { value: null, note: NO_HISTORY };
  const objective = objectiveValue(request, bounded, run);
  const { value, bestCase, coverage, text } = objective;
  // Without this penalty, a design that serves nothing could not be compared with any other.
  const isPerSuccess = LATENCY.test(request.name) || request.name === COST_PER_SUCCESS;
  if (value === null && isPerSuccess) {
    const served = coverage ?? computeCoverage(request, run);
    const hasOnlyFailures = served
      ? served.covered === 0 && served.requests > served.inFlight
      : outcomesOfRun(run).failed > 0;
    if (hasOnlyFailures) return { value: Infinity, note: "no request succeeded" };
  }
  const isOpen = coverage === undefined || value === null;
  const unknown = objective.unknown ?? (isOpen ? whyUnknown(request, run) : undefined);
  if (unknown !== undefined) return { value: null, note: unknown };
  const scaling = findScaling(request, run);
  if (scaling !== undefined)
    return {
      value: null,
      note: `${scaling}. Use a longer run, and select its typical part with from and to`,
    };
  const requests = coverage?.covered ?? sampleSizeOf(request, run);
  const transient = findTransient(request, objective, run);
  const growth =
    request.name === "discarded-writes" && value === 0
      ? describeStrandedUpdate(viewOf(request, run))
      : transient && findUnboundedGrowth(request, run);
  // The backlog may be harmless, such as the abandoned requests at a paused replica, so it gives only a bound.
  if (growth && value !== null)
    return {
      value,
      bounds: [value, Infinity],
      note: growth,
      ...(requests !== undefined && { requests }),
    };
  const range = isOpen && value !== Infinity ? computeBounds(request, value, run) : undefined;
  const ends = range ? [range.low, range.high] : [value ?? 0, bestCase ?? value ?? 0];
  const omission =
    value === null
      ? undefined
      : coverage === undefined
        ? (findUncountedCalls({ request, bounded }, requests ?? 0, run) ?? findLateWork(request, value, run))
        : findOmission({ request, bounded }, value, coverage, run);
  if (omission !== undefined) ends.push(omission.bound);
  if (value !== null && coverage !== undefined)
    ends.push(withoutUnsent(request, bestCase ?? value, coverage, run));
  const note =
    text ?? objective.note ?? omission?.note ?? (value === null ? whyMissing(request, run) : undefined);
  return {
    value,
    ...(new Set(ends).size > 1 && { bounds: [Math.min(...ends), Math.max(...ends)] }),
    ...(note !== undefined && { note }),
    ...(transient !== undefined && { transient }),
    ...(requests !== undefined && { requests }),
  };
}

/** A rate is reported as exact if the requests that complete after its time span change it by at most this fraction. */
const MAX_LATE_WORK = 0.01;

/**
 * Returns the value of a rate or a cost if the requests in flight at the end counted too. A run starts empty, so no
 * earlier requests make up for them. Returns undefined if they are too few to matter, or belong to a growing backlog.
 */
function findLateWork(request: MetricRequest, value: number, run: RunView): Omission | undefined {
  const { name, fromUs = 0, toUs } = request;
  const isRate = name === GOODPUT || name === "throughput";
  const parts = name === "cost" ? USAGE_COSTS : USAGE_COSTS.filter((part) => part === name);
  const isCost = name === COST_PER_SUCCESS || (parts.length > 0 && toUs === undefined);
  if (fromUs > 0 || !(isRate || isCost)) return undefined;
  const billed = sum(parts.map((part) => computeMetric({ ...request, name: part }, run) ?? 0));
  if (parts.length > 0 && billed === 0) return undefined;
  const scope = { ...(parts.length === 0 && request), name: GOODPUT };
  const { view, backlog } = followUp(run, scope);
  const successes = (computeMetric(scope, run)! * Math.min(toUs ?? Infinity, run.untilUs)) / 1e6;
  const { covered } = computeCoverage({ ...startedInRun(scope, run), name: "latency p99" }, view)!;
  const late = Math.round(covered - successes);
  const added = (late / successes) * (parts.length > 0 ? billed : value);
  if (backlog !== undefined || successes === 0 || added <= MAX_LATE_WORK * value) return undefined;
  return {
    bound: name === COST_PER_SUCCESS ? (value * successes) / covered : value + added,
    note: `${pluralize(late, "request")} completed too late to count. Give the metric a \`from\` that exceeds the latency`,
  };
}

/** Returns an availability or an error rate without the penalty for the requests that blocked clients did not send. */
function withoutUnsent(request: MetricRequest, value: number, { requests }: Coverage, run: RunView): number {
  if (request.name !== AVAILABILITY && request.name !== ERROR_RATE) return value;
  const unsent = countUnsent(request, false, run);
  if (unsent === 0 || requests === 0) return value;
  const available = Math.min(
    1,
    ((request.name === AVAILABILITY ? value : 1 - value) * (requests + unsent)) / requests,
  );
  return request.name === AVAILABILITY ? available : 1 - available;
}

/** For each kind of metric without a `coverage`, the metrics whose sum is the size of its sample. */
const SAMPLE_SIZES: readonly (readonly [RegExp, readonly string[], { fromUs: 0 }?])[] = [
  [/^server-(latency |error|degraded)/, ["server-requests"]],
  [/^call-(latency |error|degraded)/, ["calls"]],
  [/^(stale-reads|fresh-reads|staleness|resurrected-keys)/, ["reads-ok"]],
  [/^degraded-rate$/, ["operations-ok"]],
  [/^(requests-|unrouted-|acquire-|update-conflicts|connect-failures|late-responses)/, ["requests"]],
  // Queued work can come from requests before the metric's time span.
  [
    /^(queue-\w+ max|messages?-|dead-letters|consumer-lag|updates-|compensations)/,
    ["requests"],
    { fromUs: 0 },
  ],
  ...["operations", "reads", "writes", "cas"].map(
    (name) => [RegExp(`^${name}-(fail|info)`), [name]] as const,
  ),
  [/^hit-ratio$/, ["cache-hits", "cache-misses"]],
];

function sampleSizeOf(request: MetricRequest, run: RunView): number | undefined {
  if (/^(discarded-writes|lost-updates|lost-increments)$/.test(request.name)) {
    const [all, reads] = ["operations-ok", "reads-ok"].map((name) =>
      computeMetric({ ...request, name }, run),
    );
    return all! - reads!;
  }
  const [, names = [], span] = SAMPLE_SIZES.find(([pattern]) => pattern.test(request.name)) ?? [];
  const counts = names.flatMap((name) => computeMetric({ ...request, ...span, name }, run) ?? []);
  return counts.length === 0 ? undefined : sum(counts);
}

/**
 * Returns the worst case of a metric of calls or of requests at servers. These count only the requests that have ended,
 * and a latency only the successful ones. Returns undefined if the others are too few to matter.
 *
 * @param ended - The number of requests that have ended.
 */
function findUncountedCalls(
  { request, bounded }: Objective,
  ended: number,
  run: RunView,
): Omission | undefined {
  const [, side, statistic] = /^(server|call)-(?:latency (.+)|error-rate)$/.exec(request.name) ?? [];
  if (side === undefined) return undefined;
  const errors = computeMetric({ ...request, name: `${side}-errors` }, run) ?? 0;
  const { fromUs = 0, toUs = Infinity } = request;
  const stalled = countStalled(partOf(run, { fromUs, toUs }));
  const waiting = `it omits about ${pluralize(stalled, "client request")} that had not completed`;
  if (statistic === undefined)
    return stalled === 0 ? undefined : { bound: (errors + stalled) / (ended + stalled), note: waiting };
  const failed = bounded.some(({ name }) => name === AVAILABILITY) ? 0 : errors;
  if (!exceedsUnserved(statistic, ended - errors, failed + stalled)) return undefined;
  const failing = `it omits ${pluralize(failed, "failed request")}. To allow failures, require a minimum availability`;
  return { bound: Infinity, note: stalled > failed ? waiting : failing };
}

/**
 * Returns the value that a latency or availability would have if closed-loop clients had kept sending while they
 * waited for failed or stalled requests, and those further requests had done as badly.
 * Returns undefined if that makes no difference. For clients that wait without end, see `countUnsent`.
 */
function findOmission(
  { request, bounded }: Objective,
  value: number,
  { requests, covered }: Coverage,
  run: RunView,
): Omission | undefined {
  const { name, of, fromUs = 0 } = request;
  const toUs = Math.min(request.toUs ?? Infinity, run.untilUs);
  const isLatency = isLatencyMetric(name);
  if (!isLatency && name !== AVAILABILITY && name !== ERROR_RATE) return undefined;
  const countsFailures =
    !isLatency || !bounded.some((other) => other.name === AVAILABILITY && hasSameScope(other, request));
  const inScope = new Set(
    run.cluster.nodes.filter((node) => of?.includes(node.name) !== false).map(({ spec }) => spec.group ?? ""),
  );
  const omissions = followUp(run, request).groups.flatMap(
    (group) => (inScope.has(group.name) && estimateOmission(group, fromUs, toUs)) || [],
  );
  // The metric can cover only some of a group's requests, such as those for one endpoint.
  const countOf = (key: "whileFailing" | "whileStalled"): number =>
    Math.round(sum(omissions.map((one) => (one.sent > requests ? requests / one.sent : 1) * one[key])));
  const failing = countsFailures ? countOf("whileFailing") : 0;
  const omitted = failing + (isLatency ? countOf("whileStalled") : 0);
  if (omitted === 0) return undefined;
  const note = `closed-loop clients did not send about ${pluralize(omitted, "request")} while they waited. Give them a \`rate\``;
  if (isLatency) {
    const exceeds = (count: number): boolean =>
      exceedsUnserved(LATENCY.exec(name)?.[2] ?? "mean", covered, count);
    const longestMs = Math.max(...omissions.map(({ longestUs }) => longestUs)) / 1000;
    const bound = exceeds(failing) ? Infinity : longestMs;
    // The omitted requests can only make the latency worse.
    return exceeds(omitted) && bound > value ? { bound, note } : undefined;
  }
  const counted = requests + countUnsent(request, false, run);
  const sent = counted / (counted + omitted);
  return { bound: name === AVAILABILITY ? value * sent : 1 - (1 - value) * sent, note };
}

/**
 * Returns whether the condition of a parameter search tolerates some discarded messages, as
 * `metric(availability) > 0.99` does. Each discarded message lowers availability, so such a minimum already caps their
 * number. The minimum must apply to all clients and to the same time span as `request`.
 */
function allowsDiscards(request: MetricRequest, bounded: readonly MetricRequest[]): boolean {
  return bounded.some(
    ({ name, of, endpoint, fromUs, toUs }) =>
      name === AVAILABILITY &&
      (of ?? endpoint) === undefined &&
      fromUs === request.fromUs &&
      toUs === request.toUs,
  );
}

/**
 * Returns text for the user that explains why a metric such as `message-age max` is infinite: a message was discarded
 * or rejected, and so counts as infinitely late.
 *
 * Returns undefined if no message was discarded or rejected, or if the parameter search allows some loss (see
 * `allowsDiscards`).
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
 * - A message from a time span with an end can still be pending when the run ends, and be discarded later.
 *
 * If the metric covers only certain clients or one endpoint, no discards are charged to it and the result is 0, because a
 * discarded message cannot be traced to its client.
 */
function countDiscarded(
  { of, endpoint, fromUs = 0, toUs = Infinity }: MetricRequest,
  view: RunView,
): { readonly min: number; readonly max: number } {
  if ((of ?? endpoint) !== undefined) return { min: 0, max: 0 };
  // Without an end time, a pending backlog is reported as a trend instead.
  const mayBePending = toUs < Infinity && discardsOf(view).some(({ isBroker }) => isBroker);
  const drained = mayBePending ? drain(view) : view;
  const bounds = brokerDiscards(drained).map(({ name }) => {
    const countAt = (timeUs: number): MessageCounts => countMessages(name, timeUs, view);
    const [beforeStart, afterStart] = samplesAround(fromUs, view).map(countAt);
    const [beforeEnd, afterEnd] = samplesAround(toUs, view).map(countAt);
    const final = countAt(Infinity);
    // Compute a lower and an upper bound for the number of messages that were sent during the metric's time span and
    // discarded at any time. Start from the discards that occurred during the span, and correct for the delay between
    // sending and discarding:
    // - Messages pending when the span starts were sent earlier. Subtract them for the lower bound.
    // - Messages pending when the span ends may be discarded later. Add them for the upper bound.
    const pending = ({ unconfirmed, queued }: MessageCounts): number => unconfirmed + queued;
    const min = Math.max(0, beforeEnd!.distinct - afterStart!.distinct - pending(afterStart!));
    const later = countMessages(name, Infinity, drained).total - final.total;
    const open = pending(afterEnd!) + (samplesAround(toUs, view)[1] >= view.untilUs ? later : 0);
    const upTo = Math.min(final.total + final.unconfirmed + later, afterEnd!.total + open);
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
 * A parameter search penalizes a metric for each request whose message a queue or stream discarded. Returns why the
 * number of such requests is uncertain, or undefined if it is exact:
 *
 * - `unconfirmed`: A delivery got no response, so its message may or may not have been processed.
 * - `overlap`: Several systems or consumer groups discarded messages, which may or may not come from the same requests.
 * - `span`: The discarded messages may come from requests outside the metric's time span.
 */
export function findUncertainDiscards(
  request: MetricRequest,
  view: RunView,
): "unconfirmed" | "overlap" | "span" | undefined {
  const { name, fromUs, toUs } = request;
  const hasUnconfirmed = brokerDiscards(view).some(({ unconfirmed }) => unconfirmed > 0);
  if (isAgeMetric(name)) return hasUnconfirmed ? "unconfirmed" : undefined;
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
   * Two counts of discarded messages, which differ only with several consumer groups. If two groups lost 3 and 5
   * messages, `total` is the sum, 8. The groups may have lost the same messages, so only 5 are certain to be different,
   * and `distinct` is 5.
   */
  total: number;
  distinct: number;
  unconfirmed: number;
  /**
   * The number of messages whose outcome is still open, so that they could be discarded later in the run. This
   * includes:
   * - Messages in the queue or stream.
   * - Client requests in flight toward it.
   * - Requests that upstream systems have queued or are processing.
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
  // `counts.queued` is an upper bound on the writes that have yet to reach this queue or stream. The samples do not
  // record how many writes a write-behind cache or an outbox is holding, so with one upstream there is no finite bound.
  const holdsWrites = ({ program, spec }: Node): boolean =>
    !program.forwarding?.isAsync &&
    (program.forwarding?.defersWrites?.(spec.options) ?? program.forwarding?.undelivered !== undefined);
  if (cluster.nodes.some((node) => feeding.has(node.spec.group) && holdsWrites(node)))
    counts.queued = Infinity;
  const producers = cluster.nodes.filter(({ isReplica, spec }) => !isReplica && feeding.has(spec.calls));
  for (const group of new Set(producers.map(({ spec }) => spec.group ?? "")))
    for (const series of requestLog(cluster).get(group)?.values() ?? [])
      counts.queued += inFlightAt(series, [timeUs])[0]!;
  columns.forEach(({ node: id, name, fleet }, column) => {
    if (isEnd && fleet !== undefined) return;
    const node = cluster.nodes[id]!;
    const { outcome, role } = node.program.metrics?.measures?.[name] ?? {};
    const valueOf = (): number =>
      isEnd ? measureAt(node, name, untilUs) : valueAt(taken, samples - 1)!.before[column]!;
    // Select the gauge that counts all waiting messages. For a queue or stream, use `queue-length` instead of the gauge
    // with the role `backlog`, which excludes messages whose `deliveryDelay` has not elapsed.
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
 * - Its request is still in flight even after `followUp` has simulated past the end of the run.
 * - For latency metrics only: its request was in flight for the entire second half of the run, even if it completed
 *   after the end.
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
    const followed = groups.find(({ name }) => name === group.name)!;
    const splitUs = isLatency ? untilUs / 2 : 0;
    const { perUs } = estimateOmission(followed, 0, untilUs)!;
    for (const sinceUs of [
      ...inFlightStartsOf(group, 0, splitUs),
      ...inFlightStartsOf(followed, splitUs, untilUs),
    ])
      unsent += perUs * Math.max(0, Math.min(toUs, untilUs) - Math.max(fromUs, sinceUs));
  }
  return Math.round(unsent);
}

function inFlightStartsOf({ operations }: ClientGroupEvidence, fromUs: number, toUs: number): number[] {
  return Array.from(operations.values()).flatMap(({ byStart }) => inFlightStarts(byStart, fromUs, toUs));
}

function hasSameScope(one: MetricRequest, other: MetricRequest): boolean {
  return (
    one.fromUs === other.fromUs &&
    one.toUs === other.toUs &&
    one.of?.join() === other.of?.join() &&
    one.endpoint === other.endpoint
  );
}
