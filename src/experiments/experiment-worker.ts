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
 * Experiments that a page runs in a worker of their own. Every answer is plain data.
 *
 *   page ──▶ comlink ── postMessage ──▶ workers/laboratory.worker.ts ──▶ createLaboratory
 */
export interface Laboratory {
  /** A cell of the matrix, by the ids of its row and column. */
  cell(store: string, fault: string, seed: string): MatrixCell;
  /** Searches for at most `budgetMs` of wall time. */
  find(wanted: Wanted, budgetMs: number, onProgress: (progress: SearchProgress) => void): Found;
  /** What to ask of a document whose load is to be varied; see `readLoadQuestion`. */
  loadQuestion(source: SweepSource, range?: string): Result<LoadQuestion, string>;
  sweepable(source: SweepSource): Result<Sweepable, readonly InputError[]>;
  /** `metrics`: to be measured beside those that the document names. */
  prepareSweep(
    source: SweepSource,
    vary: Variations,
    metrics: readonly string[],
  ): Result<PreparedSweep, RefusedSweep>;
  /** Settings whose effects are to be compared, as the document takes them. */
  settleFactors(
    source: SweepSource,
    factors: readonly Factor[],
  ): Result<readonly Factor[], readonly InputError[]>;
  /** The first jobs, at least one, that are done within `budgetMs`. Throws as `row` does. */
  rows(source: SweepSource, jobs: readonly SweepJob[], budgetMs: number): SweepRow[];
  /** Where to open a run that was looked at for one of its metrics, check or claims. */
  moment(source: SweepSource, job: SweepJob, about: string): RunMoment;
  /** What a search for failures knows of a document, with its title and the engine that makes its runs. */
  subject(source: SweepSource): Result<SearchedDocument, readonly InputError[]>;
  fuzz(job: FuzzJob): FuzzAnswer;
  /** One run of an experiment. Throws where its settings cannot be read: whoever plans runs has tried them. */
  row(source: SweepSource, job: SweepJob): SweepRow;
  /** What a lesson, or the one after it, tries on a run that does not come back. */
  remedies(source: SweepSource, next: SweepSource | undefined): Remedies | undefined;
  remedyRun(source: SweepSource, remedy: Remedy, seed: string): RemedyRun;
}

export interface SearchedDocument {
  readonly title: string;
  readonly engine: string;
  readonly subject: Subject;
}

/** `now` is a clock of wall time, ms. */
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

/** Between two reports of progress. */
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
