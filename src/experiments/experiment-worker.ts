import { assert, formatInputError, ok, type InputError, type Result } from "../base/index.ts";
import { ENGINE, findKeyEvent, type RunPosition } from "../scenario/index.ts";
import type { Factor } from "./sampling/factor.ts";
import { resolveFactors } from "./sampling/resolve-factors.ts";
import { runFuzzJob, type FuzzJobResult, type FuzzJob } from "./fuzz/fuzz.ts";
import { TrialRunner } from "./fuzz/run-trial.ts";
import { fuzzTargetOf, type FuzzTarget } from "./fuzz/fuzz-target.ts";
import {
  findHistory,
  type HistorySearchResult,
  type SearchProgress,
  type HistoryQuery,
} from "./find-history/find-history.ts";
import { planLoadSearch, type LoadSearchPlan } from "./load-search.ts";
import { MATRIX_FAULTS, MATRIX_STORES } from "./matrix-plan.ts";
import { runCell, type MatrixCell } from "./matrix.ts";
import {
  findMitigations,
  runMitigation,
  type MitigationSet,
  type Mitigation,
  type MitigationRun,
} from "./mitigations.ts";
import {
  prepareSweep,
  readSweepFormInfo,
  type PreparedSweep,
  type InvalidSweep,
  type SweepFormInfo,
} from "./sweep/prepare-sweep.ts";
import {
  JobRunner,
  parseCombination,
  type SweepJob,
  type SweepRow,
  type SweepSource,
  type Variations,
} from "./sweep/sweep.ts";
import { withMetrics } from "./sweep/with-metrics.ts";

/**
 * The experiments that the web app runs in a dedicated worker. All results are plain data.
 *
 *   UI ──▶ comlink ── postMessage ──▶ Web Worker ──▶ `createExperimentWorker`
 */
export interface ExperimentWorker {
  /** Runs one cell of the store-by-fault matrix. `store` and `fault` are the IDs of its row and column. */
  cell(store: string, fault: string, seed: string): MatrixCell;
  /**
   * Searches for a history that satisfies one consistency model and violates another, for at most `budgetMs` of
   * wall-clock time.
   */
  find(
    wanted: HistoryQuery,
    budgetMs: number,
    onProgress: (progress: SearchProgress) => void,
  ): HistorySearchResult;
  /** Prepares a search for the recovery threshold. See `planLoadSearch`. */
  loadQuestion(source: SweepSource, range?: string): Result<LoadSearchPlan, string>;
  sweepable(source: SweepSource): Result<SweepFormInfo, readonly InputError[]>;
  /** Prepares a sweep that measures `metrics` in addition to the scenario's own. */
  prepareSweep(
    source: SweepSource,
    vary: Variations,
    metrics: readonly string[],
  ): Result<PreparedSweep, InvalidSweep>;
  /** Validates the factors of a sensitivity analysis and adapts them to the values that the scenario accepts. */
  settleFactors(
    source: SweepSource,
    factors: readonly Factor[],
  ): Result<readonly Factor[], readonly InputError[]>;
  /**
   * Runs the jobs in order until `budgetMs` has elapsed, and returns the rows of those that ran (at least one). Throws
   * if a job's settings are invalid.
   */
  rows(source: SweepSource, jobs: readonly SweepJob[], budgetMs: number): SweepRow[];
  /**
   * Returns the position at which the UI should open a run: the key event for the metric, check or claim named by
   * `about`.
   */
  moment(source: SweepSource, job: SweepJob, about: string): RunPosition;
  /** Returns the fuzz target of a scenario, with its title and the engine version. */
  subject(source: SweepSource): Result<FuzzedScenario, readonly InputError[]>;
  fuzz(job: FuzzJob): FuzzJobResult;
  /**
   * Executes one run of an experiment. Throws if its settings are invalid, because the planner must validate them
   * first.
   */
  row(source: SweepSource, job: SweepJob): SweepRow;
  /**
   * Returns the mitigations to try on a run that does not recover. They come from the scenario's lesson or from the
   * next lesson.
   */
  mitigations(source: SweepSource, next: SweepSource | undefined): MitigationSet | undefined;
  mitigationRun(source: SweepSource, mitigation: Mitigation, seed: string): MitigationRun;
}

export interface FuzzedScenario {
  readonly title: string;
  readonly engine: string;
  readonly subject: FuzzTarget;
}

/** Creates the worker API. `now` returns wall-clock time in milliseconds. */
export function createExperimentWorker(now: () => number): ExperimentWorker {
  const runner = new JobRunner();
  const trials = new TrialRunner();
  const run = (source: SweepSource, jobs: readonly SweepJob[], shouldStop?: () => boolean): SweepRow[] =>
    unwrap(runner.run(source, jobs, shouldStop));
  return {
    loadQuestion: planLoadSearch,
    mitigations: findMitigations,
    mitigationRun: runMitigation,
    sweepable: readSweepFormInfo,
    settleFactors: resolveFactors,
    prepareSweep(source, vary, metrics) {
      const extended = withMetrics(ok(source), metrics, vary);
      return prepareSweep(extended.ok ? extended.value : source, vary);
    },
    rows(source, jobs, budgetMs) {
      const endMs = now() + budgetMs;
      return run(source, jobs, () => now() > endMs);
    },
    moment: (source, { set, seed }, about) =>
      findKeyEvent(unwrap(parseCombination(source, set)), seed, about),
    subject(source) {
      const read = parseCombination(source, []);
      return read.ok
        ? ok({ title: read.value.title, engine: ENGINE, subject: fuzzTargetOf(read.value) })
        : read;
    },
    fuzz: (job) => runFuzzJob(job, trials),
    row: (source, job) => run(source, [job])[0]!,
    cell: (store, fault, seed) => runCell(byId(MATRIX_STORES, store), byId(MATRIX_FAULTS, fault), seed),
    find(query, budgetMs, onProgress) {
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

function byId<T extends { readonly id: string }>(list: readonly T[], id: string): T {
  const found = list.find((one) => one.id === id);
  assert(found !== undefined, `the matrix has no ${id}`);
  return found;
}

function unwrap<T>(result: Result<T, readonly InputError[]>): T {
  assert(result.ok, result.ok ? "" : result.error.map(formatInputError).join("\n"));
  return result.value;
}
