/**
 * Measures the recovery time of a run with several faults. Control runs determine which faults the time can be measured
 * from.
 */
import { groupBy } from "../../../base/index.ts";
import {
  analyzeRecovery,
  findIncidents,
  findSignalNormalAt,
  findSilence,
  findStragglers,
  mergeOverlapping,
  normalSince,
  timeRecoveries,
  typicalMaxDurationUs,
  type FaultInterval,
  type Incident,
  type Recovery,
  type RecoveryEvidence,
  type TimedRecovery,
} from "../../../metrics/index.ts";
import {
  CONTROL_MARGIN_US,
  differsFromControl,
  evidenceWithout,
  isEverWorse,
  MAX_FACTOR,
  withLatencies,
  type CheckedRun,
} from "./control-run.ts";
import { disturbancesOf } from "./disturbances.ts";
import type { Stop } from "./extra-run.ts";
import { recoveryEvidence } from "./recovery-evidence.ts";

export type Recovered = Extract<Recovery, { kind: "recovered" }>;

/** A run has no recovery time if more distinct faults than this need a control run. */
const MAX_TESTED_FAULTS = 12;
/** Recovery times that differ by at most this amount are considered equal, however short they are. */
const RECOVERY_NOISE_US = 500_000;

/**
 * Returns the evidence of a recovered run without its harmless faults, meaning those that make no signal significantly
 * worse. Left in, a harmless fault could shorten the baseline, relax the limits or determine where an incident ends.
 *
 * A fault that improves a degraded system (a mitigation) is not removed, because it may be the only fault in its
 * incident. Returns a `Stop` if a control run does not finish.
 */
export function withoutHarmlessFaults(run: CheckedRun, evidence: RecoveryEvidence): RecoveryEvidence | Stop {
  const { names, intervals, endUs } = evidence;
  const groups = groupRepetitions(intervals);
  if (groups.length < 2 || groups.length > MAX_TESTED_FAULTS) return evidence;
  // Test each fault with the known harmless faults already removed. Otherwise, two redundant faults would both look
  // harmless, since either one causes the damage without the other.
  const harmless: FaultInterval[][] = [];
  for (const group of groups.toReversed()) {
    const first = group[0]!;
    const stage = evidence.earlierStages?.find((one) => one.endUs > first.toUs) ?? evidence;
    const mayMitigate = isDegradedAfter(stage, [first]);
    const matters = differsFromControl(run, evidence, [...harmless.flat(), ...group], first, mayMitigate);
    if (typeof matters === "object") return matters;
    if (!matters) harmless.push(group);
  }
  const keys = new Set(harmless.map(([first]) => first!.key));
  // A reconfiguration that replaces a harmful setting can look harmless, because its control run keeps the harmful
  // setting. Do not remove it.
  const tested = new Set(groups.map(([first]) => first!.key));
  const harmfulIds = new Set<number | undefined>();
  for (const { id, key, replaces = [] } of disturbancesOf(run.cluster, endUs)) {
    if (replaces.some((earlier) => harmfulIds.has(earlier))) keys.delete(key);
    if (tested.has(key) && !keys.has(key)) harmfulIds.add(id);
  }
  return keys.size === 0 || keys.size === groups.length
    ? evidence
    : {
        ...withLatencies(recoveryEvidence(run.cluster, names, undefined, endUs, keys)!, evidence),
        matchesControlUs: evidence.matchesControlUs,
      };
}

/**
 * Replaces the verdict's recovery time, which is measured from the last fault, with the longest recovery time of any
 * incident in the run. Returns a `Stop` if a control run does not finish.
 *
 * @param recovery - The verdict of `analyzeRecovery` for `evidence`.
 * @param isFromLookahead - Whether the verdict's time comes from continuing the run past its end, rather than from
 *   `evidence`.
 */
export function withLongestRecovery(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  recovery: Recovered,
  isFromLookahead = false,
): Recovered | Stop {
  if (recovery.isWithoutEffect) return recovery;
  if (evidence.earlierStages === undefined) return { ...recovery, coversLastFaultOnly: true };
  const lastUs = recovery.faultEndUs + recovery.recoveryTimeUs;
  const incidents = findIncidents(evidence, lastUs);
  const observeFrom = ({ stage, normalUs }: Incident, faultEndUs: number): number | undefined => {
    if (faultEndUs === evidence.faultEndUs) return lastUs;
    // Do not use the whole run's evidence if a permanent fault or load change follows the incident. Under a permanent
    // change, the limits within which a signal counts as normal are looser.
    const hasSameLimits =
      stage.hasLastingFault === evidence.hasLastingFault &&
      stage.isLoadChanged === evidence.isLoadChanged &&
      stage.isLoadRaised === evidence.isLoadRaised;
    if (isFromLookahead || !hasSameLimits) return undefined;
    const since = analyzeRecovery({ ...evidence, faultEndUs });
    if (since.kind !== "recovered") return undefined;
    const us = faultEndUs + since.recoveryTimeUs;
    // Degradation after the end of a later fault, such as the catch-up of a restarted replica, is a separate incident.
    const coversAnother = incidents.some(
      (one) => one.stage.faultEndUs > normalUs && one.stage.faultEndUs < Math.min(us, one.normalUs),
    );
    return coversAnother ? undefined : us;
  };
  let longest: (TimedRecovery & Pick<Incident, "stage">) | undefined;
  let tested = 0;
  for (const incident of incidents.toReversed().sort((a, b) => maxTimeUs(b) - maxTimeUs(a))) {
    if (maxTimeUs(incident) <= (longest?.recoveryTimeUs ?? 0)) break;
    tested += groupRepetitions(incident.faults).length;
    if (tested > MAX_TESTED_FAULTS) return { ...recovery, coversLastFaultOnly: true };
    const causes = findCauses(run, evidence, incident);
    if ("advice" in causes) return causes;
    let stop: Stop | undefined;
    const withoutFaultsFrom = (us: number): RecoveryEvidence | undefined => {
      const later = evidence.intervals.filter(({ fromUs }) => fromUs >= us);
      const control = stop ?? evidenceWithout(run, controlWindow(evidence, incident, us), later);
      if (!("advice" in control)) return control;
      stop = control;
      return undefined;
    };
    const recoveries = timeRecoveries(incident, causes, withoutFaultsFrom, (us) => observeFrom(incident, us));
    if (stop !== undefined) return stop;
    for (const one of recoveries)
      if (one.recoveryTimeUs > (longest?.recoveryTimeUs ?? 0)) longest = { ...one, stage: incident.stage };
  }
  const timed: Recovered =
    longest === undefined
      ? { ...recovery, ...(incidents.length > 0 && { recoveryTimeUs: 0 }) }
      : {
          ...recovery,
          faultEndUs: longest.origin.toUs,
          recoveryTimeUs: longest.recoveryTimeUs,
          origin: longest.origin.endEvent,
        };
  const normalUs = timed.faultEndUs + timed.recoveryTimeUs;
  const normalTimesUs = [normalUs, ...incidents.map((one) => one.normalUs)];
  const silence = normalTimesUs.map((us) => findSilence(evidence, us)).find((one) => one !== undefined);
  const stragglers = worstStragglers(normalTimesUs.map((us) => findStragglers(evidence, us)));
  // The recovery time comes either from the evidence up to the next fault (`stage`) or from the whole run, so look for
  // the last signal to recover in both.
  const signalIn = (observed: RecoveryEvidence): string | undefined =>
    findSignalNormalAt({ ...observed, faultEndUs: timed.faultEndUs }, normalUs);
  const lastSignal =
    timed.recoveryTimeUs > 0 && !isFromLookahead
      ? ((longest && signalIn(longest.stage)) ?? signalIn(evidence))
      : undefined;
  const laterFaults = evidence.intervals.filter(
    ({ fromUs }) => fromUs > timed.faultEndUs && fromUs < normalUs,
  ).length;
  return {
    ...timed,
    ...(laterFaults > 0 && { laterFaults }),
    ...(lastSignal !== undefined && { lastSignal }),
    ...(lastUs > normalUs && { lastRecoveryUs: lastUs }),
    ...(silence && { silence }),
    ...(stragglers && { stragglers }),
  };
}

/**
 * Picks the group of stragglers to report. Stragglers are requests that remain in flight long after the recovery.
 * Prefers the first group that still has a request in flight at the end of the run, and otherwise returns the first
 * group.
 */
export function worstStragglers(all: readonly Recovered["stragglers"][]): Recovered["stragglers"] {
  return all.find((one) => one !== undefined && one.inFlight > 0) ?? all.find((one) => one !== undefined);
}

function maxTimeUs({ faults, normalUs }: Incident): number {
  return normalUs - Math.min(...faults.map((one) => (one.withoutUndo ?? one).toUs));
}

/**
 * Returns the faults of an incident that its recovery time can be measured from:
 *
 * - The faults that degrade the system on their own. If there are none, the faults whose removal makes the incident
 *   milder.
 * - Any other faults that prolong the outage (see `withSustainingFaults`).
 * - Faults that mitigate the incident, if the incident also occurs without any of its faults.
 *
 * Repetitions of a fault are tested together.
 */
function findCauses(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  incident: Incident,
): readonly FaultInterval[] | Stop {
  const { intervals } = evidence;
  const { stage, faults, normalUs } = incident;
  // Skip the control run for a single ordinary fault. It would double the cost of the most common kind of scenario.
  if (intervals.length === 1 && !faults[0]!.isReconfiguration && !faults[0]!.withoutUndo) return faults;
  const fromUs = faults[0]!.fromUs;
  const toUs = Math.max(normalUs, ...faults.map((one) => one.toUs));
  const later = intervals.filter((one) => one.fromUs > toUs);
  const window = controlWindow(evidence, incident, toUs);
  const without = (excluded: readonly FaultInterval[]) =>
    evidenceWithout(run, window, [...excluded, ...later]);
  const isMilder = (control: RecoveryEvidence): boolean =>
    !isDegradedAfter(control, faults) || isEverWorse(stage, control, fromUs, toUs);

  const none = without(faults);
  if ("advice" in none) return none;
  const isWorse = (control: RecoveryEvidence): boolean => isEverWorse(control, stage, fromUs, toUs);
  const isCaused = isMilder(none);
  const isMitigated = isWorse(none) && isDegradedAfter(none, faults);
  if (!isCaused && !isMitigated) return [];
  const groups = groupRepetitions(faults);
  // Choose the time to measure each fault from. `withoutUndo` measures a change from when it takes effect, even if it
  // is undone later. Use it for a mitigation, and for a dip in the load that is tested together with a surge.
  const timed = new Set(faults.filter((one) => one.withoutUndo === undefined).map(({ key }) => key));
  const origins = faults.map((one) =>
    !isCaused || (!one.isReconfiguration && timed.has(one.key)) ? (one.withoutUndo ?? one) : one,
  );
  if (groups.length === 1) return origins;
  const select = (
    excluded: (group: FaultInterval[]) => FaultInterval[],
    isCause: (control: RecoveryEvidence, group: FaultInterval[]) => boolean,
  ): FaultInterval[] | Stop => {
    const causes = new Set<string | undefined>();
    for (const group of groups) {
      const control = without(excluded(group));
      if ("advice" in control) return control;
      if (isCause(control, group)) causes.add(group[0]!.key);
    }
    return origins.filter(({ key }) => causes.has(key));
  };
  const sufficient = select(
    (group) => faults.filter(({ key }) => key !== group[0]!.key),
    (alone, group) =>
      (isCaused && isDegradedAfter(alone, group) && isEverWorse(alone, none, fromUs, toUs)) ||
      (isMitigated && isEverWorse(none, alone, fromUs, toUs)),
  );
  if ("advice" in sufficient) return sufficient;
  const causes = sufficient.length > 0 ? sufficient : select((group) => group, isCaused ? isMilder : isWorse);
  if ("advice" in causes) return causes;
  if (causes.length === 0) return origins;
  return isCaused
    ? withSustainingFaults(run, evidence, { ...incident, faults: origins }, causes, later)
    : causes;
}

/**
 * Adds to `causes` the faults that outlast them and significantly prolong the recovery, such as a database crash that
 * outlasts a cache purge.
 *
 * Faults are tested in order of end time. Each test omits the faults that end later, because those could prolong the
 * recovery just as much and hide the effect of the tested fault.
 *
 * @param later - The faults after the incident.
 */
function withSustainingFaults(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  incident: Incident,
  causes: readonly FaultInterval[],
  later: readonly FaultInterval[],
): readonly FaultInterval[] | Stop {
  const { faults, normalUs } = incident;
  const keys = new Set(causes.map(({ key }) => key));
  const counted = (): FaultInterval[] => faults.filter(({ key }) => keys.has(key));
  const pending = groupRepetitions(faults.filter(({ key }) => !keys.has(key))).sort(
    (a, b) => a.at(-1)!.toUs - b.at(-1)!.toUs,
  );
  // The control runs also omit the faults that were harmless or had no effect in this run. Such a fault may only have
  // been redundant, and could cause the same damage once the tested fault is removed.
  const omitted = disturbancesOf(run.cluster, evidence.endUs).filter(({ key }) =>
    evidence.intervals.every((one) => one.key !== key),
  );
  const prolongs = (group: readonly FaultInterval[], faultEndUs: number): boolean | Stop => {
    const excluded = [
      ...[...omitted, ...later, ...pending.flat()].filter(({ toUs }) => toUs > faultEndUs),
      ...counted().filter(({ fromUs }) => fromUs > faultEndUs),
    ];
    // Observe for twice the recovery time, because a recovery requires normal signals in the second half of the
    // observation.
    const window = controlWindow(evidence, incident, normalUs + (normalUs - faultEndUs));
    const without = evidenceWithout(run, window, [...excluded, ...group]);
    if ("advice" in without) return without;
    const recoveryUs = (normalSince({ ...without, faultEndUs }) ?? Infinity) - faultEndUs;
    const limitUs = faultEndUs + Math.ceil(MAX_FACTOR * recoveryUs) + RECOVERY_NOISE_US;
    if (limitUs >= normalUs) return false;
    const added = evidenceWithout(run, window, excluded);
    if ("advice" in added) return added;
    return (
      normalSince({ ...added, faultEndUs: limitUs }) !== limitUs &&
      isEverWorse(added, without, limitUs, normalUs)
    );
  };
  while (pending.length > 0) {
    const own = pending.shift()!;
    const endsUs = mergeOverlapping(counted())
      .map(({ toUs }) => toUs)
      .filter((us) => us < normalUs && own.some(({ fromUs, toUs }) => fromUs <= us && us < toUs));
    // Testing only the first and the last outage bounds the cost of repeating faults.
    for (const us of endsUs.filter((_, index) => index === 0 || index === endsUs.length - 1)) {
      const isSustaining = keys.has(own[0]!.key) || prolongs(own, us);
      if (typeof isSustaining === "object") return isSustaining;
      if (isSustaining) keys.add(own[0]!.key);
    }
  }
  return counted();
}

/**
 * Returns the incident's evidence, with `endUs` set far enough past `toUs` for a control run to complete the requests
 * that are in flight at `toUs`.
 */
function controlWindow({ endUs }: RecoveryEvidence, { stage }: Incident, toUs: number): RecoveryEvidence {
  return { ...stage, endUs: Math.min(endUs, toUs + CONTROL_MARGIN_US + typicalMaxDurationUs(stage)) };
}

function groupRepetitions(faults: readonly FaultInterval[]): FaultInterval[][] {
  return Array.from(groupBy(faults, ({ key }) => key).values());
}

/**
 * Returns whether any signal is abnormal after any of these times: the start of the first fault, the end of the first
 * fault, or the end of the last fault.
 */
function isDegradedAfter(evidence: RecoveryEvidence, faults: readonly FaultInterval[]): boolean {
  // Use the strict limits. The relaxed limits for a permanent fault or load change would hide a temporary degradation.
  const limits = { isLasting: false, hasLastingFault: false, isLoadChanged: false, isLoadRaised: false };
  return [faults[0]!.fromUs, faults[0]!.toUs, Math.max(...faults.map(({ toUs }) => toUs))].some(
    (faultEndUs) => normalSince({ ...evidence, ...limits, faultEndUs }) !== faultEndUs,
  );
}
