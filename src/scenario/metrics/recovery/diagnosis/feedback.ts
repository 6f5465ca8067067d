/**
 * Finds the feedback loop that keeps a bottleneck saturated. An effect counts as the loop only if the load would fit
 * the capacity without it. Retries on top of a load that is too high anyway are not the cause.
 */
import { sum } from "../../../../base/index.ts";
import { flowThrough, type Evidence, type Limit } from "./bottleneck.ts";
import { ratio, reachable, type Component, type LoadWindow } from "./load-window.ts";

/**
 * What sustains the saturation. `abandoned-work` is an overload in which most responses arrive after their caller has
 * timed out. `none` is a plain overload, a backlog that drains, a deadlock or an unavailable dependency.
 */
export type FeedbackLoop =
  | "client-retries"
  | "service-retries"
  | "hedging"
  | "redeliveries"
  | "cache-misses"
  | "ejections"
  | "abandoned-work"
  | "none"
  | "unknown";

/** The load on a bottleneck, in its own requests per second. */
export interface Demand {
  /** The arrivals, plus those that the queue in front holds back. */
  readonly offered: number;
  /** What `offered` would be without retries, hedges and redeliveries. */
  readonly firstAttempts: number;
  /** The measured throughput. */
  readonly throughput: number;
  /** The throughput at full utilization. Undefined if it cannot be measured. */
  readonly capacity: number | undefined;
  /** The callers that repeat requests, the one with the highest fraction of repeats first. */
  readonly repeaters: readonly Repeater[];
}

interface Repeater {
  readonly callers: readonly Component[];
  readonly fraction: number;
  readonly loop: FeedbackLoop;
}

/** A load within this fraction of the capacity can be on either side of it. */
export const MARGIN = 0.05;
/** The fewest completions from which a capacity is estimated. */
const MIN_COMPLETIONS = 20;

/** Returns the load on a bottleneck, or undefined if it cannot be measured. */
export function measureDemand(limit: Limit, window: LoadWindow): Demand | undefined {
  const { path, nodes, kind, utilization } = limit;
  const [queue, bottleneck] = [path[0]!, path.at(-1)!];
  const own = kind === "cpu" ? cpuFlow(limit, window) : serviceFlow(limit, window);
  if (own === undefined) return undefined;
  const flow = flowThrough(queue, window);
  // Scaling by the queue's overload is valid only if all of the bottleneck's requests pass through that queue.
  const sources = reachable([bottleneck], (one) => (one === queue ? [] : one.callers));
  const isOnlySource = Array.from(sources).every((one) => one.kind !== "clients");
  if (queue !== bottleneck && (!isOnlySource || flow.admitted === 0)) return undefined;
  const offered = queue === bottleneck ? own.offered : (own.offered * flow.offered) / flow.admitted;
  const route = [...routeTo(queue, window), ...path.slice(1)];
  const repeaters = route.flatMap((callee, at) =>
    at === 0 || callee.kind === "load-balancer"
      ? []
      : repeatsInto(callee, route.slice(0, at), window, callee === bottleneck ? own.retried : undefined),
  );
  const isOwnWork = kind === "work" || kind === "cores" || kind === "cpu";
  // A canceled request uses service time without completing, so the completions would understate the capacity.
  const isMeasurable =
    own.throughput >= window.perSecond(MIN_COMPLETIONS) &&
    (bottleneck.callees.length === 0 || window.rate(nodes, "expired") <= MARGIN * own.throughput) &&
    (nodes[0]!.program.forwarding?.ignoresCancellation?.(nodes[0]!.spec.options) !== false ||
      window.rate(nodes, "expired") === 0);
  return {
    offered,
    firstAttempts: repeaters.reduce((rate, { fraction }) => rate * (1 - fraction), offered),
    throughput: own.throughput,
    capacity: isOwnWork && isMeasurable ? own.throughput / utilization : undefined,
    repeaters: repeaters.filter(({ fraction }) => fraction >= MARGIN).sort((a, b) => b.fraction - a.fraction),
  };
}

interface Flow {
  readonly offered: number;
  readonly throughput: number;
  /** The fraction of the arrivals that are repeats. */
  readonly retried: number;
}

function serviceFlow({ nodes, kind }: Limit, window: LoadWindow): Flow | undefined {
  if (!window.has(nodes, "offered")) return undefined;
  const offered = window.rate(nodes, "offered");
  const isOwnWork = kind === "work" || kind === "cores";
  return {
    offered,
    throughput: window.rate(nodes, "served", "responses", ...(isOwnWork ? ["failed"] : [])),
    retried: ratio(window.rate(nodes, "offered-retries"), offered),
  };
}

/** Measures the requests of saturated CPUs. Every arrival has to wait, so the completions follow from the queue length. */
function cpuFlow({ nodes }: Limit, window: LoadWindow): Flow | undefined {
  const rates = nodes.map((node) => {
    const waits = window.waits(node, "CPU");
    const [first, last] = [waits[0]!, waits.at(-1)!];
    const rate = (count: (wait: typeof first) => number): number =>
      ((count(last) - count(first)) * 1e6) / (last.sample.timeUs - first.sample.timeUs);
    return {
      offered: rate(({ offered }) => offered),
      retries: rate(({ retries }) => retries),
      throughput: rate(({ delayed, sample }) => delayed - (sample.cpuQueues.get(node.id) ?? 0)),
    };
  });
  const total = (key: keyof (typeof rates)[number]): number => sum(rates.map((one) => one[key]));
  if (total("offered") === 0) return undefined;
  return {
    offered: total("offered"),
    throughput: total("throughput"),
    retried: total("retries") / total("offered"),
  };
}

/** Returns the components from a client group to `target`, taking the busiest caller at each step. */
function routeTo(target: Component, window: LoadWindow): Component[] {
  const route = [target];
  const rateOf = ({ nodes }: Component): number => window.rate(nodes, "attempts", "offered", "fetched");
  for (;;) {
    const [caller] = route[0]!.callers
      .filter((one) => !route.includes(one))
      .sort((a, b) => rateOf(b) - rateOf(a));
    if (caller === undefined) return route;
    route.unshift(caller);
  }
}

/**
 * Returns the repeats among the requests that arrive at `callee`. A load balancer passes its callers' retries on as
 * retries, so both are counted once, at the backend.
 */
function repeatsInto(
  callee: Component,
  upstream: readonly Component[],
  window: LoadWindow,
  measured: number | undefined,
): Repeater[] {
  const at = upstream.findLastIndex(({ kind }) => kind !== "load-balancer");
  if (at < 0) return [];
  const [caller, balancers] = [upstream[at]!, upstream.slice(at + 1)];
  const clients = (balancers[0] ?? callee).callers.filter(({ kind }) => kind === "clients");
  const clientNodes = clients.flatMap(({ nodes }) => nodes);
  const fraction =
    measured ??
    (window.has(callee.nodes, "offered")
      ? ratio(window.rate(callee.nodes, "offered-retries"), window.rate(callee.nodes, "offered"))
      : ratio(window.rate(clientNodes, "resent"), window.rate(clientNodes, "attempts")));
  const retrying = balancers.find(
    ({ nodes }) => window.rate(nodes, "retried") > window.rate(nodes, "offered-retries"),
  );
  if (retrying !== undefined) return [{ callers: [retrying], fraction, loop: "service-retries" }];
  if (caller.kind === "queue" || caller.kind === "stream")
    return [{ callers: [caller], fraction, loop: "redeliveries" }];
  if (caller.kind !== "clients") return [{ callers: [caller], fraction, loop: "service-retries" }];
  const isHedged = window.rate(clientNodes, "hedges") > window.rate(clientNodes, "retries");
  const callers = clients.filter(
    ({ nodes }) => !window.has(nodes, "resent") || window.rate(nodes, "resent") > 0,
  );
  return [{ callers, fraction, loop: isHedged ? "hedging" : "client-retries" }];
}

/** A feedback loop, with a sentence that states the evidence for it if the load figures do not. */
export interface Feedback {
  readonly loop: FeedbackLoop;
  /** The cache or load balancer that closes the loop. */
  readonly through?: Component;
  /** For `cache-misses`, the miss ratios before the fault and now. For `abandoned-work`, the fraction of late responses. */
  readonly fractions?: readonly number[];
}

/** @param before - The time before the fault, if the bottleneck was not congested then. */
export function findFeedback(
  limit: Limit,
  demand: Demand,
  { window, active }: Evidence,
  before: LoadWindow | undefined,
): Feedback {
  const bottleneck = limit.path.at(-1)!;
  const { offered, firstAttempts, throughput, capacity = throughput, repeaters } = demand;
  const upstream = Array.from(reachable([bottleneck], ({ callers }) => callers)).slice(1);
  const fits = (load: number): boolean => load < (1 - MARGIN) * throughput;
  if (offered < (1 - MARGIN) * capacity && repeaters.length === 0) return { loop: "none" };
  const [cache, ...others] = bottleneck.callers;
  if (cache?.kind === "cache" && others.length === 0 && before !== undefined) {
    const [was, is] = [missRatio(cache, before), missRatio(cache, window)];
    if (
      is > 2 * was &&
      fits((firstAttempts * was) / is) &&
      (!fits(firstAttempts) || fits((offered * was) / is))
    )
      return { loop: "cache-misses", through: cache, fractions: [was, is] };
  }
  if (repeaters.length > 0 && fits(firstAttempts)) return { loop: repeaters[0]!.loop };
  if (firstAttempts <= (1 + MARGIN) * capacity && repeaters.length > 0) return { loop: "unknown" };
  // If the same load was served before the fault and the fault is over, something has reduced the capacity.
  const wasServed = before !== undefined && before.rate(limit.nodes, "served") > (1 + 2 * MARGIN) * capacity;
  if (wasServed && active.length === 0) return { loop: "unknown" };
  const late = Math.max(
    0,
    ...upstream.map(({ nodes }) => ratio(window.rate(nodes, "late"), window.rate(nodes, "late", "timely"))),
  );
  return late >= 0.5 ? { loop: "abandoned-work", fractions: [late] } : { loop: "none" };
}

function missRatio({ nodes }: Component, window: LoadWindow): number {
  return ratio(window.rate(nodes, "misses"), window.rate(nodes, "misses", "hits", "stale"));
}

/**
 * Returns the load balancer that keeps ejecting the replicas of a congested service although none of them has a fault,
 * if the replicas could together serve the load. Ejected replicas are idle, so the service need not be saturated.
 */
export function findEjections(service: Component, { window, active }: Evidence): Component | undefined {
  const { nodes } = service;
  if (service.kind !== "service" || active.some(({ kind }) => kind !== "load" && kind !== "reconfigure"))
    return undefined;
  const demandUs = ratio(
    window.rate(nodes, "busy-slot-time") *
      (window.rate(nodes, "offered") - window.rate(nodes, "offered-retries")),
    window.rate(nodes, "served", "failed"),
  );
  if (demandUs >= window.rate(nodes, "available-slot-time")) return undefined;
  return service.callers.find(
    (caller) =>
      window.rate(caller.nodes, "ejections") > 0 &&
      window.mean(caller.nodes, "healthy") / caller.nodes.length < (1 - 2 * MARGIN) * nodes.length,
  );
}
