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
import { usualDurationUs } from "./requests.ts";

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
  // Faults that end by `settledUs` belong to earlier incidents. The system was last seen degraded at `degradedUs`.
  let [settledUs, degradedUs] = [-1, 0];
  for (const stage of [...evidence.earlierStages!, evidence]) {
    const openEndsUs = (): number[] => stage.intervals.map(({ toUs }) => toUs).filter((us) => us > settledUs);
    const finish = (normalUs: number, endedUs: number): void => {
      const faults = evidence.intervals.filter(({ toUs }) => toUs > settledUs && toUs <= endedUs);
      if (faults.length > 0) incidents.push({ stage, normalUs, faults });
      settledUs = Math.max(settledUs, endedUs);
    };
    for (let us; (us = normalDuringFault(stage, Math.min(...openEndsUs()))) !== undefined;) finish(us, us);

    const normalUs = stage === evidence ? lastNormalUs : normalBeforeFault(stage);
    if (normalUs === undefined) {
      if (isObservable(withoutCaught(stage)) && normalSince(stage) === undefined)
        degradedUs = stage.endUs + 1;
      continue;
    }
    const earlierEndsUs = normalUs === stage.faultEndUs ? openEndsUs().filter((us) => us < normalUs) : [];
    // A mild degradation shows only in an observation that begins with it.
    const harmEndsUs = earlierEndsUs.flatMap((fromUs) => {
      const us = endOfHarm(stage, fromUs);
      return us > fromUs ? [us] : [];
    });
    finish(Math.max(Math.min(normalUs, ...earlierEndsUs), degradedUs, ...harmEndsUs), normalUs);
  }
  return incidents;
}

/**
 * Returns the recoveries of an incident, counting only some of its faults. A recovery time starts when none of them is in force for
 * long enough to observe the system. A later fault does not restart it unless the system was normal in between.
 */
export function timeRecoveries(
  { stage, normalUs }: Incident,
  faults: readonly FaultInterval[],
): TimedRecovery[] {
  const recoveries: TimedRecovery[] = [];
  let origin: FaultInterval | undefined;
  let last: FaultInterval | undefined;
  const finish = (us: number): void => {
    origin ??= last!;
    recoveries.push({ origin, recoveryTimeUs: Math.max(0, us - origin.toUs) });
    origin = undefined;
  };
  for (const fault of faults) {
    const gap = last && withoutCaught({ ...stage, faultEndUs: last.toUs, endUs: fault.fromUs - 1 });
    if (gap !== undefined && isObservable(gap)) {
      const us = firstNormalUs(gap);
      if (us === undefined) origin ??= last;
      else finish(us);
    }
    if (last === undefined || fault.toUs > last.toUs) last = fault;
  }
  if (last !== undefined) finish(normalUs);
  return recoveries;
}

/** Returns when a stage that ends at the start of another fault became normal; undefined if it did not. */
function normalBeforeFault(stage: RecoveryEvidence): number | undefined {
  return normalSince(stage) === undefined ? firstNormalUs(withoutCaught(stage)) : testedNormalUs(stage);
}

/** The next fault also catches the requests in flight, which must not make the time before it look degraded. */
function withoutCaught(before: RecoveryEvidence): RecoveryEvidence {
  return { ...before, endUs: before.endUs - usualDurationUs(before) };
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
  const since = { ...stage, faultEndUs: fromUs, isLasting: stage.hasLastingFault, isLoadChanged: false };
  return Math.min(stage.faultEndUs, normalSince(since) ?? Infinity);
}
