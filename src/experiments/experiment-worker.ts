import { assert, formatInputError, ok, type InputError, type Result } from "../base/index.ts";
import { ENGINE, interestingMoment, type RunMoment } from "../scenario/index.ts";
import type { Factor } from "./sampling/factor.ts";
import { settleFactors } from "./sampling/settle-factors.ts";
import { runFuzzJob, type FuzzAnswer, type FuzzJob } from "./fuzz/fuzz.ts";
import { TrialRunner } from "./fuzz/run-trial.ts";
import { subjectOf, type Subject } from "./fuzz/subject.ts";
import { findHistory, type Found, type SearchProgress, type Wanted } from "./find-history/find-history.ts";
import { readLoadQuestion, type LoadQuestion } from "./load-question.ts";
import { MATRIX_FAULTS, MATRIX_STORES } from "./matrix-plan.ts";
import { runCell, type MatrixCell } from "./matrix.ts";
import { readRemedies, runRemedy, type Remedies, type Remedy, type RemedyRun } from "./mitigations.ts";
import {
  prepareSweep,
  readSweepable,
  type PreparedSweep,
  type RefusedSweep,
  type Sweepable,
} from "./sweep/sweep-question.ts";
import {
  JobRunner,
  readCombination,
  type SweepJob,
  type SweepRow,
  type SweepSource,
  type Variations,
} from "./sweep/sweep.ts";
import { withMetrics } from "./sweep/with-metrics.ts";

/**
 * The experiments that the web app runs in a dedicated worker. All results are plain data.
 *
 *   UI ──▶ comlink ── postMessage ──▶ Web Worker ──▶ `createLaboratory`
 */
export interface Laboratory {
  /** Runs the matrix cell with the given row and column IDs. */
  cell(store: string, fault: string, seed: string): MatrixCell;
  /** Searches for a distinguishing history for at most `budgetMs` of wall-clock time. */
  find(wanted: Wanted, budgetMs: number, onProgress: (progress: SearchProgress) => void): Found;
  /** Prepares a search for the recovery threshold. See `readLoadQuestion`. */
  loadQuestion(source: SweepSource, range?: string): Result<LoadQuestion, string>;
  sweepable(source: SweepSource): Result<Sweepable, readonly InputError[]>;
  /** Prepares a sweep that measures `metrics` in addition to the scenario's own. */
  prepareSweep(
    source: SweepSource,
    vary: Variations,
    metrics: readonly string[],
  ): Result<PreparedSweep, RefusedSweep>;
  /** Validates the factors of a sensitivity analysis and adapts them to the values that the scenario accepts. */
  settleFactors(
    source: SweepSource,
    factors: readonly Factor[],
  ): Result<readonly Factor[], readonly InputError[]>;
  /** Runs as many leading jobs as fit in `budgetMs`, and at least one. Throws like `row`. */
  rows(source: SweepSource, jobs: readonly SweepJob[], budgetMs: number): SweepRow[];
  /** Returns the time at which to open a run that was selected for one of its metrics, checks or claims. */
  moment(source: SweepSource, job: SweepJob, about: string): RunMoment;
  /** Returns the fuzz target of a scenario, with its title and the engine version. */
  subject(source: SweepSource): Result<SearchedDocument, readonly InputError[]>;
  fuzz(job: FuzzJob): FuzzAnswer;
  /**
   * Executes one run of an experiment. Throws if its settings are invalid, because the planner must validate them
   * first.
   */
  row(source: SweepSource, job: SweepJob): SweepRow;
  /** Returns the mitigations that a lesson, or the next one, applies to a run that does not recover. */
  remedies(source: SweepSource, next: SweepSource | undefined): Remedies | undefined;
  remedyRun(source: SweepSource, remedy: Remedy, seed: string): RemedyRun;
}

export interface SearchedDocument {
  readonly title: string;
  readonly engine: string;
  readonly subject: Subject;
}

/** Creates the worker API. `now` returns wall-clock time in milliseconds. */
export function createLaboratory(now: () => number): Laboratory {
  const runner = new JobRunner();
  const trials = new TrialRunner();
  const run = (source: SweepSource, jobs: readonly SweepJob[], shouldStop?: () => boolean): SweepRow[] =>
    valueOf(runner.run(source, jobs, shouldStop));
  return {
    loadQuestion: readLoadQuestion,
    remedies: readRemedies,
    remedyRun: runRemedy,
    sweepable: readSweepable,
    settleFactors,
    prepareSweep(source, vary, metrics) {
      const asked = withMetrics(ok(source), metrics, vary);
      return prepareSweep(asked.ok ? asked.value : source, vary);
    },
    rows(source, jobs, budgetMs) {
      const endMs = now() + budgetMs;
      return run(source, jobs, () => now() > endMs);
    },
    moment: (source, { set, seed }, about) =>
      interestingMoment(valueOf(readCombination(source, set)), seed, about),
    subject(source) {
      const read = readCombination(source, []);
      return read.ok ? ok({ title: read.value.title, engine: ENGINE, subject: subjectOf(read.value) }) : read;
    },
    fuzz: (job) => runFuzzJob(job, trials),
    row: (source, job) => run(source, [job])[0]!,
    cell: (store, fault, seed) => runCell(byId(MATRIX_STORES, store), byId(MATRIX_FAULTS, fault), seed),
    find(wanted, budgetMs, onProgress) {
      const endMs = now() + budgetMs;
      let reportedMs = 0;
      return findHistory(wanted, {
        shouldStop: () => now() > endMs,
        onProgress(progress) {
          if (now() - reportedMs < PROGRESS_MS) return;
          reportedMs = now();
          onProgress(progress);
        },
      });
    },
  };
}

/** Minimum interval between progress reports. */
const PROGRESS_MS = 100;

function byId<T extends { readonly id: string }>(list: readonly T[], id: string): T {
  const found = list.find((one) => one.id === id);
  assert(found !== undefined, `the matrix has no ${id}`);
  return found;
}

function valueOf<T>(result: Result<T, readonly InputError[]>): T {
  assert(result.ok, result.ok ? "" : result.error.map(formatInputError).join("\n"));
  return result.value;
}
