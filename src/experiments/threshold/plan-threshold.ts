import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { isBooleanMetric, type Scenario } from "../../scenario/index.ts";
import { CONFIDENCE } from "../experiment.ts";
import { parseCombination, type SweepSource } from "../sweep/sweep.ts";
import { DEFAULT_THRESHOLD_PROBABILITY, type ThresholdArguments } from "./threshold-command.ts";
import type { ThresholdPlan } from "./threshold-plan.ts";
import type { Condition } from "./condition.ts";
import { rangeValue } from "./range.ts";

/**
 * Plans a threshold search, validating the scenario at both ends of the range. If the scenario rejects a fractional
 * value, the parameter is restricted to integers.
 */
export function planThreshold(
  source: SweepSource,
  condition: Condition,
  {
    vary: [parameter, range],
    confidence = CONFIDENCE,
    probability = DEFAULT_THRESHOLD_PROBABILITY,
    precision,
    maxRuns,
  }: ThresholdArguments,
): Result<{ readonly plan: ThresholdPlan; readonly scenario: Scenario }, readonly InputError[]> {
  const parseAt = (value: number): Result<Scenario, readonly InputError[]> =>
    parseCombination(source, [[parameter, rangeValue(range, value)]]);
  const scenario = parseAt(range.low);
  if (!scenario.ok) return scenario;
  const last = parseAt(range.high);
  if (!last.ok) return last;
  if (condition.kind === "metric" && !isBooleanMetric(condition.text))
    return err([noCondition(condition.text)]);
  const isInteger =
    Number.isInteger(range.low) && Number.isInteger(range.high) && !parseAt(range.low + 0.5).ok;
  const plan = {
    parameter,
    range,
    isInteger,
    condition,
    probability: probability,
    confidence,
    precision,
    maxRuns: maxRuns,
  };
  return ok({ plan, scenario: scenario.value });
}

function noCondition(metric: string): InputError {
  const problem = `"${metric}" is a metric, not a condition`;
  const accepted = [`a comparison such as "metric(${metric}) < 50"`, "a boolean metric"];
  return { file: "--condition", line: 0, column: 0, problem, accepted };
}

/**
 * Attributes errors in the generated settings to the options that they came from: `--vary` for the varied parameter,
 * and `--condition` for the condition.
 */
export function asThresholdErrors(
  errors: readonly InputError[],
  { vary: [parameter] }: ThresholdArguments,
  { kind }: Condition,
): readonly InputError[] {
  const condition = `--set ${kind === "metric" ? "metrics" : "claims"}=`;
  return errors.map((error) => {
    if (error.file.startsWith(condition)) return { ...error, file: "--condition" };
    return error.file.startsWith(`--set ${parameter}=`) ? { ...error, file: "--vary" } : error;
  });
}
