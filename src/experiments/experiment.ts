import type { SweepJob, SweepRow } from "./sweep/sweep.ts";

/**
 * An adaptive experiment: a sequence of rounds of independent jobs, in which a round may depend on earlier results.
 * `runExperiment` executes the jobs. The experiment depends only on their results, not on where or how fast they were
 * computed.
 */
export interface Experiment<Job = SweepJob, Output = SweepRow> {
  /** Returns the jobs of the next round. The experiment is finished if there are none and no round is in progress. */
  next(): readonly Job[];
  /**
   * Accepts the results of the jobs that one `next` call returned, in job order. If the experiment was stopped early,
   * the results of the last jobs may be missing.
   */
  take(results: readonly Output[]): void;
  /**
   * The number of runs whose results the experiment has received so far, and an estimate of the total number of runs.
   */
  readonly progress: ExperimentProgress;
  /**
   * Whether rounds may overlap. If so, `next` is called whenever a worker is free, and rounds finish in any order. The
   * experiment's result must not depend on that order.
   */
  readonly isPipelined?: boolean;
}

export interface ExperimentProgress {
  readonly runs: number;
  /** The estimated total number of runs. Infinity if the experiment continues until it is canceled. */
  readonly expected: number;
}

/**
 * Returns an experiment that runs a fixed list of jobs. Each element of `rounds` is a group of jobs that must finish
 * before the next group starts.
 *
 * The experiment discards the results. To receive them, pass `onResults` or `onProgress` to `runExperiment`.
 */
export function fixedExperiment<Job>(rounds: readonly (readonly Job[])[]): Experiment<Job, unknown> {
  const remaining = rounds.filter((jobs) => jobs.length > 0);
  const progress = { runs: 0, expected: rounds.reduce((sum, jobs) => sum + jobs.length, 0) };
  return {
    next: () => remaining.shift() ?? [],
    take(results) {
      progress.runs += results.length;
    },
    progress,
  };
}

/** Maximum number of runs in one experiment. It guards against a mistyped number. */
export const MAX_EXPERIMENT_RUNS = 10_000_000;

/** Default confidence level of intervals. */
export const CONFIDENCE = 0.95;
