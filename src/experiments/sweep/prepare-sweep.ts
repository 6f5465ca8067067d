import {
  err,
  formatFaultLabel,
  GOLDEN_FRACTION,
  ok,
  type InputError,
  type Result,
} from "../../base/index.ts";
import {
  describeLargeRun,
  ENGINE,
  isBooleanMetric,
  isCostMetric,
  metricNames,
  metricWarningsOf,
  plannedFaults,
  settablePaths,
  unitOfMetric,
  type Param,
  type Scenario,
  type Unit,
} from "../../scenario/index.ts";
import { sweepColumns, type SweepColumns } from "./sweep-table.ts";
import {
  combinationAt,
  combinationsOf,
  countCombinations,
  findVariedConflicts,
  parseCombination,
  parseVariant,
  type SweepSet,
  type SweepSource,
  type Variations,
} from "./sweep.ts";

/** The scenario information that the sweep form needs. */
export interface SweepFormInfo {
  readonly title: string;
  readonly engine: string;
  readonly params: readonly Param[];
  /** Paths of scenario settings that can be varied directly, in addition to the named parameters in `params`. */
  readonly paths: readonly string[];
  /** Metrics that can be measured even if the scenario does not list them. */
  readonly metrics: readonly string[];
  /** Descriptions of the faults. */
  readonly faults: readonly string[];
  readonly untilUs: number;
  readonly hasStudy: boolean;
  /** If the scenario is a pair, the name of its first side, which is the one that experiments run. */
  readonly side?: string | undefined;
  /** If the load makes a run slow, a sentence that says so. */
  readonly largeRun?: string | undefined;
}

export function readSweepFormInfo(source: SweepSource): Result<SweepFormInfo, readonly InputError[]> {
  const read = parseCombination(source, []);
  if (!read.ok) return read;
  const { title, params, document, untilUs, seed } = read.value;
  const faults = plannedFaults(read.value, seed).filter(({ disabled }) => !disabled);
  return ok({
    title,
    engine: ENGINE,
    params,
    paths: settablePaths(document).filter((path) => !path.startsWith("params")),
    metrics: metricNames().filter((name) => document.prices !== undefined || !isCostMetric(name)),
    faults: faults.map(({ text }) => formatFaultLabel(text)),
    untilUs,
    hasStudy: document.study !== undefined && document.study.cell === undefined,
    side: document.pair?.sides[0].name,
    largeRun: describeLargeRun(read.value),
  });
}

/** A validated sweep that is ready to run. */
export interface PreparedSweep {
  readonly source: SweepSource;
  readonly columns: SweepColumns;
  /** The unit of each metric. */
  readonly units: Readonly<Record<string, Unit>>;
  /**
   * Warnings about metrics that can mislead. A warning is included if it applies to any of the combinations of
   * parameter values that `prepareSweep` checked.
   */
  readonly warnings: readonly string[];
}

/** The result of validating a sweep that has invalid combinations. */
export interface InvalidSweep {
  /** The errors of the first invalid combination. */
  readonly errors: readonly InputError[];
  readonly invalidCount: number;
  readonly checkedCount: number;
  /** A few combinations of parameter values that the scenario does accept, as examples for the user. */
  readonly validExamples: readonly SweepSet[];
}

const MAX_VALIDATED = 100;
const MAX_VALID_EXAMPLES = 3;

/**
 * Validates combinations of values before any is run. If there are at most `maxCombinations`, it validates all of them.
 * Otherwise it validates each value once, plus `maxCombinations` combinations spread over the whole sweep.
 */
export function prepareSweep(
  source: SweepSource,
  vary: Variations,
  maxCombinations = MAX_VALIDATED,
): Result<PreparedSweep, InvalidSweep> {
  const conflicts = findVariedConflicts(
    source,
    vary.map(([path]) => path),
  );
  if (conflicts.length > 0)
    return err({ errors: conflicts, invalidCount: 1, checkedCount: 1, validExamples: [] });
  const scenarios: Scenario[] = [];
  const validExamples: SweepSet[] = [];
  const failures: (readonly InputError[])[] = [];
  for (const set of combinationsToValidate(vary, maxCombinations)) {
    const read = parseVariant(source, set);
    if (read.ok) scenarios.push(read.value);
    else failures.push(read.error);
    if (read.ok && validExamples.length < MAX_VALID_EXAMPLES) validExamples.push(set);
  }
  const [errors] = failures;
  const checkedCount = scenarios.length + failures.length;
  if (errors !== undefined)
    return err({ errors, invalidCount: failures.length, checkedCount, validExamples });
  const columns = sweepColumns(
    vary.map(([path]) => path),
    scenarios,
  );
  const units = columns.results
    .filter(({ kind }) => kind === "metric")
    .map(({ name }) => [name, isBooleanMetric(name) ? "1 or 0" : unitOfMetric(name)] as const);
  const warnings = Array.from(new Set(scenarios.flatMap(metricWarningsOf)));
  return ok({ source, columns, units: Object.fromEntries(units), warnings });
}

function combinationsToValidate(vary: Variations, maxCombinations: number): SweepSet[] {
  const count = countCombinations(vary);
  if (count <= maxCombinations) return combinationsOf(vary);
  const first = combinationAt(vary, 0);
  const each = vary.flatMap(([path, values, together], index) =>
    together === undefined
      ? values.slice(0, maxCombinations).map((value) => first.with(index, [path, value]))
      : [],
  );
  const spread = Array.from({ length: maxCombinations }, (_, index) =>
    combinationAt(vary, Math.floor((((index + 1) * GOLDEN_FRACTION) % 1) * count)),
  );
  return [...each, ...spread];
}

/** Returns a setting that appends metrics to the scenario's own. Metrics that it already has keep their position. */
export function metricsSetting(
  { metrics }: Scenario,
  extraMetrics: readonly string[],
): readonly [string, string] {
  const all = new Set([...metrics.map(({ text }) => text), ...extraMetrics]);
  return ["metrics", JSON.stringify(Array.from(all))];
}

/**
 * Returns `source` (a scenario's text and overrides) with an override that adds `metrics` to the scenario's own.
 *
 * To find the scenario's own metrics, it parses the scenario with the first value of each parameter in `vary`. The
 * other values are validated later.
 */
export function withMetrics(
  source: Result<SweepSource, readonly InputError[]>,
  metrics: readonly string[],
  vary: Variations = [],
): Result<SweepSource, readonly InputError[]> {
  if (!source.ok || metrics.length === 0) return source;
  const first = parseCombination(source.value, combinationAt(vary, 0));
  if (!first.ok) return first;
  const set = [...source.value.set, metricsSetting(first.value, metrics)];
  return { ok: true, value: { ...source.value, set } };
}

/**
 * Makes errors blame the `--metric` option that the user typed. Internally, `withMetrics` turns that option into
 * `--set metrics=…`, so the parser reports errors under that name.
 *
 * @param requested - The values of `--metric`. If there are none, the errors are returned unchanged.
 */
export function asMetricErrors(
  errors: readonly InputError[],
  requested: readonly string[],
): readonly InputError[] {
  if (requested.length === 0) return errors;
  return errors.map((error) =>
    error.file.startsWith("--set metrics=") ? { ...error, file: "--metric" } : error,
  );
}
