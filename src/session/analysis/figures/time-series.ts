/** Builds the time series of a run: those that a scenario declares as its key figure, and the standard charts. */
import {
  countBetween,
  countLeading,
  formatFaultName,
  formatTime,
  isDeepEqual,
  sum,
  type RateCurve,
} from "../../../base/index.ts";
import {
  LIMIT_SERIES,
  parseSeries,
  RATE_UNIT,
  REPLICA_UNIT,
  SERIES,
  type Figure,
  type SeriesName,
} from "../../../scenario/index.ts";
import { selectorsOfSlot } from "../../../runtime/index.ts";
import type { RunInfo } from "../../api.ts";
import { isMeasured, type CallGroup } from "../load/call-graph.ts";
import { loadOf, type RunLoad } from "../load/run-load.ts";
import type { FaultMark, Limit, Series, SeriesValues, TimeSeries } from "./figure-data.ts";
import {
  intervalFor,
  isSumOfPeaks,
  pointTimes,
  seriesValues,
  type Quantity,
  type RunSoFar,
} from "./run-series.ts";

export type TimeSeriesSpec = Omit<Figure, "kind"> & {
  /** Whether the labels already say which series are sums of node peaks, so that the title need not. */
  readonly labelsSums?: boolean;
};

/** Returns a scenario's key figure. The default is load and goodput if the clients generate load, and else the history. */
export function figureOf(info: RunInfo): Figure {
  return info.figure ?? { kind: hasLoad(info) ? "time-series" : "history" };
}

export function hasLoad({ nodes }: RunInfo): boolean {
  return nodes.some((node) => node.hasLoad);
}

/**
 * Returns whether a client group, or all clients, call only queues and streams. A successful request then means that
 * a message was enqueued, not that it was processed.
 */
export function onlyEnqueues(info: RunInfo, clients = "clients"): boolean {
  const groups = new Set(nodesNamed(info, clients).map((node) => info.nodes[node]!.group));
  const kinds = info.calls
    .filter(({ from }) => groups.has(from))
    .map(({ to }) => info.nodes.find(({ group }) => group === to)?.displayKind);
  return kinds.length > 0 && kinds.every((kind) => kind === "queue" || kind === "stream");
}

/** Defines the success rate that the topology shows for a run's clients. Returns undefined if it shows none. */
export function defineSuccess(info: RunInfo): string | undefined {
  if (info.measures.length === 0 || !hasLoad(info)) return undefined;
  return onlyEnqueues(info)
    ? "enqueued means accepted for delivery, but not necessarily processed."
    : "goodput is the rate of requests that succeed in time.";
}

/** Charts look up their nodes on every render. */
const selections = new WeakMap<RunInfo["nodes"], Map<string, readonly number[]>>();

/** Returns the IDs of the nodes that a name selects: a node, system, version, zone or client group, `clients` or `replicas`. */
export function nodesNamed({ nodes }: RunInfo, target: string): readonly number[] {
  let known = selections.get(nodes);
  if (known === undefined) selections.set(nodes, (known = new Map()));
  if (!known.has(target)) {
    // The name of a sharded system selects its shards instead of its router.
    const isSharded = nodes.some(({ shardOf }) => shardOf === target.split(".")[0]);
    const named = nodes.flatMap(({ name, group: own, slot, shardOf }, id) => {
      const group = isSharded ? shardOf : own;
      return [name, group, ...(slot ? selectorsOfSlot(group!, slot) : [])].includes(target) ? id : [];
    });
    known.set(
      target,
      named.length > 0 ? named : nodes.flatMap(({ kind }, id) => (`${kind}s` === target ? id : [])),
    );
  }
  return known.get(target)!;
}

/** A repair shows as the end of the span that it repairs. */
const REPAIRS = ["heal", "restart", "resume"];

export function faultMarksOf({ info, data, computedUs }: RunSoFar): FaultMark[] {
  // Faults of the same kind and time take effect in the order of the plan.
  const keyOf = (atUs: number, text: string): string => `${atUs} ${text.split(" ", 1)[0]!}`;
  const planned = Map.groupBy(
    info.faults.filter(({ disabled }) => !disabled),
    ({ atUs, text }) => keyOf(atUs, text),
  );
  const marks = data.faults.spans
    .filter(({ kind }) => !REPAIRS.includes(kind))
    .map(({ text, startUs, endUs = computedUs }) => ({
      label: planned.get(keyOf(startUs, text))?.shift()?.label ?? formatFaultName(text),
      fromUs: startUs,
      toUs: endUs,
    }));
  // The two directions of a failed link are separate faults with identical marks.
  return Array.from(new Map(marks.map((mark) => [JSON.stringify(mark), mark])).values());
}

/** The look of a series that is the only one of its name in a chart. */
const LOOKS: Partial<Record<string, Pick<Series, "tone" | "dash" | "area">>> = {
  "offered-load": { tone: "ink" },
  "new-requests": { tone: "muted" },
  goodput: { tone: "ok", area: {} },
  throughput: { tone: "blue", dash: "dashed" },
  errors: { tone: "fault", dash: "dash-dot" },
  "server-errors": { tone: "fault", dash: "dash-dot" },
  reads: { tone: "ink" },
  "stale-reads": { tone: "fault", area: {} },
  "delivery-violations": { tone: "fault", area: {} },
  rejected: { tone: "retry", dash: "dotted", area: {} },
  retries: { tone: "retry", area: {} },
  redeliveries: { tone: "retry", area: {} },
  "latency-p50": { tone: "blue", dash: "dashed" },
  "latency-p99": { tone: "ink" },
  "cache-fetches": { tone: "fault", area: {} },
  "queue-length": { tone: "ink", area: {} },
  "consumer-lag": { tone: "ink", area: {} },
  "resource-holders": { tone: "blue", area: {} },
  "resource-waiters": { tone: "fault", dash: "dash-dot" },
  "desired-replicas": { tone: "ink", dash: "dashed" },
  "ready-replicas": { tone: "ok", area: {} },
  replicas: { tone: "blue", dash: "dotted" },
  "cpu-utilization": { tone: "fault" },
  "autoscaler-utilization": { tone: "blue" },
  "sagas-completed": { tone: "ok" },
  "sagas-compensated": { tone: "blue", dash: "dashed" },
  "sagas-unfinished": { tone: "fault", area: {} },
};

/** Besides numbers of replicas, the series whose value holds until it next changes. */
const STEPPED: readonly SeriesName[] = ["autoscaler-utilization", "keys-moved"];

const LOAD_SERIES = ["offered-load", "capacity", "new-requests", "goodput"];

/** Returns the time per point of a chart, in microseconds. */
export function intervalOf(info: RunInfo, { from = 0, to = Infinity, interval }: TimeSeriesSpec): number {
  return interval ?? intervalFor(Math.min(to, info.untilUs) - from);
}

/** Computes a time series chart. Points after `seenUs` are left out. */
export function timeSeriesOf(run: RunSoFar, spec: TimeSeriesSpec, seenUs: number): TimeSeries {
  const { info } = run;
  const { from = 0, to = info.untilUs, cumulative = false } = spec;
  const interval = intervalOf(info, spec);
  const allTimesUs = pointTimes(info.untilUs, interval);
  const inRange = <T>(all: readonly T[], untilUs: number): T[] =>
    all.filter((_, at) => allTimesUs[at]! >= from && allTimesUs[at]! <= Math.min(to, untilUs));
  const valuesOf = (name: Quantity, nodes: readonly number[]): SeriesValues => {
    const values = seriesValues(run, name, nodes, interval);
    return inRange(cumulative ? runningTotal(values, allTimesUs, from) : values, seenUs);
  };
  // Latency covers only successes, so it says little while most requests fail.
  const oldestInOutages = (nodes: readonly number[]): SeriesValues => {
    const isOutage = valuesOf("availability", nodes).map((percent = 0) => percent < 50);
    return valuesOf("oldest-request", nodes).map((age, at, ages) => {
      const isStalled = (one: number): boolean => isOutage[one] === true && ages[one] !== undefined;
      return [at - 1, at, at + 1].some(isStalled) ? age : undefined;
    });
  };
  const requests = (spec.series ?? LOAD_SERIES).flatMap((text) => requestsOf(run, text));
  const lines = requests.filter(({ name }) => !LIMIT_SERIES.includes(name));
  const isOneName = lines.every(({ name }) => name === lines[0]!.name);
  const hasLooks = new Set(lines.map(({ name }) => name)).size === lines.length;
  const series = requests.map(({ name, of, label, nodes }, at): Series => {
    // Of two series with the same look, the first is styled by its position.
    const isDistinct = !requests.slice(at + 1).some((other) => isDeepEqual(LOOKS[other.name], LOOKS[name]));
    const isLimit = LIMIT_SERIES.includes(name);
    const isAmbiguous = of !== undefined && requests.some((other) => other.name === name && other.of !== of);
    const own = isAmbiguous
      ? isOneName && !isLimit
        ? of
        : `${SERIES[name].label} of ${of}`
      : SERIES[name].label;
    return {
      label: label ?? own,
      values: valuesOf(name, nodes),
      ...((SERIES[name].unit === REPLICA_UNIT || STEPPED.includes(name)) && { isStepped: true }),
      ...(isLimit ? { isLimit } : hasLooks && isDistinct && LOOKS[name]),
      ...(name === "latency-p99" &&
        hasLooks && { substitute: { label: "Oldest request", values: oldestInOutages(nodes) } }),
    };
  });
  // A running total and the lines of other runs have no measurement to compare with.
  const observed = (cumulative || spec.variants ? [] : requests).flatMap((request, at): Series[] => {
    const [, points] = Object.entries(info.observed ?? {}).find(([text]) => draws(run, text, request)) ?? [];
    if (points === undefined) return [];
    const { label, values } = series[at]!;
    const means = inRange(observedValues(points, allTimesUs), Infinity).slice(0, values.length);
    return [
      { label: `${label}, observed`, values: means, tone: "olive", dash: at % 2 ? "dash-dot" : "dashed" },
    ];
  });
  const first = (lines[0] ?? requests[0])!;
  const { unit, label } = SERIES[first.name];
  const isQueue = first.nodes.every((node) => info.nodes[node]!.displayKind === "queue");
  const counted = isQueue ? "messages" : isOneName && first.name === "resource-holders" ? "holders" : unit;
  const subject = isOneName
    ? label
    : unit === RATE_UNIT
      ? "Load"
      : lines.map(({ name }) => SERIES[name].label).join(", ");
  const limits = Object.entries(spec.limits ?? {}).map(([name, value]) => ({ label: name, value }));
  const title =
    spec.title ??
    (spec.series === undefined ? LOAD_TITLE : first.name.startsWith("latency") ? "Latency" : subject);
  const hasUnlabeledSum =
    spec.labelsSums !== true && lines.some((one) => isSumOfPeaks(run, one.name, one.nodes));
  return {
    title: hasUnlabeledSum ? `${title}, sum of node peaks` : title,
    unit: cumulative ? "total" : unit === "requests" ? counted : unit,
    timesUs: inRange(allTimesUs, Infinity),
    series: [...withRetries(series), ...observed],
    limits: [...limits, ...limitsOf(info, first.name, first.nodes)],
    ...(first.name.startsWith("latency") && { coverage: valuesOf("availability", first.nodes) }),
    ...(unit === "%" && { top: 100 }),
    ...(first.name === "burn-rate" && { isLogarithmic: true }),
  };
}

/** A rate that is computed from fewer requests is mostly noise. */
const MIN_WINDOW_REQUESTS = 10;

/** A curve shows means over whole runs, so the rates next to it are averaged over this many chart intervals. */
const CURVE_INTERVALS = 10;

/**
 * Returns the rows of the samples that bound the point that the standard charts, or the key figure, show at a time.
 * Before the first point, they bound the time so far. Unless the key figure has rates to agree with, a low request rate
 * gets a longer window, which does not extend across the start or end of a fault.
 */
export function chartedWindow(
  info: RunInfo,
  load: RunLoad,
  timeUs: number,
  isKeyFigure: boolean,
): readonly [fromRow: number, toRow: number] {
  const figure = isKeyFigure ? figureOf(info) : undefined;
  const spec = figure?.kind === "time-series" ? figure : undefined;
  const intervalUs = intervalOf(info, spec ?? {});
  const ends = pointTimes(info.untilUs, intervalUs).filter((endUs) => endUs <= timeUs);
  const toUs = ends.at(-1) ?? timeUs;
  const [from, to] = [load.rowAt(ends.at(-2) ?? 0), load.rowAt(toUs)];
  if (spec !== undefined && showsRates(spec)) return [from, to];
  const curveUs = figure?.kind === "curve" ? CURVE_INTERVALS * intervalUs : 0;
  const extended = Math.min(lowRateStart(load, to), load.rowAt(toUs - curveUs));
  return [Math.min(from, Math.max(extended, load.rowAt(load.periodAt(toUs - 1)[0]))), to];
}

function showsRates({ series = LOAD_SERIES, cumulative = false }: TimeSeriesSpec): boolean {
  const { unit } = SERIES[parseSeries(series[0]!)!.name as SeriesName];
  return !cumulative && (unit === RATE_UNIT || unit === "%");
}

/** Returns the row from which the clients' configured rate yields enough requests by the row `to`, excluding any burst. */
function lowRateStart(load: RunLoad, to: number): number {
  const clients = load.groups.filter(({ kind }) => kind === "clients").map(({ name }) => load.series(name));
  const perSecond = sum(clients.map((series) => series.at("load", to) ?? 0));
  if (perSecond === 0) return to;
  const first = load.rowAt(load.timeAt(to) - Math.round((MIN_WINDOW_REQUESTS * 1e6) / perSecond));
  const hasBurst = (skipped: number): boolean =>
    sum(clients.map((series) => series.between("started", first + skipped, to))) > 2 * MIN_WINDOW_REQUESTS;
  return first + countLeading(to - first, hasBurst);
}

const LOAD_TITLE = "Load and goodput";

interface Request {
  readonly name: SeriesName;
  readonly of: string | undefined;
  readonly label: string | undefined;
  readonly nodes: readonly number[];
}

function requestsOf({ info, data }: RunSoFar, text: string): Request[] {
  const { of, label, isByNode, ...request } = parseSeries(text)!;
  const name = request.name as SeriesName;
  const nodes = nodesNamed(info, of ?? (SERIES[name].scope === "replicas" ? "replicas" : "clients"));
  if (!isByNode) return [{ name, of, label, nodes }];
  const used = nodes.filter((node) => !data.nodes.isUnused(node));
  // A chart requires at least one line.
  return (used.length > 0 ? used : nodes.slice(0, 1)).map((node) => ({
    name,
    of: info.nodes[node]!.name,
    label,
    nodes: [node],
  }));
}

/** Returns whether a key of `view.observed` names a line of a chart. */
function draws(run: RunSoFar, text: string, { name, nodes }: Request): boolean {
  const [own] = requestsOf(run, text);
  return own!.name === name && isDeepEqual(own!.nodes, nodes);
}

/** Returns the mean of the line through the points in each interval, as far as it covers the interval. */
function observedValues(points: RateCurve, endsUs: readonly number[]): SeriesValues {
  return endsUs.map((endUs, at) => {
    const fromUs = Math.max(endsUs[at - 1] ?? 0, points[0]![0]);
    const toUs = Math.min(endUs, points.at(-1)![0]);
    if (fromUs < toUs) return countBetween(points, fromUs, toUs) / (toUs - fromUs);
    return points.length === 1 && fromUs === toUs ? points[0]![1] : undefined;
  });
}

function runningTotal(rates: SeriesValues, timesUs: readonly number[], fromUs: number): SeriesValues {
  let total = 0;
  return rates.map((rate = 0, at) =>
    timesUs[at]! <= fromUs
      ? 0
      : (total += Math.round((rate * (timesUs[at]! - (timesUs[at - 1] ?? 0))) / 1e6)),
  );
}

/** Shades the retries between the offered load and the new requests. While the two lines coincide, only one is drawn. */
function withRetries(series: readonly Series[]): readonly Series[] {
  const [offered, fresh] = (["offered-load", "new-requests"] as const).map((name) =>
    series.find(({ label }) => label === SERIES[name].label),
  );
  if (offered === undefined || fresh === undefined) return series;
  if (offered.values.every((value, at) => value === fresh.values[at]))
    return series.filter((one) => one !== fresh);
  // The offered load is below the new requests while a circuit breaker rejects them.
  const from = fresh.values.map((value = 0, at) => Math.min(value, offered.values[at] ?? 0));
  return series.map((one) => (one === offered ? { ...one, area: { tone: "retry", from } } : one));
}

/** Returns the limits that the scenario sets for a series of some clients, if they all have the same. */
function limitsOf(info: RunInfo, name: SeriesName, nodes: readonly number[]): Limit[] {
  const limit = (label: string, of: (node: RunInfo["nodes"][number]) => number): Limit[] => {
    const [value = Infinity, ...others] = new Set(nodes.map((node) => of(info.nodes[node]!)));
    return others.length === 0 && Number.isFinite(value) ? [{ label, value }] : [];
  };
  if (name === "burn-rate") return [{ label: "Budget", value: 1 }];
  if (name === "availability") return limit("SLO", ({ slo = Infinity }) => 100 * slo);
  if (!name.startsWith("latency")) return [];
  // The latency of a request that is retried can exceed the timeout.
  const hasRetries = nodes.some((node) => (info.nodes[node]!.policy?.maxAttempts ?? 1) > 1);
  return [
    ...limit(
      hasRetries ? "Timeout per attempt" : "Client timeout",
      ({ policy }) => (policy?.timeoutUs ?? Infinity) / 1e3,
    ),
    ...limit("SLO", ({ sloLatencyUs = Infinity }) => sloLatencyUs / 1e3),
  ];
}

/** The further charts of each kind of system. A chart is a title followed by its series. */
const SYSTEM_CHARTS: Partial<Record<CallGroup["kind"], readonly (readonly [string, ...SeriesName[]])[]>> = {
  service: [
    ["Throughput", "offered-load", "capacity", "throughput", "retries"],
    ["Slots in use", "utilization"],
    ["Time in system", "time-in-system"],
    ["Rejections and errors", "rejected", "server-errors"],
    ["Pools and locks", "resource-holders", "resource-waiters", "pool-size"],
    ["Sagas", "sagas-completed", "sagas-compensated", "sagas-unfinished"],
  ],
  cache: [
    ["Hit ratio", "hit-ratio"],
    ["Reads", "cache-hits", "cache-misses", "cache-fetches"],
    ["Stale hits and evictions", "stale-hits", "evictions"],
    ["Cache size", "cache-size"],
    ["Unflushed keys", "unflushed-writes"],
  ],
  queue: [
    ["Throughput", "offered-load", "throughput"],
    ["Message age", "message-age"],
    ["Unacknowledged", "unacknowledged"],
    ["Redeliveries and rejections", "redeliveries", "rejected"],
    ["Dead letters", "dead-letters"],
  ],
  stream: [
    ["Throughput", "offered-load", "throughput"],
    ["Message age", "message-age"],
    ["Redeliveries", "redeliveries"],
    ["Rebalances", "rebalances"],
  ],
};

/**
 * Returns the standard charts of a run with load: the three that are shown by default, and the others.
 *
 * @param selected - The system to chart. Default: all clients, and the queue of `congested`.
 * @param congested - The system whose queue the diagnosis explains. Default: the system with the longest queue.
 */
export function standardCharts(
  run: RunSoFar,
  selected?: CallGroup,
  congested?: string,
): Record<"main" | "more", TimeSeriesSpec[]> {
  const { info, data } = run;
  const load = loadOf(info, data);
  const longest = ({ name }: CallGroup): number => load.maxQueueLength(name, load.rowAt(load.sampledUs));
  const systems = load.groups.filter(isMeasured).toSorted((a, b) => longest(b) - longest(a));
  const system = selected ?? systems.find(({ name }) => name === congested) ?? systems[0];
  // The label is followed by the value at the playhead, so "Peak" alone would read as the peak of the whole run.
  const peak = `${formatTime(intervalOf(info, {}))} peak`;
  const at = (title: string, ...names: SeriesName[]): TimeSeriesSpec => ({
    title: `${title} at ${system!.name}`,
    labelsSums: true,
    // The topology shows a backlog at the playhead, and the chart its peak in each interval.
    series: names.map((name) => {
      const series = `${name} of ${system!.name}`;
      if (isSumOfPeaks(run, name, system!.nodes)) return `${series} as Sum over replicas (${peak}s)`;
      return ["queue-length", "consumer-lag"].includes(name) ? `${series} as ${peak}` : series;
    }),
  });
  const queue =
    system === undefined
      ? {
          title: "Queue length at servers",
          series: [data.samples ? "queue-length" : "queue-length as Queued or in transit"],
        }
      : system.kind === "stream"
        ? at("Consumer lag", "consumer-lag")
        : at("Queue length", "queue-length", ...(system.kind === "queue" ? (["queue-limit"] as const) : []));
  const [own, ...others] = (system === undefined ? [] : (SYSTEM_CHARTS[system.kind] ?? [])).map((chart) =>
    at(...chart),
  );
  const overall = atClients(LOAD_TITLE, ["offered-load", "capacity", "goodput"]);
  const latency = atClients("Latency", info.isCounted ? ["latency-mean"] : ["latency-p99", "latency-p50"]);
  const [first, second] = selected !== undefined && own !== undefined ? [own, overall] : [overall, own];
  const isSampled = data.samples !== undefined;
  const [replicas, ...otherReplicas] = (selected === undefined ? systems : [selected])
    .filter(({ controller }) => controller !== undefined)
    .map(({ name }) => ({
      title: `Replicas of ${name}`,
      series: [`desired-replicas of ${name}`, `ready-replicas of ${name}`],
    }));
  const main = [first, latency, replicas ?? queue];
  const shown = main.flatMap(({ series = [] }) => series).flatMap((text) => requestsOf(run, text));
  const observed = Object.keys(info.observed ?? {})
    .filter((text) => !shown.some((request) => draws(run, text, request)))
    .map((text) => ({ title: `Simulated and observed ${text}`, series: [text] }));
  return {
    main: [...observed, ...main],
    more: [
      ...(replicas === undefined ? [] : [queue, ...otherReplicas]),
      atClients(SERIES.errors.label, ["errors"]),
      atClients(SERIES.availability.label, ["availability"]),
      ...(isSampled ? [atClients(SERIES.attempts.label, ["attempts"])] : []),
      ...(isSampled && load.hasSlo ? [atClients("Error budget burn rate", ["burn-rate"])] : []),
      ...(second === undefined ? [] : [second]),
      ...others,
    ],
  };
}

function atClients(title: string, series: SeriesName[]): TimeSeriesSpec {
  return { title: `${title} at clients`, series };
}
