/** Explains an overload: where requests queue, which resource is the bottleneck, and what keeps it saturated. */
import { isNeeded } from "../outages.ts";
import {
  capitalize,
  formatInstant,
  formatList,
  formatNumber,
  formatPercent,
  formatTime,
  groupDigits,
  isLeadingRole,
  mean,
  pluralize,
  reachable,
  sum,
  valuesOf,
} from "../../../../base/index.ts";
import {
  adviseEnding,
  isMuchLonger,
  mergeSeries,
  REQUEST_BIN_US,
  sumBins,
  type Recovery,
  type RequestSeries,
} from "../../../../metrics/index.ts";
import {
  hasServices,
  splitTarget,
  UNNAMED,
  type Cluster,
  type Node,
  type NodeId,
} from "../../../../runtime/index.ts";
import { MAX_SAMPLED_REPLICAS } from "../../../compile/recording.ts";
import { programs } from "../../../programs.ts";
import type { ClientOptions } from "../../../../workloads/index.ts";
import { disturbancesWithActions, type Disturbance } from "../disturbances.ts";
import type { ExtraRunOptions } from "../extra-run.ts";
import { hasLeader, leaderAt, roleChanges } from "../../stores/role-history.ts";
import { loadOf } from "../load-plan.ts";
import {
  admittedWhenBusy,
  blockedSlots,
  blockingFaults,
  chanceDeviations,
  congestionOf,
  failureRatio,
  findCallerLimit,
  findHotKey,
  findLimit,
  findQueues,
  flowThrough,
  hasCostlyHandshakes,
  inFlightBehind,
  isFailingFast,
  isSlotLimited,
  isStoppedThroughout,
  lateFraction,
  LONG_QUEUE,
  ownUtilization,
  pausedFraction,
  requiredByFailingClients,
  saturatedDevice,
  slotUtilization,
  slowdownsOf,
  withSupportFaults,
  type BottleneckKind,
  type CallerLimit,
  type Evidence,
  type Limit,
} from "./bottleneck.ts";
import { explainBurst, findBurst, type Burst } from "./burst.ts";
import {
  compareOutcomes,
  ControlRuns,
  idsOf,
  successRatio,
  weightedSuccessRatio,
  type Counterfactual,
} from "./counterfactual.ts";
import {
  conflictRepeaters,
  conflictRetries,
  isWithheld,
  MARGIN,
  measureDemand,
  repeatersAround,
  type Demand,
  type Repeater,
} from "./demand.ts";
import {
  findEjections,
  findFeedback,
  hasOtherFeedback,
  type Feedback,
  type FeedbackLoop,
  type Load,
} from "./feedback.ts";
import {
  connectedTo,
  describeDeepChecks,
  isAsync,
  MeasuredSystem,
  NETWORK_FAULTS,
  policiesOf,
  possibleCalls,
  ratio,
  seriesOf,
  type Component,
  type LoadWindow,
} from "./load-window.ts";
import { describeFullBuffers, explainConnectionQueue } from "./connection-limits.ts";
import { describeUnleased } from "./leases.ts";
import { AUTOMATIC_ACTIONS, describeFaults, labelsOf } from "./fault-labels.ts";
import { repeatingFault } from "../recovery-evidence.ts";
import type { Resource } from "./relief.ts";
import {
  describeAutoscaler,
  describeScaleDown,
  findOscillation,
  gapsInReadiness,
  phaseSpansOf,
  servingIn,
  shareOf,
  type Span,
} from "../replica-history.ts";
import { describeRestart, withRestartLoops, withRestarts } from "./restarts.ts";

/** The cause of a run's congestion, as plain data. Rates are per second. */
export interface Diagnosis {
  /** Such as "Retries keep payments saturated". */
  readonly headline: string;
  /** The measurements behind the headline, in sentences. */
  readonly detail: string;
  /** The time span of the measurements. */
  readonly fromUs: number;
  readonly toUs: number;
  /** Whether the congestion lasts until the run ends. */
  readonly isOngoing: boolean;
  /** Absent if nothing is saturated, or if the measurements do not identify the cause. */
  readonly bottleneck?: Bottleneck;
  /**
   * The systems from the one with the longest queue to the bottleneck. Each is blocked on the next. If the bottleneck
   * is unknown, only the system with the queue. Empty if nothing is congested.
   */
  readonly path: readonly string[];
  /**
   * The load that the first system in `path` can pass on: the rate at which requests leave its queue without being
   * rejected, with idle or failed replicas counted like busy ones. If the capacity before the fault was higher, that capacity.
   */
  readonly admitted?: number;
  readonly loop: FeedbackLoop;
  /** The client groups and systems whose retries add to the load on the bottleneck. */
  readonly retrying: readonly string[];
  /** The number of replicas that each replica set had in the time span. Absent if there is no replica set. */
  readonly replicas?: Readonly<Record<string, number>>;
  /** The replica set whose restarts or failed probes `detail` explains. */
  readonly restarting?: string;
  /** The diagnoses of further bottlenecks in the same time span. `detail` mentions them. */
  readonly others?: readonly Diagnosis[];
}

interface Bottleneck {
  /** The name of the system, which is `cluster` in a scenario without `services`. */
  readonly system: string;
  /** The names of the saturated nodes. */
  readonly nodes: readonly string[];
  readonly kind: BottleneckKind;
  /** The name of the pool, lock or key, or of the option that sets the limit. */
  readonly resource?: string;
  /** The throughput at full utilization. Absent if it cannot be measured. */
  readonly capacity?: number;
  /** The measured throughput of a service whose `capacity` is absent. */
  readonly throughput?: number;
  /** The load that the bottleneck would receive if no tier in front of it queued or rejected requests. */
  readonly offered?: number;
  /** `offered` in a control run without retries, hedges and redeliveries. */
  readonly firstAttempts?: number;
}

/** Runs with fewer requests, such as scripted ones, have no meaningful rates. */
const MIN_REQUESTS = 50;
/** A past time span must have this many requests at its bottleneck. */
const MIN_SPAN_REQUESTS = 3;
/** A replica that has been ready in this many separate periods is flapping. */
const MIN_READY_PERIODS = 3;
/** From this fraction of failed requests, a control run tests whether the bottleneck causes them. */
const MIN_FAILURES = 0.02;
/** The length of the healthy time before a fault that is compared with the congestion. */
const BASELINE_US = 5_000_000;
/** The number of latest faults during which congestion is looked for. */
const MAX_FAULTS = 3;
/** The number of parts of a time span, between automatic changes, that are searched for congestion. */
const MAX_PARTS = 3;
/** The number of congested systems that are examined, and of the bottlenecks that are reported. */
const MAX_QUEUES = 20;
const MAX_BOTTLENECKS = 4;
/** Up to this many replicas of a system are listed by name. */
const MAX_NAMED = 3;
/** A replica is hot if its utilization exceeds the mean of its service by this much. */
const HOT_EXCESS = 0.25;
/** A shorter time after the last fault shows little but that fault. */
const MIN_FINAL_US = 2_000_000;
/** A collapse has at least this many waiting and rejected requests, and this multiple of their earlier number. */
const MIN_COLLAPSE = 20;
const COLLAPSE_FACTOR = 5;

/**
 * Diagnoses a finished run. Examines the end of the load first. If nothing is congested then, examines the recovery
 * and the latest faults, and finally looks for a short burst.
 *
 * @param deadlock - The description of the deadlock that the run's checks found, if any.
 * @param options - The limits of the control runs, which test a suspected feedback loop.
 * @returns Undefined if the run has too little load, or has neither services nor a saturated node.
 */
export function diagnose(
  cluster: Cluster,
  recovery: Recovery | undefined,
  deadlock: string | undefined,
  options: ExtraRunOptions | undefined,
): Diagnosis | undefined {
  const all = partsOf(cluster)
    .slice(0, MAX_BOTTLENECKS)
    .flatMap((part) => diagnosePart(cluster, recovery, deadlock, options, part) ?? []);
  const [first, ...rest] = all;
  const found =
    first === undefined
      ? diagnosePart(cluster, recovery, deadlock, options)
      : combine([first, ...rest.filter(({ loop, path }) => loop !== "none" || path.length > 0)]);
  const hasDuplicates =
    cluster.spec.network.defaults.duplicate > 0 && found?.bottleneck?.offered !== undefined;
  const noted = hasDuplicates
    ? { ...found, detail: `${found.detail} The load includes the requests that the network duplicates.` }
    : found;
  const hasReplicaSets = cluster.members.size > 0;
  const complete = hasReplicaSets ? withRestartLoops(noted, cluster) : noted;
  if (complete === undefined) return undefined;
  const sized = hasReplicaSets ? withReplicas(complete, cluster) : complete;
  const unfinished = [...describeUnfinishedDeployments(cluster), ...describeUnfinishedReshardings(cluster)];
  return { ...sized, detail: [sized.detail, ...describeLeadership(sized, cluster), ...unfinished].join(" ") };
}

/** Says when the bottleneck's only node was the leader, if it gained or lost that role within the time span. */
function describeLeadership({ bottleneck, fromUs, toUs }: Diagnosis, { nodes, notes }: Cluster): string[] {
  const node = bottleneck?.nodes.length === 1 && nodes.find(({ name }) => name === bottleneck.nodes[0]);
  if (!node) return [];
  const own = valuesOf(notes).filter((one) => nodes[one.node]?.spec.group === node.spec.group);
  const changes = roleChanges(own).filter((one) => one.node === node.id && one.timeUs < toUs);
  const last = changes.findLastIndex(({ role }) => isLeadingRole(role));
  if (last < 0) return [];
  const first = changes.findLastIndex(({ role }, at) => at < last && !isLeadingRole(role)) + 1;
  const tenure = { fromUs: changes[first]!.timeUs, toUs: changes[last + 1]?.timeUs ?? toUs };
  const share = shareOf(tenure, { fromUs, toUs });
  if (share === 0 || share > 1 - MARGIN) return [];
  const leader = leaderAt(own, toUs);
  const successor =
    leader === undefined || leader.node === node.id
      ? ""
      : `, and ${nodes[leader.node]!.name} has been since ${formatInstant(leader.timeUs)}`;
  return [`${node.name} was ${changes[last]!.role} ${formatSpan(tenure)}${successor}.`];
}

function describeUnfinishedReshardings({ nodes }: Cluster): string[] {
  return nodes.flatMap(({ program, state, spec }) => {
    const change =
      program.sharding === undefined || state === undefined
        ? undefined
        : program.recovery?.pendingChange?.(state);
    return change === undefined
      ? []
      : `At ${spec.group!}, when the run ends, ${typeof change === "string" ? change : change.description}.`;
  });
}

/** Returns a sentence for each replica set that has serving replicas of other versions than that of its last deployment. */
function describeUnfinishedDeployments(cluster: Cluster): string[] {
  const { untilUs } = cluster.spec;
  const latest = new Map(
    valuesOf(cluster.notes).flatMap(({ fault: note }) =>
      note?.fault.do === "deploy" && note.missed === undefined
        ? [[note.fault.system, note.fault] as const]
        : [],
    ),
  );
  const serving = Array.from(
    servingIn(cluster, phaseSpansOf(cluster), { fromUs: untilUs - 1, toUs: untilUs }),
    (id) => cluster.nodes[id]!.spec,
  );
  return Array.from(latest.values()).flatMap(({ system, version, strategy }) => {
    const own = serving.filter(({ group }) => group === system);
    const updated = own.filter(({ slot }) => slot!.version === version).length;
    return updated === own.length || "shadow" in strategy
      ? []
      : `The deployment of ${version} to ${system} is unfinished when the run ends: ${updated} of its ${own.length} started replicas ${updated === 1 ? "has" : "have"} that version.`;
  });
}

function withReplicas(found: Diagnosis, cluster: Cluster): Diagnosis {
  const phases = phaseSpansOf(cluster);
  const started = Array.from(servingIn(cluster, phases, found), (id) => cluster.nodes[id]!.spec.group);
  const counts = Array.from(
    cluster.members.keys(),
    (name) => [name, started.filter((one) => one === name).length] as const,
  );
  const scaleDown = found.bottleneck && describeScaleDown(cluster, found.bottleneck.system, found.toUs);
  const oscillation = findOscillation(cluster, new Set(found.path), {
    fromUs: 0,
    toUs: cluster.spec.untilUs,
  });
  const sizing =
    scaleDown !== undefined
      ? `The service ${scaleDown}`
      : oscillation !== undefined
        ? capitalize(oscillation)
        : found.bottleneck && describeAutoscaler(cluster, found.bottleneck.system, found.toUs);
  const starting = phases.filter(
    ({ node, phase, fromUs, toUs }) =>
      phase === "starting" &&
      fromUs < found.toUs &&
      toUs > found.toUs &&
      cluster.nodes[node]!.spec.group === found.bottleneck?.system,
  ).length;
  const pending =
    starting > 0 &&
    `At ${formatInstant(found.toUs)}, ${pluralize(starting, "replica")} of ${found.bottleneck!.system} ${starting === 1 ? "was" : "were"} still starting`;
  return {
    ...found,
    detail: found.detail + [sizing, pending].map((sentence) => (sentence ? ` ${sentence}.` : "")).join(""),
    replicas: Object.fromEntries(counts),
    ...(found.others && { others: found.others.map((one) => withReplicas(one, cluster)) }),
  };
}

/**
 * Returns the nodes of each group of connected systems and clients, those with the most failures at the end first. Returns
 * nothing if there is only one group or no request fails then, because the run can be diagnosed as a whole.
 */
function partsOf(cluster: Cluster): ReadonlySet<NodeId>[] {
  const system = new MeasuredSystem(cluster);
  const window = system.window(0.75 * cluster.spec.untilUs, cluster.spec.untilUs);
  const seen = new Set<Component>();
  const connected = system.components.flatMap((group) => {
    if (group.kind !== "clients" || seen.has(group)) return [];
    const members = connectedTo([group], system.components);
    for (const one of members) seen.add(one);
    return [members];
  });
  if (window === undefined || connected.length < 2) return [];
  const parts = connected.map((members) => {
    const failing = members
      .filter((one) => failureRatio([one], window) >= MARGIN)
      .flatMap(({ nodes }) => nodes);
    return {
      ids: idsOf(members),
      failures: window.rate(failing, "failed", "unknown"),
      queues: findQueues(members, window).length,
    };
  });
  parts.sort((a, b) => b.failures - a.failures || b.queues - a.queues);
  return parts[0]!.failures > 0 ? parts.map(({ ids }) => ids) : [];
}

/** @param part - The IDs of the nodes to diagnose. Default: all. */
function diagnosePart(
  cluster: Cluster,
  recovery: Recovery | undefined,
  deadlock: string | undefined,
  options: ExtraRunOptions | undefined,
  part?: ReadonlySet<NodeId>,
): Diagnosis | undefined {
  const controls = new ControlRuns(cluster, options, part);
  const examined = examinePart(cluster, recovery, deadlock, controls, part);
  const found = examined && withActions(examined, cluster, part);
  const { stop } = controls;
  if (found === undefined || stop === undefined || found.detail.includes(capitalize(stop.reason)))
    return found;
  return {
    ...found,
    ...(found.path.length === 0 && { headline: "Bottleneck unknown", loop: "unknown" }),
    detail: `${found.detail} The diagnosis is incomplete, because ${stop.reason}. ${stop.advice}.`,
  };
}

/** Lists the actions of rules that are in effect during a congestion or failures, unless the diagnosis has done so. */
function withActions(found: Diagnosis, cluster: Cluster, part: ReadonlySet<NodeId> | undefined): Diagnosis {
  const isHealthy = found.path.length === 0 && found.loop === "none";
  if (isHealthy || found.detail.includes(AUTOMATIC_ACTIONS)) return found;
  const actions = disturbancesWithActions(cluster).filter(
    (one) => one.isAction === true && isOfPart(one, part) && isActiveIn(one, found),
  );
  return { ...found, detail: found.detail + describeFaults(actions) };
}

function isOfPart({ hadEffect, nodes }: Disturbance, part: ReadonlySet<NodeId> | undefined): boolean {
  return hadEffect && (nodes.length === 0 || nodes.some((id) => part?.has(id) !== false));
}

function isActiveIn({ fromUs, toUs, isLasting }: Disturbance, span: Span): boolean {
  return fromUs < span.toUs && (isLasting || toUs > span.fromUs);
}

function examinePart(
  cluster: Cluster,
  recovery: Recovery | undefined,
  deadlock: string | undefined,
  controls: ControlRuns,
  part: ReadonlySet<NodeId> | undefined,
): Diagnosis | undefined {
  const system = new MeasuredSystem(cluster, part);
  const groups = system.components.filter(({ kind }) => kind === "clients");
  const series = groups.flatMap((group) => seriesOf(cluster, group));
  const { untilUs } = cluster.spec;
  const hasFewRequests = sum(series.map(({ byStart }) => sum(byStart.requests))) < MIN_REQUESTS;
  if (hasFewRequests && !hasPeriodicLoad(system, untilUs)) return undefined;
  // Periodic calls last for the whole run.
  const lastStartUs = hasFewRequests
    ? untilUs
    : Math.max(...series.map(({ byStart }) => byStart.timesUs.at(-1) ?? 0));
  // Clients that wait for a response stop sending in an outage, so only an idle system ends the load early.
  const hasPending = series.some(({ byStart }) =>
    byStart.requests.some((count, row) => count > byStart.succeeded[row]! + byStart.failed[row]!),
  );
  const firstStartUs = hasFewRequests
    ? 0
    : Math.min(...series.map(({ byStart }) => byStart.timesUs[0] ?? Infinity));
  const lastEndUs = Math.max(...series.map(({ byEnd }) => byEnd.timesUs.at(-1) ?? 0));
  // If all requests start at nearly the same time, the load consists of their backlog and their retries.
  const isBurst = lastStartUs - firstStartUs < MIN_FINAL_US;
  const stopUs = hasFewRequests
    ? untilUs
    : Math.max(...groups.map(({ nodes }) => loadOf(nodes[0]!)?.untilUs ?? untilUs));
  const endUs = !hasPending
    ? isBurst
      ? lastEndUs
      : lastStartUs
    : isBurst
      ? untilUs
      : Math.min(stopUs, untilUs);
  const disturbances = disturbancesWithActions(cluster).filter(
    (one) => one.fromUs < endUs && isOfPart(one, part),
  );
  // The time spans to examine follow the schedule. A rule can act at any time, however little of the run is left.
  const faults = disturbances.filter(({ isAction }) => isAction !== true);
  const actions = disturbances.filter(({ isAction }) => isAction === true);
  const drops = loadDropsOf(cluster, groups).filter(({ toUs }) => toUs < endUs - MIN_FINAL_US);
  const changesUs = [...faults, ...drops].map(({ fromUs, toUs }) => (toUs < endUs ? toUs : fromUs));
  const lastChangeUs = Math.max(0, ...changesUs);
  const drain = recovery?.kind === "recovered" ? recovery : undefined;
  const recoveredUs =
    drain === undefined ? 0 : (drain.lastRecoveryUs ?? drain.faultEndUs + drain.recoveryTimeUs);
  const secondHalf = (fromUs: number, toUs: number) => system.window((fromUs + toUs) / 2, toUs);
  const sinceLastChange = (toUs: number, earliestUs = firstStartUs) =>
    secondHalf(Math.max(earliestUs, ...changesUs.filter((us) => us < toUs)), toUs);
  const lastKey = actions.findLast(({ isLasting }) => !isLasting)?.key;
  const repeatedActions = actions.filter(({ key, fromUs }) => key === lastKey && fromUs > lastChangeUs);
  const cycles =
    drain === undefined
      ? (cyclesOfFault(system, faults, endUs) ?? cyclesOfFault(system, repeatedActions, endUs))
      : undefined;
  const stableUs = (Math.max(firstStartUs, lastChangeUs, recoveredUs) + endUs) / 2;
  // Loads and capacities cannot be averaged across a change in the number of replicas or the action of a rule.
  const changeUs = system.automaticChangesUs.findLast((us) => us < endUs - 2 * MIN_FINAL_US) ?? 0;
  // Like a fault, an action needs time to take effect.
  const actionUs = actions.findLast(({ fromUs }) => fromUs <= changeUs)?.fromUs ?? 0;
  const sinceUs = changeUs > stableUs ? changeUs : actionUs;
  const settled =
    (sinceUs + endUs > 2 * stableUs ? secondHalf(sinceUs, endUs) : undefined) ??
    system.window(stableUs, endUs);
  const final =
    cycles ??
    (settled &&
      (lateCongestion(system, settled) ?? beforeResize(system, settled, Math.max(changeUs, lastChangeUs))));
  const atFinal = final === undefined ? system : system.during(final);
  const ending = system.window(untilUs - MIN_FINAL_US, untilUs);
  const finalQueues = ending && findQueues(system.components, ending).map(({ name }) => name);
  const endsIdle = endUs < untilUs - MIN_FINAL_US && finalQueues?.length === 0;
  const services = atFinal.components.filter(({ kind }) => kind === "service");
  const hasUtilization = services.every(({ nodes }) => final?.has(nodes, "busy-slot-time") !== false);
  const isSampled = hasUtilization && (cluster.spec.summedFleets ?? []).length === 0;
  const phases = phaseSpansOf(cluster);
  const activeIn = (window: LoadWindow): Disturbance[] => {
    const present = new Set(phases.filter((one) => shareOf(one, window) > 0).map(({ node }) => node));
    const isVacant = (id: number): boolean => cluster.nodes[id]!.spec.slot !== undefined && !present.has(id);
    const isOnVacantNodes = ({ fault, nodes }: Disturbance): boolean =>
      fault !== undefined && isReplicaFault(fault) && nodes.length > 0 && nodes.every(isVacant);
    // A fault of the established connections is over once the system has replaced them.
    const isReplaced = ({ fault, fromUs }: Disturbance): boolean =>
      fault !== undefined &&
      "connections" in fault &&
      fault.connections === "established" &&
      fromUs < recoveredUs &&
      recoveredUs <= window.fromUs;
    return disturbances.filter((one) => isActiveIn(one, window) && !isOnVacantNodes(one) && !isReplaced(one));
  };
  const evidenceOf = (window: LoadWindow): Evidence => ({
    window,
    faults: disturbances,
    active: activeIn(window),
    isFinal: window.toUs === final?.toUs && !endsIdle,
    hasLoadEnded: hasPending && endUs < untilUs,
    hasDeadlock: deadlock !== undefined,
    loss: cluster.spec.network.defaults.loss,
    closingSettings: ["idleTimeout", "keepalive", "timeout", "maxRequests"].filter((one) =>
      cluster.network.triggered.has(one),
    ),
  });
  // Everything behind a full receive buffer is idle, and every queue before it is a symptom.
  const isUndisturbed =
    final !== undefined && activeIn(final).every(({ kind }) => kind === "load" || kind === "reconfigure");
  const [blocked] = isUndisturbed ? describeFullBuffers(cluster, part, final) : [];
  if (blocked !== undefined) return blocked;
  const examine = (whole: LoadWindow | undefined): Diagnosis | undefined => {
    if (whole === undefined || !isSampled) return undefined;
    const span = whole.toUs === final?.toUs ? whole : withoutChanges(system, whole);
    const window = controls.confirmDevices(system, span);
    const evidence = evidenceOf(window);
    const before = baselineOf(system, faults, window);
    const serving = system.during(window);
    const atConnection = explainConnectionQueue(serving.components, evidence);
    if (atConnection !== undefined) return atConnection;
    // A shadow can be the only thing that is overloaded.
    const isCalm = serving !== system && findQueues(serving.components, window).length === 0;
    const withStandby = isCalm ? system.during(window, true) : undefined;
    const current =
      withStandby && findQueues(withStandby.components, window).length > 0 ? withStandby : serving;
    const queues = findQueues(current.components, window).slice(0, MAX_QUEUES);
    const shedding = queues.filter((one) => shedsForOthers(one, queues, system, evidence));
    const all = bottlenecksAt([...queues.filter((one) => !shedding.includes(one)), ...shedding], (queue) =>
      explain(queue, evidence, before, deadlock, controls),
    );
    // Lifting a mitigation's limit lets more of its own requests succeed, but does not end the incident.
    const ranked = shedding.length > 0 ? all : withCauseFirst(all, current, window, controls);
    const combined = withCongestedShards(ranked, current, window);
    const unleased = combined && describeUnleased(current.components, window, evidence.isFinal);
    const congestion = unleased
      ? { ...combined, detail: `${combined.detail} Meanwhile, ${unleased}.` }
      : combined;
    return withRestarts(congestion, current, evidence, controls, (control, unprobed) => {
      const limit = nextLimit(control, { ...evidence, window: unprobed });
      const errors = describeInjected(control.components, unprobed);
      return limit === undefined
        ? errors && `There, ${errors}.`
        : `The bottleneck there is ${nameOf(limit)}.`;
    });
  };
  const examineBefore = (event: string, window: LoadWindow | undefined): Diagnosis | undefined => {
    const one = examine(window);
    if (one?.bottleneck === undefined) return one;
    const ended = labelsOf(
      faults.filter(
        ({ toUs, isLasting }) => !isLasting && toUs <= one.fromUs && toUs > one.fromUs - MIN_FINAL_US,
      ),
    );
    const detail =
      ended.length === 0
        ? one.detail
        : `${one.detail} Faults that had just ended: ${formatList(ended, "; ")}.`;
    return { ...one, headline: `${one.headline} before ${event}`, detail };
  };
  // One run does not show which change ended a congestion, so none is credited with it.
  const beforeFirstChange = (): Diagnosis | undefined => {
    const [us] = system.automaticChangesUs;
    const one = us === undefined ? undefined : examine(sinceLastChange(us - 1));
    const caveat = `The measurements stop at the first automatic change, at ${formatInstant(us ?? 0)}, so they do not show when or why the congestion ended.`;
    return one && { ...one, detail: `${one.detail} ${caveat}` };
  };
  const untilEnd = (one: Diagnosis): Diagnosis =>
    finalQueues?.includes(one.path[0]!) === true
      ? { ...one, isOngoing: true, detail: `${one.detail} The congestion lasts until the run ends.` }
      : one;
  // The end of a run says little if it comes during or just after a fault.
  const beforeLastFault = (): Diagnosis | undefined => {
    const last = faults.at(-1);
    if (last === undefined) return undefined;
    const startUs = Math.max(firstStartUs, ...changesUs.filter((us) => us < last.fromUs));
    const one = examineBefore(
      last.kind === "reconfigure" || last.kind === "load"
        ? `the change at ${formatInstant(last.fromUs)}`
        : "the last fault",
      secondHalf(startUs, last.fromUs - 1),
    );
    if (one === undefined) return undefined;
    if (!affects(last, one, system.components)) return examine(system.window(one.fromUs, endUs));
    return untilEnd(one);
  };
  // If a long overload ends just before the run does, the time after it is too short to measure.
  const duringLastFault = (): Diagnosis | undefined => {
    const { fromUs = 0, toUs = Infinity } = faults.at(-1) ?? {};
    if (toUs >= endUs || endUs - toUs > MIN_FINAL_US || toUs - fromUs < 2 * MIN_FINAL_US) return undefined;
    const one = examine(secondHalf(fromUs, toUs - 1));
    return one?.bottleneck === undefined || STOPPED.includes(one.bottleneck.kind)
      ? undefined
      : untilEnd({ ...one, headline: `${one.headline} until ${formatInstant(toUs)}` });
  };
  // A fault that starts after most of an outage's failures, such as an operator's restart, did not cause that outage.
  const outage = findMainIncident(series);
  const repairUs = faults.find(
    ({ kind, fromUs }) =>
      outage && kind !== "reconfigure" && fromUs > outage.medianUs && fromUs <= outage.toUs + MIN_FINAL_US,
  )?.fromUs;
  const duringOutage = (): Diagnosis | undefined =>
    outage && examine(sinceLastChange(Math.min(repairUs ?? Infinity, outage.toUs) - 1, outage.fromUs));
  const withoutRepair = (all: readonly (Diagnosis | undefined)[]): readonly (Diagnosis | undefined)[] =>
    repairUs === undefined
      ? all
      : [duringOutage(), ...all.filter((one) => one && (one.fromUs < repairUs || one.loop in LOOP_SUBJECTS))];
  const isFailing = (window: LoadWindow): boolean => (successRatio(groups, window) ?? 1) < 1 - 2 * MARGIN;
  const during = cycles === undefined ? duringLastFault() : undefined;
  // Restarts need no lasting queue, so the final span shows them even if the run's only incident is long over.
  const narrowed = (one: Diagnosis | undefined): Diagnosis | undefined => {
    if (one?.restarting === undefined || one.bottleneck !== undefined || outage === undefined) return one;
    const after = system.window(outage.toUs, endUs);
    const isOnly = outage.failed >= (1 - MARGIN) * outage.total;
    const isOver =
      after !== undefined && !isNear(outage, { fromUs: endUs, toUs: endUs }) && !isFailing(after);
    return (isOnly && isOver ? examine(system.window(outage.fromUs, outage.toUs)) : undefined) ?? one;
  };
  const atEnd =
    during ??
    narrowed(examine(final)) ??
    (final && isSampled
      ? (explainHiddenOverload(atFinal, evidenceOf(final), controls) ??
        explainFlapping(atFinal, evidenceOf(final)) ??
        explainRecurringEjections(atFinal, evidenceOf(final), controls))
      : undefined);
  const endsDown = atEnd === undefined && system.components.some(isDown);
  const endsInFault =
    atEnd?.bottleneck?.kind === "unavailable" || endsDown || endUs - lastChangeUs <= MIN_FINAL_US;
  const earlier =
    (endsInFault || atEnd !== undefined) && cycles === undefined ? beforeLastFault() : undefined;
  // An earlier congestion does not explain an outage that lasts without one.
  const found =
    withEarlier(atEnd, earlier, endsInFault && during === undefined) ??
    (recovery?.kind === "not-recovered"
      ? undefined
      : (mostInformative(
          system,
          final,
          outage,
          withoutRepair([
            // A backlog can finish draining within the final span.
            final && isFailing(final) ? examine(final.slice(0, final.samples.length >> 1)) : undefined,
            // An autoscaler that oscillates can end the run in a quiet phase.
            changeUs > stableUs ? examine(system.window(stableUs, changeUs)) : undefined,
            examineBefore(
              "the recovery",
              drain &&
                system.window(
                  afterRelease(drain.faultEndUs, faults),
                  drain.faultEndUs + drain.recoveryTimeUs / 2,
                ),
            ),
            ...[...actions.slice(-MAX_FAULTS), ...faults.slice(-MAX_FAULTS)]
              .toReversed()
              .map(({ fromUs, toUs }) => examine(secondHalf(fromUs, Math.min(toUs - 1, endUs)))),
            ...drops
              .slice(-MAX_FAULTS)
              .toReversed()
              .map(({ fromUs }) => examine(sinceLastChange(fromUs))),
            // An autoscaler or a rule can end an overload that no fault caused.
            faults.length === 0 ? beforeFirstChange() : undefined,
          ]),
        ) ??
        // So can a scheduled change.
        (faults.at(-1)?.kind === "reconfigure" ? beforeLastFault() : undefined) ??
        (recovery === undefined ? undefined : mostInformative(system, final, outage, [duringOutage()]))));
  // A congestion that fails the health checks can be followed by an outage without any load.
  const withEjections = <T extends Partial<Diagnosis> & Pick<Diagnosis, "headline">>(one: T): T => {
    const isExplained = one.isOngoing === true || one.loop === "ejections";
    const span = isExplained ? undefined : outage && system.window(outage.fromUs, outage.toUs);
    const ejected = span && describeEjected(system.during(span).components, evidenceOf(span), tenseOf(false));
    return ejected === undefined
      ? one
      : { ...one, headline: `${one.headline}; during the failures ${formatSpan(span!)}, ${ejected}` };
  };
  const scope =
    part === undefined
      ? ""
      : ` for ${formatList(
          groups.map(({ name }) => name),
          " and ",
        )}`;
  // Describes a period of failures by its congestion, or else by what made the requests fail.
  const examineIncident = (window: LoadWindow, burst?: Burst): Diagnosis => {
    // A fault does not explain a congestion that precedes it.
    const firstUs = Math.min(...activeIn(window).map(({ fromUs }) => fromUs));
    const rest = firstUs - window.fromUs >= MIN_FINAL_US ? system.window(firstUs, window.toUs) : undefined;
    const prior = rest && examine(secondHalf(window.fromUs, firstUs - 1));
    if (prior?.bottleneck !== undefined) {
      const { headline } = examineIncident(rest!, burst);
      const detail = `${prior.detail} From ${formatInstant(firstUs)} on: ${uncapitalize(headline)}.`;
      return { ...prior, headline: `${prior.headline} before ${formatInstant(firstUs)}`, detail };
    }
    const { components } = system.during(window);
    const congestion = findQueues(components, window).length > 0 ? examine(window) : undefined;
    return congestion !== undefined && canExplain(congestion, window, system)
      ? withEjections(congestion)
      : explainIncident(cluster, system, evidenceOf(window), controls, {
          failed: failedIn(series, "byStart", window),
          scope,
          burst,
        });
  };
  const ifPast = (one: Diagnosis): Diagnosis => {
    const window = one.toUs === final?.toUs ? undefined : system.window(one.fromUs, one.toUs);
    return window === undefined ? one : withPastCause(one, system, evidenceOf(window), controls);
  };
  if (found !== undefined) {
    const main =
      outage && isSampled && !found.isOngoing ? system.window(outage.fromUs, outage.toUs) : undefined;
    const instead =
      main === undefined || canExplain(found, main, system)
        ? undefined
        : ifPast(
            [duringOutage()].find((one) => one && canExplain(one, main, system)) ?? examineIncident(main),
          );
    return instead === undefined
      ? withEjections(final ? withOtherCauses(ifPast(found), atFinal, evidenceOf(final), controls) : found)
      : { ...instead, detail: `${instead.detail} Separately, ${uncapitalize(headlineWithSpan(found))}.` };
  }
  if (hasFewRequests || !hasServices(cluster.nodes)) return undefined;
  if (final === undefined) {
    const repeating = repeatingFault(cluster, faults);
    return {
      headline: "Bottleneck unknown",
      detail: `The time under load after the last change is too short to measure. ${repeating?.isEndless === true ? adviseEnding(repeating) : "Make the run longer"}.`,
      fromUs: lastChangeUs,
      toUs: endUs,
      isOngoing: false,
      path: [],
      loop: "unknown",
      retrying: [],
    };
  }
  const ejecting = atFinal.components.find((one) => keepsEjected(one, evidenceOf(final)));
  const rest = !isSampled
    ? undefined
    : ejecting === undefined
      ? explainIntermittent(atFinal, evidenceOf(final), controls)
      : explainHealthCheckLoad(ejecting, evidenceOf(final));
  if (rest !== undefined) return rest;
  const failed = failedIn(series, "byEnd", final);
  // The recovery verdict covers the whole run, so it says nothing about one part.
  const isHealthy =
    failed < 0.01 && (recovery === undefined || recovery.kind === "recovered" || part !== undefined);
  const lasting = activeIn(final);
  const hasFault = lasting.some(({ kind }) => kind !== "load" && kind !== "reconfigure");
  const callerLimit = failed < 0.01 || hasFault ? undefined : findCallerLimit(system.components);
  const cause = describeFailures(system, evidenceOf(final), failed, untilUs);
  const sender = groups.find((group) =>
    group.nodes.some((node) => saturatedDevice(node, final) === "network"),
  );
  const burst =
    isSampled && recovery?.kind !== "not-recovered" && failed < MARGIN
      ? findBurst(
          system.components.filter(({ kind }) => kind === "service"),
          system.window(0, untilUs)!,
        )
      : undefined;
  // The healthy time after an outage does not explain it.
  // The requests after the last failure may only be waiting for their timeout.
  const later = series.map(({ byStart }) => sumBins(byStart, outage?.toUs ?? endUs, endUs));
  const endsHealthy =
    (outage?.toUs ?? endUs) < endUs - MIN_FINAL_US &&
    later.every((one) => one.failed === 0 && one.succeeded >= (1 - MARGIN) * one.requests) &&
    later.some(({ succeeded }) => succeeded > 0);
  const isOver =
    drain !== undefined ? isHealthy : recovery?.kind === "inconclusive" && (failed === 0 || endsHealthy);
  const largest = isOver && isSampled ? findLargestIncident(series) : undefined;
  const past = largest && system.window(largest.fromUs, largest.toUs);
  if (
    past !== undefined &&
    groups.some((one) => failedIn(seriesOf(cluster, one), "byStart", past) >= 2 * MARGIN)
  )
    return ifPast(examineIncident(past, burst));
  return {
    headline: !isSampled
      ? "Bottleneck unknown"
      : isHealthy
        ? "No bottleneck at this load"
        : cause === undefined
          ? `No bottleneck found${scope}`
          : `No bottleneck${scope}, but ${cause}`,
    detail: isSampled
      ? describeSpareCapacity(atFinal.components, final, failed, scope) +
        describeFaults(isHealthy ? [] : lasting)
      : hasUtilization
        ? `With \`run.record: metrics\`, a service with more than ${groupDigits(MAX_SAMPLED_REPLICAS.all)} replicas is sampled only as a whole.`
        : "With `run.record: metrics`, utilization is not sampled unless a metric such as `utilization` requests it.",
    fromUs: final.fromUs,
    toUs: final.toUs,
    isOngoing: false,
    path: [],
    loop: isHealthy && isSampled ? "none" : "unknown",
    retrying: [],
    ...(callerLimit ? explainCallerLimit(callerLimit) : burst && withEjections(explainBurst(burst))),
    ...(sender && {
      headline: `The bottleneck is the network link of ${sender.name}`,
      detail: "Requests wait for the link's `bandwidth` before they reach any service.",
    }),
  };
}

/** Returns the fraction that failed of the requests that started or ended in a time span. */
function failedIn(
  series: readonly RequestSeries[],
  time: "byStart" | "byEnd",
  { fromUs, toUs }: Span,
): number {
  const totals = series.map((one) => sumBins(one[time], fromUs, toUs));
  return ratio(sum(totals.map(({ failed }) => failed)), sum(totals.map(({ requests }) => requests)));
}

/** Returns whether a diagnosis is close enough to a period of failures, in time and in the call graph, to be its cause. */
function canExplain(
  one: Pick<Diagnosis, "fromUs" | "toUs" | "path" | "bottleneck"> & Partial<Pick<Diagnosis, "loop">>,
  incident: LoadWindow,
  { components }: MeasuredSystem,
): boolean {
  const involved = connectedTo(Array.from(requiredByFailingClients(components, incident)), components);
  const isBriefPause =
    one.bottleneck?.kind === "unavailable" &&
    one.toUs - one.fromUs < Math.min(MIN_FINAL_US, MARGIN * (incident.toUs - incident.fromUs));
  // A diagnosis measures the second half of a fault. If the failures surround that fault, they have another cause.
  const spanUs = one.toUs - one.fromUs;
  const isEpisode =
    !(one.loop !== undefined && one.loop in LOOP_SUBJECTS) &&
    one.fromUs - spanUs > incident.fromUs + MIN_FINAL_US &&
    one.toUs < incident.toUs - MIN_FINAL_US &&
    4 * spanUs < incident.toUs - incident.fromUs;
  const isInvolved = involved.some(({ name }) => one.path.includes(name));
  return isNear(one, incident) && (involved.length === 0 || (isInvolved && !isBriefPause && !isEpisode));
}

/**
 * Describes a past period of failures without a lasting queue. The faults of the systems that the failing clients need
 * come first, unless most requests survive them in a control run without a load balancer's ejections.
 */
function explainIncident(
  cluster: Cluster,
  system: MeasuredSystem,
  evidence: Evidence,
  controls: ControlRuns,
  { failed, scope, burst }: { failed: number; scope: string; burst: Burst | undefined },
): Diagnosis {
  const { window, active } = evidence;
  const { components } = system.during(window);
  const required = Array.from(requiredByFailingClients(components, window));
  const ids = idsOf(required);
  const blocking = required
    .flatMap((one) => (one.kind === "clients" ? blockingFaults(one, active) : []))
    .filter(({ nodes }) => nodes.length === 0 || nodes.some((id) => ids.has(id)));
  const balancer = blocking.length > 0 ? findEjecting(components, evidence) : undefined;
  const control =
    balancer &&
    controls.measure({ mechanisms: ["ejections"], callees: idsOf(balancer.callees), fromUs: 0 }, window);
  const comparison =
    control === undefined || "reason" in control ? undefined : compareOutcomes(components, window, control);
  const faults =
    comparison?.isRelieved === true
      ? undefined
      : describeDuring(
          withSupportFaults(
            blocking,
            components.filter(({ kind }) => kind === "clients"),
            active,
          ),
        );
  const leaderless = describeLeaderless(cluster, required, window);
  // Healthy client groups must not make the failures of another look minor.
  const worst = Math.max(
    failed,
    ...required.map((one) =>
      one.kind === "clients" ? failedIn(seriesOf(cluster, one), "byStart", window) : 0,
    ),
  );
  const measured = describeMeasuredCauses(system, evidence, worst);
  // Faults that cover little of the period do not outrank a cause that was measured over all of it.
  const isBrief =
    measured.length > 0 &&
    sum(blocking.map((one) => shareOf(one.isLasting ? { ...one, toUs: Infinity } : one, window))) < 0.25;
  const cause =
    faults === undefined || isBrief
      ? (describeFailures(system, evidence, worst) ??
        (leaderless && [leaderless, describeDuring(active) ?? []].flat().join(" ")))
      : joinClauses([`requests failed ${faults}`, leaderless, ...measured]);
  const during = `during the failures ${formatSpan(window)}`;
  const common = { isOngoing: false, loop: "unknown", retrying: [] } as const;
  // Requests also pile up while they wait for a failed dependency, so a burst leads only if no such fault is known.
  const ofBurst = burst && explainBurst(burst);
  if (
    ofBurst !== undefined &&
    faults === undefined &&
    (burst!.queued > 0 || cause === undefined) &&
    canExplain({ ...ofBurst, path: [burst!.service.name] }, window, system)
  )
    return {
      ...common,
      ...ofBurst,
      headline: cause === undefined ? ofBurst.headline : `${ofBurst.headline}; ${during}, ${cause}`,
      detail: ofBurst.detail + describeFaults(active),
    };
  const tested = comparison ? ` In a control run without ejections, ${comparison.description}.` : "";
  return {
    ...common,
    headline: `No bottleneck${scope} ${during}${cause === undefined ? "" : `, but ${cause}`}`,
    detail: `No component${scope} had a lasting queue, yet ${formatPercent(failed, 0)} of the requests failed.${tested}${describeGaps(cluster, components, window)}${describeFaults(active)}`,
    fromUs: window.fromUs,
    toUs: window.toUs,
    path: [],
  };
}

/** Names a store that had lost its leader at each quartile of a time span. */
function describeLeaderless(
  { notes }: Cluster,
  components: readonly Component[],
  { fromUs, toUs }: Span,
): string | undefined {
  const timesUs = [0.25, 0.5, 0.75].map((share) => fromUs + share * (toUs - fromUs));
  for (const one of components.filter(({ nodes }) => nodes.length > 1 && hasLeader(nodes[0]!))) {
    const ids = idsOf([one]);
    const own = valuesOf(notes).filter(({ node }) => ids.has(node));
    const former = roleChanges(own).find(({ role }) => isLeadingRole(role));
    if (former !== undefined && timesUs.every((us) => leaderAt(own, us) === undefined))
      return `${one.name} had no ${former.role}`;
  }
  return undefined;
}

/**
 * Returns a clause about why requests fail in a time span without congestion, if the cause is known.
 *
 * @param failed - The fraction of the completed requests that failed in that time.
 * @param endUs - The end of the run, if the time span is the final one. Only then does the state of the nodes describe it.
 */
function describeFailures(
  system: MeasuredSystem,
  evidence: Evidence,
  failed: number,
  endUs?: number,
): string | undefined {
  const { window, active } = evidence;
  const { components } = system.during(window);
  const tense = tenseOf(endUs !== undefined);
  const isMinor = failed < MARGIN;
  const causes = describeMeasuredCauses(system, evidence, failed, endUs);
  const clients = components.filter(({ kind }) => kind === "clients");
  const unnamed = causes.length === 0 ? active : active.filter(({ kind }) => NETWORK_FAULTS.includes(kind));
  const suspect = isMinor
    ? undefined
    : (describeBlocking(clients, unnamed, tense) ??
      (causes.length === 0 ? describeRestart(system, window) : undefined) ??
      (causes.length === 0 || evidence.loss >= MARGIN ? describeLoss(evidence) : undefined));
  return joinClauses([
    ...causes,
    suspect,
    isMinor || causes.length > 0 ? undefined : describeClosings(evidence),
  ]);
}

/** Like `describeFailures`, but returns a clause for each cause that the measurements show, without suspected faults. */
function describeMeasuredCauses(
  system: MeasuredSystem,
  evidence: Evidence,
  failed: number,
  endUs?: number,
): string[] {
  const { window } = evidence;
  const { components } = system.during(window);
  const isFinal = endUs !== undefined;
  const tense = tenseOf(isFinal);
  // Any one cause can account for only a few of the failures, so all of them are listed.
  return [
    isFinal ? describeStopped(components) : undefined,
    describeUnleased(components, window, isFinal),
    describeLocalRejections(system.components, window, tense),
    ...(failed < MARGIN
      ? []
      : [
          describeProxyFailures(system.components, window, "unrouted", tense),
          describeEjected(components, evidence, tense) ??
            describeProxyFailures(system.components, window, "no-backend", tense),
          describeProxyFailures(system.components, window, "query-timeouts", tense),
          describeProxyFailures(system.components, window, "misdirected", tense),
          describeMisdirected(components, system.phases, window, tense),
          isFinal ? describeRejectingCooldown(components, endUs) : undefined,
          describeLateResponses(components, window, tense),
          describeInjected(
            Array.from(requiredByFailingClients(components, window, MIN_FAILURES)),
            window,
            tense,
          ),
        ]),
  ].filter((one) => one !== undefined);
}

/**
 * Returns the systems that call `callee` without a request, as with `periodic`.
 *
 * @param active - The disturbances of a time span. If given, calls whose flag is off in that time do not count.
 */
function periodicCallersOf(callee: Component, active?: readonly Disturbance[]): Component[] {
  type Options = {
    periodic?: Record<string, { call: string; flag?: string }>;
    flags?: Record<string, number>;
  };
  const isOn = ({ id, spec }: Node, flag: string): boolean => {
    const changes = active!.flatMap(({ fault, nodes }) =>
      fault?.do === "reconfigure" && nodes.includes(id) ? [fault.settings] : [],
    );
    const values = ([spec.options, ...changes] as Options[]).flatMap(({ flags }) => flags?.[flag] ?? []);
    return values.at(-1) !== 0;
  };
  return callee.callers.filter(({ reserved, nodes }) =>
    Object.values((reserved[0]!.spec.options as Options).periodic ?? {}).some(
      ({ call, flag }) =>
        splitTarget(call).system === callee.name &&
        (flag === undefined || active === undefined || nodes.some((node) => isOn(node, flag))),
    ),
  );
}

/** Returns whether the targets of periodic calls receive enough requests for meaningful rates. */
function hasPeriodicLoad(system: MeasuredSystem, untilUs: number): boolean {
  const nodes = system.components.flatMap((one) => (periodicCallersOf(one).length > 0 ? one.nodes : []));
  const window = nodes.length > 0 ? system.window(0, untilUs) : undefined;
  return window !== undefined && window.rate(nodes, "offered") >= window.perSecond(MIN_REQUESTS);
}

/** A period of failures, by the start times of the requests. */
interface Incident extends Span {
  readonly failed: number;
  /** The failures of the whole run. */
  readonly total: number;
  /** The time by which half of the incident's failed requests had started. */
  readonly medianUs: number;
}

/** Returns the incident that accounts for most of a run's failed requests, if there is one. */
function findMainIncident(series: readonly RequestSeries[]): Incident | undefined {
  const largest = findLargestIncident(series);
  return largest !== undefined && largest.failed > largest.total / 2 ? largest : undefined;
}

/** Returns the incident with the most failed requests, unless these are few. */
function findLargestIncident(series: readonly RequestSeries[]): Incident | undefined {
  if (series.length === 0) return undefined;
  const { timesUs, failed } = mergeSeries(series).byStart;
  const incidents: { fromUs: number; toUs: number; failed: number }[] = [];
  timesUs.forEach((us, row) => {
    if (failed[row] === 0) return;
    if (us > (incidents.at(-1)?.toUs ?? -Infinity) + MIN_FINAL_US)
      incidents.push({ fromUs: us, toUs: us, failed: 0 });
    incidents.at(-1)!.toUs = us + REQUEST_BIN_US;
    incidents.at(-1)!.failed += failed[row]!;
  });
  const total = sum(failed);
  const [main] = incidents.sort((a, b) => b.failed - a.failed);
  if (main === undefined || main.failed <= MIN_COLLAPSE) return undefined;
  let left = main.failed / 2;
  const medianUs = timesUs.find((us, row) => us >= main.fromUs && (left -= failed[row]!) <= 0)!;
  return { ...main, total, medianUs };
}

function isNear(one: Span, other: Span): boolean {
  return Math.max(one.fromUs - other.toUs, other.fromUs - one.toUs) < MIN_FINAL_US;
}

/** Returns a sentence with a leading space for each replica set that had no ready replica at some time of `span`. */
function describeGaps(cluster: Cluster, components: readonly Component[], span: Span): string {
  const sentences = components.flatMap(({ name, ready }) => {
    const [gap, ...later] = ready
      ? gapsInReadiness(cluster, new Set([name])).filter((one) => shareOf(one, span) > 0)
      : [];
    const again = later.length === 0 ? "" : `, and in ${pluralize(later.length, "later period")}`;
    return gap ? ` ${name} had no ready replica ${formatSpan(gap)}${again}.` : [];
  });
  return sentences.join("");
}

/**
 * Combines the diagnoses of the end of a run and of the time before its last fault.
 *
 * @param endsInFault - Whether the end shows little but that fault. An earlier feedback loop then explains more.
 */
function withEarlier(
  atEnd: Diagnosis | undefined,
  earlier: Diagnosis | undefined,
  endsInFault: boolean,
): Diagnosis | undefined {
  if (earlier?.bottleneck === undefined) return atEnd;
  const hasLoop = earlier.loop !== "none" && earlier.loop !== "unknown";
  if (atEnd === undefined || (hasLoop && endsInFault)) return earlier;
  const isSame =
    atEnd.bottleneck?.kind === earlier.bottleneck.kind && atEnd.path.at(-1) === earlier.path.at(-1);
  const isNews = hasLoop ? !isSame || atEnd.loop !== earlier.loop : !isSame;
  return isNews && earlier.toUs <= atEnd.fromUs
    ? { ...atEnd, detail: `${atEnd.detail} ${earlier.headline}.` }
    : atEnd;
}

/**
 * Returns a start for a time span that excludes the requests that a node sends when it resumes at `us`. A sample at that
 * time already counts them, so the rates would omit them although the span seems to cover them.
 */
function afterRelease(us: number, faults: readonly Disturbance[]): number {
  return faults.some(({ kind, toUs }) => kind === "pause" && toUs === us) ? us + 1 : us;
}

/**
 * Returns the time spans in which the load falls, in order. Unlike a rise, that is no disturbance, but rates cannot be
 * averaged across it either.
 */
function loadDropsOf(cluster: Cluster, groups: readonly Component[]): Pick<Disturbance, "fromUs" | "toUs">[] {
  const drops = groups.flatMap((group) => {
    const { nodes } = group;
    const { rate = [], untilUs = Infinity } = loadOf(nodes[0]!) ?? {};
    const series = seriesOf(cluster, group).map(({ byStart }) => byStart);
    const limit = sum(nodes.map(({ spec }) => (spec.options as ClientOptions).limit));
    const isExhausted = sum(series.map(({ requests }) => sum(requests))) >= limit;
    const stopUs = isExhausted ? Math.max(0, ...series.map(({ timesUs }) => timesUs.at(-1) ?? 0)) : untilUs;
    const falls = rate.flatMap(([toUs, to], at) => {
      const [fromUs, from] = rate[at - 1] ?? [toUs, to];
      return to < (1 - 2 * MARGIN) * from && toUs < stopUs ? { fromUs, toUs } : [];
    });
    return [...falls, { fromUs: stopUs, toUs: stopUs }];
  });
  return drops.sort((a, b) => a.toUs - b.toUs);
}

/**
 * Returns the end of a window if a system collapses within that window, as in a spontaneous retry storm. Averages over
 * the whole window would hide the collapse.
 */
function lateCongestion(system: MeasuredSystem, whole: LoadWindow): LoadWindow | undefined {
  const start = whole.slice(0, Math.ceil(whole.samples.length / 10));
  const hasCollapsed = (window: LoadWindow, before = start): boolean =>
    findQueues(system.components, window).some(
      ({ nodes }) =>
        congestionOf(nodes, window) >= Math.max(MIN_COLLAPSE, COLLAPSE_FACTOR * congestionOf(nodes, before)),
    );
  let found: LoadWindow | undefined;
  // Double the span for as long as the system has already collapsed at its start.
  for (let spanUs = MIN_FINAL_US; spanUs < whole.toUs - whole.fromUs; spanUs *= 2) {
    const fromUs = whole.toUs - spanUs;
    const added = system.window(fromUs, fromUs + Math.max(MIN_FINAL_US, spanUs / 8));
    if (added === undefined) continue;
    if (!hasCollapsed(added)) break;
    found = system.window(fromUs, whole.toUs);
  }
  if (found === undefined) return undefined;
  // A system that oscillates was congested earlier too, so the whole window describes it.
  const earlier = system.window(whole.fromUs, 2 * found.fromUs - found.toUs);
  return hasCollapsed(found, earlier) ? found : undefined;
}

/**
 * Ends a window before a replica joins or leaves, if that happens too late for the time after it to be measured.
 *
 * @param earliestUs - The time to which the start can move back, so that the window is long enough.
 */
function beforeResize(system: MeasuredSystem, whole: LoadWindow, earliestUs: number): LoadWindow {
  const resize = system.phases.find(
    ({ isResize, fromUs }) => isResize && fromUs > whole.fromUs && fromUs < whole.toUs,
  );
  if (resize === undefined) return whole;
  const fromUs = Math.min(whole.fromUs, Math.max(earliestUs, resize.fromUs - MIN_FINAL_US));
  return (
    (resize.fromUs - fromUs < MIN_FINAL_US ? undefined : system.window(fromUs, resize.fromUs - 1)) ?? whole
  );
}

/** Returns whether a fault ends with the replicas that it affects. A node that is down or cut off also blocks new ones. */
function isReplicaFault(fault: NonNullable<Disturbance["fault"]>): boolean {
  return "nodes" in fault && fault.do !== "crash" && fault.do !== "isolate";
}

/** Returns the longest part of a window without automatic changes. Prefers one of the longest that is congested. */
function withoutChanges(system: MeasuredSystem, whole: LoadWindow): LoadWindow {
  const changesUs = system.automaticChangesUs.filter((us) => us > whole.fromUs && us <= whole.toUs);
  if (changesUs.length === 0) return whole;
  const parts = [whole.fromUs, ...changesUs]
    .map((fromUs, at) => ({ fromUs, toUs: (changesUs[at] ?? whole.toUs + 1) - 1 }))
    .sort((a, b) => b.toUs - b.fromUs - (a.toUs - a.fromUs))
    .filter(({ fromUs, toUs }, rank) => rank === 0 || (rank < MAX_PARTS && toUs - fromUs >= MIN_FINAL_US))
    .flatMap(({ fromUs, toUs }) => system.window(fromUs, toUs) ?? []);
  return (
    parts.find((part) => findQueues(system.during(part).components, part).length > 0) ?? parts[0] ?? whole
  );
}

/** Returns the later cycles of a fault that repeats until the end. One phase would misstate the load or capacity. */
function cyclesOfFault(
  system: MeasuredSystem,
  faults: readonly Disturbance[],
  endUs: number,
): LoadWindow | undefined {
  const last = faults.at(-1);
  const startsUs = faults
    .slice(faults.findLastIndex(({ key }) => key !== last?.key) + 1)
    .map(({ fromUs }) => fromUs);
  // Loads and capacities cannot be averaged across different numbers of replicas.
  if (last?.fault?.do === "scale") return undefined;
  if (last?.key === undefined || startsUs.length < 3 || endUs - last.fromUs > last.fromUs - startsUs.at(-2)!)
    return undefined;
  return system.window(startsUs[Math.floor((startsUs.length - 1) / 2)]!, last.fromUs);
}

/** Returns whether a fault can affect the systems that are connected to a diagnosed queue. */
function affects({ nodes }: Disturbance, { path }: Diagnosis, components: readonly Component[]): boolean {
  const start = components.filter(({ name }) => path.includes(name));
  const ids = idsOf(connectedTo(start, components));
  return nodes.length === 0 || nodes.some((id) => ids.has(id));
}

function isDown({ reserved }: Component): boolean {
  return reserved.every(({ status }) => status !== "up");
}

/** Names the servers that end the run down, paused or unready, and the replica sets that have no started replica. */
function describeStopped(components: readonly Component[]): string | undefined {
  const draining = components.find(
    ({ reserved, isRoutedAround }) =>
      !isRoutedAround &&
      reserved.some(({ status }) => status === "up") &&
      reserved.every(({ phase }) => phase === "gone" || phase === "draining"),
  );
  // Which replicas of a flapping service are unready when the run ends is chance.
  const flapping = components.find(
    ({ reserved, ready = [], isRoutedAround }) =>
      !isRoutedAround &&
      reserved.some(({ phase }) => phase === "unready") &&
      reserved.every(
        ({ id, phase, status }) =>
          phase === "gone" ||
          (status === "up" &&
            (phase === "ready" || ready.filter(({ node }) => node === id).length >= MIN_READY_PERIODS)),
      ),
  );
  const names = components.flatMap((one) => {
    if (one === draining || one === flapping || one.isRoutedAround || !isNeeded(one.reserved[0]!)) return [];
    const nodes = one.reserved.filter(
      ({ phase }) => phase !== "gone" && phase !== "starting" && phase !== "draining",
    );
    if (nodes.length === 0) return one.name;
    const stopped = nodes.filter(
      ({ isReplica, status, phase = "ready" }) => isReplica && (status !== "up" || phase !== "ready"),
    );
    if (stopped.length === 0) return [];
    const isFew = stopped.length < Math.min(MAX_NAMED + 1, nodes.length);
    return isFew ? stopped.map(({ name }) => name) : labelOf({ ...one, nodes }, stopped);
  });
  if (names.length === 0 && flapping !== undefined)
    return `replicas of ${flapping.name} have repeatedly failed their readiness probes`;
  if (names.length === 0) return draining && `all replicas of ${draining.name} are draining`;
  return `${formatList(names, names.length === 2 ? " and " : ", ")} ${names.length === 1 ? "is" : "are"} unavailable`;
}

/** Names a client group whose own rate limit, circuit breaker or other policy rejects requests. */
function describeLocalRejections(
  components: readonly Component[],
  window: LoadWindow,
  tense = tenseOf(true),
): string | undefined {
  const group = components.find(
    ({ nodes }) => ratio(window.rate(nodes, "rejected-locally"), window.rate(nodes, "started")) >= MARGIN,
  );
  return group && `the policy of ${group.name} ${tense("rejects", "rejected")} requests`;
}

/** Names a load balancer or pooler that fails requests itself, for the reason that a measure counts. */
function describeProxyFailures(
  components: readonly Component[],
  window: LoadWindow,
  measure: "unrouted" | "no-backend" | "query-timeouts" | "misdirected",
  tense: Tense,
): string | undefined {
  const shareAt = ({ nodes }: Component): number =>
    ratio(window.rate(nodes, measure), window.rate(nodes, "arrived"));
  const balancer = components.find((one) => shareAt(one) >= MARGIN);
  const reason = {
    unrouted: `${tense("match", "matched")} no route`,
    "no-backend": `${tense("go", "went")} to a destination without a ready, healthy replica`,
    misdirected: `${tense("go", "went")} to one of its \`hosts\` that ${tense("is", "was")} not the leader`,
    "query-timeouts": `${tense("exceed", "exceeded")} its \`queryTimeout\``,
  }[measure];
  return (
    balancer &&
    `${formatPercent(Math.min(1, shareAt(balancer)), 0)} of the requests to ${balancer.name} ${reason}`
  );
}

/** Names a replica set whose callers still use the addresses of deleted replicas. */
function describeMisdirected(
  components: readonly Component[],
  phases: MeasuredSystem["phases"],
  window: LoadWindow,
  tense: Tense,
): string | undefined {
  const deleted = new Set(
    phases.flatMap(({ node, phase, toUs }) => (phase === "draining" && toUs < window.toUs ? node : [])),
  );
  const shareAt = ({ nodes, reserved }: Component): number => {
    const gone = reserved.filter(
      (node) => deleted.has(node.id) || (node.phase === "gone" && !nodes.includes(node)),
    );
    // A replica that stops within the window serves the requests that arrive before then.
    return ratio(
      window.rate(gone, "offered") - window.rate(gone, "arrived"),
      window.rate(reserved, "offered"),
    );
  };
  const service = components.find((one) => shareAt(one) >= MARGIN);
  return (
    service &&
    `${formatPercent(shareAt(service), 0)} of the requests to ${service.name} ${tense("go", "went")} to deleted replicas`
  );
}

/** Names a cooldown during which a caller rejects its own calls at the end of the run. */
function describeRejectingCooldown(components: readonly Component[], nowUs: number): string | undefined {
  for (const { name, nodes } of components)
    for (const { program, state } of nodes) {
      const cooldowns = state === undefined ? [] : (program.recovery?.cooldowns?.(state, nowUs, 0) ?? []);
      const cooldown = cooldowns.find(({ rejectsCalls }) => rejectsCalls);
      if (cooldown !== undefined) return `a ${cooldown.name} fails the calls of ${name}`;
    }
  return undefined;
}

/** Names a load balancer that keeps most of its running backends out of rotation. */
function describeEjected(
  components: readonly Component[],
  evidence: Evidence,
  tense: Tense,
): string | undefined {
  const balancer = findEjecting(components, evidence);
  return (
    balancer &&
    `the health checks of ${balancer.name} ${tense("eject", "ejected")} the running replicas of ${backendsOf(balancer)}`
  );
}

function findEjecting(components: readonly Component[], evidence: Evidence): Component | undefined {
  // A reconfigured replica is still running.
  const active = evidence.active.filter(({ kind }) => kind !== "reconfigure");
  return components.find((one) => keepsEjected(one, { ...evidence, active }));
}

/** Names a fault or automatic action that can make the calls of some components fail. */
function describeBlocking(
  components: readonly Component[],
  faults: readonly Disturbance[],
  tense = tenseOf(true),
): string | undefined {
  const during = describeDuring(
    withSupportFaults(
      components.flatMap((one) => blockingFaults(one, faults)),
      components,
      faults,
    ),
  );
  return during && `requests ${tense("fail", "failed")} ${during}`;
}

/** Names all disturbances that have a label, as in "during a fault: crash db". Which of several does harm is unknown. */
function describeDuring(faults: readonly Disturbance[]): string | undefined {
  const labels = labelsOf(faults);
  if (labels.length === 0) return undefined;
  const isAction = faults.some((one) => one.isAction === true);
  const noun =
    labels.length > 1
      ? `faults${isAction ? " or automatic actions" : ""}`
      : isAction
        ? "an automatic action"
        : "a fault";
  return `during ${noun}: ${formatList(labels, " and ")}`;
}

function describeLoss({ loss }: Evidence): string | undefined {
  return loss > 0 ? `the network loses ${formatPercent(loss)} of the messages` : undefined;
}

/** Names the settings that closed connections, unless a fault has stopped a node or a link. */
function describeClosings({ closingSettings, faults }: Evidence): string | undefined {
  if (
    closingSettings.length === 0 ||
    faults.some(({ kind }) => ["crash", "pause", ...NETWORK_FAULTS].includes(kind))
  )
    return undefined;
  const names = closingSettings.map((one) => `\`connections.${one}\``);
  return `${formatList(names, " and ")} closed connections during the run`;
}

/** Names the innermost caller that receives most of its responses after its timeout. */
function describeLateResponses(
  components: readonly Component[],
  window: LoadWindow,
  tense = tenseOf(true),
): string | undefined {
  const callers = components.filter(({ nodes }) => lateFraction(nodes, window) > 0.5);
  const caller = callers.find(({ callees }) => !callees.some((one) => callers.includes(one)));
  return caller && `most responses to ${caller.name} ${tense("arrive", "arrived")} after its timeout`;
}

/** Returns the diagnosis of the first queue, followed by those that find different bottlenecks. */
function bottlenecksAt(
  queues: readonly Component[],
  diagnoseAt: (queue: Component) => Diagnosis | undefined,
): Diagnosis[] {
  const found: Diagnosis[] = [];
  for (const queue of queues) {
    // Each diagnosis can need a control run.
    if (found.length === MAX_BOTTLENECKS) break;
    const one = diagnoseAt(queue);
    const isNew = one?.bottleneck !== undefined && found.every(({ path }) => path.at(-1) !== one.path.at(-1));
    if (one !== undefined && (isNew || found.length === 0)) found.push(one);
  }
  return found;
}

/** The options with which an operator sheds load. */
const SHEDDING_OPTIONS = ["rateLimit", "maxInFlight", "queueSize", "queueTimeout"];

/**
 * Returns whether a system rejects requests because of a `reconfigure`, made while a system behind it was already
 * congested, and that system is still among the `queues`.
 */
function shedsForOthers(
  component: Component,
  queues: readonly Component[],
  system: MeasuredSystem,
  { active }: Evidence,
): boolean {
  const ids = idsOf([component]);
  const behind = reachable(component.callees, ({ callees }) => callees);
  const congested = queues.filter((one) => one !== component && behind.has(one));
  return active.some(({ fault, nodes, fromUs }) => {
    if (fault?.do !== "reconfigure" || !nodes.some((id) => ids.has(id))) return false;
    const sheds = SHEDDING_OPTIONS.some((option) => option in fault.settings);
    const before = sheds ? system.window(fromUs - BASELINE_US, fromUs - 1) : undefined;
    return before !== undefined && findQueues(congested, before).length > 0;
  });
}

/** Moves another bottleneck to the front if control runs show that it causes clearly more failures than the first. */
function withCauseFirst(
  all: readonly Diagnosis[],
  { components }: MeasuredSystem,
  window: LoadWindow,
  controls: ControlRuns,
): readonly Diagnosis[] {
  const failed = failureRatio(components, window);
  if (all.length < 2 || failed < 2 * MARGIN) return all;
  const gainOf = (one: Diagnosis): number | undefined => {
    const control = one.bottleneck && controls.measureUnlimited([resourceOf(one, components)], window);
    if (control === undefined || "reason" in control) return undefined;
    return failed - failureRatio(control.components, control.window(window.fromUs, window.toUs)!);
  };
  const first = gainOf(all[0]!) ?? failed;
  const cause =
    first > failed / 2 ? undefined : all.slice(1).find((one) => (gainOf(one) ?? 0) > first + 2 * MARGIN);
  return cause === undefined ? all : [cause, ...all.filter((one) => one !== cause)];
}

/** Counts the congested shards if the bottleneck is one of several. Only a few bottlenecks are diagnosed. */
function withCongestedShards(
  all: readonly Diagnosis[],
  { components }: MeasuredSystem,
  window: LoadWindow,
): Diagnosis | undefined {
  const router = components.find(
    ({ nodes, callees }) =>
      nodes[0]!.program.sharding !== undefined &&
      callees.some(({ name }) => name === all[0]?.bottleneck?.system),
  );
  const count = findQueues(router?.callees ?? [], window).length;
  if (count < 2) return combine(all);
  const found = combine(
    all,
    ({ bottleneck }) =>
      bottleneck?.kind === all[0]!.bottleneck!.kind &&
      router!.callees.some(({ name }) => name === bottleneck.system),
  );
  const used = router!.callees.filter(({ nodes }) => window.rate(nodes, "offered") > 0).length;
  const which = count >= used ? `all ${count}` : `${count} of the ${used}`;
  return {
    ...found!,
    detail: `${found!.detail} In that time, ${which} shards of ${router!.name} that received requests were congested.`,
  };
}

function resourceOf({ bottleneck }: Diagnosis, components: readonly Component[]): Resource {
  return { ...bottleneck!, system: components.find(({ name }) => name === bottleneck!.system)! };
}

/** @param isImplied - Whether a further diagnosis needs no sentence of its own. */
function combine(
  [first, ...others]: readonly Diagnosis[],
  isImplied: (other: Diagnosis) => boolean = () => false,
): Diagnosis | undefined {
  if (first === undefined) return undefined;
  if (others.length === 0) return first;
  const sentences = others
    .filter((one) => !isImplied(one))
    .map(({ headline }) => `Elsewhere, ${uncapitalize(headline)}.`);
  const all = [...(first.others ?? []), ...others.flatMap((one) => [one, ...(one.others ?? [])])].filter(
    ({ bottleneck }) => bottleneck !== undefined,
  );
  return { ...first, detail: [first.detail, ...sentences].join(" "), ...(all.length > 0 && { others: all }) };
}

/**
 * Finds an overload that leaves no lasting queue, because a circuit breaker keeps interrupting it. Only a control run
 * without breakers shows the whole load.
 */
function explainHiddenOverload(
  { components }: MeasuredSystem,
  evidence: Evidence,
  controls: ControlRuns,
): Diagnosis | undefined {
  const { fromUs, toUs } = evidence.window;
  const hasBreaker = components.some((one) =>
    policiesOf(one).some((policy) => (policy?.circuitBreaker ?? policy?.adaptiveThrottling) !== undefined),
  );
  const clients = components.flatMap(({ kind, nodes }) => (kind === "clients" ? nodes : []));
  const [started, ok, degraded] = ["started", "ok", "degraded"].map((measure) =>
    evidence.window.rate(clients, measure),
  );
  const hasAsync = components.some(isAsync);
  if (!hasBreaker || (!hasAsync && ok! - degraded! >= (1 - MARGIN) * started!)) return undefined;
  const control = controls.measure(
    { mechanisms: ["breakers", "repeats"], callees: idsOf(components), fromUs: 0 },
    evidence.window,
  );
  if ("reason" in control) return undefined;
  const window = control.window(fromUs, toUs)!;
  const tense = tenseOf(evidence.isFinal);
  for (const queue of findQueues(control.components, window).slice(0, MAX_QUEUES)) {
    const limit = findLimit(queue, { ...evidence, window, hasDeadlock: false });
    const demand =
      limit && !STOPPED.includes(limit.kind) ? measureDemand(limit, { ...evidence, window }) : undefined;
    if (
      demand === undefined ||
      demand.offered * (1 - demand.margin) <= (demand.capacity ?? demand.throughput)
    )
      continue;
    const load = { limit: limit!, demand, repeaters: [], control: undefined };
    const measured = describeDemand(limit!, demand, tense);
    return {
      headline: headlineOf(load, "none", tense),
      detail: `Its queue ${tense("does", "did")} not last, because callers ${tense("reject", "rejected")} requests before sending them. In a control run without circuit breakers, adaptive throttling and retries, ${uncapitalize(measured)}`,
      fromUs,
      toUs,
      isOngoing: evidence.isFinal,
      bottleneck: toBottleneck(load, window),
      path: limit!.path.map(({ name }) => name),
      admitted: admittedWhenBusy(queue, window),
      loop: "none",
      retrying: [],
    };
  }
  return undefined;
}

/** Finds an overload that leaves no lasting queue, because a load balancer keeps ejecting the overloaded replicas. */
function explainFlapping(
  { components }: MeasuredSystem,
  { window, active, isFinal }: Evidence,
): Diagnosis | undefined {
  const tense = tenseOf(true);
  const edges = components
    .filter(({ nodes }) => isFinal && window.rate(nodes, "ejections") > 0)
    .flatMap(({ name, callees }) => callees.map((service) => ({ name, service })));
  for (const { name, service } of edges) {
    if (service.kind !== "service") continue;
    const nodes = service.nodes.filter(({ status }) => status === "up");
    // If the slots mostly wait for calls, the limit can be a dependency.
    const utilization = ownUtilization(nodes, window);
    if (utilization <= slotUtilization(nodes, window) / 2) continue;
    const limit: Limit = { kind: "work", path: [service], nodes, utilization };
    const demand = measureDemand(limit, { window, active });
    if (demand?.capacity === undefined || demand.offered * (1 - demand.margin) <= demand.capacity) continue;
    const load = { limit, demand, repeaters: demand.repeaters, control: undefined };
    const loop = demand.repeaters.length === 0 ? "none" : "unknown";
    const checks = healthCheckShare(nodes, window);
    const retries =
      loop === "none" ? "" : ` That includes ${formatList(repeatKindsOf(demand.repeaters), " and ")}.`;
    return {
      headline: headlineOf(load, loop, tense),
      detail: `${describeDemand(limit, demand, tense)}${retries} Its queue does not last, because ${name} keeps ejecting its replicas.${checks < MARGIN ? "" : ` Health checks use ${formatPercent(checks, 0)} of its slots.`}${describeFaults(active)}`,
      fromUs: window.fromUs,
      toUs: window.toUs,
      isOngoing: true,
      bottleneck: toBottleneck(load, window),
      path: [service.name],
      admitted: (demand.capacity * service.nodes.length) / nodes.length,
      loop,
      retrying: namesOf(demand.repeaters),
    };
  }
  return undefined;
}

/** Finds a load balancer whose occasional ejections cause most of the failures, according to a control run without them. */
function explainRecurringEjections(
  { components }: MeasuredSystem,
  { window, active, isFinal }: Evidence,
  controls: ControlRuns,
): Diagnosis | undefined {
  const succeeded = successRatio(components, window) ?? 1;
  const balancer = components.find(({ nodes }) => window.rate(nodes, "ejections") > 0);
  const { callees = [] } = balancer ?? {};
  const service = highest(callees, ({ nodes }) => utilizationOf(nodes, window));
  if (
    service === undefined ||
    succeeded > 1 - MARGIN ||
    callees.some((one) => blockingFaults(one, active).length > 0)
  )
    return undefined;
  // A balancer that ejects its backends permanently is described as such.
  if (keepsEjected(balancer!, { window, active })) return undefined;
  const control = controls.measure({ mechanisms: ["ejections"], callees: idsOf(callees), fromUs: 0 }, window);
  if ("reason" in control) return undefined;
  const { isRelieved, description } = compareOutcomes(components, window, control);
  if (isRelieved !== true) return undefined;
  const tense = tenseOf(isFinal);
  const ejections = Math.round(window.rate(balancer!.nodes, "ejections") / window.perSecond(1));
  return {
    headline: `Health check ejections intermittently ${tense("overload", "overloaded")} ${backendsOf(balancer!)}`,
    detail: `${balancer!.name} ejected a running replica ${pluralize(ejections, "time")}. In a control run without ejections, ${description}.${describeFaults(active)}`,
    fromUs: window.fromUs,
    toUs: window.toUs,
    isOngoing: isFinal,
    path: [service.name],
    admitted: ratio(window.rate(service.nodes, "served", "failed"), utilizationOf(service.nodes, window)),
    loop: "ejections",
    retrying: [],
  };
}

/** Describes the backends of a load balancer if most of their slots are busy with health checks. */
function explainHealthCheckLoad(balancer: Component, evidence: Evidence): Diagnosis | undefined {
  const { window, isFinal } = evidence;
  const { name, nodes } = highest(balancer.callees, (one) => healthCheckShare(one.nodes, window))!;
  const share = healthCheckShare(nodes, window);
  if (share < 0.5) return undefined;
  const ejects = keepsEjected(balancer, evidence) || window.rate(balancer.nodes, "ejections") > 0;
  const tense = tenseOf(isFinal);
  return {
    headline: `The health checks of ${balancer.name} ${tense("overload", "overloaded")} ${name}`,
    detail: `They ${tense("use", "used")} ${formatPercent(Math.min(1, share), 0)} of its slots${ejects ? `, and ${balancer.name} ${tense("ejects", "ejected")} its replicas` : ""}. Requests ${tense("arrive", "arrived")} at ${formatNumber(window.rate(nodes, "offered"))} req/s.${describeFaults(evidence.active)}`,
    fromUs: window.fromUs,
    toUs: window.toUs,
    isOngoing: isFinal,
    bottleneck: { system: name, nodes: nodes.map((node) => node.name), kind: "work" },
    path: [name],
    loop: "unknown",
    retrying: [],
  };
}

/**
 * Finds a service whose queue comes and goes, but causes most of the failures: they do not occur in a control run without
 * its limit.
 */
function explainIntermittent(
  { components }: MeasuredSystem,
  { window, isFinal }: Evidence,
  controls: ControlRuns,
): Diagnosis | undefined {
  const middle = window.samples.length >> 1;
  const halves = [window.slice(0, middle), window.slice(middle, Infinity)];
  const [service] = Array.from(requiredByFailingClients(components, window))
    .filter(
      ({ kind, nodes }) =>
        kind === "service" && halves.every((half) => half.mean(nodes, "queue-length") >= 1),
    )
    .sort((a, b) => ownUtilization(b.nodes, window) - ownUtilization(a.nodes, window));
  if (service === undefined) return undefined;
  const { name } = service;
  const hot = hotReplicasOf(service, window);
  const isUneven = window.mean(hot, "queue-length") >= 0.8 * window.mean(service.nodes, "queue-length");
  const nodes = isUneven ? hot : service.nodes;
  const label = labelOf(service, nodes);
  const utilization = utilizationOf(nodes, window);
  const kind = ownUtilization(nodes, window) > utilization / 2 ? "work" : "concurrency";
  const control = controls.measureUnlimited([{ system: service, kind }], window);
  if (control === undefined || "reason" in control) return undefined;
  const { isRelieved, description } = compareOutcomes(components, window, control);
  if (isRelieved !== true) return undefined;
  const tense = tenseOf(isFinal);
  return {
    headline: `Requests ${tense("queue", "queued")} intermittently at ${label}`,
    detail: `${describeBacklog(service, window, tense)} ${isUneven ? `The utilization of ${label}` : "Its utilization"} ${tense("is", "was")} ${formatPercent(utilization, 0)} on average. In a control run without its limit, ${description}.`,
    fromUs: window.fromUs,
    toUs: window.toUs,
    isOngoing: isFinal,
    bottleneck: { system: name, nodes: nodes.map((node) => node.name), kind },
    path: [name],
    admitted: ratio(window.rate(service.nodes, "served", "failed"), utilization),
    loop: "unknown",
    retrying: [],
  };
}

/** The limits on requests that wait for a dependency. */
const HELD: readonly BottleneckKind[] = ["connections", "pool", "concurrency", "in-flight", "deliveries"];

/** The lowest success ratio that is printed as 100%. */
const ROUNDS_TO_ALL = 0.995;

/**
 * Adds the causes of failures that would remain without the bottlenecks. A control run without their limits shows these.
 * Without such a run, only a system that is down or a client's own policy is named, as a suspect.
 */
function withOtherCauses(
  found: Diagnosis,
  { components }: MeasuredSystem,
  evidence: Evidence,
  controls: ControlRuns,
): Diagnosis {
  const succeeded = successRatio(components, evidence.window) ?? 1;
  const failures = failureRatio(components, evidence.window);
  const isMild = succeeded > 1 - 2 * MARGIN;
  if ((isMild && failures < MIN_FAILURES) || found.bottleneck === undefined) return found;
  const resources = [found, ...(found.others ?? [])].map((one) => resourceOf(one, components));
  const control =
    found.toUs === evidence.window.toUs ? controls.measureUnlimited(resources, evidence.window) : undefined;
  if (control === undefined || "reason" in control) {
    if (isMild) return found;
    // A diagnosis that says "unavailable" has named its own systems already.
    const named = found.bottleneck.kind === "unavailable" ? found.path : [];
    const down = components.filter(
      (one) => isDown(one) && !named.includes(one.name) && !isBypassed(one, evidence.window),
    );
    const suspect =
      (found.isOngoing && found.bottleneck.kind === "unavailable" ? undefined : describeStopped(down)) ??
      (found.isOngoing
        ? undefined
        : (describeLocalRejections(components, evidence.window) ??
          describeInjected(components, evidence.window)));
    // The failures in the first half of the window can be due to a backlog that drains within it.
    const end = evidence.window.slice(evidence.window.samples.length >> 1, Infinity);
    const isQueued = components.some(
      ({ kind, nodes }) => kind !== "clients" && mean(evidence.window.backlog(nodes)) >= nodes.length,
    );
    const failed =
      isQueued || failureRatio(components, end) < 2 * MARGIN ? 0 : failureRatio(components, evidence.window);
    if (
      suspect === undefined &&
      !found.isOngoing &&
      found.toUs <= evidence.window.fromUs &&
      failed >= 2 * MARGIN
    )
      return {
        ...found,
        headline: `${found.headline}; requests still fail later`,
        detail: `${found.detail} ${capitalize(formatSpan(evidence.window))}, ${formatPercent(Math.min(1, failed), 0)} of the requests fail without a lasting queue. That can have another cause.`,
      };
    if (suspect === undefined) return found;
    const when = found.toUs === evidence.window.toUs ? "" : "at the end of the run, ";
    return { ...found, headline: `${found.headline}; ${when}${suspect}, which may be why requests fail` };
  }
  const window = control.window(evidence.window.fromUs, evidence.window.toUs)!;
  const relieved = weightedSuccessRatio(components, evidence.window, window);
  // The failures in the window can be those of requests that started before it.
  if (relieved >= ROUNDS_TO_ALL) return found;
  if (isMild ? failureRatio(control.components, window) < failures / 2 : relieved > 1 - 2 * MARGIN)
    return found;
  const required = requiredByFailingClients(control.components, window);
  const next = nextLimit(control, { ...evidence, window });
  const misrouted = joinClauses(
    (["unrouted", "misdirected"] as const).map((one) =>
      describeProxyFailures(control.components, window, one, tenseOf(true)),
    ),
  );
  const cause =
    joinClauses([
      describeStopped(components.filter(({ name }) => Array.from(required).some((one) => one.name === name))),
      describeInjected(Array.from(required), window),
      describeUnsupported(Array.from(required), window),
      misrouted,
    ]) ??
    (next === undefined
      ? (describeLocalRejections(control.components, window) ??
        describeLateResponses(control.components, window) ??
        describeBlocking(components, evidence.active) ??
        describeLoss(evidence))
      : describeLateWithoutLimits(resources, next, components, evidence, controls));
  // Requests that are still in flight at the end of the control run have not failed.
  if ((cause ?? next) === undefined && !(failureRatio(control.components, window) > 0)) return found;
  const outcome = compareOutcomes(components, evidence.window, control).description;
  const limit = next && (next.kind === "work" ? `the capacity of ${nameOf(next)}` : nameOf(next));
  const busy = control.components.filter(({ nodes }) => utilizationOf(nodes, window) >= 0.5);
  const faults = describeFaults(evidence.active);
  const rest =
    limit !== undefined
      ? ` The bottleneck there is ${limit}.`
      : cause === undefined
        ? describeBusiest(busy, window, "service there") + (found.detail.includes(faults) ? "" : faults)
        : "";
  const addition =
    cause !== undefined
      ? `in addition, ${cause}`
      : limit === undefined
        ? "requests fail even with unlimited capacity there"
        : `the next limit is ${limit}`;
  // If the requests are too slow or get lost even without a queue, the saturation is only a symptom.
  const isSymptom =
    relieved < succeeded + MARGIN &&
    cause !== undefined &&
    (cause === misrouted || /^(most responses|requests fail during|the network)/.test(cause)) &&
    !(found.loop in LOOP_SUBJECTS);
  const headline = isSymptom
    ? `${capitalize(cause)}; in addition, ${uncapitalize(found.headline)}`
    : `${found.headline}; ${addition}`;
  // A caller's slots or connections fill up as a consequence if they wait in the bottleneck's queue. The control run
  // cannot refute that, because it does not shorten the service time.
  const isConsequence =
    next !== undefined &&
    HELD.includes(next.kind) &&
    found.path.slice(0, -1).includes(next.path.at(-1)!.name) &&
    mean(evidence.window.backlog(resources[0]!.system.nodes)) >= 1;
  // A feedback loop explains the outage at whichever limit it reaches.
  const isExplained =
    cause === undefined && limit !== undefined && (found.loop in LOOP_SUBJECTS || isConsequence);
  return {
    ...found,
    headline:
      isExplained || (cause !== undefined && found.headline.startsWith(capitalize(cause)))
        ? found.headline
        : headline,
    detail: `${found.detail} In a control run without ${resources.length === 1 ? `this limit of ${found.bottleneck.system}` : "these limits"}, ${outcome}.${rest}`,
  };
}

/** Leads with the cause of an outage that is over, if its requests fail just the same without the slots that they filled. */
function withPastCause(
  found: Diagnosis,
  system: MeasuredSystem,
  evidence: Evidence,
  controls: ControlRuns,
): Diagnosis {
  const { bottleneck, loop, headline, detail } = found;
  if (bottleneck === undefined || !HELD.includes(bottleneck.kind) || loop in LOOP_SUBJECTS) return found;
  const { components } = system.during(evidence.window);
  const succeeded = successRatio(components, evidence.window) ?? 1;
  if (succeeded > 1 - 2 * MARGIN || !components.some(({ name }) => name === bottleneck.system)) return found;
  const control = controls.measureUnlimited([resourceOf(found, components)], evidence.window);
  if (control === undefined || "reason" in control) return found;
  const window = control.window(found.fromUs, found.toUs)!;
  const relieved = weightedSuccessRatio(components, evidence.window, window);
  if (relieved >= succeeded + MARGIN || nextLimit(control, { ...evidence, window }) !== undefined)
    return found;
  const cause = describeFailures(control, { ...evidence, window }, 1 - relieved);
  const outcome = compareOutcomes(components, evidence.window, control).description;
  return {
    ...found,
    headline:
      cause === undefined
        ? `${headline}; requests failed even with unlimited capacity there`
        : `${capitalize(cause)}; in addition, ${uncapitalize(headline)}`,
    detail: `${detail} In a control run without this limit of ${bottleneck.system}, ${outcome}.`,
  };
}

/** Returns the first limit that the failing clients of a control run need. */
function nextLimit({ components }: MeasuredSystem, evidence: Evidence): Limit | undefined {
  return findQueues(Array.from(requiredByFailingClients(components, evidence.window)), evidence.window)
    .slice(0, MAX_QUEUES)
    .map((queue) => findLimit(queue, { ...evidence, hasDeadlock: false }))
    .find((limit) => limit !== undefined && !STOPPED.includes(limit.kind));
}

/** Lifts one limit after another, and names a caller whose responses arrive too late even when none is left. */
function describeLateWithoutLimits(
  lifted: readonly Resource[],
  { path, kind, resource }: Limit,
  components: readonly Component[],
  evidence: Evidence,
  controls: ControlRuns,
): string | undefined {
  const resources = [
    ...lifted,
    { system: components.find(({ name }) => name === path.at(-1)!.name)!, kind, resource },
  ];
  const { fromUs, toUs } = evidence.window;
  const control =
    resources.length > MAX_BOTTLENECKS ? undefined : controls.measureUnlimited(resources, evidence.window);
  if (control === undefined || "reason" in control) return undefined;
  const window = control.window(fromUs, toUs)!;
  const next = nextLimit(control, { ...evidence, window });
  return next === undefined
    ? describeLateResponses(Array.from(requiredByFailingClients(control.components, window)), window)
    : describeLateWithoutLimits(resources, next, components, evidence, controls);
}

/** Describes a policy's limit that rejects calls. It has no queue, so nothing behind or in front of it is congested. */
function explainCallerLimit({ caller, layer, fraction }: CallerLimit): Partial<Diagnosis> {
  const { name, nodes, kind } = caller;
  return {
    headline: `The bottleneck is the ${layer === "bulkhead" ? "bulkhead" : "rate limit on the calls"} of ${name}`,
    detail: `${layer === "bulkhead" ? "The bulkhead delayed or" : "The limit"} rejected ${formatPercent(fraction, 0)} of the calls during the run. No dependency is saturated.`,
    isOngoing: true,
    loop: "none",
    ...(kind !== "clients" && {
      path: [name],
      bottleneck: {
        system: name,
        nodes: nodes.map((node) => node.name),
        ...(layer === "bulkhead"
          ? { kind: "connections" }
          : { kind: "rate-limit", resource: "policy.rateLimit" }),
      },
    }),
  };
}

/**
 * Chooses among the diagnoses of past time spans. A feedback loop comes first. Next is an overload, or a caller
 * that an unavailable dependency blocks. A queue at the paused service itself adds nothing to what the fault says.
 * Except for a feedback loop, a time span that represents the main `outage` comes before one that shows only its end.
 */
function mostInformative(
  system: MeasuredSystem,
  final: LoadWindow | undefined,
  outage: Span | undefined,
  candidates: readonly (Diagnosis | undefined)[],
): Diagnosis | undefined {
  // A few requests that meet at some replicas by chance do not make those a bottleneck.
  const isAnecdote = ({ bottleneck, fromUs, toUs }: Diagnosis): boolean => {
    if (bottleneck?.kind !== "work") return false;
    const { offered = Infinity, capacity, throughput = 0 } = bottleneck;
    const requests = (Math.max(offered, capacity ?? throughput) * (toUs - fromUs)) / 1e6;
    const { reserved } = system.components.find(({ name }) => name === bottleneck.system)!;
    const names = new Set(bottleneck.nodes);
    const nodes = reserved.filter(({ name }) => names.has(name));
    const isShort = congestionOf(nodes, system.window(fromUs, toUs)!) < LONG_QUEUE;
    return requests < (isShort ? MIN_COLLAPSE : MIN_SPAN_REQUESTS);
  };
  // A fault that has ended does not explain why most requests still fail.
  const end = final?.slice(final.samples.length >> 1, Infinity);
  const isStillDown = end !== undefined && failureRatio(system.components, end) >= 0.5;
  const all = candidates
    .filter((one) => one !== undefined)
    .filter(
      (one) =>
        !isAnecdote(one) && !(isStillDown && one.bottleneck?.kind === "unavailable" && one.toUs < end.fromUs),
    );
  const isCause = ({ bottleneck, path }: Diagnosis): boolean =>
    bottleneck?.kind === "unavailable"
      ? path.length > 1
      : (bottleneck?.offered ?? 0) > (bottleneck?.capacity ?? Infinity);
  const isTail = ({ fromUs }: Diagnosis): boolean =>
    outage !== undefined && isMuchLonger(fromUs - outage.fromUs, 2 * Math.max(0, outage.toUs - fromUs));
  const during = all.filter((one) => outage !== undefined && shareOf(outage, one) > 0.5 && !isTail(one));
  const eligible = during.length > 0 ? all.filter((one) => !isTail(one)) : all;
  return (
    all.find(({ loop }) => loop !== "none" && loop !== "unknown") ?? eligible.find(isCause) ?? eligible[0]
  );
}

/** Returns the latest time before one of the faults that precede `window` in which nothing was congested. */
function baselineOf(
  system: MeasuredSystem,
  faults: readonly Disturbance[],
  window: LoadWindow,
): LoadWindow | undefined {
  return faults
    .filter(({ fromUs }) => fromUs <= window.fromUs)
    .slice(-MAX_FAULTS)
    .map(({ fromUs }) => system.window(fromUs - BASELINE_US, fromUs - 1))
    .findLast((before) => before !== undefined && findQueues(system.components, before).length === 0);
}

function describeSpareCapacity(
  components: readonly Component[],
  window: LoadWindow,
  failed: number,
  scope: string,
): string {
  const services = components.filter(({ kind }) => kind === "service");
  return `No component${scope} has a lasting queue ${formatSpan(window)}${failed < 0.01 ? "" : `, yet ${formatPercent(failed, 0)} of the completed requests fail`}.${describeBusiest(components, window)}${describeHotReplica(services, window)}`;
}

/** Returns the replicas whose utilization is far above the mean of their service, the busiest first. */
function hotReplicasOf({ nodes }: Component, window: LoadWindow): Node[] {
  const average = utilizationOf(nodes, window);
  const requests = window.rate(nodes, "offered") / window.perSecond(nodes.length);
  // With Poisson arrivals and exponential service times, the busy time has a relative variance of 2 / requests.
  const chance = chanceDeviations(nodes) * average * Math.sqrt(2 / Math.max(1, requests));
  const limit = Math.max(0.5, average + Math.max(HOT_EXCESS, chance));
  return nodes
    .map((node) => ({ node, utilization: utilizationOf([node], window) }))
    .filter(({ utilization }) => utilization >= limit)
    .sort((a, b) => b.utilization - a.utilization)
    .map(({ node }) => node);
}

/** Returns a sentence with a leading space, or nothing if the load of every service is even. */
function describeHotReplica(services: readonly Component[], window: LoadWindow): string {
  const [hottest] = services
    .flatMap((service) =>
      hotReplicasOf(service, window)
        .slice(0, 1)
        .map((node) => ({ service, node, utilization: utilizationOf([node], window) })),
    )
    .sort((a, b) => b.utilization - a.utilization);
  return hottest === undefined
    ? ""
    : ` The utilization of ${hottest.service.name} is uneven: ${hottest.node.name} is at ${formatPercent(hottest.utilization, 0)}.`;
}

/** Returns a sentence with a leading space, or nothing if there is no service or pooler. */
function describeBusiest(components: readonly Component[], window: LoadWindow, noun = "service"): string {
  const [busiest] = components
    .filter(
      ({ kind, reserved }) =>
        kind === "pooler" || (kind === "service" && reserved.some(({ phase }) => phase !== "gone")),
    )
    .filter((one) => !isDown(one) || utilizationOf(one.nodes, window) > 0)
    .map((one) => ({ ...one, utilization: utilizationOf(one.nodes, window) }))
    .sort((a, b) => b.utilization - a.utilization);
  if (busiest === undefined) return "";
  if (busiest.kind === "pooler")
    return ` The busiest resource is the connection pool of ${busiest.name}, at ${formatPercent(busiest.utilization, 0)} utilization.`;
  const isBlocked = busiest.utilization > ownUtilization(busiest.nodes, window) + 2 * MARGIN;
  const checks = healthCheckShare(busiest.nodes, window);
  const part = isBlocked
    ? ", including blocked slots"
    : checks >= MARGIN
      ? `; health checks use ${formatPercent(checks, 0)} of its slots`
      : "";
  const omitted = busiest.nodes.some(({ costUs }) => costUs > 0) ? " (excluding `cpuPerEvent`)" : "";
  const retries = ratio(window.rate(busiest.nodes, "offered-retries"), window.rate(busiest.nodes, "offered"));
  const repeats =
    retries < 4 * MARGIN ? "" : ` ${formatPercent(retries, 0)} of its requests are repeated attempts.`;
  return ` The busiest ${noun} is ${busiest.name}, at ${formatPercent(busiest.utilization, 0)} utilization${omitted}${part}.${repeats}`;
}

function healthCheckShare(nodes: Limit["nodes"], window: LoadWindow): number {
  return ratio(window.rate(nodes, "health-check-time"), window.rate(nodes, "available-slot-time"));
}

/** Like the metric `utilization`, counts the slots that wait for a call. A pooler's slots are its connections. */
function utilizationOf(nodes: Limit["nodes"], window: LoadWindow): number {
  if (window.has(nodes, "max-connections"))
    return Math.min(1, ratio(window.mean(nodes, "in-flight"), window.mean(nodes, "max-connections")));
  return Math.max(slotUtilization(nodes, window), ownUtilization(nodes, window));
}

function explain(
  queue: Component,
  evidence: Evidence,
  before: LoadWindow | undefined,
  deadlock: string | undefined,
  controls: ControlRuns,
): Diagnosis | undefined {
  const { window, isFinal: isOngoing } = evidence;
  const found = findLimit(queue, evidence);
  // With periodic arrivals, every sample can catch a request that waits only briefly.
  const keepsUp = window.rate(queue.nodes, "served") > (1 - MARGIN) * window.rate(queue.nodes, "offered");
  if (found === undefined && keepsUp && congestionOf(queue.nodes, window) < 2) return undefined;
  const load = found && measureLoad(found, evidence, before, controls);
  const { limit, demand, repeaters = [] } = load ?? {};
  const isStopped = load !== undefined && STOPPED.includes(load.limit.kind);
  const tense = tenseOf(isOngoing && (isStopped || load === undefined || !evidence.hasLoadEnded));
  const common = {
    fromUs: window.fromUs,
    toUs: window.toUs,
    isOngoing,
    path: (limit?.path ?? [queue]).map(({ name }) => name),
    admitted: admittedAt(queue, load, evidence, before),
    retrying: namesOf(repeaters),
    ...(load !== undefined && { bottleneck: toBottleneck(load, window) }),
  };
  const target = limit?.path.at(-1) ?? queue;
  const balancer = findEjections(target, evidence);
  const pool: Limit = { kind: "work", path: [target], nodes: target.nodes, utilization: 1 };
  const withoutEjections = balancer && controls.without("ejections", pool, evidence);
  if (balancer !== undefined && "outcome" in withoutEjections! && withoutEjections.outcome === "fits") {
    const healthy = window.mean(balancer.nodes, "healthy") / balancer.nodes.length;
    const all = Math.round(healthy + window.mean(balancer.nodes, "ejected") / balancer.nodes.length);
    return {
      headline: `Health check ejections ${tense("keep", "kept")} ${target.name} overloaded`,
      detail: `${balancer.name} ${tense("uses", "used")} ${healthy.toFixed(1)} of ${all} replicas on average, although none ${tense("has", "had")} a fault. ${describeControl("ejections", pool, withoutEjections)}`,
      ...common,
      loop: "ejections",
    };
  }
  if (load === undefined) return { ...explainQueue(queue, evidence, tense), ...common };
  const checker = target.callers.find(({ kind }) => kind === "load-balancer");
  const checked = checker && explainHealthCheckLoad(checker, evidence);
  if (checked !== undefined) return checked;
  const feedback: Feedback = isStopped ? { loop: "none" } : findFeedback(load, evidence, before);
  const rejected = rejectedRatio(load.limit.nodes, window);
  const sentences = [
    load.limit.kind === "deadlock" ? capitalize(deadlock!).replace(/\.?$/, ".") : "",
    isStopped || demand === undefined ? "" : describeDemand(load.limit, demand, tense),
    !isStopped && demand !== undefined && window.toUs - window.fromUs < MIN_FINAL_US / 2
      ? `These figures are rough, because they cover only ${formatTime(window.toUs - window.fromUs)}.`
      : "",
    !isStopped && demand === undefined && rejected >= MARGIN
      ? `It ${tense("rejects", "rejected")} ${formatPercent(rejected, 0)} of its requests.`
      : "",
    isStopped ? "" : describeFeedback(feedback, load, tense),
    // Otherwise, the figures would show only spare capacity.
    !isStopped &&
    demand !== undefined &&
    demand.offered < (demand.capacity ?? 0) &&
    load.limit.nodes.length < target.nodes.length
      ? `Its queue length ${tense("averages", "averaged")} ${formatNumber(mean(window.backlog(load.limit.nodes)))}.`
      : "",
    isStopped ? "" : describeHandshakes(load.limit, window),
    isStopped ? "" : describeCopies(target, window, tense),
    isStopped ? "" : describeConflicts(target, window, tense),
    ...describeCircumstances(load.limit, evidence, tense),
    isStopped ? "" : describeErrors(load.limit, evidence, tense),
    !isStopped && lateFraction(load.limit.nodes, window) >= 0.5
      ? `Most responses to its own calls ${tense("arrive", "arrived")} after their timeout.`
      : "",
    !isStopped &&
    target.callers.some((one) => window.rate(one.nodes, "ejections") > 0 || keepsEjected(one, evidence))
      ? `Its load balancer ${tense("ejects", "ejected")} replicas.`
      : "",
    queue === target ? "" : `Requests ${tense("queue", "queued")} upstream, at ${queue.name}.`,
    isOngoing ? tense("", "The clients have stopped, but requests still wait when the run ends.") : "",
  ];
  const detail = sentences.filter((sentence) => sentence !== "").join(" ");
  const headline = headlineOf(load, feedback.loop, tense);
  const late =
    feedback.loop === "unknown" && (load.control?.succeeded ?? 1) < 0.5
      ? describeLateWithoutRepeats(load)
      : undefined;
  return {
    headline: late === undefined ? headline : `${capitalize(late)}; in addition, ${uncapitalize(headline)}`,
    detail:
      (detail === "" ? describeBacklog(queue, window, tense) : detail) +
      (isStopped ? "" : describePeriodicCalls(target, evidence, tense)),
    ...common,
    loop: feedback.loop,
  };
}

function describeHandshakes({ kind, nodes }: Limit, window: LoadWindow): string {
  return ["cpu", "cores", "work"].includes(kind) && hasCostlyHandshakes(nodes, window)
    ? `During the run, handshakes needed ${formatTime(sum(nodes.map(({ handshakeUs }) => handshakeUs)))} of its CPU time.`
    : "";
}

/** Returns a sentence with a leading space that names the sources of periodic calls toward a system, if there are any. */
function describePeriodicCalls(target: Component, { active }: Evidence, tense: Tense): string {
  const callers = Array.from(reachable([target], (one) => one.callers)).flatMap((one) =>
    periodicCallersOf(one, active),
  );
  const names = Array.from(new Set(callers), ({ name }) => name);
  return names.length === 0
    ? ""
    : ` The load on ${target.name} ${tense("includes", "included")} the periodic calls of ${formatList(names, " and ")}.`;
}

/** Names a load balancer whose mirror or shadow deployment sends copies of requests toward a system. */
function describeCopies(target: Component, window: LoadWindow, tense: Tense): string {
  const upstream = Array.from(reachable([target], ({ callers }) => callers));
  const getsCopies = (balancer: Component, one: Component): boolean => {
    const calls = possibleCalls(balancer.reserved[0]!).filter(({ system }) => system === one.name);
    const isShadowed =
      one !== target && window.rate(one.reserved, "offered") > window.rate(one.nodes, "offered");
    return calls.some(({ isIdle }) => isIdle === true || isShadowed);
  };
  const sentences = upstream
    .filter(({ nodes }) => ratio(window.rate(nodes, "mirrored"), window.rate(nodes, "arrived")) >= MARGIN)
    .flatMap((balancer) => {
      const names = upstream.flatMap((one) =>
        getsCopies(balancer, one) && window.rate(one.reserved, "offered") > 0 ? one.name : [],
      );
      return names.length === 0
        ? []
        : `Its load ${tense("includes", "included")} the copies of requests that ${balancer.name} ${tense("sends", "sent")} to ${formatList(names, " and ")}.`;
    });
  return sentences.join(" ");
}

/** Names a service that repeats its updates after conflicts. */
function describeConflicts(target: Component, window: LoadWindow, tense: Tense): string {
  const repeatsOf = (one: Component): number => conflictRetries(one, window);
  const service = highest(Array.from(reachable([target], ({ callers }) => callers)), repeatsOf)!;
  const started = flowThrough(service, window).admitted;
  return repeatsOf(service) <= 4 * MARGIN * started
    ? ""
    : `Conflicts ${tense("make", "made")} ${service.name} repeat at least ${formatNumber(repeatsOf(service))} updates per second, for ${formatNumber(started)} new requests per second.`;
}

/** Names a caller whose responses arrive too late even in the control run in which the bottleneck keeps up. */
function describeLateWithoutRepeats({ limit, control }: Load): string | undefined {
  const callers = Array.from(reachable(limit.path.slice(-1), (one) => one.callers));
  return control?.outcome === "fails" ? describeLateResponses(callers, control.window) : undefined;
}

/** Returns whether a component is a load balancer that uses fewer than half of its running backends on average. */
function keepsEjected(
  { kind, nodes, callees }: Component,
  { window, active }: Pick<Evidence, "window" | "active">,
): boolean {
  if (kind !== "load-balancer" || nodes.some(({ status }) => status !== "up")) return false;
  const faulty = callees
    .flatMap((callee) => callee.nodes)
    .filter(
      ({ id, status, phase = "ready" }) =>
        phase === "ready" && (status !== "up" || active.some((one) => one.nodes.includes(id))),
    );
  return window.mean(nodes, "ejected") - faulty.length * nodes.length > window.mean(nodes, "healthy");
}

function highest(
  components: readonly Component[],
  valueOf: (one: Component) => number,
): Component | undefined {
  return components.toSorted((a, b) => valueOf(b) - valueOf(a))[0];
}

function backendsOf({ name, callees }: Component): string {
  return callees.length === 1 ? callees[0]!.name : `the destinations of ${name}`;
}

/** The bottlenecks that complete nothing, however low their load is. */
const STOPPED: readonly BottleneckKind[] = ["deadlock", "unavailable", "lost-calls"];

type MeasuredLoad = Load & {
  /** Why the control run did not finish. */
  readonly stopReason?: string;
};

/** Measures the load on a bottleneck and, if some of it is repeated, what the load is without the repeats. */
function measureLoad(
  found: Limit,
  evidence: Evidence,
  before: LoadWindow | undefined,
  controls: ControlRuns,
): MeasuredLoad {
  const { window } = evidence;
  const measured = measureDemand(found, evidence);
  const demand =
    measured && before && isWithheld(found, measured.offered, window, before) ? undefined : measured;
  const isStopped = STOPPED.includes(found.kind);
  const around = isStopped ? [] : repeatersAround(found, window);
  const upstream = reachable(found.path.at(-1)!.callers, ({ callers }) => callers);
  // The demand weighs each route by its share of the load, but does not cover the bottleneck's own calls.
  const ofCalls =
    demand === undefined
      ? around
      : [...demand.repeaters, ...around.filter(({ callers }) => !callers.some((one) => upstream.has(one)))];
  const ofUpdates = isStopped ? [] : conflictRepeaters(found, window);
  const repeaters =
    (ofUpdates[0]?.fraction ?? 0) > (ofCalls[0]?.fraction ?? 0)
      ? [...ofUpdates, ...ofCalls]
      : [...ofCalls, ...ofUpdates];
  const load = { limit: found, demand, repeaters, control: undefined };
  if (repeaters.length === 0 || isStopped) return load;
  const control = controls.without("repeats", found, evidence, demand?.capacity);
  if ("reason" in control) return { ...load, stopReason: control.reason };
  if (control.outcome === "fits" || control.outcome === "serves") {
    // Retries that start an overload need not be what sustains it.
    const late = controls.without("repeats", found, evidence, demand?.capacity, window.fromUs);
    if ("reason" in late) return { ...load, stopReason: late.reason };
    const isUndecided = late.outcome !== "fits" && late.outcome !== "serves";
    const isRefuted = late.outcome === "overloaded" || (isUndecided && hasOtherFeedback(found));
    return { ...load, control: isRefuted ? late : control };
  }
  if (control.outcome !== "overloaded" || control.nodes.length === found.nodes.length)
    return { ...load, control };
  // Retries only spread the overload of a slow or hot replica to the others.
  const utilization = found.kind === "cpu" ? found.utilization : ownUtilization(control.nodes, window);
  const limit = { ...found, nodes: control.nodes, utilization };
  return { limit, demand: measureDemand(limit, evidence), repeaters, control };
}

/** Returns `Diagnosis.admitted`. */
function admittedAt(
  queue: Component,
  load: Load | undefined,
  { window, active }: Evidence,
  before: LoadWindow | undefined,
): number {
  if (load === undefined) return admittedWhenBusy(queue, window);
  const { limit, demand } = load;
  const { contention } = limit.nodes[0]!.spec.options as { contention?: unknown };
  // The load at `queue` that would saturate the bottleneck in the healthy system, or 0 if that is unknown.
  const healthy =
    before !== undefined && active.length === 0 && (limit.kind === "work" || limit.kind === "cores")
      ? ratio(before.rate(queue.nodes, "offered"), ownUtilization(limit.nodes, before))
      : 0;
  // In an outage, retries further downstream can leave far less for the queue to admit.
  if (limit.path.length > 1) return Math.max(admittedWhenBusy(queue, window), healthy);
  if (demand === undefined || (limit.kind !== "cpu" && limit.nodes.length < queue.nodes.length))
    return admittedWhenBusy(queue, window);
  // Requests that share cores complete in waves, so the throughput can be on either side of the capacity.
  if (contention === undefined)
    return demand.capacity === undefined && healthy > 0 ? healthy : demand.throughput;
  // Contention lowers the throughput in an outage, but the service has handled the load before the fault.
  return Math.max(demand.throughput, healthy > 0 ? before!.rate(queue.nodes, "served") : 0);
}

type Tense = (present: string, past: string) => string;

function tenseOf(isOngoing: boolean): Tense {
  return (present, past) => (isOngoing ? present : past);
}

/** Returns the sentences that tell why the bottleneck is saturated while other capacity is not. */
function describeCircumstances({ kind, path, nodes }: Limit, evidence: Evidence, tense: Tense): string[] {
  const { window, active } = evidence;
  const { maxInFlight, rateLimit } = nodes[0]!.spec.options as {
    maxInFlight?: number | { minLimit: number; maxLimit: number };
    rateLimit?: { blockDurationUs: number; per: string };
  };
  if (kind === "lost-calls")
    return [
      "It completes no request. Its slots still wait for earlier calls that no dependency is working on, and no timeout frees them.",
    ];
  if (kind === "concurrency") {
    const { callees } = path.at(-1)!;
    const [blocked, behind] = [blockedSlots(nodes, window), inFlightBehind(callees, window)];
    if (callees.every((one) => one.kind === "service") && behind < blocked / 2)
      return [
        `On average, ${formatNumber(blocked)} of its slots ${tense("wait", "waited")}, but its dependencies ${tense("hold", "held")} ${behind < 1 ? "less than one request" : `only ${formatNumber(behind)} ${formatNumber(behind) === "1" ? "request" : "requests"}`}. Network latency, backoff or lost calls can explain the rest.${describeFaults(active)}`,
      ];
    const inFlight = (one: Component): number => window.mean(one.nodes, "in-flight");
    const [slowest] = callees.toSorted((a, b) => inFlight(b) - inFlight(a));
    const waits = `Its slots ${tense("wait", "waited")} for dependencies that ${tense("are", "were")} not saturated`;
    if (slowest === undefined || inFlight(slowest) === 0) return [`${waits}.`];
    const latencyUs = ratio(
      window.rate(slowest.nodes, "residence-time"),
      window.rate(slowest.nodes, "departed"),
    );
    const latency =
      latencyUs === 0
        ? ""
        : `, which ${tense("takes", "took")} ${formatNumber(latencyUs / 1e3)} ms per request`;
    return [`${waits}, mostly for ${slowest.name}${latency}.${describeFaults(active)}`];
  }
  if (
    kind === "connection-setup" &&
    blockingFaults(path.at(-1)!, evidence.faults).some(({ fromUs }) => fromUs < window.toUs)
  )
    return [
      `Requests ${tense("wait", "waited")} for new connections, which open one at a time. An attempt that gets no reply because of a fault blocks further ones until \`connectTimeout\`, and a successful one takes \`connectTime\`.`,
    ];
  if (kind === "connection-setup")
    return [
      `Requests ${tense("wait", "waited")} for new connections, which open one at a time: on average, ${formatNumber(window.mean(nodes, "server-connections"))} of ${formatNumber(window.mean(nodes, "max-connections"))} ${tense("are", "were")} open. Check \`connectTime\`, \`connectTimeout\` and the options that close connections: \`maxAge\`, \`idleTimeout\` and \`queryTimeout\`.`,
    ];
  if (kind === "hot-key") {
    const { offered, capacity } = findHotKey(nodes, window)!;
    return [
      `The messages of one key are delivered in order, at ${formatNumber(capacity)} per second, but ${formatNumber(offered)} per second arrived for this key. More partitions or consumers do not change that.`,
    ];
  }
  if (kind === "in-flight" && typeof maxInFlight === "object")
    return [
      `The adaptive limit ${tense("averages", "averaged")} ${formatNumber(window.mean(nodes, "limit") / nodes.length)}, and its range is ${maxInFlight.minLimit} to ${maxInFlight.maxLimit}.`,
    ];
  if (kind === "rate-limit") {
    const checks = window.rate(nodes, "checked");
    // With `per: tenant`, health checks do not share a limit with the clients.
    const isShared = rateLimit?.per === "all" && checks >= MARGIN * window.rate(nodes, "served", "failed");
    return [
      isShared &&
        checks > 0 &&
        `Probes and health checks ${tense("use", "used")} another ${formatNumber(checks)} req/s of the limit.`,
      (rateLimit?.blockDurationUs ?? 0) > 0 &&
        `Whenever the limit is exceeded, it rejects all requests for ${formatTime(rateLimit!.blockDurationUs)}.`,
    ].filter((sentence) => sentence !== false);
  }
  if (kind === "deliveries") {
    const [used, allowed] = [window.mean(nodes, "active"), window.mean(nodes, "concurrency")];
    const skew = `Only ${formatNumber(used)} of ${formatNumber(allowed)} possible deliveries ${tense("are", "were")} in flight on average, so a higher limit may not help.`;
    const consumers = describeBusiest(path.at(-1)!.callees, window, "consumer").trim();
    return [consumers, ...(used < allowed / 2 ? [skew] : [])];
  }
  if (kind !== "work" && kind !== "cores") return [];
  const { name, nodes: all } = path.at(-1)!;
  const down = all
    .filter((node) => !nodes.includes(node))
    .filter(({ id }) =>
      active.some((one) => (one.kind === "crash" || one.kind === "pause") && one.nodes.includes(id)),
    );
  const others = all.filter((node) => !nodes.includes(node) && !down.includes(node));
  const offered = window.rate(all, "offered");
  const share = ratio(window.rate(nodes, "offered"), offered);
  const expired = Math.min(1, ratio(window.rate(nodes, "expired"), window.rate(nodes, "offered")));
  const paused = pausedFraction(nodes, window, active);
  const upstream = idsOf(Array.from(reachable(path.at(-1)!.callers, ({ callers }) => callers)));
  const isRelevant = ({ kind: what, nodes: ids, fault }: Disturbance): boolean =>
    what === "reconfigure"
      ? ids.some((id) => upstream.has(id) || nodes.some((node) => node.id === id)) ||
        (fault?.do === "reconfigure" && "records" in fault.settings)
      : what !== "load";
  const faults = describeFaults(active.filter((one) => one.isAction === true || isRelevant(one))).trim();
  const isIntermittent = down.some(({ id }) => !isStoppedThroughout(id, window, active));
  const checks = healthCheckShare(nodes, window);
  const throttled = ratio(window.rate(nodes, "throttled"), window.rate(nodes, "offered"));
  const rejecting = describeLocalRejections(Array.from(reachable(path, ({ callers }) => callers)), window);
  const caller = path.at(-2);
  return [
    caller !== undefined &&
      isSlotLimited(caller, nodes, window) &&
      `The concurrency of ${caller.name} ${tense("is", "was")} a limit too, so more capacity at ${name} alone would gain little.`,
    throttled >= MARGIN &&
      `Its rate limit ${tense("rejects", "rejected")} ${formatPercent(throttled, 0)} of the requests.`,
    checks >= MARGIN && `Health checks ${tense("use", "used")} ${formatPercent(checks, 0)} of its slots.`,
    rejecting !== undefined && `In addition, ${rejecting} before it sends them.`,
    ...slowdownsOf(nodes, evidence).map((cause) => `${cause} ${tense("lowers", "lowered")} its throughput.`),
    paused >= MARGIN && `It ${tense("is", "was")} paused ${formatPercent(paused, 0)} of the time.`,
    expired >= 2 * MARGIN &&
      `${formatPercent(expired, 0)} of its requests ${tense("expire or are", "expired or were")} canceled.`,
    down.length > 0 &&
      all.length > 1 &&
      `${down.length} of the ${all.length} replicas of ${name} ${down.length === 1 ? tense("is", "was") : tense("are", "were")} down or paused${isIntermittent ? " for part of the time" : ""}.`,
    others.length > 0 &&
      share > nodes.length / all.length + 2 * MARGIN &&
      `${formatPercent(share, 0)} of the requests to ${name} ${tense("go", "went")} to ${nodes.length} of its ${all.length} replicas.`,
    others.length > 0 &&
      `The other replicas of ${name} ${tense("are", "were")} at ${formatPercent(utilizationOf(others, window), 0)} utilization.`,
    faults !== "" && faults,
  ].filter((sentence) => sentence !== false);
}

function rejectedRatio(nodes: Limit["nodes"], window: LoadWindow): number {
  return Math.min(1, ratio(window.rate(nodes, "rejected", "shed"), window.rate(nodes, "offered")));
}

/** Returns the fraction of a service's responses that are errors, without rejections. */
function errorRatio(nodes: Limit["nodes"], window: LoadWindow): number {
  return ratio(window.rate(nodes, "failed"), window.rate(nodes, "served", "failed"));
}

/** Reports the errors of a bottleneck, which no capacity would prevent, and where they come from. */
function describeErrors(limit: Limit, { window, isFinal }: Evidence, tense: Tense): string {
  const errors = window.has(limit.nodes, "served") ? errorRatio(limit.nodes, window) : 0;
  if (errors < 2 * MARGIN) return "";
  const dependencies = Array.from(reachable(limit.path.at(-1)!.callees, ({ callees }) => callees));
  const cause =
    (isFinal ? describeStopped(dependencies) : undefined) ?? describeInjected(dependencies, window);
  return `${formatPercent(errors, 0)} of its responses ${tense("are", "were")} errors${includingChecks(limit.nodes, window)}${cause === undefined ? "" : `, and ${cause}`}.`;
}

/** Names the services whose `errorRate` fails requests, starting with the one that fails the most. */
function describeInjected(
  components: readonly Component[],
  window: LoadWindow,
  tense = tenseOf(true),
): string | undefined {
  const rateOf = ({ nodes }: Component): number => window.rate(nodes, "injected-errors");
  const shareOfErrors = (one: Component): number =>
    Math.min(1, ratio(rateOf(one), window.rate(one.nodes, "served", "failed")));
  const all = components.filter((one) => shareOfErrors(one) >= MARGIN).sort((a, b) => rateOf(b) - rateOf(a));
  const [worst] = all;
  if (worst === undefined) return undefined;
  const checks = includingChecks(
    all.flatMap(({ nodes }) => nodes),
    window,
  );
  if (all.length > 1) {
    const shares = all.map(shareOfErrors).sort((a, b) => a - b);
    const range = new Set([shares[0]!, shares.at(-1)!].map((one) => formatPercent(one, 0)));
    return `the error rates of ${formatList(
      all.map(({ name }) => name),
      all.length === 2 ? " and " : ", ",
    )} ${tense("are", "were")} ${Array.from(range).join(" to ")}${checks}`;
  }
  const failing = worst.nodes.filter((node) => window.rate([node], "injected-errors") > 0);
  const versionsOf = (nodes: readonly Node[]) => new Set(nodes.map(({ spec }) => spec.slot?.version));
  const [version, ...otherVersions] = versionsOf(failing);
  const where =
    failing.length === 1 && worst.nodes.length > 1
      ? `, all at ${failing[0]!.name}`
      : otherVersions.length === 0 && versionsOf(worst.nodes).size > 1
        ? `, all at ${worst.name}.${version!}`
        : "";
  return `the error rate of ${worst.name} ${tense("is", "was")} ${formatPercent(shareOfErrors(worst), 0)}${checks}${where}`;
}

/** Returns the qualification of a fraction of some nodes' responses, or nothing if it needs none. */
function includingChecks(nodes: Limit["nodes"], window: LoadWindow): string {
  const checks = describeDeepChecks(nodes, window);
  return checks === undefined ? "" : `, including ${checks}`;
}

/** Names a system that fails requests because it does not support their operation. */
function describeUnsupported(components: readonly Component[], window: LoadWindow): string | undefined {
  const system = components.find(
    ({ nodes }) => ratio(window.rate(nodes, "unsupported"), window.rate(nodes, "offered")) >= MARGIN,
  );
  return system && `${system.name} gets operations that it does not support`;
}

/** Describes a queue whose bottleneck is unknown. */
function explainQueue(
  queue: Component,
  { window, active, isFinal }: Evidence,
  tense: Tense,
): Pick<Diagnosis, "headline" | "detail" | "loop"> {
  const consumers = queue.callees.flatMap(({ nodes }) => nodes);
  const redelivered = ratio(window.rate(queue.nodes, "redelivered"), window.rate(consumers, "offered"));
  const backlog = describeBacklog(queue, window, tense);
  const faults = describeFaults(active);
  const dependencies = Array.from(reachable(queue.callees, ({ callees }) => callees));
  const stopped = isFinal ? describeStopped(dependencies) : undefined;
  // During a fault of a dependency, redeliveries and rejections are symptoms.
  const during = describeDuring(withSupportFaults(blockingFaults(queue, active), [queue], active));
  if (stopped !== undefined || during !== undefined) {
    const cannotConnect = isFailingFast(queue.nodes, window);
    const isEmpty = cannotConnect || mean(window.backlog(queue.nodes)) < 1;
    const event = isEmpty ? tense("fail", "failed") : tense("back up", "backed up");
    const refusal = `${queue.name} ${tense("cannot", "could not")} connect, so it ${tense("rejects", "rejected")} new requests during each \`connectBackoff\`.`;
    return {
      headline: `Requests ${event} at ${labelOf(queue, queue.nodes)} ${stopped === undefined ? during! : `while ${stopped}`}`,
      detail: (cannotConnect ? refusal : backlog) + faults,
      loop: "unknown",
    };
  }
  if (
    window.mean(queue.nodes, "pool-blocked") - window.mean(queue.nodes, "pool-paused") >=
    queue.nodes.length / 2
  )
    return {
      headline: `Requests ${tense("fail", "failed")} while ${queue.name} ${tense("waits", "waited")} to reconnect`,
      detail: `After a failed attempt, it ${tense("opens", "opened")} no connection until \`connectBackoff\` ${tense("has", "had")} passed, even if the server ${tense("is", "was")} back.${faults}`,
      loop: "unknown",
    };
  if (redelivered >= 0.5)
    return {
      headline: `Redeliveries ${tense("delay", "delayed")} ${queue.name}`,
      detail: `${backlog} ${formatPercent(Math.min(1, redelivered), 0)} of its deliveries ${tense("are", "were")} redeliveries.`,
      loop: "redeliveries",
    };
  const rejected = rejectedRatio(queue.nodes, window);
  // Idle time is not spare capacity if it is too short for the rejected requests.
  const spare =
    utilizationOf(queue.nodes, window) < 1 - rejected
      ? `, although it ${tense("has", "had")} spare capacity on average`
      : "";
  if (rejected >= MARGIN)
    return {
      headline: `Requests ${tense("are", "were")} rejected at ${labelOf(queue, queue.nodes)}`,
      detail: `It ${tense("rejects", "rejected")} ${formatPercent(rejected, 0)} of its requests${spare}. ${backlog}`,
      loop: "unknown",
    };
  if (window.mean(queue.nodes, "unpublished") >= 1)
    return {
      headline: `The outbox of ${queue.name} ${tense("is", "was")} behind`,
      detail: backlog + faults,
      loop: "unknown",
    };
  const expired = ratio(window.rate(queue.nodes, "expired"), window.rate(queue.nodes, "offered"));
  if (expired >= MARGIN && mean(window.backlog(queue.nodes)) < 1)
    return {
      headline: `Requests ${tense("expire", "expired")} at ${labelOf(queue, queue.nodes)}`,
      detail: `${formatPercent(Math.min(1, expired), 0)} of its requests ${tense("expire or are", "expired or were")} canceled, although it ${tense("has", "had")} no lasting queue.${faults}`,
      loop: "unknown",
    };
  const [longest] = Object.entries(queue.nodes[0]!.program.metrics?.measures ?? {})
    .filter(([, { role }]) => role === "backlog")
    .sort(([a], [b]) => window.mean(queue.nodes, b) - window.mean(queue.nodes, a));
  if (
    longest?.[1].cause !== undefined &&
    2 * window.mean(queue.nodes, longest[0]) >= mean(window.backlog(queue.nodes))
  )
    return {
      headline: `At ${labelOf(queue, queue.nodes)}, ${longest[1].cause}`,
      detail: backlog + faults,
      loop: "unknown",
    };
  return {
    headline: `Requests ${tense("back", "backed")} up at ${labelOf(queue, queue.nodes)}; cause unknown`,
    detail: `${backlog} The measurements do not show which resource is responsible.${faults}`,
    loop: "unknown",
  };
}

function describeBacklog(queue: Component, window: LoadWindow, tense: Tense): string {
  return `The queue length at ${labelOf(queue, queue.nodes)} ${tense("averages", "averaged")} ${formatNumber(mean(window.backlog(queue.nodes)))}.`;
}

function toBottleneck({ limit, demand, repeaters, control }: Load, window: LoadWindow): Bottleneck {
  const { path, nodes, kind, resource } = limit;
  const isComparable = control?.nodes.length === nodes.length;
  const throughput = demand?.capacity === undefined ? window.rate(nodes, "served") : 0;
  const firstAttempts = repeaters.length === 0 ? demand?.offered : isComparable ? control.offered : undefined;
  return {
    system: path.at(-1)!.name,
    nodes: nodes.map(({ name }) => name),
    kind,
    ...(resource !== undefined && { resource }),
    ...(demand?.capacity !== undefined && { capacity: demand.capacity }),
    ...(throughput > 0 && { throughput }),
    ...(demand !== undefined && { offered: demand.offered }),
    ...(firstAttempts !== undefined && { firstAttempts }),
  };
}

/** Names a system, or its nodes if only some are meant or the system has no name. */
function labelOf({ name, nodes: all }: Component, nodes: Limit["nodes"]): string {
  if (nodes.length === 1 && (name === UNNAMED.replica || all.length > 1)) return nodes[0]!.name;
  const whole = name === UNNAMED.replica ? "the cluster" : name;
  const version = nodes[0]?.spec.slot?.version;
  const ofVersion = all.filter(({ spec }) => version !== undefined && spec.slot?.version === version);
  if (
    nodes.length < all.length &&
    ofVersion.length === nodes.length &&
    nodes.every(({ spec }) => spec.slot!.version === version)
  )
    return `${name}.${version!}`;
  return nodes.length === all.length ? whole : `part of ${whole} (${nodes.length} of ${all.length} replicas)`;
}

const LOOP_SUBJECTS: Partial<Record<FeedbackLoop, string>> = {
  "client-retries": "Retries",
  "service-retries": "Retries between services",
  hedging: "Hedged requests",
  redeliveries: "Redeliveries",
  "cache-misses": "Cache misses",
};

const RESOURCE_NAMES: Partial<Record<BottleneckKind, string>> = {
  cores: "CPU",
  cpu: "CPU",
  disk: "disk",
  network: "network link",
  concurrency: "concurrency limit",
  connections: "connection limit",
  "connection-setup": "connection setup",
  "rate-limit": "rate limit",
  pool: "connection pool",
  lock: "locking",
};

/** Names a saturated resource, such as "the rate limit of api". */
function nameOf({ kind, resource, path, nodes }: Limit): string {
  const system = labelOf(path.at(-1)!, nodes);
  const part =
    resource === undefined
      ? RESOURCE_NAMES[kind]
      : kind === "deliveries" || kind === "in-flight"
        ? `"${resource.split(".").at(-1)!}" limit`
        : `${kind.replace("-", " ")} "${resource}"`;
  return part === undefined ? system : `the ${part} of ${system.replace(/^part of /, "")}`;
}

function headlineOf({ limit, demand, repeaters, control }: Load, loop: FeedbackLoop, tense: Tense): string {
  const { kind } = limit;
  const system = labelOf(limit.path.at(-1)!, limit.nodes);
  const is = tense("is", "was");
  if (kind === "deadlock") return `A deadlock blocks ${system}`;
  if (kind === "lost-calls") return `Lost calls without a timeout block ${system}`;
  if (kind === "unavailable")
    return `Requests ${tense("wait", "waited")} for ${system}, which ${is} unavailable`;
  const name = nameOf(limit);
  const kinds = repeatKindsOf(repeaters);
  // The control run has no repeats at all, so it does not tell which of several sources is responsible.
  const hasSeveralSources = repeaters.some((one) => one.loop !== loop);
  const isMixed =
    loop !== "cache-misses" &&
    (kinds.length > 1 || hasSeveralSources || (loop === "service-retries" && kinds[0] === "hedges"));
  const subject =
    LOOP_SUBJECTS[loop] && (isMixed ? capitalize(formatList(kinds, " and ")) : LOOP_SUBJECTS[loop]);
  if (loop === "contention") return `Contention ${tense("keeps", "kept")} ${name} saturated`;
  if (subject !== undefined)
    return `${subject} ${tense("keep", "kept")} ${name} ${control?.outcome === "serves" ? "overloaded" : "saturated"}`;
  if (loop === "abandoned-work")
    return `The load ${tense("exceeds", "exceeded")} the capacity of ${system} even without ${formatList(kinds, " and ") || "retries"}`;
  if (loop === "none" && demand !== undefined) {
    const { offered, margin, capacity, throughput } = demand;
    if (control?.outcome === "fits" || offered * (1 + margin) < (capacity ?? throughput))
      return `${tense("A backlog keeps", "A backlog kept")} ${name} saturated`;
    if (offered * (1 - margin) > (capacity ?? Infinity))
      return `The load ${tense("exceeds", "exceeded")} the capacity of ${system}`;
  }
  return `The bottleneck ${is} ${name}`;
}

function describeDemand(
  limit: Limit,
  { arrivals, checks, offered, capacity, throughput, error }: Demand,
  tense: Tense,
): string {
  const supply =
    capacity === undefined
      ? `${tense("serves", "served")} ${formatNumber(throughput)} req/s${["work", "cores"].includes(limit.kind) ? ", which can differ from its capacity" : ""}`
      : `${tense("can", "could")} serve ${formatNumber(capacity)} req/s${error > 2 * MARGIN ? " on average in this time, but that varies widely" : ""}`;
  const name = labelOf(limit.path.at(-1)!, limit.nodes);
  const ofChecks =
    checks > 0 && checks >= MARGIN * arrivals
      ? `, of which health checks ${tense("cause", "caused")} ${formatNumber(checks)} req/s`
      : "";
  // In charts, the offered load is the arrival rate. The estimate that includes held-back requests is the demand.
  if (arrivals > (1 + 2 * MARGIN) * offered)
    return `New requests for ${name} ${tense("amount", "amounted")} to an estimated ${formatNumber(offered)} req/s, and an upstream backlog ${tense("adds", "added")} ${formatNumber(arrivals - offered)} req/s; it ${supply}.`;
  return offered > (1 + 2 * MARGIN) * arrivals
    ? `The demand for ${name} ${tense("is", "was")} an estimated ${formatNumber(offered)} req/s, of which ${formatNumber(arrivals)} ${tense("reach", "reached")} it; it ${supply}.`
    : `The offered load at ${name} ${tense("is", "was")} ${formatNumber(offered)} req/s${ofChecks}; it ${supply}.`;
}

function describeFeedback(
  { loop, through, missRatios, callRates, isMostlyLate }: Feedback,
  { limit, demand, repeaters, control, stopReason }: MeasuredLoad,
  tense: Tense,
): string {
  const [first, second] = (missRatios ?? []).map((fraction) => formatPercent(fraction, 0));
  const names = namesOf(repeaters).filter((name) => name !== UNNAMED.client);
  const kinds = formatList(repeatKindsOf(repeaters), " and ") || "retries";
  const behind = reachable(limit.path.slice(-1), ({ callees }) => callees);
  const isOwn = repeaters.every((repeater) => repeater.callers.every((one) => behind.has(one)));
  // The retries of closed-loop clients can take the place of new requests.
  const isSameLoad = (control?.offered ?? 0) > (1 - MARGIN) * (demand?.offered ?? Infinity);
  // Retries of its own calls can cost it little, so the control run has to show their effect.
  const isFaster =
    (control?.capacity ?? 0) > (1 + MARGIN) * (demand?.capacity ?? demand?.throughput ?? Infinity);
  const occupy = `${tense("keep", "kept")} it occupied`;
  const effect = isOwn
    ? control?.outcome === "fits" || control?.outcome === "serves"
      ? occupy
      : isFaster
        ? `${occupy}: if each call ended with its first attempt, even by a timeout, it would complete ${formatNumber(control!.capacity!)} req/s`
        : `${tense("add", "added")} to the load on its dependencies`
    : isSameLoad
      ? `${tense("are", "were")} part of its load`
      : `${tense("add", "added")} to its load`;
  const { offered = 0, succeeded = 0 } = control ?? {};
  // Only requests that miss the bottleneck, or that it answers with an error, would need another attempt there.
  const needsAttempts =
    limit.nodes.length < limit.path.at(-1)!.nodes.length ||
    (control !== undefined && errorRatio(limit.nodes, control.window) > (1 - succeeded) / 2);
  const needed =
    offered * succeeded === 0 || !needsAttempts
      ? ""
      : `; serving all of them would take about ${formatNumber(offered / succeeded)} req/s`;
  const { program, spec } = limit.nodes[0]!;
  const sizes = programs[program.name]?.sizedSystems?.(spec.options) ?? [];
  const sized = limit.path.find((one) => isAsync(one) && sizes.some(({ system }) => system === one.name));
  return [
    repeaters.length > 0 &&
      (names.length > 0 || control === undefined) &&
      `${capitalize(kinds)}${names.length === 0 ? "" : ` from ${formatList(names)}`} ${effect}.`,
    control !== undefined && describeControl(kinds, limit, control),
    stopReason !== undefined && `${capitalize(stopReason)}.`,
    isMostlyLate === true &&
      `Most responses ${tense("arrive", "arrived")} after their caller ${tense("has", "had")} stopped waiting.`,
    callRates !== undefined &&
      `The cached steps of ${through!.name} ${tense("miss", "missed")} more often, and its calls rose from ${callRates.map((rate) => formatNumber(rate)).join(" to ")} req/s.`,
    through !== undefined &&
      callRates === undefined &&
      (missRatios === undefined
        ? `Most fetches of ${through.name} ${tense("time", "timed")} out, so they ${tense("do", "did")} not refill it.`
        : `The miss ratio of ${through.name} rose from ${first!} to ${second!}.`),
    control?.outcome === "fails" &&
      `${capitalize(describeLateWithoutRepeats({ limit, demand, repeaters, control })?.concat(" even then") ?? `it may keep up there only because requests fail${needed}`)}.`,
    loop === "contention" && "It served about the same load before the fault.",
    sized !== undefined &&
      `Its work per request ${tense("grows", "grew")} with the length of the queue at ${sized.name} (\`itemsOf\`), so a backlog there can sustain itself.`,
    loop === "unknown" &&
      sized === undefined &&
      "The measurements do not show whether a feedback loop sustains this.",
  ]
    .filter((sentence) => sentence !== false)
    .join(" ");
}

/** Reports what a control run measured in the same time span. */
function describeControl(mechanism: string, { path }: Limit, control: Counterfactual): string {
  const { outcome, fromUs, nodes, offered, capacity, kept = [] } = control;
  const name = labelOf(path.at(-1)!, nodes);
  const state: Record<Counterfactual["outcome"], string> = {
    fits: capacity === undefined ? "keeps up" : "is draining its backlog",
    fails: "keeps up",
    idle: "receives no new requests",
    serves: "is still saturated",
    overloaded: "is still overloaded",
    saturated: "is still saturated",
    unclear: "may still be saturated",
  };
  const load = offered === undefined ? "" : ` at a load of ${formatNumber(offered)} req/s`;
  const since = fromUs === 0 ? "" : ` from ${formatInstant(fromUs)} on`;
  const except = kept.length === 0 ? "" : ` (except those of ${formatList(kept, " and ")})`;
  return `In a control run without ${mechanism}${except}${since}, ${name} ${state[outcome]}${load}${describeOutcomes(path.at(-1)!, control)}.`;
}

/** Says how the requests end in a control run. Clients behind a queue or stream do not see whether `bottleneck` fails. */
function describeOutcomes(bottleneck: Component, { window, nodes, succeeded }: Counterfactual): string {
  if (succeeded === undefined) return "";
  const waiting = reachable([bottleneck], ({ callers }) => callers.filter((one) => !isAsync(one)));
  const groups = Array.from(waiting).filter(({ kind }) => kind === "clients");
  if (groups.length === 0) {
    const errors = errorRatio(nodes, window);
    return errors < MARGIN ? "" : `, but ${formatPercent(errors, 0)} of its responses are errors`;
  }
  const share = successRatio(groups, window);
  if (share === undefined) return "";
  // Requests in flight at either end of a short time span make the ratio differ from 1 without any failure.
  return share >= 1 - 2 * MARGIN && failureRatio(groups, window) === 0
    ? ", and no request fails"
    : `, and ${formatPercent(share, 0)} of the requests succeed`;
}

function namesOf(repeaters: readonly Repeater[]): string[] {
  return Array.from(new Set(repeaters.flatMap(({ callers }) => callers.map(({ name }) => name))));
}

function repeatKindsOf(repeaters: readonly Repeater[]): string[] {
  return Array.from(new Set(repeaters.flatMap(({ kinds }) => kinds)));
}

function joinClauses(clauses: readonly (string | undefined)[]): string | undefined {
  return clauses.filter((one) => one !== undefined).join(", and ") || undefined;
}

function uncapitalize(sentence: string): string {
  return sentence.charAt(0).toLowerCase() + sentence.slice(1);
}

function formatSpan({ fromUs, toUs }: Span): string {
  return `from ${formatInstant(fromUs)} to ${formatInstant(toUs)}`;
}

/** Returns whether only load balancers call a system, and they have sent their requests elsewhere. */
function isBypassed({ callers, reserved }: Component, window: LoadWindow): boolean {
  return (
    callers.length > 0 &&
    callers.every(({ kind, nodes }) => kind === "load-balancer" && window.rate(nodes, "no-backend") === 0) &&
    window.rate(reserved, "offered") === 0
  );
}

/** Returns the headline of a diagnosis with the time span that its figures describe. */
export function headlineWithSpan({ headline, fromUs, toUs, path }: Diagnosis): string {
  const span = path.length === 0 ? "" : ` (measured from ${formatInstant(fromUs)} to ${formatInstant(toUs)})`;
  // A later clause can describe the end of the run.
  return headline.replace(/;|$/, `${span}$&`);
}
