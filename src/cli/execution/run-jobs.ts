import type { InputError } from "../../base/index.ts";
import type { SweepJob, SweepRow, SweepSource } from "../../experiments/index.ts";
import { Batches, type Batch } from "./batches.ts";
import type { Answer, Executor } from "./executor.ts";

/** Runs to be carried out: their number, and those with `from` ≤ index < `until`. */
export interface Jobs {
  readonly source: SweepSource;
  readonly count: number;
  between(from: number, until: number): readonly SweepJob[];
}

/**
 * Has jobs run and hands on the rows in the order of the jobs, whoever is first. The first input error ends it and is
 * returned. `stop` ends it at once: rows that were not handed on are lost, and the executor may be at work.
 */
export async function runJobs(
  { source, count, between }: Jobs,
  executor: Executor,
  onRows: (rows: readonly SweepRow[]) => void,
  stop?: Promise<undefined>,
): Promise<readonly InputError[] | undefined> {
  const batches = new Batches<SweepRow>(count);
  /** By the index of its first job. */
  const underWay = new Map<number, Promise<{ readonly batch: Batch; readonly answer: Answer }>>();
  const start = (batch: Batch): void => {
    const answer = executor.run({ source, jobs: between(batch.from, batch.until) });
    underWay.set(
      batch.from,
      answer.then((rows) => ({ batch, answer: rows })),
    );
  };
  while (!batches.isDone) {
    // A second batch waits for each that is computed, so that nobody is ever idle.
    while (underWay.size < executor.width * 2) {
      const batch = batches.take(executor.width);
      if (batch === undefined) break;
      start(batch);
    }
    const next = await Promise.race(stop === undefined ? underWay.values() : [stop, ...underWay.values()]);
    if (next === undefined) return undefined;
    const { batch, answer } = next;
    underWay.delete(batch.from);
    if (!answer.ok) return answer.error;
    onRows(batches.finish(batch, answer.value));
  }
  return undefined;
}
