import { useEffect, useRef, useState, type ReactNode } from "react";
import { formatInteger } from "../../shared/format/time.ts";
import { startWorkerPool, type WorkerPool } from "../../run/worker-pool/worker-pool.ts";

interface Props {
  readonly experiment: ExperimentState<{ readonly runs: number; readonly expected: number }>;
  /** What the experiment counts. Default: runs. */
  readonly unit?: string;
  /** Whether `expected` is a limit that the experiment may not reach, instead of an estimate. */
  readonly isLimit?: boolean;
}

/** Shows the progress of an experiment whose total number of runs is only an estimate. */
export function ExperimentProgress({ experiment, unit = "runs", isLimit = false }: Props): ReactNode {
  const { phase, results, elapsedMs, error, cancel } = experiment;
  const { runs, expected } = results;
  const remainingMs = runs === 0 ? undefined : (Math.max(0, expected - runs) * elapsedMs) / runs;
  return (
    <div className={`sweep-progress ${phase}`} role={phase === "failed" ? "alert" : undefined}>
      <progress
        max={expected}
        value={phase === "done" ? expected : runs}
        aria-label={unit === "runs" ? "Runs computed" : "Progress"}
      />
      <p>
        {formatInteger(runs)}{" "}
        {phase === "running" &&
          `of ${isLimit ? "at most" : "about"} ${formatInteger(Math.max(runs, expected))} `}
        {unit}
        {phase === "running" &&
          remainingMs !== undefined &&
          `, ${formatTimeEstimate(remainingMs)} ${isLimit ? "until the limit" : "left"}`}
      </p>
      {phase === "failed" && <p>{error}</p>}
      {phase === "running" && (
        <button type="button" className="textual" onClick={cancel}>
          Cancel
        </button>
      )}
    </div>
  );
}

/** State of an experiment that runs once, starting on mount. */
export interface ExperimentState<Found> {
  readonly phase: "running" | "done" | "canceled" | "failed";
  readonly results: Found;
  /** The wall-clock time from the start of the experiment to the last update of `results`. */
  readonly elapsedMs: number;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  readonly cancel: () => void;
}

/** Finished experiments, so that their results are still there when the user leaves the page and returns. */
const finished = new Map<string, unknown>();

/**
 * Runs `work` on a worker pool. `work` reports partial results through its callback and resolves to an error message on
 * failure.
 *
 * @param inputs - Everything that determines the results.
 * @param maxWorkers - Default: as many as the machine supports.
 */
export function useExperiment<Found>(
  inputs: readonly unknown[],
  initial: Found,
  work: (pool: WorkerPool, onProgress: (patch: Partial<Found>) => void) => Promise<string | undefined>,
  maxWorkers?: number,
): ExperimentState<Found> {
  type State = Omit<ExperimentState<Found>, "cancel">;
  const key = JSON.stringify(inputs);
  const [state, setState] = useState(
    (finished.get(key) as State | undefined) ?? { phase: "running" as const, results: initial, elapsedMs: 0 },
  );
  useEffect(() => {
    if (state.phase === "done") finished.set(key, state);
  }, [key, state]);
  const end = useRef<(phase: ExperimentState<Found>["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    if (state.phase === "done") return undefined;
    const pool = startWorkerPool(maxWorkers);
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

/** Formats a wall-clock estimate in round numbers: `about 12 s`, `about 3 min`, `about 2 hours`. */
export function formatTimeEstimate(ms: number): string {
  const seconds = ms / 1_000;
  if (seconds < 1) return "less than 1 s";
  if (seconds < 99) return `about ${Math.round(seconds)} s`;
  if (seconds < 5_400) return `about ${Math.round(seconds / 60)} min`;
  return `about ${Math.round(seconds / 3_600)} hours`;
}
