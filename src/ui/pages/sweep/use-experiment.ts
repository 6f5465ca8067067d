import { useEffect, useRef, useState } from "react";
import type { SweepJob, SweepRow, SweepSource } from "../../../experiments/index.ts";
import { startWorkerPool, type WorkerPool } from "../../run/worker-pool/worker-pool.ts";

/** State of an experiment that runs once, starting on mount. */
export interface ExperimentState<Found> {
  readonly phase: "running" | "done" | "canceled" | "failed";
  readonly found: Found;
  /** Wall-clock time from the start of the experiment to the last update of `found`. */
  readonly spentMs: number;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  readonly cancel: () => void;
}

/**
 * Runs `work` on a worker pool. `work` reports partial results through its callback and resolves to an error message on
 * failure.
 */
export function useExperiment<Found>(
  before: Found,
  work: (crew: WorkerPool, tell: (news: Partial<Found>) => void) => Promise<string | undefined>,
): ExperimentState<Found> {
  const [state, setState] = useState<Omit<ExperimentState<Found>, "cancel">>({
    phase: "running",
    found: before,
    spentMs: 0,
  });
  const end = useRef<(phase: ExperimentState<Found>["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    const pool = startWorkerPool();
    const startMs = performance.now();
    let isOver = false;
    end.current = (phase, error) => {
      if (isOver) return;
      isOver = true;
      pool.stop();
      setState((known) => ({ ...known, phase, ...(error === undefined ? {} : { error }) }));
    };
    const onProgress = (patch: Partial<Found>): void => {
      const spentMs = performance.now() - startMs;
      if (!isOver) setState((known) => ({ ...known, spentMs, found: { ...known.found, ...patch } }));
    };
    work(pool, onProgress).then(
      (error) => end.current(error === undefined ? "done" : "failed", error),
      (error: unknown) => end.current("failed", error instanceof Error ? error.message : String(error)),
    );
    return () => end.current("canceled");
    // The view is remounted when its inputs change.
    // oxlint-disable-next-line react/exhaustive-deps
  }, []);
  return { ...state, cancel: () => end.current("canceled") };
}

/** Number of jobs per batch, and the wall-clock interval at which a worker reports its results. */
const BATCH_SIZE = 16;
const REPORT_INTERVAL_MS = 100;

/** Runs all jobs and returns their rows in job order. `onDone` receives the number of jobs completed so far. */
export async function runAll(
  pool: WorkerPool,
  source: SweepSource,
  jobs: readonly SweepJob[],
  onDone: (done: number) => void,
): Promise<SweepRow[]> {
  let done = 0;
  const parts = Array.from({ length: Math.ceil(jobs.length / BATCH_SIZE) }, (_, index) =>
    jobs.slice(index * BATCH_SIZE, (index + 1) * BATCH_SIZE),
  );
  const rows = await pool.doAll(parts, async (api, part) => {
    const own: SweepRow[] = [];
    while (own.length < part.length) {
      const more = await api.rows(source, part.slice(own.length), REPORT_INTERVAL_MS);
      own.push(...more);
      onDone((done += more.length));
    }
    return own;
  });
  return rows.flat();
}
