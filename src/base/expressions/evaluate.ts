import type { Expression, ExpressionOperation, Operator, Reference } from "./expression.ts";

/** The value of an expression. `null` represents `none`, and undefined represents an unknown value. */
export type ExpressionValue = boolean | number | string | Interval | null | undefined;

/** Supplies the values of an expression's names and function calls, and can observe the evaluation. */
export interface Environment<Target> {
  read(reference: Reference<Target>): ExpressionValue;
  /**
   * Creates a nested `Environment` for one operator, such as `and` or `<`, before its operands are evaluated. The
   * evaluator reads the operands through the nested environment and then passes the result to its `onResult`. This
   * allows separate state per operator, such as the values that made one comparison false.
   *
   * If this method is omitted, the current environment is used for the operator.
   */
  enter?(operation: ExpressionOperation<Target>): Environment<Target>;
  /**
   * Receives the result and the operands of a binary operator, for example to explain why a claim is false. If `enter`
   * created a separate `Environment` for the operator, this method is called on that one.
   */
  onResult?(value: ExpressionValue, operands: readonly ExpressionValue[]): void;
}

/** Evaluates an expression from left to right. `and` and `or` always evaluate both operands. */
export function evaluate<Target>(
  expression: Expression<Target>,
  environment: Environment<Target>,
): ExpressionValue {
  if (expression.kind === "literal") return expression.value;
  if (expression.kind === "reference") return environment.read(expression);
  const inner = environment.enter?.(expression) ?? environment;
  if (expression.kind !== "binary") return unary(expression.kind, evaluate(expression.of, inner));
  const { operator, left, right } = expression;
  const a = evaluate(left, inner);
  const b = evaluate(right, inner);
  const testsForNone = (operator === "==" || operator === "!=") && (isNone(left) || isNone(right));
  const value = testsForNone ? binary(operator, orNone(a), orNone(b)) : binary(operator, a, b);
  inner.onResult?.(value, [a, b]);
  return value;
}

function isNone(expression: Expression<unknown>): boolean {
  return expression.kind === "literal" && expression.value === null;
}

function unary(operator: "not" | "negate", value: ExpressionValue): ExpressionValue {
  if (operator === "not") return value === undefined ? undefined : value !== true;
  if (isInterval(value)) return { ...value, low: -value.high, high: -value.low };
  return typeof value === "number" ? -value : value;
}

/** Applies an operator in three-valued (Kleene) logic. */
function binary(operator: Operator, left: ExpressionValue, right: ExpressionValue): ExpressionValue {
  if (operator === "and")
    return left === false || right === false
      ? false
      : left === undefined || right === undefined
        ? undefined
        : left === true && right === true;
  if (operator === "or")
    return left === true || right === true
      ? true
      : left === undefined || right === undefined
        ? undefined
        : false;
  if (left === undefined || right === undefined || dividesByZero(operator, right)) return undefined;
  // Functions such as `leader()`, `role()` and `result()` can return `none` (no value). `none` supports `==` and `!=`
  // like any other value, but has no order.
  const areNumbers = typeof left === "number" && typeof right === "number";
  if ((operator === "==" || operator === "!=") && !areNumbers && !isInterval(left) && !isInterval(right))
    return (left === right) === (operator === "==");
  if (!isArithmetic(operator)) return compare(operator, toInterval(left), toInterval(right));
  // Avoid the cost of interval arithmetic for exact numbers. The model checker and rare-event simulation evaluate an
  // expression in every state that they visit.
  const exact = areNumbers ? ARITHMETIC[operator](left, right) : Number.NaN;
  if (!Number.isNaN(exact)) return exact;
  const result = calculate(operator, toInterval(left), toInterval(right));
  return result.low === result.high && result.isNone !== true ? result.low : result;
}

/** Returns whether an operation is a division by exactly zero, whose result is unknown. */
export function dividesByZero(operator: Operator, right: ExpressionValue): boolean {
  return operator === "/" && (isInterval(right) ? right.low === 0 && right.high === 0 : right === 0);
}

export function isInterval(value: ExpressionValue): value is Interval {
  return typeof value === "object" && value !== null;
}

function toInterval(value: ExpressionValue): Interval {
  return isInterval(value) ? value : typeof value === "number" ? { low: value, high: value } : MISSING;
}

/**
 * Prepares an operand for a comparison with the literal `none`. An interval becomes null if it stands for a missing
 * value, such as a metric that the run did not produce. Any other interval becomes its lower bound, because any number
 * compares as unequal to `none`.
 */
function orNone(value: ExpressionValue): ExpressionValue {
  return isInterval(value) ? (value.isNone === true ? null : value.low) : value;
}

// Interval arithmetic and three-valued comparisons for numbers that a run does not determine exactly.

export interface Interval {
  readonly low: number;
  readonly high: number;
  /** Why the value is not exact. */
  readonly reason?: string | undefined;
  /** Whether the run produced no value, so that `== none` holds. */
  readonly isNone?: boolean;
}

/** A missing value with no known bounds. */
export const MISSING: Interval = { low: -Infinity, high: Infinity, isNone: true };

type Arithmetic = "+" | "-" | "*" | "/";
type Comparison = Exclude<Operator, Arithmetic | "and" | "or">;

const ARITHMETIC: Readonly<Record<Arithmetic, (left: number, right: number) => number>> = {
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "/": (left, right) => left / right,
};

export function isArithmetic(operator: Operator): operator is Arithmetic {
  return Object.hasOwn(ARITHMETIC, operator);
}

/**
 * Applies an arithmetic operator to two intervals, and returns an interval that contains every possible result. If
 * either operand stands for a missing value (`isNone`), so does the result.
 */
function calculate(operator: Arithmetic, left: Interval, right: Interval): Interval {
  const corners = [left.low, left.high].flatMap((a) =>
    [right.low, right.high].map((b) => ARITHMETIC[operator](a, b)),
  );
  // The extremes of the result are among `corners`, the four combinations of the intervals' endpoints. Ignore
  // combinations that are NaN, because the others already span the range. For example, [1, ∞] / [1, ∞] has the corners
  // 1, 0, ∞ and NaN, and the result is [0, ∞].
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
function compare(operator: Comparison, left: Interval, right: Interval): boolean | undefined {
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
