import { assert, countLeading, isDeepEqual, lastOf, valueAt, valuesOf } from "../../base/index.ts";
import {
  defaultResult,
  measureNode,
  type MeasuredSpan,
  type Node,
  type NodeId,
  type ProgramMetric,
  type TrackedGauge,
} from "../../runtime/index.ts";
import { rightCensored, sampledMetricFields, type Bounds, type Metric, type RunView } from "./metric.ts";
import { perSecond } from "./operation-metrics.ts";
import { MIN_OVERDUE_US } from "../../metrics/index.ts";
import { QUEUED, unitOf } from "./metric-names.ts";

/** Implements a metric that is declared in terms of the programs' counters and gauges. */
export function toMetric(declared: ProgramMetric): Metric {
  const { name, description } = declared;
  const fields = {
    ...sampledMetricFields(name, description),
    unit: unitOf(declared),
    scaling: declared.scaling,
  };
  const inUnit = (value: number | null): number | null =>
    value !== null && fields.unit === "ms" ? value / 1000 : value;
  if (declared.kind === "derived")
    return {
      ...fields,
      ...(declared.isFraction && { isFraction: true }),
      compute: (view) => declared.compute(spanOf(view)),
      note: (view) => declared.note?.(spanOf(view)) ?? "",
      whyUnknown: (view) => declared.whyUnknown?.(spanOf(view)),
    };
  const { measure } = declared;
  if (declared.kind === "counter")
    return {
      ...fields,
      compute(view) {
        const servers =
          declared.excludesClients && idsOf(view.cluster.nodes.filter(({ isReplica }) => isReplica));
        return inUnit(counterIncrease(view, measure, view.replicas ?? servers));
      },
      whyNone: () => "none of these nodes runs a program that reports it",
    };
  if (declared.kind === "max") {
    const metric: Metric = {
      ...fields,
      description: `${description} The value is exact, not sampled.`,
      compute: (view) =>
        declared.events !== undefined && spanOf(view).increase(declared.events) === 0
          ? null
          : inUnit(resultOf(view, measure)),
      ...(declared.isAge && { bounds: (value, view) => risingAgeBounds(value, view, measure) }),
    };
    return declared.isObserved ? censoredIfUnobserved(metric, measure) : metric;
  }
  return {
    ...fields,
    description:
      `Time from the start, or from the beginning of the span, until ${description} at some node: \`${name} >= 40\`, or \`<= 5\`; ` +
      "by default, 1 or more. The value is exact. An upper limit must hold after all events of an instant, and a node that is down never meets it. None if the threshold is never reached.",
    hasLevel: true,
    compute(view) {
      const timeUs = resultOf(view, measure) ?? Infinity;
      return timeUs === Infinity ? null : inUnit(timeUs - view.fromUs);
    },
    ...rightCensored((view) => (resultOf(view, measure) === null ? undefined : view.untilUs - view.fromUs)),
  };
}

/** Wraps a maximum, so that it is a lower bound if a node that reports the gauge did not run. A bound of 0 is unknown. */
function censoredIfUnobserved(metric: Metric, measure: string): Metric {
  const gapOf = ({ cluster, replicas, fromUs, untilUs }: RunView): string | undefined => {
    const statuses = valuesOf(cluster.notes).filter(
      ({ kind, node, timeUs }) =>
        kind === "status" &&
        timeUs < untilUs &&
        replicas?.has(node) !== false &&
        cluster.nodes[node]!.program.metrics?.measures[measure] !== undefined,
    );
    const stop = Array.from(Map.groupBy(statuses, ({ node }) => node).values())
      .flatMap((own) => own.filter((_, at) => (own[at + 1]?.timeUs ?? Infinity) > fromUs))
      .find(({ text }) => text !== "up");
    return stop && `${cluster.nameOf(stop.node)} was ${stop.text} and could not observe failures`;
  };
  const whyUnknown = (view: RunView): string | undefined =>
    metric.compute(view) === 0 ? gapOf(view) : undefined;
  return {
    ...metric,
    description: `${metric.description} If the node that reports it is down or paused in the time span, the value is a lower bound, and unknown instead of 0.`,
    compute: (view) => (whyUnknown(view) === undefined ? metric.compute(view) : null),
    whyUnknown,
    note(view) {
      const gap = gapOf(view);
      return gap === undefined || metric.compute(view) === 0 ? "" : `a lower bound: ${gap}`;
    },
    bounds(value, view) {
      const gap = gapOf(view);
      return value === null || gap === undefined
        ? undefined
        : { low: value, high: Infinity, reason: `but ${gap}` };
    },
  };
}

function spanOf(view: RunView): MeasuredSpan {
  const selected = view.cluster.nodes.filter(
    ({ id, isReplica }) => isReplica && view.replicas?.has(id) !== false,
  );
  return {
    nodes: selected,
    durationUs: view.untilUs - view.fromUs,
    increase: (measure, nodes) => counterIncrease(view, measure, nodes && idsOf(nodes)),
    atEnd: (measure) => counterIncrease({ ...view, fromUs: 0 }, measure),
    increaseInUse: (measure, nodes = selected) => increaseInUse(view, measure, nodes),
  };
}

function idsOf(nodes: readonly Node[]): ReadonlySet<NodeId> {
  return new Set(nodes.map(({ id }) => id));
}

/** The periods in which a shard was in use are rounded down to sample times. */
function increaseInUse(view: RunView, measure: string, nodes: readonly Node[]): number | null {
  if (counterIncrease(view, measure, idsOf(nodes)) === null) return null;
  let total = 0;
  for (const alike of Map.groupBy(nodes, ({ inUse }) => JSON.stringify(inUse)).values())
    for (const period of alike[0]!.inUse ?? [{ fromUs: 0, toUs: Infinity }]) {
      const [fromUs, untilUs] = [Math.max(view.fromUs, period.fromUs), Math.min(view.untilUs, period.toUs)];
      const part = { ...view, whole: view.whole ?? view, fromUs, untilUs };
      if (fromUs < untilUs) total += counterIncrease(part, measure, idsOf(alike)) ?? 0;
    }
  return total;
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
  const rows = valuesOf(gauges.intervals).filter(({ endUs }) => endUs > fromUs && endUs <= untilUs);
  const reachesEnd = (part?.toUs ?? Infinity) > whole.untilUs;
  if (reachesEnd && untilUs >= (lastOf(gauges.intervals)?.endUs ?? 0))
    rows.push(gauges.openInterval(untilUs));
  const isSelected = gauges.probes.map((probe) => isTracked(probe) && replicas?.has(probe.node.id) !== false);
  if (rows.length === 0 || !isSelected.includes(true)) return null;
  const combine = level === undefined ? Math.max : Math.min;
  let result = defaultResult({ measure, range: level });
  for (const { probes, results } of rows)
    probes.forEach((probe, at) => {
      if (isSelected[probe]) result = combine(result, results[at]!);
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

/**
 * The metrics of the counters and gauges that clients, the simulator or several kinds of programs report. They are exact
 * at sample times and at the end of the run.
 */
export const sampledMetrics: readonly Metric[] = [
  {
    ...counterMetric(
      "requests",
      "arrived",
      "Requests that arrived at services, balancers, queues and streams, paused or not, including retries but not health checks or heartbeats. A request counts at each node on its way; select one system with `of`. If `of` selects only caches and stores, it counts the requests that were sent to them. A request that waits for the node's `cpuPerEvent` counts when its turn comes, unless it arrived during a pause.",
    ),
    compute: (view) =>
      counterIncrease(view, "arrived") ?? (view.replicas ? counterIncrease(view, "offered") : null),
  },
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
    scaling: "proportional",
    compute(view) {
      const [waited, delayed] = [counterIncrease(view, "waited"), counterIncrease(view, "delayed")];
      return waited === null ? delayed : waited + (delayed ?? 0);
    },
  },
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
  globalCounterMetric("attempts", "attempts", "Requests that clients sent, including retries."),
  {
    ...sampledMetricFields(
      "offered-load",
      "Attempts that clients made per second of virtual time, including retries, hedges and attempts that found no ready replica or whose lookup failed. Requests that a client's policy rejects before sending are not counted. Each read and compare-and-set of an `update` is an attempt.",
    ),
    unit: "per s",
    scaling: "proportional",
    scope: "clients",
    compute(view) {
      const attempts = counterIncrease(view, "attempts", view.clients);
      const unsent = counterIncrease(view, "unsent", view.clients) ?? 0;
      return attempts === null ? null : perSecond(attempts + unsent, view.untilUs - view.fromUs);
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
    scaling: "independent",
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
  toMetric({
    name: "queue-length max",
    kind: "max",
    measure: QUEUED,
    description:
      "The greatest number of requests or messages that waited at one node of any program, including requests that waited for its CPU or for it to resume from a pause. A request that has already started is not counted, even if it shares `cores` or waits for a bulkhead, a cache's fetch, a disk, a pool or a lock. For pools and locks, see `resource-waiters max`. Senders that a full queue blocks and unpublished changes in an outbox are not counted either. Data on the disk of a crashed node still counts.",
  }),
  toMetric({
    name: "time-until queue-length",
    kind: "time-until",
    measure: QUEUED,
    description: "a given number of requests wait for a slot, the CPU or the end of a pause",
  }),
];

export function counterMetric(name: string, measure: string, description: string): Metric {
  return toMetric({ name, kind: "counter", measure, description, scaling: "proportional" });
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
    scaling: "proportional",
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
  columns.forEach(({ node, name, fleet }, column) => {
    if (name !== measure || nodeIds?.has(node) === false) return;
    // At the end of the run, every member of a fleet reports its own value.
    const atEnd = (): number => (fleet === undefined ? measureAt(cluster.nodes[node]!, measure, endUs) : 0);
    const last = untilUs === endUs ? atEnd() : (to?.[column] ?? 0);
    sum = (sum ?? 0) + last - (from?.[column] ?? 0);
  });
  return sum;
}

/**
 * Returns whether any cache has had a miss since the start of the run. Reads the nodes' counters directly, so it also
 * works for runs that take no periodic samples.
 */
export function hasCacheMisses({ cluster, untilUs }: RunView): boolean {
  return cluster.nodes.some((node) =>
    ["misses", "local-misses"].some(
      (name) => node.program.metrics?.measures?.[name] !== undefined && measureAt(node, name, untilUs) > 0,
    ),
  );
}

export function measureAt(node: Node, measure: string, timeUs: number): number {
  if (measure === "delayed" || measure === "offered") return node[measure];
  if (node.device?.measures.includes(measure)) return node.device.measure(node, timeUs)[measure]!;
  return measureNode(node, timeUs)[Object.keys(node.program.metrics!.measures).indexOf(measure)]!;
}
