import { referencesIn, type Expression } from "../../base/index.ts";
import { knownMetric, programMetrics } from "../metrics/metric-names.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import type { Claim } from "./claim.ts";
import type { Call } from "./functions.ts";

/**
 * Returns a copy of the claim in which the metrics' time spans start `delayUs` later. The text of the claim is
 * unchanged, and so are:
 * - Metrics with an explicit end.
 * - Metrics without a time span.
 * - Recovery metrics.
 */
export function delayClaim(claim: Claim, delayUs: number): Claim {
  return { ...claim, expression: delay(claim.expression, delayUs) };
}

/**
 * Returns whether a claim can be retested in a longer run by measuring a later period, such as 30s to 60s instead of 0s
 * to 30s. Both of these must hold:
 * - At least one of its metrics covers a time span without an explicit end, which `delayClaim` can shift.
 * - The claim uses no total over the whole run, because such a total would grow with the duration.
 */
export function isOpenEnded({ expression }: Claim): boolean {
  const calls = referencesIn(expression);
  const isTotal = ({ name, metric, times }: Call): boolean =>
    metric === undefined ? name === "count" && times.to === undefined : !knownMetric(metric.name)!.hasWindow;
  return calls.some(({ metric }) => metric !== undefined && isDelayed(metric)) && !calls.some(isTotal);
}

/**
 * Returns whether a claim puts a nonzero limit on a count of events, as in "at most 5 failures". Whether such a claim
 * holds depends on the run's length: at one failure per second, it holds for 5 seconds but not for 10.
 *
 * Returns false for a limit of 0, because "no failures" means the same for a run of any length.
 */
export function limitsCount(expression: Expression<Call>, isNegated = false): boolean {
  if (expression.kind === "not") return limitsCount(expression.of, !isNegated);
  if (expression.kind !== "binary") return false;
  if (expression.operator === "and" || expression.operator === "or")
    return limitsCount(expression.left, isNegated) || limitsCount(expression.right, isNegated);
  const operator = (isNegated ? NEGATED[expression.operator] : undefined) ?? expression.operator;
  const difference = toLinear({ ...expression, operator: "-" });
  if (difference === undefined) return false;
  const signs = operator.startsWith("<") ? [1] : operator.startsWith(">") ? [-1] : [1, -1];
  // Check that the limit is above 0, which means that the comparison still holds after one event. Try each metric in
  // turn: set it to 1, set all other metrics to 0, and evaluate the comparison.
  return signs.some((sign) => {
    const { weights, constant } = scale(difference, sign);
    return weights.some(
      (weight) => weight > 0 && (operator.endsWith("=") ? weight <= -constant : weight < -constant),
    );
  });
}

/**
 * A linear expression over metrics that count events, such as `2 * metric(reads-fail) + metric(writes-fail) - 5`. This
 * example has the weights [2, 1] and the constant -5.
 */
interface Linear {
  readonly weights: readonly number[];
  readonly constant: number;
}

/**
 * Converts an expression to a weighted sum of counts plus a constant. Returns undefined if it does not have that form.
 */
function toLinear(expression: Expression<Call>): Linear | undefined {
  switch (expression.kind) {
    case "literal":
      return typeof expression.value === "number" ? { weights: [], constant: expression.value } : undefined;
    case "reference":
      return isCount(expression.target) ? { weights: [1], constant: 0 } : undefined;
    case "not":
      return undefined;
    case "negate": {
      const operand = toLinear(expression.of);
      return operand && scale(operand, -1);
    }
    case "binary": {
      const { operator } = expression;
      const [left, right] = [toLinear(expression.left), toLinear(expression.right)];
      if (left === undefined || right === undefined) return undefined;
      if (operator === "+" || operator === "-") {
        const { weights, constant } = scale(right, operator === "+" ? 1 : -1);
        return { weights: [...left.weights, ...weights], constant: left.constant + constant };
      }
      if (operator === "*" && left.weights.length === 0) return scale(right, left.constant);
      if (right.weights.length > 0) return undefined;
      if (operator === "*") return scale(left, right.constant);
      return operator === "/" ? scale(left, 1 / right.constant) : undefined;
    }
  }
}

function scale({ weights, constant }: Linear, factor: number): Linear {
  return { weights: weights.map((weight) => weight * factor), constant: constant * factor };
}

const NEGATED: Readonly<Record<string, string>> = {
  "<": ">=",
  "<=": ">",
  ">": "<=",
  ">=": "<",
  "==": "!=",
  "!=": "==",
};

/**
 * Matches the common unitless metrics that are levels, such as a queue length, rather than counts of events. `isCount` excludes
 * them, because they do not accumulate over a longer run.
 */
const GAUGE_METRIC = /^(queue-length max|operations-in-flight|staleness-versions .*)$/;

function isCount({ metric }: Call): boolean {
  if (metric === undefined || !isDelayed(metric)) return false;
  const { name } = metric;
  const { unit, isFraction } = knownMetric(name)!;
  const declared = programMetrics().get(name);
  const isGauge =
    declared?.kind === "max" ? !declared.isCumulative : (declared?.isBacklog ?? GAUGE_METRIC.test(name));
  return unit === "" && !isFraction && !isGauge;
}

/** Returns whether a metric covers a time span that ends with the run. */
export function isDelayed({ name, toUs }: MetricRequest): boolean {
  const { hasWindow, readsRecovery } = knownMetric(name)!;
  return toUs === undefined && hasWindow && !readsRecovery;
}

function delay(expression: Expression<Call>, delayUs: number): Expression<Call> {
  switch (expression.kind) {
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
    case "reference": {
      const { target: call } = expression;
      const { metric } = call;
      if (metric === undefined || !isDelayed(metric)) return expression;
      return {
        ...expression,
        target: { ...call, metric: { ...metric, fromUs: (metric.fromUs ?? 0) + delayUs } },
      };
    }
  }
}
