import type { Condition } from "./condition.ts";
import { rangeValue, type ValueRange } from "./range.ts";
import { err, ok, shellQuote, toPercent, type InputError, type Result } from "../../base/index.ts";
import { isBooleanMetric, type Scenario } from "../../scenario/index.ts";
import { CONFIDENCE } from "../experiment.ts";
import { parseCombination, type SweepSource } from "../sweep/sweep.ts";

/** The parameters of a threshold search. */
export interface ThresholdPlan {
  /** The parameter name or scenario path to vary. */
  readonly parameter: string;
  readonly range: ValueRange;
  /** Whether the parameter takes only integers. */
  readonly isInteger: boolean;
  readonly condition: Condition;
  /** The probability that the condition holds at the threshold, in (0, 1). */
  readonly probability: number;
  readonly confidence: number;
  /**
   * The search estimates the parameter value at which the condition starts or stops holding. This is the maximum
   * half-width of that estimate's confidence interval, relative to the estimate (0.02 means ±2%).
   */
  readonly precision: number;
  readonly maxRuns: number;
  /** Whether to stop once the threshold is located, without a safe value or longer runs. */
  readonly isMedianOnly?: true;
}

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

/** The arguments of `lightcone threshold`, other than the scenario. */
export interface ThresholdArguments {
  readonly vary: readonly [parameter: string, range: ValueRange];
  readonly condition: string;
  readonly set: readonly (readonly [path: string, value: string])[];
  /** The fraction of runs in which the condition must hold. Default: 0.5. */
  readonly probability?: number;
  readonly precision: number;
  /** The confidence level of the interval around the estimated threshold. Default: 0.95. */
  readonly confidence?: number;
  /** Maximum number of runs. */
  readonly maxRuns: number;
  /** The value of `--scale`, as text. Default: full size. */
  readonly scale?: string | undefined;
  /** Whether to test a scaled result at full size. */
  readonly confirm?: boolean | undefined;
}

export const DEFAULT_THRESHOLD_PROBABILITY = 0.5;
export const DEFAULT_THRESHOLD_PRECISION = 0.02;
export const DEFAULT_THRESHOLD_RUNS = 2_000;

/**
 * Returns the command that reproduces a search, omitting default arguments. `file` is a scenario file, a run file or a
 * gallery name.
 */
export function formatThresholdCommand(
  file: string,
  {
    vary: [parameter, range],
    condition,
    set,
    probability = DEFAULT_THRESHOLD_PROBABILITY,
    precision,
    confidence,
    maxRuns,
    scale,
    confirm,
  }: ThresholdArguments,
): string {
  const ends = `${rangeValue(range, range.low)}..${rangeValue(range, range.high)}`;
  return [
    "npx lightcone threshold",
    shellQuote(file),
    `--vary ${shellQuote(`${parameter}=${ends}`)}`,
    `--condition ${shellQuote(condition)}`,
    ...set.map(([path, value]) => `--set ${shellQuote(`${path}=${value}`)}`),
    ...(probability === DEFAULT_THRESHOLD_PROBABILITY ? [] : [`--probability ${toPercent(probability)}%`]),
    ...(precision === DEFAULT_THRESHOLD_PRECISION ? [] : [`--precision ${toPercent(precision)}%`]),
    ...(confidence === undefined ? [] : [`--confidence ${toPercent(confidence)}%`]),
    ...(maxRuns === DEFAULT_THRESHOLD_RUNS ? [] : [`--max-runs ${maxRuns}`]),
    ...(scale === undefined ? [] : [`--scale ${shellQuote(scale)}`]),
    ...(confirm === true ? ["--confirm"] : []),
  ].join(" ");
}
