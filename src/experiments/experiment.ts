import type { SweepJob, SweepRow } from "./sweep/sweep.ts";

/**
 * An adaptive experiment, whose next runs depend on earlier results. The caller executes the runs: on threads, in a
 * worker or sequentially. The experiment depends only on the resulting rows, not on where or how fast they were
 * computed.
 */
export interface Experiment {
  /** Returns the next runs in order, or an empty list when the experiment is finished. */
  next(): readonly SweepJob[];
  /** Accepts the rows of those runs in order. If the experiment was stopped early, this may be only a prefix. */
  take(rows: readonly SweepRow[]): void;
  /** The number of completed runs, and an estimate of the total. */
  readonly progress: { readonly runs: number; readonly expected: number };
}

/** Maximum number of runs in one experiment. It guards against a mistyped number. */
export const MOST_RUNS = 10_000_000;

/** Default confidence level of intervals. */
export const CONFIDENCE = 0.95;
