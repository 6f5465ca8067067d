import { mean } from "../../base/index.ts";
import { differences } from "./trend.ts";
import { stepAt } from "../../runtime/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import { indexAt } from "./backlogs.ts";
import type { RecoveryEvidence } from "./evidence.ts";
import type { Recovery } from "./recovery.ts";
import { lastCompletionUs } from "./requests.ts";

/**
 * Detects regular samples that always miss the times at which a gauge is zero (aliasing). Extra "off-grid" samples
 * are taken between the regular ones. The gauge is aliased once this many off-grid samples have been zero since the
 * last regular sample that was zero.
 */
const MIN_MISSED_ZEROS = 10;
/**
 * Settings for detecting aliasing in a gauge that never drops to zero. If the regular samples always hit the peak of a
 * repeating burst, they look high and steady, while the "off-grid" samples taken between them are lower and scattered.
 * A gauge is aliased if all of these hold:
 * - The last `WINDOW` regular samples are all nonzero.
 * - The latest off-grid sample is at most half of the latest regular sample.
 * - The last `WINDOW` off-grid samples vary more than `MIN_VARIATION_RATIO` times as much as the regular ones.
 */
const WINDOW = 20;
const MIN_VARIATION_RATIO = 3;

/**
 * Detects sampling aliasing in a gauge: its regular samples show a standing backlog, but its off-grid samples (taken
 * between the regular sampling times) do not.
 *
 * For example, suppose that a burst of requests arrives just before every regular sample and is served quickly. The
 * regular samples then show a constant backlog, although the queue is usually empty. This can happen whenever the
 * workload's period divides the sampling interval.
 *
 * Off-grid samples avoid this error, but can show a recovery one interval late. So they are used only for a gauge that
 * is aliased.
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

// The result of the recovery analysis for a system that recovered.

type Recovered = Extract<Recovery, { kind: "recovered" }>;

/**
 * Turns a recovery time into a range, from `minRecoveryTimeUs` to `recoveryTimeUs`, if the samples are too far apart to
 * show the exact time of recovery. This happens late in a long run, when backlogs are sampled less often than every
 * 100 ms.
 *
 * For example, suppose that the first sample comes 1 s after the fault and is normal. The recovery time is then "0 to 1
 * s" rather than 0, because a backlog could have formed and drained within that second.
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
  // Compute the lower end of the range: the system may have recovered just after the last sample that showed a backlog.
  // If more faults occurred during the recovery, use 0. The system may then have recovered between two samples and been
  // disrupted again by the next fault.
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
 * Returns the time of the first sample that can show the full backlog left by a fault, µs. Requests that started before
 * the fault ended can add to a backlog until they complete, so this is the first sample after the last of them has
 * completed.
 */
function settledAtUs(evidence: RecoveryEvidence, faultEndUs: number): number {
  if (stepAt(faultEndUs) === REQUEST_BIN_US) return faultEndUs;
  return observedAtUs(evidence, Math.max(faultEndUs + 1, lastCompletionUs(evidence.groups, faultEndUs)));
}

/**
 * Returns the time by which the samples are sure to show a change that happened at `timeUs`, µs. Returns Infinity if
 * the samples end before then.
 *
 * In the first 10 minutes of a run, samples are only 100 ms apart, which is treated as exact, so the result is `timeUs`
 * itself. After that, the sampling interval grows.
 */
export function observedAtUs(evidence: RecoveryEvidence, timeUs: number): number {
  if (stepAt(timeUs) === REQUEST_BIN_US) return timeUs;
  return evidence.sampleTimesUs[indexAt(timeUs, evidence) + samplesNeeded(evidence) - 1] ?? Infinity;
}

/**
 * Returns the number of samples that must follow a change in a backlog before the change is sure to show. This is
 * normally 1.
 *
 * It is 2 if any system uses off-grid samples, which are measured at some point before the time that they are labeled
 * with. For example, the sample labeled 701 s may have been measured at 700.2 s. A change at 700.5 s then first shows
 * in the next sample.
 */
function samplesNeeded({ systems }: RecoveryEvidence): number {
  return systems.some(({ isOffGrid }) => isOffGrid) ? 2 : 1;
}
