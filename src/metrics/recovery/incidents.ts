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

/** The faults between two returns to normal, and the recovery that follows them. */
export interface Incident {
  /** The evidence up to the first fault after the incident. */
  readonly stage: RecoveryEvidence;
  /** The time since which all signals are normal, µs. */
  readonly normalUs: number;
  /**
   * The incident's faults, in order of start time. These are the faults that ended during the incident and the
   * permanent faults that began during it. A temporary fault that outlasts the recovery is omitted, because the system
   * evidently tolerates it.
   */
  readonly faults: readonly FaultInterval[];
}

/** A recovery time with the fault from which it counts. */
export interface TimedRecovery {
  readonly origin: FaultInterval;
  readonly recoveryTimeUs: number;
}

/**
 * Splits a run into incidents, in time order. `evidence.earlierStages` must be set, and all signals must be normal from
 * `lastNormalUs` on.
 */
export function findIncidents(evidence: RecoveryEvidence, lastNormalUs: number): Incident[] {
  const incidents: Incident[] = [];
  // Faults that end by `settledUs` belong to earlier incidents.
  let settledUs = -1;
  for (const stage of [...evidence.earlierStages!, evidence]) {
    const openEndsUs = (): number[] => stage.intervals.map(({ toUs }) => toUs).filter((us) => us > settledUs);
    const finish = (normalUs: number, endedUs: number): void => {
      const faults = stage.intervals
        .filter(({ toUs }) => toUs > settledUs && toUs <= endedUs)
        // If a change was made in an earlier incident, only its reversal belongs to this one.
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
    // The checks detect a mild degradation only if they start where it starts. So repeat them from the end of each
    // earlier fault.
    const harmEndsUs = earlierEndsUs.flatMap((fromUs) => {
      const us = endOfHarm(stage, fromUs);
      return us > fromUs ? [us] : [];
    });
    finish(Math.max(Math.min(normalUs, ...earlierEndsUs), ...harmEndsUs), normalUs);
  }
  return incidents;
}

/**
 * Returns the recovery times of an incident, counting only the given `faults`. The clock starts when none of these
 * faults is in force any longer. A later fault starts a new measurement only if the system was normal in between.
 *
 * @param withoutFaultsFrom - Returns the evidence of a control run that omits the faults from a given time on, or
 *   undefined if that run does not finish.
 * @param observeFrom - Analyzes the rest of the run after a given time, and returns when the system is normal, or
 *   undefined if that is inconclusive.
 */
export function timeRecoveries(
  { stage, normalUs }: Incident,
  faults: readonly FaultInterval[],
  withoutFaultsFrom: (us: number) => RecoveryEvidence | undefined,
  observeFrom: (us: number) => number | undefined,
): TimedRecovery[] {
  const recoveries: TimedRecovery[] = [];
  const outages = mergeOverlapping(faults);
  // The gap before the next fault may be too short to confirm a recovery. A control run without that fault is identical
  // during the gap and can be observed for longer.
  const normalInControl = (faultEndUs: number, nextUs: number): number | undefined => {
    const control = withoutFaultsFrom(nextUs);
    const us = control && normalSince({ ...control, faultEndUs });
    return us !== undefined && us <= nextUs ? us : undefined;
  };
  // Returns when the system became normal between an outage and the next one, if it did.
  const normalAfter = (index: number, isOrigin: boolean): number | undefined => {
    const [faultEndUs, nextUs] = [outages[index]!.toUs, outages[index + 1]?.fromUs];
    if (nextUs === undefined) {
      // If the incident's last fault is not one of `faults`, the system may have been normal before that fault started.
      const last = stage.intervals.find(({ fromUs, toUs }) => fromUs > faultEndUs && toUs === normalUs);
      return (last && normalInControl(faultEndUs, last.fromUs)) ?? normalUs;
    }
    const gap = withoutInFlightAtFault({ ...stage, faultEndUs, endUs: nextUs - 1 });
    if (isObservable(gap)) return firstNormalUs(gap) ?? normalInControl(faultEndUs, nextUs);
    // This gap between faults is too short to observe. Use a control run only for the first such gap, which limits the
    // cost of rapidly repeating faults.
    return isOrigin ? normalInControl(faultEndUs, nextUs) : undefined;
  };
  for (let index = 0; index < outages.length;) {
    const origin = outages[index]!;
    let us = normalAfter(index++, true);
    const following = index;
    while (us === undefined) us = normalAfter(index++, false);
    // Analyses of different time spans can disagree about a mild fault. Prefer the one that starts at the end of
    // `origin`, which matches what the user gets with `from`.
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
 * Given the evidence up to the start of another fault, returns when the system became normal, or undefined if it did
 * not.
 */
function normalBeforeFault(stage: RecoveryEvidence): number | undefined {
  return normalSince(stage) === undefined
    ? firstNormalUs(withoutInFlightAtFault(stage))
    : testedNormalUs(stage);
}

/**
 * Shortens the evidence to exclude the requests that are in flight when the next fault starts. They would make the time
 * before that fault look degraded.
 */
function withoutInFlightAtFault(before: RecoveryEvidence): RecoveryEvidence {
  return { ...before, endUs: before.endUs - typicalMaxDurationUs(before) };
}

/** Returns when the system became normal after `fromUs`, if a fault was still in force then. */
function normalDuringFault(stage: RecoveryEvidence, fromUs: number): number | undefined {
  if (fromUs >= stage.faultEndUs) return undefined;
  const during = { ...truncate(stage, Math.min(stage.faultEndUs, stage.endUs)), faultEndUs: fromUs };
  const normalUs = normalSince(during) === undefined ? undefined : testedNormalUs(during);
  // Require enough successful requests, because a mere gap between two failures does not show that the fault is
  // tolerated.
  return normalUs === undefined ||
    countRequests(during, normalUs, Infinity, "succeeded") < MIN_LASTING_SUCCESSES
    ? undefined
    : normalUs;
}

/**
 * Like `firstNormalUs`, for evidence that is normal at its end. Returns undefined if no request started between the
 * apparent recovery and the end, because the recovery is then untested.
 */
function testedNormalUs(before: RecoveryEvidence): number | undefined {
  const normalUs = firstNormalUs(before)!;
  return findSilence(before, normalUs + REQUEST_BIN_US)?.toUs === before.endUs ? undefined : normalUs;
}

/**
 * Like `normalSince`, but returns the first time that the system became normal. Later relapses are ignored, because
 * they may have another cause.
 */
function firstNormalUs(before: RecoveryEvidence): number | undefined {
  const normalUs = normalSince(before);
  const firstUs = firstRecoveryTime(before, normalUs ?? before.endUs);
  return firstUs === undefined ? normalUs : before.faultEndUs + firstUs;
}

/**
 * Returns the time of the last degradation after `fromUs`, for evidence that looks normal since its last fault or
 * change. The degradation may have ended before that change, or while the change was ramping up.
 *
 * Load changes are ignored here, because the checks would otherwise accept a higher latency as normal.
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
