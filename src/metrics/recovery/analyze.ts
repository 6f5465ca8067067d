/**
 * Decides whether a system recovers after its last fault.
 *
 * The signals are the goodput and latency of every client group and operation, and every backlog. Each is compared with
 * its baseline from before the first fault. The "observation" is the time from the end of the last fault to the end of
 * the run. The verdict is one of:
 * - Recovered: all signals are normal again and stay normal.
 * - Not recovered: a signal is degraded throughout the second half of the observation, with no improving trend and no
 *   pending timer that could fix it. Either the failure is metastable (Bronson et al., HotOS 2021), or a permanent
 *   fault keeps causing it.
 * - Inconclusive: everything else.
 */
import { countLeading, formatInstant, formatTime } from "../../base/index.ts";
import { stepAt } from "../../runtime/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import { sumBins } from "../request-queries.ts";
import {
  changeScenario,
  KEEP_SENDING,
  LATER_FAULT,
  NO_LOAD_LEFT,
  RUN_LONGER,
  RUN_WITHOUT_FAULT,
  type Advice,
  type Recovery,
  type Silence,
} from "./recovery.ts";
import {
  checkDraining,
  checkDrains,
  checkSystem,
  checkWaits,
  endOfEarlierBacklog,
  endOfRaisedBacklogs,
  endOfStalledWork,
  findReplicationLag,
  findSaturation,
} from "./backlogs.ts";
import { checkDegradedResponses, findDegradedResponses } from "./degraded-responses.ts";
import { observedAtUs } from "./sampling.ts";
import {
  endOfFaults,
  formatOwner,
  truncateGroup,
  type ClientGroupEvidence,
  type FaultInterval,
  type Finding,
  type Outage,
  type RecoveryEvidence,
} from "./evidence.ts";
import { checkLoss, findLossIncrease } from "./message-loss.ts";
import {
  checkClientBacklog,
  checkClientGroup,
  checkPooledLatency,
  endOfRetries,
  endOfSteadyHarm,
  findDegradedMembers,
  findSlowdown,
  isBetweenFailures,
  lacksNormalLatency,
  MIN_GOODPUT,
  MINOR_SHARE,
  requestRate,
  worstOf,
} from "./requests.ts";
import { checkSlowMessages } from "./slow-series.ts";
import { BLOCKS, formatSpan, maximum, nextBinUs } from "./trend.ts";

/**
 * How long the run must continue after the last fault before the verdict can be "not recovered", µs. Under a permanent
 * fault, the verdict "recovered" requires the same time.
 */
const MIN_OBSERVATION_US = 5_000_000;
/**
 * For the verdict "recovered", goodput, latency and all backlogs must stay at their normal levels for at least this
 * long, µs.
 */
const MIN_STABLE_US = 2_000_000;
/**
 * To show that the system keeps working during a fault, such as a permanent crash, at least this many requests must
 * succeed while the fault is active.
 */
export const MIN_LASTING_SUCCESSES = 20;

/**
 * Once a system has been healthy for this many microseconds after a fault, it counts as recovered. A later degradation
 * may have another cause.
 */
const MIN_HEALTHY_US = 4_000_000;
/**
 * The minimum length, in microseconds, of a healthy period after the fault that rules out the verdict "not recovered".
 * The verdict is ruled out even if the system degrades again later.
 */
const MIN_HEALTHY_PERIOD_US = 10_000_000;
/** The number of time windows into which the run after the fault is divided when searching for a healthy period. */
const MAX_WINDOWS = 64;
/**
 * The minimum number of backlog samples after the fault. Trend detection splits the second half of these samples into
 * `BLOCKS` consecutive groups, and each group needs at least one sample.
 */
const MIN_SAMPLES = 2 * BLOCKS;
/** A fault can affect requests that started up to this many microseconds before it. */
const PRE_FAULT_MARGIN_US = 2 * REQUEST_BIN_US;
/**
 * Further faults can start while the recovery from one fault is being analyzed. At most this many of them are examined
 * individually.
 */
const MAX_LATER_FAULTS = 16;
/** An outage is total if at least this many requests fail for each one that succeeds. */
const FAILURES_PER_SUCCESS = 20;
/** The explanation of a verdict lists at most this many faults. */
const MAX_NAMED_FAULTS = 3;

/**
 * Returns the recovery verdict for one subgraph (a set of connected clients and systems) of a finished run. The
 * recovery time counts from the last fault. The cost is linear in the number of time bins and samples.
 */
export function analyzeRecovery(evidence: RecoveryEvidence): Recovery {
  const recovery = analyzeAfterFault(evidence);
  if (recovery.kind === "not-recovered" && evidence.isWithoutEffect)
    return inconclusive(
      evidence,
      withCaveat(recovery.reason, "no fault had an effect"),
      changeScenario("Remove the cause of this degradation to get a healthy baseline"),
    );
  const slowed = evidence.groups.find(({ slowedClient }) => slowedClient !== undefined)?.slowedClient;
  if (recovery.kind === "not-recovered" && slowed !== undefined)
    return inconclusive(
      evidence,
      withCaveat(recovery.reason, `a fault slows down the client ${slowed} itself`),
      changeScenario("End that fault to evaluate the system"),
    );
  if (recovery.kind !== "recovered") return recovery;
  const stopped = evidence.groups.find((group) => stopsEarly(group, evidence));
  if (stopped !== undefined) return stoppedTooEarly(stopped, evidence);
  if (evidence.isWithoutEffect) return { ...recovery, recoveryTimeUs: 0, isWithoutEffect: true };
  const { repeatingFault, isLasting, hasLastingFault } = evidence;
  const normalUs = recovery.faultEndUs + recovery.recoveryTimeUs;
  const slowdown =
    (isLasting
      ? (findLossIncrease(evidence, normalUs) ??
        findDegradedResponses(evidence) ??
        findSlowdown(evidence, normalUs))
      : undefined) ?? (hasLastingFault ? findReplicationLag(evidence) : undefined);
  const saturation = findSaturation(evidence);
  return {
    ...recovery,
    ...(saturation !== undefined && { saturation }),
    ...(repeatingFault && { repeatingFault: repeatingFault.description }),
    ...(hasLastingFault && { hasLastingFault }),
    ...(evidence.isOverridden && { isOverridden: true }),
    ...(evidence.ruleAction !== undefined && { ruleAction: evidence.ruleAction }),
    ...(slowdown !== undefined && { slowdown }),
  };
}

/**
 * Whether a client group stopped sending after the fault but before the system had recovered. The run then proves
 * nothing, because removing load ends even a metastable failure. A group that sent at most `MINOR_SHARE` of the requests until
 * then is too small for that.
 */
function stopsEarly(group: ClientGroupEvidence, evidence: RecoveryEvidence): boolean {
  const { stoppedUs } = group;
  const requestsOf = (groups: RecoveryEvidence["groups"]): number =>
    countRequests({ ...evidence, groups }, evidence.baselineStartUs, stoppedUs + REQUEST_BIN_US, "requests");
  return (
    stoppedUs >= evidence.faultEndUs &&
    stoppedUs < evidence.endUs &&
    requestsOf([group]) > MINOR_SHARE * requestsOf(evidence.groups) &&
    analyzeSignals(truncate(evidence, stoppedUs)).kind !== "recovered"
  );
}

/**
 * Returns the inconclusive verdict for a run in which `group` stopped sending requests before a recovery could be
 * confirmed.
 */
function stoppedTooEarly(group: ClientGroupEvidence, evidence: RecoveryEvidence): Recovery {
  return inconclusive(
    evidence,
    `the clients${formatOwner(group)} stopped at ${formatInstant(group.stoppedUs)}, before a recovery could be confirmed`,
    KEEP_SENDING,
  );
}

/**
 * Returns the time since which goodput, latency and all backlogs have been normal, µs. Returns undefined if the system
 * is still degraded when the next fault starts, or if the gap between the faults is too short to tell. A random dip
 * in a raised latency is not a recovery.
 *
 * @param before - The run's measurements up to the start of the next fault.
 */
export function normalSince(before: RecoveryEvidence): number | undefined {
  if (!isObservable(before)) return undefined;
  const evidence = truncate(before, before.endUs - PRE_FAULT_MARGIN_US);
  const findings = checkSignals(evidence);
  return findings.some((one) => isAbnormal(one) || one.isDip)
    ? undefined
    : lastNormalFrom(findings, evidence);
}

/**
 * Detects a system that was already degraded before its last fault started, so that the verdict does not blame that
 * fault. Returns text such as "the system was already degraded before 30 s", or undefined if that is not the case.
 *
 * An earlier degradation counts only if the same client group or system is also degraded at the end of the run. The
 * text may add the faults that preceded the degradation, although they are not necessarily its cause.
 */
export function describeOnset(evidence: RecoveryEvidence): string | undefined {
  const degradedOwners = (stage: RecoveryEvidence): Finding["owner"][] =>
    checkSignals(stage)
      .filter(({ state }) => state === "degraded" || state === "growing")
      .map(({ owner }) => owner);
  const stages = (evidence.earlierStages ?? []).filter(isObservable);
  if (stages.length === 0) return undefined;
  const owners = new Set(degradedOwners(evidence));
  const normal = stages.findLastIndex((stage) => normalSince(stage) !== undefined);
  const first = stages
    .slice(normal + 1)
    .find((stage) =>
      degradedOwners(truncate(stage, stage.endUs - PRE_FAULT_MARGIN_US)).some((one) => owners.has(one)),
    );
  if (first === undefined) return undefined;
  // If reconfiguration B replaces A, then "the end of A" and "the start of B" are the same event. Omit A, so that the
  // returned text mentions the event only once.
  const isReplaced = ({ toUs, withoutUndo }: FaultInterval): boolean =>
    first.intervals.some((next) => next.toUs === toUs && next.endEvent === withoutUndo?.endEvent);
  const preceding = first.intervals.filter(
    (one) => one.toUs > (stages[normal]?.endUs ?? -1) && !isReplaced(one),
  );
  const events = Array.from(
    new Set(preceding.map(({ endEvent, toUs }) => `${endEvent} at ${formatInstant(toUs)}`)),
  );
  const after =
    events.length > 0 && events.length <= MAX_NAMED_FAULTS ? `, after ${events.join(" and ")}` : "";
  return `the system was already degraded before ${formatInstant(first.endUs + 1)}${after}`;
}

/**
 * Returns true if enough time lies between the end of the last fault in `evidence` and the start of the next fault
 * (`evidence.endUs`) to decide whether the system recovered in between.
 */
export function isObservable(evidence: RecoveryEvidence): boolean {
  const { faultEndUs } = evidence;
  const lastUs = evidence.endUs - PRE_FAULT_MARGIN_US;
  return lastUs - faultEndUs >= BLOCKS * REQUEST_BIN_US && observedAtUs(evidence, faultEndUs) <= lastUs;
}

/**
 * Derives a verdict from the goodput, latency and backlogs after the fault, and checks for a relapse (the system
 * recovers and then degrades again).
 *
 * A relapse may be a delayed effect of the fault, or it may be unrelated, such as the system's own pauses, a burst of
 * arrivals, or cache entries that expire together. One run cannot distinguish these, so a relapse is inconclusive
 * unless the system then stays degraded.
 */
function analyzeAfterFault(evidence: RecoveryEvidence): Recovery {
  const { faultEndUs, startsUs, endUs } = evidence;
  const recovery = analyzeSignals(evidence);
  if (recovery.kind === "inconclusive") return recovery;
  const lastUs = recovery.kind === "recovered" ? faultEndUs + recovery.recoveryTimeUs : endUs;
  // Find the faults that start during the recovery, since they may explain a relapse. This list is normally empty,
  // because the analysis starts after the last fault. But the user can start it earlier, with the `from` option of a
  // metric such as `recovery-time`.
  const laterStartsUs = startsUs.filter((us) => us > faultEndUs && us < lastUs);
  const incident = findNewIncident(evidence, laterStartsUs);
  const symptoms = recovery.kind === "not-recovered" ? checkSignals(evidence) : [];
  const firstUs = incident?.recoveryTimeUs ?? firstRecoveryTime(evidence, lastUs, symptoms);
  const startUs = incident?.startUs ?? laterStartsUs.at(-1);
  if (firstUs === undefined || (recovery.kind === "not-recovered" && !isIntermittent(evidence, symptoms)))
    return recovery;
  const relapse =
    recovery.kind === "recovered"
      ? `until ${formatInstant(lastUs)}`
      : `intermittently until ${formatInstant(endUs)}`;
  if (evidence.hasOomKills === true && startUs === undefined)
    return inconclusive(
      evidence,
      `the system was degraded at times until ${formatInstant(lastUs)}`,
      changeScenario(
        "The kills can recur. Reduce the memory use, or state the acceptable availability in a claim",
      ),
    );
  if (firstUs === 0 && evidence.intervals.length > 0 && lacksNormalLatency(evidence))
    return inconclusive(
      evidence,
      `the system was degraded ${relapse}, and the baseline has too few requests to show when the degradation began`,
      LATER_FAULT,
    );
  if (
    firstUs === 0 &&
    startUs === undefined &&
    recovery.kind === "recovered" &&
    evidence.failsOnlyWithFaults === true
  )
    return recovery;
  const action = evidence.ruleAction === undefined ? "" : `; ${evidence.ruleAction}`;
  return inconclusive(
    evidence,
    firstUs === 0
      ? `all signals were normal at first, but the system later degraded ${relapse}${action}`
      : `the system was back to normal after ${formatTime(firstUs)}, but later degraded again ${relapse}${action}`,
    startUs !== undefined
      ? changeScenario(
          `A fault starts at ${formatInstant(startUs)}, within this time span. Use "from" and "to" to select one incident`,
        )
      : RUN_WITHOUT_FAULT,
  );
}

/**
 * Finds the first later fault that hits an already recovered system, and so begins a separate incident.
 *
 * @param startsUs - The start times of the faults that follow the fault being analyzed.
 * @returns That fault's start time, and how long the recovery before it took, counted from `evidence.faultEndUs`.
 */
function findNewIncident(
  evidence: RecoveryEvidence,
  startsUs: readonly number[],
): { startUs: number; recoveryTimeUs: number } | undefined {
  for (const startUs of startsUs.slice(0, MAX_LATER_FAULTS)) {
    const normalUs = normalSince(truncate(evidence, startUs));
    if (normalUs !== undefined && normalUs < startUs)
      return { startUs, recoveryTimeUs: normalUs - evidence.faultEndUs };
  }
  return undefined;
}

/**
 * Returns the time that the system took to recover for the first time, ignoring any later relapse. Analyzes
 * increasingly long prefixes of the run, up to `toUs`, until one ends in a healthy period. Returns undefined if none
 * does.
 *
 * @param symptoms - The problems at the end of the run, such as a high failure rate. For an earlier period to count as
 *   healthy, each of these problems must be clearly less severe in that period.
 */
export function firstRecoveryTime(
  evidence: RecoveryEvidence,
  toUs: number,
  symptoms: readonly Finding[] = [],
): number | undefined {
  const { faultEndUs } = evidence;
  if (faultEndUs + MIN_OBSERVATION_US >= toUs) return undefined;
  const harmEndUs = Math.max(
    endOfSteadyHarm(evidence),
    endOfEarlierBacklog(evidence) + MIN_HEALTHY_US,
    endOfRaisedBacklogs(evidence),
    endOfStalledWork(evidence),
  );
  // Choose the shortest time span after the fault that the loop below examines. It must extend well past the last
  // retry, so that a lull between two waves of retries is not mistaken for a recovery. For example, if retries continue
  // for 30 s, the span is at least 40 s.
  const retriesUs = endOfRetries(evidence, toUs) - faultEndUs;
  const minSpanUs = Math.max(
    MIN_OBSERVATION_US,
    retriesUs + Math.max(MIN_HEALTHY_US, retriesUs / 3),
    // If message delivery is configured with a delay, the fault's effect can appear that much later. So cover at least
    // twice that delay after the end of the fault.
    2 * (evidence.delayUs ?? 0),
  );
  for (let spanUs = minSpanUs; faultEndUs + spanUs < toUs; spanUs *= 1.5) {
    if (faultEndUs + spanUs < harmEndUs) continue;
    const prefix = truncate(evidence, faultEndUs + spanUs);
    const early = analyzeSignals(prefix);
    if (
      early.kind === "recovered" &&
      spanUs - early.recoveryTimeUs >= Math.max(MIN_HEALTHY_US, spanUs / 2) &&
      isHealthyPeriod(evidence, symptoms, faultEndUs + early.recoveryTimeUs, faultEndUs + spanUs) &&
      !checkSignals(prefix).some(({ isDip }) => isDip)
    )
      return early.recoveryTimeUs;
  }
  return undefined;
}

/**
 * Double-checks a time span that looks healthy, because it may just contain too few requests to show a problem. Returns
 * true if both of these hold:
 * - The span is not simply a gap between two failed requests of an infrequent operation type.
 * - Each problem in `symptoms` is significantly less severe in the span than at the end of the run. Problems without an
 *   `isBetterIn` test are ignored.
 */
function isHealthyPeriod(
  evidence: RecoveryEvidence,
  symptoms: readonly Finding[],
  fromUs: number,
  toUs: number,
): boolean {
  return (
    !isBetweenFailures(evidence, fromUs, toUs) &&
    symptoms.every(({ isBetterIn }) => isBetterIn?.(fromUs, toUs) ?? true)
  );
}

/**
 * Whether the degradation comes and goes instead of persisting. That is the case if no backlog keeps growing and the
 * system was recently healthy for at least `MIN_OBSERVATION_US`. "Recently" means that this healthy period ends in the
 * last quarter of the time after the fault.
 */
function isIntermittent(evidence: RecoveryEvidence, symptoms: readonly Finding[]): boolean {
  const stepUs = (evidence.endUs - evidence.faultEndUs) / MAX_WINDOWS;
  const spanUs = Math.max(MIN_OBSERVATION_US, Math.min(evidence.cycleUs ?? 0, (MAX_WINDOWS / 2) * stepUs));
  const endsUs = Array.from({ length: MAX_WINDOWS / 4 }, (_, index) => evidence.endUs - index * stepUs);
  return (
    !isAnyGrowing(evidence, symptoms) && findHealthyWindow(evidence, symptoms, endsUs, spanUs) !== undefined
  );
}

/**
 * Looks for a long healthy period from `fromUs` on, which is evidence against the verdict "not recovered". Returns a
 * description of the period, or undefined if there is none.
 *
 * Always returns undefined under a permanent fault, because outages that keep recurring then show that the system does
 * not tolerate the fault.
 *
 * @param observedUs - The time observed after the fault. The longer it is, the longer the healthy period must be.
 * @param mayGrowAnyway - Whether to accept a healthy period even if a backlog keeps growing. Set it if the system is
 *   also degraded without faults.
 */
export function describeHealthyPeriod(
  evidence: RecoveryEvidence,
  fromUs: number,
  observedUs: number,
  mayGrowAnyway = false,
): string | undefined {
  if (evidence.isLasting) return undefined;
  const symptoms = checkSignals(evidence);
  if (!mayGrowAnyway && isAnyGrowing(evidence, symptoms)) return undefined;
  const spanUs = Math.max(MIN_HEALTHY_PERIOD_US, observedUs / BLOCKS, evidence.cycleUs ?? 0);
  const stepUs = Math.max(spanUs / 2, (evidence.endUs - fromUs) / MAX_WINDOWS);
  const endsUs = [];
  for (let us = fromUs + spanUs; us <= evidence.endUs; us += stepUs) endsUs.push(nextBinUs(us));
  const toUs = findHealthyWindow(evidence, symptoms, endsUs, spanUs);
  return toUs === undefined
    ? undefined
    : `all signals are within their limits ${formatSpan(toUs - spanUs, toUs)}`;
}

/**
 * Whether any backlog, or the number of requests in flight, keeps growing. Callers check this before they trust a
 * healthy-looking period, because slow growth is visible only over a long time.
 */
function isAnyGrowing(evidence: RecoveryEvidence, symptoms: readonly Finding[]): boolean {
  return [
    ...symptoms,
    ...evidence.systems.flatMap((system) => checkWaits(system, evidence)),
    ...evidence.groups.flatMap((group) => checkClientBacklog(group, evidence)),
  ].some(({ state }) => state === "growing");
}

/** Returns the first time in `endsUs` that ends a window of `spanUs` in which none of the symptoms appear. */
function findHealthyWindow(
  evidence: RecoveryEvidence,
  symptoms: readonly Finding[],
  endsUs: readonly number[],
  spanUs: number,
): number | undefined {
  // Similar client groups are normally merged and analyzed as one. A short window has few requests, so the failures of
  // one degraded group can pass for noise in the merged counts. So also check each degraded group on its own.
  const groups = evidence.groups.flatMap((group) => [group, ...findDegradedMembers(group, evidence)]);
  const separated = { ...evidence, groups };
  return endsUs.find((toUs) => {
    if (!isHealthyPeriod(separated, symptoms, toUs - spanUs, toUs)) return false;
    const window = analyzeSignals({ ...truncate(separated, toUs), faultEndUs: toUs - spanUs });
    return window.kind === "recovered" && window.recoveryTimeUs === 0;
  });
}

/**
 * Returns the run's measurements cut off at `endUs`. A request that started before `endUs` keeps its outcome and
 * latency, even if it completed later.
 */
export function truncate(evidence: RecoveryEvidence, endUs: number): RecoveryEvidence {
  const { groups, sampleTimesUs, systems, pendingEvents } = evidence;
  const rows = countLeading(sampleTimesUs.length, (row) => sampleTimesUs[row]! <= endUs);
  return {
    ...evidence,
    endUs,
    groups: groups.map((group) => truncateGroup(group, endUs)),
    sampleTimesUs: sampleTimesUs.slice(0, rows),
    pendingEvents: pendingEvents.slice(0, rows),
    systems: systems.map((system) => ({
      ...system,
      backlog: system.backlog.slice(0, rows),
      lag: system.lag.slice(0, rows),
      inFlight: system.inFlight.slice(0, rows),
      warmth: system.warmth.slice(0, rows),
      burst: system.burst.slice(0, rows),
      completed: system.completed.slice(0, rows),
      dropped: system.dropped.slice(0, rows),
      degraded: system.degraded.slice(0, rows),
      injected: system.injected.slice(0, rows),
      waits: system.waits.map((one) => ({ ...one, waitsUs: one.waitsUs.slice(0, rows) })),
    })),
  };
}

function analyzeSignals(evidence: RecoveryEvidence): Recovery {
  const { faultEndUs, endUs, isLasting, pendingAction } = evidence;
  const observedUs = endUs - faultEndUs;
  if (observedUs <= 0) {
    const isLoad = evidence.intervals.some((one) => one.isLoad && one.toUs === faultEndUs);
    return inconclusive(
      evidence,
      `the last ${isLoad ? "load change" : "fault"} is not over until ${formatInstant(faultEndUs)}`,
    );
  }
  const tooShort = `the observation after the last fault or load change lasts only ${formatTime(observedUs)}`;
  if (observedUs < (isLasting ? MIN_OBSERVATION_US : MIN_STABLE_US)) return inconclusive(evidence, tooShort);

  const findings = checkSignals(evidence);
  const abnormal = findings.filter(isAbnormal);
  if (abnormal.length === 0) return confirmRecovery(findings, evidence);

  const pendingEvents: Finding = {
    ...checkDraining("the number of pending timers and messages", evidence.pendingEvents, evidence),
    isHint: true,
  };
  const inState = (...states: Finding["state"][]): Finding[] =>
    states.flatMap((wanted) => [...findings, pendingEvents].filter(({ state }) => state === wanted));
  const degraded = inState("degraded", "growing");
  const [blamed] = withOutages(findings, evidence);
  // Check whether some operation cannot succeed because a system that it needs is down. If so, ignore improving trends
  // and pending timers below, because they cannot bring a recovery. The resulting verdict is later verified by
  // simulating past the end of the run.
  const isBlocked = blamed?.outage.isRequired === true;
  // Look for a sign that the system may still recover, which makes the verdict "inconclusive" instead of "not
  // recovered". A backlog without a trend (`wandering`) is such a sign, because it might drain by chance. Disregard it
  // if another backlog is growing, or if nearly every request fails.
  const [improvement] =
    inState("growing").length > 0 || isTotalOutage(evidence)
      ? inState("draining", "improving")
      : inState("draining", "improving", "wandering");
  const worst = worstOf(degraded);
  const symptom = worst ?? abnormal[0];
  const failures = worstOf(abnormal.filter(({ severity = 0 }) => severity > 2 - MIN_GOODPUT));
  if (improvement !== undefined && symptom!.advice === undefined && !isBlocked) {
    // One measurement (`improvement`) suggests that the system may still recover, but it can mislead: a backlog may
    // shrink only because its work moves to another queue. So start the verdict's explanation with the first of these
    // that exists:
    // 1. A growing backlog.
    // 2. The highest failure rate, if it exceeds the tolerance.
    // 3. An abnormal measurement of the same system as `improvement`.
    // 4. `improvement` itself.
    const isOfSystem = evidence.systems.some(({ name }) => name === improvement.owner);
    const main =
      inState("growing")[0] ??
      failures ??
      (improvement.isHint === true
        ? symptom!
        : (abnormal.find(({ owner }) => isOfSystem && owner === improvement.owner) ?? improvement));
    const isContrast = improvement.isHint === true || main.state !== improvement.state;
    return undecided(
      evidence,
      improvement,
      main.description === improvement.description
        ? improvement.description!
        : isContrast
          ? withCaveat(main.description!, improvement.description!)
          : `${main.description!}, and ${improvement.description!}`,
    );
  }
  if (degraded.length === 0) {
    const reason = [...describeOutage(evidence.outages.get(symptom!.owner!)), symptom!.description!].join(
      "; ",
    );
    return symptom!.advice === undefined
      ? undecided(evidence, symptom!, reason)
      : inconclusive(evidence, reason, symptom!.advice);
  }
  if (observedUs < MIN_OBSERVATION_US) return inconclusive(evidence, tooShort);
  const main = blamed?.finding ?? worst!;
  // If every request of a client group fails, its other failure rates and latencies would only understate that.
  const others = degraded.filter(
    (one) => one === main || main.severity !== 2 || one.owner !== main.owner || one.severity === undefined,
  );
  const symptoms = Array.from(new Set([main.description!, lastSymptom(others, evidence).description!]));
  const cause = describeOutage(blamed?.outage);
  if (!isBlocked && pendingAction !== undefined)
    return inconclusive(
      evidence,
      withCaveat([...cause, symptoms[0]!].join("; "), pendingAction),
      evidence.pendingAdvice,
    );
  const repair = evidence.intervals.find(({ isRepaired, toUs }) => isRepaired && toUs === faultEndUs);
  return {
    kind: "not-recovered",
    faultEndUs,
    ...(repair && { origin: repair.endEvent }),
    withinUs: observedUs,
    faults: evidence.faults,
    reason: [...cause, ...symptoms].join("; "),
  };
}

/**
 * Whether no request has succeeded under a permanent fault, or nearly all have failed in the second half of a long
 * enough observation.
 */
function isTotalOutage(evidence: RecoveryEvidence): boolean {
  const { faultEndUs, endUs, hasLastingFault } = evidence;
  const halfUs = (endUs - faultEndUs) / 2;
  if (hasLastingFault && countRequests(evidence, faultEndUs, Infinity, "succeeded") === 0) return true;
  const late = (column: "succeeded" | "failed"): number =>
    countRequests(evidence, endUs - halfUs, Infinity, column);
  return (
    halfUs >= MIN_OBSERVATION_US && late("failed") >= FAILURES_PER_SUCCESS * Math.max(1, late("succeeded"))
  );
}

/** Returns the last of some findings, unless its system's backlog is small compared with that of an earlier one. */
function lastSymptom(findings: readonly Finding[], { systems }: RecoveryEvidence): Finding {
  const sizes = new Map(systems.map(({ name, backlog }) => [name, backlog.at(-1) ?? 0]));
  const largest = maximum(findings.map(({ owner }) => sizes.get(owner!) ?? 0));
  return findings.findLast(({ owner }) => (sizes.get(owner!) || Infinity) >= largest / 10)!;
}

function describeOutage(outage: Outage | undefined): string[] {
  if (outage === undefined) return [];
  return [
    `${outage.system === "" ? "every node" : `"${outage.system}"`} ${outage.isEmpty ? "has no replicas" : "is down or paused"}`,
  ];
}

/**
 * Returns the names of the degraded client groups and systems that cannot complete some operation at all, because it
 * needs a system that is down.
 */
export function blockedByOutage(evidence: RecoveryEvidence): string[] {
  return withOutages(checkSignals(evidence), evidence)
    .filter(({ outage }) => outage.isRequired)
    .map(({ finding }) => finding.owner!);
}

/**
 * Pairs each degraded measurement with a possible cause: a system that is down and that the measurement's owner (a
 * client group or system) depends on. Outages that make some operation fail every time are listed first.
 */
function withOutages(
  findings: readonly Finding[],
  { outages }: RecoveryEvidence,
): { finding: Finding; outage: Outage }[] {
  return findings
    .filter(({ state }) => state === "degraded" || state === "growing")
    .flatMap((finding) => {
      const outage = outages.get(finding.owner!);
      return outage === undefined ? [] : [{ finding, outage }];
    })
    .sort(
      (a, b) =>
        Number(b.outage.isRequired) - Number(a.outage.isRequired) ||
        (b.finding.severity ?? 0) - (a.finding.severity ?? 0),
    );
}

/**
 * Checks whether goodput, latency and every backlog have returned to their levels from before the fault.
 *
 * If another fault starts during the recovery, the checks are repeated from the end of that fault, and so on. This is
 * needed because the checks are most sensitive just after the fault that they start from, and can dismiss a later peak
 * as noise.
 */
export function checkSignals(evidence: RecoveryEvidence): Finding[] {
  const findings = checkSignalsAfterFault(evidence);
  let { faultEndUs } = evidence;
  for (let count = 1; endOfFaults(evidence) > faultEndUs && !findings.some(isAbnormal); count++) {
    const normalUs = lastNormalFrom(findings, evidence);
    const nextUs =
      count < MAX_LATER_FAULTS ? Math.min(normalUs, endOfFaults(evidence, normalUs)) : endOfFaults(evidence);
    if (nextUs <= faultEndUs || !isObservable({ ...evidence, faultEndUs: nextUs })) break;
    faultEndUs = nextUs;
    const later = checkSignalsAfterFault({ ...evidence, faultEndUs });
    findings.push(...later.filter((one) => isAbnormal(one) || (one.normalFromUs ?? 0) > normalUs));
  }
  return findings;
}

function checkSignalsAfterFault(evidence: RecoveryEvidence): Finding[] {
  const { faultEndUs, groups, systems } = evidence;
  const requestsPerUs = requestRate(
    groups.flatMap(({ operations }) => Array.from(operations.values(), ({ byStart }) => byStart)),
    faultEndUs,
  );
  const checkEach = <T extends { name: string }>(
    owners: readonly T[],
    check: (owner: T) => Finding | Finding[],
  ): Finding[] =>
    owners.flatMap((owner) => [check(owner)].flat().map((finding) => ({ ...finding, owner: owner.name })));
  const findings = [
    ...checkEach(groups, (group) => checkClientGroup(group, evidence)),
    checkPooledLatency(evidence),
    ...checkEach(systems, (system) => [
      ...checkSystem(system, requestsPerUs, evidence),
      ...checkSlowMessages(system, evidence),
      ...(system.isAsync ? [checkLoss(system, evidence)] : []),
      checkDegradedResponses(system, evidence),
    ]),
  ];
  // Look for growing queues at CPUs, disks and links, unless the overload has already shown up as a growing backlog.
  // The replication backlogs of `stores` do not count here, because they do not reveal which resource is overloaded.
  const stores = new Set(systems.filter(({ isReplicated }) => isReplicated).map(({ name }) => name));
  if (!findings.some(({ state, owner }) => state === "growing" && !stores.has(owner!)))
    findings.push(...checkEach(systems, (system) => checkWaits(system, evidence)));
  // As a last resort, look for hidden queues: requests in flight at the clients, and work that is still draining from
  // CPUs, disks and links. Skip this if a problem has already been found, because it would usually be reported a second
  // time.
  if (!findings.some(isAbnormal))
    findings.push(
      ...checkEach(groups, (group) => checkClientBacklog(group, evidence)),
      ...checkEach(systems, (system) => checkDrains(system, evidence)),
    );
  return findings;
}

/**
 * Returns the name of the measurement, such as `the backlog of "api"`, that returns to its normal level exactly at
 * `normalUs`, if there is one. If a backlog and a latency both do, returns the backlog, because it causes the latency.
 */
export function findSignalNormalAt(evidence: RecoveryEvidence, normalUs: number): string | undefined {
  // A backlog that only stops counting has not returned to normal.
  const systems = evidence.systems.filter(({ retiredUs = [] }) =>
    retiredUs.every((us) => Math.abs(us - normalUs) > 1_000_000),
  );
  return checkSignals({ ...evidence, systems }).findLast(({ normalFromUs }) => normalFromUs === normalUs)
    ?.signal;
}

function lastNormalFrom(findings: readonly Finding[], evidence: RecoveryEvidence): number {
  const { faultEndUs, matchesControlUs: [fromUs, toUs] = [0, 0] } = evidence;
  const lastUs = maximum(findings.map(({ normalFromUs = 0 }) => normalFromUs));
  const normalUs = Math.max(faultEndUs, lastUs <= toUs ? Math.min(lastUs, fromUs) : lastUs);
  return endOfReadinessGap(evidence, endOfBlocking(evidence, normalUs));
}

/**
 * Returns the time of the first request that tests an apparent recovery at `normalUs`, if the requests before it failed
 * and the gap exceeds 2 s. The system may have recovered at any time in the gap.
 */
export function findFirstTestUs(
  evidence: RecoveryEvidence,
  normalUs: number,
  recoveryTimeUs: number,
): number | undefined {
  const failing = evidence.groups
    .flatMap(({ operations }) => Array.from(operations.values()))
    .map(({ byStart }) => ({
      ...byStart,
      next: countLeading(byStart.timesUs.length, (row) => byStart.timesUs[row]! < normalUs),
    }))
    .filter(
      ({ timesUs, succeeded, failed, next }) =>
        failed[next - 1]! > 0 && succeeded[next - 1] === 0 && timesUs[next - 1]! >= normalUs - recoveryTimeUs,
    );
  // Another signal, such as a backlog, may have determined the recovery long after the last failure.
  if (!failing.some(({ lastEndUs, next }) => lastEndUs[next - 1]! >= normalUs - MIN_STABLE_US))
    return undefined;
  const nextUs = failing.reduce((us, { timesUs, next }) => Math.min(us, timesUs[next] ?? Infinity), Infinity);
  const isUntested = nextUs < Infinity && nextUs - normalUs > MIN_STABLE_US;
  return isUntested ? nextUs + REQUEST_BIN_US : undefined;
}

/**
 * Postpones an apparent recovery at `normalUs` until a replica set that was failing requests has a ready replica again.
 * With little traffic, the last failed request can come long before that. A success in between shows that the clients
 * no longer need the set.
 */
function endOfReadinessGap(evidence: RecoveryEvidence, normalUs: number): number {
  const endsUs = (evidence.readinessGaps ?? [])
    .filter(
      ({ fromUs, toUs }) =>
        fromUs <= normalUs &&
        toUs > normalUs &&
        countRequests(evidence, fromUs, toUs, "failed") > 0 &&
        countRequests(evidence, normalUs, toUs - REQUEST_BIN_US, "succeeded") === 0,
    )
    .map(({ toUs }) => toUs);
  return Math.max(normalUs, ...endsUs);
}

/**
 * Returns the findings for each goodput, latency or backlog that is not back at its normal level at the end of the run.
 */
export function findAbnormalSignals(evidence: RecoveryEvidence): Finding[] {
  return checkSignals(evidence).filter(isAbnormal);
}

function isAbnormal({ state, isHint }: Finding): boolean {
  return state !== "normal" && isHint !== true;
}

/**
 * Returns the verdict for a run that ends with goodput, latency and all backlogs back at their usual levels. The
 * verdict is "recovered" only if they have stayed there for long enough while clients were sending requests.
 */
function confirmRecovery(findings: readonly Finding[], evidence: RecoveryEvidence): Recovery {
  const { faultEndUs, endUs, isLasting, faults, systems, sampleTimesUs } = evidence;
  const normalFromUs = lastNormalFrom(findings, evidence);
  const recoveryTimeUs = normalFromUs - faultEndUs;
  const confirmedUs = normalFromUs + Math.max(MIN_STABLE_US, recoveryTimeUs / 4);
  if (endUs < confirmedUs)
    return inconclusive(
      evidence,
      `the last sign of harm is only ${formatTime(Math.max(0, endUs - normalFromUs))} before the end, so the system must be observed until at least ${Math.ceil(confirmedUs / 1e6)} s`,
    );
  const stepUs = stepAt(faultEndUs);
  const first = countLeading(sampleTimesUs.length, (row) => sampleTimesUs[row]! <= faultEndUs);
  if (stepUs > REQUEST_BIN_US && sampleTimesUs.length - first < MIN_SAMPLES)
    return inconclusive(
      evidence,
      `backlogs are sampled only every ${formatTime(stepUs)} this late in a run, so they must be observed until at least ${Math.ceil((faultEndUs - (faultEndUs % stepUs) + MIN_SAMPLES * stepUs) / 1e6)} s`,
    );
  if (evidence.mask !== undefined)
    return haveClientsStopped(evidence)
      ? inconclusive(
          evidence,
          `${evidence.mask.description}${evidence.mask.isStoppedClient === true ? "" : ", but the clients have stopped"}`,
          KEEP_SENDING,
        )
      : inconclusive(
          evidence,
          [evidence.mask.description, findDegradedResponses(evidence) ?? []].flat().join("; "),
          evidence.mask.advice,
        );
  if (evidence.hasLastingFault && countRequests(evidence, 0, evidence.faultStartUs, "succeeded") === 0)
    return inconclusive(
      evidence,
      "no request succeeded before the fault, so there is no baseline",
      LATER_FAULT,
    );
  const successes = countRequests(evidence, faultEndUs, Infinity, "succeeded");
  if (successes >= (isLasting ? MIN_LASTING_SUCCESSES : 1)) {
    const asyncSystems = (evidence.hasLastingFault ? systems : [])
      .filter((one) => one.isAsync || one.defersWrites || (one.holdsAcknowledged && maximum(one.backlog) > 0))
      .map(({ name }) => name);
    return {
      kind: "recovered",
      faultEndUs,
      recoveryTimeUs,
      faults,
      ...(asyncSystems.length > 0 && { asyncSystems }),
    };
  }
  if (countRequests(evidence, faultEndUs, Infinity, "requests") === 0)
    return inconclusive(
      evidence,
      "no request started after the last fault",
      evidence.hasLoadLeft ? RUN_LONGER : KEEP_SENDING,
    );
  return inconclusive(
    evidence,
    `of the requests that started after the last fault, ${successes === 0 ? "none" : `only ${successes}`} succeeded before the end of the run`,
  );
}

/**
 * Whether the clients have stopped sending. That is the case if they sent nothing in the second half of the time after
 * the fault, and would have sent many requests at their earlier rate.
 */
function haveClientsStopped(evidence: RecoveryEvidence): boolean {
  const { faultEndUs, endUs } = evidence;
  const halfUs = (endUs - faultEndUs) / 2;
  return (
    countRequests(evidence, endUs - halfUs, Infinity, "requests") === 0 &&
    halfUs * baselineRequestsPerUs(evidence) > MIN_LASTING_SUCCESSES
  );
}

function baselineRequestsPerUs(evidence: RecoveryEvidence): number {
  const { baselineStartUs, faultStartUs } = evidence;
  return (
    countRequests(evidence, baselineStartUs, faultStartUs, "requests") / (faultStartUs - baselineStartUs)
  );
}

/**
 * Returns the gap in traffic from `sinceUs` until the next request starts. Returns undefined unless the gap exceeds 2 s
 * and would have held more than 20 requests at the rate from before the fault.
 */
export function findSilence(evidence: RecoveryEvidence, sinceUs: number): Silence | undefined {
  const fromUs = Math.ceil(sinceUs / REQUEST_BIN_US) * REQUEST_BIN_US;
  const nextUs = evidence.groups
    .flatMap(({ operations }) => Array.from(operations.values()))
    .map(({ byStart: { timesUs } }) => timesUs[countLeading(timesUs.length, (row) => timesUs[row]! < fromUs)])
    .reduce<number>((first, us = Infinity) => Math.min(first, us), Infinity);
  const toUs = Math.min(nextUs, evidence.endUs);
  const isUnusual =
    toUs - fromUs > MIN_STABLE_US &&
    (toUs - fromUs) * baselineRequestsPerUs(evidence) > MIN_LASTING_SUCCESSES;
  return isUnusual ? { fromUs, toUs } : undefined;
}

/**
 * Postpones an apparent recovery at the time `fromUs` if closed-loop clients were still blocked then. Returns the time
 * at which they were unblocked, or `fromUs` if they were sending or merely idle.
 *
 * Clients that are waiting for responses send nothing. Without traffic, goodput, latency and backlogs all look normal,
 * so that wait must not be mistaken for a recovery.
 */
function endOfBlocking(evidence: RecoveryEvidence, fromUs: number): number {
  const silence = findSilence(evidence, fromUs);
  if (silence === undefined) return fromUs;
  const unblockedUs = evidence.groups
    .filter(({ closedLoopClients }) => closedLoopClients > 0)
    .flatMap(({ operations }) => Array.from(operations.values()))
    .flatMap(({ byStart }) => byStart.lastEndUs.filter((_, row) => byStart.timesUs[row]! < silence.fromUs))
    .reduce((last, us) => Math.max(last, us), fromUs);
  return unblockedUs - fromUs > MIN_STABLE_US ? Math.min(unblockedUs, silence.toUs) : fromUs;
}

export function countRequests(
  { groups }: RecoveryEvidence,
  fromUs: number,
  toUs: number,
  column: "requests" | "succeeded" | "failed",
): number {
  const series = groups.flatMap(({ operations }) => Array.from(operations.values()));
  return series.reduce((sum, { byStart }) => sum + sumBins(byStart, fromUs, toUs)[column], 0);
}

/**
 * Returns an inconclusive verdict for an abnormal measurement, and recommends a longer run.
 *
 * Sets the verdict's `plateau` field if the measurement has no trend and no timer or fault is pending. That field warns
 * that a longer run may not help.
 */
function undecided(evidence: RecoveryEvidence, { state, isAsync }: Finding, reason: string): Recovery {
  const isPlateau = (state === "wandering" || state === "unclear") && evidence.pendingAction === undefined;
  return {
    ...inconclusive(evidence, reason),
    ...(isPlateau ? { plateau: reason, ...(isAsync && { isAsyncPlateau: true }) } : {}),
  };
}

/** Returns an inconclusive verdict. `reason` is a clause without a final period. */
export function inconclusive(
  { faultEndUs, hasLoadLeft, repeatingFault }: RecoveryEvidence,
  reason: string,
  advice: Advice = RUN_LONGER,
): Extract<Recovery, { kind: "inconclusive" }> {
  const { text, needsLongerRun } =
    advice === RUN_LONGER && !hasLoadLeft
      ? NO_LOAD_LEFT
      : advice.needsLongerRun && repeatingFault?.isEndless === true
        ? changeScenario(adviseEnding(repeatingFault))
        : advice;
  return { kind: "inconclusive", faultEndUs, reason: `${reason}. ${text}`, needsLongerRun };
}

/** Returns the advice for a fault that repeats forever, without a final period. A longer run does not help then. */
export function adviseEnding({ description }: NonNullable<RecoveryEvidence["repeatingFault"]>): string {
  return `${description}: set its "until", and end the run well after that`;
}

/** Joins two clauses with "but", or with "and" if either already has a "but". */
export function withCaveat(clause: string, caveat: string): string {
  return `${clause}, ${(clause + caveat).includes(", but ") ? "and" : "but"} ${caveat}`;
}
