import {
  err,
  evaluate,
  groupDigits,
  nearestName,
  ok,
  parseBandwidth,
  parseBytes,
  parseDuration,
  parseRate,
  referencesIn,
  type InputError,
  type Result,
} from "../../base/index.ts";
import {
  argumentsToClauses,
  errorInFlag,
  isBooleanMetric,
  knownMetric,
  metricNameOf,
  nearestMetric,
  parseError,
  parseExpression,
  type TextDiagnostic,
} from "../../scenario/index.ts";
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
import { metricsSetting } from "../sweep/prepare-sweep.ts";
import { conditionSettings, parseSearchCondition } from "../threshold/condition.ts";
import type { Cost, OptimizePlan } from "./optimize.ts";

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
        `this gives ${groupDigits(countCombinations(vary))} combinations; the maximum is ${groupDigits(MAX_COMBINATIONS)}`,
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

/**
 * An operand of a cost formula: either a varied parameter, such as `replicas`, or a metric, such as
 * `metric(in-flight mean)`.
 */
type Term = { readonly parameter: string } | { readonly metric: string; readonly offset: number };

/**
 * Parsers for parameter values that have a unit. Each comes with a factor that converts the parsed value to the unit
 * that cost formulas use, such as from microseconds to seconds.
 */
const UNITS = [
  [parseDuration, 1e-6],
  [parseRate, 1e6],
  [parseBandwidth, 1e6],
  [parseBytes, 1],
] as const;

const METRIC_IN_FORMULA =
  "a cost formula cannot contain a metric; use either a single metric or a formula of varied parameters";

/**
 * Parses the cost that an optimization minimizes. It has one of two forms:
 *
 * - A formula over the parameters named in `varied`, such as `3*replicas + concurrency`.
 * - One metric, with or without `metric(…)`. Its qualifiers, such as `of orders`, are validated later, against the
 *   scenario.
 *
 * In a formula, durations count in seconds, rates per second, sizes in bytes, and percentages as fractions. A parameter
 * value that is not a number or quantity, such as `fifo`, makes the cost NaN. So does a division by zero.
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
      return { type: "number", target: { metric, offset: token.offset } };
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
    return formula.kind === "reference"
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
  if (paths.length > 0)
    return parseError(`"${text}" must be written as a full path`, token, paths, text, paths[0]);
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
