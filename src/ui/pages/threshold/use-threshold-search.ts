import { useEffect, useRef, useState } from "react";
import type { LoadSearchPlan } from "../../../experiments/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import type { ThresholdUrl } from "../../views/experiments/experiment-urls.ts";
import { loadRunSource, type RunSource } from "../../run/worker-pool/run-source.ts";
import { searchThreshold, type RowCache, type ThresholdSearchState } from "./search-threshold.ts";

/** State of the threshold page. */
export interface ThresholdPageState {
  readonly phase: "running" | "done" | "canceled" | "failed";
  readonly from?: RunSource;
  readonly plan?: LoadSearchPlan;
  readonly searchState?: ThresholdSearchState;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  /** Total wall-clock time of the runs, and the number of workers used. */
  readonly elapsedMs: number;
  readonly workers: number;
}

/** Results of the last search, cached for when the user navigates back from a run or resumes after canceling. */
let cache = emptyCache("");

function emptyCache(of: string): { of: string; rows: RowCache; elapsedMs: number } {
  return { of, rows: new Map(), elapsedMs: 0 };
}

/**
 * Searches for the highest load at which the scenario named in the URL recovers from its faults without intervention.
 * The simulations run in Web Workers.
 */
export function useThresholdSearch(
  urlParams: ThresholdUrl,
): ThresholdPageState & { readonly cancel: () => void; readonly resume: () => void } {
  const [round, setRound] = useState(0);
  const [pageState, setPageState] = useState<ThresholdPageState>({
    phase: "running",
    elapsedMs: 0,
    workers: 0,
  });
  const end = useRef<(phase: ThresholdPageState["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    const pool = startWorkerPool();
    const of = JSON.stringify([urlParams.of, urlParams.set]);
    if (cache.of !== of) cache = emptyCache(of);
    const { rows, elapsedMs: before } = cache;
    const cachedRowCount = rows.size;
    const startMs = performance.now();
    let isStopped = false;
    const update = (patch: Partial<ThresholdPageState>): void => {
      if (isStopped) return;
      if (rows.size > cachedRowCount) cache.elapsedMs = before + performance.now() - startMs;
      const { elapsedMs } = cache;
      setPageState((previous) => ({ ...previous, ...patch, elapsedMs, workers: pool.size }));
    };
    end.current = (phase, error) => {
      update({ phase, ...(error === undefined ? {} : { error }) });
      isStopped = true;
      pool.stop();
    };
    const search = async (): Promise<string | undefined> => {
      update({ phase: "running" });
      const from = await loadRunSource(urlParams);
      if (!from.ok) return from.error;
      const { source } = from.value;
      update({ from: from.value });
      const plan = await pool.call((api) => api.planLoadSearch(source, urlParams.range));
      if (!plan.ok) return plan.error;
      update({ plan: plan.value });
      await searchThreshold(pool, source, plan.value, rows, (searchState) => update({ searchState }));
      return undefined;
    };
    search().then(
      (error) => end.current(error === undefined ? "done" : "failed", error),
      (error: unknown) => end.current("failed", error instanceof Error ? error.message : String(error)),
    );
    return () => end.current("canceled");
    // `urlParams` is left out of the dependency list. A change of the URL remounts the page, which reruns this effect.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [round]);
  return { ...pageState, cancel: () => end.current("canceled"), resume: () => setRound((one) => one + 1) };
}
