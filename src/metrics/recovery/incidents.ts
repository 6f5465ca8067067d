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
  /** The run's measurements up to the start of the next incident, or to the end of the run if there is none. */
  readonly stage: RecoveryEvidence;
  /** The time since which goodput, latency and all backlogs are back at their normal levels, µs. */
  readonly normalUs: number;
  /**
   * The incident's faults, in order of start time: those that ended during the incident, and the permanent faults that
   * began during it. If the system recovers while a temporary fault is still active, that fault is evidently harmless
   * and is omitted.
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
 * @param evidence - The run's measurements. `evidence.earlierStages` must be defined.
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
        // A temporary reconfiguration or load reduction disturbs the system twice: when it is made and when it is
        // reverted. If it was made during an earlier incident, only the revert belongs to this one. So drop
        // `withoutUndo`, which describes making the change.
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
    // The system looks normal after the last fault, but an earlier fault may have left a mild degradation. Such a
    // degradation is detected only if the analysis starts right after the fault that caused it. So repeat the analysis
    // from the end of each earlier fault.
    const harmEndsUs = earlierEndsUs.flatMap((fromUs) => {
      const us = endOfHarm(stage, fromUs);
      return us > fromUs ? [us] : [];
    });
    finish(Math.max(Math.min(normalUs, ...earlierEndsUs), ...harmEndsUs), normalUs);
  }
  return incidents;
}

/**
 * Measures how long the system took to recover from `faults`, which are some or all of the faults of one incident.
 *
 * For example, suppose that fault A ends at 10 s and fault B lasts from 20 s to 25 s:
 * - If the system is normal at 15 s and again at 28 s, there are two recovery times, 5 s and 3 s.
 * - If it is first normal at 28 s, there is one recovery time, 18 s.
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
  // next outage. `isOrigin` is true for the first outage of a recovery. Only that outage gets a rerun if the next one
  // follows too soon to tell.
  const normalAfter = (index: number, isOrigin: boolean): number | undefined => {
    const [faultEndUs, nextUs] = [outages[index]!.toUs, outages[index + 1]?.fromUs];
    if (nextUs === undefined) {
      // The incident may last until `normalUs` only because of a later fault that is not in `faults`. Rerun without
      // that fault to see whether the system had recovered before it started.
      const last = stage.intervals.find(({ fromUs, toUs }) => fromUs > faultEndUs && toUs === normalUs);
      return (last && normalInControl(faultEndUs, last.fromUs)) ?? normalUs;
    }
    const gap = withoutInFlightAtFault({ ...stage, faultEndUs, endUs: nextUs - 1 });
    if (isObservable(gap)) return firstNormalUs(gap) ?? normalInControl(faultEndUs, nextUs);
    // The next fault starts too soon to tell whether the system recovered, but a rerun without it can tell. Reruns are
    // expensive, so in a rapid series of faults, rerun only for the first.
    return isOrigin ? normalInControl(faultEndUs, nextUs) : undefined;
  };
  for (let index = 0; index < outages.length;) {
    const origin = outages[index]!;
    let us = normalAfter(index++, true);
    const following = index;
    while (us === undefined) us = normalAfter(index++, false);
    // For a fault with a small effect, the measured recovery depends on where the analysis starts. Prefer an analysis
    // that starts at `origin.toUs`, the time from which this recovery is counted. The result then matches the
    // `recovery-time` metric with `from` set to that time.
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
 * Takes measurements that end where a fault starts, and shortens them by about the duration of a slow request. This
 * excludes the requests that the fault hits in flight, which would make the time before the fault look degraded.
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
 * Returns the time at which the system first recovered, or undefined if no request started after that time to confirm
 * it. `before` holds the run's measurements up to some time at which the system looks healthy.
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
 * Returns the time at which the system was back to normal after an earlier fault, which ended at `fromUs`. The result
 * is capped at the end of the last fault or load change in `stage`, because the caller already knows that the system is
 * normal from then on.
 *
 * Load changes are ignored here. They raise the latency that counts as normal, which could hide the earlier fault's
 * effect.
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
