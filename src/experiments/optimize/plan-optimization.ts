import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { errorInFlag, isBooleanMetric } from "../../scenario/index.ts";
import { CONFIDENCE } from "../experiment.ts";
import { attributeToVary } from "../sweep/plan-sweep.ts";
import {
  combinationsOf,
  countCombinations,
  parseCombination,
  type SweepSet,
  type SweepSource,
  type Variations,
} from "../sweep/sweep.ts";
import { metricsSetting } from "../sweep/with-metrics.ts";
import { conditionSettings, parseSearchCondition } from "../threshold/condition.ts";
import { parseCost } from "./cost.ts";
import type { OptimizePlan } from "./optimize.ts";

export interface OptimizationQuestion {
  readonly vary: Variations;
  readonly constraint: string;
  readonly minimize: string;
  readonly probability: number;
  readonly set: SweepSet;
  readonly maxRuns: number;
  readonly confidence?: number;
}

/** Maximum number of parameter combinations. The limit exists because every combination is run. */
const MAX_COMBINATIONS = 100_000;

interface Planned {
  readonly plan: OptimizePlan;
  readonly source: SweepSource;
  readonly title: string;
}

/** Parses the cost and the constraint of an optimization. This does not require the scenario. */
export function parseOptimization(
  options: Omit<OptimizationQuestion, "set">,
): Result<OptimizePlan, readonly InputError[]> {
  const { vary, constraint, probability, confidence = CONFIDENCE, maxRuns } = options;
  if (countCombinations(vary) > MAX_COMBINATIONS)
    return err([
      problemOf(
        "--vary",
        `this gives ${countCombinations(vary)} combinations; the maximum is ${MAX_COMBINATIONS}`,
      ),
    ]);
  const cost = parseCost(
    options.minimize,
    vary.map(([path]) => path),
  );
  if (!cost.ok) return err([errorInFlag("--minimize", cost.error)]);
  const points = combinationsOf(vary);
  const { value: parsedCost } = cost;
  const invalidPoint =
    parsedCost.kind === "known" ? points.find((point) => Number.isNaN(parsedCost.of(point))) : undefined;
  if (invalidPoint !== undefined)
    return err([problemOf("--minimize", `the cost is not a number for ${settingText(invalidPoint)}`)]);
  const condition = parseSearchCondition(constraint);
  if (condition.kind === "metric" && !isBooleanMetric(condition.text))
    return err([
      problemOf(
        "--constraint",
        `"${constraint}" is a metric, not a condition; compare it, as in "metric(${constraint}) < 50"`,
      ),
    ]);
  return ok({ points, cost: parsedCost, condition, probability: probability, confidence, maxRuns });
}

/** Validates the options of an optimization against the scenario. */
export function planOptimization(
  original: SweepSource,
  options: OptimizationQuestion,
): Result<Planned, readonly InputError[]> {
  const plan = parseOptimization(options);
  if (!plan.ok) return plan;
  const { points, cost: parsedCost, condition } = plan.value;
  const source = { ...original, set: [...original.set, ...conditionSettings(condition)] };
  const first = parseCombination(source, points[0]!);
  if (!first.ok)
    return err(
      first.error.map((error) => ({
        ...error,
        file: attributeToVary(error.file.replace(/^--set (claims|metrics)=.*/, "--constraint"), options),
      })),
    );
  const measured =
    parsedCost.kind === "known"
      ? source
      : { ...source, set: [...source.set, metricsSetting(first.value, [parsedCost.metric])] };
  const last = parseCombination(measured, points.at(-1)!);
  if (!last.ok)
    return err(
      last.error.map((error) => ({
        ...error,
        file: attributeToVary(error.file.replace(/^--set metrics=.*/, "--minimize"), options),
      })),
    );
  return ok({ plan: plan.value, source: measured, title: first.value.title });
}

function problemOf(file: string, problem: string): InputError {
  return { file, line: 0, column: 0, problem };
}

export function settingText(set: SweepSet): string {
  return set.map(([path, value]) => `${path}=${value}`).join("  ");
}
