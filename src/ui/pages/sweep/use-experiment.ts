import { useEffect, useRef, useState } from "react";
import { startWorkerPool, type WorkerPool } from "../../run/worker-pool/worker-pool.ts";

/** State of an experiment that runs once, starting on mount. */
export interface ExperimentState<Found> {
  readonly phase: "running" | "done" | "canceled" | "failed";
  readonly results: Found;
  /** Wall-clock time from the start of the experiment to the last update of `found`. */
  readonly elapsedMs: number;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  readonly cancel: () => void;
}

/**
 * Runs `work` on a worker pool. `work` reports partial results through its callback and resolves to an error message on
 * failure.
 */
export function useExperiment<Found>(
  initial: Found,
  work: (pool: WorkerPool, onProgress: (patch: Partial<Found>) => void) => Promise<string | undefined>,
): ExperimentState<Found> {
  const [state, setState] = useState<Omit<ExperimentState<Found>, "cancel">>({
    phase: "running",
    results: initial,
    elapsedMs: 0,
  });
  const end = useRef<(phase: ExperimentState<Found>["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    const pool = startWorkerPool();
    const startMs = performance.now();
    let isStopped = false;
    end.current = (phase, error) => {
      if (isStopped) return;
      isStopped = true;
      pool.stop();
      setState((previous) => ({ ...previous, phase, ...(error === undefined ? {} : { error }) }));
    };
    const onProgress = (patch: Partial<Found>): void => {
      const elapsedMs = performance.now() - startMs;
      if (!isStopped)
        setState((previous) => ({ ...previous, elapsedMs, results: { ...previous.results, ...patch } }));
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
