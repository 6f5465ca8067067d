import {
  err,
  nearestName,
  ok,
  parseBandwidth,
  parseBytes,
  parseDuration,
  parseRate,
  type Result,
} from "../../base/index.ts";
import {
  argumentsToClauses,
  evaluate,
  knownMetric,
  metricNameOf,
  nearestMetric,
  parseError,
  parseExpression,
  referencesIn,
  type TextDiagnostic,
} from "../../scenario/index.ts";
import type { Cost } from "./optimize.ts";

/** What a name or call in a cost refers to. */
type Term = { readonly parameter: string } | { readonly metric: string; readonly offset: number };

/** Quantity parsers, each with the factor that converts the engine's unit to the cost unit. */
const UNITS = [
  [parseDuration, 1e-6],
  [parseRate, 1e6],
  [parseBandwidth, 1e6],
  [parseBytes, 1],
] as const;

const METRIC_IN_FORMULA = "a metric must be the whole cost, not part of a formula";

/**
 * Parses a cost: a formula of varied parameters, such as `3*replicas + concurrency`, or one metric with or without
 * `metric(…)`. The clauses of a metric are validated later, against the scenario.
 *
 * Durations are measured in seconds, rates per second, sizes in bytes, and percentages as fractions. Any other
 * non-numeric value, or a division by zero, makes the cost NaN.
 */
export function parseCost(text: string, varied: readonly string[]): Result<Cost, TextDiagnostic> {
  if (!varied.includes(text.trim()) && knownMetric(metricNameOf(text)) !== undefined)
    return ok({ kind: "metric", metric: text.trim() });
  const examples = [`3*${varied[0] ?? "replicas"}`, "metric(in-flight mean)"];
  const parsed = parseExpression<Term>(text, {
    noun: "cost",
    result: "number",
    examples,
    names: varied,
    resolveName(token) {
      if (varied.includes(token.text)) return { parameter: token.text };
      throw unknownParameter(token, varied, token.text === text.trim());
    },
    resolveCall(token) {
      if (token.name !== "metric")
        throw parseError(`unknown function "${token.name}"`, token, ["metric"], token.name);
      const metric = argumentsToClauses(token).trim().replaceAll(/\s+/g, " ");
      return { kind: "number", target: { metric, offset: token.offset } };
    },
  });
  if (!parsed.ok) return parsed;
  const { value: formula } = parsed;
  const terms = referencesIn(formula);
  if (terms.length === 0)
    return err({
      problem: "a cost must depend on a varied parameter or a metric",
      offset: 0,
      accepted: examples,
    });
  const measured = terms.find((term) => "metric" in term);
  if (measured !== undefined)
    return formula.is === "reference"
      ? ok({ kind: "metric", metric: measured.metric })
      : err({ problem: METRIC_IN_FORMULA, offset: measured.offset, found: measured.metric });
  return ok({
    kind: "known",
    of(set) {
      const cost = evaluate(formula, {
        read: ({ target }) => ("parameter" in target ? numberOf(set, target.parameter) : undefined),
      });
      return typeof cost === "number" && Number.isFinite(cost) ? cost : Number.NaN;
    },
  });
}

function unknownParameter(
  token: { readonly text: string; readonly offset: number },
  varied: readonly string[],
  isWholeCost: boolean,
): Error {
  const { text } = token;
  const name = metricNameOf(text);
  if (knownMetric(name) !== undefined) return parseError(METRIC_IN_FORMULA, token, [], text);
  const paths = varied.filter((path) => path.endsWith(`.${text}`));
  if (paths.length > 0) return parseError(`"${text}" requires its full path`, token, paths, text, paths[0]);
  const nearest = nearestName(text, varied);
  return isWholeCost
    ? parseError(
        `"${name}" is neither a varied parameter nor a metric`,
        token,
        [...varied, "a metric"],
        name,
        nearest ?? nearestMetric(name),
      )
    : parseError(`"${text}" is not a varied parameter`, token, varied, text, nearest);
}

function numberOf(set: readonly (readonly [string, string])[], name: string): number {
  const value = set.find(([path]) => path === name)![1];
  for (const [parse, scale] of UNITS) {
    const quantity = parse(value);
    if (quantity.ok) return Number((quantity.value * scale).toPrecision(12));
  }
  return value.endsWith("%") ? Number(value.slice(0, -1)) / 100 : Number(value);
}
