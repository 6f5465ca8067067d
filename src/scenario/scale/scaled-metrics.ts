/** Decides which results of a scaled run carry over to full size. */
import { literalNumber, referencesIn, type Expression, evaluate } from "../../base/index.ts";
import { toClaimUnits } from "../claims/evaluators.ts";
import type { Bounds } from "../metrics/metric.ts";
import type { Claim } from "../claims/claim.ts";
import type { Call } from "../claims/functions.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import { argumentsToClauses, type MetricRequest } from "../metrics/metric-request.ts";
import type { RequestedMetric, Scenario, Verdict } from "../scenario.ts";
import { clientGroupsOf, systemsOf } from "../topology/systems.ts";
import { hasRareSlowRequests } from "./fleets.ts";
import { METRICS_BY_SCALING } from "./metric-scaling.ts";

/** Returns whether a metric is a total or a rate, which is proportional to the size of the system. */
export function isProportionalMetric(name: string): boolean {
  return METRICS_BY_SCALING.proportional.includes(name);
}

/** Returns why the value of a metric at full size does not follow from a scaled run, or undefined if it does. */
export function whyMetricDoesNotScale(
  { name, of, number }: MetricRequest,
  scenario: Scenario,
): string | undefined {
  if (!METRICS_BY_SCALING.independent.includes(name) && !isProportionalMetric(name))
    return `${name} is not known to be independent of the size of the system or proportional to it`;
  if (knownMetric(name)!.unit === "ms" && tailFraction(name) === undefined && hasRareSlowRequests(scenario))
    return `${name} is a mean, which a few slow requests can dominate. A scaled run may see none, so use a percentile`;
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

/** Returns the metrics in a claim that scales, as they would be written under `metrics`. */
export function metricsOfClaim({ expression }: Claim): string[] {
  return referencesIn(expression).map(metricTextOf);
}

function metricTextOf({ text }: Call): string {
  const argumentText = text.slice(text.indexOf("(") + 1, -1);
  return argumentsToClauses({ argumentText, argumentOffset: 0 }).trim().replaceAll(/\s+/g, " ");
}

/** Returns the verdict of a claim that is the same for all values of its metrics within their bounds, or `unknown`. */
export function decideWithin(
  { expression }: Claim,
  boundsOf: (metric: string) => Bounds | undefined,
): Verdict {
  const holds = evaluate(expression, {
    read({ target }) {
      const bounds = boundsOf(metricTextOf(target));
      return (
        bounds && {
          low: toClaimUnits(target.metric!, bounds.low),
          high: toClaimUnits(target.metric!, bounds.high),
        }
      );
    },
  });
  return holds === undefined ? "unknown" : holds === true ? "valid" : "invalid";
}

/** Returns the fraction of requests beyond a percentile, such as 0.01 for p99 and 0.1 for p10. Undefined for other metrics. */
export function tailFraction(name: string): number | undefined {
  const percentile = / p([\d.]+)$/.exec(name)?.[1];
  return percentile === undefined ? undefined : Math.min(Number(percentile), 100 - Number(percentile)) / 100;
}

/** Returns the key under which a scaled run reports the number of requests that a metric covers. */
export function requestCountKey(metric: string): string {
  return `requests in ${metric}`;
}

/** Returns a metric that counts the requests of each fraction, total, rate and percentile, and of each metric in a claim. See `requestCountKey`. */
export function requestCountsOf({ metrics, claims }: Scenario): RequestedMetric[] {
  const inClaims = claims
    .flatMap(({ expression }) => referencesIn(expression))
    .map((call) => ({ ...call.metric!, text: metricTextOf(call) }));
  const needed = metrics.filter(
    ({ name }) =>
      knownMetric(name)!.isFraction || isProportionalMetric(name) || tailFraction(name) !== undefined,
  );
  return [...needed, ...inClaims].map((request) => {
    const { side, scope } = knownMetric(request.name)!;
    const operation = /^(read|write|cas)-/.exec(request.name)?.[1] ?? "operation";
    const ofClients = operation === "cas" ? operation : `${operation}s`;
    const ofReplicas = side === "server" ? "server-requests" : "requests";
    const name = side === "caller" ? "calls" : scope === "replicas" ? ofReplicas : ofClients;
    return { ...request, name, text: requestCountKey(request.text) };
  });
}

/**
 * Returns the smallest number of events on which a condition depends in a full-size run. For example,
 * `metric(availability) > 0.999` depends on one failure per 1,000 requests, and `latency p99.9` on one slow request.
 * A mean or a rate counts like a median.
 *
 * @param requestsIn - Returns the number of requests that a metric covers at full size.
 * @returns 0 if a count or a fraction is used other than in a comparison with a number, or a rate with another metric.
 */
export function rarestEvents(expression: Expression<Call>, requestsIn: (metric: string) => number): number {
  const isCounted = ({ metric }: Call): boolean => {
    const { isFraction, unit } = knownMetric(metric!.name)!;
    return isFraction || (unit === "" && isProportionalMetric(metric!.name));
  };
  if (expression.kind === "not") return rarestEvents(expression.of, requestsIn);
  if (expression.kind === "binary" && (expression.operator === "and" || expression.operator === "or"))
    return Math.min(...[expression.left, expression.right].map((side) => rarestEvents(side, requestsIn)));
  const references = referencesIn(expression);
  // The ratio or difference of two rates can stand for any fraction of the requests.
  if (references.length > 1 && references.some(({ metric }) => isProportionalMetric(metric!.name))) return 0;
  const counted = references.find(isCounted);
  if (counted === undefined)
    return Math.min(
      ...references.map((call) => (tailFraction(call.metric!.name) ?? 0.5) * requestsIn(metricTextOf(call))),
    );
  const sides =
    expression.kind === "binary" && /^[<>]/.test(expression.operator)
      ? [expression.left, expression.right]
      : [];
  const [bound] = sides.flatMap((side) => literalNumber(side) ?? []);
  if (bound === undefined || !sides.some(({ kind }) => kind === "reference")) return 0;
  return knownMetric(counted.metric!.name)!.isFraction
    ? Math.min(bound, 1 - bound) * requestsIn(metricTextOf(counted))
    : bound;
}
