import { knownMetric } from "../metrics/metric-names.ts";
import type { Claim } from "./claim.ts";
import type { Expression } from "./expression.ts";

/**
 * Returns a claim whose metrics start `delayUs` later. Metrics with an explicit end, metrics without a time span and recovery metrics
 * are unchanged, and so is the text of the claim.
 */
export function delayClaim(claim: Claim, delayUs: number): Claim {
  return { ...claim, expression: delay(claim.expression, delayUs) };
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
      if (metric === undefined || metric.toUs !== undefined) return expression;
      const { hasWindow, readsRecovery } = knownMetric(metric.name)!;
      if (!hasWindow || readsRecovery) return expression;
      return {
        ...expression,
        call: { ...call, metric: { ...metric, fromUs: (metric.fromUs ?? 0) + delayUs } },
      };
    }
  }
}
