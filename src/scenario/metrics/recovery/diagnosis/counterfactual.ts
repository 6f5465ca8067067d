/**
 * Tests a suspected feedback loop by experiment. A control run has the same scenario, seed and faults, but no repeats or
 * no ejections. The mechanism sustains an overload only if the control run does not have that overload.
 */
import {
  formatPercent,
  isLeadingRole,
  mean,
  reachable,
  sum,
  valuesOf,
  withoutKeys,
} from "../../../../base/index.ts";
import {
  describeFault,
  type Cluster,
  type ClusterSpec,
  type Mechanism,
  type Node,
  type NodeId,
  type Suppression,
} from "../../../../runtime/index.ts";
import { leaderAt, roleChanges } from "../../stores/role-history.ts";
import { createControl } from "../control-run.ts";
import type { Disturbance } from "../disturbances.ts";
import { runExtra, type ExtraRunOptions, type Stop } from "../extra-run.ts";
import { loadOf } from "../load-plan.ts";
import {
  busyDevice,
  failureRatio,
  findLimit,
  findQueues,
  lateFraction,
  LONG_QUEUE,
  ownUtilization,
  saturatedDevice,
  type Evidence,
  type Limit,
} from "./bottleneck.ts";
import {
  calleesAround,
  hasDifferentEndpoints,
  MARGIN,
  marginOf,
  measureDemand,
  repeatersAround,
  unreadyFraction,
} from "./demand.ts";
import { grantorOf } from "./leases.ts";
import { MeasuredSystem, possibleCalls, ratio, type Component, type LoadWindow } from "./load-window.ts";
import { withInstantDevice, withoutLimits, type Resource } from "./relief.ts";
import { PHASE_NOTES, type Span } from "../replica-history.ts";

/** The state of a bottleneck in a control run, during the diagnosed time span. */
export interface Counterfactual {
  /**
   * - `fits`: its load is below its capacity. A backlog may still be draining.
   * - `fails`: its load fits, but might not if the requests that fail had to be served too.
   * - `idle`: no client starts a request, so the control run shows nothing.
   * - `serves`: closed-loop clients keep it saturated, but their requests succeed.
   * - `overloaded`: its load exceeds its capacity.
   * - `saturated`: it is saturated, but its load is too close to its capacity to tell, or cannot be measured.
   * - `unclear`: requests queue for another reason, or a stream still redelivers messages.
   */
  readonly outcome: "fits" | "fails" | "idle" | "serves" | "overloaded" | "saturated" | "unclear";
  /** The time at which the mechanism was turned off, in microseconds. */
  readonly fromUs: number;
  readonly window: LoadWindow;
  /** The nodes that the figures cover. If only some of the bottleneck's nodes are overloaded, those nodes. */
  readonly nodes: Limit["nodes"];
  /** Their offered load in requests per second, if it can be measured. */
  readonly offered?: number | undefined;
  /** Their throughput at full utilization, or the measured throughput if that is unknown. Set if they are saturated. */
  readonly capacity?: number | undefined;
  /** The fraction of the requests of the bottleneck's clients that succeed, if it is sampled. */
  readonly succeeded?: number | undefined;
  /** The operations that are still retried in the control run and load the bottleneck, such as "leases". */
  readonly kept?: readonly string[];
}

/** The control runs of one run. Each is simulated when it is first needed, and only as far as needed. */
export class ControlRuns {
  readonly #cluster: Cluster;
  readonly #options: ExtraRunOptions | undefined;
  readonly #part: ReadonlySet<NodeId> | undefined;
  readonly #runs = new Map<string, Cluster>();
  /** The reason why the first unfinished control run stopped. */
  stop: Stop | undefined;

  /** @param part - The IDs of the nodes that the measurements cover. Default: all. */
  constructor(cluster: Cluster, options: ExtraRunOptions | undefined, part?: ReadonlySet<NodeId>) {
    this.#part = part;
    this.#cluster = cluster;
    this.#options = options;
  }

  /** Simulates a control run until the end of `span`. Returns its measurements, or the reason why it did not finish. */
  measure(suppression: Suppression, span: Span): MeasuredSystem | Stop {
    const { mechanisms, fromUs } = suppression;
    const { nodes } = this.#cluster;
    // A policy belongs to the name that its caller looks up, even while the registry answers with a standby.
    const systems = new Set(Array.from(suppression.callees, (id) => nodes[id]!.spec.group));
    const names = new Set<string | undefined>(
      nodes
        .flatMap(({ spec }) => spec.discovery?.standbys ?? [])
        .flatMap(({ name, system }) => (systems.has(system) ? name : [])),
    );
    const callees = new Set([
      ...suppression.callees,
      ...nodes.flatMap(({ id, spec }) => (names.has(spec.group) ? id : [])),
    ]);
    const key = JSON.stringify([mechanisms, fromUs, Array.from(callees).sort((a, b) => a - b)]);
    return this.#simulate(
      key,
      NAMES[mechanisms[0]!],
      { ...this.#cluster.spec, suppression: { mechanisms, callees, fromUs } },
      span,
    );
  }

  /** Like `measure`, for a run without the limits on some resources. Undefined if these cannot be lifted. */
  measureUnlimited(resources: readonly Resource[], span: Span): MeasuredSystem | Stop | undefined {
    const spec = withoutLimits(this.#cluster, resources);
    const key = JSON.stringify(resources.map(({ system, kind, resource }) => [system.name, kind, resource]));
    return spec && this.#simulate(key, "the bottleneck", spec, span);
  }

  /**
   * Returns `window` with the busy CPUs and disks that do harm in it. A device can be busy without delaying anything, as
   * at a follower, so it counts only if the clients or the backlogs are better off in a run in which it takes no time.
   *
   * That comparison says nothing about a former leader, which may keep its role in the control run. Its device counts
   * only if requests arrive and have to wait for it.
   */
  confirmDevices({ components }: MeasuredSystem, window: LoadWindow): LoadWindow {
    const harmful = components.flatMap(({ name, nodes }) =>
      (["cpu", "disk"] as const).flatMap((kind) => {
        const busy = nodes.filter(
          (node) =>
            busyDevice(node, window) === kind &&
            saturatedDevice(node, window) === undefined &&
            (!isDemoted(node, this.#cluster, window) || (kind === "cpu" && receivesRequests(node, window))),
        );
        if (busy.length === 0) return [];
        const ids = busy.map(({ id }) => id);
        const spec = withInstantDevice(this.#cluster, busy, kind);
        const control = this.#simulate(
          `${kind} of ${ids.join()}`,
          `the ${kind} waits of ${name}`,
          spec,
          window,
        );
        if ("reason" in control) return [];
        const other = control.window(window.fromUs, window.toUs)!;
        return components.some((one) => isWorseOff(one, window, other)) ? ids : [];
      }),
    );
    return window.withConfirmedDevices(new Set(harmful));
  }

  /**
   * Like `measure`, for a run in which the controller of a replica set sends no probes. The `pauses` still end
   * when they did, although it may have been a probe that ended them.
   */
  measureUnprobed(
    { name, reserved }: Component,
    pauses: readonly Disturbance[],
    span: Span,
  ): MeasuredSystem | Stop {
    const { spec } = this.#cluster;
    const id = reserved[0]!.spec.slot!.controller;
    const options = withoutKeys(spec.nodes[id]!.options as Record<string, unknown>, [
      "startupProbe",
      "readinessProbe",
      "livenessProbe",
    ]);
    const nodes = spec.nodes.with(id, { ...spec.nodes[id]!, options });
    const resumes = pauses.map(({ toUs, nodes: ids }) => ({
      atUs: toUs,
      fault: { do: "resume", nodes: ids.map((one) => this.#cluster.nameOf(one)) } as const,
    }));
    // A pause that found its replica restarting would now take effect, and nothing would end it.
    const skipped = new Set(
      valuesOf(this.#cluster.notes).flatMap(({ fault, timeUs }) =>
        pauses.length > 0 && fault?.fault.do === "pause" && fault.missed !== undefined
          ? `${timeUs} ${describeFault(fault.fault)}`
          : [],
      ),
    );
    const kept = spec.faults.filter(({ atUs, fault }) => !skipped.has(`${atUs} ${describeFault(fault)}`));
    const faults = [...kept, ...resumes];
    return this.#simulate(`probes of ${name} ${pauses.length}`, "probes", { ...spec, nodes, faults }, span);
  }

  #simulate(key: string, omitted: string, spec: ClusterSpec, span: Span): MeasuredSystem | Stop {
    const control =
      this.#runs.get(key) ?? createControl(this.#cluster, { ...spec, sampling: "all" }, PHASE_NOTES);
    this.#runs.set(key, control);
    const stop = runExtra(`control run without ${omitted}`, control, this.#options, span.toUs);
    this.stop ??= stop;
    return stop ?? new MeasuredSystem(control, this.#part, span);
  }

  /**
   * Returns what becomes of `limit` without a mechanism, or the reason why the control run did not finish.
   *
   * @param capacity - The capacity of the bottleneck in the diagnosed run, if it is known.
   * @param fromUs - The time at which the mechanism is turned off: 0, or the start of the diagnosed time span.
   */
  without(
    mechanism: Mechanism,
    limit: Limit,
    evidence: Evidence,
    capacity?: number,
    fromUs = 0,
  ): Counterfactual | Stop {
    const { toUs } = evidence.window;
    const system = this.measure(
      { mechanisms: [mechanism], callees: idsOf(calleesAround(limit)), fromUs },
      evidence.window,
    );
    if ("reason" in system) return system;
    const path = limit.path.map(({ name }) => system.components.find((one) => one.name === name)!);
    const whole = system.window(evidence.window.fromUs, toUs)!;
    // The retries that were already waiting for their backoff are still sent.
    const window = fromUs === 0 ? whole : (system.window((3 * fromUs + toUs) / 4, toUs) ?? whole);
    // A replica set can have other replicas in the control run.
    const isWholeSet =
      limit.nodes[0]!.spec.slot !== undefined && limit.nodes.length === limit.path.at(-1)!.nodes.length;
    const own = isWholeSet ? { ...limit, nodes: path.at(-1)!.nodes } : limit;
    const scaled =
      isWholeSet && capacity !== undefined ? capacity * (own.nodes.length / limit.nodes.length) : capacity;
    const confirmed = window.withConfirmedDevices(evidence.window.confirmedDevices);
    const found = {
      ...examine(own, path, { ...evidence, window: confirmed, hasDeadlock: false }, scaled),
      fromUs,
    };
    const kept = mechanism === "repeats" ? keptRetries({ ...own, path }, window) : [];
    if (kept.length > 0 && ["overloaded", "saturated", "unclear"].includes(found.outcome))
      return { ...found, kept, outcome: found.outcome === "overloaded" ? "saturated" : found.outcome };
    // The backlog can favor other endpoints than the new requests, so their rates cannot be compared.
    if (found.outcome === "overloaded" && fromUs > 0 && hasDifferentEndpoints(limit.nodes))
      return { ...found, outcome: "saturated" };
    const isFailing = found.outcome === "fits" && fitsByFailing(found, path.at(-1)!, scaled);
    return {
      ...found,
      ...(isFailing && { outcome: "fails" }),
      ...(found.nodes.length === own.nodes.length && { nodes: limit.nodes }),
    };
  }
}

/** Names the operations around a bottleneck that are retried until they succeed, which no control run turns off. */
function keptRetries(limit: Limit, window: LoadWindow): string[] {
  const around = calleesAround(limit);
  const isAround = (system: string | undefined): boolean => around.some(({ name }) => name === system);
  const names = around.flatMap(({ nodes }) => {
    const isFrequent = (measure: string): boolean =>
      window.rate(nodes, measure) > MARGIN * window.rate(nodes, "arrived");
    const hasLock = possibleCalls(nodes[0]!).some(
      ({ system, lease }) => lease !== undefined && isAround(system),
    );
    return [
      isAround(grantorOf(nodes[0]!)) && window.mean(nodes, "unleased") > MARGIN * nodes.length && "leases",
      hasLock && isFrequent("acquire-waits") && "locks",
      isFrequent("compensations-failed") && "saga compensations",
    ].filter((name) => name !== false);
  });
  return Array.from(new Set(names));
}

const NAMES: Readonly<Record<Mechanism, string>> = {
  repeats: "retries",
  ejections: "ejections",
  breakers: "circuit breakers",
};

/**
 * Returns whether a client group has clearly fewer successes or twice the latency of a control run, or whether a system
 * has twice the backlog.
 */
function isWorseOff(component: Component, window: LoadWindow, control: LoadWindow): boolean {
  const { kind, nodes } = component;
  if (kind !== "clients") return mean(window.backlog(nodes)) > 2 * mean(control.backlog(nodes)) + LONG_QUEUE;
  const [own, other] = [window.completedBy(component), control.completedBy(component)];
  // The runs can differ by chance in which requests fail.
  const chance = 2 * Math.sqrt(control.rate(nodes, "failed", "unknown") / control.perSecond(1));
  return (
    own.succeeded < (1 - MARGIN) * other.succeeded - chance ||
    ratio(own.latencyUs, own.succeeded) > 2 * ratio(other.latencyUs, other.succeeded) + MIN_DELAY_US
  );
}

/** Returns whether a node has been a leader, but is not its store's latest leader at the start or the end of `span`. */
function isDemoted({ id, spec }: Node, { nodes, notes }: Cluster, { fromUs, toUs }: Span): boolean {
  const own = valuesOf(notes).filter(
    ({ node, timeUs }) => nodes[node]?.spec.group === spec.group && timeUs < toUs,
  );
  return (
    roleChanges(own).some(({ node, role }) => node === id && isLeadingRole(role)) &&
    [fromUs, toUs].every((us) => leaderAt(own, us)?.node !== id)
  );
}

function receivesRequests(busy: Node, window: LoadWindow): boolean {
  const waits = window.waits(busy, "CPU");
  return waits.at(-1)!.offered > waits[0]!.offered;
}

/** A smaller difference in latency can be due to another leader or route in the control run. */
const MIN_DELAY_US = 10_000;

export function idsOf(components: readonly Component[]): Set<NodeId> {
  return new Set(components.flatMap(({ reserved }) => reserved.map(({ id }) => id)));
}

/**
 * Returns whether the load might exceed the capacity if the failed requests had to be served too. Retries
 * that hide failures, such as an error rate or a crashed replica, carry load that is needed and do not amplify it.
 */
function fitsByFailing(
  { window, nodes, offered, capacity, succeeded }: Counterfactual,
  bottleneck: Component,
  measured: number | undefined,
): boolean {
  // While a backlog drains, requests time out after they have reached the bottleneck.
  if (capacity !== undefined || succeeded === undefined || offered === undefined) return false;
  // A backlog can also finish draining within the window.
  const end = window.slice(Math.floor(0.75 * (window.samples.length - 1)), window.samples.length - 1);
  const involved = Array.from(reachable([bottleneck], ({ callers }) => callers));
  const atEnd = successRatio(involved, end) ?? 0;
  if (Math.max(succeeded, atEnd) >= 1 - MARGIN) return false;
  const utilization = measured === undefined ? ownUtilization(nodes, window) : offered / measured;
  // A request that times out during a pause is still served. If most are late, however, retries are bound to occur.
  const late = Math.max(0, ...involved.slice(1).map((one) => lateFraction(one.nodes, window)));
  return utilization * (1 + MARGIN) >= succeeded + (late < 0.5 ? late : 0);
}

/** @param path - The components of `limit.path` in the control run, which `evidence` describes. */
function examine(
  limit: Limit,
  path: readonly Component[],
  evidence: Evidence,
  measured: number | undefined,
): Omit<Counterfactual, "fromUs"> {
  const { window } = evidence;
  const bottleneck = path.at(-1)!;
  const involved = Array.from(reachable([bottleneck], ({ callers }) => callers));
  const groups = involved.filter(({ kind }) => kind === "clients");
  const succeeded = successRatio(groups, window);
  const common = { window, nodes: limit.nodes, succeeded };
  if (groups.every(({ nodes }) => window.has(nodes, "started") && window.rate(nodes, "started") === 0))
    return { ...common, outcome: "idle" };
  const queues = findQueues(involved, window);
  const found = queues
    .map((queue) => findLimit(queue, evidence))
    .find((one) => one?.path.at(-1) === bottleneck && one.kind === limit.kind);
  if (found === undefined) {
    if (queues.some((queue) => path.includes(queue))) return { ...common, outcome: "unclear" };
    const offered = arrivalsAt(bottleneck, limit.nodes, window);
    // A load at the capacity can go without a lasting queue for a while.
    const margin = marginOf(Math.max(1, (offered ?? Infinity) / window.perSecond(1)));
    const utilization =
      offered === undefined || measured === undefined
        ? ownUtilization(limit.nodes, window)
        : offered / measured;
    const isClose = utilization * (1 + margin) >= 1;
    return { ...common, offered, outcome: isClose ? "unclear" : "fits" };
  }
  const demand = measureDemand(found, evidence);
  const capacity = demand?.capacity ?? demand?.throughput;
  const nodes = limit.nodes.filter(({ id }) => found.nodes.some((node) => node.id === id));
  const isComparable = nodes.length === found.nodes.length;
  const figures = isComparable ? { nodes, offered: demand?.offered, capacity } : {};
  const fits =
    demand === undefined ? isDraining(involved, window) : demand.offered * (1 + demand.margin) < capacity!;
  if (fits) return { ...common, ...(nodes.length === limit.nodes.length && figures), outcome: "fits" };
  if (!isComparable || repeatersAround(found, window).some(({ loop }) => loop === "redeliveries"))
    return { ...common, outcome: "unclear" };
  if (demand !== undefined && demand.offered * (1 - demand.margin) > capacity!)
    return { ...common, ...figures, outcome: "overloaded" };
  const isClosed = groups.some((one) => loadOf(one.nodes[0]!)?.thinkTime !== undefined);
  return {
    ...common,
    ...figures,
    outcome: isClosed && (succeeded ?? 0) >= 1 - MARGIN ? "serves" : "saturated",
  };
}

/** Returns the requests per second that reach some nodes of a system. A store does not count them, but its clients do. */
function arrivalsAt(system: Component, nodes: Limit["nodes"], window: LoadWindow): number | undefined {
  // The requests that find no ready replica do not arrive, so the arrivals would understate the load.
  if (unreadyFraction(system, window) >= MARGIN) return undefined;
  if (window.has(nodes, "offered")) return window.rate(nodes, "offered");
  const isDirect =
    nodes.length === system.nodes.length && system.callers.every(({ kind }) => kind === "clients");
  return isDirect ? sum(system.callers.map((group) => window.rate(group.nodes, "attempts"))) : undefined;
}

/** Returns the successes of some client groups per request that they start, or undefined if that is not sampled. */
export function successRatio(groups: readonly Component[], window: LoadWindow): number | undefined {
  const clients = groups.flatMap(({ kind, nodes }) => (kind === "clients" ? nodes : []));
  const started = window.rate(clients, "started");
  return started === 0 ? undefined : Math.min(1, ratio(window.rate(clients, "ok"), started));
}

/**
 * Returns the `successRatio` of a control run, with the client groups weighted as in `window`. Closed-loop clients that
 * send more requests in the control run would otherwise dilute the failures of the others.
 */
export function weightedSuccessRatio(
  components: readonly Component[],
  window: LoadWindow,
  control: LoadWindow,
): number {
  const groups = components.filter(({ kind }) => kind === "clients");
  const weights = groups.map(({ nodes }) => window.rate(nodes, "started"));
  return ratio(
    sum(groups.map((one, at) => weights[at]! * (successRatio([one], control) ?? 1))),
    sum(weights),
  );
}

/** From this fraction of requests still in flight, a rounded percentage of successes is too low. */
const MIN_PENDING = 0.005;

/** How the requests of a control run end, compared with those of the diagnosed run. */
export interface Comparison {
  /** Whether the control run avoids at least half of the unsuccessful requests. Undefined if too few have ended to tell. */
  readonly isRelieved: boolean | undefined;
  /** Such as "100% of the requests succeed instead of 76%". */
  readonly description: string;
}

/** Compares a control run with the diagnosed run, in the time span of `window`. */
export function compareOutcomes(
  components: readonly Component[],
  window: LoadWindow,
  control: MeasuredSystem,
): Comparison {
  const other = control.window(window.fromUs, window.toUs)!;
  const [succeeded, relieved] = [
    successRatio(components, window) ?? 1,
    weightedSuccessRatio(components, window, other),
  ];
  const [failed, failedThere] = [
    Math.min(1, failureRatio(components, window)),
    failureRatio(components, other),
  ];
  // Requests that take long, but wait in no queue, have neither succeeded nor failed when the time span ends.
  const pending = 1 - relieved - failedThere;
  const started = other.rate(
    components.flatMap(({ kind, nodes }) => (kind === "clients" ? nodes : [])),
    "started",
  );
  // A request that the network has lost is not in flight at a service.
  const inService = other.levels(
    control.components.flatMap(({ kind, nodes }) => (kind === "service" ? nodes : [])),
    ["in-flight"],
  );
  const isCutOff =
    pending >= MIN_PENDING &&
    other.perSecond(inService.at(-1)! - inService[0]!) >= (pending * started) / 2 &&
    findQueues(control.components, other).length === 0;
  const [before, after] = (isCutOff ? [failed, failedThere] : [succeeded, relieved]).map((one) =>
    formatPercent(one, 0),
  );
  const outcome = `${after!} of the requests ${isCutOff ? "fail" : "succeed"}${before === after ? ", as in this run" : ` instead of ${before!}`}`;
  return {
    isRelieved: isCutOff
      ? failed === 0
        ? undefined
        : failedThere <= failed / 2
      : 1 - relieved <= (1 - succeeded) / 2,
    description: isCutOff ? `${outcome}, but some are still in flight` : outcome,
  };
}

/** Returns whether the total backlog of some components falls by a tenth. */
export function isDraining(components: readonly Component[], window: LoadWindow): boolean {
  const backlogs = components.map(({ nodes }) => window.backlog(nodes));
  return sum(backlogs.map((one) => one.at(-1)! - (1 - 2 * MARGIN) * one[0]!)) < 0;
}
