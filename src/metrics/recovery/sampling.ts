import { mean } from "../../base/index.ts";
import { differences } from "./trend.ts";
import { stepAt } from "../../runtime/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import { indexAt } from "./backlogs.ts";
import type { RecoveryEvidence } from "./evidence.ts";
import type { Recovery } from "./recovery.ts";
import { lastCompletionUs } from "./requests.ts";

/**
 * The threshold for detecting that periodic sampling always hits a gauge at a busy moment (aliasing). Besides the
 * regular samples, extra "off-grid" samples are taken between the regular times. Without aliasing, both kinds are
 * equally likely to be zero. So a gauge is aliased if this many off-grid samples have been zero since the last regular
 * sample that was zero.
 */
const MIN_MISSED_ZEROS = 10;
/**
 * The number of recent samples that `isAliased` examines to detect aliasing in a gauge that does not reach zero. It
 * compares the regular, periodic samples with the off-grid samples, which are taken between them. The gauge is aliased
 * if all of these hold:
 * - No regular sample in the window is zero.
 * - The latest off-grid sample is at most half of the latest regular sample.
 * - The off-grid samples vary more than `MIN_VARIATION_RATIO` times as much as the regular ones.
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

// A verdict that has a recovery time. Late in a long run, backlogs are sampled less often than every 100 ms, so the
// samples give only a lower and an upper bound for that time.

type Recovered = Extract<Recovery, { kind: "recovered" }>;

/**
 * If the backlog samples around the recovery are more than 100 ms apart, marks the recovery time as an upper bound and
 * adds a lower bound.
 *
 * A fault after which every sample is normal also gets a nonzero upper bound, because a backlog could have formed and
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
  // If further faults occurred during the recovery, the system may have recovered between two of them without any
  // sample showing it. The lower bound is then 0.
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
 * Returns the time of the first backlog sample that is sure to include all the work that a fault caused. Requests that
 * the fault delayed can keep adding to a backlog, so that sample must follow their completion.
 */
function settledAtUs(evidence: RecoveryEvidence, faultEndUs: number): number {
  if (stepAt(faultEndUs) === REQUEST_BIN_US) return faultEndUs;
  return observedAtUs(evidence, Math.max(faultEndUs + 1, lastCompletionUs(evidence.groups, faultEndUs)));
}

/**
 * Returns the time of the first sample that is sure to have been measured at or after `timeUs`, µs. Returns Infinity if
 * there is no such sample. While samples are only 100 ms apart, returns `timeUs` itself.
 */
export function observedAtUs(evidence: RecoveryEvidence, timeUs: number): number {
  if (stepAt(timeUs) === REQUEST_BIN_US) return timeUs;
  return evidence.sampleTimesUs[indexAt(timeUs, evidence) + samplesNeeded(evidence) - 1] ?? Infinity;
}

/**
 * Returns how many samples it takes until a change in a backlog is sure to be visible. This is normally 1. It is 2 if a
 * system uses off-grid samples (taken between the regular sampling times). Such a sample can be up to one interval
 * older than its nominal time, so the first one may predate the change.
 */
function samplesNeeded({ systems }: RecoveryEvidence): number {
  return systems.some(({ isOffGrid }) => isOffGrid) ? 2 : 1;
}
