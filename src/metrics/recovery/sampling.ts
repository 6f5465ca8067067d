import { mean } from "../../base/index.ts";
import { differences } from "./trend.ts";
import { stepAt } from "../../runtime/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import { indexAt } from "./backlogs.ts";
import type { RecoveryEvidence } from "./evidence.ts";
import type { Recovery } from "./recovery.ts";
import { lastCompletionUs } from "./requests.ts";

/**
 * The threshold for detecting aliasing, in which periodic sampling always hits a gauge at a busy moment. To detect it,
 * extra "off-grid" samples are taken between the regular ones. Without aliasing, both kinds are equally likely to be
 * zero. A gauge is aliased if the off-grid samples find it at zero this many times while the regular samples never do.
 * The count restarts whenever a regular sample is zero.
 */
const MIN_MISSED_ZEROS = 10;
/**
 * The number of recent samples examined by the second test for aliasing, which is for gauges that never drop to zero.
 * Aliasing means that the periodic samples always hit the peak of a repeating burst. The periodic samples then look
 * high and steady, while the "off-grid" samples taken between them are lower and scattered. The test requires all of
 * these:
 * - Every periodic sample in the window is nonzero.
 * - The latest off-grid sample is at most half of the latest periodic sample.
 * - The off-grid samples vary more than `MIN_VARIATION_RATIO` times as much as the periodic ones.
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
 * Adds the uncertainty caused by coarse sampling to a recovery result. Late in a long run, backlogs are sampled less
 * often than every 100 ms, so the exact moment of recovery is unknown. The result then gives a range, from
 * `minRecoveryTimeUs` to `recoveryTimeUs`.
 *
 * The range can extend above 0 even if every sample after the fault is normal, because a backlog could have formed and
 * drained before the first of those samples.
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
  // Compute the shortest recovery time that is consistent with the samples. It is 0 if further faults occurred during
  // the recovery, because the system may have recovered between two of them without any sample showing it.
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
 * Returns the time at which a change at `timeUs` is sure to be visible in the samples, µs, or Infinity if the samples
 * end before then. The sampling interval is 100 ms for the first 10 minutes of a run and grows after that. A delay of
 * 100 ms is ignored, so in those first 10 minutes the result is `timeUs` itself.
 */
export function observedAtUs(evidence: RecoveryEvidence, timeUs: number): number {
  if (stepAt(timeUs) === REQUEST_BIN_US) return timeUs;
  return evidence.sampleTimesUs[indexAt(timeUs, evidence) + samplesNeeded(evidence) - 1] ?? Infinity;
}

/**
 * Returns how many samples it takes until a change in a backlog is sure to be visible. This is normally 1, but it is 2
 * if any system uses off-grid samples, which are taken between the regular sampling times. For example, the off-grid
 * sample listed at 701 s may have been taken at 700.2 s, and would then miss a change at 700.5 s.
 */
function samplesNeeded({ systems }: RecoveryEvidence): number {
  return systems.some(({ isOffGrid }) => isOffGrid) ? 2 : 1;
}
