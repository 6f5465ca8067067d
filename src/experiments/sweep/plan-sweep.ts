import { err, groupDigits, ok, type InputError, type Result } from "../../base/index.ts";
import type { ParseOptions } from "../../scenario/index.ts";
import { CONFIDENCE, MOST_RUNS } from "../experiment.ts";
import { CellSweep, type CellSweepPlan } from "./cell-sweep.ts";
import type { SweepColumns } from "./sweep-columns.ts";
import { prepareSweep, type InvalidSweep } from "./prepare-sweep.ts";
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
import { asMetricErrors, withMetrics } from "./with-metrics.ts";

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
const MOST_CHECKED = 500;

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
  const wrong = checkQuestion(question);
  if (wrong.length > 0) return err(wrong);
  const withAsked = withMetrics(ok(source), metric, vary);
  const asked = withAsked.ok ? withAsked.value : source;
  const prepared = prepareSweep(asked, vary, MOST_CHECKED);
  if (!prepared.ok) return err(asMetricErrors(describeRefusal(prepared.error, question), metric));
  const first = parseCombination(
    asked,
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
  return ok({ title, untilUs, violations, columns, source: asked, cells });
}

/**
 * Returns the errors of the first invalid combination. If only some combinations are invalid, adds an error that says
 * how many.
 */
function describeRefusal(
  { errors, refused, tried, accepted }: InvalidSweep,
  question: SweepQuestion,
): readonly InputError[] {
  const told = errors.map((error) => ({ ...error, file: placeOf(error.file, question) }));
  if (refused === tried) return told;
  const problem = `${groupDigits(refused)} of ${groupDigits(tried)} combinations checked are invalid`;
  const examples = accepted.map((set) => set.map((pair) => pair.join("=")).join(" "));
  return [...told, { file: "--vary", line: 0, column: 0, problem, accepted: examples }];
}

/**
 * Changes an error's location from `--set` to `--vary` if the offending value came from `--vary`. The match is by value
 * instead of by name, because the location contains the parameter's scenario path, which may differ from the name that
 * the user gave.
 */
export function placeOf(file: string, { vary, set }: Pick<SweepQuestion, "vary" | "set">): string {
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
  const often = precision === undefined ? { mostRuns: seeds } : { precision, mostRuns: maxRuns };
  const replication = { confidence, ...often, ...(metric.length === 0 ? {} : { metrics: metric }) };
  return {
    points: combinationsOf(vary),
    replication,
    ...(baseline === undefined ? {} : { against: baseline }),
  };
}

/** Maximum number of parameter combinations. The limit exists because the statistics of each are held in memory. */
const MOST_COMBINATIONS = 100_000;

/** Returns the errors in a sweep's options that do not depend on the scenario. */
function checkQuestion({ vary, seeds, baseline, metric }: SweepQuestion): InputError[] {
  const errors: InputError[] = [];
  const count = countCombinations(vary);
  const tooMany = (number: number, what: string, most: number): void => {
    const problem = `this gives ${groupDigits(number)} ${what}; the maximum is ${groupDigits(most)}`;
    errors.push({
      ...optionLocation("--vary"),
      problem,
      accepted: ["fewer values, such as linear(0..0.3, 7)"],
    });
  };
  if (count > MOST_COMBINATIONS) tooMany(count, "combinations", MOST_COMBINATIONS);
  else if (count * seeds > MOST_RUNS) tooMany(count * seeds, "runs", MOST_RUNS);
  if (metric.length > 0 && vary.some(([path]) => path === "metrics"))
    errors.push({
      ...optionLocation("--metric"),
      problem: "--vary metrics overrides --metric; add the metric to each varied list instead",
    });
  for (const [path, values, together] of vary) {
    if (together !== undefined) continue;
    const seen = new Set<string>();
    const again = values.find((value) => seen.size === seen.add(value).size);
    if (again !== undefined)
      errors.push({
        ...optionLocation("--vary"),
        problem: `a value of ${path} is given twice`,
        found: again,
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
