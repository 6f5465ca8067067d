import { useEffect, useRef, useState } from "react";
import type { LoadSearchPlan } from "../../../experiments/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import type { ThresholdUrl } from "../../views/experiments/threshold-url.ts";
import { loadRunSource, type RunSource } from "../../run/worker-pool/run-source.ts";
import { searchThreshold, type ThresholdSearchState, type RowCache } from "./search-threshold.ts";
import { runMitigations, type MitigationCache, type MitigationResults } from "./run-mitigations.ts";

/** State of the threshold page. */
export interface ThresholdPageState {
  readonly phase: "running" | "done" | "canceled" | "failed";
  readonly from?: RunSource;
  readonly question?: LoadSearchPlan;
  readonly soFar?: ThresholdSearchState;
  /** Absent if no lesson describes a mitigation. */
  readonly tried?: MitigationResults;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  /** Total wall-clock time of the runs, and the number of workers used. */
  readonly tookMs: number;
  readonly workers: number;
}

/** Results of the last search, cached for when the user navigates back from a run or resumes after canceling. */
let cache = emptyCache("");

function emptyCache(of: string): { of: string; rows: RowCache; runs: MitigationCache; tookMs: number } {
  return { of, rows: new Map(), runs: new Map(), tookMs: 0 };
}

/** Searches in workers for the recovery threshold of the scenario identified by the URL. */
export function useThresholdSearch(
  urlParams: ThresholdUrl,
): ThresholdPageState & { readonly cancel: () => void; readonly resume: () => void } {
  const [round, setRound] = useState(0);
  const [boundary, setBoundary] = useState<ThresholdPageState>({ phase: "running", tookMs: 0, workers: 0 });
  const end = useRef<(phase: ThresholdPageState["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    const pool = startWorkerPool();
    const of = JSON.stringify([urlParams.of, urlParams.set]);
    if (cache.of !== of) cache = emptyCache(of);
    const { rows, runs, tookMs: before } = cache;
    const cachedRowCount = rows.size;
    const startMs = performance.now();
    let isOver = false;
    const update = (patch: Partial<ThresholdPageState>): void => {
      if (isOver) return;
      if (rows.size > cachedRowCount) cache.tookMs = before + performance.now() - startMs;
      const { tookMs } = cache;
      setBoundary((known) => ({ ...known, ...patch, tookMs, workers: pool.size }));
    };
    end.current = (phase, error) => {
      update({ phase, ...(error === undefined ? {} : { error }) });
      isOver = true;
      pool.stop();
    };
    const search = async (): Promise<string | undefined> => {
      update({ phase: "running" });
      const from = await loadRunSource(urlParams);
      if (!from.ok) return from.error;
      const { source } = from.value;
      update({ from: from.value });
      const question = await pool.call((api) => api.planLoadSearch(source, urlParams.range));
      if (!question.ok) return question.error;
      update({ question: question.value });
      await searchThreshold(pool, source, question.value, rows, (soFar) => update({ soFar }));
      await runMitigations(pool, from.value, urlParams, runs, (tried) => update({ tried }));
      return undefined;
    };
    search().then(
      (error) => end.current(error === undefined ? "done" : "failed", error),
      (error: unknown) => end.current("failed", error instanceof Error ? error.message : String(error)),
    );
    return () => end.current("canceled");
    // The page is remounted whenever the URL changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [round]);
  return { ...boundary, cancel: () => end.current("canceled"), resume: () => setRound((one) => one + 1) };
}
