import { countLeading, percentile, sum } from "../../../base/index.ts";
import { NO_CAUSE } from "../../../kernel/index.ts";
import { isMessage, type ReplicaPhase } from "../../../runtime/index.ts";
import type { SeriesName } from "../../../scenario/index.ts";
import type { CheckView, RunInfo } from "../../api.ts";
import { estimateThroughputLimit, limitApplies } from "../load/bottleneck.ts";
import type { CallGroup } from "../load/call-graph.ts";
import { BIN_US } from "../load/latencies.ts";
import { loadOf, type ChartedGauge, type RunLoad } from "../load/run-load.ts";
import type { RunData } from "../run-data.ts";
import { hasValidResponse, type Operation } from "../trace/operations.ts";
import { isStaleRead } from "../trace/staleness.ts";
import type { SeriesValues } from "./figure-data.ts";

/** A run, as far as it has been simulated. */
export interface RunSoFar {
  readonly info: RunInfo;
  readonly data: RunData;
  readonly computedUs: number;
  readonly done: boolean;
  /** The verdicts. Empty while they are being computed, and undefined if they must not be shown. */
  readonly checks?: readonly CheckView[] | undefined;
}

/** `oldest-request` is the age of the oldest open operation, which stands in for latency during an outage. */
export type Quantity = SeriesName | "oldest-request";

/** More points would only add noise. */
const MAX_POINTS = 75;

/** Returns the time per point: 1, 2 or 5 times a power of ten, and at least the sampling interval. */
export function intervalFor(spanUs: number): number {
  const atLeast = Math.max(BIN_US, spanUs / MAX_POINTS);
  const decade = 10 ** Math.floor(Math.log10(atLeast));
  return [1, 2, 5, 10].map((step) => step * decade).find((width) => width >= atLeast)!;
}

/** Returns the end of each interval. The last one ends with the last sample, so it may be shorter. */
export function pointTimes(untilUs: number, intervalUs: number): number[] {
  const endUs = Math.max(1, Math.floor(untilUs / BIN_US)) * BIN_US;
  return Array.from({ length: Math.ceil(endUs / intervalUs) }, (_, at) =>
    Math.min(endUs, (at + 1) * intervalUs),
  );
}

/** Computes a quantity for the interval (fromUs, toUs]. It is called for consecutive intervals. */
type Reader = (fromUs: number, toUs: number) => number | undefined;

const caches = new WeakMap<RunData, Map<string, { read: Reader; values: (number | undefined)[] }>>();

/**
 * Returns a quantity of some nodes for each interval that has been simulated. Each value is computed once while the run
 * grows, and once more when it is done, because capacities and unhandled requests are known only then.
 */
export function seriesValues(
  run: RunSoFar,
  name: Quantity,
  nodes: readonly number[],
  intervalUs: number,
): SeriesValues {
  const { info, data, done } = run;
  const load = loadOf(info, data);
  let cache = caches.get(data);
  if (cache === undefined) caches.set(data, (cache = new Map()));
  // The verdicts arrive after the run's data. Until then, a count of zero would be a false result.
  if (name === "delivery-violations" && run.checks?.length === 0) return [];
  const violations = name === "delivery-violations" ? violationTimes(run).length : 0;
  const key = `${name} ${intervalUs} ${done} ${violations} ${nodes.join()}`;
  if (!cache.has(key)) cache.set(key, { read: readerOf(name, new Source(run, load, nodes)), values: [] });
  const { read, values } = cache.get(key)!;
  const computedUs = done ? Infinity : run.computedUs - 1;
  const knownUs = data.samples === undefined ? computedUs : Math.min(computedUs, load.sampledUs);
  for (const toUs of pointTimes(info.untilUs, intervalUs).slice(values.length)) {
    if (toUs > knownUs) break;
    values.push(read(values.length * intervalUs, toUs));
  }
  return values;
}

/** The gauges of the series that add up their nodes' peaks. */
const SUMMED_GAUGES: Partial<Record<Quantity, ChartedGauge>> = {
  "queue-length": "queued",
  "consumer-lag": "consumer-lag",
  "cache-size": "entries",
};

/** Returns whether a series adds the peaks of several nodes. They need not coincide, so the sum can exceed the peak total. */
export function isSumOfPeaks({ info, data }: RunSoFar, name: Quantity, nodes: readonly number[]): boolean {
  const gauge = SUMMED_GAUGES[name];
  return gauge !== undefined && loadOf(info, data).levels(gauge, nodes, 0).length > 1;
}

function readerOf(name: Quantity, source: Source): Reader {
  return READERS[name](source);
}

const READERS: Readonly<Record<Quantity, (source: Source) => Reader>> = {
  "offered-load": (source) =>
    source.rate("attempts", "unsent") ??
    // An attempt that finds no ready replica is load on the system, but not on any one replica.
    (source.hasWholeGroups() ? source.rate("offered", "no-replica") : source.rate("offered")) ??
    source.tracedRate("sentUs"),
  "new-requests": (source) => source.rate("started") ?? source.startRate(),
  goodput: (source) => source.rate("ok") ?? source.completionRate(hasValidResponse),
  errors: (source) =>
    source.rate("failed", "unknown") ?? source.completionRate((one) => !hasValidResponse(one)),
  "decode-errors": (source) => source.rate("decode-errors") ?? NONE,
  "records-defaulted": (source) => source.rate("records-defaulted") ?? NONE,
  "records-misread": (source) => source.rate("records-misread") ?? NONE,
  retries: (source) => source.rate("offered-retries") ?? NONE,
  throughput: (source) =>
    source.rate("served") ??
    source.rate("acknowledged") ??
    source.rate("processed") ??
    source.rate("hits", "misses", "stale", "writes") ??
    source.tracedRate("handledUs"),
  capacity: capacityOf,
  rejected: (source) => source.rate("rejected", "throttled", "shed", "dropped", "rejected-locally") ?? NONE,
  "server-errors": (source) => source.rate("failed") ?? NONE,
  "cache-hits": (source) => source.rate("hits") ?? NONE,
  "cache-misses": (source) => source.rate("misses") ?? NONE,
  "cache-fetches": (source) => source.rate("fetched") ?? NONE,
  "stale-hits": (source) => source.rate("stale") ?? NONE,
  evictions: (source) => source.rate("evicted") ?? NONE,
  redeliveries: (source) => source.rate("redelivered") ?? NONE,
  reads: (source) => source.completionRate(({ f, outcome }) => f === "read" && outcome === "ok"),
  "stale-reads": (source) =>
    source.completionRate((one) => isStaleRead(source.run.info, source.run.data, one)),
  "delivery-violations"({ run }) {
    const times = violationTimes(run);
    return (fromUs, toUs) => ((countUntil(times, toUs) - countUntil(times, fromUs)) * 1e6) / (toUs - fromUs);
  },
  "latency-p50": (source) => source.latency(0.5),
  "latency-p99": (source) => source.latency(0.99),
  "latency-mean": (source) => ratio(source.rate(...source.latencyParts()), source.rate("ok"), 1e-3),
  "oldest-request": (source) => source.oldestRequest(),
  "time-in-system": (source) => ratio(source.rate("residence-time"), source.rate("departed"), 1e-3),
  "message-age": (source) => ratio(source.peak("age", Math.max), () => 1e3),
  "queue-length": (source) => source.peak("queued") ?? source.tracedBacklog(),
  "longest-queue": (source) => source.peak("queued", Math.max) ?? NONE,
  "queue-limit": (source) => positive(source.level("limit")),
  active: (source) => source.level("active"),
  concurrency: (source) => positive(source.level("concurrency")),
  unacknowledged: (source) => source.level("in-flight-deliveries"),
  "resource-holders": (source) => source.level("holders"),
  "resource-waiters": (source) => source.level("acquire-queue-length"),
  "pool-size": (source) => positive(source.level("pool-size")),
  "consumer-lag": (source) => source.peak("consumer-lag") ?? NONE,
  "dead-letters": (source) => source.level("dead-letters"),
  rebalances: (source) => source.level("rebalances"),
  deliveries: (source) => source.rate("messages-delivered") ?? NONE,
  "messages-missed": (source) => source.level("messages-missed"),
  "subscriber-requests": (source) => source.rate("subscriber-requests") ?? NONE,
  "connected-subscribers": (source) => source.level("connected-subscribers"),
  "delivery-latency": (source) =>
    ratio(source.rate("delivery-latency-sum"), source.rate("messages-delivered"), 1e-3),
  "buffered-messages": (source) => source.level("buffered-messages"),
  "in-sync-replicas": (source) => source.observedLevel("in-sync"),
  "cache-size": (source) => source.peak("entries") ?? NONE,
  "unflushed-writes": (source) => source.level("unwritten"),
  "healthy-backends": (source) => (_, toUs) => Math.max(0, ...source.levels("healthy", toUs)),
  "desired-replicas": (source) => (_, toUs) => source.load.desiredReplicas(source.nodes, toUs),
  "ready-replicas": (source) => source.replicas(["ready"]),
  replicas: (source) => source.replicas(["starting", "ready", "unready", "restarting"]),
  "keys-moved": (source) => source.level("keys-moved"),
  "sagas-completed": (source) => source.level("sagas-completed"),
  "sagas-compensated": (source) => source.level("sagas-compensated"),
  "sagas-unfinished": (source) => (_, toUs) =>
    source.total("sagas-started", toUs) -
    source.total("sagas-completed", toUs) -
    source.total("sagas-compensated", toUs),
  availability(source) {
    const all = source.rate("ok", "failed", "unknown") ?? source.completionRate(() => true);
    return ratio(readerOf("goodput", source), all, 100);
  },
  utilization: (source) => ratio(source.rate("busy-slot-time"), source.rate("available-slot-time"), 100),
  "cpu-utilization": (source) =>
    ratio(source.rate("busy-core-time"), source.rate("available-core-time"), 100),
  "disk-utilization": (source) => source.percentOfTime("disk-busy-time"),
  "write-stall": (source) => source.percentOfTime("write-stall-time"),
  "autoscaler-utilization"({ run: { info, data }, nodes }) {
    const controllers = new Set(nodes.map((node) => info.nodes[node]!.slot?.controller));
    return (_, toUs) =>
      data
        .notesOf("autoscaler-utilization")
        .findLast(({ node, timeUs }) => timeUs <= toUs && controllers.has(node))?.value;
  },
  "hit-ratio": (source) => ratio(source.rate("hits", "stale"), source.rate("hits", "stale", "misses"), 100),
  attempts: (source) => ratio(source.rate("completed-attempts"), source.rate("ok", "failed", "unknown")),
  "burn-rate"(source) {
    const budget = 1 - Math.max(...source.groups.map((group) => source.load.objectiveOf(group)));
    return ratio(
      source.rate("failed", "unknown", "slow"),
      source.rate("ok", "failed", "unknown"),
      1 / budget,
    );
  },
};

const NONE: Reader = () => undefined;

function ratio(part = NONE, whole = NONE, factor = 1): Reader {
  return (fromUs, toUs) => {
    const [numerator, denominator = 0] = [part(fromUs, toUs), whole(fromUs, toUs)];
    return numerator === undefined || denominator === 0 ? undefined : (factor * numerator) / denominator;
  };
}

/** A limit of 0 means that there is none, or that the node is down. */
function positive(read: Reader): Reader {
  return (fromUs, toUs) => read(fromUs, toUs) || undefined;
}

/** For clients, the capacity is the load at which the first of the services that their requests reach saturates. */
function capacityOf({ run: { info, done }, load, nodes, groups }: Source): Reader {
  const isClients = groups[0]?.kind === "clients";
  const [name, ...others] = new Set(groups.flatMap((group) => (isClients ? group.calls : group.name)));
  if (name === undefined || others.length > 0) return NONE;
  const system = load.group(name)!;
  const members = isClients ? system.nodes : nodes;
  if (system.kind !== "service") {
    const { cpuPerEventUs } = info.nodes[members[0]!]!;
    return members.length === 1 && cpuPerEventUs !== undefined ? () => 1e6 / cpuPerEventUs : NONE;
  }
  if (members.length < system.nodes.length) return NONE;
  const limits = new Map<string, number | undefined>();
  return (_, toUs) => {
    const row = load.rowAt(toUs);
    if (!isClients || system.calls.length === 0) return load.service(name, row).capacity;
    if (!done || !limitApplies(load, name, row)) return undefined;
    const configuration = load.configurationAt(row);
    if (!limits.has(configuration))
      limits.set(configuration, estimateThroughputLimit(load, name, row)?.perSecond);
    return limits.get(configuration);
  };
}

/** Reads the measurements of a set of nodes. A run without services has no samples, so its trace is read instead. */
class Source {
  readonly run: RunSoFar;
  readonly load: RunLoad;
  readonly nodes: readonly number[];
  /** The systems and client groups that the nodes belong to. */
  readonly groups: readonly CallGroup[];
  readonly #members: ReadonlySet<number>;

  constructor(run: RunSoFar, load: RunLoad, nodes: readonly number[]) {
    this.run = run;
    this.load = load;
    this.nodes = nodes;
    this.#members = new Set(nodes);
    this.groups = load.groups.filter((group) => group.nodes.some((node) => this.#members.has(node)));
  }

  hasWholeGroups(): boolean {
    return this.groups.every(({ nodes }) => nodes.every((node) => this.#members.has(node)));
  }

  levels(measure: string, timeUs: number): readonly number[] {
    return this.load.levels(measure, this.nodes, this.load.rowAt(timeUs));
  }

  total(measure: string, timeUs: number): number {
    return sum(this.levels(measure, timeUs));
  }

  level(measure: string): Reader {
    return (_, toUs) => this.total(measure, toUs);
  }

  /** Like `level`, for the nodes' view of other nodes. It has no value while one of them is down or paused. */
  observedLevel(measure: string): Reader {
    return (_, toUs) =>
      this.nodes.every((node) => this.load.statusOf(node, toUs) === "up")
        ? this.total(measure, toUs)
        : undefined;
  }

  /** Counts the replicas that are in one of some phases at the end of the interval. */
  replicas(phases: readonly (ReplicaPhase | undefined)[]): Reader {
    return (_, toUs) =>
      this.nodes.filter((node) => phases.includes(this.load.replicaPhaseOf(node, toUs))).length;
  }

  /** Returns the rate of the sum of some counters, or undefined if the nodes have none of them. */
  rate(...measures: string[]): Reader | undefined {
    if (!measures.some((measure) => this.levels(measure, 0).length > 0)) return undefined;
    const { load } = this;
    return (fromUs, toUs) => {
      const spanUs = load.timeAt(load.rowAt(toUs)) - load.timeAt(load.rowAt(fromUs));
      const growth = sum(measures.map((measure) => this.total(measure, toUs) - this.total(measure, fromUs)));
      return spanUs > 0 ? (growth * 1e6) / spanUs : undefined;
    };
  }

  /** Returns the percentage of time that a counter of microseconds covers, averaged over the nodes that have it. */
  percentOfTime(measure: string): Reader {
    return ratio(this.rate(measure), () => this.levels(measure, 0).length * 1e6, 100);
  }

  /** Combines the peaks of a gauge at each node, so that a burst between two samples is visible. */
  peak(measure: ChartedGauge, combine = (...peaks: number[]) => sum(peaks)): Reader | undefined {
    if (this.levels(measure, 0).length === 0) return undefined;
    const { load, nodes } = this;
    return (fromUs, toUs) => combine(...load.peaksOf(measure, nodes, load.rowAt(toUs), toUs - fromUs));
  }

  /** Returns the counters that add up to the latency of a client's successful operations. */
  latencyParts(): string[] {
    return this.run.info.measures.flatMap(({ node, name }) =>
      node === this.nodes[0] && name.endsWith("-time") ? name : [],
    );
  }

  startRate(): Reader {
    const { operations } = this.run.data;
    const started = (timeUs: number): number =>
      sum(
        this.nodes.map((node) => {
          const own = operations.ofNode(node);
          return countLeading(own.length, (index) => own[index]!.invokeUs < timeUs);
        }),
      );
    return (fromUs, toUs) => ((started(toUs) - started(fromUs)) * 1e6) / (toUs - fromUs);
  }

  completionRate(isWanted: (operation: Operation) => boolean): Reader {
    if (this.run.info.isCounted) return NONE;
    return (fromUs, toUs) => (this.completed(fromUs, toUs).filter(isWanted).length * 1e6) / (toUs - fromUs);
  }

  completed(fromUs: number, toUs: number): Operation[] {
    return completedBetween(this.run.data, fromUs, toUs).filter(({ node }) => this.#members.has(node));
  }

  latency(fraction: number): Reader {
    const { load, groups, nodes } = this;
    // The latencies of whole groups count a read-modify-write update as one request, as the metrics do.
    const isWhole =
      this.run.data.samples !== undefined && sum(groups.map((one) => one.nodes.length)) === nodes.length;
    const quantile: Reader = (fromUs, toUs) => {
      if (isWhole) return load.latencyQuantile(groups, fraction, fromUs / BIN_US, toUs / BIN_US);
      const all = this.completed(fromUs, toUs).filter(hasValidResponse);
      const sorted = all.map(({ invokeUs, completeUs }) => completeUs - invokeUs).sort((a, b) => a - b);
      return sorted.length === 0 ? undefined : percentile(sorted, fraction);
    };
    return ratio(quantile, () => 1e3);
  }

  oldestRequest(): Reader {
    const { all } = this.run.data.operations;
    let first = 0;
    return (_, toUs) => {
      while (first < all.length && (all[first]!.completeUs <= toUs || !this.#members.has(all[first]!.node)))
        first++;
      const ageUs = toUs - (all[first]?.invokeUs ?? toUs);
      return ageUs > 0 ? ageUs / 1e3 : undefined;
    };
  }

  tracedRate(time: "sentUs" | "handledUs"): Reader {
    const times = this.#requests()?.[time];
    if (times === undefined) return NONE;
    return (fromUs, toUs) => ((countUntil(times, toUs) - countUntil(times, fromUs)) * 1e6) / (toUs - fromUs);
  }

  /** The trace does not record when a request reaches a queue, so this includes the requests in transit. */
  tracedBacklog(): Reader {
    const requests = this.#requests();
    if (requests === undefined) return NONE;
    return (_, toUs) => countUntil(requests.sentUs, toUs) - countUntil(requests.handledUs, toUs);
  }

  /**
   * Returns the sorted times at which the requests from these clients, or to these replicas, were sent and were handled
   * or lost. The trace has a request only once it is handled, so they are unknown until the run is done.
   */
  #requests(): Record<"sentUs" | "handledUs", Float64Array> | undefined {
    const { info, data, done } = this.run;
    if (!done || info.isCounted) return undefined;
    const { length, kind, node, peer, tag, timeUs } = data.columns;
    const isClients = this.groups[0]?.kind === "clients";
    const isWanted = (from: number, to: number, id: number): boolean =>
      this.#members.has(isClients ? from : to) && info.tags[id]?.family === "client" && !info.tags[id].reply;
    const causes = data.pending.flatMap((one) => (isWanted(one.from, one.to, one.tag) ? one.cause : []));
    const handledUs: number[] = [];
    for (let record = 0; record < length; record++) {
      if (!isMessage(kind[record]!) || !isWanted(peer[record]!, node[record]!, tag[record]!)) continue;
      causes.push(data.columns.causeOf(record));
      handledUs.push(timeUs[record]!);
    }
    const sentUs = Float64Array.from(causes, (event) => (event === NO_CAUSE ? 0 : timeUs[event]!)).sort();
    return { sentUs, handledUs: Float64Array.from(handledUs) };
  }
}

function violationTimes({ checks = [] }: RunSoFar): Float64Array {
  return Float64Array.from(checks.flatMap(({ violationTimesUs = [] }) => violationTimesUs)).sort();
}

function countUntil(timesUs: Float64Array, untilUs: number): number {
  return countLeading(timesUs.length, (index) => timesUs[index]! <= untilUs);
}

/** Returns the operations that completed in (fromUs, toUs], in that order. */
export function completedBetween(
  { keyEvents, operations }: RunData,
  fromUs: number,
  toUs: number,
): Operation[] {
  const [from, to] = [keyEvents.rankAfter("operation", fromUs), keyEvents.rankAfter("operation", toUs)];
  return Array.from(
    { length: to - from },
    (_, at) => operations.all[keyEvents.valueAt("operation", from + at)]!,
  );
}
