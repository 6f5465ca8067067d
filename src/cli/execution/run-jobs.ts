import type { InputError } from "../../base/index.ts";
import type { SweepJob, SweepRow, SweepSource } from "../../experiments/index.ts";
import { Batches, type Batch } from "./batches.ts";
import type { BatchResult, Executor } from "./executor.ts";

/** A sequence of `count` jobs. `between` returns those with `from` ≤ index < `until`. */
export interface Jobs {
  readonly source: SweepSource;
  readonly count: number;
  between(from: number, until: number): readonly SweepJob[];
}

/**
 * Runs jobs and passes their rows to `onRows` in job order, regardless of completion order. Stops at the first input
 * error and returns it.
 *
 * Returns immediately when `stop` resolves. Undelivered rows are then lost, and the executor may still be busy.
 */
export async function runJobs(
  { source, count, between }: Jobs,
  executor: Executor,
  onRows: (rows: readonly SweepRow[]) => void,
  stop?: Promise<undefined>,
): Promise<readonly InputError[] | undefined> {
  const batches = new Batches<SweepRow>(count);
  /** Batches in flight, keyed by the index of their first job. */
  const inFlight = new Map<number, Promise<{ readonly batch: Batch; readonly answer: BatchResult }>>();
  const start = (batch: Batch): void => {
    const answer = executor.run({ source, jobs: between(batch.from, batch.until) });
    inFlight.set(
      batch.from,
      answer.then((rows) => ({ batch, answer: rows })),
    );
  };
  while (!batches.isDone) {
    // Queue a second batch per worker, so that no worker is idle between batches.
    while (inFlight.size < executor.width * 2) {
      const batch = batches.take(executor.width);
      if (batch === undefined) break;
      start(batch);
    }
    const next = await Promise.race(stop === undefined ? inFlight.values() : [stop, ...inFlight.values()]);
    if (next === undefined) return undefined;
    const { batch, answer } = next;
    inFlight.delete(batch.from);
    if (!answer.ok) return answer.error;
    onRows(batches.finish(batch, answer.value));
  }
  return undefined;
}
