import type { ServiceOptions } from "./options.ts";
import { callerBurst, LOOKUP_MEASURES, resolversOf, type Resolver } from "../../rpc/index.ts";
import { READ_OUTCOMES, type Measure, type ReadOutcome } from "../../runtime/index.ts";
import { areaUntil, type Occupancy } from "../occupancy.ts";
import { burstInUse } from "../rate-limit.ts";
import { describeResources } from "./steps/resource-use.ts";
import { allSteps } from "./steps/validate.ts";
import { inFlightLimit, type ServiceState } from "./state.ts";

type Measured = Omit<Measure, "of" | "slope"> & {
  of(state: ServiceState, nowUs: number): number;
  slope?(state: ServiceState): number;
};

const counter = (description: string, of: Measured["of"]): Measured => ({ kind: "counter", description, of });
const gauge = (description: string, of: Measured["of"]): Measured => ({ kind: "gauge", description, of });
const integral = (description: string, of: (state: ServiceState) => Occupancy): Measured => ({
  ...counter(description, (state, nowUs) => areaUntil(of(state), nowUs)),
  slope: (state) => of(state).count,
});

const hasEndpoints = (options: unknown): boolean => (options as ServiceOptions).endpoints !== undefined;

const hasLease = (options: unknown): boolean => (options as ServiceOptions).lease !== undefined;

const lookupCounter = (name: keyof typeof LOOKUP_MEASURES, count: keyof Resolver["counts"]): Measured =>
  counter(LOOKUP_MEASURES[name].description, ({ options, rpc }) =>
    options.discovery === undefined
      ? 0
      : resolversOf(rpc).reduce((sum, { counts }) => sum + counts[count], 0),
  );

const recordCounter = (description: string, ...outcomes: readonly ReadOutcome[]): Measured => ({
  ...counter(description, ({ recordsRead }) =>
    recordsRead === undefined ? 0 : outcomes.reduce((sum, outcome) => sum + recordsRead[outcome], 0),
  ),
  canChange: (options) => (options as ServiceOptions).readerSchema !== undefined,
});

/** The counters and gauges of a service. */
export const serviceMeasures = {
  arrived: {
    ...counter("requests that arrived, including retries", ({ arrived }) => arrived),
    whilePaused: "arrivals",
  },
  "arrived-retries": {
    ...counter("arrivals that were retries", ({ repeated }) => repeated),
    whilePaused: "retries",
  },
  waited: {
    ...counter("requests that had to wait for a slot or for a pause to end", ({ waited }) => waited),
    whilePaused: "arrivals",
  },
  rejected: {
    ...counter("requests rejected because the queue was full", ({ refused }) => refused),
    role: "dropped",
  },
  throttled: counter("requests over the rate limit", ({ throttled }) => throttled),
  shed: {
    ...counter("requests dropped from the queue by load shedding", ({ shed }) => shed),
    role: "dropped",
  },
  expired: {
    ...counter("requests dropped because they expired or were canceled", ({ expired }) => expired),
    role: "dropped",
  },
  failed: counter("requests that failed because of a call, a step or `errorRate`", ({ failed }) => failed),
  served: { ...counter("requests completed without an error", ({ served }) => served), role: "completed" },
  checked: counter("health checks completed", ({ checks }) => checks.served),
  "injected-errors": {
    ...counter("steps that failed because of `errorRate`", ({ injectedErrors }) => injectedErrors),
    role: "injected",
  },
  degraded: {
    ...counter(
      "successful responses for which a fallback replaced a failed step",
      ({ degraded }) => degraded,
    ),
    role: "degraded",
  },
  deduplicated: counter(
    "steps skipped as duplicates of an earlier request",
    ({ deduplicated }) => deduplicated,
  ),
  conflicts: counter("compare-and-set conflicts in `update` steps", ({ conflicts }) => conflicts),
  "local-hits": counter("steps served from the node's cached results", ({ cacheHits }) => cacheHits),
  "local-misses": counter(
    "steps that ran because the node had no cached result",
    ({ cacheMisses }) => cacheMisses,
  ),
  "local-hit-age": counter(
    "total age of the cached results that were served, µs",
    ({ cachedAgeUs }) => cachedAgeUs,
  ),
  "local-fill": {
    ...gauge("results cached within one TTL of the first", ({ cacheFill }) => cacheFill?.entries ?? 0),
    role: "warmth",
    canChange: (options) => allSteps(options as ServiceOptions).some(({ step }) => step.cache !== undefined),
  },
  "acquire-waits": counter("steps that had to wait for a pool or lock", ({ resourceWaits }) => resourceWaits),
  "acquire-timeouts": {
    ...counter("waits for a pool or lock that timed out", (state) => state.acquireTimeoutCount),
    role: "dropped",
    canChange: hasEndpoints,
  },
  "sagas-started": counter("sagas that started", ({ startedSagas }) => startedSagas),
  "sagas-completed": counter("sagas whose steps all succeeded", ({ completedSagas }) => completedSagas),
  "sagas-compensated": counter(
    "sagas that ended after a step failed",
    ({ compensatedSagas }) => compensatedSagas,
  ),
  compensations: counter("compensations, excluding retries", ({ compensations }) => compensations),
  "compensations-failed": counter("compensation calls that failed", (state) => state.failedCompensations),
  sent: counter("requests sent", ({ rpc }) =>
    rpc.edges.reduce((sum, { layers }) => sum + layers.counts.attempts, 0),
  ),
  retried: counter("retries and hedges of calls", ({ rpc }) =>
    rpc.edges.reduce((sum, { layers: { counts } }) => sum + counts.retries + counts.hedges, 0),
  ),
  timely: counter("successful responses received in time", ({ rpc }) => rpc.timely),
  late: counter("successful responses received after their timeout", ({ rpc }) => rpc.late),
  "acquire-queue-length": {
    ...gauge("steps waiting for a pool or lock", ({ resourceWaiters }) => resourceWaiters),
    role: "backlog",
    canChange: hasEndpoints,
  },
  "queue-length": {
    ...gauge("requests waiting for a slot", ({ queue }) => queue.length - queue.checks),
    role: "backlog",
    whilePaused: "requests",
  },
  "in-flight": {
    ...gauge(
      "requests in the service: queued, running, or waiting for a call",
      ({ occupancy }) => occupancy.count,
    ),
    role: "in-flight",
    whilePaused: "requests",
  },
  "run-queue-length": {
    ...gauge("running requests beyond the number of cores", ({ processorSharing, options, checks }) => {
      const running = (processorSharing?.weightClasses ?? []).reduce((sum, { count }) => sum + count, 0);
      return Math.max(0, running - Math.max(options.cores ?? Infinity, checks.inUse.count));
    }),
    role: "backlog",
  },
  "bulkhead-queue-length": {
    ...gauge("calls queued at a bulkhead", ({ rpc }) =>
      rpc.edges.reduce((sum, { layers }) => sum + layers.waiting, 0),
    ),
    role: "backlog",
  },
  "burst-usage": {
    ...gauge("requests admitted in excess of the sustained rate limit", ({ limiter, options, rpc }, nowUs) =>
      rpc.edges.reduce(
        (sum, edge) => sum + callerBurst(edge, nowUs),
        burstInUse(limiter, options.rateLimit, nowUs),
      ),
    ),
    role: "burst",
  },
  holders: gauge("steps that hold a pool, lock or lease", (state) =>
    describeResources(state).reduce((sum, { held }) => sum + held, 0),
  ),
  "pool-size": gauge("total size of the pools", ({ options }) =>
    Object.values(options.pools).reduce((sum, { size }) => sum + size, 0),
  ),
  active: gauge("slots in use", ({ inUse }) => inUse.count),
  concurrency: gauge("requests that can run concurrently", ({ capacity }) => capacity.count),
  limit: gauge("limit on requests in flight, or 0 if unbounded", (state) => inFlightLimit(state) ?? 0),
  "in-flight-time": {
    ...integral("total time that requests have spent in the service, µs", ({ occupancy }) => occupancy),
    whilePaused: "time",
  },
  departed: counter("admitted requests that have left the service", ({ sojourn }) => sojourn.count),
  "residence-time": counter(
    "total time that departed requests spent in the service, µs",
    ({ sojourn }) => sojourn.sum,
  ),
  "available-slot-time": integral("available slot time, µs", ({ capacity }) => capacity),
  "busy-slot-time": integral("slot time in use, µs", ({ inUse }) => inUse),
  "deep-checks": counter(
    "arrivals that are deep health checks, or calls made for one",
    ({ deepChecks }) => deepChecks,
  ),
  "health-check-time": integral("slot time used by health checks, µs", ({ checks }) => checks.inUse),
  "available-core-time": {
    ...counter("available core time, µs", ({ options: { cores }, capacity }, nowUs) =>
      cores === undefined ? areaUntil(capacity, nowUs) : cores * (nowUs - capacity.startUs),
    ),
    slope: ({ options, capacity }) => options.cores ?? capacity.count,
  },
  "busy-core-time": {
    ...integral("core time in use, µs", ({ busyCores }) => busyCores),
    stopsWhilePaused: true,
  },
  lookups: lookupCounter("lookups", "lookups"),
  "lookups-failed": lookupCounter("lookups-failed", "failures"),
  "stale-answers": lookupCounter("stale-answers", "stale"),
  "lease-expirations": {
    ...counter("times that the `lease` expired", ({ lease }) => lease?.expirations ?? 0),
    canChange: hasLease,
  },
  unleased: {
    ...gauge("1 while the node lacks its `lease`", ({ lease }) => Number(lease?.isHeld === false)),
    canChange: hasLease,
  },
  "lease-rejections": {
    ...counter("requests rejected for lack of the `lease`", ({ lease }) => lease?.rejections ?? 0),
    canChange: hasLease,
  },
  "records-read": recordCounter("records read with the `readerSchema`, with any outcome", ...READ_OUTCOMES),
  "records-defaulted": recordCounter("records read with a default in place of a field", "defaulted"),
  "records-misread": recordCounter("records read with a wrong value and no error", "misread"),
  "decode-errors": recordCounter("records that the `readerSchema` rejected", "rejected"),
} satisfies Readonly<Record<string, Measured>>;

const all: readonly Measured[] = Object.values(serviceMeasures);

export function measureService(state: ServiceState, nowUs: number): readonly number[] {
  return all.map(({ of }) => of(state, nowUs));
}

/** Only the burst allowance changes without an event or a slope. It refills until none is in use. */
export function isServiceSteady(state: ServiceState, nowUs: number): boolean {
  return serviceMeasures["burst-usage"].of(state, nowUs) === 0;
}
