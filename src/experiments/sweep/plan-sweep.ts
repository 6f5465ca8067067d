import { err, groupDigits, ok, type InputError, type Result } from "../../base/index.ts";
import type { ParseOptions } from "../../scenario/index.ts";
import { CONFIDENCE, MAX_EXPERIMENT_RUNS } from "../experiment.ts";
import { CellSweep, type CellSweepPlan } from "./cell-sweep.ts";
import type { SweepColumns } from "./sweep-table.ts";
import { asMetricErrors, prepareSweep, withMetrics, type InvalidSweep } from "./prepare-sweep.ts";
import {
  combinationAt,
  combinationsOf,
  countCombinations,
  fixedDurationUs,
  parseCombination,
  type SweepSet,
  type SweepSource,
  type Variations,
} from "./sweep.ts";

/** The options of a sweep. Together with the scenario and the engine version, they determine its rows and summary. */
export interface SweepQuestion {
  readonly vary: Variations;
  readonly set: SweepSet;
  readonly metric: readonly string[];
  readonly seeds: number;
  readonly precision?: number | undefined;
  readonly maxRuns: number;
  readonly confidence?: number | undefined;
  readonly baseline?: readonly [path: string, value: string] | undefined;
}

/**
 * If a sweep has at most this many combinations, all of them are validated before the first run. Otherwise, each
 * individual value is validated, plus a sample of this many combinations.
 */
const MAX_VALIDATED = 500;

/** A validated sweep that is ready to run. */
export interface ReadySweep {
  readonly title: string;
  /** The duration of the runs; undefined if it is varied. */
  readonly untilUs: number | undefined;
  /** The checks that the scenario expects to be violated. */
  readonly violations: readonly string[];
  readonly columns: SweepColumns;
  /** The scenario, with the requested metrics added. */
  readonly source: SweepSource;
  readonly cells: CellSweep;
}

/**
 * Validates a sweep and prepares it to run.
 *
 * @param readLesson - Reads the scenario's lesson file. If it is omitted, the lesson is not loaded.
 */
export function readySweep(
  source: SweepSource,
  question: SweepQuestion,
  readLesson?: ParseOptions["readLesson"],
): Result<ReadySweep, readonly InputError[]> {
  const { vary, metric } = question;
  const optionErrors = checkQuestion(question);
  if (optionErrors.length > 0) return err(optionErrors);
  const extended = withMetrics(ok(source), metric, vary);
  const measuredSource = extended.ok ? extended.value : source;
  const prepared = prepareSweep(measuredSource, vary, MAX_VALIDATED);
  if (!prepared.ok) return err(asMetricErrors(invalidSweepErrors(prepared.error, question), metric));
  const first = parseCombination(
    measuredSource,
    combinationAt(vary, 0),
    readLesson === undefined ? {} : { readLesson },
  );
  if (!first.ok) return first;
  const { columns } = prepared.value;
  const cells = new CellSweep(columns.results, planOf(question));
  const { title, violations } = first.value;
  const untilUs = fixedDurationUs(
    first.value,
    vary.map(([path]) => path),
  );
  return ok({ title, untilUs, violations, columns, source: measuredSource, cells });
}

/**
 * Returns the errors of the first invalid combination. If only some combinations are invalid, adds an error that says
 * how many.
 */
function invalidSweepErrors(
  { errors, invalidCount, checkedCount, validExamples }: InvalidSweep,
  question: SweepQuestion,
): readonly InputError[] {
  const relocated = errors.map((error) => ({ ...error, file: attributeToVary(error.file, question) }));
  if (invalidCount === checkedCount) return relocated;
  const problem = `${groupDigits(invalidCount)} of ${groupDigits(checkedCount)} combinations checked are invalid`;
  const examples = validExamples.map((set) => set.map((pair) => pair.join("=")).join(" "));
  return [...relocated, { file: "--vary", line: 0, column: 0, problem, accepted: examples }];
}

/**
 * Makes an error message blame `--vary` instead of `--set` if the offending value came from `--vary`.
 *
 * `file` is the error's location, in the form `--set path=value`. Only its value is looked up in the `--vary` options,
 * because `path` is the full path in the scenario and may differ from the name that the user typed.
 */
export function attributeToVary(file: string, { vary, set }: Pick<SweepQuestion, "vary" | "set">): string {
  const hasValue = (value: string): boolean => file.endsWith(`=${value}`);
  const isVaried =
    vary.some(([, values]) => values.some(hasValue)) && !set.some(([, value]) => hasValue(value));
  return isVaried ? file.replace(/^--set /, "--vary ") : file;
}

function planOf({
  vary,
  seeds,
  precision,
  maxRuns,
  confidence = CONFIDENCE,
  metric,
  baseline,
}: SweepQuestion): CellSweepPlan {
  const stoppingRule = precision === undefined ? { maxRuns: seeds } : { precision, maxRuns: maxRuns };
  const replication = { confidence, ...stoppingRule, ...(metric.length === 0 ? {} : { metrics: metric }) };
  return {
    points: combinationsOf(vary),
    replication,
    ...(baseline === undefined ? {} : { baseline: baseline }),
  };
}

/** Maximum number of parameter combinations. The limit exists because the statistics of each are held in memory. */
const MAX_COMBINATIONS = 100_000;

/** Returns the errors in a sweep's options that do not depend on the scenario. */
function checkQuestion({ vary, seeds, baseline, metric }: SweepQuestion): InputError[] {
  const errors: InputError[] = [];
  const count = countCombinations(vary);
  const tooMany = (number: number, noun: string, max: number): void => {
    const problem = `this gives ${groupDigits(number)} ${noun}; the maximum is ${groupDigits(max)}`;
    errors.push({
      ...optionLocation("--vary"),
      problem,
      accepted: ["fewer values, such as linear(0..0.3, 7)"],
    });
  };
  if (count > MAX_COMBINATIONS) tooMany(count, "combinations", MAX_COMBINATIONS);
  else if (count * seeds > MAX_EXPERIMENT_RUNS) tooMany(count * seeds, "runs", MAX_EXPERIMENT_RUNS);
  if (metric.length > 0 && vary.some(([path]) => path === "metrics"))
    errors.push({
      ...optionLocation("--metric"),
      problem:
        "--metric has no effect, because --vary replaces the scenario's `metrics` list; add the metric to each varied list instead",
    });
  for (const [path, values, together] of vary) {
    if (together !== undefined) continue;
    const seen = new Set<string>();
    const duplicate = values.find((value) => seen.size === seen.add(value).size);
    if (duplicate !== undefined)
      errors.push({
        ...optionLocation("--vary"),
        problem: `a value of ${path} is given twice`,
        found: duplicate,
      });
  }
  if (
    baseline !== undefined &&
    !vary.some(([path, values]) => path === baseline[0] && values.includes(baseline[1]))
  )
    errors.push({
      ...optionLocation("--baseline"),
      problem: "the baseline must be one of the varied values",
      found: baseline.join("="),
      accepted: vary.flatMap(([path, values]) => values.map((value) => `${path}=${value}`)),
    });
  return errors;
}

function optionLocation(file: string): { file: string; line: number; column: number } {
  return { file, line: 0, column: 0 };
}
