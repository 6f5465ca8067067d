import { err, ok, type InputError, type Result } from "../../../base/index.ts";
import {
  CellSweep,
  combinationAt,
  combinationsOf,
  fixedDurationUs,
  prepareSweep,
  readCombination,
  type CellSweepPlan,
  type RefusedSweep,
  type SweepColumns,
  type SweepSource,
  withMetrics,
} from "../../../experiments/index.ts";
import type { ParseOptions } from "../../../scenario/index.ts";
import { checkQuestion, type SweepQuestion } from "./check-sweep.ts";
import { asMetricErrors } from "../../options/metric-option.ts";
import { CONFIDENCE } from "../../options/precision-options.ts";
import { thousands } from "../../output/print.ts";

/** Up to this many combinations are all read before the first run; of more, each value and a sample of this size. */
const MOST_CHECKED = 500;

/** A sweep that was checked and can begin. */
export interface ReadySweep {
  readonly title: string;
  /** The duration of the runs; undefined if it is varied. */
  readonly untilUs: number | undefined;
  /** The checks that the scenario expects to be violated. */
  readonly violations: readonly string[];
  readonly columns: SweepColumns;
  /** The scenario with the metrics that were asked for. */
  readonly source: SweepSource;
  readonly cells: CellSweep;
}

/** `readLesson`: without it the scenario's lesson is not looked for. */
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
  const first = readCombination(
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

/** The errors of the first combination that cannot be run, and how many there are. */
function describeRefusal(
  { errors, refused, tried, accepted }: RefusedSweep,
  question: SweepQuestion,
): readonly InputError[] {
  const told = errors.map((error) => ({ ...error, file: placeOf(error.file, question) }));
  if (refused === tried) return told;
  const problem = `${thousands(refused)} of ${thousands(tried)} combinations that were read cannot be run`;
  const examples = accepted.map((set) => set.map((pair) => pair.join("=")).join(" "));
  return [...told, { file: "--vary", line: 0, column: 0, problem, accepted: examples }];
}

/** A value that varies is under the name of its option. A parameter's name was replaced by its path, so the value tells. */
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
