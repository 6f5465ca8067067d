/**
 * Measures the recovery time of a run with several faults. The time is measured from the end of a fault that actually
 * caused the degradation. To find those faults, the scenario is rerun with some faults omitted (control runs).
 */
import {
  analyzeRecovery,
  awaitsRepair,
  findIncidents,
  findSignalNormalAt,
  findFirstTestUs,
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
 * The maximum number of distinct faults to test. Each test reruns the scenario without one fault, to see whether that
 * fault degraded the system. If more faults would need a test, no recovery time is reported.
 */
const MAX_TESTED_FAULTS = 12;
/**
 * The absolute tolerance for comparing two recovery times. It is added to the relative tolerance (`MAX_FACTOR`), so
 * that a difference such as 10ms versus 100ms counts as noise.
 */
const RECOVERY_NOISE_US = 500_000;

/**
 * Removes the harmless faults from the input to the recovery analysis (`evidence`). A fault is harmless if a rerun
 * without it has about the same failures, latencies and backlogs. A fault that helps a degraded system is kept, because
 * recovery may have to be measured from it.
 *
 * A harmless fault would distort the result in these ways:
 *
 * - It could cut short the period before the first fault, which defines normal behavior.
 * - If it is permanent, the analysis would accept higher latencies and backlogs as normal.
 * - Recovery could be measured from its end.
 *
 * If a rerun does not finish, returns the reason (a `Stop`).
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
  // A reconfiguration that replaces a harmful reconfiguration never counts as harmless, so delete it from `keys`. The
  // test above is unreliable for it. In the rerun without the second reconfiguration, the first stays in effect and
  // keeps doing damage, so the two runs can look alike.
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
 * Returns `recovery` with its recovery time replaced by the longest in the run. The input covers only the recovery
 * after the last fault, but the system may have degraded and recovered several times. Each such episode is an incident.
 *
 * An incident can span several faults, so the scenario is rerun to find which of them caused the degradation. Returns a
 * `Stop` with the reason if a rerun does not finish.
 *
 * @param recovery - The result of `analyzeRecovery` for `evidence`.
 * @param isFromLookahead - Whether the time in `recovery` was measured by continuing the run past its end.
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
    // An analysis from the start of a repaired fault would not blame it for the messages that it held up afterward.
    if (awaitsRepair(evidence, faultEndUs)) return undefined;
    // The code below measures this incident's recovery from the data of the whole run. That is invalid if a permanent
    // fault or load change follows the incident. The analysis of the whole run then accepts higher latencies and
    // backlogs as normal, which would make this recovery look too fast.
    const hasSameLimits =
      stage.hasLastingFault === evidence.hasLastingFault &&
      stage.isLoadChanged === evidence.isLoadChanged &&
      stage.isLoadRaised === evidence.isLoadRaised;
    if (isFromLookahead || !hasSameLimits) return undefined;
    const since = analyzeRecovery({ ...evidence, faultEndUs });
    if (since.kind !== "recovered") return undefined;
    const us = faultEndUs + since.recoveryTimeUs;
    // `us` is when this incident appears to be over. Discard it if a later incident's faults have ended by then. The
    // apparent delay would include the recovery from those faults, such as the catch-up of a restarted replica, which
    // is measured separately.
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
          ...(longest.stage.ruleAction !== evidence.ruleAction && { ruleAction: undefined }),
        };
  const normalUs = timed.faultEndUs + timed.recoveryTimeUs;
  const normalTimesUs = [normalUs, ...incidents.map((one) => one.normalUs)];
  const silence = normalTimesUs.map((us) => findSilence(evidence, us)).find((one) => one !== undefined);
  const testedUs = findFirstTestUs(evidence, normalUs, timed.recoveryTimeUs);
  const stragglers = worstStragglers(normalTimesUs.map((us) => findStragglers(evidence, us)));
  // Find the measurement, such as a latency or a backlog, that was the last to return to normal. The recovery time came
  // either from the whole run (`evidence`) or from the run cut off at the next fault (`longest.stage`), so search both.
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
    ...(testedUs !== undefined && { maxRecoveryTimeUs: testedUs - timed.faultEndUs }),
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
 * Selects the faults from which to measure the recovery time of an incident, a period in which the system stays
 * degraded. The scenario is rerun with some faults removed to find out which matter. All occurrences of a repeating
 * fault are removed together.
 *
 * The result contains:
 *
 * - The faults that degrade the system on their own. If it takes a combination, these are the faults whose removal
 *   reduces the degradation.
 * - Other faults that prolong the outage (see `withSustainingFaults`).
 * - Changes that help a system that is degraded even without the faults, such as a reconfiguration that ends an
 *   overload. The analysis lists such changes among the faults.
 */
function findCauses(
  run: CheckedRun,
  evidence: RecoveryEvidence,
  incident: Incident,
): readonly FaultInterval[] | Stop {
  const { intervals } = evidence;
  const { stage, faults, normalUs } = incident;
  // If the run has only one fault, assume that it caused the degradation. A rerun to confirm this would double the cost
  // of the most common kind of scenario.
  //
  // `faults` also lists reconfigurations and temporary load reductions. Make no such assumption for those, because they
  // may have fixed the degradation.
  const { isReconfiguration, isRepaired, withoutUndo } = faults[0]!;
  if (intervals.length === 1 && !isReconfiguration && (isRepaired === true || !withoutUndo))
    return [withoutUndo ?? faults[0]!];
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
  // Choose the time from which to measure each recovery, which is normally the end of the fault. For a temporary
  // reconfiguration or load reduction, `withoutUndo` gives the time at which the change took effect. Use that time in
  // three cases:
  // - A controller undid the fault or change, so the time that it needed to react is part of the recovery.
  // - The change relieved the degradation instead of causing it.
  // - The change is a load reduction from the same source as a load increase, such as one `rate` curve. A rerun can
  //   only remove both, so it cannot show which caused the degradation.
  const timed = new Set(faults.filter((one) => one.withoutUndo === undefined).map(({ key }) => key));
  const origins = faults.map((one) =>
    !isCaused || one.isRepaired === true || (!one.isReconfiguration && timed.has(one.key))
      ? (one.withoutUndo ?? one)
      : one,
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
 * Returns `causes` plus any other faults that significantly prolong the recovery. For example, a cache purge starts an
 * overload, and a database crash keeps the overload going.
 *
 * Each of the other faults is tested by rerunning the scenario with and without it. The fault that ends first is tested
 * first. Faults that are still untested are left out of both reruns. If two faults each keep the overload going,
 * removing just one of them would show no difference.
 *
 * @param causes - The faults that are already known to cause the degradation.
 * @param later - The faults that start after the system recovered. The reruns omit them.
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
  // Collect the faults that were dismissed as harmless or without effect, so that the reruns below can omit them. They
  // could distort a rerun. For example, pausing a node is harmless while that node is crashed, but causes an outage in
  // a rerun without the crash.
  const omitted = disturbancesOf(run.cluster, evidence.endUs).filter(({ key }) =>
    evidence.intervals.every((one) => one.key !== key),
  );
  const prolongs = (group: readonly FaultInterval[], faultEndUs: number): boolean | Stop => {
    const excluded = [
      ...[...omitted, ...later, ...pending.flat()].filter(({ toUs }) => toUs > faultEndUs),
      ...counted().filter(({ fromUs }) => fromUs > faultEndUs),
    ];
    // Choose how long to simulate the scenario with and without the tested fault (`group`). If the original run took
    // 10s to recover, continue for 20s after the fault. The analysis accepts a recovery only if the system is normal
    // for the second half of the time after the fault, here the last 10s.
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
    // Test whether the faults in `own` prolong an outage. A repeating fault can cause many outages, which end at the
    // times in `endsUs`. To limit the number of reruns, test only the first and the last outage.
    for (const us of endsUs.filter((_, index) => index === 0 || index === endsUs.length - 1)) {
      const isSustaining = keys.has(own[0]!.key) || prolongs(own, us);
      if (typeof isSustaining === "object") return isSustaining;
      if (isSustaining) keys.add(own[0]!.key);
    }
  }
  return counted();
}

/**
 * Returns the evidence for one period of degradation (an incident), with `endUs` set to how far to simulate a control
 * run, which omits some faults. The two runs are compared up to `toUs`. The control run continues a little longer, so
 * that its requests in flight can complete.
 */
function controlWindow({ endUs }: RecoveryEvidence, { stage }: Incident, toUs: number): RecoveryEvidence {
  return { ...stage, endUs: Math.min(endUs, toUs + CONTROL_MARGIN_US + typicalMaxDurationUs(stage)) };
}

function groupRepetitions(faults: readonly FaultInterval[]): FaultInterval[][] {
  return Array.from(Map.groupBy(faults, ({ key }) => key).values());
}

/**
 * Returns whether failure rates, latencies or backlogs are abnormal during or after the faults.
 *
 * Whether a degradation stands out depends on the length of the period examined. So three periods are examined, and one
 * abnormal period is enough. They begin at the start of the first fault, the end of the first fault, and the end of the
 * last fault. All of them end at `evidence.endUs`.
 */
function isDegradedAfter(evidence: RecoveryEvidence, faults: readonly FaultInterval[]): boolean {
  // Clear the flags for permanent faults and permanent load changes. These flags make the analysis accept higher
  // latencies and backlogs as normal, so it could miss a temporary degradation.
  const limits = { isLasting: false, hasLastingFault: false, isLoadChanged: false, isLoadRaised: false };
  return [faults[0]!.fromUs, faults[0]!.toUs, Math.max(...faults.map(({ toUs }) => toUs))].some(
    (faultEndUs) => normalSince({ ...evidence, ...limits, faultEndUs }) !== faultEndUs,
  );
}
