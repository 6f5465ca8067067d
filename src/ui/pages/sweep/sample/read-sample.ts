import {
  factorValue,
  readFactor,
  SAMPLE_METHODS,
  type Factor,
  type SampleMethod,
  type SamplePlan,
} from "../../../../experiments/index.ts";
import { ok, type Result } from "../../../../base/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { toFactorTexts } from "../sensitivity/factor-text.ts";
import { readEach } from "../form/read-plan.ts";

export const USUAL_SAMPLE: SamplePlan = { method: "sobol", points: 64 };

/** As the command line takes it: `sobol:64`. */
export function sampleText({ method, points }: SamplePlan): string {
  return `${method}:${points}`;
}

/** The way back; undefined for anything else, and for fewer than two points. */
export function readSample(text: string): SamplePlan | undefined {
  const [, method, count] = /^([a-z]+):(\d{1,6})$/.exec(text) ?? [];
  const points = Number(count);
  return (SAMPLE_METHODS as readonly (string | undefined)[]).includes(method) && points >= 2
    ? { method: method as SampleMethod, points }
    : undefined;
}

/** The range or the list of each setting that varies: a sample takes any value between the ends of a series. */
export function readFactors(vary: Settings): readonly Result<Factor, string>[] {
  return readEach(toFactorTexts(vary), readFactor);
}

/** The values of a list, or the ends of a range. */
export function valuesOfFactor(factor: Result<Factor, string>): Result<readonly string[], string> {
  if (!factor.ok) return factor;
  const { value } = factor;
  return ok(value.kind === "list" ? value.values : [0, 1].map((end) => factorValue(value, end)));
}
