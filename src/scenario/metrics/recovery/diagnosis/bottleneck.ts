/**
 * Finds the resource that limits a congested system. The longest queue is often not at the bottleneck, because a
 * service whose slots are blocked on a saturated dependency queues requests too. The search therefore starts at the
 * longest queue and follows blocked calls to a component that is saturated by its own work.
 */
import { ln, mean, pow, reachable, sum } from "../../../../base/index.ts";
import { meanUs, type Distribution } from "../../../../kernel/index.ts";
import type { Node, Saturation } from "../../../../runtime/index.ts";
import { callsOf } from "../../../topology/stores.ts";
import type { Disturbance } from "../disturbances.ts";
import {
  isAsync,
  policiesOf,
  possibleCalls,
  ratio,
  SATURATED,
  type Component,
  type LoadWindow,
  type Wait,
} from "./load-window.ts";

/**
 * The resource that limits throughput:
 *
 * - `work`: the service's slots are busy with its own service time.
 * - `cores`, `cpu`, `disk`, `network`: its `cores`, its time for `cpuPerEvent`, its disk or its outgoing link.
 * - `pool`, `lock`, `deadlock`: requests wait for a pool or local lock, or for each other.
 * - `concurrency`: its slots are used up by requests that wait for unsaturated dependencies.
 * - `lost-calls`: its slots wait, without a timeout, for responses that no dependency is working on.
 * - `in-flight`: its `maxInFlight` rejects requests while slots are free.
 * - `connections`: a load balancer's `connections`, a pooler's `poolSize` or a bulkhead.
 * - `connection-setup`: a pooler is below its `poolSize`, but opens connections more slowly than they are needed.
 * - `deliveries`: a queue's or stream's limit on the messages in flight at its consumers, such as `prefetch`.
 * - `hot-key`: the messages of one key arrive faster than a queue or stream can deliver them in order.
 * - `rate-limit`: its `rateLimit`.
 * - `unavailable`: the nodes at which requests wait are paused or down.
 */
export type BottleneckKind =
  | "work"
  | "cores"
  | "cpu"
  | "disk"
  | "network"
  | "pool"
  | "lock"
  | "deadlock"
  | "concurrency"
  | "lost-calls"
  | "in-flight"
  | "connections"
  | "connection-setup"
  | "deliveries"
  | "hot-key"
  | "rate-limit"
  | "unavailable";

export interface Limit {
  readonly kind: BottleneckKind;
  /** The components from the queue to the bottleneck, which is the last. */
  readonly path: readonly Component[];
  /** The saturated nodes of the bottleneck. */
  readonly nodes: readonly Node[];
  /** The name of the pool, lock or key, or of the option that sets the limit. */
  readonly resource?: string;
  /** The fraction of the resource that is in use. */
  readonly utilization: number;
}

export interface Evidence {
  readonly window: LoadWindow;
  /** All faults and changes of the run. */
  readonly faults: readonly Disturbance[];
  /** The faults and changes that are in effect at any time of the window. */
  readonly active: readonly Disturbance[];
  /** Whether the window ends with the run, so that the nodes' final states describe it. */
  readonly isFinal: boolean;
  /** Whether the clients stop sending requests before the run ends. */
  readonly hasLoadEnded: boolean;
  readonly hasDeadlock: boolean;
  /** The probability that the network loses a message without a fault. */
  readonly loss: number;
  /** The settings of `network.connections` that closed a connection at any time of the run. */
  readonly closingSettings: readonly string[];
}

/**
 * Callers with few slots cannot keep a dependency fully busy. From this utilization, it is still the bottleneck if it
 * could not serve the load that those callers hold back.
 */
const NEARLY_SATURATED = 0.75;
/** A service is blocked on its dependencies if this fraction of its slots waits for them. */
const MIN_BLOCKED = 0.25;
/** A limit on requests in flight is a bottleneck only if their mean number is this fraction of their peak. */
const MIN_SUSTAINED = 0.25;
/** A component is congested if it rejects this fraction of its requests. */
const MIN_REJECTED = 0.05;
const MIN_SLOWDOWN = 0.05;
/** The arrival rate of a key is estimated from at least this many of its messages. */
const MIN_HOT_MESSAGES = 20;
/** Disks and links serve their queued work in batches, so a shorter wait does not show saturation. */
const MIN_DEVICE_WAIT_US = 100_000;
/** A system without a persistent queue at any one node is congested if this many requests wait per slot. */
export const LONG_QUEUE = 5;

/** In a fleet of more replicas than this, a few can have a lasting queue by chance. */
const SMALL_FLEET = 8;
/** The highest probability with which chance may explain the queue of any replica of a fleet. */
const MAX_CHANCE = 0.05;

/** A replica is not part of the bottleneck if another's long queue exceeds its own by this factor. */
const UNEVEN_QUEUES = 10;

const KEEPS_CALLS_FLOWING: readonly Disturbance["kind"][] = [
  "load",
  "reconfigure",
  "slow-node",
  "slow-link",
  "disk-slow",
  "clock-step",
];

const REJECTIONS = ["rejected", "shed", "expired", "throttled", "dropped", "queue-timeouts"];

/**
 * Returns the congested systems. Those that failing clients depend on come first, then those whose clients are still
 * waiting, and then those with the most waiting and rejected requests.
 */
export function findQueues(components: readonly Component[], window: LoadWindow): Component[] {
  const required = requiredByFailingClients(components, window);
  const failing = components.filter((one) => failureRatio([one], window) > MIN_REJECTED);
  const urgent = reachable(failing, requiredCallees);
  // A queue that accepts every message does not fail its producers.
  const isCritical = (one: Component): boolean =>
    required.has(one) &&
    (!isAsync(one) || window.rate(one.nodes, "rejected") + window.mean(one.nodes, "blocked") > 0);
  return components
    .filter((one) => one.kind !== "clients" && isCongested(one, window))
    .map((one) => ({
      one,
      rank: isCritical(one) ? 1 + Number(urgent.has(one)) : 0,
      size: congestionOf(one.nodes, window),
    }))
    .sort((a, b) => b.rank - a.rank || b.size - a.size)
    .map(({ one }) => one);
}

/**
 * Returns the client groups whose requests fail or pile up, and the systems without which these cannot succeed.
 *
 * @param minShare - The fraction of a group's requests that must be affected.
 */
export function requiredByFailingClients(
  components: readonly Component[],
  window: LoadWindow,
  minShare = MIN_REJECTED,
): ReadonlySet<Component> {
  const failing = components.filter(
    ({ kind, nodes }) =>
      kind === "clients" && window.rate(nodes, "ok") < (1 - minShare) * window.rate(nodes, "started"),
  );
  return reachable(failing, requiredCallees);
}

/** Returns the failures of some client groups per request that they start. Requests that only wait do not count. */
export function failureRatio(groups: readonly Component[], window: LoadWindow): number {
  const clients = groups.flatMap(({ kind, nodes }) => (kind === "clients" ? nodes : []));
  return ratio(window.rate(clients, "failed", "unknown"), window.rate(clients, "started"));
}

/** Returns the fraction of the responses to some callers that arrive after their timeout. */
export function lateFraction(nodes: Component["nodes"], window: LoadWindow): number {
  return ratio(window.rate(nodes, "late"), window.rate(nodes, "late", "timely"));
}

function requiredCallees(caller: Component): readonly Component[] {
  if (caller.kind === "clients") return caller.callees;
  const calls = possibleCalls(caller.nodes[0]!).filter(
    ({ isAwaited }) => isAwaited === true || !isAsync(caller),
  );
  return caller.callees.filter(({ name }) =>
    calls.some(({ system, isOptional }) => system === name && isOptional !== true),
  );
}

/** Returns the mean number of waiting requests, plus those that are rejected per second. */
export function congestionOf(nodes: readonly Node[], window: LoadWindow): number {
  return mean(window.backlog(nodes)) + window.rate(nodes, ...REJECTIONS);
}

function isCongested(component: Component, window: LoadWindow): boolean {
  const nodes = withoutAbandoned(component, window);
  if (nodes.length === 0) return false;
  const isPersistent = (backlog: readonly number[]): boolean =>
    backlog.filter((length) => length > 0).length >= SATURATED * backlog.length;
  const hasLastingQueue = (): boolean =>
    beyondChance(
      nodes.filter((node) => isPersistent(window.backlog([node]))),
      nodes,
      window,
    ).length > 0;
  const total = window.backlog(nodes);
  const slots = Math.max(nodes.length, window.mean(nodes, "concurrency"));
  const rejected = window.rate(nodes, ...REJECTIONS, "acquire-timeouts");
  return (
    ratio(rejected, window.rate(nodes, "offered")) >= MIN_REJECTED ||
    (isPersistent(total) && (mean(total) >= LONG_QUEUE * slots || hasLastingQueue())) ||
    nodes.some((node) => saturatedDevice(node, window) !== undefined)
  );
}

/** Returns the nodes of a component, except for bypassed or paused ones to which callers have stopped sending. */
function withoutAbandoned(component: Component, window: LoadWindow): readonly Node[] {
  const nodes = component.nodes.filter((node) => !window.bypasses(node));
  if (isAsync(component) || nodes.every(({ status }) => status !== "paused")) return nodes;
  const used = nodes.filter((node) => node.status !== "paused" || window.rate([node], "offered") > 0);
  return used.length > 0 && window.rate(used, "offered") > 0 ? used : nodes;
}

/**
 * Returns the `busy` replicas whose load cannot be explained by chance in an evenly loaded fleet. In an M/M/1 queue, the
 * tails of both the queue length and the number of requests in a busy period are about geometric (Kleinrock 1975).
 */
function beyondChance(busy: readonly Node[], fleet: readonly Node[], window: LoadWindow): readonly Node[] {
  if (fleet.length <= SMALL_FLEET || busy.length === 0) return busy;
  const utilization = slotUtilization(fleet, window);
  if (utilization >= NEARLY_SATURATED) return busy;
  const perRequest = (4 * utilization) / ((1 + utilization) * (1 + utilization));
  return busy.filter((node) => {
    const backlog = window.backlog([node]);
    const requests = backlog[0]! + window.rate([node], "offered") / window.perSecond(1);
    const chance = Math.min(pow(utilization, mean(backlog) + 1), pow(perRequest, requests));
    return fleet.length * chance <= MAX_CHANCE;
  });
}

/** Returns the standard deviations that no replica's count exceeds, except with `MAX_CHANCE` (Chernoff and union bounds). */
export function chanceDeviations(fleet: readonly Node[]): number {
  return Math.sqrt(2 * ln(fleet.length / MAX_CHANCE));
}

/**
 * Returns a test of whether a replica of a busy fleet is more loaded or slower than the others. In any short window, some
 * of many equal replicas are saturated by chance, and their measured capacity is too low for the same reason.
 */
function differsFromFleet(
  fleet: readonly Node[],
  window: LoadWindow,
  faults: readonly Disturbance[],
): (node: Node) => boolean {
  if (fleet.length <= SMALL_FLEET || slotUtilization(fleet, window) < NEARLY_SATURATED) return () => true;
  const countOf = (nodes: readonly Node[], ...measures: string[]): number =>
    window.rate(nodes, ...measures) / window.perSecond(1);
  const meanOffered = countOf(fleet, "offered") / fleet.length;
  const perBusyUs = ratio(countOf(fleet, "departed"), countOf(fleet, "busy-slot-time"));
  const deviations = chanceDeviations(fleet);
  const affected = faults
    .map(({ nodes }) => new Set(nodes))
    .filter((ids) => fleet.some(({ id }) => !ids.has(id)));
  // When a replica set grows, the earlier replicas keep their backlog.
  const hasIdleTime = fleet[0]!.spec.slot !== undefined && slotUtilization(fleet, window) < SATURATED;
  const backlogs = !hasIdleTime ? [Infinity] : fleet.map((node) => congestionOf([node], window));
  const longQueue =
    UNEVEN_QUEUES *
    Math.max(Math.min(...backlogs), (LONG_QUEUE * window.mean(fleet, "concurrency")) / fleet.length);
  return (node) => {
    const expected = perBusyUs * countOf([node], "busy-slot-time");
    return (
      affected.some((ids) => ids.has(node.id)) ||
      congestionOf([node], window) > longQueue ||
      countOf([node], "offered") - meanOffered > deviations * Math.sqrt(meanOffered) ||
      expected - countOf([node], "departed") > deviations * Math.sqrt(expected)
    );
  };
}

/** Returns the requests per second that arrive at a system, and those that leave its queue without being rejected. */
export function flowThrough({ nodes }: Component, window: LoadWindow): { offered: number; admitted: number } {
  const offered = window.rate(nodes, "offered") - window.rate(nodes, "unsupported");
  const backlog = window.backlog(nodes);
  const growth = window.perSecond(backlog.at(-1)! - backlog[0]!);
  // A load balancer can retry a request that timed out in its queue, so several timeouts can concern one request.
  const least = window.rate(nodes, "queue-timeouts") > 0 ? window.rate(nodes, "responses") : 0;
  return { offered, admitted: Math.max(least, offered - growth - window.rate(nodes, ...REJECTIONS)) };
}

/** Returns the requests per second that a system would admit if all of its replicas were like the congested ones. */
export function admittedWhenBusy(system: Component, window: LoadWindow): number {
  const nodes = system.nodes.filter((node) => isCongested({ ...system, nodes: [node] }, window));
  if (system.kind !== "service" || nodes.length === 0) return flowThrough(system, window).admitted;
  return (flowThrough({ ...system, nodes }, window).admitted * system.nodes.length) / nodes.length;
}

/**
 * Returns whether a service's slots limit it even if a dependency on `nodes` had more capacity. They are all in use, and
 * fewer than a tenth of them wait in that dependency's queue or for a pool, lock or bulkhead.
 */
export function isSlotLimited(caller: Component, nodes: readonly Node[], window: LoadWindow): boolean {
  return (
    caller.kind === "service" &&
    slotUtilization(caller.nodes, window) >= SATURATED &&
    congestionOf(nodes, window) + window.mean(caller.nodes, "acquire-queue-length", "bulkhead-queue-length") <
      0.1 * window.mean(caller.nodes, "concurrency")
  );
}

/** Returns the limit behind a queue, or undefined if the measurements do not identify one. */
export function findLimit(queue: Component, evidence: Evidence): Limit | undefined {
  const { window } = evidence;
  const { offered, admitted } = flowThrough(queue, window);
  const minUtilization = Math.min(SATURATED, Math.max(NEARLY_SATURATED, ratio(admitted, offered)));
  const visited = new Set<Component>();
  const search = (path: readonly Component[]): Limit | undefined => {
    const component = path.at(-1)!;
    visited.add(component);
    const own = ownLimit(component, evidence, minUtilization);
    if (own !== undefined && own.utilization >= SATURATED) {
      // A saturated replica does not explain the requests that the rate limits of the others reject.
      const throttled = window.rate(component.nodes, "throttled") - window.rate(own.nodes, "throttled");
      if (throttled <= congestionOf(own.nodes, window)) return { ...own, path };
    }
    const behind = blockingCallees(component, window, path.length > 1).flatMap((callee) =>
      visited.has(callee) ? [] : (search([...path, callee]) ?? []),
    );
    // A caller's slots bound the queue of a dependency, which can therefore be saturated without a queue.
    const isFull = path.length > 1 && slotUtilization(component.nodes, window) >= SATURATED;
    const configured =
      isFull || isCongested(component, window) ? configuredLimit(component, evidence) : undefined;
    // A busy service explains its callers' queues, but not the requests that wait at its own pools or rate limit.
    const busy =
      configured === undefined || ["concurrency", "in-flight"].includes(configured.kind) ? own : undefined;
    const [busiest] = [...behind, ...(busy === undefined ? [] : [{ ...busy, path }])].sort(
      (a, b) => b.utilization - a.utilization,
    );
    // A busy dependency is not the limit if it has no queue and could serve all of the load that its caller holds back.
    const hasHeadroom =
      configured?.kind === "concurrency" &&
      behind.includes(busiest!) &&
      busiest!.kind === "work" &&
      offered > admitted &&
      busiest!.utilization * offered < admitted &&
      isSlotLimited(component, busiest!.nodes, window);
    // A rate limit rejects requests however fast the dependencies are.
    if (configured?.kind === "rate-limit" || busiest === undefined || hasHeadroom)
      return configured && { ...configured, path };
    return busiest;
  };
  return search([queue]);
}

/** Returns the fraction of the nodes' slots or cores that does the service's own work. */
export function ownUtilization(nodes: readonly Node[], window: LoadWindow): number {
  const available = ["available-core-time", "available-slot-time"].map((name) => window.rate(nodes, name));
  return Math.min(1, ratio(window.rate(nodes, "busy-core-time"), Math.min(...available)));
}

/** Returns the fraction of the nodes' slots that is in use, including those that wait for a call. */
export function slotUtilization(nodes: readonly Node[], window: LoadWindow): number {
  return Math.min(1, ratio(window.rate(nodes, "busy-slot-time"), window.rate(nodes, "available-slot-time")));
}

/** Returns the mean number of slots whose requests wait for a call, a pool or a lock. */
export function blockedSlots(nodes: readonly Node[], window: LoadWindow): number {
  const working = window.rate(nodes, "busy-core-time") / 1e6 + window.mean(nodes, "run-queue-length");
  return window.rate(nodes, "busy-slot-time") / 1e6 - working;
}

function ownLimit(
  component: Component,
  { window, active, faults }: Evidence,
  minUtilization: number,
): Omit<Limit, "path"> | undefined {
  const { nodes } = component;
  const running = nodes.filter(({ id }) => !isStoppedThroughout(id, window, active));
  const stopped = nodes.filter((node) => !running.includes(node));
  if (
    running.length === 0 ||
    (stopped.length > 0 && congestionOf(stopped, window) > congestionOf(running, window))
  )
    return { kind: "unavailable", nodes: stopped, utilization: 1 };
  for (const node of running) {
    const kind = saturatedDevice(node, window);
    if (kind !== undefined)
      return {
        kind,
        nodes: running.filter((one) => saturatedDevice(one, window) === kind),
        utilization: 1,
      };
  }
  const utilizationOf = (some: readonly Node[]): number => {
    // Short calls are too small a part of a slot's time to be the limit, but the slot is not free during them.
    const hasShortCalls = blockedSlots(some, window) < MIN_BLOCKED * window.mean(some, "active");
    const contention = contentionOf(some, window);
    const used = Math.max(
      ownUtilization(some, window),
      hasShortCalls ? slotUtilization(some, window) : 0,
      // A service that loses nearly all of its speed to contention is saturated, even if it has free slots.
      contention / (1 + contention) >= SATURATED ? 1 : 0,
    );
    return Math.min(1, ratio(used, 1 - pausedFraction(some, window, active)));
  };
  const busy = beyondChance(
    running.filter((node) => utilizationOf([node]) >= SATURATED),
    running,
    window,
  ).filter(differsFromFleet(running, window, faults));
  const longest = Math.max(...busy.map((node) => congestionOf([node], window)));
  // A replica that has just started can be overloaded too, although its queue is still much shorter.
  const hot = busy.filter((node) => {
    const own = node.spec.slot === undefined ? Infinity : LONG_QUEUE * window.mean([node], "concurrency");
    return congestionOf([node], window) >= Math.min(own, longest / UNEVEN_QUEUES);
  });
  // One replica's long queue is not explained by the others, however busy they are.
  const isUneven = hot.length > 0 && longest >= (LONG_QUEUE * window.mean(hot, "concurrency")) / hot.length;
  // The mean utilization of unequal replicas says nothing about the capacity of those that are not busy.
  const kinds = new Set(
    running.map(
      ({ spec }) => `${spec.slot?.version} ${(spec.options as { concurrency?: number }).concurrency}`,
    ),
  );
  const isShared = (kinds.size === 1 || busy.length === 0) && utilizationOf(running) >= minUtilization;
  const saturated = isUneven ? hot : isShared ? running : busy;
  if (saturated.length === 0) return undefined;
  const hasFewerCores =
    window.rate(saturated, "available-core-time") < window.rate(saturated, "available-slot-time");
  return {
    kind: hasFewerCores ? "cores" : "work",
    nodes: saturated,
    utilization: utilizationOf(saturated),
  };
}

/** The options that lower the speed of a service. */
interface SlowdownOptions {
  readonly pauses?: Readonly<Record<"interval" | "duration", Distribution>>;
  readonly contention?: Readonly<Record<"halfSpeedAt" | "exponent", number>>;
  readonly warmUp?: { readonly duration: number };
  readonly coldStart?: Distribution;
}

/**
 * Returns whether a node with a `coldStart` can have become idle in a window, because its queue held less than a second of
 * arrivals. Its busy time then includes cold starts, which a higher load would avoid.
 */
export function mayStartCold(nodes: readonly Node[], window: LoadWindow): boolean {
  return nodes.some(
    (node) =>
      (node.spec.options as SlowdownOptions).coldStart !== undefined &&
      window.backlog([node]).some((length) => length < window.rate([node], "offered")),
  );
}

/** Returns whether a run's handshakes can have taken a noticeable part of the CPU time of some nodes in a window. */
export function hasCostlyHandshakes(nodes: readonly Node[], { fromUs, toUs }: LoadWindow): boolean {
  return mean(nodes.map(({ handshakeUs }) => handshakeUs)) >= MIN_SLOWDOWN * (toUs - fromUs);
}

/** Returns the time that `contention` adds to a service's work, as a multiple of its service time. */
function contentionOf(nodes: readonly Node[], window: LoadWindow): number {
  const { contention } = nodes[0]!.spec.options as SlowdownOptions;
  if (contention === undefined) return 0;
  const running = (window.mean(nodes, "active") - blockedSlots(nodes, window)) / nodes.length;
  return pow(Math.max(0, running) / contention.halfSpeedAt, contention.exponent);
}

/** Names the options that slow down a service noticeably in a time span. */
export function slowdownsOf(nodes: readonly Node[], { window, faults }: Evidence): string[] {
  const { pauses, warmUp } = nodes[0]!.spec.options as SlowdownOptions;
  const startsUs = faults.flatMap((one) =>
    one.kind === "crash" && nodes.some(({ id }) => one.nodes.includes(id)) ? one.toUs : [],
  );
  return [
    pauses && meanUs(pauses.duration) >= MIN_SLOWDOWN * meanUs(pauses.interval) && "Pausing periodically",
    warmUp &&
      [0, ...startsUs].some((us) => us < window.toUs && us + warmUp.duration > window.fromUs) &&
      "The warm-up after a start",
    mayStartCold(nodes, window) && "Any cold start after an idle period",
    contentionOf(nodes, window) >= MIN_SLOWDOWN && "Contention",
  ].filter((cause) => typeof cause === "string");
}

/** Returns whether one fault keeps a node paused or down for a whole window. */
export function isStoppedThroughout(id: number, window: LoadWindow, active: readonly Disturbance[]): boolean {
  return active.some(
    ({ kind, nodes, fromUs, toUs, isLasting }) =>
      (kind === "pause" || kind === "crash") &&
      fromUs <= window.fromUs &&
      (isLasting || toUs >= window.toUs) &&
      nodes.includes(id),
  );
}

/** Returns the mean fraction of a window for which some nodes are paused. */
export function pausedFraction(
  nodes: readonly Node[],
  window: LoadWindow,
  active: readonly Disturbance[],
): number {
  const overlapsUs = active
    .filter(({ kind }) => kind === "pause")
    .map((one) => {
      const toUs = one.isLasting ? window.toUs : Math.min(one.toUs, window.toUs);
      return (
        (toUs - Math.max(one.fromUs, window.fromUs)) * nodes.filter(({ id }) => one.nodes.includes(id)).length
      );
    });
  return Math.min(1, sum(overlapsUs) / (nodes.length * (window.toUs - window.fromUs)));
}

const DEVICES: readonly (readonly [Wait["resource"], BottleneckKind, minWaitUs: number])[] = [
  ["CPU", "cpu", 0],
  ["disk", "disk", MIN_DEVICE_WAIT_US],
  ["network", "network", MIN_DEVICE_WAIT_US],
];

/** Returns the device of a node that has queued work nearly all the time, whether or not any request waits for it. */
export function busyDevice(node: Node, window: LoadWindow): BottleneckKind | undefined {
  return DEVICES.find(
    ([resource, , minWaitUs]) =>
      window.waits(node, resource).filter(({ waitUs }) => waitUs >= minWaitUs).length >=
      SATURATED * window.samples.length,
  )?.[1];
}

/**
 * Returns the saturated device of a node, if requests wait for it. The samples show that only for a link, and for the
 * CPU of a node that holds requests. Any other device must have been confirmed by a control run.
 */
export function saturatedDevice(node: Node, window: LoadWindow): BottleneckKind | undefined {
  const kind = busyDevice(node, window);
  const isEvident =
    kind === "network" ||
    (kind === "cpu" && window.mean([node], "in-flight") + mean(window.backlog([node])) > 0);
  return isEvident || window.confirmedDevices.has(node.id) ? kind : undefined;
}

/**
 * Returns the dependencies that can account for the time that requests spend in a component.
 *
 * @param blocksCaller - Whether a caller waits for the component. It then also waits for calls that hold no slot there.
 */
function blockingCallees(
  { kind, nodes, callees }: Component,
  window: LoadWindow,
  blocksCaller: boolean,
): readonly Component[] {
  // A paused pool sends nothing, whatever the state of its servers.
  if (kind === "pooler" && window.mean(nodes, "pool-paused") >= nodes.length / 2) return [];
  if (isFailingFast(nodes, window)) return [];
  // A queue or stream responds before it delivers, so its consumers block its producers only while it is full.
  const synchronous = callees.filter(
    (callee) =>
      !isAsync(callee) ||
      window.mean(callee.nodes, "blocked") > 0 ||
      window.rate(callee.nodes, "finished") === 0,
  );
  if (kind !== "service") return synchronous;
  const withoutSlot = window.mean(nodes, "in-flight") - window.mean(nodes, "queue-length", "active");
  const blocked = blockedSlots(nodes, window) + (blocksCaller ? Math.max(0, withoutSlot) : 0);
  const waiters = window.mean(nodes, "acquire-queue-length", "bulkhead-queue-length");
  if (waiters >= 1) return synchronous;
  if (blocked < MIN_BLOCKED * window.mean(nodes, "active")) return [];
  // Each blocked slot has a request in flight at a dependency, so a nearly empty dependency is not the cause.
  return synchronous.filter(
    (callee) => callee.kind !== "service" || inFlightBehind([callee], window) >= MIN_BLOCKED * blocked,
  );
}

/** Returns whether a pooler cannot connect and rejects most new requests. Its queue then has only earlier ones. */
export function isFailingFast(nodes: readonly Node[], window: LoadWindow): boolean {
  const rejected = window.rate(nodes, "failed") - window.rate(nodes, "queue-timeouts");
  return (
    window.mean(nodes, "pool-blocked") > window.mean(nodes, "pool-paused") &&
    2 * rejected > window.rate(nodes, "offered")
  );
}

/** Returns the mean number of requests in flight at some systems and their dependencies. */
export function inFlightBehind(systems: readonly Component[], window: LoadWindow): number {
  const all = reachable(systems, ({ callees }) => callees);
  return sum(Array.from(all, ({ nodes }) => window.mean(nodes, "in-flight")));
}

function canHang(caller: Component): boolean {
  return policiesOf(caller).some(
    (policy) => policy?.timeoutUs === Infinity && policy.deadlineUs === Infinity,
  );
}

/** Returns the replicas of a service that complete nothing, because their calls or the responses were lost. */
function nodesWithLostCalls(service: Component, window: LoadWindow): Node[] {
  if (service.kind !== "service" || !canHang(service)) return [];
  const stalled = service.nodes.filter(
    (node) =>
      window.rate([node], "served", "failed", "busy-core-time") === 0 && blockedSlots([node], window) > 0,
  );
  // A request that a dependency still held would be there in every sample.
  const isHeld = service.callees.some(
    ({ nodes }) =>
      window.backlog(nodes).every((length) => length > 0) ||
      window.levels(nodes, ["in-flight"]).every((count) => count > 0),
  );
  return isHeld ? [] : stalled;
}

/** Returns the configured limit that holds up the requests of a congested component. */
function configuredLimit(component: Component, evidence: Evidence): Omit<Limit, "path"> | undefined {
  const { nodes, kind } = component;
  const { window, active, hasDeadlock } = evidence;
  const limit = (found: BottleneckKind) => ({ kind: found, nodes, utilization: SATURATED });
  const fractionOf = (measure: string): number =>
    ratio(window.rate(nodes, measure), window.rate(nodes, "offered"));
  // If a load balancer finds no backend for more requests than its limit rejects, a higher limit would gain little.
  const unserved = kind === "load-balancer" ? fractionOf("failed") : 0;
  if (fractionOf("throttled") >= Math.max(MIN_REJECTED, unserved))
    return { ...limit("rate-limit"), nodes: nodes.filter((node) => window.rate([node], "throttled") > 0) };
  const hasWaiters = window.mean(nodes, "acquire-queue-length") >= 1;
  if (hasWaiters && hasDeadlock && evidence.isFinal && fractionOf("acquire-timeouts") === 0)
    return limit("deadlock");
  // Under a fault such as a partition, calls hang and use up any limit. The limit is then a symptom.
  // If only some messages are lost, the calls time out and most requests still succeed.
  const isFlowing = !canHang(component) && window.rate(nodes, "served") > window.rate(nodes, "failed");
  if (blockingFaults(component, active).some((one) => one.kind !== "packet-loss" || !isFlowing))
    return undefined;
  const canLoseCalls = blockingFaults(component, evidence.faults).some((one) => one.kind !== "pause");
  const stalled = evidence.isFinal && canLoseCalls ? nodesWithLostCalls(component, window) : [];
  if (stalled.length > 0) return { ...limit("lost-calls"), nodes: stalled };
  if (hasWaiters || fractionOf("acquire-timeouts") >= MIN_REJECTED) {
    const contended = evidence.isFinal ? contendedResource(nodes) : declaredResource(nodes[0]!);
    if (contended !== undefined)
      return {
        ...limit(contended.kind === "pool" ? "pool" : "lock"),
        ...(contended.name !== undefined && { resource: contended.name }),
      };
    if (window.mean(nodes, "acquire-queue-length") >= MIN_BLOCKED * window.mean(nodes, "active"))
      return undefined;
  }
  if (window.mean(nodes, "bulkhead-queue-length") >= 1) return limit("connections");
  if (kind === "pooler") {
    // A pool that is mostly paused or unable to connect has no capacity to exhaust.
    if (window.mean(nodes, "pool-blocked") >= nodes.length / 2) return undefined;
    if (nodes.some((node) => isPoolFull(node, window))) return limit("connections");
    return window.mean(nodes, "queue-length") >= 1 || fractionOf("queue-timeouts") >= MIN_REJECTED
      ? limit("connection-setup")
      : undefined;
  }
  if (kind === "load-balancer") {
    const { connections } = nodes[0]!.spec.options as { connections?: unknown };
    return connections !== undefined || window.mean(nodes, "queue-length") > 0
      ? limit("connections")
      : undefined;
  }
  const hot = evidence.isFinal ? findHotKey(nodes, window) : undefined;
  if (hot !== undefined) return { ...limit("hot-key"), resource: hot.key };
  const option = kind === "queue" || kind === "stream" ? deliveryLimit(nodes, window) : undefined;
  if (option !== undefined) return { ...limit("deliveries"), resource: option };
  if (kind !== "service") return undefined;
  const isFull = nodes.some((node) => slotUtilization([node], window) >= SATURATED);
  const isBlocked = blockedSlots(nodes, window) >= MIN_BLOCKED * window.mean(nodes, "active");
  if (isFull && isBlocked) return limit("concurrency");
  const { maxInFlight, queueSize } = nodes[0]!.spec.options as { maxInFlight?: unknown; queueSize?: number };
  const isCapped =
    maxInFlight !== undefined &&
    (queueSize === undefined || window.mean(nodes, "limit") < window.mean(nodes, "concurrency"));
  // A limit that rejects bursts is not saturated if the service is idle between them.
  const isSustained =
    window.mean(nodes, "in-flight") >= MIN_SUSTAINED * Math.max(1, ...window.levels(nodes, ["in-flight"]));
  return isCapped && isSustained && fractionOf("rejected") >= MIN_REJECTED
    ? { ...limit("in-flight"), resource: "maxInFlight" }
    : undefined;
}

/** Returns whether a pooler's requests mostly wait because its pool is full, and not for connections to open. */
function isPoolFull(node: Node, window: LoadWindow): boolean {
  const full = window.levels([node], ["pool-full"]);
  const waiting = window.levels([node], ["queue-length"]);
  const whileWaiting = full.filter((_, index) => waiting[index]! > 0);
  // With a short `queueTimeout`, no sample may have a waiter.
  return mean(whileWaiting.length > 0 ? whileWaiting : full) >= 0.5;
}

/** Returns the faults that can make the calls of a component or of its dependencies hang. */
export function blockingFaults(component: Component, faults: readonly Disturbance[]): Disturbance[] {
  const involved = Array.from(reachable([component], ({ callees }) => callees));
  const ids = new Set(involved.flatMap((one) => one.nodes.map(({ id }) => id)));
  return faults.filter(
    ({ kind, nodes }) =>
      !KEEPS_CALLS_FLOWING.includes(kind) && (nodes.length === 0 || nodes.some((id) => ids.has(id))),
  );
}

/**
 * Adds the faults of systems that no request passes through, such as brokers and coordinators, to some blocking faults.
 * The call graph does not show who depends on those systems, so naming only the others could blame the wrong fault.
 */
export function withSupportFaults(
  blocking: readonly Disturbance[],
  components: readonly Component[],
  faults: readonly Disturbance[],
): Disturbance[] {
  if (blocking.length === 0) return [];
  const clients = [...reachable(components, ({ callers }) => callers)].filter(
    ({ kind }) => kind === "clients",
  );
  const called = reachable([...clients, ...components], ({ callees }) => callees);
  const ids = new Set([...called].flatMap(({ reserved }) => reserved.map(({ id }) => id)));
  const others = faults.filter(
    ({ kind, nodes }) => !KEEPS_CALLS_FLOWING.includes(kind) && nodes.every((id) => !ids.has(id)),
  );
  return [...new Set([...blocking, ...others])];
}

/**
 * Returns the key with the most messages that wait at the end of the run, if they arrived faster than they can be
 * delivered one at a time. Rates are per second.
 */
export function findHotKey(
  nodes: readonly Node[],
  window: LoadWindow,
): { readonly key: string; readonly offered: number; readonly capacity: number } | undefined {
  const waiting = nodes.flatMap(({ program, state }) =>
    state === undefined ? [] : (program.recovery?.orderedBacklog?.(state) ?? []),
  );
  const [key = "", messages = []] =
    Array.from(Map.groupBy(waiting, (one) => one.key)).sort((a, b) => b[1].length - a[1].length)[0] ?? [];
  // A message that keeps failing blocks its key at any load.
  if (messages.length < MIN_HOT_MESSAGES || window.rate(nodes, "redelivered", "rebalances") > 0)
    return undefined;
  const offered = ratio((messages.length - 1) * 1e6, messages.at(-1)!.atUs - messages[0]!.atUs);
  // By Little's law, this is the inverse of the time that one delivery takes.
  const capacity = ratio(
    window.rate(nodes, "finished"),
    window.mean(nodes, "active", "in-flight-deliveries"),
  );
  return capacity > 0 && offered > capacity ? { key, offered, capacity } : undefined;
}

/** Returns the option whose limit on deliveries in flight held back the most messages of a queue or stream. */
function deliveryLimit(nodes: readonly Node[], window: LoadWindow): string | undefined {
  const [finished, redelivered] = [window.rate(nodes, "finished"), window.rate(nodes, "redelivered")];
  // A message that keeps failing blocks its partition, however high the limit is.
  const isFull = window.mean(nodes, "active") >= SATURATED * window.mean(nodes, "concurrency");
  // Redeliveries do not explain the backlog if the messages would not fit even if every delivery succeeded.
  const isTooLow = finished > 0 && window.rate(nodes, "offered") > 2 * (finished + redelivered);
  if ((redelivered >= finished && !isTooLow) || (redelivered > 0 && !isFull)) return undefined;
  if (window.rate(nodes, "rebalances") > 0) return undefined;
  return callsOf(nodes[0]!)
    .map(({ concurrency }, at) => {
      const own = saturationsOf(nodes, at);
      const byPolicy = sum(own.flatMap(({ heldBackByLayer = {} }) => Object.values(heldBackByLayer)));
      return { option: concurrency?.option, excess: sum(own.map(({ heldBack }) => heldBack)) - byPolicy };
    })
    .filter(({ excess }) => excess > 0)
    .sort((a, b) => b.excess - a.excess)[0]?.option;
}

/** A limit in the policy of a call. */
export interface CallerLimit {
  readonly caller: Component;
  readonly layer: "bulkhead" | "rateLimit";
  /** The fraction of the calls that it held back, over the whole run. */
  readonly fraction: number;
}

/** Returns the limit that held back the largest fraction of its calls, if that is enough to count as congestion. */
export function findCallerLimit(components: readonly Component[]): CallerLimit | undefined {
  return components
    .filter(({ kind }) => kind !== "queue" && kind !== "stream")
    .flatMap((caller) =>
      policiesOf(caller).flatMap((policy, at): CallerLimit[] => {
        const own = saturationsOf(caller.nodes, at);
        const total = (key: "requests" | "heldBack" | "sent" | "rateLimited"): number =>
          sum(own.map((one) => one[key] ?? 0));
        const limited = caller.kind === "clients" ? 0 : total("rateLimited");
        return [
          {
            caller,
            layer: "bulkhead",
            fraction: policy?.bulkhead === undefined ? 0 : ratio(total("heldBack"), total("requests")),
          },
          { caller, layer: "rateLimit", fraction: ratio(limited, limited + total("sent")) },
        ];
      }),
    )
    .filter(({ fraction }) => fraction >= MIN_REJECTED)
    .sort((a, b) => b.fraction - a.fraction)[0];
}

/** Returns what each running node reports about the concurrency limit of its call with the index `call`. */
function saturationsOf(nodes: readonly Node[], call: number): Saturation[] {
  return nodes.flatMap(({ program, state }) =>
    state === undefined ? [] : (program.recovery?.saturation?.(state)[call] ?? []),
  );
}

/**
 * Returns what a service's options say about the resource for which steps waited in a past time span. The kind is known
 * if it has only pools or only local locks, and the name if it has only one.
 */
export function declaredResource({
  program,
  spec,
}: Node): { kind: string; name: string | undefined } | undefined {
  const names = program.server?.resources?.(spec.options) ?? [];
  const pools = Object.keys((spec.options as { pools?: object }).pools ?? {}).length;
  if (names.length === 0 || (pools > 0 && pools < names.length)) return undefined;
  return { kind: pools > 0 ? "pool" : "lock", name: names.length === 1 ? names[0] : undefined };
}

function contendedResource(nodes: readonly Node[]) {
  return nodes
    .flatMap(({ program, state }) =>
      state === undefined ? [] : (program.recovery?.contendedResource?.(state) ?? []),
    )
    .sort((a, b) => b.waiters - a.waiters)[0];
}
