import { mean, percentile, standardDeviation } from "../../base/index.ts";
import { REQUEST_BIN_US } from "../request-log.ts";

/** The second half of the observation is divided into this many blocks, whose means are treated as batch means. */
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
 * Formats the time span of a value that is summed over bins. The times are exact, so the user can pass them to a metric
 * as `from` and `to`.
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

/** Returns the mean of a non-empty list of steps, excluding one-time upward jumps such as those caused by a pause. */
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

/** A signal has settled after this many consecutive values without a spike (an "excursion", see `settlingIndex`). */
const SETTLED_VALUES = 10;

/** A peak within this time after a fault is attributed to the fault, µs. */
export const AFTERMATH_US = 5_000_000;

/** The reference values that determine when a signal settles. */
interface Reference {
  /** The upper limit of the normal range. */
  readonly normal: number;
  /** The height of the random peaks before the fault; undefined if the baseline is too short to show it. */
  readonly baselineMax: number | undefined;
  /** The number of values within `AFTERMATH_US` after the fault. */
  readonly aftermath: number;
}

/**
 * Returns the index at which a signal settles at or below `normal`, or `values.length` if it does not.
 *
 * An excursion is a value over three times the height of the signal's ordinary random peaks.
 *
 * After a temporary fault:
 * - The baseline gives the height of random peaks, so the result does not depend on the length of the run.
 * - The signal settles at its first return to normal that is not closely followed by an excursion.
 * - A later value over twice the excursion threshold restarts the search. If it comes more than `AFTERMATH_US` after
 *   the fault, it must also stand out from the last quarter of the values.
 *
 * Under a permanent fault, which changes the random peaks and can take effect late:
 * - The last quarter of the values gives the height of random peaks.
 * - The signal settles after its last excursion.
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
