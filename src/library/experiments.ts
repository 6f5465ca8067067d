/** Library functions that run a scenario many times. All runs execute on the calling thread. */
import { err } from "../base/index.ts";
import * as z from "zod";
import {
  asThresholdErrors,
  createThresholdSearch,
  parseScale,
  planScaledRun,
  SCALE_FORMS,
  ScaledRun,
  type ScaledRunResult,
  type ScaledThresholdResult,
  Optimizer,
  conditionSettings,
  CONFIDENCE,
  createInlineExecutor,
  DEFAULT_MITIGATION_SEEDS,
  DEFAULT_SCALED_SEEDS,
  MAX_EXPERIMENT_RUNS,
  MitigationComparison,
  mitigationJobs,
  parseRange,
  planOptimization,
  planThreshold,
  provenanceOf,
  parseSearchCondition,
  parseValueList,
  readySweep,
  RESERVED_BY_CONDITION,
  runExperiment,
  RunWarnings,
  scenarioJobs,
  Study,
  studyJobs,
  DEFAULT_THRESHOLD_PRECISION,
  DEFAULT_THRESHOLD_RUNS,
  DEFAULT_THRESHOLD_PROBABILITY,
  type ThresholdResult as ThresholdSearchResult,
  type CellResult,
  type OptimizeResult as OptimizeSearchResult,
  type Experiment,
  type ExperimentProgress,
  type JobType,
  type MitigationRanking,
  type Provenance,
  type SweepRow,
  type SweepSet,
  type SweepSource,
  type EvaluatedSetting,
  type Variations,
} from "../experiments/index.ts";
import { findingsOf, summarizeStudy, type StudySummary } from "../reports/index.ts";
import { MAX_STUDY_SEEDS, withRegistry } from "../scenario/index.ts";
import { invalid, parseOptions, settingSchema, unwrap, type SettingValue } from "./options.ts";
import {
  checkSettings,
  scenarioShape,
  TIME_SLICE_MS,
  withScenario,
  type ScenarioInput,
  type ScenarioOptions,
  type Task,
} from "./scenario-input.ts";

/** Values by parameter name or path: a list, or a series such as `"linear(0..0.3, 7)"` or `"log(1ms..1s, 4)"`. */
export type VariedValues = Readonly<Record<string, readonly SettingValue[] | string>>;

/** An engine result in which `set`, a list of [name, value] pairs, is replaced by a `parameters` object. */
export type WithParameters<T> = Omit<T, "set"> & {
  /** The values of the varied parameters, as text. */
  readonly parameters: Readonly<Record<string, string>>;
};

/** Options of every function that runs a scenario many times. */
export interface BatchOptions extends ScenarioOptions {
  /** Called periodically with the number of finished runs and an estimate of the total. */
  readonly onProgress?: (progress: { readonly runs: number; readonly expected: number }) => void;
}

export interface ExperimentOptions extends BatchOptions {
  /** Confidence level of intervals. Default: 0.95. */
  readonly confidence?: number;
}

/** Identifies the engine version and the scenario that produced a result. */
export interface ExperimentResult extends Provenance {
  /** Problems that affected some of the runs, such as faults without effect. */
  readonly warnings: readonly string[];
}

export interface SweepOptions extends ExperimentOptions {
  /** Every combination of these values is run. Default: only the seed varies. */
  readonly vary?: VariedValues;
  /** Each combination is run with the seeds 1 to `seeds`. Default: 10. */
  readonly seeds?: number;
  /** Metrics to compute in addition to those of the scenario. */
  readonly metrics?: readonly string[];
}

export interface SweepResult extends ExperimentResult {
  /** One entry per run. Seeds vary fastest. */
  readonly runs: readonly WithParameters<SweepRow>[];
  /** One entry per combination, with means and confidence intervals. */
  readonly combinations: readonly WithParameters<CellResult>[];
}

export interface ThresholdOptions extends ExperimentOptions {
  /** One parameter and its range: `{ rate: "50/s..200/s" }`. */
  readonly vary: Readonly<Record<string, string>>;
  /** An expression such as `"metric(latency p99) < 50ms"`, or a boolean metric. */
  readonly condition: string;
  /**
   * The threshold is the value of the varied parameter at which `condition` holds in this fraction of the runs.
   * Default: 0.5.
   */
  readonly probability?: number;
  /**
   * The target half-width of the confidence interval for the threshold (the parameter value that is searched for), as a
   * fraction of that value. Default: 0.02.
   */
  readonly precision?: number;
  /** Default: 2,000. */
  readonly maxRuns?: number;
  /** Searches with scaled runs, as `--scale` does: `"auto"`, or a fraction such as `"1/100"`. Default: full size. */
  readonly scale?: string;
  /** With `scale`, whether to test the result at full size. Default: false. */
  readonly confirm?: boolean;
}

export interface ScaledRunOptions extends BatchOptions, Pick<ThresholdOptions, "confirm"> {
  /** `"auto"`, or a fraction such as `"1/100"`. Default: `"auto"`. */
  readonly scale?: string;
  /** The number of runs at each of the two scales, at least 2. Default: 5. */
  readonly seeds?: number;
}

export interface ScaledResult extends ExperimentResult, ScaledRunResult {}

/** The result of `findThreshold`. Parameter values are in the same unit as the range given in `vary`. */
export interface ThresholdResult
  extends ExperimentResult, ThresholdSearchResult, Partial<Pick<ScaledThresholdResult, "scaled">> {}

export interface OptimizeOptions extends ExperimentOptions {
  readonly vary: VariedValues;
  /** An expression such as `"metric(latency p99) < 50ms"`, or a boolean metric. */
  readonly constraint: string;
  /**
   * The quantity to minimize. It is either a metric or a formula of the varied parameters, such as
   * `"3*replicas + workers"`.
   */
  readonly minimize: string;
  /** Fraction of runs that must meet the constraint. Default: 0.95. */
  readonly probability?: number;
  /** Maximum number of runs per combination. Default: 1,000. */
  readonly maxRuns?: number;
}

export interface OptimizeResult extends ExperimentResult, Omit<OptimizeSearchResult, "best" | "tried"> {
  /**
   * The cheapest combination of parameter values that meets the constraint. Unless `kind` is `found`, it may be only a
   * candidate that met the constraint in some runs and needs more runs for a verdict.
   */
  readonly best?: WithParameters<EvaluatedSetting>;
  /** The combinations of parameter values that were run, cheapest first. */
  readonly tried: readonly WithParameters<EvaluatedSetting>[];
}

export interface MitigateOptions extends ExperimentOptions {
  /** Each variant is run with the seeds 1 to `seeds`. Default: 10. */
  readonly seeds?: number;
}

/** The result of `mitigate`. To apply a mitigation, pass `Object.fromEntries(mitigation.set)` as the option `set`. */
export interface MitigateResult extends Provenance, MitigationRanking {}

export interface StudyOptions extends ExperimentOptions {
  /** Each configuration is run with the seeds 1 to `seeds`. Default: the study's. */
  readonly seeds?: number;
  /** Runs only these candidates. The verdict is then `valid` only if all of them meet every requirement. */
  readonly candidates?: readonly string[];
}

export interface StudyResult extends Provenance, StudySummary {}

export const runCountSchema = z.int().min(1).max(MAX_EXPERIMENT_RUNS);
const probabilitySchema = z.number().min(0.01).max(0.99);
const varySchema = z.record(
  z.string(),
  z.union([z.array(settingSchema).min(1), z.string()], {
    error: 'expected a list of values, or a series such as "linear(1..9, 9)"',
  }),
);
export const batchShape = {
  ...scenarioShape,
  onProgress: z
    .custom<(progress: ExperimentProgress) => void>(
      (value) => typeof value === "function",
      "expected a function",
    )
    .optional(),
};
type ParsedBatchOptions = z.output<z.ZodObject<typeof batchShape>>;
const experimentShape = { ...batchShape, confidence: z.number().min(0.5).max(0.9999).default(CONFIDENCE) };

const RESERVED_SEED = { seed: "the experiment chooses the seed of each run" };

/** Runs a scenario for every combination of parameter values and seeds, like `lightcone sweep`. */
export async function sweep(scenario: ScenarioInput, options: SweepOptions = {}): Promise<SweepResult> {
  const parsed = parseOptions(
    {
      ...experimentShape,
      vary: varySchema.default({}),
      seeds: runCountSchema.default(10),
      metrics: z.array(z.string()).default([]),
    },
    options,
  );
  const { seeds, confidence, metrics } = parsed;
  const vary = toVariations(parsed.vary);
  return withScenario(scenario, parsed, function* (source) {
    checkSettings(source, { varied: Object.keys(parsed.vary), reserved: RESERVED_SEED });
    const plan = unwrap(
      readySweep(source, { vary, set: source.set, metric: metrics, seeds, maxRuns: seeds, confidence }),
    );
    const runs: WithParameters<SweepRow>[] = [];
    const warnings = yield* runScenarioJobs(plan.cells, plan.source, parsed, (row) =>
      runs.push(withParameters(row)),
    );
    return { ...provenanceOf(source), runs, combinations: plan.cells.result().map(withParameters), warnings };
  });
}

const scaleSchema = z
  .string()
  .refine(
    (text) => parseScale(text) !== undefined,
    `expected auto or a fraction between 0 and 1: ${SCALE_FORMS.join(", ")}`,
  );

/**
 * Estimates the metrics of a large fleet from scaled runs, like `lightcone run --scale`.
 *
 * @throws InvalidInputError naming each part of the scenario that does not scale.
 */
export async function runScaled(
  scenario: ScenarioInput,
  options: ScaledRunOptions = {},
): Promise<ScaledResult> {
  const parsed = parseOptions(
    {
      ...batchShape,
      scale: scaleSchema.default("auto"),
      seeds: runCountSchema.min(2).default(DEFAULT_SCALED_SEEDS),
      confirm: z.boolean().default(false),
    },
    options,
  );
  return withScenario(scenario, parsed, function* (source) {
    checkSettings(source, { reserved: RESERVED_SEED });
    const plan = unwrap(planScaledRun(source, parseScale(parsed.scale)!));
    const experiment = new ScaledRun(plan, { seeds: parsed.seeds, confirms: parsed.confirm });
    const warnings = yield* runScenarioJobs(experiment, plan.source, parsed);
    return { ...provenanceOf(source), ...experiment.result(), warnings };
  });
}

/** Finds the parameter value at which a condition stops holding, like `lightcone threshold`. */
export async function findThreshold(
  scenario: ScenarioInput,
  options: ThresholdOptions,
): Promise<ThresholdResult> {
  const parsed = parseOptions(
    {
      ...experimentShape,
      vary: z.record(z.string(), z.string()),
      condition: z.string(),
      probability: probabilitySchema.default(DEFAULT_THRESHOLD_PROBABILITY),
      precision: z.number().min(0.0001).max(0.5).default(DEFAULT_THRESHOLD_PRECISION),
      maxRuns: runCountSchema.default(DEFAULT_THRESHOLD_RUNS),
      scale: scaleSchema.optional(),
      confirm: z.boolean().default(false),
    },
    options,
  );
  if (parsed.confirm && parsed.scale === undefined)
    throw invalid("confirm", "only a scaled result is confirmed; set scale");
  const [varied, ...others] = Object.entries(parsed.vary);
  if (varied === undefined || others.length > 0)
    throw invalid("vary", 'expected one parameter and its range, such as { rate: "50/s..200/s" }');
  const [parameter, rangeText] = varied;
  const range = parseRange(rangeText);
  if (!range.ok) throw invalid(`vary.${parameter}`, range.error);
  const condition = parseSearchCondition(parsed.condition);
  return withScenario(scenario, parsed, function* (source) {
    checkSettings(source, { varied: [parameter], reserved: { ...RESERVED_SEED, ...RESERVED_BY_CONDITION } });
    const searchOptions = { ...parsed, vary: [parameter, range.value] as const, set: source.set };
    const measured = { ...source, set: [...source.set, ...conditionSettings(condition)] };
    const planned = planThreshold(measured, condition, searchOptions);
    const { plan } = unwrap(
      planned.ok ? planned : err(asThresholdErrors(planned.error, searchOptions, condition)),
    );
    const search = unwrap(createThresholdSearch(measured, plan, parsed));
    const warnings = yield* runScenarioJobs(search, measured, parsed);
    return { ...provenanceOf(source), ...search.result(), warnings };
  });
}

/** Finds the lowest-cost combination of parameter values that meets a constraint, like `lightcone optimize`. */
export async function optimize(scenario: ScenarioInput, options: OptimizeOptions): Promise<OptimizeResult> {
  const parsed = parseOptions(
    {
      ...experimentShape,
      vary: varySchema.refine((vary) => Object.keys(vary).length > 0, "expected at least one parameter"),
      constraint: z.string(),
      minimize: z.string(),
      probability: probabilitySchema.default(0.95),
      maxRuns: runCountSchema.default(1_000),
    },
    options,
  );
  const vary = toVariations(parsed.vary);
  return withScenario(scenario, parsed, function* (source) {
    checkSettings(source, {
      varied: Object.keys(parsed.vary),
      reserved: { ...RESERVED_SEED, ...RESERVED_BY_CONDITION },
    });
    const planned = unwrap(planOptimization(source, { ...parsed, vary, set: source.set }));
    const search = new Optimizer(planned.plan);
    const warnings = yield* runScenarioJobs(search, planned.source, parsed);
    const { best, tried, ...result } = search.result();
    return {
      ...provenanceOf(source),
      ...result,
      ...(best === undefined ? {} : { best: withParameters(best) }),
      tried: tried.filter(({ runs }) => runs > 0).map(withParameters),
      warnings,
    };
  });
}

/** Diagnoses a scenario and ranks the standard mitigations and those in its claims, like `lightcone mitigate`. */
export async function mitigate(
  scenario: ScenarioInput,
  options: MitigateOptions = {},
): Promise<MitigateResult> {
  const parsed = parseOptions(
    { ...experimentShape, seeds: runCountSchema.default(DEFAULT_MITIGATION_SEEDS) },
    options,
  );
  return withScenario(scenario, parsed, function* (source) {
    checkSettings(source, { reserved: RESERVED_SEED });
    const comparison = new MitigationComparison(parsed);
    yield runInline(comparison, mitigationJobs(source), parsed);
    return { ...provenanceOf(source), ...comparison.result() };
  });
}

/**
 * Runs the scenario's `study`, like `lightcone study`: every candidate design in every quality scenario.
 *
 * @throws InvalidInputError if the scenario has no study, or if a candidate is invalid in some quality scenario.
 */
export async function study(scenario: ScenarioInput, options: StudyOptions = {}): Promise<StudyResult> {
  const seeds = z.int().min(1).max(MAX_STUDY_SEEDS).optional();
  const parsed = parseOptions(
    { ...experimentShape, seeds, candidates: z.array(z.string()).min(1).optional() },
    options,
  );
  return withScenario(scenario, parsed, function* (source) {
    const experiment = new Study(parsed);
    yield runInline(experiment, studyJobs(source), parsed);
    const result = experiment.result()!;
    return { ...provenanceOf(source), ...summarizeStudy(result, findingsOf(result, parsed.candidates)) };
  });
}

/**
 * Runs an experiment on the calling thread. If an abort signal is given, yields to the event loop between batches so
 * that the signal can fire.
 */
export function runInline<Job, Output>(
  experiment: Experiment<Job, Output>,
  type: JobType<Job, Output>,
  { programs, signal, onProgress }: ParsedBatchOptions,
  onResults?: (results: readonly Output[]) => void,
): Promise<void> {
  let pauseAtMs = performance.now() + TIME_SLICE_MS;
  const shouldYield = (): boolean => performance.now() >= pauseAtMs;
  const executor = createInlineExecutor(
    type,
    () => performance.now(),
    async (runBatch) => {
      if (shouldYield()) {
        if (signal !== undefined) await new Promise((resolve) => setTimeout(resolve));
        pauseAtMs = performance.now() + TIME_SLICE_MS;
      }
      signal?.throwIfAborted();
      return withRegistry(programs, () => runBatch({ shouldYield }));
    },
  );
  return runExperiment(experiment, executor, {
    signal,
    onResults,
    onProgress: (progress) => onProgress?.(progress),
  });
}

/**
 * Runs an experiment, such as a sweep, on the calling thread by simulating each scenario run that it requests. Returns
 * the warnings from those runs.
 */
function* runScenarioJobs(
  experiment: Experiment,
  source: SweepSource,
  options: ParsedBatchOptions,
  onRow?: (row: SweepRow) => void,
): Task<readonly string[]> {
  const warnings = new RunWarnings();
  yield runInline(experiment, scenarioJobs(source), options, (rows) => {
    warnings.take(rows);
    for (const row of rows) onRow?.(row);
  });
  return warnings.warnings();
}

function toVariations(vary: Readonly<Record<string, readonly string[] | string>>): Variations {
  return Object.entries(vary).map(([path, values]) => {
    if (typeof values !== "string") return [path, values];
    const series = parseValueList(values);
    if (!series.ok) throw invalid(`vary.${path}`, series.error);
    return [path, series.value];
  });
}

function withParameters<T extends { readonly set: SweepSet }>({ set, ...rest }: T): WithParameters<T> {
  return { parameters: Object.fromEntries(set), ...rest };
}
