import { percentile, reachable, sum } from "../../../base/index.ts";
import type { CallGroup } from "./call-graph.ts";
import { RATE_WINDOW_US, type RunLoad } from "./run-load.ts";
import { BIN_US } from "./latencies.ts";

/** The bottleneck: the service that saturates first as the load on a system grows. */
export interface ThroughputLimit {
  readonly service: string;
  /**
   * The rate of requests into the system, per second, at which `service` saturates. It can differ from the rate that
   * `service` itself receives, because a request to the system may call the service several times or not at all.
   */
  readonly perSecond: number;
}

/** The simulated time between two measurements of a service's capacity and calls per request. */
const ESTIMATE_INTERVAL_US = 1_000_000;

/**
 * A service counts as overloaded if it completes less than this fraction of its incoming requests. Fewer calls than
 * usual then reach its dependencies, so that time window is not used to measure how many calls a request causes.
 */
const MIN_COMPLETION_RATIO = 0.9;

/** A cache is still filling if the calls per request behind it fall below this fraction of their first value. */
const MIN_STEADY_RATIO = 0.9;

/**
 * Estimates the highest request rate that `system` can sustain before it or one of its dependencies saturates. For
 * example, a dependency that can serve 100 calls per second and is called by one request in ten allows 1,000 requests
 * per second.
 *
 * @param row - The index of a metrics sample. The estimate assumes the faults and concurrency limits in effect at that
 *   time.
 * @param includesConsumers - Whether to include the systems behind a queue or stream, which do not slow down its producers.
 * @returns Undefined if no reliable estimate is possible:
 *
 * - The capacity of one of the services could not be measured.
 * - The limit is behind a cache that was still filling when an outage began.
 * - Requests come from more than one outside caller.
 * - A service has a limit other than `concurrency`, such as a rate limit, that may be reached first.
 */
export function estimateThroughputLimit(
  load: RunLoad,
  system: string,
  row: number,
  includesConsumers = true,
): ThroughputLimit | undefined {
  const reached = reachableFrom(load, system, includesConsumers);
  if (obstacleIn(load, reached) !== undefined) return undefined;
  const windows = comparableWindows(load, row);
  const limits: ThroughputLimit[] = [];
  const behindColdCache = new Set<string>();
  for (const { name: service, kind } of reached) {
    if (kind !== "service" || load.series(service).at("offered", load.rowAt(load.sampledUs)) === 0) continue;
    const callers = reachable([service], (callee) => load.callersOf(callee).map(({ name }) => name));
    const upstream = reached.filter(({ name }) => name !== service && callers.has(name));
    const measured = measurements(load, system, service, upstream, windows);
    if (measured.length === 0) return undefined;
    // An early outage leaves only the windows in which a cache was still filling.
    const [first, last] = [measured[0]!.callsPerRequest, measured.at(-1)!.callsPerRequest];
    const isFilling = measured.length === 1 || last < MIN_STEADY_RATIO * first;
    if (isFilling && 2 * measured.length < windows.length && upstream.some((one) => one.kind === "cache"))
      behindColdCache.add(service);
    // Each element of `measured` has a capacity that was measured over a few seconds. Prefer the long-term capacity if
    // it is available. The topology view shows the long-term value on the service's label, and this estimate should
    // agree with it.
    const capacity = load.periodCapacity(service, row) ?? unimpededCapacity(load, service, windows);
    const estimates = measured
      .map((one) => (capacity ?? one.capacity) / one.callsPerRequest)
      .sort((a, b) => a - b);
    // Windows with few requests give noisy estimates, so take the median.
    limits.push({ service, perSecond: percentile(estimates, 0.5) });
  }
  const [lowest] = limits.toSorted((a, b) => a.perSecond - b.perSecond);
  return lowest === undefined || behindColdCache.has(lowest.service) ? undefined : lowest;
}

/** Returns why `system` has no throughput limit at the sample with index `row`, as a phrase. */
export function explainMissingLimit(load: RunLoad, system: string, row: number): string {
  if (!limitApplies(load, system, row, false)) return "replicas are unevenly loaded";
  const reached = reachableFrom(load, system, false);
  const hasService = reached.some(({ kind }) => kind === "service");
  if (reached.length === 0) return "producers do not wait for consumers";
  const windows = comparableWindows(load, row);
  const isTooHigh = reached.some(
    (group) => 2 * windows.filter((window) => isOverloaded(load, group, window)).length > windows.length,
  );
  if (isTooHigh) return obstacleIn(load, reached) ?? "the system is overloaded; lower the load";
  return obstacleIn(load, reached) ?? (hasService ? "not enough measurements" : "no service is called");
}

/** Only a service can be overloaded in this sense. A cache, for example, forwards every request that it cannot serve. */
function isOverloaded(load: RunLoad, { name, kind }: CallGroup, [row, meanUs]: Window): boolean {
  const rate = (measure: string): number => load.rate(name, measure, row, meanUs) ?? 0;
  return kind === "service" && rate("served") < MIN_COMPLETION_RATIO * rate("offered");
}

/** Returns what rules out an estimate for these systems, whatever their measurements are. */
function obstacleIn(load: RunLoad, reached: readonly CallGroup[]): string | undefined {
  const sources = reached
    .filter(({ kind }) => kind !== "registry")
    .flatMap(({ name }) => load.callersOf(name))
    .filter((caller) => !reached.includes(caller));
  if (sources.length > 1) return "requests have several sources";
  const limited = reached.find(({ nodes }) => load.hasOtherBottleneck(nodes));
  return limited && `${limited.name} has limits besides concurrency`;
}

/**
 * Returns whether the estimate from `estimateThroughputLimit` is valid at the metrics sample with index `row`. The
 * estimate is invalid while the replicas of the system, or of one of its dependencies, are unevenly loaded.
 */
export function limitApplies(load: RunLoad, system: string, row: number, includesConsumers = true): boolean {
  return !reachableFrom(load, system, includesConsumers).some(
    ({ name, kind }) => kind === "service" && load.isUnevenlyLoaded(name, row),
  );
}

/**
 * A time window for averaging metrics. It is `meanUs` microseconds long, and ends at the metrics sample with index
 * `row`.
 */
type Window = readonly [row: number, meanUs: number];

/**
 * Returns the time windows of the run that have the same conditions as the metrics sample with index `row`: the same
 * active faults and the same concurrency limits.
 *
 * At most one window ends in each second of the run. No window spans the start or end of a fault.
 */
function comparableWindows(load: RunLoad, row: number): Window[] {
  const configuration = load.configurationAt(row);
  const windows: Window[] = [];
  for (let timeUs = ESTIMATE_INTERVAL_US; timeUs <= load.sampledUs; timeUs += ESTIMATE_INTERVAL_US) {
    const end = load.rowAt(timeUs);
    // Skip a second that has no new sample. Late in a long run, samples are more than a second apart.
    if (end === load.rowAt(timeUs - ESTIMATE_INTERVAL_US)) continue;
    const meanUs = Math.min(RATE_WINDOW_US, load.timeAt(end) - load.periodAt(load.timeAt(end))[0]);
    if (meanUs >= ESTIMATE_INTERVAL_US && load.configurationAt(end) === configuration)
      windows.push([end, meanUs]);
  }
  return windows;
}

/**
 * Returns a service's median capacity over the windows in which its dependencies neither queue nor fail its calls. Unlike
 * the calls per request, it can be measured during a retry storm, which often has most of a run's requests.
 */
function unimpededCapacity(load: RunLoad, service: string, windows: readonly Window[]): number | undefined {
  const dependencies = reachableFrom(load, service, false).filter(({ name }) => name !== service);
  const capacities = windows
    .filter(
      ([row, meanUs]) =>
        ["failed", "degraded", "expired"].every((measure) => !load.rate(service, measure, row, meanUs)) &&
        dependencies.every(({ name }) => load.meanOf(name, "queued", row) < 1),
    )
    .flatMap(([row, meanUs]) => load.slotCapacity(service, row, meanUs) ?? [])
    .sort((a, b) => a - b);
  // A minority of the windows may be atypical, such as those before a cache has warmed up.
  return 2 * capacities.length > windows.length ? percentile(capacities, 0.5) : undefined;
}

interface Measurement {
  readonly capacity: number;
  readonly callsPerRequest: number;
}

/**
 * Measures two values in each time window: the capacity of `service`, and the number of calls that it receives per
 * request to `system`.
 *
 * Two kinds of window would distort the calls per request:
 *
 * - An overloaded upstream service lowers the number. Such windows are skipped.
 * - Retries raise the number. Such windows are used only if there are no others.
 *
 * @param upstream - The systems through which requests to `system` reach `service`.
 */
function measurements(
  load: RunLoad,
  system: string,
  service: string,
  upstream: readonly CallGroup[],
  windows: readonly Window[],
): readonly Measurement[] {
  const [withoutRetries, all]: [Measurement[], Measurement[]] = [[], []];
  for (const [row, meanUs] of windows) {
    const rate = (name: string, measure: string): number => load.rate(name, measure, row, meanUs) ?? 0;
    const [offered, systemOffered] = [rate(service, "offered"), rate(system, "offered")];
    const capacity = load.slotCapacity(service, row, meanUs);
    if (capacity === undefined || offered === 0 || systemOffered === 0) continue;
    // Skip this time window if an upstream service is overloaded. Some of its requests then never reach `service`,
    // which would make `callsPerRequest` too low.
    if (upstream.some((group) => isOverloaded(load, group, [row, meanUs]))) continue;
    const measured = { capacity, callsPerRequest: offered / systemOffered };
    all.push(measured);
    const isAmplified = load.groups.some(({ name }) => rate(name, "offered-retries") > 0);
    if (!isAmplified) withoutRetries.push(measured);
  }
  return withoutRetries.length > 0 ? withoutRetries : all;
}

/** Returns a system and its transitive dependencies, optionally without queues, streams and what is behind them. */
function reachableFrom(load: RunLoad, system: string, includesConsumers = true): readonly CallGroup[] {
  const isIncluded = (kind: string | undefined): boolean =>
    includesConsumers || (kind !== "stream" && kind !== "queue");
  const found = reachable([system], (name) => {
    const group = load.group(name);
    return group !== undefined && isIncluded(group.kind) ? group.calls : [];
  });
  return load.groups.filter(({ name, kind }) => found.has(name) && isIncluded(kind));
}

/** Returns the client groups that call a service. The list is empty if only other services call it. */
export function clientsOf(load: RunLoad, service: string): readonly CallGroup[] {
  return load.callersOf(service).filter(({ kind }) => kind === "clients");
}

/**
 * Returns the median latency of a service's clients over the `meanUs` microseconds that end at a sample row, and the
 * fraction of the completed requests that it covers, which are those that succeeded.
 */
export function medianLatency(
  load: RunLoad,
  service: string,
  row: number,
  meanUs: number,
): Record<"p50" | "coverage", number | undefined> {
  const groups = clientsOf(load, service);
  const clients = groups.map(({ name }) => load.clients(name, row, meanUs));
  const [ok, failed] = [sum(clients.map((one) => one.ok)), sum(clients.map((one) => one.failed))];
  const endUs = load.timeAt(row);
  const from = Math.round(load.timeAt(load.rowAt(endUs - meanUs)) / BIN_US);
  return {
    p50: load.latencyQuantile(groups, 0.5, from, Math.round(endUs / BIN_US)),
    coverage: ok + failed > 0 ? ok / (ok + failed) : undefined,
  };
}
