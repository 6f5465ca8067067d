/**
 * Late in a long run, backlogs are sampled less often than the 100 ms resolution of request counts. A backlog's
 * recovery time is then known only within a range.
 */
import { stepAt } from "../../runtime/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import { indexAt } from "./backlogs.ts";
import type { RecoveryEvidence } from "./evidence.ts";
import type { Recovery } from "./recovery.ts";
import { lastCompletionUs } from "./requests.ts";

type Recovered = Extract<Recovery, { kind: "recovered" }>;

/**
 * Turns the recovery time into an upper bound if it depends on widely spaced samples. This also applies to faults that
 * seem harmless, because a backlog could have formed and drained before the first sample after the fault.
 */
export function withSamplingBound(evidence: RecoveryEvidence, recovery: Recovered): Recovered {
  if (recovery.isWithoutEffect) return recovery;
  const { faultEndUs, recoveryTimeUs, laterFaults, lastSignal: _, lastRecoveryUs, ...rest } = recovery;
  const normalUs = faultEndUs + recoveryTimeUs;
  const earlier = recovery.coversLastFaultOnly ? [] : evidence.intervals;
  const longest = [...earlier, { toUs: faultEndUs, endEvent: recovery.origin }]
    .map((end) => ({ ...end, timeUs: Math.min(evidence.endUs, settledAtUs(evidence, end.toUs)) - end.toUs }))
    .reduce((a, b) => (b.timeUs > a.timeUs ? b : a));
  const isHidden = longest.timeUs > recoveryTimeUs;
  const resolutionUs = stepAt(Math.max(faultEndUs, normalUs - 1, isHidden ? longest.toUs : 0));
  if (resolutionUs === REQUEST_BIN_US) return recovery;
  // The samples may have missed a normal period between two faults.
  const minRecoveryTimeUs =
    laterFaults === undefined ? Math.max(0, recoveryTimeUs - samplesNeeded(evidence) * resolutionUs) : 0;
  if (!isHidden) return { ...recovery, resolutionUs, minRecoveryTimeUs };
  const lastUs = lastRecoveryUs ?? normalUs;
  return {
    ...rest,
    faultEndUs: longest.toUs,
    recoveryTimeUs: longest.timeUs,
    ...(longest.endEvent !== undefined && { origin: longest.endEvent }),
    ...(lastUs > longest.toUs + longest.timeUs && { lastRecoveryUs: lastUs }),
    resolutionUs,
    minRecoveryTimeUs,
  };
}

/**
 * Returns the earliest time at which the backlog samples can show a fault's full effect. Requests that the fault
 * delayed can keep adding to a backlog until they complete.
 */
function settledAtUs(evidence: RecoveryEvidence, faultEndUs: number): number {
  if (stepAt(faultEndUs) === REQUEST_BIN_US) return faultEndUs;
  return observedAtUs(evidence, Math.max(faultEndUs + 1, lastCompletionUs(evidence.groups, faultEndUs)));
}

/**
 * Returns the time at which the samples first reflect the system's state as of `timeUs` or later, µs. Returns Infinity
 * if the samples end before that.
 */
export function observedAtUs(evidence: RecoveryEvidence, timeUs: number): number {
  if (stepAt(timeUs) === REQUEST_BIN_US) return timeUs;
  return evidence.sampleTimesUs[indexAt(timeUs, evidence) + samplesNeeded(evidence) - 1] ?? Infinity;
}

/**
 * Returns the number of samples needed to observe a state. It is 2 if a system uses off-grid samples (taken between the
 * regular sampling times), because those can be up to one interval older than the regular samples that they replace.
 */
function samplesNeeded({ systems }: RecoveryEvidence): number {
  return systems.some(({ isOffGrid }) => isOffGrid) ? 2 : 1;
}
