import { openDB, type DBSchema, type IDBPDatabase } from "idb";
import { hashValue } from "../../../base/index.ts";
import {
  countCombinations,
  fixedExperiment,
  runExperiment,
  scenarioJobs,
  type PreparedSweep,
  type SweepRow,
} from "../../../experiments/index.ts";
import { SweepRuns, type SweepPlan } from "./sweep-runs.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { useExperiment, type ExperimentState } from "../../run/worker-pool/use-experiment.ts";

export interface SweepResults {
  /** Whether some combinations are invalid. The form shows the reason. */
  readonly isRefused?: true;
  readonly prepared?: PreparedSweep;
  /** Mutated as runs complete. The object's identity does not change. */
  readonly runs?: SweepRuns;
  /** The number of runs that were loaded from the browser's storage. */
  readonly restored: number;
}

/** Interval between UI updates. It grows with the number of combinations, since each takes time to draw. */
const RENDER_INTERVAL_MS = 150;
const RENDER_MS_PER_CELL = 0.5;
/** Interval between writes to the result cache. */
const FLUSH_INTERVAL_MS = 1_000;

/** Runs a plan in workers and stores the results in the browser. Does nothing while there is no plan. */
export function useSweep(
  document: SweepScenario,
  plan: SweepPlan | undefined,
): ExperimentState<SweepResults> {
  const { source } = document.from;
  return useExperiment<SweepResults>(
    plan && ["sweep", source, plan],
    { restored: 0 },
    async (pool, onProgress, previous) => {
      const { vary, seeds, metrics = [] } = plan!;
      const cacheKey = hashValue([document.engine, source.text, source.set, vary, metrics]);
      void evictOldSweeps();
      const prepared = await pool.call((api) => api.prepareSweep(source, vary, metrics));
      if (!prepared.ok) return onProgress({ isRefused: true });
      const runs = previous.runs ?? new SweepRuns(plan!, prepared.value.columns);
      if (previous.runs === undefined) {
        runs.addRows(await loadCachedRows(cacheKey, seeds));
        onProgress({ prepared: prepared.value, runs, restored: runs.done });
      }
      if (pool.signal.aborted) return undefined;
      const unsaved: SweepRow[] = [];
      const flush = (): void => {
        if (unsaved.length === 0) return;
        const batch = { sweep: cacheKey, seeds, rows: unsaved.splice(0) };
        void withStore(undefined, async (store) => void (await store.add("rows", batch)));
      };
      const timers = [
        setInterval(() => onProgress({}), RENDER_INTERVAL_MS + RENDER_MS_PER_CELL * countCombinations(vary)),
        setInterval(flush, FLUSH_INTERVAL_MS),
      ];
      // The pool is stopped however the sweep ends.
      pool.signal.addEventListener("abort", () => {
        for (const timer of timers) clearInterval(timer);
        flush();
      });
      const executor = pool.executor(scenarioJobs(prepared.value.source));
      await runExperiment(fixedExperiment(runs.remainingJobs()), executor, {
        signal: pool.signal,
        onProgress(_, rows) {
          runs.addRows(rows);
          for (const row of rows) unsaved.push(row);
        },
      });
      return undefined;
    },
    // The rows can be large, and the browser's storage has them.
    { isKept: false },
  );
}

/** A batch of cached sweep results. */
interface CachedBatch {
  readonly sweep: string;
  /** Number of seeds per combination, which determines the row indices. */
  readonly seeds: number;
  readonly rows: readonly SweepRow[];
}

interface Schema extends DBSchema {
  readonly rows: { readonly key: number; readonly value: CachedBatch; readonly indexes: { sweep: string } };
}

/** Maximum number of sweeps cached in the browser. The oldest are evicted first. */
const MAX_CACHED_SWEEPS = 5;

/**
 * Loads cached results, so that they survive a reload. `sweep` is a hash of all inputs except the number of seeds, so
 * rows are reused when `seeds` changes. Returns no rows if storage is unavailable.
 */
async function loadCachedRows(sweep: string, seeds: number): Promise<readonly SweepRow[]> {
  const batches = await withStore([], (store) => store.getAllFromIndex("rows", "sweep", sweep));
  return batches.flatMap((part) => part.rows.flatMap((row) => withSeeds(row, part.seeds, seeds)));
}

/**
 * Recomputes a row's index after the number of seeds per combination has changed from `before` to `now`. Returns an
 * empty array if the row's seed is no longer part of the sweep.
 */
export function withSeeds(row: SweepRow, before: number, now: number): SweepRow[] {
  const seed = row.index % before;
  return seed < now ? [{ ...row, index: Math.floor(row.index / before) * now + seed }] : [];
}

/** Evicts all but the newest sweeps. */
async function evictOldSweeps(): Promise<void> {
  await withStore(undefined, async (store) => {
    const transaction = store.transaction("rows", "readwrite");
    const newest = new Set<string>();
    let cursor = await transaction.store.openCursor(null, "prev");
    while (cursor !== null) {
      const { sweep } = cursor.value;
      if (newest.has(sweep) || newest.size < MAX_CACHED_SWEEPS) newest.add(sweep);
      else await cursor.delete();
      cursor = await cursor.continue();
    }
    await transaction.done;
  });
}

let opened: Promise<IDBPDatabase<Schema>> | undefined;

async function withStore<T>(fallback: T, work: (store: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
  try {
    opened ??= openDB<Schema>("lightcone-sweeps", 1, {
      upgrade: (store) =>
        void store.createObjectStore("rows", { autoIncrement: true }).createIndex("sweep", "sweep"),
      terminated: () => (opened = undefined),
    });
    return await work(await opened);
  } catch {
    opened = undefined;
    return fallback;
  }
}
