/** Interval arithmetic and three-valued comparisons for numbers that a run does not determine exactly. */
import type { Bounds } from "../metrics/metric.ts";
import type { Operator } from "./expression.ts";

export interface Interval extends Bounds {
  /** Whether the run produced no value, so that `== none` holds. */
  readonly isNone?: boolean;
}

/** A missing value with no known bounds. */
export const MISSING: Interval = { low: -Infinity, high: Infinity, isNone: true };

type Arithmetic = "+" | "-" | "*" | "/";
type Comparison = Exclude<Operator, Arithmetic | "and" | "or">;

export const ARITHMETIC: Readonly<Record<Arithmetic, (left: number, right: number) => number>> = {
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "/": (left, right) => left / right,
};

export function isArithmetic(operator: Operator): operator is Arithmetic {
  return Object.hasOwn(ARITHMETIC, operator);
}

/** Returns an interval that contains every possible result. The result is `none` if either operand is. */
export function calculate(operator: Arithmetic, left: Interval, right: Interval): Interval {
  const corners = [left.low, left.high].flatMap((a) =>
    [right.low, right.high].map((b) => ARITHMETIC[operator](a, b)),
  );
  // A corner such as ∞ / ∞ is NaN, but its limits lie between the other corners.
  const values = corners.filter((value) => !Number.isNaN(value));
  const crossesZero = operator === "/" && right.low < right.high && right.low <= 0 && right.high >= 0;
  const isUnbounded = crossesZero || values.length === 0;
  return {
    low: isUnbounded ? -Infinity : Math.min(...values),
    high: isUnbounded ? Infinity : Math.max(...values),
    isNone: left.isNone === true || right.isNone === true,
    reason: left.reason ?? right.reason,
  };
}

/** Returns the result of a comparison if it is the same for all values in the intervals, and undefined otherwise. */
export function compare(operator: Comparison, left: Interval, right: Interval): boolean | undefined {
  switch (operator) {
    case "<":
      return isLess(left.high, right.low) ? true : isLess(left.low, right.high) ? undefined : false;
    case ">":
      return compare("<", right, left);
    case "<=":
      return not(compare(">", left, right));
    case ">=":
      return not(compare("<", left, right));
    case "==":
      if (isLess(left.high, right.low) || isLess(right.high, left.low)) return false;
      return left.low === left.high && right.low === right.high ? true : undefined;
    case "!=":
      return not(compare("==", left, right));
  }
}

/**
 * Returns whether `left` is less than `right`, ignoring floating-point rounding: `99.9%` is 0.9990000000000001, but 999
 * / 1000 is 0.999. Integers compare exactly.
 */
export function isLess(left: number, right: number): boolean {
  return right - left > Math.min(1e-3, 1e-10 * Math.abs(left));
}

function not(value: boolean | undefined): boolean | undefined {
  return value === undefined ? undefined : !value;
}
