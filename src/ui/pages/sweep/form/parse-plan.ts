import { err, type Result } from "../../../../base/index.ts";
import {
  countCombinations,
  factorValue,
  parseFactorValues,
  parseValueList,
  SAMPLE_METHODS,
  type Factor,
  type SampleMethod,
  type SamplePlan,
  type Variations,
} from "../../../../experiments/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { toFactorTexts } from "./values-form.ts";

/** Maximum number of runs in the browser. Larger sweeps have too many rows and require the command line. */
export const MAX_SWEEP_RUNS = 100_000;
/**
 * Maximum number of varied parameters that the charts can show. With more parameters, the user must sample them or
 * narrow them down with a sensitivity analysis.
 */
export const MAX_VARIED_PARAMS = 4;
const MAX_SCREENED_PARAMS = 12;

/** Parses the values of each varied parameter. Returns one result per parameter. */
export function parseVariedValues(vary: Settings): readonly Result<readonly string[], string>[] {
  return parseEachParam(vary, (_, text) => {
    const values = parseValueList(text);
    if (!values.ok) return values;
    const duplicate = values.value.find((value, at) => values.value.indexOf(value) < at);
    return duplicate === undefined ? values : err(`${duplicate} is listed twice`);
  });
}

/** Parses each parameter's text with `read`, after checking that its name is nonempty and unique. */
function parseEachParam<T>(
  vary: Settings,
  read: (name: string, text: string) => Result<T, string>,
): readonly Result<T, string>[] {
  return vary.map(([name, text], index) => {
    if (name.trim() === "") return err("Which parameter?");
    if (vary.findIndex((other) => other[0] === name) < index) return err(`${name} is already varied`);
    return read(name, text);
  });
}

/** Parses a sweep plan. Returns undefined if it is invalid or too large to run in the browser. */
export function parseSweepPlan(vary: Settings, seeds: number): Variations | undefined {
  if (vary.length > MAX_VARIED_PARAMS) return undefined;
  const variations: (readonly [string, readonly string[]])[] = [];
  for (const [index, values] of parseVariedValues(vary).entries()) {
    if (!values.ok) return undefined;
    variations.push([vary[index]![0], values.value]);
  }
  return countCombinations(variations) * seeds <= MAX_SWEEP_RUNS ? variations : undefined;
}

export const canVaryMore = (vary: Settings): boolean => vary.length < MAX_SCREENED_PARAMS;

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
export function valuesOfFactor(factor: Factor): readonly string[] {
  return factor.kind === "list" ? factor.values : [0, 1].map((end) => factorValue(factor, end));
}
