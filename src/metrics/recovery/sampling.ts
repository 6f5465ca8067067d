import { mean } from "../../base/index.ts";
import { differences } from "./trend.ts";
import { stepAt } from "../../runtime/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import { indexAt } from "./backlogs.ts";
import type { RecoveryEvidence } from "./evidence.ts";
import type { Recovery } from "./recovery.ts";
import { lastCompletionUs } from "./requests.ts";

/**
 * A gauge is aliased if this many off-grid samples (taken between the regular sampling times) are zero while no regular
 * sample is. Without aliasing, both kinds of sample are equally likely to be zero.
 */
const MIN_MISSED_ZEROS = 10;
/**
 * The window, in samples, of a second test for aliasing. A gauge is aliased if all of these hold:
 * - No regular sample in the window is zero.
 * - The latest off-grid sample is at most half of the regular one.
 * - The off-grid samples vary more than `MIN_VARIATION_RATIO` times as much as the regular ones.
 */
const WINDOW = 20;
const MIN_VARIATION_RATIO = 3;

/**
 * Detects sampling aliasing in a gauge: its regular samples show a standing backlog, but its off-grid samples (taken
 * between the regular sampling times) do not.
 *
 * Regular samples give the most accurate recovery time. However, if the workload's period divides the sampling
 * interval, they always hit the same phase, so short batches look like a constant backlog. Off-grid samples avoid this,
 * but can show a recovery one interval late.
 */
export function isAliased(regular: readonly number[], offGrid: readonly number[]): boolean {
  let [lastZeroRow, missedZeros] = [-1, 0];
  return regular.some((value, row) => {
    if (value === 0) [lastZeroRow, missedZeros] = [row, 0];
    else if (offGrid[row] === 0) missedZeros++;
    if (missedZeros >= MIN_MISSED_ZEROS) return true;
    if (row - lastZeroRow < WINDOW || offGrid[row]! > value / 2) return false;
    return variation(offGrid, row) > MIN_VARIATION_RATIO * variation(regular, row);
  });
}

/** Returns the mean absolute difference between consecutive values in the `WINDOW` samples that end at `row`. */
function variation(values: readonly number[], row: number): number {
  return mean(differences(values.slice(row + 1 - WINDOW, row + 1)).map(Math.abs));
}

// Late in a long run, backlogs are sampled less often than the 100 ms resolution of request counts. A backlog's
// recovery time is then known only within a range.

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
