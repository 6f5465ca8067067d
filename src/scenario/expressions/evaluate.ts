import type { Expression, Operation, Operator, Reference } from "./expression.ts";
import { ARITHMETIC, calculate, compare, isArithmetic, MISSING, type Interval } from "./interval.ts";

/** The value of an expression. `null` represents `none`, and undefined represents an unknown value. */
export type Value = boolean | number | string | Interval | null | undefined;

/** Supplies the values of an expression's names and function calls, and can observe the evaluation. */
export interface Environment<Target> {
  read(reference: Reference<Target>): Value;
  /** Returns the environment for the operands of an operation. Default: this environment. */
  enter?(operation: Operation<Target>): Environment<Target>;
  /** Called on the environment that `enter` returned for a binary operation, with the result of that operation. */
  onResult?(value: Value, operands: readonly Value[]): void;
}

/** Evaluates an expression from left to right. `and` and `or` always evaluate both operands. */
export function evaluate<Target>(expression: Expression<Target>, environment: Environment<Target>): Value {
  if (expression.is === "literal") return expression.value;
  if (expression.is === "reference") return environment.read(expression);
  const inner = environment.enter?.(expression) ?? environment;
  if (expression.is !== "binary") return unary(expression.is, evaluate(expression.of, inner));
  const { operator, left, right } = expression;
  const a = evaluate(left, inner);
  const b = evaluate(right, inner);
  const testsForNone = (operator === "==" || operator === "!=") && (isNone(left) || isNone(right));
  const value = testsForNone ? binary(operator, orNone(a), orNone(b)) : binary(operator, a, b);
  inner.onResult?.(value, [a, b]);
  return value;
}

function isNone(expression: Expression<unknown>): boolean {
  return expression.is === "literal" && expression.value === null;
}

function unary(operator: "not" | "negate", value: Value): Value {
  if (operator === "not") return value === undefined ? undefined : value !== true;
  if (isInterval(value)) return { ...value, low: -value.high, high: -value.low };
  return typeof value === "number" ? -value : value;
}

/** Applies an operator in three-valued (Kleene) logic. */
function binary(operator: Operator, left: Value, right: Value): Value {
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
  if (left === undefined || right === undefined) return undefined;
  // A leader, a role or a result can be `none`. It supports `==` and `!=` like any other value, but has no order.
  const areNumbers = typeof left === "number" && typeof right === "number";
  if ((operator === "==" || operator === "!=") && !areNumbers && !isInterval(left) && !isInterval(right))
    return (left === right) === (operator === "==");
  if (!isArithmetic(operator)) return compare(operator, toInterval(left), toInterval(right));
  // Searches evaluate an expression in every state, so avoid interval arithmetic for exact numbers.
  const exact = areNumbers ? ARITHMETIC[operator](left, right) : Number.NaN;
  if (!Number.isNaN(exact)) return exact;
  const result = calculate(operator, toInterval(left), toInterval(right));
  return result.low === result.high && result.isNone !== true ? result.low : result;
}

export function isInterval(value: Value): value is Interval {
  return typeof value === "object" && value !== null;
}

function toInterval(value: Value): Interval {
  return isInterval(value) ? value : typeof value === "number" ? { low: value, high: value } : MISSING;
}

/** Reduces an interval to null if the run produced no value, and otherwise to its lower bound. */
function orNone(value: Value): Value {
  return isInterval(value) ? (value.isNone === true ? null : value.low) : value;
}
