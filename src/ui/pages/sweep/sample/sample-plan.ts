import {
  factorValue,
  parseFactorValues,
  SAMPLE_METHODS,
  type Factor,
  type SampleMethod,
  type SamplePlan,
} from "../../../../experiments/index.ts";
import { ok, type Result } from "../../../../base/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { toFactorTexts } from "../sensitivity/factor-text.ts";
import { parseEachParam } from "../form/parse-plan.ts";

export const DEFAULT_SAMPLE_PLAN: SamplePlan = { method: "sobol", points: 64 };

/** Formats a sampling plan in command-line syntax, such as `sobol:64`. */
export function formatSamplePlan({ method, points }: SamplePlan): string {
  return `${method}:${points}`;
}

/** Parses a sampling plan such as `sobol:64`. Returns undefined if it is malformed or has fewer than two points. */
export function parseSamplePlan(text: string): SamplePlan | undefined {
  const [, method, count] = /^([a-z]+):(\d{1,6})$/.exec(text) ?? [];
  const points = Number(count);
  return (SAMPLE_METHODS as readonly (string | undefined)[]).includes(method) && points >= 2
    ? { method: method as SampleMethod, points }
    : undefined;
}

/**
 * Parses each varied parameter as a range or a list. For sampling, a series such as `linear(1..10, 5)` means any value
 * from 1 to 10.
 */
export function parseVariedFactors(vary: Settings): readonly Result<Factor, string>[] {
  return parseEachParam(toFactorTexts(vary), parseFactorValues);
}

/** Returns the values of a list, or the bounds of a range. */
export function valuesOfFactor(factor: Result<Factor, string>): Result<readonly string[], string> {
  if (!factor.ok) return factor;
  const { value } = factor;
  return ok(value.kind === "list" ? value.values : [0, 1].map((end) => factorValue(value, end)));
}
