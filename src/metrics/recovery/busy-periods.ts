/**
 * Bounds a recovery time that may include a random busy period. Near its capacity, a queue leaves the limits of a short baseline by
 * chance. A control run shows these periods only if the fault leaves the later random numbers unchanged, and a load change does not.
 */
import { mean, standardDeviation } from "../../base/index.ts";
import { REQUEST_BIN_US, sumBins } from "../request-log.ts";
import { formatBacklog, hasBusyQueue, indexAt, MIN_EXCESS, MIN_REPORTED_WAIT_US } from "./backlogs.ts";
import type { RecoveryEvidence } from "./evidence.ts";
import type { Recovery } from "./recovery.ts";
import { maximum } from "./trend.ts";

type Recovered = Extract<Recovery, { kind: "recovered" }>;

/** A queue whose busy periods are all shorter than this cannot distort a recovery time, µs. */
const MIN_BUSY_US = 2_000_000;
/** A shorter part of a recovery time is not called uncertain, µs. */
const MIN_UNCERTAIN_US = 1_000_000;
/** A peak is not random if it exceeds this multiple of the highest one outside the incident. */
const MAX_PEAK_FACTOR = 3;
/** Differences in the fraction of failed requests up to this one are noise. */
export const FAILURE_NOISE = 0.01;

/** Returns the range in which the effect of the fault ended, if a random busy period can explain a part of the recovery time. */
export function findBusyPeriod(evidence: RecoveryEvidence, recovery: Recovered): Recovered["busyPeriod"] {
  const { faultEndUs, recoveryTimeUs } = recovery;
  if (recoveryTimeUs === 0 || evidence.isLasting || evidence.matchesControlUs || !hasBusyQueue(evidence))
    return undefined;
  const queues = evidence.systems
    .flatMap((system) => [
      { signal: formatBacklog(system), values: system.backlog, noise: MIN_EXCESS },
      ...system.waits.map(({ label, waitsUs }) => ({
        signal: label,
        values: waitsUs,
        noise: MIN_REPORTED_WAIT_US,
      })),
    ])
    .map(({ signal, values, noise }) => ({ signal, ...attribute(values, noise, evidence, recovery) }));
  const normalUs = faultEndUs + recoveryTimeUs;
  const fromUs = maximum(queues.map(({ causedUntilUs }) => causedUntilUs));
  const busy = queues.find(({ isRandom }) => isRandom);
  if (busy === undefined || normalUs - fromUs < MIN_UNCERTAIN_US || hasFailures(evidence, fromUs, normalUs))
    return undefined;
  return { signal: busy.signal, fromUs, toUs: Math.max(normalUs, busy.emptyUs) };
}

/** Whether requests fail in a time span. A busy period only delays them. */
export function hasFailures({ groups }: RecoveryEvidence, fromUs: number, toUs: number): boolean {
  return groups.some(({ operations }) =>
    Array.from(operations.values()).some(({ byStart }) => {
      const { requests, failed } = sumBins(byStart, fromUs, toUs);
      return failed > FAILURE_NOISE * requests;
    }),
  );
}

/**
 * Compares a queue during an incident with the time before the first fault and after the last recovery.
 *
 * @param noise - A difference in length that does not count.
 * @returns Until when the fault clearly keeps the queue long, when it is next empty, and whether it has a random peak before the recovery.
 */
function attribute(
  values: readonly number[],
  noise: number,
  evidence: RecoveryEvidence,
  { faultEndUs, recoveryTimeUs, lastRecoveryUs }: Recovered,
): { causedUntilUs: number; emptyUs: number; isRandom: boolean } {
  const { baselineStartUs, faultStartUs, intervals, sampleTimesUs } = evidence;
  const normalUs = faultEndUs + recoveryTimeUs;
  const row = (us: number): number => indexAt(us, evidence);
  const startUs = intervals.find(({ toUs }) => toUs >= faultEndUs)?.fromUs ?? faultStartUs;
  const [start, end] = [row(Math.min(startUs, faultEndUs)), row(faultEndUs)];
  const baseline = values.slice(row(baselineStartUs), row(faultStartUs));
  const spans = [baseline, values.slice(row(lastRecoveryUs ?? normalUs))];
  const ordinary = spans.flat();
  // The changes over the duration of the fault show how much the queue grows by chance.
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
  // A queue that has been empty holds no more work of the fault.
  const unexplained = during.slice(isCaused ? firstAt(0, caused) : 0);
  return {
    causedUntilUs: caused === 0 ? faultEndUs : (sampleTimesUs[end + caused] ?? normalUs),
    emptyUs: sampleTimesUs[values.indexOf(0, end + caused)] ?? normalUs,
    isRandom:
      maximum(unexplained) > Math.min(mean(baseline), mean(ordinary)) && spans.some(hasLongBusyPeriod),
  };
}

/** Whether a queue is empty at times, and nonempty for `MIN_BUSY_US` at others. */
function hasLongBusyPeriod(values: readonly number[]): boolean {
  let busy = 0;
  return (
    values.includes(0) &&
    values.some((value) => (busy = value > 0 ? busy + 1 : 0) * REQUEST_BIN_US >= MIN_BUSY_US)
  );
}
