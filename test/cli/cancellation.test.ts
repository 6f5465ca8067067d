import { expect, it } from "vitest";
import { Cancellation } from "../../src/cli/cancellation.ts";
import type { BatchResult, Executor } from "../../src/cli/execution/executor.ts";
import { runJobs } from "../../src/cli/execution/run-jobs.ts";
import type { SweepJob, SweepRow } from "../../src/experiments/index.ts";

it.each(["SIGINT", "SIGTERM"] as const)(
  "%s cancels the work instead of terminating the process, until the listeners are removed",
  async (signal) => {
    const before = process.listenerCount(signal);
    const ending = new Cancellation();
    expect(ending.why).toBeUndefined();
    process.emit(signal);
    await ending.reached;
    expect(ending.why).toBe("interrupted");
    ending.dispose();
    expect(process.listenerCount(signal)).toBe(before);
  },
);

it("delivers the rows completed before cancellation, in order", async () => {
  let stop: () => void = () => undefined;
  const stopped = new Promise<undefined>((resolve) => {
    stop = () => resolve(undefined);
  });
  const rowsOf = (jobs: readonly SweepJob[]): SweepRow[] => jobs as unknown as SweepRow[];
  // Only the first batch ever completes.
  const executor: Executor = {
    width: 2,
    run: ({ jobs }) =>
      jobs[0]!.index === 0
        ? Promise.resolve<BatchResult>({ ok: true, value: rowsOf(jobs) })
        : new Promise(() => undefined),
    close: () => Promise.resolve(),
  };
  const all = Array.from({ length: 80 }, (_, index): SweepJob => ({ index, seed: String(index), set: [] }));
  const rows: SweepRow[] = [];
  const between = (from: number, until: number): SweepJob[] => all.slice(from, until);
  const source = { file: "", text: "", set: [] };
  const errors = await runJobs(
    { source, count: 80, between },
    executor,
    (more) => {
      rows.push(...more);
      stop();
    },
    stopped,
  );
  expect(errors).toBeUndefined();
  expect(rows.map(({ index }) => index)).toEqual(all.slice(0, 10).map(({ index }) => index));
});
