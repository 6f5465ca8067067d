/** Compares the tail of the latency with a reference. A minority of slow clients or replicas barely moves the mean. */
import { formatPercent, formatTime, mean } from "../../base/index.ts";
import { REQUEST_BIN_US, type LatencySample } from "../request-log.ts";
import type { Finding } from "./evidence.ts";
import { AFTERMATH_US, BLOCKS, decline, formatSpan, maximum, standardError } from "./trend.ts";

/** The percentiles that are compared. The lower one detects a smaller slowdown of more requests. */
const PERCENTILES = [99, 95];
/** A percentile may reach this multiple of the reference. */
const MAX_TAIL_FACTOR = 3;
/** A smaller reference has no tail. */
const MIN_REFERENCE_REQUESTS = 20;
/** Slow requests have ended if this many more were expected since the last one, which are odds of about 1000 to 1. */
const MIN_MISSING_SLOW = 7;
/** Fewer slow requests than this can be a coincidence. */
const MIN_SLOW_REQUESTS = 10;
/** A reference without slow requests is a coincidence, with a probability of 5% or more, if fewer than this many are expected in it. */
const MIN_EXPECTED_SLOW = 3;

/** Latencies by completion time, and the time span in which they completed. */
interface Observation {
  readonly samples: readonly LatencySample[];
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * Checks that the high percentiles of the latency are within 3 times those of a reference. An excess counts only if it is steady,
 * because the slow requests of one busy period are not independent.
 *
 * @param compare - Returns the end of the description, given the reference's percentile as text.
 */
export function checkTail(
  label: string,
  observed: Observation,
  reference: readonly LatencySample[],
  compare: (normal: string) => string,
): Finding {
  if (countOf(reference) < MIN_REFERENCE_REQUESTS) return { state: "normal" };
  const findings = PERCENTILES.map((percent) =>
    checkPercentile(percent, label, observed, reference, compare),
  );
  return findings.find(({ state }) => state !== "normal") ?? findings[0]!;
}

/**
 * Returns when the last request of a steady excess in the tail started, µs; `fromUs` if there is none. The end of the excess is the
 * maximum of a cumulative sum from `fromUs` on, so healthy time after it does not move it.
 */
export function endOfSlowTail(
  samples: readonly LatencySample[],
  fromUs: number,
  reference: readonly LatencySample[],
): number {
  if (countOf(reference) < MIN_REFERENCE_REQUESTS) return fromUs;
  const endsUs = PERCENTILES.map((percent) => {
    const tail = (100 - percent) / 100;
    const { slowUs, maxFraction } = tailLimit(reference, tail);
    if (countOf(samples.filter(({ latencyUs }) => latencyUs > slowUs)) < MIN_SLOW_REQUESTS) return fromUs;
    const byStart = samples
      .map(({ endUs, latencyUs, requests }) => ({ endUs: endUs - latencyUs, latencyUs, requests }))
      .filter(({ endUs }) => endUs >= fromUs)
      .sort((a, b) => a.endUs - b.endUs);
    let [sum, largest, toUs] = [0, 0, fromUs];
    for (const { endUs, latencyUs, requests } of byStart) {
      // An excess that begins later is a relapse.
      if (largest === 0 && endUs > fromUs + AFTERMATH_US) break;
      sum += requests * (Number(latencyUs > slowUs) - maxFraction);
      if (sum > largest) [largest, toUs] = [sum, endUs];
    }
    const during = { samples: byStart.filter(({ endUs }) => endUs <= toUs), fromUs, toUs };
    return toUs - fromUs > AFTERMATH_US && findSteadyExcess(tail, during, reference) !== undefined
      ? Math.ceil(toUs / REQUEST_BIN_US) * REQUEST_BIN_US
      : fromUs;
  });
  return maximum(endsUs);
}

/**
 * Returns the reference's percentile, the latency above which a request is slow, and the fraction of slow requests that is normal.
 * That fraction exceeds `tail` if the reference is within three binomial standard errors of it: with a cache that misses about 5% of
 * the time, chance decides whether the p95 is a hit or a miss.
 */
function tailLimit(
  reference: readonly LatencySample[],
  tail: number,
): { normalUs: number; slowUs: number; maxFraction: number } {
  const normalUs = tailLatencyUs(reference, tail);
  const slowUs = MAX_TAIL_FACTOR * normalUs;
  const fraction = countOf(reference.filter(({ latencyUs }) => latencyUs > slowUs)) / countOf(reference);
  const error = Math.sqrt((fraction * (1 - fraction)) / countOf(reference));
  return { normalUs, slowUs, maxFraction: Math.max(tail, fraction + 3 * error) };
}

/** Returns the slow requests, with their fraction in total and in each block, if that steadily exceeds the normal one. */
function findSteadyExcess(
  tail: number,
  { samples, fromUs, toUs }: Observation,
  reference: readonly LatencySample[],
): { normalUs: number; slow: LatencySample[]; fraction: number; fractions: number[] } | undefined {
  const { normalUs, slowUs, maxFraction } = tailLimit(reference, tail);
  const slow = samples.filter(({ latencyUs }) => latencyUs > slowUs);
  const fraction = countOf(slow) / countOf(samples);
  if (countOf(slow) < MIN_SLOW_REQUESTS || fraction * countOf(reference) < MIN_EXPECTED_SLOW)
    return undefined;
  const inBlock = (some: readonly LatencySample[], block: number): number =>
    countOf(some.filter(({ endUs }) => Math.floor((BLOCKS * (endUs - fromUs)) / (toUs - fromUs)) === block));
  const fractions = Array.from(
    { length: BLOCKS },
    (_, block) => inBlock(slow, block) / Math.max(1, inBlock(samples, block)),
  );
  return mean(fractions) - 3 * standardError(fractions) > maxFraction
    ? { normalUs, slow, fraction, fractions }
    : undefined;
}

function checkPercentile(
  percent: number,
  label: string,
  observed: Observation,
  reference: readonly LatencySample[],
  compare: (normal: string) => string,
): Finding {
  const tail = (100 - percent) / 100;
  const excess = findSteadyExcess(tail, observed, reference);
  if (excess === undefined) return { state: "normal" };
  const { samples, fromUs, toUs } = observed;
  const { normalUs, slow, fraction, fractions } = excess;
  const lastUs = maximum(slow.map(({ endUs }) => endUs));
  if (fraction * countOf(samples.filter(({ endUs }) => endUs > lastUs)) >= MIN_MISSING_SLOW)
    return { state: "normal", normalFromUs: lastUs, signal: `the tail latency of the ${label}` };
  const description = `${formatPercent(fraction, 1)} of the ${label} that succeeded ${formatSpan(fromUs, toUs)} are slow: the p${percent} latency is about ${formatTime(tailLatencyUs(samples, tail))}, ${compare(formatTime(normalUs))}`;
  return { state: decline(fractions, 2) > fraction / 10 ? "unclear" : "degraded", description };
}

/** Returns the latency that a fraction of the requests exceeds, µs; 0 without samples. */
function tailLatencyUs(samples: readonly LatencySample[], tail: number): number {
  let above = tail * countOf(samples);
  const descending = samples.toSorted((a, b) => b.latencyUs - a.latencyUs);
  return descending.find(({ requests }) => (above -= requests) < 0)?.latencyUs ?? 0;
}

function countOf(samples: readonly LatencySample[]): number {
  return samples.reduce((sum, { requests }) => sum + requests, 0);
}
