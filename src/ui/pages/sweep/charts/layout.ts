import type { Variations } from "../../../../experiments/index.ts";
import { quantity } from "../../../views/inspector/parameters/parameter-scale.ts";

/** Returns the index of a combination, given the value index of each parameter. */
export function cellAt(vary: Variations, places: readonly number[]): number {
  return vary.reduce((index, [, values], at) => index * values.length + places[at]!, 0);
}

/** Returns the value index of each parameter in a combination. Inverse of `cellAt`. */
export function placesOf(vary: Variations, cell: number): number[] {
  let rest = cell;
  return vary
    .toReversed()
    .map(([, { length }]) => {
      const place = rest % length;
      rest = Math.floor(rest / length);
      return place;
    })
    .reverse();
}

/** Minimum ratio of the largest to the smallest value for a logarithmic axis. */
const LOGARITHMIC_FROM = 50;

/**
 * Returns whether the values are ascending numbers with compatible units, so that interpolating between them is
 * meaningful.
 */
export function hasNumbers(values: readonly string[]): boolean {
  const numbers = values.map((text) => quantity(text));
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
  if (!hasNumbers(values)) return false;
  const [first, last] = [quantity(values[0])!.value, quantity(values.at(-1))!.value];
  return first > 0 && last / first >= LOGARITHMIC_FROM;
}

/** Returns the positions of values on an axis, from 0 to 1. Values that are not numbers are evenly spaced. */
export function sharesOf(values: readonly string[], isLogarithmic = needsLogScale(values)): number[] {
  if (!hasNumbers(values)) return values.map((_, index) => (index + 0.5) / values.length);
  if (values.length === 1) return [0.5];
  const numbers = values.map((text) => quantity(text)!.value);
  const line = isLogarithmic ? numbers.map(Math.log) : numbers;
  return line.map((value) => (value - line[0]!) / (line.at(-1)! - line[0]!));
}

/** Removes duplicates, and sorts the values if all are numeric. */
export function ascending(values: readonly string[]): string[] {
  const each = Array.from(new Set(values));
  const sizes = new Map(each.map((value) => [value, quantity(value)?.value]));
  return Array.from(sizes.values()).includes(undefined)
    ? each
    : each.sort((one, other) => sizes.get(one)! - sizes.get(other)!);
}
