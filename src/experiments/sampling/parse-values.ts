import { err, exp, ln, ok, type Result } from "../../base/index.ts";
import { parseRange, RANGE_FORMS, rangeValue, type ValueRange } from "../threshold/range.ts";

/** Example syntax for the values of a varied parameter. */
export const VALUES_FORMS = ["0, 0.1, 0.2", "linear(0..0.3, 7)", "log(1ms..1s, 4)"];

/** Maximum number of values in a series. A larger count is probably a typo. */
const MAX_SERIES_LENGTH = 10_000;

const SERIES = /^(linear|log)\s*\((.*)\)$/s;

/**
 * Parses a parameter's list of values. In the list, `linear(0..0.3, 7)` expands to seven equally spaced values, and
 * `log(1ms..1s, 4)` to four geometrically spaced ones. Returns a sentence on error.
 */
export function parseValueList(text: string): Result<readonly string[], string> {
  const values: string[] = [];
  for (const part of splitValues(text)) {
    if (part === "") return err(`a value is missing in "${text}"`);
    const series = SERIES.exec(part);
    const read = series === null ? ok([part]) : parseSeries(part, series[1] === "log", series[2]!);
    if (!read.ok) return read;
    for (const value of read.value) values.push(value);
  }
  return ok(values);
}

function parseSeries(text: string, isLogarithmic: boolean, argumentText: string): Result<string[], string> {
  const [ends = "", count = "", ...more] = argumentText.split(",").map((part) => part.trim());
  const steps = /^\d+$/.test(count) ? Number(count) : 0;
  if (more.length > 0 || steps < 2 || steps > MAX_SERIES_LENGTH)
    return err(
      `"${text}" needs a range and a number of values from 2 to ${MAX_SERIES_LENGTH}, such as (0..0.3, 7)`,
    );
  const range = parseRange(ends);
  if (!range.ok) return err(`${range.error}; ranges look like ${RANGE_FORMS.join(", ")}`);
  if (isLogarithmic && range.value.low <= 0)
    return err(`a logarithmic range requires values greater than 0, not "${ends}"`);
  return ok(
    Array.from({ length: steps }, (_, index) => {
      const fraction = index / (steps - 1);
      const value = isLogarithmic
        ? interpolateLog(range.value, fraction, steps - 1)
        : interpolateLinear(range.value, fraction);
      return rangeValue(range.value, value);
    }),
  );
}

/** Returns the value at a fraction in [0, 1] of a range. */
export function interpolateLinear({ low, high }: ValueRange, fraction: number): number {
  return low + fraction * (high - low);
}

/**
 * Returns the value at a fraction of a range on a logarithmic scale. The value is rounded, but keeps enough digits that
 * dividing the range into `steps` equal steps gives distinct values.
 */
export function interpolateLog(range: ValueRange, fraction: number, steps: number): number {
  const { low, high } = range;
  if (fraction <= 0) return low;
  if (fraction >= 1) return high;
  const value = low * exp(fraction * ln(high / low));
  // A value that is exact apart from floating-point error, such as 1024 or 1.331, is not rounded further.
  const exact = [Number(value.toPrecision(6)), Math.round(value)].find(
    (near) => Math.abs(near - value) <= 1e-13 * value,
  );
  return exact ?? roundWithin(range, value, 3, (value * ln(high / low)) / steps / 20);
}

/** Rounds to at least `minDigits` significant digits, and to more if the error would exceed `tolerance`. The result stays in the range. */
export function roundWithin(
  { low, high }: ValueRange,
  value: number,
  minDigits: number,
  tolerance: number,
): number {
  let digits = minDigits;
  while (digits < 12 && Math.abs(Number(value.toPrecision(digits)) - value) > tolerance) digits++;
  return Math.min(high, Math.max(low, Number(value.toPrecision(digits))));
}

/** Splits a list at commas that are outside parentheses, brackets and braces. */
export function splitValues(text: string): string[] {
  const values: string[] = [];
  let depth = 0;
  let start = 0;
  for (let index = 0; index < text.length; index++) {
    if ("([{".includes(text[index]!)) depth++;
    if (")]}".includes(text[index]!)) depth--;
    if (text[index] !== "," || depth > 0) continue;
    values.push(text.slice(start, index).trim());
    start = index + 1;
  }
  values.push(text.slice(start).trim());
  return values;
}
