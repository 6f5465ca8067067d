import { formatDuration } from "../../base/index.ts";
import type { MetricRequest } from "../metrics/metric-request.ts";
import { findBacklog } from "../metrics/objective-value.ts";
import { findMetric } from "../metrics/registry.ts";
import { answers, type JudgedRun } from "./answers.ts";
import { callsIn } from "./calls-in.ts";
import type { Claim, ClaimResult } from "./claim.ts";
import type { Expression, Operator } from "./expression.ts";
import type { QuestionName } from "./questions.ts";

/** Executes a claim over a run that is over. `unknown` when an answer it depends on is. */
export function judgeClaim({ say, expect, expression }: Claim, run: JudgedRun): ClaimResult {
  const found: string[] = [];
  const failed: string[] = [];
  const value = evaluate(expression, run, found, failed);
  const verdict = value === undefined ? "unknown" : value === true ? "valid" : "invalid";
  const result = { say, expect, verdict, found: joinDistinct(found) } as const;
  if (value !== undefined && run.bounded !== undefined) {
    const best: string[] = [];
    if (evaluate(expression, { ...run, assumesBestCase: true }, best) !== value)
      return {
        ...result,
        verdict: "unknown",
        found: `${result.found}, but if the remaining requests complete, at best ${joinDistinct(best)}. Use a longer run.until, or a client timeout`,
        isUnconfirmed: true,
      };
  }
  if (verdict === "valid" && run.bounded !== undefined) {
    const reasons: string[] = [];
    if (evaluate(expression, { ...run, rejectsTransients: true }, reasons) !== true)
      return { ...result, verdict: "unknown", found: joinDistinct(reasons), isUnconfirmed: true };
    const backlogs = callsIn(expression).flatMap(({ metric }) =>
      metric ? findBacklog(metric, run.view) : [],
    );
    const warning = backlogs.find(({ unmeasured }) => unmeasured !== undefined)?.unmeasured;
    if (warning !== undefined) return { ...result, growingBacklog: warning };
  }
  if (value !== undefined && run.bounded === undefined && dependsOnInFlight(expression)) {
    const raised: string[] = [];
    if (evaluate(expression, { ...run, countsInFlight: true }, raised) !== value)
      return {
        ...result,
        verdict: "unknown",
        found: `${result.found}, but with the requests in flight at the end, ${joinDistinct(raised)}. Use a client timeout that is much shorter than the run`,
      };
  }
  if (verdict !== "invalid") return result;
  return { ...result, failed: failed.length > 0 ? failed.join("; ") : formatFailure(expect, found) };
}

function dependsOnInFlight(expression: Expression): boolean {
  if (expression.is === "literal") return false;
  if (expression.is === "binary")
    return dependsOnInFlight(expression.left) || dependsOnInFlight(expression.right);
  if (expression.is !== "call") return dependsOnInFlight(expression.of);
  const { metric } = expression.call;
  return metric !== undefined && findMetric(metric.name)!.withInFlight !== undefined;
}

function joinDistinct(found: readonly string[]): string {
  return Array.from(new Set(found)).join(", ");
}

function formatFailure(text: string, found: readonly string[]): string {
  return found.length === 0 ? text : `${text}, because ${joinDistinct(found)}`;
}

/** `null` is none; undefined is unknown. */
type Value = boolean | number | string | null | undefined;

/** Appends every answer to `found`, and the comparisons that make the expression false to `failed`. */
function evaluate(expression: Expression, run: JudgedRun, found: string[], failed: string[] = []): Value {
  switch (expression.is) {
    case "literal":
      return expression.value;
    case "call": {
      const { call, kind } = expression;
      const answer = answers[call.name as QuestionName](call, run);
      const note = "note" in answer ? ` (${answer.note})` : "";
      found.push(
        `${call.text} is ${"unknown" in answer ? `unknown: ${answer.unknown}` : (answer.text ?? describe(answer.value, kind))}${note}`,
      );
      return "unknown" in answer ? undefined : answer.value;
    }
    case "not": {
      const value = evaluate(expression.of, run, found);
      return value === undefined ? undefined : value !== true;
    }
    case "negate": {
      const value = evaluate(expression.of, run, found);
      return typeof value === "number" ? -value : value;
    }
    case "binary": {
      const { operator, left, right, text } = expression;
      const inner =
        operator === "and" && run.bounded !== undefined
          ? { ...run, bounded: [...run.bounded, ...boundedBelow(expression)] }
          : run;
      const firstFound = found.length;
      const causes: string[] = [];
      const value = binary(
        operator,
        evaluate(left, inner, found, causes),
        evaluate(right, inner, found, causes),
      );
      if (value === false)
        failed.push(...(text === undefined ? causes : [formatFailure(text, found.slice(firstFound))]));
      return value;
    }
  }
}

/** Returns the metrics that have a lower bound whenever the expression is true. */
function boundedBelow(expression: Expression): MetricRequest[] {
  if (expression.is !== "binary") return [];
  const { operator, left, right } = expression;
  if (operator === "and") return [...boundedBelow(left), ...boundedBelow(right)];
  const larger = [
    ...([">", ">=", "=="].includes(operator) ? [left] : []),
    ...(["<", "<=", "=="].includes(operator) ? [right] : []),
  ];
  return larger.flatMap((side) => (side.is === "call" ? (side.call.metric ?? []) : []));
}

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
  if (operator === "==") return left === right;
  if (operator === "!=") return left !== right;
  return typeof left === "number" && typeof right === "number"
    ? NUMERIC[operator](left, right)
    : whereNone(operator);
}

/** Nothing is more or less than none, and a sum with it is none. */
function whereNone(operator: Operator): Value {
  return ["<", "<=", ">", ">="].includes(operator) ? false : null;
}

const NUMERIC: Readonly<
  Record<Exclude<Operator, "and" | "or" | "==" | "!=">, (left: number, right: number) => Value>
> = {
  "<": (left, right) => left < right,
  "<=": (left, right) => left <= right,
  ">": (left, right) => left > right,
  ">=": (left, right) => left >= right,
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "/": (left, right) => left / right,
};

function describe(value: boolean | number | string | null, kind: Expression["kind"]): string {
  if (value === null) return "none";
  if (typeof value !== "number") return String(value);
  if (Math.abs(value) === Infinity) return value > 0 ? "unbounded" : "unbounded below";
  if (kind === "duration") return formatDuration(Math.round(value));
  return kind === "rate" ? `${round(value * 1e6)}/s` : String(round(value));
}

function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}
