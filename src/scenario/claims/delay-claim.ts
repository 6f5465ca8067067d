import { FRACTION_METRICS } from "../metrics/known-metrics.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import { callsIn } from "./calls-in.ts";
import type { Claim } from "./claim.ts";
import type { Call, Expression } from "./expression.ts";

/**
 * Returns a claim whose metrics start `delayUs` later. Metrics with an explicit end, metrics without a time span and recovery metrics
 * are unchanged, and so is the text of the claim.
 */
export function delayClaim(claim: Claim, delayUs: number): Claim {
  return { ...claim, expression: delay(claim.expression, delayUs) };
}

/**
 * Returns whether a claim can be asked about a later time span: `delayClaim` moves one of its metrics, and it has no total over the whole
 * run, which would grow with the duration.
 */
export function isOpenEnded({ expression }: Claim): boolean {
  const calls = callsIn(expression);
  const isTotal = ({ name, metric, times }: Call): boolean =>
    metric === undefined ? name === "count" && times.to === undefined : !knownMetric(metric.name)!.hasWindow;
  return calls.some(({ metric }) => metric !== undefined && isDelayed(metric)) && !calls.some(isTotal);
}

/** Returns whether a claim allows a count to reach a positive limit, which a longer run can exceed at the same rate. */
export function limitsCount(expression: Expression, isNegated = false): boolean {
  if (expression.is === "not") return limitsCount(expression.of, !isNegated);
  if (expression.is !== "binary") return false;
  const { left, right } = expression;
  if (expression.operator === "and" || expression.operator === "or")
    return limitsCount(left, isNegated) || limitsCount(right, isNegated);
  const operator = (isNegated ? NEGATED[expression.operator] : undefined) ?? expression.operator;
  const [count, limit] = operator.startsWith(">") ? [right, left] : [left, right];
  if (limit.is !== "literal" || typeof limit.value !== "number" || !isCount(count)) return false;
  return operator.endsWith("=") ? limit.value >= 1 : limit.value > 1;
}

const NEGATED: Readonly<Record<string, string>> = {
  "<": ">=",
  "<=": ">",
  ">": "<=",
  ">=": "<",
  "==": "!=",
  "!=": "==",
};

/** Metrics without a unit that are levels, and so do not accumulate. */
const LEVEL = /^(inside mean|longest queue|lag max|operations in-flight|staleness-versions .*)$/;

function isCount(expression: Expression): boolean {
  if (expression.is === "binary")
    return expression.operator === "+" && isCount(expression.left) && isCount(expression.right);
  const metric = expression.is === "call" ? expression.call.metric : undefined;
  if (metric === undefined || !isDelayed(metric)) return false;
  const { name } = metric;
  return knownMetric(name)!.unit === "" && !FRACTION_METRICS.includes(name) && !LEVEL.test(name);
}

function isDelayed({ name, toUs }: MetricRequest): boolean {
  const { hasWindow, readsRecovery } = knownMetric(name)!;
  return toUs === undefined && hasWindow && !readsRecovery;
}

function delay(expression: Expression, delayUs: number): Expression {
  switch (expression.is) {
    case "literal":
      return expression;
    case "not":
    case "negate":
      return { ...expression, of: delay(expression.of, delayUs) };
    case "binary":
      return {
        ...expression,
        left: delay(expression.left, delayUs),
        right: delay(expression.right, delayUs),
      };
    case "call": {
      const { call } = expression;
      const { metric } = call;
      if (metric === undefined || !isDelayed(metric)) return expression;
      return {
        ...expression,
        call: { ...call, metric: { ...metric, fromUs: (metric.fromUs ?? 0) + delayUs } },
      };
    }
  }
}
