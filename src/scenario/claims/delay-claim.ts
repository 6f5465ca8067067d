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
