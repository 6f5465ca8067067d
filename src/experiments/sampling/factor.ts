import { err, ok, type Result } from "../../base/index.ts";
import { parseRange, RANGE_FORMS, rangeValue, type ValueRange } from "../threshold/range.ts";
import type { SweepSet } from "../sweep/sweep.ts";
import {
  interpolateLinear,
  interpolateLog,
  parseValueList,
  roundWithin,
  splitValues,
} from "./parse-values.ts";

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
