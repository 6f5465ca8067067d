import { parseSliderQuantity } from "../../../shared/format/quantity.ts";

/** Minimum ratio of the largest to the smallest value for a logarithmic axis. */
const MIN_LOG_RATIO = 50;

/**
 * Returns whether the values are ascending numbers with compatible units, so that interpolating between them is
 * meaningful.
 */
export function isNumericAxis(values: readonly string[]): boolean {
  const numbers = values.map((text) => parseSliderQuantity(text));
  const [first] = numbers;
  return numbers.every(
    (one, index) =>
      one !== undefined &&
      one.isTime === first!.isTime &&
      (one.isTime || one.unit === first!.unit) &&
      (index === 0 || one.value > numbers[index - 1]!.value),
  );
}

/** Returns whether values are positive numbers whose range calls for a logarithmic axis. */
export function needsLogScale(values: readonly string[]): boolean {
  if (!isNumericAxis(values)) return false;
  const [first, last] = [parseSliderQuantity(values[0])!.value, parseSliderQuantity(values.at(-1))!.value];
  return first > 0 && last / first >= MIN_LOG_RATIO;
}

/** Returns the positions of values on an axis, from 0 to 1. Values that are not numbers are evenly spaced. */
export function axisPositions(values: readonly string[], isLogarithmic = needsLogScale(values)): number[] {
  if (!isNumericAxis(values)) return values.map((_, index) => (index + 0.5) / values.length);
  if (values.length === 1) return [0.5];
  const numbers = values.map((text) => parseSliderQuantity(text)!.value);
  const scaled = isLogarithmic ? numbers.map(Math.log) : numbers;
  return scaled.map((value) => (value - scaled[0]!) / (scaled.at(-1)! - scaled[0]!));
}

/** Removes duplicates, and sorts the values if all are numeric. */
export function sortedUniqueValues(values: readonly string[]): string[] {
  const unique = Array.from(new Set(values));
  const sizes = new Map(unique.map((value) => [value, parseSliderQuantity(value)?.value]));
  return Array.from(sizes.values()).includes(undefined)
    ? unique
    : unique.sort((one, other) => sizes.get(one)! - sizes.get(other)!);
}

/** Adds `value` to a numeric axis if it is beyond either end. */
export function extendAxis(values: string[], value: string): string[] {
  return [[value, ...values], values.concat(value)].find(isNumericAxis) ?? values;
}
