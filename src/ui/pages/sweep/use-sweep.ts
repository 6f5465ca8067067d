import { useEffect, useRef, useState } from "react";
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
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import { SweepRuns, type SweepPlan } from "./sweep-runs.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";

/** State of a sweep that has started. */
export interface Sweep {
  /** `refused` means that some combinations are invalid. The form shows the reason. */
  readonly phase: "running" | "done" | "paused" | "refused" | "failed";
  readonly prepared?: PreparedSweep;
  /** Mutated as runs complete. The object's identity does not change. */
  readonly runs?: SweepRuns;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  /**
   * Runs completed and wall-clock time elapsed since the sweep last started or resumed. Used to estimate the remaining
   * time.
   */
  readonly sinceResume: { readonly runs: number; readonly ms: number };
  readonly workers: number;
  readonly pause: () => void;
  readonly resume: () => void;
}

interface State extends Omit<Sweep, "pause" | "resume"> {
  /** The plan that `runs` belongs to. */
  readonly plan?: SweepPlan;
}

/** Interval between UI updates. It grows with the number of combinations, since each takes time to draw. */
const RENDER_INTERVAL_MS = 150;
const RENDER_MS_PER_CELL = 0.5;
/** Interval between writes to the result cache. */
const FLUSH_INTERVAL_MS = 1_000;

/** Runs a plan in workers and caches the results. Returns undefined if there is no plan. */
export function useSweep(
  document: SweepScenario | undefined,
  plan: SweepPlan | undefined,
): Sweep | undefined {
  const [round, setRound] = useState(0);
  const [state, setState] = useState<State>(INITIAL_STATE);
  const stop = useRef<(phase: State["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    if (document === undefined || plan === undefined) return;
    // A resumed sweep reuses its results.
    const previous = state.plan === plan ? state : undefined;
    const work = startWork(document, plan, setState, previous);
    stop.current = work.stop;
    return () => work.stop("paused");
    // `resume` increments `round` to rerun this effect. `state` is left out of the dependencies, because each progress
    // update would otherwise restart the sweep.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [document, plan, round]);
  if (plan === undefined) return undefined;
  return {
    ...state,
    pause: () => stop.current("paused"),
    resume: () => setRound((one) => one + 1),
  };
}

const INITIAL_STATE: State = { phase: "running", sinceResume: { runs: 0, ms: 0 }, workers: 0 };

interface Work {
  /** Terminates the workers immediately, discarding runs in progress. */
  stop(phase: State["phase"], error?: string): void;
}

function startWork(
  document: SweepScenario,
  plan: SweepPlan,
  show: (state: State) => void,
  { prepared, runs }: Pick<State, "prepared" | "runs"> = {},
): Work {
  const pool = startWorkerPool();
  const { source } = document.from;
  const cacheKey = hashValue([document.engine, source.text, source.set, plan.vary, plan.metrics ?? []]);
  let state: State = { ...INITIAL_STATE, workers: pool.size };
  if (prepared !== undefined && runs !== undefined) state = { ...state, plan, prepared, runs };
  let isStopped = false;
  let unsavedRows: SweepRow[] = [];
  let startMs = performance.now();
  const update = (patch: Partial<State>): void => {
    state = { ...state, ...patch, sinceResume: { ...state.sinceResume, ms: performance.now() - startMs } };
    show(state);
  };
  const flush = (): void => {
    if (unsavedRows.length > 0) void cacheRows(cacheKey, plan.seeds, unsavedRows);
    unsavedRows = [];
  };
  const renderTimer = setInterval(
    () => state.runs !== undefined && update({}),
    RENDER_INTERVAL_MS + RENDER_MS_PER_CELL * countCombinations(plan.vary),
  );
  const flushTimer = setInterval(flush, FLUSH_INTERVAL_MS);
  const stop: Work["stop"] = (phase, error) => {
    if (isStopped) return;
    isStopped = true;
    pool.stop();
    clearInterval(renderTimer);
    clearInterval(flushTimer);
    flush();
    update({ phase, ...(error === undefined ? {} : { error }) });
  };
  const work = async (): Promise<"done" | "refused"> => {
    if (state.runs === undefined && !(await prepare())) return "refused";
    if (isStopped) return "done";
    startMs = performance.now();
    const executor = pool.executor(scenarioJobs(state.prepared!.source));
    await runExperiment(fixedExperiment(state.runs!.remainingJobs()), executor, {
      signal: pool.signal,
      onProgress(_, rows) {
        state.runs!.addRows(rows);
        for (const row of rows) unsavedRows.push(row);
        state = {
          ...state,
          sinceResume: { ...state.sinceResume, runs: state.sinceResume.runs + rows.length },
        };
      },
    });
    return "done";
  };
  const prepare = async (): Promise<boolean> => {
    const read = await pool.call((api) => api.prepareSweep(source, plan.vary, plan.metrics ?? []));
    if (!read.ok) return false;
    const all = new SweepRuns(plan, read.value.columns);
    all.addRows(await loadCachedRows(cacheKey, plan.seeds));
    if (!isStopped) update({ plan, prepared: read.value, runs: all });
    return true;
  };
  show(state);
  work().then(
    (phase) => stop(phase),
    (error: unknown) => stop("failed", error instanceof Error ? error.message : String(error)),
  );
  void evictOldSweeps();
  return { stop };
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

async function cacheRows(sweep: string, seeds: number, rows: readonly SweepRow[]): Promise<void> {
  await withStore(undefined, async (store) => void (await store.add("rows", { sweep, seeds, rows })));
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
