import { assert, formatInputError, ok, type InputError, type Result } from "../base/index.ts";
import { ENGINE, findKeyEvent, type RunPosition } from "../scenario/index.ts";
import { resolveFactors, type Factor } from "./sampling/factor.ts";
import { fuzzTargetOf, type FuzzTarget } from "./fuzz/fuzz-target.ts";
import {
  findHistory,
  type HistorySearchResult,
  type SearchProgress,
  type HistoryQuery,
} from "./find-history/find-history.ts";
import { planLoadSearch, type LoadSearchPlan } from "./load-search.ts";
import { BatchRunner, type JobBatch } from "./runner/jobs.ts";
import type { BatchResult } from "./runner/run-experiment.ts";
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
  /** Returns the fuzz target of a scenario, with its title and the engine version. */
  readFuzzTarget(source: SweepSource): Result<FuzzedScenario, readonly InputError[]>;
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
    readFuzzTarget(source) {
      const read = parseCombination(source, []);
      return read.ok
        ? ok({ title: read.value.title, engine: ENGINE, target: fuzzTargetOf(read.value) })
        : read;
    },
    findHistory(query, budgetMs, onProgress) {
      const endMs = now() + budgetMs;
      let reportedMs = 0;
      return findHistory(query, {
        shouldStop: () => now() > endMs,
        onProgress(progress) {
          if (now() - reportedMs < PROGRESS_INTERVAL_MS) return;
          reportedMs = now();
          onProgress(progress);
        },
      });
    },
  };
}

/** Minimum interval between progress reports. */
const PROGRESS_INTERVAL_MS = 100;

function unwrap<T>(result: Result<T, readonly InputError[]>): T {
  assert(result.ok, result.ok ? "" : result.error.map(formatInputError).join("\n"));
  return result.value;
}
