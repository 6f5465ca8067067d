/**
 * Ends a run as soon as it is established whether the system recovers.
 *
 * This applies only to a plain queueing network (see `RecoveryCapability.queueModel`) under constant load, after its
 * last fault. Nothing but the length of its queues then determines its future. A queue is a random walk, and the
 * probability that it moves `d` requests against its drift is about exp(-d × (1 - ρ)), where ρ is the lower of its
 * arrival and service rates divided by the higher. The exponent is called the margin here:
 *
 * - A system that has recovered stays healthy if every queue has a large margin against filling up until requests fail.
 * - A system has diverged if no request succeeds, and a queue has a large margin against draining until they do.
 *
 * In all other cases, such as a slow drain or a load close to capacity, the run continues to its end.
 */
import { formatInstant, sum } from "../../../base/index.ts";
import {
  EventKind,
  isLightTailed,
  stepAt,
  type Cluster,
  type Node,
  type QueueModel,
} from "../../../runtime/index.ts";
import {
  analyzeRecovery,
  countInFlight,
  sumBins,
  type Recovery,
  type RequestSeries,
} from "../../../metrics/index.ts";
import type { Run } from "../../run/run.ts";
import { downstreamSystems } from "../../topology/stores.ts";
import type { Outcomes } from "../operation-metrics.ts";
import { requestLog } from "../request-log.ts";
import { createControl } from "./control-run.ts";
import { rampsOf, scheduledFaults } from "./disturbances.ts";
import { runExtra } from "./extra-run.ts";
import { loadOf } from "./load-plan.ts";
import { findSubgraphs } from "./outages.ts";
import { hangingCalls, pendingTimer, recoveryEvidence, withoutFaults } from "./recovery-evidence.ts";

/** The outcome of a run that ended early. */
export interface EarlyVerdict {
  /** Only its `kind` is final. A recovery time has not been checked against control runs. */
  readonly recovery: Recovery;
  /** The requests of the complete run. Those after the early end are extrapolated from the rates before it. */
  readonly requests: Outcomes;
}

/** The required margin. A queue with independent arrivals overcomes it about once in ten million excursions. */
const MIN_MARGIN = 16;
/** Measured rates are moved this many standard deviations toward a smaller margin. */
const [UTILIZATION_DEVIATIONS, GROWTH_DEVIATIONS] = [2, 4];
/** In a healthy system, every timeout is at least this multiple of the mean latency. */
const MIN_TIMEOUT_FACTOR = 5;
/** A window must cover at least this many requests of each client group, and this multiple of their mean latency. */
const [MIN_REQUESTS, MIN_WINDOW_FACTOR] = [50, 10];
/** A queue is short if at most this many requests wait per slot. */
const MAX_SHORT_QUEUE = 2;
/** A control run is healthy while at most this many requests fail for each one that succeeds. */
const MAX_CONTROL_FAILURES = 0.1;
/** The nodes are read every five samples. The windows that are examined span these numbers of readings. */
const SAMPLES_PER_READING = 5;
const WINDOW_READINGS = [2, 4, 8, 16];

/** The state of all nodes at one time, indexed by node ID. */
interface Reading {
  readonly timeUs: number;
  readonly models: readonly QueueModel[];
}

interface Window {
  readonly first: Reading;
  readonly last: Reading;
}

/**
 * Advances a run until its recovery verdict is established.
 *
 * @returns Undefined if the verdict needs the complete run. The caller must then advance the run to its end.
 */
export function advanceToVerdict(run: Run): EarlyVerdict | undefined {
  const { cluster } = run;
  const faults = findTransientFaults(cluster);
  const [names, ...others] = findSubgraphs(cluster.nodes);
  if (faults === undefined || names === undefined || others.length > 0) return undefined;
  const advance = (untilUs: number): boolean => run.advance({ untilUs }) === "running";
  const startUs = Math.max(...cluster.nodes.map((node) => loadOf(node)?.fromUs ?? 0));
  let wasStable = false;
  for (const windows of windowsOf(cluster, advance, startUs, faults.fromUs - 1))
    if ((wasStable = windows.some((one) => isStable(cluster, one)))) break;
  const isClear = (): boolean => !hasLeftovers(cluster, faults.toUs);
  for (const windows of windowsOf(cluster, advance, faults.toUs, cluster.spec.untilUs, isClear)) {
    const stable = windows.find((one) => isStable(cluster, one));
    const window = stable ?? windows.find((one) => hasDiverged(cluster, one));
    if (window === undefined) continue;
    const [fromUs, toUs] = [window.first.timeUs, window.last.timeUs];
    const evidence = recoveryEvidence(cluster, names, undefined, toUs);
    if (evidence === undefined || evidence.isLasting || evidence.isWithoutEffect) return undefined;
    if (evidence.faultEndUs > fromUs || scheduledFaults(cluster).length > 0) continue;
    const requests = extrapolateRequests(cluster, window);
    if (stable !== undefined) {
      const recovery = analyzeRecovery(evidence);
      if (recovery.kind === "recovered") return { recovery, requests };
      continue;
    }
    // The faults are the cause only if the system is healthy without them.
    if (!wasStable && !isControlHealthy(run, startUs)) return undefined;
    const { faultEndUs } = evidence;
    const reason = `no request succeeded from ${formatInstant(fromUs)} to ${formatInstant(toUs)}, and retries keep the load above the capacity`;
    return {
      recovery: {
        kind: "not-recovered",
        faultEndUs,
        withinUs: toUs - faultEndUs,
        faults: evidence.faults,
        reason,
      },
      requests,
    };
  }
  return undefined;
}

/**
 * Returns the time from the start of the first fault to the end of the last one. Returns undefined if anything else can
 * disturb the system, such as a change of its load, a repeating fault or an unreliable link.
 */
function findTransientFaults({ spec, nodes }: Cluster): { fromUs: number; toUs: number } | undefined {
  const faults = [...spec.faults, ...(spec.drawnFaults ?? [])];
  const durationsUs = faults.map(({ fault }) => ("forUs" in fault ? fault.forUs : undefined));
  const isTransient = faults.every(
    ({ fault, series }, index) =>
      series === undefined &&
      (durationsUs[index] !== undefined || !["load", "reconfigure"].includes(fault.do)),
  );
  const fromUs = Math.min(...faults.map(({ atUs }) => atUs));
  const toUs = Math.max(...faults.map(({ atUs }, index) => atUs + (durationsUs[index] ?? 0)));
  const hasPlainLinks = [spec.network.defaults, ...spec.network.overrides.map(({ link }) => link)].every(
    ({ latency, latencyByMessage, loss = 0, duplicate = 0, reorder = 0, bandwidth, connections }) =>
      (latency === undefined || isLightTailed(latency)) &&
      loss + duplicate + reorder === 0 &&
      (latencyByMessage ?? bandwidth ?? connections) === undefined,
  );
  const isPlain = (node: Node): boolean =>
    node.program.recovery?.queueModel !== undefined &&
    (node.spec.costUs ?? 0) === 0 &&
    node.device === undefined &&
    isLightTailed((node.spec.disk ?? spec.disk).fsyncLatency) &&
    rampsOf(node).length === 0 &&
    (loadOf(node)?.fromUs ?? 0) < fromUs;
  return faults.length > 0 && isTransient && hasPlainLinks && nodes.every(isPlain)
    ? { fromUs, toUs }
    : undefined;
}

/**
 * Advances a run from reading to reading, after `fromUs` and up to `toUs`. After each one, yields the windows that end
 * there. Ends early if the run does, or if a node has no queue model.
 *
 * @param canStart - Whether a window can start at the current time. It is not called again once it has returned true.
 */
function* windowsOf(
  cluster: Cluster,
  advance: (untilUs: number) => boolean,
  fromUs: number,
  toUs: number,
  canStart: () => boolean = () => true,
): Generator<Window[]> {
  const readings: Reading[] = [];
  const nextUs = (us: number): number => us - (us % stepAt(us)) + SAMPLES_PER_READING * stepAt(us);
  for (
    let timeUs = nextUs(Math.max(fromUs, cluster.nowUs));
    timeUs <= toUs && advance(timeUs);
    timeUs = nextUs(timeUs)
  ) {
    if (readings.length === 0 && !canStart()) continue;
    const models = cluster.nodes.flatMap(
      ({ program, state, status }) => (status === "up" && program.recovery!.queueModel!(state, timeUs)) || [],
    );
    if (models.length < cluster.nodes.length) return;
    const last = { timeUs, models };
    yield WINDOW_READINGS.flatMap((count) => readings.at(-count) ?? []).map((first) => ({ first, last }));
    readings.push(last);
    if (readings.length > WINDOW_READINGS.at(-1)!) readings.shift();
  }
}

/** Simulates the run without its faults, and returns whether it stays healthy from `fromUs` to its end. */
function isControlHealthy({ cluster, scenario: { limits } }: Run, fromUs: number): boolean {
  const control = createControl(cluster, { ...withoutFaults(cluster, 0), sampling: "recovery" });
  const advance = (toUs: number): boolean => runExtra("control run", control, { limits }, toUs) === undefined;
  const isFailing = (window: Window): boolean =>
    completedByGroup(control, window).some(
      ({ succeeded, failed }) => failed > MAX_CONTROL_FAILURES * succeeded,
    );
  for (const windows of windowsOf(control, advance, fromUs, control.spec.untilUs)) {
    if (windows.some(isFailing)) return false;
    if (windows.some((one) => isStable(control, one))) return true;
  }
  return advance(control.spec.untilUs);
}

/** Returns whether a request, call, message or timer from before the end of the faults is still pending. */
function hasLeftovers(cluster: Cluster, faultEndUs: number): boolean {
  const { queue } = cluster.kernel;
  return (
    seriesByGroup(cluster)
      .flat()
      .some(({ byStart }) => countInFlight(byStart, 0, faultEndUs) > 0) ||
    hangingCalls(cluster, -Infinity, faultEndUs) !== undefined ||
    pendingTimer(cluster, undefined, (sinceUs) => sinceUs <= faultEndUs) !== undefined ||
    queue.pendingSlots(
      (slot) => queue.kind[slot] === EventKind.deliver && queue.scheduledAtUs[slot]! <= faultEndUs,
    ).length > 0
  );
}

/** Returns whether all requests in a window succeed, and every queue has the margin to keep it that way. */
function isStable(cluster: Cluster, window: Window): boolean {
  const { first, last } = window;
  const groups = completedByGroup(cluster, window);
  if (groups.length === 0 || groups.some(({ succeeded, failed }) => failed > 0 || succeeded < MIN_REQUESTS))
    return false;
  const spanUs = last.timeUs - first.timeUs;
  const latencyUs = Math.max(...groups.map((group) => group.latencyUs / group.succeeded));
  if (
    spanUs < MIN_WINDOW_FACTOR * latencyUs ||
    last.models.some(({ minTimeoutUs }) => minTimeoutUs < MIN_TIMEOUT_FACTOR * latencyUs)
  )
    return false;
  const timeoutsUs = upstreamTimeoutsUs(cluster, last);
  return cluster.nodes.every(({ id, spec }) => {
    const queue = changeOf(window, id);
    if (queue === undefined || queue.arrived + queue.busyUs === 0) return true;
    if (queue.isOnlyValidWhenFull === true) return false;
    const { slots, maxWaiting, waiting, departed, busyUs } = queue;
    const utilization = (busyUs / (slots * spanUs)) * (1 + UTILIZATION_DEVIATIONS / Math.sqrt(departed));
    const timeoutUs = timeoutsUs.get(spec.group) ?? Infinity;
    const waitingAtTimeout = ((timeoutUs - latencyUs) * slots * departed) / busyUs;
    const distance = Math.min(maxWaiting, waitingAtTimeout) - waiting;
    return utilization < 1 && distance * (1 - utilization) >= MIN_MARGIN;
  });
}

/** Returns, by system, the shortest timeout of the callers whose requests can wait there, directly or not. */
function upstreamTimeoutsUs({ nodes }: Cluster, { models }: Reading): Map<string | undefined, number> {
  const timeoutsUs = new Map<string | undefined, number>();
  for (const callers of Map.groupBy(nodes, ({ spec }) => spec.group).values()) {
    const timeoutUs = callers.reduce((us, { id }) => Math.min(us, models[id]!.minTimeoutUs), Infinity);
    const [{ isReplica, spec }] = callers as [Node];
    const reached = downstreamSystems(isReplica ? spec.group : spec.calls, nodes, () => false);
    for (const system of [...(isReplica ? [] : [spec.calls]), ...reached.map(([node]) => node?.spec.group)])
      timeoutsUs.set(system, Math.min(timeoutUs, timeoutsUs.get(system) ?? Infinity));
  }
  return timeoutsUs;
}

/**
 * Returns whether no request in a window succeeds, and some system's queue has the margin to keep it that way.
 *
 * Closed-loop clients are excluded, because rejections raise their rate, which hides the drift of the queue. Every other
 * queue must be short or diverge too. One that drains, however slowly, can be the temporary cause of the overload.
 */
function hasDiverged(cluster: Cluster, window: Window): boolean {
  const { first, last } = window;
  const clients = cluster.nodes.filter(({ isReplica }) => !isReplica);
  const groups = completedByGroup(cluster, window);
  if (
    clients.some((node) => loadOf(node)?.thinkTime !== undefined) ||
    groups.some(({ succeeded, failed }) => succeeded > 0 || failed < MIN_REQUESTS)
  )
    return false;
  const requests = sum(groups.map(({ failed }) => failed));
  const timeoutUs = clients.reduce((us, { id }) => Math.max(us, last.models[id]!.maxTimeoutUs), 0);
  const systems = Array.from(Map.groupBy(cluster.nodes, ({ spec }) => spec.group).values(), (nodes) => {
    const queues = nodes.flatMap(({ id }) => changeOf(window, id) ?? []);
    const total = (name: "arrived" | "growth" | "rejected" | "waiting" | "slots"): number =>
      sum(queues.map((queue) => queue[name]));
    const [arrived, growth] = [total("arrived"), total("growth")];
    // Retries are not independent arrivals. Their relative variation equals that of the original requests.
    const noise = GROWTH_DEVIATIONS * Math.max(Math.sqrt(arrived), arrived / Math.sqrt(requests));
    const excess = growth + total("rejected");
    const distance = total("waiting") - ((arrived - excess) * timeoutUs) / (last.timeUs - first.timeUs);
    const isOverloaded = distance > 0 && (distance * (excess - noise)) / arrived >= MIN_MARGIN;
    const isShort = Math.max(total("waiting"), total("waiting") - growth) <= MAX_SHORT_QUEUE * total("slots");
    return { isOverloaded, isShort };
  });
  return (
    systems.some(({ isOverloaded }) => isOverloaded) &&
    systems.every(({ isOverloaded, isShort }) => isOverloaded || isShort)
  );
}

/** Returns a node's queue at the end of a window, with its counters reduced to that window. */
function changeOf({ first, last }: Window, id: number) {
  const [before, now] = [first.models[id]!.queue, last.models[id]!.queue];
  if (before === undefined || now === undefined) return undefined;
  return {
    ...now,
    growth: now.waiting - before.waiting,
    arrived: now.arrived - before.arrived,
    rejected: now.rejected - before.rejected,
    departed: now.departed - before.departed,
    busyUs: now.busyUs - before.busyUs,
  };
}

function seriesByGroup(cluster: Cluster): RequestSeries[][] {
  return Array.from(requestLog(cluster).values(), (operations) => Array.from(operations.values()));
}

/** Returns the totals of the requests that each client group completed in a window. */
function completedByGroup(cluster: Cluster, { first, last }: Window) {
  return seriesByGroup(cluster).map((series) => {
    const totals = series.map(({ byEnd }) => sumBins(byEnd, first.timeUs, last.timeUs));
    const total = (name: keyof (typeof totals)[number]): number => sum(totals.map((one) => one[name]));
    return { succeeded: total("succeeded"), failed: total("failed"), latencyUs: total("latencyUs") };
  });
}

/** Counts the requests so far, and adds those that complete by the end of the run at the rates of `window`. */
function extrapolateRequests(cluster: Cluster, window: Window): Outcomes {
  const { first, last } = window;
  const factor = (cluster.spec.untilUs - last.timeUs) / (last.timeUs - first.timeUs);
  const groups = completedByGroup(cluster, window);
  const later = (name: "succeeded" | "failed"): number =>
    Math.round(factor * sum(groups.map((one) => one[name])));
  const totals = seriesByGroup(cluster)
    .flat()
    .map(({ byStart }) => sumBins(byStart, 0, Infinity));
  const soFar = (name: keyof (typeof totals)[number]): number => sum(totals.map((one) => one[name]));
  return {
    started: soFar("requests") + later("succeeded") + later("failed"),
    succeeded: soFar("succeeded") + later("succeeded"),
    failed: soFar("failed") + later("failed"),
  };
}
