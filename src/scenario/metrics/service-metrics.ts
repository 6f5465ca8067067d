import {
  assert,
  countLeading,
  formatPercent,
  isDeepEqual,
  lastOf,
  valueAt,
  valuesOf,
} from "../../base/index.ts";
import { measureNode, type Node, type NodeId, type TrackedGauge } from "../../runtime/index.ts";
import { rightCensored, sampledMetricFields, type Bounds, type Metric, type RunView } from "./metric.ts";
import { perSecond } from "./operation-metrics.ts";
import { MIN_OVERDUE_US } from "../../metrics/index.ts";
import { TRACKED_MEASURES } from "./metric-names.ts";

// Metrics for the maximum of a gauge, such as a queue length, and for the time at which it first reaches a threshold.
// They come from `GaugeTracker`, so they are exact.

/** Defines a metric for the maximum of a gauge at any one node. A gauge in microseconds is reported in milliseconds. */
export function gaugeMaxMetric(name: string, unit: "" | "ms", description: string): Metric {
  const measure = TRACKED_MEASURES[name]!;
  return {
    ...sampledMetricFields(
      name,
      `${description} Data on the disk of a crashed node still counts. The value is exact, not sampled.`,
    ),
    unit,
    compute(view) {
      const max = resultOf(view, measure);
      return max !== null && unit === "ms" ? max / 1000 : max;
    },
    ...(unit === "ms" && { bounds: (value, view) => risingAgeBounds(value, view, measure) }),
  };
}

export function timeUntilMetric(level: string, description: string): Metric {
  const name = `time-until ${level}`;
  const measure = TRACKED_MEASURES[name]!;
  return {
    ...sampledMetricFields(
      name,
      `Time from the start, or from the beginning of the span, until ${description} at some node: \`${name} >= 40\`, or \`<= 5\`; ` +
        "by default, 1 or more. The value is exact. An upper limit must hold after all events of an instant, and a node that is down never meets it. None if the threshold is never reached.",
    ),
    unit: "ms",
    hasLevel: true,
    compute(view) {
      const timeUs = resultOf(view, measure) ?? Infinity;
      return timeUs === Infinity ? null : (timeUs - view.fromUs) / 1000;
    },
    ...rightCensored((view) => (resultOf(view, measure) === null ? undefined : view.untilUs - view.fromUs)),
  };
}

/**
 * Returns the maximum of the gauge named `measure` over the nodes and time span that `view` selects.
 *
 * - If `view.level` sets a threshold, such as at least 40, returns instead the first time at which the gauge meets it,
 *   in microseconds. The time is Infinity if the gauge never does.
 * - Returns null if no node has the gauge, or if the run has not reached the time span.
 */
function resultOf(view: RunView, measure: string): number | null {
  const { cluster, fromUs, untilUs, replicas, level, part, whole = view } = view;
  if (!cluster.samples.columns.some(({ name }) => name === measure)) return null;
  const isTracked = (one: TrackedGauge): boolean => one.measure === measure && isDeepEqual(one.range, level);
  assert(
    cluster.spec.trackedGauges?.some(isTracked) === true,
    "the threshold of a metric must be requested before the run starts",
  );
  const { gauges } = cluster.samples;
  if (gauges === undefined || fromUs > untilUs) return null;
  const rows = valuesOf(gauges.intervals)
    .filter(({ endUs }) => endUs > fromUs && endUs <= untilUs)
    .map(({ results }) => results);
  const reachesEnd = (part?.toUs ?? Infinity) > whole.untilUs;
  if (reachesEnd && untilUs >= (lastOf(gauges.intervals)?.endUs ?? 0)) rows.push(gauges.openResults(untilUs));
  const combine = level === undefined ? Math.max : Math.min;
  let result: number | null = null;
  gauges.probes.forEach((probe, index) => {
    if (!isTracked(probe) || replicas?.has(probe.node.id) === false) return;
    for (const row of rows) result = combine(result ?? row[index]!, row[index]!);
  });
  return result;
}

/**
 * A message age counts as still rising if, at the end of the run, it is both near its overall maximum and well above
 * its maximum in the first half of the run.
 */
const RISING_AGE = { minOfMax: 0.9, minOfFirstHalf: 1.5 };

/**
 * If the maximum message age is still rising when the run ends, the measured value is only a lower bound. Returns the
 * range from that value to infinity in this case, and undefined otherwise. A metric with an explicit end time (`to`) is
 * always exact.
 */
function risingAgeBounds(valueMs: number | null, view: RunView, measure: string): Bounds | undefined {
  if (valueMs === null || view.part?.toUs !== undefined) return undefined;
  const openUs = lastOf(view.cluster.samples.gauges!.intervals)?.endUs ?? 0;
  const lastUs = resultOf({ ...view, fromUs: openUs }, measure) ?? 0;
  const earlyUs = resultOf({ ...view, fromUs: 0, untilUs: view.untilUs / 2 }, measure) ?? 0;
  const minUs = Math.max(
    MIN_OVERDUE_US,
    RISING_AGE.minOfMax * valueMs * 1000,
    RISING_AGE.minOfFirstHalf * earlyUs,
  );
  if (lastUs < minUs) return undefined;
  return {
    low: valueMs,
    high: Infinity,
    reason:
      "but it is still rising at the end. Use a longer run.until, or limit the metric's time span with to=",
  };
}

/** The metrics of services. They are computed from samples, and are exact at sample times and at the end of the run. */
export const serviceMetrics: readonly Metric[] = [
  counterMetric(
    "requests",
    "arrived",
    "Requests that arrived at services, balancers, queues and streams, paused or not, including retries but not health checks or heartbeats. A request counts at each node on its way; select one system with `of`. Caches count hits and misses instead. A request that waits for the node's `cpuPerEvent` counts when its turn comes, unless it arrived during a pause.",
  ),
  {
    ...counterMetric(
      "requests-retried",
      "arrived-retries",
      "The `requests` that were retries, hedges or redeliveries of their caller or of a balancer on their way. The calls that a service or cache makes for such a request are new requests, and so is a change that an outbox publishes again after its own restart. Duplicates made by the network are not retries. Requests that arrive at a cache or a store are not counted.",
    ),
    note: noteUncountedCaches,
  },
  {
    ...sampledMetricFields(
      "requests-queued",
      "Requests that had to wait for a slot or for a paused node to resume, or for the CPU of a node without slots. Waits for `cores`, bulkheads, balancer connections, cache fetches, disks and locks are not counted.",
    ),
    compute(view) {
      const [waited, delayed] = [counterIncrease(view, "waited"), counterIncrease(view, "delayed")];
      return waited === null ? delayed : waited + (delayed ?? 0);
    },
  },
  counterMetric(
    "requests-expired",
    "expired",
    "Requests that a service dropped because their `queueTimeout` ran out, their propagated deadline passed or their caller canceled them, whether they were queued or had started.",
  ),
  counterMetric(
    "requests-rejected",
    "rejected",
    "Requests that a service or a queue rejected because it was full.",
  ),
  counterMetric(
    "requests-throttled",
    "throttled",
    "Requests over the rate limit of a service or a balancer.",
  ),
  counterMetric(
    "requests-shed",
    "shed",
    "Requests that a service shed from its queue to reduce queueing delay.",
  ),
  counterMetric(
    "requests-served",
    "served",
    "Requests that services completed successfully, whether or not the caller was still waiting, including a cas that found another value.",
  ),
  counterMetric(
    "ejections",
    "ejections",
    "Times that a balancer took a backend out of rotation because its `healthCheck` failed or `passiveHealthCheck` applied. Each balancer replica and each of the two mechanisms counts separately. Draining is not counted.",
  ),
  {
    ...sampledMetricFields(
      "cache-hits",
      "Reads that caches served from memory, with a fresh or a stale value.",
    ),
    compute: cacheHits,
  },
  counterMetric("cache-misses", "misses", "Reads for which a cache needed the system behind it."),
  counterMetric(
    "cache-fetches",
    "fetched",
    "Reads that caches sent to the system behind them, ahead of time or for a miss, including retries and hedges.",
  ),
  counterMetric("cache-evictions", "evicted", "Cache entries that were evicted to free capacity."),
  {
    ...sampledMetricFields("hit-ratio", "The fraction of reads that caches served from memory, 0 to 1."),
    isFraction: true,
    compute(view) {
      const [hits, misses] = [cacheHits(view), counterIncrease(view, "misses")];
      return hits === null || misses === null || hits + misses === 0 ? null : hits / (hits + misses);
    },
  },
  globalCounterMetric("attempts", "attempts", "Requests that clients sent, including retries."),
  {
    ...sampledMetricFields(
      "offered-load",
      "Attempts that clients sent per second of virtual time, including retries and hedges. Requests that a client's policy rejects before sending are not counted. Each read and compare-and-set of an `update` is an attempt.",
    ),
    unit: "per s",
    scope: "clients",
    compute(view) {
      const attempts = counterIncrease(view, "attempts", view.clients);
      return attempts === null ? null : perSecond(attempts, view.untilUs - view.fromUs);
    },
  },
  globalCounterMetric(
    "late-responses",
    "late",
    "Successful responses that reached a client, service, cache, balancer or outbox that no longer waited for them, as after a timeout or a faster hedge. Responses to health checks and heartbeats are not counted. For queues and streams, see `messages-redelivered`.",
  ),
  {
    ...globalCounterMetric(
      "wasted-work",
      "late",
      "The fraction of successful responses that were `late-responses`. It is computed for all clients together and for each service, cache, balancer or store with an outbox, and the greatest is reported.",
    ),
    isFraction: true,
    compute(view) {
      const fractions = callingTiers(view).flatMap((tier) => {
        const [late, timely] = [
          counterIncrease(view, "late", tier) ?? 0,
          counterIncrease(view, "timely", tier) ?? 0,
        ];
        return late + timely === 0 ? [] : late / (late + timely);
      });
      return fractions.length === 0 ? null : Math.max(...fractions);
    },
  },
  {
    ...sampledMetricFields(
      "utilization",
      "The mean fraction of slots in use, while their replicas were not down. The slots of a paused replica stay as they were. It is weighted by slot time, so a service with many slots can hide a saturated one with few. It ignores `cores`; see `cpu-utilization`.",
    ),
    isFraction: true,
    compute: (view) => fractionInUse(view, "slot"),
    note: describeBusierCores,
    whyUnknown: (view) =>
      counterIncrease(view, "available-slot-time") === null
        ? 'it measures the slots of services, and none of these nodes has slots; "queue-length max" shows the requests that wait for a CPU'
        : whyUnavailable(view, "slot"),
  },
  {
    ...sampledMetricFields(
      "cpu-utilization",
      "The mean fraction of the `cores` of services in use, while their replicas were not down. A request uses a core for its `serviceTime`, including the time that `slow-node` with a `factor`, `contention`, `warmUp`, `coldStart` and `pauses` add to it, but not while it waits for a call. A paused replica uses none. Without `cores`, each slot has a core. It is weighted by core time. CPU time per event is not measured: the metric is unknown for nodes with `cpuPerEvent`, and leaves out the `add` of `slow-node`.",
    ),
    isFraction: true,
    compute: (view) => (hasEventCost(view) ? null : fractionInUse(view, "core")),
    whyUnknown: (view) =>
      counterIncrease(view, "available-core-time") === null
        ? "it measures the cores of services, and none of these nodes has cores"
        : hasEventCost(view)
          ? "it measures the `serviceTime` of services, but these nodes also spend `cpuPerEvent` time on each event"
          : whyUnavailable(view, "core"),
  },
  {
    ...sampledMetricFields(
      "in-flight mean",
      "The mean number of requests in flight at services: running, queued, waiting for a call, or waiting for a pause to end. A request that waits for the node's `cpuPerEvent` has not entered yet.",
    ),
    compute(view) {
      const inFlightUs = counterIncrease(view, "in-flight-time");
      return inFlightUs === null || view.untilUs === view.fromUs
        ? null
        : inFlightUs / (view.untilUs - view.fromUs);
    },
  },
  counterMetric(
    "messages-dropped",
    "dropped",
    "Messages that queues dropped because they were full or the messages had expired. For streams, see `messages-lost`.",
  ),
  gaugeMaxMetric(
    "dead-letters",
    "",
    "The greatest number of dead-lettered messages stored at one queue node.",
  ),
  gaugeMaxMetric(
    "queue-length max",
    "",
    "The greatest number of requests or messages that waited at one node of any program, including requests that waited for its CPU or for it to resume from a pause. Requests that have started are not included: those that share `cores` or wait for a bulkhead, a cache's fetch, a disk or a lock. Neither are senders that a full queue holds back, or unpublished changes in an outbox.",
  ),
  gaugeMaxMetric(
    "queue-age max",
    "ms",
    "The greatest age of a message in a queue, from when it was stored until it was acknowledged, dropped or dead-lettered. It includes messages that wait for their `deliveryDelay`, for a redelivery or behind their key, and those that are delivered or prefetched but not acknowledged. For a stream it equals `message-age max`.",
  ),
  timeUntilMetric("active", "a given number of slots are in use"),
  timeUntilMetric(
    "queue-length",
    "a given number of requests wait for a slot, the CPU or the end of a pause",
  ),
];

function fractionInUse(view: RunView, resource: "slot" | "core", nodeIds = view.replicas): number | null {
  const available = counterIncrease(view, `available-${resource}-time`, nodeIds);
  return available === null || available === 0
    ? null
    : counterIncrease(view, `busy-${resource}-time`, nodeIds)! / available;
}

function whyUnavailable(view: RunView, resource: "slot" | "core"): string | undefined {
  return counterIncrease(view, `available-${resource}-time`) === 0 && view.untilUs > view.fromUs
    ? "the replicas were down throughout this time span"
    : undefined;
}

function hasEventCost({ cluster, replicas }: RunView): boolean {
  return cluster.nodes.some(
    ({ id, isReplica, spec }) => isReplica && replicas?.has(id) !== false && spec.costUs !== undefined,
  );
}

/**
 * Names the services whose CPU utilization is higher than the fraction of their concurrency slots in use. The
 * `utilization` metric counts only slots, so it understates the load of these services.
 */
function describeBusierCores(view: RunView): string {
  const notes = callingTiers(view).flatMap((tier) => {
    const ids = new Set(Array.from(tier).filter((id) => view.replicas?.has(id) !== false));
    const cores = fractionInUse(view, "core", ids);
    if (cores === null || cores <= fractionInUse(view, "slot", ids)!) return [];
    const { spec, name } = view.cluster.nodes[Array.from(ids)[0]!]!;
    return `the cores of "${spec.group ?? name}" are ${formatPercent(cores)} busy`;
  });
  return notes.length === 0
    ? ""
    : `counts concurrency slots only; ${notes.join(", ")}: see "cpu-utilization"`;
}

function cacheHits(view: RunView): number | null {
  const fresh = counterIncrease(view, "hits");
  return fresh === null ? null : fresh + counterIncrease(view, "stale")!;
}

export function counterMetric(name: string, measure: string, description: string): Metric {
  return {
    ...sampledMetricFields(name, description),
    compute: (view) => counterIncrease(view, measure),
    whyNone: () => "none of these nodes runs a program that reports it",
  };
}

/**
 * Returns a warning for the `requests-retried` metric if the selected nodes include a cache. Caches do not count the
 * retries that they receive, so the metric can be too low.
 */
function noteUncountedCaches(view: RunView): string {
  const hasCache = view.cluster.nodes.some(
    ({ id, program }) => program.forwarding?.isProxy === true && view.replicas?.has(id) !== false,
  );
  return hasCache && counterIncrease(view, "arrived-retries") !== null
    ? "retries that arrive at a cache are not counted; compare `attempts` with `operations`"
    : "";
}

function globalCounterMetric(name: string, measure: string, description: string): Metric {
  return {
    name,
    unit: "",
    description,
    hasWindow: true,
    isSampled: true,
    compute: (view) => counterIncrease(view, measure),
  };
}

/**
 * Groups the nodes into tiers: one for each system, and one for all clients. The `wasted-work` metric is the fraction
 * of responses that arrive after the caller gave up. It is computed per tier, because in an overall fraction, the
 * timely responses of healthy tiers would hide a tier that keeps timing out.
 */
function callingTiers({ cluster }: RunView): ReadonlySet<NodeId>[] {
  const tiers = new Map<unknown, Set<NodeId>>();
  for (const { id, isReplica, spec } of cluster.nodes) {
    const tier = isReplica && spec.group;
    tiers.set(tier, (tiers.get(tier) ?? new Set<NodeId>()).add(id));
  }
  return Array.from(tiers.values());
}

/**
 * Returns the increase of a counter over the view's half-open span, summed over the selected nodes. Returns null if no
 * node has the counter.
 */
function counterIncrease(view: RunView, measure: string, nodeIds = view.replicas): number | null {
  const { cluster, fromUs, untilUs } = view;
  const { columns, taken } = cluster.samples;
  const endUs = (view.whole ?? view).untilUs;
  const [from, to] = [fromUs, untilUs].map((timeUs) => {
    const samples = countLeading(taken.length, (index) => valueAt(taken, index)!.timeUs <= timeUs);
    const latest = samples === 0 ? undefined : valueAt(taken, samples - 1)!;
    return latest?.timeUs === timeUs ? latest.before : latest?.values;
  });
  let sum: number | null = null;
  columns.forEach(({ node, name }, column) => {
    if (name !== measure || nodeIds?.has(node) === false) return;
    const last = untilUs === endUs ? measureAt(cluster.nodes[node]!, measure, endUs) : (to?.[column] ?? 0);
    sum = (sum ?? 0) + last - (from?.[column] ?? 0);
  });
  return sum;
}

/**
 * Returns whether any cache has had a miss since the start of the run. Reads the nodes' counters directly, so it also
 * works for runs that take no periodic samples.
 */
export function hasCacheMisses({ cluster, untilUs }: RunView): boolean {
  return cluster.nodes.some(
    (node) =>
      node.program.metrics?.measures?.["misses"] !== undefined && measureAt(node, "misses", untilUs) > 0,
  );
}

export function measureAt(node: Node, measure: string, timeUs: number): number {
  if (measure === "delayed") return node.delayed;
  return measureNode(node, timeUs)[Object.keys(node.program.metrics!.measures).indexOf(measure)]!;
}
