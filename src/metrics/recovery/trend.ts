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
 * Formats the time span over which a request count or mean was computed, such as "from 2.5 s to 10 s". The start is
 * moved to the 100 ms boundary at which the counting really starts. The user can therefore pass both times to a metric
 * as `from` and `to` and select the same requests.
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

/** A step this many median absolute deviations above the median is a jump, not noise. */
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

/** The values with which `settlingIndex` compares a backlog or a latency to decide when it is back to normal. */
interface Reference {
  /** The highest backlog or latency that counts as normal. */
  readonly normal: number;
  /**
   * The highest value that the backlog or latency reached by chance before the fault. Undefined if there are too few
   * samples from that time.
   */
  readonly baselineMax: number | undefined;
  /** The number of leading samples of the backlog or latency that lie within `AFTERMATH_US` after the fault. */
  readonly aftermath: number;
}

/**
 * Returns the index at which `values`, the samples of a backlog or a latency after a fault, settle at or below
 * `normal`. Returns `values.length` if they do not.
 *
 * Values fluctuate even in a healthy system, so only a spike (an "excursion") delays the result. A spike is a value
 * over three times the highest ordinary value.
 *
 * After a temporary fault:
 * - The highest ordinary value is taken from before the fault, so the result does not depend on the length of the run.
 * - The result is the first normal value that is not closely followed by a spike.
 * - A later value over twice the spike threshold restarts the search. If it comes more than `AFTERMATH_US` after the
 *   fault, it must also exceed six times the maximum of the last quarter of `values`.
 *
 * A permanent fault changes which values are ordinary, and can take effect late. Under such a fault:
 * - The highest ordinary value is taken from the last quarter of `values`.
 * - The result is the first normal value after the last spike.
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
