/** The criteria by which a quality scenario evaluates designs: its requirements, and its metrics without a limit. */
import { literalNumber, referencesIn } from "../../base/index.ts";
import {
  argumentsToClauses,
  boundedBelow,
  checksReferencedBy,
  findMetric,
  isBooleanMetric,
  isDelayed,
  isFractionMetric,
  isOpenEnded,
  maxOfMetric,
  metricNameOf,
  toClaimUnits,
  unitOfMetric,
  type Claim,
  type Objective,
  type Scenario,
} from "../../scenario/index.ts";
import { hasObjectModel } from "./checks.ts";

/** One column of a study's matrix. */
export interface Criterion {
  /** Such as `latency p99 < 200ms` or `cost`. */
  readonly label: string;
  readonly isRequired: boolean;
  /** The metric that is measured. Without one, a run's value is 1 if the requirement holds, and 0 if it does not. */
  readonly metric?: string;
  readonly isHigherBetter: boolean;
  /** The required limit, in the metric's unit. */
  readonly limit?: number;
  /** Set if another requirement limits the metric from the other side. No value within both limits is then better. */
  readonly isBand?: true;
  /** Set if it requires a consistency model of objects. */
  readonly needsCloseReads?: true;
  /** Set if it is about the long term, so that long runs must confirm it. */
  readonly isLongTerm?: true;
  /** The comparisons of a metric with a limit in a compound requirement, such as `a or b`, or the metrics in its arithmetic. */
  readonly parts?: readonly Criterion[];
}

/** A criterion, with what a run needs to evaluate it. */
export interface ParsedCriterion {
  readonly criterion: Criterion;
  readonly claim?: Claim;
  readonly objective?: Objective;
  /** The objectives of `criterion.parts`. */
  readonly parts?: readonly Objective[];
}

/**
 * Returns the criteria of a scenario whose claims are the requirements, and whose metrics are those without a limit.
 *
 * @param maximized - The metrics for which higher is better.
 */
export function criteriaOf({ claims, metrics }: Scenario, maximized: readonly string[]): ParsedCriterion[] {
  const required = claims.flatMap(({ expression }) => boundedBelow(expression));
  const requirements = claims
    .flatMap(conjunctsOf)
    .map((claim) => parseRequirement(claim, required))
    .map((one, _, all): ParsedCriterion => {
      const { metric, isHigherBetter } = one.criterion;
      const isBand =
        metric !== undefined &&
        all.some(
          ({ criterion }) => criterion.metric === metric && criterion.isHigherBetter !== isHigherBetter,
        );
      return isBand ? { ...one, criterion: { ...one.criterion, isBand } } : one;
    });
  // Failures can be left out of a latency without a limit if availability is compared in any form.
  const compared = metrics.flatMap((request) =>
    maximized.includes(request.text) || request.name === "error-rate"
      ? { ...request, name: request.name.replace("error-rate", "availability") }
      : [],
  );
  const objectives = metrics.map(({ text, ...request }): ParsedCriterion => ({
    criterion: { label: text, isRequired: false, metric: text, isHigherBetter: maximized.includes(text) },
    objective: { request, bounded: [...required, ...compared] },
  }));
  // Only the text is compared, because the nodes that it selects differ between candidates.
  const repeats = (one: ParsedCriterion, other: ParsedCriterion): boolean =>
    one.criterion.label === other.criterion.label ||
    (one.claim === undefined &&
      one.criterion.isHigherBetter === other.criterion.isHigherBetter &&
      one.criterion.metric === other.criterion.metric);
  return [...requirements, ...objectives]
    .filter((one, index, all) => !all.slice(0, index).some((earlier) => repeats(one, earlier)))
    .map((one) => (isLongTerm(one) ? { ...one, criterion: { ...one.criterion, isLongTerm: true } } : one));
}

/** A total grows with the length of a run, so only a limit of 0 on it means the same in a longer one. */
function isLongTerm({ criterion, claim, objective }: ParsedCriterion): boolean {
  if (claim === undefined) return isDelayed(objective!.request);
  if (objective === undefined)
    return isOpenEnded(claim) || referencesIn(claim.expression).length === checksReferencedBy([claim]).length;
  const { name, toUs } = objective.request;
  return (
    isOpenEnded(claim) ||
    (criterion.limit === 0 && toUs === undefined && findMetric(name)!.readsRecovery !== true)
  );
}

/** Splits `a and b` into separate requirements, if every part is a comparison. */
function conjunctsOf(claim: Claim): Claim[] {
  const partsOf = (expression: Claim["expression"]): Claim["expression"][] =>
    expression.kind === "binary" && expression.operator === "and"
      ? [...partsOf(expression.left), ...partsOf(expression.right)]
      : [expression];
  const parts = partsOf(claim.expression);
  const comparisons = parts.flatMap((expression) =>
    expression.kind === "binary" && expression.text !== undefined
      ? { description: expression.text, expect: expression.text, expression }
      : [],
  );
  return comparisons.length === parts.length ? comparisons : [claim];
}

/** Finds the metric and the limit of a requirement such as `metric(latency p99) < 200ms`. */
function parseRequirement(claim: Claim, bounded: Objective["bounded"]): ParsedCriterion {
  const { expression, expect } = claim;
  const label = expect
    .replaceAll(/metric\(([^()]*)\)/g, (_, text: string) => metricText(text))
    .replace(/^recovered == 1$/, "recovered")
    .replaceAll(/check\(([^()]*)\)\s*==\s*valid/g, "$1");
  const parts = operandsOf(expression)
    .map((operand) => parseRequirement({ ...claim, expression: operand }, bounded))
    .flatMap(({ criterion, objective, parts: nested = [] }) =>
      objective === undefined
        ? nested.map((one, at) => [criterion.parts![at]!, one] as const)
        : [[criterion, objective] as const],
    );
  // In an arithmetic comparison, no metric has a limit of its own.
  if (operandsOf(expression).length === 0)
    for (const { metric: request, text } of referencesIn(expression)) {
      if (request === undefined) continue;
      const metric = metricOfCall(text);
      parts.push([
        { label: metric, isRequired: true, metric, isHigherBetter: false },
        { request, bounded },
      ]);
    }
  const passOrFail = {
    criterion: {
      label,
      isRequired: true,
      isHigherBetter: true,
      ...(parts.length > 0 && { parts: parts.map(([part]) => part) }),
      ...(hasObjectModel(checksReferencedBy([claim])) && { needsCloseReads: true as const }),
    },
    claim,
    parts: parts.map(([, objective]) => objective),
  };
  if (expression.kind !== "binary" || operandsOf(expression).length > 0) return passOrFail;
  const { operator, left, right } = expression;
  const [side, bound] =
    left.kind === "reference" ? [left, literalNumber(right)] : [right, literalNumber(left)];
  const call = side.kind === "reference" ? side.target : undefined;
  if (call?.metric === undefined || bound === undefined) return passOrFail;
  const metric = metricOfCall(call.text);
  const limit = bound / toClaimUnits(call.metric, 1);
  const isOrdered = /[<>]/.test(operator);
  if (!isOrdered && !(operator === "==" && (limit === 0 || limit === maxOfMetric(metric)))) return passOrFail;
  const isHigherBetter = isOrdered ? operator.startsWith(">") === (side === left) : limit !== 0;
  return {
    criterion: { label, isRequired: true, metric, isHigherBetter, limit },
    claim,
    objective: { request: call.metric, bounded },
  };
}

/** Returns the operands of `and`, `or` or `not`. */
function operandsOf(expression: Claim["expression"]): Claim["expression"][] {
  if (expression.kind === "not") return [expression.of];
  const isLogical = expression.kind === "binary" && ["and", "or"].includes(expression.operator);
  return isLogical ? [expression.left, expression.right] : [];
}

const metricOfCall = (text: string): string => metricText(text.slice(text.indexOf("(") + 1, -1));

/** Converts the arguments of `metric(…)` to an entry of `metrics`. */
function metricText(argumentText: string): string {
  return argumentsToClauses({ argumentText, argumentOffset: 0 }).trim().replaceAll(/\s+/g, " ");
}

/** Returns whether each run's value is 1 or 0. */
export function isBinary({ metric }: Criterion): boolean {
  return metric === undefined || isBooleanMetric(metric);
}

/**
 * Returns whether a requirement limits an average over requests or time, of which each run is only an estimate. A limit
 * on anything else, such as a count or a maximum, is violated by a single run. So is a limit of 0 or 100%.
 */
export function limitsAverage(criterion: Criterion): boolean {
  return criterion.limit !== 0 && criterion.limit !== maxOf(criterion) && isAverage(criterion);
}

/** Returns whether a criterion's metric is an average over requests or time, which does not grow with a run's length. */
export function isAverage({ metric }: Criterion): boolean {
  return (
    metric !== undefined &&
    (isFractionMetric(metric) ||
      unitOfMetric(metric) === "per s" ||
      /( (mean|sd|p[\d.]+)$|\bcost\b)/.test(metricNameOf(metric)))
  );
}

/** Returns the size against which a change of `value` is judged. For 99% availability, that is the missing 1%. */
export function magnitudeOf(criterion: Criterion, value: number): number {
  return maxOf(criterion) === 1 ? Math.min(value, 1 - value) : value;
}

/** Returns the highest possible value, which is 1 or Infinity. */
export function maxOf({ metric }: Criterion): number {
  return metric === undefined ? 1 : maxOfMetric(metric);
}
