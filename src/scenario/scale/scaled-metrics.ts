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
  scenario: Scenario,
): string | undefined {
  const { isFraction, needsHistory } = knownMetric(name)!;
  if (needsHistory || !(isFraction || SIZE_INDEPENDENT.test(name) || isProportionalMetric(name)))
    return `${name} is neither independent of the size of the system nor proportional to it`;
  const selected = new Set(of);
  const isPartial = nodeGroupsOf(scenario).some(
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

/** Returns the node names of each system and each client group. */
export function nodeGroupsOf({ document }: Scenario): (readonly string[])[] {
  return [
    ...systemsOf(document).map(({ replicas }) => replicas),
    ...clientGroupsOf(document).map(({ clients }) => clients),
  ];
}

/**
 * Returns an expression in which each total and rate is multiplied by `factor`.
 *
 * @param select - Adapts a metric to the nodes of the scaled run.
 */
export function atFullSize(
  expression: Expression<Call>,
  factor: number,
  select: (metric: MetricRequest) => MetricRequest,
): Expression<Call> {
  const inner = (part: Expression<Call>): Expression<Call> => atFullSize(part, factor, select);
  switch (expression.kind) {
    case "literal":
      return expression;
    case "reference": {
      const metric = select(expression.target.metric!);
      const left = { ...expression, target: { ...expression.target, metric } };
      const right = { kind: "literal", type: "number", value: factor } as const;
      return isProportionalMetric(metric.name)
        ? { kind: "binary", type: left.type, operator: "*", left, right }
        : left;
    }
    case "not":
    case "negate":
      return { ...expression, of: inner(expression.of) };
    case "binary":
      return { ...expression, left: inner(expression.left), right: inner(expression.right) };
  }
}
