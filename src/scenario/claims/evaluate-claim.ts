import {
  dividesByZero,
  evaluate,
  formatDuration,
  isArithmetic,
  isInterval,
  isLess,
  literalNumber,
  referencesIn,
  type Environment,
  type Expression,
  type ExpressionOperation,
  type ExpressionValue,
  type ValueType,
} from "../../base/index.ts";
import { isPercentMetric, type MetricRequest } from "../metrics/metric-request.ts";
import { findBacklog, findUncertainDiscards } from "../metrics/objective-value.ts";
import { whyUnreached } from "../metrics/metric.ts";
import { claimEvaluators, type ClaimCallResult, type ClaimContext } from "./evaluators.ts";
import type { Claim, ClaimResult } from "./claim.ts";
import type { Call, ClaimFunctionName } from "./functions.ts";

/** Evaluates a claim against a finished run. The verdict is `unknown` if it depends on an unknown value. */
export function evaluateClaim({ description, expect, expression }: Claim, run: ClaimContext): ClaimResult {
  const found: string[] = [];
  const failed: string[] = [];
  const value = explain(expression, run, found, failed);
  const verdict = value === undefined ? "unknown" : value === true ? "valid" : "invalid";
  const result = { description: description, expect, verdict, found: joinDistinct(found) } as const;
  if (value !== undefined && run.bounded !== undefined) {
    const best: string[] = [];
    if (explain(expression, { ...run, assumesBestCase: true }, best) !== value) {
      const discards = referencesIn(expression)
        .map(({ metric }) => metric && findUncertainDiscards(metric, run.view))
        .find((one) => one !== undefined);
      const [cause, advice] = UNCERTAINTIES[discards ?? "in-flight"];
      const text = `${result.found}, but ${cause} at best ${joinDistinct(best)}. ${advice}`;
      // Set `isUnconfirmed` only if a longer run could decide the verdict. A longer run helps with requests in flight,
      // because they would complete. It does not help with messages that may have been discarded, because their outcome
      // stays unknown.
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
      referencesIn(expression).flatMap(({ metric }) => (metric ? findBacklog(metric, run.view) : []));
    if (verdict === "unknown")
      return backlogs().some(({ measured }) => measured !== undefined)
        ? { ...result, isUnconfirmed: true }
        : result;
    const reasons: string[] = [];
    if (explain(expression, { ...run, rejectsTransients: true }, reasons) !== true)
      return { ...result, verdict: "unknown", found: joinDistinct(reasons), isUnconfirmed: true };
    const warning = backlogs().find(({ unmeasured }) => unmeasured !== undefined)?.unmeasured;
    if (warning !== undefined) return { ...result, growingBacklog: warning };
  }
  if (verdict !== "invalid") return result;
  const { scenarioEndUs = run.view.untilUs } = run;
  if (
    run.view.untilUs < scenarioEndUs &&
    referencesIn(expression).some(({ times, metric }) => (times.at ?? times.to ?? metric?.toUs) === undefined)
  ) {
    const reason = `the run was stopped at ${formatDuration(run.view.untilUs)}, before its end at ${formatDuration(scenarioEndUs)}`;
    return { ...result, verdict: "unknown", found: `${result.found}, but ${reason}` };
  }
  return { ...result, failed: failed.length > 0 ? failed.join("; ") : formatFailure(expect, found) };
}

/** Returns the left operand of a claim that is one comparison, or undefined if it has no exact numeric value. */
export function measureClaim({ expression }: Claim, run: ClaimContext): number | undefined {
  const value = expression.kind === "binary" ? explain(expression.left, run, []) : undefined;
  return typeof value === "number" ? value : undefined;
}

/**
 * Text for a claim whose verdict is unknown because some requests have an uncertain outcome. Maps each kind of
 * uncertainty to a pair: an explanation, and advice for the user.
 *
 * Only a parameter search uses this text. The search evaluates its claim twice, assuming first the worst and then the
 * best outcome for those requests. The verdict is unknown if the two results differ.
 */
const UNCERTAINTIES = {
  "in-flight": [
    "if the remaining requests complete,",
    "Use a longer run.until, or a client `policy.deadline`",
  ],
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

/**
 * Evaluates an expression. Appends the result of each function call in it, such as `metric(…)`, to `found`. Appends the
 * comparisons that make the expression false to `failed`.
 */
function explain(
  expression: Expression<Call>,
  run: ClaimContext,
  found: string[],
  failed: string[] = [],
): ExpressionValue {
  return evaluate(expression, environmentOf(run, found, failed));
}

/**
 * Returns the callbacks through which `evaluate` obtains the results of a claim's function calls. The callbacks also
 * collect text that explains the claim's verdict.
 *
 * @param found - Receives the result of each function call, such as `metric(max-term) is 2`.
 * @param failed - Receives the comparisons that make the claim false.
 * @param parent - The operator node, such as a comparison, whose operands these callbacks evaluate.
 */
function environmentOf(
  run: ClaimContext,
  found: string[],
  failed: string[],
  parent?: ExpressionOperation<Call>,
): Environment<Call> {
  return {
    read(reference) {
      const { target: call, type } = reference;
      const limit =
        parent?.kind === "binary" && !isArithmetic(parent.operator)
          ? literalNumber(reference === parent.left ? parent.right : parent.left)
          : undefined;
      const callResult = evaluateCall(call, run);
      const note = "note" in callResult ? ` (${callResult.note})` : "";
      found.push(
        `${call.text} is ${"unknown" in callResult ? `unknown: ${callResult.unknown}` : (callResult.text ?? formatValue(callResult.value, type, call, limit))}${note}`,
      );
      return "unknown" in callResult ? undefined : (callResult.interval ?? callResult.value);
    },
    enter(operation) {
      if (operation.kind !== "binary") return environmentOf(run, found, []);
      const { operator, text } = operation;
      const inner =
        operator === "and" && run.bounded !== undefined
          ? { ...run, bounded: [...run.bounded, ...boundedBelow(operation)] }
          : run;
      const firstFound = found.length;
      const causes: string[] = [];
      return {
        ...environmentOf(inner, found, causes, operation),
        onResult(value, operands) {
          if (dividesByZero(operator, operands[1])) found.push("a divisor is zero");
          if (value === undefined)
            found.push(...operands.filter(isInterval).flatMap(({ reason }) => reason ?? []));
          if (value === false)
            failed.push(...(text === undefined ? causes : [formatFailure(text, found.slice(firstFound))]));
        },
      };
    },
  };
}

function evaluateCall(call: Call, run: ClaimContext): ClaimCallResult {
  const { at, from, to } = call.times;
  const unknown = whyUnreached(call.metric ?? { atUs: at, fromUs: from, toUs: to }, run.view);
  return unknown === undefined ? claimEvaluators[call.name as ClaimFunctionName](call, run) : { unknown };
}

/**
 * Returns the metrics for which the expression requires a minimum value, such as `availability` in
 * `metric(availability) > 0.99 and …`.
 */
export function boundedBelow(expression: Expression<Call>): MetricRequest[] {
  if (expression.kind !== "binary") return [];
  const { operator, left, right } = expression;
  if (operator === "and") return [...boundedBelow(left), ...boundedBelow(right)];
  const metricsOnLargerSide = (first: Expression<Call>, second: Expression<Call>): MetricRequest[] =>
    [
      ...([">", ">=", "=="].includes(operator) ? [first] : []),
      ...(["<", "<=", "=="].includes(operator) ? [second] : []),
    ].flatMap((side) => (side.kind === "reference" ? (side.target.metric ?? []) : []));
  // An upper bound on the error rate is also a lower bound on availability: `metric(error-rate) < 0.01` is equivalent
  // to `metric(availability) > 0.99`. Include `availability` in the result in that case too.
  const implied = metricsOnLargerSide(right, left)
    .filter(({ name }) => name === "error-rate")
    .map((request) => ({ ...request, name: "availability" }));
  return [...metricsOnLargerSide(left, right), ...implied];
}

function formatValue(
  value: boolean | number | string | null,
  type: ValueType,
  { metric }: Call,
  limit?: number,
): string {
  if (value === null) return "none";
  if (typeof value !== "number") return String(value);
  if (Math.abs(value) === Infinity) return value > 0 ? "unbounded" : "unbounded below";
  if (metric !== undefined && isPercentMetric(metric.name))
    return `${Number((100 * round(value, limit)).toPrecision(12))}%`;
  if (type === "duration") return formatRoundedDuration(Math.round(value), limit);
  return type === "rate" ? `${round(value * 1e6, limit && limit * 1e6)}/s` : String(round(value, limit));
}

/**
 * Formats a duration with three significant digits, like a metric, or with more if needed to preserve the comparison
 * with `limitUs`. Without a limit, the duration is exact, because any digit may decide the claim.
 */
function formatRoundedDuration(us: number, limitUs = us): string {
  const wholeSecondDigits = String(Math.trunc(Math.abs(us) / 1e6)).length;
  let rounded = us;
  for (let digits = Math.max(3, wholeSecondDigits); digits <= 16; digits++) {
    rounded = Number(us.toPrecision(digits));
    if (sideOf(rounded, limitUs) === sideOf(us, limitUs)) break;
  }
  return Math.abs(rounded) < 1e6 ? formatDuration(rounded) : `${rounded / 1e6}s`;
}

/** Returns -1, 0 or 1 if a value is below, at or above a limit. */
function sideOf(value: number, limit: number): number {
  return Number(isLess(limit, value)) - Number(isLess(value, limit));
}

/**
 * Rounds a value for display, normally to three decimals. Uses more decimals if needed to:
 * - Show two significant digits, as in 0.00012.
 * - Preserve the comparison with `limit`. With a limit of 1, the value 0.9998 must not become 1.
 */
function round(value: number, limit = value): number {
  const side = sideOf(value, limit);
  for (let scale = 1e3; scale < 1e12; scale *= 10) {
    if (Math.abs(value) * scale < 10 && scale < 1e11) continue;
    const rounded = Math.round(value * scale) / scale;
    if (side === 0 || sideOf(rounded, limit) === side) return rounded;
  }
  return value;
}
