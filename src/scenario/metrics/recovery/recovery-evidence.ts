/**
 * Collects the input to the recovery analysis from a finished run: its faults, requests, backlogs and pending timers.
 */
import {
  addToGroup,
  countLeading,
  formatDuration,
  formatList,
  formatInstant,
  formatTime,
  formatWordList,
  isLeadingRole,
  valuesOf,
  groupDigits,
} from "../../../base/index.ts";
import { RPC_TIMERS, hasTimeout, type CallPolicy } from "../../../rpc/index.ts";
import {
  connectionIdOf,
  countClients,
  describeFault,
  isUnitFactor,
  EventKind,
  measureNode,
  readWorkClock,
  stepAt,
  willBeDropped,
  type Cluster,
  type Cooldown,
  type Countdown,
  type Node,
  type Note,
  type PlannedFault,
  type Sample,
} from "../../../runtime/index.ts";
import { positionGaps } from "./position-gaps.ts";
import {
  countInFlight,
  findDrainingBurst,
  findEarlierOutage,
  findFillingCache,
  findGrowingBacklog,
  findGrowingInFlight,
  findLargeBacklog,
  formatOwner,
  formatSpan,
  KEEP_SENDING,
  lastCompletionUs,
  MIN_REPORTED_BACKLOG,
  MIN_REPORTED_WAIT_US,
  normalSince,
  OWN_OBJECTIVE,
  sumBins,
  isAliased,
  truncateSeries,
  type ClientGroupEvidence,
  type EarlierOutage,
  type FaultInterval,
  type LastingEffects,
  type RecoveryEvidence,
  type SystemEvidence,
} from "../../../metrics/index.ts";
import type { ClientOptions, ClientState } from "../../../workloads/index.ts";
import { copiesOf, copiesWith } from "../../evaluate/copies.ts";
import { bypassedReplicas } from "./bypassed-replicas.ts";
import { poolGroups } from "./client-pools.ts";
import {
  beforeUndo,
  canUndo,
  disturbancesOf,
  HARMLESS_FAULTS,
  mayRestart,
  MIN_BASELINE_US,
  rampsOf,
  scheduledFaults,
  surgesOf,
  withoutRateChanges,
  type Disturbance,
} from "./disturbances.ts";
import { loadOf } from "./load-plan.ts";
import type { RunView } from "../metric.ts";
import { findRivalLeader, hasLeader, leaderAt, rolesAt } from "../stores/role-history.ts";
import { reachableStores } from "../../topology/reachability.ts";
import {
  findOutages,
  isIn,
  neededNodesIn,
  nodesIn,
  UNGROUPED_CLIENTS,
  withoutRoutedAround,
} from "./outages.ts";
import {
  describeOomKills,
  desiredSizesOf,
  findOscillation,
  findRecurringRestarts,
  findRestartLoop,
  phaseSpansOf,
  gapsInReadiness,
  stopTimes,
  outOfServiceUntilKilled,
} from "./replica-history.ts";
import { requestLog } from "../request-log.ts";

/**
 * The maximum number of periods between consecutive faults (stages) that are analyzed. Each requires a pass over the
 * run, so the recovery time is not computed for a run that has more.
 */
const MAX_STAGES = 100;

/**
 * Collects the input to the recovery analysis for the client groups and systems in `names`, which form a connected
 * component of the call graph.
 *
 * Returns undefined if there is nothing to analyze: either the run has no faults, or none of its clients generates load
 * (has a rate or a think time).
 *
 * @param fromUs - The time from which recovery is measured. Default: the end of the last fault.
 * @param toUs - The end of the analyzed time.
 * @param ignored - The faults, reconfigurations and load changes to treat as if they had not occurred. Each is
 *   identified by its JSON form (`Disturbance.key`).
 * @param isStalled - Whether a lookahead has shown no progress, so that the changes that keep failing count as blocked.
 */
export function recoveryEvidence(
  cluster: Cluster,
  names: ReadonlySet<string>,
  fromUs: number | undefined,
  toUs: number,
  ignored?: ReadonlySet<Disturbance["key"]>,
  isStalled = false,
): RecoveryEvidence | undefined {
  const evidenceBefore = (us: number) =>
    collectEvidence(cluster, names, undefined, us - 1, ignored)?.evidence;
  const collected = collectEvidence(cluster, names, fromUs, toUs, ignored, isStalled);
  if (collected === undefined) return undefined;
  const { evidence, disturbances, relief } = collected;
  const staged = [...relief, ...disturbances];
  const firstUs = earliest(staged);
  const earlier = baselineBeforeOutage(cluster, evidence, Math.min(firstUs, evidence.faultStartUs));
  const baseline = laterBaseline(cluster, evidence, disturbances, evidenceBefore) ?? earlier?.baseline;
  const whole = { ...evidence, ...baseline, earlierOutage: earlier?.outage };
  const stageEndsUs = Array.from(new Set(staged.flatMap((one) => [one.fromUs, one.activeSpan?.toUs ?? 0])))
    .filter((us) => fromUs === undefined && us > firstUs && us <= toUs)
    .sort((a, b) => a - b);
  if (stageEndsUs.length >= MAX_STAGES) return { ...whole, earlierStages: undefined };
  const earlierStages = stageEndsUs
    .flatMap((us) => evidenceBefore(us) ?? [])
    .map((one) =>
      baseline !== undefined && one.endUs >= baseline.faultStartUs ? { ...one, ...baseline } : one,
    );
  return { ...whole, earlierStages };
}

/**
 * Looks for a better baseline, the healthy period that defines normal behavior. By default, the baseline is the time
 * before the first fault, which can be short.
 *
 * The candidate is the longest gap between faults, reconfigurations or load changes. Returns the healthy part of that
 * gap, or undefined if that part is no longer than the default baseline.
 */
function laterBaseline(
  cluster: Cluster,
  { baselineStartUs, faultStartUs, faultEndUs, names }: RecoveryEvidence,
  disturbances: readonly Disturbance[],
  evidenceBefore: (us: number) => RecoveryEvidence | undefined,
): Pick<RecoveryEvidence, "baselineStartUs" | "faultStartUs"> | undefined {
  const minUs = Math.max(MIN_BASELINE_US, faultStartUs - baselineStartUs);
  let [longestUs, endUs, quietUs] = [minUs, 0, faultStartUs];
  for (const { fromUs, toUs, isLasting } of disturbances.toSorted((a, b) => a.fromUs - b.fromUs)) {
    if (fromUs <= faultEndUs && fromUs - quietUs > longestUs) [longestUs, endUs] = [fromUs - quietUs, fromUs];
    // The baseline must come before any permanent fault. A later baseline would treat that fault's degradation as
    // normal, so a series of small degradations would go unnoticed.
    if (isLasting) break;
    quietUs = Math.max(quietUs, toUs);
  }
  const before = endUs === 0 ? undefined : evidenceBefore(endUs);
  const normalUs = before && normalSince(before);
  if (normalUs === undefined) return undefined;
  // Requests that a fault delayed can complete after the system is back to normal. Start the baseline after they
  // complete, so that their high latencies do not count as normal.
  const startUs = Math.max(normalUs, lastCompletionUs(before!.groups, normalUs));
  if (endUs - startUs <= minUs) return undefined;
  return {
    baselineStartUs: Math.max(startUs, settledLoadUs(cluster, names, endUs)),
    faultStartUs: endUs,
  };
}

/**
 * Finds an outage that lasts until the first fault (`faultUs`), or that follows a scripted operation. Ends the baseline
 * at that operation or at the start of the outage, unless that leaves too little time.
 */
function baselineBeforeOutage(
  cluster: Cluster,
  { groups, baselineStartUs, faultEndUs, endUs, names }: RecoveryEvidence,
  faultUs: number,
):
  | { outage: EarlierOutage; baseline?: Pick<RecoveryEvidence, "baselineStartUs" | "faultStartUs"> }
  | undefined {
  const outage = findEarlierOutage(groups, faultUs, Math.max(faultUs, (faultEndUs + endUs) / 2));
  if (outage === undefined) return undefined;
  const minUs = baselineStartUs + MIN_BASELINE_US;
  const triggerUs = [
    ...nodesIn(cluster.nodes, names).flatMap(({ program }) => program.recovery?.scriptStartUs ?? []),
    ...cluster.spec.faults.flatMap(({ atUs, fault }) => (fault.do === "operation" ? atUs : [])),
  ].reduce((first, us) => (us >= minUs && us < outage.toUs ? Math.min(first, us) : first), Infinity);
  // An outage that ends on its own can be normal for the system, as a cold start or a periodic pause is.
  if (!outage.isOngoing && triggerUs === Infinity) return undefined;
  const faultStartUs = Math.min(triggerUs, outage.fromUs);
  return { outage, ...(faultStartUs >= minUs && { baseline: { baselineStartUs, faultStartUs } }) };
}

/**
 * Returns the last time before the fault at which a client in `names` started or stopped sending, or 0 if there is
 * none. The load counts as stable from then on. Starts and stops in the final 2s (`MIN_BASELINE_US`) before the fault
 * are ignored.
 */
function settledLoadUs({ nodes }: Cluster, names: ReadonlySet<string>, faultStartUs: number): number {
  return nodesIn(nodes, names)
    .flatMap((node) => loadOf(node) ?? [])
    .flatMap((load) => [load.fromUs, load.untilUs ?? 0])
    .reduce((last, us) => (us + MIN_BASELINE_US <= faultStartUs ? Math.max(last, us) : last), 0);
}

/**
 * Collects the input to the recovery analysis. The result contains:
 *
 * - `evidence`: the requests, backlogs and fault times. The time before the first fault defines normal behavior.
 * - `disturbances`: the faults, reconfigurations and load changes that the system must recover from.
 * - `relief`: the load changes and node starts that happen well before the first fault. They usually just set up the
 *   normal state, and the list is empty. They are listed if any of them lowers a request rate. That can end an
 *   overload, so recovery is then measured from these changes too.
 */
function collectEvidence(
  cluster: Cluster,
  names: ReadonlySet<string>,
  fromUs: number | undefined,
  toUs: number,
  ignored: ReadonlySet<Disturbance["key"]> | undefined,
  isStalled = false,
): { evidence: RecoveryEvidence; disturbances: Disturbance[]; relief: Disturbance[] } | undefined {
  if (cluster.nodes.every((node) => loadOf(node) === undefined)) return undefined;
  const unpooled = clientGroups(cluster, toUs, names);
  const groups = poolGroups(cluster, unpooled);
  const started = disturbancesOf(cluster, toUs);
  const isIgnored = ({ key }: Disturbance): boolean => ignored?.has(key) === true;
  const noted = started.filter((one) => !isIgnored(one));
  const faults = noted.filter(({ id }) => id !== undefined);
  // The analysis compares the time before the first fault with the time after the last. Faults that had no effect must
  // not move those boundaries.
  const effective = noted.filter((one) => one.hadEffect);
  const applies = (one: Disturbance): boolean => appliesTo(one, cluster, names);
  const hasUnusedFault = noted.some(
    (one) => !one.hadEffect && (one.isLasting || one.toUs > toUs) && applies(one),
  );
  // The run does not test recovery in two cases:
  // - No fault had any effect.
  // - No fault has affected the systems being analyzed (`names`) yet, but a fault on those systems is still active and
  //   may affect them later.
  const isUntested = effective.length === 0 || (hasUnusedFault && !effective.some(applies));
  const all = isUntested ? noted.filter((one) => effective.length === 0 || applies(one)) : effective;
  const disturbances = withoutWarmUps(all.filter(applies));
  const everywhere = new Set([...withoutWarmUps(all), ...disturbances]);
  if (everywhere.size === 0 && fromUs === undefined) return undefined;
  const timed = disturbances.length > 0 || fromUs !== undefined ? disturbances : Array.from(everywhere);
  const faultEndUs = fromUs ?? latest(timed);
  const faultStartUs = Math.min(earliest(timed), faultEndUs);
  const effects = lastingEffects(disturbances);
  const counted = new Set(disturbances);
  const warmUps = all.filter((one) => applies(one) && !counted.has(one));
  const lowersRate = warmUps.some(({ addedRates = [] }) => addedRates.some(({ perUs }) => perUs < 0));
  const relief = lowersRate && fromUs === undefined ? warmUps : [];
  const isBystander = everywhere.size > 0 && disturbances.length === 0;
  // The baseline, which defines normal behavior, must start after the initial load changes and node starts (warm-ups).
  // This includes warm-ups that the caller excluded from the analysis (`ignored`), so collect those here.
  const own = started.filter((one) => one.hadEffect && applies(one));
  const afterWarmUp = new Set(withoutWarmUps(own));
  const harmlessWarmUps = own.filter(
    (one) => isIgnored(one) && !afterWarmUp.has(one) && one.toUs < faultStartUs,
  );
  const samples = valuesOf(cluster.samples.taken).filter(({ timeUs }) => timeUs <= toUs);
  const elsewhere = new Set(faults.filter((one) => !applies(one)).flatMap(idsOf));
  for (const id of faults.filter(applies).flatMap(idsOf)) elsewhere.delete(id);
  const next =
    toUs === cluster.spec.untilUs ? scheduledFaults(cluster).find(({ id }) => !elsewhere.has(id)) : undefined;
  const actions = valuesOf(cluster.notes).filter(
    ({ fault, timeUs }) => fault?.issuer !== undefined && fault.missed === undefined && timeUs <= toUs,
  );
  // An action before the latest fault does not respond to it. The actions of other programs, such as the steps of a
  // warm-up, are a part of their protocols.
  const action = actions.findLast(
    ({ fault, timeUs }) =>
      cluster.nodes[fault!.issuer!]!.program.display.kind === "controller" &&
      appliesTo(fault!, cluster, names) &&
      disturbances.every((one) => one.fromUs <= timeUs),
  );
  const isThrottled = actions.some(
    ({ fault, timeUs }) => fault!.fault.do === "load" && timeUs + (fault!.fault.forUs ?? Infinity) > toUs,
  );
  const inUse = withoutRoutedAround(cluster.nodes, names);
  const change = toUs >= cluster.nowUs ? pendingChange(cluster, inUse, isStalled) : undefined;
  const delayed =
    latentCooldown(cluster, names, toUs - faultEndUs) ??
    // After a `slow-link` fault has ended, look for messages that it delayed and that have not arrived yet. They will
    // add to the load, so the fault's full effect may still be ahead.
    (toUs === cluster.spec.untilUs &&
    disturbances.some(({ kind, isLasting }) => kind === "slow-link" && !isLasting)
      ? delayedMessage(cluster, faultEndUs, names)
      : undefined) ??
    (effects.isLasting ? unexpiredData(cluster, names, faultEndUs, disturbances) : undefined) ??
    (effects.isLasting || disturbances.some(({ kind }) => kind === "load")
      ? deferredFlush(cluster, names, faultEndUs)
      : undefined);
  const unstable = unstableFleet(cluster, inUse, Math.max(faultEndUs, latest(timed)), toUs);
  const evidence: RecoveryEvidence = {
    names,
    // If the user set a start time for the measurement (`fromUs`), measure the recovery of the systems in `names` even
    // if no fault affected them.
    isDisturbed: fromUs !== undefined || !isBystander,
    isBystander,
    baselineStartUs: Math.max(
      settledLoadUs(cluster, names, faultStartUs),
      latest([...warmUps, ...harmlessWarmUps]),
    ),
    faultStartUs,
    faultEndUs,
    earlierStages: [],
    intervals: fromUs === undefined ? [...relief, ...timed].map((one) => toInterval(one, cluster)) : [],
    // A controller can repair the nodes of one fault at different times.
    faults: new Set([...everywhere, ...relief].map((one) => (one.isRepaired ? one.id : one))).size,
    startsUs: faults.filter((one) => counted.has(one)).map((one) => one.fromUs),
    periods: disturbances.map((one) => ({ fromUs: one.fromUs, toUs: one.toUs })),
    fixesUs: own.flatMap((one) => (one.kind === "load" ? [] : one.toUs)),
    isWithoutEffect: noted.length > 0 && isUntested && (fromUs === undefined || effective.length === 0),
    hasUnusedFault,
    repeatingFault: toUs < cluster.spec.untilUs ? undefined : repeatingFault(cluster, faults.filter(applies)),
    endUs: toUs,
    hasLoadLeft: nodesIn(cluster.nodes, names).some(
      (node) => isSending(node, toUs) && !hasRateEnded(node, toUs, cluster),
    ),
    ...effects,
    ...(effects.hasLastingFault &&
      disturbances.every(
        (one) => !one.isLasting || one.kind === "load" || isOverridden(one, cluster, toUs),
      ) && { isOverridden: true }),
    ...(action && {
      ruleAction: `${describeIssuer(cluster.nodes[action.fault!.issuer!]!)} was "${describeFault(action.fault!.fault)}" at ${formatInstant(action.timeUs)}`,
    }),
    groups,
    sampleTimesUs: samples.map(({ timeUs }) => timeUs),
    systems: collectSystemEvidence(
      cluster,
      samples,
      next === undefined ? abandonedReplicas(cluster) : undefined,
      names,
    ),
    readinessGaps: gapsInReadiness(cluster, names),
    replicaStopsUs: stopTimes(cluster, names),
    hasOomKills: Array.from(describeOomKills(cluster, faultEndUs).keys()).some((name) => names.has(name)),
    pendingEvents: samples.map(({ pendingEvents }) => pendingEvents),
    cycleUs: nodesIn(cluster.nodes, names)
      .flatMap((node) => cooldownsAt(node, cluster.spec.untilUs))
      .reduce((maxUs, { isPeriodic, durationUs }) => (isPeriodic ? Math.max(maxUs, durationUs) : maxUs), 0),
    delayUs: totalDelayUs(
      latentCooldowns(cluster, names).filter(({ node }) => node.program.forwarding?.isAsync),
    ),
    pendingAction:
      next === undefined
        ? (pendingReaction(cluster, faultEndUs, names, isStalled) ??
          endingLoad(cluster, names, unpooled, faultEndUs))
        : describeScheduled(next),
    ...(next === undefined && change?.isBlocked === false && { pendingAdvice: change.advice }),
    mask: isThrottled
      ? {
          description:
            "a rule has changed the load, so the run does not show how the system handles the original load",
        }
      : (unstable ??
        change ??
        (delayed !== undefined
          ? { description: delayed }
          : effects.hasLastingFault
            ? maskOf(cluster, names, groups, faultEndUs, toUs)
            : undefined)),
    outages: (next ?? change) === undefined ? findOutages(cluster.nodes, names, groups) : new Map(),
  };
  return { evidence, disturbances, relief };
}

/** Returns whether a disturbance is a `scale` fault, and its service has another desired size at `toUs`. */
function isOverridden({ fault }: Disturbance, cluster: Cluster, toUs: number): boolean {
  if (fault?.do !== "scale") return false;
  const last = desiredSizesOf(cluster, fault.system, toUs).at(-1);
  return last !== undefined && last.value !== fault.replicas;
}

const PROBE_ADVICE = "Compare its startupTime and its load with its probes and its memory limit";

/** Describes a replica set that does not settle, although its clients may not notice that yet. */
function unstableFleet(
  cluster: Cluster,
  names: ReadonlySet<string>,
  fromUs: number,
  toUs: number,
): RecoveryEvidence["mask"] {
  const oscillation = findOscillation(cluster, names, { fromUs, toUs });
  const description = oscillation ?? findRestartLoop(cluster, names, toUs);
  const text =
    oscillation === undefined
      ? PROBE_ADVICE
      : "Limit the scale-down, or state the acceptable backlog or latency in a claim";
  if (description !== undefined) return { description, advice: { text, needsLongerRun: false } };
  const restarts = findRecurringRestarts(cluster, names, { fromUs, toUs });
  return restarts === undefined
    ? undefined
    : {
        description: restarts,
        advice: { text: `${PROBE_ADVICE}, or increase run.until`, needsLongerRun: true },
      };
}

function idsOf({ id, entries }: Disturbance): Disturbance["id"][] {
  return entries?.map(({ note }) => note.value) ?? [id];
}

/**
 * Describes a repeating fault (one with the `every` option) that would continue in a longer run. If there are several,
 * prefers a fault that leaves permanent damage, such as a repeating crash without a restart.
 */
export function repeatingFault(
  { spec, notes }: Cluster,
  disturbances: readonly Disturbance[],
): RecoveryEvidence["repeatingFault"] {
  const all = [...spec.faults, ...(spec.drawnFaults ?? [])];
  const find = (among: readonly Disturbance[]): PlannedFault | undefined => {
    const entries = new Set(among.flatMap(idsOf));
    const starts = new Set(
      valuesOf(notes).flatMap(({ fault, value, timeUs }) =>
        fault !== undefined && entries.has(value) ? `${timeUs} ${JSON.stringify(fault.fault)}` : [],
      ),
    );
    return all.find(
      (one) => one.series !== undefined && starts.has(`${one.atUs} ${JSON.stringify(one.fault)}`),
    );
  };
  if (all.every(({ series }) => series === undefined)) return undefined;
  const lasting = find(disturbances.filter(({ isLasting }) => isLasting));
  const planned = lasting ?? find(disturbances);
  return (
    planned && {
      description: describeSeries(planned),
      isEndless: planned.series!.isEndless,
      isCumulative: lasting !== undefined,
    }
  );
}

/**
 * Describes a repeating `faults` entry that, in a longer run, could undo a fault that looks permanent in this run. An
 * example is a periodic `restart` whose next occurrence would end a crash.
 */
export function repeatingUndo(cluster: Cluster, evidence: RecoveryEvidence): string | undefined {
  const lasting = lastingIn(cluster, evidence);
  const undo = cluster.spec.faults.find(
    ({ fault, series }) =>
      series !== undefined &&
      lasting.some(
        (one) => canUndo(fault, one, cluster) && JSON.stringify(fault) !== JSON.stringify(one.fault),
      ),
  );
  return undo && describeSeries(undo);
}

function describeSeries({ fault, series }: PlannedFault): string {
  const { everyUs } = series!;
  if (everyUs === undefined) return "`failures` keeps crashing nodes";
  return `"${describeFault(fault)}" keeps repeating every ${formatTime(everyUs)}`;
}

function lastingIn(cluster: Cluster, { names, endUs }: RecoveryEvidence): Disturbance[] {
  return disturbancesOf(cluster, endUs).filter(
    (one) => one.isLasting && one.hadEffect && appliesTo(one, cluster, names),
  );
}

function appliesTo(
  { nodes }: Pick<Disturbance, "nodes">,
  cluster: Cluster,
  names: ReadonlySet<string>,
): boolean {
  return nodes.length === 0 || nodes.some((id) => isIn(cluster.nodes[id]!, names));
}

/**
 * Returns the time at which the last fault ends, using a copy of the run that was simulated further (`continuation`).
 * Only faults that started in the original run count. The copy can give a later time than the original, because a fault
 * that looked permanent may be undone there.
 */
export function faultEndIn(continuation: Cluster, { names, startsUs }: RecoveryEvidence): number {
  const starts = new Set(startsUs);
  return latest(
    disturbancesOf(continuation, continuation.spec.untilUs).filter(
      (one) => one.hadEffect && starts.has(one.fromUs) && appliesTo(one, continuation, names),
    ),
  );
}

/**
 * Looks for a scheduled `faults` entry that could end a seemingly permanent fault, such as an upcoming `restart` of a
 * crashed node. Returns a description of that entry, or undefined if there is none.
 *
 * @param continuation - A copy of the run that was simulated past the original end.
 */
export function scheduledUndo(continuation: Cluster, evidence: RecoveryEvidence): string | undefined {
  const lasting = lastingIn(continuation, evidence);
  const undo = scheduledFaults(continuation).find(
    ({ fault }) => fault !== undefined && lasting.some((one) => canUndo(fault, one, continuation)),
  );
  return undo && describeScheduled(undo);
}

function describeScheduled({ text, timeUs }: { text: string; timeUs: number }): string {
  return `"${text}" is scheduled for ${formatDuration(timeUs)}`;
}

/**
 * Converts a fault, reconfiguration or load change to a `FaultInterval`. The description shown to the user (`endEvent`)
 * uses the `label` of the fault that ends or begins it. Without one, it omits parameters such as the duration, so that
 * equivalent scenarios give the same text.
 */
function toInterval(one: Disturbance, cluster: Cluster): FaultInterval {
  const { fromUs, toUs, key, kind, fault, nodes, commandTargets = [], isLasting, activeSpan } = one;
  const named =
    one.isRepaired && (kind === "pause" || kind === "crash")
      ? (one.entries?.[0]!.note.fault!.nodes ?? nodes)
      : nodes;
  const request = fault?.do === "admin" ? ["to", fault.request] : [];
  const subjects =
    commandTargets.length > 0 ? [`(${formatList(namesOf(commandTargets, cluster), " ")})`] : [];
  const names =
    formatLinkEnds(one, cluster)?.join(" ") ??
    formatList(replicaSelectorsOf({ ...one, nodes: named }, cluster) ?? namesOf(named, cluster), " ");
  // In the text for the user, say "load change" instead of naming a `load` fault. The change may also come from a
  // `rate` curve or from a client group that starts late.
  const label = labelAt(fromUs, cluster, (note) => JSON.stringify(note.fault) === JSON.stringify(fault));
  const undoLabel =
    isLasting || toUs === fromUs || one.isEndHidden
      ? undefined
      : labelAt(
          toUs,
          cluster,
          (note) =>
            canUndo(note.fault, one, cluster) &&
            ("system" in note.fault
              ? fault !== undefined && "system" in fault && note.fault.system === fault.system
              : note.nodes.length === 0 || note.nodes.some((id) => nodes.includes(id))),
        );
  const event =
    label ??
    (kind === "load"
      ? `the load change of ${names}`
      : fault?.do === "scale" || fault?.do === "deploy" || fault?.do === "reshard"
        ? `"${describeFault(fault)}"`
        : `"${[fault?.do ?? kind, ...(names === "" ? [] : [names]), ...request, ...subjects].join(" ")}"`);
  const isRepaired = one.isRepaired === true && !isLasting;
  const endEvent =
    kind === "restart"
      ? (label ?? `${names} started`)
      : isLasting || toUs === fromUs
        ? event
        : (undoLabel ??
          `the ${isRepaired ? "automatic repair" : "end"} of ${one.isEndHidden ? "the effect of " : ""}${event}`);
  const withoutUndo = activeSpan && !isLasting && { withoutUndo: toInterval(beforeUndo(one), cluster) };
  return {
    fromUs,
    toUs,
    key,
    endEvent,
    isReconfiguration: isReconfiguration(one),
    isRepaired,
    isLoad: kind === "load",
    isClientPause: kind === "pause" && nodes.every((id) => !cluster.nodes[id]!.isReplica),
    ...withoutUndo,
  };
}

/** Returns the quoted `label` of a scheduled fault that took effect at a given time and matches a predicate. */
function labelAt(
  us: number,
  { spec, notes }: Cluster,
  matches: (note: NonNullable<Note["fault"]>) => boolean,
): string | undefined {
  const planned = spec.faults.find(
    ({ atUs, fault, label }) =>
      atUs === us &&
      label !== undefined &&
      valuesOf(notes).some(
        ({ fault: note, timeUs }) =>
          timeUs === us &&
          note !== undefined &&
          note.missed === undefined &&
          JSON.stringify(note.fault) === JSON.stringify(fault) &&
          matches(note),
      ),
  );
  return planned && `"${planned.label!}"`;
}

/** Returns the zones, versions or reconfigured services that a fault selects. Their nodes would include replicas that start later. */
function replicaSelectorsOf(
  { fault, nodes, plan, isLasting }: Disturbance,
  cluster: Cluster,
): readonly string[] | undefined {
  if (fault === undefined || !("nodes" in fault) || nodes.length === 0) return undefined;
  if (nodes.some((id) => cluster.nodes[id]!.spec.slot === undefined)) return undefined;
  // A reconfiguration that ends on some nodes can remain on the others.
  if (fault.do === "reconfigure") return isLasting || plan === undefined ? fault.nodes : undefined;
  return nodes.length > 1 && fault.nodes.every((name) => name.includes(".")) ? fault.nodes : undefined;
}

/** Formats the direction of a link fault or the sides of a partition. Returns undefined for other faults. */
function formatLinkEnds({ fault, entries, nodes }: Disturbance, cluster: Cluster): string[] | undefined {
  if (fault === undefined || entries === undefined) return undefined;
  const { senders, receivers, groups } = entries[0]!.note.fault!;
  const side = (ids: readonly number[]): string => {
    // List only the nodes that this disturbance covers. They can be a subset of the fault's nodes, because a
    // `slow-link` fault can end earlier on some links than on others.
    const affected = new Set(nodes);
    return namesOf(
      ids.filter((id) => affected.has(id)),
      cluster,
    ).join(" ");
  };
  if (fault.do === "partition") return [groups?.map(side).join(" | ") ?? "majority-ring"];
  if (!("from" in fault)) return undefined;
  const end = (selector: readonly string[], ids: readonly number[] | undefined): string =>
    ids === undefined || (selector.join() === "all" && ids.every((id) => nodes.includes(id)))
      ? selector.join(" ")
      : side(ids);
  return [end(fault.from, senders), "to", end(fault.to, receivers)];
}

/** Returns the names of the nodes, using the group name if they make up a whole group of several nodes. Omits reserved nodes that never had a replica or a shard. */
function namesOf(ids: readonly number[], { nodes }: Cluster): string[] {
  if (ids.length <= 1) return ids.map((id) => nodes[id]!.name);
  const named = new Set(ids);
  const isReserved = ({ isUnused, inUse, spec }: Node): boolean =>
    inUse?.length === 0 || (isUnused && spec.slot?.isInitial === false);
  const partial = new Set(
    nodes.filter((node) => !named.has(node.id) && !isReserved(node)).map(({ spec }) => spec.group),
  );
  const used = ids.filter((id) => !isReserved(nodes[id]!));
  const names = (used.length > 0 ? used : ids).map((id) => {
    const { name, spec } = nodes[id]!;
    return partial.has(spec.group) ? name : (spec.group ?? name);
  });
  return Array.from(new Set(names));
}

function isReconfiguration({ kind }: Disturbance): boolean {
  return kind === "reconfigure" || kind === "restart";
}

/** Returns the start time of the first fault or load change after the warm-up, or Infinity if there is none. */
export function endOfBaseline(cluster: Cluster): number {
  return earliest(withoutWarmUps(disturbancesOf(cluster, cluster.nowUs).filter((one) => one.hadEffect)));
}

/**
 * Removes the warm-ups: changes that only set up the normal state of the system. There are two kinds:
 *
 * - A load change.
 * - An early start of a spare node (`initiallyDown`). For example, with the first fault at 40s, the node must start by
 *   the halfway point, 20s.
 *
 * Both kinds must be complete at least `MIN_BASELINE_US` before the first fault.
 */
function withoutWarmUps(all: readonly Disturbance[]): Disturbance[] {
  const otherUs = earliest(
    all.filter(({ kind, isLasting }) => kind !== "restart" && (kind !== "load" || !isLasting)),
  );
  const lateStarts = all.filter(
    ({ kind, fromUs }) => kind === "restart" && (otherUs === Infinity || 2 * fromUs > otherUs),
  );
  const firstUs = Math.min(otherUs, earliest(lateStarts));
  // A load increase before the first fault usually just sets the normal load, so it is removed as a warm-up. But a
  // scenario may raise the load to cause an overload, and then reconfigure the system to fix it. That increase must
  // stay in the analysis. So if a reconfiguration comes before all faults, remove only the load changes that start at
  // time 0.
  const isFirstReconfiguration = all.some((one) => isReconfiguration(one) && one.fromUs === firstUs);
  const isWarmUp = ({ kind, fromUs, toUs }: Disturbance): boolean =>
    firstUs < Infinity &&
    toUs + MIN_BASELINE_US <= firstUs &&
    (fromUs === 0 || kind === "restart" || !isFirstReconfiguration);
  return all.filter((one) => !isWarmUp(one));
}

function lastingEffects(disturbances: readonly Disturbance[]): LastingEffects {
  const lasting = disturbances.filter(({ isLasting }) => isLasting);
  const lastingFromUs = earliest(lasting.filter(({ kind }) => kind !== "load"));
  const addedPerUs = new Map<number, number>();
  for (const { node, perUs } of lasting.flatMap(({ addedRates = [] }) => addedRates))
    addedPerUs.set(node, (addedPerUs.get(node) ?? 0) + perUs);
  return {
    isLasting: lasting.length > 0,
    hasLastingFault: lastingFromUs < Infinity,
    isLoadChanged: lasting.some(({ kind }) => kind === "load"),
    isLoadRaised: lasting.some(
      ({ kind, nodes }) => kind === "load" && nodes.some((id) => (addedPerUs.get(id) ?? Infinity) > 0),
    ),
    lastingFromUs,
  };
}

/**
 * Returns the spec of a run that is undisturbed from `fromUs` on. Removes the faults, `rate` curve changes and
 * temporary extra client groups that start at or after that time. A client group that starts late but never stops is
 * kept.
 *
 * @param isKept - Selects later faults that stay.
 */
export function withoutFaults(
  cluster: Cluster,
  fromUs: number,
  isKept: (one: PlannedFault) => boolean = () => false,
): Cluster["spec"] {
  return {
    ...filterFaults(cluster.spec, (one) => one.atUs < fromUs || isKept(one)),
    nodes: withoutRateChanges(
      cluster,
      fromUs,
      surgesOf(cluster).filter(({ isLasting }) => !isLasting),
    ),
  };
}

/** Returns the spec of a run with its load changes, but without its other faults. */
export function withOnlyLoadChanges({ spec }: Cluster): Cluster["spec"] {
  return filterFaults(spec, ({ fault }) => fault.do === "load" || fault.do === "operation");
}

function filterFaults(spec: Cluster["spec"], isWanted: (one: PlannedFault) => boolean): Cluster["spec"] {
  // An operation can be the trigger, as a write of data that crashes its readers is.
  const isKept = (one: PlannedFault): boolean =>
    isWanted(one) || (HARMLESS_FAULTS.has(one.fault.do) && one.fault.do !== "operation");
  return { ...spec, faults: spec.faults.filter(isKept), drawnFaults: spec.drawnFaults?.filter(isKept) ?? [] };
}

function earliest(disturbances: readonly Pick<Disturbance, "fromUs">[]): number {
  return disturbances.reduce((us, { fromUs }) => Math.min(us, fromUs), Infinity);
}

function latest(disturbances: readonly Disturbance[]): number {
  return disturbances.reduce((us, { toUs }) => Math.max(us, toUs), 0);
}

/**
 * Describes an operation type, such as reads, that succeeded before the first fault but has not succeeded since the
 * last fault ended, although its clients are still sending.
 */
export function unconfirmedRequests({
  groups,
  faultStartUs,
  faultEndUs,
}: RecoveryEvidence): string | undefined {
  for (const group of groups.filter((one) => one.isSending))
    for (const [operation, { byStart }] of group.operations)
      if (
        sumBins(byStart, 0, faultStartUs).succeeded > 0 &&
        sumBins(byStart, faultEndUs, Infinity).succeeded === 0
      )
        return `no ${operation} request${formatOwner(group)} that started after the last fault has succeeded`;
  return undefined;
}

/**
 * Returns whether a finished run generated load and all clients had stopped or reached their operation limit by
 * `endUs`.
 */
export function hasLoadEnded({ nodes }: Cluster, endUs: number): boolean {
  return nodes.some((node) => loadOf(node) !== undefined) && !nodes.some((node) => isSending(node, endUs));
}

function isSending(node: Node, endUs: number): boolean {
  const load = loadOf(node);
  if (load === undefined || (load.untilUs ?? Infinity) <= endUs) return false;
  return (node.state as ClientState | undefined)?.drawn !== (node.spec.options as ClientOptions).limit;
}

/** Returns whether a client's rate has fallen to 0 by `endUs` and no later fault can raise it. */
function hasRateEnded(node: Node, endUs: number, cluster: Cluster): boolean {
  const ramp = rampsOf(node).at(-1);
  // Find the client's final request rate. Use the latest `load` fault if there is one, because it overrides the
  // workload's rate curve.
  const last = (node.state as ClientState | undefined)?.loads?.at(-1)?.curve.at(-1);
  const isZero =
    last === undefined ? ramp?.perUs === 0 && ramp.toUs <= endUs : last[1] === 0 && last[0] <= endUs;
  return isZero && endUs >= cluster.spec.untilUs && scheduledFaults(cluster).length === 0;
}

function isLoadEnding(node: Node, endUs: number): boolean {
  const load = loadOf(node);
  if (load === undefined) return false;
  const { limit } = node.spec.options as ClientOptions;
  const hasRequestsLeft =
    limit < Number.MAX_SAFE_INTEGER && (node.state as ClientState | undefined)?.drawn !== limit;
  return (load.untilUs ?? 0) > endUs || hasRequestsLeft;
}

/** Returns the requests before `toUs` for each client group, or only for those in `names`. */
export function clientGroups(
  cluster: Cluster,
  toUs: number,
  names?: ReadonlySet<string>,
): ClientGroupEvidence[] {
  const nodes = nodesIn(cluster.nodes, names);
  const closedLoopClients = new Map<string, number>();
  for (const node of nodes) {
    const group = node.spec.group ?? "";
    if (loadOf(node)?.thinkTime !== undefined)
      closedLoopClients.set(group, (closedLoopClients.get(group) ?? 0) + countClients([node]));
  }
  const impaired = nodes.filter((node) => loadOf(node) !== undefined && node.outages.length > 0);
  const impairedIn = (name: string): Node[] => impaired.filter(({ spec }) => (spec.group ?? "") === name);
  const sending = new Set(
    nodes
      .filter((node) => isSending(node, toUs) && !hasRateEnded(node, toUs, cluster))
      .map(({ spec }) => spec.group ?? ""),
  );
  // Do not record a stop time (`stoppedUs`) for a client group that only adds temporary load on top of other clients.
  // The end of such a surge is not the end of the workload, but a load change that the system has to recover from.
  const surging = new Set(surgesOf(cluster).flatMap((one) => one.nodes));
  const timed = new Set(
    nodes
      .filter((node) => loadOf(node) === undefined || canTimeOut(node))
      .map(({ spec }) => spec.group ?? ""),
  );
  const loadEndsUs = new Map(
    nodes.flatMap((node) => {
      const load = loadOf(node);
      return load === undefined || surging.has(node.id)
        ? []
        : [[node.spec.group ?? "", load.untilUs ?? Infinity] as const];
    }),
  );
  const stoppedUs = (name: string, operations: ClientGroupEvidence["operations"]): number => {
    const untilUs = loadEndsUs.get(name);
    if (untilUs === undefined || sending.has(name)) return Infinity;
    // The group has stopped sending. Return its configured end time (`until`) if that has passed. Otherwise, the group
    // reached its operation limit, so return the time of its last request.
    return untilUs <= toUs
      ? untilUs
      : Math.max(...Array.from(operations.values(), ({ byStart }) => byStart.timesUs.at(-1) ?? 0));
  };
  // `beforeUs` is an exclusive bound. Add 1 at the end of the run, so that requests at exactly the end time are
  // included.
  const beforeUs = toUs === cluster.spec.untilUs ? toUs + 1 : toUs;
  const log = Array.from(requestLog(cluster)).filter(([name]) => names?.has(name) !== false);
  return log.map(([name, operations]) => ({
    name,
    closedLoopClients: closedLoopClients.get(name) ?? 0,
    stoppedClients: countClients(impairedIn(name).filter(({ status }) => status !== "up")),
    slowedClient: impairedIn(name).find(
      ({ outages, costFactor, costUs, spec }) =>
        (!isUnitFactor(costFactor) || costUs > (spec.costUs ?? 0)) &&
        outages.some(({ kind, id }) => kind === "cost" && !cluster.recorder.unusedFaults.has(id)),
    )?.name,
    isSending: sending.has(name),
    hasTimeout: timed.has(name),
    stoppedUs: stoppedUs(name, operations),
    operations: new Map(Array.from(operations, ([f, series]) => [f, truncateSeries(series, beforeUs)])),
  }));
}

/**
 * Returns whether a client has a timeout in its initial or current options. A client without a `policy` always has a
 * timeout.
 */
function canTimeOut({ spec, state }: Node): boolean {
  return [spec, state ?? spec].some((holder) => {
    const { policy } = (holder as { options: { policy?: CallPolicy } }).options;
    return policy === undefined || hasTimeout(policy);
  });
}

/**
 * Describes a backlog that grows steadily in the second half of a finished run, if any. If `names` is set, considers
 * only those systems.
 */
export function growingBacklog(cluster: Cluster, names?: ReadonlySet<string>): string | undefined {
  const named = sampledSystems(cluster).filter(({ name }) => names?.has(name) !== false);
  return findGrowingBacklog(named, sampleTimes(cluster), cluster.spec.untilUs);
}

/**
 * Describes in-flight requests that accumulate in the second half of a finished run, wherever they wait. Returns
 * undefined if they do not accumulate.
 */
export function growingInFlight(cluster: Cluster): string | undefined {
  const groups = poolGroups(cluster, clientGroups(cluster, Infinity));
  return findGrowingInFlight(groups, sampleTimes(cluster), cluster.spec.untilUs);
}

/**
 * Describes a large backlog at the end of a finished run, if any. Ignores the backlogs of paused replicas that their
 * callers have given up on (see `abandonedReplicas`).
 */
export function largeBacklog(cluster: Cluster): string | undefined {
  const taken = valuesOf(cluster.samples.taken);
  if (taken.length === 0) return undefined;
  return findLargeBacklog(
    collectSystemEvidence(cluster, taken, abandonedReplicas(cluster)),
    sampleTimes(cluster),
  );
}

/** Describes a rate limit that is consuming its burst allowance in the second half of a finished run, if any. */
export function drainingBurst(cluster: Cluster): string | undefined {
  return findDrainingBurst(sampledSystems(cluster), sampleTimes(cluster), cluster.spec.untilUs);
}

/** Describes a cache that is still filling in the second half of a finished run, if any. */
export function fillingCache(cluster: Cluster): string | undefined {
  return findFillingCache(sampledSystems(cluster), sampleTimes(cluster), cluster.spec.untilUs);
}

/**
 * Returns the sampled gauges and counters, such as backlog and lag, over a whole run for each system, or only for those
 * in `names`. Empty if the run took no samples.
 */
export function sampledSystems(cluster: Cluster, names?: ReadonlySet<string>): SystemEvidence[] {
  const taken = valuesOf(cluster.samples.taken);
  return taken.length === 0 ? [] : collectSystemEvidence(cluster, taken, undefined, names);
}

function sampleTimes({ samples }: Cluster): number[] {
  return valuesOf(samples.taken).map(({ timeUs }) => timeUs);
}

/**
 * The number of messages that one queue, stream or write-behind cache has discarded or rejected. See `Measure.outcome`
 * for what can happen to such a message, such as being dropped or dead-lettered.
 */
export interface Discards {
  readonly name: string;
  /**
   * The number of discarded messages. With several consumer groups, this is the count of the group that lost the most,
   * which is a lower bound on the number of distinct messages lost.
   */
  readonly discarded: number;
  /** The number of discarded messages, broken down by what happened to them. Zero counts are omitted. */
  readonly outcomes: Readonly<Partial<Record<"dropped" | "lost" | "dead-lettered", number>>>;
  readonly rejected: number;
  readonly unflushed: number;
  readonly unconfirmed: number;
  readonly consumerGroups: number;
  /**
   * Whether the consumers of this queue, stream or cache call a data store, directly or indirectly. If so, the store's
   * contents show which updates were lost.
   */
  readonly hasStore: boolean;
  /** Whether the system is a queue or stream rather than a cache. */
  readonly isBroker: boolean;
}

/**
 * Counts the messages that each queue, stream and write-behind cache has discarded or rejected by the end of a run.
 * Includes messages that expire between the last simulated event and the end of the run.
 */
export function discardsOf(view: RunView): Discards[] {
  const { cluster, untilUs } = view.whole ?? view;
  const byName = new Map<string, Discards>();
  for (const node of cluster.nodes) {
    const { program, spec } = node;
    if (program.forwarding?.isAsync !== true && program.forwarding?.defersWrites?.(spec.options) !== true)
      continue;
    const name = spec.group ?? node.name;
    const consumerGroups = program.forwarding.consumerGroups?.(spec.options) ?? 1;
    const counts = {
      discarded: 0,
      rejected: 0,
      unflushed: 0,
      unconfirmed: 0,
      ...byName.get(name),
      name,
      consumerGroups,
      isBroker: program.forwarding.isAsync === true,
      hasStore: byName.get(name)?.hasStore ?? reachableStores(spec.group, cluster).length > 0,
    };
    const outcomes = { ...byName.get(name)?.outcomes };
    const values = measureNode(node, untilUs);
    Object.values(program.metrics?.measures ?? {}).forEach(({ outcome }, index) => {
      const count = values[index]!;
      if (outcome === undefined || count === 0) return;
      if (outcome === "rejected") counts.rejected += count;
      else if (outcome === "unflushed" || outcome === "unconfirmed") counts[outcome] += count;
      else {
        counts.discarded += count;
        outcomes[outcome] = (outcomes[outcome] ?? 0) + count;
      }
    });
    byName.set(name, { ...counts, outcomes });
  }
  return Array.from(byName.values());
}

/**
 * Finds the paused replicas whose queued requests should not count as a backlog. A replica qualifies if it is still
 * paused at the end of the run while another replica of its system is up. Like requests lost in a crash, its requests
 * already show up as failures or delays at the callers.
 *
 * Replicas of queues and streams do not qualify. No caller waits for their messages, so only the backlog shows that
 * those messages are stuck.
 *
 * Returns a map from each replica's ID to the index of the first sample in its pause.
 */
function abandonedReplicas(cluster: Cluster): Map<number, number> {
  const { nodes, notes } = cluster;
  const running = new Set(
    nodes.filter((node) => node.isReplica && node.status === "up").map(({ spec }) => spec.group),
  );
  const timesUs = sampleTimes(cluster);
  const rows = new Map<number, number>();
  for (const { kind, node, timeUs } of valuesOf(notes)) {
    if (kind !== "status") continue;
    const { status, program, spec } = nodes[node]!;
    if (status === "paused" && program.forwarding?.isAsync !== true && running.has(spec.group))
      rows.set(
        node,
        countLeading(timesUs.length, (row) => timesUs[row]! < timeUs),
      );
  }
  return rows;
}

function collectSystemEvidence(
  cluster: Cluster,
  taken: readonly Sample[],
  abandoned?: ReadonlyMap<number, number>,
  names?: ReadonlySet<string>,
): SystemEvidence[] {
  const { nodes, samples, network, notes } = cluster;
  // No new request waits behind the backlog of a deleted or bypassed replica. Its own requests show up at their callers.
  const retiredUs = bypassedReplicas(cluster);
  for (const { node, phase, fromUs } of new Map(phaseSpansOf(cluster).map((one) => [one.node, one])).values())
    if (phase === "draining") retiredUs.set(node, Math.min(fromUs, retiredUs.get(node) ?? Infinity));
  const whileInUse = (node: number): readonly Sample[] =>
    retiredUs.has(node)
      ? taken.slice(
          0,
          countLeading(taken.length, (row) => taken[row]!.timeUs < retiredUs.get(node)!),
        )
      : taken;
  const doomed = outOfServiceUntilKilled(cluster);
  const nameOf = ({ isReplica, spec }: Pick<Node, "isReplica" | "spec">): string =>
    spec.group ?? (isReplica ? "" : UNGROUPED_CLIENTS);
  const stalled = withStalledDisks(cluster, taken);
  const waits = waitsByNode(taken, nodes, retiredUs, stalled);
  const zeros = (): number[] => taken.map(() => 0);
  const byName = new Map<
    string,
    SystemEvidence &
      Record<
        | "backlog"
        | "lag"
        | "inFlight"
        | "warmth"
        | "burst"
        | "completed"
        | "dropped"
        | "degraded"
        | "injected",
        number[]
      > & {
        waits: Waits;
        retiredUs: number[];
        droppedByOutcome: Map<string, number[]>;
        unconfirmed?: number[];
      }
  >();
  const ids = new Set<number>();
  for (const { id, isReplica, spec, program, isUnused } of nodesIn(nodes, names)) {
    if (isUnused && byName.has(nameOf({ isReplica, spec }))) continue;
    // Skip clients that have no gauge or wait time to analyze. That is true of most clients, and a run can have
    // thousands of client groups.
    const hasSignal = Object.values(program.metrics?.measures ?? {}).some(
      ({ role, canChange }) => role !== undefined && canChange?.(spec.options) !== false,
    );
    if (!isReplica && !hasSignal && !waits.has(id)) continue;
    ids.add(id);
    const name = nameOf({ isReplica, spec });
    const isAsync = program.forwarding?.isAsync === true;
    if (!byName.has(name))
      byName.set(name, {
        name,
        isAsync,
        consumerGroups: program.forwarding?.consumerGroups?.(spec.options) ?? 1,
        defersWrites: program.forwarding?.defersWrites?.(spec.options) === true,
        holdsAcknowledged: program.forwarding?.undelivered !== undefined,
        backlog: zeros(),
        lag: zeros(),
        inFlight: zeros(),
        warmth: zeros(),
        burst: zeros(),
        completed: zeros(),
        dropped: zeros(),
        degraded: zeros(),
        injected: zeros(),
        droppedByOutcome: new Map(),
        waits: [],
        retiredUs: [],
      });
    if (retiredUs.has(id)) byName.get(name)!.retiredUs.push(retiredUs.get(id)!);
    byName.get(name)!.waits.push(...(waits.get(id) ?? []));
  }
  const offGridSums = new Map<number[], number[]>();
  const withCpuQueue = new Set(
    taken.flatMap(({ cpuQueues, offGrid }) => [...cpuQueues.keys(), ...offGrid.cpuQueues.keys()]),
  );
  const offGridOf = (sums: number[]): number[] =>
    offGridSums.get(sums) ?? offGridSums.set(sums, zeros()).get(sums)!;
  const addTo = (sums: number[], values: readonly number[]): void =>
    values.forEach((value, row) => (sums[row]! += value));
  // The columns of one series are summed together, which is much faster in a large fleet.
  const [summed, summedOffGrid] = [new Map<number[], number[]>(), new Map<number[], number[]>()];
  const positions = new Map<number[], number[][]>();
  samples.forEachColumn(ids, ({ node, name, fleet }, column) => {
    const { isReplica, program, spec } = nodes[node]!;
    const { role, outcome = "lost", whilePaused } = program.metrics?.measures?.[name] ?? {};
    if (role === undefined && outcome !== "unconfirmed") return;
    const system = byName.get(nameOf({ isReplica, spec }))!;
    if (outcome === "unconfirmed" && system.isAsync)
      addToGroup(summed, (system.unconfirmed ??= zeros()), column);
    if (role === undefined) return;
    if (role === "dropped" && system.isAsync) {
      if (!system.droppedByOutcome.has(outcome)) system.droppedByOutcome.set(outcome, zeros());
      addToGroup(summed, system.droppedByOutcome.get(outcome)!, column);
    }
    if (role === "position") {
      addToGroup(positions, system.backlog, samples.sumOf([column], taken));
      return;
    }
    const sums = system[role === "in-flight" ? "inFlight" : role];
    if (role === "lag") {
      samples.sumOf([column], taken).forEach((lag, row) => (sums[row] = Math.max(sums[row]!, lag)));
      return;
    }
    if (role !== "backlog" && role !== "in-flight") {
      addToGroup(summed, sums, column);
      return;
    }
    // Ignore a paused replica's backlog only if callers have stopped sending to it, for example after a failover. To
    // detect that, check whether its gauge has the same value at the start and the end of the last quarter of the
    // pause.
    const pausedRow = (fleet === undefined ? abandoned?.get(node) : undefined) ?? taken.length;
    const quarter = taken[Math.floor((pausedRow + 3 * taken.length) / 4)];
    const [before, atEnd] = quarter === undefined ? [] : samples.sumOf([column], [quarter, taken.at(-1)!]);
    const counted =
      quarter !== undefined && before === atEnd
        ? taken.slice(0, pausedRow)
        : fleet === undefined
          ? whileInUse(node)
          : taken;
    const others = offGridOf(sums);
    if (counted === taken) {
      addToGroup(summed, sums, column);
      addToGroup(summedOffGrid, others, column);
    } else {
      addTo(sums, samples.sumOf([column], counted));
      addTo(others, samples.offGridSumOf([column], counted));
    }
    for (const { fromUs, toUs } of (fleet === undefined && doomed.get(node)) || []) {
      const [start, end] = [fromUs, toUs].map((us) =>
        countLeading(counted.length, (row) => counted[row]!.timeUs < us),
      );
      const rows = counted.slice(start, end);
      samples.sumOf([column], rows).forEach((value, at) => (sums[start! + at]! -= value));
      samples.offGridSumOf([column], rows).forEach((value, at) => (others[start! + at]! -= value));
    }
    // Add the requests that wait for the node's CPU, so that the backlog matches the queue length that metrics report.
    // Do so only for gauges of incoming requests, which are marked with `whilePaused: "requests"`.
    if (role === "backlog" && whilePaused === "requests" && fleet === undefined && withCpuQueue.has(node))
      counted.forEach(({ cpuQueues, offGrid }, row) => {
        sums[row]! += cpuQueues.get(node) ?? 0;
        others[row]! += offGrid.cpuQueues.get(node) ?? 0;
      });
  });
  for (const [backlog, replicas] of positions) {
    for (const sums of [backlog, offGridOf(backlog)]) addTo(sums, positionGaps(replicas));
  }
  // The messages that a replica's connections hold back are part of its backlog.
  taken.forEach(({ connectionQueues }, row) => {
    for (const { from, length } of connectionQueues) {
      if (!ids.has(from) || !nodes[from]!.isReplica) continue;
      const { backlog } = byName.get(nameOf(nodes[from]!))!;
      for (const sums of [backlog, offGridOf(backlog)]) sums[row]! += length;
    }
  });
  for (const [sums, columns] of summed) addTo(sums, samples.sumOf(columns, taken));
  for (const [sums, columns] of summedOffGrid) addTo(sums, samples.offGridSumOf(columns, taken));
  for (const system of byName.values()) {
    const { backlog, inFlight, isAsync } = system;
    const pairs = [backlog, inFlight].map((sums) => [sums, offGridSums.get(sums) ?? sums] as const);
    // Periodic work can line up with the regular sample times and distort the samples (aliasing). Check the backlog for
    // this. For queues and streams, also check the in-flight count, which only they compare with a threshold.
    //
    // If either gauge is distorted, switch both to the off-grid samples, which are taken between the regular times.
    // Sampling them at different instants could miscount a request that moves from the backlog to in flight.
    if (isAliased(...pairs[0]!) || (isAsync && isAliased(...pairs[1]!))) {
      for (const pair of pairs) useOffGrid(...pair);
      byName.set(system.name, { ...system, isOffGrid: true });
    }
  }
  const stores = new Map(samples.stores.map(([id], store) => [nameOf(nodes[id!]!), store]));
  return Array.from(byName.values(), (system) => {
    const store = stores.get(system.name);
    return store === undefined
      ? system
      : { ...system, ...replicationOf({ nodes, network, notes }, taken, store, stalled) };
  });
}

/**
 * Overwrites a gauge's `regular` samples with its `offGrid` samples, which are taken between the regular sample times
 * to avoid aliasing with periodic work. Samples from before the fault are replaced too, so that they stay comparable
 * with later ones. Only the last sample is left unchanged, because reports print it with its timestamp.
 */
function useOffGrid(regular: number[], offGrid: readonly number[]): void {
  for (let row = 0; row < regular.length - 1; row++) regular[row] = offGrid[row]!;
}

/**
 * Returns a store's replication progress at each sample: the most updates that any replica lacks (`backlog`) and the
 * fewest that any replica has applied (`completed`). Excludes replicas that serve no requests at the end of the run:
 * those that are down, paused, stranded (see `strandedReplicas`) or `stalled` (see `withStalledDisks`).
 */
function replicationOf(
  { nodes, network, notes }: Pick<Cluster, "nodes" | "network" | "notes">,
  taken: readonly Sample[],
  store: number,
  stalled: ReadonlySet<number>,
):
  | Pick<
      SystemEvidence,
      "isReplicated" | "isOffGrid" | "backlog" | "completed" | "laggingReplicas" | "splitBrain"
    >
  | undefined {
  const stranded = strandedReplicas({ nodes, network, notes }, taken, store);
  const replicasIn = ({ stores }: Pick<Sample, "stores">): Sample["stores"][number] =>
    stores[store]!.filter(
      ({ node }) => nodes[node]!.status === "up" && !stranded.has(node) && !stalled.has(node),
    );
  const isPartial =
    stranded.size > 0 || taken.at(-1)?.stores[store]!.some(({ node }) => stalled.has(node)) === true;
  const maxMissing = (row: Sample["stores"][number]): number => {
    const counts = row.map(({ missing }) => missing);
    // All replicas lack the updates that only a stranded former leader has.
    return Math.max(0, ...counts) - (isPartial && row.length > 0 ? Math.min(...counts) : 0);
  };
  const rows = taken.map(replicasIn);
  if (rows.every(({ length }) => length === 0)) return undefined;
  const backlog = rows.map(maxMissing);
  const offGrid = taken.map((sample) => maxMissing(replicasIn(sample.offGrid)));
  const isOffGrid = isAliased(backlog, offGrid);
  if (isOffGrid) useOffGrid(backlog, offGrid);
  const lagging = rows.at(-1)!.filter(({ missing }) => missing > backlog.at(-1)! / 2);
  return {
    isReplicated: true,
    ...(isOffGrid && { isOffGrid }),
    backlog,
    completed: rows.map((row) => (row.length === 0 ? 0 : Math.min(...row.map(({ applied }) => applied)))),
    laggingReplicas: lagging.map(({ node }) => nodes[node]!.name),
    splitBrain: findSplitBrain(
      rows.at(-1)!.map(({ node }) => nodes[node]!),
      notes,
      taken.at(-1)!.timeUs,
    ),
  };
}

/**
 * Finds several running leaders among a store's replicas. A deposed leader in a consensus protocol does not count,
 * because it cannot commit anything.
 */
function findSplitBrain(
  replicas: readonly Node[],
  notes: Cluster["notes"],
  timeUs: number,
): SystemEvidence["splitBrain"] {
  if (!replicas.some((node) => hasLeader(node) && node.program.replication!.usesConsensus !== true))
    return undefined;
  const roles = rolesAt(valuesOf(notes), timeUs);
  const leaders = replicas.filter(
    ({ id }) => roles.get(id)?.isUp === true && isLeadingRole(roles.get(id)!.role),
  );
  if (leaders.length < 2) return undefined;
  const names = formatWordList(leaders.map(({ name }) => name));
  return {
    description: `${names} are ${leaders.length === 2 ? "both" : "all"} ${roles.get(leaders[0]!.id)!.role} (split brain)`,
    fromUs: Math.max(...leaders.map(({ id }) => roles.get(id)!.timeUs)),
  };
}

/** Describes each store that ends the run with a split brain. */
export function describeSplitBrains({ nodes, notes, nowUs, samples }: Cluster): string[] {
  return samples.stores.flatMap((ids) => {
    const replicas = ids.map((id) => nodes[id]!);
    return findSplitBrain(replicas, notes, nowUs)?.description ?? [];
  });
}

/**
 * Returns the replicas that a leader-based store runs without. Such a replica is cut off from one that makes progress,
 * and has applied nothing while it missed the second half of the updates that it lacks. As for a crashed replica, its
 * lag says nothing about the service that clients get. The latest leader is never stranded.
 */
function strandedReplicas(
  { nodes, network, notes }: Pick<Cluster, "nodes" | "network" | "notes">,
  taken: readonly Sample[],
  store: number,
): Set<number> {
  const running = (taken.at(-1)?.stores[store] ?? []).filter(
    ({ node }) => nodes[node]!.status === "up" && hasLeader(nodes[node]!),
  );
  const stalled = running.filter(({ node, missing, applied }) => {
    const progressIn = ({ stores }: Sample) => stores[store]!.find((one) => one.node === node);
    const row = taken.findLastIndex((sample) => (progressIn(sample)?.missing ?? 0) <= missing / 2);
    return missing > 0 && progressIn(taken[row + 1]!)!.applied === applied;
  });
  const cutOff = stalled.filter(({ node }) =>
    running.some(
      (other) =>
        !stalled.includes(other) &&
        (network.isCutOff(other.node, node) || network.isCutOff(node, other.node)),
    ),
  );
  if (cutOff.length === 0) return new Set();
  const ids = new Set(running.map(({ node }) => node));
  const own = valuesOf(notes).filter(({ node }) => ids.has(node));
  const leader = leaderAt(own, taken.at(-1)!.timeUs)?.node;
  const rival = findRivalLeader(
    running.map(({ node }) => nodes[node]!),
    own,
  );
  return new Set(cutOff.map(({ node }) => node).filter((node) => node !== leader && node !== rival));
}

/**
 * Returns the running replicas of leader-based stores whose disks are stalled at the last sample and until the end of
 * the run, except for the latest leaders. A store runs without such a replica, as it does without a crashed one.
 */
function withStalledDisks({ nodes, notes, samples, spec }: Cluster, taken: readonly Sample[]): Set<number> {
  const timeUs = taken.at(-1)?.timeUs ?? 0;
  return new Set(
    samples.stores.flatMap((ids) => {
      const stalled = ids.filter((id) => {
        const node = nodes[id]!;
        const { stalledSinceUs = Infinity, stalledUntilUs } = node.disk;
        return (
          node.status === "up" && hasLeader(node) && stalledSinceUs <= timeUs && stalledUntilUs > spec.untilUs
        );
      });
      if (stalled.length === 0) return [];
      const leader = leaderAt(
        valuesOf(notes).filter(({ node }) => ids.includes(node)),
        timeUs,
      );
      return stalled.filter((id) => id !== leader?.node);
    }),
  );
}

/**
 * Describes the replicas whose replication progress the recovery analysis does not measure. A verdict of "recovered"
 * does not imply that they have caught up.
 */
export function unmeasuredReplication(cluster: Cluster): string[] {
  const stores = new Map<string, Node[]>();
  for (const node of cluster.nodes) {
    const { group = "" } = node.spec;
    if (node.program.store?.contents !== undefined) addToGroup(stores, group, node);
  }
  const taken = valuesOf(cluster.samples.taken);
  const stranded = new Set(
    cluster.samples.stores.flatMap((_, store) => Array.from(strandedReplicas(cluster, taken, store))),
  );
  const stalled = withStalledDisks(cluster, taken);
  return Array.from(stores).flatMap(([name, replicas]) => {
    if (replicas.length < 2) return [];
    if (
      replicas.some(
        ({ program, state }) => state !== undefined && program.store?.appliedLogs?.(state) !== undefined,
      )
    )
      return [
        ...describeRemaining(
          replicas.filter(({ status }) => status !== "up"),
          "down or paused",
        ),
        ...describeRemaining(
          replicas.filter(({ id }) => stranded.has(id)),
          "cut off and behind",
        ),
        ...describeRemaining(
          replicas.filter(({ id }) => stalled.has(id)),
          "stuck on a stalled disk",
        ),
      ];
    // A store with several nodes is not necessarily replicated: its nodes may be shards, or may only forward requests.
    // So mention replication lag only if some key is stored on more than one node.
    const copies = copiesOf(cluster, new Set(replicas.map(({ id }) => id)));
    const isShared = (key: string): boolean => copiesWith(copies, key).length > 1;
    return copies.some(({ contents }) => Array.from(contents.keys()).some(isShared))
      ? `this ignores the replication lag${name === "" ? "" : ` of "${name}"`}, which is not measured`
      : [];
  });
}

function describeRemaining(replicas: readonly Node[], state: string): string[] {
  const names = formatList(replicas.map(({ name }) => name));
  return replicas.length === 0 ? [] : [`${names} ${replicas.length === 1 ? "remains" : "remain"} ${state}`];
}

type Waits = SystemEvidence["waits"][number][];

/**
 * Returns, by node, how long work had to wait for a resource, such as the CPU or the network, at each sample. Includes
 * only resources that are busy in the last sample or had a long wait earlier.
 */
function waitsByNode(
  taken: readonly Sample[],
  nodes: readonly Node[],
  retiredUs: ReadonlyMap<number, number>,
  ignoredDisks: ReadonlySet<number>,
): Map<number, Waits> {
  const byNode = new Map<number, Waits>();
  // A CPU or network link can be busy in the last sample just because it is handling a few slow requests or messages.
  // Treat it as a possible backlog only if work has piled up. All waiting work takes the form of pending simulator
  // events. So check whether the last sample has at least `MIN_REPORTED_BACKLOG` more pending events than some earlier
  // sample.
  const last = taken.at(-1);
  const hasMany = taken.some(
    ({ pendingEvents }) => last!.pendingEvents - pendingEvents >= MIN_REPORTED_BACKLOG,
  );
  const busy = new Set(hasMany ? last!.waits : []);
  const long = taken.flatMap(({ waits }) => waits.filter(({ waitUs }) => waitUs >= MIN_REPORTED_WAIT_US));
  const series = new Map<string, number[]>();
  for (const wait of [...busy, ...long]) {
    const { node, resource } = wait;
    if (series.has(`${node} ${resource}`) || (resource === "disk" && ignoredDisks.has(node))) continue;
    const waitsUs = taken.map(() => 0);
    series.set(`${node} ${resource}`, waitsUs);
    const label = `the ${resource} backlog of ${nodes[node]!.name}`;
    addToGroup(byNode, node, { label, waitsUs, mayGrow: busy.has(wait) });
  }
  taken.forEach(({ waits, timeUs }, row) => {
    for (const { node, resource, waitUs } of waits)
      if (timeUs < (retiredUs.get(node) ?? Infinity))
        series.get(`${node} ${resource}`)?.fill(waitUs, row, row + 1);
  });
  // Fill in the gaps that pauses leave in the CPU wait times. A paused node reports a wait of 0 although its work is
  // still waiting. So treat zeros between two similar long waits as a pause, and replace them with the earlier wait.
  for (const waitsUs of series.values()) {
    let busyRow = 0;
    waitsUs.forEach((waitUs, row) => {
      if (waitUs === 0) return;
      const leftUs = waitsUs[busyRow]! - 2 * stepAt(taken[row]!.timeUs);
      if (leftUs > 0 && waitUs >= leftUs) waitsUs.fill(waitsUs[busyRow]!, busyRow, row);
      busyRow = row;
    });
  }
  return byNode;
}

/**
 * Describes a long-running mechanism that has not completed yet, such as an election timeout, an ejection, a lease, a
 * cold start or an open circuit breaker. The system may still recover when it completes, so the run cannot show that
 * the system stays down.
 */
export function pendingReaction(
  cluster: Cluster,
  faultEndUs: number,
  names?: ReadonlySet<string>,
  isStalled = false,
): string | undefined {
  const observedUs = cluster.spec.untilUs - faultEndUs;
  // Check for a mechanism that blocks traffic, such as an open circuit breaker, before checking for pending timers. The
  // mechanism directly explains why the system has not recovered. A long-pending timer, such as the TTL of a queued
  // message, may be a result of the outage rather than its cause.
  const change = pendingChange(cluster, names, isStalled);
  const cooldown =
    change?.isBlocked === false ? change.description : pendingCooldown(cluster, observedUs, names);
  if (cooldown !== undefined) return cooldown;
  // Look for a long-pending timer that could still bring about a recovery when it fires. A request timeout qualifies
  // only if the request started before the fault ended: the fault may have lost the request, so its caller is blocked
  // until the timeout. Later requests with pending timeouts are normal under overload.
  const timer = pendingTimer(
    cluster,
    names,
    (sinceUs, name) => sinceUs <= (name === "timeout" ? faultEndUs : faultEndUs + observedUs / 2),
  );
  return timer === undefined ? delayedMessage(cluster, faultEndUs, names) : `${timer} ${MAY_BE_UNRELATED}`;
}

/** Describes a rollout or a resizing that will proceed after the end of a run, including an autoscaler's first one. */
export function unfinishedChange(cluster: Cluster): string | undefined {
  const change = pendingChange(cluster, undefined, false);
  if (change?.isBlocked === false) return change.description;
  return cluster.nodes.flatMap(
    ({ status, program, state }) => (status === "up" && program.recovery?.unsettledSize?.(state)) || [],
  )[0];
}

/** Describes a change that a running controller has not finished, such as a rollout. */
function pendingChange(
  { nodes }: Cluster,
  names: ReadonlySet<string> | undefined,
  isStalled: boolean,
): (NonNullable<RecoveryEvidence["mask"]> & { readonly isBlocked: boolean }) | undefined {
  const changes = nodesIn(nodes, names)
    .flatMap(
      ({ status, program, state }) => (status === "up" && program.recovery?.pendingChange?.(state)) || [],
    )
    .map((one) => {
      if (typeof one === "string") return { description: one, isBlocked: false };
      const { description, advice, isBlocked } = one;
      return isBlocked === "unknown" && !isStalled
        ? { description, isBlocked: false, mayBeBlocked: true }
        : { description, isBlocked: isBlocked !== false, advice: { text: advice, needsLongerRun: false } };
    });
  return changes.find(({ isBlocked }) => !isBlocked) ?? changes[0];
}

/**
 * Looks for a message that is still in transit at the end of the run because a fault delayed it or a connection is
 * retransmitting it. Returns a description of the first one found, or undefined.
 *
 * Ordinary queueing does not count. The function ignores messages that wait for a CPU, and delays that the sender's
 * network queue explains. It also ignores messages that will never be delivered.
 */
function delayedMessage(
  cluster: Cluster,
  faultEndUs: number,
  names?: ReadonlySet<string>,
): string | undefined {
  const {
    kernel: { queue },
    nodes,
    spec,
  } = cluster;
  const observedUs = spec.untilUs - faultEndUs;
  const waits = valuesOf(cluster.samples.taken).at(-1)?.waits ?? [];
  const linkWaitsUs = new Map(
    waits.filter(({ resource }) => resource === "network").map(({ node, waitUs }) => [node, waitUs]),
  );
  const messages = queue.pendingSlots(
    (one) =>
      queue.kind[one] === EventKind.deliver &&
      isIn(nodes[queue.node[one]!]!, names) &&
      queue.time[one]! - queue.scheduledAtUs[one]! >
        Math.max(observedUs / 4, linkWaitsUs.get(queue.peer[one]!) ?? 0) &&
      queue.scheduledAtUs[one]! <= faultEndUs + observedUs / 2,
  );
  const scheduled = scheduledFaults(cluster);
  for (const message of messages) {
    const [from, to] = [queue.peer[message]!, queue.node[message]!];
    if (nodes[to]!.status === "down" && !mayRestart(nodes[to]!, cluster)) continue;
    const extra = queue.extra[message]!;
    const connection = cluster.connections?.ofPacket(to, from, extra);
    if (willBeDropped(extra) || (connectionIdOf(extra) !== 0 && connection?.isReset !== false)) continue;
    const lasting = (connection === undefined ? [] : cluster.network.blockersOf(connection)).filter(
      (blocker) => !scheduled.some(({ id, fault }) => id === blocker.id || fault?.do === "heal"),
    );
    if (lasting.length === 0)
      return `a message to ${nodes[to]!.name} does not arrive until ${formatEarliest(queue.time[message]!)}`;
    // The message never arrives. The connection's timeout helps only if the sender still has the connection open, and
    // the faults let a new one through.
    const { isOpen, silentSinceUs } = connection!.ends.find(({ node }) => node === from)!;
    const timeoutAtUs = silentSinceUs + cluster.network.connectionOf(from, to)!.timeoutUs;
    if (
      isOpen &&
      timeoutAtUs < Infinity &&
      lasting.every(({ filter }) => filter?.connections === "established")
    )
      return `the cut connection from ${nodes[from]!.name} to ${nodes[to]!.name} does not time out until ${formatEarliest(timeoutAtUs)}`;
  }
  return undefined;
}

/**
 * Describes a long cooldown, such as an open circuit breaker, that is still active at the end of a run. A cooldown is
 * long if its total duration exceeds a quarter of `observedUs`, the time from the end of the last fault to the end of
 * the run.
 */
export function pendingCooldown(
  { nodes, spec }: Cluster,
  observedUs: number,
  names?: ReadonlySet<string>,
): string | undefined {
  for (const node of neededNodesIn(nodes, names)) {
    const long = cooldownsAt(node, spec.untilUs).find(
      ({ durationUs, isLatent }) => isLatent !== true && durationUs > observedUs / 4,
    );
    if (long !== undefined)
      return `${describeCooldown(node, long)}${long.durationUs < observedUs ? `, more than a quarter of the ${formatDuration(observedUs)} observed` : ""}`;
  }
  return undefined;
}

function cooldownsAt({ program, state, workClock }: Node, nowUs: number): readonly Cooldown[] {
  return state === undefined
    ? []
    : (program.recovery?.cooldowns?.(state, nowUs, readWorkClock(workClock, nowUs)) ?? []);
}

function describeCooldown(node: Node, { name, durationUs }: Cooldown): string {
  return `the ${name} of ${node.name} ${durationUs === Infinity ? "has not ended" : `lasts ${formatDuration(durationUs)}`}`;
}

/**
 * Looks for an automatic action, such as an ejection or a failover, whose timer or counter is still advancing toward
 * its threshold. The action may yet change whether the system recovers. Compares two states of the run, `earlier` and
 * `later`, and returns a description of the action or undefined.
 *
 * @param repairsOnly - Whether to consider only the actions that can end a fault.
 */
export function runningCountdown(
  earlier: Cluster,
  later: Cluster,
  names: ReadonlySet<string>,
  repairsOnly = false,
): string | undefined {
  for (const { id, name } of neededNodesIn(later.nodes, names)) {
    const before = countdownsAt(earlier, id);
    const running = countdownsAt(later, id).find((countdown, index) => {
      if (repairsOnly && !countdown.canEndFaults) return false;
      if ("elapsedUs" in countdown) return countdown.elapsedUs > later.nowUs / 4;
      // Some actions are triggered by a count over a sliding window, such as the number of recent failures. The count
      // climbs only until the window is full. After that, old events expire as fast as new events arrive, and any
      // change is noise. So treat a rising count as a coming action only if the window is longer than half of the run.
      const { remaining, windowUs = Infinity } = countdown;
      const old = before[index];
      const wasRemaining = old !== undefined && "remaining" in old ? old.remaining : 0;
      return windowUs > later.nowUs / 2 && remaining > 0 && remaining < wasRemaining;
    });
    if (running !== undefined) return `${name} is still approaching the ${running.name}`;
  }
  return undefined;
}

/** Names the latest action of a replica set's controller or of a rule. */
function describeIssuer({ program }: Node): string {
  return program.controller === undefined ? "the last action of a rule" : "the last automatic rollback";
}

function countdownsAt(cluster: Cluster, id: number): readonly Countdown[] {
  // The clock of a paused node runs, but the node cannot act on a timeout.
  if (cluster.nodes[id]!.status === "paused") return [];
  const { program, state } = cluster.nodes[id]!;
  return state === undefined
    ? []
    : (program.recovery?.countdowns?.(state, cluster.localTime(id), cluster.nowUs) ?? []);
}

/**
 * A caveat for messages that name a long-pending timer as the reason why a recovery verdict is inconclusive. The
 * analysis knows only that the timer has not fired, not whether it matters for the recovery.
 */
export const MAY_BE_UNRELATED = "(which may be unrelated)";

/**
 * Describes the pending timers that satisfy `matches`, listing only the earliest for each timer name. Returns undefined
 * if there is none. The first argument of `matches` is the time at which the timer was set.
 */
export function pendingTimer(
  cluster: Cluster,
  names: ReadonlySet<string> | undefined,
  matches: (sinceUs: number, name: string, node: Node) => boolean,
): string | undefined {
  const {
    kernel: { queue },
    nodes,
    tagNames,
  } = cluster;
  const bypassed = bypassedReplicas(cluster);
  const slots = queue.pendingSlots((one) => {
    if (queue.kind[one] !== EventKind.timer) return false;
    const node = nodes[queue.node[one]!]!;
    const name = tagNames[queue.tag[one]!]!;
    // Of a client's timers, report only the RPC timers, such as request timeouts. Its other timers only generate its
    // load.
    if (!node.isReplica && !RPC_TIMERS.includes(name)) return false;
    // A controller reports its unfinished changes itself (see `pendingChange`).
    if (name === "reconcile") return false;
    // Backups follow their schedule regardless of faults.
    if (name === "backup" || name === "archive") return false;
    if (bypassed.has(node.id) && node.program.timing?.workTimers?.includes(name) === true) return false;
    return isIn(node, names) && matches(queue.scheduledAtUs[one]!, name, node);
  });
  const byName = new Map<string, string>();
  for (const slot of slots) {
    const name = tagNames[queue.tag[slot]!]!;
    if (byName.has(name)) continue;
    const owner = nodes[queue.node[slot]!]!.name;
    // When requests share a node's CPU, the internal `progress` timer fires when the next of them finishes. Users would
    // not recognize that name, because it appears in no scenario setting. So describe the unfinished work instead of
    // the timer.
    const event =
      name === "progress"
        ? `no work in progress on ${owner} is due to finish`
        : `the ${name} timer of ${owner} does not fire`;
    byName.set(name, `${event} until ${formatEarliest(queue.time[slot]!)}`);
  }
  return slots.length === 0 ? undefined : Array.from(byName.values()).join(" and ");
}

/**
 * Formats a time for a message such as "does not arrive until 1.2s". Rounds down to 100 ms, so that the event never
 * happens before the printed time.
 */
function formatEarliest(timeUs: number): string {
  return `${Math.floor(timeUs / 100_000) / 10}s`;
}

/**
 * Looks for a client that has not finished sending when the run ends, but will stop later because of its `until` or its
 * operation limit. The system may recover once that load stops. Returns a description of the first such client, or
 * undefined. Ignores closed-loop clients that are stuck waiting for a response, because they never finish.
 */
function endingLoad(
  { nodes, spec }: Cluster,
  names: ReadonlySet<string>,
  groups: readonly ClientGroupEvidence[],
  faultEndUs: number,
): string | undefined {
  const ending = nodesIn(nodes, names).filter((node) => isLoadEnding(node, spec.untilUs));
  // Find a client that will eventually finish sending. A closed-loop client that is stuck waiting for a response never
  // will. The evidence shows how many clients of each group are stuck, but not which. So count them: if a group has 5
  // clients in `ending` and 4 are stuck, at least one can finish. `unblocked` holds this difference for each group.
  const unblocked = new Map<string, number>();
  for (const { name, operations, closedLoopClients } of groups) {
    const blocked = Array.from(operations.values()).reduce(
      (sum, { byStart }) => sum + countInFlight(byStart, 0, (faultEndUs + spec.untilUs) / 2),
      0,
    );
    if (closedLoopClients > 0) unblocked.set(name, -blocked);
  }
  const finite = ending.find(({ spec: { group = "" } }) => {
    unblocked.set(group, (unblocked.get(group) ?? 0) + 1);
    return unblocked.get(group)! > 0;
  });
  return finite && `the load of ${finite.name} ends after the run`;
}

/**
 * Looks for a client whose `rate` curve starts to rise or fall at or after `endUs`, where the analysis ends. Returns a
 * message such as "the rate of c1 changes from 60s on", or undefined if there is no such client.
 */
export function laterRateChange({ nodes }: Cluster, { names, endUs }: RecoveryEvidence): string | undefined {
  for (const node of nodesIn(nodes, names)) {
    const change = rampsOf(node).find(({ fromUs }) => fromUs >= endUs);
    if (change !== undefined)
      return `the rate of ${node.name} changes from ${formatDuration(change.fromUs)} on`;
  }
  return undefined;
}

/**
 * Describes a limited resource that a node has partly used up between `fromUs` and the end of a finished run. Examples
 * are a retry budget, and concurrency slots that stuck calls occupy.
 */
export function spentReserve(cluster: Cluster, fromUs = 0, names?: ReadonlySet<string>): string | undefined {
  for (const { name, program, state } of neededNodesIn(cluster.nodes, names)) {
    const reserve = state === undefined ? undefined : program.recovery?.spentReserve?.(state);
    if (reserve !== undefined) return `${name} has used part of its ${reserve}`;
  }
  const { untilUs } = cluster.spec;
  const beforeUs = untilUs - (untilUs - fromUs) / 10;
  if (hangingCalls(cluster, fromUs, beforeUs, names) === undefined) return undefined;
  // A long call may just be slow. Report it as stuck only if it has been in flight for more than 1.5 times the highest
  // mean latency. The means are computed per client group and operation type.
  return hangingCalls(
    cluster,
    fromUs,
    Math.min(beforeUs, untilUs - 1.5 * maxMeanLatencyUs(cluster, fromUs, names)),
    names,
  );
}

/**
 * Returns the highest mean latency of any operation and client group, over the successful requests that started after
 * `fromUs`.
 */
function maxMeanLatencyUs(cluster: Cluster, fromUs: number, names?: ReadonlySet<string>): number {
  return poolGroups(cluster, clientGroups(cluster, Infinity, names))
    .flatMap(({ operations }) => Array.from(operations.values()))
    .map(({ byStart }) => sumBins(byStart, fromUs, Infinity))
    .reduce((maxUs, { latencyUs, succeeded }) => Math.max(maxUs, latencyUs / Math.max(1, succeeded)), 0);
}

/**
 * Describes a call that started between `fromUs` and `toUs`, has no response yet and still occupies its caller's
 * capacity, such as a concurrency slot. Returns undefined if there is none.
 */
export function hangingCalls(
  { nodes, nowUs }: Cluster,
  fromUs: number,
  toUs: number,
  names?: ReadonlySet<string>,
): string | undefined {
  for (const { name, program, state } of neededNodesIn(nodes, names)) {
    const startsUs = state === undefined ? [] : (program.recovery?.outstanding?.(state) ?? []);
    const oldestUs = startsUs.reduce((minUs, us) => (us > fromUs ? Math.min(minUs, us) : minUs), Infinity);
    if (oldestUs < toUs)
      return `a call of ${name} still holds capacity after ${formatTime(Math.max(nowUs, toUs) - oldestUs)} without a response`;
  }
  return undefined;
}

/**
 * Checks whether the run ends too soon to show a fault's full effect, because of configured delays such as a queue's
 * delivery delay. That is the case if the delays add up to more than half of `observedUs`.
 *
 * @param observedUs - The time from the end of the last fault to the end of the run.
 * @returns A description of the longest delay, or undefined if the run is long enough.
 */
function latentCooldown(
  cluster: Cluster,
  names: ReadonlySet<string>,
  observedUs: number,
): string | undefined {
  const latent = latentCooldowns(cluster, names);
  const longest = latent.at(-1);
  return longest === undefined || totalDelayUs(latent) <= observedUs / 2
    ? undefined
    : `${describeCooldown(longest.node, longest)}, so the run may not show the full effect of the fault`;
}

/**
 * Returns the configured delays that make a fault's effect appear later, such as a queue's delivery delay (see
 * `Cooldown.isLatent`). They are read from the nodes' final states and sorted shortest first.
 */
function latentCooldowns({ nodes, spec }: Cluster, names: ReadonlySet<string>) {
  return neededNodesIn(nodes, names)
    .flatMap((node) => cooldownsAt(node, spec.untilUs).map((cooldown) => ({ node, ...cooldown })))
    .filter(({ isLatent }) => isLatent)
    .sort((a, b) => a.durationUs - b.durationUs);
}

/**
 * Returns the total delay of a message that passes through all of the given systems, such as queues with a delivery
 * delay. Takes the longest delay among the replicas of each system, and adds these up.
 */
function totalDelayUs(latent: ReturnType<typeof latentCooldowns>): number {
  const bySystem = new Map(latent.map(({ node, durationUs }) => [node.spec.group, durationUs]));
  return Array.from(bySystem.values()).reduce((sum, us) => sum + us, 0);
}

/**
 * Looks for a cache that may be hiding a fault or load change from the clients by serving old entries. The effect would
 * show only once those entries expire and must be fetched again. A cache qualifies if its entries can expire and it has
 * fetched nothing in the second half of the time after the last fault. Returns a description, or undefined.
 */
function unexpiredData(
  { nodes, spec }: Cluster,
  names: ReadonlySet<string>,
  faultEndUs: number,
  disturbances: readonly Disturbance[],
): string | undefined {
  const { hasLastingFault } = lastingEffects(disturbances);
  const middleUs = (faultEndUs + spec.untilUs) / 2;
  for (const {
    name,
    program,
    state,
    spec: { group },
  } of neededNodesIn(nodes, names)) {
    const stored = state === undefined ? undefined : program.recovery?.storedData?.(state);
    if (stored === undefined || stored.refreshedUs > middleUs) continue;
    // A cache can hide a backend's problems but not its own slowness, because a `slow-node` fault on the cache also
    // slows down cache hits. So if the only faults are such slowdowns and they have had no effect, this cache is hiding
    // nothing.
    const isExposed = (one: Disturbance): boolean =>
      one.kind === "slow-node" && !one.hadEffect && one.nodes.every((id) => nodes[id]!.spec.group === group);
    if (disturbances.every(isExposed)) continue;
    // After a load change, the cache can keep the new load off the backend only until the entries cached earlier
    // expire. If their TTL has passed and there is no permanent fault, this cache is hiding nothing.
    if (!hasLastingFault && faultEndUs + stored.lifetimeUs < spec.untilUs) continue;
    if (stored.lifetimeUs < Infinity && stored.refreshedUs + stored.lifetimeUs > middleUs)
      return `${name} still serves data that it fetched earlier, for up to ${formatDuration(stored.lifetimeUs)}`;
  }
  return undefined;
}

/**
 * Looks for writes that are still buffered in a write-behind cache or an outbox, and describes the long-pending timer
 * that will flush them. The run may look healthy only because these writes have not been sent yet. Once sent, they
 * could fail because of a fault, or overload the downstream system.
 */
function deferredFlush(cluster: Cluster, names: ReadonlySet<string>, faultEndUs: number): string | undefined {
  const { untilUs } = cluster.spec;
  return pendingTimer(
    cluster,
    names,
    (sinceUs, _, { program, spec, state }) =>
      sinceUs <= (faultEndUs + untilUs) / 2 &&
      (program.forwarding?.defersWrites?.(spec.options) ??
        (program.forwarding?.isAsync !== true &&
          state !== undefined &&
          (program.forwarding?.undelivered?.(state, untilUs).count ?? 0) > 0)),
  );
}

/**
 * Describes something that makes the system look healthy for now despite a permanent fault. Examples:
 *
 * - A retry budget has not run out yet.
 * - A client is down, so the system is under less load than normal.
 * - A cache serves requests for a system that is down.
 */
function maskOf(
  cluster: Cluster,
  names: ReadonlySet<string>,
  groups: readonly ClientGroupEvidence[],
  faultEndUs: number,
  endUs: number,
): RecoveryEvidence["mask"] {
  const nodes = nodesIn(cluster.nodes, names);
  const reserve = spentReserve(cluster, faultEndUs, names);
  if (reserve !== undefined) return { description: reserve };
  const stopped = nodes.find((node) => loadOf(node) !== undefined && node.status !== "up");
  if (stopped !== undefined)
    return {
      description: `the client ${stopped.name} has stopped, so its requests are missing from the load`,
      isStoppedClient: true,
      // Omit the advice "Keep the clients sending" if more faults are scheduled. One of them, such as a `restart`, may
      // bring the client in `stopped` back.
      ...(scheduledFaults(cluster).length === 0 && { advice: KEEP_SENDING }),
    };
  // Clients can appear healthy while a system that they depend on is still down, if few of their requests reach it.
  // That is not a recovery, so look for such a system.
  const outages = findOutages(cluster.nodes, names, groups);
  const outageOf = (node: Node) => outages.get(node.spec.group ?? "");
  const reached = nodes.flatMap((node) => (node.isReplica ? [] : (outageOf(node) ?? [])));
  const outage = reached.find(({ isBehindCache }) => !isBehindCache) ?? reached[0];
  if (outage === undefined) return undefined;
  const down = `${outage.system === "" ? "every node" : `"${outage.system}"`} ${outage.isEmpty ? "still has no replicas" : "is still down or paused"}`;
  if (reached.every(({ isOptional }) => isOptional)) {
    const group = groups.find(({ name }) => outages.get(name) === outage);
    const totals = Array.from(group?.operations.values() ?? [], ({ byStart }) =>
      sumBins(byStart, faultEndUs, Infinity),
    );
    const failed = totals.reduce((sum, one) => sum + one.failed, 0);
    const completed = totals.reduce((sum, one) => sum + one.succeeded, failed);
    const failures = `, and ${groupDigits(failed)} of the ${groupDigits(completed)} completed requests${group ? formatOwner(group) : ""} ${formatSpan(faultEndUs, endUs)} failed`;
    return { description: completed === 0 ? down : down + failures, advice: OWN_OBJECTIVE };
  }
  const isHiddenForever =
    outage.isBehindCache &&
    nodes.every((node) => {
      const stored = node.state === undefined ? undefined : node.program.recovery?.storedData?.(node.state);
      return stored === undefined || outageOf(node) === undefined || stored.lifetimeUs === Infinity;
    });
  return isHiddenForever
    ? {
        description: `${down}, behind a cache whose entries never expire`,
        advice: { text: "Give the cache a ttl, or send requests that miss it", needsLongerRun: false },
      }
    : { description: down };
}
