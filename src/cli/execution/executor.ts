import type { InputError, Result } from "../../base/index.ts";
import type { SweepRow, SweepTask } from "../../experiments/index.ts";

/**
 * The result of a batch: the rows of its first jobs (at least one), in job order, or the errors of a scenario that
 * cannot be run.
 */
export type BatchResult = Result<readonly SweepRow[], readonly InputError[]>;

/** Executes runs on local threads or on remote machines. The rows do not depend on the executor. */
export interface Executor {
  /** The number of batches that run concurrently. It is at least 1 and may change over time. */
  readonly width: number;
  /** Resolves when the executor disconnects. */
  readonly gone?: Promise<undefined>;
  run(task: SweepTask): Promise<BatchResult>;
  /** Stops all work, including tasks in progress. */
  close(): Promise<void>;
}
