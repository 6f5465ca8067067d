/**
 * Measures the load on a bottleneck. Its arrivals understate that load, because every tier in front of it can queue or
 * reject requests. Each caller's part of the arrivals is therefore scaled by what the tiers on its routes hold back.
 */
import { mean, reachable, sum } from "../../../../base/index.ts";
import type { ClientOptions, ClientState } from "../../../../workloads/index.ts";
import { callsOf } from "../../../topology/stores.ts";
import {
  hasCostlyHandshakes,
  mayStartCold,
  flowThrough,
  slotUtilization,
  type Evidence,
  type Limit,
} from "./bottleneck.ts";
import { isAsync, policiesOf, possibleCalls, ratio, type Component, type LoadWindow } from "./load-window.ts";

export type RepeatKind = "client-retries" | "service-retries" | "hedging" | "redeliveries";

/** The load on a bottleneck, in its own requests per second. */
export interface Demand {
  /** The requests that reach the bottleneck. */
  readonly arrivals: number;
  /** The arrivals that deep health checks cause, if the bottleneck is a service. */
  readonly checks: number;
  /** The arrivals, plus those that the tiers in front hold back or reject. */
  readonly offered: number;
  /** A load within this fraction of the capacity can be on either side of it, because arrivals and service times are random. */
  readonly margin: number;
  /** The relative standard error of `capacity` and `throughput`. */
  readonly error: number;
  /** The measured throughput. */
  readonly throughput: number;
  /** The throughput at full utilization. Undefined if it cannot be measured. */
  readonly capacity: number | undefined;
  /** The callers that repeat requests, the one with the highest fraction of repeats first. */
  readonly repeaters: readonly Repeater[];
}

export interface Repeater {
  readonly callers: readonly Component[];
  readonly fraction: number;
  readonly loop: RepeatKind;
  /** All kinds of repeats that the callers make. The counters do not tell a service's retries from its hedges. */
  readonly kinds: readonly ("retries" | "hedges" | "redeliveries")[];
}

/** The smallest relative difference between two measurements that counts. */
export const MARGIN = 0.05;
/** A load of five times the measured capacity is an overload however much the service times vary. */
const MAX_MARGIN = 0.8;
const BATCHES = 6;
/** The fewest completions from which a capacity is estimated. */
const MIN_COMPLETIONS = 20;

/** Returns the load on a bottleneck, or undefined if it cannot be measured. */
export function measureDemand(
  limit: Limit,
  { window, active }: Pick<Evidence, "window" | "active">,
): Demand | undefined {
  const { path, nodes, kind, utilization } = limit;
  const bottleneck = path.at(-1)!;
  const own = kind === "cpu" ? cpuFlow(limit, window) : serviceFlow(limit, window);
  if (own === undefined) return undefined;
  const scale = scaleOf(path, own.retried, window);
  if (scale === undefined) return undefined;
  const isOwnWork = kind === "work" || kind === "cores" || kind === "cpu";
  // A canceled request uses service time without completing, so the completions would understate the capacity.
  const isMeasurable =
    own.throughput >= window.perSecond(MIN_COMPLETIONS) &&
    !mayStartCold(nodes, window) &&
    !hasCostlyHandshakes(nodes, window) &&
    unfinishedRate(nodes, window) <= 2 * MARGIN * own.throughput &&
    // A request that has entered a service has used only a part of its CPU time.
    (kind !== "cpu" || Math.abs(inFlightGrowth(nodes, window)) <= MARGIN * own.throughput) &&
    (bottleneck.callees.length === 0 || abortedRate(bottleneck, window) <= MARGIN * own.throughput) &&
    (!isCancelable(bottleneck) || window.rate(nodes, "expired") === 0);
  const repeaters = scale.repeaters
    .filter(({ fraction }) => fraction >= MARGIN)
    .sort((a, b) => b.fraction - a.fraction);
  const clients = Array.from(reachable([bottleneck], ({ callers }) => callers)).filter(
    (one) => one.kind === "clients" && window.rate(one.nodes, "started") > 0,
  );
  if (repeatsChangeMix(bottleneck, clients, repeaters, window)) return undefined;
  // Slots that wait for a call are not available for more work.
  const used = Math.max(utilization, kind === "work" ? slotUtilization(nodes, window) : 0);
  const offered = own.offered * scale.offered;
  // Repeats are not independent arrivals.
  const started = sum(clients.map((one) => window.rate(one.nodes, "started")));
  const requests = Math.min(offered, clients.length === 0 ? Infinity : started) / window.perSecond(1);
  if (requests === 0 && repeaters.length > 0) return undefined;
  // The variation that a repeating fault causes is not random, and the window covers whole cycles of it.
  const isCyclic = active.some(({ fromUs }) => fromUs >= window.fromUs);
  const error = isCyclic ? 0 : throughputError(nodes, window);
  return {
    arrivals: own.offered,
    checks: window.rate(nodes, "deep-checks"),
    offered,
    margin: Math.min(MAX_MARGIN, marginOf(requests, error)),
    error,
    throughput: own.throughput,
    capacity: isOwnWork && isMeasurable ? own.throughput / used : undefined,
    repeaters,
  };
}

/** Returns the scale of a bottleneck's arrivals. Deep health checks come from no client, so they must not be scaled. */
function scaleOf(path: readonly Component[], retried: number, window: LoadWindow): Scale | undefined {
  const bottleneck = path.at(-1)!;
  const checkShare = ({ nodes }: Component): number =>
    ratio(window.rate(nodes, "deep-checks"), window.rate(nodes, "arrived"));
  const scale = new Routes(path, window).scaleInto(bottleneck, retried);
  if (scale === undefined || Math.abs(scale.offered - 1) <= MARGIN) return scale;
  const upstream = Array.from(reachable([bottleneck], ({ callers }) => callers));
  if (checkShare(bottleneck) >= 1 - MARGIN) return { ...scale, offered: 1 };
  return upstream.every((one) => checkShare(one) < MARGIN) ? scale : undefined;
}

/**
 * Returns whether the load on a bottleneck per client request has fallen to less than half of what it was in a healthy
 * time. Something upstream then withholds load in a way that the counters do not show.
 */
export function isWithheld(
  { path, nodes }: Limit,
  offered: number,
  now: LoadWindow,
  before: LoadWindow,
): boolean {
  const upstream = Array.from(reachable(path.slice(-1), ({ callers }) => callers));
  const groups = upstream.filter(({ kind }) => kind === "clients");
  const growth = Math.min(
    ...groups.map((one) => ratio(now.rate(one.nodes, "started"), before.rate(one.nodes, "started"))),
  );
  return offered < (Math.min(1, growth) * before.rate(nodes, "offered")) / 2;
}

/**
 * Returns the relative error of a Poisson count: two standard errors, and at least `MARGIN`.
 *
 * @param error - The relative standard error of the value that the count is compared with.
 */
export function marginOf(count: number, error = 0): number {
  return Math.max(MARGIN, 2 * Math.sqrt(1 / count + error * error));
}

/**
 * Returns the relative standard error of a service's completions per unit of slot time, by the method of batch means. It
 * is large if a few slow requests can hold most of the slots.
 */
function throughputError(nodes: Limit["nodes"], window: LoadWindow): number {
  const steps = window.samples.length - 1;
  const count = Math.min(BATCHES, steps);
  const completions = window.rate(nodes, "served", "failed");
  const perSlotTime = ratio(completions, window.rate(nodes, "busy-slot-time"));
  if (perSlotTime === 0) return 0;
  const squares = Array.from({ length: count }, (_, at) => {
    const batch = window.slice(Math.round((at * steps) / count), Math.round(((at + 1) * steps) / count));
    const residual =
      batch.rate(nodes, "served", "failed") - perSlotTime * batch.rate(nodes, "busy-slot-time");
    return residual * residual;
  });
  return Math.sqrt(mean(squares) / (count - 1)) / completions;
}

/**
 * Returns whether repeats can favor some endpoints of a service. Endpoints differ in cost, so a count of requests then
 * does not measure the load.
 */
function repeatsChangeMix(
  { nodes }: Component,
  clients: readonly Component[],
  repeaters: readonly Repeater[],
  window: LoadWindow,
): boolean {
  if (repeaters.length === 0 || !hasDifferentEndpoints(nodes)) return false;
  return clients.length !== 1 || !retriesEverything(clients[0]!.nodes, repeaters, window);
}

/** Returns whether the cost of a request to a service can depend on its endpoint. */
export function hasDifferentEndpoints(nodes: Limit["nodes"]): boolean {
  const { endpoints = {} } = nodes[0]!.spec.options as { endpoints?: object };
  return new Set(Object.values(endpoints).map((steps) => JSON.stringify(steps))).size > 1;
}

/** Returns whether only clients repeat requests, and nearly all attempts of these clients time out. */
function retriesEverything(
  clients: Limit["nodes"],
  repeaters: readonly Repeater[],
  window: LoadWindow,
): boolean {
  return (
    repeaters.every(({ loop }) => loop === "client-retries") &&
    window.rate(clients, "timeouts") >= (1 - 2 * MARGIN) * window.rate(clients, "attempts")
  );
}

/**
 * Returns the rate by which a service's completions can differ from the work that it does. Requests that share cores or
 * wait for a call have used service time, but complete much later.
 */
function unfinishedRate(nodes: Limit["nodes"], window: LoadWindow): number {
  const [inFlight, queued] = [window.levels(nodes, ["in-flight"]), window.levels(nodes, ["queue-length"])];
  const change = inFlight.at(-1)! - queued.at(-1)! - (inFlight[0]! - queued[0]!);
  const isService = window.has(nodes, "run-queue-length");
  return isService ? window.perSecond(Math.abs(change) + window.mean(nodes, "run-queue-length")) : 0;
}

/** Returns the increase per second of the requests that have passed a service's CPU queue and have not completed. */
function inFlightGrowth(nodes: Limit["nodes"], window: LoadWindow): number {
  if (!window.has(nodes, "run-queue-length")) return 0;
  const inFlight = window.levels(nodes, ["in-flight"]);
  return window.perSecond(inFlight.at(-1)! - inFlight[0]!);
}

interface Flow {
  readonly offered: number;
  readonly throughput: number;
  /** The fraction of the arrivals that are repeats. */
  readonly retried: number;
}

function serviceFlow({ nodes, kind }: Limit, window: LoadWindow): Flow | undefined {
  // Caches and stores count neither their arrivals nor their completions.
  if (!window.has(nodes, "arrived")) return undefined;
  const offered = window.rate(nodes, "offered");
  const retried = ratio(window.rate(nodes, "offered-retries"), offered);
  // A stream counts the messages of all consumer groups together.
  if (kind === "deliveries" || kind === "hot-key")
    return callsOf(nodes[0]!).length > 1
      ? undefined
      : { offered, throughput: window.rate(nodes, "finished"), retried };
  // A request that fails has passed the limit too, unless it failed while waiting for a pool or lock.
  const countsFailures = kind !== "pool" && kind !== "lock" && window.has(nodes, "served");
  return {
    offered,
    throughput: window.rate(nodes, "served", "responses", ...(countsFailures ? ["failed"] : [])),
    retried,
  };
}

/** Measures the requests of saturated CPUs. Every arrival has to wait, so the completions follow from the backlog. */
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
    throughput: total("throughput") - inFlightGrowth(nodes, window),
    retried: total("retries") / total("offered"),
  };
}

/** The factor that turns a measured rate of requests into the offered load. */
type Scale = Pick<Demand, "offered" | "repeaters">;

/** One origin of a component's arrivals. */
interface Source {
  /** Its fraction of the arrivals. */
  readonly weight: number;
  /** The fraction of its requests that are repeats. */
  readonly retried: number;
  readonly scale: Scale;
}

/** Returns whether a component passes its callers' retries on as retries. */
function isRelay({ kind }: Component): boolean {
  return kind === "load-balancer" || kind === "router" || kind === "pooler";
}

const UNSCALED: Scale = { offered: 1, repeaters: [] };

/** Follows all routes from a bottleneck back to the clients. Its methods return undefined rather than guess. */
class Routes {
  readonly #path: readonly Component[];
  readonly #window: LoadWindow;
  readonly #upstream: ReadonlySet<Component>;
  readonly #scales = new Map<Component, Scale | undefined>();

  constructor(path: readonly Component[], window: LoadWindow) {
    this.#path = path;
    this.#window = window;
    this.#upstream = reachable(path.slice(-1), ({ callers }) => callers);
  }

  /**
   * Returns the scale of a component's arrivals.
   *
   * @param retried - The fraction of the arrivals that are repeats, if the component measures it.
   */
  scaleInto(callee: Component, retried: number | undefined): Scale | undefined {
    const [caller, ...others] = callee.callers;
    if (
      caller?.kind === "queue" &&
      others.length === 0 &&
      callee.kind === "service" &&
      redelivers(caller, this.#window)
    )
      return this.#scaleOfDeliveries(caller, callee);
    const sources = this.#sourcesOf(callee, retried);
    if (sources === undefined) return undefined;
    if (sources.length === 0) return UNSCALED;
    // A load balancer passes its callers' retries on as retries, so they are counted once, at the backend.
    const isCounted = !isRelay(callee) || callee === this.#path.at(-1);
    const repeated = sum(sources.map((one) => one.weight * one.retried));
    const repeaters = [
      ...sources.flatMap(({ weight, scale }) =>
        scale.repeaters.map((one) => ({ ...one, fraction: one.fraction * weight })),
      ),
      ...(isCounted ? repeatsInto(callee, this.#window, repeated) : []),
    ];
    const byCallers = Map.groupBy(repeaters, ({ callers }) => callers.map(({ name }) => name).join());
    return {
      offered: sum(sources.map(({ weight, scale }) => weight * scale.offered)),
      repeaters: Array.from(byCallers.values(), (same) => ({
        ...same[0]!,
        fraction: sum(same.map(({ fraction }) => fraction)),
      })),
    };
  }

  /**
   * Returns the scale of a queue's deliveries to its consumer. Redeliveries can crowd out new messages, so the load
   * includes the queue's arrivals, not its first deliveries.
   */
  #scaleOfDeliveries(queue: Component, consumer: Component): Scale | undefined {
    const window = this.#window;
    const delivered = window.rate(consumer.nodes, "offered");
    const isCyclic = reachable([consumer], ({ callees }) => callees).has(queue);
    const scale = isCyclic || delivered === 0 ? undefined : this.scaleInto(queue, retriedAt(queue, window));
    if (scale === undefined) return undefined;
    const arrived = flowThrough(queue, window).offered / delivered;
    const repeated = window.rate(queue.nodes, "redelivered") / delivered;
    return {
      offered: arrived * scale.offered + repeated,
      repeaters: [...scale.repeaters, ...repeatsInto(consumer, window, repeated)],
    };
  }

  /** Splits a component's arrivals into those from its clients, which count their attempts, and those from systems. */
  #sourcesOf(callee: Component, retried: number | undefined): Source[] | undefined {
    const window = this.#window;
    const clients = callee.callers.filter(({ kind }) => kind === "clients");
    const clientNodes = clients.flatMap(({ nodes }) => nodes);
    const attempts = window.rate(clientNodes, "attempts");
    const resent = ratio(window.rate(clientNodes, "resent"), attempts);
    const systems = callee.callers.filter((one) => one.kind !== "clients" && !isIdle(one, window));
    const direct = (weight: number, fraction: number): Source[] =>
      clients.length === 0 ? [] : [{ weight, retried: fraction, scale: UNSCALED }];
    const arrivals = arrivalsAt(callee, window);
    // While no replica is ready, calls fail without arriving. Only clients, load balancers and queues account for them.
    if (unreadyFraction(callee, window) >= MARGIN) {
      const wanted =
        window.rate(clientNodes, "started", "retries", "hedges") -
        window.rate(clientNodes, "rejected-locally");
      if (systems.length === 0 && clients.every(({ callees }) => callees.length === 1) && (arrivals ?? 0) > 0)
        return [
          {
            weight: 1,
            retried: resent,
            scale: { ...UNSCALED, offered: Math.max(attempts, wanted) / arrivals! },
          },
        ];
      if (clients.length > 0 || systems.some((one) => one.kind !== "load-balancer" && !isAsync(one)))
        return undefined;
    }
    if (systems.length === 0) return direct(1, retried ?? resent);
    if (arrivals === undefined && attempts > 0) return undefined;
    const weight = Math.min(1, ratio(attempts, arrivals ?? 0));
    const repeats =
      retried === undefined
        ? mean(systems.map((one) => (isRelay(one) ? (retriedAt(one, window) ?? 0) : 0)))
        : Math.min(1, ratio(Math.max(0, retried - weight * resent), 1 - weight));
    const scales = systems.flatMap((one) => this.#scaleFrom(one) ?? []);
    if (scales.length < systems.length) return undefined;
    const rate = (1 - weight) * (arrivals ?? 0);
    if (systems.some((one) => this.#missesCalls(one, systems.length === 1 ? rate * (1 - repeats) : 0)))
      return undefined;
    const factors = scales.map(({ offered }) => offered);
    const isAlike = Math.max(...factors) <= (1 + 2 * MARGIN) * Math.min(...factors);
    // The split among the systems matters only if their scales differ. Their retries are not measured separately.
    const fractions = fractionsOf(systems, rate, window);
    if (!isAlike && (fractions === undefined || repeats >= MARGIN)) return undefined;
    return [
      ...direct(weight, resent),
      ...scales.map((scale, at) => ({
        weight: (1 - weight) * (fractions?.[at] ?? 1 / systems.length),
        retried: repeats,
        scale,
      })),
    ];
  }

  /** Returns the scale of the requests that a system sends. */
  #scaleFrom(system: Component): Scale | undefined {
    if (this.#scales.has(system)) return this.#scales.get(system);
    // A cycle of calls finds this entry, and has no scale.
    this.#scales.set(system, undefined);
    const factor = this.#overloadOf(system);
    const scale = this.scaleInto(system, retriedAt(system, this.#window));
    if (factor === undefined || scale === undefined) return undefined;
    this.#scales.set(system, { ...scale, offered: scale.offered * factor });
    return this.#scales.get(system);
  }

  /** Returns the ratio of the requests that arrive at a system to those that it lets through. */
  #overloadOf(system: Component): number | undefined {
    const { nodes } = system;
    const window = this.#window;
    if (!window.has(nodes, "arrived")) return system === this.#path[0] ? undefined : 1;
    const { offered, admitted } = flowThrough(system, window);
    // A load balancer fails requests while it has ejected every backend. Only the backends count the others.
    if (system.kind === "load-balancer" && window.levels(nodes, ["healthy"]).includes(0)) {
      const backends = system.callees.flatMap((callee) => callee.nodes);
      const forwarded = window.rate(backends, "offered") - window.rate(nodes, "retried", "mirrored");
      return system.callees.every(({ callers }) => callers.length === 1) && forwarded > 0
        ? offered / forwarded
        : undefined;
    }
    // Messages that wait for a redelivery return to the backlog, so its growth does not show what was let through.
    if (redelivers(system, window) && Math.abs(offered - admitted) > 2 * MARGIN * offered) return undefined;
    // A request can expire in the queue or after it has made its calls. Without a queue, all of them have made them.
    const expired = abortedRate(system, window);
    if (expired > MARGIN * offered && mean(window.backlog(nodes)) >= 1) return undefined;
    return admitted + expired > 0 ? offered / (admitted + expired) : undefined;
  }

  /**
   * Returns whether a service's requests pile up or fail before their last call toward the bottleneck, or have done so
   * earlier and now catch up. No counter shows the calls that they have yet to make.
   *
   * @param callRate - Its measured first attempts per second toward the bottleneck, or 0 if unknown.
   */
  #missesCalls(service: Component, callRate: number): boolean {
    if (service.kind !== "service") return false;
    const { nodes } = service;
    const window = this.#window;
    const { admitted } = flowThrough(service, window);
    const started = admitted + abortedRate(service, window);
    const isSteady = (rate: number, expected: number): boolean =>
      Math.abs(rate - expected) <= 2 * MARGIN * started;
    if (isSteady(window.rate(nodes, "served"), started)) return false;
    const isPilingUp = !isSteady(unfinishedRate(nodes, window), 0);
    const names = Array.from(this.#upstream, ({ name }) => name);
    const all = possibleCalls(nodes[0]!).filter(({ probability }) => probability !== 0);
    const calls = all.filter(({ system }) => names.includes(system));
    const earlier = service.callees.filter(
      (callee) =>
        !this.#upstream.has(callee) &&
        all
          .slice(0, all.indexOf(calls.at(-1)!))
          .some(({ system, isOptional }) => system === callee.name && (isPilingUp || isOptional !== true)),
    );
    const isHeldUp = Array.from(
      reachable(earlier, (one) => (isAsync(one) ? [] : one.callees)),
      (one) => (isAsync(one) ? { offered: 0, admitted: 0 } : flowThrough(one, window)),
    ).some((flow) => !isSteady(flow.admitted, flow.offered));
    return (
      isHeldUp ||
      callRate > (1 + 2 * MARGIN) * started ||
      calls.some((one, at) =>
        calls
          .slice(at + 1)
          .some(({ from, only = one.only }) => from === one.from && only === (one.only ?? only)),
      )
    );
  }
}

/**
 * Returns an upper bound of the rate at which a system drops requests that it has started. The counter includes those
 * that expire in its queue, which are the only ones unless callers cancel requests or send deadlines.
 */
function abortedRate(system: Component, window: LoadWindow): number {
  const expired = isAsync(system) ? 0 : window.rate(system.nodes, "expired");
  if (expired === 0 || isCancelable(system)) return expired;
  const policies = Array.from(reachable(system.callers, ({ callers }) => callers)).flatMap(policiesOf);
  return policies.some((policy) => policy?.propagateDeadline === true) ? expired : 0;
}

/** Returns the fraction of a window in which a replica set has no ready replica. */
export function unreadyFraction({ ready }: Component, { samples }: LoadWindow): number {
  if (ready === undefined) return 0;
  return mean(
    samples.map(({ timeUs }) => Number(!ready.some((one) => one.fromUs <= timeUs && timeUs < one.toUs))),
  );
}

function redelivers({ nodes }: Component, window: LoadWindow): boolean {
  return window.rate(nodes, "redelivered") > MARGIN * window.rate(nodes, "offered");
}

function isCancelable({ nodes }: Component): boolean {
  return nodes[0]!.program.forwarding?.ignoresCancellation?.(nodes[0]!.spec.options) === false;
}

function isIdle(system: Component, window: LoadWindow): boolean {
  const { offered, admitted } = flowThrough(system, window);
  return window.has(system.nodes, "offered") && offered + admitted + window.rate(system.nodes, "sent") === 0;
}

function arrivalsAt({ nodes }: Component, window: LoadWindow): number | undefined {
  return window.has(nodes, "offered") ? window.rate(nodes, "offered") : undefined;
}

function retriedAt({ nodes }: Component, window: LoadWindow): number | undefined {
  if (!window.has(nodes, "offered")) return undefined;
  return ratio(window.rate(nodes, "offered-retries"), window.rate(nodes, "offered"));
}

/**
 * Returns each system's fraction of the requests that they together send to one callee at `rate`. A service with a
 * single dependency counts its own, and one other system can be given the rest.
 */
function fractionsOf(systems: readonly Component[], rate: number, window: LoadWindow): number[] | undefined {
  const known = systems.map(({ nodes, callees }) =>
    callees.length === 1 && window.has(nodes, "sent") ? window.rate(nodes, "sent") : undefined,
  );
  if (rate === 0 || known.filter((one) => one === undefined).length > 1) return undefined;
  const rest = Math.max(0, rate - sum(known.map((one) => one ?? 0)));
  const rates = known.map((one) => one ?? rest);
  return rates.map((one) => ratio(one, sum(rates)));
}

/**
 * Returns the systems whose repeated requests can load a bottleneck: those on the way to it and, if it is held while it
 * calls its dependencies, those too.
 */
export function calleesAround({ path, kind }: Limit): Component[] {
  const bottleneck = path.slice(-1);
  const isHeld = [
    "concurrency",
    "in-flight",
    "pool",
    "lock",
    "connections",
    "deliveries",
    "hot-key",
  ].includes(kind);
  const behind = isHeld ? reachable(bottleneck, ({ callees }) => callees) : [];
  return Array.from(new Set([...reachable(bottleneck, ({ callers }) => callers), ...behind]));
}

/** Returns the callers that repeat requests to `calleesAround`, the one with the most repeats first. */
export function repeatersAround(limit: Limit, window: LoadWindow): Repeater[] {
  const all = calleesAround(limit)
    .filter((one) => one === limit.path.at(-1) || !isRelay(one))
    .flatMap((callee) =>
      repeatsInto(callee, window, retriedAt(callee, window) ?? 0)
        .filter(({ fraction }) => fraction >= MARGIN)
        .map((one) => ({ one, callee, rate: one.fraction * (arrivalsAt(callee, window) ?? 0) })),
    )
    .sort((a, b) => b.rate - a.rate);
  // A few repeats on a side route do not matter, but those upstream of the main source are multiplied by it.
  const upstream = reachable(all[0]?.one.callers ?? [], ({ callers }) => callers);
  return all.flatMap(({ one, callee, rate }) =>
    rate >= MARGIN * all[0]!.rate || upstream.has(callee) ? one : [],
  );
}

/** Returns a lower bound of the updates per second that a service repeats after a conflict. */
export function conflictRetries({ nodes }: Component, window: LoadWindow): number {
  // The last conflict of a request that fails is not followed by another attempt.
  return Math.max(0, window.rate(nodes, "conflicts") - window.rate(nodes, "failed", "degraded"));
}

/** Returns the services whose conflict retries load a bottleneck. Their callees count these as first attempts. */
export function conflictRepeaters(limit: Limit, window: LoadWindow): Repeater[] {
  const around = calleesAround(limit);
  return around
    .filter((one) =>
      possibleCalls(one.nodes[0]!).some(
        ({ system, usesCas }) => usesCas === true && around.some(({ name }) => name === system),
      ),
    )
    .map((one): Repeater => {
      const repeats = conflictRetries(one, window);
      const fraction = ratio(repeats, repeats + flowThrough(one, window).admitted);
      return { callers: [one], fraction, loop: "service-retries", kinds: ["retries"] };
    })
    .filter(({ fraction }) => fraction >= MARGIN)
    .sort((a, b) => b.fraction - a.fraction);
}

/**
 * Attributes the repeats among a component's arrivals to the callers that make them. Clients and load balancers count
 * their own. The rest belong to the systems whose policies allow them.
 *
 * @param fraction - The fraction of the arrivals that are repeats.
 */
function repeatsInto(callee: Component, window: LoadWindow, fraction: number): Repeater[] {
  const entries = Array.from(reachable([callee], (one) => one.callers.filter(isRelay)));
  const callers = Array.from(new Set(entries.flatMap((one) => one.callers)));
  const isAnswered = ({ nodes }: Component): boolean => window.rate(nodes, "timely", "late") > 0;
  // If more requests are sent than arrive, a caller that receives no response is cut off.
  const sent = sum(callee.callers.map(({ nodes }) => window.rate(nodes, "attempts", "sent")));
  const hasLosses = sent > (1 + 2 * MARGIN) * (arrivalsAt(callee, window) ?? Infinity);
  const origins =
    hasLosses && callee.callers.some(isAnswered)
      ? callers.filter((one) => isAnswered(one) || isAsync(one))
      : callers;
  // An attempt that follows a store's redirect is counted like a retry, but it repeats no work.
  const mayRepeat = (caller: Component): boolean =>
    callee.kind !== "store" || (hasRepeated(caller, window) ?? kindsOf(caller, entries).length > 0);
  const clients = origins.filter(
    (one) =>
      one.kind === "clients" &&
      mayRepeat(one) &&
      (!window.has(one.nodes, "resent") || window.rate(one.nodes, "resent") > 0),
  );
  const clientNodes = clients.flatMap(({ nodes }) => nodes);
  const ofSystem = (system: Component, rate: number) => {
    const kinds = kindsOf(system, entries);
    const loop: RepeatKind = kinds[0] === "redeliveries" ? "redeliveries" : "service-retries";
    return { callers: [system], rate, loop, kinds: kinds.length === 0 ? (["retries"] as const) : kinds };
  };
  const ofClients = () => {
    const total = window.rate(clientNodes, "hedges", "retries");
    const loop: RepeatKind = window.rate(clientNodes, "hedges") > total / 2 ? "hedging" : "client-retries";
    const kinds = (["retries", "hedges"] as const).filter(
      (kind) => window.rate(clientNodes, kind) > MARGIN * total,
    );
    return { callers: clients, rate: window.rate(clientNodes, "resent"), loop, kinds };
  };
  const counted = [
    ...(clients.length === 0 ? [] : [ofClients()]),
    ...origins
      .filter(isRelay)
      .filter(mayRepeat)
      .map((one) => ofSystem(one, window.rate(one.nodes, "retried"))),
  ];
  // A system without callers, such as a failover manager, has no requests to repeat.
  const systems = origins.filter(
    (one) => one.callers.length > 0 && !isRelay(one) && !isIdle(one, window) && mayRepeat(one),
  );
  const allowed = systems.filter((one) => kindsOf(one, entries).length > 0);
  // A `reconfigure` fault can have given a system another policy.
  const others = allowed.length > 0 ? allowed : systems;
  const rest = Math.max(
    0,
    window.rate(callee.nodes, "offered-retries") - sum(counted.map(({ rate }) => rate)),
  );
  const all = [...counted, ...others.map((one) => ofSystem(one, rest / others.length))];
  const total = sum(all.map(({ rate }) => rate));
  return all.map(({ rate, ...one }) => ({
    ...one,
    fraction: fraction * (total === 0 ? 1 / all.length : rate / total),
  }));
}

/** Returns whether a caller has retried or hedged a call, or undefined if it does not count these. */
function hasRepeated({ kind, nodes }: Component, window: LoadWindow): boolean | undefined {
  if (window.has(nodes, kind === "clients" ? "retries" : "retried"))
    return window.rate(nodes, "retries", "hedges", "retried") > 0;
  if (kind !== "clients") return undefined;
  // The counters of clients are not always sampled, so use their totals for the run.
  return nodes.some(({ state }) => {
    const counts = (state as ClientState | undefined)?.rpc.edges[0]!.layers.counts;
    return counts === undefined || counts.retries + counts.hedges > 0;
  });
}

/** Returns the kinds of repeats that a system's policies allow in its calls to `callees`. */
function kindsOf({ nodes, kind }: Component, callees: readonly Component[]): Repeater["kinds"] {
  if (kind === "queue" || kind === "stream") return ["redeliveries"];
  const policies = possibleCalls(nodes[0]!)
    .filter(({ system }) => callees.some(({ name }) => name === system))
    .map(({ policy }) => policy as ClientOptions["policy"] | undefined);
  const isAllowed = {
    retries: policies.some((policy) => policy === undefined || (policy.retry?.maxAttempts ?? 1) > 1),
    hedges: policies.some((policy) => policy?.hedging !== undefined),
  };
  return (["retries", "hedges"] as const).filter((one) => isAllowed[one]);
}
