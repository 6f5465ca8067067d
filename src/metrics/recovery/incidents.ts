/** Divides a run that has recovered into incidents, and measures the recovery time of each. */
import {
  countRequests,
  findSilence,
  firstRecoveryTime,
  isObservable,
  MIN_LASTING_SUCCESSES,
  normalSince,
  truncate,
} from "./analyze.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import type { FaultInterval, RecoveryEvidence } from "./evidence.ts";
import { typicalMaxDurationUs } from "./requests.ts";

/**
 * A group of faults and the recovery that follows them. An incident lasts until goodput, latency and backlogs are back
 * to normal, and the next fault then starts a new one.
 */
export interface Incident {
  /** The run's measurements, cut off where the first fault after this recovery starts. */
  readonly stage: RecoveryEvidence;
  /** The time since which goodput, latency and all backlogs are back at their normal levels, µs. */
  readonly normalUs: number;
  /**
   * The incident's faults, in order of start time. These are the faults that ended during the incident and the
   * permanent faults that began during it. A temporary fault that outlasts the recovery is omitted, because the system
   * evidently tolerates it.
   */
  readonly faults: readonly FaultInterval[];
}

/** A recovery time. It is measured from the end of the fault `origin`. */
export interface TimedRecovery {
  readonly origin: FaultInterval;
  readonly recoveryTimeUs: number;
}

/**
 * Splits a run into incidents, in time order. An incident is a group of faults and the recovery that follows them.
 *
 * @param evidence - The run's measurements. They must include `earlierStages`, the copies that are cut off before each
 *   later fault.
 * @param lastNormalUs - The time from which goodput, latency and backlogs stay normal until the end of the run.
 */
export function findIncidents(evidence: RecoveryEvidence, lastNormalUs: number): Incident[] {
  const incidents: Incident[] = [];
  // Every fault that ends at or before this time has already been handled, so it cannot be part of the next incident (a
  // group of faults with a common recovery).
  let settledUs = -1;
  for (const stage of [...evidence.earlierStages!, evidence]) {
    const openEndsUs = (): number[] => stage.intervals.map(({ toUs }) => toUs).filter((us) => us > settledUs);
    const finish = (normalUs: number, endedUs: number): void => {
      const faults = stage.intervals
        .filter(({ toUs }) => toUs > settledUs && toUs <= endedUs)
        // A reconfiguration or load reduction can be made before an earlier recovery and undone after it. In that case,
        // only the undoing counts toward this recovery, so drop the record of the original change.
        .map((one) =>
          (one.withoutUndo?.toUs ?? Infinity) > settledUs ? one : { ...one, withoutUndo: undefined },
        );
      if (faults.length > 0) incidents.push({ stage, normalUs, faults });
      settledUs = Math.max(settledUs, endedUs);
    };
    for (let us; (us = normalDuringFault(stage, Math.min(...openEndsUs()))) !== undefined;) finish(us, us);

    const normalUs = stage === evidence ? lastNormalUs : normalBeforeFault(stage);
    if (normalUs === undefined) continue;
    const earlierEndsUs = normalUs === stage.faultEndUs ? openEndsUs().filter((us) => us < normalUs) : [];
    // The checks detect a mild degradation only if the analyzed time span begins where the degradation begins. So
    // repeat the checks with a span that begins at the end of each earlier fault.
    const harmEndsUs = earlierEndsUs.flatMap((fromUs) => {
      const us = endOfHarm(stage, fromUs);
      return us > fromUs ? [us] : [];
    });
    finish(Math.max(Math.min(normalUs, ...earlierEndsUs), ...harmEndsUs), normalUs);
  }
  return incidents;
}

/**
 * Returns the recovery times of an incident (a group of faults with a common return to normal), counting only the given
 * `faults`. A recovery time starts when none of these faults is in force any longer. If another fault starts before the
 * system is normal, the same recovery time continues. Otherwise, that fault gets its own.
 *
 * @param withoutFaultsFrom - Returns the measurements of a rerun that omits the faults from a given time on, or
 *   undefined if that rerun does not finish.
 * @param observeFrom - Analyzes the rest of the run after a given time. Returns the time at which the system becomes
 *   normal, or undefined if the analysis is inconclusive.
 */
export function timeRecoveries(
  { stage, normalUs }: Incident,
  faults: readonly FaultInterval[],
  withoutFaultsFrom: (us: number) => RecoveryEvidence | undefined,
  observeFrom: (us: number) => number | undefined,
): TimedRecovery[] {
  const recoveries: TimedRecovery[] = [];
  const outages = mergeOverlapping(faults);
  // The time between the end of one fault and the start of the next may be too short to confirm a recovery. A rerun
  // without the next fault is identical until that fault would start, and can be observed for longer.
  const normalInControl = (faultEndUs: number, nextUs: number): number | undefined => {
    const control = withoutFaultsFrom(nextUs);
    const us = control && normalSince({ ...control, faultEndUs });
    return us !== undefined && us <= nextUs ? us : undefined;
  };
  // Returns the time at which the system recovered from `outages[index]`, or undefined if it did not recover before the
  // next outage. `isOrigin` is true if the recovery time is measured from the end of this outage.
  const normalAfter = (index: number, isOrigin: boolean): number | undefined => {
    const [faultEndUs, nextUs] = [outages[index]!.toUs, outages[index + 1]?.fromUs];
    if (nextUs === undefined) {
      // The incident can end with a fault that the caller left out of `faults`, the faults to be timed. The system may
      // have recovered before that fault started, so check for an earlier recovery in a rerun without it.
      const last = stage.intervals.find(({ fromUs, toUs }) => fromUs > faultEndUs && toUs === normalUs);
      return (last && normalInControl(faultEndUs, last.fromUs)) ?? normalUs;
    }
    const gap = withoutInFlightAtFault({ ...stage, faultEndUs, endUs: nextUs - 1 });
    if (isObservable(gap)) return firstNormalUs(gap) ?? normalInControl(faultEndUs, nextUs);
    // The next fault starts too soon to tell whether the system recovered. A rerun without the next fault can tell. To
    // limit the cost of rapidly repeating faults, rerun only for the fault from which the recovery time is measured.
    return isOrigin ? normalInControl(faultEndUs, nextUs) : undefined;
  };
  for (let index = 0; index < outages.length;) {
    const origin = outages[index]!;
    let us = normalAfter(index++, true);
    const following = index;
    while (us === undefined) us = normalAfter(index++, false);
    // If a fault has only a small effect, analyses of different time spans can disagree about the recovery time. Prefer
    // the analysis that starts at the end of the fault being timed (`origin`). The user gets the same result by passing
    // that time as the `from` option of the `recovery-time` metric.
    const observedUs = observeFrom(origin.toUs);
    const limitUs = outages[index]?.fromUs ?? (normalUs >= stage.faultEndUs ? stage.endUs : Infinity);
    if (observedUs !== undefined && observedUs <= limitUs) {
      us = observedUs;
      while (index > following && outages[index - 1]!.toUs > us) index--;
    }
    recoveries.push({ origin, recoveryTimeUs: Math.max(0, us - origin.toUs) });
  }
  return recoveries;
}

/** Merges faults that overlap or touch. Each merged interval takes its `endEvent` from the fault that ends last. */
export function mergeOverlapping(faults: readonly FaultInterval[]): FaultInterval[] {
  const outages: FaultInterval[] = [];
  for (const fault of faults) {
    const last = outages.at(-1);
    if (last === undefined || fault.fromUs > last.toUs) outages.push(fault);
    else if (fault.toUs > last.toUs) outages[outages.length - 1] = { ...fault, fromUs: last.fromUs };
  }
  return outages;
}

/**
 * Returns the time at which the system recovered from the previous fault, or undefined if it did not recover before the
 * next fault. `stage` holds the run's measurements up to the start of that next fault.
 */
function normalBeforeFault(stage: RecoveryEvidence): number | undefined {
  return normalSince(stage) === undefined
    ? firstNormalUs(withoutInFlightAtFault(stage))
    : testedNormalUs(stage);
}

/**
 * Moves the end of the analyzed time (`endUs`) back by the longest typical request duration. This excludes the requests
 * that are in flight when the next fault starts, which would make the time before that fault look degraded.
 */
function withoutInFlightAtFault(before: RecoveryEvidence): RecoveryEvidence {
  return { ...before, endUs: before.endUs - typicalMaxDurationUs(before) };
}

/**
 * Detects a recovery that happens while a fault is still in force. Returns the time after `fromUs` at which goodput,
 * latency and backlogs returned to their usual levels, or undefined if they did not before the last fault ended.
 */
function normalDuringFault(stage: RecoveryEvidence, fromUs: number): number | undefined {
  if (fromUs >= stage.faultEndUs) return undefined;
  const during = { ...truncate(stage, Math.min(stage.faultEndUs, stage.endUs)), faultEndUs: fromUs };
  const normalUs = normalSince(during) === undefined ? undefined : testedNormalUs(during);
  // Many requests must succeed while the fault is in force to show that the system works despite the fault. A mere gap
  // between two failed requests does not show that.
  return normalUs === undefined ||
    countRequests(during, normalUs, Infinity, "succeeded") < MIN_LASTING_SUCCESSES
    ? undefined
    : normalUs;
}

/**
 * Returns the time at which the system first recovered, for a part of the run that is known to end in a healthy state.
 * Returns undefined if no request started between the apparent recovery and the end of that part, because the recovery
 * is then untested.
 */
function testedNormalUs(before: RecoveryEvidence): number | undefined {
  const normalUs = firstNormalUs(before)!;
  return findSilence(before, normalUs + REQUEST_BIN_US)?.toUs === before.endUs ? undefined : normalUs;
}

/**
 * Returns the first time after the fault at which goodput, latency and backlogs were all back at their usual levels, or
 * undefined if they never were. Unlike `normalSince`, it ignores later relapses, because they may have another cause.
 */
function firstNormalUs(before: RecoveryEvidence): number | undefined {
  const normalUs = normalSince(before);
  const firstUs = firstRecoveryTime(before, normalUs ?? before.endUs);
  return firstUs === undefined ? normalUs : before.faultEndUs + firstUs;
}

/**
 * Returns the time at which the last degradation after `fromUs` ended. The caller has found no degradation after the
 * most recent fault or change in `stage`. There may still have been one before that change, or while the change was
 * ramping up.
 *
 * The checks run as if the load had not changed. They accept a higher latency after a load change, which could hide the
 * degradation.
 */
function endOfHarm(stage: RecoveryEvidence, fromUs: number): number {
  const since = {
    ...stage,
    faultEndUs: fromUs,
    isLasting: stage.hasLastingFault,
    isLoadChanged: false,
    isLoadRaised: false,
  };
  return Math.min(stage.faultEndUs, normalSince(since) ?? Infinity);
}
