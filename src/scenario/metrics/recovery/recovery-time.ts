/**
 * Measures the recovery time of a run with several faults. The time is measured from the end of a fault that actually
 * caused the degradation. To find those faults, the scenario is rerun with some faults omitted (control runs).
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

/**
 * The maximum number of distinct faults to test for harm, each by rerunning the scenario without it. If more would have
 * to be tested, no recovery time is reported.
 */
const MAX_TESTED_FAULTS = 12;
/** Recovery times that differ by at most this amount are considered equal, however short they are. */
const RECOVERY_NOISE_US = 500_000;

/**
 * Returns the input to the recovery analysis (`evidence`) with the harmless faults left out. A fault is harmless if
 * failures, latencies and backlogs are not significantly worse than in a rerun without it. Left in, such a fault could
 * distort the result in these ways:
 *
 * - It could shorten the period before the first fault, which defines normal behavior.
 * - If it is permanent, it could loosen the thresholds for what counts as normal.
 * - Its end could become the time from which recovery is measured.
 *
 * A fault that improves a degraded system is kept, because it may be the only event from which that recovery can be
 * measured. If a rerun does not finish, returns the reason (a `Stop`).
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
  // A reconfiguration that replaces a harmful setting can look harmless, because the rerun without it keeps the harmful
  // setting and does no better. Take such a reconfiguration out of the set of harmless faults (`keys`).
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
 * Replaces the recovery time in `recovery`, which is measured from the last fault, with the longest recovery time of
 * any incident in the run. An incident is a series of faults between which the system did not return to normal. If a
 * rerun that tests a fault does not finish, returns the reason (a `Stop`).
 *
 * @param recovery - The result of `analyzeRecovery` for `evidence`.
 * @param isFromLookahead - Whether the recovery time in `recovery` was measured in a copy of the run that continued
 *   past its end, rather than in the run itself.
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
    // The code below finds the recovery from these faults in the data of the whole run. Skip that and return undefined
    // if a permanent fault or load change comes later. Such a change loosens the thresholds for normal latencies and
    // backlogs, which would make the earlier recovery look too fast.
    const hasSameLimits =
      stage.hasLastingFault === evidence.hasLastingFault &&
      stage.isLoadChanged === evidence.isLoadChanged &&
      stage.isLoadRaised === evidence.isLoadRaised;
    if (isFromLookahead || !hasSameLimits) return undefined;
    const since = analyzeRecovery({ ...evidence, faultEndUs });
    if (since.kind !== "recovered") return undefined;
    const us = faultEndUs + since.recoveryTimeUs;
    // Do not attribute to these faults any degradation that follows the end of a subsequent fault, such as the catch-up
    // of a restarted replica. That degradation gets its own recovery time.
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
  // Find the measurement, such as a latency or a backlog, that was the last to return to normal. The recovery time was
  // computed either from the data up to the next fault (`stage`) or from the whole run, so look in both.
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
 * Returns the faults that the recovery time of an incident can be measured from. An incident is a series of faults
 * between which the system did not return to normal.
 *
 * If the incident is milder without its faults, the result contains:
 *
 * - The faults that degrade the system on their own or, if there are none, the faults whose removal makes the incident
 *   milder.
 * - Any other faults that prolong the outage (see `withSustainingFaults`).
 *
 * If the system is degraded even without the faults, the result also contains those that improve it, such as a
 * reconfiguration that ends an overload. The recovery is then measured from that remedy.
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
  // If the run has only one fault, assume that it is the cause, unless it is a reconfiguration or a temporary load
  // reduction. Verifying that with a rerun would double the cost of the most common kind of scenario.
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
  // Recovery is normally measured from the end of a fault. For a temporary reconfiguration or load reduction,
  // `withoutUndo` instead measures from when the change takes effect. Use it in two cases:
  // - The change relieved a degradation instead of causing it.
  // - It is a load reduction that has the same key as a load increase, as in one `rate` curve, so the two were tested
  //   together.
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
 * Returns `causes` plus any other faults that end later and significantly prolong the recovery. For example, a cache
 * purge starts an overload, and a database crash that is still active afterward keeps it going.
 *
 * Each candidate is tested, in order of end time, by rerunning the scenario with and without it. Both reruns omit the
 * candidates that end later, because those could prolong the recovery just as much and hide the effect of the tested
 * fault.
 *
 * @param causes - The faults that are already known to cause the degradation.
 * @param later - The faults that start after the system recovered.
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
  // The reruns also omit the faults that were harmless or had no effect in this run. Such a fault may have looked
  // harmless only because the tested fault had already done the same damage. Once the tested fault is removed, it could
  // do that damage instead.
  const omitted = disturbancesOf(run.cluster, evidence.endUs).filter(({ key }) =>
    evidence.intervals.every((one) => one.key !== key),
  );
  const prolongs = (group: readonly FaultInterval[], faultEndUs: number): boolean | Stop => {
    const excluded = [
      ...[...omitted, ...later, ...pending.flat()].filter(({ toUs }) => toUs > faultEndUs),
      ...counted().filter(({ fromUs }) => fromUs > faultEndUs),
    ];
    // Simulate twice the recovery time. A system counts as recovered only if it is normal throughout the second half of
    // the simulated time after the fault.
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
    // The faults that are known to be causes can repeat and cause many outages. To limit the number of reruns, check
    // only whether this fault prolongs the first and the last of those outages.
    for (const us of endsUs.filter((_, index) => index === 0 || index === endsUs.length - 1)) {
      const isSustaining = keys.has(own[0]!.key) || prolongs(own, us);
      if (typeof isSustaining === "object") return isSustaining;
      if (isSustaining) keys.add(own[0]!.key);
    }
  }
  return counted();
}

/**
 * Returns the analysis input for a series of faults (`stage`), with its end time adjusted for a rerun that is compared
 * with the original run up to `toUs`. The end time is late enough for the requests in flight at `toUs` to complete.
 */
function controlWindow({ endUs }: RecoveryEvidence, { stage }: Incident, toUs: number): RecoveryEvidence {
  return { ...stage, endUs: Math.min(endUs, toUs + CONTROL_MARGIN_US + typicalMaxDurationUs(stage)) };
}

function groupRepetitions(faults: readonly FaultInterval[]): FaultInterval[][] {
  return Array.from(groupBy(faults, ({ key }) => key).values());
}

/**
 * Returns whether failure rates, latencies or backlogs are abnormal during or after the faults. The check runs from
 * three starting times, because the result depends on the length of the analyzed period: the start of the first fault,
 * the end of the first fault, and the end of the last fault.
 */
function isDegradedAfter(evidence: RecoveryEvidence, faults: readonly FaultInterval[]): boolean {
  // The thresholds for normal latencies and backlogs are looser after a permanent fault or load change, which would
  // hide a temporary degradation. Clear these flags to use the regular thresholds.
  const limits = { isLasting: false, hasLastingFault: false, isLoadChanged: false, isLoadRaised: false };
  return [faults[0]!.fromUs, faults[0]!.toUs, Math.max(...faults.map(({ toUs }) => toUs))].some(
    (faultEndUs) => normalSince({ ...evidence, ...limits, faultEndUs }) !== faultEndUs,
  );
}
