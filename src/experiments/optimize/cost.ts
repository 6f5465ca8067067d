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
import { knownMetric, unwrapMetric } from "../../scenario/index.ts";
import type { Cost } from "./optimize.ts";

const TERM = /^(?:(\d+(?:\.\d+)?)\s*\*\s*)?(.+)$/;
/**
 * Matches multiplication, division or a minus sign. A hyphen inside a word does not match, because it is part of a
 * metric name.
 */
const UNSUPPORTED_OPERATOR = /[*/]|(?:^|\s)-/;

/** Quantity parsers, each with the factor that converts the engine's unit to the cost unit. */
const UNITS = [
  [parseDuration, 1e-6],
  [parseRate, 1e6],
  [parseBandwidth, 1e6],
  [parseBytes, 1],
] as const;

/**
 * Parses a cost: a weighted sum of varied parameters, such as `replicas` or `3*replicas + concurrency`, or a metric
 * with or without `metric(…)`. Returns a sentence on error.
 *
 * Durations are measured in seconds, rates per second, sizes in bytes, and percentages as fractions. Any other
 * non-numeric value makes the cost NaN.
 */
export function parseCost(text: string, varied: readonly string[]): Result<Cost, string> {
  const terms = text.split("+").map((part) => {
    const [, weight = "1", name = ""] = TERM.exec(part.trim()) ?? [];
    return { weight: Number(weight), name: name.trim() };
  });
  const unknown = terms.find(({ name }) => !varied.includes(name));
  if (unknown === undefined)
    return ok({
      kind: "known",
      of: (set) => terms.reduce((sum, { weight, name }) => sum + weight * numberOf(set, name), 0),
    });
  if (
    UNSUPPORTED_OPERATOR.test(unknown.name) ||
    unknown.name.split("-").every((name) => varied.includes(name))
  )
    return err(
      `cannot read "${text.trim()}". A cost is one metric, or a sum of parameters that vary, each with an optional ` +
        `nonnegative weight in front, such as "3*${varied[0] ?? "replicas"}"; subtraction and division are not supported`,
    );
  const paths = varied.filter((path) => path.endsWith(`.${unknown.name}`));
  if (paths.length > 0 && knownMetric(unknown.name) === undefined)
    return err(`"${unknown.name}" requires its full path; did you mean ${paths.join(" or ")}?`);
  if (terms.length === 1 && unknown.weight === 1)
    return ok({ kind: "metric", metric: unwrapMetric(text).trim() });
  const near = nearestName(unknown.name, varied);
  const hint = near === undefined ? `; these vary: ${varied.join(", ")}` : `; did you mean ${near}?`;
  return err(`"${unknown.name}" does not vary${hint}`);
}

function numberOf(set: readonly (readonly [string, string])[], name: string): number {
  const value = set.find(([path]) => path === name)![1];
  for (const [parse, scale] of UNITS) {
    const quantity = parse(value);
    if (quantity.ok) return Number((quantity.value * scale).toPrecision(12));
  }
  return value.endsWith("%") ? Number(value.slice(0, -1)) / 100 : Number(value);
}
