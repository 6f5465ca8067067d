import { err, exp, ln, ok, type InputError, type Result } from "../../base/index.ts";
import { parseRange, RANGE_FORMS, rangeValue, type ValueRange } from "../threshold/range.ts";
import { findVariedConflicts, parseCombination, type SweepSet, type SweepSource } from "../sweep/sweep.ts";

/** A parameter to sample, from either a range or a list. */
export type Factor = { readonly path: string } & (
  | { readonly kind: "list"; readonly values: readonly string[] }
  | {
      readonly kind: "range";
      readonly range: ValueRange;
      readonly isLogarithmic: boolean;
      /** Whether only integers in the range are allowed. */
      readonly isInteger: boolean;
    }
);

export const FACTOR_FORMS = [RANGE_FORMS[0]!, "log(1ms..1s)", "fifo,lifo"];

const LOGARITHMIC = /^log\s*\(([^,]*)\)$/;

/** Parses `0..0.3`, `log(1ms..1s)` or a list of at least two values. Returns a sentence on error. */
export function parseFactorValues(path: string, text: string): Result<Factor, string> {
  const logArgument = LOGARITHMIC.exec(text.trim())?.[1];
  if (logArgument === undefined && splitValues(text).length > 1) {
    const values = parseValueList(text);
    if (!values.ok) return values;
    const isDistinct = new Set(values.value).size === values.value.length;
    return isDistinct
      ? ok({ path, kind: "list", values: values.value })
      : err(`a value of ${path} is given twice`);
  }
  const range = parseRange(logArgument ?? text);
  if (!range.ok) return err(`${range.error}, and a list requires at least two values`);
  const isLogarithmic = logArgument !== undefined;
  if (isLogarithmic && range.value.low <= 0)
    return err(`a logarithmic range requires values greater than 0, not "${logArgument}"`);
  return ok({ path, kind: "range", range: range.value, isLogarithmic, isInteger: false });
}

/** Restricts a range to integers if both of its bounds are integers. */
export function toIntegerFactor(factor: Factor): Factor {
  const isPossible = factor.kind === "range" && [factor.range.low, factor.range.high].every(Number.isInteger);
  return isPossible ? { ...factor, isInteger: true } : factor;
}

/** Returns the value at a fraction in [0, 1] of a factor's range or list, in scenario syntax. */
export function factorValue(factor: Factor, fraction: number): string {
  if (factor.kind === "list")
    return factor.values[Math.min(factor.values.length - 1, Math.floor(fraction * factor.values.length))]!;
  const { range, isLogarithmic, isInteger } = factor;
  if (isLogarithmic) {
    const value = interpolateLog(range, fraction, 32);
    return rangeValue(range, isInteger ? Math.round(value) : value);
  }
  if (isInteger)
    return rangeValue(
      range,
      Math.min(range.high, range.low + Math.floor(fraction * (range.high - range.low + 1))),
    );
  return rangeValue(
    range,
    roundWithin(range, interpolateLinear(range, fraction), 6, (range.high - range.low) / 1000),
  );
}

/** Converts a point of the unit cube, with one coordinate per factor, into settings. */
export function pointSettings(factors: readonly Factor[], coordinates: readonly number[]): SweepSet {
  return factors.map((factor, index) => [factor.path, factorValue(factor, coordinates[index]!)]);
}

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

/** Interpolates linearly between `low` (at `fraction` 0) and `high` (at `fraction` 1). */
function interpolateLinear({ low, high }: ValueRange, fraction: number): number {
  return low + fraction * (high - low);
}

/**
 * Returns the value at a fraction of a range on a logarithmic scale. The value is rounded, but keeps enough digits that
 * dividing the range into `steps` equal steps gives distinct values.
 */
function interpolateLog(range: ValueRange, fraction: number, steps: number): number {
  const { low, high } = range;
  if (fraction <= 0) return low;
  if (fraction >= 1) return high;
  const value = low * exp(fraction * ln(high / low));
  // First remove floating-point noise: if the value is almost exactly an integer or a short decimal, such as
  // 1023.9999999999999, return that number (1024).
  //
  // Otherwise, round to three significant digits. Use more digits if needed to keep the rounding error within 5% of the
  // distance between neighboring values in the series.
  const exact = [Number(value.toPrecision(6)), Math.round(value)].find(
    (near) => Math.abs(near - value) <= 1e-13 * value,
  );
  return exact ?? roundWithin(range, value, 3, (value * ln(high / low)) / steps / 20);
}

/**
 * Rounds `value` to `minDigits` significant digits, or to more if the absolute rounding error would exceed `tolerance`.
 * The result is clamped to [`low`, `high`].
 */
function roundWithin({ low, high }: ValueRange, value: number, minDigits: number, tolerance: number): number {
  let digits = minDigits;
  while (digits < 12 && Math.abs(Number(value.toPrecision(digits)) - value) > tolerance) digits++;
  return Math.min(high, Math.max(low, Number(value.toPrecision(digits))));
}

/** Splits a list at commas that are outside parentheses, brackets and braces. */
function splitValues(text: string): string[] {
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

/**
 * Validates both bounds of each factor (varied parameter) against the scenario. If the scenario rejects a fractional
 * value for a factor, the factor is restricted to integers.
 */
export function resolveFactors(
  source: SweepSource,
  factors: readonly Factor[],
): Result<readonly Factor[], readonly InputError[]> {
  const conflicts = findVariedConflicts(
    source,
    factors.map(({ path }) => path),
  );
  if (conflicts.length > 0) return err(conflicts);
  const resolved: Factor[] = [];
  for (const factor of factors) {
    const read = (value: string): ReturnType<typeof parseCombination> =>
      parseCombination(source, [[factor.path, value]]);
    for (const end of [0, 1]) {
      const parsed = read(factorValue(factor, end));
      if (!parsed.ok) return err(parsed.error);
    }
    const integerFactor = toIntegerFactor(factor);
    const requiresIntegers =
      integerFactor.kind === "range" &&
      integerFactor.isInteger &&
      !read(rangeValue(integerFactor.range, integerFactor.range.low + 0.5)).ok;
    resolved.push(requiresIntegers ? integerFactor : factor);
  }
  return ok(resolved);
}
