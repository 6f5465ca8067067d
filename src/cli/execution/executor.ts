import type { InputError, Result } from "../../base/index.ts";
import type { SweepRow, SweepTask } from "../../experiments/index.ts";

/** The rows of a batch's first jobs, at least one, in their order; or the errors of a scenario that cannot be run. */
export type Answer = Result<readonly SweepRow[], readonly InputError[]>;

/** Who computes runs: threads of this process, or other machines. Rows do not depend on it. */
export interface Executor {
  /** The number of batches computed at the same time, ≥ 1. It may change. */
  readonly width: number;
  /** Is kept when no answer will come any more. */
  readonly gone?: Promise<undefined>;
  run(task: SweepTask): Promise<Answer>;
  /** Ends all work, also what is under way. */
  close(): Promise<void>;
}
