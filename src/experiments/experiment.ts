import type { SweepJob, SweepRow } from "./sweep/sweep.ts";

/**
 * An experiment whose next runs depend on the results of earlier ones. Whoever holds it carries the runs out: on threads, in a
 * worker, or one after another. Its course depends on the rows alone, not on who computed them or how fast.
 */
export interface Experiment {
  /** The next runs, in order; none when the experiment has ended. */
  next(): readonly SweepJob[];
  /** Takes the rows of those runs in their order: all, or the first ones when it was ended early. */
  take(rows: readonly SweepRow[]): void;
  /** The number of runs that are done, and an estimate of how many there will be. */
  readonly progress: { readonly runs: number; readonly expected: number };
}

/** Maximum number of runs in one experiment. It guards against a mistyped number. */
export const MOST_RUNS = 10_000_000;

/** Default confidence level of intervals. */
export const CONFIDENCE = 0.95;
