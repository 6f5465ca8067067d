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

/** The time from one return to normal until the next. */
export interface Incident {
  /** The evidence up to the first fault after the incident. */
  readonly stage: RecoveryEvidence;
  /** The time since which all signals are normal, µs. */
  readonly normalUs: number;
  /** Its faults that have ended, or that are lasting and began in it, in the order of their start. A fault that ends later is tolerated. */
  readonly faults: readonly FaultInterval[];
}

/** A recovery time with the fault from which it counts. */
export interface TimedRecovery {
  readonly origin: FaultInterval;
  readonly recoveryTimeUs: number;
}

/** Returns the incidents of a run that has `earlierStages` and is normal from `lastNormalUs` on, in time order. */
export function findIncidents(evidence: RecoveryEvidence, lastNormalUs: number): Incident[] {
  const incidents: Incident[] = [];
  // Faults that end by `settledUs` belong to earlier incidents.
  let settledUs = -1;
  for (const stage of [...evidence.earlierStages!, evidence]) {
    const openEndsUs = (): number[] => stage.intervals.map(({ toUs }) => toUs).filter((us) => us > settledUs);
    const finish = (normalUs: number, endedUs: number): void => {
      const faults = stage.intervals
        .filter(({ toUs }) => toUs > settledUs && toUs <= endedUs)
        // Only the undo of a change is left if the change itself belongs to an earlier incident.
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
    // A mild degradation shows only in an observation that begins with it.
    const harmEndsUs = earlierEndsUs.flatMap((fromUs) => {
      const us = endOfHarm(stage, fromUs);
      return us > fromUs ? [us] : [];
    });
    finish(Math.max(Math.min(normalUs, ...earlierEndsUs), ...harmEndsUs), normalUs);
  }
  return incidents;
}

/**
 * Returns the recoveries of an incident, counting only some of its faults. A recovery time starts when none of them is in force. A later
 * fault does not restart it unless the system was normal in between.
 *
 * @param withoutFaultsFrom - Returns the signals of a control run that lacks the faults from a given time on, if it finishes.
 * @param observeFrom - Returns when the system is normal according to the rest of the run after a given time, if that is conclusive.
 */
export function timeRecoveries(
  { stage, normalUs }: Incident,
  faults: readonly FaultInterval[],
  withoutFaultsFrom: (us: number) => RecoveryEvidence | undefined,
  observeFrom: (us: number) => number | undefined,
): TimedRecovery[] {
  const recoveries: TimedRecovery[] = [];
  const outages = mergeOverlapping(faults);
  // A gap may end too soon to confirm a recovery, but a control run is identical up to its end and can be observed for longer.
  const normalInControl = (faultEndUs: number, nextUs: number): number | undefined => {
    const control = withoutFaultsFrom(nextUs);
    const us = control && normalSince({ ...control, faultEndUs });
    return us !== undefined && us <= nextUs ? us : undefined;
  };
  // Returns when the system became normal between an outage and the next one, if it did.
  const normalAfter = (index: number, isOrigin: boolean): number | undefined => {
    const [faultEndUs, nextUs] = [outages[index]!.toUs, outages[index + 1]?.fromUs];
    if (nextUs === undefined) {
      // If the incident ends with a fault that is not counted, it may have been over before that fault.
      const last = stage.intervals.find(({ fromUs, toUs }) => fromUs > faultEndUs && toUs === normalUs);
      return (last && normalInControl(faultEndUs, last.fromUs)) ?? normalUs;
    }
    const gap = withoutCaught({ ...stage, faultEndUs, endUs: nextUs - 1 });
    if (isObservable(gap)) return firstNormalUs(gap) ?? normalInControl(faultEndUs, nextUs);
    // Testing only the first of these gaps limits the cost of rapidly repeating faults.
    return isOrigin ? normalInControl(faultEndUs, nextUs) : undefined;
  };
  for (let index = 0; index < outages.length;) {
    const origin = outages[index]!;
    let us = normalAfter(index++, true);
    const following = index;
    while (us === undefined) us = normalAfter(index++, false);
    // Observations of different spans can disagree about a mild fault. The one that starts at the origin decides, as with `from`.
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

/** Joins faults that overlap or touch. The result names the end of the last one. */
export function mergeOverlapping(faults: readonly FaultInterval[]): FaultInterval[] {
  const outages: FaultInterval[] = [];
  for (const fault of faults) {
    const last = outages.at(-1);
    if (last === undefined || fault.fromUs > last.toUs) outages.push(fault);
    else if (fault.toUs > last.toUs) outages[outages.length - 1] = { ...fault, fromUs: last.fromUs };
  }
  return outages;
}

/** Returns when a stage that ends at the start of another fault became normal; undefined if it did not. */
function normalBeforeFault(stage: RecoveryEvidence): number | undefined {
  return normalSince(stage) === undefined ? firstNormalUs(withoutCaught(stage)) : testedNormalUs(stage);
}

/**
 * Excludes the requests that the next fault catches in flight, so that they do not make the time before it look
 * degraded.
 */
function withoutCaught(before: RecoveryEvidence): RecoveryEvidence {
  return { ...before, endUs: before.endUs - typicalMaxDurationUs(before) };
}

/** Returns when the system became normal after `fromUs`, if a fault was still in force then. */
function normalDuringFault(stage: RecoveryEvidence, fromUs: number): number | undefined {
  if (fromUs >= stage.faultEndUs) return undefined;
  const during = { ...truncate(stage, Math.min(stage.faultEndUs, stage.endUs)), faultEndUs: fromUs };
  const normalUs = normalSince(during) === undefined ? undefined : testedNormalUs(during);
  // A gap between two failures does not show that the fault is tolerated.
  return normalUs === undefined ||
    countRequests(during, normalUs, Infinity, "succeeded") < MIN_LASTING_SUCCESSES
    ? undefined
    : normalUs;
}

/** Like `firstNormalUs` for evidence that is normal at its end, but undefined if a silence leaves that untested. */
function testedNormalUs(before: RecoveryEvidence): number | undefined {
  const normalUs = firstNormalUs(before)!;
  return findSilence(before, normalUs + REQUEST_BIN_US)?.toUs === before.endUs ? undefined : normalUs;
}

/** Like `normalSince`, but without relapses, which may have another cause. */
function firstNormalUs(before: RecoveryEvidence): number | undefined {
  const normalUs = normalSince(before);
  const firstUs = firstRecoveryTime(before, normalUs ?? before.endUs);
  return firstUs === undefined ? normalUs : before.faultEndUs + firstUs;
}

/**
 * Returns the last evidence of harm from `fromUs` on, for a stage that is normal from its start. The harm can have ended before the
 * change that begins the stage, or during its ramp. Latencies are compared as if the load were unchanged, so that they count.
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
