import { mean, percentile, standardDeviation } from "../../base/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";

/**
 * To detect a trend, the second half of the time after the fault is divided into this many equal intervals (blocks).
 * Consecutive samples are correlated, so the statistical tests use the mean of each block instead (the method of batch
 * means).
 */
export const BLOCKS = 8;

/** Returns the `BLOCKS + 1` boundaries of equal blocks between two times. */
export function blockBounds(fromUs: number, toUs: number): number[] {
  return Array.from({ length: BLOCKS + 1 }, (_, index) => fromUs + ((toUs - fromUs) * index) / BLOCKS);
}

/** Returns the first bin boundary at or after a time. `sumBins` starts and stops there. */
export function nextBinUs(timeUs: number): number {
  return Math.ceil(timeUs / REQUEST_BIN_US) * REQUEST_BIN_US;
}

/**
 * Formats the time span over which a request count or mean was computed, such as "from 2.5 s to 10 s". Requests are
 * counted in 100 ms bins, so the start is rounded up to the first bin that was counted. A user who copies the two times
 * into a metric's `from` and `to` then measures the same requests that the analysis did.
 */
export function formatSpan(fromUs: number, toUs: number): string {
  return `from ${Math.min(nextBinUs(fromUs), Math.round(toUs)) / 1e6} s to ${Math.round(toUs) / 1e6} s`;
}

export function standardError(values: readonly number[]): number {
  return standardDeviation(values) / Math.sqrt(Math.max(1, values.length));
}

/** Whether a count is below its expected value by more than three standard deviations of a Poisson count. */
export function isClearlyFewer(count: number, expected: number): boolean {
  return count < expected - 3 * Math.sqrt(expected);
}

/** Returns the largest value, or 0 for an empty list. The values must not be negative. */
export function maximum(values: readonly number[]): number {
  return values.reduce((largest, value) => Math.max(largest, value), 0);
}

/**
 * A change between two consecutive gauge samples counts as a one-time jump, rather than noise, if it exceeds the median
 * change by more than this many median absolute deviations.
 */
const JUMP_DEVIATIONS = 5;

/**
 * Returns the typical change between consecutive values of a gauge. It is the mean of those changes (`steps`, which
 * must not be empty), excluding one-time upward jumps such as those caused by a pause.
 */
export function sustainedStep(steps: readonly number[]): number {
  const medianStep = percentile(
    steps.toSorted((a, b) => a - b),
    0.5,
  );
  const deviations = steps.map((step) => Math.abs(step - medianStep)).sort((a, b) => a - b);
  const deviation = percentile(deviations, 0.5);
  return mean(steps.filter((step) => step <= medianStep + JUMP_DEVIATIONS * deviation));
}

export function differences(values: readonly number[]): number[] {
  return values.slice(1).map((value, index) => value - values[index]!);
}

/** Returns how far the mean of the second half of the values lies below that of the first half, less `z` standard errors. */
export function decline(values: readonly number[], z: number): number {
  const middle = Math.floor(values.length / 2);
  if (middle === 0) return 0;
  const [early, late] = [values.slice(0, middle), values.slice(middle)];
  const [earlyError, lateError] = [standardError(early), standardError(late)];
  return mean(early) - mean(late) - z * Math.sqrt(earlyError * earlyError + lateError * lateError);
}

/**
 * A backlog or a latency has settled once it is back to normal and this many consecutive values contain no spike.
 * `settlingIndex` defines how high a spike is.
 */
const SETTLED_VALUES = 10;

/** A peak in a backlog or in latency within this time after a fault is attributed to the fault, µs. */
export const AFTERMATH_US = 5_000_000;

/**
 * The fault-free levels and other inputs used to decide when a backlog or a latency is back to normal after a fault.
 */
interface Reference {
  /** The highest backlog or latency that counts as normal. */
  readonly normal: number;
  /**
   * The highest backlog or latency before the fault, which shows how far it fluctuates in a healthy system. Undefined
   * if there are too few samples from that time.
   */
  readonly baselineMax: number | undefined;
  /**
   * The number of samples taken in the first `AFTERMATH_US` after the fault. `settlingIndex` uses it to tell early
   * spikes in the backlog or latency from later ones. A later spike delays the recovery only if it is also far above
   * the samples at the end of the run.
   */
  readonly aftermath: number;
}

/**
 * Returns the index of the sample at which a backlog or a latency is back to normal after a fault, or `values.length`
 * if it never is. There are two steps:
 * 1. Skip past the last large spike, because the system cannot have recovered before it.
 * 2. Find the next sample that is at most `normal` and starts a stretch of `SETTLED_VALUES` samples without any spike.
 *
 * A spike (an "excursion") is a sample over three times the healthy maximum. The details depend on the fault:
 * - Under a permanent fault, the healthy maximum is that of the last quarter of `values`. Every spike counts as large.
 * - After a temporary fault, the healthy maximum is taken from before the fault, so that it does not depend on the
 *   length of the run. A large spike is over six times that maximum. If it comes more than `AFTERMATH_US` after the
 *   fault, it must also be over six times the maximum of the last quarter.
 */
export function settlingIndex(
  values: readonly number[],
  { normal, baselineMax, aftermath }: Reference,
  isLasting: boolean,
): number {
  const lateExcursion = 3 * Math.max(normal, maximum(values.slice(Math.floor(values.length * 0.75))));
  const excursion =
    isLasting || baselineMax === undefined ? lateExcursion : 3 * Math.max(normal, baselineMax);
  const hasNoExcursion = (from: number): boolean =>
    maximum(values.slice(from, from + SETTLED_VALUES)) <= excursion;
  let index =
    values.findLastIndex(
      (value, at) => value > (isLasting ? 1 : 2) * Math.max(excursion, at < aftermath ? 0 : lateExcursion),
    ) + 1;
  while (index < values.length && (values[index]! > normal || !hasNoExcursion(index))) index++;
  return index;
}
