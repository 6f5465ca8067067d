import { useEffect, useRef, useState } from "react";
import {
  fixedExperiment,
  mitigationJobs,
  runExperiment,
  type LoadSearchPlan,
  type Mitigation,
  type MitigationRun,
  type MitigationSet,
} from "../../../experiments/index.ts";
import { startWorkerPool, withCache, type WorkerPool } from "../../run/worker-pool/worker-pool.ts";
import type { ThresholdUrl } from "../../views/experiments/experiment-urls.ts";
import { loadRunSource, type RunSource } from "../../run/worker-pool/run-source.ts";
import { searchThreshold, type RowCache, type ThresholdSearchState } from "./search-threshold.ts";
import { findScenario, readNext } from "../../shared/catalog/scenarios.ts";

/** State of the threshold page. */
export interface ThresholdPageState {
  readonly phase: "running" | "done" | "canceled" | "failed";
  readonly from?: RunSource;
  readonly plan?: LoadSearchPlan;
  readonly searchState?: ThresholdSearchState;
  /**
   * Results of rerunning the scenario with each change of settings that a lesson suggests to help the system recover.
   * Absent if no lesson suggests such a change.
   */
  readonly mitigationResults?: MitigationResults;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  /** Total wall-clock time of the runs, and the number of workers used. */
  readonly elapsedMs: number;
  readonly workers: number;
}

/** Results of the last search, cached for when the user navigates back from a run or resumes after canceling. */
let cache = emptyCache("");

function emptyCache(of: string): { of: string; rows: RowCache; runs: MitigationCache; elapsedMs: number } {
  return { of, rows: new Map(), runs: new Map(), elapsedMs: 0 };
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
    const { rows, runs, elapsedMs: before } = cache;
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
      await runMitigations(pool, from.value, urlParams, runs, (mitigationResults) =>
        update({ mitigationResults }),
      );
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

/**
 * Results of running the scenario once per mitigation. A mitigation is a change of settings that a lesson suggests to
 * help the system recover. All of the runs use the same seed.
 */
export interface MitigationResults {
  readonly mitigations: MitigationSet;
  readonly seed: string;
  readonly from: RunSource;
  /** Completed runs, keyed by `Mitigation.description`. The baseline run without a mitigation has the key `NO_MITIGATION`. */
  readonly runs: ReadonlyMap<string, MitigationRun>;
}

export const NO_MITIGATION = "";

/**
 * Cached results of running the scenario with a mitigation (a change of settings meant to help it recover), keyed by
 * settings and seed.
 */
type MitigationCache = Map<string, MitigationRun>;

/**
 * Runs the scenario once with each mitigation, and once with no mitigation as a baseline. A mitigation is a change of
 * settings meant to help the system recover.
 *
 * The mitigations come from the scenario's claims of the form "with these settings, the system recovers". If the
 * scenario has no such claims, the scenario of the next lesson in the gallery is used instead, provided that it has the
 * same systems.
 */
async function runMitigations(
  pool: WorkerPool,
  current: RunSource,
  { of, seed: requestedSeed }: ThresholdUrl,
  mitigationRuns: MitigationCache,
  onProgress: (tried: MitigationResults) => void,
): Promise<void> {
  const head = findScenario(of);
  const following = head && (await readNext(head));
  const next = following && (await loadRunSource({ of: following.name }));
  const nextSource = next?.ok === true ? next.value : undefined;
  const mitigations = await pool.call((api) => api.findMitigations(current.source, nextSource?.source));
  if (mitigations === undefined) return;
  const { list, source, isFromNextLesson } = mitigations;
  const seed = requestedSeed ?? mitigations.seed;
  const from = isFromNextLesson ? nextSource! : current;
  const baseline: Mitigation = {
    description: NO_MITIGATION,
    set: [],
    atUs: Math.min(...list.map(({ atUs }) => atUs)),
  };
  const jobs = [baseline, ...list];
  const finished: MitigationRun[] = [];
  const onResults = (results: readonly MitigationRun[]): void => {
    finished.push(...results);
    const runs = new Map(finished.map((run, index) => [jobs[index]!.description, run]));
    onProgress({ mitigations, seed, from, runs });
  };
  onResults([]);
  const executor = withCache(pool.executor(mitigationJobs(source, seed)), mitigationRuns, ({ set }) =>
    JSON.stringify([source.set, set, seed]),
  );
  await runExperiment(fixedExperiment([jobs]), executor, { signal: pool.signal, onResults });
}
