/**
 * Reports a recovery time as a range if part of it may be due to a random busy period rather than the fault.
 *
 * A queue near its capacity sometimes builds up by chance, which can look like a slow recovery. Rerunning the scenario
 * without the faults does not always reveal this. A load change, for example, alters the random arrivals, so the rerun
 * has different busy periods.
 */
import { mean, standardDeviation } from "../../base/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";
import { sumBins } from "../request-queries.ts";
import { inconclusive } from "./analyze.ts";
import { formatBacklog, hasBusyQueue, indexAt, MIN_EXCESS, MIN_REPORTED_WAIT_US } from "./backlogs.ts";
import type { RecoveryEvidence, SystemEvidence } from "./evidence.ts";
import type { Recovery } from "./recovery.ts";
import { maximum } from "./trend.ts";

type Recovered = Extract<Recovery, { kind: "recovered" }>;

/** The minimum length, in microseconds, of a random busy period that could be mistaken for a slow recovery. */
const MIN_BUSY_US = 2_000_000;
/** A recovery time is reported as a range only if the uncertainty is at least this large, µs. */
const MIN_UNCERTAIN_US = 1_000_000;
/**
 * A queue's length can look normal again while the queue still holds work caused by the fault. If draining that work
 * would extend the recovery time by at least this fraction, the report gives both times, such as "after 20 s to 23 s".
 */
const MIN_UNCERTAIN_FRACTION = 0.1;
/**
 * A peak in a queue's length is attributed to the fault if it exceeds this multiple of the queue's highest peak before
 * the fault or after the recovery.
 */
const MAX_PEAK_FACTOR = 3;
/** If at most this fraction of the requests in a time span fails, the failures are treated as noise. */
export const FAILURE_NOISE = 0.01;

/**
 * Adds a range of possible recovery times (`busyPeriod`) to the verdict if the measured time is uncertain. There are
 * two sources of error:
 * - The measured time is too long if a random burst of arrivals kept a queue long after the fault's effect was over.
 * - The measured time is too short if a queue looked normal but still held work caused by the fault.
 *
 * Returns an inconclusive verdict if the backlog that the fault caused outlasts the run.
 */
export function withBusyPeriod(evidence: RecoveryEvidence, recovery: Recovered): Recovery {
  const { faultEndUs, recoveryTimeUs } = recovery;
  if (recoveryTimeUs === 0 || evidence.isLasting) return recovery;
  const { firstNormalFromUs = Infinity, failsLikeControlFromUs = Infinity, matchesControlUs } = evidence;
  const normalUs = faultEndUs + recoveryTimeUs;
  const isUncertainFrom = (us: number): boolean => us >= faultEndUs && normalUs - us >= MIN_UNCERTAIN_US;
  const rangeFrom = (fromUs: number): Recovery => ({
    ...recovery,
    busyPeriod: { signal: recovery.lastSignal ?? "the latency", fromUs, toUs: normalUs },
  });
  if (
    isUncertainFrom(firstNormalFromUs) &&
    !hasBusyQueue(evidence) &&
    !hasFailures(evidence, firstNormalFromUs, normalUs)
  )
    return rangeFrom(firstNormalFromUs);
  if (isUncertainFrom(failsLikeControlFromUs)) return rangeFrom(failsLikeControlFromUs);
  if (matchesControlUs || !hasBusyQueue(evidence)) return recovery;
  const controls = new Map(queuesOf(evidence.controlSystems ?? []).map((one) => [one.signal, one.values]));
  const queues = queuesOf(evidence.systems).map((queue) => ({
    signal: queue.signal,
    ...attributeBacklog(queue, controls.get(queue.signal), evidence, recovery),
  }));
  const last = queues.reduce((a, b) => (b.drainedUs > a.drainedUs ? b : a));
  if (last.drainedUs === Infinity)
    return inconclusive(
      evidence,
      `${last.signal} is within its normal range, but still higher than in the same run without the faults`,
    );
  const isHidden =
    last.drainedUs - normalUs >= Math.max(MIN_UNCERTAIN_US, MIN_UNCERTAIN_FRACTION * recoveryTimeUs);
  const toUs = isHidden ? last.drainedUs : normalUs;
  const fromUs = maximum(queues.map(({ causedUntilUs }) => causedUntilUs));
  const busy = queues.find(({ isRandom }) => isRandom);
  if (busy !== undefined && normalUs - fromUs >= MIN_UNCERTAIN_US && !hasFailures(evidence, fromUs, normalUs))
    return { ...recovery, busyPeriod: { signal: busy.signal, fromUs, toUs: Math.max(toUs, busy.emptyUs) } };
  return isHidden ? { ...recovery, busyPeriod: { signal: last.signal, fromUs: normalUs, toUs } } : recovery;
}

/**
 * The size of one queue over time: either the number of items in a system's backlog, or the waiting time at a CPU, disk
 * or link.
 */
interface Queue {
  readonly signal: string;
  readonly values: readonly number[];
  /**
   * Two samples in `values` that differ by at most this much count as equal. The unit is items for a backlog and
   * microseconds for a wait.
   */
  readonly noise: number;
}

function queuesOf(systems: readonly SystemEvidence[]): Queue[] {
  return systems.flatMap((system) => [
    { signal: formatBacklog(system), values: system.backlog, noise: MIN_EXCESS },
    ...system.waits.map(({ label, waitsUs }) => ({
      signal: label,
      values: waitsUs,
      noise: MIN_REPORTED_WAIT_US,
    })),
  ]);
}

/**
 * Returns whether any client group and operation type has a failure rate above `noise` in a time span. Callers use this
 * to tell a fault's effect from a random busy period, which delays requests but does not fail them.
 */
export function hasFailures(
  { groups }: RecoveryEvidence,
  fromUs: number,
  toUs: number,
  noise = FAILURE_NOISE,
): boolean {
  return groups.some(({ operations }) =>
    Array.from(operations.values()).some(({ byStart }) => {
      const { requests, failed } = sumBins(byStart, fromUs, toUs);
      return failed > noise * requests;
    }),
  );
}

/**
 * Determines until when a queue was long because of the fault, as opposed to random arrivals. The queue's normal
 * behavior is taken from the healthy periods at the start and end of the run.
 *
 * @param control - The samples of the same queue in a rerun without the faults, if there is one.
 * @returns
 * - `causedUntilUs`: the time until which the queue is clearly long because of the fault.
 * - `drainedUs`: the first time that the queue is as short as in the rerun, or `Infinity` if it never is.
 * - `emptyUs`: the first time after `causedUntilUs` that the queue is empty.
 * - `isRandom`: whether random arrivals can explain some of the backlog during the recovery.
 */
function attributeBacklog(
  { values, noise }: Queue,
  control: readonly number[] | undefined,
  evidence: RecoveryEvidence,
  { faultEndUs, recoveryTimeUs, lastRecoveryUs }: Recovered,
): { causedUntilUs: number; drainedUs: number; emptyUs: number; isRandom: boolean } {
  const { baselineStartUs, faultStartUs, intervals, sampleTimesUs } = evidence;
  const normalUs = faultEndUs + recoveryTimeUs;
  const row = (us: number): number => indexAt(us, evidence);
  const startUs = intervals.find(({ toUs }) => toUs >= faultEndUs)?.fromUs ?? faultStartUs;
  const [start, end] = [row(Math.min(startUs, faultEndUs)), row(faultEndUs)];
  const baseline = values.slice(row(baselineStartUs), row(faultStartUs));
  const spans = [baseline, values.slice(row(lastRecoveryUs ?? normalUs))];
  const ordinary = spans.flat();
  // Estimate how much the queue grows by chance, from its changes over fault-free intervals that are as long as the
  // fault.
  const changes = spans.flatMap((span) =>
    span.slice(end - start).map((value, index) => value - span[index]!),
  );
  const hasGrown = values[end]! - values[start]! > Math.max(noise, 3 * standardDeviation(changes));
  const during = values.slice(end, row(normalUs));
  const maxPeak = MAX_PEAK_FACTOR * maximum(ordinary) + noise;
  const peak = during.findLastIndex((value) => value > maxPeak);
  const firstAt = (limit: number, from: number): number => {
    const index = during.findIndex((value, at) => at >= from && value <= limit);
    return index < 0 ? during.length : index;
  };
  const isCaused = hasGrown || peak >= 0;
  const caused = isCaused ? firstAt(2 * mean(ordinary) + 1, peak + 1) : 0;
  // Select the samples that the fault cannot explain, to test below whether random arrivals can. They begin when the
  // queue first empties, because all work caused by the fault is gone by then.
  const unexplained = during.slice(isCaused ? firstAt(0, caused) : 0);
  const drainedUs = (other: readonly number[]): number =>
    sampleTimesUs[values.findIndex((value, at) => at >= end + Math.max(0, peak) && value <= other[at]!)] ??
    (values.at(-1)! - other[values.length - 1]! > noise ? Infinity : evidence.endUs);
  return {
    drainedUs: isCaused && control !== undefined ? drainedUs(control) : faultEndUs,
    causedUntilUs: caused === 0 ? faultEndUs : (sampleTimesUs[end + caused] ?? normalUs),
    emptyUs: sampleTimesUs[values.indexOf(0, end + caused)] ?? normalUs,
    isRandom:
      maximum(unexplained) > Math.min(mean(baseline), mean(ordinary)) && spans.some(hasLongBusyPeriod),
  };
}

/** Whether a queue is sometimes empty, but also has a busy period that lasts at least `MIN_BUSY_US`. */
function hasLongBusyPeriod(values: readonly number[]): boolean {
  let busy = 0;
  return (
    values.includes(0) &&
    values.some((value) => (busy = value > 0 ? busy + 1 : 0) * REQUEST_BIN_US >= MIN_BUSY_US)
  );
}
