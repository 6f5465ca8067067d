import {
  addHistogram,
  createHistogram,
  formatDuration,
  pluralize,
  recordValue,
  type Histogram,
} from "../../base/index.ts";
import { hasDefiniteResult, type Operation } from "../../history/index.ts";
import {
  DEADLINE_ADVICE,
  isCensored,
  sumCounts,
  type Coverage,
  type OperationCounts,
  type Tally,
} from "../../metrics/index.ts";
import { rightCensored, type Bounds, type Metric, type RunView } from "./metric.ts";
import { countOverdue, describeUndecided, minInFlightAgesUs } from "./overdue.ts";
import { requestsOf } from "./requests.ts";
import {
  quantile,
  scalingOfStatistic,
  STATISTICS,
  summarize,
  summarizeHistogram,
} from "./summary-statistics.ts";
import { LATENCY_COMPONENT } from "../../rpc/index.ts";

const NAMES = ["read", "write", "cas"] as const;
const PLURALS = { read: "reads", write: "writes", cas: "cas" };
const TYPES = ["ok", "fail", "info"] as const;

/**
 * For each outcome, a function that reads the number of operations with that outcome from a run's counters. Operations
 * that never completed count as `info`.
 */
const COUNT_BY_OUTCOME = {
  ok: ({ ok }: OperationCounts) => ok,
  fail: ({ fail }: OperationCounts) => fail,
  info: ({ started, ok, fail }: OperationCounts) => started - ok - fail,
};

/** The metrics of client operations. */
export const operationMetrics: readonly Metric[] = [
  ...[undefined, ...NAMES].flatMap((f) =>
    Object.keys(STATISTICS).map((statistic) => latencyMetric(f, statistic)),
  ),
  {
    name: "goodput",
    scaling: "proportional",
    unit: "per s",
    description:
      "Successful requests per second of virtual time. A request counts when it completes. An `update` is one request.",
    hasWindow: true,
    scope: "clients",
    compute: (view) =>
      perSecond(
        requestsOf(view, "endUs").filter(({ isSuccess }) => isSuccess).length,
        view.untilUs - view.fromUs,
      ),
    fromCounts: ({ requests }, spanUs) => perSecond(requests.completed, spanUs),
  },
  {
    name: "throughput",
    scaling: "proportional",
    unit: "per s",
    description:
      "Completed requests per second of virtual time, including those that failed or timed out. A request counts when it completes. An `update` is one request.",
    hasWindow: true,
    scope: "clients",
    compute: (view) =>
      perSecond(
        requestsOf(view, "endUs").filter(({ endUs }) => endUs !== undefined).length,
        view.untilUs - view.fromUs,
      ),
    fromCounts: ({ requests }, spanUs) => perSecond(requests.ended, spanUs),
  },
  {
    name: "request-rate",
    scaling: "proportional",
    unit: "per s",
    description:
      "New requests per second of virtual time, excluding retries and hedges. A request counts when it starts. An `update` is one request.",
    hasWindow: true,
    scope: "clients",
    compute: (view) => perSecond(requestsOf(view).length, view.untilUs - view.fromUs),
    fromCounts: ({ requests }, spanUs) => perSecond(requests.started, spanUs),
  },
  outcomeFraction(
    "availability",
    "succeeded",
    "The fraction of requests that succeeded. A cas that found another value is a success, and an `update` is one " +
      "request. Requests in flight at the end of the run are left out, and their number is reported. A claim about it is unknown if more requests are overdue than have failed. None if no request completed.",
  ),
  outcomeFraction(
    "error-rate",
    "failed",
    "The fraction of completed requests that failed or timed out: 1 minus `availability`. A request that succeeds on a retry is not an error. A time span selects requests by when they started.",
  ),
  {
    name: "degraded-rate",
    scaling: "independent",
    unit: "",
    isFraction: true,
    description:
      "The fraction of completed requests that succeeded with a degraded response. A response is degraded if a fallback ran or an optional step failed. `availability` counts degraded responses as successes.",
    hasWindow: true,
    scope: "clients",
    compute: (view) =>
      ofCompleted(requestsOf(view).filter(({ isDegraded }) => isDegraded).length, outcomesOf(view)),
    fromCounts: (tally) => ofCompleted(tally.requests.degraded, outcomesOfTally(tally)),
  },
  {
    name: "operations-in-flight",
    unit: "",
    description:
      "Operations that were still in flight at the end of the run. They are `info` in the history, and `operations-info` includes them.",
    hasWindow: true,
    scope: "clients",
    compute: ({ operations }) => operations.filter(({ completeEntry }) => completeEntry < 0).length,
    fromCounts({ counts }) {
      const { started, ok, fail, info } = sumCounts(counts);
      return started - ok - fail - info;
    },
  },
  {
    name: "completion-time",
    unit: "ms",
    description:
      "Time from the start of the run or time span until every operation that started in it has a response. None if one is still in flight, timed out or was rejected.",
    hasWindow: true,
    scope: "clients",
    needsHistory: true,
    compute({ operations, fromUs }) {
      if (operations.length === 0 || !operations.every(hasDefiniteResult)) return null;
      const lastUs = operations.reduce((last, { completeUs }) => Math.max(last, completeUs!), 0);
      return (lastUs - fromUs) / 1000;
    },
    ...rightCensored((view) =>
      view.operations.length === 0 ? undefined : (view.whole ?? view).untilUs - view.fromUs,
    ),
    whyNone({ operations }) {
      const unfinished = operations.filter((operation) => !hasDefiniteResult(operation)).length;
      return unfinished === 0
        ? undefined
        : `${pluralize(unfinished, "operation")} timed out, ${unfinished === 1 ? "was" : "were"} rejected or remained in flight`;
    },
  },
  count("operations", "Operations invoked.", () => true, countStarted),
  ...TYPES.map((type) =>
    count(
      `operations-${type}`,
      `Operations with the outcome ${type}${type === "info" ? ", or that never completed" : ""}.`,
      (one) => one.type === type,
      COUNT_BY_OUTCOME[type],
    ),
  ),
  ...Object.entries(PLURALS).flatMap(([f, plural]) => [
    count(plural, `Invoked ${f} operations.`, (one) => one.f === f, countStarted, f),
    ...TYPES.map((type) =>
      count(
        `${plural}-${type}`,
        `The ${f} operations with the outcome ${type}${type === "info" ? ", or that never completed" : ""}.`,
        (one) => one.f === f && one.type === type,
        COUNT_BY_OUTCOME[type],
        f,
      ),
    ),
  ]),
];

/** Request counts by outcome. Requests that have neither succeeded nor failed are in flight. */
export interface Outcomes {
  readonly started: number;
  readonly succeeded: number;
  readonly failed: number;
}

/** Counts the requests of all clients over the whole run. */
export function outcomesOfRun(view: RunView): Outcomes {
  return view.counted === undefined ? outcomesOf(view) : outcomesOfTally(view.counted.tallies[0]!);
}

/**
 * Counts the outcomes of all requests. If `f` is set, counts the operations of that type instead, including the reads
 * and compare-and-sets that make up an `update`.
 */
function outcomesOf(view: RunView, f?: string): Outcomes {
  const isCompleted =
    f === undefined
      ? requestsOf(view).map(({ endUs }) => endUs !== undefined)
      : view.operations.filter((one) => one.f === f).map(({ completeEntry }) => completeEntry >= 0);
  const succeeded = latenciesMs(view, f).length;
  return { started: isCompleted.length, succeeded, failed: isCompleted.filter(Boolean).length - succeeded };
}

function outcomesOfTally({ counts, requests }: Tally, f?: string): Outcomes {
  if (f === undefined)
    return { started: requests.started, succeeded: requests.latency.count, failed: requests.failed };
  const {
    started,
    ok,
    fail,
    info,
    latency: { count: succeeded },
  } = sumCounts(counts, f);
  return { started, succeeded, failed: ok + fail + info - succeeded };
}

function ofCompleted(requests: number, { succeeded, failed }: Outcomes): number | null {
  return succeeded + failed === 0 ? null : requests / (succeeded + failed);
}

/** Returns the metric for the fraction of completed requests that had the given outcome. */
function outcomeFraction(name: string, outcome: "succeeded" | "failed", description: string): Metric {
  const fractionOf = (outcomes: Outcomes): number | null => ofCompleted(outcomes[outcome], outcomes);
  return {
    name,
    unit: "",
    isFraction: true,
    scaling: "independent",
    description,
    hasWindow: true,
    scope: "clients",
    compute: (view) => fractionOf(outcomesOf(view)),
    fromCounts: (tally) => fractionOf(outcomesOfTally(tally)),
    coverage(view, tally) {
      const { started, succeeded, failed } = tally === undefined ? outcomesOf(view) : outcomesOfTally(tally);
      return withOverdue(
        { requests: started, covered: succeeded + failed, inFlight: started - succeeded - failed },
        view,
      );
    },
    whyUnknown(view, tally) {
      const { started, succeeded, failed } = tally === undefined ? outcomesOf(view) : outcomesOfTally(tally);
      const inFlight = started - succeeded - failed;
      return inFlight <= failed
        ? undefined
        : describeUndecided(Math.min(inFlight, countOverdue(view)), inFlight, failed);
    },
  };
}

function latencyMetric(f: string | undefined, statistic: string): Metric {
  const histogramOf = ({ counts, requests }: Tally): Histogram =>
    (f === undefined ? requests : sumCounts(counts, f)).latency;
  const quantileMs = (fraction: number, view: RunView, tally?: Tally): number =>
    tally === undefined
      ? quantile(fraction).of(latenciesMs(view, f).sort((a, b) => a - b))
      : quantile(fraction).ofHistogram(histogramOf(tally)) / 1000;
  return {
    name: `${f === undefined ? "" : `${f}-`}latency ${statistic}`,
    unit: "ms",
    scaling: scalingOfStatistic(statistic),
    description: `Time from invocation to response of successful ${f === undefined ? "requests" : `${f} operations`}: ${statistic}. It is reported with the fraction of requests that it covers.`,
    hasWindow: true,
    scope: "clients",
    compute: (view) => summarize(latenciesMs(view, f), statistic),
    fromCounts(tally) {
      const us = summarizeHistogram(histogramOf(tally), statistic);
      return us === null ? null : us / 1000;
    },
    coverage: (view, tally) => latencyCoverage(view, tally, f),
    bounds(value, view, tally) {
      const coverage = latencyCoverage(view, tally, f);
      const { covered, inFlight } = coverage;
      if (value === null || inFlight === 0) return undefined;
      if (isCensored(coverage)) {
        const { fraction = 1 } = STATISTICS[statistic]!;
        // For the upper bound, assume that the in-flight requests are slower than all successful ones. `rank` is the
        // percentile's position in that order, and the bound is infinite if it exceeds the number of successful
        // requests. Subtract 1e-9 so that a rank of exactly that number stays finite despite floating-point error.
        const rank = Math.max(0, fraction * (covered + inFlight) - 1e-9);
        return inFlightBounds(value, rank > covered ? Infinity : quantileMs(rank / covered, view, tally));
      }
      const agesMs = inFlightAgesMs(inFlight, view, tally, f);
      if (tally === undefined)
        return inFlightBounds(value, summarize([...latenciesMs(view, f), ...agesMs], statistic)!);
      const histogram = createHistogram();
      addHistogram(histogram, histogramOf(tally));
      for (const ageMs of agesMs) recordValue(histogram, Math.round(ageMs * 1000));
      return inFlightBounds(value, summarizeHistogram(histogram, statistic)! / 1000);
    },
    quantile: quantileMs,
    isEstimated: STATISTICS[statistic]!.isExact !== true,
  };
}

/**
 * Counts the requests that started, those that succeeded and those still in flight. A latency metric is computed only
 * from the successful ones.
 *
 * @param f - An operation type, such as "read". If set, operations of that type are counted instead of requests. The
 *   two differ for a read-modify-write (`update`), which is one request made of reads and compare-and-sets.
 */
function latencyCoverage(view: RunView, tally?: Tally, f?: string): Coverage {
  const { started, succeeded, failed } =
    tally === undefined ? outcomesOf(view, f) : outcomesOfTally(tally, f);
  return withOverdue(
    { requests: started, covered: succeeded, inFlight: started - succeeded - failed },
    view,
    f,
  );
}

function withOverdue(coverage: Coverage, view: RunView, f?: string): Coverage {
  const overdue = coverage.inFlight === 0 ? 0 : Math.min(coverage.inFlight, countOverdue(view, f));
  return overdue === 0 ? coverage : { ...coverage, overdue };
}

/**
 * Returns lower and upper bounds for a component of the mean latency, such as `queue-time`.
 *
 * The lower bound is the measured value, which omits the requests still in flight at the end. The upper bound adds the
 * in-flight requests that have already taken longer than any successful request. It attributes their whole wait to this
 * component.
 */
function latencyPartBounds(value: number | null, view: RunView, tally?: Tally): Bounds | undefined {
  const coverage = latencyCoverage(view, tally);
  const { covered, inFlight } = coverage;
  if (value === null || inFlight === 0) return undefined;
  if (isCensored(coverage)) return inFlightBounds(value, Infinity);
  const maxMs =
    tally === undefined
      ? (summarize(latenciesMs(view, undefined), "max") ?? 0)
      : tally.requests.latency.max / 1000;
  // Sum the time that the slow in-flight requests have waited so far. A request is slow if it is already older than the
  // longest successful request took. Spread over all requests, this sum is the amount by which the mean could rise.
  // Other in-flight requests are assumed to be average.
  const excessMs = inFlightAgesMs(inFlight, view, tally).reduce(
    (sum, ageMs) => sum + (ageMs > maxMs ? ageMs : 0),
    0,
  );
  return inFlightBounds(value, value + excessMs / (covered + inFlight));
}

function inFlightBounds(valueMs: number, highMs: number): Bounds | undefined {
  if (highMs <= valueMs) return undefined;
  const limit = highMs === Infinity ? "without limit" : `to ${formatDuration(Math.round(highMs * 1000))}`;
  return {
    low: valueMs,
    high: highMs,
    reason: `but the requests in flight at the end can raise it ${limit}. ${DEADLINE_ADVICE}`,
  };
}

function latenciesMs(view: RunView, f: string | undefined): number[] {
  if (f !== undefined)
    return view.operations.filter((one) => one.f === f && hasDefiniteResult(one)).map(latencyMs);
  return requestsOf(view)
    .filter(({ isSuccess }) => isSuccess)
    .map(({ startUs, endUs }) => (endUs! - startUs) / 1000);
}

function inFlightAgesMs(inFlight: number, view: RunView, tally?: Tally, f?: string): number[] {
  if (tally !== undefined) {
    const agesUs = minInFlightAgesUs(view, f);
    return Array.from({ length: inFlight }, (_, index) => (agesUs[index] ?? 0) / 1000);
  }
  const startsUs =
    f === undefined
      ? requestsOf(view).flatMap(({ startUs, endUs }) => (endUs === undefined ? [startUs] : []))
      : view.operations.flatMap((one) => (one.f === f && one.completeEntry < 0 ? [one.invokeUs!] : []));
  return startsUs.map((startUs) => ((view.whole ?? view).untilUs - startUs) / 1000);
}

function countStarted({ started }: OperationCounts): number {
  return started;
}

function latencyMs(operation: Operation): number {
  return (operation.completeUs! - operation.invokeUs!) / 1000;
}

/**
 * Defines a metric that counts operations.
 *
 * @param numberOf - Computes the same count in a run that keeps only counters instead of a history.
 * @param f - If set, `numberOf` receives only the counters of this operation type.
 */
function count(
  name: string,
  description: string,
  isCounted: (operation: Operation) => boolean,
  numberOf: (counts: OperationCounts) => number,
  f?: string,
): Metric {
  return {
    name,
    unit: "",
    scaling: "proportional",
    description,
    hasWindow: true,
    scope: "clients",
    compute: ({ operations }) =>
      operations.reduce((sum, operation) => sum + (isCounted(operation) ? 1 : 0), 0),
    fromCounts: ({ counts }) => numberOf(sumCounts(counts, f)),
  };
}

export function perSecond(events: number, spanUs: number): number | null {
  return spanUs <= 0 ? null : (events * 1e6) / spanUs;
}

const DESCRIPTIONS: Readonly<Record<keyof typeof LATENCY_COMPONENT, string>> = {
  queue:
    "waiting for a slot of a service, for a cache's fetch on behalf of another request, or for a busy (`cpuPerEvent`) or paused service, cache, balancer or client to take the request or its response. Waits at stores are in `store-time`",
  service:
    "in service at services, caches and balancers, without the calls that they make: `serviceTime`, and the `cpuPerEvent` time of the request and its response. Delays after `serviceTime` has begun are included: shared `cores`, pauses, cold starts, and the wait for a busy `cpuPerEvent` to handle its completion",
  network:
    "in the network between clients, balancers, caches and services, in both directions, including waits for bandwidth and retransmissions",
  backoff: "in backoff before a retry",
  "pool-wait":
    "waiting for a service's pool or lock, for an earlier request with the same idempotency key, in a caller's bulkhead (`policy.bulkhead`), or at a balancer for a connection",
  store:
    "in calls to stores, queues and streams: the network in both directions, and every wait there, such as for the CPU, a pause, a disk, a lock or replication",
  retry:
    "before the successful attempt started, on earlier attempts that failed, timed out, were redirected or were overtaken, and on failed calls that a fallback or `optional` replaced",
};

/** The metrics that break mean latency down into its components. */
export const latencyBreakdownMetrics: readonly Metric[] = (
  Object.keys(DESCRIPTIONS) as (keyof typeof DESCRIPTIONS)[]
).map((part) => ({
  name: `${part}-time`,
  unit: "ms",
  description: `The mean time that successful requests spent ${DESCRIPTIONS[part]}. The seven parts cover the same requests as \`latency mean\` and add up to it; of parallel calls, the slowest one counts.`,
  hasWindow: true,
  scope: "clients",
  coverage: latencyCoverage,
  bounds: latencyPartBounds,
  compute(view) {
    const succeeded = requestsOf(view).filter(({ isSuccess }) => isSuccess);
    const sumUs = succeeded.reduce(
      (sum, { startUs, endUs, spent }) =>
        sum + (spent?.[LATENCY_COMPONENT[part]] ?? (part === "store" ? endUs! - startUs : 0)),
      0,
    );
    return meanMs(sumUs, succeeded.length);
  },
  fromCounts: ({ requests: { spentUs, storeOnlyUs, latency } }) =>
    meanMs((spentUs[LATENCY_COMPONENT[part]] ?? 0) + (part === "store" ? storeOnlyUs : 0), latency.count),
}));

function meanMs(sumUs: number, requests: number): number | null {
  return requests === 0 ? null : sumUs / requests / 1000;
}
