/** The types of jobs that experiments consist of, and the code that runs them in every executor's workers. */
import { hashValue, ok, type InputError, type Result } from "../../base/index.ts";
import { ENGINE, type RunResult } from "../../scenario/index.ts";
import { runAssumptionJob, type AssumptionJob, type AssumptionOutput } from "../assumptions/predict.ts";
import {
  runCounterfactualJob,
  type CounterfactualJob,
  type CounterfactualOutput,
} from "../counterfactuals/jobs.ts";
import { runFuzzJob, type FuzzJob, type FuzzJobResult } from "../fuzz/fuzz.ts";
import { TrialRunner } from "../fuzz/run-trial.ts";
import { runStudyJob, type StudyJob, type StudyOutput } from "../study/jobs.ts";
import { runMitigationJob, type MitigationJob, type MitigationOutput } from "../mitigations/jobs.ts";
import { runGrowthJob, type GrowthJob, type GrowthOutput } from "../operations/growth.ts";
import { runRunbookJob, type RunbookJob, type RunbookOutput } from "../operations/runbook.ts";
import { runSloJob, type SloJob, type SloRun } from "../operations/slo.ts";
import { RareRunner, type RareJob, type RareJobResult } from "../rare-event/rare-job.ts";
import { JobRunner, type SweepJob, type SweepRow, type SweepSource } from "../sweep/sweep.ts";
import { runVariant, type VariantJob } from "../variants.ts";
import type { BatchResult, Executor } from "./run-experiment.ts";

/** Tells a worker how to run the jobs of an experiment. It is plain data, so it can be sent to other machines. */
export type JobType<Job = never, Output = unknown> = (
  | { readonly kind: "run"; readonly source: SweepSource }
  | { readonly kind: "variant"; readonly source: SweepSource }
  | { readonly kind: "mitigation"; readonly source: SweepSource }
  | { readonly kind: "counterfactual"; readonly source: SweepSource }
  | { readonly kind: "assumption"; readonly source: SweepSource }
  | { readonly kind: "growth" | "slo" | "runbook"; readonly source: SweepSource }
  | { readonly kind: "study"; readonly source: SweepSource }
  | { readonly kind: "fuzz" }
  | { readonly kind: "rare-event" }
) & {
  /** A phantom field that is never set. It only carries the types of the jobs and of their results. */
  readonly signature?: (job: Job) => Output;
};

/** A batch of jobs, as sent to a worker. */
export interface JobBatch<Output = unknown> {
  readonly type: JobType<never, Output>;
  readonly jobs: readonly unknown[];
}

/** Each job runs the scenario with one seed and one combination of settings. */
export function scenarioJobs(source: SweepSource): JobType<SweepJob, SweepRow> {
  return { kind: "run", source };
}

/** Like `scenarioJobs`, but each job returns the complete result of its run. */
export function variantJobs(source: SweepSource): JobType<VariantJob, RunResult> {
  return { kind: "variant", source };
}

/** The jobs of a `MitigationComparison`. */
export function mitigationJobs(source: SweepSource): JobType<MitigationJob, MitigationOutput> {
  return { kind: "mitigation", source };
}

/** The jobs of a `CounterfactualAnalysis`. */
export function counterfactualJobs(source: SweepSource): JobType<CounterfactualJob, CounterfactualOutput> {
  return { kind: "counterfactual", source };
}

/** The jobs of an `AssumptionRanking`. */
export function assumptionJobs(source: SweepSource): JobType<AssumptionJob, AssumptionOutput> {
  return { kind: "assumption", source };
}

/** Jobs that find the loads at which a scenario saturates and misses its SLO. */
export function growthJobs(source: SweepSource): JobType<GrowthJob, GrowthOutput> {
  return { kind: "growth", source };
}

/** Each job measures the SLOs and alerts of one run. */
export function sloJobs(source: SweepSource): JobType<SloJob, SloRun> {
  return { kind: "slo", source };
}

/** Jobs that isolate the failures of a scenario, and find their symptoms and possible mitigations. */
export function runbookJobs(source: SweepSource): JobType<RunbookJob, RunbookOutput> {
  return { kind: "runbook", source };
}

/** The jobs of a `Study`. */
export function studyJobs(source: SweepSource): JobType<StudyJob, StudyOutput> {
  return { kind: "study", source };
}

export const FUZZ_JOBS: JobType<FuzzJob, FuzzJobResult> = { kind: "fuzz" };

export const RARE_EVENT_JOBS: JobType<RareJob, RareJobResult> = { kind: "rare-event" };

/** Identifies a result by the engine version and by `inputs`, which must be all the plain data that determines it. */
export function resultKey(inputs: unknown): string {
  return hashValue(ENGINE + JSON.stringify(inputs));
}

export interface BatchLimits {
  /** Polled between jobs. Once it returns true, the batch ends with the results so far. */
  readonly shouldYield?: () => boolean;
  /** Polled during jobs that can return a partial result. */
  readonly isCanceled?: () => boolean;
}

/** Runs batches sequentially. A worker keeps one instance, which caches parsed scenarios and reuses their memory. */
export class BatchRunner {
  readonly #runs = new JobRunner();
  readonly #trials = new TrialRunner();
  readonly #rareEvents = new RareRunner();
  readonly #now: () => number;

  /** @param now - Returns wall-clock time in milliseconds, for jobs that have a time limit. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /**
   * Runs the jobs in order, and returns the results of those that ran. The batch ends early in two cases:
   *
   * - `shouldYield` returns true. It is checked after each job, so at least one job runs.
   * - A job has an invalid scenario. Its errors are returned only if it is the first job of the batch.
   */
  run<Output>(
    { type, jobs }: JobBatch<Output>,
    { shouldYield, isCanceled }: BatchLimits = {},
  ): BatchResult<Output> {
    const results: Output[] = [];
    for (const job of jobs) {
      const result = this.#runJob(type, job, isCanceled);
      if (!result.ok) return results.length === 0 ? result : ok(results);
      results.push(result.value as Output);
      if (shouldYield?.() === true) break;
    }
    return ok(results);
  }

  #runJob(type: JobType, job: unknown, isCanceled?: () => boolean): Result<unknown, readonly InputError[]> {
    switch (type.kind) {
      case "run":
        return this.#runs.run(type.source, job as SweepJob);
      case "variant":
        return runVariant(type.source, job as VariantJob, this.#now);
      case "mitigation":
        return runMitigationJob(type.source, job as MitigationJob);
      case "counterfactual":
        return runCounterfactualJob(type.source, job as CounterfactualJob);
      case "assumption":
        return runAssumptionJob(type.source, job as AssumptionJob);
      case "growth":
        return runGrowthJob(type.source, job as GrowthJob);
      case "slo":
        return runSloJob(type.source, job as SloJob);
      case "runbook":
        return runRunbookJob(type.source, job as RunbookJob);
      case "study":
        return runStudyJob(type.source, job as StudyJob);
      case "fuzz":
        return ok(runFuzzJob(job as FuzzJob, this.#trials));
      case "rare-event":
        return ok(this.#rareEvents.run(job as RareJob, isCanceled));
    }
  }
}

/**
 * Returns an executor that runs jobs on the calling thread.
 *
 * @param now - Returns wall-clock time in milliseconds.
 * @param schedule - Decides when and how each batch runs. It can first yield to the event loop, and can pass
 *   `BatchLimits` to `runBatch`. Default: runs the whole batch immediately.
 */
export function createInlineExecutor<Job, Output>(
  type: JobType<Job, Output>,
  now: () => number,
  schedule: <T>(runBatch: (limits?: BatchLimits) => T) => Promise<T> = async (runBatch) => runBatch(),
): Executor<Job, Output> {
  const runner = new BatchRunner(now);
  return { concurrency: 1, run: (jobs) => schedule((limits) => runner.run({ type, jobs }, limits)) };
}
