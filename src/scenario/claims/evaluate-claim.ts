import { formatDuration } from "../../base/index.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import { findBacklog, findUncertainDiscards } from "../metrics/objective-value.ts";
import { whyUnreached } from "../metrics/unreached.ts";
import { claimEvaluators, type ClaimCallResult, type ClaimContext } from "./evaluators.ts";
import { callsIn } from "./calls-in.ts";
import type { Claim, ClaimResult } from "./claim.ts";
import type { Call, Expression, Operator } from "./expression.ts";
import { calculate, compare, isArithmetic, isLess, MISSING, type Interval } from "./interval.ts";
import type { ClaimFunctionName } from "./functions.ts";

/** Evaluates a claim against a finished run. The verdict is `unknown` if it depends on an unknown value. */
export function evaluateClaim({ description, expect, expression }: Claim, run: ClaimContext): ClaimResult {
  const found: string[] = [];
  const failed: string[] = [];
  const value = evaluate(expression, run, found, failed);
  const verdict = value === undefined ? "unknown" : value === true ? "valid" : "invalid";
  const result = { description: description, expect, verdict, found: joinDistinct(found) } as const;
  if (value !== undefined && run.bounded !== undefined) {
    const best: string[] = [];
    if (evaluate(expression, { ...run, assumesBestCase: true }, best) !== value) {
      const discards = callsIn(expression)
        .map(({ metric }) => metric && findUncertainDiscards(metric, run.view))
        .find((one) => one !== undefined);
      const [cause, advice] = UNCERTAINTIES[discards ?? "in-flight"];
      const text = `${result.found}, but ${cause} at best ${joinDistinct(best)}. ${advice}`;
      // Set `isUnconfirmed` only if requests in flight cause the uncertainty. A longer run would not resolve uncertain
      // message discards, only dilute them.
      return {
        ...result,
        verdict: "unknown",
        found: text,
        ...(discards === undefined && { isUnconfirmed: true }),
      };
    }
  }
  if (verdict !== "invalid" && run.bounded !== undefined) {
    const backlogs = () =>
      callsIn(expression).flatMap(({ metric }) => (metric ? findBacklog(metric, run.view) : []));
    if (verdict === "unknown")
      return backlogs().some(({ measured }) => measured !== undefined)
        ? { ...result, isUnconfirmed: true }
        : result;
    const reasons: string[] = [];
    if (evaluate(expression, { ...run, rejectsTransients: true }, reasons) !== true)
      return { ...result, verdict: "unknown", found: joinDistinct(reasons), isUnconfirmed: true };
    const warning = backlogs().find(({ unmeasured }) => unmeasured !== undefined)?.unmeasured;
    if (warning !== undefined) return { ...result, growingBacklog: warning };
  }
  if (verdict !== "invalid") return result;
  return { ...result, failed: failed.length > 0 ? failed.join("; ") : formatFailure(expect, found) };
}

/** The reasons why a metric's value in a search can differ from its best case, each with advice for the user. */
const UNCERTAINTIES = {
  "in-flight": ["if the remaining requests complete,", "Use a longer run.until, or a client `deadline`"],
  unconfirmed: [
    "if the unconfirmed deliveries were processed,",
    "Use `updates-undelivered` with a store behind the consumers",
  ],
  overlap: [
    "several systems or consumer groups may have discarded messages of the same request, so",
    "Limit the discards of each system instead",
  ],
  span: [
    "the discarded messages may belong to requests outside the time span, so",
    "Use a span that contains the whole incident, or limit the discards of each system",
  ],
} as const;

function joinDistinct(found: readonly string[]): string {
  return Array.from(new Set(found)).join(", ");
}

function formatFailure(text: string, found: readonly string[]): string {
  return found.length === 0 ? text : `${text}, because ${joinDistinct(found)}`;
}

/** The value of an expression. `null` represents `none`, and undefined represents an unknown value. */
type Value = boolean | number | string | Interval | null | undefined;

/**
 * Evaluates an expression. Appends the result of each call to `found`, and the comparisons that make the expression
 * false to `failed`.
 *
 * @param limit - The number that the expression is compared with, if it is a literal.
 */
function evaluate(
  expression: Expression,
  run: ClaimContext,
  found: string[],
  failed: string[] = [],
  limit?: number,
): Value {
  switch (expression.is) {
    case "literal":
      return expression.value;
    case "call": {
      const { call, kind } = expression;
      const answer = evaluateCall(call, run);
      const note = "note" in answer ? ` (${answer.note})` : "";
      found.push(
        `${call.text} is ${"unknown" in answer ? `unknown: ${answer.unknown}` : (answer.text ?? formatValue(answer.value, kind, limit))}${note}`,
      );
      return "unknown" in answer ? undefined : (answer.interval ?? answer.value);
    }
    case "not": {
      const value = evaluate(expression.of, run, found);
      return value === undefined ? undefined : value !== true;
    }
    case "negate": {
      const value = evaluate(expression.of, run, found);
      return isInterval(value)
        ? { ...value, low: -value.high, high: -value.low }
        : typeof value === "number"
          ? -value
          : value;
    }
    case "binary": {
      const { operator, left, right, text } = expression;
      const inner =
        operator === "and" && run.bounded !== undefined
          ? { ...run, bounded: [...run.bounded, ...boundedBelow(expression)] }
          : run;
      const firstFound = found.length;
      const causes: string[] = [];
      const a = evaluate(left, inner, found, causes, numberOf(right));
      const b = evaluate(right, inner, found, causes, numberOf(left));
      const testsForNone =
        (operator === "==" || operator === "!=") &&
        [left, right].some((side) => side.is === "literal" && side.value === null);
      const value = testsForNone ? binary(operator, orNone(a), orNone(b)) : binary(operator, a, b);
      if (value === undefined) found.push(...[a, b].filter(isInterval).flatMap(({ reason }) => reason ?? []));
      if (value === false)
        failed.push(...(text === undefined ? causes : [formatFailure(text, found.slice(firstFound))]));
      return value;
    }
  }
}

function evaluateCall(call: Call, run: ClaimContext): ClaimCallResult {
  const { at, from, to } = call.times;
  const unknown = whyUnreached(call.metric ?? { atUs: at, fromUs: from, toUs: to }, run.view);
  return unknown === undefined ? claimEvaluators[call.name as ClaimFunctionName](call, run) : { unknown };
}

function numberOf(expression: Expression): number | undefined {
  return expression.is === "literal" && typeof expression.value === "number" ? expression.value : undefined;
}

/** Returns the metrics that have a lower bound whenever the expression is true. */
function boundedBelow(expression: Expression): MetricRequest[] {
  if (expression.is !== "binary") return [];
  const { operator, left, right } = expression;
  if (operator === "and") return [...boundedBelow(left), ...boundedBelow(right)];
  const metricsOnLargerSide = (first: Expression, second: Expression): MetricRequest[] =>
    [
      ...([">", ">=", "=="].includes(operator) ? [first] : []),
      ...(["<", "<=", "=="].includes(operator) ? [second] : []),
    ].flatMap((side) => (side.is === "call" ? (side.call.metric ?? []) : []));
  // An upper bound on the error rate is a lower bound on the availability.
  const implied = metricsOnLargerSide(right, left)
    .filter(({ name }) => name === "error-rate")
    .map((request) => ({ ...request, name: "availability" }));
  return [...metricsOnLargerSide(left, right), ...implied];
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
  // `none` is an ordinary value for a leader, a role or a result, but it is unordered.
  const areNumbers = typeof left === "number" && typeof right === "number";
  if ((operator === "==" || operator === "!=") && !areNumbers && !isInterval(left) && !isInterval(right))
    return (left === right) === (operator === "==");
  if (!isArithmetic(operator)) return compare(operator, toInterval(left), toInterval(right));
  const result = calculate(operator, toInterval(left), toInterval(right));
  return result.low === result.high && result.isNone !== true ? result.low : result;
}

function isInterval(value: Value): value is Interval {
  return typeof value === "object" && value !== null;
}

function toInterval(value: Value): Interval {
  return isInterval(value) ? value : typeof value === "number" ? { low: value, high: value } : MISSING;
}

/** Reduces an interval to null if the run produced no value, and otherwise to its lower bound. */
function orNone(value: Value): Value {
  return isInterval(value) ? (value.isNone === true ? null : value.low) : value;
}

function formatValue(
  value: boolean | number | string | null,
  kind: Expression["kind"],
  limit?: number,
): string {
  if (value === null) return "none";
  if (typeof value !== "number") return String(value);
  if (Math.abs(value) === Infinity) return value > 0 ? "unbounded" : "unbounded below";
  if (kind === "duration") return formatDuration(Math.round(value));
  return kind === "rate" ? `${round(value * 1e6, limit && limit * 1e6)}/s` : String(round(value, limit));
}

/**
 * Rounds to three decimals, or to more if needed to show two significant digits and keep the value on the same side of
 * `limit`.
 */
function round(value: number, limit = value): number {
  const sideOf = (one: number): number => Number(isLess(limit, one)) - Number(isLess(one, limit));
  for (let scale = 1e3; scale < 1e12; scale *= 10) {
    if (Math.abs(value) * scale < 10 && scale < 1e11) continue;
    const rounded = Math.round(value * scale) / scale;
    if (sideOf(value) === 0 || sideOf(rounded) === sideOf(value)) return rounded;
  }
  return value;
}
