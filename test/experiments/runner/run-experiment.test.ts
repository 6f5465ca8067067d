import { describe, expect, it } from "vitest";
import { err, ok } from "../../../src/base/index.ts";
import {
  createExperimentWorker,
  createInlineExecutor,
  fixedExperiment,
  planSweep,
  runExperiment,
  runJobs,
  scenarioJobs,
  type BatchResult,
  type Executor,
  type Experiment,
  type SweepJob,
  type SweepRow,
} from "../../../src/experiments/index.ts";
import { createInlineWorkerPool } from "../../ui/pages/sweep/inline-worker-pool.ts";

const range = (from: number, until: number): number[] =>
  Array.from({ length: until - from }, (_, index) => from + index);

/** Returns an experiment with the given rounds, and the lists of results that it has received. */
function recordingExperiment(rounds: number[][], isPipelined = false) {
  const taken: (readonly number[])[] = [];
  const fixed = fixedExperiment(rounds);
  const experiment: Experiment<number, number> = {
    ...fixed,
    isPipelined,
    take(results) {
      fixed.take(results);
      taken.push(results);
    },
  };
  return { experiment, taken };
}

/** Returns an executor whose batches finish out of order and cover at most three jobs. The result of a job is the job. */
function unevenExecutor(
  concurrency: number,
  isValid: (job: number) => boolean = () => true,
): Executor<number, number> {
  let batches = 0;
  return {
    concurrency,
    async run(jobs) {
      for (let turns = (batches++ * 7) % 5; turns >= 0; turns--) await new Promise(setImmediate);
      if (!isValid(jobs[0]!))
        return err([{ file: "job", line: 0, column: 0, problem: `${jobs[0]} is invalid` }]);
      return ok(jobs.slice(0, 3).filter(isValid));
    },
  };
}

describe.each([1, 2, 5])("with %i workers", (workers) => {
  it("delivers each round in job order and counts every finished run", async () => {
    const rounds = [range(0, 100), range(100, 101), range(101, 150)];
    const { experiment, taken } = recordingExperiment(rounds);
    const ordered: number[] = [];
    let finished = 0;
    await runExperiment(experiment, unevenExecutor(workers), {
      onResults: (results) => ordered.push(...results),
      onProgress: (progress, results) =>
        expect(progress).toEqual({ runs: (finished += results.length), expected: 150 }),
    });
    expect(taken).toEqual(rounds);
    expect([ordered, finished]).toEqual([range(0, 150), 150]);
  });

  it("reports the first invalid job after the results that precede it", async () => {
    const { experiment, taken } = recordingExperiment([range(0, 100)]);
    const executor = unevenExecutor(workers, (job) => job < 37);
    await expect(runExperiment(experiment, executor)).rejects.toThrow("job: 37 is invalid");
    expect(taken).toEqual([range(0, 37)]);
  });
});

it.each([
  [false, 1],
  [true, 6],
])("overlaps rounds only if the experiment is pipelined (%s)", async (isPipelined, expected) => {
  const { experiment, taken } = recordingExperiment(
    range(0, 20).map((job) => [job]),
    isPipelined,
  );
  const executor = unevenExecutor(3);
  let [inFlight, maxInFlight] = [0, 0];
  await runExperiment(experiment, {
    concurrency: 3,
    run(jobs) {
      maxInFlight = Math.max(maxInFlight, ++inFlight);
      return executor.run(jobs).finally(() => inFlight--);
    },
  });
  expect(maxInFlight).toBe(expected);
  expect(taken.flat().sort((a, b) => a - b)).toEqual(range(0, 20));
});

describe("an experiment that stops early", () => {
  /** Completes the first and the third batch of ten jobs. `second` is the outcome of the one between them. */
  const stallingExecutor = (second: () => Promise<BatchResult<number>>): Executor<number, number> => ({
    concurrency: 2,
    run: (jobs) =>
      jobs[0] === 10 ? second() : jobs[0]! < 20 ? Promise.resolve(ok(jobs)) : new Promise(() => {}),
  });

  it("keeps the results before the first unfinished job when it is aborted", async () => {
    const { experiment, taken } = recordingExperiment([range(0, 80)]);
    const controller = new AbortController();
    setImmediate(() => controller.abort());
    await runExperiment(
      experiment,
      stallingExecutor(() => new Promise(() => {})),
      { signal: controller.signal },
    );
    expect(taken).toEqual([range(0, 10)]);
  });

  it("keeps them when a worker fails", async () => {
    const { experiment, taken } = recordingExperiment([range(0, 80)]);
    const executor = stallingExecutor(() => Promise.reject(new Error("the worker died")));
    await expect(runExperiment(experiment, executor)).rejects.toThrow("the worker died");
    expect(taken).toEqual([range(0, 10)]);
  });
});

it("gives the same rows with the inline executor and with the web app's worker pool", async () => {
  const text = `lightcone: 2
title: An election
cluster: { nodes: 3, program: raft }
run: { until: 500ms }
metrics: [messages]
`;
  const source = { file: "election.yaml", text, set: [] };
  const jobs = planSweep([["cluster.nodes", ["3", "5"]]], range(1, 11).map(String));
  const rowsOf = async (executor: Executor<SweepJob, SweepRow>): Promise<SweepRow[]> => {
    const rows: SweepRow[] = [];
    await runExperiment(fixedExperiment([jobs]), executor, { onResults: (results) => rows.push(...results) });
    return rows;
  };
  // This clock makes the workers return after every second job.
  let nowMs = 0;
  const pool = createInlineWorkerPool(range(0, 3).map(() => createExperimentWorker(() => (nowMs += 60))));
  const expected = runJobs(source, jobs);
  expect(ok(await rowsOf(createInlineExecutor(scenarioJobs(source), Date.now)))).toEqual(expected);
  expect(ok(await rowsOf(pool.executor(scenarioJobs(source))))).toEqual(expected);
});
