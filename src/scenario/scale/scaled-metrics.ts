/** Decides which results of a scaled run carry over to full size. */
import { referencesIn, type Expression } from "../expressions/expression.ts";
import type { Claim } from "../claims/claim.ts";
import type { Call } from "../claims/functions.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import type { Scenario } from "../scenario.ts";
import { clientGroupsOf, systemsOf } from "../topology/systems.ts";

/** Durations that describe a typical request or the whole fleet. Minimums and maximums depend on the sample size. */
const SIZE_INDEPENDENT =
  /^((\w+-)?latency (mean|sd|p[\d.]+)|(queue|service|network|backoff|pool-wait|retry|recovery)-time|recovered)$/;

/** Totals over all requests. */
const TOTALS =
  /^((operations|reads|writes|cas)(-(ok|fail|info))?|requests(-(retried|queued|rejected|throttled|expired|shed|served|failed|degraded))?|attempts|late-responses|server-(requests|errors)|calls|call-(attempts|errors)|acquire-(waits|timeouts))$/;

/** Returns whether a metric is a total or a rate, which is proportional to the size of the system. */
export function isProportionalMetric(name: string): boolean {
  return knownMetric(name)!.unit === "per s" || TOTALS.test(name);
}

/** Returns why the value of a metric at full size does not follow from a scaled run, or undefined if it does. */
export function whyMetricDoesNotScale(
  { name, of, number }: MetricRequest,
  { document }: Scenario,
): string | undefined {
  const { isFraction, needsHistory } = knownMetric(name)!;
  if (needsHistory || !(isFraction === true || SIZE_INDEPENDENT.test(name) || isProportionalMetric(name)))
    return `${name} is neither independent of the size of the system nor proportional to it`;
  const selected = new Set(of);
  const members = [
    ...systemsOf(document).map(({ replicas }) => replicas),
    ...clientGroupsOf(document).map(({ clients }) => clients),
  ];
  const isPartial = members.some(
    (nodes) => nodes.some((node) => selected.has(node)) && !nodes.every((node) => selected.has(node)),
  );
  return isPartial || number !== undefined ? `${name} is limited to single nodes or operations` : undefined;
}

/** Returns why a scaled run cannot evaluate a claim, or undefined if it can. */
export function whyClaimDoesNotScale({ expression }: Claim, scenario: Scenario): string | undefined {
  return referencesIn(expression)
    .map(({ name, metric }) =>
      metric === undefined ? `${name}(…) is not a metric` : whyMetricDoesNotScale(metric, scenario),
    )
    .find((reason) => reason !== undefined);
}

/** Returns an expression in which each total and rate is multiplied by `factor`. */
export function atFullSize(expression: Expression<Call>, factor: number): Expression<Call> {
  switch (expression.kind) {
    case "literal":
      return expression;
    case "reference": {
      if (!isProportionalMetric(expression.target.metric!.name)) return expression;
      const right = { kind: "literal", type: "number", value: factor } as const;
      return { kind: "binary", type: expression.type, operator: "*", left: expression, right };
    }
    case "not":
    case "negate":
      return { ...expression, of: atFullSize(expression.of, factor) };
    case "binary":
      return {
        ...expression,
        left: atFullSize(expression.left, factor),
        right: atFullSize(expression.right, factor),
      };
  }
}
