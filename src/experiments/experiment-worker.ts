import { assert, formatInputError, ok, type InputError, type Result } from "../base/index.ts";
import { createRun, ENGINE, findKeyEvent, type RunPosition, type Summary } from "../scenario/index.ts";
import { resolveFactors, type Factor } from "./sampling/factor.ts";
import { fuzzTargetOf, type FuzzTarget } from "./fuzz/fuzz-target.ts";
import {
  findHistory,
  type HistorySearchResult,
  type SearchProgress,
  type HistoryQuery,
} from "./find-history/find-history.ts";
import { planLoadSearch, type LoadSearchPlan } from "./load-search.ts";
import {
  checkModel,
  countAllInterleavings,
  readModelBounds,
  type InterleavingCount,
  type ModelBounds,
  type ModelCheckReport,
} from "./model-check/check-model.ts";
import type { RarePath } from "./rare-event/flux.ts";
import {
  findRareGauges,
  prepareRare,
  rareScenarioText,
  type RareEventQuery,
  type RareSetup,
} from "./rare-event/rare-job.ts";
import { BatchRunner, type JobBatch } from "./runner/jobs.ts";
import type { BatchResult } from "./runner/run-experiment.ts";
import { planScaledRun } from "./scale/scaled-run.ts";
import { planThresholdScales } from "./scale/scaled-threshold.ts";
import {
  prepareSweep,
  readSweepFormInfo,
  withMetrics,
  type InvalidSweep,
  type PreparedSweep,
  type SweepFormInfo,
} from "./sweep/prepare-sweep.ts";
import { parseCombination, type SweepJob, type SweepSource, type Variations } from "./sweep/sweep.ts";

/**
 * The experiments that the web app runs in a dedicated worker. All results are plain data.
 *
 *   UI ──▶ comlink ── postMessage ──▶ Web Worker ──▶ `createExperimentWorker`
 */
export interface ExperimentWorker {
  /**
   * Searches for a history that satisfies one consistency model and violates another, for at most `budgetMs` of
   * wall-clock time.
   */
  findHistory(
    query: HistoryQuery,
    budgetMs: number,
    onProgress: (progress: SearchProgress) => void,
  ): HistorySearchResult;
  /** Prepares a search for the recovery threshold. See `planLoadSearch`. */
  planLoadSearch(source: SweepSource, range?: string): Result<LoadSearchPlan, string>;
  /** Chooses the scales of a threshold search, or says what does not scale. */
  readonly planThresholdScales: typeof planThresholdScales;
  /** Plans a scaled run, or says what does not scale. */
  readonly planScaledRun: typeof planScaledRun;
  readSweepFormInfo(source: SweepSource): Result<SweepFormInfo, readonly InputError[]>;
  /** Prepares a sweep that measures `metrics` in addition to the scenario's own. */
  prepareSweep(
    source: SweepSource,
    vary: Variations,
    metrics: readonly string[],
  ): Result<PreparedSweep, InvalidSweep>;
  /** Validates the factors of a sensitivity analysis and adapts them to the values that the scenario accepts. */
  resolveFactors(
    source: SweepSource,
    factors: readonly Factor[],
  ): Result<readonly Factor[], readonly InputError[]>;
  /** Runs the jobs in order until `budgetMs` has elapsed, and returns the results of those that ran (at least one). */
  runBatch(batch: JobBatch, budgetMs: number): BatchResult<unknown>;
  /**
   * Returns the position at which the UI should open a run. This is the first violation, if there is one. Otherwise it
   * depends on the metric, check or claim that `resultName` names. For a latency metric, for example, it is the completion
   * of the slowest operation.
   */
  findKeyEvent(source: SweepSource, job: SweepJob, resultName: string): RunPosition;
  /** Runs a valid scenario once and returns its main result. Default seed: the scenario's. */
  summarize(source: SweepSource, seed?: string): Summary;
  /** Returns the fuzz target of a scenario, with its title and the engine version. */
  readFuzzTarget(source: SweepSource): Result<FuzzedScenario, readonly InputError[]>;
  /** Returns the gauges that a rare-event search can watch in a valid scenario, or why the search does not apply. */
  findRareGauges(source: SweepSource): Result<readonly string[], string>;
  prepareRare(source: SweepSource, query: RareEventQuery): Result<RareSetup, readonly InputError[]>;
  /** Returns the text of a scenario that reproduces a rare event. */
  rareScenarioText(setup: RareSetup, path: RarePath): string;
  /** Returns the model checking bounds of a valid scenario, or why it cannot be model checked. */
  readModelBounds(source: SweepSource): Result<ModelBounds, string>;
  /** Model checks a scenario. `onProgress` receives the number of states found so far. */
  checkModel(
    source: SweepSource,
    maxStates: number,
    onProgress: (states: number) => void,
  ): Result<ModelCheckReport, readonly InputError[]>;
  countInterleavings(source: SweepSource): Result<InterleavingCount, readonly InputError[]>;
}

export interface FuzzedScenario {
  readonly title: string;
  readonly engine: string;
  readonly target: FuzzTarget;
}

/** Creates the worker API. `now` returns wall-clock time in milliseconds. */
export function createExperimentWorker(now: () => number): ExperimentWorker {
  const runner = new BatchRunner(now);
  return {
    planLoadSearch,
    planThresholdScales,
    planScaledRun,
    readSweepFormInfo,
    resolveFactors,
    prepareSweep(source, vary, metrics) {
      const extended = withMetrics(ok(source), metrics, vary);
      return prepareSweep(extended.ok ? extended.value : source, vary);
    },
    runBatch(batch, budgetMs) {
      const endMs = now() + budgetMs;
      return runner.run(batch, { shouldYield: () => now() > endMs });
    },
    findKeyEvent: (source, { set, seed }, resultName) =>
      findKeyEvent(unwrap(parseCombination(source, set)), seed, resultName),
    summarize(source, seed) {
      const scenario = unwrap(parseCombination(source, []));
      const run = createRun(scenario, { seed: seed ?? scenario.seed, trace: "off" });
      run.advance();
      return run.result().summary;
    },
    readFuzzTarget(source) {
      const read = parseCombination(source, []);
      return read.ok
        ? ok({ title: read.value.title, engine: ENGINE, target: fuzzTargetOf(read.value) })
        : read;
    },
    findRareGauges: (source) => findRareGauges(unwrap(parseCombination(source, []))),
    prepareRare(source, query) {
      const prepared = prepareRare(source, query);
      if (!prepared.ok) return prepared;
      const { seed, nonstationaryReason, heavyTail, timeUntilMetric } = prepared.value;
      return ok({ source, query, seed, nonstationaryReason, heavyTail, timeUntilMetric });
    },
    rareScenarioText: ({ source, query }, path) => rareScenarioText(unwrap(prepareRare(source, query)), path),
    readModelBounds: (source) => readModelBounds(unwrap(parseCombination(source, []))),
    checkModel(source, maxStates, onProgress) {
      const read = parseCombination(source, []);
      return read.ok ? ok(checkModel(read.value, maxStates, throttle(onProgress, now))) : read;
    },
    countInterleavings(source) {
      const read = parseCombination(source, []);
      return read.ok ? ok(countAllInterleavings(read.value)) : read;
    },
    findHistory(query, budgetMs, onProgress) {
      const endMs = now() + budgetMs;
      return findHistory(query, { shouldStop: () => now() > endMs, onProgress: throttle(onProgress, now) });
    },
  };
}

/** Minimum interval between progress reports. */
const PROGRESS_INTERVAL_MS = 100;

function throttle<T>(onProgress: (progress: T) => void, now: () => number): (progress: T) => void {
  let reportedMs = 0;
  return (progress) => {
    if (now() - reportedMs < PROGRESS_INTERVAL_MS) return;
    reportedMs = now();
    onProgress(progress);
  };
}

function unwrap<T>(result: Result<T, readonly InputError[]>): T {
  assert(result.ok, result.ok ? "" : result.error.map(formatInputError).join("\n"));
  return result.value;
}
